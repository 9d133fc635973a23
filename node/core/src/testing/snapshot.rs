//! All data of a list state, for comparisons.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::{Attestation, Ballot, BallotId, CommandId, Entry, EntryId, ListState, MeasureId};
use crate::members::member::MemberId;
use crate::members::roster::MemberState;
use crate::members::rule::Rules;
use crate::members::spiffe::TrustDomain;
use crate::records::record::RecordId;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// Two states are equal if their snapshots are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot {
    /// Size and root of the command log.
    pub commands: (u64, Hex32),
    /// Size and root of the public log.
    pub public: (u64, Hex32),
    /// Each publication, with the leaf of the command that caused it.
    pub publications: Vec<(u64, Box<[u8]>)>,
    pub ballots: BTreeMap<BallotId, Ballot>,
    /// The order of the ballots.
    pub tabled: Vec<BallotId>,
    /// The open ballots, by number.
    pub open: BTreeMap<u64, BallotId>,
    /// The number of open ballots for each member that has some.
    pub open_counts: BTreeMap<MemberId, usize>,
    /// When open ballots are next due.
    pub deadlines: BTreeSet<(Timestamp, u64, BallotId)>,
    /// The ballot that adopted each proposal.
    pub adopted: BTreeMap<RecordId, BallotId>,
    /// All members and recipients.
    pub roster: Vec<MemberState>,
    /// Every trust domain that was ever used.
    pub domains: BTreeMap<TrustDomain, MemberId>,
    /// The rules, their version, and how often the roster has changed.
    pub rules: (Rules, u32, u64),
    /// The entry of each measure.
    pub measures: BTreeMap<(MemberId, MeasureId), EntryId>,
    /// The digests of all tabled texts.
    pub digests: BTreeSet<Hex32>,
    pub entries: BTreeMap<EntryId, Entry>,
    /// The last entry number of each year.
    pub last_numbers: BTreeMap<i16, u32>,
    /// The command ids that were used.
    pub accepted_ids: BTreeMap<CommandId, u64>,
    /// The last attestation of each member.
    pub attested: BTreeMap<MemberId, Attestation>,
    pub list_time: Timestamp,
}

impl From<&ListState> for Snapshot {
    fn from(state: &ListState) -> Self {
        Self {
            commands: (state.commands.size(), state.commands.root()),
            public: (state.public_log.size(), state.public_log.root()),
            publications: state.publications.clone(),
            ballots: state.ballots.clone(),
            tabled: state.tabled.clone(),
            open: state.open.clone(),
            open_counts: state.open_counts.iter().filter(|(_, n)| **n > 0).map(|(m, n)| (*m, *n)).collect(),
            deadlines: state.deadlines.clone(),
            adopted: state.adopted.iter().map(|(p, b)| (*p, *b)).collect(),
            roster: state.roster.iter().cloned().collect(),
            domains: state.roster.domains.clone(),
            rules: (*state.roster.rules(), state.rules_version, state.roster.version()),
            measures: state.measures.iter().map(|(key, entry)| (key.clone(), entry.clone())).collect(),
            digests: state.digests.iter().copied().collect(),
            entries: state.entries.clone(),
            last_numbers: state.last_numbers.clone(),
            accepted_ids: state.ids.leaves(),
            attested: state.attested.clone(),
            list_time: state.list_time,
        }
    }
}
