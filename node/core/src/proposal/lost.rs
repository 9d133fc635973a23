//! What is lost when one text of an entry replaces another.

use serde_json::Value;

use crate::proposal::PublicPart;
use crate::subject::Subject;

/// How many parts are named.
const PARTS_MAX: usize = 100;
/// How much of a part is quoted.
const PART_MAX_CHARS: usize = 60;

impl PublicPart {
    /// The parts that are lost if this text is erased, and the entry keeps that one or none.
    pub fn lost_by_erasure(&self, kept: Option<&Self>) -> Vec<String> {
        self.lost_in(kept.unwrap_or(&Self::new(Subject::new(self.subject.kind), String::new())))
    }

    /// The first names, numbers, paragraphs and other parts of this text that `new` lacks, then `…` if there are more.
    /// A part to which `new` only adds something is not lost.
    pub fn lost_in(&self, new: &Self) -> Vec<String> {
        let mut lost = Vec::new();
        collect(&tree(self), &tree(new), &mut lost);
        let paragraphs = self.statements().flat_map(|text| text.split("\n\n")).map(str::trim);
        lost.extend(paragraphs.filter(|old| !new.statements().any(|new| new.contains(old))).map(quoted));
        if lost.len() > PARTS_MAX {
            lost.truncate(PARTS_MAX);
            lost.push("…".to_owned());
        }
        lost
    }
}

/// Everything but the statement of case and its translations.
fn tree(part: &PublicPart) -> Value {
    serde_json::to_value(PublicPart { statement_of_case: String::new(), translations: Vec::new(), ..part.clone() })
        .unwrap_or_default()
}

fn collect(old: &Value, new: &Value, lost: &mut Vec<String>) {
    match old {
        Value::Object(fields) => {
            fields.iter().for_each(|(name, old)| collect(old, new.get(name).unwrap_or(&Value::Null), lost));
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

/// A name or a number by its main field, and anything else by all its values.
fn describe(part: &Value) -> String {
    let joined = |parts: Vec<&Value>| quoted(&Vec::from_iter(parts.into_iter().map(describe)).join(" "));
    match part {
        Value::String(text) => quoted(text),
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

    fn part(aliases: &[&str], address: &Value, statement: &str) -> PublicPart {
        let aliases = aliases.iter().map(|alias| json!({ "full": alias, "kind": "alias" }));
        let names = Vec::from_iter(aliases.chain([json!({ "full": "VERIK, Tolan", "kind": "primary" })]));
        let subject = json!({ "kind": "person", "names": names, "addresses": address });
        serde_json::from_value(json!({ "subject": subject, "statement_of_case": statement })).unwrap()
    }

    #[test]
    fn what_is_removed_or_replaced_is_lost_and_what_is_moved_or_extended_is_not() {
        let old = part(&["Ali", "Doranek"], &json!([{ "city": "Homs" }]), "First.\n\nSecond.");
        let address = json!([{ "city": "Homs", "country": "SY" }]);
        let longer = part(&["Doranek", "Halvesti", "Ali"], &address, "First. And more.\n\nThird.\n\nSecond.");
        assert_eq!(old.lost_in(&longer), [""; 0]);
        let mut lost = old.lost_in(&part(&["Aliyev"], &json!([]), "First."));
        lost.sort();
        assert_eq!(lost, ["Ali", "Doranek", "Homs", "Second."]);
        let aliases = Vec::from_iter((0..=PARTS_MAX).map(|number| number.to_string()));
        let many = part(&Vec::from_iter(aliases.iter().map(String::as_str)), &json!([]), "First.").lost_in(&old);
        assert_eq!(many[PARTS_MAX..], ["…"]);
    }
}
