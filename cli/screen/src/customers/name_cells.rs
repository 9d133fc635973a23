//! Joins the cells of a party's name.

use comity_import::spreadsheet::{self, unless_placeholder};
use comity_import::{GridRow, is_formula_error};
use comity_names::Customer;

use super::layout::{NameColumn, PartyColumns};
use crate::customer_field::CustomerField as Field;
use crate::value_parsing::VALUES_MAX;

/// A given name or a surname has no more words.
pub(super) const NAME_PART_WORDS: usize = 2;

pub(super) fn name(row: &GridRow, party: &PartyColumns) -> String {
    let [whole, given, family] = [Field::Name, Field::GivenNames, Field::FamilyName].map(|field| {
        let known = cells(row, &party.names, field).filter_map(unless_placeholder);
        let mut cells: Vec<&str> = known.filter(|it| !is_formula_error(it)).collect();
        cells.dedup_by(|cell, before| cell == before && cell.contains(' '));
        Some(cells.join(" ")).filter(|name| !name.is_empty())
    });
    spreadsheet::whole_name(whole, given, family).unwrap_or_default()
}

/// Several columns or lines can be parts of one name, several names, or a name and an address.
pub(super) fn add_other_names(customer: &mut Customer, row: &GridRow, party: &PartyColumns) {
    let of = |field| cells(row, &party.names, field);
    let lines: Vec<String> = of(Field::Name).flat_map(str::lines).map(str::to_owned).collect();
    let given: Vec<&str> = of(Field::GivenNames).chain(of(Field::FamilyName)).collect();
    // A longer text is more than a part of a name.
    let long = given.iter().filter(|part| part.split_whitespace().count() > NAME_PART_WORDS && **part != customer.name);
    customer.further_names = long.map(|part| (*part).to_owned()).collect();
    let person = (given.len() > 1).then(|| given.join(" "));
    // A corrected name has its old and its new spelling in one cell.
    let corrected = party.names.iter().filter(|column| column.field == Field::Name).filter_map(|it| {
        unless_placeholder(row.unstruck(it.at)).filter(|rest| row.cells.get(it.at).is_some_and(|all| all != rest))
    });
    let others = person.iter().chain(&lines).cloned().chain(corrected.map(str::to_owned));
    customer.aliases.extend(others.filter(|other| *other != customer.name).take(VALUES_MAX));

    // `First name 1, First name 2, Last name 1, Last name 2` can be two people, or one with four names.
    let numbered = party.names.iter().filter(|it| it.field == Field::FamilyName && it.suffix.is_some());
    let pairs = numbered.filter_map(|family| {
        let given = cells(row, party.names.iter().filter(|it| it.suffix == family.suffix), Field::GivenNames).next()?;
        Some(format!("{given} {}", unless_placeholder(row.cells.get(family.at)?)?))
    });
    let mut people: Vec<String> =
        person.filter(|_| of(Field::FamilyName).next().is_some()).into_iter().chain(pairs).collect();
    // `Helga, Oskar` can be the given names of a couple.
    for (couple, family) in of(Field::GivenNames).filter(|cell| cell.contains(',')).zip(of(Field::FamilyName)) {
        people.extend(couple.split(',').take(VALUES_MAX).map(|given| format!("{} {family}", given.trim())));
    }
    if lines.len() > 1 || !people.is_empty() {
        customer.parts = [lines, people].concat();
    }
}

/// The values of a cell, without a `née` before them.
pub(super) fn surnames(cell: &str) -> impl Iterator<Item = String> {
    let values = cell.split([';', '/', '\n']).filter_map(|value| unless_placeholder(value.trim()));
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
    columns: impl IntoIterator<Item = &'a NameColumn>,
    field: Field,
) -> impl Iterator<Item = &'a str> {
    let columns = columns.into_iter().filter(move |column| column.field == field);
    columns.filter_map(|column| row.cells.get(column.at)).map(String::as_str).filter(|cell| !cell.is_empty())
}
