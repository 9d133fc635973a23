//! Notices expulsions in the roster, so that nothing returns to a state with a new admission.
//!
//! The roster keeps no history, and a recipient's node has no list to look one up in. So the node stores what it has
//! last seen of each party, and compares.

use std::collections::BTreeMap;

use comity_core::members::roster::{MemberState, MemberStatus};
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical;
use comity_core::{MemberId, Timestamp};
use comity_store::sharing::expulsions::MEMBERSHIPS;
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// What the roster said of a party when this node last looked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Membership {
    is_expelled: bool,
    since: Timestamp,
    incarnation: u32,
    recovery_key: PublicKey,
    was_ever_expelled: bool,
}

impl Membership {
    fn of(standing: &MemberState) -> Self {
        let is_expelled = standing.status == MemberStatus::Expelled;
        let MemberState { since, incarnation, row, .. } = standing;
        Self {
            is_expelled,
            since: *since,
            incarnation: *incarnation,
            recovery_key: row.recovery_key,
            was_ever_expelled: is_expelled,
        }
    }

    /// A node that is catching up has an older roster than its store has seen.
    fn is_older_than(&self, seen: &Self) -> bool {
        self.since < seen.since || self.incarnation < seen.incarnation
    }

    /// Whether the party was expelled or admitted anew in between. Only an admission changes the time of the status,
    /// the number of the node and the recovery key together. A node that has missed both a suspension and a replacement
    /// of all keys cannot tell them from that, and pauses, too.
    fn shows_expulsion_since(&self, seen: &Self) -> bool {
        let is_admitted_anew =
            self.since != seen.since && self.incarnation > seen.incarnation && self.recovery_key != seen.recovery_key;
        self.is_expelled != seen.is_expelled || is_admitted_anew
    }
}

impl Policies {
    /// Pauses the shares of the parties that the roster shows as newly expelled, and makes their policies unconfirmed.
    ///
    /// INVARIANT: this comes before anything is decided or shared under a changed roster.
    ///
    /// # Errors
    /// The store failed.
    #[boxed]
    pub async fn note_expulsions(&self) -> Result<(), AppError> {
        let mut seen = self.seen_memberships.lock().await;
        let version = self.members.roster(|roster| roster.version());
        if seen.roster_version == Some(version) {
            return Ok(());
        }
        let before = self.stored_memberships().await?;
        let mut after = before.clone();
        let mut expelled = Vec::new();
        let others = self.members.roster(|roster| {
            let others = roster.iter().filter(|standing| standing.row.member != self.members.member());
            others.map(|standing| (standing.row.member, Membership::of(standing))).collect::<Vec<_>>()
        });
        for (party, mut now) in others {
            let last = before.get(&party);
            if last.is_some_and(|last| now.is_older_than(last)) {
                continue;
            }
            let is_news = last.map_or(now.is_expelled, |last| now.shows_expulsion_since(last));
            now.was_ever_expelled = is_news || last.is_some_and(|last| last.was_ever_expelled);
            expelled.extend(is_news.then_some(party));
            after.insert(party, now);
        }
        if after != before {
            let text = String::from_utf8_lossy(&canonical::to_vec(&after)).into_owned();
            self.store.expulsions().note(expelled, text).await.map_err(InternalError::Store)?;
        }
        if after.values().any(|membership| membership.was_ever_expelled) {
            self.load_unconfirmed().await?;
        }
        seen.roster_version = Some(version);
        Ok(())
    }

    async fn stored_memberships(&self) -> Result<BTreeMap<MemberId, Membership>, InternalError> {
        let Some(text) = self.store.metadata().get(MEMBERSHIPS).await.map_err(InternalError::Store)? else {
            return Ok(BTreeMap::new());
        };
        let corrupt = |problem: String| InternalError::Corrupt { what: "note on memberships", problem };
        canonical::from_slice(text.as_bytes()).map_err(|error| corrupt(error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use comity_core::list::Motion;
    use comity_core::testing::{Federation, History, member, roster_member};

    use super::*;

    #[test]
    fn an_expulsion_shows_even_if_it_is_over_and_a_suspension_is_none() {
        let mut history = History::new(Federation::with(4, |_| {}));
        let target = member("AU");
        let mut after = |motion: Option<Motion>| {
            if let Some(motion) = motion {
                history.decide(member("FR"), motion);
            }
            Membership::of(history.state.roster().get(target).unwrap())
        };
        let founded = after(None);
        let suspended = after(Some(Motion::Suspend { target }));
        let readmitted = after(Some(Motion::Readmit { target }));
        let expelled = after(Some(Motion::Expel { target }));
        let anew = Membership {
            is_expelled: false,
            incarnation: 2,
            recovery_key: roster_member(40, target).recovery_key,
            since: Timestamp::MAX,
            ..expelled.clone()
        };
        let replaced = Membership { since: founded.since, ..anew.clone() };
        for (seen, now, is_expulsion) in [
            (&founded, &suspended, false),
            (&founded, &readmitted, false),
            (&founded, &replaced, false),
            (&readmitted, &expelled, true),
            (&expelled, &expelled, false),
            (&expelled, &anew, true),
            (&founded, &anew, true),
        ] {
            assert_eq!(now.shows_expulsion_since(seen), is_expulsion, "{seen:?} {now:?}");
        }
        assert!(founded.is_older_than(&anew));
    }
}
