//! Plans a grant or a refusal: the record that says it, and the shares that go with that.

use comity_core::approvals::outcome::Outcome;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, Grant, GrantDecision};
use comity_core::{MemberId, RecordId, SpiffeId, VersionId};
use comity_store::records::{NewRecord, NewShare, Onward, StoredRecord, StoredShare};

use crate::error::{AppError, InternalError};
use crate::onward::{GrantRecord, OnwardReleases};
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::policies::terms::share_of;
use crate::records::sharing::plans::RecordPlan;

impl OnwardReleases {
    /// `released` is the version of the record that the grant is about.
    pub(crate) async fn plan(
        &self,
        context: PlanContext<'_>,
        grant: &Grant,
        released: VersionId,
        GrantRecord { id, version, salts }: GrantRecord,
    ) -> PlanResult<RecordPlan> {
        let is_stored = self.store.records().get(id).await.map_err(InternalError::Store)?.is_some();
        if is_stored && context.is_open() {
            return Ok(RecordPlan::Nothing);
        }
        let row = self.record_sharing.stored_row(grant.about).await?;
        let answers = self.store.records().about(grant.request.unwrap_or(row.id)).await;
        let answers = answers.map_err(InternalError::Store)?;
        let of_record = match grant.decision {
            GrantDecision::Granted => self.record_sharing.ensure_version_may_leave(&row, released).err(),
            // INVARIANT: a refusal, too, has the marking of one version, and a later one may be more secret.
            GrantDecision::Refused => (row.version != released).then(|| ActionObstacle::of_other_version(row.id)),
        };
        let of_request = answered_otherwise(context, grant, &answers).filter(|_| !is_stored);
        ActionObstacle::ensure_none(of_record.into_iter().chain(of_request))?;

        let at = comity_system::now();
        let mut shares = Vec::new();
        match grant.decision {
            GrantDecision::Granted => shares.push(self.plan_release(context, grant, id, &row).await?),
            GrantDecision::Refused => self.check_refusal(grant, &row, &answers).await?,
        }
        shares.extend(grant.request.map(|request| NewShare {
            records: vec![(id, version)],
            parties: [request.originator()].into(),
            terms: StoredShare::PLAIN,
            at,
        }));
        let document = Document::Grant(grant.clone());
        let new = NewRecord { id, version, document, author: context.author().clone(), at, salts, request_id: None };
        Ok(RecordPlan::Release { new: vec![new], shares })
    }

    async fn plan_release(
        &self,
        context: PlanContext<'_>,
        grant: &Grant,
        id: RecordId,
        row: &StoredRecord,
    ) -> PlanResult<NewShare> {
        let onward = Some(Onward { grant: id, purpose: grant.purpose.clone() });
        let share = NewShare {
            records: vec![(row.id, row.version)],
            parties: [grant.to].into(),
            terms: StoredShare { until: grant.until, onward },
            at: comity_system::now(),
        };
        self.record_sharing.ensure_no_later_decision(context, &share).await?;
        if grant.request.is_some_and(|request| request.originator() == grant.to) {
            ensure_is_holder(row, grant.to)?;
        }
        Ok(share)
    }

    /// A refusal ends no grant, so it would be false while one for the same request is in force.
    async fn check_refusal(&self, grant: &Grant, row: &StoredRecord, answers: &[StoredRecord]) -> Result<(), AppError> {
        let request = grant.request.unwrap_or(row.id);
        for (party, share) in &row.shares {
            let is_its_grant = share.onward.as_ref().is_some_and(|it| answers.iter().any(|row| row.id == it.grant));
            if is_its_grant && share_of(share).holds(comity_system::now()) {
                let problem = format!(
                    "{request} is granted, and a refusal would not end that: first take {} back from {party}, with \
                     comity recall take-back",
                    row.id
                );
                return Err(AppError::Precondition { reason: Reason::AlreadyAnswered, problem });
            }
        }
        if row.shares.contains_key(&grant.to) {
            self.policies.ensure_terms_are_known(row.id, grant.to).await?;
        }
        Ok(())
    }

    /// What a grant or a refusal has done, which is stored as the record `id`.
    pub(crate) async fn outcome_of_grant(
        &self,
        author: &SpiffeId,
        grant: &Grant,
        id: RecordId,
    ) -> Result<Outcome, AppError> {
        let requester = grant.request.map(|request| request.originator());
        let mut cause = None;
        if let Some(requester) = requester {
            cause = self.policies.causes(author, requester, &[id]).await?.remove(&id);
        }
        let unseen_by = cause.and(requester);
        let record = grant.about;
        let to = grant.to;
        Ok(match grant.decision {
            GrantDecision::Granted => match self.policies.causes(author, to, &[record]).await?.remove(&record) {
                Some(stopped_by) => Outcome::ReleaseStopped { record, to, grant: id, stopped_by, unseen_by, cause },
                None => Outcome::Released { record, to, grant: id, unseen_by, cause },
            },
            GrantDecision::Refused => Outcome::ReleaseRefused { record, to, grant: id, unseen_by, cause },
        })
    }
}

/// The obstacle of an answer, if colleagues have given the opposite one since it was requested. `answers` begins with
/// the newest.
fn answered_otherwise(context: PlanContext<'_>, grant: &Grant, answers: &[StoredRecord]) -> Option<ActionObstacle> {
    let request = grant.request?;
    let newest = answers.first()?;
    let is_opposite = matches!(&newest.document, Document::Grant(other) if other.decision != grant.decision);
    (is_opposite && newest.created >= context.approval()?.created).then(|| ActionObstacle::of_other_version(request))
}

/// INVARIANT: a consent gives nobody access. A grant would, also beyond the marking.
fn ensure_is_holder(row: &StoredRecord, party: MemberId) -> Result<(), AppError> {
    if row.shares.get(&party).is_some_and(|share| share_of(share).holds(comity_system::now())) {
        return Ok(());
    }
    let problem = format!("{party} asks for consent, but {} is not shared with it: refuse, or share it", row.id);
    Err(AppError::Precondition { reason: Reason::NotReleasable, problem })
}
