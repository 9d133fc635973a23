//! Carries out adopted motions and publishes them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::list::apply::Step;
use crate::list::ballot::{Ballot, Procedure};
use crate::list::command::{Choice, Ground, Motion, ReplacedKeys};
use crate::list::entry::{Entry, EntryStatus};
use crate::list::entry_id::EntryId;
use crate::list::publication::{
    AdoptedBallot, Consent, DecidedBy, Publication, PublishedEvent, PublishedMember, PublishedProcedure,
};
use crate::list::state::{Event, ListState};
use crate::members::calendar::months_after;
use crate::members::genesis::RosterMember;
use crate::members::member::MemberId;
use crate::members::roster::{MemberState, MemberStatus};
use crate::members::rule::Rule;
use crate::records::record::RecordId;
use crate::values::canonical::Hex32;

impl ListState {
    /// Whether an adopted ballot can still be carried out. Otherwise the reason why not.
    pub(super) fn enactable_now(&self, ballot: &Ballot) -> Result<(), &'static str> {
        self.enactable_under(&ballot.motion, ballot.rules_version).map_err(|refusal| refusal.reason())?;
        // INVARIANT: while an entry has measures in force, only its own proposer can have it delisted by reverse silence.
        if let (Procedure::ReverseSilence(_), Some(id)) = (&ballot.procedure, ballot.motion.entry())
            && !self.is_for_reverse_silence(id, ballot.proposer)
        {
            return Err(self.listed_entry(id).map_or_else(|refusal| refusal.reason(), |_| "MEASURE_IN_FORCE"));
        }
        if matches!(ballot.motion, Motion::List { .. }) && self.next_number() > EntryId::MAX_NUMBER {
            return Err("ENTRY_NUMBERS_SPENT");
        }
        Ok(())
    }

    /// Whether this member's delisting of an entry is decided by reverse silence: the member proposed the entry, or every measure on it has
    /// ended and another member had one.
    ///
    /// INVARIANT: the second counts only while it is listed. Otherwise any one member could erase a former entry.
    pub(super) fn is_for_reverse_silence(&self, entry: &EntryId, member: MemberId) -> bool {
        self.entries
            .get(entry)
            .is_some_and(|entry| entry.proposer == member || entry.is_listed() && entry.all_measures_ended(member))
    }

    fn next_number(&self) -> u32 {
        self.last_numbers.get(&self.list_time.year()).copied().unwrap_or(0).saturating_add(1)
    }

    /// Carries out a ballot. Returns the entry if it listed one.
    pub(super) fn enact(&mut self, ballot: &Ballot, step: &mut Step<'_>) -> Option<EntryId> {
        match &ballot.motion {
            Motion::List { proposal } => return Some(self.list(ballot, *proposal, step)),
            Motion::Amend { entry, proposal } => self.amend(ballot, entry, *proposal, step),
            Motion::Delist { entry, ground } => self.delist(ballot, entry, *ground, step),
            Motion::Merge { entry, into } => self.merge(ballot, entry, into, step),
            Motion::EraseTexts { entry, count } => {
                self.publish(
                    PublishedEvent::TextsErased { entry: entry.clone(), count: *count },
                    decided_by(ballot),
                    step,
                );
            }
            Motion::Admit { member } => self.admit(ballot, member, step),
            Motion::Suspend { target } => {
                self.set_status(*target, MemberStatus::Suspended, step);
                self.publish(PublishedEvent::Suspended { member: *target }, decided_by(ballot), step);
            }
            Motion::Readmit { target } => {
                self.set_status(*target, MemberStatus::Active, step);
                self.publish(PublishedEvent::Readmitted { member: *target }, decided_by(ballot), step);
            }
            Motion::Expel { target } => {
                self.set_status(*target, MemberStatus::Expelled, step);
                self.publish(PublishedEvent::Expelled { member: *target }, decided_by(ballot), step);
            }
            Motion::ReplaceKeys { target, keys } => self.replace_keys(ballot, *target, keys, step),
            Motion::ChangeRule { kind, rule } => {
                self.roster.rules.set(*kind, *rule);
                self.roster_changed(step);
                self.publish(PublishedEvent::RuleChanged { kind: *kind, rule: *rule }, decided_by(ballot), step);
            }
            Motion::RaiseVersion { version } => {
                self.rules_version = *version;
                self.publish(PublishedEvent::VersionRaised { version: *version }, decided_by(ballot), step);
            }
        }
        None
    }

    fn list(&mut self, ballot: &Ballot, proposal: RecordId, step: &mut Step<'_>) -> EntryId {
        let (year, number) = (self.list_time.year(), self.next_number());
        let id = EntryId::new(&self.genesis.document().entry_prefix, year, number);
        self.last_numbers.insert(year, number);
        self.adopted.insert(proposal, ballot.id);
        let consents = ballot.votes.iter().filter(|(_, vote)| vote.choice == Choice::Yes).map(|(member, _)| *member);
        let entry = Entry {
            id: id.clone(),
            status: EntryStatus::Listed,
            ballot: ballot.id,
            proposer: ballot.proposer,
            proposal,
            public_part: ballot.public_part,
            listed_at: self.list_time,
            review_due: months_after(self.list_time, self.roster.rules().review_months),
            consents: consents.collect(),
            command_leaf: step.leaf,
            public_leaf: self.public_log.size(),
            history: Vec::new(),
            measures: Vec::new(),
        };
        self.entries.insert(id.clone(), entry);
        self.publish(PublishedEvent::Listed { entry: id.clone() }, decided_by(ballot), step);
        id
    }

    fn amend(&mut self, ballot: &Ballot, entry: &EntryId, proposal: RecordId, step: &mut Step<'_>) {
        self.adopted.insert(proposal, ballot.id);
        let due = months_after(self.list_time, self.roster.rules().review_months);
        if let Some(entry) = self.entries.get_mut(entry) {
            entry.public_part = ballot.public_part;
            entry.review_due = due;
        }
        self.publish(PublishedEvent::Amended { entry: entry.clone() }, decided_by(ballot), step);
    }

    fn delist(&mut self, ballot: &Ballot, id: &EntryId, ground: Ground, step: &mut Step<'_>) {
        if let Some(entry) = self.entries.get_mut(id) {
            let at = if let EntryStatus::Delisted { at, .. } = entry.status { at } else { self.list_time };
            entry.status = EntryStatus::Delisted { ground, at };
        }
        self.publish(PublishedEvent::Delisted { entry: id.clone(), ground }, decided_by(ballot), step);
        if ground.annuls() {
            // The subject should never have been listed, so every text about it is erased.
            let texts = self.texts_of(id);
            step.events.extend(texts.into_iter().map(Event::TextErased));
        }
    }

    /// The entries that were annulled from this leaf of the public log on, each with the digests of its texts.
    pub fn annulled_since(&self, leaf: u64) -> Vec<(EntryId, Vec<Hex32>)> {
        let annulled = |leaf| match Publication::from_bytes(self.publication(leaf)?).ok()?.event {
            PublishedEvent::Delisted { entry, ground } if ground.annuls() => {
                Some((entry.clone(), Vec::from_iter(self.texts_of(&entry))))
            }
            _ => None,
        };
        (leaf..self.public_log().size()).filter_map(annulled).collect()
    }

    /// An entry and all entries that were merged into it: they are one subject.
    pub(super) fn merged_into<'a>(&'a self, id: &'a EntryId) -> Vec<&'a EntryId> {
        let mut redirects: BTreeMap<&EntryId, Vec<&EntryId>> = BTreeMap::new();
        for entry in self.entries.values() {
            if let EntryStatus::Merged { into, .. } = &entry.status {
                redirects.entry(into).or_default().push(&entry.id);
            }
        }
        let mut found = vec![id];
        let mut at = 0;
        // No entry is found twice: an entry is never merged into one that was merged into it.
        while let Some(target) = found.get(at).copied() {
            found.extend(redirects.remove(target).unwrap_or_default());
            at += 1;
        }
        found
    }

    /// Whether a member proposed an entry and all entries that were merged into it.
    pub(super) fn has_proposed_all_of(&self, id: &EntryId, member: MemberId) -> bool {
        let proposer = |id: &&EntryId| self.entries.get(*id).map(|entry| entry.proposer);
        self.merged_into(id).iter().all(|id| proposer(id) == Some(member))
    }

    /// After a merge, an open delisting is no longer its proposer's own mistake if another member proposed a part of the entry.
    fn note_merged(&mut self, into: &EntryId) {
        for open in self.open_on(into) {
            let Some(proposer) = self.ballots.get(&open).map(|ballot| ballot.proposer) else { continue };
            let has_all = self.has_proposed_all_of(into, proposer);
            let procedure = self.ballots.get_mut(&open).map(|ballot| &mut ballot.procedure);
            if let Some(Procedure::ReverseSilence(reverse)) = procedure {
                reverse.by_entrys_proposer &= has_all;
            }
        }
    }

    /// The digests of every text about an entry's subject: those of the entries merged into it, and the reasons for the merges, too.
    pub fn texts_of(&self, id: &EntryId) -> BTreeSet<Hex32> {
        let histories = self.merged_into(id).into_iter().filter_map(|id| self.entries.get(id));
        let read = histories.flat_map(|entry| self.publications_of(entry));
        read.filter_map(|publication| match (publication.event, publication.by) {
            (event, DecidedBy::Ballot(decided)) if event.has_text_of_subject() => Some(decided.public_part),
            _ => None,
        })
        .collect()
    }

    fn merge(&mut self, ballot: &Ballot, id: &EntryId, into: &EntryId, step: &mut Step<'_>) {
        let at = self.list_time;
        let measures = match self.entries.get_mut(id) {
            Some(entry) => {
                entry.status = EntryStatus::Merged { into: into.clone(), at };
                std::mem::take(&mut entry.measures)
            }
            None => Vec::new(),
        };
        for attached in &measures {
            self.measures.insert((attached.member, attached.measure.id.clone()), into.clone());
        }
        if let Some(entry) = self.entries.get_mut(into) {
            entry.measures.extend(measures);
            // The merge belongs to the history of both entries.
            entry.history.push(self.public_log.size());
        }
        self.note_merged(into);
        self.publish(PublishedEvent::Merged { entry: id.clone(), into: into.clone() }, decided_by(ballot), step);
    }

    fn admit(&mut self, ballot: &Ballot, row: &RosterMember, step: &mut Step<'_>) {
        // A member that was expelled and comes back gets a new node number.
        let incarnation = self.roster.get(row.member).map_or(1, |before| before.incarnation.saturating_add(1));
        Arc::make_mut(&mut self.roster.keyring).add_row(row);
        self.roster.domains.insert(row.trust_domain.clone(), row.member);
        let standing = MemberState::admitted(row.clone(), self.list_time, incarnation);
        self.roster.members.insert(row.member, standing);
        self.roster_changed(step);
        self.publish(PublishedEvent::Admitted { member: PublishedMember::from(row) }, decided_by(ballot), step);
    }

    fn set_status(&mut self, member: MemberId, status: MemberStatus, step: &mut Step<'_>) {
        let since = self.list_time;
        if let Some(standing) = self.roster.members.get_mut(&member) {
            standing.status = status;
            standing.since = since;
        }
        self.roster_changed(step);
    }

    fn replace_keys(&mut self, ballot: &Ballot, target: MemberId, keys: &ReplacedKeys, step: &mut Step<'_>) {
        // Attestations with the lost key do not count any more. Without its keys the member could not object, so it counts as absent.
        self.attested.remove(&target);
        self.mark_absent(target);
        let Some(standing) = self.roster.members.get_mut(&target) else { return };
        let row = RosterMember {
            decision_key: keys.decision_key,
            node_key: keys.node_key,
            recovery_key: keys.recovery_key,
            roots_pem: keys.roots_pem.clone(),
            endpoint: keys.endpoint.clone(),
            ..standing.row.clone()
        };
        let (status, since) = (standing.status, standing.since);
        // A thief of the keys may have registered people, so the member must register its own again.
        *standing = MemberState { status, since, ..MemberState::admitted(row.clone(), since, keys.incarnation) };
        Arc::make_mut(&mut self.roster.keyring).add_row(&row);
        self.roster_changed(step);
        self.publish(PublishedEvent::KeysReplaced { member: PublishedMember::from(&row) }, decided_by(ballot), step);
    }
}

/// The part of an adopted ballot that is published.
fn decided_by(ballot: &Ballot) -> DecidedBy {
    let yes = ballot.votes.iter().filter(|(_, vote)| vote.choice == Choice::Yes);
    let consents = yes.map(|(member, vote)| Consent { member: *member, command: vote.public_hash }).collect();
    let (mut silent, mut absent) = (Vec::new(), Vec::new());
    let procedure = match &ballot.procedure {
        Procedure::Consents(rule) => PublishedProcedure::Rule(*rule),
        Procedure::ReverseSilence(reverse) if ballot.delists_early(reverse) => PublishedProcedure::EarlyDelisting,
        Procedure::ReverseSilence(reverse) => {
            absent.extend(&reverse.unheard);
            PublishedProcedure::ReverseSilence { days: reverse.days }
        }
        Procedure::Silence(silence) => {
            for member in ballot.electorate.iter() {
                match silence.acknowledged.get(member) {
                    Some(acknowledged) => {
                        silent.push(Consent { member: *member, command: acknowledged.public_hash });
                    }
                    None => absent.push(*member),
                }
            }
            PublishedProcedure::Rule(Rule::NoObjection(silence.rule))
        }
    };
    DecidedBy::Ballot(Box::new(AdoptedBallot {
        ballot: ballot.id,
        proposer: ballot.proposer,
        public_part: ballot.public_part,
        rules_version: ballot.rules_version,
        procedure,
        electorate: ballot.electorate.iter().copied().collect(),
        consents,
        silent,
        absent,
    }))
}
