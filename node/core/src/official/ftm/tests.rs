//! Checks that subjects can be written and read again, and that files by other programs are read without loss.

use super::*;
use crate::subjects::subject::Subject;

fn example() -> Subject {
    serde_json::from_value(serde_json::json!({
        "kind": "person",
        "names": [
            {"full": "Amjad Example", "kind": "primary"},
            {"full": "أمجد", "kind": "alias"},
            {"full": "A. Former", "kind": "former"},
            {"full": "AE", "quality": "weak"},
        ],
        "birth_dates": ["1961", "1961-02-07"],
        "birth_places": ["Homs"],
        "nationalities": ["SY"],
        "gender": "male",
        "positions": ["Director"],
        "identifiers": [
            {"kind": "passport", "value": "N 002/345", "country": "SY"},
            {"kind": "national_id", "value": "77-1"},
            {"kind": "digital_currency_address", "value": "1A1zP1", "scheme": "XBT"},
            {"kind": "driving_licence", "value": "D 7", "country": "LB"},
        ],
        "addresses": [{"street": "Street 1", "city": "Damascus", "country": "SY"}, {"country": "LB", "remark": "until 2011"}],
        "contacts": [{"kind": "email", "value": "a@example.org"}],
        "programmes": [{"authority": "US-OFAC", "code": "NPWMD"}],
        "links": [{"relation": "acts_for", "name": "SSRC", "record": {"list": "us-ofac-sdn", "id": "9352"}}],
        "source_records": [{"list": "us-ofac-sdn", "id": "1"}],
        "notes": ["Line one\nline two"],
    }))
    .unwrap()
}

#[test]
fn a_subject_that_is_written_and_read_is_the_same() {
    let subject = example();
    let entities = super::subject("CW-2026-0001", &subject, ForgedDocuments::Marked);
    let (main, around) = entities.split_first().unwrap();
    let found = read(main, &around.iter().collect::<Vec<_>>()).unwrap();
    assert_eq!(found.subject, subject);
    assert_eq!(found.unread, []);
}

#[test]
fn entities_of_one_subject_name_each_other() {
    let entities = super::subject("CW-2026-0001", &example(), ForgedDocuments::Marked);
    for entity in &entities {
        assert!(entity.id.starts_with("CW-2026-0001"));
        for id in entity.references() {
            assert!(entities.iter().any(|other| other.id == id), "{} refers to {id}", entity.id);
        }
    }
}

#[test]
fn values_without_a_field_are_returned() {
    let entity: Entity = serde_json::from_value(serde_json::json!({
        "id": "NK-1", "schema": "Person", "caption": "B", "last_seen": "2026-01-01T00:00:00", "referents": ["ofac-9"],
        "properties": {"name": ["A", "B"], "education": ["Chemistry"], "birthDate": ["soon", "1961-02-07T10:00"], "topics": ["sanction", "crime"]},
    }))
    .unwrap();
    let sanction: Entity = serde_json::from_value(serde_json::json!({
        "id": "s", "schema": "Sanction",
        "properties": {"entity": ["NK-1"], "authority": ["OFAC"], "country": ["us"], "program": ["SYRIA"], "reason": ["Because"], "programUrl": ["https://x.example"]},
    }))
    .unwrap();
    let found = read(&entity, &[&sanction]).unwrap();
    assert_eq!(found.subject.primary_name(), "B");
    assert_eq!(found.subject.names.len(), 2);
    assert_eq!(found.subject.birth_dates.iter().map(ToString::to_string).collect::<Vec<_>>(), ["1961-02-07"]);
    assert_eq!(found.subject.programmes.first().map(|p| (&*p.authority, &*p.code)), Some(("OFAC", "SYRIA")));
    assert_eq!(found.sanctions.first().unwrap().reasons, ["Because"]);
    let mut unread = found.unread.iter().map(|(place, text)| format!("{place}={text}")).collect::<Vec<_>>();
    unread.sort();
    assert_eq!(
        unread,
        [
            "Person.birthDate=soon",
            "Person.education=Chemistry",
            "Person.referents=ofac-9",
            "Person.topics=crime",
            "Sanction.programUrl=https://x.example",
        ]
    );
}

#[test]
fn an_entity_that_is_not_a_subject_is_named() {
    let entity = |schema: &str| -> Entity {
        serde_json::from_value(serde_json::json!({"id": "x", "schema": schema, "properties": {}})).unwrap()
    };
    assert!(read(&entity("Security"), &[]).unwrap_err().to_string().starts_with("`Security` is no subject"));
    assert_eq!(read(&entity("Person"), &[]).unwrap_err(), NotASubject::NoName);
}

#[test]
fn a_range_and_an_approximate_date_are_read_back() {
    let birth_dates = ["1940-03-04", "1955/1965", "1962~"].map(|date| date.parse().unwrap()).into();
    let subject = Subject { birth_dates, ..example() };
    let entities = super::subject("CW-2026-0001", &subject, ForgedDocuments::Marked);
    let (main, around) = entities.split_first().unwrap();
    assert_eq!(read(main, &around.iter().collect::<Vec<_>>()).unwrap().subject, subject);
}

#[test]
fn every_matchable_identifier_is_read() {
    let entity: Entity = serde_json::from_value(serde_json::json!({
        "id": "v", "schema": "Vessel",
        "properties": {"name": ["Grey Marlin"], "callSign": ["9HZQ7", "HMZF"], "wikidataId": ["Q4711"]},
    }))
    .unwrap();
    let found = read(&entity, &[]).unwrap();
    let numbers: Vec<&str> = found.subject.identifiers.iter().map(|it| it.value.as_str()).collect();
    assert_eq!(numbers, ["9HZQ7", "HMZF", "Q4711"]);
    assert_eq!(found.unread, []);
}
