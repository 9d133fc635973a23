//! Sharing records with partners, and what each partner then sees under the policies.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{RecordAction, SharedVersion};
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::outcome::{Outcome, PartlyHidden};
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, IntendedUse};
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::Share;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::{FieldProblem, Marking, MemberId, RecordId, SpiffeId, Timestamp, VersionId, Violations};
use comity_store::records::{NewRecord, StoredRecord};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::plan::PlanContext;
use crate::policies::releases::{InactivePartyRule, ProposedChange};
use crate::records::ensure_not_taken_back;
use crate::records::sharing::RecordSharing;

/// The most records that one decision shares.
pub(super) const SHARE_MAX_RECORDS: usize = 1_000;

/// What a share would do.
#[derive(Debug, Clone)]
pub struct SharePreview {
    /// What each party would get of each record.
    pub reached: Vec<ReleasePreview>,
    /// The terms and the lost versions that it would replace.
    pub cautions: Vec<CautionCode>,
    /// The records and parties on which people have decided before.
    pub decided_before: BTreeSet<(RecordId, MemberId)>,
}

impl RecordSharing {
    /// Asks that records be shared, all of them or none.
    ///
    /// # Errors
    /// A record is missing, belongs to a partner, is withdrawn, out of date or has changed; or its marking does not allow the share.
    #[boxed]
    pub async fn request_share(
        &self,
        author: &SpiffeId,
        records: Vec<(RecordId, Option<VersionId>)>,
        parties: Vec<MemberId>,
        until: Option<Timestamp>,
    ) -> Result<ApprovalRequest, AppError> {
        let seen = self.ensure_shareable(author, records, &parties, until).await?;
        let names: Vec<String> = parties.iter().map(ToString::to_string).collect();
        let end = until.map_or_else(|| ", without an end".to_owned(), |until| format!(", until {until}"));
        let (summary, version) = match seen.as_slice() {
            [row] => (
                format!("share {}, {}, with {}{end}", row.id, row.document.marking(), names.join(", ")),
                Some(row.version),
            ),
            rows => (format!("share {} records with {}{end}", rows.len(), names.join(", ")), None),
        };
        let records: Vec<_> = seen.iter().map(|row| SharedVersion { record: row.id, version: row.version }).collect();
        self.plan_share(PlanContext::Request(author), &records, &parties, until).await?;
        Ok(ApprovalRequest::new(author, RecordAction::Share { records, parties, until }, summary, version))
    }

    /// Stores a response to a partner's record, and asks to share it with that partner.
    pub(crate) async fn create_and_ask_share(
        &self,
        author: &SpiffeId,
        document: Document,
    ) -> Result<ApprovalRequest, AppError> {
        let about = document.about().ok_or(AppError::NotFound("record"))?;
        let created = self.create_all(author, vec![document]).await?;
        self.request_share(author, created, vec![about.originator()], None).await
    }

    /// Stores new records at one instant, all or none, and returns them as a request names them.
    pub(super) async fn create_all(
        &self,
        author: &SpiffeId,
        documents: Vec<Document>,
    ) -> Result<Vec<(RecordId, Option<VersionId>)>, AppError> {
        let at = comity_system::now();
        let new = documents.into_iter().map(|document| self.editor.new_record(author, document));
        let new = new.map(|record| record.map(|record| NewRecord { at, ..record }));
        let new: Vec<NewRecord> = new.collect::<Result<_, _>>()?;
        let created = new.iter().map(|record| (record.id, Some(record.version))).collect();
        self.store.records().save_all(new, Vec::new()).await?;
        Ok(created)
    }

    /// What each partner would see if these records were shared, and what that would replace. Changes nothing.
    ///
    /// # Errors
    /// As [`Self::request_share`], except that partners would see nothing of a record that is out of date.
    #[boxed]
    pub async fn preview_share(
        &self,
        author: &SpiffeId,
        records: Vec<(RecordId, Option<VersionId>)>,
        parties: Vec<MemberId>,
        until: Option<Timestamp>,
    ) -> Result<SharePreview, AppError> {
        let seen = self.ensure_shareable(author, records, &parties, until).await?;
        let records: Vec<RecordId> = seen.iter().map(|row| row.id).collect();
        let proposed = ProposedChange::Share(Share { until, granted: false });
        let mut reached = self
            .policies
            .preview_releases(author, &parties, &records, proposed, InactivePartyRule::GetsNothing)
            .await?;
        for record in seen.iter().filter(|row| self.cautions.ensure_may_leave(row).is_err()).map(|row| row.id) {
            let missing = match self.store.records().was_withdrawn(record) {
                true => [Obstacle::Withdrawn { record }],
                false => [Obstacle::VersionLost { record }],
            };
            for reached in reached.iter_mut().filter(|reached| reached.record == record) {
                *reached = ReleasePreview::new(reached.party, record, None, &missing);
            }
        }
        let mut cautions = self.cautions.replaced_terms_in_preview(author, &records, &parties, until).await?;
        cautions.extend(self.cautions.lost_versions(&records).await?);
        cautions.extend(self.cautions.last_copies_ended(&records, Some(&parties)).await?);
        let decided_before = self.store.records().decided_pairs(&records).await.map_err(InternalError::Store)?;
        Ok(SharePreview { reached, cautions, decided_before })
    }

    /// Returns the current records if all of them can be shared with these parties.
    pub(super) async fn ensure_shareable(
        &self,
        author: &SpiffeId,
        records: Vec<(RecordId, Option<VersionId>)>,
        parties: &[MemberId],
        until: Option<Timestamp>,
    ) -> Result<Vec<StoredRecord>, AppError> {
        let mut violations = Violations::default();
        if records.is_empty() || records.len() > SHARE_MAX_RECORDS {
            violations.push(
                "records",
                FieldProblem::none_or_too_many(records.len(), SHARE_MAX_RECORDS)
                    .explained(format!("name 1 to {SHARE_MAX_RECORDS}")),
            );
        }
        if parties.len() > Marking::MAX_ITEMS {
            let problem = format!("{} items: at most {}", parties.len(), Marking::MAX_ITEMS);
            return Err(Violations::one(
                "parties",
                FieldProblem::TooMany { max: Marking::MAX_ITEMS }.explained(problem),
            )
            .into());
        }
        if parties.is_empty() {
            violations.push("parties", FieldProblem::Required.explained("name at least one, such as DE"));
        }
        if until.is_some_and(|until| until <= comity_system::now()) {
            violations.push("until", FieldProblem::InPast);
        }
        for (i, party) in parties.iter().enumerate() {
            let field = format!("parties[{i}]");
            if let Err(AppError::Invalid(v)) = self.members.ensure_partner(*party, &field) {
                violations.extend(v);
            } else if !self.members.exchanges_with(*party) {
                violations.push(
                    field,
                    FieldProblem::NotAllowed
                        .explained(format!("{party} is suspended: nothing is shared with it until it is readmitted")),
                );
            }
        }
        violations.into_result()?;
        let mut seen = Vec::with_capacity(records.len());
        let ids: Vec<RecordId> = records.iter().map(|(id, _)| *id).collect();
        let mut rows = self.visibility.visible_rows(author, &ids).await?;
        for (id, expected) in records {
            let row = match rows.remove(&id).filter(|row| expected.is_none_or(|version| version == row.version)) {
                Some(row) => row,
                // INVARIANT: if one record is missing or belongs to a partner, the whole request fails. This says why.
                None => self.visibility.current(author, id, expected).await?,
            };
            ensure_not_taken_back(&row)?;
            self.ensure_releasable(&row, parties)?;
            seen.push(row);
        }
        Ok(seen)
    }

    fn ensure_releasable(&self, row: &StoredRecord, parties: &[MemberId]) -> Result<(), AppError> {
        let mut violations = Violations::default();
        for (i, party) in parties.iter().enumerate() {
            if !row.document.marking().releasable_to.contains(party) {
                let problem = format!(
                    "marking.releasable_to of {} does not name {party}: edit the record's marking first",
                    row.id
                );
                violations
                    .push(format!("parties[{i}]"), FieldProblem::NotReleasableTo { party: *party }.explained(problem));
            }
            if row
                .document
                .about()
                .is_some_and(|about| about.originator() != *party && about.originator() != self.members.member())
            {
                violations.push(
                    format!("parties[{i}]"),
                    FieldProblem::NotReleasableTo { party: *party }
                        .explained(format!("{} answers a record of another than {party}", row.id)),
                );
            }
        }
        Ok(violations.into_result()?)
    }

    pub(crate) async fn outcome_of_share(
        &self,
        author: &SpiffeId,
        ids: &[RecordId],
        parties: &[MemberId],
        until: Option<Timestamp>,
    ) -> Result<Outcome, AppError> {
        let (record, count) = (ids.first().copied().filter(|_| ids.len() == 1), ids.len());
        if let Some(until) = until.filter(|until| *until <= comity_system::now()) {
            return Ok(Outcome::ShareExpired { record, count, until });
        }
        let mut seeing = Vec::new();
        let mut partly = Vec::new();
        let mut denied = Vec::new();
        let mut held_back = Vec::new();
        let mut causes = BTreeMap::new();
        for &party in parties {
            let unseen = self.policies.causes(author, party, ids).await?;
            let all: BTreeSet<NoAccess> = unseen.values().copied().collect();
            // INVARIANT: a record that no partner can see is not reported as shared.
            if ids.iter().any(|id| !unseen.contains_key(id)) {
                seeing.push(party);
                partly.extend(PartlyHidden::by_cause(party, &unseen));
            } else if all.contains(&NoAccess::HeldBack) {
                held_back.push(party);
            } else {
                denied.push(party);
                // The policy is named if it stops any of the records.
                causes.extend(all.first().filter(|_| !all.contains(&NoAccess::Policy)).map(|cause| (party, *cause)));
            }
        }
        let causes = Some(causes).filter(|causes| !causes.is_empty());
        Ok(Outcome::Shared { record, count, parties: seeing, partly, denied, causes, held_back })
    }
}

pub(crate) fn ensure_use_allowed(
    record: RecordId,
    marking: &Marking,
    intended_use: Option<IntendedUse>,
) -> Result<(), AppError> {
    if intended_use.is_none_or(|it| it.is_allowed_by(marking.handling)) {
        return Ok(());
    }
    let problem = format!(
        "{record} may never be used in proceedings (marking.handling: never): it can be released as a lead. \
         Only {} can change the marking",
        record.originator()
    );
    Err(AppError::Precondition { reason: Reason::NeverInProceedings, problem })
}

pub(crate) fn joined(parties: &[MemberId]) -> String {
    parties.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
