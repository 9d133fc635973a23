//! What a member keeps of some records, for the person whom they are about.

use comity_core::sharing::release::ReleaseLevel;
use comity_core::values::canonical;
use comity_core::{Marking, MemberId, RecordId, RecordKind};
use comity_proto::v1;
use jiff::Timestamp;
use serde_json::Value;

use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse};

/// How many further records the node takes with one.
const MORE_RECORDS_MAX: usize = 100;

/// The chosen own records with all their kept versions.
#[derive(Debug, Clone)]
pub struct ApplicantCopy {
    pub member: MemberId,
    pub records: Vec<ExportedRecord>,
    /// How many records of partners were chosen. Only their originators may give them out.
    pub of_partners: usize,
    pub with_sources: bool,
    /// Whether a loss of the node's store may hide versions, or what was sent.
    pub may_be_incomplete: bool,
    /// A marking that covers the whole copy. `None` if it has no own record.
    pub marking: Option<Marking>,
}

#[derive(Debug, Clone)]
pub struct ExportedRecord {
    pub id: RecordId,
    pub kind: RecordKind,
    pub versions: Vec<ExportedVersion>,
    /// Whether its public part was put before all members.
    pub is_tabled: bool,
    pub authorities: Vec<String>,
}

#[derive(Debug, Clone)]
pub struct ExportedVersion {
    pub written: Option<Timestamp>,
    pub banner: String,
    pub document: Value,
    /// Each party with the view that it was sent, and when.
    pub sent: Vec<(MemberId, ReleaseLevel, Option<Timestamp>)>,
}

impl ApplicantCopy {
    /// The node logs each own record as exported.
    pub async fn get(node: &Node, records: &[RecordId], with_sources: bool) -> Result<Self, CallError> {
        let member = node.member();
        let (own, others): (Vec<RecordId>, Vec<RecordId>) = records.iter().partition(|id| id.originator() == member);
        let mut copy = Self {
            member,
            records: Vec::new(),
            of_partners: others.len(),
            with_sources,
            may_be_incomplete: false,
            marking: None,
        };
        while let Some((next, more)) = own.get(copy.records.len()..).and_then(<[RecordId]>::split_first) {
            copy.add(node, *next, more.get(..MORE_RECORDS_MAX).unwrap_or(more)).await?;
        }
        Ok(copy)
    }

    /// Adds a record, and as many of the following ones as the node gives with it.
    async fn add(&mut self, node: &Node, id: RecordId, more: &[RecordId]) -> Result<(), CallError> {
        let mut pages = Vec::new();
        let mut page_token = String::new();
        loop {
            let request = v1::ExportRecordRequest {
                record: id.to_string(),
                with_sources: self.with_sources,
                page_token,
                more_records: more.iter().map(ToString::to_string).collect(),
            };
            let mut page = node.personal_data().export_record(request).await?.into_inner();
            page_token = std::mem::take(&mut page.next_page_token);
            let following = std::mem::take(&mut page.more);
            pages.push(page);
            if page_token.is_empty() {
                self.push(id, pages)?;
                return more.iter().zip(following).try_for_each(|(id, whole)| self.push(*id, vec![whole]));
            }
        }
    }

    fn push(&mut self, id: RecordId, pages: Vec<v1::ExportRecordResponse>) -> Result<(), CallError> {
        let mut record =
            ExportedRecord { id, kind: id.kind(), versions: Vec::new(), is_tabled: false, authorities: Vec::new() };
        for page in pages {
            let marking: Marking = json("marking", &page.marking)?;
            self.marking = Some(self.marking.take().map_or_else(|| marking.clone(), |all| all.combine(&marking)));
            self.may_be_incomplete |= page.may_be_incomplete;
            for version in page.versions {
                record.versions.push(ExportedVersion::read(version)?);
            }
            record.kind = parse("kind", &page.kind)?;
            record.is_tabled = page.is_tabled;
            record.authorities = page.authorities;
        }
        self.records.push(record);
        Ok(())
    }
}

impl ExportedVersion {
    fn read(version: v1::ExportedVersion) -> Result<Self, CallError> {
        let sent = version.sent.iter().map(|sent| {
            let view = ReleaseLevel::ALL.into_iter().find(|view| view.as_str() == sent.view);
            let view = view.ok_or(CallError::InvalidAnswer { field: "sent.view" })?;
            Ok((parse("sent.party", &sent.party)?, view, instant(sent.send_time.as_ref())))
        });
        Ok(Self {
            written: instant(version.write_time.as_ref()),
            document: json("document", &version.document)?,
            sent: sent.collect::<Result<_, CallError>>()?,
            banner: version.banner,
        })
    }
}

fn json<T: serde::de::DeserializeOwned>(field: &'static str, bytes: &[u8]) -> Result<T, CallError> {
    canonical::from_slice(bytes).map_err(|_| CallError::InvalidAnswer { field })
}
