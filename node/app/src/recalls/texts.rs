//! The texts of records, with those that recalls keep about them.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::personal_data::holdings::{Place, Searched};
use comity_core::records::document::LinkTarget;
use comity_core::{RecordKind, SpiffeId};

use crate::error::AppError;
use crate::personal_data::reading::{AT_ONCE, Candidate, Candidates, PersonalDataHit};
use crate::recalls::Recalls;
use crate::records::Position;

impl Recalls {
    /// `petitioners` are by the ids of their requests for delisting.
    pub(crate) async fn send_own_records(
        &self,
        person: &SpiffeId,
        petitioners: BTreeMap<String, String>,
        to: &Candidates,
    ) -> Result<Searched, AppError> {
        let mut notes = BTreeMap::new();
        let mut add = |id: String, field, text| {
            let empty = Candidate::new(PersonalDataHit::new(Place::OwnRecord, id.clone(), ""));
            notes.entry(id).or_insert(empty).add(field, text, None);
        };
        for (request, petitioner) in petitioners {
            add(request, "petitioner", petitioner);
        }
        let mut after = None;
        loop {
            let recalls = self.recalls_made(person, after, AT_ONCE).await?;
            let Some(last) = recalls.last() else { break };
            after = Some(last.recall.recall);
            for view in recalls {
                for because in view.answers.into_iter().filter_map(|answer| answer?.because) {
                    add(view.recall.recall.to_string(), "answers", because);
                }
            }
        }
        let count = self.record_reader.send_texts(person, Position::OWN, &mut notes, to).await?;
        Ok(Searched::OwnRecords { count })
    }

    pub(crate) async fn send_copies(&self, person: &SpiffeId, to: &Candidates) -> Result<Searched, AppError> {
        let mut closed = self.texts_of_closed_copies(person).await?;
        let open = self.record_reader.send_texts(person, Position::RECEIVED, &mut closed, to).await?;
        let count = open + closed.len() as u64;
        for candidate in closed.into_values() {
            to.send(candidate).await?;
        }
        Ok(Searched::PartnerCopies { count })
    }

    /// The own records and copies that a person may see, and that mention one of these ids. It may leave out recalls.
    pub(super) async fn records_that_mention(
        &self,
        person: &SpiffeId,
        ids: &BTreeSet<String>,
    ) -> Result<Vec<PersonalDataHit>, AppError> {
        let candidates = Candidates::new(None);
        let mut closed = self.texts_of_closed_copies(person).await?;
        self.record_reader.send_texts_that_mention(person, ids, &mut closed, &candidates).await?;
        for candidate in closed.into_values() {
            candidates.send(candidate).await?;
        }
        Ok(candidates.mentioning(ids).await?)
    }

    /// A closed copy is named by its id alone, as in the list of retained copies.
    async fn texts_of_closed_copies(&self, person: &SpiffeId) -> Result<BTreeMap<String, Candidate>, AppError> {
        let mut closed = BTreeMap::new();
        for retained in self.retained_copies(person).await? {
            let documents = self.searchable_closed_documents(retained.record).await?;
            if documents.is_empty() {
                continue;
            }
            let id = retained.record.to_string();
            let marking = retained.closed.into_iter().map(|it| it.marking).reduce(|all, next| all.combine(&next));
            let holding = PersonalDataHit {
                marking: marking.clone(),
                ..PersonalDataHit::new(Place::PartnerCopy, id.clone(), "")
            };
            let mut candidate = Candidate::new(holding);
            candidate.target =
                (retained.record.kind() == RecordKind::Proposal).then_some(LinkTarget::Record(retained.record));
            for document in documents {
                candidate.add_json(document.text.as_bytes(), Some("retained_copy"), marking.as_ref());
            }
            closed.insert(id, candidate);
        }
        Ok(closed)
    }
}
