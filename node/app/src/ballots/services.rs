//! Makes the services for ballots. Each may use only those before it.

use comity_store::NationalStore;

use crate::access_log::AccessLog;
use crate::agreed_list::AgreedList;
use crate::ballots::batches::{self, BallotBatches};
use crate::ballots::cautions::{self, BallotCautions};
use crate::ballots::last_comparison::LastComparison;
use crate::ballots::order::TablingOrder;
use crate::ballots::planning::{self, BallotPlanner};
use crate::ballots::reading::{self, BallotReader};
use crate::ballots::requests::{self, BallotRequests};
use crate::ballots::submission::{self, BallotSubmitter};
use crate::delistings::Delistings;
use crate::members::Members;
use crate::records::services::RecordServices;

/// The services for ballots. Another service keeps only those that it uses.
#[derive(Clone)]
pub struct BallotServices {
    pub reader: BallotReader,
    pub submitter: BallotSubmitter,
    pub planner: BallotPlanner,
    pub requests: BallotRequests,
    pub batches: BallotBatches,
    pub cautions: BallotCautions,
}

impl BallotServices {
    pub(crate) fn new(
        members: &Members,
        store: &NationalStore,
        access_log: &AccessLog,
        agreed_list: &AgreedList,
        delistings: &Delistings,
        records: &RecordServices,
    ) -> Self {
        let reader = BallotReader::from(reading::Fields {
            members: members.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            order: TablingOrder::default(),
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            record_reader: records.reader.clone(),
        });
        let submitter = BallotSubmitter::from(submission::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            access_log: access_log.clone(),
            agreed_list: agreed_list.clone(),
            #[cfg(test)]
            quorum: Default::default(),
        });
        let planner = BallotPlanner::from(planning::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            record_notes: records.notes.clone(),
            record_reader: records.reader.clone(),
            record_editor: records.editor.clone(),
            record_cautions: records.cautions.clone(),
            record_sharing: records.sharing.clone(),
            reader: reader.clone(),
            submitter: submitter.clone(),
        });
        let requests = BallotRequests::from(requests::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            record_editor: records.editor.clone(),
            reader: reader.clone(),
            submitter: submitter.clone(),
            planner: planner.clone(),
        });
        let batches = BallotBatches::from(batches::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            last_comparison: LastComparison::default(),
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            reader: reader.clone(),
            submitter: submitter.clone(),
            planner: planner.clone(),
            requests: requests.clone(),
        });
        let cautions = BallotCautions::from(cautions::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            delistings: delistings.clone(),
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            record_reader: records.reader.clone(),
            record_cautions: records.cautions.clone(),
            reader: reader.clone(),
            planner: planner.clone(),
            batches: batches.clone(),
        });
        Self { reader, submitter, planner, requests, batches, cautions }
    }
}
