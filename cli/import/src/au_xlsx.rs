//! Australia's consolidated list, a workbook with one row for each name. Reads the layout until 2025 and the one since
//! November 2025, which has columns for measures, the strength of aliases, and ships' numbers.
//!
//! Each row of a subject repeats its details, mostly unchanged. The digits of the reference (`2361`, `2361a`, `2361b1`)
//! identify the subject, whose rows need not be together. Dates are numbers, years, or text in some hundred forms.

mod citizenships;
mod columns;
mod documents;
mod places;
mod shared_number;
mod written_dates;

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::path::Path;

use comity_core::official::designation::{Designation, NO_SANCTION};
use comity_core::subjects::subject::{Identifier, Name, NameKind, NameQuality, Programme, Slug, Subject, SubjectKind};
use comity_core::values::edtf::{DateRange, PartialDate};

use self::columns::Columns;
use self::shared_number::Alone;
use crate::dates::{self, DayOrder, DayOrderClues};
use crate::element::{non_blank, non_placeholder};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::Progress;
use crate::layout::{self, Layout, has_columns};
use crate::rows::UNCLOSED_QUOTE;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::text::{record_number, word};
use crate::tidy::copy_shared_text;
use crate::workbook::{self, Cell, Row, Sheet};
use crate::{au_reference, script};

pub(crate) const SPEC: Spec = Spec {
    name: "au-xlsx",
    title: "Australia's consolidated list (Excel workbook)",
    list: au_reference::LIST,
    member: Some("AU"),
    freezes_assets: true,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &[],
    looks_like: |start| workbook::looks_like(start) || has_columns(start, TABLE.needed),
    read,
};

const AUTHORITY: &str = "AU-DFAT";

const REFERENCE: &str = "Reference";
const NAME: &str = "Name of Individual or Entity";
const TYPE: &str = "Type";
const NAME_TYPE: &str = "Name Type";
const BIRTH_DATE: &str = "Date of Birth";
const BIRTH_PLACE: &str = "Place of Birth";
const CITIZENSHIP: &str = "Citizenship";
const ADDRESS: &str = "Address";
const INFORMATION: &str = "Additional Information";
const LISTING: &str = "Listing Information";
const COMMITTEES: &str = "Committees";
const CONTROL_DATE: &str = "Control Date";
const ALIAS_STRENGTH: &str = "Alias Strength";
const IMO_NUMBER: &str = "IMO Number";
const INSTRUMENT: &str = "Instrument of Designation";
/// The columns for measures, each with the name that other lists use for it.
const MEASURES: [(&str, &str); 4] = [
    ("Targeted Financial Sanction", "asset_freeze"),
    ("Travel Ban", "travel_ban"),
    ("Arms Embargo", "arms_embargo"),
    ("Maritime Restriction", "maritime_restriction"),
];
/// The values of these columns. A spreadsheet that saves a table writes `TRUE` and `FALSE` in its own language.
const YES: &[&str] = &[
    "1",
    "true",
    "yes",
    "y",
    "x",
    "wahr",
    "vrai",
    "verdadero",
    "verdadeiro",
    "vero",
    "waar",
    "sant",
    "sand",
    "sann",
    "tosi",
    "prawda",
    "pravda",
    "igaz",
    "истина",
];
const NO: &[&str] = &[
    "0", "false", "no", "n", "falsch", "faux", "falso", "onwaar", "falskt", "falsk", "usann", "epätosi", "fałsz",
    "nepravda", "hamis", "ложь",
];
const COLUMNS: [&str; 19] = [
    REFERENCE,
    NAME,
    TYPE,
    NAME_TYPE,
    BIRTH_DATE,
    BIRTH_PLACE,
    CITIZENSHIP,
    ADDRESS,
    INFORMATION,
    LISTING,
    COMMITTEES,
    CONTROL_DATE,
    ALIAS_STRENGTH,
    IMO_NUMBER,
    INSTRUMENT,
    MEASURES[0].0,
    MEASURES[1].0,
    MEASURES[2].0,
    MEASURES[3].0,
];

/// The memory limit for all rows. The real list needs 12 MiB.
const ROWS_MAX_BYTES: usize = 96 * 1024 * 1024;
/// The memory of a cell without its text.
const CELL_BYTES: usize = 48;

/// Whether a workbook is Australia's.
pub(crate) fn is_list(file: &Path) -> bool {
    Sheet::open(file, &Progress::default(), TABLE.needed).is_ok()
}

/// The columns of the sheet when it is saved as a table. The order of day and month is found as in the workbook.
const TABLE: layout::Columns =
    layout::Columns { needed: &[REFERENCE, NAME], known: &COLUMNS, dates: &[], births: &[], order: OWN_ORDER };

/// In dates that are texts, Australia writes the day first.
const OWN_ORDER: Option<DayOrder> = Some(DayOrder::DayFirst);

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut input = source.open_only()?;
    let file = input.path().to_owned();
    let file = file.as_path();
    let (mut sheet, header) = if has_columns(input.peek()?, TABLE.needed) {
        let layout = Layout::of(source.open_first_pass()?, &TABLE, source.hints)?;
        Sheet::of_table(input, &layout)?
    } else {
        Sheet::open(file, source.progress, TABLE.needed)
            .map_err(|error| source.other_workbook(file).unwrap_or(error))?
    };
    let malformed = |line, record: Option<&str>, problem: String| ImportError::Malformed {
        file: file.to_owned(),
        line,
        record: record.map(str::to_owned),
        problem,
    };
    let columns =
        Columns::of(&header, &COLUMNS, source.hints).map_err(|problem| malformed(header.number, None, problem))?;
    if MEASURES.iter().any(|(measure, _)| columns.has(measure)) {
        sink.clear_default_measure();
    }
    let mut subjects: Vec<Entry> = Vec::new();
    let mut places: HashMap<String, usize> = HashMap::new();
    let mut bytes = 0;
    while let Some(mut row) = sheet.next_row()? {
        columns.leave_out_foreign(&mut row, sink);
        let reference = record_number(columns.text(&row, REFERENCE).unwrap_or_default()).into_owned();
        let (id, alias) = au_reference::parts(&reference);
        // In `9,101a`, the 9 alone would be the number of another subject.
        let is_cut = alias
            .strip_prefix([',', '.', ' ', '\'', '’'])
            .is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
        if id.is_empty() || is_cut {
            let problem = format!("reference `{reference}`: expected one such as 2361 or 2361a");
            sink.leave_out(row.number, None, problem);
            continue;
        }
        if columns.text(&row, NAME).is_none() {
            sink.leave_out(row.number, Some(&reference), format!("no `{NAME}`: each row has one"));
            continue;
        }
        bytes += row.cells.iter().map(|(_, cell)| cell.text().len() + CELL_BYTES).sum::<usize>();
        if bytes > ROWS_MAX_BYTES {
            return Err(malformed(row.number, None, "more rows than any list has".to_owned()));
        }
        match places.get(id).and_then(|at| subjects.get_mut(*at)) {
            Some(known) if known.rows.len() >= Subject::MAX_ITEMS => {
                sink.leave_out(row.number, Some(id), "more names than any subject has".to_owned());
            }
            Some(known) => known.rows.push(row),
            None => {
                places.insert(id.to_owned(), subjects.len());
                subjects.push(Entry { id: id.to_owned(), rows: vec![row] });
            }
        }
    }
    source.taken_out.replace(sheet.finish()?);
    sheet.take_unclosed().into_iter().for_each(|line| sink.leave_out(line, None, UNCLOSED_QUOTE.to_owned()));
    let orders = orders(&subjects, &columns, source.hints).map_err(|problem| {
        let options = DayOrder::OPTIONS;
        ImportError::Unclear { file: file.to_owned(), line: 1, problem, options }
    })?;
    let read = |entry| Reader { sheet: &sheet, columns: &columns, orders, entry, unread: Vec::new() }.read(source);
    let is_primary = |row: &Row| word(columns.text(row, NAME_TYPE).unwrap_or_default()) == "primary name";
    for Entry { id: number, rows } in subjects {
        let parts = shared_number::subjects(rows, is_primary, |row| {
            let (designation, unread) = read(Entry { id: number.clone(), rows: vec![row.clone()] });
            let kind = unread.iter().all(|(column, _)| column != TYPE).then_some(designation.subject.kind);
            Alone { reference: columns.text(row, REFERENCE).unwrap_or_default().to_owned(), kind, designation }
        });
        let is_shared = parts.len() > 1;
        for (i, rows) in parts.into_iter().enumerate() {
            let line = rows.first().map_or(0, |row| row.number);
            let (designation, mut unread) = read(Entry { id: au_reference::id(&number, i), rows });
            if is_shared {
                unread.push((
                    REFERENCE.to_owned(),
                    format!("the list gives the number {number} to another subject, too"),
                ));
            }
            sink.put(file, line, designation, unread)?;
        }
    }
    Ok(sheet.saved_on())
}

/// The numbers in a cell, without the `IMO` before them: one, or several of seven digits each.
fn imo_numbers(text: &str) -> Vec<String> {
    const DIGITS: usize = 7;
    let bare = |text: &str| {
        let text = text.trim();
        let labelled = text.split_at_checked(3).filter(|(label, _)| label.eq_ignore_ascii_case("IMO"));
        record_number(labelled.map_or(text, |(_, number)| number.trim_start_matches([':', ' ']))).into_owned()
    };
    let several: Vec<String> = text.split([',', ';', '\n']).map(bare).collect();
    if several.iter().all(|number| number.len() == DIGITS) { several } else { vec![bare(text)] }
}

/// The order of day and month in dates that are texts.
#[derive(Clone, Copy)]
struct Orders {
    birth_date: DayOrder,
    control_date: DayOrder,
}

fn orders(subjects: &[Entry], columns: &Columns, hints: &Hints) -> Result<Orders, String> {
    let of = |name| {
        let mut evidence = DayOrderClues::default();
        let rows = subjects.iter().flat_map(|entry| &entry.rows);
        rows.filter_map(|row| columns.text(row, name)).for_each(|text| evidence.add(text));
        evidence
    };
    let (births, controls) = (of(BIRTH_DATE), of(CONTROL_DATE));
    let order = |column: &DayOrderClues, other| hints.day_order.map_or_else(|| column.order(other, OWN_ORDER), Ok);
    // The authority typed dates of birth in its own order. They do not show the order of dates that a spreadsheet turned into texts.
    let nothing = DayOrderClues::default();
    let saved = if births.shows_month_first() { &births } else { &nothing };
    Ok(Orders { birth_date: order(&births, &controls).unwrap_or_default(), control_date: order(&controls, saved)? })
}

/// A subject's rows.
struct Entry {
    id: String,
    rows: Vec<Row>,
}

struct Reader<'a> {
    sheet: &'a Sheet,
    columns: &'a Columns,
    orders: Orders,
    entry: Entry,
    /// Values that fit into no field, each with its column.
    unread: Vec<(String, String)>,
}

impl Reader<'_> {
    fn read(mut self, source: &Source<'_>) -> (Designation, Vec<(String, String)>) {
        let record = source.record(&self.entry.id);
        let mut subject = Subject::new(self.kind());
        subject.source_records.push(record.clone());
        subject.names = self.names();
        subject.birth_dates = self.birth_dates();
        let items = |text: &String| places::items(text).into_iter().map(str::to_owned).collect::<Vec<_>>();
        subject.birth_places = self.texts(BIRTH_PLACE).iter().flat_map(items).collect();
        for text in self.texts(CITIZENSHIP) {
            let (countries, is_whole) = citizenships::read(&text);
            subject.nationalities.extend(countries);
            if !is_whole {
                self.unread.push((CITIZENSHIP.to_owned(), text));
            }
        }
        subject.addresses = self.texts(ADDRESS).iter().flat_map(items).flat_map(|it| places::addresses(&it)).collect();
        let reasons = self.texts(INFORMATION);
        subject.identifiers = reasons.iter().flat_map(|text| documents::find(text)).collect();
        let numbers = self.texts(IMO_NUMBER);
        let numbers = numbers.iter().flat_map(|text| imo_numbers(text));
        subject.identifiers.extend(numbers.filter_map(|value| {
            Some(Identifier { kind: "imo_number".parse().ok()?, value, country: None, scheme: None })
        }));
        let committees = self.texts(COMMITTEES).into_iter();
        subject.programmes = committees.map(|code| Programme { authority: AUTHORITY.to_owned(), code }).collect();
        let (listings, days) = self.texts_and_days(LISTING);
        let listed_on = listings.iter().filter_map(|text| written_dates::listed_on(text)).chain(days).min();
        let (texts, mut amended) = self.texts_and_days(CONTROL_DATE);
        for text in texts {
            match dates::parse_saved_listing_date(&text, self.orders.control_date) {
                Some(day) => amended.push(day),
                None => self.unread.push((CONTROL_DATE.to_owned(), text)),
            }
        }
        let mut legal_basis = listings;
        legal_basis.extend(self.texts(INSTRUMENT));
        let imposes = self.imposed();
        self.unknown_columns();
        let designation = Designation {
            record,
            subject,
            listed_on,
            amended_on: amended.into_iter().max(),
            delisted_on: None,
            legal_basis,
            reasons,
            imposes,
        };
        (designation, self.unread)
    }

    fn kind(&mut self) -> SubjectKind {
        let stated = self.texts(TYPE).into_iter().next().unwrap_or_default();
        match word(&stated).as_str() {
            "individual" | "person" => SubjectKind::Person,
            "vessel" => SubjectKind::Vessel,
            "entity" => SubjectKind::Organization,
            _ => {
                self.unread.push((TYPE.to_owned(), stated));
                SubjectKind::Organization
            }
        }
    }

    /// The measures, from their columns.
    fn imposed(&mut self) -> Vec<Slug> {
        let mut imposed = Vec::new();
        let mut are_all_denied = true;
        for (column, measure) in MEASURES {
            let texts = self.texts(column);
            are_all_denied &= !texts.is_empty() && texts.iter().all(|text| NO.contains(&word(text).as_str()));
            for text in texts {
                match word(&text).as_str() {
                    said if YES.contains(&said) => imposed.extend(measure.parse::<Slug>()),
                    said if NO.contains(&said) => {}
                    _ => self.unread.push((column.to_owned(), text)),
                }
            }
        }
        imposed.extend(NO_SANCTION.parse::<Slug>().ok().filter(|_| are_all_denied));
        imposed
    }

    fn names(&mut self) -> Vec<Name> {
        let mut names: Vec<Name> = Vec::new();
        for row in &self.entry.rows {
            let Some(full) = self.columns.text(row, NAME) else { continue };
            let stated = self.columns.text(row, NAME_TYPE).unwrap_or_default();
            let kind = match word(stated).as_str() {
                // Some rows of aliases are also marked as primary. Only the first such name is the primary one.
                "primary name" if names.iter().any(|name| name.kind == NameKind::Primary) => {
                    self.unread.push((NAME_TYPE.to_owned(), format!("{full}: {stated}, too")));
                    NameKind::Alias
                }
                "primary name" => NameKind::Primary,
                "formerly known as" | "previously listed as" => NameKind::Former,
                "aka" | "a.k.a" | "alias" | "original script" => NameKind::Alias,
                _ => {
                    self.unread.push((NAME_TYPE.to_owned(), format!("{full}: {stated}")));
                    NameKind::Alias
                }
            };
            let strength = word(self.columns.text(row, ALIAS_STRENGTH).unwrap_or_default());
            let quality = match strength.as_str() {
                "weak" | "low" => NameQuality::Weak,
                "" | "strong" | "good" | "na" | "n/a" => NameQuality::Strong,
                _ => {
                    self.unread.push((ALIAS_STRENGTH.to_owned(), format!("{full}: {strength}")));
                    NameQuality::Strong
                }
            };
            names.push(Name { full: full.to_owned(), kind, quality, script: script::of(full), language: None });
        }
        // If no row is marked as primary, take the first: the spelling of the type may have changed.
        if names.iter().all(|name| name.kind != NameKind::Primary)
            && let Some(first) = names.first_mut()
        {
            first.kind = NameKind::Primary;
        }
        names
    }

    fn birth_dates(&mut self) -> Vec<DateRange> {
        let mut dates = Vec::new();
        for cell in self.dated(BIRTH_DATE) {
            let (found, is_whole) = match (cell.is_number, cell.text()) {
                (false, text) => match dates::parse_saved_birth_date(text, self.orders.birth_date) {
                    Some(day) => (vec![DateRange::single(day)], true),
                    None => written_dates::read(text),
                },
                (true, number) => {
                    let date = match number.len() {
                        4 if !dates::is_serial(number) => dates::parse(number),
                        4.. => self.sheet.day(number).map(DateRange::single),
                        _ => None,
                    };
                    (date.into_iter().collect(), date.is_some())
                }
            };
            dates.extend(found);
            if !is_whole {
                self.unread.push((BIRTH_DATE.to_owned(), cell.text().to_owned()));
            }
        }
        dates
    }

    /// Collects the values of unknown columns.
    fn unknown_columns(&mut self) {
        let mut found = HashSet::new();
        for (column, cell) in self.entry.rows.iter().flat_map(|row| &row.cells) {
            let name = copy_shared_text(&self.columns.name(*column));
            let item = (name, cell.text().to_owned());
            if !COLUMNS.contains(&item.0.as_str()) && found.insert(item.clone()) {
                self.unread.push(item);
            }
        }
    }

    /// The distinct values of a column, without the words that mean "unknown".
    fn distinct(&self, name: &str) -> Vec<Cell> {
        let mut cells: Vec<Cell> = Vec::new();
        for cell in self.entry.rows.iter().filter_map(|row| self.columns.cell(row, name)) {
            let is_known = non_placeholder(cell.text()).is_some() && !cell.text().eq_ignore_ascii_case("na");
            if is_known && !cells.iter().any(|known| known.text() == cell.text()) {
                cells.push(cell.clone());
            }
        }
        cells
    }

    /// Like [`Self::distinct`], for a column of dates. A text such as `45,963` is a number that a spreadsheet formatted.
    fn dated(&self, name: &str) -> Vec<Cell> {
        let number = |cell: Cell| match record_number(cell.text()) {
            Cow::Owned(number) if !cell.is_number => Cell::of_number(&number),
            _ => cell,
        };
        self.distinct(name).into_iter().map(number).collect()
    }

    fn texts(&self, name: &str) -> Vec<String> {
        self.distinct(name).iter().filter_map(|cell| non_blank(cell.text())).map(str::to_owned).collect()
    }

    fn texts_and_days(&mut self, name: &str) -> (Vec<String>, Vec<PartialDate>) {
        let (mut texts, mut days) = (Vec::new(), Vec::new());
        for cell in self.dated(name) {
            match cell.date.or_else(|| self.sheet.day(cell.text()).filter(|_| cell.is_number)) {
                Some(day) => days.push(day),
                None => texts.push(cell.text().to_owned()),
            }
        }
        (texts, days)
    }
}

#[cfg(test)]
mod tests;
