//! The approved dossiers, and what has changed since each was written.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::Tie;
use comity_core::messages::reason::Reason;
use comity_core::messages::task::Tick;
use comity_core::sharing::dossier::{Addressee, DossierChange, Selection, WhyOmitted};
use comity_core::values::canonical::{self, Hex32};
use comity_core::{Marking, RecordId, SpiffeId, Timestamp, VersionId, sha256};
use comity_dossier::{Change, IssuedDossier, named_entries};
use comity_store::approvals::Approval;
use comity_store::approvals::ticks::StoredTick;
use comity_store::notes::NoteKind;
use comity_store::records::markings::MarkedVersion;
use comity_store::restore::restriction_lines::{GivenDossier, Restriction};
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::dossiers::evidence_changes::{FormerCopy, changes_of_evidence};
use crate::dossiers::omissions::OmittedRecord;
use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::notes::stored::Note;

/// A note that a dossier was written. Its key is the id of the approval.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DossierWrittenNote {
    /// The first time.
    pub(crate) at: Timestamp,
    /// How many publications its proof had then.
    pub(crate) list_size: u64,
    /// The entries that any copy of it names.
    pub(crate) network: BTreeSet<EntryId>,
}

impl Note for DossierWrittenNote {
    const KIND: NoteKind = NoteKind::DossierWritten;
}

#[derive(Debug, Clone)]
pub struct DossierView {
    pub approval: String,
    pub selection: Selection,
    /// A marking that covers all records of the approval.
    pub marking: Option<Marking>,
    pub requested: Timestamp,
    pub approved: Timestamp,
    pub written: Option<Timestamp>,
    /// Whether it was written, or may have been without a trace in the store.
    pub is_given: bool,
    pub changes: Vec<ChangeView>,
}

/// The authorities and cases that got a record, as one reader may know them.
#[derive(Debug, Default)]
pub(crate) struct Addressees {
    /// The addressees of the dossiers that the reader may see.
    pub(crate) named: BTreeSet<Addressee>,
    /// The markings of the dossiers that the reader may see.
    pub(crate) markings: Vec<Marking>,
    hidden: Vec<Addressee>,
}

impl Addressees {
    pub(crate) fn into_named(self) -> Vec<Addressee> {
        self.named.into_iter().collect()
    }

    /// Whether there is a dossier that the reader may not see.
    pub(crate) fn has_hidden(&self) -> bool {
        !self.hidden.is_empty()
    }

    /// The addressees that must be removed from a stored text before the reader gets it.
    pub(crate) fn to_remove(&self) -> impl Iterator<Item = &Addressee> {
        self.hidden.iter().filter(|to| !self.named.contains(to))
    }
}

/// A change of which the authority must be told.
#[derive(Debug, Clone)]
pub struct ChangeView {
    /// The id of its task. Each change has its own, so a tick never covers a later one.
    pub task: String,
    pub change: DossierChange,
    /// The record, if it is new evidence.
    pub evidence: Option<OmittedRecord>,
    pub told: Option<StoredTick>,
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
        let links = self.other_links(person).await?;
        let former = self.former_copies(person).await?;
        let mut views = Vec::new();
        for (approval, selection) in all {
            let action = Action::Record(RecordAction::Dossier(Box::new(selection.clone())));
            let Some(basis) = self.record_visibility.visible_basis(person, &approval, &action).await? else { continue };
            let approved = approval.decided.unwrap_or(approval.created);
            let written = self.record_notes.notes::<DossierWrittenNote>(&approval.id, 1).await?.pop();
            let is_given = written.is_some() || self.may_lack_note(approved).await?;
            let mut changes = Vec::new();
            if is_given {
                let was_told = |key: &str| ticks.contains_key(&task_id(&approval, key));
                let of_list = self.changes_of_list(&selection.entry, written.as_ref(), approved, &was_told).await?;
                let omitted = self.omissions(person, &selection, approval.created, &links).await?;
                // The newest dossier comes first, so `views` has those that followed this one.
                let sent_since = versions_given(&views, &selection.to);
                let of_evidence = changes_of_evidence(omitted, &former, &sent_since, &was_told);
                let mut add = |key: &str, change, evidence| {
                    let task = task_id(&approval, key);
                    changes.push(ChangeView { told: ticks.remove(&task), task, change, evidence });
                };
                for Change { key, what, .. } in of_list {
                    add(&key, what, None);
                }
                for (key, change) in self.changes_of_exhibits(&selection).await? {
                    add(&key, change, None);
                }
                for (key, change, record) in of_evidence {
                    add(&key, change, Some(record));
                }
                for (record, change, evidence) in self.later_recalls(&changes).await? {
                    let task = task_id(&approval, &format!("{record}/recalled"));
                    changes.push(ChangeView { told: ticks.remove(&task), task, change, evidence });
                }
            }
            views.push(DossierView {
                requested: approval.created,
                approval: approval.id,
                selection,
                marking: basis.marking(),
                approved,
                written: written.map(|written| written.at),
                is_given,
                changes,
            });
        }
        views.reverse();
        Ok(views)
    }

    /// The versions of partners' evidence that this node no longer has, and for which the person is cleared.
    async fn former_copies(&self, person: &SpiffeId) -> Result<Vec<FormerCopy>, AppError> {
        let mut copies = Vec::new();
        for (id, marked) in self.store.markings().former_evidence().await.map_err(InternalError::Store)? {
            let MarkedVersion { version, marking, since } = marked;
            let origin = id.originator();
            if origin != self.members.member() && self.policies.is_cleared(person, origin, &marking, since) {
                let why = WhyOmitted::OfPartner;
                let record = OmittedRecord { id, version, title: String::new(), marking, why, is_later: true };
                copies.push(FormerCopy { record, arrived: since });
            }
        }
        Ok(copies)
    }

    /// The changes of the list since a dossier was written, or since its approval if `written` is `None`. `was_told` is
    /// called with the key of each change.
    async fn changes_of_list(
        &self,
        entry: &EntryId,
        written: Option<&DossierWrittenNote>,
        approved: Timestamp,
        was_told: &(dyn Fn(&str) -> bool + Sync),
    ) -> Result<Vec<Change>, AppError> {
        let mut list = self.list_changes.lock().await;
        list.catch_up(&self.consensus, self.members.genesis()).await?;
        let list_size = written.map_or_else(|| list.history.first_leaf_since(approved), |written| written.list_size);
        let mut named = written.map(|written| written.network.clone()).unwrap_or_default();
        // Once a text is erased, only the tick shows that the authority has heard of its entry.
        let told = list.history.without_text().filter(|(leaf, _)| *leaf >= list_size && was_told(&leaf.to_string()));
        named.extend(told.map(|(_, entry)| entry.clone()));
        let told =
            list.history.listings_since(list_size).filter(|(leaf, _)| was_told(&Change::key_of_relisting(*leaf)));
        let mut relisted = BTreeSet::from_iter(told.map(|(_, entry)| entry.clone()));
        if let Some(last) = self.consensus.read(|list| Some(list.after_mergers(entry)?.id.clone()))
            && let Some(delisted) = list.history.delisting_of(&last)
        {
            let noted = self.agreed_list.noted_entries_of(&last).await?;
            let later = list.history.listings_since(list_size.max(delisted));
            relisted.extend(later.filter_map(|(_, entry)| noted.get(entry)).cloned());
        }
        Ok(list.of(IssuedDossier { entry: entry.clone(), sender: self.members.member(), list_size, named, relisted }))
    }

    async fn changes_of_exhibits(&self, selection: &Selection) -> Result<Vec<(String, DossierChange)>, AppError> {
        let mut changes = Vec::new();
        for step in Vec::from_iter(selection.numbered()).chunks(ROWS_PER_PAGE) {
            let ids = Vec::from_iter(step.iter().map(|(_, chosen)| chosen.record));
            let rows = self.store.records().get_many(&ids).await.map_err(InternalError::Store)?;
            for &(exhibit, chosen) in step {
                let record = chosen.record;
                let row = rows.iter().find(|row| row.id == record);
                // After a restore, the store can have the exhibit's version and know that a later one has replaced it.
                let refusal = row.and_then(|row| self.ensure_may_be_exhibit(row).err());
                let is_replaced = refusal.as_ref().is_some_and(|refusal| refusal.reason() == Reason::VersionLost)
                    && !self.store.records().was_withdrawn(record);
                let is_withdrawn = match row {
                    Some(_) => refusal.is_some() && !is_replaced,
                    None => self.store.eraser().is_erased(record).await.map_err(InternalError::Store)?,
                };
                if is_withdrawn {
                    changes.push((record.to_string(), DossierChange::ExhibitWithdrawn { exhibit, record }));
                } else if let Some(row) = row.filter(|row| is_replaced || row.version != chosen.version) {
                    changes.push((row.version.to_string(), DossierChange::ExhibitChanged { exhibit, record }));
                }
            }
        }
        Ok(changes)
    }

    /// The records that were recalled after the authority had heard that they are gone. Whoever told it did not know
    /// then that a record may be false.
    async fn later_recalls(
        &self,
        changes: &[ChangeView],
    ) -> Result<Vec<(RecordId, DossierChange, Option<OmittedRecord>)>, AppError> {
        let mut recalls = Vec::new();
        for view in changes {
            let Some(told) = &view.told else { continue };
            let (record, recall) = match view.change {
                DossierChange::ExhibitWithdrawn { exhibit, record } => {
                    (record, DossierChange::ExhibitRecalled { exhibit, record })
                }
                DossierChange::NewEvidence { record } | DossierChange::EvidenceGone { record } => {
                    (record, DossierChange::EvidenceRecalled { record })
                }
                _ => continue,
            };
            if self.recalled_at(record).await?.is_some_and(|recalled| told.at < recalled) {
                recalls.push((record, recall, view.evidence.clone()));
            }
        }
        Ok(recalls)
    }

    /// When this member recalled its record, or received the recall of a partner's.
    async fn recalled_at(&self, record: RecordId) -> Result<Option<Timestamp>, AppError> {
        if record.originator() == self.members.member() {
            let row = self.store.records().get(record).await.map_err(InternalError::Store)?;
            return Ok(row.and_then(|row| row.recalled));
        }
        let recalls = self.store.received_recalls().list(Some(record), 1).await.map_err(InternalError::Store)?;
        Ok(recalls.first().map(|recall| recall.received))
    }

    /// INVARIANT: this is stored before a file leaves the node.
    pub(super) async fn note_written(
        &self,
        approval: &Approval,
        selection: &Selection,
        at: Timestamp,
        list_size: u64,
        ties: &[Tie],
    ) -> Result<(), AppError> {
        let first = self.record_notes.notes::<DossierWrittenNote>(&approval.id, 1).await?.pop();
        if first.is_none() && self.may_lack_note(approval.decided.unwrap_or(at)).await? {
            return Ok(());
        }
        let mut written = first.unwrap_or(DossierWrittenNote { at, list_size, network: BTreeSet::new() });
        written.network.extend(named_entries(ties));
        let given = GivenDossier {
            approval: approval.id.clone(),
            requested: approval.created,
            entry: selection.entry.clone(),
            intended_use: selection.intended_use,
            list_size: written.list_size,
            network: written.network.clone(),
            exhibits: selection.exhibits.clone(),
        };
        let note = written.to_stored(approval.id.clone(), &approval.author);
        Ok(self.store.restrictions().add(vec![note], None, vec![Restriction::Dossier(given)]).await?)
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

    /// The approved dossiers with their selections, the newest first.
    pub(crate) async fn approved_dossiers(&self) -> Result<Vec<(Approval, Selection)>, AppError> {
        let mut found = Vec::new();
        let mut below = None;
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

    /// For each of these records, those for whom it was approved in a dossier. Without a reader, none is hidden.
    pub(crate) async fn addressees(
        &self,
        reader: Option<&SpiffeId>,
        records: &[RecordId],
    ) -> Result<BTreeMap<RecordId, Addressees>, AppError> {
        let mut found = BTreeMap::<_, Addressees>::new();
        for (approval, selection) in self.approved_dossiers().await? {
            let exhibits =
                Vec::from_iter(selection.exhibits.iter().map(|it| it.record).filter(|it| records.contains(it)));
            if exhibits.is_empty() {
                continue;
            }
            let to = selection.to.clone();
            let action = RecordAction::Dossier(Box::new(selection)).into();
            let seen = match reader {
                Some(reader) => {
                    self.record_visibility.visible_basis(reader, &approval, &action).await?.map(|it| it.marking())
                }
                None => Some(None),
            };
            for record in exhibits {
                let addressees = found.entry(record).or_default();
                match &seen {
                    Some(marking) => {
                        addressees.named.insert(to.clone());
                        addressees.markings.extend(marking.clone());
                    }
                    None => addressees.hidden.push(to.clone()),
                }
            }
        }
        Ok(found)
    }

    pub(crate) async fn addressees_of(
        &self,
        reader: Option<&SpiffeId>,
        record: RecordId,
    ) -> Result<Addressees, AppError> {
        Ok(self.addressees(reader, &[record]).await?.remove(&record).unwrap_or_default())
    }
}

/// Ticks are stored under this id, so it must be the same in every version.
fn task_id(approval: &Approval, key_of_change: &str) -> String {
    let digest = Hex32(sha256(key_of_change.as_bytes())).to_string().to_uppercase();
    format!("{}/{digest:.10}", approval.id)
}

/// The versions of the exhibits that an authority got with these dossiers.
fn versions_given(dossiers: &[DossierView], to: &Addressee) -> BTreeSet<VersionId> {
    let given = dossiers.iter().filter(|dossier| dossier.is_given && dossier.selection.to == *to);
    given.flat_map(|dossier| &dossier.selection.exhibits).map(|exhibit| exhibit.version).collect()
}
