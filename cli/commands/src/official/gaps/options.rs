//! The options that select gaps, and those that complete measures.

use clap::Args;
use comity_client::answer::GapFilter;
use comity_core::MemberId;
use comity_core::list::EntryId;
use comity_core::official::gaps::{GapId, GapKind, GivenParts};
use comity_core::subjects::subject::Slug;
use comity_core::values::edtf::PartialDate;

use crate::input::typed;
use crate::records::marking::MarkingOptions;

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
    /// missing_entry, missing_measure, missing_detail, delisted_at_source, no_contribution, review_due, mixed_entry,
    /// ignored_match, duplicate_entry, delisted_before, withdrawn_detail, new_at_source, moved_programme,
    /// no_measure_left, changed_at_source or differing_measure; may be repeated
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

/// The options of `comity gaps draft`.
#[derive(Debug, Clone, Args)]
pub(super) struct DraftOptions {
    #[command(flatten)]
    pub(super) filter: FilterOptions,
    #[command(flatten)]
    given: GivenOptions,
    /// Use --legal-act, --from and --imposes even where the list gives them
    #[arg(long, requires = "given")]
    overwrite: bool,
    /// Correct this member's measures whose act, date or kinds differ from the list's and from these options, or
    /// whose programme has changed: one batch attaches the right ones, and a second then ends the old ones
    #[arg(long, conflicts_with_all = ["tier", "kind", "gap"])]
    pub(super) replace: bool,
    #[command(flatten)]
    pub(super) marking: MarkingOptions,
}

/// Parts of all measures.
#[derive(Debug, Clone, Args)]
#[group(id = "given", multiple = true)]
struct GivenOptions {
    /// The legal act of measures whose list cites none
    #[arg(long, value_name = "TEXT")]
    legal_act: Option<String>,
    /// The first day of every selected measure whose list gives none: 2026, 2026-02 or 2026-02-03
    #[arg(long, value_name = "DATE")]
    from: Option<PartialDate>,
    /// What measures impose whose list does not say, such as asset_freeze,travel_ban; `comity measure attach --help` has all kinds
    #[arg(long, value_name = "WHAT", value_delimiter = ',')]
    imposes: Vec<Slug>,
}

impl DraftOptions {
    pub(super) fn given(&self) -> GivenParts {
        let GivenOptions { legal_act, from, imposes } = self.given.clone();
        let imposes = imposes.into_iter().map(typed::measure_kind).collect();
        GivenParts { legal_act, from, imposes, overwrite: self.overwrite }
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

/// Gaps, and why they are dismissed.
#[derive(Debug, Clone, Args)]
pub(super) struct DismissOptions {
    /// The gaps, as the report names them; at most 1,000
    #[arg(value_name = "GAP", required = true, value_delimiter = ',')]
    pub(super) gap: Vec<GapId>,
    /// The reason, which is recorded
    #[arg(long, alias = "because", value_name = "TEXT")]
    pub(super) reason: String,
}
