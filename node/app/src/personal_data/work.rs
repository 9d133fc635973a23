//! Finds cases, evidence and open ballots by their titles and their subjects' names, without reading other texts.

use comity_core::personal_data::holdings::Place;
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::{Subject, SubjectKind};
use comity_core::{RecordKind, SpiffeId};
use comity_names::{Fit, NameSearch};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::node::Node;
use crate::personal_data::PersonalDataHits;
use crate::personal_data::reading::{AT_ONCE, PersonalDataHit};
use crate::records::Position;

impl Node {
    /// Those that a person is cleared for. It says nothing of what was searched, because it clears nobody.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn named_work(&self, person: &SpiffeId, name: NameSearch) -> Result<PersonalDataHits, AppError> {
        let mut all = self.open_subjects().await?;
        for kind in [RecordKind::Proposal, RecordKind::Incident, RecordKind::Evidence] {
            for position in [Position::OWN, Position::RECEIVED] {
                all.extend(self.records.reader.subjects(person, kind, position).await?);
            }
        }
        let compared = tokio::task::spawn_blocking(move || {
            Vec::from_iter(all.into_iter().filter_map(|(holding, subject)| compare(&name, holding, subject.as_ref())))
        });
        let mut found = compared.await.map_err(|error| InternalError::Stopped(error.to_string()))?;
        found.sort_by_cached_key(PersonalDataHit::key);
        Ok(PersonalDataHits { found, searched: Vec::new() })
    }

    async fn open_subjects(&self) -> Result<Vec<(PersonalDataHit, Option<Subject>)>, AppError> {
        let mut all = Vec::new();
        if self.agreed_list.ensure_holds_list().is_err() {
            return Ok(all);
        }
        let mut below = None;
        loop {
            let ballots = self.ballots.reader.ballots(true, below, AT_ONCE).await?;
            let Some(last) = ballots.last() else { return Ok(all) };
            below = Some(last.ballot.leaf);
            for view in ballots.iter().filter(|view| !view.is_annulled) {
                let subject = PublicPart::from_json(&view.text).ok().map(|text| text.subject);
                all.push((PersonalDataHit::new(Place::Ballot, view.ballot.id.to_string(), &view.subject), subject));
            }
        }
    }
}

/// Cases and ballots sort first, so that no amount of evidence keeps them off the first page.
fn compare(search: &NameSearch, mut holding: PersonalDataHit, subject: Option<&Subject>) -> Option<PersonalDataHit> {
    let is_named = |subject: &Subject| subject.names.iter().any(|name| search.is_in(&name.full, subject.kind));
    let field = if subject.is_some_and(is_named) {
        "names"
    } else if search.is_in(&holding.title.to_string(), SubjectKind::Person) {
        "title"
    } else {
        return None;
    };
    holding.fields.insert(field.to_owned());
    holding.fit = if subject.is_some() || holding.place == Place::Ballot { Fit::Whole } else { Fit::Partial };
    Some(holding)
}
