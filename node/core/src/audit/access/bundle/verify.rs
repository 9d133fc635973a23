//! Verifies a bundle from pieces of any size. It trusts only the signed checkpoint: [`LogRoster::attest`](crate::audit::access::LogRoster::attest)
//! checks who signed that.

use std::collections::BTreeMap;

use crate::audit::access::bundle::format::{
    FORMAT, HEADER_MAX_BYTES, InvalidBundle, RECORD_MAX_BYTES, RUN_LEAVES, SIZE_MAX,
};
use crate::audit::access::bundle::header::{Header, Lines, OlderHead, Shape};
use crate::audit::access::bundle::write::{hashes_after_run, hashes_before, run_end};
use crate::audit::access::{AccessLeaf, AccessRecord};
use crate::signatures::checkpoint::SignedCheckpoint;
use crate::signatures::merkle::{self, Frontier, Subtree, inclusion_path_len};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// The number and the hash before the bytes of a leaf.
const LEAF_HEAD_BYTES: usize = 8 + 32;
/// The beginning of the last field of a record that has an annex.
const ANNEX_FIELD: &[u8] = b"\"annex\":\"";
const ANNEX_FIELD_AT: usize = ANNEX_FIELD.len() + 64 + 2;
/// The least number of bytes that are added to an incomplete item.
const JOIN_MIN_BYTES: usize = 4 * 1024;

/// A leaf in the bytes of the bundle.
#[derive(Debug, Clone, Copy)]
pub struct LeafBytes<'a> {
    pub number: u64,
    /// Salt and record: the bytes that are hashed.
    pub salted: &'a [u8],
    /// The annex, or nothing.
    pub annex: &'a [u8],
}

impl LeafBytes<'_> {
    /// The JSON of its record.
    pub fn record(&self) -> &[u8] {
        self.salted.get(32..).unwrap_or_default()
    }

    /// Copies the leaf.
    pub fn to_leaf(self) -> AccessLeaf {
        let (salt, record) = self.salted.split_first_chunk::<32>().map_or(([0; 32], self.salted), |(s, r)| (*s, r));
        AccessLeaf { salt: Hex32(salt), record: record.to_vec(), annex: self.annex.to_vec() }
    }

    /// Reads the record.
    ///
    /// # Errors
    /// The record is not valid.
    pub fn read(self) -> Result<AccessRecord, InvalidBundle> {
        let read = self.to_leaf().read();
        read.map_err(|problem| InvalidBundle::Record { leaf: self.number, problem: problem.to_string() })
    }
}

/// What a bundle proves, if the signatures of its checkpoint are valid.
#[derive(Debug, Clone, PartialEq)]
pub struct BundleContents {
    pub header: Header,
    /// The times of the first and the last leaf.
    pub times: Option<(Timestamp, Timestamp)>,
    /// How many leaves have an annex that the bundle lacks.
    pub annexes_withheld: u64,
    /// The roots of the log at the sizes that were asked for, if the bundle shows them.
    pub roots: BTreeMap<u64, Hex32>,
}

/// The next part of the bundle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Next {
    Lines,
    Note,
    Left,
    Leaf,
    Right,
    End,
}

/// Verifies a bundle piece by piece.
#[derive(Debug)]
pub struct BundleVerifier {
    buffer: Vec<u8>,
    next: Next,
    lines: Option<Lines>,
    header: Option<Header>,
    /// The sizes whose roots were asked for, the largest first. A range shows the roots of sizes within it.
    wanted: Vec<u64>,
    roots: BTreeMap<u64, Hex32>,
    frontier: Frontier,
    /// The number of the next leaf of a range, or the lowest possible number of the next selected leaf.
    number: u64,
    taken: u64,
    annexes_withheld: u64,
    first_at: Option<Timestamp>,
    last: Vec<u8>,
}

impl BundleVerifier {
    /// Starts. [`Self::finish`] will give the roots of the log at the sizes in `wanted`, if the bundle shows them.
    pub fn new(mut wanted: Vec<u64>) -> Self {
        wanted.sort_unstable_by(|a, b| b.cmp(a));
        wanted.dedup();
        Self {
            buffer: Vec::new(),
            next: Next::Lines,
            lines: None,
            header: None,
            wanted,
            roots: BTreeMap::new(),
            frontier: Frontier::default(),
            number: 0,
            taken: 0,
            annexes_withheld: 0,
            first_at: None,
            last: Vec::new(),
        }
    }

    /// The header, once it was read. So the signatures can be checked before the leaves come.
    pub fn header(&self) -> Option<&Header> {
        self.header.as_ref()
    }

    /// How many leaves were read.
    pub fn taken(&self) -> u64 {
        self.taken
    }

    /// Takes the next bytes, and calls `leaf` for each complete leaf. A leaf of a range is proven only after the rest of its run: use
    /// results only after [`Self::finish`] has succeeded.
    ///
    /// # Errors
    /// The first thing that is wrong.
    pub fn push(&mut self, bytes: &[u8], mut leaf: impl FnMut(LeafBytes<'_>)) -> Result<(), InvalidBundle> {
        let mut bytes = bytes;
        let mut buffer = std::mem::take(&mut self.buffer);
        // Complete the item that has begun. Everything after it is read in place, without a copy.
        while !buffer.is_empty() && !bytes.is_empty() {
            let had = buffer.len();
            // Add twice as many bytes each time, so that a long item is not parsed again for every small piece.
            let (now, later) = bytes.split_at(had.max(JOIN_MIN_BYTES).min(bytes.len()));
            buffer.extend_from_slice(now);
            match self.step(&buffer, &mut leaf)? {
                // INVARIANT: the item was not complete before, so it ends within the bytes that were just added.
                Some(used) => {
                    bytes = bytes.get(used.saturating_sub(had)..).unwrap_or_default();
                    buffer.clear();
                }
                None => bytes = later,
            }
        }
        while let Some(used) = self.step(bytes, &mut leaf)? {
            bytes = bytes.get(used..).unwrap_or_default();
        }
        buffer.extend_from_slice(bytes);
        self.buffer = buffer;
        Ok(())
    }

    /// The result, after all bytes.
    ///
    /// # Errors
    /// The bundle is not complete.
    pub fn finish(mut self) -> Result<BundleContents, InvalidBundle> {
        let leaf = self.header.as_ref().map(|header| match (header.shape, self.buffer.first_chunk::<8>()) {
            // The number of a selected leaf is in its own first bytes.
            (Shape::Selected, Some(number)) => u64::from_be_bytes(*number),
            _ => self.number,
        });
        let Some(header) = self.header.take().filter(|_| self.next == Next::End) else {
            return Err(InvalidBundle::Truncated { leaf });
        };
        let last = LeafBytes { number: self.number.saturating_sub(1), salted: &self.last, annex: &[] };
        let times = self.first_at.map(|first| Ok::<_, InvalidBundle>((first, last.read()?.at))).transpose()?;
        let checkpoint = &header.note.checkpoint;
        let mut roots = self.roots;
        let told = header.older.iter().map(|older| (older.size, older.root));
        for (size, root) in told.chain([(checkpoint.size, checkpoint.root), (0, Frontier::default().root())]) {
            // INVARIANT: a root that was computed from a range equals one from a proof, because both were checked against the same signed
            // root.
            roots.entry(size).or_insert(root);
        }
        Ok(BundleContents { times, annexes_withheld: self.annexes_withheld, roots, header })
    }

    /// Reads the next item and returns its length, or `None` if it is not complete yet.
    fn step(&mut self, rest: &[u8], leaf: &mut impl FnMut(LeafBytes<'_>)) -> Result<Option<usize>, InvalidBundle> {
        match self.next {
            Next::Lines => self.lines(rest),
            Next::Note => self.note(rest),
            Next::Left => self.left(rest),
            Next::Leaf => self.leaf(rest, leaf),
            Next::Right => self.right(rest),
            Next::End if rest.is_empty() => Ok(None),
            Next::End => Err(InvalidBundle::Trailing { last: self.number.saturating_sub(1) }),
        }
    }

    fn lines(&mut self, rest: &[u8]) -> Result<Option<usize>, InvalidBundle> {
        let shown = rest.get(..HEADER_MAX_BYTES).unwrap_or(rest);
        let Some(length) = shown.windows(2).position(|two| two == b"\n\n") else {
            return match FORMAT.as_bytes().iter().zip(rest).all(|(a, b)| a == b) {
                false => Err(InvalidBundle::Format),
                true if rest.len() < HEADER_MAX_BYTES => Ok(None),
                true => {
                    let line = shown.split(|byte| *byte == b'\n').count();
                    Err(InvalidBundle::Header { line, expected: "an empty line, within the first 16384 bytes" })
                }
            };
        };
        self.lines = Some(Lines::parse(rest.get(..length).unwrap_or_default())?);
        self.next = Next::Note;
        Ok(Some(length + 2))
    }

    fn note(&mut self, rest: &[u8]) -> Result<Option<usize>, InvalidBundle> {
        let Some(lines) = &self.lines else { return Ok(None) };
        let length = lines.following_bytes();
        let Some((note, proofs)) = rest.get(..length).and_then(|all| all.split_at_checked(lines.note_bytes)) else {
            return Ok(None);
        };
        let note = SignedCheckpoint::from_bytes(note)?;
        let (checkpoint, mut hashes) = (&note.checkpoint, hashes_of(proofs).into_iter());
        let (size, first, last) = (checkpoint.size, lines.first, lines.end.saturating_sub(1));
        if size > SIZE_MAX || lines.end > size {
            return Err(InvalidBundle::Size { size, first, last });
        }
        let mut older = Vec::with_capacity(lines.older.len());
        for (older_size, root, count) in &lines.older {
            let head = OlderHead { size: *older_size, root: *root, proof: hashes.by_ref().take(*count).collect() };
            let holds = merkle::check_consistency(&head.proof, size, checkpoint.root, head.size, head.root);
            if !holds || (head.size == size && !head.proof.is_empty()) {
                return Err(InvalidBundle::Older { size: head.size });
            }
            older.push(head);
        }
        let Lines { federation, shape, first, end, count, with_annex, asked, .. } = *lines;
        self.header = Some(Header { federation, shape, first, end, count, with_annex, asked, older, note });
        let next = match shape {
            Shape::Range => Next::Left,
            Shape::Selected if count == 0 => Next::End,
            Shape::Selected => Next::Leaf,
        };
        (self.number, self.next) = (first, next);
        Ok(Some(length))
    }

    /// Reads the hashes of the tree to the left of a range.
    fn left(&mut self, rest: &[u8]) -> Result<Option<usize>, InvalidBundle> {
        let subtrees = hashes_before(Shape::Range, self.number);
        let Some(hashes) = rest.get(..32 * subtrees.len()) else { return Ok(None) };
        extend(&mut self.frontier, &subtrees, hashes);
        self.wanted.retain(|size| *size >= self.number);
        self.note_root();
        self.next = Next::Leaf;
        Ok(Some(hashes.len()))
    }

    fn leaf(&mut self, rest: &[u8], give: &mut impl FnMut(LeafBytes<'_>)) -> Result<Option<usize>, InvalidBundle> {
        let Some(header) = &self.header else { return Ok(None) };
        let Some((head, after)) = rest.split_at_checked(LEAF_HEAD_BYTES) else { return Ok(None) };
        let Some((number, expected)) = head.split_first_chunk::<8>() else { return Ok(None) };
        let (number, expected) = (u64::from_be_bytes(*number), hash_of(expected));
        let size = header.note.checkpoint.size;
        match header.shape {
            Shape::Range if number != self.number => {
                return Err(InvalidBundle::Missing { expected: self.number, found: number });
            }
            Shape::Selected if number < self.number || number >= header.end => {
                return Err(InvalidBundle::Order { after: self.number, found: number });
            }
            Shape::Range | Shape::Selected => {}
        }
        let Some((salted, after)) = read_length_prefixed(after, number, 32, 32 + RECORD_MAX_BYTES)? else {
            return Ok(None);
        };
        let room = 32 + RECORD_MAX_BYTES - salted.len();
        let Some((annex, after)) = read_length_prefixed(after, number, 0, room)? else { return Ok(None) };
        let mut used = LEAF_HEAD_BYTES + 8 + salted.len() + annex.len();
        let hash = merkle::leaf_hash(salted);
        if hash != expected {
            return Err(InvalidBundle::Edited { leaf: number, found: hash, expected });
        }
        let found = LeafBytes { number, salted, annex };
        match header.shape {
            Shape::Selected => {
                let Some(path) = after.get(..32 * inclusion_path_len(number, size)) else { return Ok(None) };
                if !merkle::check_inclusion(&hashes_of(path), size, header.note.checkpoint.root, number, hash) {
                    return Err(InvalidBundle::NotIncluded { leaf: number });
                }
                used += path.len();
            }
            Shape::Range => self.frontier.push(hash),
        }
        check_annex(found, header.with_annex)?;
        let ends_run = header.shape == Shape::Range && number + 1 == run_end(number, header.end);
        let is_last = self.taken + 1 == header.count;
        self.annexes_withheld += u64::from(annex.is_empty() && commits_to_annex(salted));
        if self.first_at.is_none() {
            self.first_at = Some(found.read()?.at);
        }
        if is_last {
            self.last = salted.to_vec();
        }
        give(found);
        (self.number, self.taken) = (number + 1, self.taken + 1);
        self.note_root();
        self.next = match (ends_run, is_last) {
            (true, _) => Next::Right,
            (false, true) => Next::End,
            (false, false) => Next::Leaf,
        };
        Ok(Some(used))
    }

    /// Reads the hashes of the tree to the right of a run. With them, the leaves of the run must give the signed root.
    fn right(&mut self, rest: &[u8]) -> Result<Option<usize>, InvalidBundle> {
        let Some(header) = &self.header else { return Ok(None) };
        let checkpoint = &header.note.checkpoint;
        let subtrees = hashes_after_run(self.number, checkpoint.size);
        let Some(hashes) = rest.get(..32 * subtrees.len()) else { return Ok(None) };
        let mut whole = self.frontier.clone();
        extend(&mut whole, &subtrees, hashes);
        if whole.size() != checkpoint.size || whole.root() != checkpoint.root {
            let last = self.number.saturating_sub(1);
            let first = (last / RUN_LEAVES * RUN_LEAVES).max(header.first);
            return Err(InvalidBundle::EditedAmong { first, last });
        }
        self.next = if self.taken == header.count { Next::End } else { Next::Leaf };
        Ok(Some(hashes.len()))
    }

    fn note_root(&mut self) {
        let is_range = self.header.as_ref().is_some_and(|header| header.shape == Shape::Range);
        if is_range && self.wanted.last() == Some(&self.number) {
            self.wanted.pop();
            self.roots.insert(self.number, self.frontier.root());
        }
    }
}

/// Some bytes, and the bytes after them.
type Split<'a> = (&'a [u8], &'a [u8]);

/// Reads a length and that many bytes. `None` if they are not complete yet.
fn read_length_prefixed(rest: &[u8], leaf: u64, min: usize, max: usize) -> Result<Option<Split<'_>>, InvalidBundle> {
    let Some((length, rest)) = rest.split_first_chunk::<4>() else { return Ok(None) };
    let bytes = u32::from_be_bytes(*length);
    let length = usize::try_from(bytes).ok().filter(|length| (min..=max).contains(length));
    let length = length.ok_or(InvalidBundle::Length { leaf, bytes: bytes.into() })?;
    Ok(rest.split_at_checked(length))
}

/// Whether the record has the digest of an annex. Only that field can end with these bytes: within a string, a quote is escaped.
fn commits_to_annex(salted: &[u8]) -> bool {
    let at = salted.len().checked_sub(ANNEX_FIELD_AT);
    at.and_then(|at| salted.get(at..)).is_some_and(|end| end.starts_with(ANNEX_FIELD))
}

fn check_annex(leaf: LeafBytes<'_>, with_annex: bool) -> Result<(), InvalidBundle> {
    let (number, has) = (leaf.number, !leaf.annex.is_empty());
    if has != (with_annex && commits_to_annex(leaf.salted)) {
        return Err(InvalidBundle::AnnexPresence { leaf: number, has });
    }
    // Few leaves have an annex, so few need to be parsed.
    if has && leaf.to_leaf().read().is_err() {
        return Err(InvalidBundle::Annex { leaf: number });
    }
    Ok(())
}

fn extend(frontier: &mut Frontier, subtrees: &[Subtree], hashes: &[u8]) {
    for (subtree, hash) in subtrees.iter().zip(hashes.as_chunks().0) {
        frontier.push_subtree(subtree.level, Hex32(*hash));
    }
}

fn hash_of(bytes: &[u8]) -> Hex32 {
    Hex32(bytes.try_into().unwrap_or_default())
}

fn hashes_of(bytes: &[u8]) -> Vec<Hex32> {
    bytes.as_chunks().0.iter().copied().map(Hex32).collect()
}
