//! The agreed list: entries, and how far it is agreed.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod ballot_names;
mod digests;
mod duplicates;
mod erasures;
pub(crate) mod export;
pub(crate) mod names;
mod network;
pub(crate) mod publications;
mod reading;
mod recipients_roster;
mod relistings;
mod removed;
pub(crate) mod suppression;
mod timekeeping;
pub(crate) mod watch;

use std::collections::BTreeSet;

use comity_consensus::Consensus;
use comity_consensus::cosigning::cosign::{Agreed, Cosigner};
use comity_core::list::consolidated_text::{ConsolidatedText, Lineage};
use comity_core::list::entry_graph::EntryGraph;
use comity_core::list::{Entry, EntryId, LaterAnnulment};
use comity_core::members::genesis::Genesis;
use comity_core::official::same_subject::KnownNames;
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::attack::KnownAttacks;
use comity_core::values::canonical::Hex32;
use comity_core::{KnownSync, MemberId, Timestamp};
use comity_names::{FoundPositions, NameSearch};
use comity_store::NationalStore;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::service::app_service;
use crate::watchers::Readers;
use ballot_names::KeptBallotNames;
use names::{AgreedNames, KeptNames};
use network::KeptNetwork;
use recipients_roster::RecipientsRoster;

/// A leader is shown as such only if a majority answered it within this time.
const QUORUM_AGE_MAX_MS: u64 = 5_000;

app_service! {
    /// The list that the members agree on, as this node knows it.
    AgreedList
}

/// The state that clones of [`AgreedList`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    cosigner: KnownSync<Cosigner>,
    readers: Readers,
    names: KeptNames,
    network: KeptNetwork,
    ballot_names: KeptBallotNames,
    /// The last version that was computed.
    recipients_roster: tokio::sync::Mutex<Option<std::sync::Arc<RecipientsRoster>>>,
    /// Held while this node attests time.
    attesting: tokio::sync::Mutex<()>,
    /// When too few nodes last answered an attestation that a command waited for.
    wave_unanswered: std::sync::Mutex<Option<tokio::time::Instant>>,
}

/// An entry, its text and whether it is agreed.
#[derive(Debug, Clone)]
pub struct EntryView {
    pub entry: Entry,
    /// The exact bytes of its voted text; empty if it was erased.
    pub text: Vec<u8>,
    pub whole_text: Option<ConsolidatedText>,
    /// If it was listed by silence: the members that acknowledged and did not vote for it.
    pub silent: Vec<MemberId>,
    /// If it was listed by silence: the members that did not acknowledge, and were not counted.
    pub absent: Vec<MemberId>,
    pub later_annulment: Option<LaterAnnulment>,
    /// Whether enough members have cosigned a checkpoint that includes its latest change.
    pub agreed: bool,
}

/// The status of the list.
#[derive(Debug, Clone)]
pub struct ListView {
    /// Accepted commands that this node has applied. On a recipient's node: those that led to its roster.
    pub commands: u64,
    /// Publications that this node has applied.
    pub publications: u64,
    /// How many commands are agreed.
    pub agreed_commands: u64,
    /// How many publications are agreed.
    pub agreed_publications: u64,
    /// Their root. `None` if nothing is agreed.
    pub agreed_root: Option<comity_core::values::canonical::Hex32>,
    /// Who cosigned the agreed checkpoint.
    pub cosigners: Vec<MemberId>,
    /// The voting members at that checkpoint that did not cosign it.
    pub cosigners_missing: Vec<MemberId>,
    /// How many members must cosign.
    pub cosigners_needed: usize,
    pub list_time: Timestamp,
    /// The rules version that is in force.
    pub rules_version: u32,
    pub leader: Option<MemberId>,
    /// Raft's term.
    pub term: u64,
    /// Whether two different roots of one size were seen.
    pub fork_alarm: bool,
}

impl std::fmt::Debug for AgreedList {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AgreedList").field("member", &self.members.member()).finish_non_exhaustive()
    }
}

/// A choice of entries that needs none of their texts.
#[derive(Debug, Clone)]
pub struct EntriesAmong {
    /// Whether those on the list are wanted.
    pub listed: bool,
    /// Whether those that were delisted or merged are wanted.
    pub unlisted: bool,
    /// Empty for all.
    pub ids: BTreeSet<EntryId>,
    /// Only these, from [`AgreedList::entries_named`].
    pub named: Option<BTreeSet<EntryId>>,
    /// Only those on which this member has a measure that is not over.
    pub with_own_measure: bool,
}

impl AgreedList {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        consensus: Consensus,
        cosigner: KnownSync<Cosigner>,
        readers: Readers,
    ) -> Self {
        let names = KeptNames::default();
        let recipients_roster = tokio::sync::Mutex::default();
        let (attesting, wave_unanswered) = Default::default();
        Self(KnownSync::new(Fields {
            members,
            store,
            consensus,
            cosigner,
            readers,
            names,
            network: KeptNetwork::default(),
            ballot_names: KeptBallotNames::default(),
            recipients_roster,
            attesting,
            wave_unanswered,
        }))
    }

    /// The agreed position. `None` while a new node has not caught up with that of its invitation.
    pub(crate) fn agreed(&self) -> Option<Agreed> {
        let commands = self.consensus.read(|list| list.commands().size());
        self.cosigner.agreed().borrow().clone().filter(|agreed| agreed.heads.commands.checkpoint.size <= commands)
    }

    /// The status of the list.
    pub fn list_view(&self) -> ListView {
        let agreed = self.agreed();
        let status = self.consensus.status();
        let agreed_commands = agreed.as_ref().map_or(0, |a| a.heads.commands.checkpoint.size);
        let (commands, publications, list_time, rules_version, alone, voters) = self.consensus.read(|list| {
            let voters = std::sync::Arc::clone(list.roster().voters_at(agreed_commands));
            let alone = list.roster().voters().len() == 1;
            let (commands, publications) = (list.commands().size(), list.public_log().size());
            (commands, publications, list.list_time(), list.rules_version(), alone, voters)
        });
        let from_members = self.consensus.kept_in_force().filter(|_| self.consensus.observes());
        let commands = from_members.map_or(commands, |roster| roster.commands());
        // A disconnected leader still reports itself as leader, so check when a majority last answered it.
        let cut_off = status.quorum_age_ms.is_some_and(|age| age > QUORUM_AGE_MAX_MS) && !alone;
        let leader = status.leader.filter(|leader| *leader != self.members.member() || !cut_off);
        let cosigners = agreed.as_ref().map(|a| a.cosigners.clone()).unwrap_or_default();
        ListView {
            commands,
            publications,
            agreed_commands,
            agreed_publications: agreed.as_ref().map_or(0, |a| a.heads.public.checkpoint.size),
            agreed_root: agreed.as_ref().map(|a| a.heads.public.checkpoint.root),
            cosigners_missing: voters.keys().copied().filter(|voter| !cosigners.contains(voter)).collect(),
            cosigners_needed: Genesis::cosigners_needed(voters.len()),
            cosigners,
            list_time,
            rules_version,
            leader,
            term: status.term,
            fork_alarm: self.cosigner.fork_alarm(),
        }
    }

    /// How many entries are on the list.
    pub fn listed_count(&self) -> u64 {
        self.consensus.read(|list| list.entries_after(None).filter(|entry| entry.is_listed()).count() as u64)
    }

    /// The links between all entries, agreed or only adopted.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn network(&self) -> Result<std::sync::Arc<EntryGraph>, AppError> {
        Ok(self.network.get(&self.consensus).await?.network)
    }

    /// The attacks that listed entries name.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn attacks(&self) -> Result<std::sync::Arc<KnownAttacks>, AppError> {
        Ok(self.network.get(&self.consensus).await?.attacks)
    }

    /// The names that no lasting text may have.
    pub(crate) async fn known_names(&self) -> Result<KnownNames, AppError> {
        Ok(KnownNames {
            entries: self.network.get(&self.consensus).await?.named,
            open_ballots: self.ballot_names.get(&self.consensus).await?,
            annulled: self.suppression_list().await?,
        })
    }

    #[boxed]
    pub(crate) async fn names(&self) -> Result<std::sync::Arc<AgreedNames>, AppError> {
        // A separate task goes on if this caller gives up.
        let list = self.clone();
        let names = tokio::spawn(async move { list.names.get(&list.consensus).await }).await;
        Ok(names.map_err(|error| InternalError::Stopped(error.to_string()))??)
    }

    /// The entries that a search finds, former ones too.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn entries_named(&self, search: NameSearch) -> Result<BTreeSet<EntryId>, AppError> {
        let names = self.names().await?;
        let look = tokio::task::spawn_blocking(move || {
            let FoundPositions { fitting, shorter, .. } = names.index.search(&search);
            fitting.union(&shorter).filter_map(|at| names.indexed.get(*at)).map(|(entry, _)| entry.id.clone()).collect()
        });
        look.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// One entry.
    ///
    /// # Errors
    /// There is none.
    #[boxed]
    pub async fn entry(&self, id: &EntryId) -> Result<EntryView, AppError> {
        let entry = self.consensus.read(|list| list.entry(id).cloned()).ok_or(AppError::NotFound("entry"))?;
        self.entry_views(vec![entry]).await?.pop().ok_or(AppError::NotFound("entry"))
    }

    /// Entries in order of number, after `after`. `all` includes those that left the list.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn entries(&self, after: Option<EntryId>, all: bool, limit: usize) -> Result<Vec<EntryView>, AppError> {
        let entries: Vec<Entry> = self.consensus.read(|list| {
            let entries = list.entries_after(after.as_ref()).filter(|entry| all || entry.is_listed());
            entries.take(limit).cloned().collect()
        });
        self.entry_views(entries).await
    }

    /// As [`Self::entries`], but only those that are wanted. The texts of the others are not read.
    ///
    /// # Errors
    /// The texts cannot be read.
    #[boxed]
    pub async fn entries_among(
        &self,
        among: &EntriesAmong,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<EntryView>, AppError> {
        let (own, now) = (self.members.member(), comity_system::now());
        let has_own_measure = |entry: &Entry| {
            entry.measures.iter().any(|it| it.member == own && !it.measure.standing(it.ended, now).is_over())
        };
        let is_wanted = |entry: &&Entry| {
            (if entry.is_listed() { among.listed } else { among.unlisted })
                && (among.ids.is_empty() || among.ids.contains(&entry.id))
                && among.named.as_ref().is_none_or(|named| named.contains(&entry.id))
                && (!among.with_own_measure || has_own_measure(entry))
        };
        let entries: Vec<Entry> = self
            .consensus
            .read(|list| list.entries_after(after.as_ref()).filter(is_wanted).take(limit).cloned().collect());
        self.entry_views(entries).await
    }

    async fn entry_views(&self, entries: Vec<Entry>) -> Result<Vec<EntryView>, AppError> {
        // INVARIANT: an erased text is not shown, even if this node has not deleted it yet.
        let lineages: Vec<Option<Lineage>> = self.consensus.read(|list| {
            let mergers = list.mergers();
            let lineage =
                |entry: &Entry| (!list.is_without_text(&entry.id)).then(|| Lineage::of(list, &mergers, entry));
            entries.iter().map(lineage).collect()
        });
        let digests: Vec<Hex32> = lineages.iter().flatten().flat_map(Lineage::texts).collect();
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        let parsed = |digest| PublicPart::from_json(&texts.get(&digest)?.bytes).ok();
        let view = |(entry, lineage): (Entry, Option<Lineage>)| {
            let voted = lineage.as_ref().and(texts.get(&entry.public_part)).map(|text| text.bytes.clone());
            self.entry_view(entry, voted.unwrap_or_default(), lineage.and_then(|lineage| lineage.whole_text(parsed)))
        };
        Ok(entries.into_iter().zip(lineages).map(view).collect())
    }

    /// `None` if there is no such entry, or its text is erased or has not arrived.
    pub(crate) async fn whole_text(&self, id: &EntryId) -> Result<Option<ConsolidatedText>, AppError> {
        let entry = self.consensus.read(|list| list.entry(id).cloned());
        Ok(self.entry_views(Vec::from_iter(entry)).await?.pop().and_then(|view| view.whole_text))
    }

    fn entry_view(&self, entry: Entry, text: Vec<u8>, whole_text: Option<ConsolidatedText>) -> EntryView {
        let last = entry.history.last().copied().unwrap_or(entry.public_leaf);
        // INVARIANT: an entry is shown as agreed only if a cosigned checkpoint includes its latest change.
        let agreed = last < self.agreed_publications();
        let (silent, absent) = self
            .consensus
            .read(|list| {
                let ballot = list.ballot(&entry.ballot);
                let silence = ballot.and_then(|ballot| Some((ballot.electorate.iter().copied(), ballot.silence()?)));
                let (electorate, silence) = silence?;
                let quiet = electorate.filter(|member| !entry.consents.contains(member));
                Some(quiet.partition(|member| silence.acknowledged.contains_key(member)))
            })
            .unwrap_or_default();
        let later_annulment = self.consensus.read(|list| LaterAnnulment::of(list, &entry));
        EntryView { whole_text, text, silent, absent, later_annulment, agreed, entry }
    }

    /// The text with this digest; empty if it was erased.
    pub(crate) async fn public_bytes(&self, digest: Hex32) -> Result<Vec<u8>, AppError> {
        let text = self.consensus.public_text(digest).await.map_err(InternalError::List)?;
        Ok(text.map(|t| t.bytes).unwrap_or_default())
    }

    pub fn consensus(&self) -> &Consensus {
        &self.consensus
    }

    /// Signs and keeps checkpoints of the list.
    pub fn cosigner(&self) -> &Cosigner {
        &self.cosigner
    }
}
