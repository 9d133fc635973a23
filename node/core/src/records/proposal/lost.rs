//! What is lost when one text of an entry replaces another.

use std::collections::HashSet;

use serde_json::Value;

use crate::list::entry_graph::EntryGraph;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{Link, Subject};
use crate::text::sentences::sentences;

/// How many parts are named.
const PARTS_MAX: usize = 100;
/// How much of a part is quoted.
const PART_MAX_CHARS: usize = 60;
/// A beginning of this length that stays is not quoted as lost.
const KEPT_MIN_BYTES: usize = 20;

/// Names, numbers, passages and other parts of a text.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Parts {
    /// The beginning of each. [`Self::MORE`] stands for those that are not named.
    pub texts: Vec<String>,
    /// The field of each that is named, such as `names`.
    pub fields: Vec<String>,
}

impl Parts {
    pub const MORE: &str = "…";

    /// A placeholder for the parts of a text that cannot be read.
    pub fn unknown() -> Self {
        Self { texts: vec![Self::MORE.to_owned()], fields: Vec::new() }
    }

    pub fn is_empty(&self) -> bool {
        self.texts.is_empty()
    }
}

impl PublicPart {
    /// The parts that are lost if this text is erased, and the entry keeps that one or none.
    pub fn lost_by_erasure(&self, kept: Option<&Self>, network: &EntryGraph) -> Parts {
        self.lost_in(kept.unwrap_or(&Self::new(Subject::new(self.subject.kind), String::new())), network)
    }

    /// The parts that are lost if the entry with this text is merged into another. Its names, dates of birth and
    /// numbers go along.
    pub fn lost_by_merger(&self, stays: &Self, network: &EntryGraph) -> Parts {
        let mut rest = self.clone();
        rest.subject.names.clear();
        rest.subject.birth_dates.clear();
        rest.subject.identifiers.clear();
        rest.lost_in(stays, network)
    }

    /// The first names, numbers, paragraphs and other parts of this text that `new` lacks, then `…` if there are more.
    /// A part to which `new` only adds something is not lost, and nor is a link that only gets its entry's number.
    pub fn lost_in(&self, new: &Self, network: &EntryGraph) -> Parts {
        let mut lost = Vec::new();
        let mut old = self.clone();
        let kept = Vec::from_iter(new.subject.links.iter().map(|link| numbered(link, network)));
        old.subject.links.retain(|link| !kept.contains(&numbered(link, network)));
        collect("", &json_without_statements(&old), &json_without_statements(new), &mut lost);
        let paragraphs = self.statements().flat_map(|text| text.split("\n\n")).map(str::trim);
        let passages = paragraphs.flat_map(|old| lost_passages(old, new));
        lost.extend(passages.map(|passage| ("statement_of_case".to_owned(), passage)));
        let mut named = HashSet::new();
        lost.retain(|part| named.insert(part.clone()));
        let more = (lost.len() > PARTS_MAX).then(|| Parts::MORE.to_owned());
        let (fields, mut texts): (_, Vec<_>) = lost.into_iter().take(PARTS_MAX).unzip();
        texts.extend(more);
        Parts { texts, fields }
    }
}

fn numbered(link: &Link, network: &EntryGraph) -> Vec<Link> {
    let mut links = vec![link.clone()];
    network.number(&mut links);
    links
}

/// The runs of a paragraph's sentences that `new` lacks, each from the first word that differs.
fn lost_passages(paragraph: &str, new: &PublicPart) -> Vec<String> {
    let is_in_new = |words: &str| new.statements().any(|new| new.contains(words));
    if is_in_new(paragraph) {
        return Vec::new();
    }
    let sentences: Vec<_> = sentences(paragraph).into_iter().map(|it| (is_in_new(it.trim()), it)).collect();
    let lost = sentences.chunk_by(|a, b| a.0 == b.0).filter(|run| run.iter().all(|(is_kept, _)| !is_kept));
    lost.map(|run| {
        let run = String::from_iter(run.iter().map(|(_, sentence)| *sentence));
        let run = run.trim();
        let ends = Vec::from_iter(run.match_indices(' ').map(|(at, _)| at));
        let count = ends.partition_point(|end| run.get(..*end).is_some_and(is_in_new));
        let kept = ends.get(..count).and_then(<[_]>::last).copied();
        // A few words occur in any text by chance.
        match kept.filter(|kept| *kept >= KEPT_MIN_BYTES).and_then(|kept| run.get(kept..)) {
            Some(rest) => format!("…{}", quoted(rest)),
            None => quoted(run),
        }
    })
    .collect()
}

/// Everything but the statement of case and its translations.
fn json_without_statements(part: &PublicPart) -> Value {
    serde_json::to_value(PublicPart { statement_of_case: String::new(), translations: Vec::new(), ..part.clone() })
        .unwrap_or_default()
}

fn collect(field: &str, old: &Value, new: &Value, lost: &mut Vec<(String, String)>) {
    let describe = |part| (field.to_owned(), describe(part));
    match old {
        Value::Object(fields) => {
            fields.iter().for_each(|(name, old)| collect(name, old, new.get(name).unwrap_or(&Value::Null), lost));
        }
        Value::Array(items) => lost.extend(items.iter().filter(|old| !has_item(new, old)).map(describe)),
        _ => lost.extend((old != new).then(|| describe(old))),
    }
}

fn has_item(list: &Value, old: &Value) -> bool {
    list.as_array().is_some_and(|items| items.iter().any(|new| is_kept(old, new)))
}

fn is_kept(old: &Value, new: &Value) -> bool {
    match old {
        Value::Object(fields) => fields.iter().all(|(name, old)| new.get(name).is_some_and(|new| is_kept(old, new))),
        Value::Array(items) => items.iter().all(|old| has_item(new, old)),
        _ => old == new || (old == "alias" && new == "primary"),
    }
}

/// A name or a number by its main field, an attack by its place and date, and anything else by all its values.
fn describe(part: &Value) -> String {
    let joined = |parts: Vec<&Value>| quoted(&Vec::from_iter(parts.into_iter().map(describe)).join(", "));
    match part {
        Value::String(text) => quoted(text),
        Value::Object(fields) if fields.contains_key("place") => {
            joined(["place", "date"].into_iter().filter_map(|name| fields.get(name)).collect())
        }
        Value::Object(fields) => match ["full", "value", "name"].into_iter().find_map(|name| fields.get(name)) {
            Some(main) => describe(main),
            None => joined(fields.values().collect()),
        },
        Value::Array(items) => joined(items.iter().collect()),
        other => other.to_string(),
    }
}

fn quoted(text: &str) -> String {
    let start: String = text.chars().take(PART_MAX_CHARS).map(|c| if c.is_control() { ' ' } else { c }).collect();
    if text.chars().nth(PART_MAX_CHARS).is_some() { format!("{start}…") } else { start }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::list::entry_graph::{LinkTargetStatus, LinkedText};

    fn part(aliases: &[&str], address: &Value, statement: &str) -> PublicPart {
        let aliases = aliases.iter().map(|alias| json!({ "full": alias, "kind": "alias" }));
        let names = Vec::from_iter(aliases.chain([json!({ "full": "VERIK, Tolan", "kind": "primary" })]));
        let subject = json!({ "kind": "person", "names": names, "addresses": address });
        serde_json::from_value(json!({ "subject": subject, "statement_of_case": statement })).unwrap()
    }

    #[test]
    fn what_is_removed_or_replaced_is_lost_and_what_is_moved_or_extended_is_not() {
        let none = EntryGraph::default();
        let old = part(&["Ali", "Doranek"], &json!([{ "city": "Homs" }]), "First.\n\nSecond.");
        let address = json!([{ "city": "Homs", "country": "SY" }]);
        let longer = part(&["Doranek", "Halvesti", "Ali"], &address, "First. And more.\n\nThird.\n\nSecond.");
        assert_eq!(old.lost_in(&longer, &none).texts, [""; 0]);
        let mut lost = old.lost_in(&part(&["Aliyev"], &json!([]), "First."), &none).texts;
        lost.sort();
        assert_eq!(lost, ["Ali", "Doranek", "Homs", "Second."]);
        let kept = "It supplied the centre with valves and pumps";
        let long = part(&[], &json!([]), &format!("{kept} for years. It hid them. It paid Dravenne. It is closed."));
        let lost_in = |statement: &str| long.lost_in(&part(&[], &json!([]), statement), &none).texts;
        assert_eq!(lost_in(&format!("{kept} for years. It is closed.")), ["It hid them. It paid Dravenne."]);
        assert_eq!(lost_in(&format!("{kept}. It hid them. It is closed.")), ["… for years.", "It paid Dravenne."]);
        let aliases = Vec::from_iter((0..=PARTS_MAX).map(|number| number.to_string()));
        let many =
            part(&Vec::from_iter(aliases.iter().map(String::as_str)), &json!([]), "First.").lost_in(&old, &none).texts;
        assert_eq!(many[PARTS_MAX..], ["…"]);
    }

    #[test]
    fn each_part_has_its_field_and_an_attack_is_named_by_place_and_date() {
        let new = part(&[], &json!([]), "First.");
        let attack = json!([{ "date": "2017-04-04", "place": "Tellban", "country": "SY", "agent": "sarin" }]);
        let old =
            PublicPart { incidents: serde_json::from_value(attack).unwrap(), ..part(&["Ali"], &json!([]), "No.") };
        let Parts { texts, fields } = old.lost_in(&new, &EntryGraph::default());
        let mut lost: Vec<String> = fields.iter().zip(texts).map(|(field, text)| format!("{field}: {text}")).collect();
        lost.sort();
        assert_eq!(lost, ["incidents: Tellban, 2017-04-04", "names: Ali", "statement_of_case: No."]);
    }

    #[test]
    fn a_link_that_gets_its_number_is_kept_and_one_that_gives_way_to_another_is_lost() {
        let linking = |link: Value| {
            let mut text = part(&[], &json!([]), "First.");
            text.subject.links = vec![serde_json::from_value(link).unwrap()];
            text
        };
        let named = |id| linking(json!({"relation": "part_of", "name": "Centre", "record": {"list": "us", "id": id}}));
        let mut centre = Subject::new(crate::subjects::subject::SubjectKind::Organization);
        centre.source_records = vec!["us:1".parse().unwrap()];
        let network =
            EntryGraph::new([("CW-2026-0002".parse().unwrap(), LinkTargetStatus::Listed, LinkedText::of(&centre))]);
        let mut numbered = named("1");
        assert!(network.number(&mut numbered.subject.links));
        assert_eq!(named("1").lost_in(&numbered, &network).texts, [""; 0]);
        assert_eq!(named("2").lost_in(&numbered, &network).texts, ["Centre"]);
    }
}
