//! The commands that close a gap.

use comity_client::answer::{Drafted, Gap};
use comity_client::wire::text_or_empty;
use comity_core::MemberId;
use comity_core::gaps::{GapKind, Remedy};

use super::incomplete::quoted;

/// Whether `comity gaps draft` closes it.
pub(super) fn can_be_drafted(gap: &Gap, own: MemberId) -> bool {
    matches!(gap.kind, Some(GapKind::MissingEntry | GapKind::MissingDetail))
        || (gap.kind == Some(GapKind::MissingMeasure) && gap.members.contains(&own))
        || gap.remedy == Some(Remedy::Remove)
}

/// The command that closes it, or who else can close it. Two spaces come before a command inside the text.
pub(super) fn next(gap: &Gap, own: MemberId) -> String {
    let (id, entry, since) = (gap.id, text_or_empty(gap.entry.as_ref()), text_or_empty(gap.since));
    let dismiss = format!("comity gaps dismiss {id} --reason TEXT");
    let delist = |ground| format!("comity list delist {entry} --ground {ground} --statement TEXT");
    let merge = gap.records.iter().find_map(|record| record.entry());
    let merge = merge.map(|other| format!("comity list merge {entry} --into {other} --statement TEXT"));
    match &gap.drafted {
        Some(Drafted::Approval(approval)) => return format!("comity approve show {approval}"),
        Some(Drafted::Proposal(proposal)) => return format!("comity proposal show {proposal}"),
        None if can_be_drafted(gap, own) => return format!("comity gaps --apply drafts --gap {id} --tier official"),
        None => {}
    }
    let Some(kind) = gap.kind else { return dismiss };
    match kind {
        _ if gap.remedy == Some(Remedy::Review) => {
            format!("comity list review {entry}, or  {}", delist("criteria_no_longer_met"))
        }
        GapKind::MissingMeasure | GapKind::DelistedAtSource | GapKind::MovedProgramme
            if !gap.members.contains(&own) =>
        {
            let others = Vec::from_iter(gap.members.iter().map(MemberId::as_str));
            format!("{} decides: ask it, or  {dismiss}", others.join(", "))
        }
        GapKind::DelistedAtSource if gap.remedy == Some(Remedy::EndMeasures) => {
            format!("comity measure end {entry} --all --ended {}", quoted(&since))
        }
        GapKind::DelistedAtSource => {
            let first = if gap.remedy == Some(Remedy::ImportWhole) { "import the whole list, or " } else { "" };
            format!("{first}end those that stood on the list:  comity measure list {entry}, or  {dismiss}")
        }
        GapKind::MovedProgramme => format!("comity gaps draft --replace --entry {entry}"),
        GapKind::WithdrawnDetail => format!("amend the entry in the console, or if the detail stands  {dismiss}"),
        GapKind::NewAtSource => format!("{dismiss}, or if it ends the listing  {}", delist("other")),
        GapKind::MixedEntry => {
            format!("draft a text about one subject, then  comity proposal table ID --amends {entry}")
        }
        GapKind::IgnoredMatch => {
            let pair = Vec::from_iter(gap.records.iter().take(2).map(|record| quoted(&record.to_string())));
            let merge = merge.map(|merge| format!(", or if the two entries are one subject  {merge}"));
            format!("comity match different {} --reason TEXT{}", pair.join(" "), merge.unwrap_or_default())
        }
        GapKind::DuplicateEntry => format!("{}, or  {dismiss}", merge.unwrap_or_default()),
        GapKind::DelistedBefore => {
            format!("{dismiss}, or if there are new grounds  comity gaps draft --gap {id} --tier official")
        }
        GapKind::ReviewDue | GapKind::NoMeasureLeft => format!("comity list review {entry}"),
        GapKind::MissingEntry | GapKind::MissingDetail | GapKind::MissingMeasure | GapKind::NoContribution => dismiss,
    }
}
