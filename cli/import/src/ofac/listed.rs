//! Finds records by name. OFAC writes links as names, and a name is resolved if exactly one subject has it.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};

use comity_core::subjects::subject::{Link, Slug, SourceRecord};

use super::statements::LinkStatement;

/// The subjects of a list by their primary names. Holds some thirty bytes for each, however long the names are.
#[derive(Default)]
pub(crate) struct SubjectsByName {
    /// By the name's hash. `None` if several subjects have the name.
    by_name: HashMap<u64, Option<u64>>,
    hashes: RandomState,
}

impl SubjectsByName {
    pub(crate) fn add(&mut self, name: &str, uid: u64) {
        let hash = self.hashes.hash_one(name);
        self.by_name.entry(hash).and_modify(|known| *known = None).or_insert(Some(uid));
    }

    /// The link with the list's spelling of the name, and with the record if exactly one matches.
    pub(crate) fn resolve(&self, linked: LinkStatement, list: &Slug) -> Link {
        let found = linked.spellings().find_map(|spelling| {
            let uid = self.by_name.get(&self.hashes.hash_one(spelling))?;
            Some((spelling.to_owned(), *uid))
        });
        let mut link = linked.link;
        if let Some((name, uid)) = found {
            link.name = name;
            link.record = uid.map(|uid| SourceRecord { list: list.clone(), id: uid.to_string() });
        }
        link
    }
}
