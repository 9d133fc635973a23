//! Ticks off what was done outside comity, and takes a tick back.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::messages::reason::Reason;
use comity_core::messages::task::Tick;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::approvals::ticks::StoredTick;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::tasks::Tasks;
use crate::tasks::item::Item;
use crate::tasks::services::TaskQuery;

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
        let as_shown: BTreeMap<String, &String> = ids.iter().map(|id| (about_of(tick, id).to_owned(), id)).collect();
        let ids: BTreeSet<String> = as_shown.keys().cloned().collect();
        let asking = TaskQuery { with_ticked: true, ..self.asking(person, &ids) };
        let is_for_role = self.sources_of(person.role()).contains(&tick.source());
        let items = if is_for_role { self.read(tick.source(), &asking).await?.unwrap_or_default() } else { Vec::new() };
        // One source can have two kinds of task about the same id.
        let (fitting, others): (Vec<_>, Vec<_>) = items.iter().partition(|it| it.kind.tick() == Some(tick));
        let tasks: BTreeMap<&String, Option<Tick>> =
            others.into_iter().chain(fitting).map(|it| (&it.about, it.kind.tick())).collect();
        for id in &ids {
            // INVARIANT: a task that is hidden from the person gives the same error as one that does not exist.
            if *tasks.get(id).ok_or(AppError::NotFound("task"))? != Some(tick) {
                let problem = format!("the task about {id} cannot be ticked off: it ends when its cause ends");
                return Err(Violations::one("ids", FieldProblem::NotAllowed.explained(problem)).into());
            }
        }
        let changes =
            |it: &&Item| ids.contains(&it.about) && it.kind.tick() == Some(tick) && it.ticked.is_some() == undo;
        let changed = Vec::from_iter(items.iter().filter(changes));
        // INVARIANT: a tick covers nothing that came after its task was shown.
        let is_newer = |it: &&&Item| as_shown.get(&it.about).is_some_and(|id| **id != it.about && **id != it.tick_id());
        if let Some(item) = changed.iter().find(is_newer).filter(|_| !undo) {
            let problem = format!("the task about {} has changed since it was shown: look at it again", item.about);
            return Err(AppError::Conflict { reason: Reason::VersionChanged, problem });
        }
        let keys = changed.iter().flat_map(|it| it.tick_keys.clone()).collect();
        let ticks = self.store.ticks();
        let stored = match undo {
            true => ticks.remove(tick, keys, person).await,
            false => ticks.add(tick, keys, StoredTick { by: person.clone(), at: asking.now }).await,
        };
        stored.map_err(InternalError::Store)?;
        Ok(changed.into_iter().map(|it| it.about.clone()).collect())
    }
}

/// The id of a task, without the digest of what was shown.
fn about_of(tick: Tick, id: &str) -> &str {
    id.split_once('/').filter(|_| tick.covers_what_was_shown()).map_or(id, |(about, _)| about)
}
