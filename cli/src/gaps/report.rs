//! The gap report, and dismissed gaps.

use comity_client::answer::{Gap, GapJudgement, Gaps};
use comity_client::wire::text_or_empty;
use comity_client::{GapStep, GapSteps, Node};
use comity_core::{MemberId, Role, counted};
use serde::{Serialize, Serializer};

use super::options::{FilterOptions, JudgeOptions};
use super::{advice, scope};
use crate::failure::Failure;
use crate::hints::RepeatedOptions;
use crate::importing::lists;
use crate::output::Format;
use crate::page::{Page, table};
use crate::refusal::Asked;
use crate::selection::Selection;
use crate::session::Session;
use crate::{when, wire};

/// How many are shown without `--all`: about one screen.
const GAPS_SHOWN: usize = 20;
/// Records that are shown of a gap; `-o json` has all.
const RECORDS_SHOWN: usize = 4;
/// Rules that are named; `-o json` has all.
const RULES_SHOWN: usize = 5;

pub(super) async fn run(filter: &FilterOptions, all: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_lists().await?;
    let asked = Asked::about("gaps", "comity import lists");
    let Some(Gaps { gaps, dismissed, idle_rules, .. }) =
        Gaps::all(&node, &filter.to_filter()).await.map_err(|error| asked.refused(error))?
    else {
        return Err(Failure::error("gaps: the connection to the node was lost").next("comity gaps"));
    };
    let steps = GapSteps::get(&node).await.map_err(|error| asked.refused(error))?;
    let view_of = |gap: Gap| {
        // Programs rely on the advice for a missing entry, and find its pairs in `undecided`.
        let step = match gap.step(node.member()) {
            step if step == GapStep::Draft || steps.in_the_way(&gap).is_empty() => step,
            _ => GapStep::DecideMatch,
        };
        GapView { undecided: steps.undecided.records_for(&gap), ..GapView::of(gap, step) }
    };
    let gaps = gaps.into_iter().map(view_of).collect();
    let view = GapsView { gaps, dismissed, idle_rules };
    let shown = if all { usize::MAX } else { GAPS_SHOWN };
    // Only operators can act on gaps.
    let is_operator = node.caller().role() == Role::Operator;
    let options = session.output.repeated_options().clone();
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        view.gaps.iter().take(shown).for_each(|gap| gap.on(&mut page, is_operator.then_some(&options)));
        page.finish()
    })?;
    if session.output.format() == Format::Table && view.gaps.len() > shown {
        session.output.note(&format!(
            "the first {shown} are shown: --all shows every one, and --kind, --member and --programme some of them"
        ));
    }
    let dismissed = if view.dismissed == 0 { String::new() } else { format!("; {} dismissed", view.dismissed) };
    session.output.note(&format!("{}{dismissed}", counted(view.gaps.len(), "gap")));
    if !view.idle_rules.is_empty() {
        let more = if view.idle_rules.len() > RULES_SHOWN { ", ..." } else { "" };
        let shown = view.idle_rules.iter().take(RULES_SHOWN).map(String::as_str).collect::<Vec<_>>().join(", ");
        session.output.note(&format!(
            "no subject matches {}: {shown}{more}\nis that what you meant?  comity gaps scope show, and which lists there are:  comity import lists",
            counted(view.idle_rules.len(), "rule of the scope")
        ));
    }
    if session.output.format() == Format::Table {
        warn_if_incomplete(&node, steps.undecided.all().len(), session).await?;
        lists::warn_of_stale(&steps.lists, session);
    }
    if is_operator && view.gaps.iter().any(|gap| gap.step == GapStep::End) {
        session
            .output
            .note("to end all of this member's measures that its list has dropped:  comity measure end --dropped");
    }
    if !is_operator && !view.gaps.is_empty() {
        session.output.note("an operator can close or dismiss them");
    } else if view.gaps.iter().any(|gap| matches!(gap.step, GapStep::Draft | GapStep::Amend | GapStep::Attach)) {
        session.output.note("next:  comity gaps draft --tier official  drafts what closes them");
    }
    Ok(())
}

/// Warns if the report may be incomplete, because there is no scope or matches are undecided.
async fn warn_if_incomplete(node: &Node, undecided: usize, session: &mut Session<'_>) -> Result<(), Failure> {
    if !scope::is_applied(node).await? {
        session.output.note(
            "nothing is in scope yet, so no subject can be missing: comity gaps scope show --example > scope.toml",
        );
    }
    if undecided > 0 {
        session.output.note(&format!(
            "undecided: whether {} may be one subject; until somebody decides, each record counts by itself: comity match review",
            counted(undecided, "pair of records")
        ));
    }
    Ok(())
}

pub(super) async fn judge(options: JudgeOptions, reopen: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    let JudgeOptions { gap, reason } = options;
    let look = if reopen { "comity gaps dismissed" } else { "comity gaps" };
    let asked = Asked::about(gap.to_string(), look);
    let node = session.node_for_lists().await?;
    let judged = if reopen {
        GapJudgement::reopen(&node, gap, &reason).await
    } else {
        GapJudgement::dismiss(&node, gap, &reason).await
    };
    let view = judged.map_err(|error| asked.refused(error))?;
    session.output.show(&view, |_| {
        let what = if view.is_dismissed { "dismissed" } else { "open again" };
        format!("{}  {what}: {}, {}", view.id, view.subject, view.what)
    })
}

pub(super) async fn dismissed(selection: &Selection, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("dismissed gaps", "comity node status");
    let mut found = GapJudgement::dismissed(&node).await.map_err(|error| asked.refused(error))?;
    found.retain(|it| selection.matches(&[&it.id.to_string(), &it.subject, &it.what, &it.reason]));
    let left_out = selection.limit.cut(&mut found, session.output.format());
    let view = DismissedView { dismissed: found };
    session.output.show(&view, |style| {
        let rows = view.dismissed.iter().map(|d| {
            let decided = when::minute(d.time);
            let what = format!("{}: {}", d.kind_name.replace('_', " "), d.what);
            vec![
                d.subject.clone(),
                d.id.to_string(),
                what,
                decided,
                wire::short_id(&d.author.to_string()),
                d.reason.clone(),
            ]
        });
        table(style, &["SUBJECT", "GAP", "WHAT", "DISMISSED", "BY", "REASON"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct GapsView {
    gaps: Vec<GapView>,
    /// How many match and were dismissed.
    dismissed: u64,
    /// The rules of the scope that match no subject.
    idle_rules: Vec<String>,
}

#[derive(Debug, Clone, Serialize)]
struct GapView {
    id: String,
    kind: String,
    entry: String,
    subject: String,
    what: String,
    records: Vec<String>,
    members: Vec<MemberId>,
    /// Records of other lists that may be the same subject. Their measures do not count until somebody decides.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    undecided: Vec<String>,
    /// The open proposal or approval that would close it.
    drafted: String,
    /// The command that closes it, or who else can close it.
    #[serde(serialize_with = "with_released_flag")]
    next: String,
    #[serde(skip)]
    step: GapStep,
}

/// The values of `-o json` never change, so they have the flag's former name, which is still accepted.
fn with_released_flag<S: Serializer>(command: &str, serializer: S) -> Result<S::Ok, S::Error> {
    let draft = command.strip_prefix("comity gaps draft --gap ");
    let command = draft.map_or_else(|| command.to_owned(), |rest| format!("comity gaps --apply drafts --gap {rest}"));
    serializer.serialize_str(&command.replace("--reason", "--because"))
}

impl GapView {
    /// Adds the gap to a page, with ids and commands unwrapped. Without `options` no command is shown.
    fn on(&self, page: &mut Page, options: Option<&RepeatedOptions>) {
        let kind = self.kind.replace('_', " ");
        let words = [self.id.as_str(), &kind, &self.entry, &self.subject].into_iter().filter(|word| !word.is_empty());
        page.heading(&words.collect::<Vec<_>>().join("  "));
        page.field("what", &self.what);
        let more = self.records.len().saturating_sub(RECORDS_SHOWN);
        let mut records: Vec<String> = self.records.iter().take(RECORDS_SHOWN).cloned().collect();
        records.extend((more > 0).then(|| format!("and {more} more")));
        page.field("records", records.join(", "));
        if !self.undecided.is_empty() {
            page.field("undecided", format!("may hide other states' measures: {}", self.undecided.join(", ")));
        }
        if let Some(options) = options {
            page.command("next", &options.in_command(&self.next));
        }
    }

    fn of(gap: Gap, step: GapStep) -> Self {
        let (drafted_id, next) = (gap.drafted_id(), advice::next(&gap, step));
        let Gap { id, kind_name, entry, subject, what, records, members, .. } = gap;
        let entry = text_or_empty(entry);
        Self {
            id: id.to_string(),
            kind: kind_name,
            entry,
            subject,
            what: what.english,
            records: records.iter().map(ToString::to_string).collect(),
            members,
            undecided: Vec::new(),
            drafted: drafted_id,
            next,
            step,
        }
    }
}

#[derive(Debug, Clone, Serialize)]
struct DismissedView {
    dismissed: Vec<GapJudgement>,
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use comity_client::Coded;
    use comity_core::gaps::{GapKind, Remedy};

    use super::*;
    use crate::command_line::CommandLine;

    fn view(kind: GapKind, remedy: Option<Remedy>) -> GapView {
        let own = "FR".parse().unwrap();
        let gap = Gap {
            id: "G-8K3M9QXT".parse().unwrap(),
            kind: Some(kind),
            kind_name: kind.to_string(),
            entry: "CW-2026-0002".parse().ok(),
            subject: "DE".to_owned(),
            what: Coded { code: None, english: String::new() },
            records: ["us:1", "au:2", "agreed:CW-2026-0001"].map(|record| record.parse().unwrap()).into(),
            members: vec![own],
            drafted: None,
            remedy,
            since: "2025-06-30".parse().ok(),
        };
        let step = gap.step(own);
        GapView::of(gap, step)
    }

    #[test]
    fn people_read_the_new_flag_and_json_keeps_the_released_one() {
        let view = view(GapKind::NoContribution, None);
        assert_eq!(view.next, "comity gaps dismiss G-8K3M9QXT --reason TEXT");
        assert_eq!(serde_json::to_value(&view).unwrap()["next"], "comity gaps dismiss G-8K3M9QXT --because TEXT");
    }

    #[test]
    fn every_advice_is_a_whole_command() {
        let remedies = Vec::from_iter(Remedy::ALL.iter().copied().map(Some).chain([None]));
        let mut parser = CommandLine::command();
        for view in GapKind::ALL.iter().flat_map(|kind| remedies.iter().map(|remedy| view(*kind, *remedy))) {
            let next = view.next.replace(" ID ", " FR-P-8K3M9QXT2V4N6R7W ");
            let commands = Vec::from_iter(next.split("  ").filter(|part| part.starts_with("comity ")));
            assert!(!commands.is_empty(), "{next}");
            for command in commands {
                let words = command.split(", ").next().unwrap().split(' ');
                assert!(parser.try_get_matches_from_mut(words).is_ok(), "{command}");
            }
        }
    }
}
