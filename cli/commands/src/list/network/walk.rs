//! The links within some steps of an entry, as a tree or a graph.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use comity_core::list::EntryId;
use comity_core::list::entry_graph::{End, EndStatus, EntryGraph, LinkOnDate, Tie, ties_on_or_all};
use comity_core::values::edtf::DateRange;
use comity_offline::page::one_line;
use serde::Serialize;

use crate::records::links;

#[derive(Debug, Serialize)]
pub(super) struct Walk<'a> {
    #[serde(flatten)]
    start: End,
    #[serde(skip_serializing_if = "Option::is_none")]
    on: Option<DateRange>,
    /// The links that were reached, without duplicates, the nearest first.
    links: Vec<Step<'a>>,
}

#[derive(Debug, Serialize)]
struct Step<'a> {
    /// 1 for the links of the first entry.
    step: u8,
    from: EntryId,
    #[serde(flatten)]
    tie: &'a Tie,
    /// What its dates say about the date that was asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    held: Option<LinkOnDate>,
    /// Whether no earlier link leads to its end.
    #[serde(skip)]
    is_first: bool,
}

impl<'a> Walk<'a> {
    /// `None` if there is no such entry.
    pub(super) fn new(network: &'a EntryGraph, entry: &EntryId, steps: u8, on: Option<DateRange>) -> Option<Self> {
        let start = network.end(entry)?;
        let mut next = VecDeque::from([(start.entry.clone()?, 1)]);
        let (mut reached, mut done, mut links) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
        while let Some((from, step)) = next.pop_front() {
            let ties = ties_on_or_all(network.ties(&from), on);
            // The ties of an entry that is done were taken from its side.
            let is_new = |tie: &Tie| tie.end.entry.as_ref().is_none_or(|it| !done.contains(it));
            for (tie, held) in ties.into_iter().filter(|(tie, _)| is_new(tie)) {
                let is_first = tie.end.entry.as_ref().is_none_or(|end| reached.insert(end));
                let goes_on = |end: &EntryId| is_first && step < steps && !network.ties(end).is_empty();
                next.extend(tie.end.entry.clone().filter(goes_on).map(|end| (end, step + 1)));
                links.push(Step { step, from: from.clone(), tie, held, is_first });
            }
            done.insert(from);
        }
        Some(Self { start, on, links })
    }

    pub(super) fn tree(&self) -> String {
        let below: BTreeMap<_, _> =
            self.links.chunk_by(|a, b| a.from == b.from).map(|it| (it.first().map(|it| &it.from), it)).collect();
        let of = |end: &End| below.get(&end.entry.as_ref()).copied().unwrap_or_default().iter().rev();
        let on = self.on.map(|date| format!(" on {date}")).unwrap_or_default();
        let (mut lines, mut open) = (vec![one_line(&links::end(&self.start)) + &on], Vec::from_iter(of(&self.start)));
        lines.extend(open.is_empty().then(|| format!("  no links{on}")));
        let mut shown = BTreeSet::new();
        while let Some(Step { step, from, tie, held, is_first }) = open.pop() {
            let is_other_period = !shown.insert((from, &tie.relation, &tie.end));
            let again = if *is_first || is_other_period { "" } else { ", also reached another way" };
            let (indent, doubt) = ("  ".repeat(usize::from(*step)), doubt(*held));
            lines.push(format!("{indent}{}{doubt}{again}", one_line(&links::tie(tie))));
            open.extend(of(&tie.end).filter(|_| *is_first));
        }
        lines.join("\n")
    }

    pub(super) fn dot(&self) -> String {
        let quoted = |text: &str| {
            format!("\"{}\"", one_line(text).replace('\\', "\\\\").replace('"', "\\\"").replace('&', "&amp;"))
        };
        // Two equal names without an entry may be two subjects.
        let id = |end: &End, at: usize| {
            quoted(&end.entry.as_ref().map_or_else(|| format!("name {at}"), ToString::to_string))
        };
        let node = |end: &End, at| {
            let style = if end.status == EndStatus::Listed { "solid" } else { "dashed" };
            format!("  {} [label={}, style={style}];", id(end, at), quoted(&links::end(end)))
        };
        let mut lines = vec!["digraph network {\n  rankdir=LR;\n  node [shape=box];".to_owned(), node(&self.start, 0)];
        for (at, step) in self.links.iter().enumerate() {
            let Step { from, tie: Tie { relation, end, period }, held, is_first, .. } = step;
            let style = if held.is_some_and(|held| held != LinkOnDate::Yes) { ", style=dashed" } else { "" };
            lines.extend(is_first.then(|| node(end, at)));
            let (relation, direction) =
                if relation.is_reversed { (relation.inverse(), ", dir=back") } else { (relation.clone(), "") };
            lines.push(format!(
                "  \"{from}\" -> {} [label={}{direction}{style}];",
                id(end, at),
                quoted(&(links::relation(&relation) + &period.suffix() + &doubt(*held)))
            ));
        }
        lines.join("\n") + "\n}"
    }
}

/// The remark after a link that may not have held on the date.
fn doubt(held: Option<LinkOnDate>) -> String {
    let words = held.filter(|held| *held != LinkOnDate::Yes).map(LinkOnDate::words);
    words.map(|[english, ..]| format!(" [{english}]")).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use comity_core::list::entry_graph::{LinkTargetStatus, LinkedText};
    use serde_json::json;

    use super::*;

    #[test]
    fn each_link_of_a_cycle_is_shown_once_and_names_stay_text() {
        let id = |number: usize| format!("CW-2026-000{number}");
        let network =
            EntryGraph::new((1..).zip([("A", 2), ("B", 3), ("C\"];\\", 1), ("D", 3)]).map(|(number, (name, to))| {
                let links = json!([{ "relation": "owns", "name": id(to) }]);
                let subject =
                    json!({ "kind": "person", "names": [{ "full": name, "kind": "primary" }], "links": links });
                (
                    id(number).parse().unwrap(),
                    LinkTargetStatus::Listed,
                    LinkedText::of(&serde_json::from_value(subject).unwrap()),
                )
            }));
        let walk = |steps| Walk::new(&network, &id(1).parse().unwrap(), steps, None).unwrap();
        let tree = [
            "A (CW-2026-0001)",
            "  owned by: C\"];\\ (CW-2026-0003)",
            "    owned by: B (CW-2026-0002), also reached another way",
            "    owned by: D (CW-2026-0004)",
            "  owns: B (CW-2026-0002)",
        ];
        assert_eq!((walk(20).tree(), walk(1).links.len()), (tree.join("\n"), 2));
        assert!(walk(1).dot().contains(r#""CW-2026-0003" [label="C\"];\\ (CW-2026-0003)", style=solid];"#));
        let link =
            json!({ "step": 1, "from": id(1), "relation": "owns", "entry": id(2), "name": "B", "status": "listed" });
        assert_eq!(json!(walk(1))["links"][1], link);
    }

    #[test]
    fn a_chain_of_successors_leads_through_delisted_entries_and_never_through_an_annulled_one() {
        let id = |number: usize| format!("CW-2026-000{number}").parse::<EntryId>().unwrap();
        let standings = [
            LinkTargetStatus::Listed,
            LinkTargetStatus::Delisted,
            LinkTargetStatus::Delisted,
            LinkTargetStatus::Annulled,
            LinkTargetStatus::Listed,
        ];
        let network = EntryGraph::new((1..).zip(standings).map(|(number, standing)| {
            let links = json!([{ "relation": "successor_of", "name": id(number + 1) }]);
            let names = json!([{ "full": format!("Front {number}"), "kind": "primary" }]);
            let subject = json!({ "kind": "organization", "names": names, "links": links });
            (id(number), standing, LinkedText::of(&serde_json::from_value(subject).unwrap()))
        }));
        let reached = |network: &EntryGraph, from| {
            Vec::from_iter(
                Walk::new(network, &id(from), 20, None).unwrap().links.iter().map(|it| it.tie.end.name.clone()),
            )
        };
        assert_eq!(reached(&network, 1), ["Front 2"]);
        let network = network.including_delisted();
        assert_eq!(reached(&network, 1), ["Front 2", "Front 3", "CW-2026-0004"]);
        assert_eq!(reached(&network, 3), ["Front 2", "CW-2026-0004", "Front 1"]);
        assert_eq!(reached(&network, 4), [""; 0]);
    }

    #[test]
    fn a_date_leaves_the_period_that_has_it_and_marks_an_undated_link() {
        let links = json!([
            { "relation": "commanded_by", "name": "Vek", "from": "2013", "until": "2015" },
            { "relation": "commanded_by", "name": "Vek", "from": "2018", "until": "2020" },
            { "relation": "part_of", "name": "Corps" },
        ]);
        let subject = json!({ "kind": "person", "names": [{ "full": "A", "kind": "primary" }], "links": links });
        let (id, text) = ("CW-2026-0001".parse().unwrap(), LinkedText::of(&serde_json::from_value(subject).unwrap()));
        let network = EntryGraph::new([(EntryId::clone(&id), LinkTargetStatus::Listed, text)]);
        let on = |date: &str| Walk::new(&network, &id, 1, date.parse().ok()).unwrap();
        assert_eq!(["", "2014-08-21", "2017"].map(|date| on(date).links.len()), [3, 2, 1]);
        let tree = [
            "A (CW-2026-0001) on 2019",
            "  commanded by: Vek (no entry is linked), from 2018 until 2020",
            "  part of: Corps (no entry is linked) [dates unknown]",
        ];
        assert_eq!(on("2019").tree(), tree.join("\n"));
        assert!(on("2019").dot().contains("[label=\"part of [dates unknown]\", style=dashed]"));
        assert_eq!([0, 1].map(|at| json!(on("2019"))["links"][at]["held"].take()), ["yes", "undated"]);
    }
}
