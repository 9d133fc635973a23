//! Decides which of a table's numbers identify its rows, and whose dates it has, where a header alone does not say it.

use comity_import::Grid;
use comity_import::spreadsheet::{Column, header_key};

use super::looks::{is_other_header, may_be_name};
use super::parties::{self, PartyColumns};
use super::table::{has_some_names, read_columns};
use crate::customer_field::{CustomerField as Field, header_words};
use crate::party::{PartyField, Role, is_word_of_payments};

const SUPPLIERS: [&str; 2] = ["vendor", "supplier"];
/// A table with one of these headers and one of [`DAYS`] has payments, whatever it calls their parties.
const AMOUNTS: &str = "amount paymentamount transactionamount betrag umsatz montant importe importo bedrag";
const DAYS: &str = "date paymentdate transactiondate bookingdate valuedate postingdate datum buchungstag buchungsdatum \
    valuta wertstellung datedevaleur fecha";
const NUMBERS: [&str; 4] = ["no", "nr", "num", "number"];

/// Corrects the fields that the usual headers have given to columns. Those for which `is_mapped` is true come from a
/// map, and stay.
pub(super) fn correct(sample: &Grid, columns: &mut [Column<PartyField>], is_mapped: impl Fn(&str) -> bool) {
    let (parties, _) = parties::assign(read_columns(sample, columns));
    let of_payments: Vec<_> = columns.iter().filter(|column| is_of_party_to_payment(sample, column)).collect();
    let only_party = only_party(&parties);
    if !of_payments.is_empty() || has_amounts_and_days(columns) {
        let only_party = only_party.filter(|party| {
            of_payments.iter().all(|column| column.field.is_some_and(|field| field.word == party.word))
        });
        // INVARIANT: the number of one party identifies no payment. One dismissal would cover all its later ones.
        for column in columns.iter_mut().filter(|column| !is_mapped(&column.header)) {
            if is_number_of_another_party(column, only_party) {
                column.field = column.field.map(|id| PartyField { field: Field::Reference, ..id });
            }
        }
        return;
    }
    let has_id = columns.iter().any(|column| column.field.is_some_and(|it| it.field == Field::Id));
    let Some(party) = only_party.filter(|_| !has_id) else { return };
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

fn has_amounts_and_days(columns: &[Column<PartyField>]) -> bool {
    let has_one_of = |keys: &str| {
        columns.iter().any(|column| {
            // `Amount (EUR)` has its currency after the word.
            let before_brackets = column.header.split(['(', '[']).next().unwrap_or_default();
            keys.split(' ').any(|key| key == header_key(before_brackets))
        })
    };
    has_one_of(AMOUNTS) && has_one_of(DAYS)
}

/// Takes their field from the dates of birth and kinds that may be those of a party without a column of names. An
/// export often has only the payer's number, beside the name of the payee.
///
/// INVARIANT: the payer's date of birth never clears the payee.
pub(super) fn disown(sample: &Grid, columns: &mut [Column<PartyField>], is_mapped: impl Fn(&str) -> bool) {
    if !columns.iter().filter_map(|column| column.field).any(|known| is_word_of_payments(known.word)) {
        return;
    }
    let mut names = read_columns(sample, columns);
    names.retain(|name| name.of.field.is_name() && name.of.role.unwrap_or_default() == Role::Holder);
    let is_of_nameless = |column: &Column<PartyField>| {
        holder_in(column, is_mapped(&column.header)).is_some_and(|word| names.iter().all(|name| name.of.word != word))
    };
    let has_nameless = columns.iter().any(is_of_nameless);
    for column in columns {
        let Some(known) = column.field.filter(|it| matches!(it.field, Field::BirthDate | Field::Kind)) else {
            continue;
        };
        let is_anybodys = known.role.is_none() && holder_in(column, false).is_none() && !is_mapped(&column.header);
        if is_of_nameless(column) || (is_anybodys && has_nameless) {
            column.field = None;
        }
    }
}

/// The word of the holder whom a column's header or its line in a map names. It is empty for the bank's own customer.
fn holder_in(column: &Column<PartyField>, is_mapped: bool) -> Option<&'static str> {
    let known = column.field.filter(|it| it.field != Field::Ignore)?;
    let key = header_key(&column.header);
    match known.role {
        Some(role) => (role == Role::Holder).then_some(known.word),
        None if is_mapped => None,
        None => ["customer", "client", "kunden"].iter().any(|word| key.starts_with(word)).then_some(""),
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
    let Some(id) = column.field.filter(|it| it.field == Field::Id) else { return false };
    match id.role {
        Some(_) => only_party.is_none_or(|party| (party.role, party.word) != (id.role, id.word)),
        None => !matches!(header_key(&column.header).trim_end_matches(char::is_numeric), "id" | "uniqueid"),
    }
}

/// The word for the supplier, if a header is like `Vendor No`.
fn supplier_of_number(header: &str) -> Option<&'static str> {
    let key = header_key(header);
    SUPPLIERS.into_iter().find(|supplier| key.strip_prefix(supplier).is_some_and(|rest| NUMBERS.contains(&rest)))
}
