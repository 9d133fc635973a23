//! OFAC's lists in the enhanced XML: `SDN_ENHANCED.XML`, `CONS_ENHANCED.XML`. Names in every script, dates of listing, and links by
//! number.

use std::collections::HashSet;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Address, Link, Name, NameKind, NameQuality, SourceRecord, SubjectKind};
use comity_core::values::edtf::PartialDate;

use crate::dates;
use crate::element::Element;
use crate::error::ImportError;
use crate::ofac::{self, Document as Said, Profile};
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::tidy::calls_false;
use crate::xml::Document;

pub(crate) const SPEC: Spec = Spec {
    name: "ofac-enhanced",
    title: "OFAC's list in the enhanced XML",
    list: ofac::SDN,
    member: ofac::MEMBER,
    freezes_assets: true,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &[],
    looks_like: |start| crate::xml::has_root(start, "sanctionsData"),
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let listed = subject_ids(source)?;
    let mut document = Document::open(source.open_only()?)?;
    let mut published = None;
    while let Some(record) = document.next_element(&["entities"])? {
        match record.name.as_str() {
            "publicationInfo" => {
                published = record.child_text("dataAsOf").and_then(day);
                check_list(source, &document, &record)?;
            }
            // Codes whose texts are in the records too.
            "referenceValues" | "featureTypes" => {}
            "entity" => match uid(&record) {
                Some(uid) => add_designation(source, &document, &record, uid, &listed, sink)?,
                None => sink.leave_out(record.line, None, "no id: expected a number".to_owned()),
            },
            other => sink.leave_out(record.line, None, format!("`{other}`: expected entity")),
        }
    }
    Ok(published)
}

/// The subjects in the file. Links can also refer to subjects of OFAC's other list.
fn subject_ids(source: &Source<'_>) -> Result<HashSet<u64>, ImportError> {
    let mut document = Document::open(source.open_first_pass()?)?;
    let mut listed = HashSet::new();
    while let Some(record) = document.next_part(&["entities"], |_, _| false)? {
        if record.name == "entity" {
            listed.extend(uid(&record));
        }
    }
    Ok(listed)
}

fn uid(record: &Element) -> Option<u64> {
    record.attribute("id")?.parse().ok()
}

/// Checks that the file is the expected one of OFAC's two lists. Importing the other would delist everybody.
fn check_list(source: &Source<'_>, document: &Document, info: &Element) -> Result<(), ImportError> {
    let lists = info.child("filters").and_then(|filters| filters.child("sanctionsLists"));
    let lists: Vec<&str> = lists.into_iter().flat_map(|lists| lists.child_texts("sanctionsList")).collect();
    let found = match lists.as_slice() {
        ["SDN List"] => ofac::SDN,
        ["Consolidated List"] => ofac::CONSOLIDATED,
        _ => return Ok(()),
    };
    let wanted = source.list.as_str();
    if wanted != found && [ofac::SDN, ofac::CONSOLIDATED].contains(&wanted) {
        let problem = format!("the file holds the list `{found}`, not `{wanted}`: import it as `{found}`");
        return Err(document.malformed_at(info, problem));
    }
    Ok(())
}

fn add_designation(
    source: &Source<'_>,
    document: &Document,
    record: &Element,
    uid: u64,
    listed: &HashSet<u64>,
    sink: &mut Sink<'_>,
) -> Result<(), ImportError> {
    // Numbers in OFAC's own database say nothing about the subject.
    record.skip_all_attributes(&["id", "refId", "featureTypeId", "nameId", "nameTranslationId"]);
    let mut profile = profile(record);
    let own = source.list.as_str();
    let other = if own == ofac::SDN { ofac::CONSOLIDATED } else { ofac::SDN };
    for relation in items(record, "relationships", "relationship") {
        relation.children("quality").for_each(Element::skip);
        let Some((kind, entity)) = relation.child_text("type").zip(relation.child("relatedEntity")) else { continue };
        let Some((relation, name)) = ofac::slug(kind).zip(entity.text()) else { continue };
        let id = entity.attribute("entityId").and_then(|id| id.parse().ok());
        let record = id.and_then(|id: u64| {
            let list = if listed.contains(&id) { own } else { other };
            Some(SourceRecord { list: list.parse().ok()?, id: id.to_string() })
        });
        profile.subject.links.push(Link::new(relation, name.to_owned(), record));
    }
    let mut designation = Designation::new(source.record(&uid.to_string()), profile.subject);
    designation.legal_basis = texts(record, "legalAuthorities", "legalAuthority").map(str::to_owned).collect();
    for measure in texts(record, "sanctionsTypes", "sanctionsType") {
        match ofac::measure(measure) {
            Some(measure) => designation.imposes.push(measure),
            None => {
                profile.noted.push("sanctionsType");
                designation.subject.notes.push(format!("sanctions type: {measure}"));
            }
        }
    }
    for list in items(record, "sanctionsLists", "sanctionsList") {
        let since = list.attribute("datePublished").and_then(day);
        designation.listed_on = [designation.listed_on, since].into_iter().flatten().min();
        if let (Some(name), Some(since)) = (list.text(), since) {
            profile.noted.push("sanctionsList");
            designation.subject.notes.push(format!("{name}: since {since}"));
        }
    }
    profile.noted.iter().for_each(|place| sink.noted(place));
    sink.put(document.file(), record.line, designation, record.unread())
}

fn profile(record: &Element) -> Profile {
    let info = record.child("generalInfo");
    info.into_iter().flat_map(|info| info.children("identityId")).for_each(Element::skip);
    let stated = info.and_then(|info| info.child_text("entityType"));
    let kind = stated.and_then(ofac::kind);
    let mut profile = Profile::new(kind.unwrap_or(SubjectKind::Organization));
    if let Some(other) = stated.filter(|_| kind.is_none()) {
        profile.note("entityType", format!("type: {other}"));
    }
    let subject = &mut profile.subject;
    subject.names = items(record, "names", "name").flat_map(names).collect();
    subject.programmes = texts(record, "sanctionsPrograms", "sanctionsProgram").map(ofac::programme).collect();
    let titles = info.and_then(|info| info.child_text("title"));
    subject.positions = titles.into_iter().flat_map(ofac::split).map(str::to_owned).collect();
    subject.addresses = items(record, "addresses", "address").flat_map(addresses).collect();
    for feature in items(record, "features", "feature") {
        self::feature(&mut profile, feature);
    }
    for document in items(record, "identityDocuments", "identityDocument") {
        // Skip the name on the document, as for the identifiers of other lists.
        document.children("name").for_each(Element::skip);
        let remark = document.child("comments").and_then(Element::peek);
        let is_false = document.child_text("isValid") == Some("false") || remark.is_some_and(calls_false);
        let text = |name: &str| document.child_text(name);
        let said = Said {
            kind: text("type"),
            number: text("documentNumber"),
            country: text("issuingCountry"),
            issued: text("issueDate"),
            expires: text("expirationDate"),
        };
        if let Some(statement) = said.judged(is_false) {
            profile.statement(&statement);
        }
    }
    if let Some(remarks) = info.and_then(|info| info.child_text("remarks")) {
        profile.remarks(remarks);
    }
    profile
}

/// A name in each script that the list has it in.
fn names(name: &Element) -> impl Iterator<Item = Name> {
    let is_primary = name.child_text("isPrimary") == Some("true");
    let is_weak = name.child_text("isLowQuality") == Some("true");
    let alias = name.child_text("aliasType").and_then(ofac::name_kind).unwrap_or(NameKind::Alias);
    let quality = if is_weak { NameQuality::Weak } else { NameQuality::Strong };
    items(name, "translations", "translation").filter_map(move |translation| {
        let is_first = translation.child_text("isPrimary") == Some("true");
        let full = translation.child_text("formattedFullName").map(str::to_owned);
        let (last, first) = (translation.child_text("formattedLastName"), translation.child_text("formattedFirstName"));
        translation.children("nameParts").for_each(Element::skip);
        let kind = if is_primary && is_first { NameKind::Primary } else { alias };
        let mut name = ofac::name(full.or_else(|| ofac::full_name(last, first))?, kind, quality);
        // The letters show the script, but not which of the two Chinese scripts it is.
        match translation.child_text("script") {
            Some("Chinese Simplified") => name.script = "Hans".parse().ok(),
            Some("Chinese Traditional") => name.script = "Hant".parse().ok(),
            _ => {}
        }
        Some(name)
    })
}

/// An address in each script that the list has it in.
fn addresses(address: &Element) -> Vec<Address> {
    let country = address.child_text("country");
    let read = |translation: &Element| {
        ["isPrimary", "script"].into_iter().flat_map(|name| translation.children(name)).for_each(Element::skip);
        let parts = items(translation, "addressParts", "addressPart");
        let parts = parts.filter_map(|part| part.child_text("type").zip(part.child_text("value")));
        ofac::address(parts, country)
    };
    let mut found: Vec<Address> = items(address, "translations", "translation").filter_map(read).collect();
    found.dedup();
    found
}

fn feature(profile: &mut Profile, feature: &Element) {
    for name in ["versionId", "valueRefId", "isPrimary"] {
        feature.children(name).for_each(Element::skip);
    }
    let Some(kind) = feature.child_text("type") else { return };
    let period = feature.child("valueDate");
    let value = feature.child_text("value");
    match (value, period.and_then(self::period)) {
        (Some(value), Some(period)) if kind == "Birthdate" && period.from.is_approximate() => {
            profile.feature(kind, &format!("circa {}", dates::strip_circa(value).0));
        }
        (Some(value), _) => profile.feature(kind, value),
        // The text is preferred, because all other formats have only the text.
        (None, Some(period)) => profile.dated_feature(kind, period),
        (None, None) => return,
    }
    period.into_iter().for_each(Element::skip);
    let doubt = feature.child_text("reliability").filter(|reliability| *reliability != "Confirmed");
    for remark in doubt.into_iter().chain(feature.child_text("comments")) {
        profile.note("remarks on features", format!("{kind} {}: {remark}", value.unwrap_or_default()));
    }
}

/// The date between its earliest beginning and its latest end.
fn period(value: &Element) -> Option<comity_core::values::edtf::DateRange> {
    let from = value.child_text("fromDateBegin").and_then(day)?;
    let to = value.child_text("toDateEnd").and_then(day)?;
    ofac::period(from, to, value.child_text("isApproximate") == Some("true"))
}

fn items<'a>(record: &'a Element, list: &'a str, item: &'a str) -> impl Iterator<Item = &'a Element> {
    record.children(list).flat_map(move |list| list.children(item))
}

fn texts<'a>(record: &'a Element, list: &'a str, item: &'a str) -> impl Iterator<Item = &'a str> {
    items(record, list, item).filter_map(Element::text)
}

/// `2025-01-10T00:00:00`
fn day(text: &str) -> Option<PartialDate> {
    text.get(..10)?.parse().ok()
}

#[cfg(test)]
mod tests;
