//! The commands' words for the verdicts on lists and dossiers.

use comity_verdict::{Advice, Caveat, Refusal};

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
                Self::new(Exit::VerificationFailed, message).next(advised(&advice))
            }
            Refusal::Unreadable(message) => Self::error(message),
        }
    }
}

pub(crate) fn note(output: &mut Output, caveats: impl IntoIterator<Item = Caveat>) {
    for caveat in caveats {
        // Every new reader gets this one, so a job that looks for warnings should not.
        let prefix = if caveat.advice == Some(Advice::AskForStartingPoint) { "" } else { "warning: " };
        output.note(&format!("{prefix}{}", caveat.in_words(advised)));
    }
}

pub(crate) fn advised(advice: &Advice) -> String {
    match advice {
        Advice::Plain(words) => (*words).to_owned(),
        Advice::AskForStartingPoint => "ask a member for a starting point".to_owned(),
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
        Advice::AddTodaysList => "add --list with today's published list".to_owned(),
        Advice::TakeFolder(folder) => {
            format!("name the dossier's own folder:  {}", one_line(&in_shell(&folder.to_string_lossy())))
        }
    }
}
