//! The memory of verified lists, as a file that the reader saves and adds again.
//!
//! The browser's own storage is of no use: every other local page could read and change it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::list::export::{ListDigest, Memory};
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical::{self, Hex32};
use serde::{Deserialize, Serialize};

pub(crate) const FORMAT: &str = "comity-list-memory/1";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct MemoryFile {
    format: String,
    federation: Hex32,
    positions: BTreeMap<ListDigest, Vec<Hex32>>,
    withheld: BTreeSet<EntryId>,
}

pub(crate) fn write(memory: &Memory, genesis: &Genesis) -> String {
    let file = MemoryFile {
        format: FORMAT.to_owned(),
        federation: genesis.federation(),
        positions: memory.positions.iter().map(|(digest, leaves)| (*digest, leaves.to_vec())).collect(),
        withheld: memory.withheld.clone(),
    };
    String::from_utf8_lossy(&canonical::to_vec(&file)).into_owned()
}

pub(crate) fn read(bytes: &[u8], genesis: &Genesis) -> Result<Memory, &'static str> {
    let file = canonical::from_slice::<MemoryFile>(bytes).ok();
    let file = file.filter(|file| file.format == FORMAT && !file.positions.is_empty());
    let file = file.ok_or("it is damaged, or of a newer checker")?;
    if file.federation != genesis.federation() {
        return Err("it was saved with another founding file, so make sure that this founding file is the true one");
    }
    let positions = file.positions.into_iter().map(|(digest, leaves)| (digest, leaves.into())).collect();
    Ok(Memory { positions, withheld: file.withheld })
}
