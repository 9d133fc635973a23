//! Imported official lists: their snapshots, their records, and what changed.

use comity_core::list::EntryId;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_core::values::canonical::{self, InvalidJson};
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, SpiffeId, Violations};
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;
use serde_json::Value;

use crate::changes::changed_fields;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{self, document_json, instant};

/// An official list as it was at one import.
#[derive(Debug, Clone, Serialize)]
pub struct Snapshot {
    pub list: Slug,
    pub number: u64,
    /// The member whose measures are on the list.
    #[serde(serialize_with = "wire::or_empty")]
    pub member: Option<MemberId>,
    #[serde(serialize_with = "wire::or_empty")]
    pub published: Option<PartialDate>,
    pub programmes: Vec<String>,
    pub records: u64,
    pub added: u64,
    pub changed: u64,
    pub removed: u64,
    pub author: SpiffeId,
    pub time: Option<Timestamp>,
    /// Only for the newest snapshot.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<OfficialListStatus>,
}

/// Whether a list counts, and whether it is fresh.
#[derive(Debug, Clone, Serialize)]
pub struct OfficialListStatus {
    /// Its last import, even if that changed nothing.
    pub imported: Option<Timestamp>,
    pub is_retired: bool,
    pub max_age_days: u32,
    pub is_stale: bool,
}

impl Snapshot {
    /// The newest snapshot of each list.
    pub async fn newest(node: &Node) -> Result<Vec<Self>, CallError> {
        Self::page(node, String::new(), 0).await
    }

    /// All snapshots of a list, newest first.
    pub async fn all_of(node: &Node, list: &Slug) -> Result<Vec<Self>, CallError> {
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

    /// Changes the settings of a list that are given, and returns its newest snapshot.
    pub async fn update(
        node: &Node,
        list: &Slug,
        is_retired: Option<bool>,
        max_age_days: Option<u32>,
    ) -> Result<Self, CallError> {
        let request_id = node.request_id();
        let request = v1::UpdateListRequest { list: list.to_string(), is_retired, max_age_days, request_id };
        Self::read(node.imports().update_list(request).await?.into_inner())
    }

    pub fn is_retired(&self) -> bool {
        self.status.as_ref().is_some_and(|status| status.is_retired)
    }

    pub fn is_stale(&self) -> bool {
        self.status.as_ref().is_some_and(|status| status.is_stale)
    }

    async fn page(node: &Node, list: String, before: u64) -> Result<Vec<Self>, CallError> {
        let request = v1::ListSnapshotsRequest { list, before, ..Default::default() };
        node.imports().list_snapshots(request).await?.into_inner().snapshots.into_iter().map(Self::read).collect()
    }

    /// Its date of publication, or else the date of its import in the local zone.
    pub fn day(&self) -> Option<Date> {
        match self.published {
            Some(day) => Date::new(day.year(), day.month().unwrap_or(1), day.day().unwrap_or(1)).ok(),
            None => Some(self.time?.to_zoned_datetime(TimeZone::system()).date()),
        }
    }

    pub(crate) fn read(snapshot: v1::Snapshot) -> Result<Self, CallError> {
        Ok(Self {
            list: wire::parse("list", &snapshot.list)?,
            number: snapshot.number,
            member: wire::parse_optional("member", &snapshot.member)?,
            published: wire::parse_optional("published", &snapshot.published)?,
            programmes: snapshot.programmes,
            records: snapshot.records,
            added: snapshot.added,
            changed: snapshot.changed,
            removed: snapshot.removed,
            author: wire::parse("author", &snapshot.author)?,
            time: instant(snapshot.time.as_ref()),
            status: snapshot.status.map(|v1::OfficialListStatus { imported, is_retired, max_age_days, is_stale }| {
                OfficialListStatus { imported: instant(imported.as_ref()), is_retired, max_age_days, is_stale }
            }),
        })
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
    pub async fn get(node: &Node, record: &SourceRecord) -> Result<Self, CallError> {
        let request = v1::GetDesignationRequest { record: record.to_string() };
        let found = node.imports().get_designation(request).await?.into_inner();
        let versions = found.versions.into_iter().map(|it| {
            Ok(RecordVersion { is_there: it.is_there, snapshot: it.snapshot.map(Snapshot::read).transpose()? })
        });
        let versions = versions.collect::<Result<_, CallError>>()?;
        Ok(Self { designation: document_json(&found.designation), versions, bytes: found.designation })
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
    pub async fn get(
        node: &Node,
        list: &Slug,
        (from, to): (u64, u64),
        only_listed: bool,
    ) -> Result<Option<Self>, CallError> {
        let request = v1::DiffSnapshotsRequest { list: list.to_string(), from, to, only_listed };
        let mut answers = node.imports().diff_snapshots(request).await?.into_inner();
        let mut changes = Self::default();
        while let Some(answer) = answers.message().await? {
            for change in answer.changes {
                let entry = only_listed.then(|| wire::parse("entry", &change.entry)).transpose()?;
                changes.add(change, entry);
            }
            if answer.done {
                return Ok(Some(changes));
            }
        }
        Ok(None)
    }

    fn add(&mut self, change: v1::DesignationChange, entry: Option<EntryId>) {
        let read = |document: &[u8]| canonical::from_slice::<Designation>(document).ok();
        let name = |document: &[u8]| {
            read(document).map(|designation| designation.subject.primary_name().to_owned()).unwrap_or_default()
        };
        let v1::DesignationChange { record, before, after, .. } = change;
        match (document_json(&before), document_json(&after)) {
            (Some(old), Some(new)) => {
                let fields = changed_fields(&old, &new);
                let texts = entry.as_ref().and_then(|_| Some(Box::new([read(&before)?, read(&after)?])));
                self.changed.push(ChangedRecord { record, subject: name(&after), fields, entry, texts });
            }
            (None, _) => self.added.push(NamedRecord { record, subject: name(&after), entry }),
            (_, None) => self.removed.push(NamedRecord { record, subject: name(&before), entry }),
        }
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct NamedRecord {
    /// Its id within the list.
    pub record: String,
    pub subject: String,
    /// Only if the changes of listed subjects were asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub entry: Option<EntryId>,
}

#[derive(Debug, Clone, Serialize)]
pub struct ChangedRecord {
    /// Its id within the list.
    pub record: String,
    pub subject: String,
    /// Only if the changes of listed subjects were asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub entry: Option<EntryId>,
    pub fields: Vec<String>,
    /// The record before and after the change, if it has an `entry`.
    #[serde(skip)]
    pub texts: Option<Box<[Designation; 2]>>,
}
