//! Requests for assistance: who has replied, and which records may fit.
//!
//! INVARIANT: records are searched only in a call of this member's own people. A request that arrives is stored like
//! any other copy.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod replies;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::{Inquiry, LinkTarget, ReadBody};
use comity_core::{KnownSync, MemberId, RecordId, RecordKind, SpiffeId, Timestamp};
use comity_store::NationalStore;
use jiff::civil::Date;

use crate::boxed::boxed;
use crate::error::AppError;
use crate::members::Members;
use crate::policies::Policies;
use crate::records::Position;
use crate::records::reading::RecordReader;
use crate::records::reading::shown::ShownRecord;
use crate::records::services::RecordServices;
use crate::records::sharing::RecordSharing;
use crate::records::view::RecordView;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Requests for assistance, and the replies to them.
    Inquiries
}

/// The state that clones of [`Inquiries`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    policies: Policies,
    record_visibility: RecordVisibility,
    record_reader: RecordReader,
    record_sharing: RecordSharing,
}

#[derive(Debug, Clone)]
pub struct InquiryView {
    pub record: ShownRecord,
    /// The asker's reference.
    pub(crate) case: String,
    pub due: Date,
    /// For a received request, only this member.
    pub asked: BTreeMap<MemberId, InquiryState>,
}

/// What has become of a request at one party. Of several that apply, the last counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum InquiryState {
    NotSent,
    Waiting,
    ReplyNotSent,
    Declined,
    Answered,
}

impl Inquiries {
    pub(crate) fn new(members: Members, store: NationalStore, policies: Policies, records: &RecordServices) -> Self {
        Self(KnownSync::new(Fields {
            members,
            store,
            policies,
            record_visibility: records.visibility.clone(),
            record_reader: records.reader.clone(),
            record_sharing: records.sharing.clone(),
        }))
    }

    /// The requests that a person may see, the one that is due first at the top.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn inquiries(&self, person: &SpiffeId) -> Result<Vec<InquiryView>, AppError> {
        let is_wanted = |it: &RecordView| matches!(it.kind(), RecordKind::Inquiry | RecordKind::InquiryReply);
        let mut views = BTreeMap::new();
        let mut replies = Vec::new();
        for record in self.in_force(person, RecordKind::Inquiry, &is_wanted).await? {
            match record.body() {
                Some(ReadBody::Inquiry(Inquiry { case, due, .. })) => {
                    let asked = self.asked_by(&record);
                    let Some(record) = self.record_reader.show_in_list(person, &record) else { continue };
                    views.insert((record.id, record.version), InquiryView { record, case, due, asked });
                }
                Some(ReadBody::InquiryReply(reply)) => replies.push((record, reply)),
                _ => {}
            }
        }
        for (record, reply) in replies {
            let state = match &record {
                RecordView::Own(own) if !own.is_seen_by(reply.about.originator()) => InquiryState::ReplyNotSent,
                _ if reply.declined => InquiryState::Declined,
                _ => InquiryState::Answered,
            };
            // INVARIANT: a reply counts only for the party that wrote it, and only if that party was asked.
            let view = views.get_mut(&(reply.about, reply.about_version));
            if let Some(known) = view.and_then(|view| view.asked.get_mut(&record.id().originator())) {
                *known = state.max(*known);
            }
        }
        let mut views: Vec<InquiryView> = views.into_values().collect();
        views.sort_by_key(|view| (view.due, view.record.id));
        Ok(views)
    }

    fn asked_by(&self, inquiry: &RecordView) -> BTreeMap<MemberId, InquiryState> {
        let RecordView::Own(own) = inquiry else { return [(self.members.member(), InquiryState::Waiting)].into() };
        let state = |party| if own.is_seen_by(party) { InquiryState::Waiting } else { InquiryState::NotSent };
        own.row.shares.keys().map(|party| (*party, state(*party))).collect()
    }

    /// The proposals and the evidence on a request's entries, the incidents of that evidence, and the incidents of its
    /// dates and countries with their evidence. For an own request, also what came with its answers. They are ordered
    /// by id.
    ///
    /// # Errors
    /// There is no such request that this person may see.
    #[boxed]
    pub async fn fitting_records(&self, person: &SpiffeId, id: RecordId) -> Result<Vec<ShownRecord>, AppError> {
        let (request, inquiry) = self.inquiry(person, id).await?;
        let mut cases = Vec::new();
        for entry in &inquiry.entries {
            cases.push(self.record_reader.related(person, &LinkTarget::Entry(entry.clone()), None).await?);
        }
        let is_on_entry = |record: &RecordView| cases.iter().any(|case| case.has(record));
        let is_meant = |it: &RecordView| matches!(it.body(), Some(ReadBody::Incident(body)) if inquiry.may_mean(&body));
        let mut found = self.in_force(person, RecordKind::Incident, &is_meant).await?;
        let attacks: BTreeSet<LinkTarget> = found.iter().map(|it| LinkTarget::Record(it.id())).collect();
        let fits = |it: &RecordView| is_on_entry(it) || links_to(it, &attacks);
        found.extend(self.in_force(person, RecordKind::Evidence, &fits).await?);
        let incidents = found.iter().filter(|it| is_on_entry(it)).flat_map(RecordView::incidents);
        let of_cases = cases.iter().flat_map(|case| case.targets.iter().cloned());
        let linked: BTreeSet<LinkTarget> = incidents.map(LinkTarget::Record).chain(of_cases).collect();
        for target in linked.difference(&attacks) {
            let LinkTarget::Record(id) = target else { continue };
            match self.record_reader.visible(person, *id).await {
                Ok(record) if !record.is_taken_back() => found.push(record),
                Ok(_) | Err(AppError::NotFound(_)) => {}
                Err(error) => return Err(error),
            }
        }
        if let RecordView::Own(own) = request {
            found.extend(self.with_answers(person, id, own.row.created).await?);
        }
        found.sort_by_key(RecordView::id);
        found.dedup_by_key(|it| it.id());
        Ok(found.iter().filter_map(|record| self.record_reader.show_in_list(person, record)).collect())
    }

    /// The records that came from a party between a request and that party's answer, which names none.
    async fn with_answers(
        &self,
        person: &SpiffeId,
        id: RecordId,
        asked: Timestamp,
    ) -> Result<Vec<RecordView>, AppError> {
        let is_answer = |it: &RecordView| match it.body() {
            Some(ReadBody::InquiryReply(reply)) => reply.about == id && !reply.declined,
            _ => false,
        };
        let answers =
            self.record_reader.all_of(person, RecordKind::InquiryReply.base(), &is_answer, Position::RECEIVED).await?;
        let fits = |record: &RecordView| answers.iter().any(|answer| came_with(record, answer, asked));
        let mut found = Vec::new();
        for kind in [RecordKind::Evidence, RecordKind::Incident, RecordKind::Proposal] {
            found.extend(self.record_reader.all_of(person, kind, &fits, Position::RECEIVED).await?);
        }
        Ok(found)
    }

    async fn inquiry(&self, person: &SpiffeId, id: RecordId) -> Result<(RecordView, Inquiry), AppError> {
        let missing = AppError::NotFound("request");
        let record = match self.record_reader.visible(person, id).await {
            Err(AppError::NotFound(_)) => return Err(missing),
            record => record?,
        };
        let Some(ReadBody::Inquiry(inquiry)) = record.body() else { return Err(missing) };
        Ok((record, inquiry))
    }

    /// Own and received records that are neither withdrawn nor recalled.
    async fn in_force(
        &self,
        person: &SpiffeId,
        kind: RecordKind,
        is_wanted: &(dyn Fn(&RecordView) -> bool + Sync),
    ) -> Result<Vec<RecordView>, AppError> {
        let mut found = self.record_reader.all_of(person, kind.base(), is_wanted, Position::OWN).await?;
        found.retain(|record| !record.is_taken_back());
        found.extend(self.record_reader.all_of(person, kind.base(), is_wanted, Position::RECEIVED).await?);
        Ok(found)
    }
}

fn links_to(record: &RecordView, targets: &BTreeSet<LinkTarget>) -> bool {
    record.links().iter().any(|link| targets.contains(link))
}

/// Whether a record came from the party that answered, between the request and that answer.
fn came_with(record: &RecordView, answer: &RecordView, asked: Timestamp) -> bool {
    /// The records of an answer can arrive so much later than the answer itself.
    const DELAY_MAX_S: i64 = 600;
    let RecordView::Received(record) = record else { return false };
    let RecordView::Received(answer) = answer else { return false };
    record.record.originator() == answer.record.originator()
        && record.received >= asked
        && record.received.as_seconds() <= answer.received.as_seconds() + DELAY_MAX_S
}
