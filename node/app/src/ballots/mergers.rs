//! What mergers and amendments do together to the names, dates of birth and numbers for which banks screen.
//!
//! An amendment after a merger also removes from the merged entry. If both ballots are open at once, chance decides
//! which comes first, and early voters cannot know what they clear.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approval::Attention;
use comity_core::canonical::Hex32;
use comity_core::list::{BallotId, EntryId, ListState, Motion};
use comity_core::proposal::PublicPart;
use comity_core::reason::Reason;
use comity_core::retracted::screened_details;
use comity_core::subject::{NameQuality, Subject};

use crate::agreed_list::names::NamedEntry;
use crate::ballots::Ballots;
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
    mergers: BTreeMap<EntryId, (BallotId, EntryId)>,
    amendments: BTreeMap<EntryId, (BallotId, Hex32)>,
}

impl Ballots {
    /// Refuses a merger that could clear a name together with an open amendment.
    pub(super) async fn ensure_merger_clears_nobody(&self, motion: &Motion) -> Result<(), AppError> {
        let Motion::Merge { entry, into } = motion else { return Ok(()) };
        self.clash_of_merger(entry, into).await?.map_or(Ok(()), |clash| Err(clash.refusal()))
    }

    /// The same for an amendment and the open mergers.
    pub(super) async fn ensure_amendment_clears_nobody(
        &self,
        new: &Subject,
        amends: Option<&EntryId>,
    ) -> Result<(), AppError> {
        let Some(entry) = amends else { return Ok(()) };
        for (other, goes) in self.consensus.read(OpenBallots::of).leading_to(entry) {
            let removed = self.removed_by(entry, new).await?;
            let cleared = &removed & &self.screened_details_of(&goes).await?;
            if !cleared.is_empty() {
                return Err(Clash { other, amended: entry.clone(), cleared }.refusal());
            }
        }
        Ok(())
    }

    /// What the entry that stays lacks of the other, and for which of that banks screen nevertheless.
    pub(super) async fn cautions_of_merger(&self, entry: &EntryId, into: &EntryId) -> Result<Vec<Attention>, AppError> {
        let Some((goes, stays)) = self.present_text(entry).await?.zip(self.present_text(into).await?) else {
            return Ok(Vec::new());
        };
        let network = self.agreed_list.network().await?;
        let lost = goes.lost_in(&stays, &network);
        let mut found = Vec::from_iter((!lost.is_empty()).then(|| Attention::MergerLoses { into: into.clone(), lost }));

        let mut screened = stays.clone();
        for subject in self.supplied_to(entry).await?.iter().chain([&goes.subject]) {
            comity_names::add_merged(&mut screened.subject, subject);
        }
        let removed_before = self.agreed_list.removed_from(into, &stays, &network).await?;
        let restored = removed_before.restored_by(&screened, &stays, &network);
        found.extend((!restored.is_empty()).then(|| Attention::Restores { entry: into.clone(), restored }));
        found.extend(screening_goes_on(into, lacking(&screened.subject, &stays.subject)));
        // An older node refuses no clash, and two members can table at the same moment.
        let clash = self.clash_of_merger(entry, into).await?;
        found.extend(clash.and_then(|clash| screening_ends(&clash.amended, clash.cleared)));
        Ok(found)
    }

    /// What an amendment takes from merged entries, and all that it leaves them: that can be another spelling of what
    /// it removes.
    pub(super) async fn cautions_for_merged(
        &self,
        entry: &EntryId,
        present: &Subject,
        new: &Subject,
    ) -> Result<Vec<Attention>, AppError> {
        let removed = lacking(present, new);
        // A name that is only made weak goes on hitting as the merged entry has it.
        let mut kept = new.clone();
        kept.names.retain(|name| name.quality != NameQuality::Weak || present.names.contains(name));
        if lacking(present, &kept).is_empty() {
            return Ok(Vec::new());
        }
        let mut supplied = BTreeSet::from_iter(self.supplied_to(entry).await?.iter().flat_map(screened_details));
        for (_, goes) in self.consensus.read(OpenBallots::of).leading_to(entry) {
            supplied.extend(self.screened_details_of(&goes).await?);
        }
        let left = &(&supplied - &removed) - &screened_details(&kept);
        Ok(screening_ends(entry, &supplied & &removed).into_iter().chain(screening_goes_on(entry, left)).collect())
    }

    async fn clash_of_merger(&self, entry: &EntryId, into: &EntryId) -> Result<Option<Clash>, AppError> {
        let open = self.consensus.read(OpenBallots::of);
        let last = open.path_from(into).find_map(|id| open.amendments.get_key_value(id));
        let Some((amended, &(other, text))) = last else { return Ok(None) };
        let Some(new) = self.agreed_list.parsed_text(text).await? else { return Ok(None) };
        let mut supplied = self.screened_details_of(entry).await?;
        for (_, goes) in open.leading_to(entry) {
            supplied.extend(self.screened_details_of(&goes).await?);
        }
        let cleared = &self.removed_by(amended, &new.subject).await? & &supplied;
        Ok((!cleared.is_empty()).then(|| Clash { other, amended: amended.clone(), cleared }))
    }

    async fn removed_by(&self, entry: &EntryId, new: &Subject) -> Result<BTreeSet<String>, AppError> {
        Ok(self.present_text(entry).await?.map(|present| lacking(&present.subject, new)).unwrap_or_default())
    }

    /// With those of the entries that were merged into it.
    async fn screened_details_of(&self, entry: &EntryId) -> Result<BTreeSet<String>, AppError> {
        let own = self.present_text(entry).await?.map(|part| part.subject);
        Ok(self.supplied_to(entry).await?.iter().chain(&own).flat_map(screened_details).collect())
    }

    async fn supplied_to(&self, entry: &EntryId) -> Result<Vec<Subject>, AppError> {
        match self.consensus.read(|list| Some(NamedEntry::with_merged(list, list.entry(entry)?))) {
            Some(named) => Ok(named.supplied(&self.consensus).await?),
            None => Ok(Vec::new()),
        }
    }

    /// `None` if it is erased.
    async fn present_text(&self, entry: &EntryId) -> Result<Option<PublicPart>, AppError> {
        Ok(self.agreed_list.entry(entry).await?.public_part)
    }
}

impl Clash {
    fn refusal(self) -> AppError {
        let Self { other, amended, cleared } = self;
        let problem = format!(
            "ballot {0:.10} is open. If the merger is adopted first, the amendment of {amended} also ends screening \
             for these of the merged entry: {1}. Table this when that ballot is decided or withdrawn; see comity \
             ballot show {0:.10}",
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
                open.mergers.insert(entry.clone(), (ballot.id, into.clone()));
            } else if let Motion::Amend { entry, .. } = &ballot.motion {
                open.amendments.insert(entry.clone(), (ballot.id, ballot.public_part));
            }
        }
        open
    }

    /// An entry, and those into which it would go, one after another. Open mergers can form a circle.
    fn path_from<'a>(&'a self, entry: &'a EntryId) -> impl Iterator<Item = &'a EntryId> {
        let next = |id: &&EntryId| Some(&self.mergers.get(*id)?.1);
        std::iter::successors(Some(entry), next).take(self.mergers.len() + 1)
    }

    /// The entries that would go into one, directly or not, each with its ballot.
    fn leading_to(&self, stays: &EntryId) -> Vec<(BallotId, EntryId)> {
        let leading = self.mergers.iter().filter(|(_, (_, into))| self.path_from(into).any(|id| id == stays));
        leading.map(|(goes, (ballot, _))| (*ballot, goes.clone())).collect()
    }
}

/// The screened details of one subject that another lacks.
fn lacking(subject: &Subject, other: &Subject) -> BTreeSet<String> {
    &screened_details(subject) - &screened_details(other)
}

fn screening_ends(entry: &EntryId, details: BTreeSet<String>) -> Option<Attention> {
    (!details.is_empty()).then(|| Attention::ScreeningEnds { entry: entry.clone(), details: named(details) })
}

fn screening_goes_on(entry: &EntryId, details: BTreeSet<String>) -> Option<Attention> {
    (!details.is_empty()).then(|| Attention::ScreeningGoesOn { entry: entry.clone(), details: named(details) })
}

fn named(details: BTreeSet<String>) -> Vec<String> {
    let more = (details.len() > NAMED_MAX).then(|| "…".to_owned());
    details.into_iter().take(NAMED_MAX).chain(more).collect()
}
