//! The details of a subject: names, births, nationalities, addresses, documents and remarks.

use comity_core::subjects::subject::{Address, Contact, Identifier, Link, SourceRecord, Subject, SubjectKind};
use comity_core::values::edtf::DateRange;

use super::names;
use super::tables::{Place, Tables};
use crate::element::Element;
use crate::sink::UnreadValues;
use crate::tidy::push_within;
use crate::{countries, dates};

/// Adds the body of a record to the subject.
pub(super) fn add(body: &Element, tables: &Tables, subject: &mut Subject, unread: &mut UnreadValues) {
    body.skip_attributes(&["ssid"]);
    for identity in body.children("identity") {
        identity.skip_attributes(&["ssid"]);
        let is_main = identity.attribute("main") != Some("false");
        identity.children("name").for_each(|name| names::add(name, is_main, subject));
        identity.children("day-month-year").for_each(|date| add_birth(date, subject, unread));
        for nationality in identity.children("nationality") {
            nationality.skip_attributes(&["ssid"]);
            let Place { country, country_name, .. } = Place::of(nationality);
            subject.nationalities.extend(country);
            unread.extend(country_name.filter(|_| country.is_none()).map(|name| ("nationality".to_owned(), name)));
        }
        for birth in identity.children("place-of-birth") {
            let place = place(birth, tables);
            let parts = [place.location, place.area, place.country_name].into_iter().flatten();
            push_within(&mut subject.birth_places, || parts.chain(place.more).collect::<Vec<_>>().join(", "));
        }
        let addresses = identity.children("address");
        addresses.for_each(|element| push_within(&mut subject.addresses, || address(element, tables)));
        identity.children("identification-document").for_each(|document| add_document(document, subject));
    }
    for other in body.children("other-information") {
        other.skip_attributes(&["ssid", "lang"]);
        if let Some(text) = other.text()
            && !add_labelled(text, subject)
        {
            subject.notes.push(text.to_owned());
        }
    }
    for relation in body.children("relation") {
        relation.skip_attributes(&["ssid"]);
        let Some(id) = relation.attribute("target-id") else { continue };
        let kind = relation.attribute("relation-type").unwrap_or("related-to");
        let kind = kind.to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "_");
        let own = subject.source_records.first();
        let record = own.map(|own| SourceRecord { list: own.list.clone(), id: id.to_owned() });
        let name = tables.name(id).unwrap_or(id).to_owned();
        let relation = kind.parse().or_else(|_| "related_to".parse());
        if let Ok(relation) = relation {
            push_within(&mut subject.links, || Link::new(relation, name, record));
        }
    }
}

fn add_birth(date: &Element, subject: &mut Subject, unread: &mut UnreadValues) {
    date.skip_attributes(&["ssid"]);
    let [year, month, day] = ["year", "month", "day"].map(|part| date.attribute(part));
    let calendar = date.attribute("calendar").filter(|calendar| !calendar.eq_ignore_ascii_case("gregorian"));
    let is_uncertain = date.attribute("quality") == Some("low");
    match dates::of_parts(year, month, day, is_uncertain).filter(|_| calendar.is_none()) {
        Some(date) => subject.birth_dates.push(DateRange::single(date)),
        None => {
            let parts = [("calendar", calendar), ("year", year), ("month", month), ("day", day)];
            let said: Vec<String> =
                parts.into_iter().filter_map(|(name, text)| Some(format!("{name} {}", text?))).collect();
            unread.push(("day-month-year".to_owned(), said.join(", ")));
        }
    }
}

/// The place that an element refers to, merged with the element's own values.
fn place(element: &Element, tables: &Tables) -> Place {
    element.skip_attributes(&["ssid"]);
    let known = element.attribute("place-id").and_then(|id| tables.place(id)).cloned().unwrap_or_default();
    let mut place = known.with(Place::of(element));
    if element.attribute("quality") == Some("low") {
        place.more.push("low quality".to_owned());
    }
    place
}

fn address(element: &Element, tables: &Tables) -> Address {
    let place = place(element, tables);
    let text = |name| element.child_text(name).map(str::to_owned);
    let care_of = text("c-o").map(|name| format!("c/o {name}"));
    let po_box = text("p-o-box").map(|number| format!("PO Box {number}"));
    let street = [care_of, text("address-details"), po_box].into_iter().flatten().collect::<Vec<_>>().join(", ");
    let unknown = place.country_name.filter(|_| place.country.is_none()).map(|name| format!("country: {name}"));
    let remarks: Vec<String> = text("remarks").into_iter().chain(unknown).chain(place.more).collect();
    Address {
        street: Some(street),
        city: place.location,
        region: place.area,
        postal_code: text("zip-code"),
        country: place.country,
        remark: Some(remarks.join("; ")),
    }
}

fn add_document(element: &Element, subject: &mut Subject) {
    element.skip_attributes(&["ssid"]);
    let stated = element.attribute("document-type");
    let (kind, scheme) = match stated {
        Some("passport") => ("passport", None),
        Some("diplomatic-passport") => ("passport", Some("diplomatic")),
        Some("id-card") => ("national_id", None),
        other => ("other_id", other),
    };
    let issuer = element.child("issuer");
    let code = issuer.and_then(|issuer| issuer.attribute("code")).and_then(|code| code.parse().ok());
    let country = code.or_else(|| issuer.and_then(Element::text).and_then(countries::code));
    let Some(number) = element.child_text("number") else { return };
    let said =
        issuer.and_then(Element::text).filter(|_| country.is_none()).into_iter().chain(element.child_texts("remark"));
    subject.notes.extend(said.map(|text| format!("{kind} {number}: {text}")));
    subject.identifiers.extend(kind.parse().ok().map(|kind| Identifier {
        kind,
        value: number.to_owned(),
        country,
        scheme: scheme.map(str::to_owned),
    }));
}

/// `IMO Number: 8405270`: a remark that is one number or address and nothing else.
fn add_labelled(text: &str, subject: &mut Subject) -> bool {
    let Some((label, value)) = text.split_once(':') else { return false };
    let value = value.trim().trim_end_matches('.');
    let label = label.trim().to_lowercase();
    let is_one = !value.is_empty() && !value.contains([' ', ',', ';']);
    let is_number = is_one && value.bytes().any(|b| b.is_ascii_digit());
    let (kind, is_contact) = match label.as_str() {
        "imo number" if subject.kind == SubjectKind::Vessel && is_number => ("imo_number", false),
        "registration number" | "state registration number" | "business registration number" if is_number => {
            ("registration_number", false)
        }
        "taxpayer identification number" | "tax registration number" if is_number => ("tax_id", false),
        "website" if is_one => ("website", true),
        "email" | "e-mail" | "email address" | "e-mail address" if is_one => ("email", true),
        "tel." | "tel" | "telephone" | "telephone number" if !value.contains([',', ';']) => ("phone", true),
        _ => return false,
    };
    let (Ok(kind), value) = (kind.parse(), value.to_owned()) else { return false };
    if is_contact {
        subject.contacts.push(Contact { kind, value });
    } else {
        subject.identifiers.push(Identifier { kind, value, country: None, scheme: None });
    }
    true
}
