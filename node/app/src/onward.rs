//! Onward release: a holder asks, the originator grants or refuses, and its node releases the record itself.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod granted;
mod status;

use std::cmp::Reverse;

use comity_core::action::RecordAction;
use comity_core::canonical::Hex32;
use comity_core::document::{Document, Grant, GrantDecision, IntendedUse, Purpose, ReadBody, Request, answer_marking};
use comity_core::outcome::Outcome;
use comity_core::reason::Reason;
use comity_core::release::Share;
use comity_core::{
    FieldProblem, KnownSync, Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId, Violations,
};
use comity_store::NationalStore;
use comity_store::records::{NewRecord, NewShare, Onward, StoredRecord, StoredShare};

use crate::action::Asked;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::members::Members;
use crate::policies::Policies;
use crate::policies::releases::{Inactive, Proposed};
use crate::records::sharing::ensure_use_allowed;
use crate::records::view::RecordView;
use crate::records::{Records, changed, ensure_not_taken_back};
use crate::room::room;

room! {
    /// Requests for onward release, and their grants.
    OnwardReleases
}

/// The state that clones of [`OnwardReleases`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    policies: Policies,
    records: Records,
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

impl OnwardReleases {
    pub(crate) fn new(members: Members, store: NationalStore, policies: Policies, records: Records) -> Self {
        Self(KnownSync::new(Fields { members, store, policies, records }))
    }

    /// Asks another's node, after another person's approval, that a record of its member be released to somebody else.
    /// A request for this member itself asks for consent to use the record in proceedings.
    ///
    /// # Errors
    /// There is no copy that this person may see, the request is invalid, or the marking forbids its use.
    #[boxed]
    pub async fn ask_request(
        &self,
        author: &SpiffeId,
        record: RecordId,
        to: MemberId,
        purpose: Purpose,
        mut until: Option<Timestamp>,
    ) -> Result<Asked, AppError> {
        let RecordView::Received(copy) = self.records.visible(author, record).await? else {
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
        ensure_use_allowed(record, &marking, purpose.intended_use)?;
        let document = Document::Request(Request { marking, about: record, to, purpose: purpose.to_text(), until });
        document.check()?;
        self.records.create_and_ask_share(author, document).await
    }

    /// Asks that an onward release of this member's record be granted or refused.
    ///
    /// # Errors
    /// There is no such request or record, or the release would be denied. The error then gives the reasons.
    #[boxed]
    pub async fn ask_grant(&self, author: &SpiffeId, new: NewGrant) -> Result<Asked, AppError> {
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
        let row = self.records.current(author, record, None).await?;
        ensure_not_taken_back(&row)?;
        if until.is_some_and(|until| until <= comity_system::now()) {
            return Err(Violations::one("until", FieldProblem::InPast).into());
        }
        self.members.ensure_in_roster(to, "to")?;
        if new.decision == GrantDecision::Granted {
            self.records.ensure_may_leave(&row)?;
            ensure_use_allowed(record, row.document.marking(), purpose.intended_use)?;
            if to == new.about.originator() {
                ensure_is_holder(&row, to)?;
            }
            self.ensure_releasable_onward(author, record, to, until).await?;
        } else {
            self.ensure_not_granted(new.about, &row).await?;
            if row.shares.contains_key(&to) {
                self.policies.ensure_terms_are_known(record, to).await?;
            }
        }
        let asked = request.as_ref().map(|_| new.about);
        let marking = match asked {
            Some(request) => answer_marking(request, row.document.marking()),
            None => Marking { releasable_to: [].into(), ..row.document.marking().clone() },
        };
        let decision = new.decision;
        let grant = Grant { marking, about: record, request: asked, to, decision, purpose: purpose.to_text(), until };
        Document::Grant(grant.clone()).check()?;
        let summary = summary_of(&grant, purpose.intended_use);
        let action = RecordAction::Grant {
            grant: Box::new(grant),
            id: fresh::record(self.members.member(), RecordKind::Grant)?,
            version: row.version,
            grant_version: fresh::version()?,
            salts: [fresh::salt()?, fresh::salt()?],
        };
        Ok(Asked::new(author, action, summary, Some(row.version)))
    }

    /// A refusal ends no grant, so it would be false while one for the same request is in force.
    async fn ensure_not_granted(&self, request: RecordId, row: &StoredRecord) -> Result<(), AppError> {
        let answers = self.store.records().about(request).await.map_err(InternalError::Store)?;
        for (party, share) in &row.shares {
            let is_its_grant = share.onward.as_ref().is_some_and(|it| answers.iter().any(|row| row.id == it.grant));
            if is_its_grant && share.until.is_none_or(|until| comity_system::now() < until) {
                let problem = format!(
                    "{request} is granted, and a refusal would not end that: first take {} back from {party}, with \
                     comity recall take-back",
                    row.id
                );
                return Err(AppError::Precondition { reason: Reason::AlreadyAnswered, problem });
            }
        }
        Ok(())
    }

    /// The request that an action answers, if colleagues have given it the opposite answer since `asked`.
    pub(crate) async fn answered_otherwise(
        &self,
        action: &RecordAction,
        asked: Timestamp,
    ) -> Result<Option<RecordId>, AppError> {
        let RecordAction::Grant { grant, id, .. } = action else { return Ok(None) };
        let Some(request) = grant.request else { return Ok(None) };
        let answers = self.store.records().about(request).await.map_err(InternalError::Store)?;
        let is_opposite = |row: &StoredRecord| {
            row.created >= asked && matches!(&row.document, Document::Grant(other) if other.decision != grant.decision)
        };
        let is_carried_out = answers.iter().any(|row| row.id == *id);
        Ok((!is_carried_out && answers.first().is_some_and(is_opposite)).then_some(request))
    }

    /// A request that reached this node and is about a record of this member.
    async fn request(&self, person: &SpiffeId, id: RecordId) -> Result<Request, AppError> {
        let RecordView::Received(copy) = self.records.visible(person, id).await? else {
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
        let proposed = Proposed::Share(Share { until, granted: true });
        let mut reached = self.policies.reached(author, &[to], &[record], proposed, Inactive::GetsNothing).await?;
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

    /// Carries out an approved grant or refusal: stores it as the record `id`, and shares what it releases. `version`
    /// is that of the released record.
    pub(crate) async fn grant(
        &self,
        author: &SpiffeId,
        grant: &Grant,
        id: RecordId,
        version: VersionId,
        grant_version: VersionId,
        salts: [Hex32; 2],
    ) -> Result<Outcome, AppError> {
        // INVARIANT: a refusal, too, has the marking of one version, and a later one may be more secret. The answer
        // exists if this is carried out again after a crash.
        let found = self.store.records().get_many(&[id, grant.about]).await.map_err(InternalError::Store)?;
        if matches!(&found[..], [only] if only.id == grant.about && only.version != version) {
            return Err(changed(grant.about));
        }
        let now = comity_system::now();
        let document = Document::Grant(grant.clone());
        let new = NewRecord {
            id,
            version: grant_version,
            document,
            author: author.clone(),
            at: now,
            salts,
            request_id: None,
        };
        let mut shares = Vec::new();
        if grant.decision == GrantDecision::Granted {
            let onward = Some(Onward { grant: id, purpose: grant.purpose.clone() });
            shares.push(NewShare {
                records: vec![(grant.about, version)],
                parties: [grant.to].into(),
                terms: StoredShare { until: grant.until, onward },
                at: now,
            });
        }
        if let Some(request) = grant.request {
            shares.push(NewShare {
                records: vec![(id, grant_version)],
                parties: [request.originator()].into(),
                terms: StoredShare::PLAIN,
                at: now,
            });
        }
        self.records.create_and_share(author, vec![new], shares).await?;
        let requester = grant.request.map(|request| request.originator());
        let mut cause = None;
        if let Some(requester) = requester {
            cause = self.policies.causes(author, requester, &[id]).await?.remove(&id);
        }
        let unseen_by = cause.and(requester);
        let record = grant.about;
        let to = grant.to;
        Ok(match grant.decision {
            GrantDecision::Granted => Outcome::Released { record, to, grant: id, unseen_by, cause },
            GrantDecision::Refused => Outcome::ReleaseRefused { record, to, grant: id, unseen_by, cause },
        })
    }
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

/// INVARIANT: a consent gives nobody access. A grant would, also beyond the marking.
fn ensure_is_holder(row: &StoredRecord, party: MemberId) -> Result<(), AppError> {
    let share = row.shares.get(&party);
    if share.is_some_and(|share| share.until.is_none_or(|end| end > comity_system::now())) {
        return Ok(());
    }
    let problem = format!("{party} asks for consent, but {} is not shared with it: refuse, or share it", row.id);
    Err(AppError::Precondition { reason: Reason::NotReleasable, problem })
}

fn summary_of(grant: &Grant, intended_use: Option<IntendedUse>) -> String {
    let Grant { about, to, .. } = grant;
    if grant.decision == GrantDecision::Refused {
        return format!("refuse to release {about} onward to {to}");
    }
    let used = intended_use.map(|it| format!(", {}", it.in_words())).unwrap_or_default();
    let end = grant.until.map(|until| format!(", until {until}")).unwrap_or_default();
    format!("release {about} onward to {to}{used}{end}")
}
