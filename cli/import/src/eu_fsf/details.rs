//! Births, citizenships, addresses and documents of the European Union's list.

use comity_core::subjects::subject::{Address, Contact, CountryCode, FALSE_SCHEME, Identifier, Subject};
use comity_core::values::edtf::DateRange;
use jiff::civil::Date;

use crate::countries;
use crate::dates;
use crate::element::Element;
use crate::sink::UnreadValues;
use crate::tidy::calls_false;

/// The kind of identifier for each type of document. Other types become `other_id`, with the source's name for them.
const DOCUMENTS: &[(&str, &str)] = &[
    ("passport", "passport"),
    ("id", "national_id"),
    ("taxid", "tax_id"),
    ("fiscalcode", "tax_id"),
    ("euvat", "vat_number"),
    ("ssn", "social_security_number"),
    ("drivinglicence", "driving_licence"),
    ("birthcert", "birth_certificate"),
    ("electionid", "electoral_id"),
    ("residentperm", "residence_permit"),
    ("tradelic", "licence"),
    ("regnumber", "registration_number"),
    ("imo", "imo_number"),
    ("lei", "lei"),
    ("swiftbic", "swift_bic"),
];

/// Adds all these details to the subject. `today` decides which citizenships have ended.
pub(super) fn add(record: &Element, today: Date, subject: &mut Subject, unread: &mut UnreadValues) {
    for birth in record.children("birthdate") {
        add_birth(birth, subject, unread);
    }
    for citizenship in record.children("citizenship") {
        add_citizenship(citizenship, today, subject, unread);
    }
    for element in record.children("address") {
        add_address(element, subject, unread);
    }
    for document in record.children("identification") {
        add_document(document, subject, unread);
    }
}

/// The country, or its name where it has no code. `00` means that it is not known.
fn country(element: &Element) -> (Option<CountryCode>, Option<String>) {
    let stated = element.attribute("countryIso2Code").filter(|code| *code != "00");
    let name = element.attribute("countryDescription").filter(|name| *name != "UNKNOWN");
    let code = stated.and_then(|code| code.parse().ok()).or_else(|| name.and_then(countries::code));
    (code, name.or(stated).filter(|_| code.is_none()).map(str::to_owned))
}

fn add_citizenship(citizenship: &Element, today: Date, subject: &mut Subject, unread: &mut UnreadValues) {
    let (code, name) = country(citizenship);
    let end = citizenship.attribute("disenfranchisementDate");
    let has_ended = end.and_then(|text| text.get(..10)?.parse::<Date>().ok()).is_some_and(|day| day <= today);
    subject.nationalities.extend(code.filter(|_| !has_ended));
    if let Some(end) = end {
        let country = code.map(|code| code.to_string()).or(name.clone()).unwrap_or_default();
        subject.notes.push(format!("citizenship: {country} until {end}"));
    }
    unread.extend(name.filter(|_| end.is_none()).map(|name| ("citizenship".to_owned(), name)));
    subject.notes.extend(citizenship.child_texts("remark").map(|remark| format!("citizenship: {remark}")));
}

fn add_birth(birth: &Element, subject: &mut Subject, unread: &mut UnreadValues) {
    let country = birth.attribute("countryDescription").filter(|name| *name != "UNKNOWN");
    birth.skip_attributes(&["countryIso2Code"]);
    let parts = ["place", "city", "zipCode", "region"].into_iter().filter_map(|part| birth.attribute(part));
    subject.birth_places.push(parts.chain(country).collect::<Vec<_>>().join(", "));
    subject.notes.extend(birth.child_texts("remark").map(|remark| format!("birth: {remark}")));

    let stated = ["birthdate", "year", "monthOfYear", "dayOfMonth", "yearRangeFrom", "yearRangeTo"];
    let [date, year, month, day, from, to] = stated.map(|part| birth.attribute(part));
    let is_circa = birth.flag("circa") == Some(true);
    let calendar = birth.attribute("calendarType").filter(|calendar| *calendar != "GREGORIAN");
    let range = || {
        let year = |text| dates::of_parts(text, None, None, is_circa);
        DateRange::between(year(from)?, year(to)?).ok()
    };
    let single = || match date {
        Some(date) => dates::parse(&format!("{}{date}", if is_circa { "circa " } else { "" })),
        None => dates::of_parts(year, month, day, is_circa).map(DateRange::single),
    };
    // One element can have a date and a range of years, and each is a claim of its own.
    let mut is_all_read = true;
    for (parts, read) in [(&[date, year, month, day][..], single()), (&[from, to][..], range())] {
        match read.filter(|_| calendar.is_none()) {
            Some(date) => subject.birth_dates.push(birth.child_texts("remark").fold(date, dates::with_remark)),
            None => is_all_read &= calendar.is_none() && parts.iter().all(Option::is_none),
        }
    }
    // A date is left unread if it is in another calendar, a range with one end, or a month without a year.
    if !is_all_read {
        let names = ["calendarType"].into_iter().chain(stated);
        let said = names.zip([calendar, date, year, month, day, from, to]);
        let said: Vec<String> = said.filter_map(|(name, text)| Some(format!("{name} {}", text?))).collect();
        unread.push(("birthdate".to_owned(), said.join(", ")));
    }
}

fn add_address(element: &Element, subject: &mut Subject, unread: &mut UnreadValues) {
    let text = |name: &str| element.attribute(name).map(str::to_owned);
    let (code, name) = country(element);
    let po_box = text("poBox").map(|number| format!("PO Box {number}"));
    let street = [text("street"), text("place"), po_box].into_iter().flatten().collect::<Vec<_>>().join(", ");
    let former = (element.flag("asAtListingTime") == Some(true)).then(|| "at the time of listing".to_owned());
    let remarks = element.child_texts("remark").map(str::to_owned);
    let remarks: Vec<String> = remarks.chain(former).chain(name.map(|name| format!("country: {name}"))).collect();
    for contact in element.children("contactInfo") {
        let kind = match contact.attribute("key") {
            Some("PHONE") => "phone",
            Some("FAX") => "fax",
            Some("EMAIL") => "email",
            Some("WEB") => "website",
            other => {
                let said = [other, contact.attribute("value")].into_iter().flatten().collect::<Vec<_>>().join(": ");
                unread.push(("address/contactInfo".to_owned(), said));
                continue;
            }
        };
        let values = contact.attribute("value").unwrap_or_default().split([';', ',']);
        subject
            .contacts
            .extend(values.filter_map(|value| Some(Contact { kind: kind.parse().ok()?, value: value.to_owned() })));
    }
    subject.addresses.push(Address {
        street: Some(street),
        city: text("city"),
        region: text("region"),
        postal_code: text("zipCode"),
        country: code,
        remark: Some(remarks.join("; ")),
    });
}

fn add_document(element: &Element, subject: &mut Subject, unread: &mut UnreadValues) {
    let (country, unknown) = country(element);
    let [number, latin, stated, title] =
        ["number", "latinNumber", "identificationTypeCode", "identificationTypeDescription"]
            .map(|name| element.attribute(name));
    let is = |code: &str| stated.is_some_and(|stated| stated.eq_ignore_ascii_case(code));
    let known = DOCUMENTS.iter().find(|(code, _)| is(code)).map(|(_, kind)| *kind);
    let kind = known.unwrap_or("other_id");
    let is_diplomatic = element.flag("diplomatic") == Some(true);
    let scheme = title.or(stated).filter(|_| known.is_none()).or(is_diplomatic.then_some("diplomatic"));
    let is_false = element.flag("knownFalse") == Some(true) || element.child_texts("remark").any(calls_false);
    let scheme = if is_false { Some(FALSE_SCHEME) } else { scheme };

    // Remarks on the document itself: its dates, and whether it is false or lost.
    let flags = ["knownExpired", "knownFalse", "reportedLost", "revokedByIssuer"];
    let flags = flags.into_iter().filter(|name| element.flag(name) == Some(true)).map(str::to_owned);
    let texts = ["nameOnDocument", "issuedBy", "region", "issueDate", "validFrom", "validTo"];
    let texts = texts.into_iter().filter_map(|name| Some(format!("{name} {}", element.attribute(name)?)));
    let remarks = element.child_texts("remark").map(str::to_owned);
    let said: Vec<String> = flags.chain(texts).chain(unknown).chain(remarks).collect();
    let shown = number.or(latin).unwrap_or("without a number");
    if !said.is_empty() {
        subject.notes.push(format!("{kind} {shown}: {}", said.join("; ")));
    }
    let values: Vec<&str> = [number, latin].into_iter().flatten().collect();
    if values.is_empty() {
        unread.push(("identification".to_owned(), title.unwrap_or(kind).to_owned()));
    }
    subject.identifiers.extend(values.into_iter().filter_map(|value| {
        let scheme = scheme.map(str::to_owned);
        Some(Identifier { kind: kind.parse().ok()?, value: value.to_owned(), country, scheme })
    }));
}
