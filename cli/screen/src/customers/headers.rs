//! Tells the header of a table from a customer's row, anywhere in a file, and gives each header its field.

use std::cell::RefCell;

use comity_import::spreadsheet::{ColumnField as _, ColumnMap, Field, header_key, unless_placeholder};
use comity_import::{Grid, Headers};

use super::guesses::{HEADER_MAX_BYTES, is_of_craft};
use super::looks::{has_letters, is_full_name, is_other_header, is_other_value, may_be_name};
use crate::customer_field::CustomerField;
use crate::party::PartyField;

/// Headers of names that are also found in cells, as a company's name or as the type of a name.
const ALSO_VALUES: [&str; 6] = ["subject", "target", "text", "primaryname", "legalname", "fullname"];

/// The headers of a map, comity's own names, and the usual headers.
#[derive(Clone)]
pub(super) struct CustomerHeaders {
    map: ColumnMap<PartyField>,
    names: NamesBy,
    /// The last header above a row, with the places of its names. Every row below it asks for them.
    above: RefCell<(Vec<String>, Vec<usize>)>,
}

/// What says which columns have the names.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NamesBy {
    Headers,
    /// The map has the names by their place, as `column B`, and other columns by their headers.
    Place,
    /// The map has only places, so no row is a header.
    PlaceAlone,
}

/// A column with what its header says.
#[derive(Debug, Clone)]
pub(super) struct HeaderColumn {
    pub(super) at: usize,
    /// `column F` if it has none.
    pub(super) header: String,
    pub(super) field: Option<PartyField>,
    pub(super) source: Source,
}

/// Where the field of a column comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    Map,
    OwnName,
    Guess,
}

impl HeaderColumn {
    pub(super) fn is_declared(&self) -> bool {
        self.source != Source::Guess
    }
}

impl CustomerHeaders {
    pub(super) fn new(map: &ColumnMap<PartyField>) -> Self {
        let lines: Vec<(PartyField, bool)> = map.lines().collect();
        let of_names = || lines.iter().filter(|(field, _)| has_names(*field));
        let names = if of_names().next().is_none() || of_names().any(|(_, has_header)| *has_header) {
            NamesBy::Headers
        } else if lines.iter().any(|(_, has_header)| *has_header) {
            NamesBy::Place
        } else {
            NamesBy::PlaceAlone
        };
        Self { map: map.clone(), names, above: RefCell::default() }
    }

    /// The columns of a table, with their fields.
    pub(super) fn columns(&self, sample: &Grid) -> Vec<HeaderColumn> {
        let names = self.places_of_names(&sample.header);
        let mut columns = Vec::new();
        for column in self.map.present_columns(sample) {
            let (mut field, source) = self.field_with_source(&column.header);
            // `Customer` can have codes, `Owner` the names of accounts, and `Director` answers.
            let has_guessed_role = source == Source::Guess && field.is_some_and(|it| it.role.is_some());
            if has_guessed_role && field.is_some_and(|it| it.field.is_name()) && !has_some_names(sample, column.at) {
                field = None;
            } else if field.is_none() && names.contains(&column.at) {
                field = Some(CustomerField::Name.into());
            }
            columns.push(HeaderColumn { at: column.at, header: column.header, field, source });
        }
        // Where a map has chosen the column of a name, another header does not lengthen that name.
        let name_of = |it: &HeaderColumn| it.field.filter(|of| of.field.is_name()).map(|of| (of.party(), of.field));
        let mapped: Vec<_> = columns.iter().filter(|it| it.source == Source::Map).filter_map(name_of).collect();
        for column in columns.iter_mut().filter(|it| it.source != Source::Map) {
            if name_of(column).is_some_and(|name| mapped.contains(&name)) {
                column.field = None;
                column.source = Source::Guess;
            }
        }
        columns
    }

    fn field_with_source(&self, header: &str) -> (Option<PartyField>, Source) {
        if let Some(mapped) = self.mapped(header) {
            return (Some(mapped), Source::Map);
        }
        let guessed = PartyField::of_header(header);
        // Every cell is tried as a header. Most are no usual one, and so none of comity's own names either.
        let may_be_own = guessed.is_some() || header.contains('.') || header.trim().eq_ignore_ascii_case("account");
        match may_be_own.then(|| PartyField::of_own_name(header)).flatten() {
            Some(own) => (Some(own), Source::OwnName),
            None => (guessed, Source::Guess),
        }
    }

    fn field(&self, header: &str) -> Option<PartyField> {
        self.field_with_source(header).0
    }

    fn mapped(&self, header: &str) -> Option<PartyField> {
        self.map.lines().next().and_then(|_| self.map.field(header))
    }

    /// Whether a row begins a table by the map alone. Once a table has the map's headers, a cell can have their words.
    fn is_first_mapped_header(&self, cells: &[String], present: Option<&[String]>) -> bool {
        let mut mapped = cells.iter().filter_map(|cell| self.mapped(cell));
        match present {
            None if self.names == NamesBy::Place || !self.map.lines().any(|(field, _)| has_names(field)) => {
                mapped.next().is_some()
            }
            None => false,
            Some(present) => present.iter().all(|cell| self.mapped(cell).is_none()) && mapped.any(has_names),
        }
    }

    fn places_of_names_above(&self, header: &[String]) -> Vec<usize> {
        let mut above = self.above.borrow_mut();
        if above.0 != header {
            *above = (header.to_vec(), self.places_of_names(header));
        }
        above.1.clone()
    }

    /// The headers of names and of texts. Without any, `Ship Name` has the names: those of ships, or of consignees.
    fn places_of_names(&self, headers: &[String]) -> Vec<usize> {
        let has_names = |header: &str| self.field(header).is_some_and(has_names);
        let places = Vec::from_iter(headers.iter().enumerate().filter(|(_, it)| has_names(it)).map(|(at, _)| at));
        if !places.is_empty() {
            return places;
        }
        let names_ships = |header: &String| {
            header.len() <= HEADER_MAX_BYTES
                && header_key(header).contains("name")
                && is_of_craft(header)
                && self.field(header).is_none()
        };
        Vec::from_iter(headers.iter().position(names_ships))
    }
}

impl Headers for CustomerHeaders {
    fn is_known(&self, cell: &str) -> bool {
        self.field(cell).is_some()
    }

    fn are_absent(&self) -> bool {
        self.names == NamesBy::PlaceAlone
    }

    /// INVARIANT: a customer's row is never taken for a header because of a kind, a role or a country in it.
    fn is_header(&self, cells: &[String], present: Option<&[String]>) -> bool {
        if self.are_absent() {
            return false;
        }
        if self.is_first_mapped_header(cells, present) {
            return true;
        }
        let filled = || cells.iter().map(String::as_str).filter(|cell| !cell.is_empty());
        // `Subject:` and its value are a title.
        let is_label = matches!(cells, [first, second, ..] if first.ends_with(':') && !second.ends_with(':'));
        // A lone `Customer` above a wider header is a title.
        let present = present.filter(|it| !matches!(it, [only] if cells.len() > 1 && is_also_value(only)));
        if is_label || (present.is_some() && 2 * filled().filter(|cell| is_number(cell)).count() > cells.len()) {
            return false;
        }
        let is_known = |cell: &str| {
            self.is_known(cell)
                || Field::of_header(cell).is_some()
                || present
                    .is_some_and(|present| present.iter().any(|it| !it.is_empty() && it.eq_ignore_ascii_case(cell)))
                || (!is_full_name(cell) && is_other_header(cell))
        };
        let names: Vec<&String> = self.places_of_names(cells).into_iter().filter_map(|at| cells.get(at)).collect();
        let is_sure = names.iter().any(|name| !is_also_value(name));
        let places = self.places_of_names_above(present.unwrap_or_default()).into_iter();
        let mut unknown = places.map(|at| cells.get(at).map_or("", String::as_str)).filter(|it| !is_known(it));
        if !is_sure && (unknown.next().is_some() || (names.is_empty() && present.is_none())) {
            return false;
        }
        let known = filled().filter(|cell| is_known(cell)).count();
        // In the first header, `Vessel` is no customer's kind.
        let is_value =
            |cell: &str| is_number(cell) || (is_other_value(cell) && (present.is_some() || !is_of_craft(cell)));
        let values = filled().filter(|cell| is_value(cell) && !is_known(cell)).count();
        let (is_plain, all) = (known > 1 && values == 0, filled().count());
        match (present, is_sure) {
            (None, _) => is_sure || known > values,
            (Some(_), true) if unknown.any(|cell| !cell.is_empty()) => is_plain && 2 * known >= all,
            (Some(_), true) => known > values,
            (Some(_), false) => is_plain && 2 * known > all,
        }
    }
}

fn has_names(column: PartyField) -> bool {
    matches!(column.field, CustomerField::Name | CustomerField::FamilyName | CustomerField::Text)
}

/// Whether a tenth of a column's filled cells may be names.
fn has_some_names(sample: &Grid, at: usize) -> bool {
    let cells = || sample.rows.iter().filter_map(|row| unless_placeholder(row.cells.get(at)?));
    let is_code = |cell: &str| cell.contains(char::is_numeric) || cell.starts_with(char::is_lowercase);
    let is_name = |cell: &&str| may_be_name(cell) && (cell.contains(' ') || !is_code(cell));
    cells().filter(is_name).count() * 10 >= cells().count()
}

/// Whether a customer's row may be the header of an appended table whose columns are not known.
pub(super) fn may_be_header(cells: &[String], above: &[String]) -> bool {
    let is_usual =
        |cell: &String| !is_also_value(cell) && (PartyField::of_header(cell).is_some() || is_other_header(cell));
    let is_name =
        |cell: &String| !is_also_value(cell) && PartyField::of_header(cell).is_some_and(|it| it.field.is_name());
    let has_digit = |cell: &String| cell.contains(char::is_numeric);
    let is_value = |cell: &String| (is_full_name(cell) || is_other_value(cell)) && !is_usual(cell);
    !cells.iter().any(|cell| has_digit(cell) || is_value(cell))
        && cells.len() > 1
        && (cells.iter().any(is_name)
            || cells.iter().zip(above).any(|(cell, above)| has_digit(above) && !above.contains(' ') && is_usual(cell)))
}

/// Whether a header is only a role, such as `Joint holder`, or is found in cells for another reason.
fn is_also_value(header: &str) -> bool {
    let key = header_key(header);
    let is_role = !key.contains("name") && !key.contains("nom");
    ALSO_VALUES.contains(&key.as_str()) || (is_role && PartyField::of_header(header).is_some_and(|it| it.is_party()))
}

/// A year can be a header.
fn is_number(cell: &str) -> bool {
    !matches!(cell.parse(), Ok(2000..2100)) && cell.contains(char::is_numeric) && !has_letters(cell)
}
