//! What this node remembers of the measures that it has drafted from a list.

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{CommandId, EntryId, MeasureId};
use comity_core::messages::reason::Reason;
use comity_core::values::edtf::PartialDate;
use comity_store::notes::NoteKind;
use serde::{Deserialize, Serialize};

use crate::ballots::planning::BallotPlanner;
use crate::error::AppError;
use crate::records::notes::stored::Note;

/// How many attempts to replace one measure are read.
const ATTEMPTS_MAX: usize = 1_000;

/// A person typed the first day of a measure. Its key is the id of the command that attaches it.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TypedDate {
    /// What the list says instead.
    pub(crate) listed: Option<PartialDate>,
}

impl Note for TypedDate {
    const KIND: NoteKind = NoteKind::TypedDate;
}

/// An attempt to correct a measure, whose id is the key.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Replacement {
    pub(crate) by: MeasureId,
    /// The command that is to end the wrong one.
    pub(crate) ended_by: CommandId,
}

impl Note for Replacement {
    const KIND: NoteKind = NoteKind::Replacement;
}

impl BallotPlanner {
    pub(crate) async fn typed_date(&self, action: &CommandAction) -> Result<Option<CautionCode>, AppError> {
        let CommandAction::AttachMeasure { measure, command_id, .. } = action else { return Ok(None) };
        let note = self.record_notes.notes::<TypedDate>(&command_id.to_string(), 1).await?.pop();
        Ok(note.map(|TypedDate { listed }| CautionCode::TypedDate { from: measure.from, listed }))
    }

    pub(crate) async fn replaced_by(&self, action: &CommandAction) -> Result<Option<CautionCode>, AppError> {
        let CommandAction::AttachMeasure { entry, measure, .. } = action else { return Ok(None) };
        let (entry, member) = (self.known_entry(entry)?, self.members.member());
        let own: Vec<_> = entry.unended().filter(|it| it.member == member).map(|it| &it.measure).collect();
        for old in own {
            if self.replacements(&old.id).await?.iter().any(|it| it.by == measure.id) {
                return Ok(Some(CautionCode::Replaces { legal_act: old.legal_act.clone(), from: old.from }));
            }
        }
        Ok(None)
    }

    /// The newest first.
    pub(crate) async fn replacements(&self, wrong: &MeasureId) -> Result<Vec<Replacement>, AppError> {
        self.record_notes.notes(wrong.as_str(), ATTEMPTS_MAX).await
    }

    /// INVARIANT: a correction ends a measure only after its replacement is attached, so that the entry is never without one.
    pub(super) async fn ensure_replaced(
        &self,
        entry: &EntryId,
        wrong: &MeasureId,
        command: CommandId,
    ) -> Result<(), AppError> {
        let planned = self.replacements(wrong).await?.into_iter().find(|it| it.ended_by == command);
        let Some(Replacement { by, .. }) = planned else { return Ok(()) };
        if self.known_entry(entry)?.unended().any(|it| it.member == self.members.member() && it.measure.id == by) {
            return Ok(());
        }
        let problem =
            format!("its replacement {by} is not attached: the batch with the new measures must be approved first");
        Err(AppError::Precondition { reason: Reason::NotReplaced, problem })
    }
}
