//! The UN Security Council's consolidated list, XML.
//!
//! Names are tokens in order, not surnames and given names. An empty element means "unknown". Older files have several
//! names in one alias.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{
    Address, Identifier, Name, NameKind, NameQuality, Programme, Subject, SubjectKind,
};
use comity_core::values::edtf::{DateRange, PartialDate};

use crate::element::Element;
use crate::error::ImportError;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::xml::Document;
use crate::{countries, dates, document_number, script};

/// The id of the list in source records.
pub(crate) const LIST: &str = "un-sc";

pub(crate) const SPEC: Spec = Spec {
    name: "un-xml",
    title: "the UN Security Council's consolidated list (XML)",
    list: LIST,
    member: None,
    freezes_assets: false,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &[],
    looks_like: |start| crate::xml::has_root(start, "CONSOLIDATED_LIST"),
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut document = Document::open(source.open_only()?)?;
    let published = document.root().attribute("dateGenerated").and_then(day);
    while let Some(record) = document.next_element(&["INDIVIDUALS", "ENTITIES"])? {
        let kind = match record.name.as_str() {
            "INDIVIDUAL" => SubjectKind::Person,
            "ENTITY" => SubjectKind::Organization,
            other => {
                sink.leave_out(record.line, None, format!("`{other}`: expected INDIVIDUAL or ENTITY"));
                continue;
            }
        };
        let Some(id) = record.child_text("REFERENCE_NUMBER") else {
            sink.leave_out(record.line, None, "no REFERENCE_NUMBER: expected one such as QDi.001".to_owned());
            continue;
        };
        let designation = designation(source, &record, kind, id);
        sink.put(document.file(), record.line, designation, record.unread())?;
    }
    Ok(published)
}

fn designation(source: &Source<'_>, record: &Element, kind: SubjectKind, id: &str) -> Designation {
    // Skip the UN's internal id, revision and sort keys: they say nothing about the subject.
    ["DATAID", "VERSIONNUM", "SORT_KEY", "SORT_KEY_LAST_MOD", "LIST_TYPE"]
        .into_iter()
        .flat_map(|name| record.children(name))
        .for_each(Element::skip);
    let mut subject = Subject::new(kind);
    subject.source_records.push(source.record(id));
    names(record, &mut subject);
    subject.gender = record.child_text("GENDER").map(str::to_owned);
    subject.positions =
        ["TITLE", "DESIGNATION"].into_iter().flat_map(|name| values(record, name)).map(str::to_owned).collect();
    for country in values(record, "NATIONALITY") {
        match countries::of_un_name(country) {
            Some(code) => subject.nationalities.push(code),
            None => subject.notes.push(format!("nationality: {country}")),
        }
    }
    for birth in record.children("INDIVIDUAL_DATE_OF_BIRTH") {
        subject.birth_dates.extend(birth_date(birth, &mut subject.notes));
    }
    for text in record.children("INDIVIDUAL_ALIAS").filter_map(|alias| alias.child_text("DATE_OF_BIRTH")) {
        subject.birth_dates.extend(date_or_note(text, &mut subject.notes));
    }
    subject.birth_places = record.children("INDIVIDUAL_PLACE_OF_BIRTH").filter_map(place).collect();
    let addresses = record.children("INDIVIDUAL_ADDRESS").chain(record.children("ENTITY_ADDRESS"));
    subject.addresses = addresses.filter_map(address).collect();
    subject.identifiers =
        record.children("INDIVIDUAL_DOCUMENT").flat_map(|d| documents(d, &mut subject.notes)).collect();
    let regime = record.child_text("UN_LIST_TYPE").map(str::to_owned);
    subject.programmes = regime.into_iter().map(|code| Programme { authority: "UN-SC".to_owned(), code }).collect();
    let updates = values(record, "LAST_DAY_UPDATED").filter_map(day);
    Designation {
        record: source.record(id),
        listed_on: record.child_text("LISTED_ON").and_then(day),
        amended_on: updates.max_by_key(|date| (date.year(), date.month(), date.day())),
        delisted_on: None,
        legal_basis: Vec::new(),
        reasons: record.child_text("COMMENTS1").map(str::to_owned).into_iter().collect(),
        imposes: Vec::new(),
        subject,
    }
}

fn values<'a>(record: &'a Element, name: &'a str) -> impl Iterator<Item = &'a str> {
    record.children(name).flat_map(|element| element.child_texts("VALUE"))
}

fn day(text: &str) -> Option<PartialDate> {
    text.get(..10).unwrap_or(text).parse().ok()
}

fn names(record: &Element, subject: &mut Subject) {
    let tokens = ["FIRST_NAME", "SECOND_NAME", "THIRD_NAME", "FOURTH_NAME"];
    let tokens: Vec<&str> = tokens.into_iter().filter_map(|name| record.child_text(name)).collect();
    let mut push = |full: &str, kind, quality| {
        let name = Name { full: full.to_owned(), kind, quality, script: script::of(full), language: None };
        subject.names.push(name);
    };
    if !tokens.is_empty() {
        push(&tokens.join(" "), NameKind::Primary, NameQuality::Strong);
    }
    if let Some(original) = record.child_text("NAME_ORIGINAL_SCRIPT") {
        push(original, NameKind::Alias, NameQuality::Strong);
    }
    for alias in record.children("INDIVIDUAL_ALIAS").chain(record.children("ENTITY_ALIAS")) {
        let (kind, quality) = match alias.child_text("QUALITY") {
            Some("Low") => (NameKind::Alias, NameQuality::Weak),
            Some("f.k.a.") => (NameKind::Former, NameQuality::Strong),
            _ => (NameKind::Alias, NameQuality::Strong),
        };
        for full in alias.child_text("ALIAS_NAME").into_iter().flat_map(|names| names.split(';')) {
            if let Some(full) = crate::element::non_blank(full) {
                push(full, kind, quality);
            }
        }
    }
}

fn birth_date(birth: &Element, notes: &mut Vec<String>) -> Option<DateRange> {
    let kind = birth.child_text("TYPE_OF_DATE");
    let circa = if kind == Some("APPROXIMATELY") { "circa " } else { "" };
    let text = match (birth.child_text("FROM_YEAR"), birth.child_text("TO_YEAR")) {
        (None, None) => birth.child_text("DATE").or_else(|| birth.child_text("YEAR"))?.to_owned(),
        (from, to) => format!("{} to {}", from.unwrap_or("?"), to.unwrap_or("?")),
    };
    let date = date_or_note(&format!("{circa}{text}"), notes);
    // A range cannot have the type APPROXIMATELY, so its note says that.
    let remark = birth.child("NOTE").and_then(Element::peek).unwrap_or_default();
    date.map(|date| dates::with_remark(date, remark))
}

fn date_or_note(text: &str, notes: &mut Vec<String>) -> Option<DateRange> {
    let date = dates::parse(text);
    if date.is_none() {
        notes.push(format!("date of birth: {text}"));
    }
    date
}

fn place(element: &Element) -> Option<String> {
    let parts = ["STREET", "CITY", "STATE_PROVINCE", "COUNTRY"].into_iter().filter_map(|part| element.child_text(part));
    let parts: Vec<&str> = parts.collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

fn address(element: &Element) -> Option<Address> {
    let text = |name: &str| element.child_text(name).map(str::to_owned);
    let country = element.child_text("COUNTRY");
    let code = country.and_then(countries::of_un_name);
    let unknown = country.filter(|_| code.is_none()).map(|name| format!("country: {name}"));
    let remark = [text("NOTE"), unknown].into_iter().flatten().collect::<Vec<_>>().join("; ");
    let address = Address {
        street: text("STREET"),
        city: text("CITY"),
        region: text("STATE_PROVINCE"),
        postal_code: text("ZIP_CODE"),
        country: code,
        remark: (!remark.is_empty()).then_some(remark),
    };
    (address != Address::default()).then_some(address)
}

fn documents(element: &Element, notes: &mut Vec<String>) -> Vec<Identifier> {
    let stated = element.child_text("TYPE_OF_DOCUMENT");
    let Some(text) = element.child_text("NUMBER") else { return Vec::new() };
    let kind = match stated {
        Some("Passport") => "passport",
        Some("National Identification Number") => "national_id",
        _ => "other_id",
    };
    let country = element.child_text("ISSUING_COUNTRY").or_else(|| element.child_text("COUNTRY_OF_ISSUE"));
    let code = country.and_then(countries::of_un_name);
    let unknown = country.filter(|_| code.is_none());
    let found = document_number::find_all(text);
    let about = found.first().copied().or(stated).unwrap_or("document");
    let said = element.child_text("NOTE").into_iter().chain(unknown).chain(Some(text).filter(|text| found != [*text]));
    notes.extend(said.map(|said| format!("{about}: {said}")));
    let scheme = element.child_text("TYPE_OF_DOCUMENT2").or(stated.filter(|_| kind == "other_id")).map(str::to_owned);
    // A consulate issues documents abroad, so the country in the text has priority.
    let country = countries::issuer(text).or(code);
    let identifier = |value: &str| {
        Some(Identifier { kind: kind.parse().ok()?, value: value.to_owned(), country, scheme: scheme.clone() })
    };
    found.into_iter().filter_map(identifier).collect()
}

#[cfg(test)]
mod tests {
    use crate::testing::import_one;

    #[test]
    fn the_date_of_an_alias_is_one_of_birth_and_no_date_is_lost() {
        let list = "<CONSOLIDATED_LIST><INDIVIDUALS><INDIVIDUAL><FIRST_NAME>Oskar Dravenne</FIRST_NAME>
            <REFERENCE_NUMBER>QDi.901</REFERENCE_NUMBER>
            <INDIVIDUAL_ALIAS><ALIAS_NAME>Ivo Halden</ALIAS_NAME><DATE_OF_BIRTH>1979-10-23</DATE_OF_BIRTH></INDIVIDUAL_ALIAS>
            <INDIVIDUAL_DATE_OF_BIRTH><FROM_YEAR>1961</FROM_YEAR></INDIVIDUAL_DATE_OF_BIRTH>
            </INDIVIDUAL></INDIVIDUALS></CONSOLIDATED_LIST>";
        let subject = import_one("un-xml", list).subject;
        assert_eq!(subject.birth_dates, ["1979-10-23".parse().unwrap()]);
        assert_eq!(subject.notes, ["date of birth: 1961 to ?"]);
    }
}
