//! Ticks off what was done outside comity, and takes a tick back.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::task::Tick;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::ticks::Ticked;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::tasks::Tasks;
use crate::tasks::rooms::Asking;

impl Tasks {
    /// Ticks off the tasks about these ids, all or none, or takes their ticks back. Doing so twice changes nothing.
    ///
    /// # Errors
    /// The person has no such task, or it is one that cannot be ticked off.
    #[boxed]
    pub async fn tick(&self, person: &SpiffeId, tick: Tick, ids: BTreeSet<String>, undo: bool) -> Result<(), AppError> {
        let asking = Asking { with_ticked: true, ..self.asking(person, &ids) };
        let is_for_role = self.sources_of(person.role()).contains(&tick.source());
        let items = if is_for_role { self.read(tick.source(), &asking).await?.unwrap_or_default() } else { Vec::new() };
        let tasks: BTreeMap<&String, Option<Tick>> = items.iter().map(|it| (&it.about, it.kind.tick())).collect();
        for id in &ids {
            // INVARIANT: a task that is hidden from the person gives the same error as one that does not exist.
            if *tasks.get(id).ok_or(AppError::NotFound("task"))? != Some(tick) {
                let problem = format!("the task about {id} cannot be ticked off: it ends when its cause ends");
                return Err(Violations::one("ids", FieldProblem::NotAllowed.explained(problem)).into());
            }
        }
        let (ticks, ids) = (self.store.ticks(), Vec::from_iter(ids.iter().cloned()));
        let stored = match undo {
            true => ticks.remove(tick, ids, person).await,
            false => ticks.add(tick, ids, Ticked { by: person.clone(), at: asking.now }).await,
        };
        Ok(stored.map_err(InternalError::Store)?)
    }
}
