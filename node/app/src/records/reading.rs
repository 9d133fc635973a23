//! What a person asks for: one record, or a page of them.

use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations};

use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::shown::ShownRecord;
use crate::records::view::{RecordFilter, RecordStanding};
use crate::records::{Position, ROWS_PER_PAGE, Records};

/// A page of a list.
#[derive(Debug, Clone)]
pub struct RecordPage {
    /// What this person may see, newest first: own records, then received ones.
    pub records: Vec<ShownRecord>,
    /// Where the next page begins; empty at the end.
    pub next: String,
}

impl Records {
    /// A record that this person may see.
    ///
    /// # Errors
    /// It does not exist, or this person may not see it. Both give the same error.
    #[boxed]
    pub async fn record(&self, person: &SpiffeId, id: RecordId) -> Result<ShownRecord, AppError> {
        let record = self.visible(person, id).await?;
        self.show(person, record).await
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
        let (kind, about) = (filter.kind, filter.about.as_ref());
        let list =
            format!("{}/{}", kind.map_or("", RecordKind::as_str), about.map(|a| a.to_string()).unwrap_or_default());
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
        let mut records = Vec::new();
        let next = |place: Position| self.tokens.seal(&list, person.name(), place.number());
        loop {
            let rows = self.rows_from(person, kind.map(RecordKind::base), place).await?;
            let last = rows.len() < ROWS_PER_PAGE;
            for (position, record) in rows {
                if filter.wants(&record)
                    && related.as_ref().is_none_or(|it| it.has(&record))
                    && let Some(shown) = self.show_in_list(person, &record)
                {
                    // A further visible record shows that there is another page.
                    if records.len() >= size {
                        return Ok(RecordPage { records, next: next(place) });
                    }
                    records.push(shown);
                }
                place.below = Some(position);
            }
            match (last, place.received) {
                (false, _) => {}
                (true, false) if filter.standing.is_none_or(|it| it == RecordStanding::Received) => {
                    place = Position::RECEIVED;
                }
                (true, _) => return Ok(RecordPage { records, next: String::new() }),
            }
        }
    }
}
