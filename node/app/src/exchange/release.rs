//! Builds the pages for a partner.
//!
//! INVARIANT: nothing is sent without a release decision. Each queued row is decided again when its page is built. The
//! sender makes the page's access record durable before sending ([`crate::AccessLog::record_access`]).
//!
//! INVARIANT: a node that does not follow the roster sends only the retractions that it would send anyway. All
//! other rows stay queued: holding back is no denial, which would delete the partner's copy.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::audit::access::{AccessedResource, ExchangedPage};
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::{Party, PartyStatus, ReleaseLevel};
use comity_core::sharing::view::{Change, PageItem, PageStatement, SealedItem, Views, sign_page};
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind};
use comity_policy::Delivery;
use comity_store::records::message_times::CarriedMessage;
use comity_store::sharing::outbox::{DeliveryCandidate, ReleaseDecision, ReleasedChange};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::{Decision, ReleasedRow};
use crate::exchange::page_fill::{PageFill, Step};
use crate::exchange::partner_state::{PagingState, PartnerState, Refusal};
use crate::exchange::record_size::{REASONS_MAX, RECORD_FULL_BYTES, size_in_record};
use crate::fresh;

/// A page ends when it reaches this size, at the latest. Its last item may exceed it.
const PAGE_FULL_BYTES: usize = 1024 * 1024;

/// A signed page.
#[derive(Debug, Clone)]
pub struct Page {
    /// The DSSE envelope over the items' root.
    pub envelope: Vec<u8>,
    pub items: Vec<SealedItem>,
    /// The cursor with which the partner resumes after this page.
    pub next_cursor: Vec<u8>,
    /// The values that its receipt must contain.
    pub sent: SentPage,
    /// For the access record, which must be durable before the page leaves.
    pub touched: Vec<AccessedResource>,
}

/// What there is to send to a partner.
#[derive(Debug, Default)]
pub struct NextPage {
    pub page: Option<Page>,
    /// The node does not follow the roster, or the partner's policy is unconfirmed. More may be due once that ends.
    pub is_holding_back: bool,
    /// The partner must first report what it has from a lost store, so more may be due once it has.
    pub awaits_report: bool,
}

/// Which rows of the queue get their turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Turn {
    All,
    /// Those that the partner once got and may not have any more. It got them under no newer roster than this node's,
    /// so the reason is not one that a missed entry would undo.
    Retractions,
    /// Those of [`Self::Retractions`] that no policy has a part in. The partner's own is unconfirmed, and may be
    /// narrower than the one that a restore has lost.
    EndedShares,
    /// Those of withdrawn and recalled records. Any other item could replace or retract a version that this store has
    /// lost, and of which the partner has not yet told it.
    Withdrawals,
}

impl Page {
    /// Its size on the line, roughly.
    pub fn bytes(&self) -> usize {
        self.envelope.len() + self.items.iter().map(|item| item.salt.0.len() + item.bytes.len()).sum::<usize>()
    }
}

/// A page that was sent, as its receipt names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SentPage {
    /// The number of the last item. The next page continues after it.
    pub last_number: u64,
    /// The root over the items.
    pub root: Hex32,
}

impl SentPage {
    /// The page's fields in its access record.
    pub fn exchanged(self) -> ExchangedPage {
        ExchangedPage { root: self.root, last_number: self.last_number }
    }
}

impl Exchange {
    /// The partner's next page after number `sent`; `None` if there is nothing new.
    ///
    /// # Errors
    /// The partner is not in the roster.
    pub async fn next_page(&self, partner: MemberId, sent: u64) -> Result<Option<Page>, AppError> {
        Ok(self.next_page_of(partner, sent, PAGE_FULL_BYTES).await?.page)
    }

    /// As [`Self::next_page`], for a line on which a page should end when it has `full_bytes`.
    ///
    /// # Errors
    /// The partner is not in the roster.
    #[boxed]
    pub async fn next_page_of(&self, partner: MemberId, sent: u64, full_bytes: usize) -> Result<NextPage, AppError> {
        let state = self.stream_state(partner).ok_or(AppError::NotFound("partner"))?;
        let began = tokio::time::Instant::now();
        let mut paging = state.paging.lock().await;
        // Before the roster is read, so that it has all that this node knew to be decided.
        let is_behind = !self.consensus.settled_roster_standing().await.allows_releases();
        let steady = self.policies.lock_pages(partner).await;
        let party = self.members.party(partner).ok_or(AppError::NotFound("partner"))?;
        let resume_point = self.store.outbox().resume_point(partner).await.map_err(InternalError::Store)?;
        let awaits_report = party.status == PartyStatus::Active && resume_point.is_some_and(|it| it.awaits_report());
        self.policies.note_expulsions().await?;
        let is_unconfirmed = party.status == PartyStatus::Active && self.policies.is_unconfirmed(partner);
        let is_holding_back = is_behind || is_unconfirmed;
        let turn = match (awaits_report, is_unconfirmed, is_behind) {
            (true, _, _) => Turn::Withdrawals,
            (false, true, _) => Turn::EndedShares,
            (false, false, true) => Turn::Retractions,
            (false, false, false) => Turn::All,
        };
        let released = match party.status {
            PartyStatus::Active => self.release_after(&party, sent, &state, &mut paging, turn).await?,
            PartyStatus::Suspended | PartyStatus::Expelled => self.retractions_after(&party, sent, paging.fits).await?,
        };
        let count = released.len();
        let full = count >= paging.fits;
        let page = match released.is_empty() {
            true => None,
            false => Some(self.page(partner, released, full_bytes.min(PAGE_FULL_BYTES)).await?),
        };
        if let Some(page) = &page {
            paging.update_page_size(count, page.items.len());
        }
        drop((paging, steady));
        // INVARIANT: a page is sent at once if it is full, and otherwise at a tick.
        if !full {
            self.ticks.wait(began).await;
        }
        Ok(NextPage { page, is_holding_back, awaits_report })
    }

    /// The items after number `sent`: those that have a number already, or else new ones from the queue.
    async fn release_after(
        &self,
        party: &Party,
        sent: u64,
        state: &PartnerState,
        paging: &mut PagingState,
        turn: Turn,
    ) -> Result<Vec<ReleasedRow>, AppError> {
        if sent < self.store.outbox().last_number(party.member).await.map_err(InternalError::Store)? {
            // Numbers have no gaps, so a withdrawal waits behind those that are held back.
            if turn != Turn::All {
                return Ok(Vec::new());
            }
            let released = self.release_again(party, sent, paging.fits).await?;
            if !released.is_empty() {
                return Ok(released);
            }
        }
        let released = self.release_pending(party, state, paging, turn).await?;
        // Numbers from a lost store are sent before the new ones.
        if released.first().is_some_and(|first| first.row.number != sent + 1) {
            return match turn {
                Turn::All => self.release_again(party, sent, paging.fits).await,
                Turn::Retractions | Turn::EndedShares | Turn::Withdrawals => Ok(Vec::new()),
            };
        }
        Ok(released)
    }

    /// Numbers the queued changes that [`PageFill`] chooses for the next page.
    async fn release_pending(
        &self,
        party: &Party,
        state: &PartnerState,
        paging: &mut PagingState,
        turn: Turn,
    ) -> Result<Vec<ReleasedRow>, AppError> {
        let mut fill = PageFill::new(paging.after, paging.fits);
        let mut released = Vec::new();
        loop {
            match fill.next_step() {
                Step::Read { after, limit } => {
                    paging.queue.note_dismissals(state.refusals.dismissals());
                    let read = paging.queue.read(self.store.outbox(), party.member, after, limit, paging.fits);
                    let mut rows = read.await.map_err(InternalError::Store)?;
                    let last = rows.last().map(|row| row.record);
                    rows.retain(|row| !fill.has_taken(row.record));
                    let visible = self.decide_queued(party, state, rows, turn).await?;
                    fill.was_read(last, visible.into_iter().map(|row| (row.0.record, row)).collect());
                }
                Step::Release(rows) => {
                    let items = self.release_together(party.member, state, rows).await?;
                    fill.was_released(items.len());
                    released.extend(items);
                }
                Step::Done => break,
            }
        }
        if let Some(last) = released.last() {
            paging.after = Some(last.row.record);
        }
        Ok(released)
    }

    /// Decides queued rows, and returns those that the partner may get, or once got and must now give up.
    async fn decide_queued(
        &self,
        party: &Party,
        state: &PartnerState,
        rows: Vec<DeliveryCandidate>,
        turn: Turn,
    ) -> Result<Vec<(DeliveryCandidate, Decision)>, AppError> {
        let mut rows = state.refusals.without(rows);
        rows.retain(|row| turn != Turn::Withdrawals || row.taken_back);
        if rows.is_empty() {
            return Ok(Vec::new());
        }
        let mut decided = self.decide_rows(party, rows).await?;
        decided.retain(|(_, decision)| turn != Turn::EndedShares || has_ended_whatever_the_policy(decision.delivery));
        let refused = decided.iter().filter(|(_, decision)| decision.delivery.view().is_none());
        let refused: Vec<RecordId> = refused.map(|(row, _)| row.record).collect();
        let once_sent =
            self.store.outbox().ever_released(party.member, &refused).await.map_err(InternalError::Store)?;
        if turn != Turn::All {
            return Ok(decided.into_iter().filter(|(row, _)| once_sent.contains(&row.record)).collect());
        }
        let (visible, hidden): (Vec<_>, Vec<_>) = decided
            .into_iter()
            .partition(|(row, decision)| decision.delivery.view().is_some() || once_sent.contains(&row.record));
        self.defer_refusals(party.member, state, &hidden, Refusal::Silent).await?;
        Ok(visible)
    }

    /// Takes decided rows off the queue in one transaction, and returns those that change something for the partner.
    async fn release_together(
        &self,
        partner: MemberId,
        state: &PartnerState,
        rows: Vec<(DeliveryCandidate, Decision)>,
    ) -> Result<Vec<ReleasedRow>, AppError> {
        self.defer_refusals(partner, state, &rows, Refusal::Retraction).await?;
        let decisions = rows.iter().map(|(candidate, decision)| ReleaseDecision {
            record: candidate.record,
            ticket: candidate.ticket,
            version: candidate.version,
            access: decision.access(),
        });
        let numbered = self.store.outbox().release(partner, decisions.collect(), rows.len(), comity_system::now());
        let numbered = numbered.await.map_err(InternalError::Store)?;
        let mut by_record: BTreeMap<RecordId, _> = rows.into_iter().map(|row| (row.0.record, row)).collect();
        let released = numbered.into_iter().filter_map(|row| {
            let (candidate, decision) = by_record.remove(&row.record)?;
            Some(ReleasedRow { row, candidate: Some(candidate), decision })
        });
        Ok(released.collect())
    }

    async fn page(&self, partner: MemberId, released: Vec<ReleasedRow>, full_bytes: usize) -> Result<Page, AppError> {
        let (mut items, mut touched) = (Vec::with_capacity(released.len()), Vec::with_capacity(released.len()));
        let (mut bytes, mut record_bytes) = (0, 0);
        let first_number = released.first().map_or(0, |r| r.row.number);
        let mut last_number = first_number;
        let mut messages = Vec::new();
        // A retraction counts, too: it can take the number of a message that was lost on its way.
        let mut has_message = false;
        let salts = fresh::salts(released.len())?;
        for (ReleasedRow { row, candidate, decision }, salt) in released.into_iter().zip(salts) {
            let (change, access) = match (row.change, candidate) {
                (ReleasedChange::Upsert { level, .. }, Some(candidate)) => {
                    match self.store.outbox().documents(&candidate).await {
                        // Otherwise no later change would reach the partner, not even a withdrawal.
                        Err(error) if error.is_damage() => {
                            (Change::Retract, retracted(row.record, vec!["damaged".into()]))
                        }
                        views => upsert(views.map_err(InternalError::Store)?, level, &candidate, decision),
                    }
                }
                (_, _) => (Change::Retract, retracted(row.record, decision.because)),
            };
            let item = PageItem { number: row.number, record: row.record, change };
            has_message |= item.record.kind() == RecordKind::Opinion;
            messages.extend(access.version.and_then(|version| CarriedMessage::of(&item, version)));
            let sealed = SealedItem::new(&item, salt);
            bytes += sealed.bytes.len();
            record_bytes += size_in_record(&access);
            items.push(sealed);
            touched.push(access);
            last_number = row.number;
            if bytes >= full_bytes || record_bytes >= RECORD_FULL_BYTES {
                break;
            }
        }
        let statement = PageStatement {
            federation: self.members.genesis.federation(),
            from: self.members.member(),
            to: partner,
            first_number,
            count: items.len() as u64,
            root: merkle::root_of(items.iter().map(SealedItem::leaf)),
            released_at: comity_system::now(),
        };
        if has_message {
            let times = self.store.message_times();
            let noted = times.note_sent(partner, first_number, messages, statement.released_at).await;
            noted.map_err(InternalError::Store)?;
        }
        let envelope = sign_page(&statement, &self.members.keys().node).to_bytes();
        let given = self.store.outbox().released_at(partner, last_number).await.map_err(InternalError::Store)?;
        let next_cursor = self.cursors.seal(partner, last_number, given);
        let sent = SentPage { last_number, root: statement.root };
        Ok(Page { envelope, items, next_cursor, sent, touched })
    }
}

fn has_ended_whatever_the_policy(delivery: Delivery) -> bool {
    use NoAccess::{AboveCeiling, Expired, NotReleasable, Withdrawn};
    matches!(delivery, Delivery::Nothing(Withdrawn | NotReleasable | Expired | AboveCeiling))
}

fn upsert(
    views: Option<Views>,
    level: ReleaseLevel,
    candidate: &DeliveryCandidate,
    decision: Decision,
) -> (Change, AccessedResource) {
    // INVARIANT: the version that was decided on is sent, even if the record has changed since.
    let Some(views) = views else {
        return (Change::Retract, retracted(candidate.record, vec!["overtaken".into()]));
    };
    let access = AccessedResource {
        resource: candidate.record.to_string(),
        version: Some(candidate.version),
        view: Some(level.as_str().to_owned()),
        because: decision.because.into_iter().take(REASONS_MAX).collect(),
    };
    (Change::Upsert(views.up_to(level, &candidate.marking, decision.terms, decision.links)), access)
}

fn retracted(record: RecordId, because: Vec<String>) -> AccessedResource {
    let because = because.into_iter().take(REASONS_MAX).collect();
    AccessedResource { resource: record.to_string(), version: None, view: Some("retract".to_owned()), because }
}
