//! Several commands of one kind under one approval.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::action::batch_kind::BatchKind;
use crate::approvals::action::commands::CommandAction;
use crate::list::EntryId;
use crate::list::tabled_together::BallotClass;
use crate::values::canonical::Hex32;

/// INVARIANT: it has 1 to [`Self::ITEMS_MAX`] items, all of one kind. It is fixed when it is requested.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Stored", into = "Stored")]
pub struct BatchAction {
    kind: BatchKind,
    class: BallotClass,
    items: Vec<CommandAction>,
    entry_texts: BTreeMap<EntryId, Hex32>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
enum Stored {
    Set {
        items: Vec<CommandAction>,
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        entry_texts: BTreeMap<EntryId, Hex32>,
        /// A client that does not know this field cannot read the batch, and so does not take it for one of listings.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        about_delistings: bool,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected 1 to {} items of one kind, votes with one choice, and delistings on one ground",
    BatchAction::ITEMS_MAX
)]
pub struct InvalidBatch;

impl BatchAction {
    pub const ITEMS_MAX: usize = 1_000;
    /// The limit of its JSON, which must fit into one message.
    pub const MAX_BYTES: usize = 3 * 1024 * 1024;

    /// `entry_texts` has the digest of the present text of each entry that an item is about. `class` is that of the
    /// ballots that the items table or answer.
    ///
    /// # Errors
    /// There are no items or too many, or they are not of one [`BatchKind`].
    pub fn new(
        items: Vec<CommandAction>,
        entry_texts: BTreeMap<EntryId, Hex32>,
        class: BallotClass,
    ) -> Result<Self, InvalidBatch> {
        let key = |item: &CommandAction| {
            let ground = if let CommandAction::Motion { motion, .. } = item { motion.ground() } else { None };
            Some((kind_of(item, class)?, ground))
        };
        let first = items.first().and_then(key).ok_or(InvalidBatch)?;
        if items.len() > Self::ITEMS_MAX || items.iter().any(|item| key(item) != Some(first)) {
            return Err(InvalidBatch);
        }
        Ok(Self { kind: first.0, class, items, entry_texts })
    }

    /// The class of the ballots that its items table or answer.
    pub const fn class(&self) -> BallotClass {
        self.class
    }

    pub const fn kind(&self) -> BatchKind {
        self.kind
    }

    pub fn items(&self) -> &[CommandAction] {
        &self.items
    }

    /// The items, for changing their texts. They must keep their kind.
    pub(crate) fn items_mut(&mut self) -> impl Iterator<Item = &mut CommandAction> {
        self.items.iter_mut()
    }

    /// The items with their numbers, which begin at 1.
    pub fn numbered(&self) -> impl Iterator<Item = (usize, &CommandAction)> {
        (1..).zip(&self.items)
    }

    pub fn item(&self, number: usize) -> Option<&CommandAction> {
        self.items.get(number.checked_sub(1)?)
    }

    /// The digest of the text that an entry had at the request. An item fails if its entry has another text by now.
    pub fn entry_text(&self, entry: &EntryId) -> Option<Hex32> {
        self.entry_texts.get(entry).copied()
    }

    pub(super) fn about(&self) -> About {
        let records = self.items.iter().flat_map(|item| item.about().records).collect();
        About { records, ..About::new(self.kind.approval_kind(), "set") }
    }

    pub(super) fn act(&self) -> Act {
        Act { records: self.items.len(), ..Act::new(ActKind::Set(self.kind)) }
    }
}

fn kind_of(item: &CommandAction, class: BallotClass) -> Option<BatchKind> {
    use BallotClass::{Delistings, Listings};
    match (item, class) {
        (CommandAction::Table { .. }, Listings) => Some(BatchKind::Table),
        (CommandAction::Vote { choice, .. }, Listings) => Some(BatchKind::Vote(*choice)),
        (CommandAction::AttachMeasure { .. }, Listings) => Some(BatchKind::Measure),
        (CommandAction::EndMeasure { .. }, Listings) => Some(BatchKind::EndMeasure),
        (CommandAction::Review { .. }, Listings) => Some(BatchKind::Review),
        (CommandAction::Withdraw { .. }, _) => Some(BatchKind::Withdraw),
        (CommandAction::Motion { motion, .. }, Delistings) if BallotClass::of(motion) == Some(class) => {
            Some(BatchKind::Delist)
        }
        (CommandAction::Vote { choice, .. }, Delistings) => Some(BatchKind::DelistingVote(*choice)),
        (CommandAction::Object { .. }, Delistings) => Some(BatchKind::Object),
        _ => None,
    }
}

impl TryFrom<Stored> for BatchAction {
    type Error = InvalidBatch;

    fn try_from(Stored::Set { items, entry_texts, about_delistings }: Stored) -> Result<Self, InvalidBatch> {
        Self::new(items, entry_texts, BallotClass::new(about_delistings))
    }
}

impl From<BatchAction> for Stored {
    fn from(BatchAction { items, entry_texts, class, .. }: BatchAction) -> Self {
        Self::Set { items, entry_texts, about_delistings: class == BallotClass::Delistings }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::list::{Choice, Ground, Motion};
    use crate::testing::command_id;
    use crate::values::canonical;

    fn vote(choice: Choice) -> CommandAction {
        CommandAction::Vote { ballot: Hex32([1; 32]), choice, reason: None, replaces: None, command_id: command_id(1) }
    }

    #[test]
    fn a_set_has_up_to_a_thousand_items_of_one_kind() {
        let set = |items| BatchAction::new(items, BTreeMap::new(), BallotClass::Listings);
        let full = set(vec![vote(Choice::Yes); 1_000]).unwrap();
        assert_eq!(canonical::from_slice::<BatchAction>(&canonical::to_vec(&full)).unwrap(), full);
        assert_eq!((full.item(0), full.item(1_000), full.item(1_001)), (None, Some(&vote(Choice::Yes)), None));
        let lift = CommandAction::LiftHold { ballot: Hex32([1; 32]), command_id: command_id(1) };
        for items in [vec![], vec![vote(Choice::Yes); 1_001], vec![vote(Choice::Yes), vote(Choice::No)], vec![lift]] {
            let stored = canonical::to_vec(&serde_json::json!({ "set": { "items": items } }));
            assert!(canonical::from_slice::<BatchAction>(&stored).is_err());
            assert_eq!(set(items), Err(InvalidBatch));
        }
    }

    #[test]
    fn delistings_in_a_set_have_one_ground_that_erases_nothing() {
        let delist = |ground| {
            let motion = Motion::Delist { entry: "CW-2026-0001".parse().unwrap(), ground };
            CommandAction::Motion {
                motion,
                statement: "It ends.".into(),
                command_id: command_id(1),
                salt: Hex32([1; 32]),
            }
        };
        let set = |items| BatchAction::new(items, BTreeMap::new(), BallotClass::Delistings);
        for items in [vec![delist(Ground::Death); 2], vec![vote(Choice::No)]] {
            let set = set(items).unwrap();
            assert_eq!(canonical::from_slice::<BatchAction>(&canonical::to_vec(&set)).unwrap(), set);
        }
        for grounds in [[Ground::Death, Ground::Other], [Ground::CourtAnnulment; 2], [Ground::MistakenIdentity; 2]] {
            assert_eq!(set(grounds.map(delist).into()), Err(InvalidBatch));
        }
    }
}
