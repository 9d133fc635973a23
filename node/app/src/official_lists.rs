//! Official lists: importing them, reading them, and comparing their snapshots.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod cache;
mod corrections;
mod deciding;
mod dismissals;
pub(crate) mod dismissing;
pub(crate) mod drafted;
mod entry_gaps;
pub(crate) mod gap_drafts;
pub(crate) mod gap_report;
pub(crate) mod gaps;
mod indexing;
pub(crate) mod matches;
mod measure_drafts;
mod measure_replacements;
pub(crate) mod measure_table;
pub(crate) mod mixed_subjects;
mod notes;
mod open_drafts;
mod own_gaps;
mod proposal_drafts;
mod reused_ids;
mod scope_preview;
pub(crate) mod scopes;
pub(crate) mod screening;
pub(crate) mod search;
pub(crate) mod status;
mod subjects;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use comity_consensus::Consensus;
use comity_core::RecordId;
use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::official::designation::{Designation, Unread};
use comity_core::official::gaps::Gap;
use comity_core::subjects::subject::{Slug, SourceRecord, Subject};
use comity_core::values::edtf::PartialDate;
use comity_core::{FieldProblem, KnownSync, MemberId, SpiffeId, Timestamp, Violations};
use comity_names::KeptPairs;
use comity_store::NationalStore;
use comity_store::official::{Change, Import, ImportError, ImportResult, NewSnapshot, Snapshot, Version};
use futures::Stream;
use futures::stream::try_unfold;
use tokio::sync::Notify;

use crate::agreed_list::AgreedList;
use crate::approvals::Approvals;
use crate::ballots::batches::BallotBatches;
use crate::ballots::cautions::BallotCautions;
use crate::ballots::cautions::entry_cautions::GapsOfEntries;
use crate::ballots::planning::BallotPlanner;
use crate::ballots::requests::BallotRequests;
use crate::ballots::services::BallotServices;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::records::cautions::RecordCautions;
use crate::records::drafting::RecordEditor;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::services::RecordServices;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

/// The most snapshots of one answer.
pub const SNAPSHOTS_MAX: usize = 200;
/// The most programmes that an import can be restricted to.
const PROGRAMMES_MAX: usize = 100;
/// The most lists that one file combines, and the longest name of one.
const SOURCES_MAX: usize = 1_000;
const SOURCE_MAX_BYTES: usize = 200;
/// Few, because each changed record may have a megabyte.
const CHANGES_PER_MESSAGE: usize = 20;

app_service! {
    /// Imports official lists, matches their subjects, and compares them with the agreed list.
    OfficialLists
}

/// The state that clones of [`OfficialLists`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    agreed_list: AgreedList,
    record_visibility: RecordVisibility,
    record_notes: RecordNotes,
    record_reader: RecordReader,
    record_editor: RecordEditor,
    record_cautions: RecordCautions,
    ballot_planner: BallotPlanner,
    ballot_requests: BallotRequests,
    ballot_batches: BallotBatches,
    ballot_cautions: BallotCautions,
    approvals: Approvals,
    kept: tokio::sync::Mutex<Option<Arc<cache::JoinedSubjects>>>,
    pairs: Arc<tokio::sync::Mutex<KeptPairs>>,
    /// Whether anybody has asked for all pairs since the start. Then an import renews those outside the scope, too.
    has_asked_for_all_pairs: AtomicBool,
    /// Notified when an import has ended.
    imported: Arc<Notify>,
    /// A cache for `is_id_reused`: for a record and the time of a decision, the snapshot that was checked and the
    /// result.
    reused_ids: tokio::sync::Mutex<BTreeMap<(SourceRecord, Timestamp), (u64, bool)>>,
    /// Held while a decision on a match is checked and stored.
    deciding: tokio::sync::Mutex<()>,
    /// Held while drafts are made of gaps.
    drafting: tokio::sync::Mutex<()>,
    /// Held while the gaps of tasks are worked out.
    comparing: tokio::sync::Mutex<()>,
    own_gaps: std::sync::Mutex<KeptGaps>,
}

/// The versions of all inputs of the gap report. If they change, a cached report is out of date.
#[derive(Debug, Clone, PartialEq, Eq)]
struct InputVersions {
    /// The newest snapshot of each list.
    snapshots: Vec<Snapshot>,
    retired: BTreeSet<Slug>,
    /// The lists whose notes may have a column that a desk has added. An import can change this without changing any
    /// record.
    with_foreign_notes: BTreeSet<Slug>,
    /// How many publications the agreed list has.
    publications: u64,
    /// The position of the last judgement about lists.
    judged: u64,
    /// The day in list time, because measures begin and end by the day.
    day: i64,
}

/// The result of the last comparison for tasks.
#[derive(Debug, Clone, Default)]
enum KeptGaps {
    #[default]
    None,
    Failed,
    Of(InputVersions, BTreeMap<KnownToPerson, Arc<OwnGaps>>),
}

/// What the gaps differ by from one person to another.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct KnownToPerson {
    annulled_proposals: Vec<(RecordId, EntryId)>,
    /// The positions of the notes on erased drafts.
    erased_drafts: Vec<u64>,
}

/// The open gaps that concern this member.
#[derive(Debug, Default)]
struct OwnGaps {
    tasks: OwnTasks,
    of_entries: GapsOfEntries,
}

/// What the comparison with official lists leaves for this member to do.
#[derive(Debug, Default)]
pub(crate) struct OwnTasks {
    pub(crate) gaps: Vec<Gap>,
    /// The undecided pairs of each entry and a record of this member's own list, the likeliest first.
    pub(crate) pairs: BTreeMap<EntryId, Vec<[comity_core::subjects::subject::SourceRecord; 2]>>,
}

/// The parameters of an import.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportOptions {
    pub list: Slug,
    /// Whose measures it has; `None` if it is no member's.
    pub member: Option<MemberId>,
    /// The programmes that it is restricted to; empty for the whole list.
    pub programmes: Vec<String>,
    /// Import it even if it is older or much smaller than the newest snapshot, lacks a date or a source, or has other programmes.
    pub anyway: bool,
    /// Whether the client has left out the columns that the list's format does not have.
    pub has_only_official_columns: bool,
}

/// A running import. Nothing of it is visible before [`ListImport::finish`].
#[derive(Debug)]
pub struct ListImport {
    import: Import,
    what: ImportOptions,
    author: SpiffeId,
    taken: u64,
    ended: Arc<Notify>,
}

impl ListImport {
    /// Adds designations, each a JSON document.
    ///
    /// # Errors
    /// One is invalid, belongs to another list, or is a duplicate. This ends the import.
    #[boxed]
    pub async fn put(&mut self, documents: &[Vec<u8>]) -> Result<(), AppError> {
        let mut designations = Vec::with_capacity(documents.len());
        for (i, document) in documents.iter().enumerate() {
            let field = format!("designations[{}]", self.taken + i as u64);
            designations.push(Designation::from_json(document).map_err(|found| found.within(&field))?);
        }
        self.taken += documents.len() as u64;
        Ok(self.import.put(designations).await?)
    }

    /// Makes the imported designations the list's newest snapshot. `sent` is how many the client sent, `published` the
    /// date in the list's file, `sources` the rows of each list that the file combines.
    ///
    /// # Errors
    /// Some did not arrive, or the list is not a plausible successor of the newest snapshot.
    #[boxed]
    pub async fn finish(
        self,
        sent: u64,
        published: Option<PartialDate>,
        sources: BTreeMap<String, u64>,
        unread: Option<Unread>,
    ) -> Result<ImportResult, AppError> {
        if sent != self.taken {
            let problem = format!("{} designations arrived: the list is truncated, and is not imported", self.taken);
            return Err(Violations::one("sent", FieldProblem::invalid(problem)).into());
        }
        if sources.len() > SOURCES_MAX || sources.keys().any(|name| name.len() > SOURCE_MAX_BYTES) {
            let problem = format!("expected at most {SOURCES_MAX}, with names of at most {SOURCE_MAX_BYTES} bytes");
            return Err(
                Violations::one("sources", FieldProblem::TooMany { max: SOURCES_MAX }.explained(problem)).into()
            );
        }
        let ImportOptions { member, programmes, anyway, has_only_official_columns, .. } = self.what;
        let new = NewSnapshot {
            member,
            published,
            programmes,
            sources,
            unread,
            has_only_official_columns,
            author: self.author,
            at: comity_system::now(),
        };
        let imported = self.import.finish(new, anyway).await?;
        self.ended.notify_one();
        Ok(imported)
    }
}

impl OfficialLists {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        consensus: Consensus,
        agreed_list: AgreedList,
        records: &RecordServices,
        ballots: &BallotServices,
        approvals: Approvals,
    ) -> Self {
        Self(KnownSync::new(Fields {
            members,
            store,
            consensus,
            agreed_list,
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            record_reader: records.reader.clone(),
            record_editor: records.editor.clone(),
            record_cautions: records.cautions.clone(),
            ballot_planner: ballots.planner.clone(),
            ballot_requests: ballots.requests.clone(),
            ballot_batches: ballots.batches.clone(),
            ballot_cautions: ballots.cautions.clone(),
            approvals,
            kept: tokio::sync::Mutex::default(),
            pairs: Arc::default(),
            has_asked_for_all_pairs: AtomicBool::default(),
            imported: Arc::default(),
            reused_ids: tokio::sync::Mutex::default(),
            deciding: tokio::sync::Mutex::default(),
            drafting: tokio::sync::Mutex::default(),
            comparing: tokio::sync::Mutex::default(),
            own_gaps: std::sync::Mutex::default(),
        }))
    }

    /// Begins an import.
    ///
    /// # Errors
    /// The parameters are invalid, or another import is running.
    #[boxed]
    pub async fn begin_import(&self, author: &SpiffeId, what: ImportOptions) -> Result<ListImport, AppError> {
        let mut violations = Violations::default();
        if what.list.as_str() == SourceRecord::AGREED {
            violations.push(
                "list",
                FieldProblem::invalid(format!("`{}` is the coalition's own list: name another", what.list)),
            );
        }
        if what.programmes.len() > PROGRAMMES_MAX {
            violations.push(
                "programmes",
                FieldProblem::TooMany { max: PROGRAMMES_MAX }
                    .explained(format!("{} of them: at most {PROGRAMMES_MAX}", what.programmes.len())),
            );
        }
        for (i, code) in what.programmes.iter().enumerate().take(PROGRAMMES_MAX) {
            if code.is_empty() || code.len() > Subject::TEXT_MAX_CHARS {
                violations.push(
                    format!("programmes[{i}]"),
                    FieldProblem::TooLong { max: Subject::TEXT_MAX_CHARS }
                        .explained(format!("expected 1 to {} bytes", Subject::TEXT_MAX_CHARS)),
                );
            }
        }
        violations.into_result()?;
        let import = self.store.official_lists().begin(what.list.clone()).await?;
        Ok(ListImport { import, what, author: author.clone(), taken: 0, ended: Arc::clone(&self.imported) })
    }

    /// The newest snapshot of each list or, of one list, the snapshots below a number, newest first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn snapshots(&self, list: Option<&Slug>, before: Option<u64>) -> Result<Vec<Snapshot>, AppError> {
        let lists = self.store.official_lists();
        let found = match list {
            None => lists.current().await,
            Some(list) => lists.snapshots(list, before, SNAPSHOTS_MAX).await,
        };
        Ok(found.map_err(InternalError::Store)?)
    }

    /// A record's current or last designation, and when it changed.
    ///
    /// # Errors
    /// No snapshot has the record.
    #[boxed]
    pub async fn designation(&self, record: &SourceRecord) -> Result<(Designation, Vec<Version>), AppError> {
        let lists = self.store.official_lists();
        let found = lists.designation(record).await.map_err(InternalError::Store)?;
        let found = found.ok_or(AppError::NotFound("record in an imported list"))?;
        Ok((found, lists.versions(record).await.map_err(InternalError::Store)?))
    }

    /// The ids of a list's records that are about the subject of a listed entry, or that its text names.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn records_of_entries(&self, list: &Slug) -> Result<BTreeMap<String, EntryId>, AppError> {
        let (subjects, mut found) = (self.subjects().await?, BTreeMap::new());
        for view in subjects.entries.iter().filter(|view| view.entry.is_listed()) {
            let matched = subjects.groups.of(&SourceRecord::of_entry(&view.entry.id)).into_iter();
            let named = view.whole_text.iter().flat_map(|part| &part.subject.source_records);
            let records = matched.flat_map(|group| group.records()).chain(named).filter(|it| it.list == *list);
            found.extend(records.map(|record| (record.id.clone(), view.entry.id.clone())));
        }
        Ok(found)
    }

    /// The differences between two snapshots of a list, ordered by record id. Snapshot 0 is the empty list.
    ///
    /// # Errors
    /// There is no such snapshot.
    #[boxed]
    pub async fn list_changes(
        &self,
        list: Slug,
        (from, to): (u64, u64),
    ) -> Result<impl Stream<Item = Result<Vec<Change>, AppError>> + Send + use<>, AppError> {
        let lists = self.store.official_lists().clone();
        let last = lists.snapshots(&list, None, 1).await.map_err(InternalError::Store)?;
        let last = last.first().ok_or(AppError::NotFound("imported list"))?.number;
        if from > to || to > last {
            let problem = format!("expected two snapshots of {list}, the older one first: 0 to {last}");
            return Err(Violations::one("to", FieldProblem::invalid(problem)).into());
        }
        Ok(try_unfold(String::new(), move |after| {
            let (lists, list) = (lists.clone(), list.clone());
            async move {
                let changes = lists.changes(&list, (from, to), &after, CHANGES_PER_MESSAGE).await;
                let changes = changes.map_err(InternalError::Store)?;
                Ok(changes.last().map(|last| last.id.clone()).map(|last| (changes, last)))
            }
        }))
    }
}

impl From<ImportError> for AppError {
    fn from(error: ImportError) -> Self {
        let problem = error.to_string();
        match error {
            ImportError::Busy => Self::Exhausted { reason: Reason::ImportUnderWay, problem },
            ImportError::Record { .. } | ImportError::TooMany | ImportError::Empty => {
                Violations::one("designations", FieldProblem::invalid(problem)).into()
            }
            ImportError::Older { .. }
            | ImportError::Earlier { .. }
            | ImportError::Undated { .. }
            | ImportError::Shrunk { .. }
            | ImportError::SourceGone { .. }
            | ImportError::OtherProgrammes => Self::Precondition { reason: Reason::HardlyFollows, problem },
            ImportError::Store(error) => InternalError::Store(error).into(),
        }
    }
}

#[cfg(test)]
mod every_change_tests;
#[cfg(test)]
mod following_tests;
#[cfg(test)]
mod redesignation_tests;
#[cfg(test)]
mod sentence_tests;
#[cfg(test)]
mod stated_sanctions_tests;
#[cfg(test)]
mod tests;
