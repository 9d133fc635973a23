//! Every element, attribute and column of the real lists is taken by its reader, or is named in `fields.txt`.
//!
//! A field counts as taken if emptying it changes a record outside of its notes. So this also finds a field that a
//! reader looks at and then drops.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test that cannot go on fails")]

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use calamine::{Reader as _, Xlsx, open_workbook};
use comity_core::official::designation::Designation;
use comity_import::{Format, Progress, read};
use comity_testkit::{Need, list_encoding, need};
use quick_xml::events::{BytesStart, Event};

/// Each list, with the elements that are its records if some can be left out, or with the row of its header.
const LISTS: [(&str, &str, Shape); 12] = [
    ("un-xml", "un/consolidated-2026-02-27.xml", Shape::Xml(&["INDIVIDUAL", "ENTITY"])),
    ("un-xml", "un/consolidated-2020-03-20.xml", Shape::Xml(&["INDIVIDUAL", "ENTITY"])),
    ("ca-xml", "ca/sema-lmes-2025-05.xml", Shape::Xml(&["record"])),
    ("ch-xml", "ch/seco-example-amendment-2024.xml", Shape::Xml(&[])),
    ("eu-fsf", "eu/fsf-1.1-fixture-2026-08-05.xml", Shape::Xml(&[])),
    ("uk-xml", "uk/uk-sanctions-list-fixture-2026-09-07.xml", Shape::Xml(&[])),
    ("ofac-xml", "us-ofac-xml/consolidated-2025-03-28.xml", Shape::Xml(&["sdnEntry"])),
    ("ofac-enhanced", "us-ofac-xml/CONS_ENHANCED.ZIP", Shape::Xml(&["entity"])),
    ("ofac-advanced", "us-ofac-xml/sdn_advanced-fixture-2026-09-09.xml", Shape::Xml(&[])),
    ("uk-ofsi-csv", "uk/ofsi-sanctionsconlist-2018-04-13.csv", Shape::Table(1)),
    ("us-csl", "us-csl/consolidated-2022-05-16.csv.gz", Shape::Table(0)),
    ("au-xlsx", "au/regulation8_consolidated-2024.xlsx", Shape::Table(0)),
];
/// OFAC's CSV files name no columns, and their reader refuses a further one. The others are no lists.
const WITHOUT_FIELDS: [&str; 4] = ["us-ofac-sdn-", "opensanctions-layout", "README.md", ".xsd"];
/// So many different values of each field are kept.
const VALUES_PER_FIELD: usize = 5;

enum Shape {
    Xml(&'static [&'static str]),
    Table(usize),
}

/// A list as pieces of text. A piece with a field is its value, and can be left out.
#[derive(Default)]
struct Pieces(Vec<(Option<String>, String)>);

impl Pieces {
    fn push(&mut self, field: Option<String>, text: impl Into<String>) {
        self.0.push((field, text.into()));
    }

    fn fields(&self) -> BTreeSet<&str> {
        self.0.iter().filter_map(|(field, _)| field.as_deref()).collect()
    }

    /// Adds a record only if it shows a further value of some field, so that the list stays short.
    fn add_record(&mut self, record: Self, seen: &mut BTreeMap<String, BTreeSet<String>>) {
        let mut is_new = false;
        for (field, value) in record.0.iter().filter_map(|(field, value)| Some((field.clone()?, value))) {
            let values = seen.entry(field).or_default();
            is_new |= values.len() < VALUES_PER_FIELD && values.insert(value.clone());
        }
        if is_new {
            self.0.extend(record.0);
        }
    }

    fn without(&self, field: &str) -> String {
        self.0.iter().filter(|(of, _)| of.as_deref() != Some(field)).map(|(_, text)| text.as_str()).collect()
    }
}

fn text_of(format: &str, path: &Path) -> String {
    let file = std::fs::File::open(path).unwrap();
    let mut bytes = Vec::new();
    match path.extension().unwrap().to_str().unwrap() {
        "ZIP" => zip::ZipArchive::new(file).unwrap().by_index(0).unwrap().read_to_end(&mut bytes),
        "gz" => flate2::read::GzDecoder::new(file).read_to_end(&mut bytes),
        _ => (&file).read_to_end(&mut bytes),
    }
    .unwrap();
    let text = encoding_rs::Encoding::for_label(list_encoding(format).as_bytes()).unwrap().decode(&bytes).0;
    // An amendment is refused as a list, and so is a list with fewer records than it states.
    text.replace("list-type=\"amendment\"", "list-type=\"whole-list\"").replace("<Record_Count>443</Record_Count>", "")
}

fn of_xml(text: &str, records: &[&str]) -> Pieces {
    let mut reader = quick_xml::Reader::from_str(text);
    reader.config_mut().expand_empty_elements = true;
    let mut all = Pieces::default();
    let mut seen = BTreeMap::new();
    let mut path: Vec<String> = Vec::new();
    // The record that is open, with its depth.
    let mut record: Option<(usize, Pieces)> = None;
    loop {
        let event = reader.read_event().unwrap();
        if let Event::Start(start) = &event {
            path.push(start.local_name().as_ref().to_owned());
            if record.is_none() && records.contains(&path.last().unwrap().as_str()) {
                record = Some((path.len(), Pieces::default()));
            }
        }
        let pieces = record.as_mut().map_or(&mut all, |(_, pieces)| pieces);
        // A field is named with its parent.
        let field = path[path.len().saturating_sub(2)..].join("/");
        match event {
            Event::Start(start) => add_tag(&start, &field, pieces),
            Event::Text(text) => pieces.push((!text.trim().is_empty()).then_some(field), &*text),
            Event::GeneralRef(name) => pieces.push(Some(field), format!("&{};", &*name)),
            Event::CData(text) => pieces.push(Some(field), format!("<![CDATA[{}]]>", &*text)),
            Event::End(end) => {
                pieces.push(None, format!("</{}>", end.name().as_ref()));
                if let Some((_, whole)) = record.take_if(|(depth, _)| *depth == path.len()) {
                    all.add_record(whole, &mut seen);
                }
                path.pop();
            }
            Event::Eof => return all,
            _ => {}
        }
    }
}

fn add_tag(start: &BytesStart<'_>, field: &str, pieces: &mut Pieces) {
    pieces.push(None, format!("<{}", start.name().as_ref()));
    let element = field.rsplit('/').next().unwrap();
    for attribute in start.attributes().map(Result::unwrap) {
        let name = attribute.key.as_ref();
        let is_field = !attribute.value.is_empty() && !name.starts_with("xmlns") && !name.starts_with("xsi:");
        pieces.push(is_field.then(|| format!("{element}@{name}")), format!(" {name}=\"{}\"", attribute.value));
    }
    pieces.push(None, ">");
}

fn rows_of(format: &str, path: &Path) -> Vec<Vec<String>> {
    if format == "au-xlsx" {
        let mut workbook: Xlsx<_> = open_workbook(path).unwrap();
        let sheet = workbook.worksheet_range_at(0).unwrap().unwrap();
        return sheet.rows().map(|row| row.iter().map(ToString::to_string).collect()).collect();
    }
    let text = text_of(format, path);
    let rows = csv::ReaderBuilder::new().has_headers(false).flexible(true).from_reader(text.as_bytes()).into_records();
    rows.map(|row| row.unwrap().iter().map(str::to_owned).collect()).collect()
}

fn of_table(rows: &[Vec<String>], header_at: usize) -> Pieces {
    let mut all = Pieces::default();
    let mut seen = BTreeMap::new();
    for (at, row) in rows.iter().enumerate() {
        let mut record = Pieces::default();
        for (column, cell) in row.iter().enumerate() {
            let field = (at > header_at && !cell.trim().is_empty()).then(|| rows[header_at][column].clone());
            record.push(None, if column == 0 { "" } else { "," });
            record.push(field, format!("\"{}\"", cell.replace('"', "\"\"")));
        }
        record.push(None, "\n");
        if at > header_at { all.add_record(record, &mut seen) } else { all.0.extend(record.0) }
    }
    all
}

/// The date of a list and its records without their notes, and then these notes. `None` if it is refused.
fn imported(format: Format, text: &str) -> Option<(String, Vec<Vec<String>>)> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    let mut records = Vec::new();
    let mut notes = Vec::new();
    let mut take = |mut record: Designation| {
        notes.push(std::mem::take(&mut record.subject.notes));
        records.push(record);
        Ok(())
    };
    let files = [file.path().to_owned()];
    let list = format.list_in(&files, None).parse().unwrap();
    let tally = read(format, list, &files, &Progress::default(), &mut take).ok()?;
    Some((format!("{:?} {records:?}", tally.published), notes))
}

#[test]
#[ignore = "slow; needs outside test data"]
fn every_field_of_the_real_lists_is_taken_or_left_out_on_purpose() {
    let folder = PathBuf::from(need(Need::Data("data/lists")));
    let mut found = BTreeSet::new();
    let mut taken = BTreeSet::new();
    for (format, file, shape) in LISTS {
        let pieces = match shape {
            Shape::Xml(records) => of_xml(&text_of(format, &folder.join(file)), records),
            Shape::Table(header_at) => of_table(&rows_of(format, &folder.join(file)), header_at),
        };
        let (records, notes) = imported(format.parse().unwrap(), &pieces.without("")).expect(file);
        for field in pieces.fields() {
            match imported(format.parse().unwrap(), &pieces.without(field)).filter(|without| without.0 == records) {
                Some(without) if without.1 == notes => found.insert((format, "unused", field.to_owned())),
                Some(_) => found.insert((format, "noted", field.to_owned())),
                None => taken.insert((format, field.to_owned())),
            };
        }
    }
    found.retain(|(format, _, field)| !taken.contains(&(*format, field.clone())));
    let found: BTreeSet<String> =
        found.iter().map(|(format, fate, field)| format!("{format} {fate} {field}")).collect();
    let named = include_str!("fields.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let named: BTreeSet<String> = named.map(str::to_owned).collect();
    let new: Vec<&str> = found.difference(&named).map(String::as_str).collect();
    assert!(new.is_empty(), "read these, or name them in fields.txt with the reason:\n{}", new.join("\n"));
    assert_eq!(named, found, "fields.txt has lines that are no longer true");
}

#[test]
#[ignore = "needs outside test data"]
fn every_real_list_has_its_fields_compared() {
    let folder = PathBuf::from(need(Need::Data("data/lists")));
    let folders = std::fs::read_dir(&folder).unwrap().filter_map(|entry| std::fs::read_dir(entry.unwrap().path()).ok());
    for file in folders.flatten().map(|entry| entry.unwrap().path()) {
        let is_compared = LISTS.iter().any(|(_, known, _)| file.ends_with(known));
        let has_no_fields = WITHOUT_FIELDS.iter().any(|part| file.to_string_lossy().contains(part));
        assert!(is_compared || has_no_fields, "{}", file.display());
    }
}
