//! Remembers which entry a draft is meant to amend, and from which of its texts it began.

use std::collections::BTreeSet;

use comity_core::approvals::approval::CautionCode;
use comity_core::list::EntryId;
use comity_core::records::proposal::PublicPart;
use comity_core::records::proposal::lost::Parts;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::annulled::Amends;
use crate::records::drafting::RecordEditor;
use crate::records::notes::stored::Base;
use crate::records::reading::shown::ShownRecord;

impl RecordEditor {
    /// Like [`RecordEditor::create_record`], for a draft that amends an entry.
    ///
    /// # Errors
    /// There is no such entry, or the draft cannot be stored.
    #[boxed]
    pub async fn create_amendment(
        &self,
        author: &SpiffeId,
        document: &[u8],
        request_id: Option<String>,
        entry: &EntryId,
    ) -> Result<ShownRecord, AppError> {
        if self.consensus.read(|list| list.entry(entry).is_none()) {
            return Err(Violations::one("amends", FieldProblem::NotListed { entry: entry.to_string() }).into());
        }
        let created = self.create_record(author, RecordKind::Proposal, document, request_id).await?;
        self.note_amended(author, created.id, entry).await?;
        Ok(created)
    }

    /// Stores which entry a proposal amends.
    pub(crate) async fn note_amended(
        &self,
        author: &SpiffeId,
        proposal: RecordId,
        entry: &EntryId,
    ) -> Result<(), AppError> {
        // A repeated request changes nothing.
        if self.amended(proposal).await?.as_ref() == Some(entry) {
            return Ok(());
        }
        self.note_base(author, proposal, entry).await?;
        self.notes.add_notes(author, vec![(proposal, Amends { entry: entry.clone() })]).await
    }

    /// Gives a copy the base of its original, if the author may know of that.
    ///
    /// # Errors
    /// The store cannot be used.
    #[boxed]
    pub async fn inherit_base(&self, author: &SpiffeId, copy: RecordId, original: RecordId) -> Result<(), AppError> {
        let base = if self.visibility.may_know(author, original).await? {
            self.notes.note::<Base>(original).await?
        } else {
            None
        };
        self.notes.add_notes(author, Vec::from_iter(base.map(|base| (copy, base)))).await
    }

    /// Makes an entry's present text the base of a proposal.
    pub(crate) async fn note_base(&self, author: &SpiffeId, id: RecordId, entry: &EntryId) -> Result<(), AppError> {
        let text = self.consensus.read(|list| Some(list.entry(entry)?.public_part));
        self.notes.add_notes(author, Vec::from_iter(text.map(|text| (id, Base { entry: entry.clone(), text })))).await
    }

    /// How a listed entry has changed since the base of a proposal that has no ballot. `None` if it has not, or if the
    /// base is not known. The caller must check first that the person may know of the proposal.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn amended_since(&self, proposal: RecordId) -> Result<Option<CautionCode>, AppError> {
        let Some(Base { entry, text }) = self.notes.note(proposal).await? else { return Ok(None) };
        let present = self.consensus.read(|list| {
            Some(list.entry(&entry).filter(|it| it.is_listed() && list.ballot_of(proposal).is_none())?.public_part)
        });
        let Some(present) = present.filter(|present| *present != text) else { return Ok(None) };
        let texts = self.consensus.public_texts(&[text, present]).await.map_err(InternalError::List)?;
        let network = self.agreed_list.network().await?;
        let (added, removed) = match [text, present].map(|it| PublicPart::from_json(&texts.get(&it)?.bytes).ok()) {
            [Some(base), Some(present)] if base == present => return Ok(None),
            [Some(base), Some(present)] => (present.lost_in(&base, &network), base.lost_in(&present, &network)),
            _ => (Parts::unknown(), Parts::unknown()),
        };
        Ok(Some(CautionCode::AmendedSince {
            entry,
            added: added.texts,
            removed: removed.texts,
            added_fields: added.fields,
            removed_fields: removed.fields,
        }))
    }

    /// The proposals that were drafted to amend an entry that has left the list. The caller must check that the person
    /// may know of them.
    pub(crate) async fn amendments_of_former_entries(&self) -> Result<BTreeSet<RecordId>, AppError> {
        let mut notes = self.notes.all_notes::<Amends>().await?;
        self.consensus.read(|list| notes.retain(|_, note| list.entry(&note.entry).is_some_and(|it| !it.is_listed())));
        Ok(notes.keys().filter_map(|draft| draft.parse().ok()).collect())
    }

    /// The entry that a proposal was drafted to amend. The caller must check first that the person may know of the
    /// proposal.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn amended(&self, proposal: RecordId) -> Result<Option<EntryId>, AppError> {
        Ok(self.notes.note::<Amends>(proposal).await?.map(|note| note.entry))
    }
}
