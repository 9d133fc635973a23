//! Takes records back from one party. Others keep theirs, and the records can be shared again.

use std::collections::BTreeSet;

use comity_core::approvals::action::{RecallAction, TakeBack};
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::outcome::Outcome;
use comity_core::messages::reason::Reason;
use comity_core::{FieldProblem, MemberId, RecordId, SpiffeId, Violations, counted};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::recalls::Recalls;
use crate::restored;

/// Which records are to be taken back.
#[derive(Debug, Clone)]
pub enum TakeBackSelection {
    /// All that the party has or may get, as far as the requester is cleared for them.
    All,
    /// These, each of which the party must have or be able to get.
    Records(BTreeSet<RecordId>),
}

impl Recalls {
    /// Asks that the shares and grants of records be ended for one party, which may be suspended or expelled.
    ///
    /// # Errors
    /// The party is not in the roster, a chosen record is missing or is not with the party, or there is none at all.
    #[boxed]
    pub async fn request_taking_back(
        &self,
        author: &SpiffeId,
        party: MemberId,
        chosen: TakeBackSelection,
    ) -> Result<ApprovalRequest, AppError> {
        self.members.ensure_in_roster(party, "party")?;
        let take_back = match chosen {
            TakeBackSelection::All => TakeBack { party, records: self.all_with(author, party).await?, is_all: true },
            TakeBackSelection::Records(records) => {
                self.ensure_all_with(author, party, &records).await?;
                TakeBack { party, records, is_all: false }
            }
        };
        // INVARIANT: the summary of "all" has no count, and always names its limit. So it says nothing of hidden records.
        let what = match take_back.records.first() {
            _ if take_back.is_all => "all records that both the requester and the approver are cleared for".to_owned(),
            Some(only) if take_back.records.len() == 1 => only.to_string(),
            _ => counted(take_back.records.len(), "record"),
        };
        Ok(ApprovalRequest::new(
            author,
            RecallAction::TakeBack(take_back),
            format!("take back from {party}: {what}"),
            None,
        ))
    }

    /// Whether "all" leaves something with the party.
    pub(crate) async fn caution_of_take_back(
        &self,
        person: &SpiffeId,
        take_back: &TakeBack,
    ) -> Result<Option<CautionCode>, AppError> {
        let party = take_back.party;
        let leaves_some = take_back.is_all && self.record_reader.may_hold_more(person, party).await?;
        Ok(leaves_some.then_some(CautionCode::LostRecordsStay { party }))
    }

    async fn all_with(&self, author: &SpiffeId, party: MemberId) -> Result<BTreeSet<RecordId>, AppError> {
        let mut all = BTreeSet::new();
        let mut after = None;
        loop {
            let step = self.store.outbox().concerned(party, after, TakeBack::CHOSEN_MAX).await;
            let step = step.map_err(InternalError::Store)?;
            let Some(last) = step.last() else { break };
            after = Some(*last);
            all.extend(self.those_with(author, party, &step).await?);
            if all.len() > TakeBack::ALL_MAX {
                let problem = FieldProblem::TooMany { max: TakeBack::ALL_MAX };
                let advice =
                    format!("{party} has more than {} records: take some back by their ids first", TakeBack::ALL_MAX);
                return Err(Violations::one("all", problem.explained(advice)).into());
            }
        }
        if all.is_empty() {
            let problem = match self.may_hold_any(party).await? {
                true => {
                    format!("since a loss of this node's database, nobody knows what {party} holds: name the records")
                }
                false if self.record_reader.may_hold_more(author, party).await? => {
                    format!(
                        "nothing can be taken back, but {party} may hold records that this node has lost: recall those"
                    )
                }
                false => format!("of the records that you are cleared for, {party} holds none and can get none"),
            };
            return Err(AppError::Precondition { reason: Reason::NothingToRecall, problem });
        }
        Ok(all)
    }

    async fn ensure_all_with(
        &self,
        author: &SpiffeId,
        party: MemberId,
        records: &BTreeSet<RecordId>,
    ) -> Result<(), AppError> {
        if !(1..=TakeBack::CHOSEN_MAX).contains(&records.len()) {
            let problem = FieldProblem::none_or_too_many(records.len(), TakeBack::CHOSEN_MAX);
            return Err(Violations::one("records", problem).into());
        }
        let with_party = self.those_with(author, party, &Vec::from_iter(records.iter().copied())).await?;
        let may_hold_any = self.may_hold_any(party).await?;
        for other in records.difference(&with_party) {
            // A hidden record gives the same error as a missing one.
            self.record_visibility.own_row(author, *other).await?;
            if !may_hold_any {
                let problem = format!("{party} cannot read {other}, and it is not shared with {party}: leave it out");
                return Err(AppError::Precondition { reason: Reason::NothingToRecall, problem });
            }
        }
        Ok(())
    }

    /// Whether this node's store has lost what it sent, and the party is not asked what it holds: it is not active.
    pub(super) async fn may_hold_any(&self, party: MemberId) -> Result<bool, AppError> {
        let resume_point = self.store.outbox().resume_point(party).await.map_err(InternalError::Store)?;
        let loss = restored::last(&self.store).await?;
        Ok(!self.members.exchanges_with(party) && restored::lacks_report(loss, resume_point.as_ref()))
    }

    /// Those of the records that are shared with a party, were before a restore, or that it can still read, as far as a person may know.
    async fn those_with(
        &self,
        person: &SpiffeId,
        party: MemberId,
        records: &[RecordId],
    ) -> Result<BTreeSet<RecordId>, AppError> {
        let candidates = self.store.outbox().candidates(party, records).await.map_err(InternalError::Store)?;
        let shared = candidates.iter().filter(|it| it.share.is_some() || it.reported_as_present().is_some());
        let shared = shared.filter(|it| !it.taken_back);
        let mut found: BTreeSet<RecordId> =
            shared.filter(|it| self.policies.may_discover(person, it)).map(|it| it.record).collect();
        let held = self.record_reader.held_copies(person, Some(party), records).await?;
        found.extend(held.iter().filter(|it| it.holder.can_read()).map(|it| it.record));
        Ok(found)
    }

    pub(super) async fn take_back(&self, take_back: &TakeBack) -> Result<Outcome, AppError> {
        let TakeBack { party, records, is_all } = take_back.clone();
        let may_hold_any = self.may_hold_any(party).await?;
        self.store.records().take_back(party, records, may_hold_any).await.map_err(InternalError::Store)?;
        Ok(Outcome::TakenBack { party, is_all })
    }
}
