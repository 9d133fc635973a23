//! Finds where a partner's stream resumes. If this node's store was restored from a copy, it has lost numbers, records
//! and sharing decisions that the partner still has.

use comity_core::{FieldProblem, MemberId, Violations};
use comity_store::sharing::outbox::{PartyPosition, RestoreMark, ResumePoint};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::restored;

/// How far a partner's unproven position may exceed the last number known here. It is limited because a partner that
/// starts again is sent all these numbers.
const UNPROVEN_MAX: u64 = 10_000_000;

/// A partner's position, compared with this node's store.
enum Position {
    /// At a number that this store gave it; 0 if it has nothing.
    Known(u64),
    /// At a number released under another node key, possibly by this store.
    Unproven(u64),
    /// At a number that this store does not know, because it was released after the backup.
    Lost(u64),
}

impl Exchange {
    /// A partner's position, from its cursor and from the last number that it reports as stored.
    ///
    /// INVARIANT: before a restored store sends anything to a partner, it withholds the shares that may have ended,
    /// whatever the partner reports.
    ///
    /// # Errors
    /// This node did not give it the cursor, and the partner does not say how far it has got.
    #[boxed]
    pub async fn resume(&self, partner: MemberId, cursor: &[u8], stored: Option<u64>) -> Result<u64, AppError> {
        if stored.is_some() {
            self.note_position_unknown(partner, false);
        }
        let state = self.stream_state(partner).ok_or(AppError::NotFound("partner"))?;
        // One stream resumes at a time, and no page is built meanwhile.
        let _guard = state.paging.lock().await;
        let number = self.resume_at(partner, cursor, stored).await?;
        self.store.outbox().note_position(partner, number).await.map_err(InternalError::Store)?;
        Ok(number)
    }

    async fn resume_at(&self, partner: MemberId, cursor: &[u8], stored: Option<u64>) -> Result<u64, AppError> {
        let outbox = self.store.outbox();
        let resume_point = outbox.resume_point(partner).await.map_err(InternalError::Store)?;
        let cannot_say = stored.is_none();
        let restored = restored::last(&self.store).await?;
        let position = match self.position(partner, cursor, stored).await? {
            // A store that was never restored used each number once, even if the node's keys changed.
            Position::Unproven(number) if restored.is_none() && resume_point.is_none() => Position::Known(number),
            position => position,
        };
        let is_settled =
            |restored: RestoreMark| resume_point.as_ref().is_some_and(|t| t.incarnation >= restored.incarnation);
        let (number, is_lost) = match position {
            Position::Known(number) if !has_unreported_position(resume_point.as_ref(), stored) => {
                if let Some(restored) = restored.filter(|restored| !is_settled(*restored)) {
                    let arrival = PartyPosition { number, cursor: cursor.to_vec(), cannot_say };
                    outbox.resume_after_known(partner, arrival, restored).await.map_err(InternalError::Store)?;
                }
                self.note_version(partner, resume_point.as_ref(), cannot_say).await?;
                return Ok(number);
            }
            Position::Known(number) => (stored.unwrap_or(number), true),
            Position::Unproven(number) => (number, false),
            Position::Lost(number) => (number, true),
        };
        let is_told = resume_point.as_ref().is_some_and(|known| known.number == number && known.cursor == cursor);
        if is_told && restored.is_none_or(is_settled) {
            // It resumed from here before: everything was queued then, and it has not advanced since.
            self.note_version(partner, resume_point.as_ref(), cannot_say).await?;
            return Ok(number);
        }
        tracing::warn!(%partner, number, "the partner has numbers that this node's database did not give: all is \
            told anew");
        // For a loss that nobody declared, but that the partner's numbers reveal.
        let undeclared =
            || RestoreMark { incarnation: self.access_log.stored.incarnation().number, at: comity_system::now() };
        let restored = restored.or_else(|| is_lost.then(undeclared));
        let arrival = PartyPosition { number, cursor: cursor.to_vec(), cannot_say };
        outbox.resume_after_unknown(partner, arrival, restored).await.map_err(InternalError::Store)?;
        Ok(number)
    }

    /// Notes whether the partner's node can report its copies, if that has changed with its version.
    async fn note_version(
        &self,
        partner: MemberId,
        known: Option<&ResumePoint>,
        cannot_say: bool,
    ) -> Result<(), AppError> {
        if known.is_some_and(|known| known.cannot_say != cannot_say) {
            self.store.outbox().note_version(partner, cannot_say).await.map_err(InternalError::Store)?;
        }
        Ok(())
    }

    async fn position(&self, partner: MemberId, cursor: &[u8], stored: Option<u64>) -> Result<Position, AppError> {
        let (outbox, stored) = (self.store.outbox(), stored.unwrap_or(0));
        if cursor.is_empty() && stored == 0 {
            return Ok(Position::Known(0));
        }
        let last = outbox.last_number(partner).await.map_err(InternalError::Store)?;
        if let Some(position) = self.cursors.open(partner, cursor) {
            let given = outbox.released_at(partner, position.number).await.map_err(InternalError::Store)?;
            let is_same_history = position.number <= last && self.cursors.is_same_history(partner, position, given);
            return Ok(if is_same_history {
                Position::Known(position.number)
            } else {
                Position::Lost(position.number)
            });
        }
        // The keys of this member's node were replaced since.
        if stored > 0 && stored <= last {
            return Ok(Position::Unproven(stored));
        }
        if stored > 0 && stored <= last.saturating_add(UNPROVEN_MAX) {
            return Ok(Position::Lost(stored));
        }
        self.note_position_unknown(partner, true);
        Err(Violations::one(
            "cursor",
            FieldProblem::invalid("not a cursor that this node gave you: begin with an empty one"),
        )
        .into())
    }
}

/// Whether a partner restarted from 0 when it could not report its position, and now reports one. Its numbers may refer
/// to other records than the numbers here.
fn has_unreported_position(resume_point: Option<&ResumePoint>, stored: Option<u64>) -> bool {
    let began_anew = resume_point.is_some_and(|known| known.cannot_say && !known.is_answered && known.number == 0);
    began_anew && stored.is_some_and(|stored| stored > 0)
}
