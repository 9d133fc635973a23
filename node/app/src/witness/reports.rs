//! The heads that other witnesses have reported, until they are compared with a head that the log offers here.

use std::collections::BTreeMap;

use comity_core::MemberId;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};

/// For each log, one report of each witness. A log's reports are in the order in which the witnesses began to
/// wait, so that no witness can keep another's report from being checked.
#[derive(Debug, Default)]
pub(super) struct Reports(BTreeMap<MemberId, Vec<Report>>);

/// A head that the log signed for another witness.
#[derive(Debug)]
pub(super) struct Report {
    pub(super) witness: MemberId,
    pub(super) incarnation: u64,
    pub(super) note: SignedCheckpoint,
}

impl Reports {
    pub(super) fn add(&mut self, log: MemberId, report: Report) {
        let reports = self.0.entry(log).or_default();
        match reports.iter_mut().find(|earlier| earlier.witness == report.witness) {
            Some(earlier) if earlier.incarnation < report.incarnation => *earlier = report,
            // Otherwise a witness could change the head that the log must prove between its tries.
            Some(_) => {}
            None => reports.push(report),
        }
    }

    /// The reported heads that a log of this incarnation and size must contain. Those of earlier incarnations are dropped.
    pub(super) fn up_to(&mut self, log: MemberId, incarnation: u64, size: u64) -> Vec<SignedCheckpoint> {
        let reports = self.0.entry(log).or_default();
        reports.retain(|report| report.incarnation >= incarnation);
        let within = |report: &&Report| report.incarnation == incarnation && report.note.checkpoint.size <= size;
        reports.iter().filter(within).map(|report| report.note.clone()).collect()
    }

    /// Drops all reports of a head that has been checked.
    pub(super) fn remove(&mut self, log: MemberId, head: &Checkpoint) {
        self.0.entry(log).or_default().retain(|report| report.note.checkpoint != *head);
    }
}
