//! What an approver should know of an entry before a set keeps or delists it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::SpiffeId;
use comity_core::action::CommandAction;
use comity_core::approval::Attention;
use comity_core::gaps::GapKind;
use comity_core::list::{BallotId, Choice, EntryId, Ground, ListState, Motion};
use comity_core::tabled_together::BallotClass;

use crate::ballots::Ballots;
use crate::ballots::set_items::{SetItem, entry_of};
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

impl Ballots {
    /// What speaks against the review that each item records, by its number.
    pub(super) async fn against_reviews(
        &self,
        reader: &SpiffeId,
        items: &[SetItem],
        gaps: &GapsOfEntries,
    ) -> Result<BTreeMap<usize, Vec<Attention>>, AppError> {
        let reviews = Vec::from_iter(items.iter().filter_map(|item| match &item.action {
            CommandAction::Review { entry, .. } => Some((item.number, entry)),
            _ => None,
        }));
        if reviews.is_empty() {
            return Ok(BTreeMap::new());
        }
        let requests = self.delistings.delisting_requests(reader).await?.into_iter();
        let requests = requests.filter(|it| !matches!(it.state, DelistingState::Refused(_)));
        let requested = BTreeSet::from_iter(requests.map(|it| it.entry));
        let naming = self.naming_annulled(false).await?;
        let against = |entry: &EntryId| {
            let is_bare = self
                .consensus
                .read(|list| list.entry(entry).is_some_and(|it| it.has_no_measure_left(list.list_time())));
            let found = [
                requested.contains(entry).then_some(Attention::DelistingRequested),
                is_bare.then_some(Attention::NoMeasureLeft),
                naming.get(entry).map(|it| Attention::NamesAnnulled { entries: it.iter().cloned().collect() }),
                gaps.for_reviews
                    .get(entry)
                    .map(|it| Attention::OpenGaps { entry: entry.clone(), kinds: it.iter().copied().collect() }),
            ];
            found.into_iter().flatten().collect()
        };
        Ok(reviews.into_iter().map(|(number, entry)| (number, against(entry))).collect())
    }

    /// A list can take a subject back after the request, or after its measure has ended.
    pub(super) async fn against_own_list(
        &self,
        action: &CommandAction,
        gaps: &GapsOfEntries,
    ) -> Result<Option<Attention>, AppError> {
        let is_contradicted = match action {
            CommandAction::Motion { motion: Motion::Delist { .. }, .. }
            | CommandAction::Vote { choice: Choice::Yes, .. } => {
                let is_on_list =
                    |list: &ListState| entry_of(list, action).is_some_and(|it| gaps.on_own_list.contains(&it.id));
                self.class_of(action) == Some(BallotClass::Delistings)
                    && self.consensus.read(is_on_list)
                    && self.own_measure_left(action).is_none()
            }
            CommandAction::EndMeasure { entry, measure, command_id, .. } => {
                gaps.on_own_list.contains(entry)
                    && self.replacements(measure).await?.iter().all(|planned| planned.ended_by != *command_id)
            }
            _ => false,
        };
        Ok(is_contradicted.then_some(Attention::OnOwnList))
    }

    /// What speaks against the delisting that a command tables or votes for.
    pub(super) fn against_delisting(&self, action: &CommandAction) -> Vec<Attention> {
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
            let others = is_contested.then(|| Attention::MeasuresOfOthers { members: Vec::from_iter(members) });
            let mut delistings =
                list.ballots().filter(|it| it.motion.ground().is_some() && it.motion.entry() == Some(entry));
            let kept = delistings.rfind(|it| it.state.outcome().is_some_and(|it| it.is_refusal()));
            others.into_iter().chain(kept.map(|it| Attention::KeptBefore { ballot: it.id })).collect()
        })
    }

    /// The other members that have attached a measure since a delisting was tabled.
    fn measures_since(&self, ballot: &BallotId) -> Option<Attention> {
        self.consensus.read(|list| {
            let ballot = list.ballot(ballot).filter(|it| it.motion.ground().is_some())?;
            let new = list.entry(ballot.motion.entry()?)?.unended().filter(|it| it.attached_at >= ballot.tabled_at);
            let standing = new.filter(|it| !it.measure.standing(None, list.list_time()).is_over());
            let members = BTreeSet::from_iter(standing.map(|it| it.member).filter(|it| *it != self.members.member()));
            (!members.is_empty()).then(|| Attention::MeasuresOfOthers { members: Vec::from_iter(members) })
        })
    }

    /// This member's measure on the entry whose delisting a command tables or answers.
    pub(super) fn own_measure_left(&self, action: &CommandAction) -> Option<Attention> {
        self.class_of(action).filter(|class| *class == BallotClass::Delistings)?;
        self.consensus.read(|list| {
            let mut own = entry_of(list, action)?.unended().filter(|it| it.member == self.members.member());
            let left = own.find(|it| !it.measure.standing(None, list.list_time()).is_over())?;
            Some(Attention::OwnMeasure { legal_act: left.measure.legal_act.clone() })
        })
    }
}
