//! Selects the records of a dossier, and checks that they are still as they were selected.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::RecordAction;
use comity_core::list::{EntryId, EntryStatus};
use comity_core::messages::reason::Reason;
use comity_core::records::clearance::Clearance;
use comity_core::records::document::{IntendedUse, LinkTarget};
use comity_core::records::marking::Handling;
use comity_core::sharing::dossier::{Addressee, Chosen, Omission, Omitted, Selection};
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations, counted};
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::plan::{ActionObstacle, PlanResult};
use crate::records::Position;
use crate::records::reading::related::Related;
use crate::records::view::RecordView;

#[derive(Debug, Clone)]
pub struct NewDossier {
    pub entry: EntryId,
    pub to: Addressee,
    pub intended_use: IntendedUse,
    pub with_sources: BTreeSet<RecordId>,
    /// Own evidence and incidents that go in without a link to the entry, or although they are sensitive.
    pub add: BTreeSet<RecordId>,
    /// With the reasons.
    pub leave_out: BTreeMap<RecordId, String>,
}

impl NewDossier {
    /// INVARIANT: a record whose originator or provider has restricted it leaves comity only if a person has named it.
    async fn omission(&self, dossiers: &Dossiers, row: &StoredRecord) -> Result<Option<Omission>, AppError> {
        let marking = row.document.marking();
        Ok(if dossiers.ensure_may_be_exhibit(row).is_err() {
            Some(Omission::TakenBack)
        } else if self.intended_use == IntendedUse::Proceedings && marking.handling == Handling::Never {
            Some(Omission::NeverInProceedings)
        } else if let Some(reason) = self.leave_out.get(&row.id) {
            Some(Omission::Reason(reason.clone()))
        } else if self.add.contains(&row.id) {
            None
        } else {
            let is_restricted =
                marking.needs_naming_in_dossier() || dossiers.record_notes.has_condition(row.id).await?;
            is_restricted.then_some(Omission::NotNamed)
        })
    }

    /// A record that the author may not see gets the same answer as one that does not exist.
    fn check(&self, selection: &Selection, rows: &[StoredRecord]) -> Result<(), Violations> {
        let exhibits = BTreeSet::from_iter(selection.exhibits.iter().map(|it| it.record));
        let documents = rows.iter().filter(|row| exhibits.contains(&row.id)).map(|row| row.document.to_json().len());
        let count = exhibits.len();
        let bytes: usize = documents.sum();
        let max = Selection::RECORDS_MAX;
        if count > max || bytes > Selection::MAX_BYTES {
            let problem = format!(
                "has {count} records of {bytes} bytes: a dossier has at most {max}, of {} bytes, so leave some out",
                Selection::MAX_BYTES
            );
            return Err(Violations::one("entry", FieldProblem::TooMany { max }.explained(problem)));
        }
        if selection.left_out.len() > Selection::LEFT_OUT_MAX {
            return Err(Violations::one("leave_out", FieldProblem::TooMany { max: Selection::LEFT_OUT_MAX }));
        }
        let mut violations = Violations::default();
        selection.check(&mut violations);
        for id in self.with_sources.iter().filter(|id| selection.exhibits.iter().all(|it| it.record != **id)) {
            violations.push(
                "with_sources",
                FieldProblem::NotFound
                    .explained(format!("{id} is not an exhibit of this dossier: name it with --add, too")),
            );
        }
        for id in self.add.iter().filter(|id| rows.iter().all(|row| row.id != **id)) {
            let problem = format!("{id} is not this member's evidence or incident");
            violations.push("add", FieldProblem::NotFound.explained(problem));
        }
        for id in self.leave_out.keys().filter(|id| rows.iter().all(|row| row.id != **id)) {
            violations
                .push("leave_out", FieldProblem::NotFound.explained(format!("{id} would not be in this dossier")));
        }
        violations.into_result()
    }
}

impl Dossiers {
    /// Selects the own evidence on an entry, with its incidents, and asks that they be given to an authority.
    ///
    /// # Errors
    /// The entry is unknown, annulled or merged, a text is invalid, or a named record does not belong to the dossier.
    #[boxed]
    pub async fn request_dossier(&self, author: &SpiffeId, new: NewDossier) -> Result<ApprovalRequest, AppError> {
        self.ensure_dossier_is_possible(&new.entry)?;
        let mut related = self.record_reader.related(author, &LinkTarget::Entry(new.entry.clone()), None).await?;
        let mut rows = self.candidates(author, &new, &related).await?;
        let mut clearance = Clearance { tier: self.policies.clearance(author).tier, compartments: BTreeSet::new() };
        let mut exhibits = Vec::new();
        let mut left_out = Vec::new();
        for row in &rows {
            if let Some(why) = new.omission(self, row).await? {
                left_out.push(Omitted { record: row.id, why });
            } else {
                clearance.compartments.extend(row.document.marking().compartments.iter().cloned());
                exhibits.push(Chosen {
                    record: row.id,
                    version: row.version,
                    with_sources: new.with_sources.contains(&row.id),
                });
            }
        }
        let selected = BTreeSet::from_iter(rows.iter().map(|row| row.id));
        let incidents = selected.iter().filter(|id| id.kind() == RecordKind::Incident);
        related.targets.extend(incidents.copied().map(LinkTarget::Record));
        for row in self.unlinked(author, &related).await?.into_iter().filter(|row| !selected.contains(&row.id)) {
            left_out.push(Omitted { record: row.id, why: Omission::Unlinked });
            rows.push(row);
        }
        self.ensure_no_damaged_evidence(author).await?;
        let NewDossier { entry, to, intended_use, with_sources, .. } = new.clone();
        let counts = format!(
            "{}, {} with sources; {} left out by the request, and other evidence may concern it",
            counted(exhibits.len(), "exhibit"),
            with_sources.len(),
            left_out.len()
        );
        let summary = format!("give a dossier on {entry} to {to}, {}: {counts}", intended_use.in_words());
        let selection = Selection { entry, to, intended_use, clearance, exhibits, left_out };
        new.check(&selection, &rows)?;
        self.exhibit_rows(author, &selection).await?;
        Ok(ApprovalRequest::new(author, RecordAction::Dossier(Box::new(selection)), summary, None))
    }

    /// The own evidence, the oldest first, then the own incidents that are named or linked from an exhibit. Any other incident would show
    /// that more exists.
    async fn candidates(
        &self,
        author: &SpiffeId,
        new: &NewDossier,
        related: &Related,
    ) -> Result<Vec<StoredRecord>, AppError> {
        let mut rows = Vec::new();
        let mut incidents: BTreeSet<RecordId> =
            new.add.iter().copied().filter(|id| id.kind() == RecordKind::Incident).collect();
        let belongs = |view: &RecordView| related.has(view) || new.add.contains(&view.id());
        for view in
            self.record_reader.all_of(author, RecordKind::Evidence, &belongs, Position::OWN).await?.into_iter().rev()
        {
            if let RecordView::Own(own) = &view {
                if new.omission(self, &own.row).await?.is_none() {
                    incidents.extend(view.incidents());
                }
                rows.push(own.row.clone());
            }
        }
        for id in incidents {
            match self.record_visibility.own_row(author, id).await {
                Err(AppError::NotFound(_)) => {}
                row => rows.push(row?),
            }
        }
        Ok(rows)
    }

    /// The own evidence that belonged only in an earlier version, which the author is cleared for, too.
    async fn unlinked(&self, author: &SpiffeId, related: &Related) -> Result<Vec<StoredRecord>, AppError> {
        let was_edited =
            |view: &RecordView| matches!(view, RecordView::Own(own) if own.row.ordinal > 1) && !related.has(view);
        let records = self.store.records();
        let mut rows = Vec::new();
        for view in self.record_reader.all_of(author, RecordKind::Evidence, &was_edited, Position::OWN).await? {
            let RecordView::Own(own) = view else { continue };
            for earlier in records.versions(own.row.id).await.map_err(InternalError::Store)? {
                if let Some(document) =
                    records.version(own.row.id, earlier.version).await.map_err(InternalError::Store)?
                    && related.has_by(own.row.id, document.links())
                    && self.policies.is_cleared(author, self.members.member(), document.marking(), earlier.at)
                {
                    rows.push(own.row);
                    break;
                }
            }
        }
        Ok(rows)
    }

    pub(crate) fn ensure_dossier_is_possible(&self, entry: &EntryId) -> Result<(), AppError> {
        let found = self.consensus.read(|list| Some((list.is_annulled(entry), list.entry(entry)?.status.clone())));
        let problem = match found.ok_or(AppError::NotFound("entry"))? {
            (true, _) => format!("{entry} was annulled, and its text is erased: there can be no dossier on it"),
            (_, EntryStatus::Merged { .. }) => {
                let survivor = self.consensus.read(|list| list.mergers().survivor(entry).clone());
                format!("{entry} was merged: ask for a dossier on {survivor}")
            }
            _ if self.consensus.read(|list| list.is_without_text(entry)) => {
                format!("the members have erased the text of {entry}: there can be no dossier on it")
            }
            (_, EntryStatus::Listed | EntryStatus::Delisted { .. }) => return Ok(()),
        };
        Err(AppError::Precondition { reason: Reason::EntryOffTheList, problem })
    }

    /// INVARIANT: only the versions that two people saw leave, and none that was corrected or taken back since.
    pub(crate) async fn exhibit_rows(&self, person: &SpiffeId, selection: &Selection) -> PlanResult<Vec<StoredRecord>> {
        let entry = &selection.entry;
        self.ensure_dossier_is_possible(entry).map_err(|error| ActionObstacle::of_changed(entry, error))?;
        let chosen: Vec<_> = selection.exhibits.iter().map(|it| (it.record, it.version)).collect();
        let rows = self.record_sharing.rows_that_may_leave(&chosen).await?;
        for row in &rows {
            if !self.record_visibility.may_see_own(person, row) {
                return Err(AppError::NotFound(row.id.kind().as_str()).into());
            }
            self.ensure_may_be_exhibit(row)?;
        }
        Ok(rows)
    }

    /// Lists leave out what is damaged, and a dossier must not do that unseen.
    pub(super) async fn ensure_no_damaged_evidence(&self, author: &SpiffeId) -> Result<(), AppError> {
        let damaged: Vec<RecordId> = self.store.watch_damaged().borrow().iter().flat_map(|id| id.parse()).collect();
        for id in damaged {
            let is_own_evidence = id.kind() == RecordKind::Evidence && id.originator() == self.members.member();
            if is_own_evidence && self.record_visibility.may_know(author, id).await? {
                let problem = format!("{id} is damaged, and may belong in it: your administrator must restore it");
                return Err(AppError::Precondition { reason: Reason::RecordState, problem });
            }
        }
        Ok(())
    }

    /// INVARIANT: a restore brings nothing back into a dossier.
    pub(super) fn ensure_may_be_exhibit(&self, row: &StoredRecord) -> Result<(), AppError> {
        self.record_cautions.ensure_may_leave(row)?;
        // Earlier programs let two people share such a record again.
        if !self.store.records().was_withdrawn(row.id) {
            return Ok(());
        }
        let problem = format!("{} was withdrawn or recalled after the restored backup was made", row.id);
        Err(AppError::Precondition { reason: Reason::RecordState, problem })
    }
}
