//! `Other Information`: plain remarks, and since 2022 labelled ones, `(UK Sanctions List Ref):SYR0306. (Gender):Male`.

use comity_core::subjects::subject::{Contact, Slug, SourceRecord, Subject};

use crate::element::non_blank;
use crate::source::record_of;
use crate::{labelled_number, numbered, uk_reference, un_reference};

/// Divides the remarks into fields of the subject, the authority's reasons, and notes.
pub(super) fn add(text: &str, subject: &mut Subject, reasons: &mut Vec<String>) {
    let (plain, labelled) = parts(text);
    // Before there were labels, the UN's number was in the text.
    subject.source_records.extend(un_reference::records_in(plain));
    subject.notes.extend(non_blank(plain).map(str::to_owned));
    for (label, text) in labelled {
        let sentence = text.trim_end_matches('.');
        let is_taken = match label {
            "UK Sanctions List Ref" => {
                let records = uk_records(text);
                let is_all = records.iter().map(|record| record.id.len()).sum::<usize>() == sentence.len();
                subject.source_records.extend(records);
                is_all
            }
            "UN Ref" => {
                let record = un_reference::record(text);
                let is_all = record.as_ref().is_some_and(|record| record.id == sentence);
                subject.source_records.extend(record);
                is_all
            }
            "UK Statement of Reasons" => {
                reasons.push(text.to_owned());
                true
            }
            "Gender" if subject.gender.is_none() => {
                subject.gender = Some(sentence.to_owned());
                true
            }
            "Phone number" => contacts(subject, "phone", text),
            "Email address" => contacts(subject, "email", text),
            "Website" => contacts(subject, "website", text),
            "Business Reg No" => identifiers(subject, "registration_number", text),
            "IMO number" => identifiers(subject, "imo_number", text),
            _ => false,
        };
        if !is_taken {
            subject.notes.push(format!("{label}: {text}"));
        }
    }
}

/// The text before the first label, and each label with its text.
fn parts(text: &str) -> (&str, Vec<(&str, &str)>) {
    const LABEL_MAX_BYTES: usize = 60;
    // `(2022): “…”` is a quotation, not a label.
    let is_label = |label: &str| label.len() <= LABEL_MAX_BYTES && label.starts_with(|c: char| c.is_ascii_uppercase());
    let labels: Vec<(usize, &str, usize)> = text
        .match_indices("):")
        .filter_map(|(end, _)| {
            let start = text.get(..end)?.rfind('(')?;
            let label = text.get(start + 1..end).filter(|label| is_label(label))?;
            Some((start, label, end + 2))
        })
        .collect();
    let ends = labels.iter().skip(1).map(|(start, ..)| *start).chain([text.len()]);
    let labelled =
        labels.iter().zip(ends).filter_map(|((_, label, from), to)| Some((*label, non_blank(text.get(*from..to)?)?)));
    let plain = labels.first().map_or(text, |(start, ..)| text.get(..*start).unwrap_or_default());
    (plain, labelled.collect())
}

/// `GHR0050 and BEL0045 Listed under both regimes`: three letters and four digits each.
fn uk_records(text: &str) -> Vec<SourceRecord> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric());
    words
        .filter(|word| uk_reference::is_id(word))
        .filter_map(|id| record_of(uk_reference::SANCTIONS_LIST, id))
        .collect()
}

fn contacts(subject: &mut Subject, kind: &str, text: &str) -> bool {
    let Ok(kind) = kind.parse::<Slug>() else { return false };
    let values = numbered::split(text).into_iter().map(|value| value.trim_end_matches('.').to_owned());
    subject.contacts.extend(values.map(|value| Contact { kind: kind.clone(), value }));
    true
}

fn identifiers(subject: &mut Subject, kind: &str, text: &str) -> bool {
    let Ok(kind) = kind.parse::<Slug>() else { return false };
    subject.identifiers.extend(labelled_number::identifiers(&kind, text));
    true
}
