//! Verifies a partner's report of readers at the originator.

use std::collections::BTreeSet;

use comity_core::audit::access::readers::leaf_of_report;
use comity_core::{MemberId, RecordId};

use super::file::ReportFile;
use super::report::ReadersReport;
use crate::accesses::{Access, AccessFilter, NotRead, Part, WatchedResource, each};
use crate::bundle::{BundleFault, Trust};
use crate::connection::Node;
use crate::log_trust::verify_bundle;

/// The parties that an own record was ever sent to. Only these can report on it.
#[derive(Debug, Clone)]
pub struct Receivers {
    record: RecordId,
    pub parties: BTreeSet<MemberId>,
    /// Whether the log has lost something, or lacks archives.
    may_be_incomplete: bool,
}

/// Why a file does not count as a partner's report on a record.
#[derive(Debug, thiserror::Error)]
pub enum UnprovenReport {
    #[error("it is not a report of readers ({0})")]
    NotAReport(String),
    #[error("it is about another record, {0}")]
    OtherRecord(RecordId),
    #[error("its proof: {0}")]
    Proof(#[from] BundleFault),
    #[error("it claims to be from {claimed}, but its proof is from the log of {proven}")]
    OtherParty { claimed: MemberId, proven: MemberId },
    #[error("it is from {0}, to which this record was never sent")]
    NoReceiver(MemberId),
    #[error("too few other members have countersigned its proof")]
    TooFewCosigners,
    #[error("it is not the report that its proof is for: it was changed")]
    Changed,
    #[error("its proof does not continue the checkpoint that it names")]
    OtherCheckpoint,
}

impl Receivers {
    pub async fn get(node: &Node, record: RecordId) -> Result<Self, NotRead> {
        let filter = AccessFilter { resource: Some(record.to_string()), ..AccessFilter::default() };
        let mut parties = BTreeSet::new();
        let take = |access: &Access| {
            let sent = access.touches().into_iter().filter(|touch| touch.part == Part::Sent);
            let of_record = sent.filter(|touch| filter.resource.as_ref() == Some(&touch.resource));
            parties.extend(of_record.filter_map(|touch| touch.party));
        };
        let unsearched = each(node, &filter, take).await?;
        Ok(Self { record, parties, may_be_incomplete: !unsearched.is_empty() })
    }

    /// The parties that were sent any of the own records among these, at any time. Whoever asks about a period must
    /// still learn that those parties may have read it then.
    pub async fn of_all(node: &Node, watched: &WatchedResource) -> Result<BTreeSet<MemberId>, NotRead> {
        let records = watched.ids.iter().filter_map(|id| id.parse::<RecordId>().ok());
        let mut parties = BTreeSet::new();
        for record in Vec::from_iter(records.filter(|record| record.originator() == node.member())) {
            parties.extend(Self::get(node, record).await?.parties);
        }
        Ok(parties)
    }

    /// The report in a file, if one of these parties has logged it, and others have cosigned that.
    pub fn verify(&self, trust: &Trust, file: &[u8]) -> Result<ReadersReport, UnprovenReport> {
        let file: ReportFile = serde_json::from_slice(file).map_err(not_a_report)?;
        let proven = verify_bundle(trust, &file.bundle().map_err(not_a_report)?)?;
        let report = file.report;
        if report.record != self.record {
            return Err(UnprovenReport::OtherRecord(report.record));
        }
        if report.party != proven.attested.member {
            return Err(UnprovenReport::OtherParty { claimed: report.party, proven: proven.attested.member });
        }
        if !self.parties.contains(&report.party) && !self.may_be_incomplete {
            return Err(UnprovenReport::NoReceiver(report.party));
        }
        if !proven.attested.is_witnessed() {
            return Err(UnprovenReport::TooFewCosigners);
        }
        let is_its_leaf = |leaf: &Access| leaf.record == leaf_of_report(leaf.record.at, report.sha256());
        if !proven.accesses.iter().any(is_its_leaf) {
            return Err(UnprovenReport::Changed);
        }
        if proven.roots.get(&report.checkpoint.size) != Some(&report.checkpoint.root) {
            return Err(UnprovenReport::OtherCheckpoint);
        }
        Ok(report)
    }
}

fn not_a_report(error: impl std::error::Error) -> UnprovenReport {
    UnprovenReport::NotAReport(error.to_string())
}
