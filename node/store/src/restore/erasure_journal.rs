//! A file beside the database with the records that were destroyed because their originator asked for it, and the own records that this
//! member took back or erased. If the database is restored from a backup, the same is done again before anybody reads
//! it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_core::personal_data::erased_record::ErasedRecord;
use comity_core::sharing::share_row::ShareLine;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use crate::error::StoreError;
use crate::open_error::OpenError;
use crate::restore::restriction_lines::RestrictionLine;

/// The file. Lines are only appended. A line is the id of a destroyed record, or the id of an own record and the version that was taken
/// back. A withdrawal or a recall has [`ALL_VERSIONS`] in place of a version.
/// An erased own record is followed by its ballots, its annulled entries and [`ERASED`]. An own record that was taken
/// back from one party is followed by that party and a [`ShareLine`], and so is the next share with that party,
/// and each later one that extends it.
/// The approval of a review whose reasons were erased is followed by [`REASONS_ERASED`]. An own record whose erasure
/// is approved, and may have to wait, stands with the seed of that approval between [`ERASE`] and [`APPROVED`].
/// All other lines are [`RestrictionLine`]s.
#[derive(Debug, Clone)]
pub(crate) struct ErasureJournal {
    path: PathBuf,
    /// The own records in the file.
    taken_back: Arc<Mutex<BTreeSet<TakenBack>>>,
    /// The records whose erasure was approved, each with the seed of the last such approval.
    approved: Arc<Mutex<BTreeMap<RecordId, Hex32>>>,
    /// The last line about each record and party.
    last_lines: Arc<Mutex<BTreeMap<(RecordId, MemberId), ShareLine>>>,
}

/// An own record and the version that nobody may have any more. `None` stands for every version.
pub(crate) type TakenBack = (RecordId, Option<VersionId>);

const ALL_VERSIONS: &str = "all";
/// The last word of its line, so that a line which a crash has cut does not count.
const ERASED: &str = " erased";
const REASONS_ERASED: &str = " reasons erased";
const ERASE: &str = "erase ";
const APPROVED: &str = " approved";

/// What a database that comes from a copy must do again.
#[derive(Debug)]
pub(crate) struct Lines {
    /// Every destroyed copy.
    pub(crate) destroyed: Vec<RecordId>,
    /// The last line about each record and party, among those that are new to the database.
    pub(crate) shares: BTreeMap<(RecordId, MemberId), ShareLine>,
    /// What was taken back according to the lines that are new to the database.
    pub(crate) taken_back: BTreeSet<TakenBack>,
    /// What was taken back according to the whole file.
    pub(crate) ever_taken_back: BTreeSet<TakenBack>,
    /// Every restriction.
    pub(crate) restrictions: Vec<RestrictionLine>,
    /// The length of the file, in bytes.
    pub(crate) length: u64,
}

impl ErasureJournal {
    /// The file is created at the first erasure.
    pub(crate) fn at(path: PathBuf) -> Self {
        Self { path, taken_back: Arc::default(), approved: Arc::default(), last_lines: Arc::default() }
    }

    /// Appends a record that is being destroyed, and syncs the file.
    pub(crate) async fn add(&self, record: RecordId) -> Result<(), StoreError> {
        self.append(record.to_string()).await.map(drop)
    }

    /// Appends a version of an own record that nobody may have any more, and syncs the file. Returns the file's new length in bytes.
    pub(crate) async fn add_taken_back(&self, record: RecordId, version: Option<VersionId>) -> Result<u64, StoreError> {
        let which = version.map_or(ALL_VERSIONS.to_owned(), |version| version.to_string());
        let length = self.append(format!("{record} {which}")).await?;
        self.known().insert((record, version));
        Ok(length)
    }

    /// Appends a line for each record, and syncs the file. Returns the file's new length in bytes.
    pub(crate) async fn add_shares(&self, lines: &[((RecordId, MemberId), ShareLine)]) -> Result<u64, StoreError> {
        let texts: Vec<String> =
            lines.iter().map(|((record, party), line)| format!("{record} {party} {}", text_of(*line))).collect();
        let length = self.append(texts.join("\n")).await?;
        self.last_lines().extend(lines.iter().copied());
        Ok(length)
    }

    pub(crate) fn last_lines(&self) -> MutexGuard<'_, BTreeMap<(RecordId, MemberId), ShareLine>> {
        self.last_lines.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Appends own records that are being erased, and syncs the file.
    pub(crate) async fn add_erased(&self, erased: &[ErasedRecord]) -> Result<(), StoreError> {
        let lines: Vec<String> = erased.iter().map(|record| record.ids().join(" ") + ERASED).collect();
        self.append(lines.join("\n")).await.map(drop)
    }

    /// Appends own records whose erasure two people have approved, and syncs the file.
    pub(crate) async fn add_approved(&self, records: &[RecordId], seed: Hex32) -> Result<(), StoreError> {
        let lines = Vec::from_iter(records.iter().map(|record| format!("{ERASE}{record} {seed}{APPROVED}")));
        self.append(lines.join("\n")).await?;
        self.approved().extend(records.iter().map(|record| (*record, seed)));
        Ok(())
    }

    pub(crate) fn approved(&self) -> MutexGuard<'_, BTreeMap<RecordId, Hex32>> {
        self.approved.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Every erased own record.
    pub(crate) fn erased(&self) -> Result<Vec<ErasedRecord>, OpenError> {
        Ok(self.text()?.lines().filter_map(parse_erased).collect())
    }

    /// Appends the approval of a review whose reasons are being erased, and syncs the file.
    pub(crate) async fn add_erased_reasons(&self, review: &str) -> Result<(), StoreError> {
        self.append(format!("{review}{REASONS_ERASED}")).await.map(drop)
    }

    pub(crate) fn erased_reasons(&self) -> Result<Vec<String>, OpenError> {
        Ok(self.text()?.lines().filter_map(|line| line.strip_suffix(REASONS_ERASED)).map(str::to_owned).collect())
    }

    pub(crate) fn has_taken_back(&self, taken_back: &TakenBack) -> bool {
        self.known().contains(taken_back)
    }

    /// Every taking back of an own record that the file has.
    pub(crate) fn known(&self) -> MutexGuard<'_, BTreeSet<TakenBack>> {
        self.taken_back.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) async fn append(&self, line: String) -> Result<u64, StoreError> {
        let path = self.path.clone();
        let written = tokio::task::spawn_blocking(move || append(&path, &line)).await;
        written.map_err(|_| StoreError::Interrupted)?.map_err(|error| {
            tracing::error!(%error, path = %self.path.display(), "the list of erasures cannot be written");
            StoreError::Erasures
        })
    }

    /// Reads the file for a database that has taken its first `known` bytes into account.
    pub(crate) fn lines_after(&self, known: u64) -> Result<Lines, OpenError> {
        let text = self.text()?;
        let since = after(&text, known);
        *self.last_lines() = last_lines_in(&text);
        *self.known() = text.lines().filter_map(parse_taken_back).collect();
        *self.approved() = text.lines().filter_map(parse_approved).collect();
        Ok(Lines {
            // An incomplete line, left by a crash, stands for a record that was not destroyed yet.
            destroyed: text.lines().filter_map(|line| line.parse().ok()).collect(),
            shares: last_lines_in(since),
            taken_back: since.lines().filter_map(parse_taken_back).collect(),
            ever_taken_back: self.known().clone(),
            restrictions: text.lines().filter_map(RestrictionLine::parse).collect(),
            length: text.len() as u64,
        })
    }

    pub(crate) fn text(&self) -> Result<String, OpenError> {
        match std::fs::read_to_string(&self.path) {
            Ok(text) => Ok(text),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(String::new()),
            Err(source) => Err(OpenError::File { path: self.path.clone(), source }),
        }
    }
}

/// A shorter file is not the same file, so nothing in it counts as new.
fn after(text: &str, known: u64) -> &str {
    usize::try_from(known).ok().and_then(|known| text.get(known..)).unwrap_or_default()
}

/// The last word says what it is, so that a line which a crash has cut does not count.
fn text_of(line: ShareLine) -> String {
    let ShareLine::Renewed { grant, until } = line else { return "ended".to_owned() };
    let grant = grant.map_or_else(|| "-".to_owned(), |id| id.to_string());
    let until = until.map_or_else(|| "-".to_owned(), |time| time.as_micros().to_string());
    format!("{grant} {until} renewed")
}

fn last_lines_in(text: &str) -> BTreeMap<(RecordId, MemberId), ShareLine> {
    text.lines().filter_map(parse_share).map(|(record, party, line)| ((record, party), line)).collect()
}

pub(crate) fn parse_share(line: &str) -> Option<(RecordId, MemberId, ShareLine)> {
    let (record, rest) = line.split_once(' ')?;
    let (party, change) = rest.split_once(' ')?;
    Some((record.parse().ok()?, party.parse().ok()?, parse_change(change)?))
}

fn parse_change(text: &str) -> Option<ShareLine> {
    let Some(terms) = text.strip_suffix(" renewed") else { return (text == "ended").then_some(ShareLine::Ended) };
    let (grant, until) = terms.split_once(' ')?;
    let grant = if grant == "-" { None } else { Some(grant.parse().ok()?) };
    let until = if until == "-" { None } else { Some(Timestamp::from_micros(until.parse().ok()?)?) };
    Some(ShareLine::Renewed { grant, until })
}

fn parse_taken_back(line: &str) -> Option<TakenBack> {
    let (record, version) = line.split_once(' ')?;
    let version = if version == ALL_VERSIONS { None } else { Some(version.parse().ok()?) };
    Some((record.parse().ok()?, version))
}

fn parse_erased(line: &str) -> Option<ErasedRecord> {
    let mut ids = line.strip_suffix(ERASED)?.split(' ');
    let record = ids.next()?.parse().ok()?;
    let entries = BTreeSet::from_iter(ids.clone().filter_map(|id| id.parse().ok()));
    let ballots = BTreeSet::from_iter(ids.clone().filter_map(|id| id.parse().ok()));
    (ballots.len() + entries.len() == ids.count()).then_some(ErasedRecord { record, ballots, entries })
}

fn parse_approved(line: &str) -> Option<(RecordId, Hex32)> {
    let (record, seed) = line.strip_prefix(ERASE)?.strip_suffix(APPROVED)?.split_once(' ')?;
    Some((record.parse().ok()?, seed.parse().ok()?))
}

/// False for a line that a crash has cut.
pub(crate) fn is_whole(line: &str) -> bool {
    line.parse::<RecordId>().is_ok()
        || parse_taken_back(line).is_some()
        || parse_erased(line).is_some()
        || parse_share(line).is_some()
        || parse_approved(line).is_some()
        || line.ends_with(REASONS_ERASED)
        || RestrictionLine::parse(line).is_some()
}

fn append(path: &Path, line: &str) -> io::Result<u64> {
    let mut options = OpenOptions::new();
    let mut file = options.append(true).create(true).mode(0o600).open(path)?;
    file.write_all(format!("\n{line}\n").as_bytes())?;
    file.sync_all()?;
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(folder)?.sync_all()?;
    Ok(file.metadata()?.len())
}
