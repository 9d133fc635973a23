//! The replicated state: the same on every node that applied the same commands.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::list::ballot::{Ballot, Procedure};
use crate::list::checked::CheckedCommand;
use crate::list::command::{BallotId, Command, CommandId, MeasureId, Motion};
use crate::list::command_log::CommandLog;
use crate::list::entry::{Entry, EntryStatus};
use crate::list::entry_id::EntryId;
use crate::list::liveness::Attestation;
use crate::list::publication::{DecidedBy, Publication};
use crate::list::used_ids::{UsedId, UsedIds};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::members::Roster;
use crate::members::rule::{self, BallotKind};
use crate::records::record::RecordId;
use crate::signatures::merkle::MerkleLog;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// What an accepted command did.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// A ballot was opened.
    Tabled(BallotId),
    /// A vote was cast.
    Voted(BallotId, MemberId),
    /// A member replaced the same vote twice. The second replacement is kept as evidence and does not count.
    Equivocated(BallotId, MemberId),
    /// A member acknowledged a ballot.
    Acknowledged(BallotId, MemberId),
    /// A member placed a hold.
    Held(BallotId, MemberId),
    /// A hold was extended.
    HoldExtended(BallotId, MemberId),
    /// A member lifted its hold.
    HoldLifted(BallotId, MemberId),
    /// A ballot was adopted and an entry listed.
    Listed(BallotId, EntryId),
    /// A ballot was adopted that listed nothing.
    Adopted(BallotId),
    /// A ballot was rejected.
    Rejected(BallotId),
    /// A ballot was withdrawn.
    Withdrawn(BallotId),
    /// A text belongs to a ballot that was not adopted, or to an annulled entry: every node erases the text with this digest.
    TextErased(Hex32),
    /// A leaf was added to the public log.
    Published(u64),
    /// Members, keys, people or rules have changed.
    RosterChanged,
    /// List time moved.
    TimeMoved(Timestamp),
}

/// The result of a command that was accepted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedCommand {
    /// The command's leaf in the command log.
    pub leaf: u64,
    pub command: CommandId,
    /// The effects. None if the command was accepted before.
    pub events: Vec<Event>,
    /// Whether the same envelope was accepted before. Then nothing is done again.
    pub repeated: bool,
}

/// What a ballot is about. Only one ballot about the same thing can be open.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Matter {
    Proposal(RecordId),
    Entry(EntryId),
    Annulment(EntryId),
    Texts(EntryId),
    Member(MemberId),
    Keys(MemberId),
    Rule(BallotKind),
    Version,
}

impl Matter {
    /// All that are about an entry.
    pub(crate) fn on_entry(entry: &EntryId) -> [Self; 3] {
        [Self::Entry(entry.clone()), Self::Annulment(entry.clone()), Self::Texts(entry.clone())]
    }

    /// `version` is that of the rules at the tabling.
    pub(crate) fn of(motion: &Motion, version: u32) -> Self {
        match motion {
            Motion::Delist { entry, ground } if ground.annuls() && version >= 4 => Self::Annulment(entry.clone()),
            Motion::List { proposal } => Self::Proposal(*proposal),
            Motion::Amend { entry, .. } | Motion::Delist { entry, .. } | Motion::Merge { entry, .. } => {
                Self::Entry(entry.clone())
            }
            Motion::EraseTexts { entry, .. } => Self::Texts(entry.clone()),
            Motion::Admit { member } => Self::Member(member.member),
            Motion::Suspend { target } | Motion::Readmit { target } | Motion::Expel { target } => Self::Member(*target),
            // Not `Member`: an open ballot on a member's keys must not delay its expulsion.
            Motion::ReplaceKeys { target, .. } => Self::Keys(*target),
            Motion::ChangeRule { kind, .. } => Self::Rule(*kind),
            Motion::RaiseVersion { .. } => Self::Version,
        }
    }
}

impl Motion {
    /// Whether an open ballot on it, tabled under one version of the rules, keeps another motion from being tabled.
    pub fn is_in_way_of(&self, tabled_under: u32, new: &Self, in_force: u32) -> bool {
        Matter::of(self, tabled_under) == Matter::of(new, in_force)
    }
}

/// The commands that prove a publication.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Evidence {
    /// The leaf of the command that tabled the ballot, which has the text. `None` if one member acted alone.
    pub tabling: Option<u64>,
    /// Leaves of the command log, each with the hash that publications use for it.
    pub commands: Vec<(u64, Hex32)>,
}

/// The end of a segment at which a state was due.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct StatePosition {
    pub(crate) commands: u64,
    pub(crate) list_time: Timestamp,
}

/// The list, its ballots, the roster and both logs. They are the same on every node that applied the same commands.
#[derive(Debug, Clone)]
pub struct ListState {
    pub(crate) genesis: Arc<Genesis>,
    pub(crate) roster: Roster,
    pub(crate) rules_version: u32,
    pub(crate) list_time: Timestamp,
    pub(crate) attested: BTreeMap<MemberId, Attestation>,
    pub(crate) ballots: BTreeMap<BallotId, Ballot>,
    /// The electorate of the newest ballot. Ballots with the same electorate share it.
    pub(crate) electorate: Arc<BTreeSet<MemberId>>,
    /// All ballots, the oldest first.
    pub(crate) tabled: Vec<BallotId>,
    /// The open ballots, the oldest first.
    pub(crate) open: BTreeMap<u64, BallotId>,
    /// The open amendments, by their proposal and number.
    pub(crate) open_amendments: BTreeMap<(RecordId, u64), BallotId>,
    /// How many open ballots each member has tabled.
    pub(crate) open_counts: BTreeMap<MemberId, usize>,
    /// What each open ballot is about.
    pub(crate) matters: BTreeMap<Matter, BallotId>,
    /// The next instant at which time changes each open ballot: instant, number, ballot.
    pub(crate) deadlines: BTreeSet<(Timestamp, u64, BallotId)>,
    /// The ballot that adopted each proposal.
    pub(crate) adopted: HashMap<RecordId, BallotId>,
    pub(crate) entries: BTreeMap<EntryId, Entry>,
    pub(crate) last_numbers: BTreeMap<i16, u32>,
    /// The entry of each measure.
    pub(crate) measures: HashMap<(MemberId, MeasureId), EntryId>,
    /// The digest of every text that was ever tabled.
    pub(crate) digests: HashSet<Hex32>,
    pub(crate) ids: UsedIds,
    pub(crate) commands: CommandLog,
    /// Where a state was last due.
    pub(crate) last_state: Option<StatePosition>,
    pub(crate) public_log: MerkleLog,
    /// The exact bytes of each publication, and the leaf of the command that caused it.
    pub(crate) publications: Vec<(u64, Box<[u8]>)>,
}

impl ListState {
    /// The newest version of the rules that this software supports.
    pub const SUPPORTED_RULES: u32 = rule::SUPPORTED_VERSION;

    /// The state before any command.
    pub fn new(genesis: Arc<Genesis>) -> Self {
        let roster = Roster::new(&genesis);
        Self::with_roster(genesis, roster)
    }

    /// An empty list with these members.
    pub(crate) fn with_roster(genesis: Arc<Genesis>, roster: Roster) -> Self {
        Self {
            roster,
            rules_version: genesis.document().rules_version,
            list_time: genesis.document().created,
            genesis,
            attested: BTreeMap::new(),
            ballots: BTreeMap::new(),
            electorate: Arc::default(),
            tabled: Vec::new(),
            open: BTreeMap::new(),
            open_amendments: BTreeMap::new(),
            open_counts: BTreeMap::new(),
            matters: BTreeMap::new(),
            deadlines: BTreeSet::new(),
            adopted: HashMap::new(),
            entries: BTreeMap::new(),
            last_numbers: BTreeMap::new(),
            measures: HashMap::new(),
            digests: HashSet::new(),
            ids: UsedIds::default(),
            commands: CommandLog::default(),
            last_state: None,
            public_log: MerkleLog::default(),
            publications: Vec::new(),
        }
    }

    pub fn genesis(&self) -> &Arc<Genesis> {
        &self.genesis
    }

    pub fn roster(&self) -> &Roster {
        &self.roster
    }

    /// The version of the rules that is in force.
    pub fn rules_version(&self) -> u32 {
        self.rules_version
    }

    /// List time: the latest instant that nodes of more than half of the voting members have said has passed.
    pub fn list_time(&self) -> Timestamp {
        self.list_time
    }

    /// The last attestation of a member's node.
    pub fn attested(&self, member: MemberId) -> Option<Attestation> {
        self.attested.get(&member).copied()
    }

    pub fn ballot(&self, id: &BallotId) -> Option<&Ballot> {
        self.ballots.get(id)
    }

    /// Whether a member's node has been silent for more than two hours. Then the member's silence is no consent.
    pub fn is_unheard(&self, member: MemberId) -> bool {
        !self.attested(member).is_some_and(|attested| attested.heard_lately(self.list_time))
    }

    /// The members whose silence on a ballot does not count, because their nodes were not heard or their decision key is revoked. For a
    /// closed ballot: as it was when the ballot's time ended. Only from version 2 of the rules on.
    pub fn unheard_on(&self, ballot: &Ballot) -> Vec<MemberId> {
        let (of_electorate, then) = match &ballot.procedure {
            Procedure::Consents(_) => return Vec::new(),
            Procedure::Silence(silence) => (silence.present(&ballot.electorate).collect(), &silence.unheard),
            Procedure::ReverseSilence(reverse) => {
                (ballot.electorate.iter().copied().collect::<Vec<_>>(), &reverse.unheard)
            }
        };
        if !ballot.is_open() || ballot.rules_version < 2 {
            return then.iter().copied().collect();
        }
        let silent = of_electorate.into_iter().filter(|member| !ballot.has_spoken(*member));
        let cannot_vote = |member| self.roster.get(member).is_some_and(|standing| standing.decision_revoked);
        silent.filter(|member| self.is_unheard(*member) || cannot_vote(*member)).collect()
    }

    /// All ballots, the oldest first.
    pub fn ballots(&self) -> impl DoubleEndedIterator<Item = &Ballot> {
        self.tabled.iter().filter_map(|id| self.ballots.get(id))
    }

    /// The open ballots, the oldest first.
    pub fn open_ballots(&self) -> impl DoubleEndedIterator<Item = &Ballot> {
        self.open.values().filter_map(|id| self.ballots.get(id))
    }

    /// The ballots whose id begins with these hexadecimal digits; at most `limit`.
    pub fn ballots_with_prefix(&self, digits: &str, limit: usize) -> Vec<&Ballot> {
        let Ok(lowest) = format!("{digits:0<64}").parse::<BallotId>() else { return Vec::new() };
        let from_lowest = self.ballots.range(lowest..).map(|(_, ballot)| ballot);
        from_lowest.take_while(|ballot| ballot.id.to_string().starts_with(digits)).take(limit).collect()
    }

    /// The ballot on a proposal: the open one, or the one that adopted it.
    pub fn ballot_of(&self, proposal: RecordId) -> Option<&Ballot> {
        let amendment = || self.open_amendments.range((proposal, 0)..=(proposal, u64::MAX)).next().map(|(_, id)| id);
        let listing = self.matters.get(&Matter::Proposal(proposal)).or_else(|| self.adopted.get(&proposal));
        listing.or_else(amendment).and_then(|id| self.ballots.get(id))
    }

    /// The open ballot that keeps a motion from being tabled, because it is about the same matter.
    pub fn ballot_in_the_way(&self, motion: &Motion) -> Option<&Ballot> {
        self.ballots.get(self.matters.get(&Matter::of(motion, self.rules_version))?)
    }

    /// The open ballots that would change an entry.
    pub(crate) fn open_on(&self, entry: &EntryId) -> Vec<BallotId> {
        Matter::on_entry(entry).iter().filter_map(|matter| self.matters.get(matter)).copied().collect()
    }

    /// The next instant, in list time, at which time alone changes a ballot.
    pub fn next_deadline(&self) -> Option<Timestamp> {
        self.deadlines.first().map(|(at, _, _)| *at)
    }

    /// An entry, whatever its status.
    pub fn entry(&self, id: &EntryId) -> Option<&Entry> {
        self.entries.get(id)
    }

    /// Whether the entry was annulled, or one that it was merged into. Then its texts are erased.
    pub fn is_annulled(&self, id: &EntryId) -> bool {
        let status = self.after_mergers(id).map(|entry| &entry.status);
        matches!(status, Some(EntryStatus::Delisted { ground, .. }) if ground.annuls())
    }

    /// The entry that stands for this one's subject today: itself, unless it was merged.
    pub fn after_mergers(&self, id: &EntryId) -> Option<&Entry> {
        let mut entry = self.entries.get(id)?;
        // This ends: an entry is never merged into one that was merged into it.
        while let EntryStatus::Merged { into, .. } = &entry.status {
            entry = self.entries.get(into)?;
        }
        Some(entry)
    }

    /// Whether an entry was delisted, and not annulled.
    pub fn is_only_delisted(&self, id: &EntryId) -> bool {
        let status = self.entries.get(id).map(|entry| &entry.status);
        matches!(status, Some(EntryStatus::Delisted { ground, .. }) if !ground.annuls())
    }

    /// Entries in the order of their numbers, beginning after `after`, whatever their status.
    pub fn entries_after(&self, after: Option<&EntryId>) -> impl Iterator<Item = &Entry> {
        use std::ops::Bound::{Excluded, Unbounded};
        let from = after.map_or(Unbounded, |id| Excluded(id.clone()));
        self.entries.range((from, Unbounded)).map(|(_, entry)| entry)
    }

    /// Whether a member has ever attached a measure with this id, to any entry.
    pub fn is_measure_id_used(&self, member: MemberId, id: &MeasureId) -> bool {
        self.measures.contains_key(&(member, id.clone()))
    }

    /// How many entries there ever were.
    pub fn entry_count(&self) -> usize {
        self.entries.len()
    }

    pub fn commands(&self) -> &CommandLog {
        &self.commands
    }

    /// The leaf hash of an accepted command, if it is in one of the last segments.
    pub fn command_leaf(&self, leaf: u64) -> Option<Hex32> {
        self.commands.leaf(leaf)
    }

    /// Whether every node stores the state as it is now, and cosigns it from version 3 of the rules on.
    pub fn is_state_due(&self) -> bool {
        self.last_state.is_some_and(|last| last.commands == self.commands.size())
    }

    pub fn public_log(&self) -> &MerkleLog {
        &self.public_log
    }

    /// The exact bytes of a leaf of the public log.
    pub fn publication(&self, leaf: u64) -> Option<&[u8]> {
        usize::try_from(leaf).ok().and_then(|n| self.publications.get(n)).map(|(_, bytes)| bytes.as_ref())
    }

    /// The publications about an entry, the oldest first.
    pub(crate) fn publications_of(&self, entry: &Entry) -> impl DoubleEndedIterator<Item = Publication> {
        entry.history.iter().filter_map(|leaf| Publication::from_bytes(self.publication(*leaf)?).ok())
    }

    /// The leaf of the command log that caused a publication.
    pub fn cause_of(&self, publication: u64) -> Option<u64> {
        usize::try_from(publication).ok().and_then(|n| self.publications.get(n)).map(|(leaf, _)| *leaf)
    }

    /// The commands that prove a publication, in the order of an export.
    pub fn evidence(&self, publication: u64) -> Option<Evidence> {
        let cause = self.cause_of(publication)?;
        let read = Publication::from_bytes(self.publication(publication)?).ok()?;
        Some(match read.by {
            DecidedBy::Member(consent) => Evidence { tabling: None, commands: vec![(cause, consent.command)] },
            DecidedBy::Ballot(decided) => {
                let ballot = self.ballots.get(&decided.ballot)?;
                let mut commands = vec![(ballot.leaf, ballot.public_hash)];
                for consent in &decided.consents {
                    commands.push((ballot.votes.get(&consent.member)?.leaf, consent.command));
                }
                for consent in &decided.silent {
                    commands.push((ballot.silence()?.acknowledged.get(&consent.member)?.leaf, consent.command));
                }
                Evidence { tabling: Some(ballot.leaf), commands }
            }
        })
    }

    /// The size of the public log when the command log had `commands` leaves.
    pub fn public_size_at(&self, commands: u64) -> u64 {
        self.publications.partition_point(|(leaf, _)| *leaf < commands) as u64
    }

    /// The leaf of an accepted command, if its id is still known: see `used_ids.rs`.
    pub fn accepted_at(&self, command: CommandId) -> Option<u64> {
        self.ids.get(command).map(|used| used.leaf)
    }

    /// The id of an accepted command with its leaf and hash, if it is still known.
    pub fn used_id(&self, command: CommandId) -> Option<UsedId> {
        self.ids.get(command)
    }

    /// Whether exactly this command is known as accepted. A tabling is known for ever.
    pub fn holds(&self, checked: &CheckedCommand) -> bool {
        match self.ids.get(checked.command().id()) {
            Some(used) => used.hash == checked.leaf_hash(),
            None => {
                matches!(checked.command(), Command::Table(_)) && self.ballots.contains_key(&checked.payload_hash())
            }
        }
    }

    /// Whether the id of every past command decides what is accepted, as under versions 1 and 2 of the rules. Then the list has them all,
    /// unless it was restored or [`Self::drop_ids_below`] was called. In these cases the caller keeps an index of the others, and calls
    /// [`Self::recall_ids`] before it applies commands.
    pub fn needs_old_ids(&self) -> bool {
        self.rules_version < 3
    }

    /// The ids before this leaf that an index may lack, in no order.
    pub fn ids_below(&self, leaf: u64) -> Vec<UsedId> {
        self.ids.kept_below(leaf)
    }

    /// Frees the memory of the ids before this leaf, after they were written to an index.
    pub fn drop_ids_below(&mut self, leaf: u64) {
        self.ids.drop_below(leaf);
    }

    /// Adds what an index has about the ids of the next commands. Ids of leaves that this list does not have yet are ignored.
    pub fn recall_ids(&mut self, found: impl IntoIterator<Item = UsedId>) {
        if self.needs_old_ids() {
            let size = self.commands.size();
            found.into_iter().filter(|used| used.leaf < size).for_each(|used| self.ids.keep(used));
        }
    }

    /// Adds the next ballot, open or closed, to everything by which ballots are found, except the deadlines.
    pub(crate) fn add_ballot(&mut self, mut ballot: Ballot) {
        let (id, number) = (ballot.id, ballot.number);
        // Most ballots have the electorate of the one before.
        if self.electorate != ballot.electorate {
            self.electorate = ballot.electorate;
        }
        ballot.electorate = Arc::clone(&self.electorate);
        if ballot.is_open() {
            *self.open_counts.entry(ballot.proposer).or_default() += 1;
            self.open.insert(number, id);
            if let Motion::Amend { proposal, .. } = ballot.motion {
                self.open_amendments.insert((proposal, number), id);
            }
            self.matters.insert(Matter::of(&ballot.motion, ballot.rules_version), id);
        }
        self.digests.insert(ballot.public_part);
        self.tabled.push(id);
        self.ballots.insert(id, ballot);
    }
}
