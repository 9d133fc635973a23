//! `comity intake`: checks and packs deliveries of evidence, without a node.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Subcommand;
use comity_core::canonical::Hex32;
use comity_core::counted;
use comity_intake::{Delivery, Finding, Format, Problem, Report, Warning};
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::{Output, in_shell};
use crate::page::clean;

/// The verbs of `comity intake`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum IntakeCommand {
    /// Compare a folder with its manifest, and name every file that is changed, missing or extra
    ///
    /// The folder is a BagIt bag, or has a manifest of sha256sum at its top, such as SHA256SUMS. It is only read.
    /// The exit code is 0 if it is intact, 8 if it is not, and 1 if it cannot be read as a delivery.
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

pub(crate) fn run(command: &IntakeCommand, output: &mut Output) -> Result<(), Failure> {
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
            let (path, result) = out.map_or((dir.as_path(), "intact"), |out| (out, "packed"));
            format!(
                "{}  {result}: {}, {}\nsha256 {sha256}",
                path.display(),
                counted(files, "file"),
                counted(bytes, "byte")
            )
        }
        None => problems(&report),
    })?;
    ensure_intact(dir, &report, if out.is_some() { ", and no bag was made" } else { "" })
}

/// The files of a folder, if they fit its manifest or it has none.
pub(crate) fn intact(output: &mut Output, dir: &Path) -> Result<Report, Failure> {
    let delivery = Delivery::open(dir).map_err(Failure::error)?;
    if delivery.format() == Format::Plain {
        output.note(&format!("{} has no manifest: its files are taken as they are now", dir.display()));
    }
    checked(output, dir, delivery)
}

/// Fails, and names the files, unless it is intact.
pub(crate) fn checked(output: &mut Output, dir: &Path, delivery: Delivery) -> Result<Report, Failure> {
    let report = read(output, delivery, None)?;
    if !report.is_intact() {
        output.note(&problems(&report));
    }
    ensure_intact(dir, &report, "").map(|()| report)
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
        output.note(&format!("warning: {}", line(finding, warning(finding.code))));
    }
    Ok(report)
}

fn ensure_intact(dir: &Path, report: &Report, consequence: &str) -> Result<(), Failure> {
    if report.is_intact() {
        return Ok(());
    }
    let message = format!("{}: NOT INTACT: {}{consequence}", dir.display(), counted(report.problems.len(), "problem"));
    Err(Failure::new(Exit::VerificationFailed, message)
        .next("keep the folder as it is, and ask its sender about these files"))
}

fn quoted(path: &Path) -> String {
    in_shell(&path.to_string_lossy())
}

fn problems(report: &Report) -> String {
    report.problems.iter().map(|finding| line(finding, problem(finding.code))).collect::<Vec<_>>().join("\n")
}

/// A file's name cannot add a line.
fn line<T>(finding: &Finding<T>, words: &str) -> String {
    let at = finding.line.map(|line| format!(", line {line}")).unwrap_or_default();
    match finding.path.as_str() {
        "." => words.to_owned(),
        path => format!("{}{at}: {words}", clean(&path.replace('\n', "\\n").replace('\r', "\\r"))),
    }
}

fn problem(problem: Problem) -> &'static str {
    match problem {
        Problem::Changed => "changed",
        Problem::Missing => "missing",
        Problem::Extra => "extra: no manifest has it",
        Problem::ChangedWhileRead => "changed while it was read: try again when nothing writes to it",
        Problem::NotAFile => "a symbolic link or a special file, which was not opened",
        Problem::NameNotUtf8 => "its name is not UTF-8: unpack or mount it with the sender's encoding",
        Problem::Outside => "a manifest has this path outside the delivered files; it was not opened",
        Problem::ListedTwice => "a manifest has it twice",
        Problem::NotInEveryManifest => "only some of the manifests have it",
        Problem::InvalidLine => "invalid line",
        Problem::OtherTotal => "its Payload-Oxum is not the size and number of the files",
    }
}

fn warning(warning: Warning) -> &'static str {
    match warning {
        Warning::WeakHash => {
            "files have only MD5 or SHA-1 hashes, which show accidents but not every forgery: ask for SHA-256"
        }
        Warning::UnknownHash => "not checked, because its algorithm is unknown",
        Warning::OtherUnicodeForm => "a manifest has this name in another Unicode form",
        Warning::SimilarName => {
            "another name differs only in case or Unicode form: a copy on Windows or macOS may lose one file"
        }
        Warning::ListedTwice => "a manifest has it twice",
        Warning::UnusualPath => "its paths begin with * or ./, which other BagIt tools may refuse",
        Warning::NotFetched => "its addresses are never opened",
        Warning::UnreadHashes => "seems to have hashes, but the files are UNCHECKED against them",
        Warning::NotListed => "UNCHECKED: no list has its hash",
        Warning::NotForWindows => "Windows cannot hold this name: a copy there may lose the file or rename it",
        Warning::NotChecked => "not checked, and not part of the delivery's sha256",
    }
}
