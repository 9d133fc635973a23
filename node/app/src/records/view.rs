//! Records as they are stored, with all their links. A person gets them only through [`super::shown`].

use std::collections::BTreeMap;

use comity_core::list::BallotId;
use comity_core::records::document::{LinkTarget, ReadBody, Title};
use comity_core::records::proposal::IncidentMention;
use comity_core::sharing::holder::{Holder, HolderState};
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::view::{Change, DiscoverView, ItemDocument, LinksView, ReadView, ViewName};
use comity_core::subjects::subject::Subject;
use comity_core::{Marking, MemberId, RecordId, RecordKind, Timestamp, VersionId};
use comity_names::without_accents;
use comity_store::copies::StoredCopy;
use comity_store::records::{RecordState, StoredRecord};

use crate::ballots::proposals::proposal_of;
use crate::error::InternalError;

/// One of this member's records, with its ballot.
#[derive(Debug, Clone)]
pub(crate) struct OwnRecord {
    pub(crate) row: StoredRecord,
    /// The ballot, if it is a proposal that is tabled.
    pub(crate) ballot: Option<BallotId>,
    /// The partners with which it is shared but that get nothing of it now.
    pub(crate) without_access: BTreeMap<MemberId, NoAccess>,
    /// The parties that have it, whether or not they would get it now.
    pub(crate) holders: Vec<Holder>,
    /// Whether an approver struck this version from a set.
    pub(crate) is_struck: bool,
    /// The batch from which this version was struck, if the reader may see that batch.
    pub(crate) struck_from: Option<String>,
    /// Whether a filter has left it out for its marking, which is not lower since.
    pub(crate) was_left_out: bool,
    /// Whether it was withdrawn or recalled. A row that comes from a backup may not say so.
    pub(crate) was_withdrawn: bool,
}

/// An own record or a copy.
#[derive(Debug, Clone)]
pub(crate) enum RecordView {
    /// One of this member's own records.
    Own(Box<OwnRecord>),
    /// A partner's, as far as it was released.
    Received(Box<ReceivedCopy>),
}

/// A parsed copy of a partner's record.
#[derive(Debug, Clone)]
pub(crate) struct ReceivedCopy {
    pub(crate) record: RecordId,
    /// The view that says that the record exists, its marking, and on what terms this member has it.
    pub(crate) discover: DiscoverView,
    /// Its content, if that was released.
    pub(crate) body: Option<ReadBody>,
    /// Every document that was released, exactly as signed.
    pub(crate) documents: Vec<ItemDocument>,
    /// When this version came.
    pub(crate) received: Timestamp,
    /// Its place in the order of first arrival.
    pub(crate) position: u64,
}

impl ReceivedCopy {
    /// The kind of its content. If only its existence was released, the base kind.
    pub(crate) fn kind(&self) -> RecordKind {
        self.body.as_ref().map_or(self.record.kind(), ReadBody::kind)
    }

    pub(crate) fn read(copy: StoredCopy) -> Result<Self, InternalError> {
        let corrupt = |problem: String| InternalError::Corrupt { what: "received copy", problem };
        let Change::Upsert(documents) = copy.item.change else { return Err(corrupt("it is a retraction".into())) };
        let text = |view| documents.iter().find(|d| d.view == view).map(|d| d.text.as_bytes());
        let discover = comity_core::values::canonical::from_slice(text(ViewName::Discover).unwrap_or_default());
        let discover = discover.map_err(|e| corrupt(e.to_string()))?;
        let read = text(ViewName::Read).map(comity_core::values::canonical::from_slice::<ReadView>).transpose();
        let body = read.map_err(|e| corrupt(e.to_string()))?.map(|read| read.body);
        Ok(Self { record: copy.record, discover, body, documents, received: copy.received, position: copy.position })
    }
}

/// Whom a text is about, and which attacks it cites.
#[derive(Debug)]
pub(crate) struct Outline {
    pub(crate) name: String,
    pub(crate) incidents: Vec<IncidentMention>,
}

impl Outline {
    pub(crate) fn of(subject: &Subject, incidents: &[IncidentMention]) -> Self {
        Self { name: subject.primary_name().to_owned(), incidents: incidents.to_vec() }
    }
}

/// A record's status at this member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordStanding {
    /// This member's record, not shared since its last change.
    Draft,
    /// This member's record, shared with partners.
    Shared,
    /// This member's proposal, on a ballot.
    Tabled,
    /// This member's record, withdrawn.
    Withdrawn,
    /// This member's record, recalled from everybody who received it.
    Recalled,
    /// A partner's record.
    Received,
}

/// Which records are wanted. All of it must match; what is left out matches everything.
#[derive(Debug, Clone, Default)]
pub struct RecordFilter {
    /// Selects the records of this kind or base kind.
    pub kind: Option<RecordKind>,
    /// Responses to this record, evidence about it or this entry, or the incidents of that evidence.
    pub about: Option<LinkTarget>,
    /// A prefix of the id, or of its last part.
    pub id_begins: String,
    /// A part of the title, in any letter case, with or without its accents.
    pub title: String,
    /// Selects the records with this status.
    pub standing: Option<RecordStanding>,
}

impl RecordFilter {
    pub(super) fn of_kind(kind: RecordKind) -> Self {
        Self { kind: Some(kind), ..Self::default() }
    }

    /// Whether a record matches every field of the filter except `about`, which the caller checks.
    pub(super) fn wants(&self, record: &RecordView) -> bool {
        let by_title = |title: String| self.wants_name(record.id(), &title);
        self.kind.is_none_or(|kind| kind == record.id().kind() || kind == record.upgraded_kind())
            && self.standing.is_none_or(|standing| record.standing() == standing)
            && (!self.has_name()
                || by_title(record.title())
                || record.title_code().is_some_and(|it| by_title(it.to_string())))
    }

    /// Whether it asks for an id or a title.
    pub(super) fn has_name(&self) -> bool {
        !self.id_begins.is_empty() || !self.title.is_empty()
    }

    pub(super) fn wants_name(&self, id: RecordId, title: &str) -> bool {
        let id = id.to_string();
        let begins = |text: &str| text.starts_with(&self.id_begins);
        (begins(&id) || id.rsplit_once('-').is_some_and(|(_, digits)| begins(digits)))
            && without_accents(title).contains(&without_accents(&self.title))
    }
}

impl OwnRecord {
    /// Whether a party gets the present version, or has it and keeps it.
    pub(crate) fn is_seen_by(&self, party: MemberId) -> bool {
        let keeps_it = |it: &Holder| {
            it.party == party
                && it.version == self.row.version
                && matches!(it.state, HolderState::Acknowledged | HolderState::Sent)
        };
        self.row.shares.contains_key(&party)
            && (!self.without_access.contains_key(&party) || self.holders.iter().any(keeps_it))
    }

    /// Whether a party gets it, or can still read a copy.
    fn is_with_a_party(&self) -> bool {
        self.row.shares.keys().any(|party| !self.without_access.contains_key(party))
            || self.holders.iter().any(Holder::can_read)
    }

    pub(crate) fn standing(&self) -> RecordStanding {
        match self.row.state {
            _ if self.row.recalled.is_some() => RecordStanding::Recalled,
            RecordState::Withdrawn => RecordStanding::Withdrawn,
            _ if self.ballot.is_some() => RecordStanding::Tabled,
            _ if self.was_withdrawn => RecordStanding::Withdrawn,
            RecordState::Draft => RecordStanding::Draft,
            // INVARIANT: a record that no partner can see is not reported as shared.
            RecordState::Shared if !self.is_with_a_party() => RecordStanding::Draft,
            RecordState::Shared => RecordStanding::Shared,
            RecordState::Tabled => RecordStanding::Tabled,
        }
    }
}

impl RecordView {
    pub(super) fn as_own_mut(&mut self) -> Option<&mut OwnRecord> {
        match self {
            Self::Own(own) => Some(own),
            Self::Received(_) => None,
        }
    }

    pub(crate) fn standing(&self) -> RecordStanding {
        match self {
            Self::Own(own) => own.standing(),
            Self::Received(_) => RecordStanding::Received,
        }
    }

    pub(crate) fn is_taken_back(&self) -> bool {
        matches!(self.standing(), RecordStanding::Withdrawn | RecordStanding::Recalled)
    }

    pub(crate) fn version(&self) -> VersionId {
        match self {
            Self::Own(own) => own.row.version,
            Self::Received(copy) => copy.discover.version,
        }
    }

    /// When its present version was written or received.
    pub(crate) fn time(&self) -> Timestamp {
        match self {
            Self::Own(own) => own.row.written,
            Self::Received(copy) => copy.received,
        }
    }

    /// Orders the records of one member. Those of one page have the same time.
    pub(crate) fn arrival(&self) -> (Timestamp, u64) {
        match self {
            Self::Own(own) => (own.row.written, own.row.position),
            Self::Received(copy) => (copy.received, copy.position),
        }
    }

    pub(crate) fn marking(&self) -> &Marking {
        match self {
            Self::Own(own) => own.row.document.marking(),
            Self::Received(copy) => &copy.discover.marking,
        }
    }

    /// `None` if only its existence was released.
    pub(crate) fn body(&self) -> Option<ReadBody> {
        match self {
            Self::Own(own) => Some(own.row.document.read_body()),
            Self::Received(copy) => copy.body.clone(),
        }
    }

    /// `None` unless it is a proposal whose text was released.
    pub(crate) fn outline(&self) -> Option<Outline> {
        match self {
            Self::Own(own) => proposal_of(&own.row).ok().map(|it| Outline::of(&it.subject, &it.incidents)),
            Self::Received(copy) => match &copy.body {
                Some(ReadBody::Proposal(proposal)) => Some(Outline::of(&proposal.subject, &proposal.incidents)),
                _ => None,
            },
        }
    }

    /// Its title; empty if only its existence was released.
    pub(crate) fn title(&self) -> String {
        match self {
            Self::Own(own) => own.row.document.title(),
            Self::Received(copy) => copy.body.as_ref().map(|body| body.title()).unwrap_or_default(),
        }
    }

    /// `None` if only its existence was released.
    pub(crate) fn title_code(&self) -> Option<Title> {
        match self {
            Self::Own(own) => Some(own.row.document.title_code()),
            Self::Received(copy) => copy.body.as_ref().map(ReadBody::title_code),
        }
    }

    /// The kind of its document. If only its existence was released, the base kind.
    pub(crate) fn kind(&self) -> RecordKind {
        match self {
            Self::Own(own) => own.row.document.kind(),
            Self::Received(copy) => copy.kind(),
        }
    }

    /// The kind of its document's newest form.
    pub(crate) fn upgraded_kind(&self) -> RecordKind {
        match self {
            Self::Own(own) => own.row.document.clone().upgraded().kind(),
            Self::Received(copy) => copy.body.clone().map_or(copy.record.kind(), |body| body.upgraded().kind()),
        }
    }

    pub(crate) fn id(&self) -> RecordId {
        match self {
            Self::Own(own) => own.row.id,
            Self::Received(copy) => copy.record,
        }
    }

    /// The record that it answers, as far as that is shown.
    pub(crate) fn about(&self) -> Option<RecordId> {
        match self {
            Self::Own(own) => own.row.document.about(),
            Self::Received(copy) => copy.body.as_ref().and_then(ReadBody::about),
        }
    }

    /// The incidents that it links to.
    pub(crate) fn incidents(&self) -> impl Iterator<Item = RecordId> + use<> {
        self.links().into_iter().filter_map(|link| match link {
            LinkTarget::Record(id) => (id.kind() == RecordKind::Incident).then_some(id),
            LinkTarget::Entry(_) => None,
        })
    }

    /// What it is evidence on, as far as that was released.
    pub(crate) fn links(&self) -> Vec<LinkTarget> {
        match self {
            Self::Own(own) => own.row.document.links().to_vec(),
            Self::Received(copy) => {
                let links = copy.documents.iter().filter(|document| document.view == ViewName::Links);
                let read = |document: &ItemDocument| {
                    comity_core::values::canonical::from_slice::<LinksView>(document.text.as_bytes()).ok()
                };
                links.filter_map(read).flat_map(|view| view.links).collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};

    use super::*;

    #[test]
    fn a_search_by_title_ignores_accents_and_letter_case() {
        let finds = |typed: &str, title: &str| {
            let filter = RecordFilter { title: typed.to_owned(), ..RecordFilter::default() };
            filter.wants_name(proposal_id(member("FR"), 1), title)
        };
        for (typed, title) in [("emeric", "ÉMERIC"), ("Émeric", "E\u{301}meric"), ("lodz", "Łódź"), ("محمد", "مُحَمَّد")]
        {
            assert!(finds(typed, title) && finds(title, typed), "{typed}");
        }
        assert!(!finds("emeric", "Aymeric") && !finds("ivan", "Иван"));
    }
}
