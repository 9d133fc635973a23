//! Applies a row to the draft that an earlier import made of it.

use comity_core::official::gaps::{common_grounds, with_statement};
use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::{Address, Identifier, Name, NameKind};

use super::field::Field;
use super::row::IDENTIFIERS;

/// The draft with what its row says in these fields. It keeps what a spreadsheet cannot say, such as the quality of an alias, and what
/// `proposal complete` has added. Its marking stays.
pub fn apply_row(draft: &Proposal, row: &Proposal, fields: &[Field]) -> Proposal {
    let (mut proposal, new) = (draft.clone(), &row.subject);
    let is_primary = |name: &Name| name.kind == NameKind::Primary;
    for field in fields {
        let subject = &mut proposal.subject;
        match field {
            Field::Reference | Field::Ignore => {}
            Field::Kind => subject.kind = new.kind,
            Field::Name | Field::GivenNames | Field::FamilyName => {
                replace(&mut subject.names, &new.names, is_primary, |name| name.full.clone());
                if draft.title == draft.subject.primary_name() {
                    proposal.title.clone_from(&row.title);
                }
            }
            Field::Aliases => {
                replace(&mut subject.names, &new.names, |name| !is_primary(name), |name| name.full.clone())
            }
            Field::BirthDates => subject.birth_dates.clone_from(&new.birth_dates),
            Field::BirthPlaces => subject.birth_places.clone_from(&new.birth_places),
            Field::Nationalities => subject.nationalities.clone_from(&new.nationalities),
            Field::Gender => subject.gender.clone_from(&new.gender),
            Field::Positions => subject.positions.clone_from(&new.positions),
            Field::Passports | Field::NationalIds | Field::RegistrationNumbers | Field::ImoNumber => {
                let is_of_field = |it: &Identifier| IDENTIFIERS.contains(&(*field, it.kind.as_str()));
                replace(&mut subject.identifiers, &new.identifiers, is_of_field, |it| it.value.clone());
            }
            Field::Address | Field::City | Field::Country => {
                correct_addresses(&mut subject.addresses, &new.addresses, fields)
            }
            Field::StatementOfCase => {
                let (old, new) = (&draft.statement_of_case, &row.statement_of_case);
                if with_statement(old, "") != with_statement(new, "") {
                    let common = common_grounds(old);
                    proposal.statement_of_case =
                        if common.is_empty() { new.clone() } else { with_statement(new, &common) };
                }
            }
            Field::Involvement => proposal.involvement.clone_from(&row.involvement),
            Field::Measures => replace(&mut proposal.measures, &row.measures, |_| true, |it| it.kind.clone()),
            Field::Assessment => proposal.assessment.clone_from(&row.assessment),
            Field::Sources => replace(&mut proposal.sources, &row.sources, |_| true, |it| it.description.clone()),
        }
    }
    proposal
}

/// The parts of an address that have no column stay.
fn correct_addresses(addresses: &mut Vec<Address>, new: &[Address], fields: &[Field]) {
    let with_parts_of = |address: &Address, other: &Address| {
        let of = |field| if fields.contains(&field) { other } else { address };
        let (street, city) = (of(Field::Address).street.clone(), of(Field::City).city.clone());
        Address { street, city, country: of(Field::Country).country, ..address.clone() }
    };
    let none = Address::default();
    match (addresses.as_mut_slice(), new) {
        ([only], [] | [_]) => *only = with_parts_of(only, new.first().unwrap_or(&none)),
        _ => replace(addresses, new, |_| true, |address| with_parts_of(&none, address)),
    }
    addresses.retain(|address| *address != none);
}

/// Replaces the items that `is_meant` accepts. One whose key is still there stays as it is, and new ones take the place of a removed one.
fn replace<T: Clone, K: PartialEq>(
    items: &mut Vec<T>,
    new: &[T],
    is_meant: impl Fn(&T) -> bool,
    key: impl Fn(&T) -> K,
) {
    let keys = |items: &[T]| items.iter().filter(|item| is_meant(item)).map(&key).collect::<Vec<K>>();
    let (before, after) = (keys(items), keys(new));
    let stays = |item: &T| !is_meant(item) || after.contains(&key(item));
    let at = items.iter().take_while(|item| stays(item)).count();
    items.retain(stays);
    items.splice(at..at, new.iter().filter(|item| is_meant(item) && !before.contains(&key(item))).cloned());
}
