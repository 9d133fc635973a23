use std::io::Cursor;

use calamine::{Data, Reader as _};
use proptest::prelude::*;

use super::cell::*;
use super::record::CONTINUE;
use super::*;
use crate::workbook::tests::made::{place, record, stream, text, xls};

/// All rows of all sheets, each with its number, and its cells with their columns.
fn told(stream: Vec<u8>) -> Result<Vec<String>, String> {
    let mut book = Xls::of(Path::new("FILE"), stream).map_err(|error| error.to_string())?;
    let mut told = Vec::new();
    while let Some(name) = book.next_sheet().map_err(|error| error.to_string())? {
        told.push(name.name);
        while let Some(row) = book.next_row().map_err(|error| error.to_string())? {
            let cells = row.cells.iter().map(|(column, cell)| format!("{column}={}", cell.text()));
            told.push(format!("{}: {}", row.number, cells.collect::<Vec<_>>().join(" ")));
        }
    }
    Ok(told)
}

fn sample() -> Vec<u8> {
    let short = |whole: i32| ((whole << 2) as u32 | 2).to_le_bytes();
    // Shared texts: the second continues in another record, in letters of another width.
    let strings = [2_u32.to_le_bytes(), 2_u32.to_le_bytes()].concat();
    let strings = [strings, vec![4, 0, 0], b"Name".to_vec(), vec![6, 0, 0], b"Jos".to_vec()].concat();
    let rest: Vec<u8> = "é Ł".encode_utf16().flat_map(u16::to_le_bytes).collect();
    // The second format of cells shows nine digits.
    let zeros = [vec![164, 0], text("000000000")].concat();
    let cell_format = |number: u16| record(CELL_FORMAT, &[&[0, 0], &number.to_le_bytes()[..], &[0; 16]].concat());
    let common = [
        record(NUMBER_FORMAT, &zeros),
        cell_format(0),
        cell_format(164),
        record(STRINGS, &strings),
        record(CONTINUE, &[vec![1], rest].concat()),
    ]
    .concat();
    let shared = |row, column, at: u32| record(SHARED_TEXT, &[place(row, column), at.to_le_bytes().to_vec()].concat());
    let formula = [&[0, 0, 0, 0, 0, 0, 0xFF, 0xFF][..], &[0; 8]].concat();
    let cells = [
        shared(0, 0, 0),
        record(TEXT, &[place(0, 2), text(" Born ")].concat()),
        shared(4, 0, 1),
        record(NUMBER, &[place(4, 1), 22660.5_f64.to_le_bytes().to_vec()].concat()),
        record(SHORT_NUMBER, &[place(4, 2), short(478_882).to_vec()].concat()),
        record(SHORT_NUMBER, &[&place(4, 3)[..4], &[1, 0], &short(478_882)].concat()),
        record(SHORT_NUMBERS, &[&place(5, 1)[..4], &[0, 0], &short(7), &[0, 0], &short(-8), &[2, 0]].concat()),
        record(FORMULA, &[place(6, 3), formula].concat()),
        record(TEXT_OF_FORMULA, &text("formula")),
        record(TRUTH_VALUE, &[place(7, 0), vec![1, 0]].concat()),
    ];
    stream(&common, &[("Notes", Vec::new()), ("List", cells.concat())])
}

#[test]
fn all_cell_types_are_read() {
    let expected = [
        "Notes",
        "List",
        "1: 0=Name 2=Born",
        "5: 0=José Ł 1=22660.5 2=478882 3=000478882",
        "6: 1=7 2=-8",
        "7: 3=formula",
        "8: 0=TRUE",
    ];
    assert_eq!(told(sample()).unwrap(), expected);
}

#[test]
fn calamine_reads_the_same_cells_from_the_sample() {
    let file = xls(&sample());
    let mut book = calamine::Xls::new(Cursor::new(file)).unwrap();
    let sheet = book.worksheet_range("List").unwrap();
    let at = |row, column| sheet.get_value((row, column)).unwrap().clone();
    assert_eq!(at(4, 0), Data::String("José Ł".to_owned()));
    assert_eq!((at(4, 1), at(4, 2)), (Data::Float(22660.5), Data::Int(478_882)));
    assert_eq!((at(5, 2), at(6, 3)), (Data::Int(-8), Data::String("formula".to_owned())));
}

#[test]
fn encrypted_old_and_damaged_workbooks_are_refused() {
    for (common, expected) in [
        (record(ENCRYPTED, &[1, 0]), "the workbook has a password"),
        (record(BEGIN, &[0, 5, 5, 0]), "a version before Excel 97"),
    ] {
        let told = told(stream(&common, &[])).unwrap_err();
        assert!(told.contains(expected), "{told}");
    }
    let missing = record(SHARED_TEXT, &[place(2, 0), vec![9, 0, 0, 0]].concat());
    let told = told(stream(&[], &[("List", missing)])).unwrap_err();
    assert!(told.contains("it lacks the value of a cell"), "{told}");
}

#[test]
fn a_sheet_without_its_end_is_refused() {
    let whole = sample();
    for lost in [4, 5, 40] {
        assert!(told(whole[..whole.len() - lost].to_vec()).unwrap_err().contains("`List` has no end"), "{lost}");
    }
}

#[test]
fn a_result_of_zero_counts_only_if_the_sheet_was_calculated() {
    let formula = |column, result: f64, flags: u16| {
        record(FORMULA, &[&place(0, column)[..], &result.to_le_bytes(), &flags.to_le_bytes(), &[0; 6]].concat())
    };
    let by_excel = record(CALCULATED_BY, &[0; 8]);
    for (common, cells, expected) in [
        (by_excel.clone(), formula(0, 0.0, 0), "1: 0=0"),
        (by_excel.clone(), formula(0, 0.0, CALCULATE_ON_LOADING), "1: 0=#N/A"),
        (by_excel, [record(NOT_CALCULATED, &[0; 2]), formula(0, 0.0, 0)].concat(), "1: 0=#N/A"),
        (Vec::new(), formula(0, 0.0, 0), "1: 0=#N/A"),
        (
            Vec::new(),
            [formula(0, 0.0, CALCULATE_ON_LOADING), formula(1, 7.0, CALCULATE_ON_LOADING)].concat(),
            "1: 0=0 1=7",
        ),
    ] {
        assert_eq!(told(stream(&common, &[("List", cells)])).unwrap(), ["List", expected]);
    }
}

#[test]
fn a_formula_that_gives_a_text_and_has_zero_shows_that_the_sheet_was_not_calculated() {
    let formula = |column, tokens: &[u8]| {
        record(FORMULA, &[&place(0, column)[..], &[0; 14], &[tokens.len() as u8, 0], tokens].concat())
    };
    let joined = [0x44, 1, 0, 0, 0, 0x44, 1, 0, 1, 0, 0x08];
    let shared = record(0x04BC, &[&[0; 8][..], &[joined.len() as u8, 0], &joined].concat());
    let sum = formula(1, &[0x44, 1, 0, 0, 0, 0x42, 1, 4, 0]);
    for (cells, expected) in [
        (sum.clone(), "1: 1=0"),
        ([formula(0, &joined), sum.clone()].concat(), "1: 0=#N/A 1=#N/A"),
        ([formula(0, &[1, 0, 0, 0, 0]), shared, sum].concat(), "1: 0=#N/A 1=#N/A"),
    ] {
        assert_eq!(told(stream(&record(CALCULATED_BY, &[0; 8]), &[("List", cells)])).unwrap(), ["List", expected]);
    }
}

proptest! {
    #[test]
    fn a_damaged_file_never_causes_a_panic(at in any::<prop::sample::Index>(), bytes in prop::collection::vec(any::<u8>(), 1..20)) {
        let mut file = xls(&sample());
        let at = at.index(file.len() - bytes.len());
        file[at..at + bytes.len()].copy_from_slice(&bytes);
        if let Ok(stream) = workbook_stream(Path::new("FILE"), &file) {
            prop_assert!(stream.len() <= file.len());
            drop(told(stream));
        }
    }
}
