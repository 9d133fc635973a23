//! Groups the columns of names into the parties of a table.

use comity_import::spreadsheet::header_key;

use super::headers::HeaderColumn;
use super::layout::{NameColumn, PartyColumns};
use crate::customer_field::CustomerField as Field;
use crate::party::PartyField;

/// A column of names with its field.
type NameFieldColumn<'a> = (&'a HeaderColumn, PartyField);

/// Joins the columns that have the same role and number. The plain holder comes first.
pub(super) fn of_columns(columns: &[HeaderColumn]) -> Vec<PartyColumns> {
    let names = columns.iter().filter_map(|column| Some((column, column.field.filter(|it| it.field.is_name())?)));
    let mut groups: Vec<Vec<NameFieldColumn<'_>>> = Vec::new();
    for (column, field) in names {
        match groups.iter_mut().find(|group| group.iter().any(|(_, other)| other.party() == field.party())) {
            Some(group) => group.push((column, field)),
            None => groups.push(vec![(column, field)]),
        }
    }
    let mut parties: Vec<PartyColumns> = groups.into_iter().flat_map(people).filter_map(|it| party(&it)).collect();
    let (holder, plain, _) = PartyField::PLAIN_HOLDER;
    parties.sort_by_key(|party| (party.of.role.unwrap_or_default(), party.of.word) != (holder, plain));
    parties
}

fn party(names: &[NameFieldColumn<'_>]) -> Option<PartyColumns> {
    let name_column = |(column, of): &NameFieldColumn<'_>| {
        let suffix = column.header.split(|c: char| !c.is_ascii_digit()).find_map(|digits| digits.parse().ok());
        NameColumn { at: column.at, field: of.field, suffix }
    };
    let is_declared = names.iter().all(|(column, _)| column.is_declared());
    Some(PartyColumns { of: names.first()?.1, names: names.iter().map(name_column).collect(), is_declared })
}

/// Divides `First name, Last name, First name, Last name` into two people.
fn people(names: Vec<NameFieldColumn<'_>>) -> Vec<Vec<NameFieldColumn<'_>>> {
    let mut people: Vec<Vec<NameFieldColumn<'_>>> = Vec::new();
    for name in names {
        match people.last_mut().filter(|last| !begins_next_person(last, name)) {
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

fn begins_next_person(last: &[NameFieldColumn<'_>], (column, of): NameFieldColumn<'_>) -> bool {
    let fields = || last.iter().map(|(_, of)| of.field);
    let has_family = fields().any(|field| field == Field::FamilyName);
    let first_part = fields().find(|field| *field != Field::Name).filter(|_| has_family);
    let is_repeated = fields().take(1).chain(first_part).any(|first| first == of.field);
    is_whole(last) && is_repeated && !header_key(&column.header).contains("middle")
}

/// Whether these columns have given names and something more.
fn is_whole(person: &[NameFieldColumn<'_>]) -> bool {
    let given = person.iter().filter(|(_, of)| of.field == Field::GivenNames).count();
    0 < given && given < person.len()
}
