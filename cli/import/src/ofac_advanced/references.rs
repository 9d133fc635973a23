//! The tables that parties refer to: terms, places, documents, relations and sanctions.

use std::collections::HashMap;

use comity_core::subjects::subject::{Address, Name, NameKind, Slug, SubjectKind};

use super::dates::period;
use super::entries::Entry;
use super::names::names;
use super::words::{Words, number};
use crate::element::Element;
use crate::error::ImportError;
use crate::ofac;
use crate::tidy::{calls_false, copy_shared_text};
use crate::xml::Document;

/// The children of the root that contain records.
pub(super) const PARTS: &[&str] = &[
    "ReferenceValueSets",
    "Locations",
    "IDRegDocuments",
    "DistinctParties",
    "ProfileRelationships",
    "SanctionsEntries",
    "SanctionsEntryLinks",
];

#[derive(Default)]
pub(super) struct References {
    words: Words,
    locations: HashMap<u64, Address>,
    /// By identity, in the words of the CSV's remarks.
    documents: HashMap<u64, Vec<String>>,
    /// By profile, which has the number of its party.
    entries: HashMap<u64, Vec<Entry>>,
    relations: HashMap<u64, Vec<Relation>>,
    names: HashMap<u64, String>,
}

/// The longest first part of a file, and the most that its parts refer to: ten times the largest list.
const REFERENCES_MAX: usize = 3_000_000;

/// The validity of a fraudulent document, for a file that lacks the terms for validities.
const FRAUDULENT: u64 = 2;

/// The most parts of one place.
const PARTS_MAX: usize = 20;

/// A link to another party.
pub(super) struct Relation {
    pub(super) kind: Slug,
    pub(super) party: u64,
}

impl References {
    pub(super) fn read(mut document: Document) -> Result<Self, ImportError> {
        let (mut references, mut count) = (Self::default(), 0);
        while let Some(record) = document.next_element(PARTS)? {
            count += 1 + record.all_children().count();
            if count > REFERENCES_MAX {
                let problem = format!("more than {REFERENCES_MAX} things that records refer to: no list has as many");
                return Err(document.malformed_at(&record, problem));
            }
            references.add(&record);
        }
        Ok(references)
    }

    fn add(&mut self, record: &Element) {
        match record.name.as_str() {
            "Location" => {
                let location = self.place(record);
                self.locations.extend(number(record, "ID").zip(location));
            }
            "IDRegDocument" => {
                if let Some((identity, said)) = number(record, "IdentityID").zip(self.document(record)) {
                    self.documents.entry(identity).or_default().push(said);
                }
            }
            "DistinctParty" => {
                let identities = record.children("Profile").flat_map(|profile| profile.children("Identity"));
                let primary =
                    identities.flat_map(|i| names(i, &self.words)).find(|name| name.kind == NameKind::Primary);
                self.names.extend(number(record, "FixedRef").zip(primary.map(|name| copy_shared_text(&name.full))));
            }
            "ProfileRelationship" => {
                let kind = self.text("RelationType", number(record, "RelationTypeID")).and_then(ofac::slug);
                let kind = kind.or_else(|| "linked_to".parse().ok());
                let ends = number(record, "From-ProfileID").zip(number(record, "To-ProfileID"));
                if let Some((kind, (from, party))) = kind.zip(ends) {
                    self.relations.entry(from).or_default().push(Relation { kind, party });
                }
            }
            "SanctionsEntry" => {
                let entry = Entry::of(record, &self.words);
                if let Some(profile) = number(record, "ProfileID") {
                    self.entries.entry(profile).or_default().push(entry);
                }
            }
            set if set.ends_with("Values") => self.words.add(record),
            _ => {}
        }
    }

    /// The text for a number of this kind.
    pub(super) fn text(&self, kind: &str, id: Option<u64>) -> Option<&str> {
        self.words.text(kind, id)
    }

    pub(super) fn location(&self, id: u64) -> Option<&Address> {
        self.locations.get(&id)
    }

    pub(super) fn documents(&self, identity: u64) -> impl Iterator<Item = &str> {
        self.documents.get(&identity).into_iter().flatten().map(String::as_str)
    }

    pub(super) fn entries(&self, profile: u64) -> impl Iterator<Item = &Entry> {
        self.entries.get(&profile).into_iter().flatten()
    }

    pub(super) fn relations(&self, profile: u64) -> impl Iterator<Item = &Relation> {
        self.relations.get(&profile).into_iter().flatten()
    }

    /// The names of an identity, each in every script that the list has it in.
    pub(super) fn names_of(&self, identity: &Element) -> Vec<Name> {
        names(identity, &self.words)
    }

    pub(super) fn name(&self, party: u64) -> Option<&str> {
        self.names.get(&party).map(String::as_str)
    }

    /// Persons and entities have no subtype: OFAC calls it unknown for both.
    pub(super) fn kind(&self, profile: &Element) -> SubjectKind {
        match number(profile, "PartySubTypeID") {
            Some(1) => SubjectKind::Vessel,
            Some(2) => SubjectKind::Aircraft,
            Some(4) => SubjectKind::Person,
            _ => SubjectKind::Organization,
        }
    }

    /// OFAC's name for the type of a feature.
    pub(super) fn feature(&self, feature: &Element) -> String {
        let id = number(feature, "FeatureTypeID");
        let known = self.text("FeatureType", id).or_else(|| (id == Some(8)).then_some("Birthdate"));
        known.map_or_else(|| format!("Feature type {}", id.unwrap_or_default()), str::to_owned)
    }

    fn country(&self, id: Option<u64>) -> Option<&str> {
        self.text("Country", id).or_else(|| self.text("AreaCode", id))
    }

    fn place(&self, location: &Element) -> Option<Address> {
        let parts = location.children("LocationPart").filter_map(|part| {
            let kind = self.text("LocPartType", number(part, "LocPartTypeID")).unwrap_or("part");
            Some((kind, part.child("LocationPartValue")?.child_text("Value")?))
        });
        let country = location.child("LocationCountry").and_then(|country| self.country(number(country, "CountryID")));
        let area = location.child("LocationAreaCode").and_then(|area| number(area, "AreaCodeID"));
        let parts: Vec<(&str, String)> =
            parts.take(PARTS_MAX).map(|(kind, text)| (kind, copy_shared_text(text))).collect();
        let parts = parts.iter().map(|(kind, text)| (*kind, text.as_str()));
        ofac::address(parts, country.or_else(|| self.text("AreaCode", area)))
    }

    fn document(&self, record: &Element) -> Option<String> {
        let date = |kind: &str| {
            let is_it = |date: &&Element| {
                let word = self.text("IDRegDocDateType", number(date, "IDRegDocDateTypeID"));
                word.is_some_and(|word| word.to_ascii_lowercase().starts_with(kind))
            };
            let date = record.children("DocumentDate").find(is_it)?;
            date.child("DatePeriod").and_then(period).map(|date| date.to_string())
        };
        let (issued, expires) = (date("issu"), date("expir"));
        let registration = record.child_text("IDRegistrationNo").map(copy_shared_text);
        let said = ofac::Document {
            kind: self.text("IDRegDocType", number(record, "IDRegDocTypeID")).or(Some("Document No.")),
            number: registration.as_deref(),
            country: self.country(number(record, "IssuedBy-CountryID")),
            issued: issued.as_deref(),
            expires: expires.as_deref(),
        };
        let validity = number(record, "ValidityID");
        let is_false = self.text("Validity", validity).map_or(validity == Some(FRAUDULENT), calls_false);
        said.judged(is_false || record.child_text("Comment").is_some_and(calls_false))
    }
}

/// A place as text, `Homs, Syria`, for a feature that is not an address. A place with only a country is the country's name.
pub(super) fn in_words(address: &Address) -> String {
    let country = address.country.and_then(crate::countries::name);
    let parts = [&address.street, &address.city, &address.region, &address.postal_code, &address.remark];
    let parts: Vec<&str> = parts.into_iter().flatten().map(String::as_str).chain(country).collect();
    parts.join(", ")
}
