//! Pinned keys: the document in which two people say which public keys may act under which name and role. Whoever has
//! the authority's key can issue a certificate in any name, but cannot add a key to this document.

pub mod in_force;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::audit::access::AccessedResource;
use crate::audit::access::certificate::KEY_PREFIX;
use crate::members::spiffe::{Role, SpiffeId};
use crate::messages::rpc::{Admits, Rpc};
use crate::values::canonical::Hex32;
use crate::values::violation::{Cause, FieldProblem, Violations};

/// The document's name in the access log and in approvals.
pub const PINS: &str = "pins";
/// The action of the leaf of a change that two people made.
pub const PINS_APPLIED: &str = "pins applied";
/// The action of the leaf of a change that came from the file on the node's machine.
pub const PINS_FROM_FILE: &str = "pins from file";
/// The name under which a refusal's `ErrorInfo` has the fingerprint of a key that is not pinned.
pub const FINGERPRINT: &str = "fingerprint";

crate::words! {
    /// The views in the leaf of a change.
    pub enum PinEvent {
        SwitchedOn = "switched_on",
        SwitchedOff = "switched_off",
        Pinned = "pinned",
        Unpinned = "unpinned",
        ImportsOnly = "imports_only",
        NotImportsOnly = "not_imports_only",
        ReadOnly = "read_only",
        NotReadOnly = "not_read_only",
        DraftsOnly = "drafts_only",
        NotDraftsOnly = "not_drafts_only",
    }
}

crate::words! {
    /// All that a system may do under its name, with its field in the document. None requests or gives an approval.
    pub enum Restriction {
        Imports = "imports_only",
        Reading = "read_only",
        Drafting = "drafts_only",
    }
}

impl Restriction {
    fn allows(self, rpc: &Rpc) -> bool {
        match self {
            Self::Imports => rpc.admits == Admits::Importers,
            Self::Reading => rpc.only_reads,
            Self::Drafting => rpc.only_reads || rpc.admits == Admits::Drafters,
        }
    }

    fn event(self, is_added: bool) -> PinEvent {
        match (self, is_added) {
            (Self::Imports, true) => PinEvent::ImportsOnly,
            (Self::Imports, false) => PinEvent::NotImportsOnly,
            (Self::Reading, true) => PinEvent::ReadOnly,
            (Self::Reading, false) => PinEvent::NotReadOnly,
            (Self::Drafting, true) => PinEvent::DraftsOnly,
            (Self::Drafting, false) => PinEvent::NotDraftsOnly,
        }
    }
}

/// The keys of a member's people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pins {
    /// Whether the node admits only the keys in `keys`.
    pub enforced: bool,
    /// The SHA-256 of each public key, by name and role.
    #[serde(default)]
    pub keys: BTreeMap<String, BTreeMap<Role, BTreeSet<Hex32>>>,
    /// The names that may only import official lists, whether or not the keys are enforced.
    #[serde(default)]
    pub imports_only: BTreeSet<String>,
    /// Those that may only read. This and the next field are left out while empty.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub read_only: BTreeSet<String>,
    /// Those that may only read, and write drafts.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub drafts_only: BTreeSet<String>,
}

/// One key under one name, in one role.
pub type Pin<'a> = (&'a str, Role, Hex32);

/// Why the document refuses a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotAdmitted {
    NotPinned,
    Restricted(Restriction),
}

impl Pins {
    /// The most pins and restricted names together. The leaf of a change must be able to name twice as many.
    pub const MAX_ITEMS: usize = 500;
    /// The largest document, as JSON.
    pub const MAX_BYTES: usize = 256 * 1024;

    /// Reads and checks a JSON document.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            let problem = FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES };
            return Err(Violations::one("document", problem));
        }
        let pins: Self = crate::values::canonical::from_slice(bytes)?;
        pins.check().map(|()| pins)
    }

    fn check(&self) -> Result<(), Violations> {
        if self.pins().count().max(self.keys.len()) + self.restricted().count() > Self::MAX_ITEMS {
            return Err(Violations::one("keys", FieldProblem::TooMany { max: Self::MAX_ITEMS }));
        }
        let mut violations = Violations::default();
        let names = self.keys.keys().map(|name| ("keys", name));
        for (field, name) in names.chain(self.restricted().map(|(name, restriction)| (restriction.as_str(), name))) {
            if format!("spiffe://a/operator/{name}").parse::<SpiffeId>().is_err() {
                let problem = Cause::PersonName.explained("expected the name in a certificate, such as desk-7");
                violations.push(format!("{field}.{name}"), problem);
            }
        }
        for (name, restriction) in self.restricted() {
            if let Some(other) = self.restriction_of(name).filter(|other| *other != restriction) {
                let problem = format!("is in {other}, too: a name has one restriction");
                violations.push(format!("{restriction}.{name}"), FieldProblem::NotAllowed.explained(problem));
            }
        }
        let mut holders = BTreeMap::new();
        for (name, role, key) in self.pins() {
            // INVARIANT: one key is one person. Otherwise its holder could approve their own requests.
            let holder = *holders.entry(key).or_insert(name);
            let problem = match role {
                Role::Node => "only people's keys are pinned".to_owned(),
                _ if holder != name => format!("{key} is pinned for {holder}, too: one key is one person"),
                _ => continue,
            };
            violations.push(format!("keys.{name}.{role}"), FieldProblem::NotAllowed.explained(problem));
        }
        violations.into_result()
    }

    /// Every pin, by name and then by role.
    pub fn pins(&self) -> impl Iterator<Item = Pin<'_>> {
        self.keys.iter().flat_map(|(name, roles)| {
            roles.iter().flat_map(move |(role, keys)| keys.iter().map(move |key| (name.as_str(), *role, *key)))
        })
    }

    /// The names with a restriction.
    pub fn names(&self, restriction: Restriction) -> &BTreeSet<String> {
        match restriction {
            Restriction::Imports => &self.imports_only,
            Restriction::Reading => &self.read_only,
            Restriction::Drafting => &self.drafts_only,
        }
    }

    /// Every name that has a restriction.
    pub fn restricted(&self) -> impl Iterator<Item = (&String, Restriction)> {
        Restriction::ALL.iter().flat_map(|restriction| self.names(*restriction).iter().map(|name| (name, *restriction)))
    }

    fn restriction_of(&self, name: &str) -> Option<Restriction> {
        Restriction::ALL.iter().copied().find(|restriction| self.names(*restriction).contains(name))
    }

    fn has(&self, (name, role, key): Pin<'_>) -> bool {
        self.keys.get(name).and_then(|roles| roles.get(&role)).is_some_and(|keys| keys.contains(&key))
    }

    /// The pins of this document that the other one lacks.
    fn beyond<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = Pin<'a>> {
        self.pins().filter(|pin| !other.has(*pin))
    }

    /// Whether the holder of a key has all the rights of the name and role in their certificate.
    ///
    /// # Errors
    /// Why they do not.
    pub fn admits(&self, who: &SpiffeId, key: Hex32) -> Result<(), NotAdmitted> {
        if self.enforced && !self.has((who.name(), who.role(), key)) {
            return Err(NotAdmitted::NotPinned);
        }
        self.restriction_of(who.name()).map_or(Ok(()), |restriction| Err(NotAdmitted::Restricted(restriction)))
    }

    /// Like [`Self::admits`], for one call.
    ///
    /// # Errors
    /// Why the call is refused.
    pub fn admits_call(&self, who: &SpiffeId, key: Hex32, rpc: &Rpc) -> Result<(), NotAdmitted> {
        match (self.admits(who, key), rpc.admits) {
            (_, Admits::AnyKey) => Ok(()),
            (Err(NotAdmitted::Restricted(restriction)), _) if restriction.allows(rpc) => Ok(()),
            (admitted, _) => admitted,
        }
    }

    /// Whether this document gives an approver anything that `before` does not, except the key and role with which
    /// they call. A key of theirs under another name counts as theirs.
    pub fn gives_more_to(&self, approver: &SpiffeId, calling: Hex32, before: &Self) -> bool {
        let own = before.pins().filter(|(name, ..)| *name == approver.name()).map(|(.., key)| key);
        let own: BTreeSet<Hex32> = own.chain([calling]).collect();
        let is_own = |(name, _, key): &Pin<'_>| *name == approver.name() || own.contains(key);
        let new = self.pins().filter(|pin| self.switches_on(before) || !before.has(*pin));
        new.filter(is_own).any(|pin| pin != (approver.name(), approver.role(), calling))
    }

    /// Whether all its keys count as new, because one person could add some while pinning was off.
    pub fn switches_on(&self, before: &Self) -> bool {
        self.enforced && !before.enforced
    }

    /// What differs from `before`, as the access log names it. The text beside a view is `role/name`, or a name.
    pub fn changes(&self, before: &Self) -> Vec<AccessedResource> {
        let of = |resource: String, event: PinEvent, whom: String| AccessedResource {
            because: vec![whom],
            ..AccessedResource::resource(resource).by(event.as_str())
        };
        let key = |event, (name, role, key): Pin<'_>| of(format!("{KEY_PREFIX}{key}"), event, format!("{role}/{name}"));
        let mut changes = vec![match (before.enforced, self.enforced) {
            (false, true) => AccessedResource::resource(PINS).by(PinEvent::SwitchedOn.as_str()),
            (true, false) => AccessedResource::resource(PINS).by(PinEvent::SwitchedOff.as_str()),
            _ => AccessedResource::resource(PINS),
        }];
        for (one, other, pin, is_added) in
            [(self, before, PinEvent::Pinned, true), (before, self, PinEvent::Unpinned, false)]
        {
            changes.extend(one.beyond(other).map(|it| key(pin, it)));
            let names = one.restricted().filter(|(name, restriction)| !other.names(*restriction).contains(*name));
            changes.extend(names.map(|(name, to)| of(PINS.to_owned(), to.event(is_added), name.clone())));
        }
        changes
    }
}

#[cfg(test)]
mod tests;
