//! `comity screen dismiss` and `comity screen confirm`.

use std::path::PathBuf;

use clap::Args;
use comity_screen::{Alert, Decision, DecisionKind, Decisions, DecisionsError, has_receipts, unknown_alerts};

use crate::failure::Failure;
use crate::output::Output;

const TEXT_MAX_CHARS: usize = 1_000;

#[derive(Debug, Clone, Args)]
pub(super) struct DecideOptions {
    /// The codes of the alerts, from a screening with --receipts
    #[arg(required = true, value_name = "ALERT")]
    alerts: Vec<Alert>,
    /// The folder of that screening's receipt
    #[arg(long, value_name = "DIR")]
    receipts: PathBuf,
    /// Why. It is stored as you write it, so leave out the customer's name
    #[arg(long, value_name = "TEXT", value_parser = text)]
    reason: String,
    /// Who has decided it
    #[arg(long, value_name = "NAME", value_parser = text)]
    #[arg(env = if cfg!(windows) { "USERNAME" } else { "USER" }, hide_env_values = true)]
    by: String,
    /// Take the decisions back, so that these are undecided hits again
    #[arg(long)]
    undo: bool,
}

fn text(typed: &str) -> Result<String, String> {
    match typed.trim().chars().count() {
        1..=TEXT_MAX_CHARS => Ok(typed.trim().to_owned()),
        _ => Err(format!("expected 1 to {TEXT_MAX_CHARS} characters")),
    }
}

pub(super) fn run(kind: DecisionKind, options: &DecideOptions, output: &mut Output) -> Result<(), Failure> {
    let DecideOptions { alerts, receipts, reason, by, undo } = options;
    if !has_receipts(receipts) {
        return Err(Failure::error(format!("{} has no receipts", receipts.display()))
            .next("name the folder that you gave to `comity screen --receipts`"));
    }
    // The receipt of an alert may have been archived, and the decision then counts in the next screening.
    for alert in unknown_alerts(receipts, alerts) {
        output.note(&format!(
            "warning: no receipt in {} has {alert}. If it is from a screening with another folder, decide it there",
            receipts.display()
        ));
    }
    let (at, state) = (comity_system::now(), kind.state());
    let [dismissed, confirmed] =
        [DecisionKind::Dismissal, DecisionKind::Confirmation].map(|it| (it == kind).then_some(!undo));
    let line = |&alert| Decision { alert, dismissed, confirmed, reason: reason.clone(), by: by.clone(), at };
    let added = Decisions::add(receipts, kind, alerts.iter().map(line).collect()).map_err(|error| match error {
        DecisionsError::Contradicts { earlier, .. } => {
            let verb = if earlier == DecisionKind::Dismissal { "dismiss" } else { "confirm" };
            Failure::error(error).next(format!("take that back with `comity screen {verb} --undo`, and repeat this"))
        }
        _ => Failure::error(error),
    })?;
    let said = |alert: &Alert| match (added.iter().any(|line| line.alert == *alert), undo) {
        (true, false) => format!("{alert} is {state}, until the customer or the entry changes."),
        (true, true) if kind == DecisionKind::Dismissal => format!("{alert} is a hit again."),
        (true, true) => format!("{alert} is undecided again."),
        (false, false) => format!("{alert} was {state} already, and keeps its reason."),
        (false, true) => format!("{alert} was not {state}."),
    };
    output.show(&added, |_| alerts.iter().map(said).collect::<Vec<_>>().join("\n"))
}
