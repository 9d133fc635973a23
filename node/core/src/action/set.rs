//! Several commands of one kind under one approval.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::action::about::About;
use crate::action::act::{Act, ActKind};
use crate::action::commands::CommandAction;
use crate::action::set_kind::SetKind;
use crate::canonical::Hex32;
use crate::list::EntryId;

/// INVARIANT: it has 1 to [`Self::ITEMS_MAX`] items, all of one kind. It is fixed when it is requested.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Stored", into = "Stored")]
pub struct SetAction {
    kind: SetKind,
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
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected 1 to {} tablings, votes with one choice, withdrawals, measures, or ends of measures",
    SetAction::ITEMS_MAX
)]
pub struct InvalidSet;

impl SetAction {
    pub const ITEMS_MAX: usize = 1_000;
    /// The limit of its JSON, which must fit into one message.
    pub const MAX_BYTES: usize = 3 * 1024 * 1024;

    /// `entry_texts` has the digest of the present text of each entry that an item is about.
    ///
    /// # Errors
    /// There are no items or too many, or they are not of one [`SetKind`].
    pub fn new(items: Vec<CommandAction>, entry_texts: BTreeMap<EntryId, Hex32>) -> Result<Self, InvalidSet> {
        let kind = items.first().and_then(kind_of).ok_or(InvalidSet)?;
        if items.len() > Self::ITEMS_MAX || items.iter().any(|item| kind_of(item) != Some(kind)) {
            return Err(InvalidSet);
        }
        Ok(Self { kind, items, entry_texts })
    }

    pub const fn kind(&self) -> SetKind {
        self.kind
    }

    pub fn items(&self) -> &[CommandAction] {
        &self.items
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

fn kind_of(item: &CommandAction) -> Option<SetKind> {
    match item {
        CommandAction::Table { .. } => Some(SetKind::Table),
        CommandAction::Vote { choice, .. } => Some(SetKind::Vote(*choice)),
        CommandAction::AttachMeasure { .. } => Some(SetKind::Measure),
        CommandAction::Withdraw { .. } => Some(SetKind::Withdraw),
        CommandAction::EndMeasure { .. } => Some(SetKind::EndMeasure),
        _ => None,
    }
}

impl TryFrom<Stored> for SetAction {
    type Error = InvalidSet;

    fn try_from(Stored::Set { items, entry_texts }: Stored) -> Result<Self, InvalidSet> {
        Self::new(items, entry_texts)
    }
}

impl From<SetAction> for Stored {
    fn from(SetAction { items, entry_texts, .. }: SetAction) -> Self {
        Self::Set { items, entry_texts }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canonical;
    use crate::list::Choice;
    use crate::testing::command_id;

    fn vote(choice: Choice) -> CommandAction {
        CommandAction::Vote { ballot: Hex32([1; 32]), choice, reason: None, replaces: None, command_id: command_id(1) }
    }

    #[test]
    fn a_set_has_up_to_a_thousand_items_of_one_kind() {
        let set = |items| SetAction::new(items, BTreeMap::new());
        let full = set(vec![vote(Choice::Yes); 1_000]).unwrap();
        assert_eq!(canonical::from_slice::<SetAction>(&canonical::to_vec(&full)).unwrap(), full);
        assert_eq!((full.item(0), full.item(1_000), full.item(1_001)), (None, Some(&vote(Choice::Yes)), None));
        let lift = CommandAction::LiftHold { ballot: Hex32([1; 32]), command_id: command_id(1) };
        for items in [vec![], vec![vote(Choice::Yes); 1_001], vec![vote(Choice::Yes), vote(Choice::No)], vec![lift]] {
            let stored = canonical::to_vec(&Stored::Set { items: items.clone(), entry_texts: BTreeMap::new() });
            assert!(canonical::from_slice::<SetAction>(&stored).is_err());
            assert_eq!(set(items), Err(InvalidSet));
        }
    }
}
