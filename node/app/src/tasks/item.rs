//! One thing that waits for a person, before like ones are joined to a task.

use std::collections::BTreeSet;
use std::fmt::Display;

use comity_core::list::{EntryId, ListState};
use comity_core::messages::task::{Deadline, TaskKind, Tick};
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, RecordId};
use comity_store::approvals::ticks::StoredTick;

use crate::approvals::view::UndecidedApproval;

/// How many days before a deadline the second notification is sent.
const AGAIN_DAYS: i64 = 2;
/// Like [`AGAIN_DAYS`], for what takes longer to renew.
const EXPIRY_AGAIN_DAYS: i64 = 7;

#[derive(Debug, Clone)]
pub(crate) struct Item {
    pub(crate) kind: TaskKind,
    /// The id of what it is about. With the kind and the deadline, it is unique among a person's items.
    pub(super) about: String,
    /// Further ids by which it belongs to a case.
    pub(super) also_about: Vec<String>,
    pub(super) count: usize,
    pub(crate) due: Option<Deadline>,
    pub(super) name: Name,
    pub(super) marking: Option<Marking>,
    pub(crate) group: Option<Group>,
    /// A person is notified once for each key. The store has digests of them, so a released key never changes.
    pub(crate) keys: Vec<String>,
    pub(crate) again_days: i64,
    /// What a tick of it stores. It is ticked off while all of them are stored. By default it is `about`.
    pub(super) tick_keys: Vec<String>,
    pub(super) ticked: Option<StoredTick>,
}

/// Where the name of an item comes from. Texts are read only for the items that are shown.
#[derive(Debug, Clone)]
pub(super) enum Name {
    None,
    /// A name from an official list.
    Public(String),
    /// The subject of the agreed list's text with this digest.
    Subject(Hex32),
    /// The title of a record. The access log says that it was shown.
    Title(RecordId, String),
    /// The title of a record, which has yet to be read.
    Record(RecordId),
    Approval(Box<UndecidedApproval>),
}

impl Name {
    /// INVARIANT: an annulled entry has no name, even before its text is erased.
    pub(super) fn of_entry(list: &ListState, id: &EntryId) -> Self {
        list.entry(id).filter(|_| !list.is_annulled(id)).map_or(Self::None, |entry| Self::Subject(entry.public_part))
    }
}

/// Items of one kind and with one key are shown as one task, if there are more than `separate_max` of them.
#[derive(Debug, Clone)]
pub(crate) struct Group {
    pub(crate) key: String,
    pub(super) separate_max: usize,
    /// Whether its items arrive within minutes of each other, and so share their notifications.
    pub(crate) is_notified_once: bool,
}

impl Item {
    pub(super) fn new(kind: TaskKind, about: impl Display) -> Self {
        Self {
            also_about: kind.references(),
            kind,
            about: about.to_string(),
            count: 1,
            due: None,
            name: Name::None,
            marking: None,
            group: None,
            keys: Vec::new(),
            again_days: AGAIN_DAYS,
            tick_keys: vec![about.to_string()],
            ticked: None,
        }
    }

    /// Notifies by the key `PREFIX/ABOUT`.
    pub(super) fn notified(mut self, prefix: &str) -> Self {
        self.keys.push(format!("{prefix}/{}", self.about));
        self
    }

    /// Notifies by the key `PREFIX/ABOUT/DEADLINE`, so that what is renewed is notified again when it next expires.
    pub(super) fn expiring(mut self, prefix: &str, deadline: Deadline) -> Self {
        self.keys.push(format!("{prefix}/{}/{}", self.about, deadline.instant()));
        Self { due: Some(deadline), again_days: EXPIRY_AGAIN_DAYS, ..self }
    }

    pub(super) fn due(self, deadline: impl Into<Option<Deadline>>) -> Self {
        Self { due: deadline.into(), ..self }
    }

    pub(super) fn named(self, name: Name) -> Self {
        Self { name, ..self }
    }

    /// Raises its marking so that it covers this one.
    pub(super) fn marked(self, marking: &Marking) -> Self {
        let marking = self.marking.as_ref().map_or_else(|| marking.clone(), |own| own.combine(marking));
        Self { marking: Some(marking), ..self }
    }

    pub(super) fn also_about(mut self, ids: impl IntoIterator<Item = impl Display>) -> Self {
        self.also_about.extend(ids.into_iter().map(|id| id.to_string()));
        self
    }

    pub(super) fn grouped(self, key: impl Display, separate_max: usize) -> Self {
        Self { group: Some(Group { key: key.to_string(), separate_max, is_notified_once: false }), ..self }
    }

    pub(super) fn notified_with_group(self) -> Self {
        Self { group: self.group.map(|group| Group { is_notified_once: true, ..group }), ..self }
    }

    /// The id by which it is ticked off. Where it matters, a digest of what it has now follows its own id.
    pub(super) fn tick_id(&self) -> String {
        if !self.kind.tick().is_some_and(Tick::covers_what_was_shown) {
            return self.about.clone();
        }
        let digest = Hex32(comity_core::sha256(self.tick_keys.join(" ").as_bytes())).to_string();
        format!("{}/{:.6}", self.about, digest.to_ascii_uppercase())
    }

    /// The records among the ids that it is about.
    pub(super) fn records(&self) -> impl Iterator<Item = RecordId> {
        std::iter::once(&self.about).chain(&self.also_about).filter_map(|id| id.parse().ok())
    }

    /// True if there are no ids.
    pub(super) fn is_about_any(&self, ids: &BTreeSet<String>) -> bool {
        ids.is_empty() || ids.contains(&self.about) || self.also_about.iter().any(|id| ids.contains(id))
    }
}
