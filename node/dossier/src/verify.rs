//! Checks a dossier's statement, and compares it with files and lists.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::canonical::{self, Hex32};
use comity_core::dossier::DossierChange;
use comity_core::dsse::Envelope;
use comity_core::export::{KeyStanding, ListDigest, PublicList, PublishedStatus, VerifiedList};
use comity_core::genesis::Genesis;
use comity_core::list::{EntryId, Publication};
use comity_core::network::{EndStatus, Network};
use comity_core::roster::MemberStatus;
use comity_core::{MemberId, Timestamp, sha256};

use crate::contents::{CONTENTS, Contents, EntryFacts, PAYLOAD_TYPE, PROOF, STATEMENT, Statement};
use crate::files::named_entries;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unproven {
    #[error("{file}: {problem}")]
    Malformed { file: &'static str, problem: String },
    #[error("it is of another federation, {0}, than the genesis")]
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
pub struct Signed {
    pub statement: Statement,
    pub contents: Contents,
    /// The hash of the statement's file. It depends on every other file.
    pub sha256: Hex32,
}

/// What has happened on the list since a dossier was written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    pub what: DossierChange,
    /// In list time, if it was published about the entry.
    pub time: Option<Timestamp>,
}

fn malformed<E: ToString>(file: &'static str) -> impl Fn(E) -> Unproven {
    move |problem| Unproven::Malformed { file, problem: problem.to_string() }
}

impl Signed {
    pub fn read(signed: &[u8], contents: &[u8], genesis: &Genesis) -> Result<Self, Unproven> {
        let envelope = Envelope::from_bytes(signed).map_err(malformed(STATEMENT))?;
        if envelope.payload_type != PAYLOAD_TYPE {
            return Err(malformed(STATEMENT)("not the statement of a dossier, or one of a newer comity"));
        }
        let statement: Statement = canonical::from_slice(&envelope.payload).map_err(malformed(STATEMENT))?;
        envelope.verify(&statement.node_key.0).map_err(malformed(STATEMENT))?;
        if statement.federation != genesis.federation() {
            return Err(Unproven::OtherFederation(statement.federation));
        }
        if statement.dossier_sha256.0 != sha256(contents) {
            return Err(Unproven::Changed(CONTENTS.to_owned()));
        }
        Ok(Self {
            statement,
            contents: canonical::from_slice(contents).map_err(malformed(CONTENTS))?,
            sha256: Hex32(sha256(signed)),
        })
    }

    /// `found` has every file, and for a folder of material only the folder.
    pub fn check_files(&self, found: &BTreeMap<String, Hex32>) -> Result<(), Unproven> {
        let mut signed = self.contents.files.clone();
        signed.extend([(STATEMENT.to_owned(), self.sha256), (CONTENTS.to_owned(), self.statement.dossier_sha256)]);
        let names: BTreeSet<&String> = signed.keys().chain(found.keys()).collect();
        names.into_iter().try_for_each(|name| match (signed.get(name), found.get(name)) {
            (signed, found) if signed == found => Ok(()),
            (None, _) => Err(Unproven::Extra(name.clone())),
            (_, None) => Err(Unproven::Missing(name.clone())),
            _ => Err(Unproven::Changed(name.clone())),
        })
    }

    pub fn list(&self) -> ListDigest {
        ListDigest { size: self.statement.list_size, root: self.statement.list_root }
    }

    /// Compares the entry and the signer with the enclosed proof.
    pub fn check_proof(&self, proof: &VerifiedList) -> Result<(), Unproven> {
        let proven = proof.list.get(&self.contents.entry.id).and_then(|entry| {
            let history = entry.history.iter().map(|(_, it)| (it.list_time, it.event.clone())).collect();
            Some(EntryFacts { id: entry.id.clone(), text: entry.public_part.clone()?, history })
        });
        if proof.digest() != self.list() || proven.as_ref() != Some(&self.contents.entry) {
            return Err(Unproven::OtherEntry);
        }
        // A node signs with the key that it has at the position of the proof.
        match self.signer_in(proof)? {
            KeyStanding::Current => Ok(()),
            KeyStanding::Rotated | KeyStanding::Replaced | KeyStanding::Revoked => {
                Err(malformed(STATEMENT)("its key had been replaced before it was made"))
            }
        }
    }

    /// What a newer list has published about the entry after the dossier's own proof, in that order, and then who in
    /// its network was annulled. It follows the entry into one with which it was merged.
    pub fn changes(&self, proof: &PublicList, newer: &PublicList) -> Vec<Change> {
        let id = &self.contents.entry.id;
        let entries = std::iter::successors(newer.get(id), |entry| match &entry.status {
            PublishedStatus::Merged(into) => newer.get(into),
            _ => None,
        });
        let later = entries.flat_map(|entry| &entry.history).filter(|(leaf, _)| *leaf >= self.statement.list_size);
        let later: BTreeMap<_, _> = later.map(|(leaf, publication)| (leaf, publication)).collect();
        let change =
            |it: &Publication| Some(Change { what: DossierChange::of_event(&it.event)?, time: Some(it.list_time) });
        let mut changes = Vec::from_iter(later.into_values().filter_map(change));
        let now = Network::of(newer);
        let is_annulled = |entry: &EntryId| now.end(entry).is_some_and(|end| end.status == EndStatus::Annulled);
        // A list withholds the text before the annulment has its cosignatures.
        if is_annulled(id) && !changes.iter().any(|it| matches!(it.what, DossierChange::Annulled { .. })) {
            changes.push(Change { what: DossierChange::Annulled { entry: id.clone() }, time: None });
        }
        let named = named_entries(&Network::of(proof).ties_also_if_delisted(id)).into_iter().filter(is_annulled);
        changes.extend(named.map(|entry| Change { what: DossierChange::NetworkAnnulled { entry }, time: None }));
        changes
    }

    /// What a list says of the signer.
    pub fn signer_in(&self, list: &VerifiedList) -> Result<KeyStanding, Unproven> {
        let member = self.statement.member;
        match list.node_key_standing(member, self.statement.node_key).ok_or(Unproven::UnknownKey(member))? {
            (_, KeyStanding::Revoked) => Err(Unproven::Revoked(member)),
            (MemberStatus::Active, key) => Ok(key),
            (status, _) => Err(Unproven::NotActive(member, status)),
        }
    }
}
