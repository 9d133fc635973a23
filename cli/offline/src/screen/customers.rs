//! The customers of a screening: one in the options, or a file of them.

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use comity_core::subjects::subject::{CountryCode, SubjectKind};
use comity_core::values::canonical::Hex32;
use comity_core::values::edtf::DateRange;
use comity_import::text::Encoding;
use comity_import::{DayOrder, Hints, Progress, spreadsheet};
use comity_screen::{
    Answer, CustomerFile, CustomerRow, CustomersError, FileSettings, FileSummary, IncompleteReason, ReceiptWriter,
    Screening, TypedCustomer, WrittenReceipt, file_in_words, file_sha256,
};
use indicatif::ProgressBar;

use crate::failure::Failure;
use crate::output::Output;
use crate::spreadsheets::{read_map, unreadable};

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("whom").required(true)))]
pub(super) struct CustomerOptions {
    /// The name of one customer
    #[arg(long, group = "whom")]
    name: Option<String>,
    /// A text in which names may stand, such as the reference of a payment
    #[arg(long, group = "whom", conflicts_with_all = ["kind", "birth_date", "country", "identifier"])]
    text: Option<String>,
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
    /// Your own number for the customer; needed to dismiss a false positive
    #[arg(long)]
    id: Option<String>,
    /// person, organization, vessel or aircraft [default: any]
    #[arg(long, value_parser = spreadsheet::subject_kind)]
    kind: Option<SubjectKind>,
    /// A day or a year, such as 1961-03-04
    #[arg(long, value_name = "DATE", value_parser = birth_dates)]
    birth_date: Option<BirthDates>,
    /// Of nationality, residence or registration; may be repeated
    #[arg(long, value_parser = country)]
    country: Vec<Country>,
    /// The number of a passport, a registration or a ship; may be repeated
    #[arg(long, value_name = "NUMBER")]
    identifier: Vec<String>,
}

/// The readings of one date.
#[derive(Debug, Clone)]
struct BirthDates(Vec<DateRange>);

fn birth_dates(text: &str) -> Result<BirthDates, &'static str> {
    TypedCustomer::birth_dates(text).map(BirthDates)
}

/// A country by its name or code. Other options take only the code.
#[derive(Debug, Clone)]
struct Country(CountryCode);

fn country(text: &str) -> Result<Country, &'static str> {
    TypedCustomer::country(text).map(Country)
}

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "With --customers")]
#[group(conflicts_with_all = ["name", "text"], multiple = true)]
pub(super) struct FileOptions {
    /// A file that says which column has which field, in lines such as "Kunde" = "name"
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// How many rows of customers the export has. A file without a header clears nobody without this
    #[arg(long, value_name = "N")]
    pub(super) rows: Option<u64>,
    /// Screen only this sheet of a workbook; may be repeated [default: all]
    #[arg(long, value_name = "NAME")]
    sheet: Vec<String>,
    /// How to read dates such as 07/02/1961, day-first or month-first [default: as the file shows it, or in both ways]
    #[arg(long, value_name = "ORDER")]
    dates: Option<DayOrder>,
    /// The encoding of CSV without a byte order mark, such as windows-1252 or cp850 [default: UTF-8]
    #[arg(long, value_name = "NAME")]
    encoding: Option<Encoding>,
}

impl FileOptions {
    pub(super) fn settings(&self) -> Result<FileSettings, Failure> {
        Ok(FileSettings {
            map: self.map.as_deref().map(read_map).transpose()?,
            sheet: self.sheet.first().cloned(),
            further_sheets: self.sheet.iter().skip(1).cloned().collect(),
            dates: self.dates.map(|order| order.to_string()),
            encoding: self.encoding.map(|encoding| encoding.to_string()),
        })
    }
}

pub(super) enum Customers {
    One(Box<CustomerRow>),
    File { path: PathBuf, file: Box<CustomerFile>, progress: Progress, bytes: u64 },
}

impl CustomerOptions {
    fn typed(&self) -> TypedCustomer {
        let NameOptions { id, kind, birth_date, country, identifier } = self.one.clone();
        TypedCustomer {
            id,
            name: self.name.clone().or_else(|| self.text.clone()).unwrap_or_default(),
            is_text: self.text.is_some(),
            kind,
            birth_dates: birth_date.map(|dates| dates.0).unwrap_or_default(),
            countries: country.into_iter().map(|country| country.0).collect(),
            identifiers: identifier,
        }
    }

    /// The name of the file, or all that is given of the one customer.
    pub(super) fn in_words(&self) -> String {
        self.customers.as_deref().map_or_else(|| self.typed().in_words(), file_in_words)
    }

    /// `rows` is the number that a file must have.
    pub(super) fn open(
        &self,
        settings: &FileSettings,
        rows: Option<u64>,
        output: &mut Output,
    ) -> Result<Customers, Failure> {
        match &self.customers {
            Some(path) => open_file(path, settings, rows, output),
            None => Ok(Customers::One(Box::new(self.typed().row()))),
        }
    }
}

pub(super) fn open_file(
    path: &Path,
    settings: &FileSettings,
    rows: Option<u64>,
    output: &mut Output,
) -> Result<Customers, Failure> {
    let FileSettings { map, sheet, further_sheets, dates, encoding } = settings;
    let sheets: Vec<String> = sheet.iter().chain(further_sheets).cloned().collect();
    let map = map.clone().map(Into::into).unwrap_or_default();
    let encoding = encoding.as_deref().map(str::parse).transpose().map_err(Failure::error)?;
    let day_order = dates.as_deref().map(str::parse).transpose().map_err(Failure::error)?;
    let hints = Hints { encoding, day_order, ..Hints::default() };
    let progress = Progress::default();
    output.working("reading the customers");
    let mut file = CustomerFile::open(path, &sheets, &map, &hints, &progress).map_err(|error| refusal(path, error))?;
    if let Some(rows) = rows {
        file.expect_rows(rows);
    }
    let bytes = std::fs::metadata(path).map_or(0, |file| file.len());
    Ok(Customers::File { path: path.to_owned(), file: Box::new(file), progress, bytes })
}

fn refusal(path: &Path, error: CustomersError) -> Failure {
    let next = match error {
        CustomersError::Read(error) => return unreadable(error),
        CustomersError::EmptyNames(_) => "export the file again, with the names in that column",
        CustomersError::Table(_) | CustomersError::NotNames(_) => {
            "give the column of names the header `name`, or say which it is in a map: --print-map proposes one for --map"
        }
    };
    Failure::error(format!("{}: {error}", path.display())).next(next)
}

/// What a screening leaves that has reached the end of its file.
pub(super) type FinishedScreening = (FileSummary, Option<WrittenReceipt>);

impl Customers {
    pub(super) fn propose_map(self) -> Result<String, Failure> {
        match self {
            Self::One(_) => Err(Failure::usage("only a file has columns").next("repeat this with --customers FILE")),
            Self::File { file, .. } => file.propose_map().map_err(unreadable),
        }
    }

    pub(super) fn sha256(&self) -> Option<Hex32> {
        match self {
            Self::One(_) => None,
            Self::File { path, .. } => file_sha256(path),
        }
    }

    /// Refuses a file without a column of names at once, and not only after its cells were searched.
    pub(super) fn ensure_names(self) -> Result<(), Failure> {
        let Self::File { path, file, .. } = self else { return Ok(()) };
        file.ensure_names().map_err(|error| refusal(&path, error))
    }

    pub(super) fn progress_bar(&self, output: &Output) -> ProgressBar {
        match self {
            Self::One(_) => ProgressBar::hidden(),
            Self::File { bytes, .. } => output.progress_bar("screening".to_owned(), *bytes),
        }
    }

    /// Like [`Self::screen`], with the decisions of the receipt's folder in the answers.
    ///
    /// INVARIANT: only a screening that reached the end of its file has a receipt.
    pub(super) fn screen_with_receipt(
        self,
        screening: &Screening,
        bar: &ProgressBar,
        mut receipt: Option<ReceiptWriter>,
        mut take: impl FnMut(&[Answer<'_>]) -> Result<(), Failure>,
    ) -> Result<FinishedScreening, Failure> {
        let folder = receipt.as_ref().map(|it| it.folder().to_owned()).unwrap_or_default();
        let file = self.screen(screening, bar, |answers| {
            if let Some(receipt) = &mut receipt {
                answers.iter_mut().try_for_each(|answer| receipt.add(answer)).map_err(Failure::unwritable(&folder))?;
            }
            take(answers)
        })?;
        let receipt = receipt.map(|receipt| receipt.finish(&file.left_out)).transpose();
        Ok((file, receipt.map_err(Failure::unwritable(&folder))?))
    }

    /// Gives all answers to `take`, some at a time and in their order.
    pub(super) fn screen(
        self,
        screening: &Screening,
        bar: &ProgressBar,
        mut take: impl FnMut(&mut [Answer<'_>]) -> Result<(), Failure>,
    ) -> Result<FileSummary, Failure> {
        let (path, file, progress) = match self {
            Self::One(row) => return take(&mut [screening.answer(*row)]).map(|()| FileSummary::default()),
            Self::File { path, file, progress, .. } => (path, file, progress),
        };
        let screened = screening.of_file(*file, |answers| {
            bar.set_position(progress.bytes());
            bar.suspend(|| take(answers))
        });
        bar.finish_and_clear();
        screened.map_err(|unfinished| match unfinished {
            IncompleteReason::Stopped(failure) => failure,
            IncompleteReason::NoNames(error) => refusal(&path, error),
            IncompleteReason::Read(_) => Failure::error(unfinished).next("correct the file, and repeat this"),
        })
    }
}
