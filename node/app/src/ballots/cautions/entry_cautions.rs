//! What an approver should know of an entry before a command keeps or delists it, alone or in a batch.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::SpiffeId;
use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{BallotId, Choice, EntryId, Ground, ListState, Motion};
use comity_core::official::gaps::GapKind;

use crate::ballots::cautions::BallotCautions;
use crate::ballots::planning::batch_items::entry_of;
use crate::delistings::DelistingState;
use crate::error::AppError;

/// What the comparison with the official lists says of entries.
#[derive(Debug, Clone, Default)]
pub struct GapsOfEntries {
    /// The kinds of the open gaps that a review of each entry should consider.
    pub(crate) for_reviews: BTreeMap<EntryId, BTreeSet<GapKind>>,
    /// The entries whose subjects this member's own list sanctions today.
    pub(crate) on_own_list: BTreeSet<EntryId>,
}

impl GapsOfEntries {
    /// Whether they can say anything of a command. Comparing the lists takes long.
    pub(crate) fn may_concern(list: &ListState, action: &CommandAction) -> bool {
        match action {
            CommandAction::Review { .. }
            | CommandAction::EndMeasure { .. }
            | CommandAction::Motion { motion: Motion::Delist { .. }, .. } => true,
            CommandAction::Vote { ballot, choice: Choice::Yes, .. } => {
                list.ballot(ballot).is_some_and(|ballot| ballot.motion.ground().is_some())
            }
            _ => false,
        }
    }
}

impl BallotCautions {
    /// Adds what speaks against each review or delisting, without the official lists.
    pub(super) async fn add_against_entries(
        &self,
        reader: &SpiffeId,
        actions: &[&CommandAction],
        found: &mut [Vec<CautionCode>],
    ) -> Result<(), AppError> {
        let mut reviews = Vec::new();
        for (action, found) in actions.iter().zip(found) {
            found.extend(self.own_measure_left(action));
            found.extend(self.against_delisting(action));
            if let CommandAction::Review { entry, .. } = action {
                reviews.push((entry, found));
            }
        }
        if reviews.is_empty() {
            return Ok(());
        }
        let requests = self.delistings.delisting_requests(reader).await?.into_iter();
        let requests = requests.filter(|it| !matches!(it.state, DelistingState::Refused(_)));
        let requested = BTreeSet::from_iter(requests.map(|it| it.entry));
        let naming = self.reader.naming_annulled(false).await?;
        for (entry, found) in reviews {
            let is_bare = self
                .consensus
                .read(|list| list.entry(entry).is_some_and(|it| it.has_no_measure_left(list.list_time())));
            found.extend(requested.contains(entry).then_some(CautionCode::DelistingRequested));
            found.extend(is_bare.then_some(CautionCode::NoMeasureLeft));
            found.extend(
                naming.get(entry).map(|it| CautionCode::NamesAnnulled { entries: it.iter().cloned().collect() }),
            );
        }
        Ok(())
    }

    /// What the official lists say against a command. One can take a subject back after the request, or after its
    /// measure has ended.
    pub(crate) async fn against_official_lists(
        &self,
        action: &CommandAction,
        gaps: &GapsOfEntries,
    ) -> Result<Option<CautionCode>, AppError> {
        let is_contradicted = match action {
            CommandAction::Review { entry, .. } => {
                let kinds = gaps.for_reviews.get(entry).map(|kinds| kinds.iter().copied().collect());
                return Ok(kinds.map(|kinds| CautionCode::OpenGaps { entry: entry.clone(), kinds }));
            }
            CommandAction::Motion { motion: Motion::Delist { .. }, .. }
            | CommandAction::Vote { choice: Choice::Yes, .. } => {
                let is_on_list =
                    |list: &ListState| entry_of(list, action).is_some_and(|it| gaps.on_own_list.contains(&it.id));
                self.batches.class_of(action) == Some(BallotClass::Delistings)
                    && self.consensus.read(is_on_list)
                    && self.own_measure_left(action).is_none()
            }
            CommandAction::EndMeasure { entry, measure, command_id, .. } => {
                gaps.on_own_list.contains(entry)
                    && self.planner.replacements(measure).await?.iter().all(|planned| planned.ended_by != *command_id)
            }
            _ => false,
        };
        Ok(is_contradicted.then_some(CautionCode::OnOwnList))
    }

    /// What speaks against the delisting that a command tables or votes for.
    fn against_delisting(&self, action: &CommandAction) -> Vec<CautionCode> {
        if let CommandAction::Vote { ballot, choice: Choice::Yes, .. } = action {
            return Vec::from_iter(self.measures_since(ballot));
        }
        let CommandAction::Motion { motion: Motion::Delist { entry, ground }, .. } = action else { return Vec::new() };
        self.consensus.read(|list| {
            let standing = list.entry(entry).into_iter().flat_map(|it| it.unended());
            let standing = standing.filter(|it| !it.measure.standing(None, list.list_time()).is_over());
            let members = BTreeSet::from_iter(standing.map(|it| it.member).filter(|it| *it != self.members.member()));
            // A measure says nothing against a death or a mistaken identity.
            let is_contested = !members.is_empty() && !matches!(ground, Ground::Death | Ground::MistakenIdentity);
            let others = is_contested.then(|| CautionCode::MeasuresOfOthers { members: Vec::from_iter(members) });
            let mut delistings =
                list.ballots().filter(|it| it.motion.ground().is_some() && it.motion.entry() == Some(entry));
            let kept = delistings.rfind(|it| it.state.outcome().is_some_and(|it| it.is_refusal()));
            others.into_iter().chain(kept.map(|it| CautionCode::KeptBefore { ballot: it.id })).collect()
        })
    }

    /// The other members that have attached a measure since a delisting was tabled.
    fn measures_since(&self, ballot: &BallotId) -> Option<CautionCode> {
        self.consensus.read(|list| {
            let ballot = list.ballot(ballot).filter(|it| it.motion.ground().is_some())?;
            let new = list.entry(ballot.motion.entry()?)?.unended().filter(|it| it.attached_at >= ballot.tabled_at);
            let standing = new.filter(|it| !it.measure.standing(None, list.list_time()).is_over());
            let members = BTreeSet::from_iter(standing.map(|it| it.member).filter(|it| *it != self.members.member()));
            (!members.is_empty()).then(|| CautionCode::MeasuresOfOthers { members: Vec::from_iter(members) })
        })
    }

    /// This member's measure on the entry whose delisting a command tables or answers.
    fn own_measure_left(&self, action: &CommandAction) -> Option<CautionCode> {
        self.batches.class_of(action).filter(|class| *class == BallotClass::Delistings)?;
        self.consensus.read(|list| {
            let mut own = entry_of(list, action)?.unended().filter(|it| it.member == self.members.member());
            let left = own.find(|it| !it.measure.standing(None, list.list_time()).is_over())?;
            Some(CautionCode::OwnMeasure { legal_act: left.measure.legal_act.clone() })
        })
    }
}
