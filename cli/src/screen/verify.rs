//! `comity screen verify`: repeats the screening of a receipt.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_screen::{Answer, Difference, InvalidReceipt, List, Receipt, Run, Screening};
use serde::Serialize;

use super::customers::CustomerOptions;
use super::key;
use super::lists::ListOptions;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::list::proven_folder;
use crate::page::{Page, one_line};
use crate::session::Session;

pub(super) const HELP: &str = "The score and the way to read the file are taken from the receipt.
Exit codes: 0 verified, 8 the receipt is edited or of another key, or the folder is not proven, 9 other lists, customers or results,
1 an error, or another version of the matcher";

#[derive(Debug, Clone, Args)]
pub(super) struct VerifyOptions {
    /// A file in the folder of the receipts
    receipt: PathBuf,
    /// The key with which it was made
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    lists: ListOptions,
    #[command(flatten)]
    customers: CustomerOptions,
}

#[derive(Serialize)]
struct VerifiedView<'a> {
    screening: &'a Run,
    customers: u64,
    not_checked: u64,
    hits: usize,
    /// Of the hits.
    dismissed: u64,
}

pub(super) fn run(options: &VerifyOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let path = options.receipt.as_path();
    let mut receipt = Receipt::open(path, key::read(&options.key)?).map_err(|error| invalid(path, error))?;
    let run = receipt.run.clone();
    let customers = options.customers.open(&run.file, session.output)?;
    session.output.working("reading the lists");
    // The folder may be older than what this machine has verified since, so it is not compared with later editions.
    let compared = &options.lists.compared;
    let lists =
        options.lists.read(run.at, |dir, genesis| proven_folder(dir, genesis, &compared.known(session, genesis)))?;
    let screening = Screening::new(as_in_receipt(path, &run, lists)?, run.min_score, run.at);
    let (bar, mut hits, mut not_checked) = (customers.progress_bar(session.output), 0, 0);
    customers.screen(&screening, &bar, |answers| {
        answers.iter().try_for_each(|answer| {
            hits += answer.hits.len();
            not_checked += u64::from(answer.not_checked.is_some());
            let difference = receipt.compare(answer).map_err(|error| invalid(path, error))?;
            difference.map_or(Ok(()), |difference| Err(differs_at(path, &run, answer, difference)))
        })
    })?;
    let Receipt { customers, compared, dismissed, .. } = receipt;
    if compared < customers {
        return Err(different(path, format!("it has {customers} customers, and you gave {compared}")).next(SAME_FILE));
    }
    session.output.show(&VerifiedView { screening: &run, customers, not_checked, hits, dismissed }, |style| {
        let mut page = Page::new(style);
        page.heading("VERIFIED: these customers and lists give the results of the receipt");
        page.field("customers", format!("{customers}, of which {not_checked} not checked"));
        page.field("hits", format!("{hits}, of which {dismissed} dismissed"));
        page.fields("lists", run.lists.iter().map(ToString::to_string));
        page.field("matcher", format!("version {}, --min-score {}", run.matcher, run.min_score));
        page.field("date", format!("{}, as the receipt claims: it does not prove that", run.at));
        page.finish()
    })
}

const SAME_FILE: &str = "repeat this with the customers of that day, unchanged and in their order";

/// The lists in the order of the receipt.
fn as_in_receipt(path: &Path, run: &Run, mut given: Vec<List>) -> Result<Vec<List>, Failure> {
    let other =
        |problem| different(path, problem).next("repeat this with exactly the lists in the receipt's first line");
    let mut lists = Vec::new();
    for wanted in &run.lists {
        let found = given.iter().position(|list| list.info.version() == *wanted);
        lists.push(given.remove(found.ok_or_else(|| other(format!("it has {wanted}, which you did not give")))?));
    }
    given.first().map_or(Ok(lists), |extra| Err(other(format!("it does not have {}", extra.info.version()))))
}

fn differs_at(path: &Path, run: &Run, answer: &Answer<'_>, difference: Difference) -> Failure {
    let place = answer.row.map(|row| format!("row {row}, id {}: ", answer.id)).unwrap_or_default();
    let failure = different(path, format!("{place}{difference}"));
    match difference {
        // Another version may read a file in another way.
        _ if run.program != env!("CARGO_PKG_VERSION") => {
            failure.next(format!("{SAME_FILE}, and with comity {}", one_line(&run.program)))
        }
        Difference::Added | Difference::Customer => failure.next(SAME_FILE),
        Difference::Result => failure.next("do not rely on this receipt, and screen the customers again"),
    }
}

fn different(path: &Path, problem: impl Display) -> Failure {
    Failure::new(Exit::Different, one_line(&format!("{}: NOT VERIFIED: {problem}", path.display())))
}

fn invalid(path: &Path, error: InvalidReceipt) -> Failure {
    let message = format!("{}: NOT VERIFIED: {error}", path.display());
    match error {
        InvalidReceipt::Io(_) => Failure::error(message).next("name one file in the folder of the receipts"),
        InvalidReceipt::OtherMatcher { program, .. } => {
            Failure::error(message).next(format!("repeat this with comity {}", one_line(&program)))
        }
        InvalidReceipt::OtherKey => {
            Failure::new(Exit::VerificationFailed, message).next("repeat this with the key of that day")
        }
        InvalidReceipt::Format | InvalidReceipt::Edited => {
            Failure::new(Exit::VerificationFailed, message).next("fetch the original receipt, and repeat this")
        }
    }
}
