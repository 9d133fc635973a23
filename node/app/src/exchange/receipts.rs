//! Receipts: a partner's signed confirmation that it received a page.

use comity_core::sharing::view::verify_receipt;
use comity_core::signatures::dsse::Envelope;
use comity_core::{FieldProblem, MemberId, Violations};
use comity_store::sharing::outbox::{OutboxError, Receipt};

use crate::error::{AppError, InternalError};
use crate::exchange::receive::REFUSED_MAX;
use crate::exchange::release::SentPage;
use crate::exchange::{Exchange, outbox_error};

impl Exchange {
    /// Notes which items a partner has refused to store. It is not signed, and so only changes what people are shown.
    ///
    /// # Errors
    /// They are too many, or the store failed.
    pub async fn note_refused(&self, partner: MemberId, numbers: Vec<u64>) -> Result<(), AppError> {
        if numbers.is_empty() {
            return Ok(());
        }
        if numbers.len() > REFUSED_MAX {
            return Err(Violations::one("refused_numbers", FieldProblem::TooMany { max: REFUSED_MAX }).into());
        }
        Ok(self.store.outbox().note_refused(partner, numbers).await.map_err(InternalError::Store)?)
    }

    /// Keeps a partner's receipt for one of the pages that are on their way to it. Returns the number up to which the partner has
    /// everything.
    ///
    /// # Errors
    /// The partner did not sign it, or it does not match a page that was sent.
    pub async fn acknowledge(
        &self,
        partner: MemberId,
        receipt: &[u8],
        underway: impl IntoIterator<Item = SentPage>,
    ) -> Result<u64, AppError> {
        let refuse = |problem: String| AppError::from(Violations::one("receipt", FieldProblem::invalid(problem)));
        self.stream_state(partner).ok_or(AppError::NotFound("partner"))?;
        let node_key = self.members.node_key_of(partner)?;
        let envelope = Envelope::from_bytes(receipt).map_err(|e| refuse(e.to_string()))?;
        let statement = verify_receipt(&envelope, &node_key.0).map_err(|e| refuse(e.to_string()))?;
        let about_us = statement.federation == self.members.genesis.federation()
            && statement.from == self.members.member()
            && statement.to == partner;
        if !about_us {
            return Err(refuse("is about another exchange".into()));
        }
        // INVARIANT: a receipt is stored only if it matches a page that was sent, because it is the evidence for that
        // page.
        let named = SentPage { last_number: statement.last_number, root: statement.root };
        if !underway.into_iter().any(|sent| sent == named) {
            return Err(refuse("is not for a page that is on its way to you".into()));
        }
        let receipt = Receipt {
            last_number: statement.last_number,
            root: statement.root,
            envelope: receipt.to_vec(),
            at: comity_system::now(),
        };
        self.store.outbox().record_receipt(partner, receipt).await.map_err(|error| match error {
            OutboxError::NoSuchNumber { .. } => refuse("names a number that was not given yet".into()),
            other => outbox_error(other),
        })?;
        self.note_confirmed(partner);
        Ok(statement.last_number)
    }
}
