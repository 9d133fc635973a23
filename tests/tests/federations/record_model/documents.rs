//! The texts that people write: each is a canary, which names its place in the model.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::record_model::model::{Canary, Link, Model, Version};
use crate::record_model::plan::{Kind, Level, MEMBERS, Member, STAFF, View};

const WORD: &str = "CANARY";
const DIGITS: usize = 4;

/// The numbers of the canaries in a text.
pub fn canaries_in(text: &str) -> BTreeSet<usize> {
    text.split(WORD).skip(1).map(|rest| rest[..DIGITS].parse().unwrap()).collect()
}

/// An id that no record has.
pub fn absent_record(owner: Member, kind: Kind) -> String {
    let letter = match kind {
        Kind::Proposal => 'P',
        Kind::Incident => 'I',
        Kind::Evidence => 'E',
        Kind::Inquiry | Kind::Reply => 'O',
    };
    format!("{}-{letter}-ABSENT0000000000", MEMBERS[owner])
}

/// The table of people with these clearances for `STAFF`.
pub fn people(levels: [Level; 2]) -> Vec<u8> {
    let people = json!({ STAFF[0]: levels[0].json(), STAFF[1]: levels[1].json() });
    json!({ "default": Level::HIGHEST.json(), "people": people }).to_string().into_bytes()
}

impl Model {
    /// A new text for a place.
    pub fn plant(&mut self, canary: Canary) -> String {
        self.canaries.push(canary);
        format!("{WORD}{:0DIGITS$}", self.canaries.len() - 1)
    }

    /// The next version of a record, or the first one of the next record.
    pub fn document(&mut self, record: usize, (owner, kind): (Member, Kind), new: &Version, entry: &str) -> Vec<u8> {
        let links = Vec::from_iter(new.links.iter().map(|link| match link {
            Link::Entry => entry.to_owned(),
            Link::Record(other) => self.records[*other].id.clone(),
            Link::Absent => absent_record(owner, Kind::Proposal),
        }));
        let version = self.records.get(record).map_or(0, |it| it.versions.len());
        let mut text = |view| self.plant(Canary::Field { record, version, view });
        let mut document = match kind {
            Kind::Proposal => json!({
                "title": text(View::Read),
                "subject": { "kind": "person", "names": [{ "full": text(View::Read), "kind": "primary" }] },
                "statement_of_case": text(View::Read),
                "assessment": text(View::Read),
                "sources": [{ "description": text(View::Sources) }],
            }),
            Kind::Incident => json!({
                "title": text(View::Read),
                "date": "2017-04-04",
                "place": text(View::Read),
                "sources": [{ "description": text(View::Sources) }],
            }),
            Kind::Evidence => json!({
                "title": text(View::Read),
                "material": "audio",
                "description": text(View::Read),
                "holder": text(View::Sources),
                "locator": text(View::Whole),
                "links": links,
            }),
            Kind::Inquiry => json!({
                "case": text(View::Read),
                "entries": [entry],
                "wanted": text(View::Read),
                "use": "lead",
                "due": "2999-01-01",
            }),
            Kind::Reply => panic!("the node writes a reply"),
        };
        document["marking"] = new.marking.level.json();
        let partner = new.marking.is_releasable.then_some(MEMBERS[1 - owner]);
        document["marking"]["releasable_to"] = Value::from_iter(partner);
        document.to_string().into_bytes()
    }
}
