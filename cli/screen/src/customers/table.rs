//! Reads the parties in a row. A value that cannot be read is left out and reported: the name is screened without it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::subjects::subject::{CountryCode, SubjectKind};
use comity_import::spreadsheet::{self, header_key, unless_placeholder};
use comity_import::{Grid, GridRow, is_formula_error};
use comity_names::Customer;

use super::layout::{ColumnMeaning, Layout, LayoutColumn, PartyColumns};
use super::looks::may_be_name;
use super::name_cells::{add_other_names, name, surnames};
use crate::cell::RowCell;
use crate::customer_field::CustomerField as Field;
use crate::party::{Role, ScreenedParty};
use crate::value_parsing::{self, VALUES_MAX};

/// How the rows below one header are read.
#[derive(Debug, Default)]
pub(super) struct Table {
    pub(super) sample: Grid,
    pub(super) layout: Layout,
}

/// What has been read of one row.
pub(super) struct RowReading<'a> {
    table: &'a Table,
    row: &'a GridRow,
    /// The declared id.
    pub(super) id: Option<String>,
    /// A number that stands before any declared id, and identifies nobody.
    pub(super) reference: Option<String>,
    /// Those with a name or a number, and at least one if the table has names. Then come its texts.
    pub(super) parties: Vec<ScreenedParty>,
    /// For each of the parties that are no text, its position in the layout.
    present: Vec<usize>,
    /// The fields with a value that was left out, in the order in which they were met.
    pub(super) unread: Vec<Field>,
    pub(super) first_unread: BTreeMap<Field, String>,
    /// The columns of which the id and the parties have all that the row says.
    covered: BTreeSet<usize>,
}

impl Table {
    /// Whether enough of the first rows have a name. A few rows can all be wrong by chance. Each is then reported.
    pub(super) fn has_names(&self) -> bool {
        let parties = &self.layout.parties;
        if parties.is_empty() {
            return self.layout.with_field(Field::Text).next().is_some();
        }
        let has_unread_name = |row: &GridRow| row.unread().any(|(at, _)| self.layout.names().any(|name| name == at));
        let has_name = |row: &&GridRow| has_unread_name(row) || parties.iter().any(|it| may_be_name(&name(row, it)));
        let count = self.sample.rows.len();
        parties.iter().flat_map(|party| &party.names).any(|column| column.field != Field::GivenNames)
            && (count <= 2 || self.sample.rows.iter().filter(has_name).count() * 10 >= count)
    }
}

impl<'a> RowReading<'a> {
    /// Reads only the id, as for a row that is no customer.
    pub(super) fn new(table: &'a Table, row: &'a GridRow) -> Self {
        let layout = &table.layout;
        let is_declared = |at: usize| layout.content(at).is_declared();
        let filled = || layout.ids.iter().filter_map(|at| Some((*at, row.cells.get(*at).filter(|it| !it.is_empty())?)));
        let id = filled().find(|(at, _)| is_declared(*at));
        let reference = filled().next().filter(|(at, _)| !is_declared(*at));
        Self {
            table,
            row,
            id: id.and_then(|(_, cell)| unless_placeholder(cell)).map(str::to_owned),
            reference: reference.and_then(|(_, cell)| unless_placeholder(cell)).map(str::to_owned),
            parties: Vec::new(),
            present: Vec::new(),
            unread: Vec::new(),
            first_unread: BTreeMap::new(),
            covered: id.into_iter().map(|(at, _)| at).collect(),
        }
    }

    pub(super) fn with_parties(mut self) -> Self {
        let layout = &self.table.layout;
        let all = (0..).zip(&layout.parties).map(|(at, party)| (at, party, name(self.row, party)));
        let mut present: Vec<_> = all.clone().filter(|(at, _, name)| self.is_present(*at, name)).collect();
        if present.is_empty() {
            present.extend(all.take(1));
        }
        self.present = present.iter().map(|(at, ..)| *at).collect();
        for (at, columns, name) in present {
            let party = self.party(at, columns, name);
            self.parties.push(party);
        }
        for (at, _) in layout.with_field(Field::Text) {
            if let Some(text) = self.row.cells.get(at).filter(|text| !text.is_empty()) {
                self.parties.push(ScreenedParty::text(text.clone()));
                self.covered.insert(at);
            }
        }
        self
    }

    /// The position among the row's parties of the one that has got a column's values.
    pub(super) fn party_of(&self, column: &LayoutColumn) -> Option<usize> {
        self.present.iter().position(|party| self.is_given_to(column, *party))
    }

    /// The filled cells that a dismissal must cover beside the id and the parties.
    pub(super) fn further_cells(&self) -> Vec<RowCell> {
        let layout = &self.table.layout;
        // The numbers of payments can begin again in each file, so only its amount and its date tell one from another.
        let is_payment = layout.parties.iter().any(|party| party.of.is_of_payment());
        let may_change = |at: usize| !is_payment && layout.content(at).field() == Some(Field::Varies);
        let is_further = |at: usize| !self.covered.contains(&at) && !may_change(at);
        let filled = self.row.cells.iter().enumerate().filter(|(at, text)| !text.is_empty() && is_further(*at));
        filled.map(|(at, text)| RowCell { column: layout.column_name(at), text: text.clone() }).collect()
    }

    fn is_present(&self, party: usize, name: &str) -> bool {
        // Under `Owner`, people also write `100%` and `Self`.
        let is_named = match party {
            0 => !name.is_empty(),
            _ => name.contains(char::is_alphabetic) && !["same", "self"].contains(&name.to_lowercase().as_str()),
        };
        let numbers = self.table.layout.with_field(Field::Identifier);
        let mut own = numbers.filter(|(_, column)| !column.is_bare && column.owners == [party]);
        is_named || own.any(|(at, _)| self.row.cells.get(at).is_some_and(|cell| unless_placeholder(cell).is_some()))
    }

    fn party(&mut self, at: usize, columns: &PartyColumns, name: String) -> ScreenedParty {
        self.covered.extend(columns.names.iter().map(|name| name.at));
        let role = columns.of.role.unwrap_or_default();
        let (kind, guessed_kind) = self.kinds(at, columns);
        let sample = &self.table.sample;
        let mut customer = Customer { name, kind, ..Customer::default() };
        customer.aliases = self.values(at, Field::Aliases, |_, text| Some(text.to_owned()));
        customer.birth_dates = self
            .values(at, Field::BirthDate, |column, text| value_parsing::dates_in(sample, column.day_order, text))
            .concat();
        // An unknown kind can be that of a joint account or a sole trader.
        let may_be_anothers = self.unread.contains(&Field::Kind)
            || self.columns_of(at, Field::BirthDate).any(|(_, column)| !column.content.is_declared());
        customer.shares_dates = !customer.birth_dates.is_empty() && may_be_anothers;
        customer.countries = self.values(at, Field::Country, |_, text| CountryCode::of_text(text));
        customer.identifiers = self.values(at, Field::Identifier, |_, text| value_parsing::identifier(text));
        add_other_names(&mut customer, self.row, columns);
        if role == Role::Holder {
            let former = self.table.layout.columns.iter().filter(|(_, column)| column.suggested.former_surnames);
            let former = former.filter_map(|(at, _)| self.row.cells.get(*at));
            customer.further_names.extend(former.flat_map(|cell| surnames(cell)).take(VALUES_MAX));
        }
        ScreenedParty { role, customer, accounts: self.accounts(at), guessed_kind }
    }

    /// The kind that is declared for a party, or else the one that its columns suggest.
    fn kinds(&mut self, party: usize, columns: &PartyColumns) -> (Option<SubjectKind>, Option<SubjectKind>) {
        let read = |text: &str| spreadsheet::subject_kind(text).ok();
        let (guessed, declared): (Vec<_>, Vec<_>) =
            self.columns_of(party, Field::Kind).partition(|(_, column)| !column.content.is_declared());
        let suggested = guessed.iter().find_map(|(at, _)| read(self.row.cells.get(*at)?));
        let kinds = if declared.is_empty() { Vec::new() } else { self.values(party, Field::Kind, |_, it| read(it)) };
        let stated = kinds.first().copied().filter(|first| kinds.iter().all(|kind| kind == first));
        match columns.of.role {
            // Beside a company, `person` is the kind of its contact.
            Some(Role::Company) if columns.is_declared => {
                (stated.or(Some(SubjectKind::Organization)).filter(|kind| *kind != SubjectKind::Person), None)
            }
            Some(Role::Company) => (None, Some(SubjectKind::Organization)),
            _ => (stated, suggested),
        }
    }

    /// The values of a party's cells of one field. Semicolons and line breaks separate those in a cell.
    fn values<T>(&mut self, party: usize, field: Field, read: impl Fn(&LayoutColumn, &str) -> Option<T>) -> Vec<T> {
        let mut values = Vec::new();
        for (at, column) in Vec::from_iter(self.columns_of(party, field)) {
            let mut is_whole = true;
            for text in
                self.row.cells.get(at).into_iter().flat_map(|it| it.split([';', '\n'])).filter_map(unless_placeholder)
            {
                match read(column, text).filter(|_| values.len() < VALUES_MAX && !is_formula_error(text)) {
                    Some(value) => values.push(value),
                    None => {
                        is_whole = false;
                        self.unread.extend((!self.unread.contains(&field)).then_some(field));
                        self.first_unread.entry(field).or_insert_with(|| text.to_owned());
                    }
                }
            }
            self.covered.extend(is_whole.then_some(at));
        }
        values
    }

    fn columns_of(&self, party: usize, field: Field) -> impl Iterator<Item = (usize, &'a LayoutColumn)> {
        self.table.layout.with_field(field).filter(move |(_, column)| self.is_given_to(column, party))
    }

    /// A name or a number is searched even if its party is not named. It then counts as the first party's.
    fn is_given_to(&self, column: &LayoutColumn, party: usize) -> bool {
        let goes_to_first = match column.content.field() {
            Some(Field::Aliases | Field::Identifier) => true,
            Some(Field::Country) => column.is_bare,
            _ => false,
        };
        let has_no_owner = || !column.owners.iter().any(|owner| self.present.contains(owner));
        column.owners.contains(&party) || (goes_to_first && self.present.first() == Some(&party) && has_no_owner())
    }

    /// The declared accounts of a party.
    ///
    /// INVARIANT: only an IBAN that is surely the party's stands alone. Two banks can give out any other number, so it
    /// comes with every cell of the row that could name its bank.
    fn accounts(&self, party: usize) -> Vec<String> {
        let layout = &self.table.layout;
        let may_name_bank = |at: &usize| match layout.columns.get(at) {
            Some(LayoutColumn { content: ColumnMeaning::Declared(field), owners, .. }) => {
                !matches!(field, Field::Id | Field::Varies) && !owners.contains(&party)
            }
            _ => true,
        };
        let other_cells = || {
            let cells = self.row.cells.iter().enumerate();
            cells.filter(|(at, _)| may_name_bank(at)).filter_map(|(_, cell)| unless_placeholder(cell))
        };
        let account = |(at, column): (usize, &LayoutColumn)| {
            let number = value_parsing::account(self.row.cells.get(at)?)?;
            if value_parsing::has_form_of_iban(&number) && !column.is_owner_unsure {
                return Some(number);
            }
            Some(other_cells().fold(number, |all, cell| format!("{all}@{}", header_key(cell))))
        };
        let declared = self.columns_of(party, Field::Account).filter(|(_, column)| column.content.is_declared());
        declared.filter_map(account).collect()
    }
}
