//! The texts of records and of the notes on them, for a search by name.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use comity_core::personal_data::holdings::{Ended, Place};
use comity_core::records::conditions::Conditions;
use comity_core::records::document::{LinkTarget, ReadBody};
use comity_core::records::mentioned_ids::mentioned_ids;
use comity_core::subjects::subject::Subject;
use comity_core::{RecordId, RecordKind, SpiffeId};

use crate::error::{AppError, InternalError};
use crate::personal_data::reading::{Candidate, Candidates, EARLIER_VERSION, PersonalDataHit};
use crate::records::reading::RecordReader;
use crate::records::reading::mentions::add_present_text;
use crate::records::view::{RecordFilter, RecordStanding, RecordView};
use crate::records::{Position, ROWS_PER_PAGE};

impl RecordReader {
    /// Sends each own or each received record that a person may see, and counts them. It takes their further texts out
    /// of `notes`, which are by the records' ids.
    pub(crate) async fn send_texts(
        &self,
        person: &SpiffeId,
        mut position: Position,
        notes: &mut BTreeMap<String, Candidate>,
        to: &Candidates,
    ) -> Result<u64, AppError> {
        let mut count = 0;
        loop {
            let rows = self.rows_without_parties(person, &RecordFilter::default(), position).await?;
            position.below = rows.get(ROWS_PER_PAGE - 1).map(|(last, _)| *last);
            count += self.send_texts_of(person, rows.into_iter().map(|(_, view)| view).collect(), notes, to).await?;
            if position.below.is_none() {
                return Ok(count);
            }
        }
    }

    /// Like [`Self::send_texts`] for own records and then copies, but only for those that may mention one of these ids.
    pub(crate) async fn send_texts_that_mention(
        &self,
        person: &SpiffeId,
        ids: &BTreeSet<String>,
        notes: &mut BTreeMap<String, Candidate>,
        to: &Candidates,
    ) -> Result<(), AppError> {
        let mut selected = self.records_that_mention(person, ids).await?;
        // The index knows only of documents.
        let mut conditions = self.notes.all_notes::<Conditions>().await?;
        conditions.retain(|_, all| all.texts().any(|(text, _)| !mentioned_ids(text).is_disjoint(ids)));
        selected.extend(
            ids.iter().chain(notes.keys()).chain(conditions.keys()).filter_map(|id| id.parse::<RecordId>().ok()),
        );
        let lost_shares = self.store.records().lost_shares().await.map_err(InternalError::Store)?;
        selected.extend(lost_shares.into_iter().map(|(record, _)| record));
        let selected: Vec<RecordId> = selected.into_iter().collect();
        let mut views = self.load_without_parties(person, &selected).await?;
        views.sort_by_key(|view| match view {
            RecordView::Own(own) => (false, Reverse(own.row.position)),
            RecordView::Received(copy) => (true, Reverse(copy.position)),
        });
        self.send_texts_of(person, views, notes, to).await.map(drop)
    }

    /// Sends those of the records that the person may see, and counts them.
    async fn send_texts_of(
        &self,
        person: &SpiffeId,
        mut views: Vec<RecordView>,
        notes: &mut BTreeMap<String, Candidate>,
        to: &Candidates,
    ) -> Result<u64, AppError> {
        views.retain(|view| self.visibility.may_see_view(person, view));
        let ids: Vec<RecordId> = views.iter().map(RecordView::id).collect();
        let keys: Vec<String> = ids.iter().map(RecordId::to_string).collect();
        let conditions = self.notes.note_of_each::<Conditions>(&keys).await?;
        let reported = self.store.records().with_reported_copies(&ids).await.map_err(InternalError::Store)?;
        let mut earlier = self.earlier_versions(&views).await?;
        for (view, key) in views.iter().zip(&keys) {
            let mut candidate = Candidate::new(holding(view));
            candidate.target = (view.kind() == RecordKind::Proposal).then(|| LinkTarget::Record(view.id()));
            add_present_text(view, &mut candidate);
            // INVARIANT: a condition or earlier version is searched only for those cleared for its own marking.
            for (text, marking) in conditions.get(key).into_iter().flat_map(Conditions::texts) {
                if self.notes.may_read_condition(person, &marking) {
                    candidate.add("conditions", text.clone(), Some(&marking));
                }
            }
            for (written, document) in earlier.remove(&view.id()).unwrap_or_default() {
                if self.policies.is_cleared(person, view.id().originator(), document.marking(), written) {
                    candidate.add_json(&document.to_json(), Some(EARLIER_VERSION), Some(document.marking()));
                }
            }
            if reported.contains(&view.id()) {
                self.add_reported_purposes(view.id(), &mut candidate).await?;
            }
            if let Some(note) = notes.remove(key) {
                candidate.absorb(note);
            }
            to.send(candidate).await?;
        }
        Ok(views.len() as u64)
    }

    /// Each own or each received record of one kind that a person may see, with its subject if that was released.
    pub(crate) async fn subjects(
        &self,
        person: &SpiffeId,
        kind: RecordKind,
        mut position: Position,
    ) -> Result<Vec<(PersonalDataHit, Option<Subject>)>, AppError> {
        let mut all = Vec::new();
        loop {
            let rows = self.rows_without_parties(person, &RecordFilter::of_kind(kind), position).await?;
            position.below = rows.get(ROWS_PER_PAGE - 1).map(|(last, _)| *last);
            for (_, view) in rows.iter().filter(|(_, view)| self.visibility.may_see_view(person, view)) {
                let subject = if let Some(ReadBody::Proposal(body)) = view.body() { Some(body.subject) } else { None };
                all.push((holding(view), subject));
            }
            if position.below.is_none() {
                return Ok(all);
            }
        }
    }

    /// The grants that a restore has lost are no records, so only the partners' reports have their purposes.
    async fn add_reported_purposes(&self, record: RecordId, to: &mut Candidate) -> Result<(), AppError> {
        let reported = self.store.records().terms_of_lost_shares(record).await.map_err(InternalError::Store)?;
        for purpose in reported.into_values().filter_map(|terms| terms.purpose) {
            to.add("purpose", purpose.text, None);
        }
        Ok(())
    }
}

fn holding(view: &RecordView) -> PersonalDataHit {
    let (place, ended) = match view.standing() {
        RecordStanding::Received => (Place::PartnerCopy, None),
        RecordStanding::Withdrawn => (Place::OwnRecord, Some(Ended::Withdrawn)),
        RecordStanding::Recalled => (Place::OwnRecord, Some(Ended::Recalled)),
        RecordStanding::Draft | RecordStanding::Shared | RecordStanding::Tabled => (Place::OwnRecord, None),
    };
    let bare = PersonalDataHit::new(place, view.id().to_string(), "");
    let title = view.title_code().unwrap_or(bare.title);
    PersonalDataHit { title, kind: Some(view.kind()), marking: Some(view.marking().clone()), ended, ..bare }
}
