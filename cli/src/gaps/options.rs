//! The options that select gaps.

use clap::Args;
use comity_client::answer::GapFilter;
use comity_core::MemberId;
use comity_core::gaps::{GapId, GapKind};
use comity_core::list::EntryId;

/// Which gaps.
#[derive(Debug, Clone, Args)]
pub(super) struct FilterOptions {
    /// This gap; may be repeated
    #[arg(long, value_name = "GAP", value_delimiter = ',')]
    gap: Vec<GapId>,
    /// Of subjects under this sanctions programme, of any authority; may be repeated
    #[arg(long, value_name = "CODE")]
    programme: Vec<String>,
    /// About this member's list or measures; may be repeated
    #[arg(long, value_name = "CODE", value_delimiter = ',')]
    member: Vec<MemberId>,
    /// Of this entry; may be repeated
    #[arg(long, value_name = "ENTRY", value_delimiter = ',')]
    entry: Vec<EntryId>,
    /// missing_entry, missing_measure, missing_detail, delisted_at_source, no_contribution or review_due; may be repeated
    #[arg(long, value_name = "KIND", value_delimiter = ',')]
    kind: Vec<GapKind>,
    /// Of subjects with this name or part of a name, in any script and spelling
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
}

impl FilterOptions {
    pub(super) fn to_filter(&self) -> GapFilter {
        GapFilter {
            ids: self.gap.clone(),
            kinds: self.kind.clone(),
            members: self.member.clone(),
            entries: self.entry.clone(),
            programmes: self.programme.clone(),
            name: self.name.clone().unwrap_or_default(),
        }
    }
}

/// A gap, and why.
#[derive(Debug, Clone, Args)]
pub(super) struct JudgeOptions {
    /// The gap, as the report names it
    pub(super) gap: GapId,
    /// The reason, which is recorded
    #[arg(long, alias = "because", value_name = "TEXT")]
    pub(super) reason: String,
}
