//! `comity gaps draft` and `comity gaps --apply drafts`.

use std::collections::BTreeMap;

use comity_client::answer::{GapDraft, GapDrafts, GapFilter, Gaps, NewDraft};
use comity_client::{GapStep, Node};
use comity_core::official::gaps::{GapId, GapKind, GivenParts};
use comity_core::records::marking::Marking;
use comity_core::{Violations, counted};
use comity_offline::failure::Failure;

use super::drafts_view::DraftsView;
use super::incomplete;
use super::options::{DraftOptions, FilterOptions};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::official::matching::undecided_pairs;

/// Each call drafts up to 1,000 proposals and 1,000 measures.
const CALLS_MAX: usize = 100;
const WORKING: &str = "comparing the lists and drafting";

/// Drafts with one approval for each measure.
pub(super) async fn singly(
    filter: &FilterOptions,
    marking: &Marking,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    let (node, filter) = (session.node_for_long().await?, filter.to_filter());
    session.output.working(WORKING);
    let made = GapDrafts::create(&node, &filter, marking).await.map_err(|error| call_context().refused(error))?;
    let (view, options) = (DraftsView::of(&made), session.output.repeated_options().clone());
    session.output.show(&view, |style| view.each_in_full(style, &options))?;
    summarise(&made, &filter, (&GivenParts::default(), ""), session);
    note_delisted(&node, &filter, session).await;
    note_skipped(&node, &filter, &made, session).await;
    Ok(())
}

/// Drafts with one approval for up to 1,000 measures.
pub(super) async fn together(options: DraftOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (mut filter, given) = (options.filter.to_filter(), options.given());
    let mut violations = Violations::default();
    given.check("measure", &mut violations);
    violations.into_result().map_err(|violations| {
        Failure::error("the measure is invalid; nothing was sent").fields(&violations).next("comity gaps draft --help")
    })?;
    let marking = options.marking.marking(session).await?;
    if marking.is_none() && filter.kinds.iter().any(|kind| *kind != GapKind::MissingMeasure) {
        return Err(Failure::usage("--tier: without a marking, only measures are drafted")
            .next("comity gaps draft --tier official"));
    }
    let node = session.node_for_long().await?;
    if marking.is_none() {
        filter = filter.for_measures(node.member());
    }
    let call = async || {
        let made = GapDrafts::create_together(&node, &filter, marking.as_ref(), &given, options.replace).await;
        made.map_err(|error| call_context().refused(error))
    };
    session.output.working(WORKING);
    let (mut made, mut ended) = (call().await?, Ok(()));
    for _ in 1..CALLS_MAX {
        if made.more == 0 || ended.is_err() {
            break;
        }
        session.output.note(&format!("{} drafted, {} to go", made.drafts.len(), counted(made.more, "gap")));
        session.output.working(WORKING);
        // After an error, what was drafted before is still shown.
        ended = call().await.map(|next| made.add(next));
    }
    let (view, repeated) = (DraftsView::of(&made), session.output.repeated_options().clone());
    session.output.show(&view, |style| view.in_short(style, &repeated))?;
    summarise(&made, &filter, (&given, if options.replace { " --replace" } else { "" }), session);
    note_delisted(&node, &filter, session).await;
    if !options.replace {
        note_skipped(&node, &filter, &made, session).await;
    }
    for entry in &made.ambiguous {
        session.output.note(&format!(
            "not replaced: {entry} has several of this member's measures whose gaps are not dismissed, or the new one \
             would be invalid or begin in the future. Attach and end them one by one:  comity measure list {entry}"
        ));
    }
    if options.replace {
        session.output.note("only measures on subjects in the imported lists of this member, or of bodies that it implements, were compared; replaced ones stay published as ended");
    } else if marking.is_none() && made.drafts.is_empty() && made.incomplete.is_empty() {
        session.output.note("without --tier, only this member's measures are drafted");
    }
    let is_proposal = |draft: &&GapDraft| matches!(draft.what, NewDraft::Proposal(_));
    if ended.is_ok() && made.drafts.iter().filter(is_proposal).count() > 1 {
        let undecided = undecided_pairs(&node).await?.all().len();
        if undecided > 0 {
            session.output.note(&format!(
                "undecided: whether {} may be one subject, which may now have two drafts: comity match review",
                counted(undecided, "pair of records")
            ));
        }
    }
    ended
}

/// Says how many subjects a filter for new entries has skipped because the members have delisted them.
async fn note_delisted(node: &Node, filter: &GapFilter, session: &mut Session<'_>) {
    let is_new_entry = |kind: &GapKind| matches!(kind, GapKind::MissingEntry | GapKind::DelistedBefore);
    if !filter.ids.is_empty() || !(filter.kinds.is_empty() || filter.kinds.iter().any(is_new_entry)) {
        return;
    }
    let filter = GapFilter { kinds: vec![GapKind::DelistedBefore], ..filter.clone() };
    if let Ok(Some(skipped)) = Gaps::page(node, &filter, 0, "").await
        && !skipped.gaps.is_empty()
    {
        let count = counted(skipped.gaps.len(), "delisted subject");
        session.output.note(&format!("not drafted: {count}:  comity gaps --kind delisted_before"));
    }
}

/// Says why gaps were skipped that a draft can close.
async fn note_skipped(node: &Node, filter: &GapFilter, made: &GapDrafts, session: &mut Session<'_>) {
    if made.left == 0 {
        return;
    }
    let Ok(Some(found)) = Gaps::all(node, filter).await else { return };
    let mut skipped = BTreeMap::<&str, Vec<GapId>>::new();
    for gap in &found.gaps {
        let is_of_sentences = matches!(gap.kind, Some(GapKind::NewAtSource | GapKind::ChangedAtSource));
        let why = match gap.step(node.member()) {
            GapStep::Reconsider if filter.ids.is_empty() => {
                "about what an amendment has removed or this member has ended"
            }
            GapStep::ReadAndAmend if filter.ids.is_empty() => "about remarks or reasons, which only their ids draft",
            GapStep::Amend | GapStep::ReadAndAmend | GapStep::Reconsider if is_of_sentences => {
                "whose entry has an undecided amendment, or no room for more text"
            }
            _ => continue,
        };
        skipped.entry(why).or_default().push(gap.id);
    }
    for (why, ids) in skipped {
        let Some(first) = ids.first() else { continue };
        session
            .output
            .note(&format!("not drafted: {} {why}, such as:  comity gaps --gap {first}", counted(ids.len(), "gap")));
    }
}

fn call_context() -> CallContext {
    CallContext::about("drafts", "comity gaps")
}

/// Says how much was drafted, and what to do about the rest.
fn summarise(made: &GapDrafts, filter: &GapFilter, (given, flag): (&GivenParts, &str), session: &mut Session<'_>) {
    let mut summary = format!("{} drafted", made.drafts.len());
    if made.drafted_before > 0 {
        // An open amendment of a gap's entry need not have the gap, which then waits for the next one.
        summary.push_str(&format!(
            "; {} with an undecided draft for it or its entry",
            counted(made.drafted_before, "gap")
        ));
    }
    if made.left > 0 {
        summary.push_str(&format!("; {} left", counted(made.left, "gap")));
    }
    session.output.note(&summary);
    if made.more > 0 {
        session.output.note(&format!("repeat the command for {}", counted(made.more, "more gap")));
    }
    if made.incomplete_count > 0 {
        session.output.note(&format!(
            "not drafted: {} for which the list does not give the legal act, the date or what is imposed; give them with",
            counted(made.incomplete_count, "measure")
        ));
        for (command, count) in incomplete::commands(&made.incomplete, filter, given) {
            session.output.note(&format!("  {command}{flag}  # {}", counted(count, "measure")));
        }
        if !given.imposes.is_empty() && made.incomplete.iter().any(|it| it.missing.imposes) {
            session
                .output
                .note("a list that is known to freeze nothing gets no asset freeze: name what it does impose");
        }
        if made.incomplete.iter().filter(|it| it.missing.from).count() > 1 {
            session.output.note("--from gives all of them one date, and the approver sees it as typed. If they were listed on different days, add --entry for each day");
        }
    }
    if made.left > made.more.saturating_add(made.incomplete_count) {
        session.output.note(match flag {
            "" => "for what each of the other gaps needs:  comity gaps",
            _ => "a measure whose gap is dismissed is not replaced:  comity gaps dismissed",
        });
    }
    // An amendment keeps the statement of its entry, and lacks nothing.
    if made.drafts.iter().any(|draft| matches!(draft.what, NewDraft::Proposal(_)) && draft.entry.is_none()) {
        session.output.note("a draft of a new entry can be tabled once you have completed its statement of case");
    }
}
