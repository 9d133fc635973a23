//! The status of a request, and the name of its entry.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer::{DelistingRequest, DelistingState, Entry, Record, RecordFilter, RecordState};
use comity_core::list::EntryId;
use comity_core::records::document::Title;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, RecordId, RecordKind};

use super::words::Words;
use crate::language::Language;
use crate::layout::parts::{Cell, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// Why the other state does not see a request, or its refusal, that two people decided to send.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::pages) struct NotSent {
    pub(in crate::pages) is_refusal: bool,
    pub(in crate::pages) to: MemberId,
    pub(in crate::pages) cause: NoAccess,
}

impl NotSent {
    /// Has only the requests that were approved and are not sent, or whose refusal is. No record is opened.
    pub(super) async fn of(
        context: &RequestContext,
        requests: &[DelistingRequest],
    ) -> Result<BTreeMap<RecordId, Self>, Problem> {
        let addressee = |request: &DelistingRequest| {
            if request.state == DelistingState::NotSent {
                return Some((request.id, request.proposer));
            }
            // To the node, a request is unanswered until the state that registered it can see the refusal.
            (is_to_answer(context, request) && request.member != request.proposer)
                .then_some((request.id, request.member))
        };
        let addressees: BTreeMap<_, _> = requests.iter().filter_map(addressee).collect();
        if addressees.is_empty() {
            return Ok(BTreeMap::new());
        }
        // A record that no partner can see counts as a draft.
        let filter = RecordFilter { state: Some(RecordState::Draft), ..RecordFilter::of_kind(RecordKind::Opinion) };
        let (records, _) = Record::list(context.node(), &filter, usize::MAX).await?;
        let why = |record: &Record| {
            let (request, is_refusal) = match &record.title.code {
                Some(Title::DelistingRefusal { request }) => (*request, true),
                _ => (record.id, false),
            };
            let addressee = addressees.get(&request)?;
            let share = record.all_shares.iter().find(|share| share.party == *addressee)?;
            Some((request, Self { is_refusal, to: *addressee, cause: share.cause? }))
        };
        Ok(records.iter().filter_map(why).collect())
    }

    pub(in crate::pages) fn in_words(self, language: Language) -> String {
        let words = Words::of(language);
        match (self.is_refusal, self.cause) {
            (false, NoAccess::Policy) => words.denied.to_owned(),
            (false, NoAccess::HeldBack) => words.held_back.to_owned(),
            (true, NoAccess::Policy) => words.refusal_denied.to_owned(),
            (true, NoAccess::HeldBack) => words.refusal_held_back.to_owned(),
            (_, cause) => language.not_sent_to(self.to, cause),
        }
    }
}

/// The names of the entries that some requests are about.
pub(super) struct Names(BTreeMap<EntryId, String>);

impl Names {
    pub(super) async fn get(context: &RequestContext, requests: &[DelistingRequest]) -> Result<Self, Problem> {
        let ids: BTreeSet<&EntryId> = requests.iter().map(|request| &request.entry).collect();
        let ids: Vec<EntryId> = ids.into_iter().cloned().collect();
        let entries = Entry::several(context.node(), &ids).await?;
        Ok(Self(entries.into_iter().map(|entry| (entry.id, entry.subject)).collect()))
    }

    /// The name and number. Only the number if the text was erased.
    pub(super) fn of(&self, entry: &EntryId) -> String {
        let name = self.0.get(entry).filter(|name| !name.is_empty());
        name.map_or_else(|| entry.to_string(), |name| format!("{name} ({entry})"))
    }
}

pub(super) fn is_to_answer(context: &RequestContext, request: &DelistingRequest) -> bool {
    request.state == DelistingState::Waiting && request.proposer == context.person.member
}

/// The day by which a request must be answered.
pub(in crate::pages) fn due_cell(language: Language, request: &DelistingRequest) -> Cell {
    Cell::last_day(language, request.due, matches!(request.state, DelistingState::NotSent | DelistingState::Waiting))
}

/// The status of a request, as a tag.
pub(in crate::pages) fn status_cell(language: Language, request: &DelistingRequest) -> Cell {
    let words = Words::of(language);
    match request.state {
        DelistingState::NotSent => Cell::tag(words.not_sent, Tone::Waiting),
        DelistingState::Waiting => {
            Cell::tag(words.waiting, Tone::Waiting).note(if request.ballot.is_some() { words.after_ballot } else { "" })
        }
        DelistingState::Tabled if !request.has_left_list => Cell::tag(words.tabled, Tone::Active),
        DelistingState::Refused => {
            Cell::tag(words.refused, Tone::Alarm).note(if request.has_left_list { words.no_longer_listed } else { "" })
        }
        DelistingState::Tabled | DelistingState::LeftList => {
            Cell::tag(words.left_list, Tone::Neutral).note(words.no_longer_listed)
        }
        DelistingState::Unknown => Cell::tag(words.unknown, Tone::Neutral),
    }
}
