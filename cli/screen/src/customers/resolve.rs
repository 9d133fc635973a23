//! Makes the layout of a table from its headers, and decides there which declarations hold.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_import::spreadsheet::header_key;
use comity_import::{Grid, Hints, letters};

use super::guesses;
use super::headers::{HeaderColumn, Source};
use super::layout::{ColumnMeaning, Layout, LayoutColumn, PartyColumns, SuggestedSearches};
use super::looks::is_other_header;
use super::parties;
use crate::cell::ColumnName;
use crate::customer_field::CustomerField as Field;
use crate::party::PartyField;

/// The columns of one table, with the parties that they name.
struct Columns<'a> {
    all: &'a [HeaderColumn],
    parties: &'a [PartyColumns],
}

pub(super) fn layout(sample: &Grid, columns: &[HeaderColumn], hints: &Hints) -> Layout {
    let parties = parties::of_columns(columns);
    let table = Columns { all: columns, parties: &parties };
    let name_parts = name_parts(columns);
    let mut resolved = BTreeMap::new();
    for column in columns {
        let (content, owners) = table.content(column);
        let is_date = content.field() == Some(Field::BirthDate);
        let laid_out = LayoutColumn {
            name: Arc::new(column_name(sample, column)),
            content,
            owners,
            is_bare: column.field.is_none_or(|of| of.role.is_none()),
            is_owner_unsure: !table.says_whose(column),
            day_order: is_date.then(|| sample.day_order(column.at, hints)).flatten(),
            suggested: suggested_searches(column, content, &name_parts),
        };
        resolved.insert(column.at, laid_out);
    }
    let numbered = numbered_groups(columns).into_iter().map(|lines| {
        let names: Vec<ColumnName> = lines.iter().map(|line| column_name(sample, line)).collect();
        (lines.iter().map(|line| line.at).collect(), Arc::new(ColumnName::joined(names.iter())))
    });
    let ids = table.ids();
    Layout { columns: resolved, parties, ids, numbered: numbered.collect(), name_parts }
}

impl Columns<'_> {
    /// What a column counts as, and whose data it may have.
    fn content(&self, column: &HeaderColumn) -> (ColumnMeaning, Vec<usize>) {
        let Some(of) = column.field else { return (ColumnMeaning::Unknown, Vec::new()) };
        let declared_if = |holds: bool| match holds && column.is_declared() {
            true => ColumnMeaning::Declared(of.field),
            false => ColumnMeaning::Guessed(of.field),
        };
        let named = self.parties_where(|party| party.of.party() == of.party());
        match of.field {
            Field::Name | Field::GivenNames | Field::FamilyName => {
                let own = self.parties_where(|party| party.names.iter().any(|name| name.at == column.at));
                (declared_if(self.is_one_declared_party(&own)), own)
            }
            Field::Kind | Field::BirthDate if self.excludes(column) => (ColumnMeaning::Declared(of.field), named),
            Field::Kind | Field::BirthDate => (ColumnMeaning::Guessed(of.field), self.supported(of)),
            Field::Account => {
                // A map of a table with one party need not repeat that party's role.
                let is_of_only_party = of.role.is_none() && column.source == Source::Map && self.parties.len() == 1;
                let owners = if is_of_only_party { vec![0] } else { named };
                (declared_if(owners.len() == 1), owners)
            }
            Field::Aliases | Field::Identifier | Field::Country => (declared_if(true), named),
            Field::Id | Field::Reference | Field::Text | Field::Varies | Field::Ignore => {
                (declared_if(true), Vec::new())
            }
        }
    }

    /// Whether a date or a kind is declared as that of one declared party.
    fn excludes(&self, column: &HeaderColumn) -> bool {
        let named = self.parties_where(|party| column.field.is_some_and(|of| of.party() == party.of.party()));
        self.says_whose(column) && self.is_one_declared_party(&named)
    }

    /// A bare header means the party `name` only if no undeclared column can show that the row is about somebody else,
    /// as `Customer No` does beside a payee.
    fn says_whose(&self, column: &HeaderColumn) -> bool {
        match column.source {
            Source::Map => true,
            Source::OwnName => {
                column.field.is_some_and(|of| of.role.is_some()) || self.all.iter().all(HeaderColumn::is_declared)
            }
            Source::Guess => false,
        }
    }

    fn is_one_declared_party(&self, positions: &[usize]) -> bool {
        matches!(positions, [only] if self.parties.get(*only).is_some_and(|party| party.is_declared))
    }

    /// The parties whose hits a guessed date or kind may support: those that have no better column for it.
    fn supported(&self, of: PartyField) -> Vec<usize> {
        let has_better_column = |party: &PartyColumns| {
            self.all.iter().any(|other| {
                let Some(its) = other.field.filter(|its| its.field == of.field) else { return false };
                let names_role = of.role.is_none() && its.role.is_some();
                its.party() == party.of.party() && (names_role || self.excludes(other))
            })
        };
        self.parties_where(|party| (of.role.is_none() || party.of.party() == of.party()) && !has_better_column(party))
    }

    fn parties_where(&self, fits: impl Fn(&PartyColumns) -> bool) -> Vec<usize> {
        (0..).zip(self.parties).filter(|(_, party)| fits(party)).map(|(at, _)| at).collect()
    }

    /// The ids and references of the row itself, and then those of its first party. A declared id displaces the guessed
    /// ones, and a mapped one all others.
    fn ids(&self) -> Vec<usize> {
        let first = self.parties.first().map(|party| party.of.party());
        let all = self.all.iter().filter_map(|column| Some((column, column.field.filter(|of| of.field.is_id())?)));
        let mut ids: Vec<_> = all.filter(|(_, of)| of.role.is_none() || Some(of.party()) == first).collect();
        if ids.iter().any(|(column, _)| column.source == Source::Map) {
            ids.retain(|(column, _)| column.source == Source::Map);
        } else if ids.iter().any(|(column, _)| column.is_declared()) {
            ids.retain(|(column, of)| column.is_declared() || of.field == Field::Reference);
        }
        ids.sort_by_key(|(_, of)| of.role.is_some());
        ids.into_iter().map(|(column, _)| column.at).collect()
    }
}

fn column_name(sample: &Grid, column: &HeaderColumn) -> ColumnName {
    let has_header = sample.header.get(column.at).is_some_and(|header| !header.is_empty());
    let header = if has_header { column.header.clone() } else { String::new() };
    ColumnName { column: letters(column.at), header }
}

fn suggested_searches(
    column: &HeaderColumn,
    content: ColumnMeaning,
    name_parts: &BTreeSet<Vec<usize>>,
) -> SuggestedSearches {
    if content == ColumnMeaning::Declared(Field::Ignore) {
        return SuggestedSearches::default();
    }
    let header = column.header.as_str();
    let craft = guesses::is_of_craft(header);
    // `Spouse Last` is a name only beside `Spouse First`: `Last Login` is none.
    let is_part = name_parts.iter().any(|places| places.contains(&column.at));
    let has_names = match content.is_free_text() {
        true => (is_part || guesses::has_word_for_name(header)) && !is_other_header(header),
        false => content.field().is_some_and(Field::is_name),
    };
    let former_surnames = content.is_free_text() && guesses::is_former_surname(header);
    SuggestedSearches { names: craft || has_names, craft, ships: guesses::has_ships(header), former_surnames }
}

/// The groups of columns whose headers differ only in their numbers, each in the order of these.
fn numbered_groups(columns: &[HeaderColumn]) -> Vec<Vec<&HeaderColumn>> {
    let mut groups = BTreeMap::<String, Vec<(u32, &HeaderColumn)>>::new();
    let may_be_text = |field: Field| matches!(field, Field::Text | Field::Account | Field::Varies) || field.is_id();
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

/// The groups of columns of free text whose headers differ only in the part of a name. Given names come first.
fn name_parts(columns: &[HeaderColumn]) -> BTreeSet<Vec<usize>> {
    let mut people = BTreeMap::<String, BTreeSet<(Field, usize)>>::new();
    let is_free = |field: Field| ColumnMeaning::Declared(field).is_free_text();
    for column in columns.iter().filter(|column| column.field.is_none_or(|it| is_free(it.field))) {
        for (whose, part) in guesses::as_name_part(&column.header) {
            people.entry(whose).or_default().insert((part, column.at));
        }
    }
    let places = people.into_values().map(|parts| Vec::from_iter(parts.into_iter().map(|(_, at)| at)));
    places.filter(|places| places.len() > 1).collect()
}
