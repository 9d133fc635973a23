//! `targets.simple.csv`: one row for each entry, with the columns of OpenSanctions' file of that name.

use std::collections::BTreeSet;
use std::io::{self, Write as _};

use comity_core::Timestamp;
use comity_core::subjects::subject::{CountryCode, NameKind};
use comity_core::text::csv::{escape_formula, row};

use crate::edition::Edition;
use crate::ftm::{day, second};
use crate::lines::with_spaces;
use crate::pieces::Out;
use crate::proven::{ListedEntryState, ProvenList};

const COLUMNS: [&str; 16] = [
    "id",
    "schema",
    "name",
    "aliases",
    "birth_date",
    "countries",
    "addresses",
    "identifiers",
    "sanctions",
    "phones",
    "emails",
    "dataset",
    "first_seen",
    "last_seen",
    "last_change",
    "program_ids",
];

pub(crate) fn write(proven: &ProvenList, out: &mut Out<'_>) -> io::Result<()> {
    let line = |[others @ .., programmes]: [String; COLUMNS.len()]| {
        let mut cells: Vec<&str> = others.iter().map(String::as_str).collect();
        if proven.edition() >= Edition::Fifth {
            cells.push(&programmes);
        }
        with_spaces(&row(cells.iter().copied(), ','), proven.edition()).into_owned()
    };
    writeln!(out, "{}", line(COLUMNS.map(str::to_owned)))?;
    let now = proven.list().list.list_time();
    let last_seen = second(now);
    let renew = |rows: &mut Vec<u8>| set_last_seen(rows, &last_seen);
    let add = |entry, rows: &mut Vec<u8>| match proven.now(entry) {
        Some(standing) => writeln!(rows, "{}", line(cells(proven, &standing, now))),
        None => Ok(()),
    };
    out.renewed_entries(&proven.entries(), add, (out.earlier_list_time() != Some(now)).then_some(&renew))
}

/// Puts another time of the same length into the column `last_seen`.
fn set_last_seen(rows: &mut [u8], now: &str) {
    let last_seen = COLUMNS.iter().position(|column| *column == "last_seen").unwrap_or_default();
    let (mut column, mut is_quoted, mut bytes) = (0, false, rows.iter_mut());
    while let Some(byte) = bytes.next() {
        match *byte {
            b'"' if column == last_seen && !is_quoted => {
                now.bytes().zip(&mut bytes).for_each(|(digit, byte)| *byte = digit);
                is_quoted = true;
            }
            // Quotes within a cell are doubled.
            b'"' => is_quoted = !is_quoted,
            b',' if !is_quoted => column += 1,
            b'\n' if !is_quoted => column = 0,
            _ => {}
        }
    }
}

fn cells(proven: &ProvenList, standing: &ListedEntryState<'_>, now: Timestamp) -> [String; COLUMNS.len()] {
    let subject = &standing.part.subject;
    let names = subject.names.iter().filter(|name| name.kind != NameKind::Primary).map(|name| name.full.clone());
    let dates = subject.birth_dates.iter().flat_map(|date| std::iter::once(date.from).chain(date.to));
    let places = subject.addresses.iter().filter_map(|address| address.country);
    let countries: BTreeSet<CountryCode> = subject.nationalities.iter().copied().chain(places).collect();
    let contacts = |kind| subject.contacts.iter().filter(move |c| c.kind.as_str() == kind).map(|c| c.value.clone());
    let agreed = format!("{} - {}", proven.name(), day(standing.listed));
    let measures = standing.measures.iter().map(|(member, measure, ended)| {
        let until = ended.or(measure.until).map(|until| format!(" to {until}")).unwrap_or_default();
        format!("{member} - {} - {}{until}", measure.programme, measure.from)
    });
    let identifiers = subject.identifiers.iter().map(|identifier| match standing.edition.marks_as_forged(identifier) {
        true => format!("{} (forged)", identifier.value),
        false => identifier.value.clone(),
    });
    // First the programmes of the subject's official lists, then those of the measures in force.
    let listed = subject.programmes.iter().map(|programme| format!("{}-{}", programme.authority, programme.code));
    let imposed = standing.in_force(now).map(|(member, measure, _)| format!("{member}-{}", measure.programme));
    [
        standing.id.to_string(),
        comity_core::official::ftm::schema_of(subject.kind).to_owned(),
        escape_formula(subject.primary_name()),
        joined(names),
        joined(dates.map(|date| date.to_string().trim_end_matches('~').to_owned())),
        joined(countries.iter().map(|country| country.as_str().to_ascii_lowercase())),
        joined(subject.addresses.iter().map(|address| address.one_line())),
        joined(identifiers),
        joined(std::iter::once(agreed).chain(measures)),
        phones(contacts("phone").collect()),
        joined(contacts("email")),
        escape_formula(proven.name()),
        second(standing.listed),
        second(now),
        second(standing.changed),
        joined(listed.chain(imposed)),
    ]
}

/// Joins several values for one cell with semicolons. A value that would be read as several is quoted, as in CSV.
fn joined(values: impl Iterator<Item = String>) -> String {
    joined_as(values, escape_formula)
}

fn joined_as(values: impl Iterator<Item = String>, written: fn(&str) -> String) -> String {
    let mut known = BTreeSet::new();
    let mut cell = String::new();
    for value in values {
        let value = written(&value);
        if !known.insert(value.clone()) {
            continue;
        }
        if !cell.is_empty() {
            cell.push(';');
        }
        if value.contains([';', '"']) {
            cell.push_str(&format!("\"{}\"", value.replace('"', "\"\"")));
        } else {
            cell.push_str(&value);
        }
    }
    cell
}

/// Telephone numbers get no apostrophe, because they are harmless as formulas. If one value is not a telephone number, all are guarded,
/// because a spreadsheet reads the cell as a whole.
fn phones(values: Vec<String>) -> String {
    let is_number =
        |text: &String| !text.starts_with('-') && text.chars().all(|c| c.is_ascii_digit() || "+ ()-./".contains(c));
    let written = if values.iter().all(is_number) { str::to_owned } else { escape_formula };
    joined_as(values.into_iter(), written)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_seen_column_is_updated() {
        let rows = |time| {
            let cells = COLUMNS.iter().map(|column| if *column == "last_seen" { time } else { "\",\"2026\"\n" });
            format!("{}\n", row(cells, ',')).repeat(2).into_bytes()
        };
        let mut renewed = rows("2026");
        set_last_seen(&mut renewed, "2027");
        assert_eq!(renewed, rows("2027"));
    }
}
