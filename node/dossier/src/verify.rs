//! Checks a dossier's statement, and compares it with files and lists.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::list::export::{
    KeyStanding, ListDigest, ListExport, PublicEntry, PublicList, PublishedStatus, VerifiedList,
};
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::MemberStatus;
use comity_core::official::same_subject::Profile;
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, sha256};

use crate::changes::{Change, IssuedDossier};
use crate::contents::{CONTENTS, Contents, EntryFacts, PAYLOAD_TYPE, PROOF, STATEMENT, Statement};
use crate::history::{ListHistory, sets_text};

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum DossierFault {
    #[error("{file}: {problem}")]
    Malformed { file: &'static str, problem: String },
    #[error("it is of another coalition, {0}, than the founding file")]
    OtherFederation(Hex32),
    #[error("{0}: not the file that was signed")]
    Changed(String),
    #[error("{0}: missing")]
    Missing(String),
    #[error("{0}: was not signed")]
    Extra(String),
    #[error("{PROOF} does not say of the entry what the dossier says")]
    OtherEntry,
    #[error("it is signed with a key that was never the node key of {0}")]
    UnknownKey(MemberId),
    #[error("{0} has revoked the key that signed it, so a thief may have made it")]
    Revoked(MemberId),
    #[error("{0}, whose node signed it, is {1}")]
    NotActive(MemberId, MemberStatus),
}

/// A dossier that the key in its statement has signed. Only a list says whose key that is.
#[derive(Debug)]
pub struct SignedDossier {
    pub statement: Statement,
    pub contents: Contents,
    /// The hash of the statement's file. It depends on every other file.
    pub sha256: Hex32,
}

fn malformed<E: ToString>(file: &'static str) -> impl Fn(E) -> DossierFault {
    move |problem| DossierFault::Malformed { file, problem: problem.to_string() }
}

impl SignedDossier {
    pub fn read(signed: &[u8], contents: &[u8], genesis: &Genesis) -> Result<Self, DossierFault> {
        let envelope = Envelope::from_bytes(signed).map_err(malformed(STATEMENT))?;
        if envelope.payload_type != PAYLOAD_TYPE {
            return Err(malformed(STATEMENT)("not the statement of a dossier, or one of a newer comity"));
        }
        let statement: Statement = canonical::from_slice(&envelope.payload).map_err(malformed(STATEMENT))?;
        envelope.verify(&statement.node_key.0).map_err(malformed(STATEMENT))?;
        if statement.federation != genesis.federation() {
            return Err(DossierFault::OtherFederation(statement.federation));
        }
        if statement.dossier_sha256.0 != sha256(contents) {
            return Err(DossierFault::Changed(CONTENTS.to_owned()));
        }
        Ok(Self {
            statement,
            contents: canonical::from_slice(contents).map_err(malformed(CONTENTS))?,
            sha256: Hex32(sha256(signed)),
        })
    }

    /// `found` has every file, and for a folder of material only the folder.
    pub fn check_files(&self, found: &BTreeMap<String, Hex32>) -> Result<(), DossierFault> {
        let mut signed = self.contents.files.clone();
        signed.extend([(STATEMENT.to_owned(), self.sha256), (CONTENTS.to_owned(), self.statement.dossier_sha256)]);
        let names: BTreeSet<&String> = signed.keys().chain(found.keys()).collect();
        names.into_iter().try_for_each(|name| match (signed.get(name), found.get(name)) {
            (signed, found) if signed == found => Ok(()),
            (None, _) => Err(DossierFault::Extra(name.clone())),
            (_, None) => Err(DossierFault::Missing(name.clone())),
            _ => Err(DossierFault::Changed(name.clone())),
        })
    }

    pub fn list(&self) -> ListDigest {
        ListDigest { size: self.statement.list_size, root: self.statement.list_root }
    }

    /// Compares the entry and the signer with the enclosed proof.
    pub fn check_proof(&self, proof: &VerifiedList) -> Result<(), DossierFault> {
        let proven = proof.list.get(&self.contents.entry.id).and_then(|entry| {
            let history = entry.history.iter().map(|(_, it)| (it.list_time, it.event.clone())).collect();
            Some(EntryFacts { id: entry.id.clone(), text: entry.whole_text()?.voted().clone(), history })
        });
        if proof.digest() != self.list() || proven.as_ref() != Some(&self.contents.entry) {
            return Err(DossierFault::OtherEntry);
        }
        // A node signs with the key that it has at the position of the proof.
        match self.signer_in(proof)? {
            KeyStanding::Current => Ok(()),
            KeyStanding::Rotated | KeyStanding::Replaced | KeyStanding::Revoked => {
                Err(malformed(STATEMENT)("its key had been replaced before it was made"))
            }
        }
    }

    /// What has changed after the dossier's own proof. `export` must be that from which `newer` was proven.
    pub fn changes(
        &self,
        genesis: &Genesis,
        proof: &PublicList,
        newer: &PublicList,
        export: &ListExport,
    ) -> Vec<Change> {
        let (history, annulled) = ListHistory::of_export(genesis, proof, newer, export);
        let given = IssuedDossier {
            entry: self.contents.entry.id.clone(),
            sender: self.statement.member,
            list_size: self.statement.list_size,
            named: BTreeSet::new(),
            relisted: BTreeSet::new(),
        };
        given.changes(&history, &annulled, usize::MAX)
    }

    /// The entries that got a text after the dossier, which is erased again. Nobody can tell any more whether that
    /// concerned the dossier's network for a time.
    pub fn not_compared(&self, newer: &PublicList) -> Vec<EntryId> {
        let is_later = |leaf: u64| leaf >= self.statement.list_size;
        let has_erased_text = |entry: &&PublicEntry| {
            let has_later_text = entry.history.iter().any(|(leaf, it)| is_later(*leaf) && sets_text(&it.event));
            (has_later_text && newer.is_annulled(&entry.id)) || entry.erased_leaves().any(is_later)
        };
        newer.entries().filter(has_erased_text).map(|entry| entry.id.clone()).collect()
    }

    /// The listed entries of `latest` that seem to be about the subject of the dossier's entry, if that has left it.
    pub fn listed_as<'a>(&self, proof: &PublicList, latest: &'a PublicList) -> Vec<&'a PublicEntry> {
        let own = &self.contents.entry.id;
        if latest.after_merges(own).is_none_or(|entry| entry.status == PublishedStatus::Listed) {
            return Vec::new();
        }
        let profile = |entry: &PublicEntry| Some(Profile::of_subject(&entry.id, &entry.whole_text()?.subject));
        // After an annulment, only the dossier's own proof still has a text.
        let former = Vec::from_iter([proof, latest].into_iter().filter_map(|list| profile(list.after_merges(own)?)));
        let listed = latest.entries().filter(|entry| entry.status == PublishedStatus::Listed);
        listed.filter(|entry| profile(entry).is_some_and(|new| former.iter().any(|old| new.seems_to_be(old)))).collect()
    }

    /// What a list says of the signer.
    pub fn signer_in(&self, list: &VerifiedList) -> Result<KeyStanding, DossierFault> {
        let member = self.statement.member;
        match list.node_key_standing(member, self.statement.node_key).ok_or(DossierFault::UnknownKey(member))? {
            (_, KeyStanding::Revoked) => Err(DossierFault::Revoked(member)),
            (MemberStatus::Active, key) => Ok(key),
            (status, _) => Err(DossierFault::NotActive(member, status)),
        }
    }
}
