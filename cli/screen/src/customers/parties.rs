//! Assigns the columns of a table to the parties of its rows.

use comity_import::spreadsheet::{Column, header_key};

use crate::customer_field::CustomerField as Field;
use crate::party::{PartyField, Role};

/// A column that is read.
#[derive(Debug, Clone)]
pub(super) struct ReadColumn {
    pub(super) at: usize,
    pub(super) of: PartyField,
    /// The number in its header. In `Name 2` and `Passport 2` it need not be that of a party.
    pub(super) suffix: Option<u8>,
    is_middle_name: bool,
}

impl ReadColumn {
    pub(super) fn of(column: &Column<PartyField>) -> Option<Self> {
        let (of, key) = (column.field.filter(|it| it.field != Field::Ignore)?, header_key(&column.header));
        let suffix = key.split(|c: char| !c.is_ascii_digit()).find(|it| !it.is_empty()).and_then(|it| it.parse().ok());
        Some(Self { at: column.at, of, suffix, is_middle_name: key.contains("middle") })
    }

    fn group(&self) -> (Role, &'static str) {
        (self.of.role.unwrap_or_default(), self.of.word)
    }

    fn number(&self) -> Option<u8> {
        self.of.number.or(self.suffix)
    }
}

/// The columns of one party.
#[derive(Debug)]
pub(super) struct PartyColumns {
    pub(super) role: Role,
    /// Those of its name, from left to right.
    pub(super) names: Vec<ReadColumn>,
}

/// A column beside the names, and the parties whose it may be.
#[derive(Debug)]
pub(super) struct DataColumn {
    pub(super) column: ReadColumn,
    /// Positions among the parties.
    pub(super) parties: Vec<usize>,
}

/// The parties, with the plain holder first, and their other columns.
pub(super) fn assign(columns: Vec<ReadColumn>) -> (Vec<PartyColumns>, Vec<DataColumn>) {
    let (names, data): (Vec<_>, Vec<_>) = columns.into_iter().partition(|column| column.of.field.is_name());
    // `Name 1` and `Name 2` are two lines of one name, unless each has a date of birth.
    let is_dated = |name: &ReadColumn| {
        let dates = data.iter().filter(|it| it.of.field == Field::BirthDate && it.group() == name.group());
        name.of.field == Field::Name && dates.filter_map(ReadColumn::number).any(|it| Some(it) == name.suffix)
    };
    let key =
        |name: &ReadColumn| (name.group(), name.of.number.or(name.suffix.filter(|_| is_dated(name))).unwrap_or(1));
    let mut groups: Vec<Vec<ReadColumn>> = Vec::new();
    for name in names {
        match groups.iter_mut().find(|group| group.iter().any(|other| key(other) == key(&name))) {
            Some(group) => group.push(name),
            None => groups.push(vec![name]),
        }
    }
    groups.sort_by_key(|group| group.iter().all(|name| name.group() != (Role::Holder, "")));
    let party =
        |names: Vec<ReadColumn>| PartyColumns { role: names.first().map_or(Role::Holder, |it| it.group().0), names };
    let parties: Vec<PartyColumns> = groups.into_iter().flat_map(people).map(party).collect();
    let said: Vec<Vec<usize>> = data.iter().map(|column| said_to_have(column, &parties)).collect();
    let assigned = data.iter().zip(&said).map(|(column, possible)| {
        let has_own = |party: &usize| {
            data.iter().zip(&said).any(|(other, its)| other.of.field == column.of.field && *its == [*party])
        };
        let is_born = |party: &usize| parties.get(*party).is_some_and(|party| party.role != Role::Company);
        let mut possible = possible.clone();
        narrow(&mut possible, |party| !has_own(party));
        narrow(&mut possible, |party| column.of.field != Field::BirthDate || is_born(party));
        // It is the first party's if it stands between that name and all others.
        let is_left =
            |party: &usize| parties.get(*party).and_then(|it| it.names.first()).is_some_and(|it| it.at < column.at);
        if possible.iter().filter(|party| is_left(party)).count() == 1 && possible.first().is_some_and(is_left) {
            possible.truncate(1);
        }
        DataColumn { column: column.clone(), parties: possible }
    });
    let assigned = assigned.collect();
    (parties, assigned)
}

/// Divides `First name, Last name, First name, Last name` into two people.
fn people(names: Vec<ReadColumn>) -> Vec<Vec<ReadColumn>> {
    let is_whole = |person: &[ReadColumn]| {
        [true, false].iter().all(|given| person.iter().any(|it| (it.of.field == Field::GivenNames) == *given))
    };
    let mut people: Vec<Vec<ReadColumn>> = Vec::new();
    for name in names {
        let begins = |last: &[ReadColumn]| {
            let has_family = last.iter().any(|it| it.of.field == Field::FamilyName);
            let first_part = last.iter().find(|it| it.of.field != Field::Name).filter(|_| has_family);
            let is_repeated = last.first().into_iter().chain(first_part).any(|first| first.of.field == name.of.field);
            is_whole(last) && is_repeated && !name.is_middle_name
        };
        match people.last_mut().filter(|last| !begins(last)) {
            Some(last) => last.push(name),
            None => people.push(vec![name]),
        }
    }
    if let [.., before, last] = people.as_mut_slice()
        && !is_whole(last)
    {
        before.append(last);
        people.pop();
    }
    people
}

/// The parties that a column's header allows.
fn said_to_have(column: &ReadColumn, parties: &[PartyColumns]) -> Vec<usize> {
    let first = |party: &usize| parties.get(*party).and_then(|party| party.names.first());
    let mut possible: Vec<usize> = (0..parties.len()).collect();
    if let Some(role) = column.of.role {
        possible.retain(|party| first(party).is_some_and(|name| name.group().0 == role));
        narrow(&mut possible, |party| first(party).is_some_and(|name| name.group() == column.group()));
    }
    let is_numbered = |party: &usize| {
        let is_it = |name: &ReadColumn| name.number().or(column.of.number.and(Some(1))) == column.number();
        column.number().is_some() && first(party).is_some_and(|name| name.group().0 == column.group().0 && is_it(name))
    };
    match column.of.number {
        Some(_) => possible.retain(is_numbered),
        None => narrow(&mut possible, is_numbered),
    }
    possible
}

/// Keeps the parties that fit, if there are any.
fn narrow(parties: &mut Vec<usize>, fits: impl Fn(&usize) -> bool) {
    if parties.iter().any(&fits) {
        parties.retain(fits);
    }
}
