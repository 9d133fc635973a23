use std::io::Write as _;

use super::*;
use crate::Tally;
use crate::dates::DayOrder;
use crate::hints::Hints;
use crate::input::Progress;
use crate::layout::{Columns, has_columns};

const COLUMNS: Columns = Columns {
    needed: &["Id", "Name"],
    known: &["Born", "Listed On"],
    dates: &["Born", "Listed On"],
    births: &["Born"],
    order: Some(DayOrder::DayFirst),
};

/// The rows of a table, and the counts of rows left out.
fn read(bytes: &[u8], hints: &Hints) -> Result<(Vec<Element>, Tally), ImportError> {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(bytes).unwrap();
    let input = || Input::open(file.path(), hints.encoding, &Progress::default());
    let layout = Layout::of(input()?, &COLUMNS, hints)?;
    let mut table = Table::open(input()?, &layout)?;
    let mut nobody = |_| Ok(());
    let mut sink = Sink::new(None, &mut nobody);
    let mut rows = Vec::new();
    while let Some(row) = table.next_row(&mut sink)? {
        rows.push(row);
    }
    Ok((rows, sink.finish(None)))
}

fn rows(bytes: &[u8]) -> Result<Vec<Element>, ImportError> {
    read(bytes, &Hints::default()).map(|(rows, _)| rows)
}

/// The cells of one column.
fn cells(bytes: &[u8], column: &str) -> Vec<String> {
    rows(bytes).unwrap().iter().map(|row| row.child_text(column).unwrap_or("-").to_owned()).collect()
}

#[test]
fn a_table_is_the_same_however_it_was_saved() {
    let clean = "Id,Name,Born\n1,José Orlo,02/07/1961\n2,Ann Vek,25/12/1960\n";
    let utf_16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    for saved in [
        clean.as_bytes().to_vec(),
        clean.replace(',', ";").into_bytes(),
        clean.replace(',', "\t").into_bytes(),
        format!("sep=;\r\n{}", clean.replace(',', ";").replace('\n', "\r\n")).into_bytes(),
        clean.replace('\n', "\r").into_bytes(),
        format!("An export of today,,\n,,\n{clean}").into_bytes(),
        clean.replace("Id,Name,Born", "ID,NAME,BORN").into_bytes(),
        clean.replace("Id,Name,Born", "Id,Name,Born,,").into_bytes(),
        clean.replace("1,José", "1.0,  José\u{A0}").into_bytes(),
        clean.replace("José", "JosÃ©").into_bytes(),
        utf_16(&format!("\u{feff}{clean}")),
        clean.replace("02/07/1961", "07/02/1961").replace("25/12/1960", "12/25/1960").into_bytes(),
        clean.replace("02/07/1961", "2.7.1961").replace("25/12/1960", "25.12.1960").into_bytes(),
        clean.replace("02/07/1961", "1961-07-02 00:00:00").replace("25/12/1960", "22275").into_bytes(),
        clean.replace("02/07/1961", "2-Jul-1961").into_bytes(),
    ] {
        let told = String::from_utf8_lossy(&saved).into_owned();
        assert_eq!(cells(&saved, "Id"), ["1", "2"], "{told}");
        assert_eq!(
            cells(&saved, "Name").iter().map(|name| crate::text::clean(name, false)).collect::<Vec<_>>(),
            ["José Orlo", "Ann Vek"],
            "{told}"
        );
        assert_eq!(cells(&saved, "Born"), ["1961-07-02", "1960-12-25"], "{told}");
    }
}

#[test]
fn names_in_other_scripts_are_read_in_the_named_encoding_and_in_no_other() {
    for (label, name) in [
        ("windows-1251", "Мира Орланте, Химический завод"),
        ("koi8-r", "Мира Орланте, Химический завод"),
        ("windows-1253", "Μαρία Παπαδοπούλου, Αθήνα"),
        ("windows-1256", "بسام الحسن من دمشق في سوريا"),
        ("shift_jis", "東京化学工業株式会社の社長"),
        ("euc-kr", "김정은"),
        ("windows-1250", "Łukasz Wiśniewski, Gdańsk, ulica Długa"),
        ("windows-1250", "Łukasz Żółćński"),
        ("iso-8859-2", "Łukasz Żółćński"),
    ] {
        let encoding = encoding_rs::Encoding::for_label(label.as_bytes()).unwrap();
        let (bytes, _, _) = encoding.encode(name);
        let saved = [b"Id,Name\n1,\"".as_slice(), &bytes, b"\"\n"].concat();
        assert!(matches!(rows(&saved), Err(ImportError::Encoding { .. })), "{label}");
        let hints = Hints { encoding: Some(label.parse().unwrap()), ..Hints::default() };
        assert_eq!(read(&saved, &hints).unwrap().0[0].child_text("Name"), Some(name), "{label}");
    }
}

#[test]
fn spreadsheet_quoting_is_removed_from_numbers() {
    assert_eq!(cells(b"Name,Id\r\nA,=\"0012\"\r\n", "Id"), ["0012"]);
    let saved = b"Id,Name\n=\"0012\",'Abd\n\"=\"\"0013\"\"\",=A1\n'0014,''\n";
    assert_eq!(cells(saved, "Id"), ["0012", "0013", "0014"]);
    assert_eq!(cells(saved, "Name"), ["'Abd", "=A1", "''"]);
}

#[test]
fn ambiguous_dates_need_the_dates_option() {
    let saved = b"Id,Name,Born\n1,A,2/7/1961\n";
    let told = rows(saved).unwrap_err().to_string();
    assert!(told.contains("`2/7/1961` may have the day first or the month") && told.contains("--dates"), "{told}");
    for (order, expected) in [("day-first", "1961-07-02"), ("month-first", "1961-02-07")] {
        let hints = Hints { day_order: Some(order.parse().unwrap()), ..Hints::default() };
        assert_eq!(read(saved, &hints).unwrap().0[0].child_text("Born"), Some(expected));
    }
}

#[test]
fn a_bad_row_is_left_out_and_named() {
    let (rows, tally) = read(b"Id,Name\n1,A\n2,B,C\n3\n4,D\n", &Hints::default()).unwrap();
    assert_eq!(rows.iter().map(|row| row.child_text("Id").unwrap()).collect::<String>(), "134");
    assert_eq!(tally.left_out, 1);
    assert!(tally.left_out_first[0].to_string().starts_with("line 3: 3 cells under 2 columns"));
}

#[test]
fn a_stray_quote_drops_only_its_row() {
    let many: String = (0..60_000).map(|_| "3,Carla Longername,1963\n").collect();
    for (bad, below, count) in [
        ("2,\"B,1962\n", "3,C,1963\n4,D,1964\n", 2),
        ("2,\"B,1962\r\n", "3,C,1963", 1),
        ("2,\"B,1962\n", "3,\"C\",1963\n4,\"D\nE\",1964\n", 2),
        ("\"2,B,1962\n", "3,C,\"1963\"\n4,D,1964\n", 2),
        ("\"2\",\"B,\"1962\"\n", "3,C,1963\n", 1),
        // The unclosed quote joins more bytes than a row may have.
        ("2,\"B,1962\n", many.as_str(), 60_000),
    ] {
        let saved = format!("Id,Name,Born\n1,A,1961\n{bad}{below}");
        let (rows, tally) = read(saved.as_bytes(), &Hints::default()).unwrap();
        assert_eq!((rows.len(), tally.left_out), (1 + count, 1), "{bad}");
        assert_eq!((rows[1].line, rows[1].child_text("Id"), rows[1].child_text("Born")), (4, Some("3"), Some("1963")));
        assert!(tally.left_out_first[0].to_string().starts_with("line 3: a quote is not closed"), "{bad}");
    }
    // A cell with two lines is valid. A file that ends inside such a cell is truncated.
    assert_eq!(cells(b"Name,Id\n\"A\nB\",1\n", "Name"), ["A\nB"]);
    assert!(rows(b"Id,Name,Born\n1,A,1961\n2,\"B\nC").unwrap_err().to_string().contains("cut short"));
}

#[test]
fn cells_are_children_named_as_their_columns() {
    let rows =
        rows(b"Last Updated,13/04/2018,\nId,Name,Place\r\n1,\"A, \"\"B\"\"\",\r\n,,\r\n2,\"C\nD\",E\r\n\x1A").unwrap();
    assert_eq!(rows.len(), 2);
    assert_eq!((rows[0].line, rows[0].child_text("Name")), (3, Some("A, \"B\"")));
    assert_eq!((rows[1].line, rows[1].child_text("Name")), (5, Some("C\nD")));
    assert_eq!(rows[1].unread(), [("Id".to_owned(), "2".to_owned()), ("Place".to_owned(), "E".to_owned())]);
}

#[test]
fn a_header_is_found_after_any_byte_order_mark() {
    let utf_16 = |text: &str| -> Vec<u8> {
        [0xFF, 0xFE].into_iter().chain(text.encode_utf16().flat_map(u16::to_le_bytes)).collect()
    };
    for bytes in ["\u{FEFF}Id,Name\n1,José “X”\n".as_bytes().to_vec(), utf_16("Id,Name\n1,José “X”\n")] {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(&bytes).unwrap();
        let mut input = Input::open(file.path(), None, &Progress::default()).unwrap();
        assert!(has_columns(input.peek().unwrap(), &["Name", "Id"]));
        assert_eq!(rows(&bytes).unwrap()[0].child_text("Name"), Some("José “X”"));
    }
}

#[test]
fn errors_name_the_line() {
    let swallowed = [b"Id,Name\n1,\"".to_vec(), vec![b'x'; 2 * 1024 * 1024]].concat();
    for (bytes, expected) in [
        (b"Id,Title\n1,2\n".as_slice(), "line 1: no header row with the columns Id, Name"),
        (b"", "no header row"),
        (b"Id,Name\n1,A\n2\n", "line 3: expected 2 columns as in the header, found 1: the file is cut short"),
        (&swallowed, "line 2: a row of more than 1048576 bytes"),
    ] {
        let error = rows(bytes).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn rows_are_grouped_by_id() {
    let mut groups = Groups::default();
    for row in rows(b"Id,Name\n1,A\n2,B\n1,C\n").unwrap() {
        let id = row.child_text("Id").unwrap().to_owned();
        groups.push(&id, row).unwrap();
    }
    let names = |rows: &[Element]| rows.iter().filter_map(|row| row.child_text("Name")).collect::<String>();
    let found: Vec<(String, String)> = groups.into_groups().map(|(id, rows)| (id, names(&rows))).collect();
    assert_eq!(found, [("1".to_owned(), "AC".to_owned()), ("2".to_owned(), "B".to_owned())]);
}
