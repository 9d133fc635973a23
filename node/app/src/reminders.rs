//! Decides whom to notify outside comity of pending work: once when it appears, and once before its deadline.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod sent;
mod waiting;

use std::collections::BTreeSet;

use comity_core::{KnownSync, Role, SpiffeId, Timestamp};
use comity_store::NationalStore;
use tokio::time::Instant;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::reminders::sent::{DueItems, SentReminders};
use crate::reminders::waiting::PendingItem;
use crate::service::app_service;
use crate::tasks::{COMPARISON_WAIT, Tasks};

/// The key under which the store keeps the sent reminders.
const NOTE: &str = "told that something waits";

app_service! {
    /// Remembers of which tasks each person was notified.
    Reminders
}

/// The state that clones of [`Reminders`] share.
pub struct Fields {
    store: NationalStore,
    tasks: Tasks,
    /// A cache of the stored note; `None` until it is read.
    told: tokio::sync::Mutex<Option<SentReminders>>,
}

/// A notification that work is pending for a person.
///
/// INVARIANT: the sender learns neither what is pending nor how much.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reminder {
    pub person: SpiffeId,
    /// The person's earliest deadline, if there is one.
    pub until: Option<Timestamp>,
    due_items: DueItems,
}

impl Reminders {
    pub(crate) fn new(store: NationalStore, tasks: Tasks) -> Self {
        Self(KnownSync::new(Fields { store, tasks, told: tokio::sync::Mutex::default() }))
    }

    /// The roles that can have pending work.
    pub const ROLES: [Role; 5] = [Role::Operator, Role::Approver, Role::Policy, Role::Auditor, Role::Admin];

    /// The reminders that are due for these people. Each stays due until [`Self::note_told`]. Tasks that cannot be
    /// worked out do not keep back the others.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn due(&self, people: &[SpiffeId]) -> Result<Vec<Reminder>, AppError> {
        let (now, patient_until) = (comity_system::now(), Instant::now() + COMPARISON_WAIT);
        let mut waits = Vec::with_capacity(people.len());
        for person in people {
            let found = self.tasks.to_notify(person, patient_until.saturating_duration_since(Instant::now())).await;
            waits.push((person, PendingItem::of(&found), found.unread()));
        }
        let mut told = self.told.lock().await;
        let told = self.read(&mut told).await?;
        let known: BTreeSet<String> = people.iter().map(person_key).collect();
        told.keep_only(&known);
        let mut has_arrivals = false;
        for (person, waiting, unread) in &waits {
            told.forget_ended(&person_key(person), waiting, unread);
            has_arrivals |= told.add_late_arrivals(&person_key(person), waiting, now);
        }
        if has_arrivals && let Err(error) = self.store.metadata().set(NOTE, told.to_json()).await {
            tracing::warn!(%error, "cannot record who was notified: they may be notified again after the next start");
        }
        let reminders = waits.into_iter().filter_map(|(person, waiting, _)| {
            let due_items = told.due_items(&person_key(person), &waiting, now);
            let until = waiting.iter().filter_map(|it| it.until).filter(|until| *until > now).min();
            (!due_items.is_empty()).then(|| Reminder { person: person.clone(), until, due_items })
        });
        Ok(reminders.collect())
    }

    /// Stores that a reminder was sent. After a crash before this call it is sent again.
    ///
    /// # Errors
    /// The store cannot be written. The note stays in memory, and is written with the next one.
    #[boxed]
    pub async fn note_told(&self, reminder: Reminder) -> Result<(), AppError> {
        let mut told = self.told.lock().await;
        let told = self.read(&mut told).await?;
        told.add(&person_key(&reminder.person), reminder.due_items);
        Ok(self.store.metadata().set(NOTE, told.to_json()).await.map_err(InternalError::Store)?)
    }

    async fn read<'a>(&self, told: &'a mut Option<SentReminders>) -> Result<&'a mut SentReminders, AppError> {
        if told.is_none() {
            let kept = self.store.metadata().get(NOTE).await.map_err(InternalError::Store)?;
            *told = Some(kept.map(|kept| SentReminders::from_json(&kept)).unwrap_or_default());
        }
        Ok(told.get_or_insert_default())
    }
}

/// The key of a person in the stored note.
fn person_key(person: &SpiffeId) -> String {
    format!("{}/{}", person.role(), person.name())
}
