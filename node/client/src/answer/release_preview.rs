//! Sharing records, and what each partner would see of them.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::CautionCode;
use comity_core::records::document::CoveringNote;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::{MemberId, RecordId, RecordKind, VersionId};
use comity_proto::v1;
use jiff::Timestamp;

use super::access_level::AccessLevel;
use super::approval::{Approval, read_cautions};
use super::record::Record;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{parse, text_or_empty, to_wire};

/// How many records one call previews, each for up to 40 partners.
const PREVIEWED_MAX: usize = 200;

#[derive(Debug, Clone)]
pub struct ShareRequest {
    /// Each with the version that was read. `None` for the current one.
    pub records: Vec<(RecordId, Option<VersionId>)>,
    pub parties: Vec<MemberId>,
    /// When the share expires.
    pub until: Option<Timestamp>,
}

impl ShareRequest {
    /// The requests that preview these own records, each for those of the parties that its marking names. The node
    /// previews a share only if every marking names every party.
    pub fn for_previews<'a>(
        records: impl IntoIterator<Item = &'a Record>,
        parties: &[MemberId],
        until: Option<Timestamp>,
    ) -> Vec<Self> {
        let mut by_parties = BTreeMap::<Vec<MemberId>, Vec<_>>::new();
        for record in records {
            let (named, _) = record.named_and_others(parties);
            by_parties.entry(named).or_default().push((record.id, None));
        }
        let mut requests = Vec::new();
        for (parties, records) in by_parties.iter().filter(|(parties, _)| !parties.is_empty()) {
            let request = |records: &[_]| Self { records: records.to_vec(), parties: parties.clone(), until };
            requests.extend(records.chunks(PREVIEWED_MAX).map(request));
        }
        requests
    }

    /// A share of one record that does not expire.
    pub fn one(record: RecordId, etag: Option<VersionId>, parties: Vec<MemberId>) -> Self {
        Self { records: vec![(record, etag)], parties, until: None }
    }

    /// What each party would see of each record. Nothing is shared.
    pub async fn preview(&self, node: &Node) -> Result<Vec<ReleasePreview>, CallError> {
        Ok(self.preview_with_cautions(node).await?.0)
    }

    /// The same, with the terms and the lost versions that the share would replace.
    pub async fn preview_with_cautions(
        &self,
        node: &Node,
    ) -> Result<(Vec<ReleasePreview>, Vec<Coded<CautionCode>>), CallError> {
        let answer = node.records().preview_share(self.to_wire(String::new())).await?.into_inner();
        let reached = answer.reached.into_iter().map(ReleasePreview::read).collect::<Result<_, _>>()?;
        Ok((reached, read_cautions(answer.cautions)))
    }

    /// The records and parties for which it would replace no earlier terms, and undo no taking back.
    pub async fn first_shares(&self, node: &Node) -> Result<Vec<(RecordId, MemberId)>, CallError> {
        let answer = node.records().preview_share(self.to_wire(String::new())).await?.into_inner();
        let first = answer.reached.into_iter().filter(|reached| reached.is_first_share);
        first.map(|reached| ReleasePreview::read(reached).map(|preview| (preview.record, preview.party))).collect()
    }

    /// Requests approval of the share.
    pub async fn send(&self, node: &Node) -> Result<Approval, CallError> {
        self.send_with_note(node, None).await
    }

    /// The same, with a note that goes with each of its proposals.
    pub async fn send_with_note(&self, node: &Node, note: Option<CoveringNote>) -> Result<Approval, CallError> {
        let CoveringNote { reply_by, text } = note.unwrap_or_default();
        let request = v1::ShareRecordsRequest {
            note: text,
            reply_by: text_or_empty(reply_by),
            ..self.to_wire(node.request_id())
        };
        Approval::try_from(node.records().share_records(request).await?.into_inner())
    }

    fn to_wire(&self, request_id: String) -> v1::ShareRecordsRequest {
        let records =
            self.records.iter().map(|(id, etag)| v1::RecordVersion { id: id.to_string(), etag: text_or_empty(*etag) });
        v1::ShareRecordsRequest {
            records: records.collect(),
            parties: self.parties.iter().map(ToString::to_string).collect(),
            until: self.until.map(to_wire),
            request_id,
            ..Default::default()
        }
    }
}

impl Approval {
    /// What its parties would see, if it shares records. The approval exists already, so a failure gives nothing.
    pub async fn preview_of_share(&self, node: &Node) -> Vec<ReleasePreview> {
        let Some(Action::Record(RecordAction::Share { records, parties, until })) =
            self.details.as_ref().map(|details| &details.action)
        else {
            return Vec::new();
        };
        let records = records.iter().map(|shared| (shared.record, None)).collect();
        let request = ShareRequest { records, parties: parties.clone(), until: until.map(|until| until.to_jiff()) };
        request.preview(node).await.unwrap_or_default()
    }
}

/// What a party would see of a record.
#[derive(Debug, Clone)]
pub struct ReleasePreview {
    pub party: MemberId,
    pub record: RecordId,
    pub sees: AccessLevel,
    /// The first reason why it would see nothing. The node explains only some parties of a large share.
    pub obstacle: Option<Coded<Obstacle>>,
}

impl ReleasePreview {
    pub(crate) fn read(reached: v1::Reached) -> Result<Self, CallError> {
        let code = reached.missing_codes.into_iter().next();
        Ok(Self {
            party: parse("reached.party", &reached.party)?,
            record: parse("reached.record", &reached.record)?,
            sees: if reached.sees.is_empty() { AccessLevel::Nothing } else { AccessLevel::from_word(&reached.sees) },
            obstacle: reached.missing.into_iter().next().map(|english| Coded::read(code, english)),
        })
    }

    /// Of the previews of a share with a covering note: one copy of the note for each party that would read a proposal
    /// and no note.
    pub fn of_blocked_notes(previews: &[Self]) -> Vec<&Self> {
        let readers = |kind: RecordKind| -> BTreeSet<MemberId> {
            let of_kind = previews.iter().filter(|preview| preview.record.kind() == kind);
            let read = of_kind.filter(|preview| matches!(preview.sees, AccessLevel::Read | AccessLevel::ReadSources));
            read.map(|preview| preview.party).collect()
        };
        let note_of = |party: &MemberId| {
            previews.iter().find(|preview| preview.party == *party && preview.record.kind() == RecordKind::Opinion)
        };
        readers(RecordKind::Proposal).difference(&readers(RecordKind::Opinion)).filter_map(note_of).collect()
    }

    /// Whether the party's node is too old to read the record.
    pub fn is_held_back(&self) -> bool {
        matches!(self.obstacle, Some(Coded { code: Some(Obstacle::DocumentVersion { .. }), .. }))
    }
}
