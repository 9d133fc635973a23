//! Reads one `Designation` element of the UK Sanctions List.

use std::path::Path;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{
    Address, Contact, Craft, Identifier, Link, Name, NameKind, NameQuality, Programme, Slug, Subject, SubjectKind,
};
use comity_core::values::edtf::DateRange;

use crate::element::Element;
use crate::error::ImportError;
use crate::label::Label;
use crate::sink::Sink;
use crate::source::{Source, record_of};
use crate::text::{record_number, word};
use crate::{countries, dates, labelled_number, languages, run_together, script, uk_reference, un_reference};

pub(super) fn add_designation(
    source: &Source<'_>,
    file: &Path,
    record: &Element,
    sink: &mut Sink<'_>,
) -> Result<(), ImportError> {
    let Some(id) = record.child_text("UniqueID") else {
        sink.leave_out(record.line, None, "no UniqueID: expected one such as SYR0027".to_owned());
        return Ok(());
    };
    let mut unread = Vec::new();
    let designation = designation(source, record, id, &mut unread);
    unread.extend(record.unread());
    sink.put(file, record.line, designation, unread)
}

fn designation(source: &Source<'_>, record: &Element, id: &str, unread: &mut Vec<(String, String)>) -> Designation {
    let stated = record.child_text("IndividualEntityShip").map(word);
    let mut subject = Subject::new(match stated.as_deref() {
        Some("individual") => SubjectKind::Person,
        Some("ship") => SubjectKind::Vessel,
        Some("entity") | None => SubjectKind::Organization,
        Some(other) => {
            unread.push(("IndividualEntityShip".to_owned(), other.to_owned()));
            SubjectKind::Organization
        }
    });
    subject.source_records.push(source.record(id));
    subject
        .source_records
        .extend(record.child_text("OFSIGroupID").and_then(|id| record_of(uk_reference::OFSI_LIST, &record_number(id))));
    if let Some(reference) = record.child_text("UNReferenceNumber") {
        match un_reference::record(reference) {
            Some(record) => subject.source_records.push(record),
            None => unread.push(("UNReferenceNumber".to_owned(), reference.to_owned())),
        }
    }
    names(record, &mut subject.names, unread);
    subject.positions = texts(record, &["Titles", "Title"]);
    let regime = record.child_text("RegimeName").map(str::to_owned);
    subject.programmes.extend(regime.clone().map(|code| Programme { authority: "GB-FCDO".to_owned(), code }));
    subject.addresses = below(record, &["Addresses", "Address"]).into_iter().map(address).collect();
    for (path, kind) in [
        (["PhoneNumbers", "PhoneNumber"], "phone"),
        (["EmailAddresses", "EmailAddress"], "email"),
        (["Websites", "Website"], "website"),
    ] {
        for text in texts(record, &path) {
            // Capitals after digits are ordinary in the address of a page.
            let parts = if kind == "phone" { run_together::split(&text) } else { vec![text.as_str()] };
            subject.contacts.extend(parts.into_iter().filter_map(|part| contact(kind, part)));
        }
    }
    below(record, &["IndividualDetails", "Individual"]).into_iter().for_each(|part| person(part, &mut subject, unread));
    below(record, &["EntityDetails", "Entity"]).into_iter().for_each(|part| organisation(part, &mut subject));
    below(record, &["ShipDetails", "Ship"]).into_iter().for_each(|part| ship(part, &mut subject));
    subject.notes.extend(record.child_text("OtherInformation").map(str::to_owned));
    subject.notes.extend(record.child_text("DesignationSource").map(|source| format!("designated by: {source}")));
    let day = |name| record.child_text(name).and_then(dates::day_first);
    Designation {
        record: source.record(id),
        subject,
        listed_on: day("DateDesignated"),
        amended_on: day("LastUpdated"),
        delisted_on: None,
        legal_basis: regime.into_iter().collect(),
        reasons: record.child_text("UKStatementofReasons").map(str::to_owned).into_iter().collect(),
        imposes: imposed_measures(record, unread),
    }
}

/// A label counts more than the field that the value is in: `Fax: +1 22`.
fn contact(field: &str, text: &str) -> Option<Contact> {
    const KINDS: &[(&str, &[&str])] = &[
        ("phone", &["tel", "telephone", "phone"]),
        ("fax", &["fax"]),
        ("email", &["email", "e mail"]),
        ("website", &["web", "website"]),
    ];
    let labelled = text.split_once(':').filter(|(label, _)| !label.contains(|c: char| c.is_ascii_digit()));
    let named = labelled.and_then(|(label, value)| Some((Label::new(label).first_of(KINDS)?, value)));
    let (kind, value) = named.unwrap_or((field, text));
    Some(Contact { kind: kind.parse().ok()?, value: value.to_owned() })
}

/// Reads the measures. A record has them twice: as `Asset freeze|Travel Ban`, and as one element for each possible measure,
/// `<TravelBan>true`.
fn imposed_measures(record: &Element, unread: &mut Vec<(String, String)>) -> Vec<Slug> {
    let named = record.child_text("SanctionsImposed").unwrap_or_default().split(['|', ',', ';', '\n']).map(str::trim);
    let mut imposed: Vec<String> = named.filter(|name| !name.is_empty()).map(str::to_owned).collect();
    for indicator in record.children("SanctionsImposedIndicators").flat_map(Element::all_children) {
        if indicator.text() == Some("true") {
            let name = indicator.name.chars();
            imposed.push(name.flat_map(|c| c.is_ascii_uppercase().then_some(' ').into_iter().chain([c])).collect());
        }
    }
    let mut slugs = Vec::new();
    for name in imposed {
        match name.trim().to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "_").parse() {
            Ok(slug) => slugs.push(slug),
            Err(_) => unread.push(("SanctionsImposed".to_owned(), name)),
        }
    }
    slugs
}

/// The elements at the end of a path.
fn below<'a>(element: &'a Element, path: &[&'a str]) -> Vec<&'a Element> {
    path.iter()
        .copied()
        .fold(vec![element], |found, name| found.into_iter().flat_map(|element| element.children(name)).collect())
}

fn texts(element: &Element, path: &[&str]) -> Vec<String> {
    below(element, path).into_iter().filter_map(Element::text).map(str::to_owned).collect()
}

fn names(record: &Element, names: &mut Vec<Name>, unread: &mut Vec<(String, String)>) {
    let mut has_primary = false;
    for name in below(record, &["Names", "Name"]) {
        // Organisations, too, sometimes have their name in several parts.
        let parts = ["Name1", "Name2", "Name3", "Name4", "Name5", "Name6"];
        let full = parts.into_iter().filter_map(|part| name.child_text(part)).collect::<Vec<_>>().join(" ");
        let kind = match name.child_text("NameType").map(str::to_lowercase).as_deref() {
            Some("primary name") if !has_primary => NameKind::Primary,
            Some("primary name" | "primary name variation" | "alias") | None => NameKind::Alias,
            Some(other) => {
                unread.push(("Names/Name/NameType".to_owned(), format!("{full}: {other}")));
                NameKind::Alias
            }
        };
        has_primary |= kind == NameKind::Primary;
        // Only the UN's aliases have a strength. The others count as strong.
        let is_weak =
            name.child_text("AliasStrength").is_some_and(|strength| strength.to_lowercase().starts_with("low"));
        let quality = if is_weak { NameQuality::Weak } else { NameQuality::Strong };
        names.push(Name { script: script::of(&full), full, kind, quality, language: None });
    }
    for name in below(record, &["NonLatinNames", "NonLatinName"]) {
        // The script is detected from the letters.
        name.children("NonLatinScriptType").for_each(Element::skip);
        let language = name.child_text("NonLatinScriptLanguage").and_then(languages::code);
        let Some(full) = name.child_text("NameNonLatinScript") else { continue };
        names.push(Name {
            full: full.to_owned(),
            kind: NameKind::Alias,
            quality: NameQuality::Strong,
            script: script::of(full),
            language,
        });
    }
}

/// The last line is the town or the province, and those before it are the street.
fn address(element: &Element) -> Address {
    let lines = ["AddressLine1", "AddressLine2", "AddressLine3", "AddressLine4", "AddressLine5"];
    let street = lines.into_iter().filter_map(|line| element.child_text(line)).collect::<Vec<_>>().join(", ");
    let (country, remark) = element.child_text("AddressCountry").map(countries::of_address).unwrap_or_default();
    Address {
        street: Some(street),
        city: element.child_text("AddressLine6").map(str::to_owned),
        region: None,
        postal_code: element.child_text("AddressPostalCode").map(str::to_owned),
        country,
        remark,
    }
}

fn person(element: &Element, subject: &mut Subject, unread: &mut Vec<(String, String)>) {
    for text in texts(element, &["DOBs", "DOB"]) {
        match dates::day_first(&text).map(DateRange::single).or_else(|| dates::parse(&text)) {
            Some(date) => subject.birth_dates.push(date),
            None => unread.push(("DOB".to_owned(), text)),
        }
    }
    for text in texts(element, &["Nationalities", "Nationality"]) {
        match countries::of_people(&text) {
            Some(code) => subject.nationalities.push(code),
            None => unread.push(("Nationality".to_owned(), text)),
        }
    }
    for gender in texts(element, &["Genders", "Gender"]) {
        match &subject.gender {
            None => subject.gender = Some(gender),
            Some(known) if *known == gender => {}
            Some(_) => unread.push(("Gender".to_owned(), gender)),
        }
    }
    subject.positions.extend(texts(element, &["Positions", "Position"]));
    for place in below(element, &["BirthDetails", "Location"]) {
        let parts = ["TownOfBirth", "CountryOfBirth"].into_iter().filter_map(|part| place.child_text(part));
        subject.birth_places.push(parts.collect::<Vec<_>>().join(", "));
    }
    for (path, kind, prefix) in [
        (["PassportDetails", "Passport"], "passport", "Passport"),
        (["NationalIdentifierDetails", "NationalIdentifier"], "national_id", "NationalIdentifier"),
    ] {
        for document in below(element, &path) {
            let number = document.child_text(&format!("{prefix}Number"));
            let more = document.child_text(&format!("{prefix}AdditionalInformation"));
            subject.notes.extend(more.map(|more| format!("{kind} {}: {more}", number.unwrap_or("without a number"))));
            match number.and_then(|number| several_documents(kind, number)) {
                Some(several) => subject.identifiers.extend(several),
                None => subject.identifiers.extend(number.and_then(|number| identifier(kind, number, more))),
            }
        }
    }
}

/// The documents in a field that has several, each of the kind that its label names.
fn several_documents(field: &str, text: &str) -> Option<Vec<Identifier>> {
    let mut found = labelled_number::identifiers(&field.parse().ok()?, text);
    let named = |document: &Identifier| document.scheme.as_deref().and_then(labelled_number::document_kind);
    let are_several = run_together::split(text).len() > 1 || found.iter().skip(1).any(|it| named(it).is_some());
    for document in &mut found {
        if let Some(kind) = named(document) {
            document.kind = kind;
        }
    }
    are_several.then_some(found)
}

fn identifier(kind: &str, value: &str, more: Option<&str>) -> Option<Identifier> {
    let country = more.and_then(countries::issuer);
    Some(Identifier { kind: kind.parse().ok()?, value: value.to_owned(), country, scheme: None })
}

fn organisation(element: &Element, subject: &mut Subject) {
    for number in texts(element, &["BusinessRegistrationNumbers", "BusinessRegistrationNumber"]) {
        let kind = "registration_number".parse();
        subject.identifiers.extend(kind.iter().flat_map(|kind| labelled_number::identifiers(kind, &number)));
    }
    for kind in texts(element, &["TypeOfEntities", "TypeOfEntity"]) {
        subject.notes.push(format!("type of entity: {kind}"));
    }
    link(subject, "parent_company", texts(element, &["ParentCompanies", "ParentCompany"]));
    link(subject, "subsidiary", texts(element, &["Subsidiaries", "Subsidiary"]));
}

fn ship(element: &Element, subject: &mut Subject) {
    for number in texts(element, &["IMONumbers", "IMONumber"]) {
        subject.identifiers.extend(identifier("imo_number", number.trim_start_matches("IMO").trim(), None));
    }
    let joined = |path: [&str; 2]| Some(texts(element, &path).join(", ")).filter(|text| !text.is_empty());
    subject.craft = Some(Craft {
        call_sign: None,
        craft_type: joined(["TypeOfShipDetails", "TypeOfShip"]),
        tonnage: joined(["TonnageOfShipDetails", "TonnageOfShip"]),
        gross_tonnage: None,
        flag: joined(["CurrentBelievedFlagOfShips", "CurrentBelievedFlagOfShip"]),
        owner: joined(["CurrentOwnerOperators", "CurrentOwnerOperator"]),
    });
}

fn link(subject: &mut Subject, relation: &str, names: Vec<String>) {
    let links = names.into_iter().filter_map(|name| Some(Link::new(relation.parse().ok()?, name, None)));
    subject.links.extend(links);
}
