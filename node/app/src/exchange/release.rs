//! Builds the pages for a partner.
//!
//! INVARIANT: nothing is sent without a release decision. Each queued row is decided again when its page is built. The
//! sender makes the page's access record durable before sending ([`crate::AccessLog::record_access`]).

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::access::{ExchangedPage, Touched};
use comity_core::canonical::Hex32;
use comity_core::release::{Action as View, Party};
use comity_core::view::{Change, PageItem, PageStatement, SealedItem, Views, sign_page};
use comity_core::{MemberId, RecordId, merkle};
use comity_store::outbox::{Candidate, Decided, ReleasedChange};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::{Decision, Released};
use crate::exchange::partner_state::{PagingState, PartnerState};
use crate::exchange::record_size::{REASONS_MAX, RECORD_FULL_BYTES, size_in_record};
use crate::fresh;

/// The fewest rows of the queue that are looked at in one step.
const PENDING_MIN: usize = 64;
/// A page ends when it reaches this size. Its last item may exceed it.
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
    pub touched: Vec<Touched>,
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
    /// The partner is no longer active.
    #[boxed]
    pub async fn next_page(&self, partner: MemberId, sent: u64) -> Result<Option<Page>, AppError> {
        // INVARIANT: a suspended or expelled partner gets nothing. TLS has already rejected all callers but members'
        // nodes.
        let state = self.partner_state(partner).ok_or(AppError::NotFound("partner"))?;
        let began = tokio::time::Instant::now();
        let mut paging = state.paging.lock().await;
        let steady = self.policies.lock_pages(partner).await;
        let party = self.members.party(partner).ok_or(AppError::NotFound("partner"))?;
        let last = self.store.outbox().last_number(partner).await.map_err(InternalError::Store)?;
        let mut released = match sent < last {
            true => self.release_again(&party, sent, paging.fits).await?,
            false => Vec::new(),
        };
        if released.is_empty() {
            released = self.release_pending(&party, &state, &mut paging).await?;
            // Numbers from a lost store are sent before the new ones.
            if released.first().is_some_and(|first| first.row.number != sent + 1) {
                released = self.release_again(&party, sent, paging.fits).await?;
            }
        }
        let (count, full) = (released.len(), released.len() >= paging.fits);
        let page = match released.is_empty() {
            true => None,
            false => Some(self.page(partner, released).await?),
        };
        if let Some(page) = &page {
            paging.update_page_size(count, page.items.len());
        }
        drop((paging, steady));
        // INVARIANT: a page is sent at once if it is full, and otherwise at a tick.
        if !full {
            self.ticks.wait(began).await;
        }
        Ok(page)
    }

    /// INVARIANT: the number and order of a page's items depend only on what the partner gets. Refused rows use no
    /// space: the queue is read, starting after the last record sent and wrapping around, until the page is full or the
    /// queue is empty.
    async fn release_pending(
        &self,
        party: &Party,
        state: &PartnerState,
        paging: &mut PagingState,
    ) -> Result<Vec<Released>, AppError> {
        let begin = paging.after;
        let (mut released, mut after, mut round) = (Vec::new(), begin, begin.is_none());
        while released.len() < paging.fits {
            let room = paging.fits - released.len();
            let read = paging.queue.read(self.store.outbox(), party.member, after, room.max(PENDING_MIN), paging.fits);
            let pending = read.await.map_err(InternalError::Store)?;
            let Some(last) = pending.last().map(|last| last.record) else {
                if round {
                    break;
                }
                after = None;
                round = true;
                continue;
            };
            let waits = state.refusals.without(pending);
            let (told, taken) = self.release_batch(party, state, waits, room).await?;
            released.extend(told);
            after = Some(taken.unwrap_or(last));
            // The queue is ordered by the text of the ids.
            if round && begin.is_some_and(|begin| last.to_string() >= begin.to_string()) && taken.is_none() {
                break;
            }
        }
        paging.after = released.last().map_or(paging.after, |told| Some(told.row.record));
        Ok(released)
    }

    /// Releases or retracts pending rows in order, up to `room` items. If not all fit, also returns the last record
    /// that did.
    async fn release_batch(
        &self,
        party: &Party,
        state: &PartnerState,
        pending: Vec<Candidate>,
        room: usize,
    ) -> Result<(Vec<Released>, Option<RecordId>), AppError> {
        let decisions = self.decide_all(party, &pending).await?;
        let decided: Vec<(Candidate, Decision)> = pending.into_iter().zip(decisions).collect();
        let mut decided = self.leave_out_withheld(party.member, decided).await?;
        let refused: Vec<RecordId> =
            decided.iter().filter(|(_, decision)| decision.level.is_none()).map(|(c, _)| c.record).collect();
        let told = self.store.outbox().ever_released(party.member, &refused).await.map_err(InternalError::Store)?;
        // Rows that do not fit are decided again for the next page. Refused rows use no space.
        let fits = decided.iter().scan(0, |items, (candidate, decision)| {
            *items += usize::from(decision.level.is_some() || told.contains(&candidate.record));
            (*items <= room).then_some(())
        });
        let fits = fits.count();
        let taken =
            (fits < decided.len()).then(|| decided.get(fits.saturating_sub(1))).flatten().map(|(c, _)| c.record);
        decided.truncate(fits);
        let decided = self.defer_refusals(party.member, state, decided, &told).await?;
        if decided.is_empty() {
            return Ok((Vec::new(), taken));
        }
        let decisions = decided.iter().map(|(candidate, decision)| Decided {
            record: candidate.record,
            ticket: candidate.ticket,
            version: candidate.version,
            access: decision.access(),
        });
        let rows = self.store.outbox().release(party.member, decisions.collect(), room, comity_system::now()).await;
        let rows = rows.map_err(InternalError::Store)?;
        let mut known: BTreeMap<RecordId, (Candidate, Decision)> =
            decided.into_iter().map(|(c, d)| (c.record, (c, d))).collect();
        let released = rows.into_iter().filter_map(|row| {
            let (candidate, decision) = known.remove(&row.record)?;
            Some(Released { row, candidate: Some(candidate), decision })
        });
        Ok((released.collect(), taken))
    }

    async fn page(&self, partner: MemberId, released: Vec<Released>) -> Result<Page, AppError> {
        let (mut items, mut touched) = (Vec::with_capacity(released.len()), Vec::with_capacity(released.len()));
        let (mut bytes, mut record_bytes) = (0, 0);
        let first_number = released.first().map_or(0, |r| r.row.number);
        let mut last_number = first_number;
        let salts = fresh::salts(released.len())?;
        for (Released { row, candidate, decision }, salt) in released.into_iter().zip(salts) {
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
            let sealed = SealedItem::new(&PageItem { number: row.number, record: row.record, change }, salt);
            bytes += sealed.bytes.len();
            record_bytes += size_in_record(&access);
            items.push(sealed);
            touched.push(access);
            last_number = row.number;
            if bytes >= PAGE_FULL_BYTES || record_bytes >= RECORD_FULL_BYTES {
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
        let envelope = sign_page(&statement, &self.members.keys().node).to_bytes();
        let given = self.store.outbox().released_at(partner, last_number).await.map_err(InternalError::Store)?;
        let next_cursor = self.cursors.seal(partner, last_number, given);
        let sent = SentPage { last_number, root: statement.root };
        Ok(Page { envelope, items, next_cursor, sent, touched })
    }
}

fn upsert(views: Option<Views>, level: View, candidate: &Candidate, decision: Decision) -> (Change, Touched) {
    // INVARIANT: the version that was decided on is sent, even if the record has changed since.
    let Some(views) = views else {
        return (Change::Retract, retracted(candidate.record, vec!["overtaken".into()]));
    };
    let access = Touched {
        resource: candidate.record.to_string(),
        version: Some(candidate.version),
        view: Some(level.as_str().to_owned()),
        because: decision.because.into_iter().take(REASONS_MAX).collect(),
    };
    (Change::Upsert(views.up_to(level, &candidate.marking, decision.terms, decision.links)), access)
}

fn retracted(record: RecordId, because: Vec<String>) -> Touched {
    let because = because.into_iter().take(REASONS_MAX).collect();
    Touched { resource: record.to_string(), version: None, view: Some("retract".to_owned()), because }
}
