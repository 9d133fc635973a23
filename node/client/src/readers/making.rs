//! Makes a report of readers from the node's own access log.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::audit::access::Attested;
use comity_core::messages::rpc::Rpc;
use comity_core::{RecordId, SpiffeId};
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::file::ReportFile;
use super::report::{Extent, Reader, ReadersReport, ReportedCheckpoint};
use crate::accesses::{Access, AccessFilter, NotRead, Part, Touch, UnsearchedParts, WatchedResource, each};
use crate::answer::DisplayNames;
use crate::connection::Node;
use crate::log_trust::{NotProven, bundle_of_leaves, cosigned_checkpoint, verified_heads, verify_bundle};
use crate::refusal::CallError;

/// The calls that take a record out of the node.
const EXPORTS: [&str; 2] =
    [Rpc::named("RecordService/WatchRecords").name, Rpc::named("RecordService/ExportDrafts").name];
const OPEN_APPROVAL: &str = Rpc::named("ApprovalService/GetApproval").name;
const LOG_REPORT: &str = Rpc::named("AuditService/LogReadersReport").name;

/// A report before its auditor has chosen whom it names.
#[derive(Debug, Clone)]
pub struct OwnReaders {
    /// It names nobody.
    pub report: ReadersReport,
    /// The user name of each of its readers, in the same order.
    pub people: Vec<String>,
    /// Whether people have read it after the checkpoint, which the report leaves out.
    pub has_later_accesses: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum NoReport {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    NotRead(#[from] NotRead),
    #[error(transparent)]
    NotProven(#[from] NotProven),
    #[error("it is this member's own record")]
    OwnRecord,
    #[error("the log does not know this record: it never reached this node")]
    NeverReceived,
    #[error("too few other members have countersigned the access log, so the report would prove nothing")]
    TooFewCosigners,
    #[error("{0} is not among its readers")]
    NoReader(String),
}

impl OwnReaders {
    /// Reads the log and its archives up to the newest cosigned checkpoint. Nothing is written.
    pub async fn find(node: &Node, record: RecordId) -> Result<Self, NoReport> {
        if record.originator() == node.member() {
            return Err(NoReport::OwnRecord);
        }
        let cosigned = cosigned_checkpoint(node).await?;
        if !cosigned.attested.is_witnessed() {
            return Err(NoReport::TooFewCosigners);
        }
        let watched = WatchedResource::get(node, &record.to_string()).await?;
        let mut tally = ReaderTally::default();
        let mut later = ReaderTally::default();
        let mut unsearched = UnsearchedParts::default();
        for id in &watched.ids {
            let filter = AccessFilter { resource: Some(id.clone()), ..AccessFilter::default() };
            let take = |access: &Access| {
                let tally = if access.leaf < cosigned.checkpoint.size { &mut tally } else { &mut later };
                watched.touches(access).iter().for_each(|touch| tally.add(touch, access));
            };
            unsearched = each(node, &filter, take).await?;
        }
        let was_tabled = watched.ballots().next().is_some();
        if !tally.was_received && !was_tabled && unsearched.is_empty() {
            return Err(NoReport::NeverReceived);
        }
        let (people, readers) = tally.into_readers().into_iter().unzip();
        let checkpoint = cosigned.checkpoint;
        let report = ReadersReport {
            record,
            party: node.member(),
            checkpoint: ReportedCheckpoint { origin: checkpoint.origin, size: checkpoint.size, root: checkpoint.root },
            until_day: day_of_cosigning(&cosigned.attested),
            lacks_archives: unsearched.archived > 0,
            loss_day: unsearched.loss_time.map(day),
            readers,
        };
        Ok(Self { report, people, has_later_accesses: !later.people.is_empty() })
    }

    /// Has the node log the report, and returns its file. The `named` people get their display or their user names.
    pub async fn into_file(
        self,
        node: &Node,
        named: &BTreeSet<String>,
        display_names: &DisplayNames,
    ) -> Result<Vec<u8>, NoReport> {
        let Self { mut report, people, .. } = self;
        if let Some(stranger) = named.iter().find(|name| !people.contains(name)) {
            return Err(NoReport::NoReader(stranger.clone()));
        }
        for (reader, person) in report.readers.iter_mut().zip(&people).filter(|(_, person)| named.contains(*person)) {
            reader.name = Some(display_names.of(person).unwrap_or(person).to_owned());
        }
        let request = v1::LogReadersReportRequest {
            record: report.record.to_string(),
            report_sha256: report.sha256().to_string(),
            request_id: node.request_id(),
        };
        let leaf = node.audit().log_readers_report(request).await.map_err(CallError::from)?.into_inner().leaf;
        // Asking for the checkpoint makes the node collect cosignatures for the new leaf.
        let trust = verified_heads(node).await?.trust;
        let bundle = bundle_of_leaves(node, vec![leaf], vec![report.checkpoint.size]).await?;
        if !verify_bundle(&trust, &bundle).map_err(NotProven::from)?.attested.is_witnessed() {
            return Err(NoReport::TooFewCosigners);
        }
        Ok(ReportFile::new(report, &bundle).to_json())
    }
}

#[derive(Debug, Default)]
struct ReaderTally {
    was_received: bool,
    /// By user name, each with the leaf of their first access.
    people: BTreeMap<String, (u64, Reader)>,
}

impl ReaderTally {
    fn add(&mut self, touch: &Touch, access: &Access) {
        self.was_received |= touch.part == Part::Received;
        // Otherwise an auditor's first report would make them a reader in the second.
        if touch.part != Part::Person || touch.action == LOG_REPORT {
            return;
        }
        let Some(person) = access.record.who.as_ref().map(SpiffeId::name) else { return };
        let saw = extent(touch);
        let today = day(access.record.at.to_jiff());
        let new = Reader { number: 0, name: None, saw, has_exported: false, first_day: today, last_day: today };
        let (first_leaf, reader) = self.people.entry(person.to_owned()).or_insert((access.leaf, new));
        *first_leaf = access.leaf.min(*first_leaf);
        reader.saw = reader.saw.max(saw);
        let is_export = EXPORTS.contains(&touch.action.as_str()) || touch.authority().is_some();
        reader.has_exported |= is_export && saw > Extent::Existence;
        reader.first_day = reader.first_day.min(today);
        reader.last_day = reader.last_day.max(today);
    }

    fn into_readers(self) -> Vec<(String, Reader)> {
        let mut people: Vec<_> = self.people.into_iter().collect();
        people.sort_by_key(|(_, (first_leaf, _))| *first_leaf);
        (1..).zip(people).map(|(number, (person, (_, reader)))| (person, Reader { number, ..reader })).collect()
    }
}

fn extent(touch: &Touch) -> Extent {
    match touch.view.as_str() {
        "read_sources" => Extent::Sources,
        "read" | "public_part" => Extent::Text,
        // Leaves of 0.6.0 and earlier have this view for a document in an approval.
        "approval" if touch.action == OPEN_APPROVAL => Extent::Text,
        "title" | "name" | "left_out" => Extent::Title,
        _ => Extent::Existence,
    }
}

/// A log without other members needs no cosignature, and its checkpoint is of this moment.
fn day_of_cosigning(attested: &Attested) -> Date {
    let first = attested.cosigners.iter().map(|(_, seconds)| *seconds).min();
    let first = first.and_then(|seconds| Timestamp::from_second(i64::try_from(seconds).ok()?).ok());
    day(first.unwrap_or_else(|| comity_system::now().to_jiff()))
}

fn day(at: Timestamp) -> Date {
    TimeZone::UTC.to_datetime(at).date()
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};

    use super::*;

    #[test]
    fn a_person_is_one_reader_in_all_roles_and_nobody_becomes_one_by_a_refusal() {
        let log = [
            ("operator/refused", "RecordService/GetRecord", "denied"),
            ("operator/zoe", "RecordService/ListRecords", "title"),
            ("operator/hidden", "RecordService/ListTitles", "no_title"),
            ("operator/feed", "RecordService/WatchRecords", "read"),
            ("approver/zoe", "ApprovalService/GetApproval", "read_sources"),
            ("operator/zoe", "RecallService/ListRecalls", ""),
            ("auditor/reporter", LOG_REPORT, ""),
            ("operator/late", "RecordService/WatchRecords", "recall"),
        ];
        let mut tally = ReaderTally::default();
        for (leaf, (who, action, view)) in (0_u8..).zip(log) {
            let at = comity_core::Timestamp::from_micros(i64::from(leaf) * 86_400_000_000).unwrap();
            let record = AccessRecord {
                who: format!("spiffe://de.example/{who}").parse().ok(),
                outcome: if view == "denied" { Outcome::Denied } else { Outcome::Allowed },
                touched: vec![AccessedResource::resource("FR-E-0000000000000000").by(view)],
                ..AccessRecord::new(at, "x", action)
            };
            let access = Access { leaf: u64::from(leaf), record };
            access.touches().iter().for_each(|touch| tally.add(touch, &access));
        }
        let readers = tally.into_readers();
        let found = readers.iter().map(|(person, it)| {
            (it.number, person.as_str(), it.saw, it.has_exported, it.first_day.day(), it.last_day.day())
        });
        let expected = [
            (1, "zoe", Extent::Sources, false, 2, 6),
            (2, "feed", Extent::Text, true, 4, 4),
            (3, "late", Extent::Existence, false, 8, 8),
        ];
        assert_eq!(found.collect::<Vec<_>>(), expected);
    }
}
