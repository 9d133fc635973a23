//! Receiving: what partners' nodes release to this one.

use comity_core::audit::access::{self, AccessRecord, AccessedResource, ExchangedPage};
use comity_core::messages::warning::Warning;
use comity_core::sharing::view::{
    self, Change, DiscoverView, PageStatement, ProvenItem, ReceiptStatement, SealedItem, sign_receipt, verify_page,
};
use comity_core::signatures::dsse::Envelope;
use comity_core::{FieldProblem, MemberId, Violations};
use comity_store::copies::{CopyError, Progress, ReceivedItem, ReceivedPage};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::records::notes::early_links::{note_early_links_of_copies, numbers_in_page};

/// The most copies in one report to their originator.
const HELD_MAX: usize = view::PAGE_MAX_ITEMS;

/// The most refused numbers that are reported in one message.
pub(super) const REFUSED_MAX: usize = 10_000;
/// The reason in the access log for an item that was not stored.
const ABOVE_CEILING: &str = "refused-above-ceiling";

/// A position among a partner's copies: the first number of a page, and the number of an item in it.
pub type HeldPosition = (u64, u64);

/// A page that is valid and addressed to this node, ready to be stored.
#[derive(Debug)]
pub struct VerifiedPage {
    page: ReceivedPage,
    touched: Vec<AccessedResource>,
    statement: PageStatement,
}

impl VerifiedPage {
    /// The numbers of the items that this node will not store.
    pub fn refused_numbers(&self) -> Vec<u64> {
        self.page.items.iter().filter(|it| it.is_refused).map(|it| it.item.number).collect()
    }
}

impl Exchange {
    /// The numbers of a partner's items that this node has refused, and that no later item has replaced.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn refused_from(&self, partner: MemberId) -> Result<Vec<u64>, AppError> {
        Ok(self.store.copies().refused_numbers(partner, REFUSED_MAX).await.map_err(InternalError::Store)?)
    }

    /// The warning while active partners offer records that this node refuses.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn warning_of_refusals(&self) -> Result<Option<Warning>, AppError> {
        let mut partners = self.store.copies().refused_origins().await.map_err(InternalError::Store)?;
        partners.retain(|partner| self.members.exchanges_with(*partner));
        Ok((!partners.is_empty()).then_some(Warning::RecordsRefused { partners }))
    }

    /// Where the next stream from a partner begins.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn progress_from(&self, partner: MemberId) -> Result<Progress, AppError> {
        Ok(self.store.copies().progress(partner).await.map_err(InternalError::Store)?)
    }

    /// Notes that a partner has nothing more to send, and so confirms the copies that a restored store has of it. A
    /// failure is only logged, because the partner says so again within seconds.
    #[boxed]
    pub async fn confirm_copies(&self, partner: MemberId) {
        match self.store.copies().confirm(partner).await {
            Ok(true) => tracing::info!(%partner, "the partner has confirmed the restored copies of its records"),
            Ok(false) => {}
            Err(error) => tracing::debug!(%partner, %error, "the partner's confirmation of copies was not stored"),
        }
    }

    /// The copies of a partner's records after `after` and up to number `up_to`, with proofs of their release. Also
    /// returns the next position if there are more. Only for that partner, after it lost its store.
    ///
    /// # Errors
    /// The store or the access log failed. Nothing may be sent then.
    #[boxed]
    pub async fn held_from(
        &self,
        partner: MemberId,
        after: HeldPosition,
        up_to: u64,
    ) -> Result<(Vec<ProvenItem>, Option<HeldPosition>), AppError> {
        let held = self.store.copies().by_number(partner, after, up_to, HELD_MAX).await;
        let held = held.map_err(InternalError::Store)?;
        let next = held.last().filter(|_| held.len() >= HELD_MAX).map(|(page, copy)| (*page, copy.item.number));
        if !held.is_empty() {
            let touched = held.iter().map(|(_, copy)| AccessedResource {
                resource: copy.record.to_string(),
                version: None,
                view: Some("held".to_owned()),
                because: Vec::new(),
            });
            let from = format!("node of {partner}");
            self.access_log.record_own("say what is held", from, Some(partner), touched.collect()).await?;
        }
        let proven = held.into_iter().map(|(_, copy)| ProvenItem {
            page: copy.page_envelope,
            sealed: copy.sealed,
            leaf_index: copy.leaf_index,
            path: copy.path,
        });
        Ok((proven.collect(), next))
    }

    /// Checks a partner's page as a whole. An item that only this node's equivalences rate above its ceiling is marked
    /// as refused: the partner cannot know that, and would send the same page for ever.
    ///
    /// # Errors
    /// Any part is invalid. The whole page is then rejected.
    pub fn verify_page(
        &self,
        from: MemberId,
        page: Vec<u8>,
        items: Vec<SealedItem>,
        next_cursor: Vec<u8>,
    ) -> Result<VerifiedPage, AppError> {
        let refuse = |problem: String| AppError::from(Violations::one("page", FieldProblem::invalid(problem)));
        self.partner_state(from).ok_or(AppError::NotFound("partner"))?;
        let (node_key, ceiling) = (self.members.node_key_of(from)?, self.members.roster_row().ceiling);
        let envelope = Envelope::from_bytes(&page).map_err(|e| refuse(e.to_string()))?;
        let federation = self.members.genesis.federation();
        let verified = verify_page(&envelope, &items, &node_key.0, federation, from, self.members.member());
        let view::VerifiedPage { statement, items: read, tree } = verified.map_err(|e| refuse(e.to_string()))?;
        let (mut received, mut touched) = (Vec::with_capacity(items.len()), Vec::with_capacity(items.len()));
        let now = comity_system::now();
        for ((sealed, (item, discover)), leaf) in items.into_iter().zip(read).zip(0..) {
            if let Some(discover) = &discover {
                self.ensure_rightly_released(discover, ceiling).map_err(refuse)?;
            }
            // INVARIANT: no record above this node's accreditation is stored, judged by its national marking, too.
            let tier_here = |it: &DiscoverView| self.policies.equivalences.tier(it.originator, &it.marking, now);
            let is_refused = discover.as_ref().is_some_and(|discover| tier_here(discover) > ceiling);
            let view = match &item.change {
                Change::Upsert(documents) if !is_refused => documents.iter().rev().find_map(|d| d.view.level()),
                Change::Upsert(_) | Change::Retract => None,
            };
            touched.push(AccessedResource {
                resource: item.record.to_string(),
                version: discover.map(|discover| discover.version),
                view: Some(view.unwrap_or("retract").to_owned()),
                because: Vec::from_iter(is_refused.then(|| ABOVE_CEILING.to_owned())),
            });
            let path = tree.prove_inclusion(statement.count, leaf).unwrap_or_default();
            received.push(ReceivedItem { sealed, item, leaf_index: leaf, path, is_refused });
        }
        let released_at = statement.released_at;
        let page = ReceivedPage { from, envelope: page, items: received, cursor: next_cursor, released_at, at: now };
        Ok(VerifiedPage { page, touched, statement })
    }

    /// Stores a verified page and its cursor in one transaction, and signs a receipt.
    ///
    /// # Errors
    /// Its numbers do not continue the stored ones, or the store or the access log failed. Nothing is stored then.
    #[boxed]
    pub async fn store_page(&self, verified: VerifiedPage) -> Result<Vec<u8>, AppError> {
        let VerifiedPage { page, touched, statement } = verified;
        let from = page.from;
        // Write the access record first: an unrecorded copy is worse than a record without its copy.
        let last_number = (statement.first_number + statement.count).saturating_sub(1);
        let record = AccessRecord {
            member: Some(from),
            touched,
            page: Some(ExchangedPage { root: statement.root, last_number }),
            ..AccessRecord::new(comity_system::now(), format!("node of {from}"), access::PAGE_RECEIVED)
        };
        self.access_log.record_access(record).await?;
        self.note_early_links(&page).await?;
        self.store.copies().apply_page(page).await.map_err(|error| match error {
            CopyError::Store(error) => AppError::Internal(InternalError::Store(error)),
            other => Violations::one("page", FieldProblem::invalid(other.to_string())).into(),
        })?;
        let receipt = ReceiptStatement {
            federation: statement.federation,
            from,
            to: self.members.member(),
            root: statement.root,
            last_number,
            received_at: comity_system::now(),
        };
        Ok(sign_receipt(&receipt, &self.members.keys().node).to_bytes())
    }

    /// A recipient has no list, so it knows no number and files nothing under one.
    pub(crate) async fn note_early_links(&self, page: &ReceivedPage) -> Result<(), AppError> {
        let linked = self.consensus.read(|list| numbers_in_page(list, page));
        if linked.is_empty() || !self.members.roster_row().voting {
            return Ok(());
        }
        note_early_links_of_copies(&self.store, &self.members.node_id()?, linked).await
    }

    /// Refuses what the originator should not have released, by this node's roster. One of the two rosters is then
    /// behind, so a later attempt succeeds, or brings a retraction instead.
    fn ensure_rightly_released(&self, discover: &DiscoverView, ceiling: comity_core::Tier) -> Result<(), String> {
        if discover.marking.tier > ceiling {
            return Err(format!("{} is above this node's accreditation", discover.record));
        }
        // A party joins the roster before anything is releasable to it, so a node that is behind succeeds on a later
        // try. A recipient may get no newer roster for long, so it skips this check.
        let known = |party: &MemberId| self.consensus.observes() || self.members.party(*party).is_some();
        if let Some(stranger) = discover.marking.releasable_to.iter().find(|party| !known(party)) {
            return Err(format!("{} is releasable to {stranger}, which is not in the member list", discover.record));
        }
        if !discover.is_for(self.members.member()) {
            return Err(format!("{} is not releasable to this member, and was not released onward", discover.record));
        }
        Ok(())
    }
}
