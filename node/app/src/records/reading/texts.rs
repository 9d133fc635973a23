//! The texts of records and of the notes on them, for a search by name.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::personal_data::holdings::{Ended, Place};
use comity_core::records::conditions::Conditions;
use comity_core::records::document::{LinkTarget, ReadBody};
use comity_core::subjects::subject::Subject;
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_store::records::StoredRecord;

use crate::error::{AppError, InternalError};
use crate::personal_data::reading::{Candidate, Candidates, EARLIER_VERSION, PersonalDataHit};
use crate::records::reading::RecordReader;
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
        let lost_shares = self.store.records().lost_shares().await.map_err(InternalError::Store)?;
        let with_lost_shares: BTreeSet<RecordId> = lost_shares.into_iter().map(|(record, _)| record).collect();
        let mut count = 0;
        loop {
            let rows = self.rows_without_parties(person, &RecordFilter::default(), position).await?;
            position.below = rows.get(ROWS_PER_PAGE - 1).map(|(last, _)| *last);
            let ids = Vec::from_iter(rows.iter().map(|(_, view)| view.id().to_string()));
            let conditions = self.notes.note_of_each::<Conditions>(&ids).await?;
            for (_, view) in rows.iter().filter(|(_, view)| self.visibility.may_see_view(person, view)) {
                let mut candidate = Candidate::new(holding(view));
                candidate.target = (view.kind() == RecordKind::Proposal).then(|| LinkTarget::Record(view.id()));
                match view {
                    RecordView::Own(own) => {
                        let conditions = conditions.get(&own.row.id.to_string());
                        self.add_own_texts(person, &own.row, conditions, &mut candidate).await?;
                    }
                    RecordView::Received(copy) => {
                        copy.documents.iter().for_each(|it| candidate.add_json(it.text.as_bytes(), None, None));
                    }
                }
                if with_lost_shares.contains(&view.id()) {
                    self.add_reported_purposes(view.id(), &mut candidate).await?;
                }
                if let Some(note) = notes.remove(&view.id().to_string()) {
                    candidate.absorb(note);
                }
                to.send(candidate).await?;
                count += 1;
            }
            if position.below.is_none() {
                return Ok(count);
            }
        }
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

    /// INVARIANT: an earlier version or a condition is searched only if the person is cleared for its own marking.
    async fn add_own_texts(
        &self,
        person: &SpiffeId,
        row: &StoredRecord,
        conditions: Option<&Conditions>,
        to: &mut Candidate,
    ) -> Result<(), AppError> {
        to.add_json(&row.document.to_json(), None, None);
        for (text, marking) in conditions.into_iter().flat_map(Conditions::texts) {
            if self.notes.may_read_condition(person, &marking) {
                to.add("conditions", text.clone(), Some(&marking));
            }
        }
        if row.ordinal == 1 {
            return Ok(());
        }
        let records = self.store.records();
        for earlier in records.versions(row.id).await.map_err(InternalError::Store)? {
            if earlier.ordinal < row.ordinal
                && let Some(document) = records.version(row.id, earlier.version).await.map_err(InternalError::Store)?
                && self.policies.is_cleared(person, row.id.originator(), document.marking(), earlier.at)
            {
                to.add_json(&document.to_json(), Some(EARLIER_VERSION), Some(document.marking()));
            }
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
