//! The commands that close a gap.

use comity_client::GapStep;
use comity_client::answer::{Gap, GapDraftId};
use comity_client::wire::text_or_empty;
use comity_core::MemberId;
use comity_core::official::gaps::{GapKind, Remedy};

use super::incomplete::shell_quote;

/// How many gaps one suggested command names. A command of Windows has at most 8,191 characters.
const NAMED_MAX: usize = 250;

/// The command for several gaps of one change, which have the same step.
pub(super) fn next_for_all(gaps: &[&Gap], step: GapStep) -> String {
    let ids: Vec<String> = gaps.iter().take(NAMED_MAX).map(|gap| gap.id.to_string()).collect();
    let dismiss = format!("comity gaps dismiss {} --reason TEXT", ids.join(" "));
    match step {
        GapStep::Replace => {}
        GapStep::Amend | GapStep::ReadAndAmend => {
            return format!("{}, or if the entries can stay as they are  {dismiss}", draft_by_ids(gaps));
        }
        _ => return format!("if the entries can stay as they are  {dismiss}"),
    }
    let entries: Vec<String> = gaps.iter().take(NAMED_MAX).map(|gap| text_or_empty(gap.entry.as_ref())).collect();
    format!("comity gaps draft --replace --entry {}, or if the measures are right  {dismiss}", entries.join(","))
}

/// The command that drafts the first of these gaps, as many as it can name.
pub(super) fn draft_by_ids(gaps: &[&Gap]) -> String {
    let ids: Vec<String> = gaps.iter().take(NAMED_MAX).map(|gap| gap.id.to_string()).collect();
    format!("comity gaps draft --gap {} --tier official", ids.join(","))
}

/// The command that closes it, or who else can close it. Two spaces come before a command inside the text.
pub(super) fn next(gap: &Gap, step: GapStep) -> String {
    let (id, entry, since) = (gap.id, text_or_empty(gap.entry.as_ref()), text_or_empty(gap.since));
    let dismiss = format!("comity gaps dismiss {id} --reason TEXT");
    let delist = |ground| format!("comity list delist {entry} --ground {ground} --statement TEXT");
    let merge = gap.other_entry().map(|other| format!("comity list merge {entry} --into {other} --statement TEXT"));
    match (step, gap.kind) {
        (GapStep::Finish, _) => {
            let noun = if matches!(gap.drafted, Some(GapDraftId::Approval(_))) { "approve" } else { "proposal" };
            format!("comity {noun} show {}", gap.drafted_id())
        }
        (GapStep::DecideMatch, _) => "comity match review".to_owned(),
        (GapStep::Draft | GapStep::Amend | GapStep::Attach, _) => {
            format!("comity gaps draft --gap {id} --tier official")
        }
        (GapStep::ReadAndAmend, _) => {
            format!("{}, or  {dismiss}, or if it ends the listing  {}", draft_by_ids(&[gap]), delist("other"))
        }
        (GapStep::Review, _) if gap.remedy == Some(Remedy::Review) => {
            format!("comity list review {entry}, or  {}", delist("criteria_no_longer_met"))
        }
        (GapStep::Review, _) => format!("comity list review {entry}"),
        (GapStep::OtherMember, _) => {
            let others = Vec::from_iter(gap.members.iter().map(MemberId::as_str));
            format!("{} decides: ask it, or  {dismiss}", others.join(", "))
        }
        (GapStep::End, _) => format!("comity measure end {entry} --all --ended {}", shell_quote(&since)),
        (GapStep::EndChosen, Some(GapKind::ChangedAtSource)) => {
            format!("end the measures that no longer stand:  comity measure list {entry}, or  {dismiss}")
        }
        (GapStep::EndChosen, _) => {
            let first = if gap.remedy == Some(Remedy::ImportWhole) { "import the whole list, or " } else { "" };
            format!("{first}end those that stood on the list:  comity measure list {entry}, or  {dismiss}")
        }
        (GapStep::CompareMeasures, _) => {
            format!("attach or end measures:  comity measure list {entry}, or if they are right  {dismiss}")
        }
        (GapStep::Reconsider, _) => {
            format!("{dismiss}, or if the decision no longer stands  comity gaps draft --gap {id} --tier official")
        }
        (GapStep::Replace, Some(GapKind::DifferingMeasure)) => {
            format!("comity gaps draft --replace --entry {entry}, or if the measure is right  {dismiss}")
        }
        (GapStep::Replace, _) => format!("comity gaps draft --replace --entry {entry}"),
        (GapStep::Rewrite, Some(GapKind::MixedEntry)) => {
            format!("draft a text about one subject, then  comity proposal table ID --amends {entry}")
        }
        (GapStep::Rewrite, Some(GapKind::ChangedAtSource)) => {
            format!("amend the entry in the console, or if it can stay as it is  {dismiss}")
        }
        (GapStep::Rewrite, _) => format!("amend the entry in the console, or if the detail stands  {dismiss}"),
        (GapStep::Merge, Some(GapKind::IgnoredMatch)) => {
            let pair = Vec::from_iter(gap.records.iter().take(2).map(|record| shell_quote(&record.to_string())));
            let merge = merge.map(|merge| format!(", or if the two entries are one subject  {merge}"));
            format!("comity match different {} --reason TEXT{}", pair.join(" "), merge.unwrap_or_default())
        }
        (GapStep::Merge, _) => format!("{}, or  {dismiss}", merge.unwrap_or_default()),
        (GapStep::DraftAgain, _) => {
            format!("{dismiss}, or if there are new grounds  comity gaps draft --gap {id} --tier official")
        }
        (GapStep::Read, Some(GapKind::NewAtSource)) => {
            format!("{dismiss}, or if it ends the listing  {}", delist("other"))
        }
        (GapStep::Read, _) => dismiss,
    }
}
