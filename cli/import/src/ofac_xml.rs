//! OFAC's lists in the standard XML: `SDN.XML`, `CONSOLIDATED.XML`. The namespace has changed over the years, the elements have not.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Address, Craft, NameKind, NameQuality, SubjectKind};
use comity_core::values::edtf::PartialDate;

use crate::element::Element;
use crate::error::ImportError;
use crate::ofac::{self, Document as Said, Profile, SubjectsByName};
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::xml::Document;

pub(crate) const SPEC: Spec = Spec {
    name: "ofac-xml",
    title: "OFAC's list in the standard XML",
    list: ofac::SDN,
    member: ofac::MEMBER,
    freezes_assets: true,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &[],
    looks_like: |start| crate::xml::has_root(start, "sdnList"),
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let listed = index_subjects(source)?;
    let mut document = Document::open(source.open_only()?)?;
    let (mut published, mut expected, mut found) = (None, None, 0);
    while let Some(record) = document.next_element(&[])? {
        if record.name == "publshInformation" {
            published = record.child_text("Publish_Date").and_then(day);
            expected = record.child_text("Record_Count").and_then(|count| count.parse::<u64>().ok());
            continue;
        }
        found += 1;
        let Some(uid) = uid(&record) else {
            sink.leave_out(record.line, None, format!("`{}`: expected an sdnEntry with a uid", record.name));
            continue;
        };
        let mut profile = profile(&record);
        profile.noted.iter().for_each(|place| sink.noted(place));
        let links = std::mem::take(&mut profile.links);
        profile.subject.links.extend(links.into_iter().map(|linked| listed.resolve(linked, &source.list)));
        let designation = Designation::new(source.record(&uid.to_string()), profile.subject);
        sink.put(document.file(), record.line, designation, record.unread())?;
    }
    match expected {
        Some(expected) if expected != found => Err(document.malformed_at(
            document.root(),
            format!("the file says that it holds {expected} records, and holds {found}: download it again"),
        )),
        _ => Ok(published),
    }
}

/// Links are names and can refer to later records, so the names are read first.
fn index_subjects(source: &Source<'_>) -> Result<SubjectsByName, ImportError> {
    let mut document = Document::open(source.open_first_pass()?)?;
    let mut listed = SubjectsByName::default();
    while let Some(record) = document.next_part(&[], |_, part| matches!(part, "uid" | "lastName" | "firstName"))? {
        if record.name == "sdnEntry"
            && let Some(name) = ofac::full_name(record.child_text("lastName"), record.child_text("firstName"))
            && let Some(uid) = uid(&record)
        {
            listed.add(&name, uid);
        }
    }
    Ok(listed)
}

fn uid(record: &Element) -> Option<u64> {
    record.child_text("uid").filter(|_| record.name == "sdnEntry")?.parse().ok()
}

fn profile(record: &Element) -> Profile {
    let stated = record.child_text("sdnType");
    let kind = stated.and_then(ofac::kind);
    let mut profile = Profile::new(kind.unwrap_or(SubjectKind::Organization));
    if let Some(other) = stated.filter(|_| kind.is_none()) {
        profile.note("sdnType", format!("type: {other}"));
    }
    let subject = &mut profile.subject;
    let whole = |element: &Element| ofac::full_name(element.child_text("lastName"), element.child_text("firstName"));
    subject.names.extend(whole(record).map(|full| ofac::name(full, NameKind::Primary, NameQuality::Strong)));
    for alias in items(record, "akaList", "aka") {
        let kind = alias.child_text("type").and_then(ofac::name_kind).unwrap_or(NameKind::Alias);
        let quality =
            if alias.child_text("category") == Some("weak") { NameQuality::Weak } else { NameQuality::Strong };
        subject.names.extend(whole(alias).map(|full| ofac::name(full, kind, quality)));
    }
    subject.programmes =
        record.children("programList").flat_map(|l| l.child_texts("program")).map(ofac::programme).collect();
    subject.positions.extend(record.child_text("title").into_iter().flat_map(ofac::split).map(str::to_owned));
    subject.addresses.extend(items(record, "addressList", "address").filter_map(address));
    subject.craft = record.child("vesselInfo").and_then(craft);
    // Each of these is in the CSV's remarks in the same words.
    for (list, item, text, words) in [
        ("dateOfBirthList", "dateOfBirthItem", "dateOfBirth", "DOB"),
        ("placeOfBirthList", "placeOfBirthItem", "placeOfBirth", "POB"),
        ("nationalityList", "nationality", "country", "nationality"),
        ("citizenshipList", "citizenship", "country", "citizen"),
    ] {
        for item in items(record, list, item) {
            // Which of several dates is the main one says nothing about which is right.
            item.children("mainEntry").for_each(Element::skip);
            if let Some(text) = item.child_text(text) {
                profile.statement(&format!("{words} {text}"));
            }
        }
    }
    for id in items(record, "idList", "id") {
        if let Some(statement) = identifier(id) {
            profile.statement(&statement);
        }
    }
    if let Some(remarks) = record.child_text("remarks") {
        profile.remarks(remarks);
    }
    profile
}

/// The items of a list. Their numbers in OFAC's own database are marked as read.
fn items<'a>(record: &'a Element, list: &'a str, item: &'a str) -> impl Iterator<Item = &'a Element> {
    record.children(list).flat_map(move |list| list.children(item)).inspect(|item| {
        item.children("uid").for_each(Element::skip);
    })
}

/// An identifier, or another item that OFAC lists with them.
fn identifier(id: &Element) -> Option<String> {
    let text = |name: &str| id.child_text(name);
    let said = Said {
        kind: text("idType"),
        number: text("idNumber"),
        country: text("idCountry"),
        issued: text("issueDate"),
        expires: text("expirationDate"),
    };
    said.statement()
}

fn address(element: &Element) -> Option<Address> {
    let text = |name: &str| element.child_text(name).map(str::to_owned);
    let street: Vec<&str> =
        ["address1", "address2", "address3"].into_iter().filter_map(|line| element.child_text(line)).collect();
    let mut address = Address {
        street: (!street.is_empty()).then(|| street.join(", ")),
        city: text("city"),
        region: text("stateOrProvince"),
        postal_code: text("postalCode"),
        ..Address::default()
    };
    if let Some(country) = element.child_text("country") {
        ofac::locate(&mut address, country);
    }
    (address != Address::default()).then_some(address)
}

fn craft(element: &Element) -> Option<Craft> {
    let text = |name: &str| element.child_text(name).map(str::to_owned);
    let craft = Craft {
        call_sign: text("callSign"),
        craft_type: text("vesselType"),
        tonnage: text("tonnage"),
        gross_tonnage: text("grossRegisteredTonnage"),
        flag: text("vesselFlag"),
        owner: text("vesselOwner"),
    };
    (craft != Craft::default()).then_some(craft)
}

/// `03/28/2025`: the month comes first.
fn day(text: &str) -> Option<PartialDate> {
    let mut parts = text.split('/');
    let (month, day, year) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
    PartialDate::new(year, Some(month), Some(day), false).ok()
}

#[cfg(test)]
mod tests;
