//! Drafts that close gaps: proposals, amendments, and this member's measures.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::gaps::{Gap, GapId, GapKind, amend, draft};
use comity_core::list::{BallotState, EntryId, MeasureId};
use comity_core::marking::Marking;
use comity_core::proposal::Proposal;
use comity_core::{RecordId, RecordKind, SpiffeId, canonical, sha256};
use comity_store::approvals::ApprovalState;
use comity_store::records::RecordState;
use serde::{Deserialize, Serialize};

use crate::approvals::view::ApprovalView;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::official_lists::gaps::{GapFilter, SurveyResult};
use crate::official_lists::judgements::{judgement, parse_judgement};
use crate::official_lists::{OfficialLists, listed_measure};

const KIND: &str = "draft";
/// The most drafts of one call.
const DRAFTS_MAX: usize = 500;

/// Something that was drafted.
#[derive(Debug, Clone)]
pub struct GapDraft {
    /// The gaps that it closes.
    pub gaps: Vec<GapId>,
    /// The subject's name.
    pub subject: String,
    /// The entry that it is about.
    pub entry: Option<EntryId>,
    pub what: Drafted,
}

/// A proposal to be completed, or a measure that waits for another person.
#[derive(Debug, Clone)]
pub enum Drafted {
    Proposal(RecordId),
    Measure(Box<ApprovalView>),
}

/// The result of drafting.
#[derive(Debug, Clone, Default)]
pub struct GapDrafts {
    /// The new drafts.
    pub drafts: Vec<GapDraft>,
    /// Gaps that this call made no draft for.
    pub left: usize,
    /// Gaps for which something was drafted before that is not decided yet.
    pub drafted_before: usize,
}

/// The stored form of a draft for a gap.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredDraft {
    /// The proposal's or the approval's id.
    draft: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    amends: Option<EntryId>,
}

/// The drafts that are not decided yet.
#[derive(Debug, Default)]
pub(crate) struct OpenDrafts {
    by_gap: BTreeMap<String, String>,
    /// One amendment of an entry at a time.
    amendments: BTreeMap<EntryId, String>,
}

impl OpenDrafts {
    /// The open draft that would close a gap.
    pub(crate) fn of(&self, gap: &Gap) -> Option<&str> {
        let amendment = || self.amendments.get(gap.entry.as_ref().filter(|_| gap.kind == GapKind::MissingDetail)?);
        // A gap's id changes when its subject is merged with others or leaves a list, so try its other ids, too.
        let of_others = || gap.known_as.iter().find_map(|id| self.by_gap.get(&id.to_string()));
        self.by_gap.get(&gap.id.to_string()).or_else(amendment).or_else(of_others).map(String::as_str)
    }
}

impl OfficialLists {
    /// The open drafts. Those that the person may not know of are left out entirely.
    pub(crate) async fn open_drafts(&self, person: &SpiffeId) -> Result<OpenDrafts, AppError> {
        let mut open = OpenDrafts::default();
        let mut known: BTreeMap<String, bool> = BTreeMap::new();
        for judgement in self.store.judgements().in_force(KIND).await.map_err(InternalError::Store)? {
            let StoredDraft { draft, amends } = parse_judgement(&judgement)?;
            let is_open = match known.get(&draft) {
                Some(is_open) => *is_open,
                None => self.is_undecided(&draft).await? && self.may_know_draft(person, &draft).await?,
            };
            known.insert(draft.clone(), is_open);
            if is_open {
                open.amendments.extend(amends.map(|entry| (entry, draft.clone())));
                open.by_gap.insert(judgement.matter, draft);
            }
        }
        Ok(open)
    }

    async fn may_know_draft(&self, person: &SpiffeId, draft: &str) -> Result<bool, AppError> {
        match draft.parse() {
            Ok(record) => self.records.may_know(person, record).await,
            // Measures wait for approval, and are about entries, which all may see.
            Err(_) => Ok(true),
        }
    }

    /// Whether a proposal can still be adopted, or an approval carried out.
    async fn is_undecided(&self, draft: &str) -> Result<bool, AppError> {
        let Ok(id) = draft.parse::<RecordId>() else {
            let approval = self.store.approvals().get(draft).await.map_err(InternalError::Store)?;
            return Ok(approval.is_some_and(|approval| match approval.state {
                ApprovalState::Pending => approval.expires > fresh::now(),
                ApprovalState::Running => true,
                ApprovalState::Done | ApprovalState::Refused | ApprovalState::Failed => false,
            }));
        };
        let Some(row) = self.store.records().get(id).await.map_err(InternalError::Store)? else { return Ok(false) };
        let ballot = || self.consensus.read(|list| list.ballot_of(id).map(|ballot| ballot.state.clone()));
        Ok(match row.state {
            _ if row.recalled.is_some() => false,
            RecordState::Withdrawn => false,
            RecordState::Draft | RecordState::Shared | RecordState::Tabled => {
                ballot().is_none_or(|state| state == BallotState::Open)
            }
        })
    }

    /// Makes drafts that close gaps. Gaps that already have an open draft are skipped.
    ///
    /// # Errors
    /// The marking is above this node's accreditation or the author's clearance, or the lists cannot be read. Drafts
    /// made before the error stay.
    #[boxed]
    pub async fn draft_gaps(
        &self,
        author: &SpiffeId,
        filter: &GapFilter,
        marking: &Marking,
    ) -> Result<GapDrafts, AppError> {
        // One call at a time, so that each sees the drafts of the one before.
        let _guard = self.drafting.lock().await;
        let surveyed = self.survey().await?;
        let open = self.open_drafts(author).await?;
        let mut done = GapDrafts::default();
        let mut details: BTreeMap<&EntryId, BTreeSet<GapId>> = BTreeMap::new();
        for gap in surveyed.wanted(&surveyed.report.gaps, filter) {
            if open.of(gap).is_some() {
                done.drafted_before += 1;
            } else if done.drafts.len() + details.len() >= DRAFTS_MAX {
                done.left += 1;
            } else if let (GapKind::MissingDetail, Some(entry)) = (gap.kind, &gap.entry) {
                details.entry(entry).or_default().insert(gap.id);
            } else {
                match self.draft_for(author, &surveyed, gap, marking).await? {
                    Some(draft) => done.drafts.push(draft),
                    None => done.left += 1,
                }
            }
        }
        for (entry, gaps) in details {
            done.drafts.extend(self.draft_amendment(author, &surveyed, entry, gaps, marking).await?);
        }
        Ok(done)
    }

    async fn draft_for(
        &self,
        author: &SpiffeId,
        surveyed: &SurveyResult,
        gap: &Gap,
        marking: &Marking,
    ) -> Result<Option<GapDraft>, AppError> {
        let (gaps, subject, entry) = (vec![gap.id], gap.subject.clone(), gap.entry.clone());
        let what = match (gap.kind, &gap.entry) {
            (GapKind::MissingEntry, _) => {
                let sources = self.sources(&surveyed.subjects, &gap.records).await?;
                let Some(proposal) = draft(&sources, marking.clone()) else { return Ok(None) };
                Drafted::Proposal(self.store_draft(author, &gaps, None, &proposal).await?)
            }
            (GapKind::MissingMeasure, Some(id)) if gap.members.contains(&self.members.member()) => {
                let sources = self.sources(&surveyed.subjects, &gap.records).await?;
                let Some(view) = surveyed.entry(id) else { return Ok(None) };
                let own = view.entry.measures.iter().filter(|attached| attached.member == self.members.member());
                let used: BTreeSet<&MeasureId> = own.map(|attached| &attached.measure.id).collect();
                let Some(measure) = listed_measure::of(&sources, &used) else { return Ok(None) };
                let asked =
                    self.approvals.ask(self.ballots.ask_attach_measure(author, id.clone(), measure).await?).await?;
                self.note_draft(author, &gaps, &StoredDraft { draft: asked.approval.id.clone(), amends: None }).await?;
                Drafted::Measure(Box::new(asked))
            }
            _ => return Ok(None),
        };
        Ok(Some(GapDraft { gaps, subject, entry, what }))
    }

    async fn draft_amendment(
        &self,
        author: &SpiffeId,
        surveyed: &SurveyResult,
        entry: &EntryId,
        gaps: BTreeSet<GapId>,
        marking: &Marking,
    ) -> Result<Option<GapDraft>, AppError> {
        let Some(part) = surveyed.entry(entry).and_then(|view| view.public_part.as_ref()) else { return Ok(None) };
        // Leave out the gaps that were not requested, like the dismissed ones.
        let of_entry = surveyed.report.gaps.iter().filter(|gap| gap.entry.as_ref() == Some(entry));
        let unwanted = of_entry.map(|gap| gap.id).filter(|id| !gaps.contains(id));
        let left_out = surveyed.dismissed.iter().copied().chain(unwanted).collect();
        let sources = self.sources_of(&surveyed.subjects, entry).await?;
        let part = amend(entry, part, &sources, &left_out);
        let subject = part.subject.primary_name().to_owned();
        let proposal = Proposal {
            title: subject.chars().take(Proposal::TITLE_MAX_CHARS).collect(),
            marking: marking.clone(),
            subject: part.subject,
            statement_of_case: part.statement_of_case,
            measures: part.measures,
            incidents: part.incidents,
            involvement: part.involvement,
            assessment: None,
            sources: Vec::new(),
        };
        let gaps: Vec<GapId> = gaps.into_iter().collect();
        let what = Drafted::Proposal(self.store_draft(author, &gaps, Some(entry), &proposal).await?);
        Ok(Some(GapDraft { gaps, subject, entry: Some(entry.clone()), what }))
    }

    async fn store_draft(
        &self,
        author: &SpiffeId,
        gaps: &[GapId],
        amends: Option<&EntryId>,
        proposal: &Proposal,
    ) -> Result<RecordId, AppError> {
        let document = canonical::to_vec(proposal);
        // The request id is deterministic, so a retry after a crash finds the draft instead of making another.
        let last = match gaps.first() {
            Some(gap) => self.store.judgements().history(KIND, &gap.to_string(), None, 1).await,
            None => Ok(Vec::new()),
        };
        let last = last.map_err(InternalError::Store)?.first().map_or(0, |judgement| judgement.position);
        let gap = gaps.first().map(ToString::to_string).unwrap_or_default();
        let digest: String = hex::encode(sha256(&document)).chars().take(16).collect();
        let request_id = format!("{gap}/{last}/{digest}");
        let drafted = self.records.create_record(author, RecordKind::Proposal, &document, Some(request_id)).await?;
        let id = drafted.row.id;
        if let Some(entry) = amends {
            self.records.note_amended(author, id, entry).await?;
        }
        self.note_draft(author, gaps, &StoredDraft { draft: id.to_string(), amends: amends.cloned() }).await?;
        Ok(id)
    }

    async fn note_draft(&self, author: &SpiffeId, gaps: &[GapId], what: &StoredDraft) -> Result<(), AppError> {
        let document = canonical::to_vec(what);
        let new = gaps.iter().map(|gap| judgement(KIND, gap.to_string(), document.clone(), author)).collect();
        Ok(self.store.judgements().add(new, None).await?)
    }
}
