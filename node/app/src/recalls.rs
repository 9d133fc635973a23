//! Recalls: asking all receivers of a record to delete it, erasing it here, and answering the recalls of partners.

mod answering;
pub(crate) mod applicant_copy;
pub(crate) mod due_erasures;
pub(crate) mod erasure;
mod hidden_dossiers;
mod holds;
pub(crate) mod lost;
pub(crate) mod many_erasures;
pub(crate) mod take_back;
mod texts;
pub(crate) mod transport;
pub(crate) mod uses;

use comity_consensus::Consensus;
use comity_core::approvals::action::RecallAction;
use comity_core::approvals::outcome::Outcome;
use comity_core::records::document::{Document, Recall};
use comity_core::sharing::dossier::Addressee;
use comity_core::sharing::recall::AnswerStatement;
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical::Hex32;
use comity_core::{KnownSync, Marking, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::NationalStore;
use comity_store::recalls::{RecallError, ReceivedRecall, StoredRecall};
use comity_store::records::{NewRecord, RecordError};
use tokio::sync::watch;

use crate::access_log::AccessLog;
use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::dossiers::given::Addressees;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::members::Members;
use crate::plan::{PlanContext, PlanResult};
use crate::policies::Policies;
use crate::records::cautions::RecordCautions;
use crate::records::drafting::RecordEditor;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::services::RecordServices;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

/// The most recalls of one answer to a party.
const RECALLS_MAX: usize = 100;
/// How many received recalls are read at a time.
const ROWS_PER_STEP: usize = 500;

/// After how many seconds a party that has not fetched a recall is shown as unreachable. Nodes normally fetch it within
/// seconds.
const UNREACHABLE_AFTER_SECONDS: i64 = 30;

app_service! {
    /// Recalls by this member and by partners.
    Recalls
}

/// The state that clones of [`Recalls`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    access_log: AccessLog,
    policies: Policies,
    record_visibility: RecordVisibility,
    record_notes: RecordNotes,
    record_reader: RecordReader,
    record_editor: RecordEditor,
    record_cautions: RecordCautions,
    dossiers: Dossiers,
    /// Changes when a recall was made.
    recalled: watch::Sender<u64>,
    /// Changes when there is a new answer for an originator.
    answered: watch::Sender<u64>,
    /// For how many days backups of this node keep what was destroyed.
    backup_days: u32,
    /// Held while approved erasures are carried on.
    erasing: tokio::sync::Mutex<()>,
}

/// The status of a recall.
#[derive(Debug, Clone)]
pub struct RecallView {
    /// What was asked, and what each party answered.
    pub recall: StoredRecall,
    /// Each party's full answer, in the order of the parties.
    pub answers: Vec<Option<AnswerStatement>>,
    /// The addressees for whom the record was approved in a dossier. No node can tell them of the recall.
    pub dossiers: Vec<Addressee>,
    /// A marking that covers both the recall and the dossiers in `dossiers`.
    pub marking: Marking,
}

/// INVARIANT: stored summaries have these words, and [`Recalls::remove_hidden_dossiers`] looks for them.
fn dossier_in_summary(to: &Addressee) -> String {
    format!("the dossier for {to}, whom you must tell yourselves")
}

impl Recalls {
    pub(crate) fn new(
        members: Members,
        (store, consensus): (NationalStore, Consensus),
        access_log: AccessLog,
        policies: Policies,
        records: &RecordServices,
        dossiers: Dossiers,
        backup_days: u32,
    ) -> Self {
        Self(KnownSync::new(Fields {
            members,
            store,
            consensus,
            access_log,
            policies,
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            record_reader: records.reader.clone(),
            record_editor: records.editor.clone(),
            record_cautions: records.cautions.clone(),
            dossiers,
            recalled: watch::Sender::new(0),
            answered: watch::Sender::new(0),
            backup_days,
            erasing: tokio::sync::Mutex::default(),
        }))
    }

    /// Asks that a record be recalled from everybody who ever received it.
    ///
    /// # Errors
    /// There is none, it is withdrawn or recalled already, or nobody ever received it.
    #[boxed]
    pub async fn request_recall(
        &self,
        author: &SpiffeId,
        record: RecordId,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        let row = match self.record_visibility.current(author, record, None).await {
            // It may be a lost record that partners hold. A person who is not cleared gets the same error as for no
            // record.
            Err(AppError::NotFound(_)) if record.originator() == self.members.member() => {
                return self.request_recall_of_lost(author, Some(record), reason).await;
            }
            found => found?,
        };
        if self.has_nothing_to_recall(author, record).await? {
            return Err(self.record_reader.nobody_to_recall_from(&row).await?);
        }
        let parties = self.store.outbox().ever_received(record).await.map_err(InternalError::Store)?;
        let dossiers = self.dossiers.addressees_of(Some(author), record).await?.named;
        let marking = Marking { releasable_to: [].into(), ..row.document.marking().clone() };
        let recall = Recall { marking, about: record, reason };
        Document::Recall(recall.clone()).check()?;
        let outside = dossiers.iter().map(dossier_in_summary);
        let names: Vec<String> = parties.iter().map(ToString::to_string).chain(outside).collect();
        let summary = format!("recall {record} from {}", names.join(", "));
        let action = RecallAction::Recall {
            recall: Box::new(recall),
            id: fresh::record(self.members.member(), RecordKind::Recall)?,
            version: fresh::version()?,
            salts: [fresh::salt()?, fresh::salt()?],
        };
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, Some(row.version)))
    }

    /// Whether an own record has never left, as far as the person may know. Its recall is then refused.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn has_nothing_to_recall(&self, person: &SpiffeId, record: RecordId) -> Result<bool, AppError> {
        let parties = self.store.outbox().ever_received(record).await.map_err(InternalError::Store)?;
        Ok(parties.is_empty() && self.dossiers.addressees_of(Some(person), record).await?.named.is_empty())
    }

    pub(crate) async fn recall(
        &self,
        author: &SpiffeId,
        recall: &Recall,
        id: RecordId,
        version: VersionId,
        salts: [Hex32; 2],
    ) -> Result<Outcome, AppError> {
        // INVARIANT: a recall is hidden like its record, whose marking may have been raised since the request.
        let record = self.store.records().get(recall.about).await.map_err(InternalError::Store)?;
        let marking = record.map_or(recall.marking.clone(), |row| recall.marking.combine(row.document.marking()));
        let document = Document::Recall(Recall { marking, ..recall.clone() });
        let new = NewRecord {
            id,
            version,
            document,
            author: author.clone(),
            at: comity_system::now(),
            salts,
            request_id: None,
        };
        let started = self.store.recalls().start(new).await?;
        self.notify_recalls();
        let tabling = self.tabling_of(recall.about).await?;
        Ok(Outcome::Recalled { record: recall.about, parties: started.parties.len(), recall: id, tabling })
    }

    /// The approval that is tabling a record. A recall cannot stop a command that other nodes hold.
    pub(crate) async fn tabling_of(&self, record: RecordId) -> Result<Option<String>, AppError> {
        let row = self.store.records().get(record).await;
        match row {
            Ok(row) => Ok(row.and_then(|row| row.tabling)),
            // A damaged record must be recalled all the same.
            Err(error) if error.is_damage() => Ok(None),
            Err(error) => Err(InternalError::Store(error).into()),
        }
    }

    /// The status of a recall, by its own id or by that of the record.
    ///
    /// # Errors
    /// There is none, or this person may not see it.
    #[boxed]
    pub async fn recall_status(&self, person: &SpiffeId, id: RecordId) -> Result<RecallView, AppError> {
        let found = self.store.recalls().get(id).await.map_err(InternalError::Store)?;
        let found = found.ok_or(AppError::NotFound("recall"))?;
        if !self.may_see_made(person, &found).await? {
            return Err(AppError::NotFound("recall"));
        }
        let dossiers = self.dossiers.addressees_of(Some(person), found.record).await?;
        let mut view = self.view_of(found);
        view.name_dossiers(dossiers);
        Ok(view)
    }

    /// Recalls of this member that a person may see, newest first, continuing after `after`.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn recalls_made(
        &self,
        person: &SpiffeId,
        mut after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<RecallView>, AppError> {
        let mut views = Vec::new();
        // Hidden recalls do not count towards `limit`.
        while views.len() < limit {
            let found = self.store.recalls().list(after, limit).await.map_err(InternalError::Store)?;
            let Some(last) = found.last() else { break };
            after = Some(last.recall);
            for recall in found {
                if views.len() < limit && self.may_see_made(person, &recall).await? {
                    views.push(self.view_of(recall));
                }
            }
        }
        let records = Vec::from_iter(views.iter().map(|view| view.recall.record));
        let mut addressees = self.dossiers.addressees(Some(person), &records).await?;
        for view in &mut views {
            view.name_dossiers(addressees.remove(&view.recall.record).unwrap_or_default());
        }
        Ok(views)
    }

    /// A recall that was stored before 0.5.0 has the marking of its request, which may be below the record's.
    pub(crate) async fn may_see_made(&self, person: &SpiffeId, made: &StoredRecall) -> Result<bool, AppError> {
        Ok(self.record_visibility.may_know(person, made.recall).await?
            && self.record_visibility.may_know_existing(person, made.record).await?)
    }

    fn view_of(&self, recall: StoredRecall) -> RecallView {
        let answers = recall.parties.iter().map(|party| party.envelope.as_deref().and_then(answer_statement)).collect();
        RecallView { marking: recall.marking.clone(), recall, answers, dossiers: Vec::new() }
    }

    /// Recalls that reached this node and that a person may learn of, newest first, continuing after `after`.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn recalls_received(
        &self,
        person: &SpiffeId,
        mut after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<ReceivedRecall>, AppError> {
        let mut views = Vec::new();
        // Hidden recalls do not count towards `limit`.
        while views.len() < limit {
            let found = self.store.received_recalls().list_after(after, limit).await.map_err(InternalError::Store)?;
            let Some(last) = found.last() else { break };
            after = Some(last.recall);
            for recall in found {
                if views.len() < limit && self.record_visibility.may_know_recall(person, &recall).await? {
                    views.push(recall);
                }
            }
        }
        Ok(views)
    }

    /// The recalls that reached this node, that are wanted, and that the person may learn of.
    pub(crate) async fn received_among(
        &self,
        person: &SpiffeId,
        is_wanted: &(dyn Fn(&ReceivedRecall) -> bool + Sync),
    ) -> Result<Vec<ReceivedRecall>, AppError> {
        let (mut after, mut recalls) = (None, Vec::new());
        loop {
            let found = self.store.received_recalls().list_after(after, ROWS_PER_STEP).await;
            let mut found = found.map_err(InternalError::Store)?;
            after = found.get(ROWS_PER_STEP - 1).map(|last| last.recall);
            found.retain(is_wanted);
            recalls.extend(self.record_visibility.known_recalls(person, found).await?);
            if after.is_none() {
                return Ok(recalls);
            }
        }
    }

    /// Wakes the partners' requests that wait for recalls.
    pub(crate) fn notify_recalls(&self) {
        self.recalled.send_modify(|n| *n = n.wrapping_add(1));
    }

    /// These actions say all that they write, so their plan is only that nothing prevents it.
    ///
    /// INVARIANT: no share and no edit prevents a recall or a taking back.
    pub(crate) async fn plan(&self, context: PlanContext<'_>, action: &RecallAction) -> PlanResult<()> {
        match action {
            RecallAction::Recall { recall, id, .. } => self.plan_recall(recall.about, *id).await,
            RecallAction::RecallLost { record: Some(record), .. } => Ok(self.ensure_is_lost(context, *record).await?),
            RecallAction::HoldCopy { record, because: Some(_) } => Ok(self.ensure_has_copy(*record).await?),
            RecallAction::CannotComply { recall, because: None } => {
                Ok(self.ensure_may_answer_destroyed(context, *recall).await?)
            }
            RecallAction::Erase(erasure) => self.plan_erasure(context, erasure).await,
            RecallAction::EraseMany(erasures) => Ok(self.plan_erasures(context, erasures).await?),
            RecallAction::RecallLost { record: None, .. }
            | RecallAction::HoldCopy { because: None, .. }
            | RecallAction::TakeBack(_)
            | RecallAction::EraseReasons { .. }
            | RecallAction::CannotComply { because: Some(_), .. } => Ok(()),
        }
    }

    /// A record has one recall, which may be this one from before a crash.
    async fn plan_recall(&self, record: RecordId, id: RecordId) -> PlanResult<()> {
        match self.store.recalls().get(record).await.map_err(InternalError::Store)? {
            Some(made) if made.record == record && made.recall != id => {
                Err(RecordError::Recalled { id: record, at: made.started }.into())
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Carries out an action that has a plan.
    pub(crate) async fn commit(
        &self,
        action: &RecallAction,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        match action {
            RecallAction::Recall { recall, id, version, salts } => {
                self.recall(author, recall, *id, *version, *salts).await
            }
            RecallAction::RecallLost { record, until, reason, seed } => {
                self.recall_lost(author, *record, *until, reason, *seed).await
            }
            RecallAction::HoldCopy { record, because } => {
                self.hold_copy(*record, because.clone(), author, approver).await
            }
            RecallAction::TakeBack(take_back) => self.take_back(take_back).await,
            RecallAction::Erase(erasure) => self.erase(erasure).await,
            RecallAction::EraseMany(erasures) => self.begin_erasures(erasures, author, approver).await,
            RecallAction::EraseReasons { review, .. } => self.erase_reasons(review).await,
            RecallAction::CannotComply { recall, because } => self.cannot_comply(*recall, because.clone()).await,
        }
    }
}

/// What a stored answer says. It was verified or signed before it was stored.
pub(crate) fn answer_statement(envelope: &[u8]) -> Option<AnswerStatement> {
    comity_core::values::canonical::from_slice(&Envelope::from_bytes(envelope).ok()?.payload).ok()
}

impl From<RecallError> for AppError {
    fn from(error: RecallError) -> Self {
        match error {
            RecallError::NotAsked { .. } | RecallError::NotARecall { .. } => Self::NotFound("recall"),
            RecallError::Record(error) => error.into(),
            RecallError::Store(error) => Self::Internal(InternalError::Store(error)),
        }
    }
}

impl RecallView {
    fn name_dossiers(&mut self, addressees: Addressees) {
        self.marking = addressees.markings.iter().fold(self.marking.clone(), |all, next| all.combine(next));
        self.dossiers = addressees.into_named();
    }

    /// One party's status in a word: its answer, or whether it has fetched the recall.
    pub fn standing(&self, party: usize, now: Timestamp) -> &'static str {
        let Some(found) = self.recall.parties.get(party) else { return "" };
        match (found.answer, found.fetched) {
            (Some(answer), _) => answer.as_str(),
            (None, Some(_)) => "told",
            (None, None) if now.as_seconds() - self.recall.started.as_seconds() >= UNREACHABLE_AFTER_SECONDS => {
                "unreachable"
            }
            (None, None) => "not_reached_yet",
        }
    }
}

#[cfg(test)]
pub(crate) mod take_back_tests;
#[cfg(test)]
mod tests;
