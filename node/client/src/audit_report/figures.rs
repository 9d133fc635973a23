//! What a report counts. A figure depends on one leaf alone, so that a search finds exactly the rows behind it. Only a
//! recall has several leaves and counts once: see `recalls.rs`.

use std::collections::BTreeSet;

use comity_core::audit::access::{
    APPROVAL_SETTLED, APPROVER_PREFIX, AccessRecord, AccessedResource, BEGIN_PREFIX, NOT_RELEASED, NOTHING_SHOWN,
    Outcome, PAGE_SENT, RECORD_ERASED, SEGMENT_ARCHIVED, TABLED,
};
use comity_core::list::EntryId;
use comity_core::members::pins::{PINS_APPLIED, PINS_FROM_FILE};
use comity_core::messages::rpc::{RecordingRule, Rpc};
use comity_core::records::clearance::changes::ClearanceEvent;
use comity_core::sharing::dossier::AUTHORITY_PREFIX;
use comity_core::{RecordId, Role};
use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::accesses::{Access, Touch};

const DECIDE: &str = Rpc::named("ApprovalService/DecideApproval").name;
const EXPORT_DOSSIER: &str = Rpc::named("DossierService/ExportDossier").name;
const EXPORT_DRAFTS: &str = Rpc::named("RecordService/ExportDrafts").name;
const EXPORT_RECORD: &str = Rpc::named("PersonalDataService/ExportRecord").name;
const FEED: &str = Rpc::named("RecordService/WatchRecords").name;
const EXPORT_LOG: &str = Rpc::named("AuditService/ExportAccessLog").name;
const FETCH_RECALLS: &str = Rpc::named("PeerService/FetchRecalls").name;
const ANSWER_RECALL: &str = Rpc::named("PeerService/AnswerRecall").name;
const START_RECALL: &str = Rpc::named("RecallService/StartRecall").name;
const RECALL_LOST: &str = Rpc::named("RecallService/RecallLostRecords").name;
/// What changes or confirms policies or keys without an approval.
const CHANGES: [&str; 7] = [
    Rpc::named("PolicyService/SetPartyGroup").name,
    Rpc::named("PolicyService/DeletePartyGroup").name,
    Rpc::named("PolicyService/ConfirmPolicies").name,
    Rpc::named("PolicyService/ConfirmPins").name,
    Rpc::named("RevocationService/SubmitRevocationList").name,
    Rpc::named("MemberService/SubmitSigned").name,
    Rpc::named("NodeService/RotateStoreKey").name,
];

/// The kind of the figure with the own records whose recall was requested, sent or answered.
pub(super) const ALL_RECORDS: &str = "requested";
/// The kind of a notice, and of the figure with all recalls of one partner.
pub(super) const ALL_RECALLS: &str = "recall";
pub(super) const UNANSWERED: &str = "unanswered";

comity_core::words! {
    /// A part of the report. Each says what the `subject`, `object` and `kind` of its figures are.
    pub enum Section {
        /// Calls by this member's people, without routine ones. The Monday of the week.
        Weeks = "weeks",
        /// Versions of records that went to a partner. The partner, and as the kind the view.
        Sent = "sent",
        /// The authority, the entry, and `written` for a dossier or the view of a record in it.
        Dossiers = "dossiers",
        /// The partner and its last answer. This member stands for all records.
        RecallsMade = "recalls_made",
        /// The originator, and what this node did or answered last.
        RecallsReceived = "recalls_received",
        /// The person or partner, or nothing for a stranger; and as the kind the reason.
        Refusals = "refusals",
        /// The person, or nothing for the node; what was changed; and the action, or what happened to a pin or
        /// a clearance.
        Changes = "changes",
        /// Declarations of a loss.
        Losses = "losses",
        /// The person, or nothing for the node; and what left the store.
        Exports = "exports",
        /// Each leaf once. The section that explains it; or else nothing, its outcome, and as the kind its action.
        Leaves = "leaves",
    }
}

impl Section {
    /// The kinds of a section that is shown as a grid, in the order of its columns.
    pub const fn kinds(self) -> &'static [&'static str] {
        match self {
            Self::Sent => &["discover", "read", "read_sources", "public_part", "retract"],
            Self::Dossiers => &["written", "read", "read_sources"],
            // Nodes before 0.5.0 did not log which answer they got.
            Self::RecallsMade => {
                &[ALL_RECORDS, ALL_RECALLS, "destroyed", "retained", "cannot_comply", "answered", UNANSWERED]
            }
            Self::RecallsReceived => &[ALL_RECALLS, "destroyed", "retained", "cannot_comply", "deleted"],
            Self::Exports => {
                &["drafts_exported", "records_copied", "records_fed", "log_exports", "records_erased", "archive_files"]
            }
            Self::Weeks | Self::Refusals | Self::Changes | Self::Losses | Self::Leaves => &[],
        }
    }
}

/// One thing that is counted.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Figure {
    pub section: Section,
    pub subject: String,
    pub object: String,
    pub kind: String,
}

impl Figure {
    pub(super) fn new(section: Section, subject: &str, object: &str, kind: &str) -> Self {
        Self { section, subject: subject.to_owned(), object: object.to_owned(), kind: kind.to_owned() }
    }

    pub(super) fn week(monday: Date) -> Self {
        Self { subject: monday.to_string(), ..Self::new(Section::Weeks, "", "", "") }
    }

    pub fn losses() -> Self {
        Self::new(Section::Losses, "", "", "")
    }

    /// One row for each time that an access counts for this figure.
    pub fn rows(&self, access: &Access, zone: &TimeZone) -> Vec<Touch> {
        let mut rows = Vec::new();
        Self::each(&access.record, zone, |figure, thing| {
            rows.extend(self.covers(&figure).then(|| access.touch_of(thing)))
        });
        rows
    }

    pub(super) fn is_of_recalls(&self) -> bool {
        matches!(self.section, Section::RecallsMade | Section::RecallsReceived)
    }

    /// Behind a sum of recalls are all their steps.
    fn covers(&self, other: &Self) -> bool {
        let is_same_table = self.is_of_recalls() && self.section == other.section;
        match self.kind.as_str() {
            ALL_RECORDS if is_same_table => true,
            ALL_RECALLS | UNANSWERED if is_same_table => self.subject == other.subject,
            _ => self == other,
        }
    }

    /// Calls `count` each time that a record counts for a figure, with the thing that its row shows.
    ///
    /// INVARIANT: exactly one of these figures is of [`Section::Leaves`], whatever the record says.
    pub(super) fn each(record: &AccessRecord, zone: &TimeZone, mut count: impl FnMut(Self, Option<&AccessedResource>)) {
        let mut explained_by = None;
        Self::each_known(record, zone, |figure, thing| {
            // The chart of the weeks does not say what was done.
            if figure.section != Section::Weeks {
                explained_by = Some(figure.section);
            }
            count(figure, thing);
        });
        let row = match explained_by {
            Some(section) => Self::new(Section::Leaves, section.as_str(), "", ""),
            None if record.begun_call().is_some() => {
                Self::new(Section::Leaves, "", record.outcome.as_str(), BEGIN_PREFIX.trim_end())
            }
            None if record.action == NOT_RELEASED => {
                Self::new(Section::Leaves, "", Outcome::Allowed.as_str(), "share ended")
            }
            None => Self::new(Section::Leaves, "", record.outcome.as_str(), &record.action),
        };
        count(row, record.touched.first());
    }

    /// The row of all further leaves, if there are too many different actions.
    pub(super) fn other_leaves() -> Self {
        Self::new(Section::Leaves, "", "", "other actions")
    }

    fn each_known(record: &AccessRecord, zone: &TimeZone, mut count: impl FnMut(Self, Option<&AccessedResource>)) {
        use Section as S;
        let (action, first) = (record.action.as_str(), record.touched.first());
        let party = record.member.as_ref().map_or("", |member| member.as_str());
        let person = record.who.as_ref().filter(|who| who.role() != Role::Node);
        let name = || person.map(ToString::to_string).unwrap_or_default();
        if person.is_some() && Rpc::find(action).is_some_and(|rpc| rpc.recording == RecordingRule::EachCall) {
            let day = zone.to_datetime(record.at.to_jiff()).date();
            count(Self::week(day.saturating_sub(day.weekday().to_monday_zero_offset().days())), first);
        }
        let mut count = |section, subject: &str, object: &str, kind: &str, thing: Option<&AccessedResource>| {
            count(Self::new(section, subject, object, kind), thing);
        };
        let things = record.touched.iter().map(|thing| (Some(thing), thing, thing.view.as_deref()));
        let reason = record.reason.as_deref().unwrap_or_default();
        match (record.outcome, action) {
            (Outcome::Denied, NOT_RELEASED) => {
                let refused = things.filter(|(_, thing, _)| !thing.is_taken_back());
                refused.for_each(|(it, ..)| count(S::Refusals, party, "", reason, it));
            }
            (Outcome::Denied, _) if person.is_some() => count(S::Refusals, &name(), "", reason, first),
            (Outcome::Denied, _) => count(S::Refusals, party, "", reason, first),
            (Outcome::Failed, _) => {}
            (Outcome::Allowed, PAGE_SENT | TABLED) => {
                things.for_each(|(it, _, view)| count(S::Sent, party, "", view.unwrap_or_default(), it));
            }
            (Outcome::Allowed, EXPORT_DOSSIER) => {
                let entry = record.touched.iter().find(|thing| thing.resource.parse::<EntryId>().is_ok());
                let entry = entry.map_or("", |entry| &entry.resource);
                for (it, thing, view) in things {
                    if let Some(authority) = thing.because.iter().find_map(|why| why.strip_prefix(AUTHORITY_PREFIX)) {
                        count(S::Dossiers, authority, entry, view.unwrap_or("written"), it);
                    }
                }
            }
            (Outcome::Allowed, FETCH_RECALLS) => {
                things.for_each(|(it, ..)| count(S::RecallsMade, party, "", ALL_RECALLS, it))
            }
            (Outcome::Allowed, EXPORT_DRAFTS | FEED) => {
                let kind = if action == FEED { "records_fed" } else { "drafts_exported" };
                let records = things.filter(|(_, thing, _)| thing.resource.parse::<RecordId>().is_ok());
                let shown = records.filter(|(.., view)| !matches!(*view, Some("left_out" | NOTHING_SHOWN)));
                shown.for_each(|(it, ..)| count(S::Exports, &name(), "", kind, it));
            }
            (Outcome::Allowed, EXPORT_RECORD) => {
                // One call copies many records, and names each once for every version.
                let mut counted = BTreeSet::new();
                let records = things.filter(|(_, thing, _)| counted.insert(&thing.resource));
                records.for_each(|(it, ..)| count(S::Exports, &name(), "", "records_copied", it));
            }
            (Outcome::Allowed, EXPORT_LOG) => count(S::Exports, &name(), "", "log_exports", first),
            // The rest was done even if its answer was withheld.
            (_, SEGMENT_ARCHIVED) => count(S::Exports, "", "", "archive_files", first),
            (_, RECORD_ERASED) => things.for_each(|(it, thing, _)| {
                let approver = thing.because.iter().find_map(|why| why.strip_prefix(APPROVER_PREFIX));
                count(S::Exports, approver.unwrap_or_default(), "", "records_erased", it);
            }),
            (_, START_RECALL | RECALL_LOST) => count(S::RecallsMade, party, "", ALL_RECORDS, first),
            (_, ANSWER_RECALL) => {
                things.for_each(|(it, _, view)| count(S::RecallsMade, party, "", view.unwrap_or("answered"), it));
            }
            (_, "recall") => {
                things.for_each(|(it, _, view)| count(S::RecallsReceived, party, "", view.unwrap_or_default(), it));
            }
            (_, DECIDE | APPROVAL_SETTLED) => {
                let erased = things.clone().filter(|(.., view)| *view == Some("erased"));
                erased.for_each(|(it, ..)| count(S::Exports, &name(), "", "records_erased", it));
                for (it, thing, view) in things.clone() {
                    if let Some(event) = view.filter(|view| view.parse::<ClearanceEvent>().is_ok()) {
                        count(S::Changes, &name(), &thing.because.join(": "), event, it);
                    }
                }
                let is_setting = |name: &str| name.starts_with("policy/") || ["people", "keys"].contains(&name);
                let changed = things.filter(|(_, thing, view)| *view == Some("done") && is_setting(&thing.resource));
                changed.for_each(|(it, thing, _)| count(S::Changes, &name(), &thing.resource, action, it));
            }
            (_, PINS_APPLIED | PINS_FROM_FILE) => things.for_each(|(it, thing, view)| {
                count(
                    S::Changes,
                    &name(),
                    thing.because.first().unwrap_or(&thing.resource),
                    view.unwrap_or(action),
                    it,
                );
            }),
            (_, "declare loss") => count(S::Losses, "", "", "", first),
            _ if CHANGES.contains(&action) => {
                count(S::Changes, &name(), first.map_or("", |thing| &thing.resource), action, first);
            }
            _ => {}
        }
    }
}
