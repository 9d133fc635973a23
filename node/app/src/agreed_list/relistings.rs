//! The other entries of a delisted subject. Only its text shows them, so they are noted before that is deleted.

use std::collections::{BTreeSet, HashMap};

use comity_core::list::{EntryId, PublicText};
use comity_core::official::same_subject::Profile;
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::Subject;
use comity_core::values::canonical::{self, Hex32};
use comity_store::notes::{NoteKind, StoredNote};

use crate::agreed_list::AgreedList;
use crate::agreed_list::names::NamedEntry;
use crate::error::{AppError, InternalError};

/// The kind of the stored note. Its key is the number of the delisted entry.
const KIND: NoteKind = NoteKind::SameSubjectEntries;

impl AgreedList {
    /// The entries that seemed to be about the subject of a delisted one when its last text was erased.
    pub(crate) async fn noted_entries_of(&self, former: &EntryId) -> Result<BTreeSet<EntryId>, AppError> {
        let notes = self.store.notes().history(KIND, &former.to_string(), None, 1).await;
        let note = notes.map_err(InternalError::Store)?.pop();
        Ok(note.and_then(|note| canonical::from_slice(&note.document).ok()).unwrap_or_default())
    }

    /// To be called before a text that a motion has erased is deleted.
    pub(super) async fn note_relistings_of_erased(&self, text: Hex32) -> Result<(), AppError> {
        let named = self.consensus.read(|list| {
            let entry = list.entries_after(None).find(|entry| entry.public_part == text)?;
            Some(NamedEntry::of(list, &list.mergers(), entry))
        });
        let Some(named) = named else { return Ok(()) };
        let Some(subject) = named.subject(&self.consensus).await? else { return Ok(()) };
        self.note_entries_like(&named.id, &subject).await
    }

    /// `texts` are those that the annulment has just erased.
    pub(crate) async fn note_relistings_of_annulled(&self, id: &EntryId, texts: &[PublicText]) -> Result<(), AppError> {
        let parts = texts.iter().filter_map(|text| Some((text.digest(), PublicPart::from_json(&text.bytes).ok()?)));
        let parts = HashMap::from_iter(parts);
        let named = self.consensus.read(|list| Some(NamedEntry::of(list, &list.mergers(), list.entry(id)?)));
        let Some(subject) = named.and_then(|named| named.subject_in(&parts)) else { return Ok(()) };
        self.note_entries_like(id, &subject).await
    }

    async fn note_entries_like(&self, former: &EntryId, subject: &Subject) -> Result<(), AppError> {
        let names = self.names().await?;
        let own = Profile::of_subject(former, subject);
        let alike = names.profiles().chain(&names.delisted).filter(|other| other.seems_to_be(&own));
        let entries = BTreeSet::from_iter(alike.filter_map(|other| other.record().entry()));
        if entries.is_empty() {
            return Ok(());
        }
        let note = StoredNote {
            position: 0,
            kind: KIND,
            matter: former.to_string(),
            document: canonical::to_vec(&entries),
            author: self.members.node_id()?,
            at: comity_system::now(),
        };
        Ok(self.store.notes().add(vec![note], None).await?)
    }
}
