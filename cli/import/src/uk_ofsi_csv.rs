//! The United Kingdom's consolidated list of financial sanctions targets (OFSI ConList), CSV: the layouts of 2018 and
//! of 2022. It was closed on 28 January 2026; the UK Sanctions List replaces it.
//!
//! There is a row for each name and each date of birth of a subject. These rows are not consecutive, and share a group
//! id. Several values in one cell are numbered. The layout of 2022 has columns for names in other scripts and for the
//! numbers of documents, and writes the rest as labelled remarks.

mod cells;
mod documents;
mod remarks;

use std::collections::HashSet;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{
    Address, Name, NameKind, NameQuality, Programme, SourceRecord, Subject, SubjectKind,
};
use comity_core::values::edtf::{DateRange, PartialDate};

use self::cells::{places, values};
use crate::dates::DayOrder;
use crate::element::Element;
use crate::error::ImportError;
use crate::layout::{Columns, Layout, has_columns};
use crate::sink::{Sink, UnreadValues};
use crate::source::{Source, Spec};
use crate::table::{Groups, Table};
use crate::text::{record_number, word};
use crate::tidy::push_once;
use crate::{countries, dates, languages, script, uk_reference};
use comity_core::subjects::subject::is_rounded;

pub(crate) const SPEC: Spec = Spec {
    name: "uk-ofsi-csv",
    title: "the United Kingdom's list of financial sanctions targets (OFSI ConList, CSV)",
    list: uk_reference::OFSI_LIST,
    member: Some("GB"),
    freezes_assets: true,
    is_proven_on_whole_lists: true,
    ended: Some(
        "this list was closed on 28 January 2026, and no newer one will come: the UK Sanctions List goes on (comity import uk-xml FILE)",
    ),
    columns: COLUMNS.needed,
    looks_like: |start| has_columns(start, COLUMNS.needed),
    read,
};

const COLUMNS: Columns = Columns {
    needed: &["Name 6", "Group Type", "Regime"],
    known: &[
        "Name 1",
        "Name 2",
        "Name 3",
        "Name 4",
        "Name 5",
        "Title",
        "Name Non-Latin Script",
        "Non-Latin Script Type",
        "Non-Latin Script Language",
        "DOB",
        "Town of Birth",
        "Country of Birth",
        "Nationality",
        "Passport Number",
        "Passport Details",
        "National Identification Number",
        "National Identification Details",
        "NI Number",
        "Position",
        "Address 1",
        "Address 2",
        "Address 3",
        "Address 4",
        "Address 5",
        "Address 6",
        "Post/Zip Code",
        "Country",
        "Other Information",
        "Alias Type",
        "Alias Quality",
        "Listed On",
        "UK Sanctions List Date Designated",
        "Last Updated",
        "Group ID",
    ],
    dates: &["DOB", "Listed On", "Last Updated"],
    births: &["DOB"],
    order: Some(DayOrder::DayFirst),
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let layout = Layout::of(source.open_first_pass()?, &COLUMNS, source.hints)?;
    let mut table = Table::open(source.open_only()?, &layout)?;
    let published = table.above().iter().flatten().find_map(|cell| layout.day_above(cell));
    let mut groups = Groups::default();
    while let Some(row) = table.next_row(sink)? {
        let Some(id) = row.child_text("Group ID").map(|id| record_number(id).into_owned()) else {
            sink.leave_out(row.line, None, "no Group ID: expected a number in the last column".to_owned());
            continue;
        };
        if is_rounded(&id) {
            sink.leave_out(
                row.line,
                Some(&id),
                "the Group ID was rounded by a spreadsheet: its digits are lost".to_owned(),
            );
            continue;
        }
        let line = row.line;
        groups.push(&id, row).map_err(|problem| ImportError::Malformed {
            file: table.file().to_owned(),
            line,
            record: Some(id.clone()),
            problem,
        })?;
    }
    for (id, rows) in groups.into_groups() {
        let line = rows.first().map_or(0, |row| row.line);
        let (designation, unread) = designation(source.record(&id), &rows);
        sink.put(table.file(), line, designation, unread)?;
    }
    Ok(published)
}

fn designation(record: SourceRecord, rows: &[Element]) -> (Designation, UnreadValues) {
    let mut unread = UnreadValues::new();
    let mut subject = Subject::new(kind(rows, &mut unread));
    subject.source_records.push(record.clone());
    names(rows, &mut subject.names, &mut unread);
    for row in rows {
        subject
            .positions
            .extend(["Title", "Position"].into_iter().flat_map(|column| values(row, column)).map(str::to_owned));
        subject.birth_dates.extend(birth_date(row, &mut unread));
        subject.birth_places.extend(birth_places(row));
        for people in values(row, "Nationality") {
            match countries::of_people(people) {
                Some(code) => subject.nationalities.push(code),
                None => unread.push(("Nationality".to_owned(), people.to_owned())),
            }
        }
        documents::add(row, &mut subject);
        subject.addresses.push(address(row));
        let designated = row.child_text("UK Sanctions List Date Designated");
        subject.notes.extend(designated.map(|day| format!("designated on the UK Sanctions List: {day}")));
        let regime = row.child_text("Regime").map(str::to_owned);
        subject.programmes.extend(regime.map(|code| Programme { authority: "GB-OFSI".to_owned(), code }));
    }
    let mut reasons = Vec::new();
    // Each row of a subject repeats its remarks.
    let mut seen: HashSet<&str> = HashSet::new();
    for text in rows.iter().filter_map(|row| row.child_text("Other Information")) {
        if seen.insert(text) {
            remarks::add(text, &mut subject, &mut reasons);
        }
    }
    let mut days = |column| days(rows, column, &mut unread);
    // A subject under two regimes has two dates. Use the earliest listing and the latest change.
    let (listed_on, amended_on) = (days("Listed On").into_iter().min(), days("Last Updated").into_iter().max());
    for row in rows {
        row.unread().into_iter().for_each(|item| push_once(&mut unread, item));
    }
    let designation = Designation {
        record,
        subject,
        listed_on,
        amended_on,
        delisted_on: None,
        legal_basis: Vec::new(),
        reasons,
        imposes: Vec::new(),
    };
    (designation, unread)
}

fn kind(rows: &[Element], unread: &mut UnreadValues) -> SubjectKind {
    let mut stated = rows.iter().filter_map(|row| row.child_text("Group Type"));
    let first = stated.next();
    let said = first.map(word).unwrap_or_default();
    stated.for_each(drop);
    match said.as_str() {
        "individual" => return SubjectKind::Person,
        "ship" => return SubjectKind::Vessel,
        "entity" => {}
        _ => unread.extend(first.map(|other| ("Group Type".to_owned(), other.to_owned()))),
    }
    SubjectKind::Organization
}

/// Several primary names are spellings of one name. Only the first stays primary.
fn names(rows: &[Element], names: &mut Vec<Name>, unread: &mut UnreadValues) {
    for row in rows {
        // Name 6 is the surname, or the whole name of an organisation, and the others come before it.
        let parts = ["Name 1", "Name 2", "Name 3", "Name 4", "Name 5", "Name 6"];
        let full = parts.into_iter().filter_map(|column| row.child_text(column)).collect::<Vec<_>>().join(" ");
        let has_primary = names.iter().any(|name| name.kind == NameKind::Primary);
        let stated = row.child_text("Alias Type");
        let kind = match stated.map(word).as_deref() {
            Some("prime alias" | "primary name") if !has_primary => NameKind::Primary,
            Some("fka") => NameKind::Former,
            Some("prime alias" | "primary name" | "primary name variation" | "aka") | None => NameKind::Alias,
            Some(_) => {
                unread.extend(stated.map(|other| ("Alias Type".to_owned(), other.to_owned())));
                NameKind::Alias
            }
        };
        let is_weak = row.child_text("Alias Quality").is_some_and(|quality| quality.to_lowercase().starts_with("low"));
        let quality = if is_weak { NameQuality::Weak } else { NameQuality::Strong };
        names.push(Name { script: script::of(&full), full, kind, quality, language: None });
        if let Some(original) = row.child_text("Name Non-Latin Script") {
            let language = row.child_text("Non-Latin Script Language").and_then(languages::code);
            // The script is detected from the letters.
            row.children("Non-Latin Script Type").for_each(Element::skip);
            names.push(Name {
                full: original.to_owned(),
                kind: NameKind::Alias,
                quality: NameQuality::Strong,
                script: script::of(original),
                language,
            });
        }
    }
}

fn birth_date(row: &Element, unread: &mut UnreadValues) -> Option<DateRange> {
    let text = row.child_text("DOB")?;
    let date = dates::day_first(text).map(DateRange::single).or_else(|| dates::parse(text));
    if date.is_none() {
        unread.push(("DOB".to_owned(), text.to_owned()));
    }
    date
}

/// Towns and countries have matching numbers. A country without a number applies to all towns.
fn birth_places(row: &Element) -> Vec<String> {
    let (towns, countries) = (places(row, "Town of Birth"), places(row, "Country of Birth"));
    let only = countries.first().filter(|_| countries.len() == 1);
    let most = towns.len().max(countries.len());
    let place = |at| {
        let country = only.filter(|_| at < towns.len().max(1)).or_else(|| countries.get(at));
        [towns.get(at), country].into_iter().flatten().flatten().copied().collect::<Vec<_>>().join(", ")
    };
    (0..most).map(place).collect()
}

/// The last line is the town or the province, and those before it are the street.
fn address(row: &Element) -> Address {
    let lines = ["Address 1", "Address 2", "Address 3", "Address 4", "Address 5"];
    let street = lines.into_iter().filter_map(|column| row.child_text(column)).collect::<Vec<_>>().join(", ");
    let (country, remark) = row.child_text("Country").map(countries::of_address).unwrap_or_default();
    Address {
        street: Some(street),
        city: row.child_text("Address 6").map(str::to_owned),
        region: None,
        postal_code: row.child_text("Post/Zip Code").map(str::to_owned),
        country,
        remark,
    }
}

fn days(rows: &[Element], column: &str, unread: &mut UnreadValues) -> Vec<PartialDate> {
    let mut days = Vec::new();
    for text in rows.iter().filter_map(|row| row.child_text(column)) {
        match dates::day_first(text) {
            Some(day) => days.push(day),
            None => unread.push((column.to_owned(), text.to_owned())),
        }
    }
    days
}

#[cfg(test)]
mod tests;
