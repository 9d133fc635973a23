//! One access record that a node sent, and what it says about each thing that the access touched.

use std::collections::BTreeSet;

use comity_core::audit::access::{
    AccessRecord, AccessedResource, NOT_RELEASED, NOTHING_SHOWN, Outcome, PAGE_RECEIVED, PAGE_SENT, TABLED,
};
use comity_core::messages::rpc::Rpc;
use comity_core::sharing::dossier::AUTHORITY_PREFIX;
use comity_core::sharing::recall::Answer;
use comity_core::{MemberId, Role, Timestamp};

use super::logged::LoggedAccess;

const ANSWER_RECALL: &str = Rpc::named("PeerService/AnswerRecall").name;

/// One leaf, parsed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Access {
    pub leaf: u64,
    pub record: AccessRecord,
}

/// The node sent access records that cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidAccess {
    #[error("what the node sent as log entry {leaf} is not a valid access record: {field}")]
    Record { leaf: u64, field: &'static str },
    #[error("the node sent log entry {leaf} after log entry {} and all before it", next.saturating_sub(1))]
    Order { leaf: u64, next: u64 },
}

impl Access {
    /// Parses what a node sent.
    ///
    /// # Errors
    /// It is not an access record.
    pub fn read(wire: LoggedAccess) -> Result<Self, InvalidAccess> {
        let leaf = wire.leaf;
        record(wire).map(|record| Self { leaf, record }).map_err(|field| InvalidAccess::Record { leaf, field })
    }

    /// What the access did to each thing that it touched, or one row without a thing if it touched none. If a leaf names a thing once
    /// with a version and once without, that is one row.
    pub fn touches(&self) -> Vec<Touch> {
        let record = &self.record;
        let touched = record.touched.iter().filter(|thing| !self.only_ends_share_of(thing));
        let touched: BTreeSet<_> = touched.map(key).collect();
        let versioned = touched.iter().filter(|(_, version, ..)| !version.is_empty());
        let versioned: BTreeSet<&String> = versioned.map(|(resource, ..)| resource).collect();
        let is_named_with_version =
            |resource: &String, version: &str| version.is_empty() && versioned.contains(resource);
        let touches = touched.iter().filter(|(resource, version, ..)| !is_named_with_version(resource, version));
        let touches: Vec<Touch> = touches.map(|thing| self.touch(thing.clone())).collect();
        if record.touched.is_empty() { vec![self.touch(Default::default())] } else { touches }
    }

    /// The node logs a share that its own people have ended like a refusal, but nobody has asked for anything.
    fn only_ends_share_of(&self, thing: &AccessedResource) -> bool {
        self.record.action == NOT_RELEASED && thing.is_taken_back()
    }

    /// What the access did to one of the things that it touched.
    pub(crate) fn touch_of(&self, thing: Option<&AccessedResource>) -> Touch {
        let touch = self.touch(thing.map(key).unwrap_or_default());
        // The rows of a report's figure have every beginning, whether or not its call has ended.
        if touch.part == Part::Unfinished { Touch { part: Part::Person, ..touch } } else { touch }
    }

    /// Whether a thing with this view was refused, although the call was answered.
    pub fn refuses(&self, view: &str) -> bool {
        match view {
            // A case page and the news have the record's id.
            "no_title" => !self.record.action.starts_with("CaseService/"),
            // The request for a set has the name of what it leaves out.
            "left_out" => !self.record.action.starts_with("SetService/"),
            _ => view == NOTHING_SHOWN,
        }
    }

    fn touch(&self, (resource, version, view, policies): ResourceKey) -> Touch {
        let record = &self.record;
        let part = match (record.outcome, record.action.as_str(), &record.who) {
            _ if record.begun_call().is_some() => Part::Unfinished,
            // Nobody saw what was withheld.
            (Outcome::Denied | Outcome::Failed | Outcome::Withheld, ..) => Part::Refused,
            _ if self.refuses(&view) => Part::Refused,
            (_, PAGE_SENT, _) if view == "retract" => Part::Withdrawn,
            (_, PAGE_SENT | TABLED, _) => Part::Sent,
            (_, PAGE_RECEIVED, _) => Part::Received,
            (.., Some(who)) if who.role() != Role::Node => Part::Person,
            _ => Part::Other,
        };
        let who = match (&record.who, part) {
            (_, Part::Sent | Part::Withdrawn | Part::Received) => String::new(),
            (Some(who), _) => who.to_string(),
            (None, _) => record.from.clone(),
        };
        Touch {
            part,
            party: record.member,
            who,
            action: record.action.clone(),
            resource,
            version,
            view,
            policies,
            reason: record.reason.clone().unwrap_or_default(),
        }
    }
}

/// Resource, version, view and policies.
type ResourceKey = (String, String, String, BTreeSet<String>);

fn key(touched: &AccessedResource) -> ResourceKey {
    let version = touched.version.map(|version| version.to_string()).unwrap_or_default();
    let view = touched.view.clone().unwrap_or_default();
    (touched.resource.clone(), version, view, touched.because.iter().cloned().collect())
}

/// Parses the record. The error is the name of the invalid field.
fn record(wire: LoggedAccess) -> Result<AccessRecord, &'static str> {
    let at = wire.time.map(Timestamp::from_jiff).ok_or("time")?;
    let outcome = match wire.outcome.as_str() {
        "allowed" => Outcome::Allowed,
        "denied" => Outcome::Denied,
        "failed" => Outcome::Failed,
        "withheld" => Outcome::Withheld,
        _ => return Err("outcome"),
    };
    let mut touched = Vec::with_capacity(wire.touched.len());
    for t in wire.touched {
        let version = non_empty(t.version).map(|version| version.parse().map_err(|_| "version")).transpose()?;
        touched.push(AccessedResource { resource: t.resource, version, view: non_empty(t.view), because: t.because });
    }
    Ok(AccessRecord {
        who: non_empty(wire.who).map(|who| who.parse().map_err(|_| "who")).transpose()?,
        member: non_empty(wire.member).map(|member| member.parse().map_err(|_| "member")).transpose()?,
        outcome,
        reason: non_empty(wire.reason),
        touched,
        request_id: non_empty(wire.request_id),
        count: wire.count,
        ..AccessRecord::new(at, wire.from, wire.action)
    })
}

fn non_empty(text: String) -> Option<String> {
    Some(text).filter(|text| !text.is_empty())
}

/// What kind of access it was.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// Something was sent to a party.
    Sent,
    /// Something was withdrawn from a party.
    Withdrawn,
    /// By one of this member's people.
    Person,
    /// Something came from its originator.
    Received,
    /// By another node, or by this one itself.
    Other,
    /// It was refused, it failed, or its answer was withheld.
    Refused,
    /// One of this member's people began a call, and no leaf says how it ended.
    Unfinished,
}

/// What one access did to one thing. Equal ones are counted together.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Touch {
    pub part: Part,
    /// The member of the person or node, or the member that a page was sent to.
    pub party: Option<MemberId>,
    /// The person or node, or an address if it is unknown. Empty for a page to a party.
    pub who: String,
    /// Such as `RecordService/GetRecord`.
    pub action: String,
    /// The record, entry, ballot or approval. Empty if nothing was touched.
    pub resource: String,
    /// Empty if the thing has no versions.
    pub version: String,
    /// `discover`, `read`, `read_sources`, or the search text.
    pub view: String,
    /// The policies that allowed or forbade it.
    pub policies: BTreeSet<String>,
    /// Why it was refused.
    pub reason: String,
}

impl Touch {
    /// The authority for which the thing was written into a dossier.
    pub fn authority(&self) -> Option<&str> {
        self.policies.iter().find_map(|it| it.strip_prefix(AUTHORITY_PREFIX))
    }

    /// The party's answer to a recall, if it is one.
    pub fn recall_answer(&self) -> Option<Answer> {
        self.view.parse().ok().filter(|_| self.action == ANSWER_RECALL && self.part != Part::Refused)
    }

    /// Whether somebody asked for the thing, and did not get it. No party asks for what a policy keeps from it.
    pub fn is_refused_request(&self) -> bool {
        self.part == Part::Refused && self.action != NOT_RELEASED
    }
}

#[cfg(test)]
mod tests {
    use comity_proto::v1;

    use super::*;

    fn access(touched: Vec<AccessedResource>) -> Access {
        let at = Timestamp::from_micros(1_800_000_000_000_000).unwrap();
        Access { leaf: 1, record: AccessRecord { touched, ..AccessRecord::new(at, "10.0.0.1:5", "x") } }
    }

    #[test]
    fn the_invalid_field_of_a_record_is_named() {
        let good = v1::AccessRecord {
            time: Some(prost_types::Timestamp::default()),
            outcome: "allowed".into(),
            ..Default::default()
        };
        assert!(Access::read(good.clone().into()).is_ok());
        let failed = Access::read(v1::AccessRecord { who: "king".into(), leaf: 9, ..good }.into());
        assert_eq!(failed, Err(InvalidAccess::Record { leaf: 9, field: "who" }));
    }

    #[test]
    fn the_end_of_a_share_is_no_refusal() {
        let thing =
            |id, why: &str| AccessedResource { because: vec![why.to_owned()], ..AccessedResource::resource(id) };
        let mut release = access(vec![thing("recalled", "taken-back"), thing("blocked", "default-deny")]);
        release.record.action = NOT_RELEASED.to_owned();
        release.record.outcome = Outcome::Denied;
        let [blocked] = <[Touch; 1]>::try_from(release.touches()).unwrap();
        assert_eq!((blocked.resource.as_str(), blocked.part), ("blocked", Part::Refused));
        assert!(!blocked.is_refused_request());
    }

    #[test]
    fn a_resource_that_a_leaf_names_twice_is_one_row() {
        let version = Some("00000000000000000000000000000001".parse().unwrap());
        let plain = AccessedResource::resource("FR-P-0000000000000000");
        let read = AccessedResource { version, ..plain.clone().by("read") };
        let touches = access(vec![plain, read, AccessedResource::resource("other")]).touches();
        let views: Vec<_> = touches.iter().map(|touch| (touch.resource.as_str(), touch.view.as_str())).collect();
        assert_eq!(views, [("FR-P-0000000000000000", "read"), ("other", "")]);
        assert_eq!(access(Vec::new()).touches()[0].resource, "");
    }
}
