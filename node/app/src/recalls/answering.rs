//! Carries out the recalls of partners, and signs the answers.

use comity_core::audit::access::AccessedResource;
use comity_core::messages::reason::Reason;
use comity_core::sharing::recall::{Answer, AnswerStatement, sign_answer, verify_recall};
use comity_core::signatures::dsse::Envelope;
use comity_core::{FieldProblem, MemberId, RecordId, Violations};
use comity_store::StoreError;
use comity_store::recalls::{NewAnswer, NewReceivedRecall, ReceivedRecall, TakenRecall};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::recalls::{RECALLS_MAX, Recalls};

/// How often an answer is signed again if the hold on the copy changes meanwhile.
const ANSWER_ATTEMPTS_MAX: usize = 5;

impl Recalls {
    /// Carries out a recall that an originator's node signed: deletes the copy unless two people decided that it may not be given
    /// up. [`Self::answer_destroyed`] answers for a deleted copy.
    ///
    /// # Errors
    /// It is not signed by the originator, not about its own record, or the copy could not be deleted.
    #[boxed]
    pub async fn carry_out_recall(&self, origin: MemberId, envelope: &[u8]) -> Result<(), AppError> {
        let refuse = |problem: String| AppError::from(Violations::one("recall", FieldProblem::invalid(problem)));
        let key = self.members.node_key_of(origin)?;
        let signed = Envelope::from_bytes(envelope).map_err(|e| refuse(e.to_string()))?;
        let statement =
            verify_recall(&signed, &key.0, self.members.genesis.federation(), origin, self.members.member());
        let statement = statement.map_err(|e| refuse(e.to_string()))?;
        // If it is known, the originator did not get the answer, or lost it.
        if self.store.received_recalls().deliver_again(statement.recall).await.map_err(InternalError::Store)? {
            return Ok(());
        }
        self.answer(origin, statement.recall, statement.record, envelope.to_vec(), None).await
    }

    pub(crate) async fn answer(
        &self,
        origin: MemberId,
        recall: RecordId,
        record: RecordId,
        envelope: Vec<u8>,
        cannot: Option<String>,
    ) -> Result<(), AppError> {
        let sign = |answer, because| self.sign_and_record(origin, recall, record, answer, Some(because));
        for _ in 0..ANSWER_ATTEMPTS_MAX {
            let hold = self.store.received_recalls().hold(record).await.map_err(InternalError::Store)?;
            let answer = match (cannot.clone(), hold) {
                (Some(because), _) => NewAnswer::CannotComply { reply: sign(Answer::CannotComply, because).await? },
                (None, Some(hold)) => NewAnswer::Retained { reply: sign(Answer::Retained, hold.because).await? },
                (None, None) => {
                    // INVARIANT: the access log has the deletion before it happens. The answer can come much later.
                    self.record_step(origin, recall, record, ReceivedRecall::DELETED).await?;
                    NewAnswer::Destroyed
                }
            };
            let envelope = envelope.clone();
            let new = NewReceivedRecall { recall, record, origin, envelope, at: comity_system::now(), answer };
            if self.store.received_recalls().take(new).await.map_err(InternalError::Store)? == TakenRecall::Taken {
                self.answered.send_modify(|n| *n = n.wrapping_add(1));
                return Ok(());
            }
        }
        Err(AppError::Exhausted { reason: Reason::TooBusy, problem: "holds on the copy come and go: try again".into() })
    }

    /// Removes what was deleted from the store's files, and then answers the recalls of those copies. Returns `false` if a reader of the
    /// database prevents that for now.
    ///
    /// INVARIANT: `destroyed` is signed and recorded only here, when it is true.
    ///
    /// # Errors
    /// The store or the access log failed.
    #[boxed]
    pub async fn answer_destroyed(&self) -> Result<bool, AppError> {
        let recalls = self.store.received_recalls();
        loop {
            let destroyed = match recalls.destroyed_unanswered(RECALLS_MAX).await {
                Err(StoreError::StillInLog) => return Ok(false),
                destroyed => destroyed.map_err(InternalError::Store)?,
            };
            for it in &destroyed {
                let reply = self.sign_and_record(it.origin, it.recall, it.record, Answer::Destroyed, None).await?;
                recalls.answer_destroyed(it.recall, reply).await.map_err(InternalError::Store)?;
                self.answered.send_modify(|n| *n = n.wrapping_add(1));
            }
            if destroyed.len() < RECALLS_MAX {
                return Ok(true);
            }
        }
    }

    async fn sign_and_record(
        &self,
        origin: MemberId,
        recall: RecordId,
        record: RecordId,
        answer: Answer,
        because: Option<String>,
    ) -> Result<Vec<u8>, AppError> {
        self.record_step(origin, recall, record, answer.as_str()).await?;
        let statement = AnswerStatement {
            federation: self.members.genesis.federation(),
            from: origin,
            to: self.members.member(),
            recall,
            record,
            answer,
            because,
            backup_days: self.backup_days,
            answered_at: comity_system::now(),
        };
        Ok(sign_answer(&statement, &self.members.keys().node).to_bytes())
    }

    async fn record_step(
        &self,
        origin: MemberId,
        recall: RecordId,
        record: RecordId,
        step: &str,
    ) -> Result<(), InternalError> {
        let touched = AccessedResource {
            resource: record.to_string(),
            version: None,
            view: Some(step.to_owned()),
            because: vec![recall.to_string()],
        };
        self.access_log.record_own("recall", format!("node of {origin}"), Some(origin), vec![touched]).await
    }
}
