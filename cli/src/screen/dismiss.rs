//! `comity screen dismiss`.

use std::path::PathBuf;

use clap::Args;
use comity_screen::{Alert, Dismissal, Dismissals, has_receipts};

use crate::failure::Failure;
use crate::output::Output;

const TEXT_MAX_CHARS: usize = 1_000;

#[derive(Debug, Clone, Args)]
pub(super) struct DismissOptions {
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
    #[arg(long, value_name = "NAME", value_parser = text, env = if cfg!(windows) { "USERNAME" } else { "USER" }, hide_env_values = true)]
    by: String,
    /// Take the dismissals back, so that these are hits again
    #[arg(long)]
    undo: bool,
}

fn text(typed: &str) -> Result<String, String> {
    match typed.trim().chars().count() {
        1..=TEXT_MAX_CHARS => Ok(typed.trim().to_owned()),
        _ => Err(format!("expected 1 to {TEXT_MAX_CHARS} characters")),
    }
}

pub(super) fn run(options: &DismissOptions, output: &mut Output) -> Result<(), Failure> {
    let DismissOptions { alerts, receipts, reason, by, undo } = options;
    if !has_receipts(receipts) {
        return Err(Failure::error(format!("{} has no receipts", receipts.display()))
            .next("name the folder that you gave to `comity screen --receipts`"));
    }
    let at = comity_system::now();
    let line =
        |alert: &Alert| Dismissal { alert: *alert, dismissed: !undo, reason: reason.clone(), by: by.clone(), at };
    let added = Dismissals::add(receipts, alerts.iter().map(line).collect()).map_err(Failure::error)?;
    let said = |alert: &Alert| match (added.iter().any(|line| line.alert == *alert), undo) {
        (true, false) => format!("{alert} is dismissed, until the customer or the entry changes."),
        (true, true) => format!("{alert} is a hit again."),
        (false, false) => format!("{alert} was dismissed already, and keeps its reason."),
        (false, true) => format!("{alert} was not dismissed."),
    };
    output.show(&added, |_| alerts.iter().map(said).collect::<Vec<_>>().join("\n"))
}
