//! Makes lists for tests, and reads them as users do.

use std::path::{Path, PathBuf};

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Subject;

use crate::{Format, ImportError, Progress, Tally, read};

/// Reads files. Their names decide which list they are.
pub(crate) fn read_files(format: &str, files: &[PathBuf]) -> Result<(Vec<Designation>, Tally), ImportError> {
    let format: Format = format.parse().unwrap();
    let mut all = Vec::new();
    let mut take = |designation| {
        all.push(designation);
        Ok(())
    };
    let list = format.list_in(files, None).parse().unwrap();
    let tally = read(format, list, files, &Progress::default(), &mut take)?;
    Ok((all, tally))
}

/// A subject of OFAC's list as a set of CSV files.
pub(crate) fn csv_subject(dir: &Path, uid: u64) -> Subject {
    let (all, _) = read_files("ofac-csv", &[dir.to_owned()]).unwrap();
    all.into_iter().find(|designation| designation.record.id == uid.to_string()).unwrap().subject
}

/// Reads a file with those bytes. Errors name it as `FILE`.
pub(crate) fn read_bytes(format: &str, bytes: &[u8]) -> Result<(Vec<Designation>, Tally), String> {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("list");
    std::fs::write(&file, bytes).unwrap();
    read_files(format, std::slice::from_ref(&file)).map_err(|error| said(&error, &file))
}

/// The message for a list that cannot be read completely: the error, or the first record that was left out.
pub(crate) fn refusal(format: &str, bytes: &[u8]) -> String {
    left_out(read_bytes(format, bytes), "FILE")
}

/// Like [`refusal`], for a result.
pub(crate) fn left_out(read: Result<(Vec<Designation>, Tally), String>, file: &str) -> String {
    let first = match &read {
        Ok((_, tally)) => tally.left_out_first.first().map(ToString::to_string),
        Err(error) => error.split_once("none that can be read: ").map(|(_, first)| first.to_owned()),
    };
    first.map_or_else(|| read.map(|(all, _)| all.len()).unwrap_err(), |first| format!("{file}: {first}"))
}

fn said(error: &ImportError, file: &Path) -> String {
    error.to_string().replace(&file.display().to_string(), "FILE")
}

/// The parts that must be equal in every format: names, identifiers in normal form, dates.
pub(crate) fn comparable_parts(subject: &Subject) -> Vec<String> {
    let names = subject.names.iter().map(|n| format!("{:?} {:?} {}", n.kind, n.quality, n.full));
    let identifiers = subject.identifiers.iter().map(|i| {
        let country = i.country.map_or("--", |country| country.as_str());
        format!("{} {country} {}", i.kind, i.normal_form())
    });
    let dates = subject.birth_dates.iter().map(ToString::to_string);
    let nationalities = subject.nationalities.iter().map(ToString::to_string);
    let mut all: Vec<String> = names.chain(identifiers).chain(dates).chain(nationalities).collect();
    all.sort();
    all
}
