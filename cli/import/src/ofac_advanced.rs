//! OFAC's lists in the advanced XML: `SDN_ADVANCED.XML`, `CONS_ADVANCED.XML`. Elements refer to each other by number,
//! and the measures come after all parties. So the file is read twice: first the referenced tables, then the parties.

mod dates;
mod entries;
mod names;
mod references;
mod words;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Link, SourceRecord, Subject, SubjectKind};
use comity_core::values::edtf::PartialDate;

use self::references::{PARTS, References};
use self::words::number;
use crate::element::Element;
use crate::error::ImportError;
use crate::ofac::{self, Profile};
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::tidy::push_within;
use crate::xml::Document;

pub(crate) const SPEC: Spec = Spec {
    name: "ofac-advanced",
    title: "OFAC's list in the advanced XML",
    list: ofac::SDN,
    member: ofac::MEMBER,
    freezes_assets: true,
    is_proven_on_whole_lists: false,
    ended: None,
    columns: &[],
    looks_like: |start| crate::xml::has_root(start, "Sanctions"),
    read,
};

/// Numbers and marks of OFAC's own database, which say nothing about the party.
const OWN: &[&str] = &[
    "ID",
    "FixedRef",
    "PartySubTypeID",
    "AliasTypeID",
    "DocNameStatusID",
    "NamePartGroupID",
    "NamePartTypeID",
    "ScriptID",
    "ScriptStatusID",
    "Acronym",
    "Primary",
    "False",
    "FeatureTypeID",
    "ReliabilityID",
    "DetailTypeID",
    "DetailReferenceID",
    "LocationID",
    "IdentityID",
    "IdentityFeatureLinkTypeID",
    "IDRegDocumentID",
    "SanctionsEntryID",
    "CountryID",
];

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let references = References::read(Document::open(source.open_first_pass()?)?)?;
    let mut document = Document::open(source.open_only()?)?;
    let mut published = None;
    while let Some(record) = document.next_element(PARTS)? {
        match record.name.as_str() {
            "DateOfIssue" => published = dates::point(&record),
            "DistinctParty" => add_designation(source, &document, &record, &references, sink)?,
            _ => {}
        }
    }
    Ok(published)
}

fn add_designation(
    source: &Source<'_>,
    document: &Document,
    party: &Element,
    references: &References,
    sink: &mut Sink<'_>,
) -> Result<(), ImportError> {
    let uid = party.attribute("FixedRef").and_then(|uid| uid.parse::<u64>().ok());
    let Some(uid) = uid else {
        sink.leave_out(party.line, None, "no FixedRef: expected a number".to_owned());
        return Ok(());
    };
    party.skip_all_attributes(OWN);
    let mut profile = Profile::new(SubjectKind::Organization);
    let (mut entries, mut links) = (Vec::new(), Vec::new());
    for described in party.children("Profile") {
        profile.subject.kind = references.kind(described);
        for identity in described.children("Identity") {
            profile.subject.names.extend(references.names_of(identity));
            let id = number(identity, "ID");
            let said = id.into_iter().flat_map(|id| references.documents(id));
            said.take(Subject::MAX_ITEMS + 1).for_each(|said| profile.statement(said));
        }
        for feature in described.children("Feature") {
            self::feature(&mut profile, feature, references);
        }
        if let Some(id) = number(described, "ID") {
            entries.extend(references.entries(id).take(Subject::MAX_ITEMS + 1));
            links.extend(references.relations(id).take(Subject::MAX_ITEMS + 1));
        }
    }
    for relation in links {
        let record = SourceRecord { list: source.list.clone(), id: relation.party.to_string() };
        let Some(name) = references.name(relation.party) else { continue };
        push_within(&mut profile.subject.links, || Link::new(relation.kind.clone(), name.to_owned(), Some(record)));
    }
    let mut designation = Designation::new(source.record(&uid.to_string()), profile.subject);
    for entry in entries {
        entry.add_to(&mut designation);
    }
    profile.noted.iter().for_each(|place| sink.noted(place));
    sink.put(document.file(), party.line, designation, party.unread())
}

fn feature(profile: &mut Profile, feature: &Element, references: &References) {
    let kind = references.feature(feature);
    for version in feature.children("FeatureVersion") {
        let period = version.child("DatePeriod");
        let mut has_value = false;
        for detail in version.children("VersionDetail") {
            let referred = || references.text("DetailReference", number(detail, "DetailReferenceID"));
            if let Some(value) = detail.text().or_else(referred) {
                profile.feature(&kind, value);
                has_value = true;
            }
        }
        for place in version.children("VersionLocation") {
            let Some(address) = number(place, "LocationID").and_then(|id| references.location(id)) else { continue };
            if kind == "Location" {
                push_within(&mut profile.subject.addresses, || address.clone());
            } else {
                profile.feature(&kind, &references::in_words(address));
            }
            has_value = true;
        }
        if let Some(date) = period.filter(|_| !has_value).and_then(dates::period) {
            profile.dated_feature(&kind, date);
            period.into_iter().for_each(Element::skip);
        }
    }
}

#[cfg(test)]
mod tests;
