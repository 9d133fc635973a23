//! Answering a request for assistance by sharing records, or declining it. Both need two people.

use std::collections::BTreeMap;

use comity_core::approvals::action::{PlannedReply, RecordAction, SharedVersion};
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, InquiryReply, answer_marking};
use comity_core::sharing::release::Share;
use comity_core::{Cause, FieldProblem, MemberId, RecordId, RecordKind, SpiffeId, VersionId, Violations, counted};
use comity_store::records::{NewRecord, NewShare, StoredRecord, StoredShare};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::inquiries::{Inquiries, InquiryState};
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::policies::releases::{InactivePartyRule, ProposedChange};
use crate::records::sharing::plans::RecordPlan;
use crate::records::sharing::requests::ensure_use_allowed;

const RECORDS_MAX: usize = 500;

impl Inquiries {
    /// Asks that a request be answered with these records. Without any, it is declined.
    ///
    /// # Errors
    /// There is no such request, it has changed, a record would not reach the asker, or a decline would follow another
    /// reply.
    #[boxed]
    pub async fn request_reply(
        &self,
        author: &SpiffeId,
        (about, expected): (RecordId, Option<VersionId>),
        records: Vec<(RecordId, Option<VersionId>)>,
    ) -> Result<ApprovalRequest, AppError> {
        let (copy, inquiry) = self.inquiry(author, about).await?;
        let asker = about.originator();
        if asker == self.members.member() {
            let problem =
                FieldProblem::OwnRecord.explained(format!("{about} is this member's own: its partners reply"));
            return Err(Violations::one("id", problem).into());
        }
        if records.len() > RECORDS_MAX {
            return Err(Violations::one("records", FieldProblem::TooMany { max: RECORDS_MAX }).into());
        }
        let mut marking = answer_marking(about, &self.record_reader.marking_of(author, about).await?);
        // The asker's national wording may mean a higher tier, and in this member's record it would not.
        marking.tier = self.policies.equivalences.tier(asker, &marking, comity_system::now());
        let about_version = expected.unwrap_or(copy.version());
        let declined = records.is_empty();
        let mut planned = PlannedReply {
            reply: InquiryReply { marking, about, about_version, declined },
            id: fresh::record(self.members.member(), RecordKind::InquiryReply)?,
            version: fresh::version()?,
            salts: [fresh::salt()?, fresh::salt()?],
            records: Vec::new(),
            shared_before: Vec::new(),
        };
        for (record, version) in BTreeMap::from_iter(records) {
            if !matches!(record.kind(), RecordKind::Proposal | RecordKind::Incident | RecordKind::Evidence) {
                let problem = format!("{record}: expected a proposal, an incident or an evidence reference");
                return Err(Violations::one("records", Cause::RecordKind.explained(problem)).into());
            }
            let own =
                self.record_reader.own(author, self.record_visibility.current(author, record, version).await?).await?;
            ensure_use_allowed(record, own.row.document.marking(), Some(inquiry.intended_use))?;
            let part = if own.is_seen_by(asker) { &mut planned.shared_before } else { &mut planned.records };
            part.push(SharedVersion { record, version: own.row.version });
        }
        self.plan_reply(PlanContext::Request(author), &planned).await?;
        let summary = match planned.all_records().count() {
            0 => format!("decline the request for assistance {about}"),
            count => format!("answer the request for assistance {about} with {}", counted(count, "record")),
        };
        Ok(ApprovalRequest::new(author, RecordAction::Reply(Box::new(planned)), summary, None))
    }

    /// A reply is stored, and shared together with its records.
    pub(crate) async fn plan_reply(&self, context: PlanContext<'_>, planned: &PlannedReply) -> PlanResult<RecordPlan> {
        let &PlannedReply { id, version, salts, .. } = planned;
        if context.is_open() && self.store.records().get(id).await.map_err(InternalError::Store)?.is_some() {
            return Ok(RecordPlan::Nothing);
        }
        let all: Vec<_> = planned.all_records().map(|shared| (shared.record, shared.version)).collect();
        let rows = self.record_sharing.rows_that_may_leave(&all).await?;
        self.ensure_reply_is_owed(context.author(), &planned.reply).await?;
        let at = comity_system::now();
        let share = NewShare {
            records: planned.records.iter().map(|it| (it.record, it.version)).chain([(id, version)]).collect(),
            parties: [planned.reply.about.originator()].into(),
            terms: StoredShare::PLAIN,
            at,
        };
        self.record_sharing.ensure_no_later_decision(context, &share).await?;
        self.ensure_records_reach_asker(context, planned, rows).await?;
        let document = Document::InquiryReply(planned.reply.clone());
        let new = NewRecord { id, version, document, author: context.author().clone(), at, salts, request_id: None };
        Ok(RecordPlan::Release { new: vec![new], shares: vec![share] })
    }

    async fn ensure_reply_is_owed(&self, author: &SpiffeId, reply: &InquiryReply) -> PlanResult<()> {
        let inquiry = self.inquiries(author).await?.into_iter().find(|it| it.record.id == reply.about);
        let inquiry = inquiry.ok_or_else(|| ActionObstacle::of_changed(reply.about, AppError::NotFound("request")))?;
        if inquiry.record.version != reply.about_version {
            return Err(ActionObstacle::of_other_version(reply.about));
        }
        if reply.declined && inquiry.asked.values().any(|state| *state != InquiryState::Waiting) {
            let problem = format!("{} has this member's reply already", reply.about);
            return Err(AppError::Conflict { reason: Reason::AlreadyAnswered, problem }.into());
        }
        Ok(())
    }

    /// INVARIANT: the asker is told of an answer only together with its records. Otherwise it would learn that hidden
    /// ones exist.
    async fn ensure_records_reach_asker(
        &self,
        context: PlanContext<'_>,
        planned: &PlannedReply,
        rows: Vec<StoredRecord>,
    ) -> Result<(), AppError> {
        let asker = planned.reply.about.originator();
        let reader = context.reader();
        let new: Vec<RecordId> = planned.records.iter().map(|shared| shared.record).collect();
        if let Some(hidden) = rows.iter().find(|row| !self.record_visibility.may_see_own(context.author(), row)) {
            return Err(AppError::NotFound(hidden.id.kind().as_str()));
        }
        let (given, before): (Vec<_>, Vec<_>) = rows.into_iter().partition(|row| new.contains(&row.id));
        given.iter().try_for_each(|row| ensure_no_terms(row, asker))?;
        if let Some(ended) = self.record_reader.own_all(reader, before).await?.iter().find(|own| !own.is_seen_by(asker))
        {
            return Err(unseen(asker, ended.row.id, "its earlier access has ended"));
        }
        let proposed = ProposedChange::Share(Share::PLAIN);
        for reached in
            self.policies.preview_releases(reader, &[asker], &new, proposed, InactivePartyRule::GetsNothing).await?
        {
            if reached.sees.is_none() {
                return Err(unseen(asker, reached.record, &reached.missing.join("; ")));
            }
        }
        Ok(())
    }
}

/// INVARIANT: an answer never lifts the end or the purpose of a share.
fn ensure_no_terms(row: &StoredRecord, asker: MemberId) -> Result<(), AppError> {
    if row.shares.get(&asker).is_none_or(|share| share.until.is_none() && share.onward.is_none()) {
        return Ok(());
    }
    let problem = format!(
        "{} was given to {asker} with an end or a purpose, which an answer must not lift: renew that if it has ended, \
         and answer again",
        row.id
    );
    Err(AppError::Precondition { reason: Reason::NotReleasable, problem })
}

fn unseen(asker: MemberId, record: RecordId, why: &str) -> AppError {
    let problem = format!("{asker} would see nothing of {record}: {why}");
    AppError::Precondition { reason: Reason::NotReleasable, problem }
}
