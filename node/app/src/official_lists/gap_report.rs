//! The gap report: the gaps that a person asks for, each with its open draft.

use comity_core::SpiffeId;
use comity_core::official::gaps::Gap;

use crate::boxed::boxed;
use crate::error::AppError;
use crate::official_lists::OfficialLists;
use crate::official_lists::gaps::GapFilter;

/// The gaps that were asked for.
#[derive(Debug, Clone)]
pub struct GapReport {
    /// Each gap, with the id of the open proposal or approval that would close it.
    pub gaps: Vec<(Gap, Option<String>)>,
    /// How many match and were dismissed.
    pub dismissed: usize,
    /// The rules of the scope that match no subject.
    pub idle_rules: Vec<String>,
}

impl OfficialLists {
    /// The current gaps, with the open drafts that this person may know of.
    ///
    /// # Errors
    /// The lists cannot be read, or the filter names an entry or a programme that can have no gap.
    #[boxed]
    pub async fn gaps(&self, person: &SpiffeId, filter: &GapFilter) -> Result<GapReport, AppError> {
        let drafted = self.open_drafts(person).await?;
        let surveyed = self.find_gaps_for(person, filter).await?;
        self.check_filter(filter, &surveyed)?;
        let gaps = surveyed.wanted(&surveyed.report.gaps, filter).into_iter();
        let gaps = gaps.map(|gap| (gap.clone(), drafted.of(gap).map(str::to_owned))).collect();
        let dismissed = surveyed.wanted(&surveyed.report.dismissed, filter).len();
        Ok(GapReport { gaps, dismissed, idle_rules: surveyed.idle_rules })
    }
}
