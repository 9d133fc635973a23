//! Removes from a stored action what people wrote about a record that is erased.

use std::collections::BTreeSet;

use crate::RecordId;
use crate::approvals::action::{Action, CommandAction, RecallAction, RecordAction};
use crate::list::{BallotId, EntryId};
use crate::records::document::Purpose;
use crate::sharing::dossier::Omission;

/// The placeholder for an erased text. It is not empty, so that actions and documents stay valid.
pub const ERASED_TEXT: &str = "(erased)";

/// An own record that is erased, with the ballots about its subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ErasedRecord {
    pub record: RecordId,
    pub ballots: BTreeSet<BallotId>,
    /// The annulled entries that had its text.
    pub entries: BTreeSet<EntryId>,
}

impl ErasedRecord {
    /// The ids of the record, its ballots and its entries, in this order.
    pub fn ids(&self) -> Vec<String> {
        let others = self.ballots.iter().map(ToString::to_string).chain(self.entries.iter().map(ToString::to_string));
        [self.record.to_string()].into_iter().chain(others).collect()
    }

    /// Whether an action is about the record or one of its ballots, or creates the record.
    pub fn concerns(&self, action: &Action) -> bool {
        let created = match action {
            Action::Record(RecordAction::Grant { id, .. }) => Some(*id),
            Action::Record(RecordAction::Reply(planned)) => Some(planned.id),
            _ => None,
        };
        created == Some(self.record)
            || action.records().contains(&self.record)
            || action.commands().iter().any(|command| self.concerns_command(command))
    }

    /// Whether a command is about the record or one of its ballots, or is a motion on one of its entries.
    pub fn concerns_command(&self, command: &CommandAction) -> bool {
        let about = command.about();
        about.records.contains(&self.record)
            || about.ballot.is_some_and(|ballot| self.ballots.contains(&ballot))
            || matches!(command, CommandAction::Motion { motion, .. }
                if motion.entry().is_some_and(|entry| self.entries.contains(entry)))
    }

    /// Replaces the texts of an action that it [concerns](Self::concerns). Ids, parties and authorities stay.
    pub fn erase_texts(&self, action: &mut Action) {
        let erase = |text: &mut String| ERASED_TEXT.clone_into(text);
        match action {
            Action::Command(command) => reason_of(command).into_iter().for_each(erase),
            Action::Set(set) => {
                set.items_mut().filter(|item| self.concerns_command(item)).filter_map(reason_of).for_each(erase);
            }
            Action::Record(RecordAction::Grant { grant, .. }) => {
                let purpose = Purpose { text: ERASED_TEXT.to_owned(), ..Purpose::from_text(&grant.purpose) };
                grant.purpose = purpose.to_text();
            }
            Action::Record(RecordAction::Custody { event, .. }) => {
                [&mut event.from, &mut event.to].into_iter().for_each(erase);
                (event.seal, event.note) = (None, None);
            }
            Action::Record(RecordAction::Correction(correction)) => correction.document = None,
            Action::Record(RecordAction::Dossier(selection)) => {
                for omitted in selection.left_out.iter_mut().filter(|it| it.record == self.record) {
                    if let Omission::Reason(reason) = &mut omitted.why {
                        erase(reason);
                    }
                }
            }
            Action::Recall(RecallAction::Recall { recall, .. }) => erase(&mut recall.reason),
            Action::Recall(RecallAction::RecallLost { reason, .. }) => erase(reason),
            Action::Recall(RecallAction::Erase(erasure)) => erase(&mut erasure.reason),
            Action::Recall(RecallAction::EraseMany(erasures)) => erase(&mut erasures.reason),
            // These have no text, or are about no own record.
            Action::Record(RecordAction::Share { .. } | RecordAction::Reply(_))
            | Action::Recall(RecallAction::HoldCopy { .. } | RecallAction::CannotComply { .. })
            | Action::Recall(RecallAction::TakeBack(_) | RecallAction::EraseReasons { .. })
            | Action::Policy(_)
            | Action::Pins(_)
            | Action::Log(_) => {}
        }
    }

    /// A summary without names, in place of one that has the subject's. Only those of single commands have names: a
    /// tabling also names the open ballots that seem to be about the same subject.
    pub fn summary_without_name(&self, action: &Action, summary: &str) -> Option<String> {
        let Action::Command(command) = action else { return None };
        let short = |ballot: &BallotId| format!("ballot {:.10}", ballot.to_string());
        if !self.concerns_command(command) && !self.ballots.iter().any(|ballot| summary.contains(&short(ballot))) {
            return None;
        }
        let what = match command {
            CommandAction::Table { proposal, amends, .. } => {
                let aim = amends.as_ref().map_or("list it".to_owned(), |entry| format!("amend {entry}"));
                return Some(format!("table the public part of {proposal}, to {aim}"));
            }
            CommandAction::Vote { choice, .. } => format!("vote {choice}"),
            _ => action.act().kind.name().as_str().replace('_', " "),
        };
        Some(format!("{what} ({})", short(&command.about().ballot?)))
    }
}

fn reason_of(command: &mut CommandAction) -> Option<&mut String> {
    match command {
        CommandAction::Vote { reason, .. } => reason.as_mut(),
        CommandAction::Hold { reason, .. } | CommandAction::Object { reason, .. } => Some(reason),
        CommandAction::Motion { statement, .. } => Some(statement),
        CommandAction::Table { .. }
        | CommandAction::Withdraw { .. }
        | CommandAction::ExtendHold { .. }
        | CommandAction::LiftHold { .. }
        | CommandAction::AttachMeasure { .. }
        | CommandAction::EndMeasure { .. }
        | CommandAction::Review { .. }
        | CommandAction::Keys { .. } => None,
    }
}
