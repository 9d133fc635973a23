//! `comity screen renew`: seals the decisions of an earlier version, once a person has seen their whole rows.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::counted;
use comity_screen::{DecisionKind, FileSettings, Receipt, Renewable, Renewal, Renewals, Screening};

use super::customers::{CustomerOptions, FileOptions};
use super::decide::Author;
use super::earlier_results;
use super::lists::ListOptions;
use super::receipts::{Receipts, refused_decisions};
use super::verify::invalid;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::known_voters;
use crate::page::one_line;
use crate::session::Session;

pub(super) const HELP: &str = "Example:
  comity screen renew receipts/receipt-20270105T060000Z-c07d2c274294.jsonl --key screening.key \\
    --results results.csv --customers customers.csv --map map.toml --list un-xml:un.xml --by Weber

Give the customers, results and lists of the receipt's day, and the map that your screenings will use from now on.
It lists each decision with its whole row, and asks before it seals them.";

#[derive(Debug, Clone, Args)]
pub(super) struct RenewOptions {
    /// The last receipt of the earlier version, in its folder
    receipt: PathBuf,
    /// The key with which it was made
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// What that run wrote with -o csv, jsonl or json; needed for rows that are read in another way today
    #[arg(long, value_name = "FILE")]
    results: Option<PathBuf>,
    #[command(flatten)]
    author: Author,
    /// Seal the listed decisions without asking
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    lists: ListOptions,
    #[command(flatten)]
    customers: CustomerOptions,
    #[command(flatten)]
    file: FileOptions,
}

pub(super) fn run(options: &RenewOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let path = options.receipt.as_path();
    let beside = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let receipts = Receipts::open(beside, &options.key)?;
    let renewals = find(options, &receipts, session)?;
    session.output.show(&renewals, |_| in_words(&renewals))?;
    session.output.flush()?;
    if renewals.renewable.is_empty() {
        return Ok(());
    }
    let decisions = counted(renewals.renewable.len(), "decision");
    session.confirm(&format!("This seals {decisions}, each for the row that is shown"), "yes", options.yes)?;
    // The confirmations come first, so that an interruption cannot leave only what clears somebody.
    for kind in [DecisionKind::Confirmation, DecisionKind::Dismissal] {
        let lines = renewals.renewable.iter().filter(|it| it.kind == kind).map(|it| it.decision.clone());
        receipts.folder.decide(kind, lines.collect(), &BTreeSet::new()).map_err(refused_decisions)?;
    }
    session.output.note(&format!("Sealed {decisions}."));
    Ok(())
}

/// Screens the customers of the receipt again, as of its day.
fn find(options: &RenewOptions, receipts: &Receipts, session: &mut Session<'_>) -> Result<Renewals, Failure> {
    let path = options.receipt.as_path();
    let receipt = Receipt::open(path, receipts.folder.key.clone()).map_err(|error| invalid(path, error))?;
    let run = receipt.run.clone();
    let decisions = receipts.folder.decisions(None).map_err(refused_decisions)?;
    let results = options.results.as_deref().map(earlier_results::read).transpose()?.unwrap_or_default();
    let settings = with_defaults(options.file.settings()?, run.file);
    let customers = options.customers.open(&settings, None, session.output)?;
    session.output.working("reading the lists");
    let lists = options.lists.read(session, run.at, |session, dir, (entries, _)| {
        known_voters::warn(session.output, dir, entries.proven().list());
        Ok(())
    })?;
    let screening = Screening::new(lists, run.min_score, run.at);
    let mut renewal = Renewal::new(receipt, &decisions, &results, screening.lists()).map_err(|it| invalid(path, it))?;
    let bar = customers.progress_bar(session.output);
    customers.screen(&screening, &bar, |answers| {
        answers.iter().for_each(|answer| renewal.add(answer));
        Ok(())
    })?;
    let (then, now) = renewal.customers();
    if then != now {
        let problem = format!("{} has {}, and the file has {now}", path.display(), counted(then, "customer"));
        return Err(Failure::new(Exit::Different, problem).next("repeat this with the customers of that day"));
    }
    Ok(renewal.finish(&options.author.by, comity_system::now()))
}

/// The file is read as on the receipt's day, unless an option says otherwise.
fn with_defaults(given: FileSettings, then: FileSettings) -> FileSettings {
    let has_sheets = given.sheet.is_some();
    FileSettings {
        map: given.map.or(then.map),
        sheet: given.sheet.or(then.sheet),
        further_sheets: if has_sheets { given.further_sheets } else { then.further_sheets },
        dates: given.dates.or(then.dates),
        encoding: given.encoding.or(then.encoding),
    }
}

fn in_words(Renewals { renewable, not_renewed, not_in_receipt }: &Renewals) -> String {
    let mut lines = Vec::new();
    for Renewable { kind, decision, row, entry } in renewable {
        let said = format!(
            "{}: {} ({}, {})",
            kind.state(),
            decision.reason,
            decision.by,
            decision.at.to_jiff().strftime("%F")
        );
        lines.extend([row.clone(), format!("  {}", one_line(entry)), format!("  {}", one_line(&said))]);
    }
    lines.extend(not_renewed.iter().map(|(alert, cause)| format!("NOT RENEWED: {alert}: {cause}.")));
    lines.push(format!("{} can be renewed.", counted(renewable.len(), "decision")));
    if *not_in_receipt > 0 {
        let others = counted(*not_in_receipt, "other");
        lines.push(format!("This receipt lacks {others}. Decide their alerts again when they come."));
    }
    lines.join("\n")
}
