//! Writes the same cells in each format, in the different ways in which programs do.

use proptest::prelude::*;
use proptest::sample::Index;

use super::made::{ods, place, record, stream, text, xls};
use crate::input::pack::zip;
use crate::workbook::letters;

/// The names of the sheets, in their order.
pub(super) const SHEETS: [&str; 3] = ["One", "Two", "Three"];

/// A filled cell. Its row and its column count from 0.
#[derive(Debug, Clone)]
pub(super) struct Written {
    pub(super) sheet: usize,
    pub(super) row: u16,
    pub(super) column: u16,
    pub(super) value: Value,
    /// Chooses among the ways to write it. The first ones are those that calamine reads.
    way: Index,
}

#[derive(Debug, Clone)]
pub(super) enum Value {
    /// Two words.
    Text(String, String),
    Number(u32),
}

impl Value {
    pub(super) fn shown(&self) -> String {
        match self {
            Self::Text(first, last) => format!("{first} {last}"),
            Self::Number(number) => number.to_string(),
        }
    }
}

#[derive(Debug, Clone)]
pub(super) struct Book {
    /// By sheet, row and column.
    pub(super) cells: Vec<Written>,
    /// Whether it is written only in ways that calamine reads.
    pub(super) is_plain: bool,
    way: Index,
}

pub(super) fn books() -> impl Strategy<Value = Book> {
    let word = || "[A-Z][a-zäł]{2,6}";
    let value =
        prop_oneof![(word(), word()).prop_map(|(a, b)| Value::Text(a, b)), (1..1_000_000_u32).prop_map(Value::Number)];
    let cells = prop::collection::btree_map((0..SHEETS.len(), 0..6_u16, 0..5_u16), (value, any::<Index>()), 1..25);
    (cells, any::<bool>(), any::<Index>()).prop_map(|(cells, is_plain, way)| {
        let written = |((sheet, row, column), (value, way))| Written { sheet, row, column, value, way };
        Book { cells: cells.into_iter().map(written).collect(), is_plain, way }
    })
}

impl Book {
    /// One of the ways. So many of them are plain.
    fn choose<T: Clone>(&self, way: Index, plain: usize, ways: &[T]) -> T {
        way.get(if self.is_plain { &ways[..plain] } else { ways }).clone()
    }

    fn rows_of(&self, sheet: usize) -> impl Iterator<Item = &[Written]> {
        let rows = self.cells.chunk_by(|a, b| (a.sheet, a.row) == (b.sheet, b.row));
        rows.filter(move |row| row[0].sheet == sheet)
    }

    pub(super) fn xlsx(&self) -> Vec<u8> {
        let mut shared = Vec::new();
        let mut parts = Vec::new();
        let mut names = String::new();
        let mut relations = String::new();
        for (sheet, name) in SHEETS.iter().enumerate() {
            let mut rows = String::new();
            for row in self.rows_of(sheet) {
                let cells: String = row.iter().map(|cell| self.xlsx_cell(cell, &mut shared)).collect();
                rows += &format!("<row r=\"{}\">{cells}</row>", row[0].row + 1);
            }
            let folders = ["worksheets/", "/xl/worksheets/", "./worksheets/", "../xl/worksheets/", "WorkSheets\\"];
            let target = format!("{}sheet{sheet}.xml", self.choose(self.way, 2, &folders));
            let kind = "http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet";
            relations += &format!("<Relationship Id=\"r{sheet}\" Type=\"{kind}\" Target=\"{target}\"/>");
            names += &format!("<sheet name=\"{name}\" sheetId=\"{sheet}\" r:id=\"r{sheet}\"/>");
            let part = format!("<worksheet><sheetData>{rows}</sheetData></worksheet>");
            parts.push((format!("xl/worksheets/sheet{sheet}.xml"), part));
        }
        let main = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        let package = format!("<Relationship Id=\"a\" Type=\"{main}/officeDocument\" Target=\"xl/workbook.xml\"/>");
        let others = [
            ("_rels/.rels", format!("<Relationships>{package}</Relationships>")),
            ("xl/workbook.xml", format!("<workbook xmlns:r=\"{main}\"><sheets>{names}</sheets></workbook>")),
            ("xl/_rels/workbook.xml.rels", format!("<Relationships>{relations}</Relationships>")),
            ("xl/sharedStrings.xml", format!("<sst>{}</sst>", shared.concat())),
        ];
        parts.extend(others.map(|(name, part)| (name.to_owned(), part)));
        let parts: Vec<(&str, &[u8])> = parts.iter().map(|(name, part)| (name.as_str(), part.as_bytes())).collect();
        zip(&parts, self.way.index(2) == 0)
    }

    fn xlsx_cell(&self, cell: &Written, shared: &mut Vec<String>) -> String {
        let all = cell.value.shown();
        let (kind, content) = match &cell.value {
            Value::Number(_) => {
                self.choose(cell.way, 2, &[("n", format!("<v>{all}</v>")), ("n", format!("<f>A1</f><v>{all}</v>"))])
            }
            Value::Text(first, last) => {
                shared.push(format!("<si><r><t>{first}</t></r><r><t xml:space=\"preserve\"> {last}</t></r></si>"));
                let inline = format!("<is><t>{all}</t></is>");
                let value = format!("<v>{all}</v>");
                let mut ways = vec![("s", format!("<v>{}</v>", shared.len() - 1)), ("inlineStr", inline.clone())];
                ways.push(("str", format!("<f>A1</f>{value}")));
                for kind in ["n", "s", "b", "e", "d", "str", "inlineStr"] {
                    ways.extend([(kind, inline.clone()), (kind, value.clone())]);
                }
                self.choose(cell.way, 3, &ways)
            }
        };
        format!("<c r=\"{}{}\" t=\"{kind}\">{content}</c>", letters(cell.column.into()), cell.row + 1)
    }

    pub(super) fn ods(&self) -> Vec<u8> {
        let blank = |element: &str, what: &str, count: u16| match count {
            0 => String::new(),
            _ => format!("<table:{element} table:number-{what}-repeated=\"{count}\"></table:{element}>"),
        };
        let mut sheets = String::new();
        for (sheet, name) in SHEETS.iter().enumerate() {
            sheets += &format!("<table:table table:name=\"{name}\"><table:table-column/>");
            let mut next_row = 0;
            for row in self.rows_of(sheet) {
                sheets += &blank("table-row", "rows", row[0].row - next_row);
                sheets += "<table:table-row>";
                let mut next_column = 0;
                for cell in row {
                    sheets += &blank("table-cell", "columns", cell.column - next_column);
                    sheets += &self.ods_cell(cell);
                    next_column = cell.column + 1;
                }
                sheets += "</table:table-row>";
                next_row = row[0].row + 1;
            }
            sheets += "</table:table>";
        }
        ods(&sheets)
    }

    fn ods_cell(&self, cell: &Written) -> String {
        let all = cell.value.shown();
        let line = format!("<text:p>{all}</text:p>");
        let (attributes, content) = match &cell.value {
            Value::Number(_) => (format!("\"float\" office:value=\"{all}\""), line),
            Value::Text(first, last) => {
                let ruby = format!("<text:ruby-base>{first}</text:ruby-base><text:ruby-text>x</text:ruby-text>");
                let string = |content: String| ("\"string\"".to_owned(), content);
                let ways = [
                    string(line.clone()),
                    string(format!("<text:p><text:span>{first}</text:span><text:s/>{last}</text:p>")),
                    (format!("\"string\" office:string-value=\"{all}\""), String::new()),
                    string(format!("<text:h>{all}</text:h>")),
                    string(format!("<text:list><text:list-item>{line}</text:list-item></text:list>")),
                    string(format!("<text:p><text:ruby>{ruby}</text:ruby> {last}</text:p>")),
                    ("\"float\"".to_owned(), line.clone()),
                    ("\"date\"".to_owned(), line.clone()),
                    ("\"boolean\" office:boolean-value=\"true\"".to_owned(), line),
                ];
                self.choose(cell.way, 3, &ways)
            }
        };
        format!("<table:table-cell office:value-type={attributes}>{content}</table:table-cell>")
    }

    pub(super) fn xls(&self) -> Vec<u8> {
        let mut cells: Vec<&Written> = self.cells.iter().collect();
        match self.way.index(3) {
            0 => {}
            1 => cells.sort_by_key(|cell| cell.column),
            _ => cells.sort_by_key(|cell| cell.way.index(1_000)),
        }
        let of_sheet =
            |sheet| cells.iter().filter(move |cell| cell.sheet == sheet).flat_map(|cell| xls_cell(cell)).collect();
        let sheets: Vec<(&str, Vec<u8>)> = SHEETS.iter().enumerate().map(|(at, name)| (*name, of_sheet(at))).collect();
        xls(&stream(&[], &sheets))
    }
}

fn xls_cell(cell: &Written) -> Vec<u8> {
    let at = place(cell.row, cell.column);
    let words = text(&cell.value.shown());
    match (&cell.value, cell.way.index(2)) {
        (Value::Number(number), 0) => record(0x0203, &[at, f64::from(*number).to_le_bytes().to_vec()].concat()),
        (Value::Number(number), _) => record(0x027E, &[at, (number << 2 | 2).to_le_bytes().to_vec()].concat()),
        (Value::Text(..), 0) => record(0x0204, &[at, words].concat()),
        (Value::Text(..), _) => {
            let formula = [&at[..], &[0, 0, 0, 0, 0, 0, 0xFF, 0xFF], &[0; 8]].concat();
            [record(0x0006, &formula), record(0x0207, &words)].concat()
        }
    }
}
