//! Checks that an access log is complete and unchanged. It gets the leaves and returns one result. It uses no node and no files.

use std::collections::BTreeMap;

use comity_core::audit::access::{AccessLeaf, AccessRecord, DeclaredLoss, LostRange, parse_log_origin};
use comity_core::signatures::checkpoint::Checkpoint;
use comity_core::signatures::merkle::Frontier;
use comity_core::values::canonical::Hex32;
use ed25519_dalek::VerifyingKey;

/// A record that names an archive has this field. One that declares a loss has the next.
const ARCHIVED_FIELD: &str = "\"archived\":";
const LOSS_FIELD: &str = "\"loss\":";
/// Leaves that began incarnations or name archives are not archived with the others. This is their number in a log of a thousand million
/// leaves.
const RUNS_MAX: usize = 150_000;

/// A loss that a leaf of the log declares.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProvenLoss {
    pub leaf: u64,
    pub loss: DeclaredLoss,
}

/// The losses that a log declares. Only those that the node signed count, because others could have been written into its database.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Losses {
    keys: Vec<VerifyingKey>,
    found: Vec<ProvenLoss>,
}

impl Losses {
    /// No losses yet. `keys` are the node's keys.
    pub fn signed_by(keys: Vec<VerifyingKey>) -> Self {
        Self { keys, found: Vec::new() }
    }

    /// Adds the loss that a leaf declares, if it declares one.
    pub fn look(&mut self, leaf: u64, record: &[u8], read: impl FnOnce() -> Option<AccessRecord>) {
        if has_field(record, LOSS_FIELD)
            && let Some(loss) = read().and_then(|record| record.loss)
            && loss.is_signed_by(&self.keys)
        {
            self.found.push(ProvenLoss { leaf, loss: *loss });
        }
    }

    /// The same, for a complete leaf.
    pub fn of_leaf(&mut self, number: u64, leaf: &AccessLeaf) {
        self.look(number, &leaf.record, || leaf.read().ok());
    }

    /// The declared loss of leaves that a checkpoint covers, if there is one.
    pub fn covering(&self, head: &Checkpoint) -> Option<(&ProvenLoss, &LostRange)> {
        self.found
            .iter()
            .find_map(|declared| declared.loss.lost.iter().find(|lost| lost.covers(head)).map(|lost| (declared, lost)))
    }

    /// How many leaves of cosigned checkpoints are lost or unconfirmed. Nobody knows how many came after those.
    pub fn leaves(&self) -> u64 {
        // The ranges of different witnesses overlap.
        let mut widest = BTreeMap::new();
        for LostRange { origin, first, end, .. } in self.found.iter().flat_map(|declared| &declared.loss.lost) {
            let range = widest.entry(origin).or_insert(*first..*end);
            *range = range.start.min(*first)..range.end.max(*end);
        }
        widest.values().map(|range| range.end.saturating_sub(range.start)).fold(0, u64::saturating_add)
    }

    /// The losses in the order of the log.
    pub fn iter(&self) -> impl Iterator<Item = &ProvenLoss> {
        self.found.iter()
    }
}

/// Whether a record has a field that comes after its count. Few records have one.
fn has_field(record: &[u8], field: &str) -> bool {
    // A record that is not valid text cannot be parsed either.
    !ends_with_its_count(record) && std::str::from_utf8(record).is_ok_and(|record| record.contains(field))
}

/// Checks only the end of a record, because there can be millions. Quotes within a string are escaped, so no text can look like this end.
fn ends_with_its_count(record: &[u8]) -> bool {
    let Some(mut rest) = record.strip_suffix(b"}") else { return false };
    while let [before @ .., b'0'..=b'9'] = rest {
        rest = before;
    }
    rest.ends_with(b",\"count\":")
}

/// The incarnation of the log that a checkpoint belongs to.
pub fn incarnation(head: &Checkpoint) -> u64 {
    parse_log_origin(&head.origin).map_or(0, |(_, incarnation)| incarnation)
}

/// An earlier checkpoint, which the log must continue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Older {
    /// Where it comes from, for the result.
    pub source: String,
    pub checkpoint: Checkpoint,
    /// Whether a person named it. Otherwise this machine remembers it, or other members cosigned it.
    pub is_named: bool,
}

/// How the log was changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Tampering {
    #[error("REMOVAL: the log had {had} log entries by {source_name}; the node now signs {has}")]
    RolledBack { had: u64, source_name: String, has: u64 },
    #[error("REMOVAL: the log was {had} by {source_name}; the node now signs for {has}, which came before it")]
    ClosedAgain { had: String, source_name: String, has: String },
    #[error(
        "UNDECLARED LOSS: the node now signs for {has}; it is not consistent with {source_name}, {size} log entries \
         of {had}, and no log entry of it declares them as lost"
    )]
    Undeclared { had: String, source_name: String, size: u64, has: String },
    #[error("REMOVAL: log entry {expected} is missing{}; the signed checkpoint covers {size} log \
        entries", found.map(|f| format!(" (log entry {f} comes instead)")).unwrap_or_default())]
    Missing { expected: u64, found: Option<u64>, size: u64 },
    #[error("REMOVAL: log entries {first} to {last} are withheld: no entry of the log says that they were archived")]
    Withheld { first: u64, last: u64 },
    #[error(
        "EDIT: log entries {first} to {last} were changed after they were signed: they give root {found}, the signed \
         checkpoint over {size} log entries says {signed}"
    )]
    Edited { first: u64, last: u64, size: u64, found: Hex32, signed: Hex32 },
    #[error(
        "REWRITE: the log was signed again and is not consistent with {source_name}: its first {size} log entries \
         give root {found}, that checkpoint says {expected}"
    )]
    Rewritten { source_name: String, size: u64, found: Hex32, expected: Hex32 },
}

/// Computes the hashes of a log leaf by leaf. Its memory does not grow with the log.
#[derive(Debug)]
pub struct LogProof {
    signed: Checkpoint,
    /// By size, the smallest first, each with the root that was computed at that size.
    older: Vec<(Older, Option<Hex32>)>,
    frontier: Frontier,
    /// Ranges of leaves of which only the hashes were available: the first leaf, and the one after the last.
    archived: Vec<(u64, u64)>,
    /// Ranges of leaves that were archived according to the log: the first leaf, and the one after the last.
    segments: BTreeMap<u64, u64>,
    losses: Losses,
}

/// The result for a valid log.
#[derive(Debug, PartialEq, Eq)]
pub struct Proof {
    /// The number of leaves of which only the hashes were available.
    pub archived: u64,
    /// The losses that the log declares.
    pub losses: Losses,
    /// Earlier checkpoints that the log does not continue, because it has declared their leaves as lost.
    pub given_up: Vec<Older>,
}

impl LogProof {
    /// Begins. If the log is shorter than before, that is an error at once, unless it was restored since. Then its leaves must declare
    /// the loss.
    ///
    /// # Errors
    /// The log is shorter than an earlier checkpoint, or belongs to an incarnation that has ended.
    pub fn new(signed: Checkpoint, mut older: Vec<Older>, losses: Losses) -> Result<Self, Tampering> {
        older.sort_by_key(|o| o.checkpoint.size);
        for older in older.iter().rev() {
            let (source_name, then) = (older.source.clone(), &older.checkpoint);
            if then.origin == signed.origin && then.size > signed.size {
                return Err(Tampering::RolledBack { had: then.size, source_name, has: signed.size });
            }
            if incarnation(then) > incarnation(&signed) {
                return Err(Tampering::ClosedAgain { had: then.origin.clone(), source_name, has: signed.origin });
            }
        }
        let mut proof = Self {
            signed,
            older: older.into_iter().map(|o| (o, None)).collect(),
            frontier: Frontier::default(),
            archived: Vec::new(),
            segments: BTreeMap::new(),
            losses,
        };
        proof.note_roots();
        Ok(proof)
    }

    /// The next leaf that is needed. `None` when all leaves of the checkpoint are there.
    pub fn wanted(&self) -> Option<u64> {
        (self.frontier.size() < self.signed.size).then(|| self.frontier.size())
    }

    /// Adds the next leaf.
    ///
    /// # Errors
    /// It is not the next leaf.
    pub fn push(&mut self, number: u64, leaf: &AccessLeaf) -> Result<(), Tampering> {
        let (expected, size) = (self.frontier.size(), self.signed.size);
        if number != expected {
            return Err(Tampering::Missing { expected, found: Some(number), size });
        }
        self.frontier.push(leaf.hash());
        self.note_roots();
        self.losses.of_leaf(number, leaf);
        // Few leaves name an archive. The others are not parsed.
        if has_field(&leaf.record, ARCHIVED_FIELD)
            && let Ok(Some(segment)) = leaf.read().map(|record| record.archived)
        {
            self.segments.insert(segment.first, segment.end);
        }
        Ok(())
    }

    /// Adds the hash of the next leaf, because the leaf itself is in an archive.
    ///
    /// # Errors
    /// It is not the next leaf, or there are more archives than a log can have.
    pub fn push_archived(&mut self, number: u64, hash: Hex32) -> Result<(), Tampering> {
        let (expected, size) = (self.frontier.size(), self.signed.size);
        if number != expected {
            return Err(Tampering::Missing { expected, found: Some(number), size });
        }
        let runs = self.archived.len();
        match self.archived.last_mut() {
            Some((_, end)) if *end == number => *end += 1,
            _ if runs == RUNS_MAX => return Err(Tampering::Withheld { first: number, last: number }),
            _ => self.archived.push((number, number + 1)),
        }
        self.frontier.push(hash);
        self.note_roots();
        Ok(())
    }

    fn note_roots(&mut self) {
        let size = self.frontier.size();
        if self.older.iter().any(|(o, found)| found.is_none() && o.checkpoint.size == size) {
            let root = self.frontier.root();
            for (_, found) in self.older.iter_mut().filter(|(o, _)| o.checkpoint.size == size) {
                *found = Some(root);
            }
        }
    }

    /// INVARIANT: only leaves that the log declares as archived may be given by their hashes alone.
    fn expect_archived(&self) -> Result<(), Tampering> {
        for (first, end) in &self.archived {
            let mut said = *first;
            while said < *end {
                match self.segments.range(..=said).next_back() {
                    Some((_, segment_end)) if *segment_end > said => said = *segment_end,
                    _ => return Err(Tampering::Withheld { first: said, last: end - 1 }),
                }
            }
        }
        Ok(())
    }

    /// The result.
    ///
    /// # Errors
    /// The log was changed.
    pub fn finish(self) -> Result<Proof, Tampering> {
        let size = self.signed.size;
        if let Some(expected) = self.wanted() {
            return Err(Tampering::Missing { expected, found: None, size });
        }
        self.expect_archived()?;
        let found = self.frontier.root();
        let holds = |(older, found): &(Older, Option<Hex32>)| *found == Some(older.checkpoint.root);
        if found == self.signed.root {
            let mut given_up = Vec::new();
            for (older, root) in self.older.into_iter().filter(|o| !holds(o)) {
                if self.losses.covering(&older.checkpoint).is_none() {
                    return Err(unexplained(&older, root, &self.signed));
                }
                given_up.push(older);
            }
            let archived = self.archived.iter().map(|(first, end)| end - first).sum();
            return Ok(Proof { archived, losses: self.losses, given_up });
        }
        // Earlier checkpoints limit where the change can be: after the largest one that still matches, before the first one that does
        // not.
        let first = self.older.iter().filter(|o| holds(o)).map(|(o, _)| o.checkpoint.size).max().unwrap_or(0);
        let broken =
            |o: &&(Older, Option<Hex32>)| !holds(o) && o.1.is_some() && self.losses.covering(&o.0.checkpoint).is_none();
        let end = self.older.iter().filter(broken).map(|(o, _)| o.checkpoint.size).min().unwrap_or(size);
        let last = end.saturating_sub(1).max(first);
        Err(Tampering::Edited { first, last, size, found, signed: self.signed.root })
    }
}

fn unexplained(older: &Older, found: Option<Hex32>, signed: &Checkpoint) -> Tampering {
    let (source_name, then) = (older.source.clone(), &older.checkpoint);
    match found {
        Some(found) if then.origin == signed.origin => {
            Tampering::Rewritten { source_name, size: then.size, found, expected: then.root }
        }
        _ => {
            Tampering::Undeclared { had: then.origin.clone(), source_name, size: then.size, has: signed.origin.clone() }
        }
    }
}

#[cfg(test)]
#[path = "log_proof_tests.rs"]
mod tests;
