//! Makes the files of a dossier, and signs them.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use askama::Template as _;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{EndStatus, Tie};
use comity_core::sha256;
use comity_core::signatures::dsse::{Envelope, PublicKey};
use comity_core::values::canonical::{self, Hex32};
use ed25519_dalek::SigningKey;

use crate::contents::{CONTENTS, Contents, PAYLOAD_TYPE, PROOF, STATEMENT, Statement};
use crate::dossier::Dossier;
use crate::index::{self, Index};

impl Dossier<'_> {
    /// All files but the proof and the material, by their names.
    pub fn sign(self, key: &SigningKey) -> io::Result<BTreeMap<String, Vec<u8>>> {
        let page = Index::of(&self).render().map_err(io::Error::other)?;
        let Self { genesis, member, cover, entry, exhibits, list, proof_sha256, .. } = self;
        let mut files = BTreeMap::from([
            ("index.html".to_owned(), page.into_bytes()),
            ("exhibits.csv".to_owned(), index::csv(&exhibits).into_bytes()),
        ]);
        for exhibit in &exhibits {
            files.insert(exhibit.path(), serde_json::to_vec_pretty(exhibit)?);
        }
        let hashes = files.iter().map(|(name, bytes)| (name.clone(), Hex32(sha256(bytes))));
        let material = exhibits.iter().filter_map(|exhibit| exhibit.material.clone().zip(exhibit.sha256()));
        let hashes = hashes.chain(material).chain([(PROOF.to_owned(), proof_sha256)]).collect();
        let contents = serde_json::to_vec_pretty(&Contents { cover, entry, files: hashes })?;
        let statement = Statement {
            federation: genesis.federation(),
            member,
            node_key: PublicKey(key.verifying_key()),
            list_size: list.size,
            list_root: list.root,
            dossier_sha256: Hex32(sha256(&contents)),
        };
        files.insert(CONTENTS.to_owned(), contents);
        files.insert(STATEMENT.to_owned(), Envelope::sign(PAYLOAD_TYPE, canonical::to_vec(&statement), key).to_bytes());
        Ok(files)
    }
}

/// The entries whose subjects a dossier with these ties names.
pub fn named_entries(ties: &[Tie]) -> BTreeSet<EntryId> {
    ties.iter().filter(|tie| tie.end.status != EndStatus::Annulled).filter_map(|tie| tie.end.entry.clone()).collect()
}
