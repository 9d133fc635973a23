//! What a follower of the feed has at a cursor: a digest of each record that it was shown.
//!
//! Each answer is stored as a step that names the one before it. So an older cursor stays exact, for a follower that
//! has crashed before it stored a newer one.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::messages::reason::Reason;
use comity_core::values::canonical;
use comity_core::{RecordId, SpiffeId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::records::reading::RecordReader;

/// A cursor lasts this long after its last use.
const CURSOR_DAYS: i64 = 90;
const DAY_MICROS: i64 = 86_400_000_000;
/// After so many steps a new chain begins with the whole mirror, so that the old one can expire.
const CHAIN_STEPS: usize = if cfg!(test) { 3 } else { 1_000 };
const CURSOR_PURPOSE: &str = "feed";

/// What an answer says about a record.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) enum MirroredState {
    /// With its digest.
    Shown(u64),
    Gone,
    GoneWithoutReason,
}

pub(super) type Changes = BTreeMap<RecordId, MirroredState>;

pub(super) struct Mirror {
    records: RecordReader,
    basis: Basis,
    shown: BTreeMap<RecordId, u64>,
    /// Gone without a reason. A recall can arrive after its retraction.
    unexplained: BTreeSet<RecordId>,
    /// `None` before the first answer.
    place: Option<Place>,
    /// The day on which the store last noted that the chain is in use.
    kept_on: Option<i64>,
}

/// What a cursor is bound to.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Basis {
    person: SpiffeId,
    /// A digest.
    clearance: u64,
    /// The origin of the access log, which is another one after each restore.
    log: String,
}

#[derive(Debug, Clone, Copy)]
struct Place {
    chain: u64,
    step: u64,
    steps_in_chain: usize,
}

#[derive(Debug, Serialize, Deserialize)]
enum Step {
    /// With the day, a follower that always starts anew does not add to one chain for ever.
    First {
        basis: Basis,
        day: i64,
        shown: BTreeMap<RecordId, u64>,
        unexplained: BTreeSet<RecordId>,
    },
    Next {
        after: u64,
        changes: Changes,
    },
}

impl Mirror {
    /// An empty cursor stands for an empty mirror.
    pub(super) async fn at(
        records: &RecordReader,
        person: &SpiffeId,
        log: String,
        cursor: &str,
    ) -> Result<Self, AppError> {
        let basis = Basis { person: person.clone(), clearance: clearance_of(records, person), log };
        let mut mirror = Self {
            records: records.clone(),
            basis,
            shown: BTreeMap::new(),
            unexplained: BTreeSet::new(),
            place: None,
            kept_on: None,
        };
        if !cursor.is_empty() {
            let step = records.tokens.open(CURSOR_PURPOSE, &person.to_string(), cursor);
            let unknown = || start_again("the cursor was not made for you, or this node's keys were replaced");
            mirror.load(step.ok_or_else(unknown)?).await?;
        }
        mirror.ensure_same_clearance().map(|()| mirror)
    }

    async fn load(&mut self, step: u64) -> Result<(), AppError> {
        let stored = self.records.store.feed_steps().chain_of(step, oldest_use()).await;
        let mut stored = stored.map_err(InternalError::Store)?;
        let mut place = Place { chain: step, step, steps_in_chain: stored.len() };
        let mut newest_first = Vec::new();
        loop {
            match stored.remove(&place.chain).and_then(|bytes| serde_json::from_slice(&bytes).ok()) {
                Some(Step::Next { after, changes }) => {
                    newest_first.push(changes);
                    place.chain = after;
                }
                Some(Step::First { basis, shown, unexplained, .. }) if basis.log == self.basis.log => {
                    self.basis = basis;
                    self.shown = shown;
                    self.unexplained = unexplained;
                    break;
                }
                Some(Step::First { .. }) => return Err(start_again("the node was restored")),
                None => {
                    let why = format!("the cursor was not used for {CURSOR_DAYS} days, or the node was restored");
                    return Err(start_again(&why));
                }
            }
        }
        newest_first.iter().rev().for_each(|changes| self.apply(changes));
        self.place = Some(place);
        Ok(())
    }

    pub(super) fn shown(&self) -> &BTreeMap<RecordId, u64> {
        &self.shown
    }

    pub(super) fn unexplained(&self) -> &BTreeSet<RecordId> {
        &self.unexplained
    }

    pub(super) fn ensure_same_clearance(&self) -> Result<(), AppError> {
        if clearance_of(&self.records, &self.basis.person) == self.basis.clearance {
            Ok(())
        } else {
            Err(start_again("your clearance has changed"))
        }
    }

    /// Stores what an answer shows, and returns the cursor after it.
    ///
    /// INVARIANT: a cursor follows from what its follower was shown, so nothing hidden moves it.
    pub(super) async fn advance(&mut self, changes: Changes) -> Result<String, AppError> {
        let place = match self.place {
            Some(place) if changes.is_empty() => place,
            _ => self.add_step(changes).await?,
        };
        self.place = Some(place);
        if self.kept_on != Some(today()) {
            let kept = self.records.store.feed_steps().keep(place.chain, comity_system::now(), oldest_use()).await;
            kept.map_err(InternalError::Store)?;
            self.kept_on = Some(today());
        }
        Ok(self.records.tokens.seal(CURSOR_PURPOSE, &self.basis.person.to_string(), place.step))
    }

    async fn add_step(&mut self, changes: Changes) -> Result<Place, AppError> {
        self.apply(&changes);
        let last = self.place.filter(|place| place.steps_in_chain < CHAIN_STEPS);
        let bytes = canonical::to_vec(&match last {
            Some(last) => Step::Next { after: last.step, changes },
            None => Step::First {
                basis: self.basis.clone(),
                day: today(),
                shown: self.shown.clone(),
                unexplained: self.unexplained.clone(),
            },
        });
        let step = self.records.tokens.digest(&bytes);
        let chain = last.map_or(step, |last| last.chain);
        let added = self.records.store.feed_steps().add(chain, step, bytes, comity_system::now()).await;
        added.map_err(InternalError::Store)?;
        Ok(Place { chain, step, steps_in_chain: last.map_or(0, |last| last.steps_in_chain) + 1 })
    }

    fn apply(&mut self, changes: &Changes) {
        for (id, told) in changes {
            self.shown.remove(id);
            self.unexplained.remove(id);
            match told {
                MirroredState::Shown(digest) => _ = self.shown.insert(*id, *digest),
                MirroredState::GoneWithoutReason => _ = self.unexplained.insert(*id),
                MirroredState::Gone => {}
            }
        }
    }
}

fn clearance_of(records: &RecordReader, person: &SpiffeId) -> u64 {
    records.tokens.digest(&canonical::to_vec(&records.policies.clearance(person)))
}

fn today() -> i64 {
    comity_system::now().as_micros() / DAY_MICROS
}

/// The start of a day, because a use is noted only once a day.
fn oldest_use() -> Timestamp {
    Timestamp::from_micros((today() - CURSOR_DAYS) * DAY_MICROS).unwrap_or_else(comity_system::now)
}

fn start_again(why: &str) -> AppError {
    let problem = format!("{why}: delete all that you have from this feed, and start again without a cursor");
    AppError::Precondition { reason: Reason::StartAgain, problem }
}
