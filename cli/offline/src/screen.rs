//! `comity screen`: checks customers against lists, without a node.

mod customers;
mod decide;
mod earlier_results;
mod key;
mod lists;
mod page;
mod receipts;
mod renew;
mod report;
mod routes;
mod serve;
mod verify;
mod watched_list;

use std::net::SocketAddr;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use comity_names::DEFAULT_MIN_SCORE;
use comity_screen::{DecisionKind, Interface, LOWEST_MIN_SCORE, MaxAge, Screening, ScreeningContext};

use self::customers::{CustomerOptions, FileOptions};
use self::lists::ListOptions;
use self::receipts::Receipts;
use self::report::Report;
use self::serve::ServiceSettings;
use crate::failure::Failure;
use crate::known_voters::OlderOption;
use crate::list::accept_as_current;
use crate::output::Format;
use crate::page::one_line;
use crate::session::Session;

pub(crate) const HELP: &str = "Examples:
  comity screen --name 'Oskar Dravenne' --folder ./list --genesis genesis.json
  comity screen --customers customers.xlsx --list un-xml:consolidated.xml -o csv > results.csv
  comity screen --customers customers.csv --print-map > map.toml
  comity screen --customers customers.csv --map map.toml --list un-xml:un.xml --receipts receipts --key screening.key
  comity screen --customers customers.csv --list spreadsheet:own.xlsx -o html > report.html
  comity screen --serve --folder ./list --genesis genesis.json

The table has hits, and customers that were not checked. -o csv and -o jsonl have every customer.
-o html is a report to print and file.
Exit codes: 0 everybody was checked against current lists, and nothing is open; 10 a hit, or with --since a new one;
11 no such hit, but somebody was not checked, a list is too old or not whole, or an earlier hit is undecided;
8 the folder is not verified or is older, or the decisions were edited; 1 an error, or no customer could be checked";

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
    /// Has no effect: every screening is strict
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
    /// Mark each alert as new, still open or gone since this receipt, and exit with 10 only for a new hit
    #[arg(long, value_name = "RECEIPT", requires = "receipts")]
    since: Option<PathBuf>,
    /// With --since: it is right that there are fewer customers, records or lists now, or that a list is older
    #[arg(long, requires = "since")]
    accept_losses: bool,
    /// Serve a page for browsers, and yente's routes for programs, at this address [default: 127.0.0.1:8000]
    #[arg(long, value_name = "ADDRESS", num_args = 0..=1, default_missing_value = "127.0.0.1:8000", group = "whom")]
    #[arg(conflicts_with_all = ["since", "NameOptions", "FileOptions"])]
    serve: Option<SocketAddr>,
    /// With --serve, answer only for this host; may be repeated [default: this machine's own names]
    #[arg(long, value_name = "HOST", conflicts_with_all = ["name", "text", "customers"])]
    allow_host: Vec<String>,
    /// Screen nobody, and propose a map of the columns of --customers. Read it once, and complete it
    #[arg(long, group = "lists", requires = "customers", help_heading = "With --customers")]
    print_map: bool,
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
    /// Dismiss false positives, until the row or the entry changes
    Dismiss(decide::DecideOptions),
    /// Confirm true hits. They stay in every report, with your reason
    Confirm(decide::DecideOptions),
    /// Seal the decisions of a version before 0.9.0, so that they count again
    #[command(after_long_help = renew::HELP)]
    Renew(Box<renew::RenewOptions>),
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
        (Some(Verb::Renew(options)), _) => renew::run(options, session),
        (None, Some(address)) => {
            let settings = ServiceSettings {
                address,
                hosts: &options.allow_host,
                lists: &options.lists,
                older: options.older,
                min_score: options.min_score,
                max_ages: &options.max_age,
            };
            Box::pin(serve::run(settings, options.receipts()?, session)).await
        }
        (None, None) if options.print_map => {
            let map = options.customers.open(&options.file.settings()?, None, session.output)?.propose_map()?;
            session.output.bytes(map.as_bytes())?;
            session.output.flush()
        }
        (None, None) => screen(options, session),
    }
}

/// A hit is returned as a failure, for its exit code.
fn screen(options: &ScreenOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let settings = options.file.settings()?;
    let now = comity_system::now();
    let customers = options.customers.open(&settings, options.file.rows, session.output)?;
    let receipts = options.receipts()?;
    let since = receipts.as_ref().zip(options.since.as_deref());
    let baseline = since.map(|(receipts, since)| receipts.baseline(since, options.accept_losses)).transpose()?;
    session.output.working("reading the lists");
    session.output.record_notes();
    let lists =
        options.lists.read(session, now, |session, dir, it| accept_as_current(session, dir, it, options.older))?;
    let about_proof = session.output.recorded_notes();
    let screening = Screening::new(lists, options.min_score, now);
    lists::ensure_known(&options.max_age, screening.lists())?;
    let baseline = options.since.as_deref().zip(baseline);
    let receipt = receipts.map(|it| it.begin(&screening, baseline, (now, settings))).transpose()?;

    let screened = options.customers.in_words();
    let mut heading = ScreeningContext::new(now, Interface::Command, screened, screening.lists(), &options.max_age);
    heading.warnings.iter().for_each(|warning| session.output.note(&format!("warning: {}", one_line(warning))));
    heading.warnings.splice(..0, about_proof);
    if session.output.format() == Format::Html {
        heading.file_sha256 = customers.sha256();
    }
    let bar = customers.progress_bar(session.output);
    let mut report = Report::begin(session.output, &screening, heading, receipt.as_ref())?;
    let ended = customers.screen_with_receipt(&screening, &bar, receipt, |answers| report.add(answers));
    report.finish(ended)
}

#[cfg(test)]
mod tests;
