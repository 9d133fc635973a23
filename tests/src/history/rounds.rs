//! The signed commands of a generated history.

use std::ops::Range;
use std::time::Duration;

use comity_core::Timestamp;
use comity_core::list::Choice;
use comity_demo::federation::Federation;

use crate::Problem;
use crate::commands::Authors;
use crate::seed::SeededRandom;
use crate::signed::Signed;

/// The nodes do not attest in the same microsecond. Equal times would compress better than real ones.
const SPREAD_MICROS: usize = 2_000_000;

/// Signs the rounds of a history, in any order.
#[derive(Debug)]
pub(super) struct Rounds {
    count: u64,
    interval: Duration,
    entries: u64,
    authors: Authors,
    created: Timestamp,
    rules_version: u32,
}

impl Rounds {
    pub(super) fn of(federation: &Federation, count: u64, interval: Duration, entries: u64) -> Result<Self, Problem> {
        let genesis = federation.genesis.document();
        let authors = Authors::of(federation)?;
        Ok(Self { count, interval, entries, authors, created: genesis.created, rules_version: genesis.rules_version })
    }

    pub(super) fn sign(&self, rounds: Range<u64>, random: &mut SeededRandom) -> Result<Vec<Signed>, Problem> {
        let listed_before = |round: u64| self.entries * round / self.count;
        let mut commands = Vec::new();
        for round in rounds {
            let since_created = self.interval * u32::try_from(round + 1)?;
            let begins = self.created.as_micros() + i64::try_from(since_created.as_micros())?;
            for member in 0..self.authors.count() {
                let time = Timestamp::from_micros(begins + i64::try_from(random.below(SPREAD_MICROS))?);
                let time = time.ok_or("no such instant")?;
                commands.push(self.authors.attest(member, time, self.rules_version, random).ok_or("no members")?);
            }
            for entry in listed_before(round)..listed_before(round + 1) {
                let table = self.authors.table_another_subject(usize::try_from(entry)?, random).ok_or("no members")?;
                let ballot = table.ballot;
                commands.push(table);
                for member in 0..self.authors.count() {
                    commands.push(self.authors.vote(member, ballot, Choice::Yes, random).ok_or("no members")?);
                }
            }
        }
        Ok(commands)
    }
}
