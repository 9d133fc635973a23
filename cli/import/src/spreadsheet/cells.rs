//! Reads the cells of one row as values, and collects what is wrong with them.

use comity_core::list::Measure;
use comity_core::records::proposal::{Involvement, MeasureSought};
use comity_core::subjects::subject::{CountryCode, Identifier, Slug, SubjectKind, is_rounded};
use comity_core::values::edtf::DateRange;

use super::field::{ColumnField as _, Field};
use super::map::Column;
use super::problem::CellProblem;
use crate::dates::{DayOrder, DayOrderClues};
use crate::element::non_placeholder;
use crate::grid::{Grid, GridRow, looks_like_date};
use crate::text::{clean, number_as_issued, word};
use crate::workbook::Unclear;

/// The columns that say who a row is.
const NAMES: [Field; 3] = [Field::Name, Field::GivenNames, Field::FamilyName];

/// A column that is mapped to a field.
#[derive(Clone, Copy)]
pub(super) struct ReadColumn<'a> {
    pub(super) column: &'a Column,
    pub(super) field: Field,
    /// For a column of dates, if it is known.
    pub(super) order: Option<DayOrder>,
}

/// The cells of a row.
pub(super) struct Cells<'a> {
    grid: &'a Grid,
    columns: &'a [ReadColumn<'a>],
    row: &'a GridRow,
    problems: Vec<(Option<&'a Column>, String)>,
}

impl<'a> Cells<'a> {
    pub(super) fn new(grid: &'a Grid, columns: &'a [ReadColumn<'a>], row: &'a GridRow) -> Self {
        let problem = |ReadColumn { column, field, .. }: &ReadColumn<'a>| {
            let allows_dates =
                matches!(field, Field::BirthDates | Field::Reference | Field::Assessment | Field::Sources);
            if matches!(field, Field::Name | Field::FamilyName) && row.is_struck(column.at) {
                return Some((
                    Some(*column),
                    "is struck out, and another name is not: strike out all, or delete this one".to_owned(),
                ));
            }
            // A number or an address can have the form `12/03/45`.
            let text = row.unstruck(column.at);
            let has_numbers = matches!(field, Field::NationalIds | Field::RegistrationNumbers | Field::Address);
            let is_date =
                !allows_dates && looks_like_date(text) && (!has_numbers || text.contains(char::is_alphabetic));
            let unclear = row.unclear(column.at, allows_dates).or(is_date.then_some(Unclear::Date))?;
            // A reference is not stored.
            (*field != Field::Reference || matches!(unclear, Unclear::FormulaError | Unclear::Unread(_)))
                .then(|| (Some(*column), unclear.to_string()))
        };
        let problems = columns.iter().filter_map(problem).collect();
        Self { grid, columns, row, problems }
    }

    pub(super) fn number(&self) -> u64 {
        self.row.number
    }

    pub(super) fn is_blank(&self) -> bool {
        Field::ALL.into_iter().all(|field| field == Field::Reference || self.filled(field).is_empty())
    }

    /// Whether the keeper has struck out the subject's name, or family name.
    pub(super) fn is_struck(&self) -> bool {
        let is_gone = |field| {
            self.filled(field).is_empty()
                && self.columns.iter().any(|it| it.field == field && self.row.is_struck(it.column.at))
        };
        is_gone(Field::Name) || is_gone(Field::FamilyName)
    }

    /// The fields whose columns are all shown. An empty cell says nothing in a field that is completed later, unless it was struck out.
    pub(super) fn stated_fields(&self) -> Vec<Field> {
        let is_stated = |field: &Field| {
            let places = || self.columns.iter().filter(|it| it.field == *field).map(|it| it.column.at);
            let is_completed_later = matches!(field, Field::StatementOfCase | Field::Involvement | Field::Measures);
            places().all(|at| self.grid.shows(at))
                && places().any(|at| {
                    !is_completed_later || self.row.cells.get(at).and_then(|it| unless_placeholder(it)).is_some()
                })
        };
        Field::ALL.into_iter().filter(is_stated).collect()
    }

    /// Whether its whole name is that of the row above, in merged cells.
    pub(super) fn has_merged_name(&self) -> bool {
        NAMES.into_iter().flat_map(|field| self.filled(field)).all(|(read, _)| self.row.is_merged(read.column.at))
    }

    /// The cells of a field that have a value, from left to right.
    fn filled(&self, field: Field) -> Vec<(&'a ReadColumn<'a>, &'a str)> {
        let (columns, row) = (self.columns.iter().filter(|read| read.field == field), self.row);
        columns.filter_map(|read| Some((read, unless_placeholder(row.unstruck(read.column.at))?))).collect()
    }

    /// The cells of a field in one line.
    pub(super) fn joined(&self, field: Field, separator: &str) -> Option<String> {
        let texts: Vec<String> = self.filled(field).into_iter().map(|(_, text)| clean(text, false)).collect();
        Some(texts.join(separator)).filter(|text| !text.is_empty())
    }

    /// The cells of a field in one line, once for each language: `Nom` repeats `Name`, but a second `Name`, `Name 2` and `Middle name` continue it.
    pub(super) fn versions(&self, field: Field, separator: &str) -> Vec<String> {
        let is_whole = |header: &str| {
            Field::of_header(header) == Some(field)
                && !header.ends_with(|c: char| c.is_ascii_digit())
                && !word(header).starts_with("middle")
        };
        let (mut versions, mut whole) = (Vec::<String>::new(), None);
        for (read, text) in self.filled(field) {
            let (text, is_whole) = (clean(text, false), is_whole(&read.column.header));
            match versions.last_mut() {
                // One word can be in a name twice.
                Some(last) if *last == text && text.contains(' ') => {}
                Some(last) if !is_whole || whole.is_none_or(|header| header == &read.column.header) => {
                    last.extend([separator, &text])
                }
                _ => versions.push(text),
            }
            whole = is_whole.then_some(&read.column.header).or(whole);
        }
        versions
    }

    /// The different cells of a field, each with its lines.
    pub(super) fn prose(&self, field: Field) -> Vec<String> {
        let cleaned = |text: &str| text.lines().map(|line| clean(line, false)).collect::<Vec<_>>().join("\n");
        let mut texts = Vec::new();
        self.filled(field).into_iter().for_each(|(_, text)| push_new(&mut texts, cleaned(text)));
        texts
    }

    pub(super) fn texts(&mut self, field: Field) -> Vec<String> {
        self.values(field, &[], |text, _| Ok(text.to_owned()))
    }

    /// The different values of a field. Semicolons and line breaks separate them, and `separators` do so in a text that is not one value.
    fn values<T: PartialEq>(
        &mut self,
        field: Field,
        separators: &[&str],
        read: impl Fn(&str, Option<DayOrder>) -> Result<T, String>,
    ) -> Vec<T> {
        /// More than a subject can have. The check of the draft reports that.
        const VALUES_MAX: usize = 1_000;
        let mut values = Vec::new();
        for (ReadColumn { column, order, .. }, cell) in self.filled(field) {
            // That was reported.
            if self.row.unclear(column.at, true).is_some() {
                continue;
            }
            for text in
                cell.split([';', '\n']).filter_map(unless_placeholder).take(VALUES_MAX).map(|text| clean(text, false))
            {
                let found = read(&text, *order).map(|value| vec![value]).or_else(|problem| {
                    let divided = separators.iter().fold(text.clone(), |text, separator| text.replace(separator, ";"));
                    let parts = divided.split(';').filter_map(unless_placeholder).take(VALUES_MAX);
                    parts.map(|part| read(part, *order)).collect::<Result<Vec<T>, String>>().map_err(|_| problem)
                });
                match found {
                    Ok(found) => found.into_iter().for_each(|value| push_new(&mut values, value)),
                    Err(problem) => self.problems.push((Some(column), format!("`{}` {problem}", beginning(&text)))),
                }
            }
        }
        values
    }

    pub(super) fn kinds(&mut self) -> Vec<SubjectKind> {
        self.values(Field::Kind, &[], |text, _| {
            subject_kind(text).map_err(|expected| format!("is unknown: {expected}"))
        })
    }

    pub(super) fn dates(&mut self) -> Vec<DateRange> {
        let grid = self.grid;
        self.values(Field::BirthDates, &[" or ", " ou "], |text, order| {
            grid.date(text, order).ok_or_else(|| {
                let is_ambiguous = DayOrderClues::is_any(text) && grid.date(text, Some(DayOrder::DayFirst)).is_some();
                match is_ambiguous {
                    true => format!("may have the day or the month first: repeat this with {}", DayOrder::OPTIONS),
                    false => "is not a date: expected one such as 1961-03-04, 4 March 1961 or circa 1961".to_owned(),
                }
            })
        })
    }

    pub(super) fn countries(&mut self, field: Field) -> Vec<CountryCode> {
        self.values(field, &[",", "/", " and ", " et "], |text, _| {
            CountryCode::of_text(text).ok_or_else(|| {
                "is not a known country: expected its English or French name, or a code such as SY".to_owned()
            })
        })
    }

    pub(super) fn identifiers(&mut self, field: Field, kind: &str) -> Vec<Identifier> {
        let Ok(kind) = kind.parse::<Slug>() else { return Vec::new() };
        self.values(field, &[], |text, _| match number_as_issued(text).into_owned() {
            value if is_rounded(&value) => {
                Err("was rounded by a spreadsheet program: type it again as text".to_owned())
            }
            value => Ok(Identifier { kind: kind.clone(), value, country: None, scheme: None }),
        })
    }

    pub(super) fn involvement(&mut self) -> Vec<Involvement> {
        self.values(Field::Involvement, &[",", " and "], |text, _| {
            word(text).parse::<Involvement>().map_err(|expected| format!("is unknown: {expected}"))
        })
    }

    pub(super) fn measures(&mut self) -> Vec<MeasureSought> {
        self.values(Field::Measures, &[",", " and "], |text, _| {
            let kind = word(text).replace([' ', '-'], "_").parse::<Slug>().ok().filter(Measure::is_kind);
            let unknown = || "is unknown: expected a measure such as asset freeze or travel ban".to_owned();
            kind.map(|kind| MeasureSought { kind, note: None }).ok_or_else(unknown)
        })
    }

    /// Adds a problem with the field's first filled cell, or else its first column.
    pub(super) fn report(&mut self, field: Field, problem: String) {
        let first = |field| self.columns.iter().find(|read| read.field == field);
        let filled = self.filled(field).first().map(|(read, _)| *read);
        let of_parts = first(Field::FamilyName).filter(|_| field == Field::Name);
        self.problems.push((filled.or(first(field)).or(of_parts).map(|read| read.column), problem));
    }

    pub(super) fn into_problems(mut self) -> impl Iterator<Item = CellProblem> {
        let row = self.row.number;
        self.problems.sort_by_key(|(column, _)| column.map(|column| column.at));
        self.problems.dedup();
        let problems = self.problems.into_iter();
        problems.map(move |(column, problem)| CellProblem { row, column: column.map(ToString::to_string), problem })
    }
}

/// Reads a kind of subject as people write it: `Individual`, `Entity`, `Ship`.
///
/// # Errors
/// What is expected.
pub fn subject_kind(text: &str) -> Result<SubjectKind, &'static str> {
    Ok(match word(text).replace(['_', '-'], " ").as_str() {
        "person" | "individual" | "natural person" | "personne" | "personne physique" | "individu" => {
            SubjectKind::Person
        }
        "organization" | "organisation" | "entity" | "company" | "legal person" | "legal entity" | "entité"
        | "personne morale" | "unternehmen" => SubjectKind::Organization,
        "vessel" | "ship" | "navire" | "schiff" => SubjectKind::Vessel,
        "aircraft" | "aéronef" => SubjectKind::Aircraft,
        "public body" | "government body" | "organisme public" => SubjectKind::PublicBody,
        _ => return Err("expected person, organization, vessel, aircraft or public_body"),
    })
}

/// `None` for what people write into a cell that has no value.
pub fn unless_placeholder(text: &str) -> Option<&str> {
    let is_filler = |text: &str| {
        ["unknown", "not known", "none", "inconnu", "inconnue"].iter().any(|it| it.eq_ignore_ascii_case(text))
    };
    non_placeholder(text).filter(|text| !is_filler(text))
}

fn push_new<T: PartialEq>(values: &mut Vec<T>, value: T) {
    if !values.contains(&value) {
        values.push(value);
    }
}

fn beginning(text: &str) -> String {
    const SHOWN_CHARS: usize = 40;
    text.chars().take(SHOWN_CHARS).chain(text.chars().nth(SHOWN_CHARS).map(|_| '…')).collect()
}
