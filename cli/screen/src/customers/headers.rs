//! Tells the header of a table from a customer's row, anywhere in a file.

use std::cell::RefCell;

use comity_import::spreadsheet::{Column, ColumnField as _, ColumnMap, Field, header_key};
use comity_import::{Grid, Headers};

use super::further::is_of_craft;
use super::ids;
use super::looks::{has_letters, is_full_name, is_other_header, is_other_value};
use crate::customer_field::{CustomerField, HEADER_MAX_BYTES};
use crate::party::{FIRST_WITH_ACCOUNTS, PartyField};

/// Headers of names that are also found in cells, as a company's name or as the type of a name.
const ALSO_VALUES: [&str; 6] = ["subject", "target", "text", "primaryname", "legalname", "fullname"];

/// The first version of the matcher for which a reference is no id, and the names of ships can be a table's names.
const FIRST_WITH_REFERENCES: u32 = 4;

/// The headers of a map, or else the usual ones, as one version of the matcher knows them.
#[derive(Clone)]
pub(super) struct CustomerHeaders {
    map: ColumnMap<PartyField>,
    matcher: u32,
    names: NamesBy,
    /// The last header above a row, with the places of its names. Every row below it asks for them.
    above: RefCell<(Vec<String>, Vec<usize>)>,
}

/// What says which columns have the names.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NamesBy {
    /// The usual headers. A map may say what other columns have.
    UsualHeaders,
    MappedHeaders,
    /// The map has the names by their place, as `column B`, and other columns by their headers.
    Place,
    /// The map has only places, so no row is a header.
    PlaceAlone,
}

impl CustomerHeaders {
    pub(super) fn new(map: &ColumnMap<PartyField>, matcher: u32) -> Self {
        let lines: Vec<(PartyField, bool)> = map.lines().collect();
        let of_names = || lines.iter().filter(|(field, _)| has_names(*field));
        let names = if lines.is_empty() {
            NamesBy::UsualHeaders
        } else if matcher < FIRST_WITH_ACCOUNTS || of_names().any(|(_, has_header)| *has_header) {
            NamesBy::MappedHeaders
        } else if of_names().next().is_none() {
            NamesBy::UsualHeaders
        } else if lines.iter().any(|(_, has_header)| *has_header) {
            NamesBy::Place
        } else {
            NamesBy::PlaceAlone
        };
        Self { map: map.clone(), matcher, names, above: RefCell::default() }
    }

    /// These headers as the last matcher without accounts read them, because dismissals may rest on that reading.
    /// `None` if they are already that matcher's.
    pub(super) fn earlier(&self) -> Option<Self> {
        (self.matcher >= FIRST_WITH_ACCOUNTS).then(|| Self::new(&self.map, FIRST_WITH_ACCOUNTS - 1))
    }

    /// The columns of a table, with their fields.
    pub(super) fn columns(&self, sample: &Grid) -> Vec<Column<PartyField>> {
        let names = self.places_of_names(&sample.header);
        let mut columns = self.map.present_columns(sample);
        for column in &mut columns {
            column.field = self.field(&column.header);
            if self.matcher < FIRST_WITH_REFERENCES {
                column.field = column.field.map(PartyField::with_reference_as_id);
            } else if names.contains(&column.at) {
                column.field = column.field.or(Some(CustomerField::Name.into()));
            }
        }
        if self.matcher >= FIRST_WITH_ACCOUNTS && self.names == NamesBy::UsualHeaders {
            ids::correct(sample, &mut columns, |header| self.is_mapped(header));
        }
        if self.matcher >= FIRST_WITH_ACCOUNTS {
            ids::disown_kinds(sample, &mut columns);
        }
        columns
    }

    fn field(&self, header: &str) -> Option<PartyField> {
        let has_mapped_id = || self.map.lines().any(|(mapped, _)| mapped.field.is_id());
        let usual = || match self.names {
            NamesBy::UsualHeaders => PartyField::of_header(header).filter(|it| !(it.field.is_id() && has_mapped_id())),
            NamesBy::MappedHeaders | NamesBy::Place | NamesBy::PlaceAlone => None,
        };
        let field = if self.is_mapped(header) { self.map.field(header) } else { usual() };
        field.filter(|field| field.is_known_to(self.matcher))
    }

    pub(super) fn is_mapped(&self, header: &str) -> bool {
        self.map.lines().next().is_some() && self.map.field(header).is_some()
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
        if !places.is_empty() || self.matcher < FIRST_WITH_REFERENCES {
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
        // Without a header for the names in the map, its other headers show where the table begins.
        if present.is_none() && self.names != NamesBy::MappedHeaders && cells.iter().any(|cell| self.is_mapped(cell)) {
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
