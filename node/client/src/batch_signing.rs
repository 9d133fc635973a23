//! Checks the commands of a set before a person signs them with one confirmation.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::approval::Details;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{Command, EntryId, Ground, Motion};

use crate::answer::{Approval, BatchItem};
use crate::connection::Node;
use crate::signing::{self, InvalidToSign, ItemSignature, SigningKeyFile, ToSign, WrongCommand};
use crate::tabled::{TabledCommand, TabledText};

/// The checked commands of a set, with the numbers of their items.
#[derive(Debug, Clone)]
pub struct BatchToSign(Vec<(usize, ToSign)>);

impl ToSign {
    /// Whether the command depends on a statement of reasons that is not the one in the details.
    pub fn has_other_statement(&self, details: &Details) -> bool {
        let Some(TabledText::Statement(signed)) = self.tabled.as_ref().map(TabledCommand::text) else { return false };
        let shown = match details.action.commands() {
            [CommandAction::Motion { statement, .. }] => Some(statement),
            _ => details.statement.as_ref(),
        };
        shown != Some(&signed.statement)
    }

    /// Whether it tables the delisting of one of these entries, with this ground and statement.
    pub fn delists(&self, entries: &[EntryId], ground: Ground, statement: &str) -> bool {
        let (Command::Table(table), Some(tabled)) = (&self.command, &self.tabled) else { return false };
        table.motion.ground() == Some(ground)
            && table.motion.entry().is_some_and(|entry| entries.contains(entry))
            && matches!(tabled.text(), TabledText::Statement(text) if text.statement == statement)
    }
}

impl BatchToSign {
    /// Checks the command of each item that is open and not `struck`. `items` are all items, with their texts.
    ///
    /// INVARIANT: each command is the item that the approval names, and is about the text that the item's details show.
    ///
    /// # Errors
    /// One command is wrong. Then none may be signed.
    pub fn check(
        node: &Node,
        approval: &Approval,
        items: &[BatchItem],
        struck: &BTreeSet<usize>,
    ) -> Result<Self, InvalidToSign> {
        let Some(Details { action: Action::Set(set), .. }) = &approval.details else {
            return Err(WrongCommand::UnknownSet.into());
        };
        let numbers: BTreeSet<usize> = items.iter().map(|item| item.number).collect();
        if items.len() != numbers.len() || !numbers.into_iter().eq(1..=set.items().len()) {
            return Err(WrongCommand::UnknownSet.into());
        }
        let mut commands = Vec::new();
        for item in items.iter().filter(|item| item.is_open() && !struck.contains(&item.number)) {
            let Some(to_sign) = item.to_sign(node)? else { continue };
            let motion = to_sign.tabled.as_ref().map(TabledCommand::motion);
            let is_item = set.item(item.number).is_some_and(|action| {
                is_command_of(action, &to_sign.command, motion, set.class())
                    && item.details.as_ref().is_none_or(|details| is_shown(details, action, &to_sign))
            });
            if !is_item || to_sign.ensure_text().is_err() {
                return Err(WrongCommand::OtherItem(item.number).into());
            }
            commands.push((item.number, to_sign));
        }
        commands.sort_by_key(|(number, _)| *number);
        Ok(Self(commands))
    }

    pub fn commands(&self) -> &[(usize, ToSign)] {
        &self.0
    }

    /// Signs each command singly.
    pub fn sign(&self, key: &SigningKeyFile) -> Vec<ItemSignature> {
        let sign = |(number, to_sign): &(usize, ToSign)| ItemSignature {
            number: *number,
            signature: signing::sign(&to_sign.command, key),
        };
        self.0.iter().map(sign).collect()
    }
}

/// `motion` is what the command tables, or what its ballot decides.
///
/// INVARIANT: a vote on keys, an expulsion or an annulment is never signed among others, nor a delisting among
/// listings.
fn is_command_of(action: &CommandAction, command: &Command, motion: Option<&Motion>, class: BallotClass) -> bool {
    let has_class = motion.and_then(BallotClass::of) == Some(class);
    match (action, command) {
        (CommandAction::Table { proposal, amends, command_id, .. }, Command::Table(table)) => {
            let proposal = *proposal;
            let asked = amends.clone().map_or(Motion::List { proposal }, |entry| Motion::Amend { entry, proposal });
            table.motion == asked && table.command_id == *command_id
        }
        (CommandAction::Vote { ballot, choice, reason, replaces, command_id }, Command::Vote(vote)) => {
            (ballot, choice, reason, replaces, command_id)
                == (&vote.ballot, &vote.choice, &vote.reason, &vote.replaces, &vote.command_id)
                && has_class
        }
        (CommandAction::AttachMeasure { entry, measure, command_id }, Command::AttachMeasure(attach)) => {
            (entry, &**measure, command_id) == (&attach.entry, &attach.measure, &attach.command_id)
        }
        (CommandAction::Withdraw { ballot, command_id, .. }, Command::Withdraw(withdraw)) => {
            (ballot, command_id) == (&withdraw.ballot, &withdraw.command_id) && has_class
        }
        (CommandAction::EndMeasure { entry, measure, ended, command_id }, Command::EndMeasure(end)) => {
            (entry, measure, ended, command_id) == (&end.entry, &end.measure, &end.ended, &end.command_id)
        }
        (CommandAction::Review { entry, command_id }, Command::Review(review)) => {
            (entry, command_id) == (&review.entry, &review.command_id)
        }
        (CommandAction::Motion { motion, command_id, .. }, Command::Table(table)) => {
            (motion, command_id) == (&table.motion, &table.command_id) && has_class
        }
        (CommandAction::Object { ballot, reason, command_id }, Command::Object(object)) => {
            (ballot, reason, command_id) == (&object.ballot, &object.reason, &object.command_id) && has_class
        }
        _ => false,
    }
}

/// Whether the details show this action, and the text that the command depends on.
fn is_shown(details: &Details, action: &CommandAction, to_sign: &ToSign) -> bool {
    let has_text = match to_sign.tabled.as_ref().map(TabledCommand::text) {
        Some(TabledText::Subject(part)) => details.new_text().as_ref() == Some(&**part),
        _ => !to_sign.has_other_statement(details),
    };
    let has_motion =
        details.motion.as_ref().is_none_or(|it| Some(it) == to_sign.tabled.as_ref().map(TabledCommand::motion));
    has_text && has_motion && details.action.commands() == std::slice::from_ref(action)
}

#[cfg(test)]
mod tests {
    use comity_core::list::{Choice, CommandId, Vote};
    use comity_core::values::canonical::Hex32;

    use super::*;

    #[test]
    fn only_the_vote_of_the_item_on_a_ballot_of_its_class_is_signed() {
        let (ballot, command_id) = (Hex32([9; 32]), CommandId::new([1; 16]));
        let (choice, member) = (Choice::Yes, "FR".parse().unwrap());
        let action = CommandAction::Vote { ballot, choice, reason: None, replaces: None, command_id };
        let vote =
            Vote { federation: Hex32([7; 32]), command_id, member, ballot, choice, replaces: None, reason: None };
        let listing = Motion::List { proposal: "FR-P-0000000000000000".parse().unwrap() };
        let is_signed =
            |vote: Vote, motion| is_command_of(&action, &Command::Vote(vote), Some(motion), BallotClass::Listings);
        assert!(is_signed(vote.clone(), &listing));
        assert!(!is_signed(Vote { choice: Choice::No, ..vote.clone() }, &listing));
        assert!(!is_signed(Vote { ballot: Hex32([8; 32]), ..vote.clone() }, &listing));
        assert!(!is_signed(Vote { replaces: Some(command_id), ..vote.clone() }, &listing));
        let delist = |ground| Motion::Delist { entry: "CW-2026-0001".parse().unwrap(), ground };
        let motions = [
            listing.clone(),
            delist(Ground::Death),
            delist(Ground::CourtAnnulment),
            Motion::Suspend { target: member },
        ];
        let signed =
            |class| motions.each_ref().map(|it| is_command_of(&action, &Command::Vote(vote.clone()), Some(it), class));
        assert_eq!(signed(BallotClass::Listings), [true, false, false, false]);
        assert_eq!(signed(BallotClass::Delistings), [false, true, false, false]);
    }
}
