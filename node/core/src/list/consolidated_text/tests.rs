use serde_json::{Value, json};

use super::*;
use crate::list::EntryId;
use crate::records::proposal::PublicPart;

/// The first word is the primary name. Digits are a passport, and a question mark makes a word weak or forged.
fn part(words: &str) -> PublicPart {
    let mut names: Vec<Value> = Vec::new();
    let mut identifiers = Vec::new();
    for word in words.split(' ') {
        let spelling = word.trim_end_matches('?');
        let is_doubted = spelling != word;
        if spelling.parse::<u32>().is_ok() {
            identifiers.push(json!({"kind": "passport", "value": spelling, "scheme": is_doubted.then_some("false")}));
        } else {
            let kind = if names.is_empty() { "primary" } else { "alias" };
            names.push(json!({"full": spelling, "kind": kind, "quality": if is_doubted { "weak" } else { "strong" }}));
        }
    }
    let subject = json!({"kind": "person", "names": names, "identifiers": identifiers});
    serde_json::from_value(json!({"subject": subject, "statement_of_case": "Invented."})).unwrap()
}

fn id(number: u32) -> EntryId {
    EntryId::new("CW", 2026, number)
}

fn merged(stays: &str, goes: &str) -> ConsolidatedText {
    ConsolidatedText::unmerged(part(stays)).merged_with(&id(2), &ConsolidatedText::unmerged(part(goes)))
}

fn amended(text: ConsolidatedText, amendments: &[&str]) -> ConsolidatedText {
    amendments.iter().fold(text, |text, words| Amendment::new(text, part(words)).after().clone())
}

#[test]
fn a_merged_copy_follows_only_what_amendments_after_the_merger_say() {
    for (stays, goes, amendments, whole) in [
        ("Ivo", "Olm 7", &[][..], "Ivo Olm 7"),
        ("Ivo Olm? 7?", "Olm 7", &[], "Ivo Olm? Olm 7? 7"),
        ("Ivo Olm? 7?", "Olm 7", &["Ivo Olm? Nadim 7?"], "Ivo Olm? Nadim Olm 7? 7"),
        // An older node tables an amendment that never had the merged details.
        ("Ivo", "Olm 7", &["Ivo Nadim"], "Ivo Nadim Olm 7"),
        ("Ivo", "Olm 7", &["Ivo Olm 7", "Ivo"], "Ivo"),
        ("Ivo Olm 7", "Olm 7", &["Ivo"], "Ivo"),
        ("Ivo Olm 7", "Olm 7", &["Ivo Olm? 7?"], "Ivo Olm? 7?"),
        ("Ivo", "Olm 7", &["Ivo Olm? 7?"], "Ivo Olm? 7?"),
        ("Ivo Olm 7", "Olm 7", &["Ivo Olm? 7?", "Ivo Olm 7"], "Ivo Olm 7"),
        ("Ivo Olm", "OLM", &["Ivo"], "Ivo OLM"),
        // A merged number that is wrongly marked as forged.
        ("Ivo", "Ivo 7?", &["Ivo 7"], "Ivo 7 7?"),
        ("Ivo", "Ivo 7?", &["Ivo 7?", "Ivo 7"], "Ivo 7"),
        ("Ivo", "Ivo 7?", &["Ivo 7", "Ivo", "Ivo 7"], "Ivo 7"),
    ] {
        assert_eq!(*amended(merged(stays, goes), amendments), part(whole), "{stays} + {goes}, {amendments:?}");
    }
}

#[test]
fn a_doubt_goes_along_with_a_second_merger_except_in_the_ninth_edition() {
    let between = amended(merged("Ivo Olm 7", "Olm 7"), &["Ivo Olm? 7?"]);
    let last = ConsolidatedText::unmerged(part("Ada")).merged_with(&id(1), &between);
    assert_eq!(*last, part("Ada Ivo Olm? 7?"));
    assert_eq!(last.in_ninth_edition(), part("Ada Ivo Olm? Olm 7? 7"));
    assert_eq!(*last.voted(), part("Ada"));
}

#[test]
fn an_amendment_says_which_merged_copies_end_and_which_stay() {
    let amendment = Amendment::new(merged("Ivo Olm Quar", "Olm Quar Nadim 7"), part("Ivo Quar? 7?"));
    assert_eq!(Vec::from_iter(amendment.ended_copies()), ["7", "Olm", "Quar"]);
    assert_eq!(Vec::from_iter(amendment.staying()), ["Nadim"]);
    let details = json!([{"entry": id(2), "name": {"full": "Nadim", "kind": "alias", "quality": "strong"}}]);
    assert_eq!(json!(amendment.after().merged_details()), details);
}

#[test]
fn a_merged_number_with_other_fields_is_shown_to_stay_until_it_is_corrected() {
    let at_once = Amendment::new(merged("Ivo", "Ivo 7?"), part("Ivo 7"));
    assert_eq!(Vec::from_iter(at_once.staying()), ["7"]);

    let in_two_steps = Amendment::new(amended(merged("Ivo", "Ivo 7?"), &["Ivo 7?"]), part("Ivo 7"));
    assert!(in_two_steps.staying().is_empty() && in_two_steps.ended_copies().is_empty());
    let merged_again = ConsolidatedText::unmerged(part("Ivo")).merged_with(&id(1), in_two_steps.after());
    assert_eq!(*merged_again, part("Ivo 7"));
    assert_eq!(merged_again.in_ninth_edition(), part("Ivo 7 7?"));
}

#[test]
fn screening_keeps_the_form_from_which_released_versions_made_the_codes_of_alerts() {
    let text = merged("Ivo", "Olm Ivo").merged_with(&id(1), &ConsolidatedText::unmerged(part("Ada")));
    let names = ["Ivo", "Ada", "Olm Ivo"].map(|words| part(words).subject.names).concat();
    assert_eq!(text.screened_subject().names, names);
}

#[test]
fn a_client_gets_the_same_text_from_the_voted_one_and_the_bytes_of_the_supplies() {
    for text in [ConsolidatedText::unmerged(part("Ivo")), amended(merged("Ivo Olm", "Olm 7"), &["Ivo"])] {
        let supplies = MergerInputs::from_bytes(&text.supplies().to_bytes()).unwrap();
        assert_eq!(ConsolidatedText::new(text.voted().clone(), supplies), text);
    }
}
