//! Requests for delisting. The member that receives one registers it, and the member that proposed the entry answers.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod status;

use std::collections::BTreeMap;

use comity_consensus::Consensus;
use comity_core::list::{BallotId, Entry, EntryId};
use comity_core::messages::reason::Reason;
use comity_core::records::delisting::{self, DelistingRefusal, DelistingRequest, NOTE_MAX_CHARS};
use comity_core::records::document::{Document, ReadBody};
use comity_core::sharing::no_access::NoAccess;
use comity_core::{FieldProblem, KnownSync, Marking, MemberId, RecordId, SpiffeId, Tier, Timestamp, Violations};
use comity_store::NationalStore;
use comity_store::notes::{NoteKind, StoredNote};
use comity_store::records::NewRecord;
use jiff::civil::Date;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::records::drafting::RecordEditor;
use crate::records::reading::RecordReader;
use crate::records::services::RecordServices;
use crate::records::sharing::RecordSharing;
use crate::service::app_service;

const BEFORE_LISTING_MAX_YEARS: i16 = 5;

app_service! {
    /// Requests for delisting, and their refusals.
    Delistings
}

/// The state that clones of [`Delistings`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    record_reader: RecordReader,
    record_editor: RecordEditor,
    record_sharing: RecordSharing,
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
        asked: Box<ApprovalRequest>,
        /// To whom it goes.
        to: MemberId,
    },
}

/// A request and its status.
#[derive(Debug, Clone)]
pub struct DelistingView {
    pub id: RecordId,
    pub marking: Marking,
    /// After a merger, the entry that has stayed.
    pub entry: EntryId,
    /// The proposal of the entry for which it was registered.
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
    pub(crate) undelivered: Option<UndeliveredRequest>,
    /// When the refusal was written or received, if the request is refused.
    pub refused: Option<Timestamp>,
    /// When this node registered or received it.
    pub created: Timestamp,
    /// The record with the reason for that.
    pub refusal: Option<RecordId>,
}

/// An unanswered request, or its refusal, that two people decided to send and that the other member does not see.
#[derive(Debug, Clone, Copy)]
pub(crate) struct UndeliveredRequest {
    pub(crate) to: MemberId,
    pub(crate) is_refusal: bool,
    pub(crate) cause: NoAccess,
}

/// The status of a request for delisting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DelistingState {
    /// The proposer does not see it: nobody has approved it yet, no policy allows it, or the proposer's node cannot
    /// read it.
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

impl Delistings {
    pub(crate) fn new(members: Members, store: NationalStore, consensus: Consensus, records: &RecordServices) -> Self {
        Self(KnownSync::new(Fields {
            members,
            store,
            consensus,
            record_reader: records.reader.clone(),
            record_editor: records.editor.clone(),
            record_sharing: records.sharing.clone(),
        }))
    }

    /// Who wrote each request that this member received, by the request's id.
    pub(crate) async fn petitioners(&self) -> Result<BTreeMap<String, String>, AppError> {
        let notes = self.store.notes().in_force(NoteKind::Petitioner).await.map_err(InternalError::Store)?;
        Ok(notes.into_iter().map(|it| (it.matter, String::from_utf8_lossy(&it.document).into_owned())).collect())
    }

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
        new.check()?;
        let NewDelistingRequest { entry, received, due, note, from } = new;
        let found = self.consensus.read(|list| list.entry(&entry).cloned()).ok_or(AppError::NotFound("entry"))?;
        let Entry { proposal, proposer, listed_at, .. } = found;
        if !found.is_listed() {
            let problem = format!("{entry} is no longer listed: there is nothing to request");
            return Err(AppError::Precondition { reason: Reason::NotListed, problem });
        }
        ensure_not_long_before_listing(received, listed_at)?;
        if proposer != self.members.member() && !self.members.exchanges_with(proposer) {
            let problem =
                format!("{proposer} proposed {entry} and is no longer a member: table the delisting yourself");
            return Err(AppError::Precondition { reason: Reason::ProposerLeft, problem });
        }
        let request =
            DelistingRequest { marking: self.marking_for(proposer), about: proposal, entry, received, due, note };
        self.store_and_ask_share(author, Document::DelistingRequest(request), proposer, from).await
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
        reason: String,
    ) -> Result<DelistingOutcome, AppError> {
        let mut violations = Violations::default();
        delisting::check_reason("because", &reason, &mut violations);
        violations.into_result()?;
        let requests = self.delisting_requests(author).await?;
        let request = requests.into_iter().find(|it| it.id == id && it.proposer == self.members.member());
        let request = request.ok_or(AppError::NotFound("request"))?;
        if request.state != DelistingState::Waiting {
            return Err(no_longer_waits(id, Some(&request)));
        }
        let to = id.originator();
        let refusal = DelistingRefusal { marking: self.marking_for(to), about: request.proposal, request: id, reason };
        self.store_and_ask_share(author, Document::DelistingRefusal(refusal), to, String::new()).await
    }

    /// Checks the refusals among some messages that are to be sent.
    ///
    /// INVARIANT: a request gets one answer. A refusal is sent only while its request waits, or if it is that answer.
    pub(crate) async fn ensure_refused_requests_wait(
        &self,
        author: &SpiffeId,
        messages: &[(RecordId, ReadBody)],
    ) -> Result<(), AppError> {
        for (id, message) in messages {
            let ReadBody::DelistingRefusal(refusal) = message else { continue };
            let request = self.delisting_requests(author).await?.into_iter().find(|it| it.id == refusal.request);
            if !request.as_ref().is_some_and(|it| it.state == DelistingState::Waiting || it.refusal == Some(*id)) {
                return Err(no_longer_waits(refusal.request, request.as_ref()));
            }
        }
        Ok(())
    }

    fn marking_for(&self, to: MemberId) -> Marking {
        let releasable_to = if to == self.members.member() { [].into() } else { [to].into() };
        Marking { releasable_to, ..Marking::originator_only(Tier::Official) }
    }

    /// Stores a request or refusal, and asks to share it with `to`.
    async fn store_and_ask_share(
        &self,
        author: &SpiffeId,
        document: Document,
        to: MemberId,
        from: String,
    ) -> Result<DelistingOutcome, AppError> {
        let is_own = to == self.members.member();
        let mut violations = Violations::default();
        self.record_editor.check_marking(author, document.marking(), &mut violations);
        violations.into_result()?;
        document.check()?;
        let new = self.record_editor.new_record(author, document)?;
        let notes = Vec::from_iter((!from.is_empty()).then(|| note_on_petitioner(&new, from)));
        let row = self.store.records().create_with_notes(new, notes).await?;
        if is_own {
            return Ok(DelistingOutcome::Done(row.id));
        }
        let asked =
            self.record_sharing.request_share(author, vec![(row.id, Some(row.version))], vec![to], None).await?;
        Ok(DelistingOutcome::Waits { asked: Box::new(asked), to })
    }
}

/// The petitioner's name is a note and no part of the request, so that it is never shared.
fn note_on_petitioner(request: &NewRecord, petitioner: String) -> StoredNote {
    StoredNote {
        position: 0,
        kind: NoteKind::Petitioner,
        matter: request.id.to_string(),
        document: petitioner.into_bytes(),
        author: request.author.clone(),
        at: request.at,
    }
}

/// An entry that was taken over from an earlier list can have a request that is older than its number.
fn ensure_not_long_before_listing(received: Date, listed_at: Timestamp) -> Result<(), Violations> {
    let listed = listed_at.to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
    let earliest = listed.saturating_sub(jiff::Span::new().years(BEFORE_LISTING_MAX_YEARS));
    if received >= earliest {
        return Ok(());
    }
    let problem = FieldProblem::DateBefore { date: received.to_string(), earliest: earliest.to_string() };
    let description = format!("{received} is long before the entry was listed, on {listed}: check the year");
    Err(Violations::one("received", problem.explained(description)))
}

fn no_longer_waits(request: RecordId, view: Option<&DelistingView>) -> AppError {
    if view.is_some_and(|view| view.state == DelistingState::Tabled && !view.has_left_list) {
        let problem = format!("a delisting is tabled, so {request} cannot be refused until that is decided");
        return AppError::Conflict { reason: Reason::DelistingTabled, problem };
    }
    let problem = format!("{request} was answered already, or no longer waits for an answer");
    AppError::Conflict { reason: Reason::AlreadyAnswered, problem }
}

impl NewDelistingRequest {
    fn check(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        // In another time zone it may already be tomorrow.
        let today = comity_system::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        if self.received > today.tomorrow().unwrap_or(today) {
            let description =
                format!("{} is in the future: expected the day on which the request was received", self.received);
            violations.push("received", FieldProblem::InFuture.explained(description));
        }
        delisting::check_request(self.received, self.due, &self.note, &mut violations);
        if self.from.chars().count() > NOTE_MAX_CHARS {
            violations.push("from", FieldProblem::TooLong { max: NOTE_MAX_CHARS });
        }
        violations.into_result()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_can_be_older_than_its_entry_but_not_by_decades() {
        let listed = "2027-03-04T12:00:00Z".parse().unwrap();
        assert!(ensure_not_long_before_listing("2026-01-12".parse().unwrap(), listed).is_ok());
        assert!(ensure_not_long_before_listing("1999-03-04".parse().unwrap(), listed).is_err());
    }
}
