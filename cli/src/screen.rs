//! `comity screen`: checks customers against lists, without a node.

mod report;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{ArgGroup, Args};
use comity_client::read_genesis;
use comity_core::edtf::DateRange;
use comity_core::subject::{CountryCode, SubjectKind};
use comity_import::text::CodePage;
use comity_import::{DayOrder, Hints, ImportError, Progress, spreadsheet};
use comity_names::{Customer, DEFAULT_MIN_SCORE, Screener};
use comity_screen::{CustomerField, CustomerFile, CustomerRow, CustomersError, List, ListFile, Screening};

use self::report::Report;
use crate::failure::Failure;
use crate::known_voters::ComparedOption;
use crate::list::verified_folder;
use crate::output::in_shell;
use crate::own_spreadsheet::{read_map, unreadable};
use crate::page::one_line;
use crate::session::Session;

/// How many customers are in memory at once.
const BATCH_ROWS: usize = 2_000;

pub(crate) const HELP: &str = "Examples:
  comity screen --name 'Oskar Dravenne' --folder ./list --genesis genesis.json
  comity screen --customers customers.xlsx --list un-xml:consolidated.xml -o csv > results.csv

The table has hits, and customers that were not checked. -o csv and -o jsonl have every customer.
Exit codes: 0 no hit among those that were checked, 10 a hit, 8 the folder is not proven, 1 an error, or no customer could be checked";

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("whom").required(true)), group(ArgGroup::new("lists").required(true).multiple(true)))]
pub(crate) struct ScreenOptions {
    /// The name of one customer
    #[arg(long, group = "whom")]
    name: Option<String>,
    /// CSV or a workbook with the column name, and any of id, kind, birth_date, country and identifier
    #[arg(long, value_name = "FILE", group = "whom")]
    customers: Option<PathBuf>,
    /// A published folder of the agreed list; it is proven first
    #[arg(long, value_name = "DIR", group = "lists", requires = "genesis")]
    folder: Option<PathBuf>,
    /// The genesis of the folder's federation
    #[arg(long, value_name = "FILE", requires = "folder")]
    genesis: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
    /// An official list as it was downloaded, such as un-xml:consolidated.xml; may be repeated
    #[arg(long, value_name = "FORMAT:PATH", group = "lists")]
    list: Vec<ListFile>,
    /// The lowest score of a hit, from 50 to 100. A lower one finds more, and raises more false alarms
    #[arg(long, value_name = "SCORE", default_value_t = DEFAULT_MIN_SCORE, value_parser = clap::value_parser!(u8).range(50..=100))]
    min_score: u8,
    #[command(flatten)]
    one: NameOptions,
    #[command(flatten)]
    file: FileOptions,
}

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "With --name")]
#[group(conflicts_with = "customers", multiple = true)]
struct NameOptions {
    /// person, organization, vessel or aircraft [default: any]
    #[arg(long, value_parser = spreadsheet::subject_kind)]
    kind: Option<SubjectKind>,
    /// A day or a year, such as 1961-03-04
    #[arg(long, value_name = "DATE")]
    birth_date: Option<DateRange>,
    /// Of nationality, residence or registration; may be repeated
    #[arg(long)]
    country: Vec<CountryCode>,
    /// The number of a passport, a registration or a ship; may be repeated
    #[arg(long, value_name = "NUMBER")]
    identifier: Vec<String>,
}

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "With --customers")]
#[group(conflicts_with = "name", multiple = true)]
struct FileOptions {
    /// A file that says which column has which field, in lines such as "Kunde" = "name" [default: the usual headers]
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// The sheet of a workbook [default: the one with most known headers]
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// How to read dates such as 07/02/1961, day-first or month-first [default: as the file shows it, or in both ways]
    #[arg(long, value_name = "ORDER")]
    dates: Option<DayOrder>,
    /// The encoding of CSV that is not in Unicode, such as windows-1251 [default: guessed from its letters]
    #[arg(long, value_name = "NAME")]
    encoding: Option<CodePage>,
}

pub(crate) fn run(options: &ScreenOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if let Some(path) = &options.customers {
        return screen_file(options, path, session);
    }
    let NameOptions { kind, birth_date, country: countries, identifier: identifiers } = options.one.clone();
    let is_unread = !identifiers.iter().all(|identifier| Screener::compares_identifier(identifier));
    let unread = Vec::from_iter(is_unread.then_some(CustomerField::Identifier));
    let (name, birth_dates) = (options.name.clone().unwrap_or_default(), Vec::from_iter(birth_date));
    let customer = Customer { name, aliases: Vec::new(), kind, birth_dates, countries, identifiers };
    let screening = read_lists(options, session)?;
    let mut report = Report::begin(session.output, screening.lists(), options.min_score)?;
    report.add(&[screening.answer(CustomerRow { id: "1".to_owned(), customer, unread, ..CustomerRow::default() })])?;
    report.finish()
}

fn screen_file(options: &ScreenOptions, path: &Path, session: &mut Session<'_>) -> Result<(), Failure> {
    let FileOptions { map, sheet, dates, encoding } = &options.file;
    let map = map.as_deref().map(read_map).transpose()?.unwrap_or_default();
    let (hints, progress) = (Hints { code_page: *encoding, day_order: *dates, as_of: None }, Progress::default());
    session.output.working("reading the customers");
    let opened = CustomerFile::open(path, sheet.as_deref(), &map, &hints, &progress);
    let (file, mut rows) = opened.map_err(|error| match error {
        CustomersError::Read(error) => unreadable(error),
        CustomersError::TwoHeaders => Failure::error(format!("{}: {error}", path.display())),
        CustomersError::Table(_) | CustomersError::NotNames(_) => Failure::error(format!("{}: {error}", path.display()))
            .next("give the column of names the header `name`, or repeat this with a --map FILE that has the line \"YOUR HEADER\" = \"name\""),
    })?;
    let unread: Vec<&str> =
        file.columns().iter().filter(|it| it.field.is_none()).map(|it| it.header.as_str()).collect();
    if !unread.is_empty() {
        session.output.note(&format!("columns that are not read (see --map): {}", one_line(&unread.join(", "))));
    }
    if sheet.is_none() && !file.other_sheets().is_empty() {
        let others = one_line(&file.other_sheets().join(", "));
        session.output.note(&format!("warning: sheets that are not screened (choose one with --sheet): {others}"));
    }
    file.taken_out().notes("screened, too", "screened, too").iter().for_each(|note| session.output.note(note));

    let screening = read_lists(options, session)?;
    let bar = session.output.progress_bar("screening".to_owned(), std::fs::metadata(path).map_or(0, |file| file.len()));
    let mut report = Report::begin(session.output, screening.lists(), options.min_score)?;
    loop {
        let mut batch = Vec::new();
        let read = rows.by_ref().take(BATCH_ROWS).try_for_each(|row| row.map(|row| batch.push(row)));
        let answers = screening.answers(&file, &batch);
        bar.suspend(|| report.add(&answers))?;
        bar.set_position(progress.bytes());
        if batch.len() < BATCH_ROWS {
            bar.finish_and_clear();
            let finished = report.finish();
            let stopped = |error| Failure::error(format!("{error}. The customers from there on were NOT screened"));
            return read.map_err(|error| stopped(error).next("correct the file, and repeat this")).and(finished);
        }
    }
}

fn read_lists(options: &ScreenOptions, session: &mut Session<'_>) -> Result<Screening, Failure> {
    let now = comity_system::now();
    session.output.working("reading the lists");
    let mut agreed = None;
    if let Some((dir, genesis)) = options.folder.as_ref().zip(options.genesis.as_ref()) {
        let folder = verified_folder(session, dir, &Arc::new(read_genesis(genesis)?), &options.compared, false)?;
        agreed = Some(List::agreed(&folder, now));
    }
    Screening::new(agreed, &options.list, options.min_score, now).map_err(|error| {
        let next = match &error {
            ImportError::OtherFormat { file, found: Some(found), .. } => {
                format!("repeat this with --list {}", in_shell(&format!("{found}:{}", file.display())))
            }
            _ => {
                "name the list's file as its authority publishes it; for ofac-csv, the folder with its files".to_owned()
            }
        };
        Failure::error(error).next(next)
    })
}

#[cfg(test)]
mod tests;
