//! The fields of document version 4.

use serde_json::{Value, json};

use super::*;
use crate::approvals::approval::CautionCode;
use crate::list::entry_graph::{EntryGraph, LinkTargetStatus, LinkedText, are_numbered};
use crate::official::same_subject::Mention;
use crate::records::document::Document;
use crate::records::secret_overlap::{common_words, in_public};
use crate::{RecordKind, Tier};

fn read(links: &Value, mut text: Value) -> Result<PublicPart, Violations> {
    text["subject"] = json!({ "kind": "person", "names": [{ "full": "Vek", "kind": "primary" }], "links": links });
    text["involvement"] = json!(["uses"]);
    text.as_object_mut().unwrap().entry("statement_of_case").or_insert(json!("The case."));
    PublicPart::from_json(text.to_string().as_bytes())
}

fn fields(violations: &Violations) -> Vec<&str> {
    violations.as_slice().iter().map(|it| it.field.as_str()).collect()
}

fn translation(language: &str, text: &str) -> Value {
    json!({ "language": language, "statement_of_case": text })
}

fn link(relation: &str, to: u8, from: Option<&str>, until: Option<&str>) -> Value {
    json!({ "relation": relation, "name": format!("CW-2026-000{to}"), "from": from, "until": until })
}

#[test]
fn an_end_before_its_beginning_and_a_second_text_in_one_language_are_refused() {
    let links = ["2015", "2015-05-31"].map(|until| link("commands", 2, Some("2015-06"), Some(until)));
    let translations = ["fr", "fr", "en", "arabic", "pt-br"].map(|language| translation(language, "A"));
    let refused = read(&json!(links), json!({ "language": "en", "translations": translations })).unwrap_err();
    let languages = ["translations[1].language", "translations[2].language", "translations[3].language"];
    assert_eq!(fields(&refused), [&["subject.links[1].until"], &languages[..]].concat());
}

#[test]
fn an_event_is_refused_until_its_day_has_begun_somewhere() {
    let events = ["2026", "2026-03-02", "2026-03-03"].map(|date| json!({ "kind": "warrant", "date": date }));
    let (part, mut refused) = (read(&json!([]), json!({ "events": events })).unwrap(), Violations::default());
    part.check_past("2026-03-01T20:00:00Z".parse().unwrap(), &mut refused);
    assert_eq!(fields(&refused), ["events[2].date"]);
}

#[test]
fn every_new_text_is_read_for_names_secret_words_and_unfinished_parts() {
    let words = format!("{} as his driver Anna Orlo has told us", Proposal::TO_BE_COMPLETED);
    for more in [
        json!({ "translations": [translation("fr", &words)] }),
        json!({ "incidents": [{ "date": "2017", "place": "A", "attributed_by": words }] }),
        json!({ "events": [{ "kind": "death", "date": "2017", "authority": words }] }),
        json!({ "events": [{ "kind": "death", "date": "2017", "reference": words }] }),
    ] {
        let part = read(&json!([]), more).unwrap();
        assert!(part.check_case().is_err() && Mention::passages(&part).any(|it| it == words), "{part:?}");
        let public = Proposal::of_text(part, Marking::originator_only(Tier::Secret));
        let whole = Proposal { assessment: Some(words.clone()), ..public };
        assert_eq!(in_public(&whole, &common_words(&whole)).len(), 1, "{whole:?}");
    }
}

#[test]
fn a_translation_is_outdated_from_a_change_of_the_statement_until_its_own() {
    let outdated = |newest_first: &[(&str, &str)]| {
        let texts = Vec::from_iter(newest_first.iter().map(|(statement, french)| {
            let text = json!({ "statement_of_case": statement, "translations": [translation("fr", french)] });
            read(&json!([]), text).unwrap()
        }));
        texts[0].outdated_translations(&texts[1..])
    };
    let french = [CautionCode::OutdatedTranslation { language: "fr".into() }];
    assert_eq!(outdated(&[("two", "un"), ("two", "un"), ("one", "un")]), french);
    assert_eq!(outdated(&[("two", "deux"), ("two", "un"), ("one", "un")]), []);
    assert_eq!(outdated(&[("one\n", "un"), ("two", "un"), ("one", "un")]), []);
}

#[test]
fn both_ends_have_each_period_of_a_link_and_numbering_keeps_them() {
    let periods = [link("commands", 2, Some("2013"), Some("2015")), link("commands", 2, Some("2018"), None)];
    let back = [None, Some("2013")].map(|from| link("commanded_by", 1, from, None));
    let subjects = [json!(periods), json!(back)].map(|links| read(&links, json!({})).unwrap().subject);
    let ids = ["CW-2026-0001", "CW-2026-0002"].map(|id| id.parse::<crate::list::EntryId>().unwrap());
    let network =
        EntryGraph::new([0, 1].map(|at| (ids[at].clone(), LinkTargetStatus::Listed, LinkedText::of(&subjects[at]))));
    for id in &ids {
        let shown = Vec::from_iter(network.ties(id).iter().map(|tie| tie.caption(0)));
        assert_eq!(shown, ["(2013 – 2015) Vek", "(from 2018) Vek"]);
    }
    let (before, mut after) = (&subjects[0].links, subjects[0].links.clone());
    assert!(network.number(&mut after) && are_numbered(before, &after));
    after[0].until = None;
    assert!(!are_numbered(before, &after));
}

#[test]
fn dates_are_joined_across_the_two_ends_of_a_link_and_never_within_one_text() {
    for (own, theirs, expected) in [
        ("2015-03..", "..2015", "(2015) Vek"),
        ("2016..", "..2019", "(2016 – 2019) Vek"),
        ("2018..2020", "..2020", "(2018 – 2020) Vek"),
        ("2018..", "..2015", "(until 2015) Vek, (from 2018) Vek"),
        ("2013.. 2018..", "..2015 ..2020", "(2013 – 2015) Vek, (2018 – 2020) Vek"),
        ("2013..", "2013..2015 ..2020", "(until 2020) Vek, (2013 – 2015) Vek"),
        ("2013..2014 ..", "", "Vek, (2013 – 2014) Vek"),
    ] {
        let id = |number: u8| format!("CW-2026-000{number}").parse().unwrap();
        let network =
            EntryGraph::new([(own, "commands", 2), (theirs, "commanded_by", 1)].map(|(periods, relation, to)| {
                let date = |text: &'static str| Some(text).filter(|text| !text.is_empty());
                let periods = periods.split(' ').filter_map(|period| period.split_once(".."));
                let links = Vec::from_iter(periods.map(|(from, until)| link(relation, to, date(from), date(until))));
                (id(3 - to), LinkTargetStatus::Listed, LinkedText::of(&read(&json!(links), json!({})).unwrap().subject))
            }));
        assert_eq!(Vec::from_iter(network.ties(&id(1)).iter().map(|tie| tie.caption(0))).join(", "), expected);
    }
}

#[test]
fn a_request_for_assistance_cannot_have_a_role() {
    let request = json!({
        "marking": { "tier": "official" }, "case": "1", "wanted": "All.", "use": "lead", "due": "2030-01-01",
        "incidents": [{ "date": "2017", "place": "A", "roles": ["ordered"] }],
    });
    let refused = Document::from_json(RecordKind::Inquiry, request.to_string().as_bytes()).unwrap_err();
    assert_eq!(fields(&refused), ["incidents[0]"]);
}
