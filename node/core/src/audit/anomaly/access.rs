//! One access, with the data that the rules need.

use std::collections::BTreeSet;

use crate::audit::access::{AccessRecord, AccessedResource, NOT_RELEASED, NOTHING_SHOWN, Outcome, PAGE_SENT};
use crate::audit::anomaly::finding::Identity;
use crate::audit::anomaly::track::{ReadRecordKey, Weight};
use crate::list::BallotId;
use crate::members::member::MemberId;
use crate::members::spiffe::Role;
use crate::records::record::RecordId;

const OPEN: &str = "RecordService/GetRecord";
/// With these views, any call has shown something of a record.
const SHOWN: [&str; 7] = ["title", "name", "public_part", "read", "read_sources", "approval", "purpose"];
/// These views show no text.
const TITLES: [&str; 3] = ["discover", "title", "name"];
/// The RPCs that show every record which they name, unless its view says otherwise.
pub(super) const READS: &[&str] = &[
    OPEN,
    "RecordService/ListRecords",
    "InquiryService/ListInquiries",
    "InquiryService/ListFittingRecords",
    "ApprovalService/GetApproval",
    "SetService/ListApprovalItems",
    "RecordService/ListDrafts",
    "RecordService/ExportDrafts",
    "RecordService/WatchRecords",
    "DossierService/ExportDossier",
    "PersonalDataService/SearchPerson",
];

#[derive(Debug)]
pub(super) struct Access<'a> {
    pub(super) leaf: u64,
    pub(super) record: &'a AccessRecord,
    /// The records that were read or sent. Empty if the access was refused.
    pub(super) records: Vec<RecordId>,
    /// Those of them of which a text was shown.
    pub(super) texts: BTreeSet<RecordId>,
    ballots: Vec<BallotId>,
    pub(super) sent_to: Option<MemberId>,
}

impl<'a> Access<'a> {
    pub(super) fn of(leaf: u64, record: &'a AccessRecord) -> Self {
        let allowed = record.outcome == Outcome::Allowed;
        let sent_to = if allowed && record.action == PAGE_SENT { record.member } else { None };
        let is_read = allowed && record.who.as_ref().is_some_and(|who| who.role() != Role::Node);
        let mut records = Vec::new();
        let mut texts = BTreeSet::new();
        if sent_to.is_some() || is_read {
            let shown = record.touched.iter().filter(|touched| match touched.view.as_deref().unwrap_or_default() {
                "retract" | "left_out" | NOTHING_SHOWN => false,
                view => sent_to.is_some() || READS.contains(&record.action.as_str()) || SHOWN.contains(&view),
            });
            for touched in shown {
                let Ok(id) = touched.resource.parse::<RecordId>() else { continue };
                records.push(id);
                if !TITLES.contains(&touched.view.as_deref().unwrap_or_default()) {
                    texts.insert(id);
                }
            }
            records.sort_unstable();
            records.dedup();
        }
        Self {
            leaf,
            record,
            sent_to: sent_to.filter(|_| !records.is_empty()),
            records,
            texts,
            ballots: ballots_shown(record),
        }
    }

    pub(super) fn shown(&self) -> impl Iterator<Item = Weight> {
        let record =
            |id: &RecordId| Weight::Record { shown: ReadRecordKey::Record(*id), is_text: self.texts.contains(id) };
        let ballot = |id: &BallotId| Weight::Record { shown: ReadRecordKey::Ballot(*id), is_text: false };
        self.records.iter().map(record).chain(self.ballots.iter().map(ballot))
    }

    pub(super) fn is_refusal(&self) -> bool {
        let AccessRecord { outcome, action, touched, .. } = self.record;
        *outcome == Outcome::Denied && !(action == NOT_RELEASED && touched.iter().all(AccessedResource::is_taken_back))
    }

    /// A person must have opened a record, because even a page that is refused makes other calls that are allowed.
    pub(super) fn ends_refusals(&self) -> bool {
        let is_of_person = self.record.who.as_ref().is_some_and(|who| who.role() != Role::Node);
        self.record.outcome == Outcome::Allowed && (!is_of_person || self.record.action == OPEN)
    }

    /// The person, if the access read records.
    pub(super) fn reading_person(&self) -> Option<Identity> {
        let who = self.record.who.as_ref().filter(|who| who.role() != Role::Node && self.shown().next().is_some())?;
        Some(Identity::Id(who.clone()))
    }

    /// The person that read records, or the party that records were sent to.
    pub(super) fn reader(&self) -> Option<Identity> {
        self.sent_to.map(Identity::Party).or_else(|| self.reading_person())
    }

    pub(super) fn anybody(&self) -> Identity {
        match &self.record.who {
            Some(who) => Identity::Id(who.clone()),
            // The port does not identify anybody.
            None => Identity::Source(match self.record.from.rsplit_once(':') {
                Some((host, port)) if port.parse::<u16>().is_ok() => host.to_owned(),
                _ => self.record.from.clone(),
            }),
        }
    }
}

/// Lists and tasks show the name on a ballot, and log only its id. A leaf that names the proposal counts that instead.
fn ballots_shown(record: &AccessRecord) -> Vec<BallotId> {
    let may_read = record.who.as_ref().is_some_and(|who| matches!(who.role(), Role::Operator | Role::Approver));
    let names_proposal = record.touched.iter().any(|it| matches!(it.view.as_deref(), Some("public_part" | "name")));
    if !may_read || names_proposal || record.outcome != Outcome::Allowed {
        return Vec::new();
    }
    // The length spares nearly every leaf a failed parse.
    let digests = record.touched.iter().filter(|touched| touched.resource.len() == 2 * size_of::<BallotId>());
    digests.filter_map(|touched| touched.resource.parse().ok()).collect()
}
