//! The erasure of an own record: the request, what prevents it, and what remains.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Erasure, RecallAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{Case, CaseId, Delisting};
use comity_core::messages::reason::Reason;
use comity_core::official::same_subject::Mention;
use comity_core::personal_data::erasure::{ErasureObstacle, ErasureResidue};
use comity_core::records::document::Document;
use comity_core::sharing::recall::Answer;
use comity_core::subjects::subject::Subject;
use comity_core::{FieldProblem, Marking, MemberId, RecordId, RecordKind, SpiffeId, Violations};
use comity_store::recalls::PartyAnswer;
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::recalls::uses::{PossibleUses, UsesFor};
use crate::recalls::{Recalls, answer_statement};
use crate::restored;

const REASON_MAX_CHARS: usize = 1_000;
/// The most other records that a preview names, and the most approvals.
pub(crate) const REFERENCES_MAX: usize = 100;

/// What the erasure of a record would do, as far as one person may know.
#[derive(Debug, Clone)]
pub struct ErasurePreview {
    /// Whether the record is erased already.
    pub is_erased: bool,
    /// Empty if it can be erased.
    pub obstacles: Vec<ErasureObstacle>,
    /// Copies outside the ministry come first.
    pub remains: Vec<ErasureResidue>,
    /// It covers the record and the others that are named.
    pub marking: Marking,
}

impl Recalls {
    /// What prevents the erasure of an own record, and what would remain or has remained, but for approvals.
    #[boxed]
    pub(crate) async fn preview_erasure(&self, person: &SpiffeId, id: RecordId) -> Result<ErasurePreview, AppError> {
        let is_erased = self.is_erased(id).await? && self.record_visibility.may_know(person, id).await?;
        let mut obstacles = Vec::new();
        if !is_erased {
            let row = self.record_visibility.own_row(person, id).await?;
            let possible = self.possible_uses(UsesFor::Requester(person), &[id]).await?;
            obstacles = self.obstacles(&row, &BTreeSet::new(), &possible).await?;
        }
        let own =
            self.record_visibility.marking_history(id).await?.pop().ok_or(AppError::NotFound(id.kind().as_str()))?;
        let mut remains = self.remains(Some(person), id).await?;
        let dossiers = self.dossiers.addressees_of(Some(person), id).await?;
        let mut marking = dossiers.markings.iter().fold(own.marking, |all, next| all.combine(next));
        for (other, its_marking) in self.remaining_records(person, &[id]).await? {
            remains.push(other);
            marking = marking.combine(&its_marking);
        }
        Ok(ErasurePreview { is_erased, obstacles, remains, marking })
    }

    /// The other records that refer to those that are to be erased, each with its marking.
    pub(crate) async fn remaining_records(
        &self,
        person: &SpiffeId,
        erased: &[RecordId],
    ) -> Result<Vec<(ErasureResidue, Marking)>, AppError> {
        let mut ids = BTreeSet::new();
        for id in erased {
            ids.extend(self.ids_that_lose_their_name(person, *id).await?);
        }
        let mut found = Vec::new();
        for holding in self.records_that_mention(person, &ids).await? {
            // A recall is a part of its record.
            let other = holding.id.parse::<RecordId>().ok();
            let other = other.filter(|it| !erased.contains(it) && it.kind() != RecordKind::Recall);
            found.extend(other.map(|record| ErasureResidue::Record { record }).zip(holding.marking));
        }
        found.truncate(REFERENCES_MAX);
        Ok(found)
    }

    /// A record's own id and, if its entry is off the list, those of its case: once both are erased, no search for a
    /// name finds what mentions them.
    pub(crate) async fn ids_that_lose_their_name(
        &self,
        person: &SpiffeId,
        id: RecordId,
    ) -> Result<BTreeSet<String>, AppError> {
        let is_tabled = self.consensus.read(|list| list.ballot_of(id).is_some());
        let case = match self.record_editor.amended(id).await? {
            Some(entry) if !is_tabled => CaseId::Entry(entry),
            Some(_) | None => CaseId::Proposal(id),
        };
        let is_former = self
            .consensus
            .read(|list| Case::of(list, &case).entry.is_some_and(|entry| Delisting::of(list, &entry.id).is_some()));
        if is_former {
            self.record_reader.known_ids_of_cases(person, &[case]).await
        } else {
            Ok([id.to_string()].into())
        }
    }

    /// Asks that an own record be erased.
    ///
    /// # Errors
    /// There is none, the reason is missing or names its subject, or it has an obstacle.
    #[boxed]
    pub async fn request_erasure(
        &self,
        author: &SpiffeId,
        record: RecordId,
        reason: String,
        mut overruled: BTreeSet<MemberId>,
    ) -> Result<ApprovalRequest, AppError> {
        let row = self.record_visibility.own_row(author, record).await?;
        ensure_fit_reason(&reason, &row)?;
        let parties = self.parties_of(record).await?;
        overruled.retain(|party| parties.iter().any(|it| it.party == *party && it.answer.is_none()));
        let mut summary = format!("erase {record} for good");
        if !overruled.is_empty() {
            let parties = Vec::from_iter(overruled.iter().map(MemberId::as_str));
            summary = format!("{summary}, without an answer to its recall from {}", parties.join(", "));
        }
        let erasure = Erasure { record, version: row.version, reason, overruled };
        self.plan_erasure(PlanContext::Request(author), &erasure).await?;
        Ok(ApprovalRequest::new(author, RecallAction::Erase(erasure), summary, Some(row.version)))
    }

    /// A person is told only of the uses that they may know, and the decision is made with all.
    pub(super) async fn plan_erasure(&self, context: PlanContext<'_>, erasure: &Erasure) -> PlanResult<()> {
        let row = self.store.records().get(erasure.record).await.map_err(InternalError::Store)?;
        // It is erased already.
        let Some(row) = row else { return Ok(()) };
        if row.version != erasure.version {
            return Err(ActionObstacle::of_other_version(row.id));
        }
        let obstacles = |whom| self.obstacles_of_one(&row, erasure, whom);
        match context {
            PlanContext::Request(author) => Ok(ensure_none(&obstacles(UsesFor::Requester(author)).await?)?),
            PlanContext::Page { .. } if !context.is_open() => Ok(()),
            PlanContext::Page { approval, reader } => {
                let found = obstacles(UsesFor::Approver(reader)).await?;
                let Err(error) = ensure_none(&found) else { return Ok(()) };
                // What its requester cannot see may have been there before.
                let known = obstacles(UsesFor::Approver(&approval.author)).await?;
                let is_new = found.iter().any(|it| known.contains(it));
                Err(if is_new { ActionObstacle::of_changed(row.id, error) } else { error.into() })
            }
            PlanContext::Decision(_) if obstacles(UsesFor::Node).await?.is_empty() => Ok(()),
            // INVARIANT: this error is stored for all readers of the approval, so it names nothing.
            PlanContext::Decision(_) => {
                let problem = "the record is in use, and was not erased: request its erasure again to see why. If \
                               nothing is named, ask a colleague with a higher clearance";
                Err(AppError::Precondition { reason: Reason::NotErasable, problem: problem.to_owned() }.into())
            }
        }
    }

    pub(super) async fn erase(&self, erasure: &Erasure) -> Result<Outcome, AppError> {
        let (record, eraser) = (erasure.record, self.store.eraser());
        let mut remains = self.remains(None, record).await?;
        eraser.erase(self.with_ballots(record), erasure.version, comity_system::now()).await?;
        // The node goes on trying, and warns its administrator.
        remains.extend((!eraser.empty_log().await.unwrap_or(false)).then_some(ErasureResidue::WriteAheadLog));
        Ok(Outcome::Erased { record, remains })
    }

    pub(super) async fn erase_reasons(&self, review: &str) -> Result<Outcome, AppError> {
        let eraser = self.store.eraser();
        eraser.erase_reasons(review).await.map_err(InternalError::Store)?;
        let mut remains = self.remains_in_storage();
        remains.extend((!eraser.empty_log().await.unwrap_or(false)).then_some(ErasureResidue::WriteAheadLog));
        Ok(Outcome::ReasonsErased { review: review.to_owned(), remains })
    }

    /// What every erasure leaves for a time.
    fn remains_in_storage(&self) -> Vec<ErasureResidue> {
        let backups = (self.backup_days > 0).then_some(ErasureResidue::Backups { days: self.backup_days });
        let rows = self.store.eraser().keeps_deleted_rows().then_some(ErasureResidue::DatabaseServer);
        backups.into_iter().chain(rows).collect()
    }

    async fn obstacles_of_one(
        &self,
        row: &StoredRecord,
        erasure: &Erasure,
        whom: UsesFor<'_>,
    ) -> Result<Vec<ErasureObstacle>, AppError> {
        self.obstacles(row, &erasure.overruled, &self.possible_uses(whom, &[row.id]).await?).await
    }

    pub(super) async fn obstacles(
        &self,
        row: &StoredRecord,
        overruled: &BTreeSet<MemberId>,
        possible: &PossibleUses<'_>,
    ) -> Result<Vec<ErasureObstacle>, AppError> {
        let mut obstacles = self.uses(row, possible).await?;
        let receivers = self.store.outbox().ever_received(row.id).await.map_err(InternalError::Store)?;
        let is_in_dossier = possible.addressees.get(&row.id).is_some_and(|it| !it.named.is_empty());
        if row.recalled.is_none() && (!receivers.is_empty() || is_in_dossier) {
            obstacles.push(ErasureObstacle::NotRecalled);
        }
        let silent = self.parties_of(row.id).await?.into_iter().filter(|it| it.answer.is_none()).map(|it| it.party);
        obstacles
            .extend(silent.filter(|it| !overruled.contains(it)).map(|party| ErasureObstacle::Unanswered { party }));
        Ok(obstacles)
    }

    /// What an erasure leaves, as a reader may know it. Without a reader, it names every dossier.
    pub(crate) async fn remains(
        &self,
        reader: Option<&SpiffeId>,
        id: RecordId,
    ) -> Result<Vec<ErasureResidue>, AppError> {
        let (mut remains, mut days) = (Vec::new(), 0);
        let parties = self.parties_of(id).await?;
        let mut unasked = self.may_hold_since_loss(id).await?;
        if parties.is_empty() && self.is_erased(id).await? {
            // A backup from before the recall has none of the answers.
            unasked.extend(self.store.outbox().ever_received(id).await.map_err(InternalError::Store)?);
        }
        unasked.retain(|party| parties.iter().all(|asked| asked.party != *party));
        remains.extend(unasked.into_iter().map(|party| ErasureResidue::Unanswered { party }));
        for PartyAnswer { party, answer, envelope, .. } in parties {
            match answer {
                Some(Answer::Destroyed) => {
                    days = days.max(envelope.as_deref().and_then(answer_statement).map_or(0, |it| it.backup_days));
                }
                Some(Answer::Retained) => remains.push(ErasureResidue::Retained { party }),
                Some(Answer::CannotComply) => remains.push(ErasureResidue::CannotComply { party }),
                None => remains.push(ErasureResidue::Unanswered { party }),
            }
        }
        let authorities = self.dossiers.addressees_of(reader, id).await?.named;
        remains.extend(authorities.into_iter().map(|to| ErasureResidue::Dossier { to }));
        remains.extend((days > 0).then_some(ErasureResidue::PartnersBackups { days }));
        remains.extend(self.entries_with_text(id).into_iter().map(|entry| ErasureResidue::Entry { entry }));
        remains.extend((!self.with_ballots(id).ballots.is_empty()).then_some(ErasureResidue::Ballots));
        remains.extend(self.remains_in_storage());
        if id.kind() == RecordKind::Proposal
            && self.store.eraser().may_dismiss(id).await.map_err(InternalError::Store)?
        {
            remains.push(ErasureResidue::Dismissal);
        }
        remains.extend([ErasureResidue::Traces, ErasureResidue::OtherSources]);
        Ok(remains)
    }

    /// The parties that may have got a record in the time that this node's store has lost, and have not reported yet.
    async fn may_hold_since_loss(&self, record: RecordId) -> Result<BTreeSet<MemberId>, AppError> {
        let mut parties = BTreeSet::new();
        let Some(loss) = restored::last(&self.store).await? else { return Ok(parties) };
        if self.record_visibility.marking_history(record).await?.iter().all(|version| loss.at < version.since) {
            return Ok(parties);
        }
        for party in self.members.recall_sources() {
            let resume_point = self.store.outbox().resume_point(party).await.map_err(InternalError::Store)?;
            if restored::lacks_report(Some(loss), resume_point.as_ref()) {
                parties.insert(party);
            }
        }
        Ok(parties)
    }

    /// The parties of a record's recall.
    pub(super) async fn parties_of(&self, record: RecordId) -> Result<Vec<PartyAnswer>, AppError> {
        let recall = self.store.recalls().get(record).await.map_err(InternalError::Store)?;
        Ok(recall.filter(|it| it.record == record).map(|it| it.parties).unwrap_or_default())
    }

    pub(super) async fn is_erased(&self, record: RecordId) -> Result<bool, AppError> {
        Ok(self.store.eraser().is_erased(record).await.map_err(InternalError::Store)?)
    }
}

pub(crate) fn ensure_has_reason(reason: &str) -> Result<(), AppError> {
    if reason.trim().is_empty() || reason.chars().count() > REASON_MAX_CHARS {
        return Err(Violations::one("reason", FieldProblem::empty_or_too_long(reason, REASON_MAX_CHARS)).into());
    }
    Ok(())
}

/// Checks the reason of an erasure, which is kept after the record is gone.
pub(super) fn ensure_fit_reason(reason: &str, row: &StoredRecord) -> Result<(), AppError> {
    ensure_has_reason(reason)?;
    match &row.document {
        Document::Proposal(proposal) => ensure_not_named(reason, &proposal.subject),
        _ => Ok(()),
    }
}

/// Refuses a reason that names the subject, because the reason is kept after the erasure.
pub(crate) fn ensure_not_named(reason: &str, subject: &Subject) -> Result<(), AppError> {
    if Mention::is_named(subject, reason) {
        return Err(Violations::one("reason", FieldProblem::NameIsKept).into());
    }
    Ok(())
}

fn ensure_none(obstacles: &[ErasureObstacle]) -> Result<(), AppError> {
    if obstacles.is_empty() {
        return Ok(());
    }
    let all = Vec::from_iter(obstacles.iter().map(ToString::to_string)).join("; ");
    Err(AppError::Precondition { reason: Reason::NotErasable, problem: format!("it cannot be erased yet: {all}") })
}
