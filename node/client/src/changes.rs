//! Describes the differences between two JSON documents, field by field.

use std::collections::BTreeSet;

use serde_json::Value;

/// The most differences that are listed.
const MAX: usize = 200;
/// How much of a value is shown.
const VALUE_MAX_CHARS: usize = 80;
/// How much is shown before the first difference in a value.
const BEFORE_CHARS: usize = 20;

/// One line for each field that differs: its path, the old value and the new value.
pub fn changed_fields(before: &Value, after: &Value) -> Vec<String> {
    let mut found = Vec::new();
    compare("", Some(before), Some(after), &mut found);
    found
}

fn compare(path: &str, before: Option<&Value>, after: Option<&Value>, found: &mut Vec<String>) {
    if before == after || found.len() >= MAX {
        return;
    }
    match (before, after) {
        (Some(Value::Object(old)), Some(Value::Object(new))) => {
            // Fields are compared by name, because their order has no meaning.
            let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
            for name in names {
                let at = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                compare(&at, old.get(name), new.get(name), found);
            }
        }
        // An item that only moved is not a change, so added and removed items are listed.
        (Some(Value::Array(old)), Some(Value::Array(new))) => {
            let gone: Vec<&Value> = old.iter().filter(|item| !new.contains(item)).collect();
            let came: Vec<&Value> = new.iter().filter(|item| !old.contains(item)).collect();
            let without = gone.iter().map(|item| format!("{path}: without {}", short(item, &came)));
            let with = came.iter().map(|item| format!("{path}: with {}", short(item, &gone)));
            let before = found.len();
            found.extend(without.chain(with).take(MAX));
            if found.len() == before {
                found.push(format!("{path}: another order"));
            }
        }
        (Some(old), Some(new)) => found.push(format!("{path}: {} is now {}", short(old, &[new]), short(new, &[old]))),
        (None, Some(new)) => found.push(format!("{path}: {} is new", short(new, &[]))),
        (Some(old), None) => found.push(format!("{path}: {} is gone", short(old, &[]))),
        (None, None) => {}
    }
}

/// A field that differs, with its complete values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    /// Such as `subject.names`. Empty for the whole document.
    pub path: String,
    /// For a list, the removed items.
    pub before: Vec<String>,
    /// For a list, the added items.
    pub after: Vec<String>,
}

/// Each field that differs between two documents, with complete values. If there is only one document, each of its fields.
pub fn differences(before: Option<&Value>, after: Option<&Value>) -> Vec<Difference> {
    let mut found = Vec::new();
    differ("", before, after, &mut found);
    found
}

fn differ(path: &str, before: Option<&Value>, after: Option<&Value>, found: &mut Vec<Difference>) {
    if before == after {
        return;
    }
    let fields = |value: Option<&Value>| value.and_then(Value::as_object).cloned();
    let is_object = |value: Option<&Value>| value.is_none_or(Value::is_object);
    if is_object(before) && is_object(after) {
        let (old, new) = (fields(before).unwrap_or_default(), fields(after).unwrap_or_default());
        let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        for name in names {
            let at = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            differ(&at, old.get(name), new.get(name), found);
        }
        return;
    }
    let items = |value: Option<&Value>| match value {
        Some(Value::Array(items)) => items.clone(),
        Some(value) => vec![value.clone()],
        None => Vec::new(),
    };
    let (old, new) = (items(before), items(after));
    let without = |these: &[Value], those: &[Value]| -> Vec<String> {
        these.iter().filter(|item| !those.contains(item)).map(full_text).collect()
    };
    let (gone, came) = (without(&old, &new), without(&new, &old));
    // Only the order differs.
    let is_order = gone.is_empty() && came.is_empty();
    let all = |items: &[Value]| items.iter().map(full_text).collect();
    let (before, after) = if is_order { (all(&old), all(&new)) } else { (gone, came) };
    found.push(Difference { path: path.to_owned(), before, after });
}

/// A complete value. Texts of laws and policies can have several lines.
fn full_text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        other => plain(other),
    }
}

/// A short form of a value. If it is long, the part that differs from the most similar of `others`.
fn short(value: &Value, others: &[&Value]) -> String {
    let text = plain(value);
    let length = text.chars().count();
    if length <= VALUE_MAX_CHARS {
        return text;
    }
    let alike = |other: &&Value| text.chars().zip(plain(other).chars()).take_while(|(a, b)| a == b).count();
    let same = others.iter().map(alike).max().unwrap_or(0);
    let begin = if same + BEFORE_CHARS < VALUE_MAX_CHARS { 0 } else { same - BEFORE_CHARS };
    let part: String = text.chars().skip(begin).take(VALUE_MAX_CHARS).collect();
    let (before, after) =
        (if begin > 0 { "..." } else { "" }, if begin + VALUE_MAX_CHARS < length { "..." } else { "" });
    format!("{before}{part}{after}")
}

/// The values in it, without names that only programs need.
fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.replace('\n', " "),
        Value::Object(fields) => {
            // A date by itself does not say whether a link began or ended then.
            let part = |(name, value): (&String, &Value)| match name.as_str() {
                "from" | "until" if fields.contains_key("relation") => format!("{name} {}", plain(value)),
                _ => plain(value),
            };
            fields.iter().map(part).collect::<Vec<_>>().join(", ")
        }
        Value::Array(items) => items.iter().map(plain).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn changed_fields_items_and_values_are_listed() {
        let before = json!({ "subject": { "names": ["A", "B"], "kind": "person" }, "gone": 1 });
        let after = json!({ "subject": { "names": ["B", "C"], "kind": "person" }, "statement": "x".repeat(100) });
        let found = changed_fields(&before, &after);
        assert_eq!(found[0], "gone: 1 is gone");
        assert!(found[1].starts_with("statement: xxx") && found[1].ends_with("... is new"), "{found:?}");
        assert_eq!(found[2..], ["subject.names: without A", "subject.names: with C"]);
        let named = |kind: &str| json!({ "names": [{ "full": "A", "kind": kind }] });
        assert_eq!(changed_fields(&named("alias"), &named("former"))[1], "names: with A, former");
        assert!(changed_fields(&before, &before).is_empty());
        assert_eq!(changed_fields(&json!({ "a": [1, 2] }), &json!({ "a": [2, 1] })), ["a: another order"]);
    }

    #[test]
    fn differences_have_the_full_values() {
        let long = "word ".repeat(60);
        let before = json!({ "case": long, "names": ["A", "B"], "same": 1 });
        let after = json!({ "case": "short", "names": ["B", "C"], "same": 1 });
        let difference = |path: &str, before: &[&str], after: &[&str]| Difference {
            path: path.to_owned(),
            before: before.iter().map(ToString::to_string).collect(),
            after: after.iter().map(ToString::to_string).collect(),
        };
        let expected = [difference("case", &[&long], &["short"]), difference("names", &["A"], &["C"])];
        assert_eq!(differences(Some(&before), Some(&after)), expected);
        assert_eq!(differences(None, Some(&json!({ "a": { "b": "x" } }))), [difference("a.b", &[], &["x"])]);
        assert_eq!(differences(Some(&json!("a\nb")), Some(&json!("c"))), [difference("", &["a\nb"], &["c"])]);
    }

    #[test]
    fn long_values_are_shortened_to_the_part_that_differs() {
        let long = |end: &str| format!("{}{end}", "word ".repeat(60));
        let (before, after) = (json!({ "a": [long("old")] }), json!({ "a": [long("new"), "other"] }));
        let shown = |end: &str| format!("...{}{end}", "word ".repeat(4));
        let expected =
            [format!("a: without {}", shown("old")), format!("a: with {}", shown("new")), "a: with other".into()];
        assert_eq!(changed_fields(&before, &after), expected);
        let now = changed_fields(&json!({ "a": long("old") }), &json!({ "a": long("new") }));
        assert_eq!(now, [format!("a: {} is now {}", shown("old"), shown("new"))]);
    }
}
