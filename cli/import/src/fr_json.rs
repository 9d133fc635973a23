//! France's national register of asset freezes, JSON.
//!
//! A record has few fields of its own; the rest is a list of typed details, each with one or more values. This reader follows the
//! published layout. No complete list was available to test it.

mod pays;

use comity_core::designation::Designation;
use comity_core::edtf::{DateRange, PartialDate};
use comity_core::subject::{
    Address, Contact, FALSE_SCHEME, Identifier, Name, NameKind, NameQuality, SourceRecord, Subject, SubjectKind,
};

use crate::element::Element;
use crate::error::ImportError;
use crate::json::Records;
use crate::script;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::text::record_number;
use crate::tidy::{calls_false, shared};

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
        let surname = shared(surname);
        let full = |given: &str| format!("{given} {surname}");
        let names = if given.is_empty() { vec![surname.clone()] } else { given.into_iter().map(full).collect() };
        for (at, full) in names.iter().enumerate() {
            add_name(&mut designation.subject, full, if at == 0 { NameKind::Primary } else { NameKind::Alias });
        }
    }
    for detail in details() {
        let kind = detail.child_text("TypeChamp").unwrap_or("RegistreDetail");
        for value in detail.children("Valeur") {
            // Unread values are noted with their type, which explains them.
            read_detail(&mut designation, kind, value);
            unread.extend(value.unread().into_iter().map(|(place, text)| (format!("{kind}/{place}"), text)));
            value.skip();
        }
    }
    unread.extend(record.unread());
    (designation, unread)
}

fn add_name(subject: &mut Subject, full: &str, kind: NameKind) {
    // The register does not give the quality of an alias.
    let name =
        Name { full: full.to_owned(), kind, quality: NameQuality::Strong, script: script::of(full), language: None };
    subject.names.push(name);
}

fn read_detail(designation: &mut Designation, kind: &str, value: &Element) {
    let subject = &mut designation.subject;
    let text = |name: &str| value.child_text(name).map(str::to_owned);
    match kind {
        // Read with the surname.
        "PRENOM" => {}
        "ALIAS" => text("Alias").iter().for_each(|alias| add_name(subject, alias, NameKind::Alias)),
        "SEXE" if subject.gender.is_none() => subject.gender = text("Sexe"),
        "TITRE" => subject.positions.extend(text("Titre")),
        "DATE_DE_NAISSANCE" => subject.birth_dates.extend(birth_date(value)),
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
        "PASSEPORT" => identifier(subject, "passport", text("NumeroPasseport"), false_mark(value)),
        "AUTRE_IDENTITE" => identifier(subject, "other_id", text("NumeroCarte"), false_mark(value)),
        "NUMERO_OMI" => identifier(subject, "imo_number", text("NumeroOMI"), None),
        "IDENTIFICATION" => identification(subject, value),
        "TELEPHONE" => contact(subject, "phone", text("Telephone")),
        "COURRIEL" => contact(subject, "email", text("Courriel")),
        "SITE_INTERNET" => contact(subject, "website", text("SiteInternet")),
        "REFERENCE_UE" => refer(subject, "eu-fsf", text("ReferenceUe")),
        "REFERENCE_ONU" => refer(subject, "un-sc", text("ReferenceOnu")),
        "FONDEMENT_JURIDIQUE" => designation.legal_basis.extend(text("FondementJuridiqueLabel")),
        "MOTIFS" => designation.reasons.extend(text("Motifs")),
        _ => {}
    }
}

/// The scheme for a document whose comment calls it false. The comment itself goes into the notes.
fn false_mark(paper: &Element) -> Option<String> {
    paper.child("Commentaire")?.peek().filter(|comment| calls_false(comment)).map(|_| FALSE_SCHEME.to_owned())
}

/// Any part but the year may be missing, empty or 0.
fn birth_date(value: &Element) -> Option<DateRange> {
    let part = |name: &str| value.child(name).and_then(|part| part.text()?.parse::<i16>().ok()).filter(|n| *n != 0);
    let small = |name: &str| part(name).and_then(|n| i8::try_from(n).ok());
    PartialDate::new(part("Annee")?, small("Mois"), small("Jour"), false).ok().map(DateRange::single)
}

fn address(value: &Element) -> Option<Address> {
    let stated = value.child_text("Pays");
    let country = stated.and_then(pays::code);
    let remark = stated.filter(|_| country.is_none()).map(|name| format!("country: {name}"));
    let address =
        Address { street: value.child_text("Adresse").map(str::to_owned), country, remark, ..Address::default() };
    (address != Address::default()).then_some(address)
}

/// The value can be anything, and a comment describes it. Only a value with digits is an identifier.
fn identification(subject: &mut Subject, value: &Element) {
    let (comment, content) = (value.child_text("Commentaire"), value.child_text("Identification"));
    let label = comment.unwrap_or_default().to_lowercase();
    let kind = match &label {
        label if label.contains("fiscal") => "tax_id",
        label if label.contains("enregistrement") || label.contains("immatriculation") => "registration_number",
        _ => "other_id",
    };
    let is_number = |text: &&str| text.bytes().filter(u8::is_ascii_digit).count() >= 3 && text.chars().count() <= 40;
    match content.filter(is_number) {
        Some(number) => identifier(subject, kind, Some(number.to_owned()), comment.map(str::to_owned)),
        None => {
            let said: Vec<&str> = comment.into_iter().chain(content).collect();
            subject.notes.extend((!said.is_empty()).then(|| said.join(": ")));
        }
    }
}

fn identifier(subject: &mut Subject, kind: &str, value: Option<String>, scheme: Option<String>) {
    if let (Some(value), Ok(kind)) = (value, kind.parse()) {
        subject.identifiers.push(Identifier { kind, value, country: None, scheme });
    }
}

fn contact(subject: &mut Subject, kind: &str, value: Option<String>) {
    if let (Some(value), Ok(kind)) = (value, kind.parse()) {
        subject.contacts.push(Contact { kind, value });
    }
}

fn refer(subject: &mut Subject, list: &str, id: Option<String>) {
    if let (Some(id), Ok(list)) = (id, list.parse()) {
        subject.source_records.push(SourceRecord { list, id });
    }
}

#[cfg(test)]
mod tests;
