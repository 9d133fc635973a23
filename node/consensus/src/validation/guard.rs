//! Checks messages from peers before openraft gets them, because openraft trusts its leader.
//!
//! A leader that lies can delay, withhold or show different things to different nodes. It must not be able to forge commands, to change
//! committed entries or to stop a node.

use std::collections::BTreeSet;

use comity_core::list::ListState;
use comity_core::members::roster::MemberState;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Role};
use comity_identity::Peer;
use openraft::EntryPayload;

use crate::log_store::LogStore;
use crate::members::membership;
use crate::state::applied::AppliedList;
use crate::state::verify;
use crate::transport::sender::KnownSender;
use crate::transport::wire::{AppendRequest, Sender, SnapshotOffer, TransferRequest, VoteRequest};
use crate::types::{Command, Entry, Keys, LogId, Membership, NodeId, Vote};
use crate::validation::peer_answer::TERM_MAX_STEP;
use crate::validation::rejection::PeerRejection;

/// The commands in a message.
pub(crate) fn commands_of(request: &AppendRequest) -> impl Iterator<Item = &Command> {
    request.entries.iter().filter_map(|entry| match &entry.payload {
        EntryPayload::Normal(command) => Some(command),
        EntryPayload::Blank | EntryPayload::Membership(_) => None,
    })
}

/// Checks messages for one node.
pub(crate) struct Guard {
    pub(crate) own: Sender,
    pub(crate) own_member: MemberId,
    pub(crate) log: LogStore,
    pub(crate) applied: AppliedList,
}

impl Guard {
    /// Accepts the node of a voting member.
    ///
    /// INVARIANT: the federation and the node in the message are those of the certificate and of this node's genesis.
    pub(crate) fn sender(&self, peer: Option<&Peer>, claimed: Sender) -> Result<KnownSender, PeerRejection> {
        self.known(peer, claimed, &BTreeSet::new())
    }

    /// Accepts the node of a voting member, and a node without a vote that the membership still needs. For Raft's own messages.
    pub(crate) fn raft_sender(&self, peer: Option<&Peer>, claimed: Sender) -> Result<KnownSender, PeerRejection> {
        self.known(peer, claimed, &self.applied.needed())
    }

    fn known(
        &self,
        peer: Option<&Peer>,
        claimed: Sender,
        needed: &BTreeSet<NodeId>,
    ) -> Result<KnownSender, PeerRejection> {
        let peer = peer.ok_or(PeerRejection::NoIdentity)?;
        if peer.role() != Role::Node {
            return Err(PeerRejection::NotANode(peer.role()));
        }
        let member = peer.member;
        if claimed.federation != self.own.federation {
            let (theirs, ours) = (claimed.federation, self.own.federation);
            return Err(PeerRejection::OtherFederation { peer: member, theirs, own: self.own_member, ours });
        }
        let actual = self.applied.roster(|roster| {
            let voter = roster.voters().get(&member).map(|voter| voter.node_id);
            voter.or_else(|| roster.get(member).map(MemberState::node_id).filter(|node| needed.contains(node)))
        });
        let actual = actual.ok_or(PeerRejection::NotAVoter(member))?;
        if actual != claimed.node {
            return Err(PeerRejection::OtherSender { peer: member, claimed: claimed.node, actual });
        }
        Ok(KnownSender { member, node: actual })
    }

    fn vote(&self, from: KnownSender, vote: &Vote, known_term: u64) -> Result<(), PeerRejection> {
        let (peer, leader, term) = (from.member, vote.leader_id.node_id, vote.leader_id.term);
        if leader != from.node {
            return Err(PeerRejection::OthersVote { peer, leader });
        }
        if term > known_term.saturating_add(TERM_MAX_STEP) {
            return Err(PeerRejection::TermTooFar { peer, term, known: known_term });
        }
        Ok(())
    }

    pub(crate) fn vote_request(
        &self,
        from: KnownSender,
        request: &VoteRequest,
        known_term: u64,
    ) -> Result<(), PeerRejection> {
        self.vote(from, &request.vote, known_term)
    }

    pub(crate) fn transfer(
        &self,
        from: KnownSender,
        request: &TransferRequest,
        known_term: u64,
    ) -> Result<(), PeerRejection> {
        self.vote(from, request.from_leader(), known_term)
    }

    /// INVARIANT: after this check, the command of each entry is verified, no committed entry changes, and the membership is one that the
    /// roster asks for.
    pub(crate) async fn append(
        &self,
        from: KnownSender,
        request: &mut AppendRequest,
        known_term: u64,
    ) -> Result<(), PeerRejection> {
        let peer = from.member;
        self.vote(from, &request.vote, known_term)?;
        if !request.vote.committed {
            return Err(PeerRejection::VoteNotCommitted(peer));
        }
        self.keeps_committed(peer, request).await?;
        let keys = self.applied.keys();
        verify::all(&keys, commands_of(request)).await;
        self.take_repetitions(request, &keys).await?;
        for entry in &request.entries {
            match &entry.payload {
                EntryPayload::Blank => {}
                // Checked once everything before it is applied.
                EntryPayload::Membership(_) => {}
                EntryPayload::Normal(command) => {
                    if let Err(refusal) = command.check(&keys) {
                        let (index, refusal) = (entry.log_id.index, refusal.clone());
                        return Err(PeerRejection::Forged { peer, index, refusal });
                    }
                }
            }
        }
        Ok(())
    }

    /// Checks a new membership, once everything committed before it is applied.
    pub(crate) fn membership(
        &self,
        from: KnownSender,
        current: &Membership,
        proposed: &Membership,
    ) -> Result<(), PeerRejection> {
        let fits = self.applied.read(|list| membership::is_asked_for(list, list.commands().size(), current, proposed));
        if fits { Ok(()) } else { Err(PeerRejection::OtherMembership(from.member)) }
    }

    /// Checks a membership against the list that follows from a snapshot or from this node's log; without `list`, against the applied list.
    /// `since` is the size of the command log for which the current membership was valid.
    pub(crate) fn check_future_membership(
        &self,
        from: KnownSender,
        list: Option<&ListState>,
        since: u64,
        current: &Membership,
        proposed: &Membership,
    ) -> Result<(), PeerRejection> {
        let asked_for = |list: &ListState| membership::is_asked_for(list, since, current, proposed);
        let fits = list.map_or_else(|| self.applied.read(asked_for), asked_for);
        if fits { Ok(()) } else { Err(PeerRejection::OtherMembership(from.member)) }
    }

    /// Accepts commands without their text if the text was erased and the command is in the log a second time. Such a command is already a
    /// leaf, or it is earlier in this node's log or in the message, where its text was checked or it was committed according to the sender.
    /// Applying it again changes nothing. If the sender lies, only the text is missing, and this node asks the others for it (`texts.rs`).
    async fn take_repetitions(&self, request: &mut AppendRequest, keys: &Keys) -> Result<(), PeerRejection> {
        let mut bare: Vec<(usize, Command)> = Vec::new();
        for (at, entry) in request.entries.iter().enumerate() {
            if let EntryPayload::Normal(command) = &entry.payload
                && !command.has_text()
                && command.check(keys).is_err()
            {
                let repeated = command.without_text();
                if repeated.check(keys).is_ok() {
                    bare.push((at, repeated));
                }
            }
        }
        if bare.is_empty() {
            return Ok(());
        }
        let first = request.entries.first().map_or(0, |entry| entry.log_id.index);
        let in_log = self.among_unapplied(&bare, first).await?;
        for (at, repeated) in bare {
            let is_same =
                |entry: &Entry| matches!(&entry.payload, EntryPayload::Normal(command) if *command == repeated);
            let known = in_log.contains(&repeated.leaf_hash())
                || request.entries.iter().take(at).any(is_same)
                || repeated.check(keys).is_ok_and(|checked| self.applied.holds(checked));
            if known && let Some(entry) = request.entries.get_mut(at) {
                entry.payload = EntryPayload::Normal(repeated);
            }
        }
        Ok(())
    }

    /// The leaf hashes of those `wanted` commands that are in this node's log before `end` and not applied yet.
    async fn among_unapplied(&self, wanted: &[(usize, Command)], end: u64) -> Result<BTreeSet<Hex32>, PeerRejection> {
        let wanted: BTreeSet<Hex32> = wanted.iter().map(|(_, command)| command.leaf_hash()).collect();
        let (mut found, mut next) = (BTreeSet::new(), self.applied.position().borrow().applied);
        while next < end {
            let entries = self
                .log
                .entries(next, end, crate::transport::wire::BATCH_MAX_BYTES)
                .await
                .map_err(PeerRejection::Log)?;
            let Some(last) = entries.last() else { break };
            next = last.log_id.index + 1;
            found.extend(entries.iter().filter_map(|entry| match &entry.payload {
                EntryPayload::Normal(command) => Some(command.leaf_hash()).filter(|hash| wanted.contains(hash)),
                EntryPayload::Blank | EntryPayload::Membership(_) => None,
            }));
        }
        Ok(found)
    }

    /// Checks a snapshot before anything of it is fetched. `committed` is the position that openraft knows.
    pub(crate) fn snapshot(
        &self,
        from: KnownSender,
        offer: &SnapshotOffer,
        known_term: u64,
        committed: Option<LogId>,
    ) -> Result<(), PeerRejection> {
        let peer = from.member;
        self.vote(from, &offer.vote, known_term)?;
        if !offer.vote.committed {
            return Err(PeerRejection::VoteNotCommitted(peer));
        }
        // openraft panics if a later position has a smaller index.
        if committed.is_some_and(|committed| offer.last > committed && offer.last.index <= committed.index) {
            return Err(PeerRejection::Rewrite { peer, index: offer.last.index });
        }
        Ok(())
    }

    /// Checks that the request does not change committed entries.
    ///
    /// Purged entries cannot be compared any more. openraft ignores what is sent for them. It must only not be later than the purged
    /// position.
    async fn keeps_committed(&self, peer: MemberId, request: &AppendRequest) -> Result<(), PeerRejection> {
        let Some(committed) = self.log.committed() else { return Ok(()) };
        let purged = self.log.purged();
        let mut next = None;
        let mut end = 0;
        for id in request.prev_log_id.iter().chain(request.entries.iter().map(|entry| &entry.log_id)) {
            match &purged {
                Some(purged) if id.index < purged.index && id.leader_id <= purged.leader_id => {}
                Some(purged) if id.index == purged.index && id == purged => {}
                Some(purged) if id.index <= purged.index => {
                    return Err(PeerRejection::Rewrite { peer, index: id.index });
                }
                _ if id.index <= committed.index => {
                    next.get_or_insert(id.index);
                    end = id.index + 1;
                }
                _ => {}
            }
        }
        let Some(mut next) = next else { return Ok(()) };
        let mut sent = request.entries.iter().peekable();
        while next < end {
            let held = self
                .log
                .entries(next, end, crate::transport::wire::BATCH_MAX_BYTES)
                .await
                .map_err(PeerRejection::Log)?;
            let Some(first) = held.first().map(|entry| entry.log_id.index) else { return Ok(()) };
            // Purged entries were committed and do not change.
            while sent.next_if(|entry| entry.log_id.index < first).is_some() {}
            for entry in &held {
                let index = entry.log_id.index;
                let same = match &request.prev_log_id {
                    Some(prev) if prev.index == index => *prev == entry.log_id,
                    _ => sent.next().is_some_and(|sent| *sent == *entry),
                };
                if !same {
                    return Err(PeerRejection::Rewrite { peer, index });
                }
                next = index + 1;
            }
        }
        Ok(())
    }
}
