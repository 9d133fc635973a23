//! Switzerland's list of sanctioned subjects (SECO), XML in the form that came in December 2023.
//!
//! Programmes, places and other subjects are referred to by number, and the places are at the end. So the file is read twice. It also has
//! delisted subjects and earlier versions of records. These are not imported, because snapshots keep the history. A file with only
//! amendments is refused, because all other subjects would look delisted.

mod details;
mod names;
mod tables;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Subject, SubjectKind};
use comity_core::values::edtf::{DateRange, PartialDate};
use jiff::civil::Date;

use self::tables::Tables;
use crate::element::Element;
use crate::error::ImportError;
use crate::sink::{Sink, UnreadValues};
use crate::source::{Source, Spec};
use crate::tidy::push_within;
use crate::un_reference;
use crate::xml::Document;

pub(crate) const SPEC: Spec = Spec {
    name: "ch-xml",
    title: "Switzerland's list of sanctioned subjects (SECO, XML)",
    list: "ch-seco",
    member: Some("CH"),
    freezes_assets: false,
    is_proven_on_whole_lists: false,
    ended: None,
    columns: &[],
    looks_like: |start| crate::xml::has_root(start, "swiss-sanctions-list"),
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let tables = Tables::read(source)?;
    let mut document = Document::open(source.open_only()?)?;
    if document.root().attribute("list-type") == Some("amendment") {
        let problem = "the file holds amendments alone (list-type `amendment`): download the whole list".to_owned();
        return Err(document.malformed_at(document.root(), problem));
    }
    let Some(published) = document.root().attribute("date").and_then(|day| day.parse().ok()) else {
        return Err(document.malformed_at(document.root(), "no date: expected one such as 2024-01-17".to_owned()));
    };
    while let Some(record) = document.next_element(&[])? {
        if record.name != "target" {
            continue;
        }
        let Some(id) = record.attribute("ssid") else {
            sink.leave_out(record.line, None, "no ssid: expected a number".to_owned());
            continue;
        };
        let mut unread = Vec::new();
        let designation = designation(source, &tables, &record, id, published, &mut unread);
        unread.extend(record.unread());
        sink.put(document.file(), record.line, designation, unread)?;
    }
    Ok(Some(published))
}

fn designation(
    source: &Source<'_>,
    tables: &Tables,
    record: &Element,
    id: &str,
    published: PartialDate,
    unread: &mut UnreadValues,
) -> Designation {
    let named = |name| record.child(name);
    let (kind, body) = match (named("individual"), named("entity"), named("object")) {
        (Some(body), ..) => (SubjectKind::Person, Some(body)),
        (None, Some(body), _) => (SubjectKind::Organization, Some(body)),
        (None, None, body) => match body.and_then(|body| body.attribute("object-type")) {
            Some("aircraft") => (SubjectKind::Aircraft, body),
            Some("vessel") | None => (SubjectKind::Vessel, body),
            Some(other) => {
                unread.push(("object/@object-type".to_owned(), other.to_owned()));
                (SubjectKind::Organization, body)
            }
        },
    };
    let mut subject = Subject::new(kind);
    subject.source_records.push(source.record(id));
    for number in record.child_texts("foreign-identifier") {
        match un_reference::record(number) {
            Some(record) => subject.source_records.push(record),
            None => unread.push(("foreign-identifier".to_owned(), number.to_owned())),
        }
    }
    let mut legal_basis = Vec::new();
    let set = record.attribute("sanctions-set-id").into_iter().chain(record.child_texts("sanctions-set-id"));
    for set in set {
        match tables.set(set) {
            Some(set) => {
                push_within(&mut subject.programmes, || set.programme.clone());
                push_within(&mut legal_basis, || set.title.clone());
            }
            None => unread.push(("sanctions-set-id".to_owned(), set.to_owned())),
        }
    }
    let mut reasons = Vec::new();
    if let Some(body) = body {
        subject.gender = body.attribute("sex").map(str::to_owned);
        details::add(body, tables, &mut subject, unread);
        for justification in body.children("justification") {
            justification.skip_attributes(&["ssid", "lang"]);
            reasons.extend(justification.text().map(str::to_owned));
        }
    }
    let history = History::of(record, published, source.hints.today());
    unread.extend(history.ends_on.map(|day| ("modification".to_owned(), format!("de-listed with effect from {day}"))));
    Designation {
        record: source.record(id),
        subject,
        listed_on: history.listed_on,
        amended_on: history.amended_on,
        delisted_on: history.delisted_on,
        legal_basis,
        reasons,
        imposes: Vec::new(),
    }
}

/// When the authority listed, changed and delisted a subject.
#[derive(Default)]
struct History {
    listed_on: Option<PartialDate>,
    amended_on: Option<PartialDate>,
    delisted_on: Option<PartialDate>,
    /// The day of a delisting that is published and not yet in effect.
    ends_on: Option<PartialDate>,
}

impl History {
    /// The last change in effect decides whether the subject is on the list, because a delisted subject may be listed again.
    fn of(record: &Element, published: PartialDate, today: Date) -> Self {
        let is_later = |day: PartialDate| DateRange::single(day).span().0 > (today.year(), today.month(), today.day());
        let mut history = Self::default();
        let mut last: Option<(Option<PartialDate>, bool)> = None;
        let mut listed_later = None;
        let mut listings = Vec::new();
        let mut last_removal = None;
        for change in record.children("modification") {
            let dates = ["effective-date", "publication-date", "enactment-date"].map(|name| change.attribute(name));
            let day: Option<PartialDate> = dates.into_iter().flatten().find_map(|day| day.parse().ok());
            let kind = change.attribute("modification-type");
            change.skip();
            let is_in_effect = !day.is_some_and(is_later);
            match (kind, is_in_effect) {
                (Some("listed"), true) => listings.extend(day),
                (Some("listed"), false) => listed_later = earlier(listed_later, day),
                (Some("de-listed"), false) => history.ends_on = earlier(history.ends_on, day),
                _ => history.amended_on = history.amended_on.max(day),
            }
            if is_in_effect && kind == Some("de-listed") {
                last_removal = last_removal.max(day);
            }
            // The newest change comes first. This decides between changes of the same day.
            if is_in_effect && last.is_none_or(|(known, _)| day > known) {
                last = Some((day, kind == Some("de-listed")));
            }
        }
        // A relisting begins on its own day.
        let relisted = listings.iter().copied().filter(|day| Some(*day) >= last_removal).min();
        history.listed_on = relisted.or(listings.iter().copied().min());
        match last {
            None | Some((_, true)) if listed_later.is_some() => history.listed_on = listed_later,
            Some((day, true)) => history.delisted_on = day.or(Some(published)),
            _ => {}
        }
        history
    }
}

fn earlier(one: Option<PartialDate>, other: Option<PartialDate>) -> Option<PartialDate> {
    one.into_iter().chain(other).min()
}

#[cfg(test)]
mod tests;
