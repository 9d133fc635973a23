//! Shows the old and the new text of an approval, and the partners that it affects.

use comity_client::answer::Approval;
use comity_client::changes::{Difference, differences};
use comity_core::approvals::action::Action;
use comity_core::approvals::approval::{Change, Details, RecordDetails};
use comity_core::list::consolidated_text::Amendment;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::text::word_runs::differing_places;
use comity_core::values::edtf::DateRange;
use comity_offline::member_codes;
use comity_offline::page::{Page, Style};
use serde_json::{Value, json};

use crate::connection::session::Session;
use crate::personal_data::erasure_residue;

/// The fields of documents and measures that can hold dates.
const DATES: [&str; 5] = ["birth_dates", "date", "from", "until", "ended"];

/// The most parties whose codes fit into the column of labels.
const CODES_IN_LABEL: usize = 3;

/// Warns if the details have fewer documents than there are records to approve.
pub(super) fn warn_if_incomplete(page: &mut Page, details: &Details) {
    if let Some((shown, records)) = details.partly_shown() {
        page.heading(&format!("Only {shown} of {records} records are shown"));
        page.prose("You approve all of them. Their ids are under Details.");
    }
}

/// Says so if the text on which an action was decided is gone.
pub(super) fn note_erased_text(page: &mut Page, details: &Details) {
    if details.lacks_text() {
        page.prose("The text of its ballot or entry is no longer on this node.");
    }
}

/// Shows the change and the partners, and returns the other fields. The old text of a decided approval may no longer exist.
pub(super) fn show(page: &mut Page, details: &Details, is_pending: bool) -> Value {
    let mut rest = details.clone();
    match rest.change.take() {
        Some(change) if matches!(details.action, Action::Log(_)) => show_returning(page, &change),
        Some(_) => show_change(page, details, is_pending),
        None => {}
    }
    let policies = std::mem::take(&mut rest.policies);
    let gained = rest.gained.take();
    if is_pending {
        crate::sharing::policy_preview::show(page, &policies);
        gained.iter().for_each(|gained| crate::sharing::policy_preview::show_gained(page, gained));
    }
    let (reaches, parties) = (std::mem::take(&mut rest.reaches), std::mem::take(&mut rest.parties));
    if !reaches.is_empty() || !parties.is_empty() {
        page.heading("Whom it reaches");
    }
    for (parties, ReleasePreview { record, sees, missing, from, .. }) in ReleasePreview::grouped(&reaches) {
        let sees = match sees {
            None => format!("NOTHING of {record}{}", missing.first().map(|why| format!(": {why}")).unwrap_or_default()),
            Some(sees) => crate::sharing::policy_preview::visibility_text(*record, *sees),
        };
        let sees = match from.filter(|from| *from != EffectiveTime::Now) {
            Some(from) => format!("from {}: {sees}", crate::sharing::policy_preview::effective_time(from)),
            None => sees,
        };
        let codes = member_codes::joined(&parties, ", ");
        if parties.len() <= CODES_IN_LABEL {
            page.field(&codes, sees);
        } else {
            page.field(&format!("{} partners", parties.len()), format!("{sees}: {codes}"));
        }
    }
    page.field("members", member_codes::joined(&parties, ", "));
    if !rest.erasures.is_empty() {
        page.heading("What becomes of each record");
    }
    for planned in rest.erasures.drain(..) {
        let fate = match planned.is_stopped {
            true => erasure_residue::stop(planned.stop),
            false => erasure_residue::conditions(&planned.parties, &planned.authorities),
        };
        page.field("record", format!("{}: {fate}", planned.record));
    }
    if !rest.remains.is_empty() {
        page.heading("What the erasure does not remove");
        page.fields("remains", rest.remains.drain(..).filter_map(|remainder| erasure_residue::line(&remainder)));
    }
    rest.records.iter_mut().for_each(upgrade);
    let mut rest = with_dates_in_words(json!(rest));
    // These random numbers tell a person nothing. JSON has them, and so does the command that is signed.
    let action = rest.get_mut("action").and_then(Value::as_object_mut).into_iter().flat_map(|kind| kind.values_mut());
    for fields in action.filter_map(Value::as_object_mut) {
        fields.retain(|name, _| !["salt", "salts", "seed", "command_id"].contains(&name.as_str()));
    }
    rest
}

/// For the declaration of a loss: tells its author or approver who may see what afterwards.
pub(crate) fn note_returning(session: &mut Session<'_>, approval: &Approval) {
    if let Some(Details { action: Action::Log(_), change: Some(change), .. }) = &approval.details {
        let style = Style { colour: false, is_terminal: false };
        let mut page = Page::new(&style);
        show_returning(&mut page, change);
        session.output.note(&page.finish());
    }
}

fn show_returning(page: &mut Page, change: &Change) {
    let mut change = change.clone();
    let (records, newest_leaf) = change.take_store_figures();
    if records.is_some() || newest_leaf.is_some() {
        page.heading("What this database has");
        page.fields("own records", records.map(|count| format!("{count} within your clearance")));
        page.fields("last log entry", newest_leaf.map(crate::input::time_argument::local_core));
        page.prose("If that is less or older than you expect, refuse this, and restore a better copy.");
    }
    page.heading("The clearances and policies that return with this database");
    page.prose(
        "Later changes are lost. Nobody reads a record, and nothing is released, until a policy officer has \
        applied those again or confirmed these.",
    );
    page.prose(
        "A partner loses a later version of a record, which may be its last copy, unless the restored marking and \
         policy allow it. Nobody is warned of such a copy until that partner has reported.",
    );
    change.after.iter().for_each(|returning| page.json(returning));
}

pub(super) fn show_change(page: &mut Page, details: &Details, is_pending: bool) {
    if let Some(amendment) = details.amendment() {
        show_amendment(page, &amendment, is_pending);
    } else if let Some(change) = &details.change {
        let texts = [change.before.clone(), change.after.clone()];
        let field = if details.action.correction().is_some() { field_word_by_word } else { field };
        show_differences(page, texts, is_pending, field);
    }
}

pub(crate) fn show_amendment(page: &mut Page, amendment: &Amendment, is_pending: bool) {
    let texts = [amendment.before(), amendment.after()].map(|text| Some(json!(**text)));
    show_differences(page, texts, is_pending, field);
    page.fields("stays, from a merger", amendment.staying());
}

fn show_differences(page: &mut Page, texts: [Option<Value>; 2], is_pending: bool, field: fn(&mut Page, &Difference)) {
    let [before, after] = texts.map(|text| text.map(with_dates_in_words));
    let found = differences(before.as_ref(), after.as_ref());
    if is_pending || !found.is_empty() {
        page.heading(if before.is_some() { "What changes" } else { "What is new" });
    }
    if is_pending && found.is_empty() {
        page.prose("Nothing: the new text is the old one.");
    }
    found.iter().for_each(|difference| field(page, difference));
}

pub(super) fn show_unknown(page: &mut Page, details: &Value) {
    page.heading("Details that this version of comity does not know");
    page.prose("They are shown whole, as the node sent them. Read all of them, or upgrade comity.");
    page.json(details);
}

/// Shows a request for delisting, its refusal, or an answer as what it is, even if it is stored as an opinion.
fn upgrade(record: &mut RecordDetails) {
    let note = record.covering_note().map(|_| "none: this is the covering note of your own proposal");
    if let Some(what) = note.or(record.is_answer().then_some("none: this is an answer about your own proposal")) {
        if let Some(stance) = record.document.get_mut("stance") {
            *stance = json!(what);
        }
    } else if let Some(document) = record.own_document()
        && let Ok(json) = serde_json::from_slice(&document.to_json())
    {
        (record.kind, record.document) = (document.kind(), json);
    }
}

fn with_dates_in_words(mut value: Value) -> Value {
    write_dates_in_words(&mut value, false);
    value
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
        page.line(&format!("  {}", path.replace('_', " ").replace('.', ": ")));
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

/// After both values, names the words in which they differ. One word in a long text is hard to find otherwise.
fn field_word_by_word(page: &mut Page, difference: &Difference) {
    field(page, difference);
    let ([old], [new]) = (difference.before.as_slice(), difference.after.as_slice()) else { return };
    for (label, text, other) in [("  removed", old, new), ("  added", new, old)] {
        let words = differing_places(text, other).into_iter().filter_map(|place| text.get(place));
        page.fields(label, words.filter(|words| *words != text.trim()));
    }
}

#[cfg(test)]
mod tests {
    use comity_offline::page::Style;

    use super::*;

    const ID: &str = "FR-P-0000000000000000";

    /// The page and the remaining fields for a share of two records.
    fn shown(mut details: Value) -> (String, Value) {
        let shared = json!({ "record": ID, "version": "cd".repeat(16) });
        details["action"] = json!({ "share": { "records": [shared, shared], "parties": ["DE"] } });
        let details: Details = serde_json::from_value(details).unwrap();
        let mut page = Page::new(&Style { colour: false, is_terminal: false });
        warn_if_incomplete(&mut page, &details);
        let rest = show(&mut page, &details, true);
        (page.finish(), rest)
    }

    #[test]
    fn old_and_new_texts_are_shown_and_partners_that_see_nothing_are_named() {
        let incident = json!({ "date": "2017-04~", "title": "1960/1962" });
        let (text, rest) = shown(json!({
            "records": [{ "id": ID, "kind": "incident", "document": incident }],
            "change": {
                "before": { "statement_of_case": "He gave the order.", "subject": { "names": ["A"] } },
                "after": { "statement_of_case": "She gave the order.", "subject": { "names": ["A", "B"], "birth_dates": ["1961~"] } },
            },
            "reaches": [
                { "party": "DE", "record": ID, "sees": "read", "missing": [] },
                { "party": "CA", "record": ID, "sees": null, "missing": ["no policy permits it"] },
            ],
        }));
        assert!(text.contains("about 1961") && text.contains("Only 1 of 2 records"), "{text}");
        let at = |part: &str| text.find(part).unwrap_or_else(|| panic!("{part}: {text}"));
        assert!(at("old") < at("He gave the order.") && at("He gave the order.") < at("She gave the order."));
        assert!(at(&format!("{ID} without its sources")) < at(&format!("NOTHING of {ID}: no policy permits it")));
        assert!(!text.contains("subject: names\n    old"), "{text}");
        assert_eq!((rest.get("change"), rest.get("reaches")), (None, None));
        assert_eq!(rest["records"][0]["document"], json!({ "date": "about 2017-04", "title": "1960/1962" }));
    }

    #[test]
    fn the_words_that_a_correction_changes_are_named() {
        let text = |verb: &str| vec![format!("It is said that he {verb} the order on that day.")];
        let difference = Difference { path: "title".to_owned(), before: text("gave"), after: text("passed on") };
        let mut page = Page::new(&Style { colour: false, is_terminal: false });
        field_word_by_word(&mut page, &difference);
        let words = Vec::from_iter(page.finish().split_whitespace()).join(" ");
        assert!(words.ends_with("removed gave added passed on"), "{words}");
    }

    #[test]
    fn equal_partners_have_one_row() {
        let reach = |party: &str, sees: &str| json!({ "party": party, "record": ID, "sees": sees });
        let mut reaches = Vec::from(["AU", "CA", "DE", "JP"].map(|party| reach(party, "read")));
        reaches.extend(["GB", "US"].map(|party| reach(party, "read_sources")));
        let (text, _) = shown(json!({ "reaches": reaches }));
        let rows: Vec<String> = text.lines().map(|line| Vec::from_iter(line.split_whitespace()).join(" ")).collect();
        let expected =
            [format!("4 partners {ID} without its sources: AU, CA, DE, JP"), format!("GB, US {ID} with its sources")];
        assert_eq!(rows[1..], expected);
    }

    #[test]
    fn only_an_opinion_of_the_originator_is_shown_as_an_answer() {
        let marking = comity_core::Marking::originator_only(comity_core::Tier::Restricted);
        let opinion = json!({ "marking": marking, "about": ID, "stance": "support", "text": "In 2017." });
        let stance = |id: &str| {
            let (_, rest) = shown(json!({ "records": [{ "id": id, "kind": "opinion", "document": opinion }] }));
            rest["records"][0]["document"]["stance"].clone()
        };
        assert_eq!(stance("FR-O-0000000000000000"), "none: this is an answer about your own proposal");
        assert_eq!(stance("DE-O-0000000000000000"), "support");
    }

    #[test]
    fn a_refusal_to_delist_in_the_form_of_an_opinion_is_shown_without_a_stance() {
        let (id, marking) =
            ("FR-O-0000000000000000", comity_core::Marking::originator_only(comity_core::Tier::Restricted));
        let text = "The request for delisting DE-O-0000000000000000 is refused.\nStill active.";
        let opinion = json!({ "marking": marking, "about": ID, "stance": "support", "text": text });
        let (_, rest) = shown(json!({ "records": [{ "id": id, "kind": "opinion", "document": opinion }] }));
        let record = &rest["records"][0];
        assert_eq!(
            (&record["kind"], &record["document"]["reason"]),
            (&json!("delisting_refusal"), &json!("Still active."))
        );
        assert_eq!(record["document"].get("stance"), None);
    }
}
