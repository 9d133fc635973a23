//! Dismisses gaps, reopens them, and shows the dismissed ones.

use std::collections::BTreeSet;

use comity_client::answer::GapJudgement;
use comity_core::counted;
use comity_core::official::gaps::GapId;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::Serialize;

use super::options::{DismissOptions, JudgeOptions};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::selection::Selection;
use crate::input::time_argument;

/// The most gaps that a node dismisses at once.
const GAPS_MAX: usize = 1_000;

/// Dismisses all of them, or none. For one gap the answer is its judgement.
pub(super) async fn dismiss(options: DismissOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let DismissOptions { gap, reason } = options;
    let gaps: Vec<GapId> = BTreeSet::from_iter(gap).into_iter().collect();
    if let [gap] = gaps[..] {
        return judge(JudgeOptions { gap, reason }, false, session).await;
    }
    if gaps.len() > GAPS_MAX {
        return Err(Failure::usage(format!("{} gaps: dismiss at most {GAPS_MAX} at once", gaps.len())));
    }
    let node = session.node_for_lists().await?;
    let asked = CallContext::about(format!("nothing was dismissed; one of these {} gaps", gaps.len()), "comity gaps");
    GapJudgement::dismiss_all(&node, &gaps, &reason).await.map_err(|error| asked.refused(error))?;
    let view = DismissedNowView { ids: gaps.iter().map(GapId::to_string).collect() };
    session.output.show(&view, |_| format!("{} dismissed", counted(gaps.len(), "gap")))
}

pub(super) async fn judge(options: JudgeOptions, reopen: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    let JudgeOptions { gap, reason } = options;
    let look = if reopen { "comity gaps dismissed" } else { "comity gaps" };
    let asked = CallContext::about(gap.to_string(), look);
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

pub(super) async fn list_dismissed(selection: &Selection, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("dismissed gaps", "comity node status");
    let mut found = GapJudgement::dismissed(&node).await.map_err(|error| asked.refused(error))?;
    found.retain(|it| selection.matches(&[&it.id.to_string(), &it.subject, &it.what, &it.reason]));
    let left_out = selection.limit.cut(&mut found, session.output.format());
    let view = DismissedView { dismissed: found };
    session.output.show(&view, |style| {
        let rows = view.dismissed.iter().map(|d| {
            let decided = time_argument::minute(d.time);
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
struct DismissedNowView {
    ids: Vec<String>,
}

#[derive(Debug, Clone, Serialize)]
struct DismissedView {
    dismissed: Vec<GapJudgement>,
}
