//! Records that this node's store has lost and partners hold: seeing which they are, and recalling them, one by one or all at once.

use std::collections::BTreeMap;

use comity_core::approvals::action::RecallAction;
use comity_core::approvals::outcome::Outcome;
use comity_core::counted;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, Recall};
use comity_core::sharing::holder::AfterRestore;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId, sha256};
use comity_store::records::NewRecord;
use comity_store::restore::lost::LostRecord;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::plan::PlanContext;
use crate::recalls::Recalls;
use crate::records::ensure_not_taken_back;

/// The most lost records that one approval recalls.
const RECALL_MAX: usize = 10_000;
/// How many are read at once, or recalled in one transaction.
const STEP: usize = 200;

/// A record that this node's store has, and on which a restore has left a decision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UndecidedRecord {
    /// Its id.
    pub record: RecordId,
    /// Each situation of the record, with the parties that are in it.
    pub situations: BTreeMap<AfterRestore, Vec<MemberId>>,
    /// The terms of the copies whose share is lost, or that the policy has ended.
    pub terms: BTreeMap<MemberId, ShareTerms>,
}

impl Recalls {
    /// Lost records, by the order of their ids, continuing after `after`.
    ///
    /// # Errors
    /// This person is not cleared for them, or the store cannot be read.
    #[boxed]
    pub async fn lost_records(
        &self,
        person: &SpiffeId,
        after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<LostRecord>, AppError> {
        if !self.record_visibility.may_see_lost(person) {
            return Err(not_cleared());
        }
        Ok(self.store.lost_records().list(after, limit).await.map_err(InternalError::Store)?)
    }

    /// The records on which a restore has left a decision, ordered by id, after `after`. Only for people who are cleared
    /// for them.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn undecided_records(
        &self,
        person: &SpiffeId,
        mut after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<UndecidedRecord>, AppError> {
        let mut undecided = Vec::new();
        // Hidden records do not count towards `limit`.
        while undecided.len() < limit {
            let found = self.store.outbox().withheld(after, limit).await.map_err(InternalError::Store)?;
            let Some((last, _)) = found.last() else { break };
            after = Some(*last);
            for record in self.with_situations(found).await? {
                if undecided.len() < limit && self.record_visibility.may_know(person, record.record).await? {
                    undecided.push(record);
                }
            }
        }
        Ok(undecided)
    }

    /// Leaves out the records of which nothing is open any more.
    async fn with_situations(&self, found: Vec<(RecordId, Vec<MemberId>)>) -> Result<Vec<UndecidedRecord>, AppError> {
        let pairs = found.iter().flat_map(|(record, parties)| parties.iter().map(|party| (*record, *party)));
        let of_parties = self.policies.after_restore(pairs.collect()).await?;
        let ids: Vec<RecordId> = found.iter().map(|(record, _)| *record).collect();
        let of_records = self.out_of_date(&ids).await?;
        let mut undecided = Vec::new();
        for (record, parties) in found {
            let of_record = of_records.get(&record).copied();
            let mut situations: BTreeMap<_, Vec<MemberId>> = of_record.into_iter().map(|it| (it, Vec::new())).collect();
            for party in parties {
                if let Some(situation) = of_parties.get(&(record, party)).copied().or(of_record) {
                    situations.entry(situation).or_default().push(party);
                }
            }
            let mut terms = BTreeMap::new();
            if situations.keys().any(|it| it.has_reported_terms()) {
                terms = self.store.records().terms_of_lost_shares(record).await.map_err(InternalError::Store)?;
            }
            if !situations.is_empty() {
                undecided.push(UndecidedRecord { record, situations, terms });
            }
        }
        Ok(undecided)
    }

    /// Selects the records that go nowhere because of what happened to them after the backup.
    async fn out_of_date(&self, ids: &[RecordId]) -> Result<BTreeMap<RecordId, AfterRestore>, AppError> {
        let records = self.store.records();
        let mut found = BTreeMap::new();
        for step in ids.chunks(STEP) {
            for row in records.with_lost_versions(step).await.map_err(InternalError::Store)? {
                if ensure_not_taken_back(&row).is_ok() && records.expect_up_to_date(&row).is_err() {
                    let is_withdrawn = records.was_withdrawn(row.id);
                    found.insert(row.id, if is_withdrawn { AfterRestore::Withdrawn } else { AfterRestore::Replaced });
                }
            }
        }
        Ok(found)
    }

    /// Asks that a lost record be recalled from everybody who holds it. Without `record`, all that are known to be
    /// lost.
    ///
    /// # Errors
    /// There is none, this person is not cleared for it, or the reason is invalid.
    #[boxed]
    pub async fn request_recall_of_lost(
        &self,
        author: &SpiffeId,
        record: Option<RecordId>,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        let lost = self.store.lost_records();
        let until = comity_system::now();
        let summary = match record {
            Some(record) => {
                let parties = lost.parties(record).await.map_err(InternalError::Store)?;
                if !self.record_visibility.may_see_lost(author) {
                    return Err(AppError::NotFound(record.kind().as_str()));
                }
                let names: Vec<String> = parties.iter().map(ToString::to_string).collect();
                format!("recall {record}, which this node's database has lost, from {}", names.join(", "))
            }
            None => {
                if !self.record_visibility.may_see_lost(author) {
                    return Err(not_cleared());
                }
                let found = lost.to_recall(until, RECALL_MAX).await.map_err(InternalError::Store)?.len();
                if found == 0 {
                    return Err(nothing_lost());
                }
                let records = counted(found, "record");
                format!("recall {records} that this node's database has lost from everybody who holds them")
            }
        };
        let marking = self.record_visibility.marking_of_lost();
        let about = record.unwrap_or(RecordId::new(self.members.member(), RecordKind::Recall, [0; 10]));
        Document::Recall(Recall { marking, about, reason: reason.clone() }).check()?;
        let action = RecallAction::RecallLost { record, until, reason, seed: fresh::salt()? };
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, None))
    }

    /// Checks that a party holds the record, unless its recall is made already.
    pub(super) async fn ensure_is_lost(&self, context: PlanContext<'_>, record: RecordId) -> Result<(), AppError> {
        let parties = self.store.lost_records().parties(record).await.map_err(InternalError::Store)?;
        let is_recalled = self.store.recalls().get(record).await.map_err(InternalError::Store)?.is_some();
        if parties.is_empty() && !(is_recalled && context.is_open()) {
            return Err(AppError::NotFound(record.kind().as_str()));
        }
        Ok(())
    }

    pub(crate) async fn recall_lost(
        &self,
        author: &SpiffeId,
        record: Option<RecordId>,
        until: Timestamp,
        reason: &str,
        seed: Hex32,
    ) -> Result<Outcome, AppError> {
        let lost = self.store.lost_records();
        let records = match record {
            Some(record) => vec![record],
            None => lost.to_recall(until, RECALL_MAX).await.map_err(InternalError::Store)?,
        };
        let mut recalled = 0;
        for step in records.chunks(STEP) {
            let new = step.iter().map(|record| self.recall_of_lost(author, *record, reason, seed)).collect();
            recalled += self.store.recalls().start_all(new).await?;
        }
        self.notify_recalls();
        let left = lost.to_recall(until, 1).await.map_err(InternalError::Store)?.len();
        Ok(Outcome::LostRecordsRecalled { count: recalled, has_more: record.is_none() && left > 0 })
    }

    fn recall_of_lost(&self, author: &SpiffeId, about: RecordId, reason: &str, seed: Hex32) -> NewRecord {
        self.drawn_recall(
            author,
            Recall { marking: self.record_visibility.marking_of_lost(), about, reason: reason.into() },
            seed,
        )
    }

    /// The id, version and salts are derived from `seed`, so that a retry makes the same recall.
    pub(super) fn drawn_recall(&self, author: &SpiffeId, recall: Recall, seed: Hex32) -> NewRecord {
        let record = recall.about;
        let drawn = |what: &str| sha256(format!("{what}/{seed}/{record}").as_bytes());
        let (mut id, mut version) = ([0; 10], [0; 16]);
        id.iter_mut().zip(drawn("id")).for_each(|(to, from)| *to = from);
        version.iter_mut().zip(drawn("version")).for_each(|(to, from)| *to = from);
        NewRecord {
            id: RecordId::new(self.members.member(), RecordKind::Recall, id),
            version: VersionId::new(version),
            document: Document::Recall(recall),
            author: author.clone(),
            at: comity_system::now(),
            salts: [Hex32(drawn("read")), Hex32(drawn("sources"))],
            request_id: None,
        }
    }
}

fn not_cleared() -> AppError {
    AppError::Forbidden {
        reason: Reason::NotCleared,
        problem:
            "how secret a lost record was is lost, too: only who is cleared for this node's highest classification \
             level sees them"
                .into(),
    }
}

fn nothing_lost() -> AppError {
    AppError::Precondition {
        reason: Reason::NothingToRecall,
        problem:
            "no partner has said that it holds a record which this node's database has lost and which is not recalled"
                .into(),
    }
}
