//! Tests with invented entities in any order.

use std::io::Write as _;

use comity_core::official::designation::Designation;
use serde_json::{Value, json};

use crate::Tally;
use crate::testing::{identifiers, import, import_in_part};

fn list(lines: &[Value]) -> Result<(Vec<Designation>, Tally), String> {
    let text: Vec<String> = lines.iter().map(Value::to_string).collect();
    import("ftm", text.join("\n"))
}

fn person(id: &str, name: &str, target: bool) -> Value {
    json!({"id": id, "caption": name, "schema": "Person", "referents": [], "datasets": ["x"], "target": target,
        "first_seen": "2024-01-01T00:00:00", "last_seen": "2024-05-01T00:00:00", "last_change": "2024-03-02T06:00:00",
        "properties": {"name": [name], "birthDate": ["1961-02"], "weakAlias": ["Abu X"]}})
}

#[test]
fn related_entities_are_found_anywhere_in_the_file() {
    let (all, tally) = list(&[
        json!({"id": "s-1", "schema": "Sanction", "properties": {"entity": ["p-1"], "authority": ["EU"],
            "program": ["CHEM"], "reason": ["Ran a laboratory."], "listingDate": ["2021-11-15"],
            "provisions": ["Asset freeze"]}}),
        json!({"id": "o-1", "schema": "Ownership", "properties": {"owner": ["p-1"], "asset": ["c-1"]}}),
        person("p-1", "Ali Sample", false),
        json!({"id": "p-9", "schema": "Passport", "properties": {"holder": ["p-1"], "number": ["N001"], "country": ["sy"]}}),
        json!({"id": "c-1", "schema": "Company", "properties": {"name": ["Sample Works"]}}),
        person("p-2", "Other Sample", true),
    ])
    .unwrap();
    let ids: Vec<&str> = all.iter().map(|designation| designation.record.id.as_str()).collect();
    // The company is only mentioned.
    assert_eq!(ids, ["p-1", "p-2"]);
    let (designation, subject) = (&all[0], &all[0].subject);
    assert_eq!(designation.reasons, ["Ran a laboratory."]);
    assert_eq!(designation.listed_on.unwrap().to_string(), "2021-11-15");
    assert_eq!(designation.amended_on.unwrap().to_string(), "2024-03-02");
    assert_eq!(designation.imposes[0].as_str(), "asset_freeze");
    assert_eq!((subject.programmes[0].authority.as_str(), subject.programmes[0].code.as_str()), ("EU", "CHEM"));
    assert_eq!(subject.identifiers[0].country.unwrap().as_str(), "SY");
    assert_eq!((subject.links[0].relation.as_str(), subject.links[0].name.as_str()), ("owner_of", "Sample Works"));
    assert_eq!(tally.published.unwrap().to_string(), "2024-03-02");
}

#[test]
fn a_subject_is_delisted_when_all_sanctions_have_ended() {
    let sanction = |id: &str, until: Option<&str>| json!({"id": id, "schema": "Sanction", "properties": {"entity": ["p-1"], "endDate": until.as_slice()}});
    for (first, second, expected) in [
        (Some("2020-01-01"), Some("2021-02-03"), Some("2021-02-03")),
        (Some("2020-01-01"), None, None),
        (Some("2020-01-01"), Some("2099-01-01"), None),
        (None, None, None),
    ] {
        let (all, _) =
            list(&[person("p-1", "Ali Sample", true), sanction("s-1", first), sanction("s-2", second)]).unwrap();
        let ended = all[0].delisted_on.map(|day| day.to_string());
        assert_eq!(ended.as_deref(), expected, "{first:?}, {second:?}");
    }
}

#[test]
fn a_subject_with_only_inactive_sanctions_is_delisted() {
    let sanction = |id: &str, status: &str| json!({"id": id, "schema": "Sanction", "properties": {"entity": ["p-1"], "status": [status]}});
    for (second, expected) in [("Revoked", "2024-03-02".parse().ok()), ("active", None), ("under review", None)] {
        let lines = [person("p-1", "Ali Sample", true), sanction("s-1", "inactive"), sanction("s-2", second)];
        assert_eq!(list(&lines).unwrap().0[0].delisted_on, expected, "{second}");
    }
}

#[test]
fn a_non_target_is_delisted_if_the_file_marks_targets() {
    let sanction = json!({"id": "s-1", "schema": "Sanction", "properties": {"entity": ["p-1"]}});
    let unmarked = json!({"id": "p-1", "schema": "Person", "properties": {"name": ["Ali Sample"]}});
    let ended = |lines: &[Value]| list(lines).unwrap().0[0].delisted_on;
    assert_eq!(ended(&[person("p-1", "Ali Sample", false), sanction.clone()]), "2024-03-02".parse().ok());
    assert!(ended(&[unmarked.clone(), sanction.clone(), person("p-2", "Other Sample", true)]).is_some());
    assert_eq!(ended(&[unmarked, sanction]), None);
}

#[test]
fn links_beyond_the_limit_become_a_note() {
    let mut lines = vec![person("hub", "Hub", true)];
    for n in 0..600 {
        lines.push(json!({"id": format!("o-{n}"), "schema": "Ownership",
            "properties": {"owner": ["hub"], "asset": [format!("c-{n}")]}}));
        lines
            .push(json!({"id": format!("c-{n}"), "schema": "Company", "properties": {"name": [format!("Works {n}")]}}));
    }
    let (all, tally) = list(&lines).unwrap();
    assert_eq!(all[0].subject.links.len(), 500);
    assert_eq!(tally.noted["links"], 1);
}

#[test]
fn only_a_legal_entity_may_be_a_person() {
    for (schema, may_be_person) in [("LegalEntity", true), ("Company", false)] {
        let mut entity = person("e", "Tolan Verikadze", true);
        entity["schema"] = json!(schema);
        let subject = list(&[entity]).unwrap().0.remove(0).subject;
        assert_eq!(subject.kind, comity_core::subjects::subject::SubjectKind::Organization);
        assert_eq!(subject.notes.iter().any(|note| note == Designation::KIND_NOT_SAID), may_be_person);
    }
}

#[test]
fn errors_name_the_line() {
    let good = person("p-1", "Ali Sample", true).to_string();
    for (text, expected) in [
        (format!("{good}\n{}", &good[..50]), "line 2: cut short"),
        (format!("{good}\n\n{{\"op\": \"ADD\", \"entity\": {good}}}"), "line 3: missing field `id`"),
        (format!("{good}\n{good}"), "duplicate id, first used at line 1"),
        ("{\"schema\": 1, \"properties\": []}".to_owned(), "line 1: invalid type"),
        (good.replace("Ali Sample", " "), "record p-1: the entity has no name"),
    ] {
        let told = import("ftm", text).unwrap_err();
        assert!(told.contains(expected), "{told}");
    }
}

#[test]
fn gzip_utf_16_and_byte_order_marks_are_read() {
    let text =
        [person("p-1", "José Sample", true), person("p-2", "Other Sample", true)].map(|p| p.to_string()).join("\n");
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(text.as_bytes()).unwrap();
    let utf_16 = [0xFF, 0xFE].into_iter().chain(text.encode_utf16().flat_map(u16::to_le_bytes)).collect();
    for saved in [packed.finish().unwrap(), utf_16, format!("\u{FEFF}{text}").into_bytes()] {
        let (all, _) = import("ftm", saved).unwrap();
        assert_eq!((all.len(), all[0].subject.primary_name()), (2, "José Sample"));
    }
}

#[test]
fn wallets_and_securities_are_attached_or_counted_as_left_out() {
    let lines = [
        person("p-1", "Ali Sample", true),
        json!({"id": "w-1", "schema": "CryptoWallet", "target": true,
            "properties": {"publicKey": ["inv1q1"], "currency": ["XBT"], "holder": ["p-1"]}}),
        json!({"id": "x-1", "schema": "Security", "target": true, "properties": {"isin": ["XX0000000001"], "issuer": ["p-1"]}}),
        json!({"id": "w-2", "schema": "CryptoWallet", "target": true, "properties": {"publicKey": ["inv1q2"]}}),
        json!({"id": "s-1", "schema": "Sanction", "properties": {"entity": ["p-1"], "authority": ["EU"], "programId": ["EU-CHEM"]}}),
    ];
    let (all, tally) = import_in_part("ftm", lines.map(|line| line.to_string()).join("\n")).unwrap();
    assert_eq!(identifiers(&all[0]), ["digital_currency_address inv1q1 -", "isin XX0000000001 -"]);
    assert_eq!(all[0].subject.programmes[0].code, "EU-CHEM");
    assert_eq!((tally.records, tally.left_out), (1, 1));
    assert!(tally.left_out_first[0].to_string().starts_with("line 4, record w-2: `CryptoWallet`"));
    assert_eq!(tally.other_kinds, [("CryptoWallet", 1)].into());
    assert_eq!(tally.unread(), None);

    let passport = json!({"id": "n-1", "schema": "Passport", "target": true, "properties": {"holder": ["lost"]}});
    let (_, tally) = import_in_part("ftm", format!("{}\n{passport}", person("p-1", "Ali Sample", true))).unwrap();
    assert_eq!(tally.unread_records(), 1);
}

#[test]
fn a_passport_that_its_notes_call_false_is_marked() {
    let passport = |number: &str, note: &str| json!({"id": number, "schema": "Passport", "properties": {"holder": ["p"], "number": [number], "notes": [note]}});
    let (all, _) = list(&[person("p", "Ann Orlo", true), passport("N1", "Forged"), passport("N2", "Lost")]).unwrap();
    let marked = all[0].subject.identifiers.iter().filter(|paper| paper.scheme.as_deref() == Some("false"));
    assert_eq!(marked.map(|paper| paper.value.as_str()).collect::<Vec<_>>(), ["N1"]);
}

#[test]
fn a_target_is_sanctioned_only_by_its_topic_or_a_sanction() {
    let firm = |id: &str, topics: &[&str]| json!({"id": id, "schema": "Company", "target": true, "properties": {"name": [id], "topics": topics}});
    let mut lines = vec![
        firm("listed", &["role.oligarch", "sanction"]),
        firm("controlled", &["export.control"]),
        json!({"id": "s-1", "schema": "Sanction", "properties": {"entity": ["controlled"], "program": ["EL"]}}),
        firm("subsidiary", &["sanction.linked"]),
        firm("political", &["role.pep"]),
        firm("unexplained", &[]),
    ];
    let ids = |all: &[Designation]| all.iter().map(|it| it.record.id.clone()).collect::<Vec<_>>();
    let (all, tally) = list(&lines).unwrap();
    assert_eq!((ids(&all), tally.not_sanctioned), (vec!["listed".to_owned(), "controlled".to_owned()], Some(3)));
    assert_eq!(all[1].subject.programmes[0].code, "EL");
    assert!(list(&lines[3..]).unwrap_err().contains("3 targets that nobody sanctions"));
    // Plain FollowTheMoney has no targets.
    lines.iter_mut().for_each(|line| drop(line.as_object_mut().unwrap().remove("target")));
    assert_eq!(ids(&list(&lines).unwrap().0), ["listed", "controlled"]);
}

#[test]
fn a_sanction_does_not_override_the_topics() {
    for (topics, (field, day), is_delisted) in [
        ("debarment", ("startDate", "2020"), None),
        ("sanction.counter", ("endDate", "2099"), None),
        ("sanction.linked", ("startDate", "2020"), None),
        ("role.pep", ("startDate", "2020"), None),
        ("role.pep", ("endDate", "2020"), Some(true)),
        ("role.pep", ("startDate", "2098"), Some(false)),
        ("debarment sanction", ("startDate", "2020"), Some(false)),
        ("", ("startDate", "2020"), Some(false)),
    ] {
        let (mut listed, mut other) = (person("p-1", "Ali Sample", true), person("p-2", "Other Sample", true));
        listed["properties"]["topics"] = json!(["sanction"]);
        other["properties"]["topics"] = json!(topics.split_whitespace().collect::<Vec<_>>());
        let sanction = json!({"id": "s-1", "schema": "Sanction", "properties": {"entity": ["p-2"], field: [day]}});
        let (all, tally) = list(&[listed, other, sanction]).unwrap();
        assert_eq!(all.get(1).map(|it| it.delisted_on.is_some()), is_delisted, "{topics}, {field} {day}");
        assert_eq!(tally.not_sanctioned, is_delisted.is_none().then_some(1), "{topics}");
    }
}

#[test]
fn a_sanction_that_has_not_begun_has_not_ended() {
    let sanction = json!({"id": "s-1", "schema": "Sanction",
        "properties": {"entity": ["p-1"], "startDate": ["2098-01-01"], "endDate": ["2099-01-01"], "status": ["inactive"]}});
    let (all, _) = list(&[person("p-1", "Ali Sample", true), sanction]).unwrap();
    assert_eq!((all[0].listed_on, all[0].delisted_on), ("2098-01-01".parse().ok(), None));
}

#[test]
fn referents_name_official_records_and_former_ids() {
    let references = |id: &str, referent: Option<&str>, dataset: &str| {
        let mut entity = person(id, "Ali Sample", true);
        (entity["referents"], entity["datasets"]) = (json!(referent.as_slice()), json!([dataset]));
        let (all, _) = list(&[entity]).unwrap();
        all[0].subject.source_records.iter().skip(1).map(ToString::to_string).collect::<Vec<_>>()
    };
    for (referent, record) in [
        ("gb-fcdo-zzz0001", "uk-sanctions-list:ZZZ0001"),
        ("gb-hmt-90001", "uk-ofsi-conlist:90001"),
        ("ofac-900001", "us-ofac-sdn:900001"),
        ("eu-fsf-eu-901-2", "eu-fsf:EU.901.2"),
        ("fr-ga-9001", "fr-tresor:9001"),
        ("ch-seco-9001", "ch-seco:9001"),
        ("au-dfat-9001-ali-sample", "au-dfat:9001"),
        ("trade-csl-0a1b", "us-csl:0a1b"),
    ] {
        assert_eq!(references("NK-1", Some(referent), "x"), [record.to_owned(), format!("ftm:{referent}")]);
        assert_eq!(references(referent, None, "x"), [record]);
    }
    for other in ["NK-0", "ofac-pr-0a1b", "gb-fcdo-named-ali", "fr-ga-wallet-1", "eu-fsf-logical-7", "unsc-690001"] {
        assert_eq!(references("NK-1", Some(other), "x"), [format!("ftm:{other}")]);
    }
    assert_eq!(references("ofac-7", None, "us_ofac_cons"), ["us-ofac-consolidated:7"]);
    let sanction = json!({"id": "s-1", "schema": "Sanction", "properties": {"entity": ["p-1"], "unscId": ["QDi.901"]}});
    let (all, _) = list(&[person("p-1", "Ali Sample", true), sanction]).unwrap();
    assert_eq!(all[0].subject.source_records[1].to_string(), "un-sc:QDi.901");
}

#[test]
fn each_end_of_a_published_edge_gets_the_relation_in_its_own_direction() {
    let kind = comity_core::subjects::subject::SubjectKind::Person;
    for relations in [
        ["front_for", "has_front"],
        ["commanded_by", "commands"],
        ["employs", "employed_by"],
        ["successor_of", "predecessor_of"],
        ["feeds", "linked_to"],
    ] {
        let edge = comity_core::official::ftm::edge(8, "e".into(), ("p-1", kind), relations[0], ("p-2", Some(kind)));
        let (all, _) =
            list(&[person("p-1", "Ali Sample", true), json!(edge), person("p-2", "Other Sample", true)]).unwrap();
        assert_eq!([0, 1].map(|at| all[at].subject.links[0].relation.as_str()), relations);
    }
}
