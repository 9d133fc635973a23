//! Reads customers from CSV or a workbook. A value that cannot be read is left out and reported: the name is screened without it.

use std::path::Path;

use comity_core::edtf::DateRange;
use comity_core::subject::CountryCode;
use comity_import::spreadsheet::{self, Column, ColumnMap, SpreadsheetError, known};
use comity_import::text::number_as_issued;
use comity_import::{
    DayOrder, Grid, GridRow, Hints, ImportError, Progress, RowStream, StreamedRow, TakenOut, is_formula_error,
};
use comity_names::{Customer, Screener};

use crate::customer_field::CustomerField as Field;

/// The most values of one field that are read from a row.
pub(crate) const VALUES_MAX: usize = 50;

/// Why a file has no customers.
#[derive(Debug, thiserror::Error)]
pub enum CustomersError {
    /// The file cannot be read. The error names it.
    #[error(transparent)]
    Read(#[from] ImportError),
    /// The columns or the rows are missing.
    #[error(transparent)]
    Table(#[from] SpreadsheetError),
    /// The column of the names has numbers, dates, e-mail addresses or nothing.
    #[error("{0} holds no names")]
    NotNames(Column<Field>),
    /// Two tables were appended. The rows of the first would be taken for titles.
    #[error("it has two different headers: screen each table as a file of its own")]
    TwoHeaders,
}

/// A customer, and where it came from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct CustomerRow {
    /// The bank's own number.
    pub id: Option<String>,
    /// As a spreadsheet shows it.
    pub row: Option<u64>,
    pub customer: Customer,
    /// The fields with a value that was left out.
    pub unread: Vec<Field>,
    /// Whether its cells may be in the wrong columns.
    pub is_broken: bool,
}

/// How the rows of one file are read.
#[derive(Debug)]
pub struct CustomerFile {
    sample: Grid,
    columns: Vec<Column<Field>>,
    day_order: Option<DayOrder>,
}

impl CustomerFile {
    /// Finds the columns, and checks them with the first rows.
    ///
    /// # Errors
    /// The file cannot be read, or has no rows or no column of names.
    pub fn open(
        path: &Path,
        sheet: Option<&str>,
        map: &ColumnMap<Field>,
        hints: &Hints,
        progress: &Progress,
    ) -> Result<(Self, RowStream), CustomersError> {
        let (sample, rows) = Grid::stream(path, sheet, hints, &|header| map.field(header).is_some(), progress)?;
        let columns = map.columns(&sample)?;
        let column = |field| columns.iter().find(|column| column.field == Some(field));
        let names = column(Field::Name).or(column(Field::FamilyName)).ok_or(SpreadsheetError::NoNames)?.clone();
        if sample.above.iter().rev().skip(1).flatten().any(|cell| map.field(cell) == names.field) {
            return Err(CustomersError::TwoHeaders);
        }
        let day_order = column(Field::BirthDate).and_then(|column| sample.day_order(column.at, hints));
        let file = Self { sample, columns, day_order };
        // A few rows can all be wrong by chance. Each of them is then reported.
        let count = file.sample.rows.len();
        if count > 2 && file.sample.rows.iter().filter(|row| may_be_name(&file.name(row))).count() * 10 < count {
            return Err(CustomersError::NotNames(names));
        }
        Ok((file, rows))
    }

    /// All columns that have a header or a cell.
    pub fn columns(&self) -> &[Column<Field>] {
        &self.columns
    }

    /// The sheets that have rows and are not read.
    pub fn other_sheets(&self) -> &[String] {
        &self.sample.other_sheets
    }

    /// What is hidden or struck out. It is read like the rest, so that no customer goes unscreened.
    pub fn taken_out(&self) -> &TakenOut {
        &self.sample.taken_out
    }

    /// Reads a row of this file.
    pub fn customer(&self, StreamedRow { row, is_broken }: &StreamedRow) -> CustomerRow {
        let mut unread = Vec::new();
        let kinds = self.values(row, Field::Kind, &mut unread, |text| spreadsheet::subject_kind(text).ok());
        let mut customer = Customer {
            name: self.name(row),
            aliases: self.values(row, Field::Aliases, &mut unread, |text| Some(text.to_owned())),
            kind: kinds.first().copied().filter(|first| kinds.iter().all(|kind| kind == first)),
            birth_dates: self.values(row, Field::BirthDate, &mut unread, |text| self.dates(text)).concat(),
            countries: self.values(row, Field::Country, &mut unread, CountryCode::of_text),
            identifiers: self.values(row, Field::Identifier, &mut unread, identifier),
            ..Customer::default()
        };
        // Several columns or lines can be parts of one name, several names, or a name and an address.
        let lines = self.cells(row, Field::Name).flat_map(str::lines).map(str::to_owned);
        let given: Vec<&str> = self.cells(row, Field::GivenNames).chain(self.cells(row, Field::FamilyName)).collect();
        // A corrected name has its old and its new spelling in one cell.
        let names = self.columns.iter().filter(|column| column.field == Some(Field::Name));
        let corrected = names.filter_map(|it| {
            known(row.unstruck(it.at)).filter(|rest| row.cells.get(it.at).is_some_and(|all| all != rest))
        });
        let lines = lines.chain(corrected.map(str::to_owned));
        let others = (given.len() > 1).then(|| given.join(" ")).into_iter().chain(lines);
        customer.aliases.extend(others.filter(|other| *other != customer.name).take(VALUES_MAX));
        let id = self.cells(row, Field::Id).next().and_then(known).map(str::to_owned);
        CustomerRow { id, row: Some(row.number), customer, unread, is_broken: *is_broken }
    }

    fn cells<'a>(&'a self, row: &'a GridRow, field: Field) -> impl Iterator<Item = &'a str> {
        let columns = self.columns.iter().filter(move |column| column.field == Some(field));
        columns.filter_map(|column| row.cells.get(column.at)).map(String::as_str).filter(|cell| !cell.is_empty())
    }

    fn name(&self, row: &GridRow) -> String {
        let [whole, given, family] = [Field::Name, Field::GivenNames, Field::FamilyName].map(|field| {
            let mut cells: Vec<&str> =
                self.cells(row, field).filter_map(known).filter(|it| !is_formula_error(it)).collect();
            cells.dedup_by(|cell, before| cell == before && cell.contains(' '));
            Some(cells.join(" ")).filter(|name| !name.is_empty())
        });
        spreadsheet::whole_name(whole, given, family).unwrap_or_default()
    }

    /// Semicolons and line breaks separate the values in a cell.
    fn values<T>(
        &self,
        row: &GridRow,
        field: Field,
        unread: &mut Vec<Field>,
        read: impl Fn(&str) -> Option<T>,
    ) -> Vec<T> {
        let texts: Vec<&str> =
            self.cells(row, field).flat_map(|cell| cell.split([';', '\n'])).filter_map(known).collect();
        usable(&texts, field, unread, read)
    }

    /// Both readings of `07/02/1961`, if the file does not show which is meant.
    fn dates(&self, text: &str) -> Option<Vec<DateRange>> {
        let both =
            || [DayOrder::DayFirst, DayOrder::MonthFirst].into_iter().filter_map(|it| self.sample.date(text, Some(it)));
        let dates = self.sample.date(text, self.day_order).map_or_else(|| both().collect(), |date| vec![date]);
        Some(dates).filter(|dates| !dates.is_empty())
    }
}

/// The values that can be read. If there are others, their field is added to `unread`.
pub(crate) fn usable<T>(
    texts: &[impl AsRef<str>],
    field: Field,
    unread: &mut Vec<Field>,
    read: impl Fn(&str) -> Option<T>,
) -> Vec<T> {
    let first = texts.iter().map(AsRef::as_ref).take(VALUES_MAX);
    let values: Vec<T> = first.filter(|it| !is_formula_error(it)).filter_map(read).collect();
    unread.extend((values.len() < texts.len()).then_some(field));
    values
}

pub(crate) fn identifier(text: &str) -> Option<String> {
    Some(number_as_issued(text).into_owned()).filter(|it| Screener::compares_identifier(it))
}

fn may_be_name(text: &str) -> bool {
    let count = |is: fn(char) -> bool| text.chars().filter(|c| is(*c)).count();
    count(char::is_alphabetic) > count(char::is_numeric)
        && !(text.contains('@') && text.contains('.'))
        && spreadsheet::subject_kind(text).is_err()
        && CountryCode::of_text(text).is_none()
}

#[cfg(test)]
mod tests;
