//! Removes a name from the summaries of approvals when its text is gone. Summaries are stored as English texts.

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::list::{Ballot, BallotId, EntryId, ListState, is_ballot_of_annulled, is_proposal_of_annulled};

use crate::approvals::Approvals;
use crate::ballots::erased::has_lost_subject;
use crate::ballots::requests::tabling::LISTED_ALREADY;
use crate::ballots::subject_name;
use crate::error::AppError;

/// Whether an action is about an annulled entry, or about one of its ballots or proposals.
pub(super) fn is_about_annulled(list: &ListState, action: &Action) -> bool {
    let about = action.about();
    about.entry.is_some_and(|entry| list.is_annulled(&entry))
        || about.ballot.and_then(|id| list.ballot(&id)).is_some_and(|ballot| is_ballot_of_annulled(list, ballot))
        || matches!(*about.records, [record] if is_proposal_of_annulled(list, record))
}

impl Approvals {
    /// `None` if the summary has no such name. The name of an own proposal goes when that record is erased.
    pub(super) async fn summary_without_name(
        &self,
        action: &Action,
        summary: &str,
    ) -> Result<Option<String>, AppError> {
        let Action::Command(command) = action else { return Ok(None) };
        let list = self.agreed_list.consensus();
        let new = match command {
            CommandAction::Table { proposal, .. } if list.read(|list| is_about_annulled(list, action)) => {
                Some(format!("table the public part of {proposal}, whose entry was annulled"))
            }
            CommandAction::Table { .. } => match summary.split_once(LISTED_ALREADY) {
                Some((own, others)) if self.warns_of_lost_name(others).await? => Some(own.to_owned()),
                _ => None,
            },
            _ => match command.about().ballot.and_then(|id| list.read(|list| list.ballot(&id).cloned())) {
                Some(ballot) => self.without_subject(&ballot, summary).await?,
                None => None,
            },
        };
        Ok(new.filter(|new| new != summary))
    }

    /// The ballots of which the summary of a tabling warns, because they seem to be about the same subject.
    pub(super) fn ballots_named_in(&self, summary: &str) -> Vec<BallotId> {
        let Some((_, others)) = summary.split_once(LISTED_ALREADY) else { return Vec::new() };
        let digits = others.split("ballot ").skip(1).filter_map(|rest| Some(rest.split_once(" (")?.0));
        digits.filter_map(|digits| Some(self.ballots.reader.ballot(digits).ok()?.id)).collect()
    }

    /// `others` is like `CW-2026-0001 (DOE, Ada), ballot 0123456789 (DOE, A.)`.
    async fn warns_of_lost_name(&self, others: &str) -> Result<bool, AppError> {
        let words = Vec::from_iter(others.split(' '));
        for pair in words.windows(2) {
            let is_lost = match pair {
                ["ballot", digits] => self
                    .agreed_list
                    .consensus()
                    .read(|list| list.ballots_with_prefix(digits, 1).iter().any(|it| has_lost_subject(list, it))),
                [word, _] => match word.parse() {
                    Ok(entry) => {
                        self.has_lost_name(&entry, |name| others.contains(&format!("{entry} ({name})"))).await?
                    }
                    Err(_) => false,
                },
                _ => false,
            };
            if is_lost {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The summary of an answer to a ballot has the name from the ballot's own text, or else from its entry's.
    async fn without_subject(&self, ballot: &Ballot, summary: &str) -> Result<Option<String>, AppError> {
        let motion = &ballot.motion;
        let Some((start, rest)) = summary.split_once(&format!("{motion}, ")) else { return Ok(None) };
        let Some((name, end)) = rest.rsplit_once(" (ballot ") else { return Ok(None) };
        let is_lost = match motion.entry() {
            Some(entry) if !motion.has_subject() => self.has_lost_name(entry, |present| present == name).await?,
            _ => self.agreed_list.consensus().read(|list| has_lost_subject(list, ballot)),
        };
        Ok(is_lost.then(|| format!("{start}{motion} (ballot {end}")))
    }

    /// Whether a name that an entry once had may be from a text that is gone. `is_it` gets the entry's present name.
    async fn has_lost_name(&self, entry: &EntryId, is_it: impl Fn(&str) -> bool) -> Result<bool, AppError> {
        let is_annulled = self.agreed_list.consensus().read(|list| list.is_annulled(entry));
        let texts = self.agreed_list.consensus().read(|list| list.entry_texts(entry));
        match texts.digests.last() {
            _ if is_annulled => Ok(true),
            Some(_) if texts.are_all_erased() => Ok(true),
            Some(present) if texts.erased > 0 => {
                Ok(!is_it(&subject_name(&self.agreed_list.public_bytes(*present).await?)))
            }
            _ => Ok(false),
        }
    }
}
