//! Requests for delisting. The member that receives one registers it, and the member that proposed the entry answers.
//! Request and answer are stored as opinions on the entry's proposal.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::delisting::{DelistingRefusal, DelistingRequest, NOTE_MAX_CHARS};
use comity_core::document::{Document, Opinion, ReadBody, Stance};
use comity_core::list::{BallotId, BallotState, Motion};
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId, Tier, Timestamp, Violations};
use comity_store::judgements::{Judgement, JudgementError};
use comity_store::records::RecordState;

use crate::action::Asked;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::policies::releases::share_of;
use crate::records::Records;
use crate::records::view::ReceivedCopy;

/// How many opinions are read in one step, and the most steps.
const READ_AT_ONCE: usize = 200;
const READS_MAX: usize = 50;
/// The kind of the stored note that names the petitioner. It is never shared.
const PETITIONER: &str = "delisting_wrote";

/// A request to register.
#[derive(Debug, Clone)]
pub struct NewDelistingRequest {
    /// What the other member is told.
    pub request: DelistingRequest,
    /// Who wrote, and how they can be reached. It stays on this node.
    pub from: String,
}

/// The result of registering or answering a request.
#[derive(Debug, Clone)]
pub enum DelistingOutcome {
    /// It is done: it concerns no other member.
    Done(RecordId),
    /// It goes to the other member once another person has approved.
    Waits {
        /// What is to be approved.
        asked: Box<Asked>,
        /// To whom it goes.
        to: MemberId,
    },
}

/// A request and its status.
#[derive(Debug, Clone)]
pub struct DelistingView {
    /// The opinion that holds it.
    pub id: RecordId,
    pub marking: Marking,
    pub request: DelistingRequest,
    /// Who has to answer it.
    pub proposer: MemberId,
    /// The petitioner; empty at other members, and if none was named.
    pub from: String,
    pub state: DelistingState,
}

/// The status of a request for delisting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DelistingState {
    /// The proposer has not been told yet: another person has to approve that.
    NotSent,
    /// The proposer has not answered.
    Waiting,
    /// The delisting is or was on a ballot.
    Tabled(BallotId),
    /// The entry is not on the list any more.
    LeftList,
    /// The proposer keeps the entry, for this reason.
    Refused(String),
}

/// An opinion that is a request or an answer to one.
struct DelistingOpinion {
    id: RecordId,
    marking: Marking,
    about: RecordId,
    content: Content,
    /// For this member's opinion, the partners that see it; `None` for a received one.
    shown_to: Option<BTreeSet<MemberId>>,
}

enum Content {
    Request(DelistingRequest),
    Refusal(DelistingRefusal),
}

impl Content {
    fn read(opinion: &Opinion) -> Option<Self> {
        let text = opinion.text.as_deref()?;
        let request = DelistingRequest::from_text(text).map(Self::Request);
        request.or_else(|| DelistingRefusal::from_text(text).map(Self::Refusal))
    }
}

/// Whether an opinion is a request or an answer to one.
pub(super) fn is_about(opinion: &Opinion) -> bool {
    Content::read(opinion).is_some()
}

impl DelistingOpinion {
    /// Whether a member knows this opinion. Only then does it have an effect for that member.
    fn is_visible_to(&self, member: MemberId) -> bool {
        self.id.originator() == member || self.shown_to.as_ref().is_none_or(|parties| parties.contains(&member))
    }
}

impl Records {
    /// Registers a request for delisting. Where another member proposed the entry, it is told once another person has
    /// approved.
    ///
    /// # Errors
    /// The entry is not on the list, its proposer is no longer active, or a field is invalid.
    #[boxed]
    pub async fn register_delisting(
        &self,
        author: &SpiffeId,
        new: NewDelistingRequest,
    ) -> Result<DelistingOutcome, AppError> {
        let NewDelistingRequest { request, from } = new;
        // In another time zone it may already be tomorrow.
        let today = fresh::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        request.check(today.tomorrow().unwrap_or(today))?;
        if from.chars().count() > NOTE_MAX_CHARS {
            return Err(Violations::one("from", format!("longer than {NOTE_MAX_CHARS} characters")).into());
        }
        let found =
            self.consensus.read(|list| list.entry(&request.entry).map(|it| (it.proposal, it.proposer, it.is_listed())));
        let (proposal, proposer, is_listed) = found.ok_or(AppError::NotFound("entry"))?;
        if !is_listed {
            let problem = format!("{} is not on the list any more: there is nothing to ask for", request.entry);
            return Err(AppError::Precondition { reason: "NOT_LISTED", problem });
        }
        if proposer != self.members.member() && !self.members.exchanges_with(proposer) {
            let problem = format!(
                "{proposer} proposed {} and takes part no more: table the delisting yourself, with `comity list delist`",
                request.entry
            );
            return Err(AppError::Precondition { reason: "PROPOSER_LEFT", problem });
        }
        self.store_and_ask_share(author, proposal, proposer, (Stance::Question, request.to_text()), from).await
    }

    /// Answers that an entry stays on the list.
    ///
    /// # Errors
    /// There is no such request that this member has to answer, or it was answered already.
    #[boxed]
    pub async fn refuse_delisting(
        &self,
        author: &SpiffeId,
        id: RecordId,
        because: String,
    ) -> Result<DelistingOutcome, AppError> {
        let refusal = DelistingRefusal { request: id, because };
        refusal.check()?;
        let requests = self.delisting_requests(author).await?;
        let request = requests.into_iter().find(|it| it.id == id && it.proposer == self.members.member());
        let request = request.ok_or(AppError::NotFound("request"))?;
        if request.state != DelistingState::Waiting {
            return Err(AppError::Conflict {
                reason: "ALREADY_ANSWERED",
                problem: format!("{id} was answered already"),
            });
        }
        let proposal = self.consensus.read(|list| list.entry(&request.request.entry).map(|entry| entry.proposal));
        let proposal = proposal.ok_or(AppError::NotFound("entry"))?;
        self.store_and_ask_share(author, proposal, id.originator(), (Stance::Support, refusal.to_text()), String::new())
            .await
    }

    /// Stores an opinion, and asks to share it with `to`.
    async fn store_and_ask_share(
        &self,
        author: &SpiffeId,
        about: RecordId,
        to: MemberId,
        (stance, text): (Stance, String),
        from: String,
    ) -> Result<DelistingOutcome, AppError> {
        let is_own = to == self.members.member();
        let releasable_to = if is_own { [].into() } else { [to].into() };
        let marking = Marking { releasable_to, ..Marking::originator_only(Tier::Official) };
        let mut violations = Violations::default();
        self.check_marking(author, &marking, &mut violations);
        violations.into_result()?;
        let document = Document::Opinion(Opinion { marking, about, stance, text: Some(text) });
        document.check()?;
        let new = self.new_record(author, document)?;
        if !from.is_empty() {
            // Stored first, so that no request lacks its petitioner.
            let wrote = Judgement {
                position: 0,
                kind: PETITIONER,
                matter: new.id.to_string(),
                document: from.into_bytes(),
                author: author.clone(),
                at: new.at,
            };
            self.store.judgements().add(vec![wrote], None).await.map_err(|error| match error {
                JudgementError::Store(error) => AppError::from(InternalError::Store(error)),
                other => AppError::Exhausted { reason: "TOO_MANY_REQUESTS", problem: other.to_string() },
            })?;
        }
        let row = self.store.records().create(new).await?;
        if is_own {
            return Ok(DelistingOutcome::Done(row.id));
        }
        let asked = self.ask_share(author, vec![(row.id, Some(row.version))], vec![to], None).await?;
        Ok(DelistingOutcome::Waits { asked: Box::new(asked), to })
    }

    /// Requests that this member registered, and those that it has to answer, as far as a person may see them; the one that is due first comes
    /// first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn delisting_requests(&self, person: &SpiffeId) -> Result<Vec<DelistingView>, AppError> {
        let all = self.delisting_opinions(person).await?;
        // INVARIANT: a refusal counts only if it is the proposer's, and is visible to the member that asked.
        let refusals: BTreeMap<(RecordId, RecordId), &str> = all
            .iter()
            .filter_map(|found| match &found.content {
                Content::Refusal(refusal) => Some((found, refusal)),
                Content::Request(_) => None,
            })
            .filter(|(found, refusal)| {
                found.id.originator() == found.about.originator() && found.is_visible_to(refusal.request.originator())
            })
            .map(|(found, refusal)| ((refusal.request, found.about), refusal.because.as_str()))
            .collect();
        let wrote = self.store.judgements().in_force(PETITIONER).await.map_err(InternalError::Store)?;
        let read = |it: Judgement| (it.matter, String::from_utf8_lossy(&it.document).into_owned());
        let mut wrote: BTreeMap<String, String> = wrote.into_iter().map(read).collect();
        let mut views = Vec::new();
        for found in &all {
            let Content::Request(request) = &found.content else { continue };
            let entry = self.consensus.read(|list| {
                let entry = list.entry(&request.entry)?;
                Some((entry.proposal, entry.proposer, entry.is_listed()))
            });
            // If it is not about the entry's own proposal, it is an ordinary opinion.
            let Some((_, proposer, is_listed)) = entry.filter(|(proposal, ..)| *proposal == found.about) else {
                continue;
            };
            let state = if let Some(ballot) = self.delisting_ballot(request) {
                DelistingState::Tabled(ballot)
            } else if !is_listed {
                DelistingState::LeftList
            } else if let Some(because) = refusals.get(&(found.id, found.about)) {
                DelistingState::Refused((*because).to_owned())
            } else if !found.is_visible_to(proposer) {
                DelistingState::NotSent
            } else {
                DelistingState::Waiting
            };
            let from = wrote.remove(&found.id.to_string()).unwrap_or_default();
            let (marking, request) = (found.marking.clone(), request.clone());
            views.push(DelistingView { id: found.id, marking, request, proposer, from, state });
        }
        views.sort_by_key(|view| (view.request.due, view.id));
        Ok(views)
    }

    /// Requests that this member has to answer, and until when.
    pub(crate) async fn delistings_to_answer(&self, person: &SpiffeId) -> Result<Vec<(RecordId, Timestamp)>, AppError> {
        let own = self.members.member();
        let waits = |it: &DelistingView| it.proposer == own && it.state == DelistingState::Waiting;
        let requests = self.delisting_requests(person).await?.into_iter().filter(waits);
        Ok(requests.map(|it| (it.id, it.request.due_time())).collect())
    }

    /// The ballot on an entry's delisting that was tabled after the request and not withdrawn.
    fn delisting_ballot(&self, request: &DelistingRequest) -> Option<BallotId> {
        let asked = request.received.to_zoned_datetime(jiff::tz::TimeZone::UTC).ok()?.timestamp();
        self.consensus.read(|list| {
            let since = list.ballots().rev().take_while(|ballot| ballot.tabled_at.to_jiff() >= asked);
            let mut found = since.filter(|ballot| {
                matches!(&ballot.motion, Motion::Delist { entry, .. } if *entry == request.entry)
                    && ballot.state != BallotState::Withdrawn
            });
            found.next().map(|ballot| ballot.id)
        })
    }

    /// Requests and answers that were not taken back, this member's and partners', as far as a person may see them.
    async fn delisting_opinions(&self, person: &SpiffeId) -> Result<Vec<DelistingOpinion>, AppError> {
        let (mut all, mut shares, mut below) = (Vec::new(), Vec::new(), None);
        for _ in 0..READS_MAX {
            let rows = self.store.records().list(Some(RecordKind::Opinion), below, READ_AT_ONCE).await;
            let rows = rows.map_err(InternalError::Store)?;
            let last = rows.len() < READ_AT_ONCE;
            below = rows.last().map(|row| row.position);
            for row in rows {
                let Document::Opinion(opinion) = &row.document else { continue };
                let stands = row.recalled.is_none() && row.state != RecordState::Withdrawn;
                if stands
                    && self.may_see_own(person, &row)
                    && let Some(content) = Content::read(opinion)
                {
                    shares.extend(row.shares.iter().map(|(party, share)| (row.id, *party, share_of(share))));
                    let (marking, shown_to) = (opinion.marking.clone(), Some(row.shares.keys().copied().collect()));
                    all.push(DelistingOpinion { id: row.id, marking, about: opinion.about, content, shown_to });
                }
            }
            if last {
                break;
            }
        }
        // INVARIANT: a share that no policy allows does not count as sent.
        let blind = self.policies.shares_without_access(shares).await?;
        for DelistingOpinion { id, shown_to, .. } in &mut all {
            shown_to.iter_mut().for_each(|parties| parties.retain(|party| !blind.contains(&(*id, *party))));
        }
        below = None;
        for _ in 0..READS_MAX {
            let copies = self.store.copies().list(Some(RecordKind::Opinion), below, READ_AT_ONCE).await;
            let copies = copies.map_err(InternalError::Store)?;
            let last = copies.len() < READ_AT_ONCE;
            below = copies.last().map(|copy| copy.position);
            for copy in copies {
                let copy = ReceivedCopy::read(copy)?;
                if self.may_see_copy(person, &copy)
                    && let Some(ReadBody::Opinion(opinion)) = &copy.body
                    && let Some(content) = Content::read(opinion)
                {
                    let marking = copy.discover.marking.clone();
                    all.push(DelistingOpinion {
                        id: copy.record,
                        marking,
                        about: opinion.about,
                        content,
                        shown_to: None,
                    });
                }
            }
            if last {
                break;
            }
        }
        Ok(all)
    }
}
