//! `comity screen verify`: repeats the screening of a receipt.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::counted;
use comity_core::list::export::Older;
use comity_import::text::Encoding;
use comity_screen::{
    Answer, Difference, FileSettings, InvalidReceipt, LeftOut, List, Receipt, ReceiptFolder, ReceiptKey, Run, Screening,
};
use serde::Serialize;

use super::customers::CustomerOptions;
use super::key;
use super::lists::ListOptions;
use super::receipts::refused_decisions;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::known_voters;
use crate::output::Output;
use crate::page::{Page, one_line};
use crate::session::Session;

pub(super) const HELP: &str = "The score and the way to read the file are taken from the receipt.
Exit codes: 0 verified, 8 the receipt or its decisions are edited or of another key, or the folder is not verified,
9 other lists, customers or results, 1 an error, a newer matcher's receipt, or an older one's with other customers or hits";

/// The most rows that are named as different from an older matcher's receipt.
const NAMED_ROWS_MAX: usize = 20;

#[derive(Debug, Clone, Args)]
pub(super) struct VerifyOptions {
    /// A file in the folder of the receipts
    receipt: PathBuf,
    /// The key with which it was made
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The encoding of the customers' file, if an earlier version has guessed it [default: as in the receipt]
    #[arg(long, value_name = "NAME", requires = "customers")]
    encoding: Option<Encoding>,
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
    /// The number of hits that were dismissed.
    dismissed: u64,
    left_out: &'a BTreeSet<LeftOut>,
    /// Set if this machine knows of a newer agreed list.
    older: Option<Older>,
}

pub(super) fn run(options: &VerifyOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let path = options.receipt.as_path();
    let key = key::read(&options.key)?;
    let mut receipt = Receipt::open(path, key.clone()).map_err(|error| invalid(path, error))?;
    let run = receipt.run.clone();
    if run.has_decisions() {
        check_decisions(path, &run, key, session.output)?;
    }
    let encoding = options.encoding.map(|named| named.to_string()).or_else(|| run.file.encoding.clone());
    let customers = options.customers.open(&FileSettings { encoding, ..run.file.clone() }, None, session.output)?;
    session.output.working("reading the lists");
    // The folder may be older than what this machine has verified since, so it is not compared with later editions.
    let mut older_list = None;
    let lists = options.lists.read(session, run.at, |session, dir, (entries, _)| {
        known_voters::warn(session.output, dir, entries.proven().list());
        older_list.clone_from(&entries.proven().list().older);
        Ok(())
    })?;
    let screening = Screening::new(as_in_receipt(path, &run, lists)?, run.min_score, run.at);
    let (bar, mut hits, mut not_checked) = (customers.progress_bar(session.output), 0, 0);
    let (is_older, mut rows) = (receipt.is_older(), Vec::new());
    let file = customers.screen(&screening, &bar, |answers| {
        for answer in answers {
            let difference = receipt.compare(answer).map_err(|error| invalid(path, error))?;
            hits += answer.hits.len();
            not_checked += u64::from(answer.not_checked.is_some());
            match difference {
                None => {}
                Some(difference) if !is_older => return Err(differs_at(path, &run, answer, difference)),
                Some(_) if rows.len() == NAMED_ROWS_MAX => {
                    return Err(older(path, &run, &(rows.join("; ") + "; and more")));
                }
                Some(Difference::Result) => rows.push(format!("{}other hits", place(answer))),
                Some(_) => rows.push(format!("{}not in the receipt as it is read now", place(answer))),
            }
        }
        Ok(())
    })?;
    let Receipt { customers, compared, dismissed, left_out, hits_in_unread_cells, .. } = receipt;
    let fewer =
        (compared < customers).then(|| format!("it has {customers} customers, and {compared} were found again"));
    if is_older && (fewer.is_some() || !rows.is_empty()) {
        return Err(older(path, &run, &rows.into_iter().chain(fewer).collect::<Vec<_>>().join("; ")));
    }
    let other =
        || file.left_out.symmetric_difference(&left_out).next().map(|part| format!("only one run left out {part}"));
    if let Some(problem) = fewer.or_else(other).filter(|_| !is_older) {
        return Err(different(path, problem).next(SAME_FILE));
    }
    if hits_in_unread_cells > 0 {
        let hits = counted(hits_in_unread_cells, "hit");
        session.output.note(&format!("warning: cells that this receipt does not cover have {hits}: screen again"));
    }
    let left_out = &left_out;
    let view = VerifiedView { screening: &run, customers, not_checked, hits, dismissed, left_out, older: older_list };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading("VERIFIED: these customers and lists give the results of the receipt");
        page.field("customers", format!("{customers}, of which {not_checked} not checked"));
        page.field("hits", format!("{hits}, of which {dismissed} dismissed"));
        page.fields("left out", left_out.iter().map(|part| one_line(&part.to_string())));
        page.fields("lists", run.lists.iter().map(ToString::to_string));
        page.field("matcher", format!("version {}, --min-score {}", run.matcher, run.min_score));
        page.field("date", format!("{}, as the receipt claims: it does not prove that", run.at));
        page.finish()
    })
}

/// A receipt can be handed over without its folder. If the decisions lie beside it, they must be those that it names.
fn check_decisions(path: &Path, run: &Run, key: ReceiptKey, output: &mut Output) -> Result<(), Failure> {
    let folder = ReceiptFolder { path: path.with_file_name("."), key };
    if folder.has_decisions() {
        return folder.decisions(Some((path, run))).map(drop).map_err(refused_decisions);
    }
    output.note("warning: the files of its decisions do not lie beside the receipt, so they are not verified");
    Ok(())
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

fn place(answer: &Answer<'_>) -> String {
    let sheet = answer.sheet.as_ref().map(|sheet| format!("sheet {sheet}, ")).unwrap_or_default();
    answer.row.map(|row| format!("{sheet}row {row}, id {}: ", answer.id)).unwrap_or_default()
}

/// Nobody can tell whether the file or the matcher made the difference.
fn older(path: &Path, run: &Run, rows: &str) -> Failure {
    let problem = format!("its seal and its lists are right, but version {} of the matcher made it", run.matcher);
    Failure::error(one_line(&format!("{}: NOT VERIFIED: {problem}, and this one differs: {rows}", path.display())))
        .next(format!("review these rows, or repeat this with comity {}", one_line(&run.program)))
}

fn differs_at(path: &Path, run: &Run, answer: &Answer<'_>, difference: Difference) -> Failure {
    let failure = different(path, format!("{}{difference}", place(answer)));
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

pub(super) fn invalid(path: &Path, error: InvalidReceipt) -> Failure {
    let message = format!("{}: NOT VERIFIED: {error}", path.display());
    match error {
        InvalidReceipt::Io(_) => Failure::error(message).next("name one file in the folder of the receipts"),
        InvalidReceipt::NewerMatcher { program, .. } => {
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
