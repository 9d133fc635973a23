//! Onward release: a holder asks, the originator grants or refuses, and its node releases the record itself.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod granted;
mod plans;
mod status;

use std::cmp::Reverse;

use comity_core::approvals::action::RecordAction;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{
    Document, Grant, GrantDecision, IntendedUse, Purpose, ReadBody, Request, answer_marking,
};
use comity_core::records::marking::Handling;
use comity_core::sharing::release::Share;
use comity_core::values::canonical::Hex32;
use comity_core::{
    FieldProblem, KnownSync, Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId, Violations,
};
use comity_store::NationalStore;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;
use crate::members::Members;
use crate::plan::PlanContext;
use crate::policies::Policies;
use crate::policies::releases::{InactivePartyRule, ProposedChange};
use crate::records::ensure_not_taken_back;
use crate::records::reading::RecordReader;
use crate::records::services::RecordServices;
use crate::records::sharing::RecordSharing;
use crate::records::sharing::requests::ensure_use_allowed;
use crate::records::view::RecordView;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Requests for onward release, and their grants.
    OnwardReleases
}

/// The state that clones of [`OnwardReleases`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    policies: Policies,
    record_visibility: RecordVisibility,
    record_reader: RecordReader,
    record_sharing: RecordSharing,
}

/// A request and its status.
#[derive(Debug, Clone)]
pub struct OnwardView {
    /// The request; `None` if the originator released the record without one.
    pub request: Option<RecordId>,
    /// The answer, where there is one that this person may see.
    pub grant: Option<RecordId>,
    pub record: RecordId,
    /// The member that made the request.
    pub by: MemberId,
    /// The receiver.
    pub to: MemberId,
    /// The purpose, or the reason for a refusal.
    pub purpose: String,
    /// As granted, or else as requested.
    pub intended_use: Option<IntendedUse>,
    pub until: Option<Timestamp>,
    pub state: OnwardState,
    /// The sort key: requests come before grants without a request.
    pub place: (bool, RecordPosition),
}

/// Own records first, then partners', each newest first.
pub type RecordPosition = (bool, Reverse<u64>);

/// The status of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnwardState {
    /// Nobody answered it yet.
    Open,
    /// The originator releases it.
    Granted,
    /// The originator does not release it.
    Refused,
    /// It was granted, and has expired, was taken back or was replaced by other terms.
    Ended,
}

impl OnwardState {
    /// As it is shown.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Granted => "granted",
            Self::Refused => "refused",
            Self::Ended => "ended",
        }
    }
}

/// An originator's decision on an onward release.
#[derive(Debug, Clone)]
pub struct NewGrant {
    /// A request, or a record of this member itself.
    pub about: RecordId,
    /// The receiver; by default that of the request.
    pub to: Option<MemberId>,
    /// The purpose, by default that of the request; or the reason for a refusal.
    pub purpose: Option<String>,
    /// The use; by default that of the request.
    pub intended_use: Option<IntendedUse>,
    /// The end; by default that of the request.
    pub until: Option<Timestamp>,
    pub decision: GrantDecision,
}

/// The record in which a grant or a refusal is stored.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GrantRecord {
    pub(crate) id: RecordId,
    pub(crate) version: VersionId,
    pub(crate) salts: [Hex32; 2],
}

impl OnwardReleases {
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

    /// Asks another's node, after another person's approval, that a record of its member be released to somebody else.
    /// A request for this member itself asks for consent to use the record in proceedings.
    ///
    /// # Errors
    /// There is no copy that this person may see, the request is invalid, or the marking forbids its use.
    #[boxed]
    pub async fn request_onward_release(
        &self,
        author: &SpiffeId,
        record: RecordId,
        to: MemberId,
        purpose: Purpose,
        mut until: Option<Timestamp>,
    ) -> Result<ApprovalRequest, AppError> {
        let RecordView::Received(copy) = self.record_reader.visible(author, record).await? else {
            return Err(Violations::one(
                "record",
                FieldProblem::OwnRecord.explained(format!("{record} is this member's own: share it")),
            )
            .into());
        };
        if to == self.members.member() && purpose.intended_use == Some(IntendedUse::Proceedings) {
            // The grant replaces the terms of the copy, and must not lift their end unasked.
            until = until.or(copy.discover.terms.as_ref().and_then(|terms| terms.until));
        } else {
            self.members.ensure_in_roster(to, "to")?;
        }
        let marking = answer_marking(record, &copy.discover.marking);
        let purpose = with_allowed_use(record, &marking, purpose)?;
        let document = Document::Request(Request { marking, about: record, to, purpose: purpose.to_text(), until });
        document.check()?;
        self.record_sharing.create_and_ask_share(author, document).await
    }

    /// Asks that an onward release of this member's record be granted or refused.
    ///
    /// # Errors
    /// There is no such request or record, or the release would be denied. The error then gives the reasons.
    #[boxed]
    pub async fn request_grant(&self, author: &SpiffeId, new: NewGrant) -> Result<ApprovalRequest, AppError> {
        let request = match new.about.kind() {
            RecordKind::Request => Some(self.request(author, new.about).await?),
            _ => None,
        };
        let record = request.as_ref().map_or(new.about, |request| request.about);
        let to = new.to.or(request.as_ref().map(|request| request.to)).ok_or_else(|| missing("to"))?;
        let purpose = purpose_of(&new, request.as_ref()).ok_or_else(|| missing("purpose"))?;
        let until = match new.decision {
            GrantDecision::Granted => new.until.or(request.as_ref().and_then(|request| request.until)),
            GrantDecision::Refused => None,
        };
        let row = self.record_visibility.current(author, record, None).await?;
        ensure_not_taken_back(&row)?;
        if until.is_some_and(|until| until <= comity_system::now()) {
            return Err(Violations::one("until", FieldProblem::InPast).into());
        }
        self.members.ensure_in_roster(to, "to")?;
        let is_granted = new.decision == GrantDecision::Granted;
        let purpose = if is_granted { with_allowed_use(record, row.document.marking(), purpose)? } else { purpose };
        let asked = request.as_ref().map(|_| new.about);
        let marking = match asked {
            Some(request) => answer_marking(request, row.document.marking()),
            None => Marking { releasable_to: [].into(), ..row.document.marking().clone() },
        };
        let decision = new.decision;
        let grant = Grant { marking, about: record, request: asked, to, decision, purpose: purpose.to_text(), until };
        Document::Grant(grant.clone()).check()?;
        let summary = summary_of(&grant, purpose.intended_use);
        let id = fresh::record(self.members.member(), RecordKind::Grant)?;
        let grant_version = fresh::version()?;
        let salts = [fresh::salt()?, fresh::salt()?];
        self.plan(PlanContext::Request(author), &grant, row.version, GrantRecord { id, version: grant_version, salts })
            .await?;
        // Policies can change at any time, so this is only advice: the approval's page says what would be seen.
        if is_granted {
            self.ensure_releasable_onward(author, record, to, until).await?;
        }
        let action = RecordAction::Grant { grant: Box::new(grant), id, version: row.version, grant_version, salts };
        Ok(ApprovalRequest::new(author, action, summary, Some(row.version)))
    }

    /// A request that reached this node and is about a record of this member.
    async fn request(&self, person: &SpiffeId, id: RecordId) -> Result<Request, AppError> {
        let RecordView::Received(copy) = self.record_reader.visible(person, id).await? else {
            return Err(Violations::one(
                "about",
                FieldProblem::OwnRecord.explained(format!("{id} is this member's own: its originator answers it")),
            )
            .into());
        };
        match copy.body {
            Some(ReadBody::Request(request)) if request.about.originator() == self.members.member() => Ok(request),
            _ => Err(AppError::NotFound("request")),
        }
    }

    /// Checks in advance that marking and policy would allow the onward release.
    async fn ensure_releasable_onward(
        &self,
        author: &SpiffeId,
        record: RecordId,
        to: MemberId,
        until: Option<Timestamp>,
    ) -> Result<(), AppError> {
        let proposed = ProposedChange::Share(Share { until, granted: true });
        let mut reached =
            self.policies.preview_releases(author, &[to], &[record], proposed, InactivePartyRule::GetsNothing).await?;
        let reached = reached.pop().ok_or(AppError::NotFound("record"))?;
        if reached.sees.is_some() {
            return Ok(());
        }
        let missing = reached.missing.join("; ");
        Err(AppError::Precondition {
            reason: Reason::NotReleasable,
            problem: format!("{record} would not go to {to}: {missing}"),
        })
    }
}

/// INVARIANT: whoever gets a record that may never be used in proceedings is told that it is only a lead.
fn with_allowed_use(record: RecordId, marking: &Marking, purpose: Purpose) -> Result<Purpose, AppError> {
    ensure_use_allowed(record, marking, purpose.intended_use)?;
    Ok(purpose.with_use((marking.handling == Handling::Never).then_some(IntendedUse::Lead)))
}

/// The purpose of a grant, or the reason for a refusal.
fn purpose_of(new: &NewGrant, request: Option<&Request>) -> Option<Purpose> {
    if new.decision == GrantDecision::Refused {
        // A refusal needs its own reason.
        return Some(Purpose { intended_use: None, text: new.purpose.clone()? });
    }
    let requested = request.map(|request| Purpose::from_text(&request.purpose));
    let requested_use = requested.as_ref().and_then(|requested| requested.intended_use);
    let purpose = new.purpose.as_deref().map(Purpose::from_text).or(requested)?;
    // Another text does not drop the use that was requested.
    let intended_use = new.intended_use.or(purpose.intended_use).or(requested_use);
    Some(Purpose { intended_use, ..purpose })
}

fn missing(field: &str) -> AppError {
    Violations::one(field, FieldProblem::Required.explained("is missing: there is no request that says it")).into()
}

fn summary_of(grant: &Grant, intended_use: Option<IntendedUse>) -> String {
    let Grant { about, to, .. } = grant;
    if grant.decision == GrantDecision::Refused {
        return format!("refuse to release {about} onward to {to}");
    }
    let used = intended_use.map(|it| format!(", {}", it.in_words())).unwrap_or_default();
    let end = grant.until.map_or_else(|| ", without an end".to_owned(), |until| format!(", until {until}"));
    format!("release {about} onward to {to}{used}{end}")
}
