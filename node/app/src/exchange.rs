//! The exchange of records with partners' nodes: sending and receiving pages, and each partner's position.

mod decide;
mod decision;
pub(crate) mod holder_proofs;
mod inactive;
mod loss_warnings;
mod page_fill;
pub(crate) mod partner_state;
mod queue_reader;
mod receipts;
pub(crate) mod receive;
mod record_size;
mod refusals;
pub(crate) mod release;
mod resend;
mod resume;
mod validity;
mod versions;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use comity_consensus::{Consensus, RosterStanding};
use comity_core::messages::peer_problem::ExchangeProblem;
use comity_core::messages::reason::Reason;
use comity_core::{KnownSync, MemberId, Timestamp};
use comity_store::NationalStore;
use comity_store::records::markings::HiddenMarkings;
use comity_store::sharing::outbox::{Lag, OutboxError};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};

use crate::access_log::AccessLog;
use crate::boxed::boxed;
use crate::cursor::Cursors;
use crate::error::{AppError, InternalError};
use crate::exchange::partner_state::{PartnerState, PeerHealth, Refusals, TimingPadding};
use crate::members::Members;
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::service::app_service;

/// The most open streams of one partner: the active one, and those of broken connections.
const STREAMS_MAX: usize = 4;

app_service! {
    /// Sends this member's records to partners, and receives theirs.
    Exchange
}

/// The state that clones of [`Exchange`] share.
pub struct Fields {
    cursors: Cursors,
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    access_log: AccessLog,
    policies: Policies,
    recalls: Recalls,
    ticks: TimingPadding,
    receipt_timeout: Duration,
    started: Timestamp,
    /// At most one item per partner in the roster.
    partner_states: Mutex<BTreeMap<MemberId, Arc<PartnerState>>>,
    peers: Mutex<BTreeMap<MemberId, PeerHealth>>,
}

/// The exchange's settings from the configuration.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ExchangeSettings {
    /// How long a page waits for its receipt before the stream ends.
    pub(crate) receipt_timeout: Duration,
    /// Pages that are not full leave at multiples of this.
    pub(crate) answer_tick: Duration,
}

impl Exchange {
    pub(crate) fn new(
        members: Members,
        (store, consensus): (NationalStore, Consensus),
        access_log: AccessLog,
        policies: Policies,
        recalls: Recalls,
        settings: ExchangeSettings,
    ) -> Self {
        Self(KnownSync::new(Fields {
            cursors: Cursors::new(members.keys().node.as_bytes()),
            members,
            store,
            consensus,
            access_log,
            policies,
            recalls,
            ticks: TimingPadding::new(settings.answer_tick),
            receipt_timeout: settings.receipt_timeout,
            started: comity_system::now(),
            partner_states: Mutex::default(),
            peers: Mutex::default(),
        }))
    }

    /// How long a page waits for its receipt before the stream ends.
    pub fn receipt_timeout(&self) -> Duration {
        self.receipt_timeout
    }

    /// Waits until this node follows the roster and the partner's policy is confirmed, so that it may release what is
    /// new.
    pub async fn until_releases_allowed(&self, partner: MemberId) {
        if self.members.exchanges_with(partner) {
            self.policies.until_confirmed(partner).await;
        }
        self.consensus.until_roster_standing(RosterStanding::allows_releases).await;
    }

    /// The state that a partner's streams share; `None` if it is not an active partner.
    pub(crate) fn partner_state(&self, partner: MemberId) -> Option<Arc<PartnerState>> {
        self.stream_state(partner).filter(|_| self.members.exchanges_with(partner))
    }

    /// The same for any other party in the roster. One that is suspended or expelled has a stream for retractions.
    fn stream_state(&self, partner: MemberId) -> Option<Arc<PartnerState>> {
        if partner == self.members.member() || self.members.party(partner).is_none() {
            return None;
        }
        let mut partner_states = self.partner_states.lock().unwrap_or_else(PoisonError::into_inner);
        let state = partner_states.entry(partner).or_insert_with(|| {
            let streams = Arc::new(Semaphore::new(STREAMS_MAX));
            Arc::new(PartnerState { paging: tokio::sync::Mutex::default(), streams, refusals: Refusals::default() })
        });
        Some(Arc::clone(state))
    }

    /// Notes that a message arrived from a peer, and whether the peer has more to send.
    pub fn note_heard(&self, from: MemberId, up_to_date: bool) {
        let mut peers = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        let health = peers.entry(from).or_default();
        *health = PeerHealth { last_heard: Some(comity_system::now()), up_to_date, problem: None, ..*health };
    }

    /// Notes that a peer has signed a receipt for a page, or has everything that this node released to it.
    pub fn note_confirmed(&self, by: MemberId) {
        let mut peers = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        peers.entry(by).or_default().last_confirmed = Some(comity_system::now());
    }

    /// Notes whether a peer's position in this node's releases is unknown.
    pub(crate) fn note_position_unknown(&self, of: MemberId, is_unknown: bool) {
        let mut peers = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        peers.entry(of).or_default().is_position_unknown = is_unknown;
    }

    /// Notes how many of a peer's records this node holds that the peer's own store has lost, and when that store was
    /// restored.
    pub fn note_lost(&self, from: MemberId, lost: u64, restored: Option<Timestamp>) {
        let mut peers = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        let health = peers.entry(from).or_default();
        (health.lost, health.restored) = (lost, restored);
    }

    /// Notes why the stream with a peer failed. Returns whether the problem has changed.
    pub fn note_problem(&self, from: MemberId, problem: ExchangeProblem) -> bool {
        let mut peers = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        let health = peers.entry(from).or_default();
        let has_changed = health.problem.as_ref() != Some(&problem);
        health.problem = Some(problem);
        has_changed
    }

    /// The status of the exchange with a peer.
    pub fn peer_health(&self, member: MemberId) -> PeerHealth {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner).get(&member).cloned().unwrap_or_default()
    }

    /// How far a partner is behind: what waits for a decision, what was released and is not acknowledged.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn outbox_lag(&self, party: MemberId, hidden: &HiddenMarkings) -> Result<Lag, AppError> {
        Ok(self.store.outbox().lag(party, hidden).await.map_err(InternalError::Store)?)
    }

    /// How many copies of each originator's records there are here.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn copies_held(&self, hidden: &HiddenMarkings) -> Result<BTreeMap<MemberId, u64>, AppError> {
        Ok(self.store.copies().counts(hidden).await.map_err(InternalError::Store)?)
    }

    /// Queues all records for a new or readmitted partner. Their release is decided again when it next pulls.
    ///
    /// # Errors
    /// The store cannot be written.
    #[boxed]
    pub async fn requeue_for(&self, partner: MemberId) -> Result<(), AppError> {
        self.store.outbox().requeue_everything(partner).await.map_err(InternalError::Store)?;
        Ok(())
    }

    /// A permit for one more stream of a partner.
    ///
    /// # Errors
    /// It is not in the roster, or has too many open streams.
    pub fn exchange_permit(&self, partner: MemberId) -> Result<OwnedSemaphorePermit, AppError> {
        let state = self.stream_state(partner).ok_or(AppError::NotFound("partner"))?;
        Arc::clone(&state.streams).try_acquire_owned().map_err(|_| AppError::Exhausted {
            reason: Reason::TooManyStreams,
            problem: "too many of your exchanges are open here already: let one end first".into(),
        })
    }

    /// Changes whenever something was queued for any party.
    pub fn outbox_changed(&self) -> watch::Receiver<u64> {
        self.store.outbox().watch()
    }
}

fn outbox_error(error: OutboxError) -> AppError {
    AppError::Internal(match error {
        OutboxError::Store(error) => InternalError::Store(error),
        other => InternalError::Corrupt { what: "outbox", problem: other.to_string() },
    })
}

#[cfg(test)]
mod tests;
