//! Decides which revocation lists are in force at a node, and keeps them on disk.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use comity_core::{MemberId, Timestamp};
use tokio::sync::watch;

use crate::anchors::SharedTrust;
use crate::key_file::KeyFileError;
use crate::revocation::error::InvalidCrl;
use crate::revocation::file::CrlFile;
use crate::revocation::folder;
use crate::revocation::ids::{CrlNumber, IssuerId};
use crate::revocation::in_force::{InForce, Lists};
use crate::revocation::list::RevocationList;

/// The most lists of one member. The list of a root is accepted even beyond that.
const ISSUERS_MAX: usize = 16;

/// Whether a newer list may leave out certificates that are revoked now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Removals {
    Allowed,
    Refused,
}

/// A list that is in force now.
#[derive(Debug, Clone)]
pub struct Added {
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
        let folder = data_dir.join("revocations");
        let mut lists = folder::read_all(&folder)?;
        // If a file was copied under another name, the higher number comes last and stays.
        lists.sort_by(|one, other| one.number.cmp(&other.number));
        let lists: Lists = lists.into_iter().map(|list| ((list.member, list.issuer), Arc::new(list))).collect();
        let in_force = trust.load().revocations().clone();
        in_force.0.send_replace(lists.clone());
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
    ) -> Result<Vec<Added>, InvalidCrl> {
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
    fn replace(&self, list: RevocationList, removals: Removals, now: Timestamp) -> Result<Added, InvalidCrl> {
        let _changing = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        let member = list.member;
        if !self.is_current(&list, now) {
            return Err(InvalidCrl::IssuerNotValid);
        }
        let mut evicted = None;
        match self.get(member, list.issuer) {
            Some(old) if !self.is_newer(&list.number, &old, now) => {
                if old.number == list.number && old.serials == list.serials {
                    return Ok(Added { list: old, is_new: false });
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
            if let Some(issuer) = evicted {
                lists.remove(&(member, issuer));
            }
            lists.insert((member, list.issuer), Arc::clone(&list));
        });
        Ok(Added { list, is_new: true })
    }

    /// If the member has too many lists, one that no longer matters.
    fn to_evict_for(&self, list: &RevocationList, now: Timestamp) -> Result<Option<IssuerId>, InvalidCrl> {
        let mut others = self.in_force.all();
        others.retain(|other| other.member == list.member);
        if others.len() < ISSUERS_MAX {
            return Ok(None);
        }
        match others.iter().filter(|other| !self.is_current(other, now)).min_by_key(|other| other.made_at) {
            None if list.issuer != list.root => {
                Err(InvalidCrl::TooManyIssuers { member: list.member, max: ISSUERS_MAX })
            }
            oldest => Ok(oldest.map(|oldest| oldest.issuer)),
        }
    }

    /// Writes the lists in force that the folder lacks. It blocks.
    ///
    /// # Errors
    /// A file cannot be written. Its list is in force all the same, and the next call tries again.
    pub fn write(&self) -> Result<(), KeyFileError> {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.retain(|(member, issuer), list| {
            let stays = self.get(*member, *issuer).is_some();
            if !stays {
                folder::remove(&self.folder, list);
            }
            stays
        });
        for list in self.in_force.all() {
            let key = (list.member, list.issuer);
            if !written.get(&key).is_some_and(|old| Arc::ptr_eq(old, &list)) {
                folder::write(&self.folder, &list)?;
                written.insert(key, list);
            }
        }
        Ok(())
    }

    pub fn get(&self, member: MemberId, issuer: IssuerId) -> Option<Arc<RevocationList>> {
        self.in_force.get(member, issuer)
    }

    /// The lists whose issuers are still trusted, by member and issuer. Only these are passed on. The others stay in force, because
    /// this node's roster or clock may be wrong.
    pub fn current(&self, now: Timestamp) -> Vec<Arc<RevocationList>> {
        self.in_force.all().into_iter().filter(|list| self.is_current(list, now)).collect()
    }

    /// Whether a list with this description would be new here, and could be verified.
    pub fn lacks(&self, member: MemberId, [issuer, root]: [IssuerId; 2], number: &CrlNumber, now: Timestamp) -> bool {
        self.trust.load().has_root(member, root)
            && self.get(member, issuer).is_none_or(|old| self.is_newer(number, &old, now))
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
