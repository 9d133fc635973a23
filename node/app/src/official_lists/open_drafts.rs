//! Finds the drafts for gaps that are not decided yet, so that nothing is drafted twice.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::CommandAction;
use comity_core::list::{BallotState, EntryId};
use comity_core::official::gaps::{Gap, GapId, GapKind, Remedy};
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_store::notes::NoteKind;
use comity_store::records::RecordState;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::notes::parse_note;

/// The kind of the stored judgement. Its key is the gap's id.
pub(super) const KIND: NoteKind = NoteKind::GapDraft;
/// Proposals that are read at a time.
const STEP_ROWS: usize = 200;

/// The stored form of a draft for a gap.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StoredDraft {
    /// The proposal's id. Nodes up to 0.2.0 also stored the ids of approvals.
    pub(super) draft: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) amends: Option<EntryId>,
}

/// The drafts that are not decided yet.
#[derive(Debug, Default)]
pub(crate) struct OpenDrafts {
    by_gap: BTreeMap<String, String>,
    /// The open amendment of each entry. An entry gets only one at a time.
    amendments: BTreeMap<EntryId, String>,
    /// The entries on which the end of a measure waits for approval, each with its member and the approval.
    pub(super) ending: BTreeMap<EntryId, (MemberId, String)>,
}

impl OpenDrafts {
    /// Whether the entry of a gap has an open amendment, which a second one would undo.
    pub(super) fn amends_entry_of(&self, gap: &Gap) -> bool {
        gap.entry.as_ref().is_some_and(|entry| self.amendments.contains_key(entry))
    }

    /// The open draft that would close a gap.
    pub(crate) fn of(&self, gap: &Gap) -> Option<&str> {
        if matches!(gap.kind, GapKind::DelistedAtSource | GapKind::MovedProgramme | GapKind::DifferingMeasure) {
            let (member, approval) = self.ending.get(gap.entry.as_ref()?)?;
            return (gap.members.contains(member) && gap.remedy != Some(Remedy::Review)).then_some(approval);
        }
        let is_amended =
            gap.kind == GapKind::MissingDetail || (gap.kind == GapKind::WithdrawnDetail && gap.remedy.is_some());
        let amendment = || self.amendments.get(gap.entry.as_ref().filter(|_| is_amended)?);
        // A gap's id changes when its subject is merged with others or leaves a list, so try its other ids, too.
        let of_others = || gap.known_as.iter().find_map(|id| self.by_gap.get(&id.to_string()));
        self.by_gap.get(&gap.id.to_string()).or_else(amendment).or_else(of_others).map(String::as_str)
    }
}

impl OfficialLists {
    /// The open drafts. Those that the person may not know of are left out entirely.
    pub(crate) async fn open_drafts(&self, person: &SpiffeId) -> Result<OpenDrafts, AppError> {
        let mut open = OpenDrafts::default();
        let mut drafts = Vec::new();
        for note in self.store.notes().in_force(KIND).await.map_err(InternalError::Store)? {
            let StoredDraft { draft, amends } = parse_note(&note)?;
            drafts.extend(draft.parse::<RecordId>().ok().map(|id| (note.matter, id, amends)));
        }
        let undecided = self.undecided_among(person, drafts.iter().map(|(_, id, _)| *id).collect()).await?;
        for (gap, id, amends) in drafts.into_iter().filter(|(_, id, _)| undecided.contains(id)) {
            open.amendments.extend(amends.map(|entry| (entry, id.to_string())));
            open.by_gap.insert(gap, id.to_string());
        }
        // Measures are about entries, which all may see. The approvals themselves are read, so those count, too, that somebody
        // requested without a gap.
        for (approval, item) in self.ballot_cautions.waiting_measures().await? {
            if let CommandAction::AttachMeasure { entry, .. } = &item {
                open.by_gap.insert(GapId::of_measure(entry, self.members.member()).to_string(), approval);
            } else if let CommandAction::EndMeasure { entry, .. } = item {
                open.ending.insert(entry, (self.members.member(), approval));
            }
        }
        Ok(open)
    }

    /// The proposals that can still be adopted, and that this person may see.
    async fn undecided_among(
        &self,
        person: &SpiffeId,
        ids: BTreeSet<RecordId>,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        let ids: Vec<RecordId> = self.consensus.read(|list| {
            let is_open = |id: &RecordId| list.ballot_of(*id).is_none_or(|ballot| ballot.state == BallotState::Open);
            ids.into_iter().filter(is_open).collect()
        });
        let mut undecided = BTreeSet::new();
        for ids in ids.chunks(STEP_ROWS) {
            let rows = self.record_visibility.visible_rows(person, ids).await?.into_values();
            let rows = rows.filter(|row| match row.state {
                RecordState::Withdrawn => false,
                RecordState::Draft | RecordState::Shared | RecordState::Tabled => row.recalled.is_none(),
            });
            undecided.extend(rows.map(|row| row.id));
        }
        Ok(undecided)
    }
}
