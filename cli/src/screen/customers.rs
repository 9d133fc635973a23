//! The customers of a screening: one in the options, or a file of them.

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use comity_core::edtf::DateRange;
use comity_core::subject::{CountryCode, SubjectKind};
use comity_import::text::CodePage;
use comity_import::{DayOrder, Hints, Progress, RowStream, spreadsheet};
use comity_names::{Customer, Screener};
use comity_screen::{Answer, CustomerField, CustomerFile, CustomerRow, CustomersError, FileSettings, Screening};
use indicatif::ProgressBar;

use crate::failure::Failure;
use crate::output::Output;
use crate::own_spreadsheet::{read_map, unreadable};
use crate::page::one_line;

/// How many customers are in memory at once.
const BATCH_ROWS: usize = 2_000;

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("whom").required(true)))]
pub(super) struct CustomerOptions {
    /// The name of one customer
    #[arg(long, group = "whom")]
    name: Option<String>,
    /// CSV or a workbook with the column name, and any of id, kind, birth_date, country and identifier
    #[arg(long, value_name = "FILE", group = "whom")]
    customers: Option<PathBuf>,
    #[command(flatten)]
    one: NameOptions,
}

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "With --name")]
#[group(conflicts_with = "customers", multiple = true)]
struct NameOptions {
    /// Your own number for the customer; needed to dismiss a false alarm
    #[arg(long)]
    id: Option<String>,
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
pub(super) struct FileOptions {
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

impl FileOptions {
    pub(super) fn settings(&self) -> Result<FileSettings, Failure> {
        Ok(FileSettings {
            map: self.map.as_deref().map(read_map).transpose()?,
            sheet: self.sheet.clone(),
            dates: self.dates.map(|order| order.to_string()),
            encoding: self.encoding.map(|code_page| code_page.to_string()),
        })
    }
}

pub(super) enum Customers {
    One(CustomerRow),
    File { file: Box<CustomerFile>, rows: Box<RowStream>, progress: Progress, bytes: u64 },
}

impl CustomerOptions {
    pub(super) fn open(&self, settings: &FileSettings, output: &mut Output) -> Result<Customers, Failure> {
        if let Some(path) = &self.customers {
            return open_file(path, settings, output);
        }
        let NameOptions { id, kind, birth_date, country: countries, identifier: identifiers } = self.one.clone();
        let is_unread = !identifiers.iter().all(|identifier| Screener::compares_identifier(identifier));
        let unread = Vec::from_iter(is_unread.then_some(CustomerField::Identifier));
        let (name, birth_dates) = (self.name.clone().unwrap_or_default(), Vec::from_iter(birth_date));
        let customer = Customer { name, kind, birth_dates, countries, identifiers, ..Customer::default() };
        let id = id.as_deref().and_then(spreadsheet::known).map(str::to_owned);
        Ok(Customers::One(CustomerRow { id, customer, unread, ..CustomerRow::default() }))
    }
}

fn open_file(path: &Path, settings: &FileSettings, output: &mut Output) -> Result<Customers, Failure> {
    let FileSettings { map, sheet, dates, encoding } = settings;
    let map = map.clone().map(Into::into).unwrap_or_default();
    let code_page = encoding.as_deref().map(str::parse).transpose().map_err(Failure::error)?;
    let day_order = dates.as_deref().map(str::parse).transpose().map_err(Failure::error)?;
    let (hints, progress) = (Hints { code_page, day_order, as_of: None }, Progress::default());
    output.working("reading the customers");
    let opened = CustomerFile::open(path, sheet.as_deref(), &map, &hints, &progress);
    let (file, rows) = opened.map_err(|error| match error {
        CustomersError::Read(error) => unreadable(error),
        CustomersError::TwoHeaders => Failure::error(format!("{}: {error}", path.display())),
        CustomersError::Table(_) | CustomersError::NotNames(_) => Failure::error(format!("{}: {error}", path.display()))
            .next("give the column of names the header `name`, or repeat this with a --map FILE that has the line \"YOUR HEADER\" = \"name\""),
    })?;
    let unread: Vec<&str> =
        file.columns().iter().filter(|it| it.field.is_none()).map(|it| it.header.as_str()).collect();
    if !unread.is_empty() {
        output.note(&format!("columns that are not read (see --map): {}", one_line(&unread.join(", "))));
    }
    if sheet.is_none() && !file.other_sheets().is_empty() {
        let others = one_line(&file.other_sheets().join(", "));
        output.note(&format!("warning: sheets that are not screened (choose one with --sheet): {others}"));
    }
    file.taken_out().notes("screened, too", "screened, too").iter().for_each(|note| output.note(note));
    let bytes = std::fs::metadata(path).map_or(0, |file| file.len());
    Ok(Customers::File { file: Box::new(file), rows: Box::new(rows), progress, bytes })
}

impl Customers {
    pub(super) fn progress_bar(&self, output: &Output) -> ProgressBar {
        match self {
            Self::One(_) => ProgressBar::hidden(),
            Self::File { bytes, .. } => output.progress_bar("screening".to_owned(), *bytes),
        }
    }

    /// Gives all answers to `take`, some at a time and in their order.
    pub(super) fn screen(
        self,
        screening: &Screening,
        bar: &ProgressBar,
        mut take: impl FnMut(&mut [Answer<'_>]) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let (file, mut rows, progress) = match self {
            Self::One(row) => return take(&mut [screening.answer(row)]),
            Self::File { file, rows, progress, .. } => (file, rows, progress),
        };
        loop {
            let mut batch = Vec::new();
            let read = rows.by_ref().take(BATCH_ROWS).try_for_each(|row| row.map(|row| batch.push(row)));
            let mut answers = screening.answers(&file, &batch);
            let taken = bar.suspend(|| take(&mut answers));
            bar.set_position(progress.bytes());
            if taken.is_err() || batch.len() < BATCH_ROWS {
                bar.finish_and_clear();
                let stopped = |error| Failure::error(format!("{error}. The customers from there on were NOT screened"));
                return taken.and(read.map_err(|error| stopped(error).next("correct the file, and repeat this")));
            }
        }
    }
}
