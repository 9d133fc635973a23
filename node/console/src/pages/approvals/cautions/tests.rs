//! `docs/reference/warnings.md` has every warning in both languages, with the same invented arguments for all.

use comity_core::approvals::approval::ApprovalWarning;
use comity_core::list::BallotOutcome;
use comity_core::values::code::{Code as _, RawCode};
use serde_json::{Value, json};

use super::*;

const RECORD: &str = "FR-E-7K3M9QXT2V4N6R8W";
const ENTRY: &str = "CW-2026-0012";
const OTHER_ENTRY: &str = "CW-2026-0031";
const TIME: &str = "2026-11-24T09:00:00Z";

/// A code takes the arguments that it knows. `other` replaces some.
fn example(code: &str, other: &Value) -> CautionCode {
    let of_texts = json!({
        "entry": ENTRY, "into": ENTRY, "entries": [OTHER_ENTRY], "cases": [OTHER_ENTRY], "name": "VERIK, Tolan",
        "removed": ["Tellban, 2017-04-04", "SY"], "lost": ["Tellban, 2017-04-04", "SY"],
        "fields": ["incidents", "nationalities"], "removed_fields": ["incidents", "nationalities"],
        "added": ["DORANEK"], "added_fields": ["names"], "restored": ["DORANEK"], "details": ["DORANEK", "N0412877"],
        "written": { "date": "2017-04-04", "place": "Tel Ban" }, "known": [{ "date": "2017-04-04", "place": "Tellban" }],
    });
    let of_ballots = json!({
        "ballot": "a6".repeat(32), "proposer": "DE", "members": ["CA", "DE"], "choice": "no", "kinds": [],
        "motion": Motion::Merge { entry: OTHER_ENTRY.parse().unwrap(), into: ENTRY.parse().unwrap() },
        "outcome": BallotOutcome::RejectedByVotes, "ground": Ground::CourtAnnulment, "needed": 4, "program": "0.7.0",
        "legal_act": "Order 2026/14", "measure": "FR-14", "from": "2026-02-03", "listed": "2026-02-05",
        "ended": "2026-06-02", "language": "ar", "item": 17, "number": 1, "a": "us-ofac-sdn:90001", "b": "un-sc:90002",
        "records": ["un-sc:90002"], "askers": ["DE"],
    });
    let of_records = json!({
        "record": RECORD, "grant": RECORD, "party": "DE", "parties": ["OPCW"], "holders": ["DE"], "since": TIME,
        "approval": "A-7K3M9QXT", "author": "spiffe://fr.comity.example/operator/desk-7", "by": "desk-7",
        "marking": "SECRET", "banner": "RESTRICTED", "words": "his driver saw the order", "text": "Blur all faces",
        "reason": "Waived by letter", "purpose": "Inquiry 12/26", "intended_use": "lead", "gained": 0,
        "is_removed": false, "is_saved_again": false, "is_ended": true, "or_earlier": false,
    });
    let all = [&of_texts, &of_ballots, &of_records, other].into_iter().flat_map(|group| group.as_object().unwrap());
    let raw = all.fold(RawCode::new(code), |raw, (name, value)| raw.with(name, value));
    CautionCode::from_raw(&raw).unwrap_or_else(|| panic!("the examples lack an argument of {code}"))
}

/// One example for each wording that a code can have.
fn examples(code: &str) -> Vec<CautionCode> {
    let others = match code {
        "CANNOT_BE_DONE" => json!([{ "reason": "RECORD_WITHDRAWN", "message": "" }]),
        "TAKES_EFFECT_LATER" => json!([{ "lost": 3 }, { "lost": 0, "gained": 2, "at": TIME }]),
        "GRANTED" => json!([{}, { "intended_use": "proceedings" }]),
        "LOST_VERSION" => json!([{}, { "is_saved_again": true }]),
        "LAST_COPY" => json!([{}, { "is_ended": false }]),
        _ => json!([{}]),
    };
    others.as_array().unwrap().iter().map(|other| example(code, other)).collect()
}

/// An example of each warning, with its field in `Approval.warnings`. A new kind of warning does not compile until it
/// is added to this chain.
fn of_approvals() -> impl Iterator<Item = (&'static str, ApprovalWarning)> {
    use ApprovalWarning as W;
    std::iter::successors(Some(("typed_date", W::TypedDate)), |(_, last)| match last {
        W::TypedDate => Some(("lose_earlier", W::ShareShortened(vec!["DE".parse().unwrap()]))),
        W::ShareShortened(_) => Some(("names_in_links", W::NamesInLinks { count: 1, first: vec!["DORANEK".into()] })),
        W::NamesInLinks { .. } => Some(("still_named_in", W::StillNamed(vec![OTHER_ENTRY.parse().unwrap()]))),
        W::StillNamed(_) => Some(("superseded", W::Superseded)),
        W::Superseded => Some(("gone", W::Gone(vec![RECORD.parse().unwrap()]))),
        W::Gone(_) => None,
    })
}

/// The rows of a table of all warnings, under their headings.
fn all_warnings(language: Language) -> String {
    let writer = Writer::new(language);
    let coded = CautionCode::CODES.iter().flat_map(|code| examples(code));
    let coded = coded.map(|attention| (attention.code(), writer.attention(&attention)));
    let others = of_approvals().map(|(field, warning)| (field, writer.of_approval(&warning)));
    let mut sections = Vec::<(String, String)>::new();
    for (code, Sentences { heading, detail, .. }) in coded.chain(others) {
        assert!(detail.starts_with(char::is_uppercase), "{code}: {detail}");
        assert!(detail.ends_with('.'), "{code}: {detail}");
        let heading = format!("| | **{heading}.** |\n");
        let row = format!("| `{code}` | {detail} |\n");
        match sections.iter_mut().find(|(known, _)| *known == heading) {
            Some((_, rows)) => rows.push_str(&row),
            None => sections.push((heading, row)),
        }
    }
    let rows: String = sections.into_iter().map(|(heading, rows)| heading + &rows).collect();
    // Times are replaced, so that the rows do not depend on the time zone of whoever runs the test.
    rows.replace(&language.time(TIME.parse().ok()), &language.day(jiff::civil::date(2026, 11, 24)))
}

#[test]
fn the_page_of_warnings_has_each() {
    let rows = all_warnings(Language::English);
    comity_testkit::assert_generated("reference/warnings.md", &format!("\n| code | warning |\n|---|---|\n{rows}"));
}

#[test]
fn each_warning_has_its_french_wording() {
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!("french", all_warnings(Language::French));
    });
}

fn english(found: &[CautionCode]) -> Vec<String> {
    let coded: Vec<_> = found.iter().map(|code| Coded { code: Some(code.clone()), english: String::new() }).collect();
    in_full(Language::English, &coded)
}

#[test]
fn warnings_that_say_the_same_are_one_and_no_sentence_is_repeated() {
    let found = ["NAMES_SUBJECT", "STRUCK", "NAMES_OTHERS", "NAMES_SUBJECT"].map(|code| example(code, &json!({})));
    let shown = english(&found);
    assert_eq!(shown.len(), 2);
    assert_eq!(shown[0].matches("Reword it").count(), 1);
    assert!(shown[0].contains(OTHER_ENTRY), "{shown:?}");
}
