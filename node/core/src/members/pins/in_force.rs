//! The version of the pinned keys that is in force, and what the node remembers of the earlier ones.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::members::calendar::days_after;
use crate::members::pins::Pins;
use crate::members::spiffe::{Role, SpiffeId};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;
use crate::values::violation::Violations;

/// One version of the document. The file `pins` in the node's data folder has the newest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PinsVersion {
    /// From 1.
    pub version: u64,
    /// Later than that of the version before, whatever the clock says. It decides which of two versions is newer,
    /// because numbers repeat after a restore.
    pub at: Timestamp,
    /// Its author and its approver. `None` if the node took it from the file, where anybody could be named.
    pub by: Option<[SpiffeId; 2]>,
    pub pins: Pins,
}

impl PinsVersion {
    /// Reads and checks the contents of the file.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        let read: Self = crate::values::canonical::from_slice(bytes)?;
        read.pins.check().map(|()| read)
    }

    /// The version that follows `last`.
    pub fn after(last: Option<&Self>, pins: Pins, by: Option<[SpiffeId; 2]>, now: Timestamp) -> Self {
        let later = last.and_then(|last| Timestamp::from_micros(last.at.as_micros().saturating_add(1)));
        let version = last.map_or(0, |last| last.version).saturating_add(1);
        Self { version, at: later.map_or(now, |later| later.max(now)), by, pins }
    }
}

/// The newest version, as the store keeps it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PinsInForce {
    pub applied: PinsVersion,
    /// For each name: since when only keys that are still pinned have been admitted under it.
    since: BTreeMap<String, Timestamp>,
    pub unconfirmed: Option<Unconfirmed>,
    /// Such a change while no key was pinned can only concern restricted names, which a policy officer confirms.
    #[serde(default)]
    pub are_imports_unconfirmed: bool,
    /// When the file switched pinning off, until it is on again or two people have left it off.
    #[serde(default)]
    pub switched_off: Option<Timestamp>,
}

/// A change that came from the file or from a restore, and that no auditor has confirmed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unconfirmed {
    /// When the node read it.
    pub at: Timestamp,
    /// Whether it switched pinning off.
    pub is_off: bool,
    /// The auditors' keys before the change.
    auditors: BTreeSet<Hex32>,
}

impl Unconfirmed {
    /// For how many days everybody is warned before an auditor with a new key can confirm.
    const NEW_KEY_DAYS: u32 = 14;

    fn after(last: Option<&PinsInForce>, is_off: bool, at: Timestamp) -> Self {
        // While pinning is off, one person can list any key.
        let pins = last.iter().filter(|it| it.applied.pins.enforced).flat_map(|it| it.applied.pins.pins());
        let auditors = pins.filter(|(_, role, _)| *role == Role::Auditor).map(|(.., key)| key).collect();
        match last.and_then(|last| last.unconfirmed.clone()) {
            Some(earlier) => Self { at, is_off: is_off || earlier.is_off, ..earlier },
            None => Self { at, is_off, auditors },
        }
    }

    /// From when the holder of a key can confirm it. `None` stands for at once.
    ///
    /// INVARIANT: whoever made the change cannot end its warning with a certificate that they issue to themselves.
    pub fn confirmable_from(&self, key: Hex32) -> Option<Timestamp> {
        (!self.auditors.contains(&key)).then(|| days_after(self.at, Self::NEW_KEY_DAYS))
    }
}

impl PinsInForce {
    /// The state after two people have applied a version.
    pub fn approved(last: Option<&Self>, applied: PinsVersion, now: Timestamp) -> Self {
        let lost: BTreeSet<&str> =
            last.iter().flat_map(|it| it.applied.pins.beyond(&applied.pins)).map(|it| it.0).collect();
        let kept = |name: &str| last.filter(|_| !lost.contains(name))?.since.get(name).copied();
        let names = applied.pins.pins().filter(|_| applied.pins.enforced);
        let since = names.map(|(name, ..)| (name.to_owned(), kept(name).unwrap_or(now))).collect();
        // Correcting a key or adding a job is no decision to leave pinning off.
        let is_decided =
            |last: &Self| applied.pins.enforced || !uses_pinning(&applied.pins) || applied.pins == last.applied.pins;
        let switched_off = last.filter(|last| !is_decided(last)).and_then(|last| last.switched_off);
        let unconfirmed = last.and_then(|last| last.unconfirmed.clone());
        Self { applied, since, unconfirmed, are_imports_unconfirmed: false, switched_off }
    }

    /// The state after the node has found a newer version in its file: root has changed it, or a restore has kept it.
    pub fn from_file(last: Option<&Self>, mut found: PinsVersion, now: Timestamp) -> Self {
        let before = last.map(|last| &last.applied);
        found.version = found.version.max(before.map_or(0, |it| it.version).saturating_add(1));
        found.by = None;
        let is_off = before.is_some_and(|it| it.pins.enforced) && !found.pins.enforced;
        let still_off = last.filter(|_| !found.pins.enforced).and_then(|last| last.switched_off);
        let switched_off = if is_off { Some(now) } else { still_off };
        Self { switched_off, ..Self::approved(last, found, now) }.without_two_people(last, is_off, now)
    }

    /// The state after a loss was declared. Later changes may be lost with the file, and nothing would show it.
    #[must_use]
    pub fn restored(&self, now: Timestamp) -> Self {
        self.clone().without_two_people(Some(self), false, now)
    }

    /// Notes who must confirm that this state has taken the place of `last`.
    fn without_two_people(self, last: Option<&Self>, is_off: bool, now: Timestamp) -> Self {
        if uses_pinning(&self.applied.pins) || last.is_some_and(|last| uses_pinning(&last.applied.pins)) {
            Self { unconfirmed: Some(Unconfirmed::after(last, is_off, now)), ..self }
        } else {
            Self { are_imports_unconfirmed: true, ..self }
        }
    }

    /// Whether a request of that time can only have been made with a key that is admitted now.
    pub fn vouches_for(&self, author: &SpiffeId, requested: Timestamp) -> bool {
        !self.applied.pins.enforced || self.since.get(author.name()).is_some_and(|since| *since <= requested)
    }
}

fn uses_pinning(pins: &Pins) -> bool {
    pins.enforced || pins.pins().next().is_some()
}
