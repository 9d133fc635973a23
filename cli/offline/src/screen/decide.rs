//! `comity screen dismiss` and `comity screen confirm`.

use std::collections::BTreeSet;
use std::path::PathBuf;

use clap::Args;
use comity_screen::{Alert, AlertKind, Decision, DecisionKind, NOT_CHECKED_DISMISSAL_DAYS};

use super::receipts::{Receipts, refused_decisions};
use crate::exit::Exit;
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
    /// The secret key of the receipts, which seals the decisions
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Why. It is stored as you write it, so leave out the customer's name
    #[arg(long, value_name = "TEXT", value_parser = text)]
    reason: String,
    #[command(flatten)]
    author: Author,
    /// Take the decisions back, so that these are undecided hits again
    #[arg(long)]
    undo: bool,
}

#[derive(Debug, Clone, Args)]
pub(super) struct Author {
    /// Who has decided it
    #[arg(long, value_name = "NAME", value_parser = text)]
    #[arg(env = if cfg!(windows) { "USERNAME" } else { "USER" }, hide_env_values = true)]
    pub(super) by: String,
}

fn text(typed: &str) -> Result<String, String> {
    match typed.trim().chars().count() {
        1..=TEXT_MAX_CHARS => Ok(typed.trim().to_owned()),
        _ => Err(format!("expected 1 to {TEXT_MAX_CHARS} characters")),
    }
}

pub(super) fn run(kind: DecisionKind, options: &DecideOptions, output: &mut Output) -> Result<(), Failure> {
    let DecideOptions { alerts, receipts, key, reason, author: Author { by }, undo } = options;
    let folder = Receipts::open(receipts, key)?.folder;
    if !folder.has_receipts() {
        return Err(Failure::error(format!("{} has no receipts", receipts.display()))
            .next("name the folder that you gave to `comity screen --receipts`"));
    }
    // A line that is sealed with another key would stop every later screening.
    if !folder.has_receipt_of_key() {
        let problem = format!("the receipts in {} were not made with {}", receipts.display(), key.display());
        return Err(Failure::new(Exit::VerificationFailed, problem).next("repeat this with the key of the screening"));
    }
    let asked: BTreeSet<Alert> = alerts.iter().copied().collect();
    let found = folder.find(&asked);
    // The receipt of an alert may have been archived, and the decision then counts in the next screening.
    for alert in asked.iter().filter(|alert| !found.contains_key(alert)) {
        output.note(&format!(
            "warning: no receipt in {} has {alert}. If it is from a screening with another folder, decide it there",
            receipts.display()
        ));
    }
    let lapses = |alert: &Alert| kind == DecisionKind::Dismissal && found.get(alert) == Some(&AlertKind::NotChecked);
    let lapsing: BTreeSet<Alert> = asked.iter().copied().filter(lapses).collect();
    let at = comity_system::now();
    let state = kind.state();
    let [dismissed, confirmed] = DecisionKind::ALL.map(|it| (it == kind).then_some(!undo));
    let line = |&alert| Decision {
        alert,
        dismissed,
        confirmed,
        reason: reason.clone(),
        by: by.clone(),
        at,
        renews: None,
        seal: None,
    };
    let added = folder.decide(kind, alerts.iter().map(line).collect(), &lapsing).map_err(refused_decisions)?;
    let said = |alert: &Alert| match (added.iter().any(|line| line.alert == *alert), undo) {
        (true, false) if lapses(alert) => {
            format!("{alert} is {state} for {NOT_CHECKED_DISMISSAL_DAYS} days, unless the row changes.")
        }
        (true, false) => format!("{alert} is {state}, until the row or the entry changes."),
        (true, true) if kind == DecisionKind::Dismissal => format!("{alert} is a hit again."),
        (true, true) => format!("{alert} is undecided again."),
        (false, false) => format!("{alert} was {state} already, and keeps its reason."),
        (false, true) => format!("{alert} was not {state}."),
    };
    output.show(&added, |_| alerts.iter().map(said).collect::<Vec<_>>().join("\n"))
}
