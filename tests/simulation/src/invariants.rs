//! The invariants that must hold under all faults, one in each file.

mod absent;
mod acknowledged_stays;
mod commands_valid;
mod consents;
mod election_votes_kept;
mod entry_numbers;
mod erased;
mod excluded_are_refused;
mod invariant;
mod keeps_running;
mod list_time;
mod logs_agree;
mod majority_decides;
mod outcomes;
mod people_sign;
mod periods;
mod replays;
mod signed;
mod wrongly_adopted;

pub(crate) use self::invariant::Invariant;
use crate::world::World;

/// An invariant that does not hold.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{invariant}: {what}")]
pub struct Broken {
    /// Its name.
    pub invariant: &'static str,
    /// What is wrong.
    pub what: String,
}

/// Only the first invariant that fails is reported, so those with the most precise messages come first.
pub(crate) fn all(world: &World) -> Vec<Box<dyn Invariant>> {
    vec![
        Box::new(logs_agree::LogsAgree),
        Box::new(election_votes_kept::ElectionVotesKept),
        Box::new(signed::Signed),
        Box::new(excluded_are_refused::ExcludedAreRefused),
        Box::new(people_sign::PeopleSign),
        Box::new(commands_valid::CommandsValid),
        Box::new(list_time::ListTime::default()),
        Box::new(consents::Consents::default()),
        Box::new(absent::Absent),
        Box::new(periods::Periods),
        Box::new(outcomes::Outcomes),
        Box::new(entry_numbers::EntryNumbers),
        Box::new(acknowledged_stays::AcknowledgedStays),
        Box::new(replays::Replays::new(&world.federation)),
        Box::new(erased::Erased),
        Box::new(keeps_running::KeepsRunning),
        Box::new(majority_decides::MajorityDecides),
    ]
}
