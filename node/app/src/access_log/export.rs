//! Exports a part of the access log as a verifiable file. It is written in pieces, and is never in memory as a whole.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;
use std::ops::Range;

use comity_core::audit::access::bundle::{self, Header, OlderHead, Shape};
use comity_core::audit::access::{PAGE_RECEIVED, PAGE_SENT};
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::signatures::merkle::Subtree;
use comity_core::{FieldProblem, MemberId, Timestamp, Violations};
use comity_store::audit::access_log::{AccessFilter, Order, StoredLeaf};
use futures::Stream;
use futures::stream::try_unfold;
use tokio::sync::OwnedSemaphorePermit;

use crate::access_log::AccessLog;
use crate::error::{AppError, InternalError};

/// How many leaves are read at one time. One may have some hundred kilobytes.
const STEP_LEAVES: usize = 32;
/// How many leaves are read in one step of the search for a partner's pages.
const SEARCH_LEAVES: usize = 256;

/// The most leaves of one archive: few enough to remove in one short transaction.
pub(crate) const SEGMENT_LEAVES: u64 = 8_192;

/// Which part of the log to export. The default is all of it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AccessExport {
    /// From this instant on.
    pub since: Option<Timestamp>,
    /// Up to and including this instant.
    pub until: Option<Timestamp>,
    /// Only releases to and from this party, each leaf with its own proof and without its annex.
    pub party: Option<MemberId>,
    /// Only these leaves, each once and in order.
    pub leaves: Vec<u64>,
    /// A range of leaves: the first, and the one after the last.
    pub stretch: Option<(u64, u64)>,
    /// Older sizes of the log for which consistency proofs are wanted.
    pub older: Vec<u64>,
}

/// The text for the access record.
impl fmt::Display for AccessExport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let named =
            |name: &str, value: Option<String>| value.map(|value| format!(" {name}={value}")).unwrap_or_default();
        let since = named("since", self.since.map(|at| at.to_string()));
        let until = named("until", self.until.map(|at| at.to_string()));
        let party = named("for", self.party.map(|party| party.to_string()));
        let leaves = match self.leaves.as_slice() {
            [] => None,
            [leaf] => Some(leaf.to_string()),
            [first, .., last] => Some(format!("{first}-{last} ({} of them)", self.leaves.len())),
        };
        write!(f, "export{since}{until}{party}{}", named("leaf", leaves))
    }
}

/// A running export. The log may grow meanwhile.
struct Writer {
    log: AccessLog,
    header: Header,
    /// The leaves to export, if it is a selection.
    selected: Vec<u64>,
    _permit: OwnedSemaphorePermit,
}

#[derive(Debug, Clone, Copy)]
enum Part {
    Head,
    /// The leaves of a range from this one on.
    Range(u64),
    /// The leaves of a selection from this index on.
    Selected(usize),
}

impl AccessLog {
    /// Exports a part of the access log as a bundle, in pieces. Also returns the leaf before which requested leaves may
    /// be missing because they are archived, or 0.
    ///
    /// # Errors
    /// No leaf matches, or too many exports are running. A read error ends the stream.
    pub async fn export_access_log(
        &self,
        asked: AccessExport,
    ) -> Result<(u64, impl Stream<Item = Result<Vec<u8>, AppError>> + Send + use<>), AppError> {
        if asked.older.len() > bundle::OLDER_MAX {
            return Err(Violations::one(
                "older",
                FieldProblem::TooMany { max: bundle::OLDER_MAX }
                    .explained(format!("expected at most {} sizes", bundle::OLDER_MAX)),
            )
            .into());
        }
        let permit = self.readers.export()?;
        let note = self.checkpoint_to_export(asked.leaves.last().copied()).await?;
        let size = note.checkpoint.size;
        let archived = self.stored.archived();
        let mut left_out = 0;
        let named = asked.leaves.first().copied().zip(asked.leaves.last().copied());
        let (first, end) = match (named, asked.stretch) {
            (Some((first, _)), _) if first < archived => return Err(self.archived_in(first).await?),
            (Some((first, last)), _) if last < size => (first, last + 1),
            (Some(_), _) => return Err(AppError::NotFound("entry of the access log")),
            (None, Some((first, end))) => (first.max(archived), end.min(size)),
            (None, None) => {
                let (first, end) = self.leaves_between(&asked, size).await?;
                // If the first unarchived leaf matches, archived ones may match, too.
                left_out = if first <= archived { archived } else { 0 };
                (first.max(archived), end)
            }
        };
        let is_selection = !asked.leaves.is_empty() || asked.party.is_some();
        let selected = match asked.party {
            Some(party) if asked.leaves.is_empty() => self.pages_of(party, first, end).await?,
            _ => asked.leaves,
        };
        let shape = if is_selection { Shape::Selected } else { Shape::Range };
        // Only an empty range is an error. An empty selection shows that nothing was exchanged with the party.
        if first >= end {
            return Err(AppError::NotFound("access in that time"));
        }
        let header = Header {
            federation: self.members.genesis.federation(),
            shape,
            first,
            end,
            count: if shape == Shape::Range { end - first } else { selected.len() as u64 },
            with_annex: asked.party.is_none(),
            asked: (asked.since, asked.until),
            older: self.older_heads(&asked.older, &note).await?,
            note,
        };
        let writer = Writer { log: self.clone(), header, selected, _permit: permit };
        let pieces = try_unfold((writer, Some(Part::Head)), |(writer, part)| async move {
            let Some(part) = part else { return Ok(None) };
            let (bytes, next) = writer.write(part).await?;
            Ok(Some((bytes, (writer, next))))
        });
        Ok((left_out, pieces))
    }

    /// The error that names the archive file of a leaf.
    async fn archived_in(&self, leaf: u64) -> Result<AppError, AppError> {
        let before = leaf.saturating_sub(SEGMENT_LEAVES);
        // A segment can be as short as one leaf.
        let limit = usize::try_from(SEGMENT_LEAVES + 1).unwrap_or(usize::MAX);
        let segments = self.stored.segments(before, limit).await.map_err(InternalError::from)?;
        let holds = segments.into_iter().find(|segment| segment.first <= leaf && leaf < segment.end);
        let file = holds.map_or_else(|| "an archive".to_owned(), |segment| segment.file);
        Ok(AppError::Precondition {
            reason: Reason::LeafArchived,
            problem: format!("log entry {leaf} is in {file}, which can be verified offline"),
        })
    }

    /// The first leaf in the requested period, and the one after the last.
    async fn leaves_between(&self, asked: &AccessExport, size: u64) -> Result<(u64, u64), AppError> {
        let filter = AccessFilter { since: asked.since, until: asked.until, ..AccessFilter::default() };
        let Range { start, end } = self.matching_range(&filter).await?;
        Ok((start.min(size), end.min(size)))
    }

    /// The leaves about pages that went to a party or came from it.
    async fn pages_of(&self, party: MemberId, first: u64, end: u64) -> Result<Vec<u64>, AppError> {
        let filter = AccessFilter { member: Some(party), ..AccessFilter::default() };
        let (mut numbers, mut next) = (Vec::new(), first);
        loop {
            let found = self.stored.query(&filter, Order::OldestFirst, next..end, SEARCH_LEAVES).await;
            let found = found.map_err(AppError::of_search)?;
            for leaf in &found {
                let record = leaf.record().map_err(|e| corrupt(leaf.n, e.to_string()))?;
                // INVARIANT: a partner's export contains only pages sent to it or received from it.
                if record.page.is_some() && [PAGE_SENT, PAGE_RECEIVED].contains(&record.action.as_str()) {
                    numbers.push(leaf.n);
                }
            }
            match found.last() {
                Some(last) if found.len() == SEARCH_LEAVES => next = last.n + 1,
                _ => return Ok(numbers),
            }
        }
    }

    /// The roots at older sizes, with consistency proofs. Sizes above the checkpoint's are left out, which the caller
    /// can see.
    async fn older_heads(&self, sizes: &[u64], note: &SignedCheckpoint) -> Result<Vec<OlderHead>, AppError> {
        let size = note.checkpoint.size;
        let mut wanted: Vec<u64> = sizes.iter().copied().filter(|older| *older > 0 && *older <= size).collect();
        wanted.sort_unstable();
        wanted.dedup();
        let mut heads = Vec::with_capacity(wanted.len());
        for older in wanted {
            let root = self.stored.root_at(older).await.map_err(InternalError::from)?;
            let proof = self.stored.prove_consistency(older, size).await.map_err(InternalError::from)?;
            heads.push(OlderHead { size: older, root, proof });
        }
        Ok(heads)
    }
}

impl Writer {
    async fn write(&self, part: Part) -> Result<(Vec<u8>, Option<Part>), AppError> {
        match part {
            Part::Head => {
                let mut bytes = self.header.to_bytes();
                let before = bundle::hashes_before(self.header.shape, self.header.first);
                self.hashes(&before, &mut bytes).await?;
                let next = match self.header.shape {
                    Shape::Range => Part::Range(self.header.first),
                    Shape::Selected => Part::Selected(0),
                };
                Ok((bytes, Some(next)))
            }
            Part::Range(from) => self.range(from).await,
            Part::Selected(at) => self.selected(at).await,
        }
    }

    async fn range(&self, from: u64) -> Result<(Vec<u8>, Option<Part>), AppError> {
        let end = self.header.end;
        let run_end = bundle::run_end(from, end);
        let wanted = usize::try_from(run_end - from).unwrap_or(usize::MAX).min(STEP_LEAVES);
        let (mut bytes, mut next) = (Vec::new(), from);
        for leaf in self.leaves(from, wanted).await? {
            if leaf.n != next {
                return Err(self.missing(next).await?);
            }
            bundle::leaf_block(leaf.n, &leaf.leaf, self.header.with_annex, &mut bytes);
            next += 1;
        }
        if next == from {
            return Err(self.missing(next).await?);
        }
        if next == run_end {
            let after = bundle::hashes_after_run(run_end, self.header.note.checkpoint.size);
            self.hashes(&after, &mut bytes).await?;
        }
        Ok((bytes, (next < end).then_some(Part::Range(next))))
    }

    async fn selected(&self, at: usize) -> Result<(Vec<u8>, Option<Part>), AppError> {
        let Some(number) = self.selected.get(at).copied() else { return Ok((Vec::new(), None)) };
        let found = self.leaves(number, 1).await?;
        let leaf = found.first().filter(|leaf| leaf.n == number);
        let Some(leaf) = leaf else { return Err(self.missing(number).await?) };
        let mut bytes = Vec::new();
        bundle::leaf_block(number, &leaf.leaf, self.header.with_annex, &mut bytes);
        let size = self.header.note.checkpoint.size;
        let path = self.log.stored.prove_inclusion(size, number).await.map_err(InternalError::from)?;
        bytes.extend(path.iter().flat_map(|hash| hash.0));
        Ok((bytes, Some(Part::Selected(at + 1))))
    }

    /// The error for a leaf that has disappeared since the export began.
    async fn missing(&self, leaf: u64) -> Result<AppError, AppError> {
        if leaf >= self.log.stored.archived_now().await.map_err(InternalError::from)? {
            return Ok(corrupt(leaf, "it is missing".into()).into());
        }
        Ok(AppError::Conflict {
            reason: Reason::LeavesArchived,
            problem: format!("log entry {leaf} and others were archived while they were exported: export again"),
        })
    }

    async fn leaves(&self, from: u64, limit: usize) -> Result<Vec<StoredLeaf>, AppError> {
        Ok(self.log.stored.leaves(from, limit).await.map_err(InternalError::from)?)
    }

    async fn hashes(&self, subtrees: &[Subtree], out: &mut Vec<u8>) -> Result<(), AppError> {
        let hashes = self.log.stored.subtree_hashes(subtrees).await.map_err(InternalError::from)?;
        out.extend(hashes.iter().flat_map(|hash| hash.0));
        Ok(())
    }
}

fn corrupt(leaf: u64, problem: String) -> InternalError {
    InternalError::Corrupt { what: "access log", problem: format!("log entry {leaf}: {problem}") }
}
