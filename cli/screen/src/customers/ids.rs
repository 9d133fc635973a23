//! Decides which of a table's numbers identify its rows, where a header alone does not say it.

use comity_import::Grid;
use comity_import::spreadsheet::{Column, header_key};

use super::looks::{is_other_header, may_be_name};
use super::parties::{self, PartyColumns};
use super::table::{has_some_names, read_columns};
use crate::customer_field::{CustomerField as Field, header_words};
use crate::party::{PartyField, Role, is_word_of_payments};

const SUPPLIERS: [&str; 2] = ["vendor", "supplier"];
const NUMBERS: [&str; 4] = ["no", "nr", "num", "number"];

/// Corrects the fields that the usual headers have given to columns. Those for which `is_mapped` is true come from a
/// map, and stay.
pub(super) fn correct(sample: &Grid, columns: &mut [Column<PartyField>], is_mapped: impl Fn(&str) -> bool) {
    let (parties, _) = parties::assign(read_columns(sample, columns));
    let of_payments: Vec<_> = columns.iter().filter(|column| is_of_party_to_payment(sample, column)).collect();
    let only_party = only_party(&parties);
    if !of_payments.is_empty() {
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
