//! Why a review keeps an entry: a sealed note beside the review's approval, which never leaves this node.
//!
//! INVARIANT: for a person who is not cleared for their marking, reasons are like those that were never given.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, RecallAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{Case, CaseId, EntryId};
use comity_core::records::document::LinkTarget;
use comity_core::records::marking::Compartment;
use comity_core::values::canonical::Hex32;
use comity_core::values::code::Code as _;
use comity_core::{FieldProblem, Marking, RecordKind, SpiffeId, Tier, Timestamp, Violations};
use comity_store::approvals::Approval;
use comity_store::notes::{NoteKind, StoredNote};
use serde::{Deserialize, Serialize};

use crate::action::ApprovalRequest;
use crate::approvals::Approvals;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::recalls::erasure::{ensure_has_reason, ensure_not_named};
use crate::records::Position;
use crate::records::notes::stored::Note;
use crate::records::view::RecordView;
use crate::review_note::{ExaminedMaterial, ReviewReasons};

const TEXT_MAX_CHARS: usize = 20_000;

/// The reasons as their author gives them.
#[derive(Debug, Clone)]
pub struct NewReviewReasons {
    pub text: String,
    pub tier: Tier,
    pub compartments: BTreeSet<Compartment>,
}

/// Leads from an entry, which is its key, to a review with reasons.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ReviewOfEntry {
    approval: String,
}

impl Note for ReviewReasons {
    const KIND: NoteKind = NoteKind::ReviewReasons;
}

impl Note for ReviewOfEntry {
    const KIND: NoteKind = NoteKind::ReviewOfEntry;
}

/// Reasons as one person may read them.
#[derive(Debug, Clone)]
pub struct ReviewReasonsView {
    pub approval: String,
    pub author: SpiffeId,
    pub written: Timestamp,
    pub reasons: ReviewReasons,
    /// The entries that have another text by now.
    pub replaced: BTreeSet<EntryId>,
}

impl ReviewReasons {
    /// The notes that are stored together with the approval.
    pub(super) fn to_notes(&self, approval: &str, author: &SpiffeId) -> Vec<StoredNote> {
        let index = ReviewOfEntry { approval: approval.to_owned() };
        let of_entries = self.entries.keys().map(|entry| index.to_stored(entry.to_string(), author));
        of_entries.chain([self.to_stored(approval.to_owned(), author)]).collect()
    }
}

impl Approvals {
    /// Adds reasons to the request for one review, or for a batch of them.
    ///
    /// # Errors
    /// The text is empty or too long, or the tier is below that of the evidence or above the author's clearance.
    #[boxed]
    pub async fn with_reasons(
        &self,
        asked: ApprovalRequest,
        given: Option<NewReviewReasons>,
    ) -> Result<ApprovalRequest, AppError> {
        let Some(NewReviewReasons { text, tier, compartments }) = given else { return Ok(asked) };
        let mut violations = Violations::default();
        if text.trim().is_empty() || text.chars().count() > TEXT_MAX_CHARS {
            violations.push("reasons.text", FieldProblem::empty_or_too_long(&text, TEXT_MAX_CHARS));
        }
        let reviewed: Vec<EntryId> = asked.action.commands().iter().filter_map(|it| it.about().entry).collect();
        let (entries, of_evidence) = self.examined(&asked.author, reviewed).await?;
        if tier < of_evidence.tier {
            let tier = of_evidence.tier;
            let problem =
                format!("evidence in this case is {tier}: the reasons need at least that classification level");
            violations.push("marking.tier", FieldProblem::TierTooLow { tier }.explained(problem));
        }
        let chosen = Marking { compartments, ..Marking::originator_only(tier) };
        let marking = Marking { national: None, ..chosen.combine(&of_evidence) };
        marking.check("marking", &mut violations);
        self.records.editor.check_marking(&asked.author, &marking, &mut violations);
        violations.into_result()?;
        Ok(ApprovalRequest { reasons: Some(Box::new(ReviewReasons { marking, text, entries })), ..asked })
    }

    /// The text and the evidence of each entry, and a marking that covers all that evidence.
    async fn examined(
        &self,
        author: &SpiffeId,
        entries: Vec<EntryId>,
    ) -> Result<(BTreeMap<EntryId, ExaminedMaterial>, Marking), AppError> {
        let mut evidence = Vec::new();
        for place in [Position::OWN, Position::RECEIVED] {
            let is_in_use = |record: &RecordView| !record.is_taken_back();
            evidence.extend(self.records.reader.all_of(author, RecordKind::Evidence, &is_in_use, place).await?);
        }
        let mut by_link = BTreeMap::<LinkTarget, Vec<&RecordView>>::new();
        for record in &evidence {
            record.links().into_iter().for_each(|link| by_link.entry(link).or_default().push(record));
        }
        let mut examined = BTreeMap::new();
        let mut marking = Marking::originator_only(Tier::Public);
        for entry in entries {
            let related = self.records.reader.related(author, &LinkTarget::Entry(entry.clone()), None).await?;
            let mut ids = BTreeSet::new();
            let linking = related.targets.iter().filter_map(|target| by_link.get(target)).flatten();
            for record in linking.filter(|record| related.has(record)) {
                ids.insert(record.id());
                // A partner's national wording can count as a higher tier here.
                let tier = self.policies.tier_here(record.id().originator(), record.marking());
                marking = marking.combine(&Marking { tier, ..record.marking().clone() });
            }
            let text = self.present_text(&entry).ok_or(AppError::NotFound("entry"))?;
            examined.insert(entry, ExaminedMaterial { text, evidence: ids });
        }
        Ok((examined, marking))
    }

    fn present_text(&self, entry: &EntryId) -> Option<Hex32> {
        self.agreed_list.consensus().read(|list| Some(list.entry(entry)?.public_part))
    }

    /// The reasons beside an approval, if it has any and the person may read them.
    pub(super) async fn readable_reasons(
        &self,
        person: &SpiffeId,
        approval: &Approval,
    ) -> Result<Option<ReviewReasons>, AppError> {
        let stored = self.records.notes.notes::<ReviewReasons>(&approval.id, 1).await?.pop();
        let own = self.members.member();
        let Some(mut reasons) =
            stored.filter(|it| self.policies.is_cleared(person, own, &it.marking, approval.created))
        else {
            return Ok(None);
        };
        // Evidence may have got a higher marking since.
        for examined in reasons.entries.values_mut() {
            let links: Vec<LinkTarget> = examined.evidence.iter().copied().map(LinkTarget::Record).collect();
            let hidden = self.records.visibility.hidden_among(person, &links).await?;
            examined.evidence.retain(|id| !hidden.contains(&LinkTarget::Record(*id)));
        }
        Ok(Some(reasons))
    }

    /// The reasons of the review that an approval requests. `None` if it has none, or if there is no such approval.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn reasons_of_review(&self, person: &SpiffeId, id: &str) -> Result<Option<ReviewReasonsView>, AppError> {
        let Some(approval) = self.store.approvals().get(id).await.map_err(InternalError::Store)? else {
            return Ok(None);
        };
        let reasons = self.readable_reasons(person, &approval).await?;
        Ok(reasons.map(|reasons| self.reasons_view(approval, reasons)))
    }

    /// The reasons of the reviews that were recorded for an entry's case, the oldest first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn reasons_of_entry(
        &self,
        person: &SpiffeId,
        entry: &EntryId,
    ) -> Result<Vec<ReviewReasonsView>, AppError> {
        let of_case = self.agreed_list.consensus().read(|list| Case::of(list, &CaseId::Entry(entry.clone())).entries);
        let mut ids = BTreeSet::new();
        for entry in &of_case {
            let reviews = self.records.notes.notes::<ReviewOfEntry>(&entry.to_string(), usize::MAX).await?;
            ids.extend(reviews.into_iter().map(|review| review.approval));
        }
        let mut views = Vec::new();
        for id in ids {
            let Some(approval) = self.store.approvals().get(&id).await.map_err(InternalError::Store)? else { continue };
            let Some(mut reasons) = self.readable_reasons(person, &approval).await? else { continue };
            let recorded = self.recorded_reviews(&approval).await?;
            reasons.entries.retain(|entry, _| of_case.contains(entry) && recorded.contains(entry));
            views.extend((!reasons.entries.is_empty()).then(|| self.reasons_view(approval, reasons)));
        }
        views.sort_by_key(|view| view.written);
        Ok(views)
    }

    /// The entries whose review an approval has recorded. An approver can strike some from a batch.
    async fn recorded_reviews(&self, approval: &Approval) -> Result<BTreeSet<EntryId>, AppError> {
        let of_items = self.store.approvals().item_outcomes(&approval.id).await.map_err(InternalError::Store)?;
        let codes = approval.outcome.iter().chain(of_items.values()).filter_map(|outcome| outcome.code.as_ref());
        let reviewed = codes.filter_map(|code| match Outcome::from_raw(code)? {
            Outcome::Reviewed { entry } => Some(entry),
            _ => None,
        });
        Ok(reviewed.collect())
    }

    fn reasons_view(&self, approval: Approval, reasons: ReviewReasons) -> ReviewReasonsView {
        let replaced = reasons.entries.iter().filter(|(entry, then)| self.present_text(entry) != Some(then.text));
        let replaced = replaced.map(|(entry, _)| entry.clone()).collect();
        ReviewReasonsView {
            approval: approval.id,
            author: approval.author,
            written: approval.created,
            reasons,
            replaced,
        }
    }

    /// Asks that the reasons of a review be erased. The review itself stays.
    ///
    /// # Errors
    /// The approval has no reasons that the author may read, or the reason for the erasure is missing or names a
    /// subject.
    #[boxed]
    pub async fn request_erasure_of_reasons(
        &self,
        author: &SpiffeId,
        review: &str,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        let found = self.reasons_of_review(author, review).await?.ok_or(AppError::NotFound("review with reasons"))?;
        ensure_has_reason(&reason)?;
        for entry in found.reasons.entries.keys() {
            if let Some(text) = self.agreed_list.entry(entry).await?.whole_text {
                ensure_not_named(&reason, &text.subject)?;
            }
        }
        let summary = format!("erase the reasons of the review {review} for good");
        let action = RecallAction::EraseReasons { review: found.approval, marking: found.reasons.marking, reason };
        Ok(ApprovalRequest::new(author, Action::Recall(action), summary, None))
    }
}

#[cfg(test)]
#[path = "review_reasons_tests.rs"]
mod tests;
