//! Carries recalls and their answers between nodes.

use comity_core::audit::access::AccessedResource;
use comity_core::sharing::recall::{RecallStatement, sign_recall, verify_answer};
use comity_core::signatures::dsse::Envelope;
use comity_core::{FieldProblem, MemberId, Violations};
use comity_store::recalls::{RecallError, ReceivedRecall};
use tokio::sync::watch;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::recalls::{RECALLS_MAX, Recalls};

/// The signed recalls to send to a party.
#[derive(Debug, Clone)]
pub struct OutgoingRecalls {
    /// DSSE envelopes.
    pub recalls: Vec<Vec<u8>>,
    /// The party's position after them.
    pub position: u64,
    /// For the access record.
    pub touched: Vec<AccessedResource>,
}

impl Recalls {
    /// Changes when a recall was made.
    pub fn recalls_changed(&self) -> watch::Receiver<u64> {
        self.recalled.subscribe()
    }

    /// The position of the last recall that a party has not answered, if there is one.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn awaits_answer(&self, party: MemberId) -> Result<Option<u64>, AppError> {
        Ok(self.store.recalls().waits_for(party).await.map_err(InternalError::Store)?)
    }

    /// The recalls for a party after its position, even if it is suspended or expelled.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn outgoing_recalls(&self, party: MemberId, after: u64) -> Result<OutgoingRecalls, AppError> {
        let told = self
            .store
            .recalls()
            .to_send(party, after, RECALLS_MAX, comity_system::now())
            .await
            .map_err(InternalError::Store)?;
        // A recall that is sent again has an older position.
        let position = told.iter().map(|told| told.position).fold(after, u64::max);
        let touched = told.iter().map(|told| AccessedResource {
            resource: told.record.to_string(),
            version: None,
            view: Some("recall".to_owned()),
            because: vec![told.recall.to_string()],
        });
        let touched = touched.collect();
        let sign = |told: comity_store::recalls::RecallToSend| {
            let statement = RecallStatement {
                federation: self.members.genesis.federation(),
                from: self.members.member(),
                to: party,
                recall: told.recall,
                record: told.record,
                recalled_at: told.started,
            };
            sign_recall(&statement, &self.members.keys().node).to_bytes()
        };
        Ok(OutgoingRecalls { recalls: told.into_iter().map(sign).collect(), position, touched })
    }

    /// Keeps a party's signed answer, and returns how the access log names it.
    ///
    /// # Errors
    /// The party did not sign it, or it is not about a recall that was sent to the party.
    #[boxed]
    pub async fn keep_answer(&self, party: MemberId, answer: &[u8]) -> Result<AccessedResource, AppError> {
        let refuse = |problem: String| AppError::from(Violations::one("answer", FieldProblem::invalid(problem)));
        let key = self.members.node_key_of(party)?;
        let envelope = Envelope::from_bytes(answer).map_err(|e| refuse(e.to_string()))?;
        let statement =
            verify_answer(&envelope, &key.0, self.members.genesis.federation(), self.members.member(), party);
        let statement = statement.map_err(|e| refuse(e.to_string()))?;
        let kept = self.store.recalls().answered(
            party,
            statement.recall,
            statement.answer,
            answer.to_vec(),
            comity_system::now(),
        );
        match kept.await {
            Ok(()) => Ok(AccessedResource::record(statement.record, None).by(statement.answer.as_str())),
            // A recall that was not addressed to this party gives the same error as a missing one.
            Err(RecallError::NotAsked { .. }) => Err(AppError::NotFound("recall")),
            Err(error) => Err(error.into()),
        }
    }

    /// The position after which an originator's recalls are fetched.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn recall_position(&self, origin: MemberId) -> Result<u64, AppError> {
        Ok(self.store.received_recalls().position(origin).await.map_err(InternalError::Store)?)
    }

    /// Stores the position up to which an originator's recalls are carried out.
    ///
    /// # Errors
    /// The store cannot be written.
    #[boxed]
    pub async fn set_recall_position(&self, origin: MemberId, position: u64) -> Result<(), AppError> {
        Ok(self.store.received_recalls().set_position(origin, position).await.map_err(InternalError::Store)?)
    }

    /// Answers that an originator has not had yet.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn answers_due(&self, origin: MemberId) -> Result<Vec<ReceivedRecall>, AppError> {
        Ok(self.store.received_recalls().undelivered(origin, RECALLS_MAX).await.map_err(InternalError::Store)?)
    }

    /// Notes that an originator has an answer.
    ///
    /// # Errors
    /// The store cannot be written.
    #[boxed]
    pub async fn answer_delivered(&self, answer: &ReceivedRecall) -> Result<(), AppError> {
        let delivered =
            self.store.received_recalls().delivered(answer.recall, answer.reply.clone(), comity_system::now());
        Ok(delivered.await.map_err(InternalError::Store)?)
    }

    /// Changes when there is an answer to be delivered.
    pub fn answers_changed(&self) -> watch::Receiver<u64> {
        self.answered.subscribe()
    }
}
