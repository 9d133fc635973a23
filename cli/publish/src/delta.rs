//! `delta-N.json`: the changes between two positions, one entry a line.

use std::io::{self, Write};

use comity_core::list::EntryId;
use comity_core::official::ftm::Entity;
use serde::Serialize;

use crate::ftm::entities;
use crate::lines::write_json;
use crate::link_history::Links;
use crate::proven::ProvenList;

/// An added or changed entry, with its lines of the full file: `entity`, then `adjacent`.
#[derive(Debug, PartialEq, Serialize)]
struct Line {
    op: &'static str,
    entity: Entity,
    adjacent: Vec<Entity>,
}

#[derive(Debug, Serialize)]
struct DeleteOperation {
    op: &'static str,
    entity: DeletedEntity,
}

#[derive(Debug, Serialize)]
struct DeletedEntity {
    id: String,
}

/// How many entries a delta adds, changes and deletes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    /// Entries that joined the list.
    pub added: u64,
    /// Entries that changed.
    pub modified: u64,
    /// Entries that left the list.
    pub deleted: u64,
}

/// Writes the changes between two positions. Reads only the publications between them, and the entries that these concern or that link to those.
///
/// An entry that was annulled later appears only in the line that deletes it, even in old deltas.
/// A text that a motion has erased is in no line, and the first line after it adds its entry.
///
/// # Errors
/// Writing to `out` fails.
pub fn write_delta(proven: &ProvenList, from: u64, to: u64, out: &mut dyn Write) -> io::Result<Tally> {
    let mut tally = Tally::default();
    let history = proven.link_history();
    let (before, after, repeated) = (history.at(from), history.at(to), history.to_repeat(from, to));
    let mut touched = proven.touched(from, to);
    touched.extend(history.relinked(from, to).union(&repeated).copied().cloned());
    for id in touched {
        let (was, is) = (proven.was_listed(&id, from), proven.was_listed(&id, to));
        if was && !is {
            tally.deleted += 1;
            write_json(
                out,
                &DeleteOperation { op: "DEL", entity: DeletedEntity { id: id.to_string() } },
                proven.edition(),
            )?;
            continue;
        }
        let was = was && !proven.was_erased(&id, from);
        let Some(now) = line(proven, &id, &after, if was { "MOD" } else { "ADD" }) else { continue };
        if was && !repeated.contains(&id) && line(proven, &id, &before, "MOD").as_ref() == Some(&now) {
            continue;
        }
        if was {
            tally.modified += 1
        } else {
            tally.added += 1
        }
        write_json(out, &now, proven.edition())?;
    }
    Ok(tally)
}

fn line(proven: &ProvenList, id: &EntryId, links: &Links<'_>, op: &'static str) -> Option<Line> {
    let standing = proven.standing(id, links.size)?;
    let mut adjacent = entities(proven, links, &standing);
    let entity = adjacent.remove(0);
    Some(Line { op, entity, adjacent })
}
