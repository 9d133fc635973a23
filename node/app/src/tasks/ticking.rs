//! Ticks off what was done outside comity, and takes a tick back.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::task::Tick;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::ticks::Ticked;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::tasks::Tasks;
use crate::tasks::item::Item;
use crate::tasks::rooms::Asking;

impl Tasks {
    /// Ticks off the tasks about these ids, all or none, or takes their ticks back. Returns the ids that changed.
    ///
    /// # Errors
    /// The person has no such task, or it is one that cannot be ticked off.
    #[boxed]
    pub async fn tick(
        &self,
        person: &SpiffeId,
        tick: Tick,
        ids: BTreeSet<String>,
        undo: bool,
    ) -> Result<Vec<String>, AppError> {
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
        let changes =
            |it: &&Item| ids.contains(&it.about) && it.kind.tick() == Some(tick) && it.ticked.is_some() == undo;
        let (ticks, ids) =
            (self.store.ticks(), Vec::from_iter(items.iter().filter(changes).map(|it| it.about.clone())));
        let stored = match undo {
            true => ticks.remove(tick, ids.clone(), person).await,
            false => ticks.add(tick, ids.clone(), Ticked { by: person.clone(), at: asking.now }).await,
        };
        stored.map_err(InternalError::Store)?;
        Ok(ids)
    }
}
