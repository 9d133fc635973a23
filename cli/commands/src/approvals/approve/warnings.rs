//! Prints the node's warnings about an action, in the console's English words.

use comity_client::Coded;
use comity_client::answer::Approval;
use comity_console::{Language, Warnings};
use comity_core::approvals::approval::CautionCode;
use comity_offline::output::Output;
use comity_offline::page::one_line;

use crate::connection::session::Session;

pub(crate) fn caution(session: &mut Session<'_>, cautions: &[Coded<CautionCode>]) {
    print(session.output, Warnings::of(Language::English, cautions));
}

/// Whether it is a condition of a provider of evidence.
pub(crate) fn is_condition(caution: &Coded<CautionCode>) -> bool {
    caution.code.as_ref().and_then(CautionCode::condition_of).is_some()
}

pub(super) fn warn(session: &mut Session<'_>, approval: &Approval) {
    // A caution can name a dossier or a record with a higher marking than the action's own.
    if !approval.cautions.is_empty() && !approval.banner.is_empty() {
        session.output.note(&format!("marking: {}", one_line(&approval.banner)));
    }
    print(session.output, Warnings::of_approval(Language::English, approval));
}

/// The warnings as English paragraphs, for a page or a table.
pub(super) fn paragraphs(cautions: &[Coded<CautionCode>]) -> impl Iterator<Item = String> + use<> {
    let warnings = Warnings::of(Language::English, cautions).for_terminal();
    warnings.map(|(heading, details)| format!("{heading}. {}", details.join(" ")))
}

/// A command can get a warning twice, as with a ballot and then with the request to vote on it.
fn print(output: &mut Output, warnings: Warnings) {
    for (heading, mut details) in warnings.for_terminal() {
        details.retain(|detail| output.warned_of.insert((heading, detail.clone())));
        let lines: Vec<String> = details.iter().map(|detail| one_line(detail).to_string()).collect();
        match lines.as_slice() {
            [] => {}
            [only] => output.note(&format!("warning: {heading}. {only}")),
            several => output.note(&format!("warning: {heading}.\n  {}", several.join("\n  "))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_prints_each_warning_once() {
        let (mut output, captured) = Output::captured();
        let found = [CautionCode::NamesSubject, CautionCode::Struck];
        let found = found.map(|code| Coded { code: Some(code), english: String::new() });
        print(&mut output, Warnings::of(Language::English, &found[..1]));
        print(&mut output, Warnings::of(Language::English, &found));
        assert_eq!(captured.err().lines().count(), 2, "{}", captured.err());
    }
}
