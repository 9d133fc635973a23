//! `comity screen`: checks customers against lists, without a node.

mod customers;
mod dismiss;
mod key;
mod lists;
mod renewal;
mod report;
mod routes;
mod serve;
mod verify;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use comity_names::DEFAULT_MIN_SCORE;
use comity_screen::{Dismissals, FileSettings, FileSummary, LOWEST_MIN_SCORE, ReceiptWriter, Screening};

use self::customers::{CustomerOptions, FileOptions};
use self::lists::ListOptions;
use self::report::Report;
use crate::failure::Failure;
use crate::known_voters::OlderOption;
use crate::list::accept_as_current;
use crate::session::Session;

pub(crate) const HELP: &str = "Examples:
  comity screen --name 'Oskar Dravenne' --folder ./list --genesis genesis.json
  comity screen --customers customers.xlsx --list un-xml:consolidated.xml -o csv > results.csv
  comity screen --customers customers.csv --list un-xml:un.xml --strict --receipts receipts --key screening.key
  comity screen --serve --folder ./list --genesis genesis.json

The table has hits, and customers that were not checked. -o csv and -o jsonl have every customer.
Exit codes: 0 no hit among those that were checked, 10 a hit, 11 with --strict no hit but something was left out,
8 the folder is not proven or is older, 1 an error, or no customer could be checked";

#[derive(Debug, Clone, Args)]
#[command(subcommand_negates_reqs = true, args_conflicts_with_subcommands = true)]
pub(crate) struct ScreenOptions {
    #[command(subcommand)]
    verb: Option<Verb>,
    #[command(flatten)]
    lists: ListOptions,
    #[command(flatten)]
    older: OlderOption,
    /// The lowest score of a hit, from 50 to 100. A lower one finds more, and raises more false alarms
    #[arg(long, value_name = "SCORE", default_value_t = DEFAULT_MIN_SCORE, value_parser = clap::value_parser!(u8).range(i64::from(LOWEST_MIN_SCORE)..=100))]
    min_score: u8,
    /// Exit with 11 if there is no hit, but a customer, a sheet, rows or a column with names were not checked
    #[arg(long)]
    strict: bool,
    /// Write a receipt into this folder, and set aside the false alarms that are dismissed there
    #[arg(long, value_name = "DIR", requires = "key")]
    receipts: Option<PathBuf>,
    /// The secret key of the receipts, from `comity screen key`
    #[arg(long, value_name = "FILE", requires = "receipts")]
    key: Option<PathBuf>,
    /// Answer the programs of this machine as yente does, at this address [default: 127.0.0.1:8000]
    #[arg(long, value_name = "ADDRESS", num_args = 0..=1, default_missing_value = "127.0.0.1:8000", group = "whom")]
    #[arg(conflicts_with_all = ["strict", "receipts", "key", "NameOptions", "FileOptions"])]
    serve: Option<SocketAddr>,
    /// With --serve, answer only requests for this host, such as localhost; may be repeated [default: any]
    #[arg(long, value_name = "HOST", conflicts_with_all = ["name", "text", "customers"])]
    allow_host: Vec<String>,
    #[command(flatten)]
    customers: CustomerOptions,
    #[command(flatten)]
    file: FileOptions,
}

#[derive(Debug, Clone, Subcommand)]
enum Verb {
    /// Make the secret key for receipts, once
    Key {
        /// A new file, outside the folder of the receipts
        file: PathBuf,
    },
    /// Repeat the screening of a receipt from that day's customers and lists, and compare
    #[command(after_long_help = verify::HELP)]
    Verify(Box<verify::VerifyOptions>),
    /// Dismiss false alarms, until the customer or the entry changes
    Dismiss(dismiss::DismissOptions),
}

impl ScreenOptions {
    /// Whether the output can be CSV or lines of JSON.
    pub(crate) fn has_rows(&self) -> bool {
        self.verb.is_none() && self.serve.is_none()
    }
}

pub(crate) async fn run(options: &ScreenOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    match (&options.verb, options.serve) {
        (Some(Verb::Key { file }), _) => key::create(file, session.output),
        (Some(Verb::Verify(options)), _) => verify::run(options, session),
        (Some(Verb::Dismiss(options)), _) => dismiss::run(options, session.output),
        (None, Some(address)) => {
            let ScreenOptions { allow_host, lists, older, min_score, .. } = options;
            Box::pin(serve::run(address, allow_host, lists, *older, *min_score, session)).await
        }
        (None, None) => screen(options, session),
    }
}

fn screen(options: &ScreenOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (settings, now) = (options.file.settings()?, comity_system::now());
    let customers = options.customers.open(&settings, session.output)?;
    session.output.working("reading the lists");
    let accept = |session: &mut Session<'_>, dir: &Path, it: &_| accept_as_current(session, dir, it, options.older);
    let lists = options.lists.read(session, now, accept)?;
    let screening = Screening::new(lists, options.min_score, now);
    let folder = options.receipts.clone().unwrap_or_default();
    let mut receipt =
        options.key.as_deref().map(|key| begin_receipt(&folder, key, &screening, settings)).transpose()?;
    let bar = customers.progress_bar(session.output);
    let mut report = Report::begin(session.output, screening.lists(), options.min_score, receipt.is_some())?;
    let screened = customers.screen(&screening, &bar, |answers| {
        if let Some(receipt) = &mut receipt {
            answers.iter_mut().try_for_each(|answer| receipt.add(answer)).map_err(Failure::unwritable(&folder))?;
        }
        report.add(answers)
    });
    // INVARIANT: only a screening that reached the end of its file has a receipt.
    let (file, receipt) = match screened {
        Ok(file) => {
            let receipt = receipt.map(|receipt| receipt.finish(&file.left_out)).transpose();
            (file, receipt.map_err(Failure::unwritable(&folder)))
        }
        Err(failure) => (FileSummary::default(), Err(failure)),
    };
    let finished = report.finish(&file, receipt.as_ref().ok().and_then(Option::as_deref), options.strict);
    receipt.and(finished)
}

fn begin_receipt(
    folder: &Path,
    key: &Path,
    screening: &Screening,
    settings: FileSettings,
) -> Result<ReceiptWriter, Failure> {
    if let Some(piped) = screening.lists().iter().find(|list| !list.content.is_known()) {
        return Err(Failure::usage(format!("{} is not in a file, so no receipt can name it", piped.list))
            .next("save the list as a file, keep that, and repeat this"));
    }
    key::ensure_outside(key, folder)?;
    let dismissals = Dismissals::read(folder).map_err(Failure::error)?;
    ReceiptWriter::begin(folder, key::read(key)?, dismissals, screening, settings).map_err(Failure::unwritable(folder))
}

#[cfg(test)]
mod tests;
