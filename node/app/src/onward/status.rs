//! What has become of each request for onward release, and of each grant.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_core::records::document::{Grant, GrantDecision, Purpose, ReadBody, Request};
use comity_core::{RecordId, RecordKind, SpiffeId, Timestamp};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::onward::{OnwardReleases, OnwardState, OnwardView, RecordPosition};
use crate::records::view::RecordView;
use crate::records::{Position, ensure_not_taken_back};

/// The content of a record, with its place in lists.
struct ListedContent<Body> {
    id: RecordId,
    place: RecordPosition,
    body: Body,
}

impl OnwardReleases {
    /// Requests that this member made and those that reached it, each with its answer, newest first. Then the grants
    /// that nobody asked for.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn onward_releases(&self, person: &SpiffeId) -> Result<Vec<OnwardView>, AppError> {
        let now = comity_system::now();
        let mut grants = Vec::new();
        for ListedContent { id, place, body } in self.all(person, RecordKind::Grant).await? {
            if let ReadBody::Grant(body) = body {
                grants.push(ListedContent { id, place, body });
            }
        }
        // The newest answer to a request counts.
        let mut answers = BTreeMap::new();
        for grant in &grants {
            if let Some(request) = grant.body.request {
                answers.entry(request).or_insert(grant);
            }
        }
        let mut views = Vec::new();
        for ListedContent { id, place, body } in self.all(person, RecordKind::Request).await? {
            if let ReadBody::Request(body) = body {
                views.push(view_of_request(ListedContent { id, place, body }, answers.get(&id).copied(), now));
            }
        }
        let unasked = grants.iter().filter(|grant| grant.body.request.is_none());
        views.extend(unasked.map(|grant| view_of_grant(grant, now)));
        for view in &mut views {
            if view.state == OnwardState::Granted && self.has_ended(person, view).await? {
                view.state = OnwardState::Ended;
            }
        }
        Ok(views)
    }

    /// Whether this node knows that the receiver of a grant no longer has the record on its terms.
    async fn has_ended(&self, person: &SpiffeId, granted: &OnwardView) -> Result<bool, AppError> {
        let is_for_us = granted.to == self.members.member();
        match self.record_reader.visible(person, granted.record).await {
            Ok(RecordView::Own(own)) => {
                let share = own.row.shares.get(&granted.to);
                let grant_in_force = share.and_then(|share| share.onward.as_ref()).map(|onward| onward.grant);
                Ok(grant_in_force != granted.grant || ensure_not_taken_back(&own.row).is_err())
            }
            Ok(RecordView::Received(copy)) => {
                let has_its_terms = copy.discover.terms.is_some_and(|terms| {
                    terms.purpose.as_ref() == Some(&granted.purpose) && terms.until == granted.until
                });
                Ok(is_for_us && !has_its_terms)
            }
            Err(AppError::NotFound(_)) => {
                let is_erased = self.store.eraser().is_erased(granted.record).await.map_err(InternalError::Store)?;
                Ok(is_for_us || (is_erased && self.record_visibility.may_know(person, granted.record).await?))
            }
            Err(error) => Err(error),
        }
    }

    /// Every record of a kind whose content a person may see.
    async fn all(&self, person: &SpiffeId, kind: RecordKind) -> Result<Vec<ListedContent<ReadBody>>, AppError> {
        let mut all = Vec::new();
        for start in [Position::OWN, Position::RECEIVED] {
            for record in self.record_reader.all_of(person, kind, &|_| true, start).await? {
                let place = match &record {
                    RecordView::Own(own) => (false, Reverse(own.row.position)),
                    RecordView::Received(copy) => (true, Reverse(copy.position)),
                };
                if let Some(body) = record.body() {
                    all.push(ListedContent { id: record.id(), place, body });
                }
            }
        }
        Ok(all)
    }
}

fn view_of_request(
    request: ListedContent<Request>,
    answer: Option<&ListedContent<Grant>>,
    now: Timestamp,
) -> OnwardView {
    let open = OnwardView {
        request: Some(request.id),
        grant: None,
        record: request.body.about,
        by: request.id.originator(),
        to: request.body.to,
        intended_use: Purpose::from_text(&request.body.purpose).intended_use,
        purpose: request.body.purpose,
        until: request.body.until,
        state: OnwardState::Open,
        place: (false, request.place),
    };
    let Some(answer) = answer else { return open };
    let answered = view_of_grant(answer, now);
    OnwardView {
        request: open.request,
        record: open.record,
        by: open.by,
        place: open.place,
        // The text of a refusal is its reason, and names no use.
        intended_use: match answer.body.decision {
            GrantDecision::Granted => answered.intended_use,
            GrantDecision::Refused => open.intended_use,
        },
        ..answered
    }
}

fn view_of_grant(grant: &ListedContent<Grant>, now: Timestamp) -> OnwardView {
    let body = &grant.body;
    OnwardView {
        request: None,
        grant: Some(grant.id),
        record: body.about,
        by: grant.id.originator(),
        to: body.to,
        purpose: body.purpose.clone(),
        intended_use: Purpose::from_text(&body.purpose).intended_use,
        until: body.until,
        state: match body.decision {
            GrantDecision::Refused => OnwardState::Refused,
            GrantDecision::Granted if body.until.is_some_and(|until| until <= now) => OnwardState::Ended,
            GrantDecision::Granted => OnwardState::Granted,
        },
        place: (true, grant.place),
    }
}
