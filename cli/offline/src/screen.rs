//! `comity screen`: checks customers against lists, without a node.

mod customers;
mod decide;
mod key;
mod lists;
mod page;
mod receipts;
mod renewal;
mod report;
mod routes;
mod run;
mod serve;
mod verify;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use comity_core::Timestamp;
use comity_names::{DEFAULT_MIN_SCORE, MATCHER_VERSION};
use comity_screen::{DecisionKind, Heading, LOWEST_MIN_SCORE, ListInfo, MaxAge, Screening};

use self::customers::{CustomerOptions, FileOptions};
use self::lists::ListOptions;
use self::receipts::Receipts;
use crate::failure::Failure;
use crate::known_voters::OlderOption;
use crate::list::accept_as_current;
use crate::session::Session;

pub(crate) const HELP: &str = "Examples:
  comity screen --name 'Oskar Dravenne' --folder ./list --genesis genesis.json
  comity screen --customers customers.xlsx --list un-xml:consolidated.xml -o csv > results.csv
  comity screen --customers customers.csv --list un-xml:un.xml --strict --receipts receipts --key screening.key
  comity screen --customers customers.csv --list spreadsheet:own.xlsx -o html > report.html
  comity screen --serve --folder ./list --genesis genesis.json

The table has hits, and customers that were not checked. -o csv and -o jsonl have every customer.
-o html is a report to print and file. With --since, only a new hit counts for the exit code.
Exit codes: 0 no hit among those that were checked, 10 a hit, 11 with --strict no hit but gaps or dead data,
8 the folder is not proven or is older, 1 an error, or no customer could be checked";

#[derive(Debug, Clone, Args)]
#[command(subcommand_negates_reqs = true, args_conflicts_with_subcommands = true)]
pub struct ScreenOptions {
    #[command(subcommand)]
    verb: Option<Verb>,
    #[command(flatten)]
    lists: ListOptions,
    #[command(flatten)]
    older: OlderOption,
    /// The lowest score of a fuzzy match, from 50 to 100. A lower one finds more, and raises more false positives
    #[arg(long, value_name = "SCORE", default_value_t = DEFAULT_MIN_SCORE, value_parser = clap::value_parser!(u8).range(i64::from(LOWEST_MIN_SCORE)..=100))]
    min_score: u8,
    /// Exit with 11 if there is no hit, but not all was checked, a list is too old, or something was lost --since
    #[arg(long)]
    strict: bool,
    /// How old a list may be, such as un-sc=90; may be repeated [default: 7 days for agreed, 60 for the others]
    #[arg(long, value_name = "LIST=DAYS")]
    max_age: Vec<MaxAge>,
    /// Write a receipt into this folder, and set aside the false positives that are dismissed there
    #[arg(long, value_name = "DIR", requires = "key")]
    receipts: Option<PathBuf>,
    /// The secret key of the receipts, from `comity screen key`
    #[arg(long, value_name = "FILE", requires = "receipts")]
    key: Option<PathBuf>,
    /// Mark each alert as new, still open or gone since this receipt, and exit with 10 only for a new one
    #[arg(long, value_name = "RECEIPT", requires = "receipts")]
    since: Option<PathBuf>,
    /// With --since: it is right that there are fewer customers, records or lists now, or that a list is older
    #[arg(long, requires = "since")]
    accept_losses: bool,
    /// Serve a page for browsers, and yente's routes for programs, at this address [default: 127.0.0.1:8000]
    #[arg(long, value_name = "ADDRESS", num_args = 0..=1, default_missing_value = "127.0.0.1:8000", group = "whom")]
    #[arg(conflicts_with_all = ["strict", "max_age", "since", "NameOptions", "FileOptions"])]
    serve: Option<SocketAddr>,
    /// With --serve, answer only for this host; may be repeated [default: any, but the page only for this machine]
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
    /// Dismiss false positives, until the customer or the entry changes
    Dismiss(decide::DecideOptions),
    /// Confirm true hits. They stay in every report, with your reason
    Confirm(decide::DecideOptions),
}

impl ScreenOptions {
    /// Whether the output can be HTML, CSV or lines of JSON.
    pub(crate) fn has_rows(&self) -> bool {
        self.verb.is_none() && self.serve.is_none()
    }

    fn receipts(&self) -> Result<Option<Receipts>, Failure> {
        self.receipts.as_ref().zip(self.key.as_ref()).map(|(folder, key)| Receipts::open(folder, key)).transpose()
    }
}

pub(crate) async fn run(options: &ScreenOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    match (&options.verb, options.serve) {
        (Some(Verb::Key { file }), _) => key::create(file, session.output),
        (Some(Verb::Verify(options)), _) => verify::run(options, session),
        (Some(Verb::Dismiss(options)), _) => decide::run(DecisionKind::Dismissal, options, session.output),
        (Some(Verb::Confirm(options)), _) => decide::run(DecisionKind::Confirmation, options, session.output),
        (None, Some(address)) => {
            let ScreenOptions { allow_host, lists, older, min_score, .. } = options;
            Box::pin(serve::run(address, allow_host, lists, *older, *min_score, options.receipts()?, session)).await
        }
        (None, None) => screen(options, session),
    }
}

fn screen(options: &ScreenOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (settings, now) = (options.file.settings()?, comity_system::now());
    let customers = options.customers.open(&settings, MATCHER_VERSION, session.output)?;
    let receipts = options.receipts()?;
    let since = receipts.as_ref().zip(options.since.as_ref());
    let baseline = since.map(|(receipts, since)| receipts.baseline(since, options.accept_losses)).transpose()?;
    session.output.working("reading the lists");
    let accept = |session: &mut Session<'_>, dir: &Path, it: &_| accept_as_current(session, dir, it, options.older);
    let lists = options.lists.read(session, now, accept)?;
    let screening = Screening::new(lists, options.min_score, now);
    let too_old = too_old(screening.lists(), &options.max_age, now)?;
    let receipt = receipts.map(|it| it.begin(&screening, baseline, (now, settings))).transpose()?;
    let warnings = screening.lists().iter().flat_map(ListInfo::warnings).collect();
    let screened = options.customers.in_words();
    let heading = Heading { at: now, screened, warnings, too_old };
    run::screen(customers, &screening, receipt, heading, options.strict, session.output)
}

/// The lists that are too old, in words.
fn too_old(lists: &[ListInfo], limits: &[MaxAge], now: Timestamp) -> Result<Vec<String>, Failure> {
    let names = Vec::from_iter(lists.iter().map(|list| list.list.as_str()));
    if let Some(MaxAge { list, .. }) = limits.iter().find(|limit| !names.contains(&limit.list.as_str())) {
        return Err(Failure::usage(format!("--max-age: no list is called {list}; there are {}", names.join(", ")))
            .next("name one of these, or add that list"));
    }
    Ok(lists.iter().filter_map(|list| list.overage(limits, now)).collect())
}

#[cfg(test)]
mod tests;
