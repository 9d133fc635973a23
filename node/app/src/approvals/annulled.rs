//! Removes the name of an annulled entry from the summaries of approvals. Released versions stored those as English texts.

use comity_core::action::{Action, CommandAction};
use comity_core::list::{ListState, is_ballot_of_annulled, is_proposal_of_annulled};

use crate::ballots::tabling::LISTED_ALREADY;

/// Whether an action is about an annulled entry, or about one of its ballots or proposals.
pub(super) fn is_about_annulled(list: &ListState, action: &Action) -> bool {
    let about = action.about();
    about.entry.is_some_and(|entry| list.is_annulled(&entry))
        || about.ballot.and_then(|id| list.ballot(&id)).is_some_and(|ballot| is_ballot_of_annulled(list, ballot))
        || matches!(*about.records, [record] if is_proposal_of_annulled(list, record))
}

/// `None` if the summary has no such name.
pub(super) fn summary_without_name(list: &ListState, action: &Action, summary: &str) -> Option<String> {
    let Action::Command(command) = action else { return None };
    let new = match command {
        CommandAction::Table { proposal, .. } if is_about_annulled(list, action) => {
            format!("table the public part of {proposal}, whose entry was annulled")
        }
        CommandAction::Table { .. } => {
            let (own, others) = summary.split_once(LISTED_ALREADY)?;
            let words: Vec<&str> = others.split(' ').collect();
            let is_annulled = |pair: &[&str]| match pair {
                ["ballot", digits] => {
                    list.ballots_with_prefix(digits, 1).iter().any(|it| is_ballot_of_annulled(list, it))
                }
                _ => pair.iter().any(|word| word.parse().is_ok_and(|entry| list.is_annulled(&entry))),
            };
            words.windows(2).any(is_annulled).then(|| own.to_owned())?
        }
        _ => {
            let motion = &list.ballot(&command.about().ballot?).filter(|it| is_ballot_of_annulled(list, it))?.motion;
            let (start, rest) = summary.split_once(&format!("{motion}, "))?;
            format!("{start}{motion} (ballot {}", rest.rsplit_once(" (ballot ")?.1)
        }
    };
    Some(new).filter(|new| new != summary)
}
