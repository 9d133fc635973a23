//! `approve yes` for a set: strikes items, waits until the rest is carried out, and says what became of each.

use std::time::{Duration, Instant};

use comity_client::answer::{Approval, ApprovalBatch, ApprovalState, BatchItem, ItemState};
use comity_client::{BatchToSign, CallError, Node};
use comity_core::counted;
use comity_core::messages::reason::Reason;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::clean;
use indicatif::{ProgressBar, ProgressStyle};

use super::batch_page::{BatchView, items_table};
use super::calls::{about, not_approved};
use super::{batch_signing, item_page, outcome, seen_versions, strike, summary};
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

/// How often the node is asked about a set that it is carrying out.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The longest interval, for a node that answers slowly. Each answer has the whole set, and takes time from carrying it
/// out.
const POLL_INTERVAL_MAX: Duration = Duration::from_secs(10);

pub(super) async fn approve(
    session: &mut Session<'_>,
    node: &Node,
    approval: &Approval,
    strike: &[String],
    yes: bool,
) -> Result<(), Failure> {
    let repeat = |failure| strike::repeat_in(failure, &approval.id, strike);
    let decided = decide(session, node, approval, strike, yes).await.map_err(repeat)?;
    let reported = report(session, node, &decided).await;
    if decided.state == ApprovalState::Pending { reported.map_err(repeat) } else { reported }
}

async fn decide(
    session: &mut Session<'_>,
    node: &Node,
    approval: &Approval,
    strike: &[String],
    yes: bool,
) -> Result<Approval, Failure> {
    let id = &approval.id;
    session.output.working("reading the items");
    let items = BatchItem::all(node, id).await.map_err(|error| about(id).refused(error))?;
    let ids: Vec<_> = items.iter().map(|item| (item.number, item.id.as_str())).collect();
    let struck = strike::numbers(strike, &ids).map_err(|problem| {
        Failure::usage(format!("--strike: {problem}; nothing was approved")).next(format!("comity approve show {id}"))
    })?;
    let kept = items.iter().filter(|item| item.is_open() && !struck.contains(&item.number));
    seen_versions::ensure_items_shown(session, id, approval.is_by(node.caller()), kept.clone())?;
    let kept = kept.map(|item| (item.number, !item.attention.is_empty()));
    if let Some(warning) = seen_versions::shown_items(session, id).never_shown(kept) {
        session.output.note(&warning);
    }
    let mut signatures = Vec::new();
    if approval.needs_signature() {
        let to_sign = BatchToSign::check(node, approval, &items, &struck).explained()?;
        if !to_sign.commands().is_empty() {
            signatures = batch_signing::confirm_and_sign(session, node, &to_sign, yes)?;
        }
    }
    session.output.working("approving");
    let decided = Approval::approve_set(node, id, &approval.etag, &struck, &signatures).await;
    wait_until_finished(session, node, decided.map_err(|error| not_approved(id, error))?).await
}

/// Waits for as long as the node carries the set out.
async fn wait_until_finished(
    session: &mut Session<'_>,
    node: &Node,
    mut approval: Approval,
) -> Result<Approval, Failure> {
    // Ends the line that shows the previous step.
    session.output.flush()?;
    let is_shown = session.output.can_draw_progress() && approval.state == ApprovalState::Running;
    let bar = if is_shown { ProgressBar::new(0) } else { ProgressBar::hidden() };
    let style = ProgressStyle::with_template("{bar:40} {pos} of {len}, {elapsed}; the node goes on if you stop this");
    bar.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    let mut pause = POLL_INTERVAL;
    while approval.state == ApprovalState::Running {
        if let Some(set) = &approval.set {
            bar.set_length(set.items.saturating_sub(set.struck) as u64);
            bar.set_position((set.done + set.not_done) as u64);
        }
        tokio::time::sleep(pause).await;
        let began = Instant::now();
        let polled = Approval::get(node, &approval.id).await;
        pause = (20 * began.elapsed()).clamp(POLL_INTERVAL, POLL_INTERVAL_MAX);
        match polled {
            Ok(now) => approval = now,
            Err(error) if is_overload(&error) => {}
            Err(error) => {
                bar.finish_and_clear();
                session.output.note("the batch is approved, and it is not known how far the node has carried it out");
                let id = &approval.id;
                return Err(about(id).refused(error).next(format!("comity approve show {id}")));
            }
        }
    }
    bar.finish_and_clear();
    Ok(approval)
}

/// Whether the node is running, and has too much to do for this call.
fn is_overload(error: &CallError) -> bool {
    matches!(error.reason(), Some(Reason::TooBusy | Reason::TooSlow))
}

async fn report(session: &mut Session<'_>, node: &Node, approval: &Approval) -> Result<(), Failure> {
    let id = &approval.id;
    if approval.state != ApprovalState::Pending {
        seen_versions::forget(session, id);
    }
    // INVARIANT: the exit code says what became of the set, whether or not its items can be read afterwards.
    let mut items = BatchItem::without_texts(node, id).await.unwrap_or_else(|error| {
        session.output.note(&format!("warning: the items are not shown: {error}. See  comity approve show {id}"));
        Vec::new()
    });
    items.sort_by_key(|item| item.number);
    let words = outcome::in_words(approval);
    session.output.show(&BatchView { approval, items: &items }, |style| {
        // What was not done comes last, where it stays on the screen.
        let mut rows: Vec<_> = items.iter().map(|item| (item, item_page::result(item))).collect();
        rows.sort_by_key(|(item, _)| (item.state != ItemState::Done, item.state != ItemState::Struck));
        let (summary, table) = (clean(&summary::of(approval)), items_table(style, "RESULT", rows));
        format!("{id}  {}: {summary}\n{}\n\n{table}", approval.state, clean(&words))
    })?;
    let Some((exit, problem)) = failure(approval.state, &approval.set.clone().unwrap_or_default(), &words) else {
        return Ok(());
    };
    let next = match approval.state {
        ApprovalState::Pending => {
            format!("comity node status, then  comity approve yes {id}  to submit the rest again")
        }
        _ => format!("comity approve show {id}"),
    };
    Err(Failure::new(exit, format!("approval {id}: {problem}")).next(next))
}

/// `None` if everything was done that was not struck.
fn failure(state: ApprovalState, set: &ApprovalBatch, outcome: &str) -> Option<(Exit, String)> {
    match state {
        ApprovalState::Done if set.not_done == 0 => None,
        ApprovalState::Pending => {
            let open = set.items.saturating_sub(set.done + set.not_done + set.struck);
            Some((
                Exit::NoQuorum,
                format!("{} done, {open} not confirmed yet: it waits again", counted(set.done, "item")),
            ))
        }
        _ => Some((Exit::Error, format!("approved, and not all of it was carried out: {outcome}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_set_that_was_done_except_for_struck_items_succeeds() {
        let exit = |state, done, not_done| {
            let set = ApprovalBatch { items: 4, done, not_done, struck: 1, ..ApprovalBatch::default() };
            failure(state, &set, "").map(|(exit, _)| exit)
        };
        assert_eq!(exit(ApprovalState::Done, 3, 0), None);
        assert_eq!(exit(ApprovalState::Done, 2, 1), Some(Exit::Error));
        assert_eq!(exit(ApprovalState::Failed, 0, 3), Some(Exit::Error));
        assert_eq!(exit(ApprovalState::Pending, 1, 0), Some(Exit::NoQuorum));
    }
}
