//! Records: drafting, reading, sharing, and who is cleared for them.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod amended;
pub(crate) mod annulled;
pub(crate) mod approval_basis;
mod arrivals;
mod batches;
mod cautions;
mod clearances;
mod conditions;
mod corrections;
pub(crate) mod custody;
mod damage;
mod draft_pages;
pub(crate) mod draft_writes;
pub(crate) mod drafting;
mod dropped_links;
pub(crate) mod early_links;
mod erased_drafts;
pub(crate) mod feed;
pub(crate) mod former_entries;
pub(crate) mod holders;
mod links;
mod lost_versions;
mod mirror;
pub(crate) mod notes;
mod opinions;
mod overtaken;
mod own;
pub(crate) mod plans;
pub(crate) mod questions;
pub(crate) mod reading;
mod references;
pub(crate) mod related;
mod replaced_terms;
pub(crate) mod shared_by;
pub(crate) mod sharing;
pub(crate) mod shown;
mod texts;
pub(crate) mod titles;
pub(crate) mod unfinished;
pub(crate) mod view;
pub(crate) mod waiting_document;

use comity_consensus::Consensus;
use comity_core::approvals::action::CommandAction;
use comity_core::list::{BallotId, BallotState};
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, check_answer};
use comity_core::records::proposal::SubjectEvent;
use comity_core::{FieldProblem, KnownSync, Marking, RecordId, RecordKind, SpiffeId, VersionId, Violations};
use comity_store::NationalStore;
use comity_store::copies::StoredCopy;
use comity_store::records::titles::Search;
use comity_store::records::{NewRecord, RecordError, RecordState, StoredRecord};

use crate::action::ApprovalRequest;
use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::cursor::Tokens;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::members::Members;
use crate::plan::changed;
use crate::policies::Policies;
use crate::records::view::{ReceivedCopy, RecordFilter, RecordView};
use crate::service::app_service;

/// How many rows are read from the store in one step for a page.
pub(crate) const ROWS_PER_PAGE: usize = 200;

app_service! {
    /// This member's records, and copies of partners'.
    Records
}

/// The state that clones of [`Records`] share.
pub struct Fields {
    tokens: Tokens,
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    agreed_list: AgreedList,
    policies: Policies,
}

/// The result of a withdrawal.
#[derive(Debug, Clone)]
pub enum Withdrawal {
    Done,
    /// It is tabled, so another person must approve.
    Waits(Box<ApprovalRequest>),
}

impl Records {
    pub(crate) fn new(members: Members, store: NationalStore, agreed_list: AgreedList, policies: Policies) -> Self {
        Self(KnownSync::new(Fields {
            tokens: Tokens::new(members.keys().node.as_bytes()),
            members,
            store,
            consensus: agreed_list.consensus().clone(),
            agreed_list,
            policies,
        }))
    }

    pub(crate) fn policies(&self) -> &Policies {
        &self.policies
    }

    /// A new record of this member.
    pub(crate) fn new_record(&self, author: &SpiffeId, document: Document) -> Result<NewRecord, InternalError> {
        Ok(NewRecord {
            id: fresh::record(self.members.member(), document.kind())?,
            version: fresh::version()?,
            document,
            author: author.clone(),
            at: comity_system::now(),
            salts: [fresh::salt()?, fresh::salt()?],
            request_id: None,
        })
    }

    /// The latest ballot of a tabled proposal, if it was rejected or withdrawn. A node that is behind does not know that yet.
    fn unsuccessful_ballot(&self, row: &StoredRecord) -> Option<BallotId> {
        let ballot = row.ballot.filter(|_| row.state == RecordState::Tabled)?;
        self.consensus.read(|list| {
            let has_failed = matches!(list.ballot(&ballot)?.state, BallotState::Rejected(_) | BallotState::Withdrawn);
            (has_failed && list.ballot_of(row.id).is_none()).then_some(ballot)
        })
    }

    async fn read_document(&self, author: &SpiffeId, kind: RecordKind, document: &[u8]) -> Result<Document, AppError> {
        self.check_document(author, kind, document).await.map_err(|error| error.within("document"))
    }

    async fn check_document(&self, author: &SpiffeId, kind: RecordKind, document: &[u8]) -> Result<Document, AppError> {
        let mut document = Document::from_json(kind, document)?;
        self.number_links(&mut document).await?;
        let mut violations = Violations::default();
        self.check_marking(author, document.marking(), &mut violations);
        if let Document::Proposal(proposal) = &document {
            SubjectEvent::check_past(&proposal.events, comity_system::now(), &mut violations);
        }
        if let Some(about) = document.about() {
            let of = self.marking_of(author, about).await?;
            check_answer(self.members.member(), about, &of, document.marking(), &mut violations);
        }
        violations.into_result()?;
        Ok(document)
    }

    /// Checks a marking against this node's accreditation, its author's clearance and the roster.
    pub(crate) fn check_marking(&self, author: &SpiffeId, marking: &Marking, violations: &mut Violations) {
        let counts_as = self.policies.equivalences.tier(self.members.member(), marking, comity_system::now());
        let ceiling = self.members.roster_row().ceiling;
        if counts_as > ceiling {
            let problem = format!("{counts_as} is above this node's accreditation, {ceiling}");
            violations.push("marking.tier", FieldProblem::AboveAccreditation { ceiling }.explained(problem));
        }
        if counts_as > marking.tier {
            let wording = marking.national.as_deref().unwrap_or_default();
            let problem = format!("`{wording}` means {counts_as}, which is above {}: raise the tier", marking.tier);
            violations.push("marking.national", FieldProblem::TierTooLow { tier: counts_as }.explained(problem));
        }
        if let Some(lacking) = self.policies.clearance(author).lacks(counts_as, marking) {
            use comity_core::records::clearance::Lacking;
            violations.push(
                match lacking {
                    Lacking::Tier => "marking.tier",
                    Lacking::Compartment => "marking.compartments",
                },
                FieldProblem::AboveClearance,
            );
        }
        for party in &marking.releasable_to {
            if self.members.party(*party).is_none() {
                violations.push("marking.releasable_to", FieldProblem::NotAPartner { party: *party });
            }
        }
    }

    /// The marking of a record that a person may see, own or received.
    pub(crate) async fn marking_of(&self, person: &SpiffeId, record: RecordId) -> Result<Marking, AppError> {
        Ok(self.visible(person, record).await?.marking().clone())
    }

    /// A record that this person may see, for the node's own use: it still has the links that are hidden from them.
    pub(crate) async fn visible(&self, person: &SpiffeId, id: RecordId) -> Result<RecordView, AppError> {
        if id.originator() == self.members.member() {
            let row = self.own_row(person, id).await?;
            return Ok(RecordView::Own(Box::new(self.own(person, row).await?)));
        }
        let stored = self.store.copies().get(id).await.map_err(InternalError::Store)?;
        match stored.map(ReceivedCopy::read).transpose()? {
            Some(copy) if self.may_see_copy(person, &copy) => Ok(RecordView::Received(Box::new(copy))),
            _ => Err(AppError::NotFound(id.kind().as_str())),
        }
    }

    async fn rows_from(
        &self,
        person: &SpiffeId,
        filter: &RecordFilter,
        place: Position,
    ) -> Result<Vec<(u64, RecordView)>, AppError> {
        let kind = filter.kind.map(RecordKind::base);
        let may_want = |id, title: &str| filter.wants_name(id, title);
        let search = Search { kind, below: place.below, limit: ROWS_PER_PAGE };
        if place.received {
            let copies = match filter.has_name() {
                true => self.store.titles().received(search, &may_want).await,
                false => self.store.copies().list(kind, place.below, ROWS_PER_PAGE).await,
            };
            let read = |copy: StoredCopy| {
                let position = copy.position;
                Ok((position, RecordView::Received(Box::new(ReceivedCopy::read(copy)?))))
            };
            return copies.map_err(InternalError::Store)?.into_iter().map(read).collect();
        }
        let rows = match filter.has_name() {
            true => self.store.titles().own(search, &may_want).await,
            false => self.store.records().list(kind, place.below, ROWS_PER_PAGE).await,
        };
        let own = self.own_all(person, rows.map_err(InternalError::Store)?).await?;
        Ok(own.into_iter().map(|own| (own.row.position, RecordView::Own(Box::new(own)))).collect())
    }

    /// Withdraws a record. For a tabled proposal, asks for approval instead.
    ///
    /// # Errors
    /// There is none, it is withdrawn already, or it has changed meanwhile.
    #[boxed]
    pub async fn withdraw_record(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
    ) -> Result<Withdrawal, AppError> {
        let row = self.current(author, id, expected).await?;
        ensure_not_taken_back(&row)?;
        let open = self.consensus.read(|list| list.ballot_of(id).map(|b| (b.id, b.state.clone())));
        match open {
            Some((ballot, BallotState::Open)) => {
                let summary = format!("withdraw the tabled proposal {id}, ballot {}", short(&ballot.to_string()));
                let action = CommandAction::Withdraw { proposal: Some(id), ballot, command_id: fresh::command_id()? };
                Ok(Withdrawal::Waits(Box::new(ApprovalRequest::new(author, action, summary, Some(row.version)))))
            }
            Some((_, state)) => Err(AppError::Precondition {
                reason: Reason::BallotClosed,
                problem: format!("its ballot is {state}: a decision of the members is not withdrawn by one of them"),
            }),
            None => {
                self.store.records().withdraw(id, comity_system::now()).await?;
                Ok(Withdrawal::Done)
            }
        }
    }

    /// The record in the version that the caller looked at.
    pub(crate) async fn current(
        &self,
        person: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
    ) -> Result<StoredRecord, AppError> {
        let row = self.own_row(person, id).await?;
        if expected.is_some_and(|expected| expected != row.version) {
            return Err(changed(id));
        }
        Ok(row)
    }

    /// The ballot of a tabled record.
    pub(crate) fn ballot_of(&self, record: RecordId) -> Option<BallotId> {
        self.consensus.read(|list| list.ballot_of(record).map(|ballot| ballot.id))
    }
}

/// Where a page begins.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Position {
    received: bool,
    below: Option<u64>,
}

impl Position {
    pub(crate) const OWN: Self = Self { received: false, below: None };
    pub(crate) const RECEIVED: Self = Self { received: true, below: None };
    /// Marks a position among received copies. Real positions are far smaller.
    const RECEIVED_BIT: u64 = 1 << 62;

    fn number(self) -> u64 {
        self.below.unwrap_or(Self::RECEIVED_BIT - 1) | if self.received { Self::RECEIVED_BIT } else { 0 }
    }

    fn of(number: u64) -> Self {
        Self { received: number & Self::RECEIVED_BIT != 0, below: Some(number & !Self::RECEIVED_BIT) }
    }
}

pub(crate) fn ensure_not_taken_back(row: &StoredRecord) -> Result<(), AppError> {
    let (reason, what) = match (row.recalled, row.state) {
        (Some(_), _) => (Reason::RecordRecalled, "recalled"),
        (None, RecordState::Withdrawn) => (Reason::RecordWithdrawn, "withdrawn"),
        (None, _) => return Ok(()),
    };
    Err(AppError::Precondition { reason, problem: format!("{} is {what}: make a new draft", row.id) })
}

/// The short form of a ballot's id.
pub(crate) fn short(ballot: &str) -> &str {
    ballot.get(..10).unwrap_or(ballot)
}

impl From<RecordError> for AppError {
    fn from(error: RecordError) -> Self {
        let problem = error.to_string();
        match error {
            RecordError::NotFound { id } | RecordError::NotOurs { id, .. } => Self::NotFound(id.kind().as_str()),
            RecordError::Conflict { id, .. } => changed(id),
            RecordError::WrongState { .. } | RecordError::Kind { .. } | RecordError::WithdrawnAfterBackup { .. } => {
                Self::Precondition { reason: Reason::RecordState, problem }
            }
            RecordError::BeingTabled { approval, .. } => {
                Self::OtherApproval { reason: Reason::BeingTabled, approval, problem }
            }
            RecordError::SharesWouldEnd { .. } => Self::Precondition { reason: Reason::SharesWouldEnd, problem },
            RecordError::Recalled { .. } => Self::Precondition { reason: Reason::RecordRecalled, problem },
            RecordError::VersionLost { .. } => Self::Precondition { reason: Reason::VersionLost, problem },
            RecordError::TakenBackSince { .. } | RecordError::OtherTermsSince { .. } => {
                Self::Conflict { reason: Reason::DecidedSince, problem }
            }
            RecordError::NotAppended { .. } => Self::Precondition { reason: Reason::NotAppended, problem },
            RecordError::IdTaken { .. } => Self::Conflict { reason: Reason::IdTaken, problem },
            RecordError::Store(error) => Self::Internal(InternalError::Store(error)),
        }
    }
}

#[cfg(test)]
mod correction_tests;
#[cfg(test)]
mod lost_share_tests;
#[cfg(test)]
mod lost_version_tests;
#[cfg(test)]
mod tests;
