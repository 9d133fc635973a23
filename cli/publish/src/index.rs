//! `index.json`: the files of the folder, and the position of the list.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::convert::Infallible;

use comity_core::Timestamp;
use comity_core::list::EntryId;
use comity_core::list::export::PublishedStatus;
use comity_core::values::canonical::Hex32;
use comity_core::values::edtf::PartialDate;
use comity_system::parallel::on_threads;
use serde::{Deserialize, Serialize};

use crate::delta::Tally;
use crate::edition::Edition;
use crate::files::{INDEX, Part};
use crate::hashing_writer::SizeAndHash;
use crate::proven::ProvenList;

/// How many files are written in parallel, so that one is made while another waits for the disk.
const FILES_AT_A_TIME: usize = 6;

/// The contents of `index.json`. Each published position is the end of a delta. Everything else is derived from these and the proof.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Index {
    /// [`Index::FORMAT`].
    pub format: String,
    /// The edition of the files. Left out for the first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edition: Option<u32>,
    /// SHA-256 of the genesis.
    pub federation: Hex32,
    /// The name of the federation.
    pub name: String,
    /// How many publications the list has had.
    pub size: u64,
    /// The root of the public log, which the members' nodes cosigned.
    pub root: Hex32,
    /// When the list last changed, in list time.
    pub updated: Timestamp,
    /// When the last member cosigned, as it claims.
    pub cosigned: Timestamp,
    /// The numbers of entries, names and so on.
    pub counts: Counts,
    /// The entries that were annulled after this position. They are in no file, and no delta deletes them until that is agreed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<EntryId>,
    /// Every other file but the deltas.
    pub files: Vec<IndexedFile>,
    /// From the empty list to this one, in order.
    pub deltas: Vec<Delta>,
}

/// The numbers of items in the list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Counts {
    /// Entries on the list.
    pub entries: u64,
    /// Their names.
    pub names: u64,
    /// Their identifiers.
    pub identifiers: u64,
    /// Their addresses.
    pub addresses: u64,
    /// Members' measures in force on them.
    pub measures: u64,
    /// Entries that left the list, of which only the number is kept.
    pub left: u64,
}

/// A file's row in the index.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IndexedFile {
    /// Its name in the folder.
    pub name: String,
    /// A description for people.
    pub title: String,
    /// For the `Content-Type` header.
    pub media_type: String,
    /// In bytes.
    pub size: u64,
    pub sha256: Hex32,
}

/// The changes from one published position to the next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Delta {
    /// Its name in the folder.
    pub name: String,
    /// The position that it starts from; 0 is the empty list.
    pub from: u64,
    /// The position that it leads to.
    pub to: u64,
    /// Entries that joined the list.
    pub added: u64,
    /// Entries that changed.
    pub modified: u64,
    /// Entries that left the list.
    pub deleted: u64,
    /// In bytes.
    pub size: u64,
    pub sha256: Hex32,
}

impl Index {
    /// The format that this software writes and reads.
    pub const FORMAT: &'static str = "comity-published-list/1";

    /// The number of its edition, also for the first.
    pub fn edition_number(&self) -> u32 {
        self.edition.unwrap_or(Edition::First.number())
    }

    /// The edition of its data files, which does not depend on whether the folder has a site.
    pub fn edition_of_files(&self) -> u32 {
        Edition::of(self.edition_number()).map_or(self.edition_number(), Edition::number)
    }

    /// The index of the same data files in a folder that has a site.
    #[must_use]
    pub(crate) fn with_site(self) -> Self {
        Self { edition: Some(Edition::WITH_SITE), ..self }
    }

    /// Makes the index of a folder that has published these positions. `handle` writes each file, or compares it with the existing one.
    pub(crate) fn make<E: Send>(
        proven: &ProvenList,
        positions: &[u64],
        handle: impl Fn(&Part) -> Result<(Tally, SizeAndHash), E> + Sync,
    ) -> Result<Self, E> {
        let parts = Part::all(proven, positions);
        let (mut files, mut deltas) = (Vec::new(), Vec::new());
        for (part, (tally, written)) in parts.iter().zip(on_threads(FILES_AT_A_TIME, &parts, handle)?) {
            let (name, SizeAndHash { size, sha256 }) = (part.name(), written);
            match part {
                Part::File(file) => {
                    let (title, media_type) = (file.title.to_owned(), file.media_type.to_owned());
                    files.push(IndexedFile { name, title, media_type, size, sha256 });
                }
                Part::Delta(_, (from, to)) => {
                    let Tally { added, modified, deleted } = tally;
                    deltas.push(Delta { name, from: *from, to: *to, added, modified, deleted, size, sha256 });
                }
            }
        }
        let list = proven.list();
        Ok(Self {
            format: Self::FORMAT.to_owned(),
            edition: (proven.edition() > Edition::First).then_some(proven.edition().number()),
            federation: proven.genesis().federation(),
            name: proven.name().to_owned(),
            size: list.size,
            root: list.root,
            updated: list.list.list_time(),
            cosigned: proven.cosigned(),
            counts: Counts::of(proven),
            withheld: list.list.withheld().cloned().collect(),
            files,
            deltas,
        })
    }

    /// Recovers the federation and the published positions from a damaged index. The rest comes from `proven`, without sizes and hashes.
    /// `None` if one of these lines cannot be read.
    pub(crate) fn from_readable_lines(bytes: &[u8], proven: &ProvenList) -> Option<Self> {
        let text = String::from_utf8_lossy(bytes);
        let values = |name| readable_values(&text, name);
        let positions: Vec<u64> = values("      \"to\":").map(|to| to.parse().ok()).collect::<Option<_>>()?;
        let unknown =
            |_: &Part| Ok::<_, Infallible>((Tally::default(), SizeAndHash { size: 0, sha256: Hex32([0; 32]) }));
        let Ok(named) = Self::make(proven, &positions, unknown);
        let index = Self {
            federation: values("  \"federation\":").next()?.parse().ok()?,
            size: values("  \"size\":").next()?.parse().ok()?,
            root: values("  \"root\":").next()?.parse().ok()?,
            withheld: Vec::new(),
            ..named
        };
        index.positions().map(|_| index)
    }

    /// The contents of the file, with one field on each line.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        // INVARIANT: this cannot fail, because the index has no map and no fallible serializer.
        let mut bytes = serde_json::to_vec_pretty(self).unwrap_or_default();
        bytes.push(b'\n');
        bytes
    }

    /// Whether a file with this name belongs in the folder.
    pub(crate) fn names(&self, name: &str) -> bool {
        name == INDEX || self.files.iter().any(|file| file.name == name) || self.deltas.iter().any(|d| d.name == name)
    }

    /// The published positions, oldest first. `None` if they are not in order.
    pub(crate) fn positions(&self) -> Option<Vec<u64>> {
        let positions: Vec<u64> = self.deltas.iter().map(|delta| delta.to).collect();
        let in_order = positions.is_sorted_by(|a, b| a < b) && positions.last() == Some(&self.size);
        in_order.then_some(positions)
    }
}

/// The values of the lines of an index that begin with `name`.
fn readable_values<'a>(index: &'a str, name: &'a str) -> impl Iterator<Item = &'a str> {
    index.lines().filter_map(move |line| Some(line.strip_prefix(name)?.trim_matches([' ', '"', ','])))
}

impl Counts {
    pub(crate) fn of(proven: &ProvenList) -> Self {
        let mut counts = Self::default();
        let now = proven.list().list.list_time();
        for standing in proven.listed() {
            counts.entries += 1;
            counts.names += standing.part.subject.names.len() as u64;
            counts.identifiers += standing.part.subject.identifiers.len() as u64;
            counts.addresses += standing.part.subject.addresses.len() as u64;
            // Measures whose last day has passed are not counted in any edition.
            let is_over = |until: Option<PartialDate>| until.is_some_and(|until| until.is_before(now));
            counts.measures += standing.in_force(now).filter(|(_, measure, _)| !is_over(measure.until)).count() as u64;
        }
        let left = proven.list().list.entries().filter(|entry| entry.status != PublishedStatus::Listed);
        counts.left = left.count() as u64;
        counts
    }
}
