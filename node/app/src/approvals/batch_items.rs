//! The items of a batch in pages, with those that need attention first.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, BatchAction};
use comity_core::approvals::approval::{CautionCode, ItemState};
use comity_core::audit::access::AccessedResource;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{Consequence, Motion};
use comity_core::records::document::Document;
use comity_core::values::canonical;
use comity_core::{FieldProblem, Marking, SpiffeId, Violations};
use comity_store::approvals::{ApprovalState, StoredOutcome};

use crate::approvals::Approvals;
use crate::approvals::batch_signing::ensure_items_exist;
use crate::approvals::ineffective::IneffectiveReason;
use crate::approvals::shown::ShownAction;
use crate::approvals::view::ToSign;
use crate::ballots::cautions::entry_cautions::GapsOfEntries;
use crate::ballots::planning::batch_items::{BatchItem, Next};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::notes::stored::VisibleBatches;

/// A page ends after so many bytes. With the largest item it still fits into a message.
const PAGE_MAX_BYTES: usize = 2 * 1024 * 1024;
/// About what an item needs beside its texts.
const ITEM_BYTES: usize = 1_000;

/// Which items a caller wants.
#[derive(Debug, Clone, Default)]
pub struct ItemQuery {
    pub size: usize,
    pub token: String,
    pub without_texts: bool,
    /// Empty for all.
    pub numbers: BTreeSet<usize>,
    /// For a batch of reviews. They come from a service that this one cannot use.
    pub gaps: GapsOfEntries,
}

#[derive(Debug, Clone)]
pub struct ItemView {
    pub number: usize,
    pub name: String,
    /// The id of the proposal, ballot or entry.
    pub id: String,
    /// The title, marking and author of the draft that it tables.
    pub draft: Option<(String, Marking, SpiffeId)>,
    pub state: ItemState,
    /// The JSON of its `Details`. Empty without texts.
    pub details: Vec<u8>,
    /// The JSON of their `supplies`.
    pub supplies: Vec<u8>,
    /// What it shows, for the access log.
    pub touched: Vec<AccessedResource>,
    pub attention: Vec<CautionCode>,
    /// Only in a waiting set about delistings.
    pub consequences: Vec<Consequence>,
    pub to_sign: Option<ToSign>,
    pub signed_by: Vec<String>,
    pub outcome: Option<StoredOutcome>,
}

/// Where a page begins. It contains the order of the first page, because what needs attention can change between two pages.
struct Place {
    /// One bit for each item, set for those that come first.
    first: Vec<u8>,
    offset: usize,
}

impl Place {
    fn start(set: &BatchAction, attention: &BTreeMap<usize, Vec<CautionCode>>) -> Self {
        let byte =
            |index: usize| (0..8).filter(|bit| attention.contains_key(&(index * 8 + bit))).map(|bit| 1_u8 << bit).sum();
        Self { first: (0..=set.items().len() / 8).map(byte).collect(), offset: 0 }
    }

    fn from_token(set: &BatchAction, token: &str) -> Option<Self> {
        let (offset, first) = token.split_once('-')?;
        let first = hex::decode(first).ok().filter(|first| first.len() == set.items().len() / 8 + 1)?;
        Some(Self { first, offset: offset.parse().ok()? })
    }

    fn token(&self, after: usize) -> String {
        format!("{}-{}", self.offset + after, hex::encode(&self.first))
    }

    /// The key by which items are sorted.
    fn order(&self, number: usize) -> (bool, usize) {
        (self.first.get(number / 8).is_none_or(|byte| byte & (1 << (number % 8)) == 0), number)
    }
}

impl Approvals {
    /// A page of the items of a batch, and the token of the next one.
    ///
    /// # Errors
    /// There is no such approval, or this person is not cleared for all its items. Both give the same error. It is not a batch.
    #[boxed]
    pub async fn approval_items(
        &self,
        person: &SpiffeId,
        id: &str,
        query: &ItemQuery,
    ) -> Result<(Vec<ItemView>, String), AppError> {
        let view = self.outline(person, id).await?;
        let Action::Set(set) = &view.action else {
            return Err(Violations::one("id", FieldProblem::invalid("is not a batch, and has no items")).into());
        };
        ensure_items_exist("numbers", set, query.numbers.iter())?;
        let is_pending = view.approval.state == ApprovalState::Pending;
        let known = match query.token.as_str() {
            "" => None,
            token => Some(
                Place::from_token(set, token)
                    .ok_or_else(|| Violations::one("page_token", FieldProblem::InvalidPageToken))?,
            ),
        };
        let is_named = |number: &usize| query.numbers.is_empty() || query.numbers.contains(number);
        let mut asked: Vec<usize> = (1..=set.items().len()).filter(is_named).collect();
        let named = asked.len();
        if let Some(place) = &known {
            asked.sort_by_key(|number| place.order(*number));
            asked.drain(..place.offset.min(named));
        }
        // The first page of a batch that waits begins with what needs attention, and any item may.
        if known.is_some() || !is_pending {
            asked.truncate(query.size);
        }
        let (mut items, mut attention) = if is_pending {
            self.waiting_items(person, &view, set, &asked.into_iter().collect(), &query.gaps).await?
        } else {
            (
                self.ballots.planner.set_items(set, &self.item_states(id).await?, &asked, |_| false).await?,
                BTreeMap::new(),
            )
        };
        let mut sets = VisibleBatches::new();
        for found in attention.values_mut().flatten() {
            if let CautionCode::StruckBefore { approval } = found
                && !self.records.notes.may_see_batch(person, approval, &mut sets).await?
            {
                *found = CautionCode::Struck;
            }
        }
        let place = known.unwrap_or_else(|| Place::start(set, &attention));
        items.sort_by_key(|item| place.order(item.number));

        // Read after the states, so that every item that has ended has its outcome.
        let mut outcomes = self.store.approvals().item_outcomes(id).await.map_err(InternalError::Store)?;
        let mut signatures = self.store.approvals().item_signatures(id).await.map_err(InternalError::Store)?;
        let is_to_sign = is_pending && view.signing.is_some() && !query.without_texts;
        let (mut page, mut bytes) = (Vec::new(), 0);
        for mut item in items {
            if page.len() >= query.size || bytes >= PAGE_MAX_BYTES {
                break;
            }
            // An interrupted set waits again, although some of its items have their results.
            let closed = view.basis.closed.or_else(|| (!item.state.is_open()).then(comity_system::now));
            let action = Action::Command(item.action.clone());
            let (shown, records) =
                (ShownAction { action: &action, closed, ..ShownAction::of(&view) }, action.records());
            if closed.is_some() && item.has_changed {
                let decided = self.details(person, shown, &records).await?;
                item.part = decided.new_text();
                item.proposal = match decided.records.first().and_then(|record| record.own_document()) {
                    Some(Document::Proposal(proposal)) => Some(*proposal),
                    _ => None,
                };
            }
            let mut touched = Vec::new();
            let (details, supplies) = if query.without_texts {
                (Vec::new(), Vec::new())
            } else {
                // The reader is cleared for every version that the batch names.
                let draft = item.proposal.as_ref().filter(|_| !item.has_changed && shown.is_as_requested());
                let mut details = self.details(person, ShownAction { draft, ..shown }, &records).await?;
                self.futility_of_item(person, shown, &item).await?.add_to_details(&mut details);
                touched = self.documents_in(&details, shown);
                let tabled = details.motion.as_ref().and_then(Motion::proposal);
                touched.extend(tabled.map(|proposal| AccessedResource::record(proposal, None).by("public_part")));
                (canonical::to_vec(&details), details.supplies.to_bytes())
            };
            let id = item.action.about().resource;
            if touched.iter().all(|it| it.resource != id) {
                let version = records.first().and_then(|record| shown.version(*record));
                let view = if query.without_texts { "name" } else { "approval" };
                touched.insert(0, AccessedResource { version, ..AccessedResource::resource(&id).by(view) });
            }
            let to_sign = match item.prepared().filter(|_| is_to_sign) {
                Some(prepared) => Some(self.to_sign(prepared.clone()).await?),
                None => None,
            };
            bytes += ITEM_BYTES + details.len() + supplies.len() + to_sign.as_ref().map_or(0, size_of_command);
            let has_effect =
                set.class() == BallotClass::Delistings && item.prepared().is_some() && !query.without_texts;
            page.push(ItemView {
                consequences: if has_effect {
                    self.ballots.cautions.consequences_of_command(&item.action)
                } else {
                    Vec::new()
                },
                number: item.number,
                name: item.name().to_owned(),
                id,
                draft: item.proposal.zip(item.author).map(|(draft, author)| (draft.title, draft.marking, author)),
                state: item.state,
                details,
                supplies,
                touched,
                attention: attention.remove(&item.number).unwrap_or_default(),
                to_sign,
                signed_by: signatures.remove(&item.number).into_iter().flatten().map(|it| it.person).collect(),
                outcome: outcomes.remove(&item.number).filter(|_| !item.state.is_open()),
            });
        }
        let next = if place.offset + page.len() < named { place.token(page.len()) } else { String::new() };
        Ok((page, next))
    }

    /// An item that waits has its plan already. Of any other, the page says what has changed since the request.
    async fn futility_of_item(
        &self,
        person: &SpiffeId,
        shown: ShownAction<'_>,
        item: &BatchItem,
    ) -> Result<IneffectiveReason, AppError> {
        Ok(match &item.next {
            Next::Fail(obstacle) => self.ineffective_reason(shown.action, Some(obstacle)),
            Next::Planned(_) => IneffectiveReason::default(),
            Next::Unconfirmed | Next::Nothing => {
                let basis = self.records.visibility.basis_of(shown.approval, shown.action).await?;
                let obstacle = self.obstacle(person, shown.approval, shown.action, &basis).await?;
                self.ineffective_reason(shown.action, obstacle.as_ref())
            }
        })
    }
}

fn size_of_command(ToSign { payload, tabled, .. }: &ToSign) -> usize {
    let tabled = tabled.as_ref().map(|it| it.payload.len() + it.text.as_ref().map_or(0, |text| text.bytes.len()));
    payload.len() + tabled.unwrap_or(0)
}
