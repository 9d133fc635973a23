//! The gap report.

use comity_client::answer::{Gap, Gaps};
use comity_client::wire::text_or_empty;
use comity_client::{GapStep, GapSteps, Node, by_change};
use comity_core::{MemberId, Role, counted};
use comity_offline::failure::Failure;
use comity_offline::hints::RepeatedOptions;
use comity_offline::output::Format;
use comity_offline::page::Page;
use serde::{Serialize, Serializer};

use super::options::FilterOptions;
use super::{advice, scope};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::official::importing::lists;

/// How many are shown without `--all`: about one screen.
const GAPS_SHOWN: usize = 20;
/// Records that are shown of a gap; `-o json` has all.
const RECORDS_SHOWN: usize = 4;
/// Rules that are named; `-o json` has all.
const RULES_SHOWN: usize = 5;

pub(super) async fn run(filter: &FilterOptions, all: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_lists().await?;
    let asked = CallContext::about("gaps", "comity import lists");
    let Some(Gaps { gaps, dismissed, idle_rules, .. }) =
        Gaps::all(&node, &filter.to_filter()).await.map_err(|error| asked.refused(error))?
    else {
        return Err(Failure::error("gaps: the connection to the node was lost").next("comity gaps"));
    };
    let steps = GapSteps::get(&node).await.map_err(|error| asked.refused(error))?;
    let with_step = |gap: Gap| {
        // Programs rely on the advice for a missing entry, and find its pairs in `undecided`.
        let step = match gap.step(node.member()) {
            step if step == GapStep::Draft || steps.in_the_way(&gap).is_empty() => step,
            _ => GapStep::DecideMatch,
        };
        (gap, step)
    };
    let gaps: Vec<(Gap, GapStep)> = gaps.into_iter().map(with_step).collect();
    let view_of = |(gap, step): &(Gap, GapStep)| GapView {
        undecided: steps.undecided.records_for(gap),
        ..GapView::of(gap.clone(), *step)
    };
    let view = GapsView { gaps: gaps.iter().map(view_of).collect(), dismissed, idle_rules };
    let groups = by_change(&gaps);
    let shown = if all { usize::MAX } else { GAPS_SHOWN };
    // Only operators can act on gaps.
    let is_operator = node.caller().role() == Role::Operator;
    let options = session.output.repeated_options().clone();
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        let options = is_operator.then_some(&options);
        for group in groups.iter().take(shown) {
            match group[..] {
                [only] => view_of(only).on(&mut page, options),
                _ => show_equal_changes(&mut page, group, all, options),
            }
        }
        page.finish()
    })?;
    if session.output.format() == Format::Table && groups.len() > shown {
        session.output.note(&format!(
            "the first {shown} are shown: --all shows every one, and --kind, --member and --programme some of them"
        ));
    }
    let dismissed = if view.dismissed == 0 { String::new() } else { format!("; {} dismissed", view.dismissed) };
    // A pair that nobody has decided can hide gaps.
    let is_unsure = view.gaps.is_empty() && steps.undecided.all().len() > 0;
    let count = if is_unsure { "no gap so far".to_owned() } else { counted(view.gaps.len(), "gap") };
    session.output.note(&format!("{count}{dismissed}"));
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
    // Only gaps that were shown are named, because each must be read first.
    let seen = groups.iter().take(shown).flatten().filter(|(_, step)| *step == GapStep::ReadAndAmend);
    let seen: Vec<&Gap> = seen.map(|(gap, _)| gap).collect();
    if is_operator && seen.len() > 1 && session.output.format() == Format::Table {
        let command = advice::draft_by_ids(&seen);
        session
            .output
            .note(&format!("once you have read these remarks and reasons, and none ends a listing:  {command}"));
    }
    if !is_operator && !view.gaps.is_empty() {
        session.output.note("a desk officer can close or dismiss them");
    } else if view.gaps.iter().any(|gap| matches!(gap.step, GapStep::Draft | GapStep::Amend | GapStep::Attach)) {
        session
            .output
            .note("next:  comity gaps draft --tier official  drafts new entries, details, posts and measures");
    }
    Ok(())
}

/// Several gaps of one change, with the first of their entries unless `all` are wanted.
fn show_equal_changes(page: &mut Page, group: &[&(Gap, GapStep)], all: bool, options: Option<&RepeatedOptions>) {
    let Some((first, step)) = group.first() else { return };
    let gaps: Vec<&Gap> = group.iter().map(|(gap, _)| gap).collect();
    page.heading(&format!("{}  {}", counted(gaps.len(), "gap"), first.kind_name.replace('_', " ")));
    page.field("what", &first.change);
    let named = gaps.iter().take(if all { usize::MAX } else { RECORDS_SHOWN });
    let mut entries: Vec<String> =
        named.map(|gap| format!("{} {}", text_or_empty(gap.entry.as_ref()), gap.subject)).collect();
    let more = gaps.len() - entries.len();
    entries.extend((more > 0).then(|| format!("and {more} more")));
    page.field("entries", entries.join("; "));
    if let Some(options) = options {
        page.command("next", &options.in_command(&advice::next_for_all(&gaps, *step)));
    }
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

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use comity_client::Coded;
    use comity_core::official::gaps::{GapKind, Remedy};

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
            change: String::new(),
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
