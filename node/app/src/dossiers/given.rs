//! The approved dossiers, and what has changed since each was written.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::action::{Action, RecordAction};
use comity_core::approval::ApprovalKind;
use comity_core::canonical::{self, Hex32};
use comity_core::dossier::{Addressee, DossierChange, Selection, WhyOmitted};
use comity_core::list::{Delisting, EntryId, ListState, Publication};
use comity_core::network::Tie;
use comity_core::task::Tick;
use comity_core::{Marking, RecordId, SpiffeId, Timestamp, sha256};
use comity_dossier::named_entries;
use comity_store::approvals::Approval;
use comity_store::ticks::Ticked;
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::dossiers::omissions::{OmittedRecord, with_successors};
use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::notes::Note;

/// That a dossier was written. Its key is the id of the approval.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Written {
    /// The first time.
    pub(super) at: Timestamp,
    /// How many publications its proof had then.
    pub(super) list_size: u64,
    /// The entries that any copy of it names.
    pub(super) network: BTreeSet<EntryId>,
}

impl Note for Written {
    const KIND: &'static str = "dossier_written";
}

#[derive(Debug, Clone)]
pub struct DossierView {
    pub approval: String,
    pub selection: Selection,
    /// It covers the records of the approval.
    pub marking: Option<Marking>,
    pub requested: Timestamp,
    pub approved: Timestamp,
    pub written: Option<Timestamp>,
    /// Whether it was written, or may have been without a trace in the store.
    pub is_given: bool,
    pub changes: Vec<ChangeView>,
}

/// A change of which the authority must be told.
#[derive(Debug, Clone)]
pub struct ChangeView {
    /// The id of its task. Each change has its own, so a tick never covers a later one.
    pub task: String,
    pub change: DossierChange,
    /// The record, if it is new evidence.
    pub evidence: Option<OmittedRecord>,
    pub told: Option<Ticked>,
}

impl Dossiers {
    /// The approved dossiers that a person may see, oldest first. `is_wanted` gets the approval's id and the entry.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn dossiers(
        &self,
        person: &SpiffeId,
        is_wanted: &(dyn Fn(&str, &EntryId) -> bool + Sync),
    ) -> Result<Vec<DossierView>, AppError> {
        let mut all = self.approved_dossiers().await?;
        all.retain(|(approval, selection)| is_wanted(&approval.id, &selection.entry));
        if all.is_empty() {
            return Ok(Vec::new());
        }
        let mut ticks = self.store.ticks().of(Tick::AuthorityTold, person).await.map_err(InternalError::Store)?;
        let (links, mut views) = (self.other_links(person).await?, Vec::<DossierView>::new());
        for (approval, selection) in all {
            let action = Action::Record(RecordAction::Dossier(Box::new(selection.clone())));
            let Some(basis) = self.records.visible_basis(person, &approval, &action).await? else { continue };
            let (requested, approved) = (approval.created, approval.decided.unwrap_or(approval.created));
            let written = self.records.notes::<Written>(&approval.id, 1).await?.pop();
            let is_given = written.is_some() || self.may_lack_note(approved).await?;
            let mut found = Vec::new();
            if is_given {
                let changes = self.changes_of_list(&selection.entry, written.as_ref(), approved).await?.into_iter();
                let changes = changes.chain(self.changes_of_exhibits(&selection).await?);
                found.extend(changes.map(|(key, change)| (key, change, None)));
                let newer = views.iter().filter(|it| it.is_given && it.selection.to == selection.to);
                let sent = BTreeSet::from_iter(newer.flat_map(|it| &it.selection.exhibits).map(|it| it.version));
                let omitted = self.omissions(person, &selection, requested, &links).await?.into_iter();
                found.extend(omitted.filter(|it| it.is_later && !sent.contains(&it.version)).map(|it| {
                    let key = format!("{}/{}/{}", it.id, it.version, it.why == WhyOmitted::TakenBack);
                    (key, DossierChange::NewEvidence { record: it.id }, Some(it))
                }));
            }
            let changes = found.into_iter().map(|(key, change, evidence)| {
                let task = format!("{}/{:.10}", approval.id, Hex32(sha256(key.as_bytes())).to_string().to_uppercase());
                ChangeView { told: ticks.remove(&task), task, change, evidence }
            });
            let (changes, marking, written) = (changes.collect(), basis.marking(), written.map(|it| it.at));
            let approval = approval.id;
            views.push(DossierView { approval, selection, marking, requested, approved, written, is_given, changes });
        }
        views.reverse();
        Ok(views)
    }

    /// Each with a text that no other change has. Without a note, what came after the approval counts.
    async fn changes_of_list(
        &self,
        entry: &EntryId,
        written: Option<&Written>,
        approved: Timestamp,
    ) -> Result<Vec<(String, DossierChange)>, AppError> {
        let network = match written {
            Some(written) => written.network.clone(),
            None => {
                let ties = self.agreed_list.network().await?.ties_also_if_delisted(entry);
                ties.into_iter().filter_map(|tie| tie.end.entry).collect()
            }
        };
        let read = |list: &ListState| {
            let entries = with_successors(list, entry);
            let leaves = entries.iter().filter_map(|id| list.entry(id)).flat_map(|it| it.history.iter().copied());
            let published = BTreeSet::from_iter(leaves).into_iter().filter_map(|leaf| {
                let Publication { event, list_time, .. } = Publication::from_bytes(list.publication(leaf)?).ok()?;
                let is_later = written.map_or(list_time >= approved, |it| leaf >= it.list_size);
                Some((leaf.to_string(), DossierChange::of_event(&event).filter(|it| is_later && it.is_task())?))
            });
            let is_annulled = |entry: &EntryId| {
                Delisting::of(list, entry)
                    .is_some_and(|it| it.ground.annuls() && (written.is_some() || it.at >= approved))
            };
            let annulled = network.into_iter().filter(is_annulled);
            published
                .chain(annulled.map(|entry| (entry.to_string(), DossierChange::NetworkAnnulled { entry })))
                .collect()
        };
        Ok(self.consensus.read(read))
    }

    async fn changes_of_exhibits(&self, selection: &Selection) -> Result<Vec<(String, DossierChange)>, AppError> {
        let mut changes = Vec::new();
        for step in Vec::from_iter(selection.numbered()).chunks(ROWS_PER_PAGE) {
            let ids = Vec::from_iter(step.iter().map(|(_, chosen)| chosen.record));
            let rows = self.store.records().get_many(&ids).await.map_err(InternalError::Store)?;
            for &(exhibit, chosen) in step {
                let record = chosen.record;
                let row = rows.iter().find(|row| row.id == record);
                let is_withdrawn = match row {
                    Some(row) => self.ensure_may_be_exhibit(row).is_err(),
                    None => self.store.eraser().is_erased(record).await.map_err(InternalError::Store)?,
                };
                match row {
                    _ if is_withdrawn => {
                        changes.push((record.to_string(), DossierChange::ExhibitWithdrawn { exhibit, record }));
                    }
                    Some(row) if row.version != chosen.version => {
                        changes.push((row.version.to_string(), DossierChange::ExhibitChanged { exhibit, record }));
                    }
                    _ => {}
                }
            }
        }
        Ok(changes)
    }

    /// INVARIANT: this is stored before a file leaves the node.
    pub(super) async fn note_written(
        &self,
        approval: &Approval,
        (at, list_size): (Timestamp, u64),
        ties: &[Tie],
    ) -> Result<(), AppError> {
        let first = self.records.notes::<Written>(&approval.id, 1).await?.pop();
        if first.is_none() && self.may_lack_note(approval.decided.unwrap_or(at)).await? {
            return Ok(());
        }
        let mut written = first.unwrap_or(Written { at, list_size, network: BTreeSet::new() });
        written.network.extend(named_entries(ties));
        self.records.add_notes(&approval.author, vec![(&approval.id, written)]).await
    }

    /// Whether a dossier of this time may have been written without a note: by a version before 0.5.0, or before a
    /// restore.
    async fn may_lack_note(&self, approved: Timestamp) -> Result<bool, AppError> {
        let upgraded = self.store.ticks().since().await.map_err(InternalError::Store)?;
        Ok(approved < upgraded || self.has_loss_since(approved).await?)
    }

    /// Whether a loss was declared after this time.
    pub(super) async fn has_loss_since(&self, time: Timestamp) -> Result<bool, AppError> {
        let loss = self.store.access_log().opening().await.map_err(InternalError::AccessLog)?;
        Ok(loss.is_some_and(|leaf| !leaf.record().is_ok_and(|loss| loss.at < time)))
    }

    /// Newest first.
    pub(crate) async fn approved_dossiers(&self) -> Result<Vec<(Approval, Selection)>, AppError> {
        let (mut found, mut below) = (Vec::new(), None);
        loop {
            let page = self.store.approvals().done(ApprovalKind::Dossier, below, ROWS_PER_PAGE).await;
            let page = page.map_err(InternalError::Store)?;
            below = page.get(ROWS_PER_PAGE - 1).map(|last| last.position);
            for approval in page {
                let Ok(Action::Record(RecordAction::Dossier(selection))) = canonical::from_slice(&approval.payload)
                else {
                    return Err(InternalError::Corrupt { what: "approval", problem: approval.id }.into());
                };
                found.push((approval, *selection));
            }
            if below.is_none() {
                return Ok(found);
            }
        }
    }

    /// For each of these records, those for whom it was approved in a dossier.
    pub(crate) async fn addressees(
        &self,
        records: &[RecordId],
    ) -> Result<BTreeMap<RecordId, BTreeSet<Addressee>>, AppError> {
        let mut found = BTreeMap::<_, BTreeSet<_>>::new();
        for (_, selection) in self.approved_dossiers().await? {
            for chosen in selection.exhibits.iter().filter(|it| records.contains(&it.record)) {
                found.entry(chosen.record).or_default().insert(selection.to.clone());
            }
        }
        Ok(found)
    }

    pub(crate) async fn addressees_of(&self, record: RecordId) -> Result<Vec<Addressee>, AppError> {
        Ok(self.addressees(&[record]).await?.into_values().flatten().collect())
    }
}
