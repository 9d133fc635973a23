//! What a person asks for: one record, or a page of them.

use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations};

use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::reading::RecordReader;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::{RecordFilter, RecordStanding, RecordView};
use crate::records::{Position, ROWS_PER_PAGE};

/// A page of a list.
#[derive(Debug, Clone)]
pub struct RecordPage {
    /// What this person may see, newest first: own records, then received ones.
    pub records: Vec<ShownRecord>,
    /// Where the next page begins; empty at the end.
    pub next: String,
}

impl RecordReader {
    /// A record that this person may see.
    ///
    /// # Errors
    /// It does not exist, or this person may not see it. Both give the same error.
    #[boxed]
    pub async fn record(&self, person: &SpiffeId, id: RecordId) -> Result<ShownRecord, AppError> {
        let record = self.visible(person, id).await?;
        self.show(person, record).await
    }

    /// Like [`Self::record`] for many, loaded without their parties. It leaves out what the person may not see.
    pub(crate) async fn show_with_parties(
        &self,
        person: &SpiffeId,
        mut records: Vec<RecordView>,
    ) -> Result<Vec<ShownRecord>, AppError> {
        records.retain(|record| self.visibility.may_see_view(person, record));
        self.add_parties(person, records.iter_mut().filter_map(RecordView::as_own_mut).collect()).await?;
        self.show_all(person, records).await
    }

    /// Records that this person may see, newest first: own ones, then received ones. Hidden records do not make a page
    /// shorter.
    ///
    /// # Errors
    /// The token is not one that this node gave to this person, or the store cannot be read.
    #[boxed]
    pub async fn records(
        &self,
        person: &SpiffeId,
        filter: &RecordFilter,
        token: &str,
        size: usize,
    ) -> Result<RecordPage, AppError> {
        let kind = filter.kind;
        let about = filter.about.as_ref();
        // A token is only good for the list for which it was made.
        let about_text = about.map(ToString::to_string).unwrap_or_default();
        let list = format!("{}/{about_text}", kind.map_or("", RecordKind::as_str));
        let mut place = match token {
            "" => Position::OWN,
            token => self
                .tokens
                .open(&list, person.name(), token)
                .map(Position::of)
                .ok_or_else(|| Violations::one("page_token", FieldProblem::InvalidPageToken))?,
        };
        let related = match about {
            Some(about) => Some(self.related(person, about, kind).await?),
            None => None,
        };
        let asks_for_parties = matches!(filter.standing, Some(RecordStanding::Draft | RecordStanding::Shared));
        let mut found = Vec::new();
        let next = 'pages: loop {
            let mut rows = match related.as_ref().and_then(|related| related.own_candidates.as_ref()) {
                Some(ids) if !place.received => self.own_rows_among(person, ids, place.below, ROWS_PER_PAGE).await?,
                Some(_) | None => self.rows_without_parties(person, filter, place).await?,
            };
            if asks_for_parties {
                self.add_parties(person, rows.iter_mut().filter_map(|(_, it)| it.as_own_mut()).collect()).await?;
            }
            let is_last_step = rows.len() < ROWS_PER_PAGE;
            for (position, record) in rows {
                if filter.wants(&record)
                    && related.as_ref().is_none_or(|it| it.has(&record))
                    && self.visibility.may_see_view(person, &record)
                {
                    // A further visible record shows that there is another page.
                    if found.len() >= size {
                        break 'pages self.tokens.seal(&list, person.name(), place.number());
                    }
                    found.push(record);
                }
                place.below = Some(position);
            }
            if !is_last_step {
                continue;
            }
            let wants_copies = filter.standing.is_none_or(|standing| standing == RecordStanding::Received);
            if place.received || !wants_copies {
                break String::new();
            }
            place = Position::RECEIVED;
        };
        if !asks_for_parties {
            self.add_parties(person, found.iter_mut().filter_map(RecordView::as_own_mut).collect()).await?;
        }
        Ok(RecordPage { records: found.iter().filter_map(|record| self.show_in_list(person, record)).collect(), next })
    }
}
