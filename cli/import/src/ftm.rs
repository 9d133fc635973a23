//! FollowTheMoney entities, one JSON object a line, as OpenSanctions and this project publish them.
//!
//! The details of a subject are separate entities, anywhere in the file. So the file is read twice: first for the references, then subject
//! by subject. Only the references are kept in memory.

mod index;
mod referents;

use comity_core::official::designation::Designation;
use comity_core::official::ftm::{self, Entity, EntityDescription, Sanction};
use comity_core::subjects::subject::{Programme, Slug, Subject};
use comity_core::values::edtf::{DateRange, PartialDate};
use jiff::civil::Date;

use self::index::Index;
use crate::error::ImportError;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::tidy::{calls_false, push_once};
use crate::{script, un_reference};

pub(crate) const SPEC: Spec = Spec {
    name: "ftm",
    title: "FollowTheMoney entities (JSON lines)",
    list: "ftm",
    member: None,
    freezes_assets: false,
    is_proven_on_whole_lists: false,
    ended: None,
    columns: &[],
    looks_like: |start| {
        start.trim_ascii_start().starts_with(b"{")
            && [b"\"schema\"".as_slice(), b"\"properties\""].iter().all(|f| memchr::memmem::find(start, f).is_some())
    },
    read,
};

/// The schemata of things that are sanctioned by themselves, and are no subjects. Any other target without a subject,
/// such as a passport, may have lost its holder.
const OTHER_KINDS: [&str; 7] =
    ["CryptoWallet", "Security", "BankAccount", "RealEstate", "Address", "UserAccount", "Position"];

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let input = source.open_only()?;
    let file = input.path().to_owned();
    let mut index = Index::of(input, sink)?;
    for (line, id, schema) in index.unattached_targets()? {
        let problem =
            format!("`{schema}` of nobody in the file: expected a person, an organisation, a ship or an aircraft");
        sink.leave_out(line, Some(&id), problem);
        if let Some(kind) = OTHER_KINDS.into_iter().find(|kind| *kind == schema) {
            sink.count_other_kind(kind);
        }
    }
    let mut published = None;
    for at in index.sanctioned(sink) {
        let (line, entity) = index.entity(at)?;
        let (around, left_out) = index.around(&entity)?;
        let around: Vec<&Entity> = around.iter().collect();
        let described = match ftm::read(&entity, &around) {
            Ok(described) => described,
            Err(error) => {
                sink.leave_out(line, Some(&entity.id), error.to_string());
                continue;
            }
        };
        let changed = entity.last_change.as_deref().and_then(|day| day.get(..10)?.parse().ok());
        published = published.max(changed);
        let today = source.hints.today();
        let is_target = entity.target || !index.marks_targets;
        if is_target && has_only_other_topics(&entity) && described.sanctions.iter().any(|it| is_in_force(it, today)) {
            sink.not_sanctioned();
            continue;
        }
        let has_none_left = !described.sanctions.is_empty()
            && described.sanctions.iter().all(|it| is_inactive(it, today) || past_end(it, today).is_some());
        let (mut designation, mut unread) = designation(source, &entity.id, described, changed);
        add_references(source, &entity, &around, &mut designation.subject);
        designation.subject.notes.extend(around.iter().copied().flat_map(false_papers));
        let has_no_kind = entity.schema == "LegalEntity";
        designation.subject.notes.extend(has_no_kind.then(|| Designation::KIND_NOT_SAID.to_owned()));
        if (has_none_left || !is_target) && designation.delisted_on.is_none() {
            designation.delisted_on = changed.or_else(|| today.to_string().parse().ok());
            unread.push(("target".to_owned(), "not any more; the file does not say since when".to_owned()));
        }
        if left_out > 0 {
            unread.push(("entities".to_owned(), format!("{left_out} more have to do with it")));
        }
        sink.put(&file, line, designation, unread)?;
    }
    Ok(published)
}

fn designation(
    source: &Source<'_>,
    id: &str,
    described: EntityDescription,
    amended_on: Option<PartialDate>,
) -> (Designation, Vec<(String, String)>) {
    let EntityDescription { mut subject, sanctions, incidents, mut unread } = described;
    let record = source.record(id);
    subject.source_records.retain(|known| *known != record);
    for name in &mut subject.names {
        name.script = name.script.take().or_else(|| script::of(&name.full));
    }
    // An entity such as a state holding company can have more links than a subject may have.
    let links = subject.links.split_off(subject.links.len().min(Subject::MAX_ITEMS));
    unread.extend(links.into_iter().take(1).map(|first| ("links".to_owned(), format!("{} and others", first.name))));
    unread.extend(incidents.into_iter().map(|incident| {
        let told = [Some(incident.date.to_string()), Some(incident.place), incident.agent, incident.finding];
        ("Event".to_owned(), told.into_iter().flatten().collect::<Vec<_>>().join(", "))
    }));
    let mut designation = Designation::new(record, subject);
    designation.listed_on = sanctions.iter().filter_map(|sanction| sanction.listed_on.or(sanction.from)).min();
    designation.amended_on = amended_on;
    designation.delisted_on = end_date(&sanctions, source.hints.today());
    for sanction in sanctions {
        unread.extend(authority_note(&sanction).map(|told| ("Sanction".to_owned(), told)));
        if sanction.authority.is_none() && sanction.country.is_none() {
            for code in sanction.programmes {
                push_once(&mut designation.subject.programmes, Programme { authority: source.list.to_string(), code });
            }
        }
        for text in sanction.imposes {
            match slug(&text) {
                Some(imposed) => designation.imposes.push(imposed),
                None => unread.push(("Sanction.provisions".to_owned(), text)),
            }
        }
        designation.legal_basis.extend(sanction.legal_basis);
        designation.reasons.extend(sanction.reasons);
    }
    (designation, unread)
}

/// Adds the UN's records that the sanctions of a subject name, and the ids that it may have had in this list. When OpenSanctions merges
/// entities, the result gets a new id, and the earlier ones become its referents.
fn add_references(source: &Source<'_>, entity: &Entity, around: &[&Entity], subject: &mut Subject) {
    let is_own = |other: &&&Entity| other.schema == "Sanction" && other.values("entity").contains(&entity.id);
    let of_un = around.iter().filter(is_own).flat_map(|sanction| sanction.values("unscId"));
    let is_id = |id: &&String| !id.contains(':') && !id.trim().is_empty() && id.len() <= Subject::TEXT_MAX_CHARS;
    let former = entity.referents.iter().filter(is_id).map(|id| source.record(id));
    for record in of_un.filter_map(|id| un_reference::record(id)).chain(former) {
        if subject.source_records.len() < Subject::MAX_ITEMS {
            push_once(&mut subject.source_records, record);
        }
    }
}

/// Notes with the number of a document whose remarks call it false. The document is marked later, by these notes.
fn false_papers(paper: &Entity) -> Vec<String> {
    if !matches!(&*paper.schema, "Passport" | "Identification") {
        return Vec::new();
    }
    let mut remarks = ["notes", "summary", "description", "type"].into_iter().flat_map(|field| paper.values(field));
    let Some(remark) = remarks.find(|remark| calls_false(remark)) else { return Vec::new() };
    let numbers = ["number", "passportNumber"].into_iter().flat_map(|field| paper.values(field));
    numbers.map(|number| format!("{number}: {remark}")).collect()
}

/// Whether the topics say that a subject is in the file for another reason. OpenSanctions also writes a `Sanction` for a debarment and a
/// counter-sanction. Export controls count, as they do in the United States' own list.
fn has_only_other_topics(entity: &Entity) -> bool {
    let topics = entity.values("topics");
    !topics.is_empty() && !topics.iter().any(|topic| matches!(topic.as_str(), "sanction" | "export.control"))
}

/// OpenSanctions gives the topic `sanction` only while this is true, so its absence says nothing about earlier and later sanctions.
fn is_in_force(sanction: &Sanction, today: Date) -> bool {
    !begins_later(sanction, today) && !is_inactive(sanction, today) && past_end(sanction, today).is_none()
}

fn begins_later(sanction: &Sanction, today: Date) -> bool {
    sanction.from.is_some_and(|from| DateRange::single(from).span().0 > (today.year(), today.month(), today.day()))
}

/// The day on which the last sanction ended, if all have ended.
fn end_date(sanctions: &[Sanction], today: Date) -> Option<PartialDate> {
    let ends: Option<Vec<PartialDate>> = sanctions.iter().map(|sanction| past_end(sanction, today)).collect();
    ends?.into_iter().max()
}

fn past_end(sanction: &Sanction, today: Date) -> Option<PartialDate> {
    sanction.until.filter(|end| DateRange::single(*end).span().1 < (today.year(), today.month(), today.day()))
}

/// `status` is free text. Only words that leave no doubt end a sanction. OpenSanctions also calls one inactive that has not begun.
fn is_inactive(sanction: &Sanction, today: Date) -> bool {
    if begins_later(sanction, today) {
        return false;
    }
    let over = ["inactive", "ended", "expired", "revoked", "lifted", "delisted"];
    sanction.status.as_ref().is_some_and(|status| over.iter().any(|word| status.trim().eq_ignore_ascii_case(word)))
}

/// A note with the authority, date and number of a sanction. A designation has no fields for these, because it belongs to one authority's
/// list.
fn authority_note(sanction: &Sanction) -> Option<String> {
    let authority = sanction.authority.clone().or_else(|| sanction.country.map(|country| country.to_string()));
    let from = sanction.from.or(sanction.listed_on).map(|day| format!("from {day}"));
    let until = sanction.until.map(|day| format!("until {day}"));
    let parts = [authority, from, until, sanction.status.clone()].into_iter().flatten();
    let told = parts.chain(sanction.references.iter().cloned()).collect::<Vec<_>>().join(", ");
    (!told.is_empty()).then_some(told)
}

/// `Asset freeze` as `asset_freeze`.
fn slug(text: &str) -> Option<Slug> {
    text.trim().to_lowercase().replace([' ', '-'], "_").parse().ok()
}

#[cfg(test)]
mod tests;
