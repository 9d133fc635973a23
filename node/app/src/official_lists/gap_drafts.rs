//! Drafts what closes gaps: proposals, amendments, and this member's measures.

use std::collections::BTreeSet;

use comity_core::Violations;
use comity_core::official::gaps::{Gap, GapKind, GivenParts, Remedy};
use comity_core::records::marking::Marking;

use crate::action::Author;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::official_lists::OfficialLists;
use crate::official_lists::corrections::{is_of_detail, routine_of};
use crate::official_lists::drafted::{DraftedItem, GapDrafts};
use crate::official_lists::gaps::GapFilter;

/// The most proposals of one call whose measures get an approval each.
const PROPOSALS_SINGLY_MAX: usize = 500;
const PROPOSALS_MAX: usize = 1_000;

/// How gaps are drafted.
#[derive(Debug, Clone)]
pub enum GapDraftOptions {
    /// Proposals get this marking, and each measure its own approval.
    Singly(Marking),
    /// All measures get one approval.
    Together {
        /// The marking of the drafted proposals. Without it, only measures are drafted.
        marking: Option<Marking>,
        /// What the person has given for the measures.
        given: GivenParts,
    },
    /// Only this member's measures that differ from its list and from these parts are drafted again.
    Replace(GivenParts),
}

impl OfficialLists {
    /// Makes drafts that close gaps. Gaps that already have an open draft are skipped. So are delisted subjects,
    /// remarks, reasons, removed details and ended measures, unless the filter names the ids of their gaps.
    ///
    /// # Errors
    /// A given part is invalid, the marking is above this node's accreditation or the author's clearance, or the lists cannot be read.
    /// Drafts made before the error stay.
    #[boxed]
    pub async fn draft_gaps(
        &self,
        author: &Author,
        filter: &GapFilter,
        drafting: &GapDraftOptions,
    ) -> Result<GapDrafts, AppError> {
        let (marking, given, proposals_max) = match drafting {
            GapDraftOptions::Singly(marking) => (Some(marking), None, PROPOSALS_SINGLY_MAX),
            GapDraftOptions::Replace(given) => (None, Some(given), 0),
            GapDraftOptions::Together { marking, given } => (marking.as_ref(), Some(given), PROPOSALS_MAX),
        };
        let mut violations = Violations::default();
        given.iter().for_each(|given| given.check("together", &mut violations));
        violations.into_result()?;
        // One call at a time, so that each sees the drafts of the one before.
        let _guard = self.drafting.lock().await;
        // In this order, a measure that is attached meanwhile is either still waiting or no longer missing.
        let open = self.open_drafts(author).await?;
        if let GapDraftOptions::Replace(given) = drafting {
            return self.replace_measures(author, (&self.find_gaps(author).await?, &open), filter, given).await;
        }
        let surveyed = self.find_gaps_for(author, filter).await?;
        self.check_filter(filter, &surveyed)?;
        let (mut done, mut texts, mut measures) = (GapDrafts::default(), Vec::new(), Vec::new());
        let wanted = surveyed.wanted(&surveyed.report.gaps, filter);
        for gap in wanted.iter().copied() {
            match gap.kind {
                _ if open.of(gap).is_some() => done.drafted_before += 1,
                // INVARIANT: routine undoes no decision.
                _ if gap.remedy == Some(Remedy::Reconsider) && !filter.ids.contains(&gap.id) => {}
                GapKind::MissingEntry => texts.push(gap.clone()),
                _ if is_of_detail(gap) => texts.push(gap.clone()),
                GapKind::NewAtSource | GapKind::ChangedAtSource if !open.amends_entry_of(gap) => {
                    let is_named = filter.ids.contains(&gap.id) && !gap.revision.is_empty();
                    texts.extend(if is_named { Some(gap.clone()) } else { routine_of(gap) });
                }
                // It gets a new entry, and the former one stays as it is.
                GapKind::DelistedBefore if filter.ids.contains(&gap.id) => {
                    texts.push(Gap { entry: None, ..gap.clone() })
                }
                GapKind::MissingMeasure if gap.members.contains(&self.members.member()) => measures.push(gap),
                GapKind::MissingMeasure
                | GapKind::MissingDetail
                | GapKind::DelistedAtSource
                | GapKind::NoContribution
                | GapKind::ReviewDue
                | GapKind::MixedEntry
                | GapKind::IgnoredMatch
                | GapKind::DuplicateEntry
                | GapKind::WithdrawnDetail
                | GapKind::NewAtSource
                | GapKind::MovedProgramme
                | GapKind::NoMeasureLeft
                | GapKind::DifferingMeasure
                | GapKind::ChangedAtSource
                | GapKind::DelistedBefore => {}
            }
        }
        if let Some(marking) = marking.filter(|_| !texts.is_empty()) {
            self.draft_proposals(author, &surveyed, &texts, marking, proposals_max, &mut done).await?;
        }
        self.draft_measures(author, &surveyed, &measures, &filter.programmes, given, &mut done).await?;
        // New entries, then measures, then amendments, as in the report.
        done.drafts.sort_by_key(|draft| (draft.entry.is_some(), matches!(draft.what, DraftedItem::Proposal(_))));
        // A correction also closes gaps that were not asked for.
        let closed: BTreeSet<_> = done.drafts.iter().flat_map(|draft| &draft.gaps).collect();
        let drafted = wanted.iter().filter(|gap| closed.contains(&gap.id)).count();
        done.left = wanted.len().saturating_sub(drafted + done.drafted_before);
        Ok(done)
    }
}
