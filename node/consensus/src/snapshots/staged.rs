//! A list with fetched commands that are not installed yet.

use std::sync::Arc;

use comity_core::list::{AcceptedCommand, CheckedCommand, Event, ListState, Refusal};
use comity_core::values::canonical::Hex32;

/// A list that continues the applied one, replayed from fetched commands.
#[derive(Debug, Clone)]
pub(crate) struct StagedList {
    /// The first fetched leaf.
    pub(crate) from: u64,
    /// The list. Signatures and rules were checked.
    pub(crate) list: ListState,
    /// The texts that must be erased after these commands.
    pub(crate) erased: Vec<Hex32>,
    /// The state of the invitation, if the list begins with that. This node then lacks the commands before `from`.
    pub(crate) start: Option<Arc<ListState>>,
    /// The last state that was due. It is stored only after the snapshot is installed, because the snapshot may be false.
    pub(crate) due: Option<ListState>,
    /// The size at which ids were last moved out of memory.
    pub(crate) ids_moved_at: u64,
}

impl StagedList {
    /// A copy of the applied list, without fetched commands. If that is empty, a copy of the invitation's state.
    ///
    /// INVARIANT: a state never comes from a leader.
    pub(crate) fn on(own: &ListState, start_state: Option<&Arc<ListState>>) -> Self {
        let start = start_state.filter(|_| own.commands().size() == 0).cloned();
        let list = start.as_deref().unwrap_or(own).clone();
        let from = list.commands().size();
        let erased = start.iter().flat_map(|state| state.erased_texts()).collect();
        Self { from, list, erased, start, due: None, ids_moved_at: from }
    }

    /// The number of leaves in its command log.
    pub(crate) fn size(&self) -> u64 {
        self.list.commands().size()
    }

    /// Whether this list is known to continue the applied one. If that has grown since the copy was made, only recent roots can tell.
    pub(crate) fn goes_on_from(&self, own: &ListState) -> bool {
        let size = own.commands().size();
        if self.start.is_some() {
            return size == 0;
        }
        size == self.from || self.list.commands().root_at(size) == Some(own.commands().root())
    }

    /// Applies the next fetched command.
    pub(crate) fn apply(&mut self, checked: &CheckedCommand) -> Result<AcceptedCommand, Refusal> {
        let accepted = self.list.apply_checked(checked)?;
        self.erased.extend(erased_texts(&accepted.events));
        if self.list.is_state_due() && self.list.ensure_known_rules().is_ok() {
            self.due = Some(self.list.clone());
        }
        Ok(accepted)
    }
}

/// The texts that are to be erased after a command.
pub(crate) fn erased_texts(events: &[Event]) -> impl Iterator<Item = Hex32> {
    events.iter().filter_map(|event| match event {
        Event::TextErased(digest) => Some(*digest),
        _ => None,
    })
}
