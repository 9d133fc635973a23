//! Reads the parties in a row. A value that cannot be read is left out and reported: the name is screened without it.

use comity_core::subject::{CountryCode, SubjectKind};
use comity_import::spreadsheet::{self, Column, known};
use comity_import::{DayOrder, Grid, GridRow, Hints, is_formula_error};
use comity_names::Customer;

use super::banks::BankColumns;
use super::further::{FurtherColumns, NAME_PART_WORDS};
use super::looks::{is_about_customer, is_full_name, is_other_header, may_be_name};
use super::parties::{self, DataColumn, PartyColumns, ReadColumn};
use crate::cell::FurtherCell;
use crate::customer_field::{CustomerField as Field, is_former_surname};
use crate::party::{Party, PartyField, Role, is_word_of_payments};
use crate::typed::{self, VALUES_MAX};

/// How the rows below one header are read.
#[derive(Debug, Default)]
pub(super) struct Table {
    pub(super) sample: Grid,
    pub(super) parties: Vec<PartyColumns>,
    pub(super) data: Vec<DataColumn>,
    texts: Vec<ReadColumn>,
    /// The order of day and month in each column of `data`, where it is known.
    day_orders: Vec<Option<DayOrder>>,
    /// The columns without a party that may name people whose dates of birth the table has.
    strangers: Vec<usize>,
    former_surnames: Vec<usize>,
    /// Whether a column with an unknown header seems to be about the bank's own customer, as `Cust No` does.
    has_unknown_customer: bool,
    pub(super) banks: BankColumns,
    pub(super) further: FurtherColumns,
}

impl Table {
    pub(super) fn new(sample: Grid, columns: &[Column<PartyField>], hints: &Hints) -> Self {
        let read = read_columns(&sample, columns);
        let (texts, read) = read.into_iter().partition(|column| column.of.field == Field::Text);
        let (parties, mut data) = parties::assign(read);
        data.retain(|it| !it.parties.is_empty() || (it.column.of.field.is_id() && it.column.of.role.is_none()));
        let order =
            |it: &DataColumn| (it.column.of.field == Field::BirthDate).then(|| sample.day_order(it.column.at, hints));
        let day_orders = data.iter().map(|it| order(it).flatten()).collect();
        let has_people = |column: &&Column<PartyField>| {
            let mut cells = sample.rows.iter().filter_map(|row| row.cells.get(column.at));
            column.field.is_none() && !is_other_header(&column.header) && cells.any(|cell| is_full_name(cell))
        };
        let strangers = columns.iter().filter(has_people).map(|column| column.at).collect();
        let former = columns.iter().filter(|column| column.field.is_none() && is_former_surname(&column.header));
        let former_surnames = former.map(|column| column.at).collect();
        let has_unknown_customer = columns.iter().any(|it| it.field.is_none() && is_about_customer(&it.header));
        let banks = BankColumns::new(columns, has_unknown_customer);
        let further = FurtherColumns::new(&sample, columns);
        Self {
            sample,
            parties,
            data,
            texts,
            day_orders,
            strangers,
            former_surnames,
            has_unknown_customer,
            banks,
            further,
        }
    }

    /// The same table, if its rows are no customers. Only its id and what a map ignores count then.
    pub(super) fn without_parties(self, mut columns: Vec<Column<PartyField>>, hints: &Hints) -> Self {
        for column in &mut columns {
            column.field = column.field.filter(|it| it.field.is_id() || it.field == Field::Ignore);
        }
        Self::new(self.sample, &columns, hints)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &ReadColumn> {
        self.parties.iter().flat_map(|party| &party.names)
    }

    /// The cells that are searched beside these parties.
    pub(super) fn further_cells(&self, row: &GridRow, parties: &[Party]) -> Vec<FurtherCell> {
        self.further.cells(&row.cells, parties, self.states_kind_of_companies(row))
    }

    /// Whether cells say what each company is. A kind that cannot be read, or may be another party's, says nothing.
    fn states_kind_of_companies(&self, row: &GridRow) -> bool {
        let all = Vec::from_iter(0..self.parties.len());
        let mut companies = self.parties.iter().enumerate().filter(|(_, party)| party.role == Role::Company);
        companies.all(|(at, _)| self.data_of(row, at, &all, &mut Vec::new()).kind.is_some())
    }

    /// Whether enough of the first rows have a name. A few rows can all be wrong by chance. Each is then reported.
    pub(super) fn has_names(&self) -> bool {
        let has_name = |row: &&GridRow| self.parties.iter().any(|party| may_be_name(&name(row, party)));
        let count = self.sample.rows.len();
        let has_names = self.names().any(|it| it.of.field != Field::GivenNames)
            && (count <= 2 || self.sample.rows.iter().filter(has_name).count() * 10 >= count);
        has_names || (self.parties.is_empty() && !self.texts.is_empty())
    }

    /// The bank's own number.
    pub(super) fn id(&self, row: &GridRow) -> Option<String> {
        self.own_id(row).and_then(|(_, cell)| known(cell)).map(str::to_owned)
    }

    /// Whether the row's id may also be that of other payments.
    pub(super) fn has_party_number(&self, row: &GridRow) -> bool {
        self.own_id(row).is_some_and(|(field, _)| field == Field::PartyNumber)
    }

    fn own_id<'a>(&'a self, row: &'a GridRow) -> Option<(Field, &'a str)> {
        self.ids(row).find(|(field, _)| *field != Field::Reference)
    }

    /// A free reference that stands before any id.
    pub(super) fn reference(&self, row: &GridRow) -> Option<String> {
        let (field, cell) = self.ids(row).next()?;
        known(cell).filter(|_| field == Field::Reference).map(str::to_owned)
    }

    /// The filled ids and references of the row itself, and then those of its first party.
    fn ids<'a>(&'a self, row: &'a GridRow) -> impl Iterator<Item = (Field, &'a str)> {
        let ids = self.data.iter().filter(|it| it.column.of.field.is_id());
        let own = ids.clone().filter(|it| it.column.of.role.is_none());
        let all = own.chain(ids.filter(|it| it.parties == [0]));
        let cells = all.filter_map(|it| Some((it.column.of.field, row.cells.get(it.column.at)?.as_str())));
        cells.filter(|(_, cell)| !cell.is_empty())
    }

    /// Those with a name or a number, and at least one if the table has names. Then come its texts.
    pub(super) fn parties(&self, row: &GridRow, unread: &mut Vec<Field>) -> Vec<Party> {
        let has_number = |at: usize| {
            let own = self.data.iter().filter(|it| it.column.of.role.is_some() && it.parties == [at]);
            cells(row, own.map(|it| &it.column), Field::Identifier).any(|cell| known(cell).is_some())
        };
        // Under `Owner`, people also write `100%` and `Self`.
        let is_named = |at: usize, name: &str| match at {
            0 => !name.is_empty(),
            _ => name.contains(char::is_alphabetic) && !["same", "self"].contains(&name.to_lowercase().as_str()),
        };
        let all = self.parties.iter().enumerate().map(|(at, party)| (at, party, name(row, party)));
        let mut present: Vec<_> = all.clone().filter(|(at, _, name)| is_named(*at, name) || has_number(*at)).collect();
        if present.is_empty() {
            present.extend(all.take(1));
        }
        let positions: Vec<usize> = present.iter().map(|(at, ..)| *at).collect();
        let read = |(at, party, name): (usize, &PartyColumns, String)| {
            let mut customer = Customer { name, ..self.data_of(row, at, &positions, unread) };
            add_other_names(&mut customer, row, party);
            if party.role == Role::Holder {
                let former = self.former_surnames.iter().filter_map(|at| row.cells.get(*at));
                customer.further_names.extend(former.flat_map(|cell| surnames(cell)).take(VALUES_MAX));
            }
            if party.role == Role::Company {
                // Beside a company, `person` is the kind of its contact.
                customer.kind =
                    customer.kind.or(Some(SubjectKind::Organization)).filter(|it| *it != SubjectKind::Person);
            }
            Party {
                role: party.role,
                customer,
                accounts: self.accounts(row, at),
                belongs_to_customer: at == 0 || party.belongs_to_customer(),
            }
        };
        let mut parties: Vec<Party> = present.into_iter().map(read).collect();
        parties.extend(cells(row, &self.texts, Field::Text).map(|text| Party::text(text.to_owned())));
        parties
    }

    /// The accounts that can be no other party's. One that is no IBAN comes with its bank.
    fn accounts(&self, row: &GridRow, party: usize) -> Vec<String> {
        let own = self.data.iter().filter(|it| it.parties == [party] && it.column.of.field == Field::Account);
        let read = |DataColumn { column, .. }: &DataColumn| {
            let number = typed::account(row.cells.get(column.at)?)?;
            if typed::has_form_of_iban(&number) {
                return Some(number);
            }
            let is_in_trade = !column.of.word.is_empty() && !is_word_of_payments(column.of.word);
            let id = self.id(row).filter(|_| is_in_trade);
            self.banks.qualify(number, column, row, id.as_deref())
        };
        own.filter_map(read).collect()
    }

    /// Whether the nearest name before a column without a role is in a column without a party.
    fn follows_stranger(&self, column: &ReadColumn) -> bool {
        let before = |at: &usize| *at < column.at;
        let name = self.names().map(|it| it.at).filter(before).max();
        column.of.role.is_none() && self.strangers.iter().copied().filter(before).max() > name
    }

    /// Whether a column may be that of a party which has no name in the row.
    fn may_be_anothers(&self, column: &ReadColumn, party: usize) -> bool {
        let Some(party) = self.parties.get(party) else { return false };
        let is_of_payment = party.names.iter().any(|name| is_word_of_payments(name.of.word));
        column.may_be_anothers(party) || (self.has_unknown_customer && is_of_payment && column.of.role.is_none())
    }

    /// What the row says of one of the parties that are `present`.
    ///
    /// INVARIANT: a kind, a country or a date that may be another party's excludes nobody.
    fn data_of(&self, row: &GridRow, party: usize, present: &[usize], unread: &mut Vec<Field>) -> Customer {
        let mut customer = Customer::default();
        let mut texts = Vec::new();
        let mut shared = Vec::new();
        for (DataColumn { column, parties }, order) in self.data.iter().zip(&self.day_orders) {
            let (field, owners) = (column.of.field, parties.iter().filter(|it| present.contains(it)).count());
            let is_needed = matches!(field, Field::Aliases | Field::Identifier);
            let is_given = match owners {
                0 => is_needed && present.first() == Some(&party),
                1 => parties.contains(&party),
                _ => parties.contains(&party) && (is_needed || field == Field::BirthDate),
            };
            // Semicolons and line breaks separate the values in a cell.
            let values = row.cells.get(column.at).into_iter().flat_map(|it| it.split([';', '\n']));
            for value in values.filter_map(known) {
                if !is_given {
                    shared.extend(parties.contains(&party).then_some((field, *order, value)));
                    continue;
                }
                customer.shares_dates |= field == Field::BirthDate
                    && (owners > 1 || self.follows_stranger(column) || self.may_be_anothers(column, party));
                texts.push((field, *order, value));
            }
        }
        // A party's own kind or country does not rule out another one that may be its, too.
        shared.retain(|(field, ..)| texts.iter().any(|(own, ..)| own == field));
        texts.extend(shared);
        let of = |field: Field| Vec::from_iter(texts.iter().filter(|it| it.0 == field).map(|it| it.2));
        let kinds = typed::usable(&of(Field::Kind), Field::Kind, unread, |text| spreadsheet::subject_kind(text).ok());
        customer.kind = kinds.first().copied().filter(|first| kinds.iter().all(|kind| kind == first));
        customer.aliases = typed::usable(&of(Field::Aliases), Field::Aliases, unread, |text| Some(text.to_owned()));
        let order = texts.iter().find(|it| it.0 == Field::BirthDate).and_then(|it| it.1);
        let dates = |text: &str| typed::dates_in(&self.sample, order, text);
        customer.birth_dates = typed::usable(&of(Field::BirthDate), Field::BirthDate, unread, dates).concat();
        customer.countries = typed::usable(&of(Field::Country), Field::Country, unread, CountryCode::of_text);
        customer.identifiers = typed::usable(&of(Field::Identifier), Field::Identifier, unread, typed::identifier);
        customer
    }
}

/// The columns with a field that their cells bear out. `Customer` can have codes, `Owner` the names of accounts, and
/// `Director` answers.
pub(super) fn read_columns(sample: &Grid, columns: &[Column<PartyField>]) -> Vec<ReadColumn> {
    let is_as_named = |column: &ReadColumn| {
        let is_guess = column.of.role.is_some() && column.of.field.is_name();
        !is_guess || has_some_names(sample, column.at)
    };
    columns.iter().filter_map(ReadColumn::of).filter(is_as_named).collect()
}

/// Whether a tenth of a column's filled cells may be names.
pub(super) fn has_some_names(sample: &Grid, at: usize) -> bool {
    let cells = || sample.rows.iter().filter_map(|row| known(row.cells.get(at)?));
    let is_code = |cell: &str| cell.contains(char::is_numeric) || cell.starts_with(char::is_lowercase);
    let is_name = |cell: &&str| may_be_name(cell) && (cell.contains(' ') || !is_code(cell));
    cells().filter(is_name).count() * 10 >= cells().count()
}

/// The values of a cell, without a `née` before them.
fn surnames(cell: &str) -> impl Iterator<Item = String> {
    let values = cell.split([';', '/', '\n']).filter_map(|value| known(value.trim()));
    values.filter(|value| !value.contains(char::is_numeric)).map(|value| match value.split_once(' ') {
        Some((word, name)) if ["née", "nee", "geb.", "born"].contains(&word.to_lowercase().as_str()) => {
            name.to_owned()
        }
        _ => value.to_owned(),
    })
}

/// The filled cells of a field.
fn cells<'a>(
    row: &'a GridRow,
    columns: impl IntoIterator<Item = &'a ReadColumn>,
    field: Field,
) -> impl Iterator<Item = &'a str> {
    let columns = columns.into_iter().filter(move |column| column.of.field == field);
    columns.filter_map(|column| row.cells.get(column.at)).map(String::as_str).filter(|cell| !cell.is_empty())
}

pub(super) fn name(row: &GridRow, party: &PartyColumns) -> String {
    let [whole, given, family] = [Field::Name, Field::GivenNames, Field::FamilyName].map(|field| {
        let known = cells(row, &party.names, field).filter_map(known);
        let mut cells: Vec<&str> = known.filter(|it| !is_formula_error(it)).collect();
        cells.dedup_by(|cell, before| cell == before && cell.contains(' '));
        Some(cells.join(" ")).filter(|name| !name.is_empty())
    });
    spreadsheet::whole_name(whole, given, family).unwrap_or_default()
}

/// Several columns or lines can be parts of one name, several names, or a name and an address.
fn add_other_names(customer: &mut Customer, row: &GridRow, party: &PartyColumns) {
    let of = |field| cells(row, &party.names, field);
    let lines: Vec<String> = of(Field::Name).flat_map(str::lines).map(str::to_owned).collect();
    let given: Vec<&str> = of(Field::GivenNames).chain(of(Field::FamilyName)).collect();
    // A longer text is more than a part of a name.
    let long = given.iter().filter(|part| part.split_whitespace().count() > NAME_PART_WORDS && **part != customer.name);
    customer.further_names = long.map(|part| (*part).to_owned()).collect();
    let person = (given.len() > 1).then(|| given.join(" "));
    // A corrected name has its old and its new spelling in one cell.
    let corrected =
        party.names.iter().filter(|column| column.of.field == Field::Name).filter_map(|it| {
            known(row.unstruck(it.at)).filter(|rest| row.cells.get(it.at).is_some_and(|all| all != rest))
        });
    let others = person.iter().chain(&lines).cloned().chain(corrected.map(str::to_owned));
    customer.aliases.extend(others.filter(|other| *other != customer.name).take(VALUES_MAX));

    // `First name 1, First name 2, Last name 1, Last name 2` can be two people, or one with four names.
    let numbered = party.names.iter().filter(|it| it.of.field == Field::FamilyName && it.suffix.is_some());
    let pairs = numbered.filter_map(|family| {
        let given = cells(row, party.names.iter().filter(|it| it.suffix == family.suffix), Field::GivenNames).next()?;
        Some(format!("{given} {}", known(row.cells.get(family.at)?)?))
    });
    let people: Vec<String> =
        person.filter(|_| of(Field::FamilyName).next().is_some()).into_iter().chain(pairs).collect();
    if lines.len() > 1 || !people.is_empty() {
        customer.parts = [lines, people].concat();
    }
}
