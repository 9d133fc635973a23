//! Requests for delisting. The member that receives one registers it, and the member that proposed the entry answers.
//! Each request and refusal is one record. Its form is chosen when it is written, by the version that the other member reads, and never
//! changes. It is not written again while it is held back from that member. So nobody gets it in two forms.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_consensus::Consensus;
use comity_core::delisting::{self, DelistingRefusal, DelistingRequest, NOTE_MAX_CHARS};
use comity_core::document::{Document, DocumentVersion, ReadBody};
use comity_core::list::{BallotId, BallotState, EntryId, Motion};
use comity_core::reason::Reason;
use comity_core::{
    FieldProblem, KnownSync, Marking, MemberId, RecordId, RecordKind, SpiffeId, Tier, Timestamp, Violations,
};
use comity_store::NationalStore;
use comity_store::judgements::{Judgement, JudgementError};
use comity_store::records::RecordState;
use jiff::civil::Date;

use crate::action::Asked;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::policies::Policies;
use crate::policies::releases::{NoAccess, share_of};
use crate::records::Records;
use crate::records::view::ReceivedCopy;
use crate::room::room;

/// How many records are read in one step, and the most steps.
const READ_AT_ONCE: usize = 200;
const READS_MAX: usize = 50;
/// The kind of the stored note that names the petitioner. It is never shared.
const PETITIONER: &str = "delisting_wrote";

room! {
    /// Requests for delisting, and their refusals.
    Delistings
}

/// The state that clones of [`Delistings`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    policies: Policies,
    records: Records,
}

/// A request to register.
#[derive(Debug, Clone)]
pub struct NewDelistingRequest {
    pub entry: EntryId,
    pub received: Date,
    pub due: Date,
    /// For the member that answers.
    pub note: String,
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
    pub id: RecordId,
    pub marking: Marking,
    pub entry: EntryId,
    /// The proposal of that entry.
    proposal: RecordId,
    pub received: Date,
    pub due: Date,
    /// When that day ends.
    pub due_time: Timestamp,
    /// For the member that answers.
    pub note: String,
    /// Who has to answer it.
    pub proposer: MemberId,
    /// The petitioner; empty at other members, and if none was named.
    pub from: String,
    pub state: DelistingState,
    /// The latest ballot on the delisting since the request was received, unless it was withdrawn.
    pub ballot: Option<BallotId>,
    /// Whether the entry has left the list, by that ballot or in another way.
    pub has_left_list: bool,
    pub(crate) undelivered: Option<Undelivered>,
    /// When the refusal was written or received, if the request is refused.
    pub(crate) refused: Option<Timestamp>,
}

/// An unanswered request, or its refusal, that two people decided to send and that the other member does not see.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Undelivered {
    pub(crate) to: MemberId,
    pub(crate) is_refusal: bool,
    /// Whether only the version of that member's node prevents it.
    pub(crate) is_held_back: bool,
}

/// The status of a request for delisting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DelistingState {
    /// The proposer does not see it: nobody has approved it yet, no policy allows it, or the proposer's node cannot read it.
    NotSent,
    /// The proposer has not answered. A rejected ballot is no answer, because the petitioner is owed a reason.
    Waiting,
    /// A ballot on the delisting is open, or was adopted.
    Tabled,
    /// The entry has left the list in another way.
    LeftList,
    /// The proposer keeps the entry, for this reason.
    Refused(String),
}

/// A request or a refusal, in either form.
struct DelistingRecord {
    id: RecordId,
    content: ReadBody,
    /// When it was written or received.
    at: Timestamp,
    /// For this member's record, the partners that see it; `None` for a received one.
    shown_to: Option<BTreeSet<MemberId>>,
    /// The partners with which it is shared, and that see nothing of it.
    blind: BTreeMap<MemberId, NoAccess>,
}

impl DelistingRecord {
    /// `None` for any other record.
    fn read(id: RecordId, body: ReadBody, at: Timestamp, shown_to: Option<BTreeSet<MemberId>>) -> Option<Self> {
        let content = body.upgraded();
        matches!(content, ReadBody::DelistingRequest(_) | ReadBody::DelistingRefusal(_)).then_some(Self {
            id,
            content,
            at,
            shown_to,
            blind: BTreeMap::new(),
        })
    }

    fn undelivered_to(&self, to: MemberId) -> Option<Undelivered> {
        let is_refusal = matches!(self.content, ReadBody::DelistingRefusal(_));
        self.blind.get(&to).map(|why| Undelivered { to, is_refusal, is_held_back: *why == NoAccess::HeldBack })
    }

    /// Whether a member knows this record. Only then does it have an effect for that member.
    fn is_visible_to(&self, member: MemberId) -> bool {
        self.id.originator() == member || self.shown_to.as_ref().is_none_or(|parties| parties.contains(&member))
    }
}

impl Delistings {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        consensus: Consensus,
        policies: Policies,
        records: Records,
    ) -> Self {
        Self(KnownSync::new(Fields { members, store, consensus, policies, records }))
    }

    /// Who wrote each request that this member received, by the request's id.
    pub(crate) async fn petitioners(&self) -> Result<BTreeMap<String, String>, AppError> {
        let notes = self.store.judgements().in_force(PETITIONER).await.map_err(InternalError::Store)?;
        Ok(notes.into_iter().map(|it| (it.matter, String::from_utf8_lossy(&it.document).into_owned())).collect())
    }

    /// Registers a request for delisting. Where another member proposed the entry, it is told once another person has
    /// approved.
    ///
    /// # Errors
    /// The entry is not on the list, its proposer is no longer active, a field is invalid, or the same request is held back.
    #[boxed]
    pub async fn register_delisting(
        &self,
        author: &SpiffeId,
        new: NewDelistingRequest,
    ) -> Result<DelistingOutcome, AppError> {
        let NewDelistingRequest { entry, received, due, note, from } = new;
        // In another time zone it may already be tomorrow.
        let today = comity_system::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        let mut violations = Violations::default();
        if received > today.tomorrow().unwrap_or(today) {
            let description =
                format!("{received} is in the future: expected the day on which the request was received");
            violations.push("received", FieldProblem::InFuture.explained(description));
        }
        delisting::check_request(received, due, &note, &mut violations);
        if from.chars().count() > NOTE_MAX_CHARS {
            violations.push("from", FieldProblem::TooLong { max: NOTE_MAX_CHARS });
        }
        violations.into_result()?;
        let found = self.consensus.read(|list| list.entry(&entry).map(|it| (it.proposal, it.proposer, it.is_listed())));
        let (proposal, proposer, is_listed) = found.ok_or(AppError::NotFound("entry"))?;
        if !is_listed {
            let problem = format!("{entry} is no longer listed: there is nothing to request");
            return Err(AppError::Precondition { reason: Reason::NotListed, problem });
        }
        if proposer != self.members.member() && !self.members.exchanges_with(proposer) {
            let problem =
                format!("{proposer} proposed {entry} and is no longer a member: table the delisting yourself");
            return Err(AppError::Precondition { reason: Reason::ProposerLeft, problem });
        }
        self.ensure_not_held_back(author, proposer, |earlier| {
            matches!(earlier, ReadBody::DelistingRequest(it) if it.about == proposal && it.entry == entry && it.received == received)
        })
        .await?;
        let request =
            DelistingRequest { marking: self.marking_for(proposer), about: proposal, entry, received, due, note };
        self.store_and_ask_share(author, Document::DelistingRequest(request), proposer, from).await
    }

    /// Answers that an entry stays on the list.
    ///
    /// # Errors
    /// There is no such request that this member has to answer, it was answered already, or a refusal of it is held back.
    #[boxed]
    pub async fn refuse_delisting(
        &self,
        author: &SpiffeId,
        id: RecordId,
        reason: String,
    ) -> Result<DelistingOutcome, AppError> {
        let mut violations = Violations::default();
        delisting::check_reason("because", &reason, &mut violations);
        violations.into_result()?;
        let requests = self.delisting_requests(author).await?;
        let request = requests.into_iter().find(|it| it.id == id && it.proposer == self.members.member());
        let request = request.ok_or(AppError::NotFound("request"))?;
        if request.state != DelistingState::Waiting {
            return Err(AppError::Conflict {
                reason: Reason::AlreadyAnswered,
                problem: format!("{id} was answered already"),
            });
        }
        let to = id.originator();
        self.ensure_not_held_back(
            author,
            to,
            |earlier| matches!(earlier, ReadBody::DelistingRefusal(it) if it.request == id),
        )
        .await?;
        let refusal = DelistingRefusal { marking: self.marking_for(to), about: request.proposal, request: id, reason };
        self.store_and_ask_share(author, Document::DelistingRefusal(refusal), to, String::new()).await
    }

    /// Refuses to write again what is held back from `to`, which would get both records after its upgrade.
    async fn ensure_not_held_back(
        &self,
        author: &SpiffeId,
        to: MemberId,
        is_same: impl Fn(&ReadBody) -> bool,
    ) -> Result<(), AppError> {
        let all = self.delisting_records(author).await?;
        let Some(earlier) =
            all.iter().find(|it| it.blind.get(&to) == Some(&NoAccess::HeldBack) && is_same(&it.content))
        else {
            return Ok(());
        };
        let problem = format!("this was approved already as {}, which {to} gets once its node is upgraded", earlier.id);
        Err(AppError::Conflict { reason: Reason::HeldBack, problem })
    }

    fn marking_for(&self, to: MemberId) -> Marking {
        let releasable_to = if to == self.members.member() { [].into() } else { [to].into() };
        Marking { releasable_to, ..Marking::originator_only(Tier::Official) }
    }

    /// Stores a request or refusal in a form that `to` reads, and asks to share it with `to`.
    async fn store_and_ask_share(
        &self,
        author: &SpiffeId,
        document: Document,
        to: MemberId,
        from: String,
    ) -> Result<DelistingOutcome, AppError> {
        let is_own = to == self.members.member();
        let mut violations = Violations::default();
        self.records.check_marking(author, document.marking(), &mut violations);
        violations.into_result()?;
        let version = if is_own {
            DocumentVersion::CURRENT
        } else {
            self.members.document_version_of(to).unwrap_or(DocumentVersion::FIRST)
        };
        let document = document.for_version(version);
        document.check()?;
        let new = self.records.new_record(author, document)?;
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
                other => AppError::Exhausted { reason: Reason::TooManyRequests, problem: other.to_string() },
            })?;
        }
        let row = self.store.records().create(new).await?;
        if is_own {
            return Ok(DelistingOutcome::Done(row.id));
        }
        let asked = self.records.ask_share(author, vec![(row.id, Some(row.version))], vec![to], None).await?;
        Ok(DelistingOutcome::Waits { asked: Box::new(asked), to })
    }

    /// Requests that this member registered, and those that it has to answer, as far as a person may see them; the one that is due first comes
    /// first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn delisting_requests(&self, person: &SpiffeId) -> Result<Vec<DelistingView>, AppError> {
        let all = self.delisting_records(person).await?;
        // INVARIANT: a refusal counts only if it is the proposer's, and is visible to the member that asked.
        let refusals: BTreeMap<(RecordId, RecordId), (&str, Timestamp)> = all
            .iter()
            .filter_map(|found| match &found.content {
                ReadBody::DelistingRefusal(refusal) => Some((found, refusal)),
                _ => None,
            })
            .filter(|(found, refusal)| {
                found.id.originator() == refusal.about.originator() && found.is_visible_to(refusal.request.originator())
            })
            .map(|(found, refusal)| ((refusal.request, refusal.about), (refusal.reason.as_str(), found.at)))
            .collect();
        let unsent_refusals: BTreeMap<RecordId, Undelivered> = all
            .iter()
            .filter_map(|found| match &found.content {
                ReadBody::DelistingRefusal(it) => Some((it.request, found.undelivered_to(it.request.originator())?)),
                _ => None,
            })
            .collect();
        let mut wrote = self.petitioners().await?;
        let mut views = Vec::new();
        for found in &all {
            let ReadBody::DelistingRequest(request) = &found.content else { continue };
            let entry = self.consensus.read(|list| {
                let entry = list.entry(&request.entry)?;
                Some((entry.proposal, entry.proposer, entry.is_listed()))
            });
            // If it is not about the entry's own proposal, it has no effect.
            let Some((_, proposer, is_listed)) = entry.filter(|(proposal, ..)| *proposal == request.about) else {
                continue;
            };
            let ballot = self.delisting_ballot(request);
            let refusal = refusals.get(&(found.id, request.about));
            let state = if ballot.is_some_and(|(_, is_rejected)| !is_rejected) {
                DelistingState::Tabled
            } else if !is_listed {
                DelistingState::LeftList
            } else if let Some((because, _)) = refusal {
                DelistingState::Refused((*because).to_owned())
            } else if !found.is_visible_to(proposer) {
                DelistingState::NotSent
            } else {
                DelistingState::Waiting
            };
            let undelivered = match state {
                DelistingState::NotSent => found.undelivered_to(proposer),
                DelistingState::Waiting => unsent_refusals.get(&found.id).copied(),
                DelistingState::Tabled | DelistingState::LeftList | DelistingState::Refused(_) => None,
            };
            let from = wrote.remove(&found.id.to_string()).unwrap_or_default();
            views.push(DelistingView {
                id: found.id,
                marking: request.marking.clone(),
                entry: request.entry.clone(),
                proposal: request.about,
                received: request.received,
                due: request.due,
                due_time: request.due_time(),
                note: request.note.clone(),
                proposer,
                from,
                refused: refusal.filter(|_| matches!(state, DelistingState::Refused(_))).map(|(_, at)| *at),
                state,
                ballot: ballot.map(|(id, _)| id),
                has_left_list: !is_listed,
                undelivered,
            });
        }
        views.sort_by_key(|view| (view.due, view.id));
        Ok(views)
    }

    /// The ballot on an entry's delisting that was tabled after the request and not withdrawn, and whether it was rejected.
    fn delisting_ballot(&self, request: &DelistingRequest) -> Option<(BallotId, bool)> {
        let asked = request.received.to_zoned_datetime(jiff::tz::TimeZone::UTC).ok()?.timestamp();
        self.consensus.read(|list| {
            let since = list.ballots().rev().take_while(|ballot| ballot.tabled_at.to_jiff() >= asked);
            let mut found = since.filter(|ballot| {
                matches!(&ballot.motion, Motion::Delist { entry, .. } if *entry == request.entry)
                    && ballot.state != BallotState::Withdrawn
            });
            found.next().map(|ballot| (ballot.id, matches!(ballot.state, BallotState::Rejected(_))))
        })
    }

    /// Requests and answers that were not withdrawn or recalled, this member's and partners', as far as a person may see them.
    async fn delisting_records(&self, person: &SpiffeId) -> Result<Vec<DelistingRecord>, AppError> {
        let (mut all, mut shares, mut below) = (Vec::new(), Vec::new(), None);
        for _ in 0..READS_MAX {
            let rows = self.store.records().list(Some(RecordKind::Opinion), below, READ_AT_ONCE).await;
            let rows = rows.map_err(InternalError::Store)?;
            let last = rows.len() < READ_AT_ONCE;
            below = rows.last().map(|row| row.position);
            for row in rows {
                let is_current = row.recalled.is_none() && row.state != RecordState::Withdrawn;
                let shown_to = Some(row.shares.keys().copied().collect());
                if is_current
                    && self.records.may_see_own(person, &row)
                    && let Some(found) = DelistingRecord::read(row.id, row.document.read_body(), row.created, shown_to)
                {
                    shares.extend(row.shares.iter().map(|(party, share)| (row.id, *party, share_of(share))));
                    all.push(found);
                }
            }
            if last {
                break;
            }
        }
        // INVARIANT: a share that gives no access does not count as sent.
        let blind = self.policies.shares_without_access(shares).await?;
        for record in &mut all {
            let Some(parties) = &mut record.shown_to else { continue };
            record.blind.extend(parties.iter().filter_map(|party| Some((*party, *blind.get(&(record.id, *party))?))));
            parties.retain(|party| !record.blind.contains_key(party));
        }
        below = None;
        for _ in 0..READS_MAX {
            let copies = self.store.copies().list(Some(RecordKind::Opinion), below, READ_AT_ONCE).await;
            let copies = copies.map_err(InternalError::Store)?;
            let last = copies.len() < READ_AT_ONCE;
            below = copies.last().map(|copy| copy.position);
            for copy in copies {
                let copy = ReceivedCopy::read(copy)?;
                if self.records.may_see_copy(person, &copy) {
                    all.extend(
                        copy.body.and_then(|body| DelistingRecord::read(copy.record, body, copy.received, None)),
                    );
                }
            }
            if last {
                break;
            }
        }
        Ok(all)
    }
}
