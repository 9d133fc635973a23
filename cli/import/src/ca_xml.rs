//! Canada's consolidated list of autonomous sanctions (SEMA, JVCFOA), XML: the layouts of 2020 and 2025, and that of
//! 2026 with bilingual names of elements.
//!
//! The records have no ids, so [`id`] makes them. The aliases of a subject are one text, which [`aliases`] splits.

mod aliases;
mod id;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Craft, Identifier, Name, NameKind, NameQuality, Programme, Subject, SubjectKind};
use comity_core::values::edtf::{DateRange, PartialDate};

use crate::dates;
use crate::element::Element;
use crate::error::ImportError;
use crate::script;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::xml::Document;

/// The id of the list in source records.
pub(crate) const LIST: &str = "ca-sema";

pub(crate) const SPEC: Spec = Spec {
    name: "ca-xml",
    title: "Canada's list of autonomous sanctions (SEMA and JVCFOA, XML)",
    list: LIST,
    member: Some("CA"),
    freezes_assets: false,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &[],
    looks_like: |start| crate::xml::has_root(start, "data-set"),
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut document = Document::open(source.open_only()?)?;
    while let Some(record) = document.next_element(&[])? {
        let (Some(regime), Some(item)) = (text(&record, "Country"), text(&record, "Item")) else {
            let problem = format!("`{}` without Country or Item: expected a record with both", record.name);
            sink.leave_out(record.line, None, problem);
            continue;
        };
        let mut unread = Vec::new();
        let designation = designation(source, &record, regime, item, &mut unread);
        unread.extend(record.unread());
        sink.put(document.file(), record.line, designation, unread)?;
    }
    // The file has no date.
    Ok(None)
}

/// A part of a record; since 2026 its name is followed by the French one, `Country-Pays`.
fn text<'a>(record: &'a Element, name: &str) -> Option<&'a str> {
    let is_named = |part: &&Element| part.name.split('-').next() == Some(name);
    record.all_children().find(is_named).and_then(Element::text)
}

fn designation(
    source: &Source<'_>,
    record: &Element,
    regime: &str,
    item: &str,
    unread: &mut Vec<(String, String)>,
) -> Designation {
    let first = |names: &[&str]| names.iter().find_map(|name| text(record, name));
    let entity = first(&["EntityOrShip", "Entity"]);
    let surname = text(record, "LastName");
    // `General Cargo | Cargo classique`
    let title = first(&["TitleOrShipType", "TitleOrShip", "Title"]);
    let title = title.and_then(|title| title.split(" | ").next()).map(str::to_owned);
    let imo_number = text(record, "ShipIMONumber");
    let schedule = text(record, "Schedule");
    let id = source.record(&id::of(regime, schedule, item, surname.or(entity).unwrap_or_default()));

    let kind = match (imo_number, surname.or(text(record, "GivenName"))) {
        (Some(_), _) => SubjectKind::Vessel,
        (None, Some(_)) => SubjectKind::Person,
        (None, None) => SubjectKind::Organization,
    };
    let mut subject = Subject::new(kind);
    subject.source_records.push(id.clone());
    let full = [text(record, "GivenName"), surname, entity].into_iter().flatten().collect::<Vec<_>>().join(" ");
    let full = full.split_whitespace().collect::<Vec<_>>().join(" ");
    let (primary, inside) = aliases::within(&full);
    subject.names.push(name(primary, NameKind::Primary));
    if let Some(inside) = inside {
        // `and` may join two names or be part of one. A person must decide.
        unread.push(("name".to_owned(), full.clone()));
        subject.names.extend(aliases::split(inside, kind == SubjectKind::Person));
    }
    if let Some(stated) = text(record, "Aliases") {
        let names = aliases::split(stated, kind == SubjectKind::Person);
        if !matches!(names.as_slice(), [only] if only.full == stated) {
            // The split into names is a guess, so keep the original text, too.
            unread.push(("Aliases".to_owned(), stated.to_owned()));
        }
        subject.names.extend(names);
    }
    if let Some(stated) = first(&["DateOfBirthOrShipBuildDate", "DateOfBirth"]) {
        match birth_dates(stated) {
            Some(dates) if kind == SubjectKind::Person => subject.birth_dates = dates,
            _ => unread.push(("DateOfBirthOrShipBuildDate".to_owned(), stated.to_owned())),
        }
    }
    match kind {
        SubjectKind::Vessel => subject.craft = Some(Craft { craft_type: title, ..Craft::default() }),
        _ => subject.positions.extend(title),
    }
    subject.identifiers.extend(imo_number.and_then(|value| {
        Some(Identifier { kind: "imo_number".parse().ok()?, value: value.to_owned(), country: None, scheme: None })
    }));
    subject.programmes.push(Programme { authority: "CA-GAC".to_owned(), code: regime.to_owned() });
    let stated = text(record, "DateOfListing");
    let listed_on = stated.and_then(|day| dates::in_any_order(day, dates::parse_saved_listing_date));
    unread.extend(stated.filter(|_| listed_on.is_none()).map(|day| ("DateOfListing".to_owned(), day.to_owned())));
    let place = [schedule.map(|schedule| format!("Schedule {schedule}")), Some(format!("item {item}"))];
    Designation {
        record: id,
        subject,
        listed_on,
        amended_on: None,
        delisted_on: None,
        legal_basis: vec![format!("{regime}: {}", place.into_iter().flatten().collect::<Vec<_>>().join(", "))],
        reasons: Vec::new(),
        imposes: if is_frozen(schedule) { "asset_freeze".parse().into_iter().collect() } else { Vec::new() },
    }
}

/// Whether a schedule freezes assets. This is true for the only schedule of a regulation, and for all parts of the first (the third is for
/// human-rights violations). Other schedules restrict debt or ships.
fn is_frozen(schedule: Option<&str>) -> bool {
    let schedule = schedule.unwrap_or_default();
    let number = schedule.split_once("Part").map_or(schedule, |(number, _)| number);
    matches!(number.trim_matches([' ', ',']), "" | "1")
}

fn name(full: &str, kind: NameKind) -> Name {
    Name { full: full.to_owned(), kind, quality: NameQuality::Strong, script: script::of(full), language: None }
}

/// Reads `1965-07-15 OR 1969-09-28`. `None` if any part is not a date.
fn birth_dates(text: &str) -> Option<Vec<DateRange>> {
    let date = |text: &str| {
        dates::parse(text).or_else(|| dates::in_any_order(text, dates::parse_saved_birth_date).map(DateRange::single))
    };
    // The word in `circa 1965 or 1966` is about both.
    let (text, is_circa) = dates::strip_circa(text);
    let marked = |date| if is_circa { dates::approximate(date) } else { date };
    text.to_lowercase().split(" or ").map(|text| date(text).map(marked)).collect()
}

#[cfg(test)]
mod tests;
