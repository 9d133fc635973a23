//! The titles of records, for lists that name a record without opening it.

use std::collections::BTreeSet;

use comity_core::records::document::Title;
use comity_core::{Marking, RecordId, Role, SpiffeId};
use comity_store::records::{RecordState, StoredRecord};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::view::ReceivedCopy;
use crate::records::visibility::RecordVisibility;

/// The title of a record, and the marking under which it is shown.
#[derive(Debug, Clone)]
pub struct RecordTitle {
    pub id: RecordId,
    /// As in a list of records.
    pub english: String,
    pub title: Title,
    pub marking: Marking,
}

impl RecordVisibility {
    /// The titles of those of these records that this node holds and that the person may read. An auditor with the right to titles
    /// gets those that they could read as an operator. They are in the order of their ids.
    ///
    /// INVARIANT: a withdrawn or recalled record has no title, like one that is hidden or does not exist. Only an auditor
    /// gets that of an own one, because those are the records whose readers matter most.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn titles(&self, person: &SpiffeId, ids: &[RecordId]) -> Result<Vec<RecordTitle>, AppError> {
        let as_operator = SpiffeId::new(person.trust_domain().clone(), Role::Operator, person.name());
        let reader = as_operator.ok().filter(|_| self.policies.audits_titles(person)).unwrap_or_else(|| person.clone());
        let ids: BTreeSet<RecordId> = ids.iter().copied().collect();
        let (own, received): (Vec<_>, Vec<_>) =
            ids.into_iter().partition(|id| id.originator() == self.members.member());
        let rows = self.visible_rows(&reader, &own).await?.into_values();
        let is_held = |row: &StoredRecord| {
            person.role() == Role::Auditor || (row.recalled.is_none() && row.state != RecordState::Withdrawn)
        };
        let of_row = |row: StoredRecord| RecordTitle {
            id: row.id,
            english: row.document.title(),
            title: row.document.title_code(),
            marking: row.document.marking().clone(),
        };
        let mut titles: Vec<RecordTitle> = rows.filter(is_held).map(of_row).collect();
        for copy in self.store.copies().get_many(&received).await.map_err(InternalError::Store)? {
            let copy = ReceivedCopy::read(copy)?;
            if self.may_see_copy(&reader, &copy)
                && let Some(body) = &copy.body
            {
                let (english, title) = (body.title(), body.title_code());
                titles.push(RecordTitle { id: copy.record, english, title, marking: copy.discover.marking });
            }
        }
        titles.sort_unstable_by_key(|title| title.id);
        Ok(titles)
    }
}
