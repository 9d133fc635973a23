//! A subject on a page, with its links and measures.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::list::ShownMeasure;
use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::entry_graph::{End, EndStatus, Relation, Tie};
use comity_core::subjects::subject::{Address, Link, NameKind, NameQuality, Slug, Subject};
use comity_core::values::edtf::DateRange;

use crate::page::{Page, Style, table};

pub fn whole_subject(page: &mut Page, text: &ConsolidatedText) {
    subject(page, &text.subject);
    let merged = text.merged_details().iter();
    page.fields("from a merger", merged.map(|merged| format!("{} ({})", merged.detail.spelling(), merged.entry)));
}

/// Shows every field of a subject.
pub fn subject(page: &mut Page, subject: &Subject) {
    page.heading(&format!("Subject: {}", subject.primary_name()));
    for (label, values) in subject_fields(subject) {
        page.fields(label, values);
    }
}

/// Two subjects, field by field, beside each other.
pub fn side_by_side(style: &Style, headings: [&str; 2], subjects: [&Subject; 2]) -> String {
    let [left, right] = subjects.map(subject_fields);
    let rows = left.into_iter().zip(right).filter(|((_, one), (_, other))| !one.is_empty() || !other.is_empty());
    let rows = rows.map(|((label, one), (_, other))| vec![label.to_owned(), one.join("\n"), other.join("\n")]);
    let [left, right] = headings;
    table(style, &["", left, right], rows.collect())
}

/// Every field of a subject: always the same ones, in the same order.
fn subject_fields(subject: &Subject) -> Vec<(&'static str, Vec<String>)> {
    let texts = |texts: &[String]| texts.to_vec();
    let optional = |text: Option<&String>| text.cloned().into_iter().collect::<Vec<_>>();
    let birth = match subject.kind {
        comity_core::subjects::subject::SubjectKind::Person => "born",
        _ => "founded",
    };
    let link = |link: &Link| {
        let record = link.record.as_ref().filter(|_| link.has_name()).map(|r| format!(" ({r})")).unwrap_or_default();
        let other = link.proposal().map_or_else(|| link.name.clone(), |id| format!("the subject of proposal {id}"));
        format!("{}: {other}{record}{}", link.relation.as_str().replace('_', " "), link.period().suffix())
    };
    let craft = subject.craft.as_ref();
    vec![
        ("kind", vec![subject.kind.as_str().replace('_', " ")]),
        ("names", subject.names.iter().map(name_line).collect()),
        (birth, subject.birth_dates.iter().map(DateRange::in_words).collect()),
        ("birth place", texts(&subject.birth_places)),
        ("nationality", subject.nationalities.iter().map(ToString::to_string).collect()),
        ("gender", optional(subject.gender.as_ref())),
        ("position", texts(&subject.positions)),
        ("identifier", identifier_lines(subject)),
        ("address", subject.addresses.iter().map(address_line).collect()),
        ("contact", subject.contacts.iter().map(|c| format!("{}: {}", c.kind, c.value)).collect()),
        ("programme", subject.programmes.iter().map(|p| format!("{} {}", p.authority, p.code)).collect()),
        ("link", subject.links.iter().map(link).collect()),
        ("call sign", optional(craft.and_then(|craft| craft.call_sign.as_ref()))),
        ("type", optional(craft.and_then(|craft| craft.craft_type.as_ref()))),
        ("tonnage", optional(craft.and_then(|craft| craft.tonnage.as_ref()))),
        ("gross tonnage", optional(craft.and_then(|craft| craft.gross_tonnage.as_ref()))),
        ("flag", optional(craft.and_then(|craft| craft.flag.as_ref()))),
        ("owner", optional(craft.and_then(|craft| craft.owner.as_ref()))),
        ("listed as", subject.source_records.iter().map(ToString::to_string).collect()),
        ("note", texts(&subject.notes)),
    ]
}

fn name_line(name: &comity_core::subjects::subject::Name) -> String {
    let mut details = Vec::new();
    match name.kind {
        NameKind::Primary => {}
        NameKind::Alias => details.push("alias".to_owned()),
        NameKind::Former => details.push("former".to_owned()),
        NameKind::Current => details.push("current".to_owned()),
    }
    if name.quality == NameQuality::Weak {
        details.push("weak".to_owned());
    }
    details.extend(name.script.as_ref().map(ToString::to_string));
    details.extend(name.language.as_ref().map(ToString::to_string));
    if details.is_empty() { name.full.clone() } else { format!("{} ({})", name.full, details.join(", ")) }
}

/// The kind, value and country of each identifier, with the values aligned.
fn identifier_lines(subject: &Subject) -> Vec<String> {
    let kind = |i: &comity_core::subjects::subject::Identifier| match &i.scheme {
        Some(scheme) => format!("{} {scheme}", i.kind.as_str().replace('_', " ")),
        None => i.kind.as_str().replace('_', " "),
    };
    let width = subject.identifiers.iter().map(|i| kind(i).chars().count()).max().unwrap_or(0).min(40);
    let lines = subject.identifiers.iter().map(|i| {
        let country = i.country.as_ref().map(|c| format!(" ({c})")).unwrap_or_default();
        format!("{:width$}  {}{country}", kind(i), i.value)
    });
    lines.collect()
}

fn address_line(address: &Address) -> String {
    let parts = [&address.street, &address.city, &address.region, &address.postal_code]
        .into_iter()
        .flatten()
        .map(String::as_str);
    let country = address.country.as_ref().map(ToString::to_string);
    let line = parts.chain(country.as_deref()).collect::<Vec<_>>().join(", ");
    match &address.remark {
        Some(remark) if line.is_empty() => remark.clone(),
        Some(remark) => format!("{line} ({remark})"),
        None => line,
    }
}

pub fn relation(relation: &Relation) -> String {
    let [english, ..] = relation.words();
    english.to_lowercase()
}

pub fn end(End { status, name, entry }: &End) -> String {
    match (entry, status) {
        (None, _) | (_, EndStatus::NameOnly) => format!("{name} (no entry is linked)"),
        (Some(id), EndStatus::Listed) => format!("{name} ({id})"),
        (Some(id), EndStatus::Delisted) => format!("{name} ({id}, no longer listed)"),
        (Some(id), EndStatus::Annulled) => format!("{id} (annulled)"),
    }
}

pub fn tie(tie: &Tie) -> String {
    format!("{}: {}{}", relation(&tie.relation), end(&tie.end), tie.period.suffix())
}

/// A measure in one line: its member, id, what it imposes and since when.
pub fn in_one_line(measure: &ShownMeasure) -> String {
    let imposes = imposes(measure, ", ").replace('_', " ");
    format!("{} {}: {imposes}; from {}, {}", measure.member, measure.id, measure.from.in_words(), measure.status)
}

pub fn imposes(measure: &ShownMeasure, separator: &str) -> String {
    measure.imposes.iter().map(Slug::as_str).collect::<Vec<_>>().join(separator)
}
