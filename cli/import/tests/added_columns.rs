//! A column that is not the authority's is left out of an import, and read for a screening.

use comity_core::official::designation::Designation;
use comity_import::{Format, Hints, ImportError, Progress, Tally, read_with};

/// Each format that is a table, with its header and one row.
const TABLES: [(&str, &str, &str); 4] = [
    ("uk-ofsi-csv", "Name 6,Group Type,Regime,Group ID,Other Information", "ORLO,Individual,Syria,1,Makes sarin."),
    (
        "uk-xml",
        "Unique ID,Name 6,Regime Name,Designation Type,Other Information",
        "SYR0901,ORLO,Syria,Individual,Makes sarin.",
    ),
    (
        "au-xlsx",
        "Reference,Name of Individual or Entity,Type,Name Type,Additional Information",
        "1,ORLO,Individual,Primary Name,Makes sarin.",
    ),
    (
        "us-csl",
        "_id,source,name,type,remarks",
        "1,Entity List (EL) - Bureau of Industry and Security,ORLO,Individual,Makes sarin.",
    ),
];

#[expect(clippy::unwrap_used, reason = "it is part of a test")]
fn read(format: &str, table: &str, only_official_columns: bool) -> Result<(String, Tally), ImportError> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), table).unwrap();
    let format: Format = format.parse().unwrap();
    let mut all: Vec<Designation> = Vec::new();
    let mut take = |designation| {
        all.push(designation);
        Ok(())
    };
    let hints = Hints { only_official_columns, ..Hints::default() };
    let files = [file.path().to_owned()];
    let tally = read_with(&hints, format, format.list().parse().unwrap(), &files, &Progress::default(), &mut take);
    Ok((format!("{all:?}"), tally?))
}

#[test]
fn an_added_column_is_left_out_and_named_whatever_its_header() {
    for (format, header, row) in TABLES {
        let (official, _) = read(format, &format!("{header}\n{row}\n"), true).unwrap();
        assert!(official.contains("Makes sarin"), "{format}");
        for (added, named) in [("Comments", "Comments"), ("", "column 6")] {
            let table = format!("{header},{added}\n{row},He may defect\n");
            let (read, tally) = read(format, &table, true).unwrap();
            assert_eq!(read, official, "{format}, {added}");
            assert_eq!(Vec::from_iter(tally.left_out_columns), [(named.to_owned(), 1)], "{format}, {added}");
        }
    }
}

#[test]
fn two_columns_of_one_known_name_are_refused() {
    for (format, header, row) in TABLES {
        let last = header.rsplit(',').next().unwrap();
        let error = read(format, &format!("{header},{last}\n{row},He may defect\n"), true).unwrap_err().to_string();
        assert!(error.contains(&format!("columns 5 and 6 are both named `{last}`")), "{error}");
    }
}

#[test]
fn a_screening_reads_an_added_column() {
    for (format, header, row) in TABLES {
        let (read, tally) = read(format, &format!("{header},Comments\n{row},Passport: N7104455\n"), false).unwrap();
        assert!(read.contains("N7104455"), "{format}");
        assert!(tally.left_out_columns.is_empty());
    }
}
