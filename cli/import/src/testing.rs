//! Helpers for the tests of all formats.

use std::io::Write as _;

use comity_core::official::designation::Designation;

use crate::{Format, Progress, Tally, read};

/// Imports a file with this content. The error is the message for a failure or a left-out record, without the file's name.
pub(crate) fn import(format: &str, content: impl AsRef<[u8]>) -> Result<(Vec<Designation>, Tally), String> {
    let (all, tally) = import_in_part(format, content)?;
    match tally.left_out_first.first() {
        Some(first) => Err(first.to_string()),
        None => Ok((all, tally)),
    }
}

/// Imports a file with this content. Records may be left out.
pub(crate) fn import_in_part(format: &str, content: impl AsRef<[u8]>) -> Result<(Vec<Designation>, Tally), String> {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(content.as_ref()).unwrap();
    let format: Format = format.parse().unwrap();
    let mut all = Vec::new();
    let mut take = |designation| {
        all.push(designation);
        Ok(())
    };
    let files = [file.path().to_owned()];
    match read(format, format.list().parse().unwrap(), &files, &Progress::default(), &mut take) {
        Ok(tally) => Ok((all, tally)),
        Err(error) => Err(error.to_string().replace(&format!("{}: ", file.path().display()), "")),
    }
}

/// The only designation in a file of that content.
pub(crate) fn import_one(format: &str, content: impl AsRef<[u8]>) -> Designation {
    let (all, _) = import(format, content).unwrap();
    let [designation] = <[Designation; 1]>::try_from(all).unwrap();
    designation
}

/// A designation's names, as `primary strong Latn Anna ORLO`.
pub(crate) fn names(designation: &Designation) -> Vec<String> {
    let names = designation.subject.names.iter().map(|name| {
        let script = name.script.as_ref().map_or("-".to_owned(), ToString::to_string);
        format!("{:?} {:?} {script} {}", name.kind, name.quality, name.full).replace("Primary Strong", "Primary")
    });
    names.collect()
}

/// The records that a designation refers to, its own first, as `un-sc:QDi.001`.
pub(crate) fn records(designation: &Designation) -> Vec<String> {
    designation.subject.source_records.iter().map(|record| format!("{}:{}", record.list, record.id)).collect()
}

pub(crate) fn shown<T: ToString>(items: &[T]) -> Vec<String> {
    items.iter().map(ToString::to_string).collect()
}

/// Identifiers, as `passport P1 SY`.
pub(crate) fn identifiers(designation: &Designation) -> Vec<String> {
    let identifiers = designation.subject.identifiers.iter();
    identifiers
        .map(|i| {
            format!(
                "{} {} {}",
                i.kind,
                i.value,
                i.country.map_or("-", comity_core::subjects::subject::CountryCode::as_str)
            )
        })
        .collect()
}

/// Checks that a format refuses invalid files. Needs a valid list with one record, and that record.
pub(crate) fn refuses_what_is_no_xml_list(format: &str, good: &str, record: &str) {
    assert_eq!(import(format, good).unwrap().1.records, 1);
    let utf_16: Vec<u8> = [0xFF, 0xFE].into_iter().chain(good.encode_utf16().flat_map(u16::to_le_bytes)).collect();
    assert_eq!(import(format, utf_16).unwrap().1.records, 1, "UTF-16 says of itself what it is");

    // No damage may cause a panic.
    for at in (0..good.len()).step_by(3).filter(|at| good.is_char_boundary(*at)) {
        let (before, after) = good.split_at(at);
        let rest = after.get(5..).unwrap_or_default();
        for damage in ["", "<", "</x>", "&#x202E;&#1;", "\"", "]]>", "<?xml version=\"1.0\" encoding=\"utf-16\"?>"] {
            drop(import(format, format!("{before}{damage}{rest}")));
        }
    }

    let cut = good.find(record).unwrap() + record.len() / 2;
    let twice = good.replacen(record, &format!("{record}\n{record}"), 1);
    let bomb = format!("<!DOCTYPE x [<!ENTITY a \"aaaa\"><!ENTITY b \"&a;&a;\">]>{}", good.replacen("</", "&b;</", 1));
    let mut not_utf_8 = good.as_bytes().to_vec();
    not_utf_8.insert(good.find("</").unwrap(), 0xE9);
    for (content, expected) in [
        (good.as_bytes()[..good.find(record).unwrap()].to_vec(), "cut short"),
        (good.replacen(record, "", 1).into_bytes(), "expected a list with a record at least, found none in it"),
        (good.as_bytes()[..cut].to_vec(), "cut short"),
        (twice.into_bytes(), "first used at line"),
        (bomb.into_bytes(), "entity `&b;`"),
        (not_utf_8, "line"),
        (
            b"<CONSOLIDATED_LIST/>".to_vec(),
            "this looks like the UN Security Council's consolidated list (XML) (format `un-xml`)",
        ),
        (b"PK\x03\x04".to_vec(), "not "),
        (Vec::new(), "not "),
    ] {
        let error = import(format, &content).unwrap_err();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}
