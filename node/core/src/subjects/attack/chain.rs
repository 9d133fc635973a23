//! The chain of command above those who are listed for an attack, on its date.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::list::EntryId;
use crate::list::entry_graph::{End, EndStatus, EntryGraph, LinkOnDate, Tie, ties_on};
use crate::values::edtf::DateRange;

/// The most rows of a chain.
const ROWS_MAX: usize = 200;

/// The relations that lead to a superior.
const UPWARDS: [&str; 2] = ["commanded_by", "part_of"];

/// The units and persons of an attack, and those in command. A place in it says nothing about guilt.
#[derive(Debug, Default)]
pub struct ChainOfCommand {
    /// Each once, and after its superiors. A commander comes directly before his unit where that is possible.
    pub rows: Vec<ChainRow>,
    /// Whether there was no room for all rows.
    pub is_cut: bool,
}

/// A unit or a person in the chain.
#[derive(Debug)]
pub struct ChainRow {
    /// The unit or person.
    pub who: End,
    /// Its links to what it belongs to, and then to its commanders.
    pub superiors: Vec<(Tie, LinkOnDate)>,
    /// Whether links that all held on the date lead to it from an entry of the attack.
    pub is_certain: bool,
}

/// A node of a tree that leads up from an entry of the attack.
struct Step<'a> {
    who: End,
    /// Its parent, and the link from there. A root has none.
    link: Option<(End, &'a Tie, LinkOnDate)>,
    is_certain: bool,
}

impl ChainOfCommand {
    /// The chain above the entries that are `listed` for an attack. Annulled entries are left out.
    pub fn new<'a>(network: &'a EntryGraph, listed: &[&'a EntryId], date: DateRange) -> Self {
        let (mut superiors, mut open) = (BTreeSet::new(), listed.to_vec());
        while let Some(entry) = open.pop() {
            let above = links(network, entry, date, &UPWARDS).filter_map(|(tie, _)| tie.end.entry.as_ref());
            open.extend(above.filter(|entry| superiors.insert(*entry)));
        }
        // A superior is a root only if no tree has it, as in a cycle.
        let mut roots = listed.to_vec();
        roots.sort_by_key(|entry| superiors.contains(entry));
        let (mut rows, mut drawn) = (Vec::new(), BTreeSet::new());
        let listed = BTreeSet::from_iter(listed.iter().copied());
        for root in roots {
            if rows.len() > ROWS_MAX || drawn.contains(root) {
                continue;
            }
            let tree = tree(network, root, date, |unit| listed.contains(unit) || drawn.contains(unit));
            let mut relations = tree.iter().filter_map(|row| Some(row.link.as_ref()?.1.relation.code.as_str()));
            if relations.any(|code| matches!(code, "commands" | "commanded_by")) {
                drawn.extend(tree.iter().filter_map(|row| row.who.entry.clone()));
                rows.extend(tree);
            }
        }
        let is_cut = rows.len() > ROWS_MAX;
        rows.truncate(ROWS_MAX);
        let mut open = joined(rows);
        let mut rows = Vec::new();
        while !open.is_empty() {
            // Begin at the bottom. A cycle has none.
            let above = BTreeSet::from_iter(open.iter().flat_map(|row| &row.superiors).map(|(tie, _)| &tie.end));
            let lowest = open.iter().position(|row| !above.contains(&row.who));
            place(open.remove(lowest.unwrap_or_default()), &mut open, &mut rows);
        }
        Self { rows, is_cut }
    }
}

/// One row for each unit or person of the trees.
fn joined(steps: Vec<Step<'_>>) -> Vec<ChainRow> {
    let mut rows: Vec<ChainRow> = Vec::new();
    for Step { who, link, is_certain } in steps {
        match rows.iter_mut().find(|row| row.who == who) {
            Some(row) => row.is_certain |= is_certain,
            None => rows.push(ChainRow { who: who.clone(), superiors: Vec::new(), is_certain }),
        }
        let Some((parent, tie, held)) = link else { continue };
        let (below, upwards) =
            if tie.relation.code == "commands" { (who, tie.back_to(parent)) } else { (parent, tie.clone()) };
        let superior = (upwards, held);
        if let Some(row) = rows.iter_mut().find(|row| row.who == below && !row.superiors.contains(&superior)) {
            row.superiors.push(superior);
        }
    }
    rows
}

/// Appends a row after those of its superiors that are still open.
fn place(mut row: ChainRow, open: &mut Vec<ChainRow>, placed: &mut Vec<ChainRow>) {
    row.superiors.sort_by_key(|(tie, held)| (tie.relation.code == "commanded_by", Reverse(*held)));
    for (tie, _) in &row.superiors {
        if let Some(at) = open.iter().position(|other| other.who == tie.end) {
            place(open.remove(at), open, placed);
        }
    }
    placed.push(row);
}

/// The ties of an entry that have one of these relations, and may have held on the date.
fn links<'a>(
    network: &'a EntryGraph,
    entry: &EntryId,
    date: DateRange,
    relations: &'static [&str],
) -> impl Iterator<Item = (&'a Tie, LinkOnDate)> + use<'a> {
    let counts = |tie: &Tie| relations.contains(&tie.relation.code.as_str()) && tie.end.status != EndStatus::Annulled;
    ties_on(network.ties(entry), date).filter(move |(tie, _)| counts(tie))
}

/// The tree of one entry. `has_tree` says whether a unit is drawn elsewhere, so that its members do not repeat it.
fn tree<'a>(
    network: &'a EntryGraph,
    root: &EntryId,
    date: DateRange,
    has_tree: impl Fn(&EntryId) -> bool,
) -> Vec<Step<'a>> {
    let mut open = Vec::from_iter(network.end(root).map(|who| Step { who, link: None, is_certain: true }));
    let (mut rows, mut followed) = (Vec::new(), BTreeSet::new());
    while let Some(row) = open.pop().filter(|_| rows.len() <= ROWS_MAX) {
        let relations: &[&str] = match &row.link {
            None => &["commanded_by", "part_of", "commands", "member_of"],
            // Other commanders of the root's unit are not above the root.
            Some((_, tie, _)) if tie.relation.code == "commands" => &["part_of"],
            Some(_) => &UPWARDS,
        };
        if let Some(entry) = row.who.entry.as_ref().filter(|entry| followed.insert((*entry).clone())) {
            let mut next = Vec::from_iter(links(network, entry, date, relations));
            next.retain(|(tie, _)| tie.relation.code != "member_of" || !tie.end.entry.as_ref().is_none_or(&has_tree));
            next.sort_by_key(|(tie, held)| (&tie.relation, *held));
            let child = |(tie, held): (&'a Tie, LinkOnDate)| Step {
                who: tie.end.clone(),
                link: Some((row.who.clone(), tie, held)),
                is_certain: row.is_certain && held == LinkOnDate::Yes,
            };
            open.extend(next.into_iter().rev().map(child));
        }
        rows.push(row);
    }
    rows
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::list::entry_graph::{LinkTargetStatus, LinkedText};

    /// The rows, each with its superiors, and whether they are cut. Entry 9 is annulled.
    fn chain(links: &[(usize, &str, usize)], listed: &[usize]) -> (String, bool) {
        let id = |number: &usize| format!("CW-2026-{number:04}").parse::<EntryId>().unwrap();
        let network = EntryGraph::new((1..400).map(|number| {
            let own = links.iter().filter(|(from, ..)| *from == number);
            let links = Vec::from_iter(own.map(|(_, relation, to)| json!({ "relation": relation, "name": id(to) })));
            let names = json!([{ "full": number.to_string(), "kind": "primary" }]);
            let subject = serde_json::from_value(json!({ "kind": "person", "names": names, "links": links })).unwrap();
            (
                id(&number),
                if number == 9 { LinkTargetStatus::Annulled } else { LinkTargetStatus::Listed },
                LinkedText::of(&subject),
            )
        }));
        let listed = Vec::from_iter(listed.iter().map(id));
        let chain = ChainOfCommand::new(&network, &Vec::from_iter(&listed), "2017".parse().unwrap());
        let written = |row: &ChainRow| {
            let superiors = row.superiors.iter().map(|(tie, _)| format!("<{}", tie.end.name));
            format!("{}{}", row.who.name, String::from_iter(superiors))
        };
        (Vec::from_iter(chain.rows.iter().map(written)).join(" "), chain.is_cut)
    }

    #[test]
    fn a_commander_is_above_his_unit_and_no_neighbouring_unit_or_annulled_entry_is_in_the_chain() {
        let army =
            [(1, "commands", 2), (2, "part_of", 3), (4, "commands", 3), (5, "part_of", 3), (2, "commanded_by", 9)];
        assert_eq!(chain(&army, &[1, 2]).0, "4 3<4 1 2<3<1");
        assert_eq!(chain(&army, &[1]).0, "4 3<4 1 2<3<1");
        let crew = [(1, "commands", 2), (3, "member_of", 2), (4, "member_of", 2)];
        assert_eq!([chain(&crew, &[3, 4]).0, chain(&crew, &[3, 2]).0], ["1 2<1 3<2", "1 2<1"]);
        assert_eq!(chain(&[(1, "part_of", 2), (3, "owns", 1)], &[1]).0, "");
    }

    #[test]
    fn a_cycle_ends_and_a_long_chain_says_that_it_is_cut() {
        assert_eq!(chain(&[(1, "commanded_by", 2), (2, "part_of", 1)], &[1, 2]), ("2<1 1<2".into(), false));
        assert!(chain(&Vec::from_iter((10..300).map(|number| (number, "commanded_by", number + 1))), &[10]).1);
    }
}
