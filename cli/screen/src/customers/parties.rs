//! Assigns the columns of a table to the parties of its rows.

use comity_import::spreadsheet::{Column, header_key};

use crate::customer_field::CustomerField as Field;
use crate::party::{FIRST_WITH_ACCOUNTS, PartyField, Role, is_word_of_payments};

/// A column that is read.
#[derive(Debug, Clone)]
pub(super) struct ReadColumn {
    pub(super) at: usize,
    pub(super) of: PartyField,
    /// The number in its header. In `Name 2` and `Passport 2` it need not be that of a party.
    pub(super) suffix: Option<u8>,
    is_middle_name: bool,
    /// Whether the header names the bank's own customer without having a role, as `Customer Type` does.
    is_of_customer: bool,
}

impl ReadColumn {
    pub(super) fn of(column: &Column<PartyField>) -> Option<Self> {
        let (of, key) = (column.field.filter(|it| it.field != Field::Ignore)?, header_key(&column.header));
        let suffix = key.split(|c: char| !c.is_ascii_digit()).find(|it| !it.is_empty()).and_then(|it| it.parse().ok());
        let is_of_customer =
            of.role.is_none() && ["customer", "client", "kunden"].iter().any(|word| key.starts_with(word));
        Some(Self { at: column.at, of, suffix, is_middle_name: key.contains("middle"), is_of_customer })
    }

    /// Whether it may be the column of a party that has no name in the row. An export of payments often has the payer's
    /// account and date of birth beside the name of the payee.
    pub(super) fn may_be_anothers(&self, party: &PartyColumns) -> bool {
        let Some(name) = party.names.last().filter(|_| party.role == Role::Holder) else { return false };
        let word = name.of.word;
        if self.of.role.is_some() || self.is_of_customer {
            return self.of.word != word && (!word.is_empty() || is_word_of_payments(self.of.word));
        }
        is_word_of_payments(word) && (party.is_beside_nameless || self.at != name.at + 1)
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
    /// The columns of the party's name, from left to right.
    pub(super) names: Vec<ReadColumn>,
    /// Whether the table has columns of a holder whom it does not name, such as `Customer No` beside a payee.
    is_beside_nameless: bool,
}

impl PartyColumns {
    /// Whether it is a part of the customer, as a joint holder or a director is, and not somebody in trade with it.
    pub(super) fn belongs_to_customer(&self) -> bool {
        match self.role {
            Role::Holder => self.names.iter().all(|name| name.of.word.is_empty()),
            Role::Company | Role::Owner | Role::Director => true,
            Role::Consignee | Role::EndUser | Role::Text => false,
        }
    }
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
    let parties = parties_of(names, &data);
    let by_header = |column: ReadColumn| DataColumn { parties: said_to_have(&column, &parties), column };
    let said: Vec<DataColumn> = data.into_iter().map(by_header).collect();
    let assigned = said.iter().map(|it| DataColumn { column: it.column.clone(), parties: owners(it, &said, &parties) });
    let assigned = assigned.collect();
    (parties, assigned)
}

/// Joins the columns of names that have the same role and number.
fn parties_of(names: Vec<ReadColumn>, data: &[ReadColumn]) -> Vec<PartyColumns> {
    let party_key = |name: &ReadColumn| (name.group(), party_number(name, data));
    let mut groups: Vec<Vec<ReadColumn>> = Vec::new();
    for name in names {
        match groups.iter_mut().find(|group| group.iter().any(|other| party_key(other) == party_key(&name))) {
            Some(group) => group.push(name),
            None => groups.push(vec![name]),
        }
    }
    let is_plain_holder = |group: &[ReadColumn]| group.iter().any(|name| name.group() == (Role::Holder, ""));
    // The first party gives the row its name and its id, so a word that a later matcher has learnt does not displace it.
    let is_new = |group: &[ReadColumn]| group.iter().any(|name| !name.of.is_known_to(FIRST_WITH_ACCOUNTS - 1));
    groups.sort_by_key(|group| (!is_plain_holder(group), is_new(group)));
    let is_named = |column: &ReadColumn| groups.iter().flatten().any(|name| name.group() == column.group());
    let names_holder = |column: &&ReadColumn| column.is_of_customer || column.of.role == Some(Role::Holder);
    let is_beside_nameless = !data.iter().filter(names_holder).all(is_named);
    let party = |names: Vec<ReadColumn>| {
        let role = names.first().map_or(Role::Holder, |name| name.group().0);
        PartyColumns { role, names, is_beside_nameless }
    };
    groups.into_iter().flat_map(people).map(party).collect()
}

/// `Name 1` and `Name 2` are two lines of the first party's name, unless a date of birth has that number, too.
fn party_number(name: &ReadColumn, data: &[ReadColumn]) -> u8 {
    let dates = data.iter().filter(|it| it.of.field == Field::BirthDate && it.group() == name.group());
    let has_date = dates.filter_map(ReadColumn::number).any(|number| Some(number) == name.suffix);
    let suffix = name.suffix.filter(|_| name.of.field == Field::Name && has_date);
    name.of.number.or(suffix).unwrap_or(1)
}

/// The parties whose a column may be. `said` has each column with the parties that its header allows.
///
/// INVARIANT: a date of birth can clear a party only if that alone remains. So each step here needs a sure reason.
fn owners(column: &DataColumn, said: &[DataColumn], parties: &[PartyColumns]) -> Vec<usize> {
    let field = column.column.of.field;
    let mut possible = column.parties.clone();
    if field == Field::Account {
        return possible;
    }
    // Beside `Owner DOB`, a plain `DOB` is not the owner's.
    let has_own_column = |party: &usize| said.iter().any(|it| it.column.of.field == field && it.parties == [*party]);
    narrow(&mut possible, |party| !has_own_column(party));
    if field == Field::BirthDate {
        narrow(&mut possible, |party| parties.get(*party).is_some_and(|party| party.role != Role::Company));
    }
    if follows_only_the_first(&column.column, &possible, parties) {
        possible.truncate(1);
    }
    possible
}

/// Whether a column stands after the name of the first of these parties, and before those of all others.
fn follows_only_the_first(column: &ReadColumn, possible: &[usize], parties: &[PartyColumns]) -> bool {
    let first_name = |party: &usize| parties.get(*party).and_then(|party| party.names.first());
    let is_before = |party: &usize| first_name(party).is_some_and(|name| name.at < column.at);
    possible.split_first().is_some_and(|(first, others)| is_before(first) && !others.iter().any(is_before))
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
        let has_word = |party: &usize| first(party).is_some_and(|name| name.group() == column.group());
        // The payer's account must never be taken for the payee's.
        match column.of.field {
            Field::Account => possible.retain(has_word),
            _ => narrow(&mut possible, has_word),
        }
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
