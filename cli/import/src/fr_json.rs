//! France's national register of asset freezes, JSON.
//!
//! A record has few fields of its own; the rest is a list of typed details, each with one or more values. This reader follows the
//! published layout. No complete list was available to test it.

mod aliases;
mod numbers;
mod pays;
mod references;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Address, Contact, Name, NameKind, NameQuality, Subject, SubjectKind};
use comity_core::values::edtf::{DateRange, PartialDate};

use crate::element::Element;
use crate::error::ImportError;
use crate::json::Records;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::text::record_number;
use crate::tidy::copy_shared_text;
use crate::{dates, script};

pub(crate) const SPEC: Spec = Spec {
    name: "fr-json",
    title: "France's register of asset freezes (JSON)",
    list: "fr-tresor",
    member: Some("FR"),
    freezes_assets: true,
    is_proven_on_whole_lists: false,
    ended: None,
    columns: &[],
    looks_like: |start| memchr::memmem::find(start.get(..START_BYTES).unwrap_or(start), b"\"Publications\"").is_some(),
    read,
};

/// The name of the document's only field is within this many bytes.
const START_BYTES: usize = 1024;

/// Records are in `{"Publications": {"PublicationDetail": [`.
const DEPTH: usize = 3;

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut records = Records::open(source.open_only()?, DEPTH);
    while let Some(record) = records.next_record()? {
        let Some(id) = record.child_text("IdRegistre") else {
            sink.leave_out(record.line, None, "no IdRegistre: expected the record's number".to_owned());
            continue;
        };
        let (designation, unread) = designation(source, &record, &record_number(id));
        sink.put(records.file(), record.line, designation, unread)?;
    }
    let frame = records.frame()?;
    let date = frame.child("Publications").and_then(|publications| publications.child_text("DatePublication"));
    Ok(date.and_then(|date| date.get(..10)?.parse().ok()))
}

fn designation(source: &Source<'_>, record: &Element, id: &str) -> (Designation, Vec<(String, String)>) {
    let mut unread = Vec::new();
    let kind = match record.child_text("Nature") {
        Some("Personne physique") => SubjectKind::Person,
        Some("Navire") => SubjectKind::Vessel,
        Some("Personne morale") | None => SubjectKind::Organization,
        Some(other) => {
            unread.push(("Nature".to_owned(), other.to_owned()));
            SubjectKind::Organization
        }
    };
    let mut designation = Designation::new(source.record(id), Subject::new(kind));
    let details = || record.children("RegistreDetail");
    let of_type = |name: &'static str| {
        details().filter(move |detail| detail.child_text("TypeChamp") == Some(name)).flat_map(|d| d.children("Valeur"))
    };
    if let Some(surname) = record.child_text("Nom") {
        let given = of_type("PRENOM").filter_map(|value| value.child_text("Prenom"));
        let given: Vec<&str> = given.take(Subject::MAX_ITEMS + 1).collect();
        let surname = copy_shared_text(surname);
        let full = |given: &str| format!("{given} {surname}");
        let names = if given.is_empty() { vec![surname.clone()] } else { given.into_iter().map(full).collect() };
        for (at, full) in names.iter().enumerate() {
            let kind = if at == 0 { NameKind::Primary } else { NameKind::Alias };
            add_name(&mut designation.subject, full, (kind, NameQuality::Strong));
        }
    }
    for detail in details() {
        let kind = detail.child_text("TypeChamp").unwrap_or("RegistreDetail");
        for value in detail.children("Valeur") {
            read_detail(&mut designation, kind, value);
            // Unread values are noted with their type, and with the name or number that they are about.
            let about =
                value_with_comment(kind, value).map_or_else(String::new, |own| format!("{}: ", copy_shared_text(own)));
            let said = value.unread().into_iter();
            unread.extend(said.map(|(place, text)| (format!("{kind}/{place}"), format!("{about}{text}"))));
            value.skip();
        }
    }
    unread.extend(record.unread());
    (designation, unread)
}

fn add_name(subject: &mut Subject, full: &str, (kind, quality): (NameKind, NameQuality)) {
    subject.names.push(Name { full: full.to_owned(), kind, quality, script: script::of(full), language: None });
}

/// The name or number in a detail, which the comment beside it is about.
fn value_with_comment<'a>(kind: &str, value: &'a Element) -> Option<&'a str> {
    value.child_text(match kind {
        "ALIAS" => "Alias",
        "PASSEPORT" => "NumeroPasseport",
        "AUTRE_IDENTITE" => "NumeroCarte",
        "NUMERO_OMI" => "NumeroOMI",
        _ => return None,
    })
}

fn read_detail(designation: &mut Designation, kind: &str, value: &Element) {
    // The comment stays unread, so that it also goes into the notes.
    let (own, comment) = (value_with_comment(kind, value), value.child("Commentaire").and_then(Element::peek));
    let subject = &mut designation.subject;
    let text = |name: &str| value.child_text(name).map(str::to_owned);
    match kind {
        // Read with the surname.
        "PRENOM" => {}
        "ALIAS" => {
            if let Some((name, kind, quality)) = own.map(|alias| aliases::read(alias, comment.unwrap_or_default())) {
                add_name(subject, name, (kind, quality));
            }
        }
        "SEXE" if subject.gender.is_none() => subject.gender = text("Sexe"),
        "TITRE" => subject.positions.extend(text("Titre")),
        "DATE_DE_NAISSANCE" => add_birth_date(subject, value, comment.unwrap_or_default()),
        "LIEU_DE_NAISSANCE" => {
            let parts: Vec<String> = ["Lieu", "Pays"].into_iter().filter_map(text).collect();
            subject.birth_places.extend((!parts.is_empty()).then(|| parts.join(", ")));
        }
        "NATIONALITE" => match value.child_text("Pays").map(|name| (name, pays::code(name))) {
            Some((_, Some(country))) => subject.nationalities.push(country),
            Some((name, None)) => subject.notes.push(format!("nationality: {name}")),
            None => {}
        },
        "ADRESSE_PP" | "ADRESSE_PM" => subject.addresses.extend(address(value)),
        "PASSEPORT" => own.into_iter().for_each(|number| numbers::add(subject, "passport", number, None)),
        "AUTRE_IDENTITE" => own.into_iter().for_each(|number| numbers::add_labelled(subject, number, comment, None)),
        "NUMERO_OMI" => own.into_iter().for_each(|number| numbers::add(subject, "imo_number", number, None)),
        "IDENTIFICATION" => numbers::identification(subject, value),
        "TELEPHONE" => contact(subject, "phone", text("Telephone")),
        "COURRIEL" => contact(subject, "email", text("Courriel")),
        "SITE_INTERNET" => contact(subject, "website", text("SiteInternet")),
        "REFERENCE_UE" => refer(subject, value.child("ReferenceUe")),
        "REFERENCE_ONU" => refer(subject, value.child("ReferenceOnu")),
        "FONDEMENT_JURIDIQUE" => designation.legal_basis.extend(text("FondementJuridiqueLabel")),
        "MOTIFS" => designation.reasons.extend(text("Motifs")),
        _ => {}
    }
}

/// Any part but the year may be missing, empty or 0. What is not a date of our calendar goes into the notes.
fn add_birth_date(subject: &mut Subject, value: &Element, comment: &str) {
    let parts = ["Jour", "Mois", "Annee"].map(|name| value.child_text(name).filter(|part| part.parse() != Ok(0)));
    let [day, month, year] = parts;
    let date = dates::of_parts(year, month, day, false).map(DateRange::single);
    if date.is_none() && parts.iter().any(Option::is_some) {
        subject.notes.push(format!("date of birth: {}", parts.map(|part| part.unwrap_or("?")).join("/")));
    }
    let date = date.or_else(|| dates::of_parts(year, None, None, false).map(DateRange::single));
    subject.birth_dates.extend(date.map(|date| dates::with_remark(date, comment)).or_else(|| dates::parse(comment)));
}

fn address(value: &Element) -> Option<Address> {
    let stated = value.child_text("Pays");
    let country = stated.and_then(pays::code);
    let remark = stated.filter(|_| country.is_none()).map(|name| format!("country: {name}"));
    let address =
        Address { street: value.child_text("Adresse").map(str::to_owned), country, remark, ..Address::default() };
    (address != Address::default()).then_some(address)
}

fn contact(subject: &mut Subject, kind: &str, value: Option<String>) {
    if let (Some(value), Ok(kind)) = (value, kind.parse()) {
        subject.contacts.push(Contact { kind, value });
    }
}

/// What is not a reference goes into the notes.
fn refer(subject: &mut Subject, field: Option<&Element>) {
    let Some((field, text)) = field.zip(field.and_then(Element::peek)) else { return };
    let (records, is_all) = references::read(text);
    subject.source_records.extend(records);
    if is_all {
        field.skip();
    }
}

#[cfg(test)]
mod tests;
