//! Imported official lists: their snapshots, their records, and what changed.

use comity_core::Violations;
use comity_core::canonical::{self, InvalidJson};
use comity_core::designation::Designation;
use comity_core::edtf::PartialDate;
use comity_core::subject::Slug;
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;
use serde_json::Value;
use tonic::Status;

use crate::changes::changed_fields;
use crate::connection::Node;
use crate::wire::{embedded, instant};

/// An official list as it was at one import.
#[derive(Debug, Clone, Serialize)]
pub struct Snapshot {
    pub list: String,
    pub number: u64,
    pub member: String,
    pub published: String,
    pub programmes: Vec<String>,
    pub records: u64,
    pub added: u64,
    pub changed: u64,
    pub removed: u64,
    pub author: String,
    pub time: Option<Timestamp>,
}

impl Snapshot {
    /// The newest snapshot of each list.
    pub async fn newest(node: &Node) -> Result<Vec<Self>, Status> {
        Self::page(node, String::new(), 0).await
    }

    /// All snapshots of a list, newest first.
    pub async fn all_of(node: &Node, list: &Slug) -> Result<Vec<Self>, Status> {
        let mut all: Vec<Self> = Vec::new();
        loop {
            let before = all.last().map_or(0, |last| last.number);
            if before == 1 {
                return Ok(all);
            }
            let found = Self::page(node, list.to_string(), before).await?;
            // Stop if an answer makes no progress, to avoid an endless loop.
            if found.is_empty() || found.iter().any(|snapshot| before > 0 && snapshot.number >= before) {
                return Ok(all);
            }
            all.extend(found);
        }
    }

    async fn page(node: &Node, list: String, before: u64) -> Result<Vec<Self>, Status> {
        let request = v1::ListSnapshotsRequest { list, before, ..Default::default() };
        Ok(node.imports().list_snapshots(request).await?.into_inner().snapshots.into_iter().map(Self::from).collect())
    }

    /// Its date of publication, or else the date of its import in the local zone.
    pub fn day(&self) -> Option<Date> {
        match self.published.parse::<PartialDate>() {
            Ok(day) => Date::new(day.year(), day.month().unwrap_or(1), day.day().unwrap_or(1)).ok(),
            Err(_) => Some(self.time?.to_zoned_datetime(TimeZone::system()).date()),
        }
    }
}

impl From<v1::Snapshot> for Snapshot {
    fn from(snapshot: v1::Snapshot) -> Self {
        Self {
            time: instant(snapshot.time.as_ref()),
            list: snapshot.list,
            number: snapshot.number,
            member: snapshot.member,
            published: snapshot.published,
            programmes: snapshot.programmes,
            records: snapshot.records,
            added: snapshot.added,
            changed: snapshot.changed,
            removed: snapshot.removed,
            author: snapshot.author,
        }
    }
}

/// A record of an official list, and the snapshots in which it changed.
#[derive(Debug, Clone, Serialize)]
pub struct ImportedRecord {
    pub designation: Option<Value>,
    /// Newest first.
    pub versions: Vec<RecordVersion>,
    #[serde(skip)]
    bytes: Vec<u8>,
}

impl ImportedRecord {
    pub async fn get(node: &Node, record: &str) -> Result<Self, Status> {
        let request = v1::GetDesignationRequest { record: record.to_owned() };
        let found = node.imports().get_designation(request).await?.into_inner();
        let versions = found.versions.into_iter();
        let versions =
            versions.map(|it| RecordVersion { is_there: it.is_there, snapshot: it.snapshot.map(Snapshot::from) });
        Ok(Self { designation: embedded(&found.designation), versions: versions.collect(), bytes: found.designation })
    }

    /// The designation, checked by the rules for designations.
    pub fn checked(&self) -> Result<Designation, Violations> {
        Designation::from_json(&self.bytes)
    }

    /// The designation, even if it breaks a rule.
    pub fn unchecked(&self) -> Result<Designation, InvalidJson> {
        canonical::from_slice(&self.bytes)
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct RecordVersion {
    pub is_there: bool,
    pub snapshot: Option<Snapshot>,
}

/// What differs between two snapshots of a list.
#[derive(Debug, Clone, Default)]
pub struct ListChanges {
    pub added: Vec<NamedRecord>,
    pub changed: Vec<ChangedRecord>,
    pub removed: Vec<NamedRecord>,
}

impl ListChanges {
    /// Compares two snapshots by their numbers; 0 is the empty list. `None` if the node ended its answer before it was done.
    pub async fn get(node: &Node, list: &Slug, from: u64, to: u64) -> Result<Option<Self>, Status> {
        let request = v1::DiffSnapshotsRequest { list: list.to_string(), from, to };
        let mut answers = node.imports().diff_snapshots(request).await?.into_inner();
        let mut changes = Self::default();
        while let Some(answer) = answers.message().await? {
            answer.changes.into_iter().for_each(|change| changes.put(change));
            if answer.done {
                return Ok(Some(changes));
            }
        }
        Ok(None)
    }

    fn put(&mut self, change: v1::DesignationChange) {
        let name = |document: &[u8]| {
            let read: Option<Designation> = canonical::from_slice(document).ok();
            read.map(|designation| designation.subject.primary_name().to_owned()).unwrap_or_default()
        };
        let v1::DesignationChange { record, before, after } = change;
        match (embedded(&before), embedded(&after)) {
            (Some(old), Some(new)) => {
                let fields = changed_fields(&old, &new);
                self.changed.push(ChangedRecord { record, subject: name(&after), fields });
            }
            (None, _) => self.added.push(NamedRecord { record, subject: name(&after) }),
            (_, None) => self.removed.push(NamedRecord { record, subject: name(&before) }),
        }
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct NamedRecord {
    pub record: String,
    pub subject: String,
}

#[derive(Debug, Clone, Serialize)]
pub struct ChangedRecord {
    pub record: String,
    pub subject: String,
    pub fields: Vec<String>,
}
