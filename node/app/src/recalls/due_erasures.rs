//! Carries out an approved erasure of several records: recalls each that has left, and erases it when its time has come.
//!
//! INVARIANT: a note on each record says that its erasure is approved, and goes with the record. Every other step
//! follows from the store, so a restart loses none. A line in the file of erasures outlasts a restore.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use comity_core::approvals::action::BulkErasure;
use comity_core::approvals::outcome::Outcome;
use comity_core::audit::access::{APPROVER_PREFIX, AccessRecord, AccessedResource, BEGIN_PREFIX, RECORD_ERASED};
use comity_core::personal_data::erased_record::ErasedRecord;
use comity_core::personal_data::erasure::{ErasureObstacle, ErasureResidue};
use comity_core::records::document::Recall;
use comity_core::sharing::recall::Answer;
use comity_core::values::canonical::Hex32;
use comity_core::values::code::Code as _;
use comity_core::{Marking, RecordId, SpiffeId, VersionId};
use comity_store::approvals::{Approval, StoredOutcome};
use comity_store::notes::NoteKind;
use comity_store::records::StoredRecord;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::recalls::many_erasures::{each_once, passes};
use crate::recalls::uses::{PossibleUses, UsesFor};
use crate::recalls::{Recalls, UNREACHABLE_AFTER_SECONDS};
use crate::records::notes::stored::Note;

/// The least time between two looks at the erasures that wait.
const PAUSE: Duration = Duration::from_secs(1);
/// The time until the next attempt after a failure. Each attempt can add a leaf to the access log.
const PAUSE_AFTER_FAILURE: Duration = Duration::from_mins(1);
/// The reason that is stored with each recall. The reason of the erasure stays in its approval.
const RECALL_REASON: &str = "It is to be erased.";

/// A note that two people have decided to erase a record.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct DueErasure {
    version: VersionId,
    author: SpiffeId,
    approver: SpiffeId,
    /// The seed of the approved [`BulkErasure`], which is the same for all records of one approval.
    seed: Hex32,
    /// Whether the node has given up this erasure, so that people must decide again.
    is_stopped: bool,
}

impl Note for DueErasure {
    const KIND: NoteKind = NoteKind::DueErasure;
}

/// An approved erasure for which a person is needed.
pub(crate) struct UnfinishedErasure {
    pub(crate) record: RecordId,
    /// Whether the node has given up the erasure. If not, it is waiting for a party that has not answered.
    pub(crate) is_stopped: bool,
    /// Identifies the approval, so that a second approval for the same record gives a new task.
    pub(crate) occasion: Hex32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Recall,
    Wait,
    Erase,
    Stop,
}

impl Recalls {
    pub(super) async fn begin_erasures(
        &self,
        erasures: &BulkErasure,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        let before = self.due_erasures().await?;
        let mut notes = Vec::new();
        let mut remains = Vec::new();
        for (&record, &version) in &erasures.records {
            remains.extend(self.remains_after_answers(None, record).await?);
            // An attempt before a crash may have stopped or erased it.
            if !self.is_erased(record).await? && before.get(&record).is_none_or(|due| due.seed != erasures.seed) {
                let due = DueErasure {
                    version,
                    author: author.clone(),
                    approver: approver.clone(),
                    seed: erasures.seed,
                    is_stopped: false,
                };
                notes.push((record, due));
            }
        }
        let records = Vec::from_iter(notes.iter().map(|(record, _)| *record));
        self.store.eraser().note_approved(&records, erasures.seed).await.map_err(InternalError::Store)?;
        self.record_notes.add_notes(author, notes).await?;
        self.continue_erasures().await?;
        let due = self.due_erasures().await?;
        let with = |is_stopped: Option<bool>| {
            let records = erasures.records.keys().copied();
            records.filter(|record| due.get(record).map(|due| due.is_stopped) == is_stopped).collect()
        };
        // The outcome's readers may not know of every dossier.
        remains.retain(|remainder| !matches!(remainder, ErasureResidue::Dossier { .. }));
        // The node goes on trying, and warns its administrator.
        remains
            .extend((!self.store.eraser().empty_log().await.unwrap_or(false)).then_some(ErasureResidue::WriteAheadLog));
        let remains = each_once(remains);
        Ok(Outcome::ErasuresBegun {
            erased: with(None),
            waiting: with(Some(false)),
            stopped: with(Some(true)),
            remains,
        })
    }

    /// The stored outcome of several erasures is that of their approval. This puts each record where it stands today.
    pub(crate) async fn update_outcome_of_erasures(&self, approval: &mut Approval) -> Result<(), AppError> {
        let outcome = approval.outcome.as_ref().and_then(|stored| Outcome::from_raw(stored.code.as_ref()?));
        let Some(Outcome::ErasuresBegun { mut erased, waiting, stopped, remains }) = outcome else { return Ok(()) };
        let due = self.due_erasures().await?;
        let mut still_waiting = Vec::new();
        let mut still_stopped = Vec::new();
        for record in waiting.iter().chain(&stopped) {
            if self.is_erased(*record).await? {
                erased.push(*record);
            } else if waiting.contains(record) && due.get(record).is_some_and(|due| !due.is_stopped) {
                still_waiting.push(*record);
            } else {
                still_stopped.push(*record);
            }
        }
        let today = Outcome::ErasuresBegun { erased, waiting: still_waiting, stopped: still_stopped, remains };
        approval.outcome = Some(StoredOutcome::from(&today));
        Ok(())
    }

    /// Goes on with the approved erasures whenever the store has changed, until the node stops.
    pub async fn follow_due_erasures(self, shutdown: CancellationToken) {
        let mut changes = self.store.watch_changes();
        let follow = async {
            loop {
                changes.mark_unchanged();
                let done = Box::pin(self.continue_erasures()).await;
                tokio::time::sleep(PAUSE).await;
                match done {
                    Ok(()) if changes.changed().await.is_err() => return,
                    Ok(()) => {}
                    Err(error) => {
                        tracing::error!(%error, "an approved erasure is not carried out yet: will retry");
                        tokio::time::sleep(PAUSE_AFTER_FAILURE).await;
                    }
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    /// Takes every step that is due.
    pub(crate) async fn continue_erasures(&self) -> Result<(), AppError> {
        let _alone = self.erasing.lock().await;
        // Erasing one record can remove the obstacle of another, so repeat until nothing changes.
        let mut has_stepped = true;
        while std::mem::take(&mut has_stepped) {
            let mut by_approval = BTreeMap::<Hex32, (DueErasure, BTreeMap<RecordId, VersionId>)>::new();
            for (record, due) in self.due_erasures().await?.into_iter().filter(|(_, due)| !due.is_stopped) {
                let version = due.version;
                by_approval.entry(due.seed).or_insert((due, BTreeMap::new())).1.insert(record, version);
            }
            for (due, versions) in by_approval.values() {
                has_stepped |= self.take_steps(due, versions).await?;
            }
        }
        Ok(())
    }

    /// Takes one step for each record of one approval. Returns whether any record did not have to wait.
    async fn take_steps(&self, due: &DueErasure, versions: &BTreeMap<RecordId, VersionId>) -> Result<bool, AppError> {
        let steps = self.next_steps(&due.author, versions).await?;
        let mut to_erase = Vec::new();
        for (row, step) in &steps {
            let record = row.id;
            let Some(&version) = versions.get(&record) else { continue };
            match step {
                Step::Wait => {}
                Step::Stop => {
                    let stopped = DueErasure { is_stopped: true, version, ..due.clone() };
                    self.record_notes.add_notes(&due.author, vec![(record, stopped)]).await?;
                }
                Step::Recall => {
                    let marking = Marking { releasable_to: [].into(), ..row.document.marking().clone() };
                    let recall = Recall { marking, about: record, reason: RECALL_REASON.to_owned() };
                    self.store.recalls().start_all(vec![self.drawn_recall(&due.author, recall, due.seed)]).await?;
                    self.notify_recalls();
                }
                Step::Erase => to_erase.push((self.with_ballots(record), version)),
            }
        }
        if !to_erase.is_empty() {
            self.erase_and_log(to_erase, &due.approver).await?;
        }
        Ok(steps.iter().any(|(_, step)| *step != Step::Wait))
    }

    async fn next_steps(
        &self,
        author: &SpiffeId,
        versions: &BTreeMap<RecordId, VersionId>,
    ) -> Result<Vec<(StoredRecord, Step)>, AppError> {
        let ids: Vec<RecordId> = versions.keys().copied().collect();
        let mut steps = Vec::new();
        let mut answered = Vec::new();
        for row in self.store.records().get_many(&ids).await.map_err(InternalError::Store)? {
            let parties = self.parties_of(row.id).await?;
            let is_kept = parties.iter().any(|it| it.answer.is_some_and(|answer| answer != Answer::Destroyed));
            if versions.get(&row.id) != Some(&row.version) || is_kept {
                steps.push((row, Step::Stop));
            } else if parties.iter().any(|it| it.answer.is_none()) {
                steps.push((row, Step::Wait));
            } else {
                answered.push(row);
            }
        }
        // A party can be silent for years, and the other obstacles take long to find.
        if answered.is_empty() {
            return Ok(steps);
        }
        let for_node = self.possible_uses(UsesFor::Node, &ids).await?;
        let for_author = self.possible_uses(UsesFor::Approver(author), &ids).await?;
        let chosen = ids.into_iter().collect();
        for row in answered {
            let mut obstacles = self.obstacles(&row, &BTreeSet::new(), &for_node).await?;
            obstacles.extend(self.obstacles(&row, &BTreeSet::new(), &for_author).await?);
            let step = step_after_answers(&row, &obstacles, &chosen, &for_author);
            steps.push((row, step));
        }
        Ok(steps)
    }

    /// Erases between two leaves, as a call does. After a crash, the first one tells auditors what may have been erased.
    pub(super) async fn erase_and_log(
        &self,
        records: Vec<(ErasedRecord, VersionId)>,
        approver: &SpiffeId,
    ) -> Result<(), AppError> {
        let request_id = hex::encode(fresh::bytes::<16>()?);
        let leaf = |action: &str, ids: &[RecordId]| {
            let touched = ids.iter().map(|&record| AccessedResource {
                because: vec![format!("{APPROVER_PREFIX}{approver}")],
                ..AccessedResource::record(record, None).by("erased")
            });
            AccessRecord {
                touched: touched.collect(),
                request_id: Some(request_id.clone()),
                ..AccessRecord::new(comity_system::now(), "this node", action)
            }
        };
        let mut ids: Vec<RecordId> = records.iter().map(|(erased, _)| erased.record).collect();
        self.access_log.record_access(leaf(&format!("{BEGIN_PREFIX}{RECORD_ERASED}"), &ids)).await?;
        // The next step deals with a record that was edited, fetched or tabled just now.
        let refused = self.store.eraser().erase_all(records, comity_system::now()).await?;
        ids.retain(|record| !refused.contains_key(record));
        Ok(self.access_log.record_access(leaf(RECORD_ERASED, &ids)).await?)
    }

    /// The erasures that are stopped, and those whose recall a party has not answered in the time that a node needs.
    pub(crate) async fn unfinished_erasures(&self) -> Result<Vec<UnfinishedErasure>, AppError> {
        let mut forgotten = self.store.eraser().approved_and_not_erased().await.map_err(InternalError::Store)?;
        let mut due = self.due_erasures().await?;
        // A restore has lost the notes of these, and perhaps the version on which people decided. So they decide again.
        forgotten.retain(|record, seed| due.get(record).is_none_or(|due| due.is_stopped && due.seed != *seed));
        due.retain(|record, _| !forgotten.contains_key(record));
        let as_stopped = |(record, occasion)| UnfinishedErasure { record, is_stopped: true, occasion };
        let mut found: Vec<UnfinishedErasure> = forgotten.into_iter().map(as_stopped).collect();
        for (record, DueErasure { is_stopped, seed, .. }) in due {
            let recall = self.store.recalls().get(record).await.map_err(InternalError::Store)?;
            let is_silent = recall.is_some_and(|recall| {
                comity_system::now().as_seconds() - recall.started.as_seconds() >= UNREACHABLE_AFTER_SECONDS
                    && recall.parties.iter().any(|party| party.answer.is_none())
            });
            found.extend((is_stopped || is_silent).then_some(UnfinishedErasure { record, is_stopped, occasion: seed }));
        }
        Ok(found)
    }

    async fn due_erasures(&self) -> Result<BTreeMap<RecordId, DueErasure>, AppError> {
        let notes = self.record_notes.all_notes::<DueErasure>().await?;
        Ok(notes.into_iter().filter_map(|(record, due)| Some((record.parse().ok()?, due))).collect())
    }
}

/// The step for a record whose recall, if it has one, every party has answered.
fn step_after_answers(
    row: &StoredRecord,
    obstacles: &[ErasureObstacle],
    chosen: &BTreeSet<RecordId>,
    for_author: &PossibleUses<'_>,
) -> Step {
    // Whether an authority was told is known only of the dossiers that the author may see.
    let has_hidden_dossier = for_author.addressees.get(&row.id).is_some_and(|dossiers| dossiers.has_hidden());
    let needs_recall =
        |it: &ErasureObstacle| matches!(it, ErasureObstacle::NotRecalled | ErasureObstacle::WritableDossier { .. });
    if has_hidden_dossier || !obstacles.iter().all(|obstacle| passes(obstacle, row, chosen)) {
        Step::Stop
    } else if row.recalled.is_none() && obstacles.iter().any(needs_recall) {
        Step::Recall
    // A single erasure does not wait until an authority is told, because its people decide after the recall.
    } else if obstacles.is_empty() && !for_author.has_untold_withdrawal(row.id) {
        Step::Erase
    } else {
        Step::Wait
    }
}
