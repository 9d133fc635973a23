use comity_core::Tier;

use super::*;
use crate::dates::DayOrder;
use crate::workbook::tests::made::{ods_of, xls_of};
use crate::workbook::tests::workbook;

const SAMPLE: &str = include_str!("../../../../docs/examples/coalition.csv");

fn grid(file: impl AsRef<[u8]>, map: &ColumnMap) -> Result<Grid, String> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("ours");
    std::fs::write(&path, file).unwrap();
    Grid::read(&path, &Hints::default(), &|header| map.field(header).is_some()).map_err(|error| error.to_string())
}

fn import(file: impl AsRef<[u8]>, map: &ColumnMap, hints: &Hints) -> Result<Vec<NewDraft>, SpreadsheetError> {
    let grid = grid(file, map).unwrap();
    drafts(&grid, &map.columns(&grid)?, Some(SubjectKind::Person), &Marking::originator_only(Tier::Official), hints)
}

fn usual(file: impl AsRef<[u8]>) -> Result<Vec<NewDraft>, SpreadsheetError> {
    import(file, &ColumnMap::default(), &Hints::default())
}

fn births(drafts: &[NewDraft]) -> Vec<String> {
    drafts.iter().flat_map(|draft| &draft.proposal.subject.birth_dates).map(ToString::to_string).collect()
}

#[test]
fn usual_headers_are_recognised_below_a_title() {
    let map = ColumnMap::default();
    let columns = map.columns(&grid(SAMPLE, &map).unwrap()).unwrap();
    let unmapped: Vec<String> = columns.iter().filter(|it| it.field.is_none()).map(ToString::to_string).collect();
    assert_eq!(unmapped, ["column H (Why listed)", "column J (Desk officer)"]);

    let drafts = usual(SAMPLE).unwrap();
    assert_eq!(drafts.iter().map(|draft| draft.row).collect::<Vec<_>>(), [4, 5, 6]);
    assert_eq!(births(&drafts), ["1961-03-25", "1975-07-04"]);
    assert_eq!(drafts[0].key, "d65a14fd0aa1eaedef5c5ec357b36f3e");
    assert_eq!(drafts[0].proposal.subject.names.len(), 3);
    assert_eq!(drafts[1].proposal.subject.nationalities, ["SY".parse().unwrap(), "LB".parse().unwrap()]);
    assert_eq!((drafts[2].proposal.subject.kind, drafts[2].proposal.involvement.len()), (SubjectKind::Organization, 2));
    assert!(drafts[2].proposal.statement_of_case.starts_with(Proposal::TO_BE_COMPLETED));
}

#[test]
fn a_map_reads_only_its_columns_and_needs_them_all() {
    let map: ColumnMap =
        toml::from_str("'full NAME' = 'name'\n'Why listed' = 'statement_of_case'\nGone = 'ignore'").unwrap();
    let drafts = import(SAMPLE, &map, &Hints::default()).unwrap();
    assert_eq!(drafts[2].proposal.statement_of_case, "Develops and produces nerve agents.");
    assert!(births(&drafts).is_empty());
    let stripped = import("Full name,Desk\nAli Nour,Weber\n", &map, &Hints::default());
    assert_eq!(stripped, Err(SpreadsheetError::MissingColumns(vec!["Why listed".into()])));
    for field in Field::ALL {
        assert_eq!(toml::from_str::<ColumnMap>(&format!("a = '{field}'")).unwrap().field("A"), Some(field));
        assert_eq!(Field::of_header(field.as_str()), Some(field));
    }
}

#[test]
fn every_way_of_saving_gives_the_same_draft() {
    let rows = [&["Our list"][..], &["Nom", "Prénom", "DOB", "Notes"], &["Müller", "José", "14 Jan 1962", "Ask Weber"]];
    let rows: Vec<Vec<String>> = rows.iter().map(|row| row.iter().map(ToString::to_string).collect()).collect();
    let text = "Our list\r\nNom\tPrénom\tDOB\tNotes\r\nMüller\tJosé\t22660\tAsk Weber\r\n";
    let expected = usual(text).unwrap();
    let Proposal { title, assessment, subject, .. } = &expected[0].proposal;
    assert_eq!((title.as_str(), assessment.as_deref(), subject.notes.len()), ("José Müller", Some("Ask Weber"), 0));
    let cell = |text: &String| format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>");
    let row = |row: &Vec<String>| format!("<row>{}</row>", row.iter().map(cell).collect::<String>());
    let utf_16 = [0xFEFF].into_iter().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    let with_semicolons = text.replace('\t', ";").into_bytes();
    let xlsx = workbook(
        &format!("<worksheet><sheetData>{}</sheetData></worksheet>", rows.iter().map(row).collect::<String>()),
        "<sst/>",
        "",
    );
    for (at, file) in [ods_of(&rows), xls_of(&rows), xlsx, utf_16, with_semicolons].into_iter().enumerate() {
        assert_eq!(usual(file).unwrap(), expected, "{at}");
    }
}

#[test]
fn all_problems_are_named_by_row_and_column() {
    let long = "x".repeat(1_001);
    let file = format!(
        "Name,Born,Nationality,Passport,Position\n\nAli Nour,04/07/1975,Atlantis,2.87E+11,\"One\nTwo\"\n,soon,,,#REF!\n\
         Rim Saad,1980,,,{long}\nRIM SAAD,1980,unknown,n/a,\n"
    );
    let Err(SpreadsheetError::Cells(problems)) = usual(file) else { panic!("no problems") };
    let places: Vec<String> = problems.iter().map(|it| format!("{} {}", it.row, it.column.as_ref().unwrap())).collect();
    let expected = [
        "3 column B (Born)",
        "3 column C (Nationality)",
        "3 column D (Passport)",
        "4 column A (Name)",
        "4 column B (Born)",
        "4 column E (Position)",
        "5 column E (Position)",
        "6 column A (Name)",
    ];
    assert_eq!(places, expected, "{problems:?}");
    assert!(problems[0].problem.contains("--dates") && problems[7].problem.contains("row 5"));

    let hints = Hints { day_order: Some(DayOrder::MonthFirst), ..Hints::default() };
    let drafts = import("Name,Born\nAli Nour,04/07/1975 or circa 1976\n", &ColumnMap::default(), &hints).unwrap();
    assert_eq!(births(&drafts), ["1975-04-07", "1976~"]);
}

#[test]
fn sorting_and_editing_keep_the_keys() {
    let before = usual("Name,Born,Role\nAli Nour,1961-03-25,\nAli Nour,1975,\n").unwrap();
    let after = usual("Role;Name;Born\nBuyer;ALI NOUR;1975\n;Ali Nour;25.3.1961\n").unwrap();
    assert_eq!([&before[0].key, &before[1].key], [&after[1].key, &after[0].key]);
    assert_ne!(before[0].key, before[1].key);
}

#[test]
fn empty_large_and_damaged_files_are_refused() {
    let names = |rows: usize| (0..rows).fold("Name\n".to_owned(), |file, row| format!("{file}Person {row}\n"));
    assert_eq!(usual(names(1_000)).unwrap().len(), 1_000);
    assert_eq!(usual(names(1_001)), Err(SpreadsheetError::TooManyRows { rows: 1_001, max: 1_000 }));
    assert_eq!(usual(names(0)), Err(SpreadsheetError::NoRows));
    assert_eq!(usual("Who,Born\nAli Nour,1975\n"), Err(SpreadsheetError::NoNames));
    for (file, expected) in [
        ("", "no table"),
        ("Name,Born\nNour, Ali,1975\n", "3 cells under 2 columns"),
        ("Name,Born\n\"Ali Nour,1975\nRim Saad,1980\n", "a quote is not closed"),
        ("Name,Born\nAli Nour,1975\nRim Sa", "truncated"),
    ] {
        let problem = grid(file, &ColumnMap::default()).unwrap_err();
        assert!(problem.contains(expected), "{problem}");
    }
}
