//! The commands' words for the verdicts on lists and dossiers.

use std::path::Path;

use comity_system::file;
use comity_verdict::{Advice, Caveat, Refusal, Tone};

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::{Output, in_shell};
use crate::page::one_line;

const COMPARE: &str = "ask a second member for the digest that  comity list status  prints there, then  comity list \
    verify FILE --genesis GENESIS --compared DIGEST";
const FORGET: &str = "comity list forget --after DIGEST --genesis GENESIS";

impl From<Refusal> for Failure {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::Unproven { message, advice } => {
                Self::new(Exit::VerificationFailed, message).next(advice_text(&advice))
            }
            Refusal::Unreadable(message) => Self::error(message),
        }
    }
}

/// Ends a command with the exit code of its verdict.
pub(crate) fn ensure_reliable(tone: Tone, message: String, advice: Option<Advice>) -> Result<(), Failure> {
    let exits = [Exit::VerificationFailed, Exit::Different, Exit::Incomplete];
    let Some(exit) = exits.into_iter().find(|exit| exit.code() == tone.exit_code()) else { return Ok(()) };
    let failure = Failure::new(exit, message);
    Err(advice.iter().map(advice_text).fold(failure, Failure::next))
}

pub(crate) fn note(output: &mut Output, caveats: impl IntoIterator<Item = Caveat>) {
    for caveat in caveats {
        // Every new reader gets this one, so a job that looks for warnings should not.
        let prefix = if caveat.advice == Some(Advice::AskForStartingPoint) { "" } else { "warning: " };
        output.note(&format!("{prefix}{}", caveat.in_words(advice_text)));
    }
}

/// Refuses to replace a file, which may be a report on a court's file, and to write into a folder that is `checked`,
/// which would then no longer be proven.
pub(crate) fn ensure_free<'a>(report: &Path, checked: impl IntoIterator<Item = &'a Path>) -> Result<(), Failure> {
    let refused = |problem: &str| Failure::error(format!("{}: {problem}", report.display()));
    if report.symlink_metadata().is_ok() {
        return Err(refused("already exists, and was not changed").next("give --report another name"));
    }
    let folder = file::folder_of(report).canonicalize();
    let folder = folder.map_err(|error| refused(&format!("its folder cannot be opened: {error}")))?;
    if checked.into_iter().filter_map(|path| path.canonicalize().ok()).any(|checked| folder.starts_with(checked)) {
        let problem = "it is inside a folder that is being checked, which would then fail every later check";
        return Err(refused(problem).next("give --report a file beside that folder"));
    }
    Ok(())
}

/// A dossier's report contains the exhibits, which may be classified, so only its owner may read a report.
pub(crate) fn write_report(output: &mut Output, path: &Path, html: &str) -> Result<(), Failure> {
    file::write(path, html.as_bytes(), file::PRIVATE).map_err(Failure::unwritable(path))?;
    output.note(&format!("the report is in {}: open it in a browser to print it", path.display()));
    Ok(())
}

pub(crate) fn advice_text(advice: &Advice) -> String {
    match advice {
        Advice::Plain(words) => (*words).to_owned(),
        Advice::AskForStartingPoint => "ask a member for a trusted checkpoint".to_owned(),
        Advice::Compare => COMPARE.to_owned(),
        Advice::CompareOrForget => format!("{COMPARE}. If that is refused, too:  {FORGET}"),
        Advice::ForgetAfter(start) => {
            format!("compare its digest with a second member. If they differ:  comity list forget --after {start}")
        }
        Advice::FetchFromAnotherMember => {
            "comity list export -O FILE from another member's node, then comity list verify FILE --genesis GENESIS"
                .into()
        }
        Advice::FetchTodaysList => format!(
            "fetch the folder from a member, or add --allow-older to use this one. If a second member says that it is \
             today's, this machine took a forgery:  {FORGET}"
        ),
        Advice::FetchOrAcceptAge => {
            "fetch the list again, from a second member if it stays so. To accept its age, add --max-age DAYS".into()
        }
        Advice::FetchOrIgnorePages => "verify it with the version that published it, or fetch a newer \
            folder. If you do not use its pages, add --files-only"
            .to_owned(),
        Advice::RenewStartingPoint => {
            format!("{COMPARE}. If it is the same, ask for a new trusted checkpoint. If not:  {FORGET}")
        }
        Advice::AddTodaysList => "add --list with today's published list".to_owned(),
        Advice::TakeFolder(folder) => {
            format!("name the dossier's own folder:  {}", one_line(&in_shell(&folder.to_string_lossy())))
        }
    }
}
