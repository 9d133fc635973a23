//! Chooses the cells of a row that are searched as texts.
//!
//! INVARIANT: no header makes a cell harmless. A cell is left out only if a map says so, if it is screened as a name or
//! a text already, or if it is a country under a header that says so.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::subject::{CountryCode, SubjectKind};
use comity_import::spreadsheet::{self, Column, ColumnField as _, header_key};
use comity_import::{Grid, is_formula_error, letters};
use comity_names::{TEXT_MAX_CHARS, is_unreadable};

use super::looks::is_other_header;
use crate::cell::{ColumnName, FurtherCell, Reading};
use crate::customer_field::{CustomerField as Field, as_name_part, has_word_for_name, header_words};
use crate::party::{Party, PartyField, Role};

/// A given name or a surname has no more words.
pub(super) const NAME_PART_WORDS: usize = 2;
/// The words for a ship that mean one anywhere in a header, unlike `ship` itself.
const SHIPS: &str = "vessel vessels vsl ships tanker navire schiff buque";

/// All columns of a table, by their positions.
#[derive(Debug, Default)]
pub(super) struct FurtherColumns {
    columns: BTreeMap<usize, FurtherColumn>,
    /// The lines of one text, such as `Details 1` and `Details 2`.
    numbered: Vec<(Vec<usize>, Arc<ColumnName>)>,
    /// The parts of one person's name, such as `Spouse First Name` and `Spouse Last Name`.
    name_parts: BTreeSet<Vec<usize>>,
}

#[derive(Debug)]
struct FurtherColumn {
    name: Arc<ColumnName>,
    field: Option<PartyField>,
    is_of_craft: bool,
    has_ships: bool,
    has_names: bool,
}

impl FurtherColumns {
    pub(super) fn new(sample: &Grid, columns: &[Column<PartyField>]) -> Self {
        let name = |column: &Column<PartyField>| {
            let has_header = sample.header.get(column.at).is_some_and(|header| !header.is_empty());
            let header = if has_header { column.header.clone() } else { String::new() };
            ColumnName { column: letters(column.at), header }
        };
        let name_parts = name_parts(columns);
        let further = columns.iter().map(|column| {
            let is_of_craft = is_of_craft(&column.header);
            let has_names = is_of_craft || has_names(column, &name_parts);
            let has_ships = has_ships(&column.header) && !is_ignored(column);
            let name = Arc::new(name(column));
            (column.at, FurtherColumn { name, field: column.field, is_of_craft, has_ships, has_names })
        });
        let numbered = numbered(columns).into_iter().map(|lines| {
            let names = Vec::from_iter(lines.iter().copied().map(name));
            (lines.iter().map(|line| line.at).collect(), Arc::new(ColumnName::joined(names.iter())))
        });
        Self { columns: further.collect(), numbered: numbered.collect(), name_parts }
    }

    /// The headers themselves, in case their row was taken for a header by mistake. One word is no more than a header.
    pub(super) fn headers(&self) -> Vec<FurtherCell> {
        let unknown = self.columns.values().filter(|it| it.field.is_none() && it.name.header.contains(' '));
        let cell = |it: &FurtherColumn| {
            let column = Arc::new(ColumnName { column: it.name.column.clone(), header: String::new() });
            FurtherCell { text: it.name.header.clone(), column, reading: Reading::Text }
        };
        unknown.map(cell).collect()
    }

    /// Single cells come before joined ones. `has_kind` says whether the row states its companies' kinds.
    pub(super) fn cells(&self, row: &[String], parties: &[Party], has_kind: bool) -> Vec<FurtherCell> {
        let mut cells = Vec::new();
        for (at, text) in row.iter().enumerate().filter(|(_, text)| !text.is_empty()) {
            let column = self.columns.get(&at);
            let cell = |reading| FurtherCell { text: text.clone(), column: self.name(at), reading };
            let field = column.and_then(|it| it.field);
            let is_company = field.is_some_and(|it| match it.field {
                Field::Name => it.role == Some(Role::Company),
                Field::Aliases => parties.iter().any(|party| party.role == Role::Company),
                _ => false,
            });
            if !field.is_some_and(|it| is_covered(it.field, text, parties)) {
                let is_craft = column.is_some_and(|it| it.is_of_craft);
                let has_names = column.is_some_and(|it| it.has_names);
                cells.extend(is_craft.then(|| cell(Reading::Craft)));
                cells.push(cell(match has_names {
                    true if is_unreadable(text) || is_formula_error(text) => Reading::UnreadableName,
                    true => Reading::Name,
                    false => Reading::Text,
                }));
            } else if is_company && !has_kind {
                cells.push(cell(Reading::Company));
            }
            cells.extend(column.filter(|it| it.has_ships).map(|_| cell(Reading::Ship)));
        }
        cells.extend(self.lines(row).chain(self.neighbours(row)));
        cells.extend(self.name_parts.iter().filter_map(|places| self.filled(row, places.iter().copied())));
        if self.columns.is_empty() {
            // Without a header, any cells may be the lines of one text.
            cells.extend(self.filled(row, 0..row.len()));
        }
        cells
    }

    /// These cells as one text, if several of them are filled.
    fn filled(&self, row: &[String], places: impl Iterator<Item = usize>) -> Option<FurtherCell> {
        let filled = Vec::from_iter(places.filter(|at| row.get(*at).is_some_and(|text| !text.is_empty())));
        (filled.len() > 1).then(|| self.joined(row, &filled, Reading::Lines))
    }

    fn name(&self, at: usize) -> Arc<ColumnName> {
        let unnamed = || Arc::new(ColumnName { column: letters(at), header: String::new() });
        self.columns.get(&at).map_or_else(unnamed, |column| Arc::clone(&column.name))
    }

    fn joined(&self, row: &[String], places: &[usize], reading: Reading) -> FurtherCell {
        let texts = Vec::from_iter(places.iter().filter_map(|at| row.get(*at)).map(String::as_str));
        let names = Vec::from_iter(places.iter().map(|at| self.name(*at)));
        FurtherCell {
            text: texts.join(" "),
            column: Arc::new(ColumnName::joined(names.iter().map(Arc::as_ref))),
            reading,
        }
    }

    /// A line can end between two words, or within one.
    fn lines(&self, row: &[String]) -> impl Iterator<Item = FurtherCell> {
        self.numbered.iter().flat_map(move |(places, column)| {
            let lines = Vec::from_iter(places.iter().filter_map(|at| row.get(*at)).filter(|line| !line.is_empty()));
            let lines = Vec::from_iter(lines.into_iter().map(String::as_str));
            let is_text = lines.len() > 1 && lines.iter().any(|line| line.contains(char::is_alphabetic));
            let joints = if is_text { [" ", ""].as_slice() } else { &[] };
            let cell = move |joint: &&str| FurtherCell {
                text: lines.join(joint),
                column: Arc::clone(column),
                reading: Reading::Lines,
            };
            joints.iter().map(cell)
        })
    }

    /// Cells that no header explains, and that may be one person's name. A middle name or a date can stand between them.
    fn neighbours(&self, row: &[String]) -> Vec<FurtherCell> {
        let is_part = |at: usize| {
            self.columns.get(&at).is_none_or(|column| column.field.is_none())
                && row.get(at).is_some_and(|text| may_be_name_part(text))
        };
        let groups = (0..row.len())
            .filter(|at| is_part(*at))
            .flat_map(|at| [vec![at, at + 1], vec![at, at + 2], vec![at, at + 1, at + 2]]);
        let names = groups.filter(|places| places.iter().all(|at| is_part(*at)));
        names.map(|places| self.joined(row, &places, Reading::Neighbours)).collect()
    }
}

/// Whether the header says that a column names ships or aircraft.
pub(super) fn is_of_craft(header: &str) -> bool {
    let key = header_key(header);
    let word = key.trim_start_matches("nameof").trim_end_matches("name");
    matches!(spreadsheet::subject_kind(word), Ok(SubjectKind::Vessel | SubjectKind::Aircraft))
}

/// Whether a column's cells may be ships: `Ocean Vessel`, `Vessel / Voyage` and `Name of ship`, but not `Ship City`.
fn has_ships(header: &str) -> bool {
    let mut words = header_words(header);
    words.retain(|word| word != "of" && word != "the" && word != "s");
    let is_of_ship = |pair: &[String]| pair == ["ship", "name"] || pair == ["ship", "voyage"];
    is_of_craft(header)
        || words.iter().any(|word| SHIPS.split(' ').any(|ship| ship == word))
        || words.windows(2).any(is_of_ship)
        || words.last().is_some_and(|word| word == "ship")
        || header_key(header) == "mv"
}

/// Whether the header or a map says that a column has names of people or firms.
fn has_names(column: &Column<PartyField>, name_parts: &BTreeSet<Vec<usize>>) -> bool {
    if let Some(known) = column.field {
        return known.field.is_name();
    }
    // `Spouse Last` is a name only beside `Spouse First`: `Last Login` is none.
    let is_part = name_parts.iter().any(|places| places.contains(&column.at));
    (is_part || has_word_for_name(&column.header)) && !is_other_header(&column.header)
}

/// Whether a cell with this field needs no search as a text.
fn is_covered(field: Field, text: &str, parties: &[Party]) -> bool {
    let is_in_a_name = |value: &str| {
        let mut names = parties.iter().flat_map(Party::names);
        names.any(|name| name == value || (field.is_name() && name.contains(value)))
    };
    match field {
        Field::Ignore => true,
        _ if text.chars().nth(TEXT_MAX_CHARS).is_some() => false,
        Field::Text => true,
        Field::Name | Field::GivenNames | Field::FamilyName => is_in_a_name(text),
        Field::Aliases => text.split([';', '\n']).map(str::trim).all(is_in_a_name),
        Field::Country => CountryCode::of_text(text).is_some(),
        Field::Id | Field::Reference | Field::PartyNumber => false,
        Field::Kind | Field::BirthDate | Field::Identifier | Field::Account => false,
    }
}

fn may_be_name_part(text: &str) -> bool {
    let is_of_names = |c: char| c.is_alphabetic() || matches!(c, ' ' | '-' | '\'' | '’');
    text.chars().all(is_of_names) && (1..=NAME_PART_WORDS).contains(&text.split_whitespace().count())
}

/// The groups of columns whose headers differ only in their numbers, each in the order of these.
fn numbered(columns: &[Column<PartyField>]) -> Vec<Vec<&Column<PartyField>>> {
    let mut groups = BTreeMap::<String, Vec<(u32, &Column<PartyField>)>>::new();
    let may_be_text = |field: Field| matches!(field, Field::Text | Field::Account) || field.is_id();
    for column in columns.iter().filter(|column| column.field.is_none_or(|it| may_be_text(it.field))) {
        let (digits, letters): (String, String) = header_key(&column.header).chars().partition(char::is_ascii_digit);
        groups.entry(letters).or_default().push((digits.parse().unwrap_or(0), column));
    }
    let sorted = groups.into_values().filter(|group| group.len() > 1).map(|mut group| {
        group.sort_by_key(|(number, _)| *number);
        group.into_iter().map(|(_, column)| column).collect()
    });
    sorted.collect()
}

/// The groups of unknown columns whose headers differ only in the part of a name. Given names come first.
fn name_parts(columns: &[Column<PartyField>]) -> BTreeSet<Vec<usize>> {
    let mut people = BTreeMap::<String, BTreeSet<(Field, usize)>>::new();
    for column in columns.iter().filter(|column| column.field.is_none()) {
        for (whose, part) in as_name_part(&column.header) {
            people.entry(whose).or_default().insert((part, column.at));
        }
    }
    let places = people.into_values().map(|parts| Vec::from_iter(parts.into_iter().map(|(_, at)| at)));
    places.filter(|places| places.len() > 1).collect()
}

/// Whether a map says that a column is not read.
pub(super) fn is_ignored(column: &Column<PartyField>) -> bool {
    column.field == Some(PartyField::IGNORE)
}
