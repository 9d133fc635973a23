//! Fetches the commands of a snapshot that this node lacks, and replays them before the snapshot is used.
//!
//! INVARIANT: a snapshot is only installed if replaying its signed commands on the applied list gives its size and root. After a broken
//! connection, the fetched commands are kept and the rest is fetched. A node without commands begins at the cosigned state of its
//! invitation, if it has one.

use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use comity_core::list::{ListState, Refusal};
use comity_core::values::canonical::Hex32;
use comity_core::{KnownSync, MemberId};
use comity_proto::v1;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::log_store::LogStore;
use crate::runtime::random;
use crate::snapshots::snapshot::SnapshotData;
use crate::snapshots::staged::StagedList;
use crate::state::applied::AppliedList;
use crate::state::id_index::{BATCH_MAX_IDS, IdIndex};
use crate::state::verify;
use crate::transport::peers::{CallError, Peers};
use crate::transport::sender::KnownSender;
use crate::transport::wire::{self, InvalidMessage, PAGE_TIMEOUT};
use crate::types::{Command, Keys, NodeId};

/// How long the sender of a snapshot waits for an answer about the progress.
const WAIT: Duration = Duration::from_secs(10);
/// How many leaves are asked for in one call.
const CALL_MAX_LEAVES: u64 = 65_536;
/// How many other nodes are asked for commands that the sender does not send.
const MAX_OTHER_SOURCES: usize = 3;
/// After how many leaves the progress is logged.
const PROGRESS_LEAVES: u64 = 10_000;

/// Why a snapshot was not fetched.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PullError {
    /// The sender cannot be reached.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The connection broke.
    #[error("after {commands} commands the line broke: {problem}")]
    Broken { commands: u64, problem: String },
    /// A message of the sender is not valid.
    #[error(transparent)]
    Invalid(#[from] InvalidMessage),
    /// The pages are not in order.
    #[error("log entry {expected} was asked for, {found} came")]
    OtherLeaf { expected: u64, found: u64 },
    /// The snapshot does not begin with the commands that are applied here.
    #[error(
        "it holds {commands} commands and root {theirs} over the first {own}, which are applied here under root {ours}: both logs are to be kept as evidence"
    )]
    OtherHistory { commands: u64, own: u64, ours: Hex32, theirs: Hex32 },
    /// The snapshot contains a command that cannot have been accepted.
    #[error("its command {leaf} cannot have been accepted: {}", refusal.reason())]
    NotAccepted { leaf: u64, refusal: Refusal },
    /// The snapshot contains a command twice.
    #[error("its command {leaf} stands at log entry {earlier} already")]
    Repeated { leaf: u64, earlier: u64 },
    /// Replaying the commands gives another root than the sender named.
    #[error("its {commands} commands replay to root {computed}, it says {claimed}")]
    OtherRoot { commands: u64, claimed: Hex32, computed: Hex32 },
    /// The sender has not applied as much as the members had cosigned when this node was invited.
    #[error("it has {commands} commands, and the countersigned state of this node's invitation has {state}")]
    BeforeStart { commands: u64, state: u64 },
    /// The commands cannot be written to the disk.
    #[error("what is pulled cannot be kept: {0}")]
    Log(#[from] io::Error),
}

impl PullError {
    /// The reason for programs, in upper case. It never changes.
    pub(crate) fn reason(&self) -> &'static str {
        match self {
            Self::Call(_) | Self::Broken { .. } | Self::BeforeStart { .. } | Self::Log(_) => "SNAPSHOT_NOT_PULLED",
            Self::Invalid(_) | Self::OtherLeaf { .. } => "SNAPSHOT_INVALID",
            Self::OtherHistory { .. } => "SNAPSHOT_OTHER_HISTORY",
            Self::NotAccepted { .. } | Self::Repeated { .. } => "SNAPSHOT_FORGED",
            Self::OtherRoot { .. } => "SNAPSHOT_OTHER_ROOT",
        }
    }

    /// Whether fetching the same snapshot again may succeed.
    pub(crate) fn is_passing(&self) -> bool {
        matches!(self, Self::Call(_) | Self::Broken { .. } | Self::BeforeStart { .. } | Self::Log(_))
    }
}

/// The progress of a snapshot.
pub(crate) enum SnapshotProgress {
    /// All commands are here.
    All(SnapshotData),
    /// It is not finished. This many leaves are here.
    SoFar(u64),
}

/// Fetches one snapshot at a time. Clones share it.
#[derive(Clone)]
pub(crate) struct Puller(KnownSync<Inner>);

struct Inner {
    applied: AppliedList,
    log: LogStore,
    peers: Peers,
    ids: IdIndex,
    /// The cosigned state of the invitation, if the applied list had no commands at the start.
    start_state: Option<Arc<ListState>>,
    /// Fetched and replayed commands that are not installed yet. The task that fetches holds the lock.
    staged: tokio::sync::Mutex<Option<StagedList>>,
    progress: watch::Sender<u64>,
    job: Mutex<Option<Job>>,
}

/// A snapshot that is being fetched, or was.
struct Job {
    from: MemberId,
    commands: u64,
    root: Hex32,
    ended: watch::Receiver<Option<Result<(), Arc<PullError>>>>,
    task: JoinHandle<()>,
}

impl Drop for Job {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Puller {
    pub(crate) fn new(
        applied: AppliedList,
        log: LogStore,
        peers: Peers,
        ids: IdIndex,
        start_state: Option<Arc<ListState>>,
    ) -> Self {
        let start_state = start_state.filter(|_| applied.read(|own| own.commands().size() == 0));
        let (staged, progress, job) = (tokio::sync::Mutex::default(), watch::Sender::default(), Mutex::default());
        Self(KnownSync::new(Inner { applied, log, peers, ids, start_state, staged, progress, job }))
    }

    /// Fetches the missing commands of `offered`, or starts to. Calling it again for the same snapshot continues. Another snapshot replaces
    /// it.
    pub(crate) async fn pull(
        &self,
        from: KnownSender,
        offered: &SnapshotData,
    ) -> Result<SnapshotProgress, Arc<PullError>> {
        if self.0.applied.read(|own| offered.is_of(own)) {
            return Ok(SnapshotProgress::All(offered.clone()));
        }
        let mut ended = self.job(from, offered);
        let result = match tokio::time::timeout(WAIT, ended.wait_for(Option::is_some)).await {
            Ok(Ok(result)) => result.clone(),
            // It takes longer, or another snapshot replaced it.
            Err(_) | Ok(Err(_)) => None,
        };
        match result {
            Some(result) => result?,
            None => return Ok(SnapshotProgress::SoFar(*self.0.progress.borrow())),
        }
        let mut held = self.0.staged.lock().await;
        let staged = held.take_if(|staged| offered.is_of(&staged.list));
        if staged.is_some() {
            self.0.ids.clear_fetched().await.map_err(|error| Arc::new(PullError::Log(error)))?;
        }
        Ok(match staged {
            Some(staged) => SnapshotProgress::All(SnapshotData { staged: Some(Arc::new(staged)), ..offered.clone() }),
            // Another call is installing it.
            None => SnapshotProgress::SoFar(offered.commands),
        })
    }

    /// Stops fetching.
    pub(crate) fn stop(&self) {
        self.0.job.lock().unwrap_or_else(PoisonError::into_inner).take();
    }

    fn job(&self, from: KnownSender, offered: &SnapshotData) -> watch::Receiver<Option<Result<(), Arc<PullError>>>> {
        let mut job = self.0.job.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(job) = job.as_ref().filter(|job| job.is_for(from, offered) && job.can_be_reused()) {
            return job.ended.clone();
        }
        let (end, ended) = watch::channel(None);
        let (puller, offered_now) = (self.clone(), offered.clone());
        let task = tokio::spawn(async move {
            let result = puller.0.run(from, &offered_now).await.map_err(Arc::new);
            if let Err(problem) = &result {
                let (peer, commands, root) = (from.member, offered_now.commands, offered_now.root);
                tracing::warn!(%peer, commands, %root, %problem, "a snapshot was not pulled");
            }
            end.send_replace(Some(result));
        });
        let (commands, root) = (offered.commands, offered.root);
        *job = Some(Job { from: from.member, commands, root, ended: ended.clone(), task });
        ended
    }
}

impl Job {
    fn is_for(&self, from: KnownSender, offered: &SnapshotData) -> bool {
        (self.from, self.commands, self.root) == (from.member, offered.commands, offered.root)
    }

    /// Whether it is still running, or failed with an error that would come again.
    fn can_be_reused(&self) -> bool {
        match &*self.ended.borrow() {
            None => !self.task.is_finished(),
            Some(Err(problem)) => !problem.is_passing(),
            Some(Ok(())) => false,
        }
    }
}

impl Inner {
    async fn run(&self, from: KnownSender, offered: &SnapshotData) -> Result<(), PullError> {
        let mut held = self.staged.lock().await;
        if held.as_ref().is_some_and(|staged| {
            staged.size() > offered.commands || !self.applied.read(|own| staged.goes_on_from(own))
        }) {
            *held = None;
        }
        let result = match self.fill(from, offered, &mut held).await {
            // The commands fetched earlier came from a node with another log. Start again from the applied list.
            Err(PullError::OtherHistory { own, .. }) if own > self.applied.read(|own| own.commands().size()) => {
                *held = None;
                self.fill(from, offered, &mut held).await
            }
            result => result,
        };
        if result.as_ref().is_err_and(|problem| !problem.is_passing()) {
            *held = None;
            self.clear().await?;
        }
        result
    }

    async fn clear(&self) -> io::Result<()> {
        self.log.clear_staged().await?;
        self.ids.clear_fetched().await
    }

    /// Fetches until all commands are there.
    async fn fill(
        &self,
        from: KnownSender,
        offered: &SnapshotData,
        held: &mut Option<StagedList>,
    ) -> Result<(), PullError> {
        let staged = match held {
            Some(staged) => staged,
            None => {
                self.clear().await?;
                held.insert(self.applied.read(|own| StagedList::on(own, self.start_state.as_ref())))
            }
        };
        if staged.start.is_some() && offered.commands < staged.from {
            return Err(PullError::BeforeStart { commands: offered.commands, state: staged.from });
        }
        let (peer, have) = (from.member, staged.size());
        tracing::info!(%peer, have, commands = offered.commands, "pulling a snapshot");
        while staged.size() < offered.commands {
            let before = staged.size();
            let called = self.call(from.node, offered, staged).await;
            if staged.size() > before || called.as_ref().is_err_and(|problem| !problem.is_passing()) {
                called?;
                continue;
            }
            self.call_others(from.node, offered, staged).await;
            if staged.size() == before {
                called?;
                return Err(PullError::Broken { commands: before, problem: "nothing came".into() });
            }
        }
        if offered.is_of(&staged.list) {
            return Ok(());
        }
        let (commands, claimed, computed) = (offered.commands, offered.root, staged.list.commands().root());
        Err(PullError::OtherRoot { commands, claimed, computed })
    }

    /// Asks some other nodes for the next commands, because the sender may lack old segments. Any node may send them: the root of the
    /// snapshot decides. They are chosen at random, so that one that lies is not asked every time.
    async fn call_others(&self, sender: NodeId, offered: &SnapshotData, staged: &mut StagedList) {
        let mut others: Vec<NodeId> = self.peers.others().into_iter().filter(|node| *node != sender).collect();
        others.sort_by_cached_key(|_| random::number());
        let before = staged.size();
        for node in others.into_iter().take(MAX_OTHER_SOURCES) {
            if let Err(problem) = self.call(node, offered, staged).await {
                tracing::debug!(node, %problem, "commands of a snapshot could not be read from another node");
            }
            if staged.size() > before {
                return;
            }
        }
    }

    /// Reads the pages of one call.
    async fn call(&self, node: NodeId, offered: &SnapshotData, staged: &mut StagedList) -> Result<(), PullError> {
        let first_leaf = staged.size();
        let max = (offered.commands - first_leaf).min(CALL_MAX_LEAVES);
        let message = v1::ReadCommandsRequest { sender: Some(self.peers.own().into()), first_leaf, max };
        let mut pages = self
            .peers
            .call(node, PAGE_TIMEOUT, message, |mut client, request| async move { client.read_commands(request).await })
            .await?;
        let mut root_due = true;
        loop {
            let broken = |problem: &str| PullError::Broken { commands: staged.size(), problem: problem.to_owned() };
            let message = match tokio::time::timeout(PAGE_TIMEOUT, pages.message()).await {
                Ok(Ok(Some(message))) => message,
                Ok(Ok(None)) => return Ok(()),
                Ok(Err(status)) => return Err(broken(status.message())),
                Err(_) => return Err(broken("the next page did not come in time")),
            };
            let page = wire::page(message)?;
            if page.first != staged.size() {
                return Err(PullError::OtherLeaf { expected: staged.size(), found: page.first });
            }
            if root_due {
                let theirs = page.root_before.ok_or(InvalidMessage::Missing("root_before"))?;
                let (commands, own, ours) = (offered.commands, staged.size(), staged.list.commands().root());
                if theirs != ours {
                    return Err(PullError::OtherHistory { commands, own, ours, theirs });
                }
                root_due = false;
            }
            self.take(offered, staged, page.commands).await?;
        }
    }

    /// Keeps a page and replays it.
    async fn take(
        &self,
        offered: &SnapshotData,
        staged: &mut StagedList,
        mut commands: Vec<Command>,
    ) -> Result<(), PullError> {
        let first = staged.size();
        commands.truncate(usize::try_from(offered.commands - first).unwrap_or(usize::MAX));
        verify::all(&Keys::of(&staged.list), commands.iter()).await;
        if staged.list.needs_old_ids() {
            self.recall_ids(staged, &commands).await?;
        }
        // The rows are written before the list changes. If this is stopped in between, the same leaves are written again.
        self.log.stage(first, commands.clone()).await?;
        for command in &commands {
            let leaf = staged.size();
            let keys = Keys::of(&staged.list);
            let checked = command.check(&keys).map_err(Clone::clone);
            let accepted = checked.and_then(|checked| staged.apply(checked));
            let accepted = accepted.map_err(|refusal| PullError::NotAccepted { leaf, refusal })?;
            if accepted.repeated {
                return Err(PullError::Repeated { leaf, earlier: accepted.leaf });
            }
        }
        let commands = staged.size();
        if first / PROGRESS_LEAVES != commands / PROGRESS_LEAVES {
            tracing::info!(commands, of = offered.commands, "pulling a snapshot");
        }
        self.progress.send_replace(commands);
        Ok(())
    }

    /// Moves ids out of memory if there are many, and gives the list what the files have about the ids of the next commands.
    async fn recall_ids(&self, staged: &mut StagedList, commands: &[Command]) -> io::Result<()> {
        if staged.size() - staged.ids_moved_at >= BATCH_MAX_IDS {
            self.ids.move_fetched(&mut staged.list).await?;
            staged.ids_moved_at = staged.size();
        }
        let keys = Keys::of(&staged.list);
        let checked = commands.iter().filter_map(|command| command.check(&keys).ok());
        let ids: Vec<_> = checked.map(|checked| checked.command().id()).collect();
        let mut found = self.ids.find(&self.log, staged.from, &ids).await?;
        found.extend(self.ids.find_fetched(&ids).await?);
        staged.list.recall_ids(found);
        Ok(())
    }
}
