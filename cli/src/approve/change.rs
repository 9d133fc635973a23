//! Shows the old and the new text of an approval, and the partners that it affects.

use comity_core::edtf::DateRange;
use serde_json::Value;

use crate::page::Page;
use comity_client::answer::Reached;
use comity_client::changes::{Difference, differences};

/// The fields of the details that have their own section. The others are shown as JSON.
const SHOWN: [&str; 3] = ["change", "reaches", "parties"];

/// The fields of documents and measures that can hold dates.
const DATES: [&str; 5] = ["birth_dates", "date", "from", "until", "ended"];

/// Warns if the details have fewer documents than the `records` that are approved.
pub(super) fn warn_if_incomplete(page: &mut Page, details: &Value, records: usize) {
    if let Some(shown) = details.get("records").and_then(Value::as_array).map(Vec::len).filter(|shown| *shown < records)
    {
        page.heading(&format!("Only {shown} of {records} records are shown"));
        page.prose("You approve all of them. Their ids are under Details.");
    }
}

/// Shows the fields in [`SHOWN`], and returns the others. The old text of a decided approval may no longer exist.
pub(super) fn show(page: &mut Page, details: &Value, is_pending: bool) -> Value {
    let mut details = details.clone();
    write_dates_in_words(&mut details, false);
    let mut rest = details.clone();
    if let Value::Object(fields) = &mut rest {
        SHOWN.iter().for_each(|name| drop(fields.remove(*name)));
    }
    if let Some(change) = details.get("change") {
        let (before, after) = (change.get("before"), change.get("after"));
        let found = differences(before, after);
        if is_pending || !found.is_empty() {
            page.heading(if before.is_some() { "What changes" } else { "What is new" });
        }
        if is_pending && found.is_empty() {
            page.prose("Nothing: the new text is the old one.");
        }
        found.iter().for_each(|difference| field(page, difference));
    }
    let reaches = Reached::in_details(&details).unwrap_or_default();
    let parties: Vec<&str> =
        details.get("parties").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str).collect();
    if !reaches.is_empty() || !parties.is_empty() {
        page.heading("Whom it reaches");
    }
    for Reached { party, record, sees, missing } in reaches {
        let sees = match sees.as_str() {
            "" => format!("NOTHING of {record}{}", missing.map(|why| format!(": {why}")).unwrap_or_default()),
            "discover" => format!("that {record} exists, and its marking"),
            "read" => format!("{record} without its sources"),
            _ => format!("{record} with its sources"),
        };
        page.field(&party, sees);
    }
    page.field("members", parties.join(", "));
    rest
}

/// Replaces `1961~` and `1960/1962` by words, in the fields that hold dates.
fn write_dates_in_words(value: &mut Value, is_date: bool) {
    match value {
        Value::String(text) if is_date => {
            if let Ok(date) = text.parse::<DateRange>() {
                *text = date.in_words();
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| write_dates_in_words(item, is_date)),
        Value::Object(fields) => {
            fields.iter_mut().for_each(|(name, field)| write_dates_in_words(field, DATES.contains(&name.as_str())));
        }
        _ => {}
    }
}

fn field(page: &mut Page, difference: &Difference) {
    let Difference { path, before, after } = difference;
    if !path.is_empty() {
        page.line(&format!("  {}", path.replace('_', " ")));
    }
    for (label, texts) in [("old", before), ("new", after)] {
        for text in texts {
            if text.contains('\n') {
                page.line(&format!("    {label}:"));
                page.prose(text);
            } else {
                page.field(&format!("  {label}"), text);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::page::Style;

    #[test]
    fn old_and_new_texts_are_shown_and_partners_that_see_nothing_are_named() {
        let details = json!({
            "action": { "table": {} },
            "change": {
                "before": { "statement_of_case": "He gave the order.", "subject": { "names": ["A"] } },
                "after": { "statement_of_case": "She gave the order.", "subject": { "names": ["A", "B"], "birth_dates": ["1961~"] } },
            },
            "reaches": [
                { "party": "DE", "record": "FR-P-1", "sees": "read", "missing": [] },
                { "party": "CA", "record": "FR-P-1", "sees": null, "missing": ["no policy permits it"] },
            ],
        });
        let mut page = Page::new(&Style { colour: false, is_terminal: false });
        let rest = show(&mut page, &details, true);
        warn_if_incomplete(&mut page, &json!({ "records": [{}, {}] }), 3);
        let text = page.finish();
        assert!(text.contains("about 1961") && text.contains("Only 2 of 3 records"), "{text}");
        let at = |part: &str| text.find(part).unwrap_or_else(|| panic!("{part}: {text}"));
        assert!(at("old") < at("He gave the order.") && at("He gave the order.") < at("She gave the order."));
        assert!(
            text.contains("NOTHING of FR-P-1: no policy permits it") && text.contains("FR-P-1 without its sources")
        );
        assert!(!text.contains("subject.names\n    old"), "{text}");
        assert_eq!(rest, json!({ "action": { "table": {} } }));

        let incident = json!({ "records": [{ "date": "2017-04~", "title": "1960/1962" }] });
        let rest = show(&mut Page::new(&Style { colour: false, is_terminal: false }), &incident, true);
        assert_eq!(rest, json!({ "records": [{ "date": "about 2017-04", "title": "1960/1962" }] }));
    }
}
