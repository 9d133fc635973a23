//! Decides which revocation lists are in force at a node, and keeps them on disk.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use comity_core::messages::warning::Warning;
use comity_core::{MemberId, Timestamp};
use tokio::sync::watch;

use crate::anchors::SharedTrust;
use crate::key_file::KeyFileError;
use crate::revocation::error::InvalidCrl;
use crate::revocation::file::CrlFile;
use crate::revocation::folder;
use crate::revocation::ids::{CrlNumber, IssuerId, ListId};
use crate::revocation::in_force::{InForce, Lists};
use crate::revocation::list::RevocationList;

/// The most signers of one member. The list of a root is accepted even beyond that.
const ISSUERS_MAX: usize = 16;
/// The most partitions of one member's roots, and as many of its intermediates. So no intermediate can keep out the list that revokes it.
const PARTITIONS_MAX: usize = 64;

/// Whether a newer list may leave out certificates that are revoked now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Removals {
    Allowed,
    Refused,
}

/// A list that is in force now.
#[derive(Debug, Clone)]
pub struct AddedList {
    pub list: Arc<RevocationList>,
    /// False if it was in force before.
    pub is_new: bool,
}

/// The lists of all members. They apply to everything that uses the trust that it was opened with.
#[derive(Debug)]
pub struct RevocationStore {
    trust: SharedTrust,
    in_force: InForce,
    folder: PathBuf,
    /// The lists that the folder has. Whoever changes the lists in force holds this lock.
    written: Mutex<Lists>,
}

impl RevocationStore {
    /// Puts the lists in `revocations` of a node's data folder in force. It blocks, and writes nothing.
    ///
    /// # Errors
    /// That folder exists and cannot be read.
    pub fn open(data_dir: &Path, trust: SharedTrust) -> io::Result<Self> {
        let folder = data_dir.join(folder::NAME);
        let mut lists = folder::read_all(&folder)?;
        // If a file was copied under another name, the higher number comes last and stays.
        lists.sort_by(|one, other| one.number.cmp(&other.number));
        let mut lists: Lists = lists.into_iter().map(|list| (list.id(), Arc::new(list))).collect();
        let in_force = trust.load().revocations().clone();
        in_force.0.send_replace(lists.clone());
        // Partitions are written again, because 0.3.0 keeps one under the name of the complete list.
        lists.retain(|id, _| id.scope.is_none());
        Ok(Self { trust, in_force, folder, written: Mutex::new(lists) })
    }

    /// Verifies a list and puts it in force, for `member` or else for each member that has its root: one member may have named
    /// another's root as its own. It blocks. Call [`Self::write`] afterwards.
    ///
    /// # Errors
    /// It is in force for no member.
    pub fn add(
        &self,
        file: &CrlFile,
        member: Option<MemberId>,
        removals: Removals,
        now: Timestamp,
    ) -> Result<Vec<AddedList>, InvalidCrl> {
        let trust = self.trust.load();
        let (mut added, mut refusal) = (Vec::new(), InvalidCrl::UnknownIssuer);
        for member in member.map_or_else(|| trust.members(), |member| [member].into()) {
            let list = RevocationList::verify(file, member, &trust.root_certificates(member));
            match list.and_then(|list| self.replace(list, removals, now)) {
                Ok(one) => added.push(one),
                Err(InvalidCrl::UnknownIssuer) => {}
                Err(InvalidCrl::Malformed) => return Err(InvalidCrl::Malformed),
                Err(other) => refusal = other,
            }
        }
        if added.is_empty() { Err(refusal) } else { Ok(added) }
    }

    /// INVARIANT: the number of an authority's list never goes back.
    fn replace(&self, list: RevocationList, removals: Removals, now: Timestamp) -> Result<AddedList, InvalidCrl> {
        let _changing = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        let member = list.member;
        if !self.is_current(&list, now) {
            return Err(InvalidCrl::IssuerNotValid);
        }
        let mut evicted = Vec::new();
        match self.get(list.id()) {
            Some(old) if !self.is_newer(&list.number, &old, now) => {
                if old.number == list.number && old.serials == list.serials {
                    return Ok(AddedList { list: old, is_new: false });
                }
                let (in_force, made_at) = (old.number.clone(), old.made_at);
                return Err(InvalidCrl::NotNewer { member, number: list.number, in_force, made_at });
            }
            Some(old) => {
                let count = old.serials.difference(&list.serials).count();
                if count > 0 && removals == Removals::Refused {
                    return Err(InvalidCrl::Removes { member, count });
                }
            }
            None => evicted = self.to_evict_for(&list, now)?,
        }
        let list = Arc::new(list);
        self.in_force.0.send_modify(|lists| {
            lists.retain(|id, _| !evicted.contains(id));
            lists.insert(list.id(), Arc::clone(&list));
        });
        Ok(AddedList { list, is_new: true })
    }

    /// If the member has too many signers or partitions, lists that no longer matter.
    fn to_evict_for(&self, list: &RevocationList, now: Timestamp) -> Result<Vec<ListId>, InvalidCrl> {
        let (member, mut others, mut evicted) = (list.member, self.in_force.all(), Vec::new());
        others.retain(|other| other.member == member);
        let is_of_root = |list: &RevocationList| list.issuer == list.root;
        let signers: Vec<_> = others.chunk_by(|one, other| one.issuer == other.issuer).collect();
        if signers.len() >= ISSUERS_MAX && !others.iter().any(|other| other.issuer == list.issuer) {
            let past = signers.into_iter().filter(|lists| !lists.iter().any(|other| self.is_current(other, now)));
            match past.min_by_key(|lists| lists.iter().map(|other| other.made_at).max()) {
                None if !is_of_root(list) => return Err(InvalidCrl::TooManyIssuers { member, max: ISSUERS_MAX }),
                oldest => evicted.extend(oldest.into_iter().flatten().map(|other| other.id())),
            }
        }
        others.retain(|other| other.scope.is_some() && is_of_root(other) == is_of_root(list));
        if list.scope.is_some() && others.len() >= PARTITIONS_MAX {
            let past = others.iter().filter(|other| !self.is_current(other, now));
            let oldest = past.min_by_key(|other| other.made_at);
            evicted.push(oldest.ok_or(InvalidCrl::TooManyPartitions { member, max: PARTITIONS_MAX })?.id());
        }
        Ok(evicted)
    }

    /// Writes the lists in force that the folder lacks. It blocks.
    ///
    /// # Errors
    /// A file cannot be written. Its list is in force all the same, and the next call tries again.
    pub fn write(&self) -> Result<(), KeyFileError> {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.retain(|id, list| {
            let stays = self.get(*id).is_some();
            if !stays {
                folder::remove(&self.folder, list);
            }
            stays
        });
        // Partitions first, before a complete list replaces such a file of 0.3.0.
        for list in self.in_force.all().into_iter().rev() {
            let key = list.id();
            if !written.get(&key).is_some_and(|old| Arc::ptr_eq(old, &list)) {
                folder::write(&self.folder, &list)?;
                written.insert(key, list);
            }
        }
        Ok(())
    }

    pub fn get(&self, id: ListId) -> Option<Arc<RevocationList>> {
        self.in_force.get(id)
    }

    /// The warning if a newer list of this member is overdue.
    pub fn overdue_warning(&self, member: MemberId, now: Timestamp) -> Option<Warning> {
        let own = self.current(now).into_iter().filter(|list| list.member == member);
        Some(Warning::RevocationListOverdue { due: own.filter_map(|list| list.overdue_since(now)).min()? })
    }

    /// The lists whose issuers are still trusted, by member and issuer. Only these are passed on. The others stay in force, because
    /// this node's roster or clock may be wrong.
    pub fn current(&self, now: Timestamp) -> Vec<Arc<RevocationList>> {
        self.in_force.all().into_iter().filter(|list| self.is_current(list, now)).collect()
    }

    /// Whether a list with this description would be new here, and could be verified.
    pub fn lacks(&self, id: ListId, root: IssuerId, number: &CrlNumber, now: Timestamp) -> bool {
        self.trust.load().has_root(id.member, root) && self.get(id).is_none_or(|old| self.is_newer(number, &old, now))
    }

    /// Changes when a list is put in force. Do not hold its value: that blocks handshakes.
    pub fn subscribe(&self) -> watch::Receiver<impl Send + Sync + use<>> {
        self.in_force.0.subscribe()
    }

    /// The same list may come again with a renewed certificate of its signer.
    fn is_newer(&self, number: &CrlNumber, old: &RevocationList, now: Timestamp) -> bool {
        *number > old.number || *number == old.number && !self.is_current(old, now)
    }

    fn is_current(&self, list: &RevocationList, now: Timestamp) -> bool {
        now <= list.intermediates_expire
            && self.trust.load().has_root(list.member, list.root)
            && !self.in_force.revokes(list.member, &list.intermediates)
    }
}
