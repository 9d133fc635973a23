//! What the list has changed since a dossier, as a table of before and after.

use comity_core::Timestamp;
use comity_core::list::EntryId;
use comity_core::list::export::{PublicList, PublishedStatus};
use comity_core::sharing::dossier::DossierChange;
use comity_dossier::{Change, ChangeRow};
use serde::Serialize;

use crate::remark::TimeFormat;
use crate::standing::{EntryChangeKind, status_in_words};

/// A change as `-o json` writes it.
#[derive(Serialize)]
pub(crate) struct ChangeView {
    #[serde(flatten)]
    what: DossierChange,
    message: String,
    time: Option<Timestamp>,
    /// The event in words, with the ground of a delisting if the list has it.
    #[serde(skip)]
    event: String,
}

impl ChangeView {
    pub(crate) fn of(Change { what, time, .. }: Change, newer: &PublicList) -> Self {
        let event = match &what {
            DossierChange::Annulled { entry } | DossierChange::Delisted { entry, .. } => {
                format!("{entry} was {}", status_in_words(&ground_of(&what, entry, newer)))
            }
            other => other.to_string(),
        };
        Self { message: what.in_words(), what, time, event }
    }

    pub(crate) const fn changed(&self) -> EntryChangeKind {
        match self.what {
            DossierChange::ContactChanged { .. } => EntryChangeKind::Sender,
            DossierChange::NetworkAnnulled { .. } | DossierChange::NetworkChanged { .. } => EntryChangeKind::Network,
            _ => EntryChangeKind::Entry,
        }
    }

    pub(crate) fn rows(&self, time: TimeFormat) -> Vec<ChangeRow> {
        let published = self.time.map(|at| format!("published no earlier than {}", time(at)));
        if self.what.differences().is_empty() {
            let by = published.unwrap_or_default();
            return vec![ChangeRow { what: self.event.clone(), by, before: Vec::new(), after: Vec::new() }];
        }
        let by = published.map_or_else(|| self.event.clone(), |published| format!("{}, {published}", self.event));
        let rows = self.what.differences().iter().map(|difference| ChangeRow {
            what: difference.fact.clone(),
            by: by.clone(),
            before: difference.was.clone(),
            after: difference.now.clone(),
        });
        rows.collect()
    }
}

/// A delisted entry can be annulled later, so a delisting keeps its own ground.
fn ground_of(change: &DossierChange, entry: &EntryId, newer: &PublicList) -> PublishedStatus {
    match change {
        DossierChange::Delisted { ground, .. } => PublishedStatus::Delisted(*ground),
        _ => status_in(newer, entry),
    }
}

/// The status of an entry, or of the one into which it was merged.
pub(crate) fn status_in(list: &PublicList, entry: &EntryId) -> PublishedStatus {
    list.after_merges(entry).map_or(PublishedStatus::Withheld, |entry| entry.status.clone())
}
