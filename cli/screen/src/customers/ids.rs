//! Decides which of a table's numbers identify its rows, and whose kinds it has, where a header alone does not say it.

use comity_import::Grid;
use comity_import::spreadsheet::{Column, header_key};

use super::looks::{is_in, is_other_header, may_be_name};
use super::parties::{self, DataColumn, PartyColumns};
use super::table::{has_some_names, read_columns};
use crate::customer_field::{CustomerField as Field, header_words};
use crate::party::{PartyField, Role, is_word_of_payments};

const SUPPLIERS: [&str; 2] = ["vendor", "supplier"];
/// A table with an amount and a date has payments, whatever it calls their parties.
const AMOUNTS: &str = "amount amt debit credit betrag umsatz montant importe importo bedrag";
/// With one of these words in a header, a table may have payments, whatever else the header says.
const SUMS: &str = "amount amt betrag montant importe importo bedrag sum total value price paid summe wert";
/// With one of these words, a sum is what a customer has or owes.
const OF_STANDING: &str = "loan mortgage limit balance outstanding assets annual lifetime portfolio account income";
const DATES: &str = "date datum buchungstag buchungsdatum valuta wertstellung fecha";
/// The other words that the header of a payment's amount or date can have. `Loan Amount` and `Date opened` are a
/// customer's.
const OF_PAYMENT: &str = "payment transaction txn booking value posting execution invoice due paid transfer time of in \
    de valeur eur usd gbp chf";
const NUMBERS: [&str; 4] = ["no", "nr", "num", "number"];

/// Corrects the fields that the usual headers have given to columns. Those for which `is_mapped` is true come from a
/// map, and stay.
pub(super) fn correct(sample: &Grid, columns: &mut [Column<PartyField>], is_mapped: impl Fn(&str) -> bool) {
    let (parties, _) = parties::assign(read_columns(sample, columns));
    let of_payments: Vec<_> = columns.iter().filter(|column| is_of_party_to_payment(sample, column)).collect();
    let only_party = only_party(&parties);
    let has_column = |main_words| columns.iter().any(|column| is_header_of_payment(&column.header, main_words));
    let [has_amounts, has_dates] = [AMOUNTS, DATES].map(has_column);
    if !of_payments.is_empty() || (has_amounts && has_dates) {
        let only_party = only_party.filter(|party| {
            of_payments.iter().all(|column| column.field.is_some_and(|field| field.word == party.word))
        });
        // INVARIANT: the number of one party identifies no payment. One dismissal would cover all its later ones.
        for column in columns.iter_mut().filter(|column| !is_mapped(&column.header)) {
            if is_number_of_another_party(column, only_party) {
                column.field = column.field.map(|id| PartyField { field: Field::Reference, ..id });
            }
        }
    } else if let Some(party) = only_party {
        find_number_of_supplier(columns, party);
    }
    if has_amounts || has_dates || columns.iter().any(|column| may_be_sum_of_payment(&column.header)) {
        for column in columns.iter_mut().filter(|column| !is_mapped(&column.header) && is_number_of_party(column)) {
            column.field = column.field.map(|id| PartyField { field: Field::PartyNumber, ..id });
        }
    }
}

/// Takes `Vendor No` for the id, if the table has no other and its only party is that vendor.
fn find_number_of_supplier(columns: &mut [Column<PartyField>], party: PartyField) {
    if columns.iter().any(|column| column.field.is_some_and(|it| it.field == Field::Id)) {
        return;
    }
    let Some(name) = columns.iter().find(|column| column.field == Some(party)) else { return };
    let name_words = header_words(&name.header);
    let is_of_party = |supplier: &str| match party.role {
        Some(Role::Company) => true,
        Some(_) => party.word == supplier,
        None => !name_words.iter().any(|word| word == "customer" || word == "client"),
    };
    let is_its_number = |column: &&mut Column<PartyField>| {
        column.field.is_none() && supplier_of_number(&column.header).is_some_and(is_of_party)
    };
    if let Some(number) = columns.iter_mut().find(is_its_number) {
        // Giving the number a role keeps it from replacing a reference as the `id` of the answers.
        number.field = Some(PartyField { role: party.role.or(Some(Role::Holder)), field: Field::Id, ..party });
    }
}

fn may_be_sum_of_payment(header: &str) -> bool {
    let words = header_words(header);
    let has_one_of = |list| words.iter().any(|word| is_in(list, word));
    has_one_of(SUMS) && !has_one_of(OF_STANDING)
}

/// Whether a header has one of these words, and else only words that say that it is a payment's.
fn is_header_of_payment(header: &str, main_words: &str) -> bool {
    let words = header_words(header.split(['(', '[']).next().unwrap_or_default());
    words.iter().any(|word| is_in(main_words, word))
        && words.iter().all(|word| is_in(main_words, word) || is_in(OF_PAYMENT, word))
}

/// Takes their field from the kinds that may be those of a party without a name in the row, because another kind
/// excludes a subject.
pub(super) fn disown_kinds(sample: &Grid, columns: &mut [Column<PartyField>]) {
    let (parties, data) = parties::assign(read_columns(sample, columns));
    for DataColumn { column: kind, parties: owners } in data.iter().filter(|it| it.column.of.field == Field::Kind) {
        if owners.iter().filter_map(|owner| parties.get(*owner)).any(|owner| kind.may_be_anothers(owner)) {
            columns.iter_mut().filter(|column| column.at == kind.at).for_each(|column| column.field = None);
        }
    }
}

/// The field of the first name of a table's party, if it has no other.
fn only_party(parties: &[PartyColumns]) -> Option<PartyField> {
    let [party] = parties else { return None };
    party.names.first().map(|name| name.of)
}

/// Whether a column names a party to a payment. That includes headers such as `Payee/Payer`, because a hit in their
/// cells can be dismissed as well.
fn is_of_party_to_payment(sample: &Grid, column: &Column<PartyField>) -> bool {
    let Some(known) = column.field else {
        let mut cells = sample.rows.iter().filter_map(|row| row.cells.get(column.at));
        return header_words(&column.header).iter().any(|word| is_word_of_payments(word))
            && !is_other_header(&column.header)
            && cells.any(|cell| cell.contains(' ') && may_be_name(cell));
    };
    let has_names = known.field.is_name() && has_some_names(sample, column.at);
    is_word_of_payments(known.word) && (has_names || known.field == Field::Account)
}

/// Whether an id is a customer's number, or that of a party which is not the only one.
fn is_number_of_another_party(column: &Column<PartyField>, only_party: Option<PartyField>) -> bool {
    let is_of_only_party = |id: PartyField| {
        id.role.is_some() && only_party.is_some_and(|party| (party.role, party.word) == (id.role, id.word))
    };
    is_number_of_party(column) && !column.field.is_some_and(is_of_only_party)
}

/// Whether a column has ids, and its header says whose they are. A bare `ID` is the row's own.
fn is_number_of_party(column: &Column<PartyField>) -> bool {
    let is_bare = || matches!(header_key(&column.header).trim_end_matches(char::is_numeric), "id" | "uniqueid");
    column.field.is_some_and(|id| id.field == Field::Id && (id.role.is_some() || !is_bare()))
}

/// The word for the supplier, if a header is like `Vendor No`.
fn supplier_of_number(header: &str) -> Option<&'static str> {
    let key = header_key(header);
    SUPPLIERS.into_iter().find(|supplier| key.strip_prefix(supplier).is_some_and(|rest| NUMBERS.contains(&rest)))
}
