//! Independent readers of each format get a subject's texts unchanged, whatever these contain.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

use calamine::{Data, Reader as _, Xlsx};
use comity_testkit::{Need, need};
use proptest::prelude::*;
use proptest::sample::select;
use quick_xml::events::Event;
use serde_json::{Value, json};

use crate::support::{Coalition, contents, full, person, replayed, text};

/// A line of text that some format could misread. It has no control characters or direction overrides, because
/// proposals with these are refused.
fn line() -> impl Strategy<Value = String> {
    let pieces = vec![
        "=1+1",
        "=HYPERLINK(\"http://x.example\")",
        "+963 11",
        "-1",
        "@SUM(A1)",
        "'",
        "\"",
        "\"\"",
        ",",
        ";",
        "\\",
        "<b>",
        "</name>",
        "&amp;",
        "&",
        "]]>",
        "<!--",
        "_x0041_",
        "_x",
        "أمجد",
        "שם",
        "\u{200F}",
        "\u{200B}",
        "𐎀",
        "🜏",
        "\u{FFFE}",
        "\u{FFFF}",
        "\u{FEFF}",
        "\u{2028}",
        "\u{A0}",
        "  ",
        "a",
        "Ada",
        "{",
        "}",
        "#",
        "%s",
        "\u{301}",
    ];
    prop::collection::vec(select(pieces), 1..5)
        .prop_map(|pieces| pieces.concat())
        .prop_filter("a text that is blank is refused", |text| !text.trim().is_empty())
}

fn prose() -> impl Strategy<Value = String> {
    prop::collection::vec(line(), 1..4).prop_map(|lines| lines.join("\n\t"))
}

prop_compose! {
    fn part()(
        kind in select(vec!["person", "organization", "vessel", "aircraft", "public_body"]),
        names in prop::collection::vec(line(), 1..4),
        place in line(), number in line(), street in line(), scheme in line(), programme in line(), other in line(), note in prose(), reasons in prose(),
    ) -> Value {
        let mut listed: Vec<Value> = names.iter().map(|name| json!({"full": name})).collect();
        listed[0]["kind"] = json!("primary");
        json!({
            "subject": {
                "kind": kind, "names": listed, "birth_dates": ["1961~", "1960/1962"], "birth_places": [place], "nationalities": ["SY"],
                "positions": [other], "gender": other,
                "identifiers": [{"kind": "passport", "value": number, "scheme": scheme, "country": "SY"}, {"kind": "digital_currency_address", "value": number}],
                "addresses": [{"street": street, "city": place, "remark": other}, {"country": "LB"}],
                "contacts": [{"kind": "phone", "value": number}, {"kind": "email", "value": other}, {"kind": "website", "value": other}],
                "programmes": [{"authority": other, "code": programme}],
                "links": [{"relation": "acts_for", "name": other, "record": {"list": "us-ofac-sdn", "id": number}}],
                "craft": {"call_sign": number, "flag": other},
                "source_records": [{"list": "us-ofac-sdn", "id": "9352"}],
                "notes": [note],
            },
            "statement_of_case": reasons,
            "measures": [{"kind": "asset_freeze", "note": other}],
            "incidents": [{"date": "2017-04", "place": place, "agent": other, "finding": note}],
        })
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_format_preserves_hostile_texts(parts in prop::collection::vec(part(), 1..4)) {
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("list");
        let mut coalition = Coalition::new();
        let ids: Vec<String> = parts.iter().map(|part| coalition.list(part).to_string()).collect();
        let index = coalition.publish(&dir);
        prop_assert_eq!(coalition.problem(&dir), None);
        prop_assert_eq!(replayed(&dir, &index), full(&dir));
        let entries: BTreeMap<&str, &Value> = ids.iter().map(String::as_str).zip(&parts).collect();
        csv_says(&dir, &entries);
        xlsx_says(&dir, &entries);
        xml_says(&dir, &entries);
    }

    #[test]
    #[ignore = "needs xmllint"]
    fn xml_with_hostile_texts_follows_its_schema(parts in prop::collection::vec(part(), 1..4)) {
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("list");
        let mut coalition = Coalition::new();
        parts.iter().for_each(|part| drop(coalition.list(part)));
        coalition.publish(&dir);
        let mut xmllint = Command::new(need(Need::Program("xmllint")));
        let output = xmllint.args(["--noout", "--schema", "list.xsd", "list.xml"]).current_dir(dir).output().unwrap();
        prop_assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
}

#[test]
fn a_line_separator_in_a_text_splits_no_line() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let mut part = person("Ada\u{2028}Al\u{2029}Amin");
    part["subject"]["names"].as_array_mut().unwrap().push(json!({"full": "Ada Al Amin"}));
    coalition.list(&part);
    coalition.publish(&dir);
    let files = contents(&dir);
    assert_eq!(text(&files, "names.txt"), "Ada Al Amin\n");
    for name in ["entities.ftm.json", "delta-1.json", "targets.simple.csv", "list.xml", "feed.atom"] {
        assert!(!text(&files, name).contains(['\u{2028}', '\u{2029}']), "{name}");
    }
    assert!(full(&dir).contains("Ada\u{2028}Al\u{2029}Amin"), "JSON keeps the name");
}

fn texts<'a>(part: &'a Value, path: &str, field: &str) -> Vec<&'a str> {
    part.pointer(path).unwrap().as_array().unwrap().iter().filter_map(|item| item[field].as_str()).collect()
}

/// Removes the guard against spreadsheet formulas.
fn unguarded(text: &str) -> &str {
    let is_formula = text.trim_start_matches('\'').starts_with(['=', '+', '-', '@']);
    text.strip_prefix('\'').filter(|_| is_formula).unwrap_or(text)
}

fn csv_says(dir: &Path, entries: &BTreeMap<&str, &Value>) {
    let mut reader = csv::Reader::from_path(dir.join("targets.simple.csv")).unwrap();
    let rows: Vec<BTreeMap<String, String>> = reader.deserialize().map(Result::unwrap).collect();
    assert_eq!(rows.len(), entries.len());
    for row in rows {
        let part = entries[row["id"].as_str()];
        let in_one_line = |path, field| texts(part, path, field).into_iter().map(|text| text.replace('\u{2028}', " "));
        let names: Vec<String> = in_one_line("/subject/names", "full").collect();
        assert_eq!(unguarded(&row["name"]), names[0]);
        for (column, cell) in &row {
            let is_number = column == "phones"
                && !cell.starts_with('-')
                && cell.chars().all(|c| c.is_ascii_digit() || "+ ()-./;".contains(c));
            assert!(is_number || !cell.starts_with(['=', '+', '-', '@']), "{column}: {cell} is a formula");
        }
        let cell = |column: &str| -> BTreeSet<String> {
            // Add a prefix, so that the reader does not strip a leading byte order mark.
            let text = format!(";{}", row[column]);
            let mut cells = csv::ReaderBuilder::new().delimiter(b';').has_headers(false).from_reader(text.as_bytes());
            let cells: Vec<csv::StringRecord> = cells.records().map(Result::unwrap).collect();
            cells.iter().flatten().filter(|value| !value.is_empty()).map(|value| unguarded(value).to_owned()).collect()
        };
        assert_eq!(cell("aliases"), names[1..].iter().map(ToString::to_string).collect());
        assert_eq!(cell("identifiers"), in_one_line("/subject/identifiers", "value").collect());
        assert_eq!(cell("countries"), ["lb", "sy"].map(String::from).into());
    }
}

/// Replaces characters that XML does not allow with U+FFFD.
fn as_xml(text: &str) -> String {
    text.replace(['\u{FFFE}', '\u{FFFF}'], "\u{FFFD}")
}

fn xlsx_says(dir: &Path, entries: &BTreeMap<&str, &Value>) {
    let mut book: Xlsx<_> = calamine::open_workbook(dir.join("list.xlsx")).unwrap();
    let rows = |book: &mut Xlsx<_>, sheet: &str| -> Vec<Vec<String>> {
        let range = book.worksheet_range(sheet).unwrap();
        let text = |cell: &Data| match cell {
            Data::String(text) => text.clone(),
            Data::Empty => String::new(),
            other => panic!("{other:?} is no text"),
        };
        range.rows().skip(1).map(|row| row.iter().map(text).collect()).collect()
    };
    for row in rows(&mut book, "Entries") {
        let part = entries[row[0].as_str()];
        assert_eq!(row[1], as_xml(texts(part, "/subject/names", "full")[0]));
        assert_eq!(row[10], as_xml(part["statement_of_case"].as_str().unwrap()));
    }
    let names: Vec<(String, String)> =
        rows(&mut book, "Names").into_iter().map(|r| (r[0].clone(), r[1].clone())).collect();
    let expected = entries.iter().flat_map(|(id, part)| {
        texts(part, "/subject/names", "full").into_iter().map(|name| (id.to_string(), as_xml(name))).collect::<Vec<_>>()
    });
    assert_eq!(names, expected.collect::<Vec<_>>());
}

fn xml_says(dir: &Path, entries: &BTreeMap<&str, &Value>) {
    let text = fs::read_to_string(dir.join("list.xml")).unwrap();
    let mut reader = quick_xml::Reader::from_str(&text);
    let (mut found, mut content) = (Vec::new(), String::new());
    loop {
        match reader.read_event().unwrap() {
            Event::Start(_) => content.clear(),
            Event::Text(text) => content.push_str(&text),
            Event::GeneralRef(reference) if reference.is_char_ref() => {
                content.extend(reference.resolve_char_ref().unwrap())
            }
            Event::GeneralRef(reference) => {
                content.push_str(quick_xml::escape::resolve_predefined_entity(&reference).unwrap());
            }
            Event::End(end) if ["name", "reasons"].contains(&end.name().as_ref()) => {
                found.push(std::mem::take(&mut content));
            }
            Event::Eof => break,
            _ => {}
        }
    }
    let expected = entries.values().flat_map(|part| {
        let reasons = as_xml(part["statement_of_case"].as_str().unwrap());
        texts(part, "/subject/names", "full").into_iter().map(as_xml).chain([reasons]).collect::<Vec<_>>()
    });
    assert_eq!(found, expected.collect::<Vec<_>>());
}
