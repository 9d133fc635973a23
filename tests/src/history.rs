//! Gives a federation a past without running it: signed commands, written into `consensus.db` in the form that 0.2.0 left.

mod copy;
mod database;
mod rounds;

use std::collections::VecDeque;
use std::fs;
use std::sync::Arc;
use std::time::Duration;

use comity_core::Timestamp;
use comity_core::members::genesis::{Genesis, GenesisDocument};
use comity_core::members::rule::{BallotKind, Rule};
use comity_demo::federation::Federation;

pub use self::copy::copy_list;
pub use self::database::Database;
use self::rounds::Rounds;
use crate::Problem;
use crate::seed::SeededRandom;

/// How long ago the last round was. A node that starts can then attest at once.
const ENDS_AGO: Duration = Duration::from_secs(300);
/// About how many commands are signed by one thread at a time, and how many threads do that.
const BATCH_COMMANDS: u64 = 10_000;
const BATCHES_AT_ONCE: usize = 3;

/// A past of rounds in which every node attests the time. The entries are listed between them, evenly.
#[derive(Debug, Clone, Copy)]
pub struct History {
    pub rounds: u64,
    /// The time between two rounds.
    pub interval: Duration,
    /// Each is tabled, and gets every member's vote.
    pub entries: u64,
    /// How many of the last commands are still entries of the Raft log.
    pub unpurged: u64,
}

impl History {
    /// How many commands it has with so many members.
    pub fn commands(&self, members: u64) -> u64 {
        self.rounds * members + self.entries * (members + 1)
    }

    /// Moves the genesis into the past, and writes the commands for the first host. [`copy_list`] gives them to others. No node may have
    /// run yet.
    ///
    /// # Errors
    /// Listing does not need unanimity, or a file cannot be read or written.
    pub async fn write(&self, federation: &mut Federation) -> Result<(), Problem> {
        if federation.genesis.document().rules.of(BallotKind::List) != Rule::Unanimity {
            return Err("a generated history needs unanimity for listings".into());
        }
        let age = self.interval * u32::try_from(self.rounds)? + ENDS_AGO;
        backdate(federation, Timestamp::from_jiff(jiff::Timestamp::now().checked_sub(age)?))?;
        let rounds = Arc::new(Rounds::of(federation, self.rounds, self.interval, self.entries)?);
        let mut database = Database::create(federation).await?;
        let commands = self.commands(federation.voters().count() as u64);
        let step = (BATCH_COMMANDS * self.rounds / commands.max(1)).max(1);
        let mut firsts = (0..self.rounds).step_by(usize::try_from(step)?);
        let mut signing = VecDeque::new();
        loop {
            for first in firsts.by_ref().take(BATCHES_AT_ONCE - signing.len()) {
                let (rounds, mut random) = (Arc::clone(&rounds), SeededRandom::fresh()?);
                let range = first..(first + step).min(self.rounds);
                signing.push_back(tokio::task::spawn_blocking(move || rounds.sign(range, &mut random)));
            }
            let Some(batch) = signing.pop_front() else { return database.finish(self.unpurged).await };
            database.append(&batch.await??).await?;
        }
    }
}

fn backdate(federation: &mut Federation, created: Timestamp) -> Result<(), Problem> {
    let bytes =
        comity_core::values::canonical::to_vec(&GenesisDocument { created, ..federation.genesis.document().clone() });
    federation.genesis = Genesis::from_bytes(&bytes)?;
    for folder in federation.hosts.iter().map(|host| &host.folder).chain([&federation.folder]) {
        fs::write(folder.join("genesis.json"), &bytes)?;
    }
    Ok(())
}
