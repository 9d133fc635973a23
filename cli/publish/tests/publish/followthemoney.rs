//! FollowTheMoney's own library (PyPI: followthemoney) reads the entities without loss.

use std::process::Command;

use comity_testkit::{Need, need};
use serde_json::json;

use crate::forged::with_forged_documents;
use crate::support::{Coalition, person};

#[test]
#[ignore = "needs FollowTheMoney"]
fn followthemoney_reads_every_entity_unchanged() {
    let python = need(Need::FollowTheMoney);
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    for who in ["FR", "DE"] {
        coalition.attach(who, &ada, &format!("{who}/1"));
    }
    for kind in ["person", "organization", "public_body", "vessel", "aircraft"] {
        coalition.list(&all_of(kind));
        coalition.list(&with_forged_documents(kind));
    }
    coalition.publish(&dir);
    assert_read(&python, &dir);
}

pub(crate) fn assert_read(python: &str, dir: &std::path::Path) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/read_entities.py");
    let output = Command::new(python).arg(script).arg(dir.join("entities.ftm.json")).output().unwrap();
    assert!(
        output.status.success(),
        "{}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
}

/// A subject with all fields filled. FollowTheMoney has no property for many of them.
fn all_of(kind: &str) -> serde_json::Value {
    let identifiers = [
        "passport",
        "national_id",
        "other_id",
        "social_security_number",
        "tax_id",
        "vat_number",
        "registration_number",
        "tail_number",
        "duns_number",
        "lei",
        "bank_code",
        "imo_number",
        "imo_company_number",
        "mmsi",
        "mode_s_code",
        "construction_number",
        "serial_number",
        "digital_currency_address",
        "driving_licence",
    ];
    let identifiers =
        identifiers.map(|kind| json!({"kind": kind, "value": "9187629", "country": "SY", "scheme": "XBT"}));
    json!({
        "subject": {
            "kind": kind,
            "names": [
                {"full": "Long ".repeat(99).trim(), "kind": "primary"}, {"full": "أمجد", "script": "Arab", "language": "ar"},
                {"full": "Weak", "quality": "weak"}, {"full": "Former", "kind": "former"}, {"full": "Now", "kind": "current"},
            ],
            "birth_dates": ["1961~", "1960-02/1962", "1961-02-07"],
            "birth_places": ["Homs"], "nationalities": ["SY", "XK"], "gender": "Unknown", "positions": ["Director, \"SSRC\""],
            "identifiers": identifiers,
            "addresses": [{"street": "Street; 1", "city": "Damascus", "country": "SY", "postal_code": "1", "region": "D", "remark": "R"}, {"country": "LB"}, {"street": "x".repeat(900)}],
            "contacts": [
                {"kind": "phone", "value": "+963 11 222 0000"}, {"kind": "phone", "value": "11 22"}, {"kind": "email", "value": "a@example.org"},
                {"kind": "email", "value": "none"}, {"kind": "website", "value": "https://example.org/x"}, {"kind": "website", "value": "n/a"},
            ],
            "programmes": [{"authority": "US-OFAC", "code": "NPWMD"}],
            "links": [{"relation": "acts_for", "name": "SSRC", "record": {"list": "us-ofac-sdn", "id": "9352"}}, {"relation": "owned_by", "name": "Other"}],
            "craft": {"call_sign": "YKA1", "craft_type": "Tanker", "tonnage": "10,000", "gross_tonnage": "5,000", "flag": "Syria", "owner": "Other"},
            "source_records": [{"list": "us-ofac-sdn", "id": "9352"}],
            "notes": ["One.\nTwo."],
        },
        "statement_of_case": "Reasons.",
        "measures": [{"kind": "asset_freeze", "note": "All of it."}],
        "incidents": [{"date": "2017-04-04/2017-04-05", "place": "Khan Shaykhun", "country": "SY", "agent": "sarin", "finding": "As found."}],
    })
}

#[test]
#[ignore = "needs FollowTheMoney, Python"]
fn every_measure_has_a_valid_id_of_its_own_and_valid_ones_stay() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let entry = coalition.list(&crate::support::person("Vek"));
    for id in ["2018/1542", "2018_1542", "2018-1542", "2018-2f1542", "2018.1542", "2018-", "2018.", "/", "/-2f", "//"] {
        coalition.attach("DE", &entry, id);
    }
    coalition.publish(&dir);
    assert_read(&need(Need::FollowTheMoney), &dir);
    crate::independent::assert_accepted(&coalition, &dir);
    let lines = crate::support::full(&dir);
    for end in ["--de-2018-2f1542", "-de-2018-2f1542", "-de-2018.1542"] {
        assert!(lines.contains(&format!("\"{entry}{end}\"")), "{end}");
    }
    let ids = std::collections::BTreeSet::from_iter(lines.split('"').filter(|text| text.contains("-de-")));
    assert_eq!(ids.len(), 10);
}
