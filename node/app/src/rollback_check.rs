//! Checks this node's access log against the heads that other members saw: before the node serves or signs anything,
//! and again with each offered head. The node stops if it lacks leaves that a member cosigned.
//!
//! The store also notices by itself that it went back in time, even if no member saw what is lost. That has the same effect.
//!
//! The same answers reveal a `consensus.db` that was restored from a copy: it records an older offered head than the
//! members have. Raft's vote and log must never be restored.

pub(crate) mod offering;
pub(crate) mod restore;
pub(crate) mod serving_state;

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use comity_consensus::{AccessLogMark, Consensus};
use comity_core::audit::access::witness::answers_needed;
use comity_core::audit::access::{AccessRecord, AccessedResource};
use comity_core::members::roster::MemberStatus;
use comity_core::messages::peer_problem::WitnessProblem;
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::{Checkpoint, InvalidCheckpoint, SignedCheckpoint};
use comity_core::signatures::dsse::PublicKey;
use comity_core::{FieldProblem, KnownSync, MemberId, SpiffeId, Violations};
use tokio::sync::{Semaphore, watch};

use crate::access_log::AccessLog;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::members::Members;
use crate::rollback_check::serving_state::{ServingState, UnconfirmedStart, WitnessHealth, Witnesses};
use crate::service::app_service;

/// Rounds of cosigning that run or wait at one time.
const OFFERS_MAX: usize = 2;

/// The action recorded when enough members have confirmed the log after an unconfirmed start.
pub const LOG_CONFIRMED: &str = "access log confirmed";

app_service! {
    /// Decides whether this node may serve, from the heads of its access log that other members saw.
    RollbackCheck
}

/// The state that clones of [`RollbackCheck`] share.
pub struct Fields {
    members: Members,
    consensus: Consensus,
    access_log: AccessLog,
    state: watch::Sender<ServingState>,
    /// Set after an unconfirmed start, until enough members have answered.
    unconfirmed: Mutex<Option<UnconfirmedStart>>,
    /// How many leaves the access log had when this process began.
    size_at_start: u64,
    /// What other members reported about this node's access log. At most one item per member.
    witnesses: Mutex<Witnesses>,
    /// Held while `state` is recomputed.
    deciding: tokio::sync::Mutex<()>,
    /// Held while this node's own head is offered to the others.
    offering: tokio::sync::Mutex<()>,
    /// Permits for one running and one waiting round. The waiting round also covers later requests.
    offers: Semaphore,
}

impl RollbackCheck {
    pub(crate) fn new(members: Members, consensus: Consensus, access_log: AccessLog) -> Self {
        let rollback_check = Self(KnownSync::new(Fields {
            size_at_start: access_log.stored.head().size,
            members,
            consensus,
            access_log,
            state: watch::Sender::new(ServingState::Waiting { heard: 0, needed: 0 }),
            unconfirmed: Mutex::default(),
            witnesses: Mutex::default(),
            deciding: tokio::sync::Mutex::default(),
            offering: tokio::sync::Mutex::default(),
            offers: Semaphore::new(OFFERS_MAX),
        }));
        // People can ask for the status before the first decision.
        rollback_check.state.send_replace(ServingState::Waiting { heard: 0, needed: rollback_check.answers_needed() });
        rollback_check
    }

    /// Whether this node serves, or why it does not.
    pub fn serving_state(&self) -> ServingState {
        self.state.borrow().clone()
    }

    /// Notifies of changes of [`Self::serving_state`].
    pub fn watch_serving_state(&self) -> watch::Receiver<ServingState> {
        self.state.subscribe()
    }

    /// How many witnesses must answer before this node serves. None if the member is not admitted yet, or if this is a
    /// replacement node with an empty log whose keys are not in the roster yet: nobody would answer it.
    ///
    /// A state that returns after its expulsion waits all the same. The members remember its earlier log, and a head
    /// that it offered before it knew of that would look like a rollback of `consensus.db`.
    fn answers_needed(&self) -> usize {
        let key = PublicKey(self.members.keys().node.verifying_key());
        let (is_member, knows_key) =
            self.members.roster(|roster| (roster.get(self.members.member()).is_some(), roster.keyring().knows(key)));
        let is_returning = self.members.roster(|roster| {
            roster.get(self.members.member()).is_some_and(|standing| {
                standing.status == MemberStatus::Expelled && standing.row.trust_domain == *self.members.trust_domain()
            })
        });
        let nobody_knows = !is_member || (!knows_key && !is_returning && self.access_log.stored.head().size == 0);
        if nobody_knows { 0 } else { answers_needed(self.access_log.witnesses().len()) }
    }

    /// How many witnesses have reported their heads of this log, and how many must.
    pub fn answers(&self) -> (usize, usize) {
        let heard = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner).heard.len();
        (heard, self.answers_needed())
    }

    /// Who started this node unconfirmed, until enough witnesses have answered.
    pub fn unconfirmed(&self) -> Option<UnconfirmedStart> {
        self.unconfirmed.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The latest incarnation of this log that anybody knows of.
    pub(crate) fn latest_incarnation(&self) -> u64 {
        let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
        let seen = witnesses.heard.values().flatten().map(|note| self.access_log.incarnation(note)).max();
        // An incarnation may have been offered but not cosigned yet. `consensus.db` records that.
        let offered = self.consensus.access_log_mark().flatten().map_or(0, |mark| mark.incarnation);
        let lost = self.access_log.stored.undeclared_losses().iter().map(|lost| lost.reached.incarnation).max();
        seen.max(lost).unwrap_or(0).max(self.access_log.stored.incarnation().number).max(offered)
    }

    /// The witnesses that have not answered yet.
    pub fn unheard_witnesses(&self) -> Vec<MemberId> {
        let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
        self.access_log.witnesses().into_keys().filter(|member| !witnesses.heard.contains_key(member)).collect()
    }

    /// The status of cosigning by one member.
    pub fn witness_health(&self, member: MemberId) -> WitnessHealth {
        let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
        witnesses.health.get(&member).cloned().unwrap_or_default()
    }

    /// Notes why a member did not answer or cosign. Returns whether the problem has changed.
    pub fn note_witness_problem(&self, member: MemberId, problem: WitnessProblem) -> bool {
        let mut witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
        let health = witnesses.health.entry(member).or_default();
        let has_changed = health.problem.as_ref() != Some(&problem);
        health.problem = Some(problem);
        has_changed
    }

    /// Stores the earlier heads that a member can confirm, besides its latest ones.
    ///
    /// # Errors
    /// A head was not signed by this member's node. The whole answer is then ignored.
    pub fn note_older_heads(&self, from: MemberId, notes: &[Vec<u8>]) -> Result<(), AppError> {
        let mut heads = Vec::with_capacity(notes.len());
        for note in notes {
            let note = SignedCheckpoint::from_bytes(note).map_err(|e| unsigned(from, e))?;
            self.ensure_own_signature(&note).map_err(|e| unsigned(from, e))?;
            heads.push(note.checkpoint);
        }
        self.witnesses.lock().unwrap_or_else(PoisonError::into_inner).older_heads.insert(from, heads);
        Ok(())
    }

    /// Stores the heads of this node's log that a member saw, and recomputes [`Self::serving_state`].
    ///
    /// # Errors
    /// The log cannot be read, or a head was not signed by this member's node. In that case the whole answer is
    /// ignored.
    #[boxed]
    pub async fn note_witness_heads(&self, from: MemberId, notes: Vec<Vec<u8>>) -> Result<(), AppError> {
        let mut heads = Vec::with_capacity(notes.len());
        for note in notes {
            let note = SignedCheckpoint::from_bytes(&note).map_err(|e| unsigned(from, e))?;
            self.ensure_own_signature(&note).map_err(|e| unsigned(from, e))?;
            heads.push(note);
        }
        self.ensure_closed_logs_did_not_grow(from, &heads).await?;
        {
            let mut witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
            let latest =
                heads.iter().max_by_key(|note| self.access_log.incarnation(note)).map(|note| note.checkpoint.size);
            let health = witnesses.health.entry(from).or_default();
            health.size = latest.or(health.size);
            health.problem = None;
            replace_heads(witnesses.heard.entry(from).or_default(), heads);
        }
        self.decide_serving_state().await
    }

    /// Refuses a larger head than the member reported before for an incarnation that a declared loss has closed.
    /// Otherwise a member could reveal old heads one by one, and stop this node each time.
    async fn ensure_closed_logs_did_not_grow(
        &self,
        from: MemberId,
        heads: &[SignedCheckpoint],
    ) -> Result<(), AppError> {
        let before = {
            let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
            witnesses.heard.get(&from).cloned()
        };
        let Some(before) = before else { return Ok(()) };
        let declared = self.declared_losses().await?;
        for head in heads.iter().map(|note| &note.checkpoint) {
            let is_closed = declared.iter().flat_map(|loss| &loss.lost).any(|lost| lost.origin == head.origin);
            let said = before.iter().map(|note| &note.checkpoint).filter(|said| said.origin == head.origin);
            if is_closed && said.map(|said| said.size).max().is_some_and(|size| size < head.size) {
                let problem =
                    format!("{from} names {} log entries of {}, and named fewer before", head.size, head.origin);
                return Err(Violations::one("note", FieldProblem::invalid(problem)).into());
            }
        }
        Ok(())
    }

    /// Recomputes [`Self::serving_state`] from the witnesses' answers.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn decide_serving_state(&self) -> Result<(), AppError> {
        // One at a time, so that an older result never overwrites a newer one.
        let _guard = self.deciding.lock().await;
        let heard = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner).heard.clone();
        let (mut lost, mut known_by) = (Vec::new(), Vec::new());
        let declared = self.declared_losses().await?;
        for (member, notes) in &heard {
            for note in notes {
                if let Some(range) = self.lost_before(*member, &note.checkpoint, &declared).await? {
                    if !lost.contains(&range) {
                        lost.push(range);
                    }
                    if !known_by.contains(member) {
                        known_by.push(*member);
                    }
                }
            }
        }
        if let Some(ranges) = self.lost_by_own_account() {
            known_by.push(self.members.member());
            lost.retain(|range| !ranges.contains(range));
            lost.extend(ranges);
        }
        let needed = self.answers_needed();
        let remembered_by = self.members_with_newer_heads(&heard).await?;
        let next = if !remembered_by.is_empty() {
            ServingState::ConsensusRolledBack { known_by: remembered_by }
        } else if !known_by.is_empty() {
            ServingState::Behind { lost, known_by }
        } else if heard.len() >= needed {
            ServingState::Serving
        } else {
            ServingState::Waiting { heard: heard.len(), needed }
        };
        if next == ServingState::Serving {
            self.confirm(heard.len(), needed).await;
        }
        self.state.send_if_modified(|state| {
            // A serving node does not go back to waiting.
            let stays =
                *state == next || (*state == ServingState::Serving && matches!(next, ServingState::Waiting { .. }));
            if !stays {
                *state = next;
            }
            !stays
        });
        Ok(())
    }

    /// Ends the unconfirmed state after enough witnesses have answered, and records that.
    async fn confirm(&self, heard: usize, needed: usize) {
        let over = self.unconfirmed.lock().unwrap_or_else(PoisonError::into_inner).take();
        let Some(UnconfirmedStart { by, since }) = over else { return };
        tracing::info!(heard, needed, "the access log is confirmed: it is what other members saw of it");
        let served = format!("{heard} heard, {needed} needed; served on the word of {by} since {since}");
        self.access_log
            .record_now_or_later(AccessRecord {
                member: Some(self.members.member()),
                touched: vec![AccessedResource::resource("access-log").by(served)],
                ..AccessRecord::new(comity_system::now(), "this node", LOG_CONFIRMED)
            })
            .await;
    }

    /// The members that have a newer head of this log than `consensus.db` records as offered. Heads offered by this
    /// process do not count.
    ///
    /// INVARIANT: a head is stored in `consensus.db` before it is offered, so only a restored file can be behind the
    /// members.
    async fn members_with_newer_heads(
        &self,
        heard: &BTreeMap<MemberId, Vec<SignedCheckpoint>>,
    ) -> Result<Vec<MemberId>, AppError> {
        let mut remembered_by = Vec::new();
        let Some(mark) = self.consensus.access_log_mark() else { return Ok(remembered_by) };
        for (member, notes) in heard {
            for note in notes {
                let head = &note.checkpoint;
                let is_more = match mark {
                    Some(AccessLogMark { incarnation: 0, .. }) => false,
                    Some(mark) => {
                        AccessLogMark { incarnation: self.access_log.incarnation(note), size: head.size } > mark
                    }
                    // A new file belongs to a new machine, whose key has signed nothing yet.
                    None => note.verify(&head.origin, &self.members.keys().node.verifying_key()).is_ok(),
                };
                if is_more && !self.has_grown_to(head).await? && !remembered_by.contains(member) {
                    remembered_by.push(*member);
                }
            }
        }
        Ok(remembered_by)
    }

    /// Whether the log reached this head after this process started.
    async fn has_grown_to(&self, head: &Checkpoint) -> Result<bool, AppError> {
        let grown = self.size_at_start < head.size && head.size <= self.access_log.stored.head().size;
        Ok(grown && self.access_log.root_at(head.size).await? == head.root)
    }

    /// Starts serving at a person's request although too few witnesses have answered. The request is recorded first.
    /// The node keeps asking them, and stops if one saw leaves that it lacks.
    ///
    /// # Errors
    /// The node is not waiting, or the log is known to be behind or cannot be written.
    #[boxed]
    pub async fn start_unconfirmed(&self, person: &SpiffeId, reason: &str) -> Result<(), AppError> {
        let (heard, needed) = match self.serving_state() {
            ServingState::Waiting { heard, needed } => (heard, needed),
            ServingState::Serving => {
                return Err(AppError::Precondition {
                    reason: Reason::NotWaiting,
                    problem: "the node serves already".into(),
                });
            }
            ServingState::Behind { .. } => {
                return Err(AppError::Precondition {
                    reason: Reason::AccessLogBehind,
                    problem: "the national database was rolled back: restore the newer database, or declare the loss"
                        .into(),
                });
            }
            ServingState::ConsensusRolledBack { .. } => return Err(consensus_restored()),
        };
        check_reason(reason)?;
        // Record the whole reason for later readers. Its length was checked above.
        let touched = AccessedResource { view: Some(reason.to_owned()), ..AccessedResource::resource("access-log") };
        let action = format!("start unconfirmed, {heard} of {needed} heard");
        let (now, by) = (comity_system::now(), person.clone());
        let record = AccessRecord {
            who: Some(person.clone()),
            member: Some(self.members.member()),
            touched: vec![touched],
            ..AccessRecord::new(now, "this node", action)
        };
        self.access_log.record_access(record).await?;
        self.state.send_if_modified(|state| {
            let waits = matches!(state, ServingState::Waiting { .. });
            if waits {
                *self.unconfirmed.lock().unwrap_or_else(PoisonError::into_inner) =
                    Some(UnconfirmedStart { by, since: now });
                *state = ServingState::Serving;
            }
            waits
        });
        Ok(())
    }

    /// Checks that this member's node signed a head, with its current key or an earlier one. Revoked keys count too, or
    /// a rollback of what they signed would go unnoticed.
    fn ensure_own_signature(&self, note: &SignedCheckpoint) -> Result<(), InvalidCheckpoint> {
        let origin = &note.checkpoint.origin;
        if self.access_log.incarnation(note) == 0 {
            let expected = format!("{}/access-log/INCARNATION", self.members.trust_domain());
            return Err(InvalidCheckpoint::OtherOrigin { found: origin.clone(), expected });
        }
        if note.verify(origin, &self.members.keys().node.verifying_key()).is_ok() {
            return Ok(());
        }
        let member = self.members.member();
        let keyring = self.members.roster(|roster| std::sync::Arc::clone(roster.keyring()));
        let signed = keyring.node_keys_of(member).any(|key| note.verify(origin, &key.0).is_ok());
        if signed { Ok(()) } else { Err(InvalidCheckpoint::Unsigned(origin.clone())) }
    }
}

/// Replaces a member's earlier heads by its new ones of the same incarnation. INVARIANT: its heads of other
/// incarnations stay, or it could report those again with more leaves.
pub(crate) fn replace_heads(said: &mut Vec<SignedCheckpoint>, now: Vec<SignedCheckpoint>) {
    said.retain(|before| now.iter().all(|note| note.checkpoint.origin != before.checkpoint.origin));
    said.extend(now);
}

/// The error for a `consensus.db` that was restored from a copy.
pub(crate) fn consensus_restored() -> AppError {
    AppError::Precondition {
        reason: Reason::ConsensusPutBack,
        problem: "consensus.db was rolled back or is missing: Raft's vote and log are never restored from a copy. Restore the newer \
                  file, or have this node replaced with the recovery key or by ballot"
            .into(),
    }
}

/// The longest reason that a person may give, in characters.
const REASON_MAX_CHARS: usize = 2_000;

/// Checks that a reason for the permanent log is neither empty nor too long.
pub(crate) fn check_reason(reason: &str) -> Result<(), Violations> {
    if reason.trim().is_empty() {
        return Err(Violations::one(
            "reason",
            FieldProblem::Empty.explained("is empty: give a reason, for those who read the log later"),
        ));
    }
    if reason.chars().count() > REASON_MAX_CHARS {
        return Err(Violations::one("reason", FieldProblem::TooLong { max: REASON_MAX_CHARS }));
    }
    Ok(())
}

fn unsigned(from: MemberId, error: InvalidCheckpoint) -> AppError {
    Violations::one(
        "note",
        FieldProblem::invalid(format!("{from} names a checkpoint that this node never signed: {error}")),
    )
    .into()
}

#[cfg(test)]
mod tests {
    use comity_core::values::canonical::Hex32;

    use super::*;

    #[test]
    fn heads_of_a_closed_incarnation_are_kept() {
        let note = |incarnation: u64, size| {
            let origin = format!("fr.comity.example/access-log/{incarnation}");
            SignedCheckpoint::unsigned(Checkpoint { origin, size, root: Hex32([0; 32]) })
        };
        let mut said = Vec::new();
        for heads in [vec![note(1, 30)], vec![note(2, 31)], vec![], vec![note(2, 40)]] {
            replace_heads(&mut said, heads);
        }
        assert_eq!(said, [note(1, 30), note(2, 40)]);
    }
}
