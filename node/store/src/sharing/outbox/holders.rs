//! Who has a record, from the items that were numbered for each party and from what the party has acknowledged.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::holder::{Holder, HolderState};
use comity_core::sharing::recall::Answer;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::handle::Outbox;
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::{self, sql_int};
use crate::database::sql::{Row, query, select_in};
use crate::error::StoreError;

/// A copy of an own record that a party has, or may have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SentCopy {
    pub record: RecordId,
    pub holder: Holder,
    /// Whether the record waits for a new decision for this party, which may retract it.
    pub is_queued: bool,
}

/// The items about one record for one party, the oldest first.
#[derive(Debug, Default)]
struct History {
    items: Vec<Item>,
    /// The party has every item up to this number.
    acknowledged: u64,
    /// Whether people have withdrawn or recalled the record, or taken it back from this party.
    is_taken_back: bool,
    is_queued: bool,
    answer: Option<Answer>,
}

#[derive(Debug, Clone, Copy)]
struct Item {
    number: u64,
    /// What the party may have stored under this number.
    copy: Option<(VersionId, ReleaseLevel)>,
    /// Whether it is sent as a retraction now. It may have been sent as a copy before.
    is_retraction: bool,
    is_lost_version: bool,
    at: Timestamp,
}

/// The expression `party || ''` makes both databases search by record.
const ITEMS: &str = "SELECT i.record, i.party, i.number, i.at, i.unsure, i.refused, i.level AS sent_level,
        COALESCE(i.version, i.replaced_version) AS version, COALESCE(i.level, i.replaced_level) AS level,
        p.acknowledged, r.state, r.recalled_at, q.record AS queued, b.record AS taken_back,
        COALESCE(t.number, 0) AS reported_up_to, CAST(LENGTH(r.seal_key) AS BIGINT) AS key_length, v.version AS stored_version,
        CASE WHEN r.recalled_at IS NOT NULL THEN
            (SELECT MAX(a.answer) FROM recall_party a WHERE a.record = i.record AND a.party || '' = i.party)
        END AS answer
    FROM outbox_item i JOIN record r ON r.id = i.record JOIN outbox_party p ON p.party = i.party
    LEFT JOIN outbox_taken_up t ON t.party = i.party AND t.answered_at IS NOT NULL
    LEFT JOIN record_version v ON v.record = i.record AND v.version = COALESCE(i.version, i.replaced_version)
    LEFT JOIN outbox_queue q ON q.party = i.party AND q.record = i.record
    LEFT JOIN share b ON b.party = i.party AND b.record = i.record AND b.decision = 'taken_back'
    WHERE $1 IN ('', i.party || '') AND i.record IN ";

impl Outbox {
    /// The copies of these records that one party has, or that any party has. In the order of records, then parties.
    ///
    /// INVARIANT: what was sent counts as held until a later item that replaces or retracts it is acknowledged.
    #[boxed]
    pub async fn sent_copies(
        &self,
        party: Option<MemberId>,
        records: &[RecordId],
    ) -> Result<Vec<SentCopy>, StoreError> {
        let keys = Vec::from_iter(records.iter().map(RecordId::to_string));
        let party = party.as_ref().map_or("", MemberId::as_str);
        let mut connection = self.database.read().await?;
        let mut histories = BTreeMap::<(RecordId, MemberId), History>::new();
        for row in select_in(&mut connection, ITEMS, Some(party.into()), &keys, " ORDER BY i.number").await? {
            let key = (columns::parse_column(&row, "record")?, columns::parse_column(&row, "party")?);
            histories.entry(key).or_default().add(&row)?;
        }
        let mut copies = Vec::new();
        for ((record, party), history) in histories {
            let is_queued = history.is_queued;
            copies.extend(history.holders(party).into_iter().map(|holder| SentCopy { record, holder, is_queued }));
        }
        Ok(copies)
    }

    /// Notes the number after which a party resumes. It is above its receipts if one was lost, and below them if the
    /// party's own store was restored.
    #[boxed]
    pub async fn note_position(&self, party: MemberId, number: u64) -> Result<(), StoreError> {
        let differs = query("SELECT party FROM outbox_party WHERE party = $1 AND acknowledged <> $2");
        let differs = differs.bind(party.as_str()).bind(sql_int(number));
        if differs.fetch_optional(&mut self.database.read().await?).await?.is_none() {
            return Ok(());
        }
        self.database.write(move |connection| Box::pin(set_acknowledged(connection, party, number))).await
    }
}

pub(super) async fn set_acknowledged(
    connection: &mut Connection,
    party: MemberId,
    number: u64,
) -> Result<(), StoreError> {
    let update = query("UPDATE outbox_party SET acknowledged = $2 WHERE party = $1");
    update.bind(party.as_str()).bind(sql_int(number)).execute(connection).await.map(drop)
}

impl History {
    fn add(&mut self, row: &Row) -> Result<(), StoreError> {
        self.acknowledged = columns::count(row, "acknowledged")?;
        self.is_queued = columns::text_if_any(row, "queued")?.is_some();
        self.answer = columns::parsed_if_any(row, "answer")?;
        self.is_taken_back = columns::text(row, "state")? == "withdrawn"
            || columns::instant_if_any(row, "recalled_at")?.is_some()
            || columns::text_if_any(row, "taken_back")?.is_some();
        let number = columns::count(row, "number")?;
        // After a loss the party has reported all that it holds up to that number, and these items became sure again.
        let is_unreported = columns::count(row, "unsure")? > 0 && number <= columns::count(row, "reported_up_to")?;
        // That report leaves out the copies that remain after a recall.
        let remains = matches!(self.answer, Some(Answer::Retained | Answer::CannotComply));
        let is_stored = columns::count(row, "refused")? == 0 && (remains || !is_unreported);
        let copy = match columns::text_if_any(row, "level")? {
            Some(level) if is_stored => {
                Some((columns::parse_column(row, "version")?, columns::action(&level, "level")?))
            }
            _ => None,
        };
        let is_retraction = columns::text_if_any(row, "sent_level")?.is_none();
        // An erased record has no key and no versions.
        let is_lost_version =
            columns::count(row, "key_length")? > 0 && columns::text_if_any(row, "stored_version")?.is_none();
        self.items.push(Item { number, copy, is_retraction, is_lost_version, at: columns::instant(row, "at")? });
        Ok(())
    }

    fn holders(&self, party: MemberId) -> Vec<Holder> {
        let holder = |index: usize, state| {
            let Item { copy, is_lost_version, .. } = *self.items.get(index)?;
            let (version, view) = copy?;
            Some(Holder { party, version, is_lost_version, view, since: self.first_sent(index)?, state })
        };
        match self.answer {
            Some(Answer::Destroyed) => return Vec::new(),
            // The answer does not say since when the party has retained it, so any version may remain.
            Some(Answer::Retained | Answer::CannotComply) => {
                return self
                    .widest_of_each_version()
                    .filter_map(|index| holder(index, HolderState::Retained))
                    .collect();
            }
            None => {}
        }
        let last_acknowledged = self.items.iter().rposition(|item| item.number <= self.acknowledged);
        let mut holders: Vec<Holder> = Vec::new();
        for (index, item) in self.items.iter().enumerate().skip(last_acknowledged.unwrap_or(0)) {
            if holders.iter().all(|known| Some((known.version, known.view)) != item.copy) {
                holders.extend(holder(index, self.state_of(item)));
            }
        }
        holders
    }

    /// The positions of the items that gave most of each version, the oldest first.
    fn widest_of_each_version(&self) -> impl Iterator<Item = usize> {
        let mut widest = BTreeMap::<VersionId, (ReleaseLevel, usize)>::new();
        for (index, (version, view)) in self.items.iter().enumerate().filter_map(|(at, it)| Some((at, it.copy?))) {
            widest.entry(version).and_modify(|most| *most = (view, index).max(*most)).or_insert((view, index));
        }
        BTreeSet::from_iter(widest.into_values().map(|(_, index)| index)).into_iter()
    }

    fn state_of(&self, item: &Item) -> HolderState {
        let comes_back = self.items.last().is_some_and(|last| !last.is_retraction && last.copy == item.copy);
        let is_retracted = self.items.iter().any(|later| later.number >= item.number && later.is_retraction);
        if self.is_taken_back || (is_retracted && !comes_back) {
            HolderState::Retracting
        } else if item.number <= self.acknowledged {
            HolderState::Acknowledged
        } else {
            HolderState::Sent
        }
    }

    /// INVARIANT: a copy that is sent again with other links keeps its time. A new one would tell every reader that a
    /// linked record has come or gone.
    fn first_sent(&self, index: usize) -> Option<Timestamp> {
        let copy = self.items.get(index)?.copy;
        self.items.get(..=index)?.iter().rev().take_while(|item| item.copy == copy).last().map(|item| item.at)
    }
}

#[cfg(test)]
mod tests {
    use HolderState::{Acknowledged, Retained, Retracting, Sent};

    use super::*;
    use crate::test_store::{at, member, version};

    /// A digit is that version, `-` a retraction, and `!` follows the last acknowledged item. Item N is from second N.
    fn history(items: &str) -> History {
        let acknowledged = items.find('!').unwrap_or(0) as u64;
        let item = |(letter, number): (char, u8)| {
            let copy = letter.to_digit(10).map(|digit| (version(digit as u8), ReleaseLevel::Read));
            Item {
                number: number.into(),
                copy,
                is_retraction: copy.is_none(),
                is_lost_version: false,
                at: at(number.into()),
            }
        };
        History {
            items: items.replace('!', "").chars().zip(1..).map(item).collect(),
            acknowledged,
            ..History::default()
        }
    }

    fn held(history: &History) -> Vec<(VersionId, Timestamp, HolderState)> {
        history.holders(member("DE")).iter().map(|it| (it.version, it.since, it.state)).collect()
    }

    #[test]
    fn what_was_sent_is_held_until_its_end_is_acknowledged() {
        for (items, expected) in [
            ("1", &[(1, 1, Sent)][..]),
            ("1!", &[(1, 1, Acknowledged)]),
            ("1-", &[(1, 1, Retracting)]),
            ("1!-", &[(1, 1, Retracting)]),
            ("1-!", &[]),
            ("1!2", &[(1, 1, Acknowledged), (2, 2, Sent)]),
            ("1!-2", &[(1, 1, Retracting), (2, 3, Sent)]),
            ("1!-1", &[(1, 1, Acknowledged)]),
            ("1-1!", &[(1, 3, Acknowledged)]),
            ("11!1", &[(1, 1, Acknowledged)]),
        ] {
            let expected = Vec::from_iter(expected.iter().map(|(n, second, state)| (version(*n), at(*second), *state)));
            assert_eq!(held(&history(items)), expected, "{items}");
        }
    }

    #[test]
    fn a_copy_that_people_took_back_is_held_before_its_retraction_has_a_number() {
        let taken_back = History { is_taken_back: true, ..history("1!") };
        assert_eq!(held(&taken_back), [(version(1), at(1), Retracting)]);
    }

    #[test]
    fn the_answer_to_a_recall_counts_whatever_became_of_the_retraction() {
        assert_eq!(held(&History { answer: Some(Answer::Destroyed), ..history("1!") }), []);
        let retained = History { answer: Some(Answer::Retained), ..history("1-!") };
        assert_eq!(held(&retained), [(version(1), at(1), Retained)]);
    }

    #[test]
    fn a_party_that_retains_a_record_may_have_the_widest_view_of_each_version() {
        let mut retained = History { answer: Some(Answer::Retained), ..history("11-2-!") };
        retained.items[1].copy = Some((version(1), ReleaseLevel::Discover));
        assert_eq!(held(&retained), [(version(1), at(1), Retained), (version(2), at(4), Retained)]);
    }
}
