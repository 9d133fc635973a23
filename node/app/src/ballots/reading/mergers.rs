//! What mergers and amendments do together to the names, dates of birth and numbers for which banks screen.
//!
//! An amendment after a merger also removes from the merged entry. If both ballots are open at once, chance decides
//! which comes first, and early voters cannot know what they clear.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::approval::CautionCode;
use comity_core::list::consolidated_text::{Amendment, ConsolidatedText};
use comity_core::list::{BallotId, EntryId, ListState, Mergers, Motion};
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::PublicPart;
use comity_core::records::proposal::lost::Parts;
use comity_core::values::canonical::Hex32;

use crate::ballots::reading::BallotReader;
use crate::error::AppError;

/// How many details a message names.
const NAMED_MAX: usize = 100;

/// What a motion and an open ballot would clear together.
struct Clash {
    other: BallotId,
    amended: EntryId,
    cleared: BTreeSet<String>,
}

/// The open ballots, by the entry that they would merge or amend. An entry has at most one of them.
#[derive(Default)]
struct OpenBallots {
    mergers: Mergers,
    merging: BTreeMap<EntryId, BallotId>,
    amendments: BTreeMap<EntryId, (BallotId, Hex32)>,
}

impl BallotReader {
    /// Refuses a merger that could clear a name together with an open amendment.
    pub(crate) async fn ensure_merger_clears_nobody(&self, motion: &Motion) -> Result<(), AppError> {
        let Motion::Merge { entry, into } = motion else { return Ok(()) };
        self.clash_of_merger(entry, into).await?.map_or(Ok(()), |clash| Err(clash.refusal()))
    }

    /// The same for an amendment and the open mergers.
    pub(crate) async fn ensure_amendment_clears_nobody(
        &self,
        new: &PublicPart,
        amends: Option<&EntryId>,
    ) -> Result<(), AppError> {
        let Some(entry) = amends else { return Ok(()) };
        for (other, goes) in self.consensus.read(OpenBallots::of).leading_to(entry) {
            let cleared = self.cleared_after_merger(entry, new, &goes).await?;
            if !cleared.is_empty() {
                return Err(Clash { other, amended: entry.clone(), cleared }.refusal());
            }
        }
        Ok(())
    }

    /// What is lost of the entry that goes, and for what of it banks go on screening.
    pub(crate) async fn cautions_of_merger(
        &self,
        entry: &EntryId,
        into: &EntryId,
    ) -> Result<Vec<CautionCode>, AppError> {
        let goes = self.agreed_list.whole_text(entry).await?;
        let Some((goes, stays)) = goes.zip(self.agreed_list.whole_text(into).await?) else { return Ok(Vec::new()) };
        let network = self.agreed_list.network().await?;
        let Parts { texts: lost, fields } = goes.lost_by_merger(&stays, &network);
        let mut found =
            Vec::from_iter((!lost.is_empty()).then(|| CautionCode::MergerLoses { into: into.clone(), lost, fields }));

        let after = stays.merged_with(entry, &goes);
        let removed_before = self.agreed_list.removed_from(into, &stays, &network).await?;
        let restored = removed_before.restored_by(&after, &stays, &network);
        found.extend((!restored.is_empty()).then(|| CautionCode::Restores { entry: into.clone(), restored }));
        found.extend(screening_goes_on(into, &after.only_from_mergers() - &stays.only_from_mergers()));
        // Two members can table at the same moment.
        let clash = self.clash_of_merger(entry, into).await?;
        found.extend(clash.and_then(|clash| screening_ends(&clash.amended, clash.cleared)));
        Ok(found)
    }

    /// What an amendment takes from merged entries, and all that it leaves them: that can be another spelling of what
    /// it removes.
    pub(crate) async fn cautions_for_merged(
        &self,
        entry: &EntryId,
        amendment: &Amendment,
    ) -> Result<Vec<CautionCode>, AppError> {
        let mut ended = amendment.ended_copies();
        for (_, goes) in self.consensus.read(OpenBallots::of).leading_to(entry) {
            ended.extend(self.cleared_after_merger(entry, amendment.after().voted(), &goes).await?);
        }
        Ok(screening_ends(entry, ended).into_iter().chain(screening_goes_on(entry, amendment.staying())).collect())
    }

    async fn clash_of_merger(&self, entry: &EntryId, into: &EntryId) -> Result<Option<Clash>, AppError> {
        let open = self.consensus.read(OpenBallots::of);
        let last = open.mergers.path_from(into).find_map(|id| open.amendments.get_key_value(id));
        let Some((amended, &(other, text))) = last else { return Ok(None) };
        let Some(new) = self.agreed_list.parsed_text(text).await? else { return Ok(None) };
        let mut cleared = BTreeSet::new();
        for goes in open.mergers.merged_into(entry).into_iter().chain([entry]) {
            cleared.extend(self.cleared_after_merger(amended, &new, goes).await?);
        }
        Ok((!cleared.is_empty()).then(|| Clash { other, amended: amended.clone(), cleared }))
    }

    /// What an amendment would take from an entry that is merged into the amended one first.
    async fn cleared_after_merger(
        &self,
        amended: &EntryId,
        new: &PublicPart,
        goes: &EntryId,
    ) -> Result<BTreeSet<String>, AppError> {
        let texts = self.agreed_list.whole_text(amended).await?.zip(self.agreed_list.whole_text(goes).await?);
        let Some((present, merged)) = texts else { return Ok(BTreeSet::new()) };
        let before = ConsolidatedText::unmerged(present.voted().clone()).merged_with(goes, &merged);
        Ok(Amendment::new(before, new.clone()).ended_copies())
    }
}

impl Clash {
    fn refusal(self) -> AppError {
        let Self { other, amended, cleared } = self;
        let problem = format!(
            "ballot {0:.10} is open. If the merger is adopted first, the amendment of {amended} also ends or weakens \
             screening for these of the merged entry: {1}. Table this when that ballot is decided or withdrawn; see \
             comity ballot show {0:.10}",
            other.to_string(),
            named(cleared).join("; ")
        );
        AppError::Precondition { reason: Reason::OtherBallotOpen, problem }
    }
}

impl OpenBallots {
    fn of(list: &ListState) -> Self {
        let mut open = Self::default();
        for ballot in list.open_ballots() {
            if let Motion::Merge { entry, into } = &ballot.motion {
                open.mergers.add(entry.clone(), into.clone());
                open.merging.insert(entry.clone(), ballot.id);
            } else if let Motion::Amend { entry, .. } = &ballot.motion {
                open.amendments.insert(entry.clone(), (ballot.id, ballot.public_part));
            }
        }
        open
    }

    /// The entries that would go into one, directly or not, each with its ballot.
    fn leading_to(&self, stays: &EntryId) -> Vec<(BallotId, EntryId)> {
        let leading = self.mergers.merged_into(stays).into_iter();
        leading.filter_map(|goes| Some((*self.merging.get(goes)?, goes.clone()))).collect()
    }
}

fn screening_ends(entry: &EntryId, details: BTreeSet<String>) -> Option<CautionCode> {
    (!details.is_empty()).then(|| CautionCode::ScreeningEnds { entry: entry.clone(), details: named(details) })
}

fn screening_goes_on(entry: &EntryId, details: BTreeSet<String>) -> Option<CautionCode> {
    (!details.is_empty()).then(|| CautionCode::ScreeningGoesOn { entry: entry.clone(), details: named(details) })
}

fn named(details: BTreeSet<String>) -> Vec<String> {
    let more = (details.len() > NAMED_MAX).then(|| "…".to_owned());
    details.into_iter().take(NAMED_MAX).chain(more).collect()
}
