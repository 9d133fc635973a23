use std::path::PathBuf;

use comity_core::subjects::subject::Subject;
use comity_testkit::{Need, need};
use tempfile::TempDir;

use super::*;
use crate::format::Format;
use crate::hints::Hints;
use crate::input::Progress;
use crate::ofac::testing::{csv_subject, left_out, read_files};

fn sample() -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    sample::write(dir.path()).unwrap();
    dir
}

fn names(subject: &Subject) -> Vec<(&str, NameKind, NameQuality)> {
    subject.names.iter().map(|n| (n.full.as_str(), n.kind, n.quality)).collect()
}

fn identifiers(subject: &Subject) -> Vec<String> {
    let one = |i: &comity_core::subjects::subject::Identifier| {
        let country = i.country.map_or("--", |c| c.as_str());
        format!("{} {} {country}", i.kind, i.value)
    };
    subject.identifiers.iter().map(one).collect()
}

#[test]
fn the_sample_has_ofacs_line_ends_and_end_mark() {
    for (name, bytes) in sample::FILES {
        assert!(bytes.ends_with(b"\r\n\x1a"), "{name}");
        let bare = bytes.iter().zip(&bytes[1..]).filter(|(a, b)| **b == b'\n' && **a != b'\r').count();
        assert_eq!(bare, 0, "{name}");
    }
}

#[test]
fn reads_a_person() {
    let dir = sample();
    let subject = &csv_subject(dir.path(), sample::GENERAL);
    assert_eq!(subject.kind, SubjectKind::Person);
    let strong = NameQuality::Strong;
    assert_eq!(
        names(subject),
        [
            ("QASRELI, Bahur Imdad", NameKind::Primary, strong),
            ("QASRALI, Bahur", NameKind::Alias, strong),
            ("AL-QASRELI, Bahour", NameKind::Alias, strong),
            ("KASRELI, Bahur I.", NameKind::Alias, strong),
            ("ABU SAHN", NameKind::Alias, NameQuality::Weak),
        ]
    );
    assert_eq!(subject.birth_dates.iter().map(ToString::to_string).collect::<Vec<_>>(), ["1961", "1960", "1962"]);
    assert_eq!(subject.positions, ["Brigadier General", "Meridan Center Production Director"]);
    assert_eq!(identifiers(subject), ["passport 000478882 SY", "national_id 000000001 SY"]);
    assert_eq!(subject.addresses, [], "a row of nulls is no address");
    assert_eq!(subject.programmes.iter().map(|p| p.code.as_str()).collect::<Vec<_>>(), ["SYRIA", "NPWMD"]);
    assert_eq!(subject.links[0].record.as_ref().unwrap().id, sample::CENTRE.to_string());
    assert_eq!(subject.notes, ["Passport 000478882 (Syria) expires 12 May 2019"]);
}

#[test]
fn remarks_continue_in_the_comments_file_within_a_word() {
    let dir = sample();
    let subject = &csv_subject(dir.path(), sample::FINANCIER);
    assert_eq!(subject.identifiers.len(), 13, "eleven digital currency addresses, a passport and a tax id");
    assert_eq!(subject.contacts.len(), 3);
    assert_eq!(subject.links.len(), 2);
    assert!(subject.links.iter().all(|link| link.record.is_some()));
    assert_eq!(subject.notes.len(), 2, "{:?}", subject.notes);

    std::fs::remove_file(dir.path().join("sdn_comments.csv")).unwrap();
    let cut = csv_subject(dir.path(), sample::FINANCIER);
    assert!(cut.notes.iter().any(|note| note.contains("without its file of comments")), "{:?}", cut.notes);
}

#[test]
fn sample_subjects_have_all_details_of_the_source() {
    let dir = sample();
    let read = |uid| csv_subject(dir.path(), uid);

    let centre = read(sample::CENTRE);
    assert_eq!(centre.kind, SubjectKind::PublicBody);
    assert_eq!(centre.addresses.len(), 2);
    assert!(names(&centre).contains(&("MCMR", NameKind::Alias, NameQuality::Weak)));
    assert!(names(&centre).contains(&(
        "INSTITUTE FOR INDUSTRIAL CERAMICS, MERIDAN",
        NameKind::Former,
        NameQuality::Strong
    )));

    let factory = read(sample::FACTORY);
    assert_eq!(factory.addresses[0].city.as_deref(), Some("Homs, Homs Governorate, 00012"));
    assert!(names(&factory).contains(&("TELLBAN ENGINEERING", NameKind::Current, NameQuality::Strong)));

    let buyer = read(sample::BUYER);
    assert_eq!(
        buyer.birth_dates.iter().map(ToString::to_string).collect::<Vec<_>>(),
        ["1974-01-01/1976-12-31", "1970~"]
    );
    assert_eq!(buyer.addresses[0].region.as_deref(), Some("Northern Uplands"));
    assert_eq!(buyer.notes, ["owner of a trading house in Istel"]);

    let ship = read(sample::SHIP);
    let craft = ship.craft.as_ref().unwrap();
    assert_eq!(craft.gross_tonnage.as_deref(), Some("2,870"));
    assert_eq!(craft.owner.as_deref(), Some("Tellban Shipping Co. Ltd."));
    assert_eq!(identifiers(&ship), ["imo_number 0000006 --", "mmsi 000000006 --"]);
    assert_eq!(ship.links[0].name, "TELLBAN SHIPPING CO. LTD.", "the full stop is the name's: the list has it so");
    assert_eq!(ship.links[0].record.as_ref().unwrap().id, "900007");

    let company = read(900_007);
    assert_eq!(company.addresses[0].remark.as_deref(), Some("country: undetermined"));
}

#[test]
fn names_of_files_may_be_in_capitals() {
    let dir = tempfile::tempdir().unwrap();
    for (name, bytes) in sample::FILES {
        std::fs::write(dir.path().join(name.to_uppercase()), bytes).unwrap();
    }
    assert_eq!(csv_subject(dir.path(), sample::CENTRE).kind, SubjectKind::PublicBody);
}

/// The error for the sample set with one file replaced.
fn refusal(name: &str, bytes: &[u8]) -> String {
    let dir = sample();
    std::fs::write(dir.path().join(name), bytes).unwrap();
    let read = read_files("ofac-csv", &[dir.path().to_owned()]).map_err(|error| error.to_string());
    left_out(read, "DIR").replace(&dir.path().display().to_string(), "DIR")
}

const REST: &str = r#"-0- ,-0- ,-0- ,-0- ,-0- ,-0- ,-0- ,-0- ,-0- "#;

#[test]
fn invalid_lists_are_refused_with_file_line_and_record() {
    let late = "900002,1,\"aka\",\"X\",-0- \n900001,2,\"aka\",\"Y\",-0- \n";
    for (name, bytes, expected) in [
        (
            "sdn.csv",
            b"<?xml version=\"1.0\"?><sdnList/>".to_vec(),
            "DIR/sdn.csv: not OFAC's list as a set of CSV files: this looks like OFAC's list in the standard XML",
        ),
        ("add.csv", b"\xEF\xBB\xBF <!DOCTYPE html>".to_vec(), "DIR/add.csv: not OFAC's list as a set of CSV files"),
        ("sdn.csv", b"ent_num,SDN_Name\r\n".to_vec(), "DIR/sdn.csv: line 1: expected a uid"),
        (
            "alt.csv",
            b"1,2,\"aka\",\"X\",-0- \r\n2,3\r\n".to_vec(),
            "DIR/alt.csv: line 1: uid 1 is not in the list itself",
        ),
        ("alt.csv", b"900001,2\r\n".to_vec(), "DIR/alt.csv: line 1: expected 5 columns, found 2"),
        ("alt.csv", late.into(), "DIR/alt.csv: line 2: uid 900001 after 900002"),
        ("add.csv", b"PK\x05\x06\xFF\xFE".to_vec(), "DIR/add.csv: line 1: not UTF-8 text"),
        ("sdn.csv", Vec::new(), "DIR/alt.csv: line 1: uid 900001 is not in the list itself"),
        (
            "alt.csv",
            b"900001,2,\"aka\",\"X\",-0- \r\n\x1a\r\n900001,2,\"aka\",\"X\",-0- ".to_vec(),
            "DIR/alt.csv: line 3: rows follow the closing mark",
        ),
        (
            "alt.csv",
            [b"900001,2,\"aka\",\"".to_vec(), vec![b'x'; 2 << 20]].concat(),
            "DIR/alt.csv: line 1: a row of more than",
        ),
        (
            "sdn.csv",
            format!("900001,\"X\",{REST},-0- \n900001,\"Y\",{REST},-0- \n").into(),
            // The second row is left out, so the other files refer to missing records.
            "DIR/alt.csv: line 3: uid 900002 is not in the list itself",
        ),
        (
            "sdn.csv",
            format!("900001,-0- ,{REST},-0- \n").into(),
            "DIR/alt.csv: line 3: uid 900002 is not in the list itself",
        ),
        (
            "alt.csv",
            (0..600)
                .map(|n| format!("900001,{n},\"aka\",\"X {n}\",-0- \n"))
                .chain(["\u{1a}".to_owned()])
                .collect::<String>()
                .into(),
            // Only this record is left out.
            "DIR: line 1, record 900001: cannot be imported: subject.names: 602 items",
        ),
    ] {
        let error = refusal(name, &bytes);
        assert!(error.starts_with(expected), "{name}: expected {expected}\n   found {error}");
    }
}

#[test]
fn a_set_is_read_whole_from_a_folder_or_from_files() {
    let dir = sample();
    let (all, tally) = read_files("ofac-csv", &[dir.path().to_owned()]).unwrap();
    assert_eq!((tally.records, tally.names, tally.addresses), (7, 7 + 7 + 5, 6));
    let files: Vec<PathBuf> = sample::FILES.iter().rev().map(|(name, _)| dir.path().join(name)).collect();
    assert_eq!(read_files("ofac-csv", &files).unwrap().0, all);

    // The consolidated list has other names, and is another list.
    let other = tempfile::tempdir().unwrap();
    for (name, bytes) in sample::FILES {
        let name = name.replace("sdn.csv", "prim.csv").replace("sdn_", "");
        std::fs::write(other.path().join(format!("cons_{name}")), bytes).unwrap();
    }
    let (rest, _) = read_files("ofac-csv", &[other.path().to_owned()]).unwrap();
    assert_eq!(rest.len(), all.len());
    assert!(rest.iter().all(|designation| designation.record.list.as_str() == ofac::CONSOLIDATED));
}

#[test]
fn a_bad_row_drops_only_its_subject() {
    let dir = sample();
    let main = std::fs::read_to_string(dir.path().join("sdn.csv")).unwrap();
    let damaged = main
        .lines()
        .enumerate()
        .map(|(at, line)| if at == 1 { line.replacen(',', ",\"x\",", 1) } else { line.to_owned() });
    std::fs::write(dir.path().join("sdn.csv"), damaged.collect::<Vec<_>>().join("\n")).unwrap();
    let (all, tally) = read_files("ofac-csv", &[dir.path().to_owned()]).unwrap();
    assert_eq!(all.len(), 6, "{tally:?}");
    assert!(
        tally.left_out_first[0].to_string().starts_with("line 2: sdn.csv: expected 12 columns, found 13"),
        "{tally:?}"
    );
}

#[test]
fn a_set_saved_by_a_spreadsheet_is_read() {
    let dir = sample();
    let (expected, _) = read_files("ofac-csv", &[dir.path().to_owned()]).unwrap();
    for (name, _) in sample::FILES {
        let text = std::fs::read_to_string(dir.path().join(name)).unwrap();
        let mut reader = csv::ReaderBuilder::new().has_headers(false).flexible(true).from_reader(text.as_bytes());
        let mut writer = csv::WriterBuilder::new().delimiter(b';').flexible(true).from_writer(vec![0xEF, 0xBB, 0xBF]);
        reader.records().for_each(|record| writer.write_record(&record.unwrap()).unwrap());
        std::fs::write(dir.path().join(name), writer.into_inner().unwrap()).unwrap();
    }
    assert_eq!(read_files("ofac-csv", &[dir.path().to_owned()]).unwrap().0, expected);
}

#[test]
fn the_set_is_found_from_one_of_its_files() {
    let dir = sample();
    let (expected, _) = read_files("ofac-csv", &[dir.path().to_owned()]).unwrap();
    assert_eq!(read_files("ofac-csv", &[dir.path().join("sdn.csv")]).unwrap().0, expected);
}

#[test]
fn a_missing_file_is_named() {
    let dir = sample();
    std::fs::remove_file(dir.path().join("alt.csv")).unwrap();
    let error = read_files("ofac-csv", &[dir.path().to_owned()]).unwrap_err().to_string();
    assert!(error.contains("expected OFAC's CSV set") && error.contains("found no alt.csv in"), "{error}");
    let error = read_files("ofac-csv", &[dir.path().join("none")]).unwrap_err().to_string();
    assert!(error.contains("expected OFAC's CSV set"), "{error}");
}

#[test]
fn old_files_are_read_too() {
    let dir = sample();
    let row =
        b"7,\"JOS\xC3\x89, \"\"El\"\"\",\"individual\",\"SDNT\",-0- ,-0- ,-0- ,-0- ,-0- ,-0- ,-0- ,\"DOB 1961.\"\n\x1a";
    std::fs::write(dir.path().join("sdn.csv"), row).unwrap();
    std::fs::write(dir.path().join("add.csv"), "7,1,-0- ,-0- ,-0- ,-0\x1a").unwrap();
    std::fs::remove_file(dir.path().join("sdn_comments.csv")).unwrap();
    std::fs::write(dir.path().join("alt.csv"), "7,1,\"xka\",\"Y\",\"a remark\"\x1a").unwrap();
    let subject = csv_subject(dir.path(), 7);
    assert_eq!(subject.primary_name(), "JOSÉ, \"El\"");
    assert_eq!(subject.addresses, []);
    assert_eq!(subject.notes, ["Y: xka", "Y: a remark"]);
}

#[test]
fn a_file_truncated_between_rows_is_refused() {
    for (name, bytes) in &sample::FILES[1..3] {
        let dir = sample();
        let text = std::str::from_utf8(bytes).unwrap().trim_end_matches('\u{1a}').trim_end();
        std::fs::write(dir.path().join(name), &text[..text.rfind('\n').unwrap() + 1]).unwrap();
        let error = read_files("ofac-csv", &[dir.path().to_owned()]).unwrap_err().to_string();
        assert!(error.contains(name) && error.contains("the closing mark (0x1A) is missing"), "{error}");
    }
}

/// A folder with a published list. These are not in the repository.
#[test]
fn a_set_that_is_not_shown_to_be_whole_is_read_and_says_why() {
    let cuts = |dir: &TempDir| read_files("ofac-csv", &[dir.path().to_owned()]).unwrap().1.possible_cuts;
    let dir = sample();
    assert_eq!(cuts(&dir), [].into());
    std::fs::write(dir.path().join("sdn_comments.csv"), "").unwrap();
    assert_eq!(cuts(&dir), [PossibleCut::RemarkWithoutContinuation].into());
    std::fs::remove_file(dir.path().join("sdn_comments.csv")).unwrap();
    assert_eq!(cuts(&dir), [PossibleCut::RemarkWithoutContinuation].into());
    for (name, bytes) in sample::FILES {
        std::fs::write(dir.path().join(name), bytes.strip_suffix(b"\x1a").unwrap()).unwrap();
    }
    assert_eq!(cuts(&dir), [PossibleCut::NoClosingMarks].into());
}

fn published(list: &str) -> PathBuf {
    need(Need::Data(&format!("data/lists/{list}"))).into()
}

#[test]
#[ignore = "needs outside test data"]
fn loses_no_statement_of_the_published_lists() {
    for list in ["us-ofac-sdn-2019-01", "us-ofac-sdn-2021-07"] {
        let dir = published(list);
        let (files, progress) = ([dir], Progress::default());
        let hints = Hints::default();
        let source = Format(&SPEC).source(&files, ofac::SDN.parse().unwrap(), &hints, &progress);
        let mut set = Set::open(&source).unwrap();
        let (mut statements, mut noted) = (0, 0);
        while let Some(record) = set.next_record().unwrap() {
            let parts = record.remarks.split("; ").filter(|part| !part.trim().is_empty()).count();
            let mut profile = Profile::new(record.designation.subject.kind);
            // The remarks repeat the titles.
            profile.subject.positions = record.designation.subject.positions;
            profile.remarks(&record.remarks);
            let counts = profile.counts;
            let uid = record.designation.record.id;
            assert_eq!(counts.statements, counts.mapped + counts.stated + counts.noted, "uid {uid}");
            assert!(counts.statements <= parts && counts.statements + 16 > parts, "uid {uid}");
            statements += counts.statements;
            noted += counts.noted;
        }
        eprintln!("{list}: {statements} statements, {noted} not understood");
        assert!(statements > 20_000);
        assert!(noted * 50 < statements, "more than 2 % not understood: {noted} of {statements}");
    }
}

#[test]
#[ignore = "needs outside test data"]
fn reads_the_published_subjects() {
    let dir = published("us-ofac-sdn-2021-07");
    let read = |uid| csv_subject(&dir, uid);

    let factory = read(21_623);
    assert_eq!(factory.addresses[0].street.as_deref().map(|s| s.contains("P.O. Box 12184")), Some(true));
    assert_eq!(factory.links.len(), 2);
    assert!(factory.links.iter().all(|link| link.record.is_some()), "{:?}", factory.links);

    let general = read(16_235);
    assert_eq!((general.names.len(), general.birth_dates.len(), general.positions.len()), (4, 3, 2));
    assert_eq!(general.notes, [] as [&str; 0]);

    let centre = read(9_352);
    assert!(names(&centre).contains(&("SSRC", NameKind::Alias, NameQuality::Weak)));

    let director = read(22_253);
    assert_eq!((director.names.len(), director.addresses.len()), (5, 1));
    assert_eq!(identifiers(&director), ["passport 004123298 --"]);

    let engineer = read(20_069);
    assert_eq!(engineer.addresses, []);
    assert_eq!(identifiers(&engineer), ["passport N006478882 --"]);

    let trader = read(28_264);
    assert_eq!(trader.identifiers.len(), 13);
    assert_eq!(trader.contacts.len(), 2);
    assert_eq!(trader.programmes.len(), 2);
}
