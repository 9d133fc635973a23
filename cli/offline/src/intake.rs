//! `comity intake`: checks and packs deliveries of evidence, without a node.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Subcommand;
use comity_core::counted;
use comity_core::values::canonical::Hex32;
use comity_intake::{Delivery, Finding, Format, Problem, Report, Warning};
use comity_verdict::ensure_intact;
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::{Output, in_shell};

/// The verbs of `comity intake`.
#[derive(Debug, Clone, Subcommand)]
pub enum IntakeCommand {
    /// Compare a folder with its manifest, and name every file that is changed, missing or extra
    ///
    /// The folder is a BagIt bag, or has a manifest of sha256sum at its top, such as SHA256SUMS. It is only read.
    /// The exit code is 0 if it is intact, 8 if it is not, and 1 if it cannot be read as a delivery. It is 11 if
    /// there are further files that the delivery's sha256 does not cover.
    #[command(after_long_help = "Examples:\n  comity intake check /media/usb/delivery")]
    Check {
        /// The delivery
        dir: PathBuf,
    },
    /// Copy a folder into a new BagIt bag with SHA-256 hashes
    ///
    /// A folder that has a manifest is packed only if it is intact. That includes the deliveries in its subfolders.
    #[command(after_long_help = "Examples:\n  comity intake pack interviews /media/usb/delivery")]
    Pack {
        /// The folder, which is only read
        dir: PathBuf,
        /// The new bag
        out: PathBuf,
    },
}

#[derive(Serialize)]
struct View<'a> {
    intact: bool,
    manifest: Format,
    files: usize,
    bytes: u64,
    /// Only if it is intact.
    sha256: Option<Hex32>,
    problems: &'a BTreeSet<Finding<Problem>>,
    warnings: &'a BTreeSet<Finding<Warning>>,
}

pub fn run(command: &IntakeCommand, output: &mut Output) -> Result<(), Failure> {
    let (dir, out) = match command {
        IntakeCommand::Check { dir } => (dir, None),
        IntakeCommand::Pack { dir, out } => (dir, Some(out.as_path())),
    };
    let delivery = Delivery::open(dir).map_err(Failure::error)?;
    let manifest = delivery.format();
    if manifest == Format::Plain && out.is_none() {
        let problem = "has neither bagit.txt nor a manifest such as SHA256SUMS at its top, so nothing was checked";
        let next = format!("name the folder that has one, or make a bag:  comity intake pack {} OUT", quoted(dir));
        return Err(Failure::error(format!("{}: {problem}", dir.display())).next(next));
    }
    let report = read(output, delivery, out)?;
    let (intact, files, bytes) = (report.is_intact(), report.files.len(), report.bytes());
    let sha256 = intact.then(|| report.sha256());
    let view = View { intact, manifest, files, bytes, sha256, problems: &report.problems, warnings: &report.warnings };
    output.show(&view, |_| match sha256 {
        Some(sha256) => {
            let intact = if report.uncovered().next().is_some() { "partly covered" } else { "intact" };
            let (path, result) = out.map_or((dir.as_path(), intact), |out| (out, "packed"));
            format!(
                "{}  {result}: {}, {}\nsha256 {sha256}",
                path.display(),
                counted(files, "file"),
                counted(bytes, "byte")
            )
        }
        None => problems(&report),
    })?;
    ensure_intact(dir, &report, if out.is_some() { ", and no bag was made" } else { "" })?;
    ensure_covered(dir, report.uncovered().count())
}

/// Fails if a delivery has files that its sha256 does not cover. The warnings have named them.
pub fn ensure_covered(dir: &Path, count: usize) -> Result<(), Failure> {
    if count == 0 {
        return Ok(());
    }
    let message = format!("{}: its sha256 does not cover {}", dir.display(), counted(count, "further file"));
    let next = "ask the sender whether they belong to it. Evidence must be in the folder data of a bag";
    Err(Failure::new(Exit::Incomplete, message).next(next))
}

/// The files of a folder, if they fit its manifest or it has none.
pub fn intact(output: &mut Output, dir: &Path) -> Result<Report, Failure> {
    let delivery = Delivery::open(dir).map_err(Failure::error)?;
    if delivery.format() == Format::Plain {
        output.note(&format!("{} has no manifest: its files are taken as they are now", dir.display()));
    }
    check_delivery(output, dir, delivery)
}

/// Fails, and names the files, unless it is intact.
pub fn check_delivery(output: &mut Output, dir: &Path, delivery: Delivery) -> Result<Report, Failure> {
    let report = read(output, delivery, None)?;
    if !report.is_intact() {
        output.note(&problems(&report));
    }
    ensure_intact(dir, &report, "")?;
    Ok(report)
}

fn read(output: &mut Output, delivery: Delivery, out: Option<&Path>) -> Result<Report, Failure> {
    let bar = output.progress_bar("reading".to_owned(), delivery.bytes());
    let is_shown = !bar.is_hidden();
    let progress = |bytes| {
        if is_shown {
            bar.inc(bytes)
        }
    };
    let report = match out {
        Some(out) => delivery.pack(out, &progress),
        None => delivery.check(&progress),
    };
    bar.finish_and_clear();
    let report = report.map_err(Failure::error)?;
    for finding in &report.warnings {
        output.note(&format!("warning: {}", finding.in_words()));
    }
    Ok(report)
}

fn quoted(path: &Path) -> String {
    in_shell(&path.to_string_lossy())
}

fn problems(report: &Report) -> String {
    report.problems.iter().map(|finding| finding.in_words()).collect::<Vec<_>>().join("\n")
}
