//! How one run of the command reaches a node or a person.

use std::ops::{Deref, DerefMut};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use comity_client::{CallSettings, Context, ContextError, ContextsFile, Freshness, Node};
use comity_offline::failure::Failure;
pub(crate) use comity_offline::session::GlobalOptions;
use comity_offline::session::{Session as OfflineSession, TIMEOUT_DEFAULT_MS};
use comity_system::known_lists::known_at_desk;

use crate::connection::client_errors::issue_command;
use crate::connection::client_errors::{Explain as _, Explained as _};
use crate::input::time_argument::span;

/// The node's longest deadline for a call.
const LONG_CALL: Duration = Duration::from_secs(600);

/// The session of a command that needs no node, with the state of a connection.
pub(crate) struct Session<'a> {
    offline: OfflineSession<'a>,
    /// What the node has said beside its answers.
    freshness: Freshness,
    /// The warning that the caller's certificate expires soon, set when a node is called.
    ending: OnceLock<String>,
}

impl<'a> Deref for Session<'a> {
    type Target = OfflineSession<'a>;

    fn deref(&self) -> &Self::Target {
        &self.offline
    }
}

impl DerefMut for Session<'_> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.offline
    }
}

impl<'a> Session<'a> {
    pub(crate) fn new(offline: OfflineSession<'a>) -> Self {
        let freshness = Freshness::default();
        let of_output = freshness.clone();
        offline.output.mark_as_damaged_if(move || of_output.misses_damaged());
        Self { offline, freshness, ending: OnceLock::new() }
    }

    pub(crate) fn contexts_path(&self) -> Result<PathBuf, Failure> {
        self.options.config.clone().or_else(ContextsFile::default_path).ok_or_else(|| {
            Failure::error("no home folder is known: name the contexts file with --config FILE or COMITY_CONFIG")
        })
    }

    /// The context in use, and its name.
    pub(crate) fn context(&self) -> Result<(String, Context), Failure> {
        let file = ContextsFile::read(&self.contexts_path()?).explained()?;
        file.choose(self.options.context.as_deref()).explained()
    }

    /// The name of the context in use, if there is one.
    pub(crate) fn context_name(&self) -> Result<Option<String>, Failure> {
        match (&self.options.context, ContextsFile::read(&self.contexts_path()?)) {
            (Some(name), _) => Ok(Some(name.clone())),
            (None, Ok(file)) => Ok(file.current().map(str::to_owned)),
            (None, Err(ContextError::NoFile { .. })) => Ok(None),
            (None, Err(error)) => Err(error.explain()),
        }
    }

    /// Connects to the node of the context in use.
    pub(crate) async fn node(&self) -> Result<Node, Failure> {
        let (_, context) = self.context()?;
        self.connect(&context).await
    }

    /// Like [`Self::node`], with a timeout for long calls.
    pub(crate) async fn node_for_long(&self) -> Result<Node, Failure> {
        let (_, context) = self.context()?;
        self.connect_within(&context, self.timeout().max(LONG_CALL)).await
    }

    /// Connects to read an approval, which takes long if it is a set. A timeout that the person has chosen stays.
    pub(crate) async fn node_for_approval(&self) -> Result<Node, Failure> {
        if self.options.timeout_ms == TIMEOUT_DEFAULT_MS { self.node_for_long().await } else { self.node().await }
    }

    /// Connects for a call that may wait for the node's index of the official lists, and shows that it is running.
    pub(crate) async fn node_for_lists(&mut self) -> Result<Node, Failure> {
        let node = self.node_for_long().await?;
        self.output.working("comparing the lists");
        Ok(node)
    }

    /// Connects to the node of a context.
    pub(crate) async fn connect(&self, context: &Context) -> Result<Node, Failure> {
        self.connect_within(context, self.timeout()).await
    }

    async fn connect_within(&self, context: &Context, timeout: Duration) -> Result<Node, Failure> {
        let calling = CallSettings { timeout, stale_ok: self.options.stale_ok, long_calls_ok: false };
        let node = Node::connect(context, calling, self.freshness.clone()).await.explained()?;
        let known = known_at_desk(self.state_folder().ok().as_deref(), &context.genesis, node.genesis());
        let node = node.knowing(known);
        let _ = self.output.repeated_options().role.set(node.caller().role());
        if let Some(ending) = node.ending() {
            let next = issue_command(&ending.holder, ending.member);
            let ending =
                format!("your certificate expires in {}: have another issued with  {next}", span(ending.left_s));
            let _ = self.ending.set(ending);
        }
        Ok(node)
    }

    /// Warns that the caller's certificate expires soon. After that the node refuses all calls.
    pub(crate) fn warn_of_expiry(&mut self) {
        if let Some(ending) = self.ending.take() {
            self.output.note(&ending);
        }
    }

    /// Reports the age of the data after a stale read.
    pub(crate) fn report_age(&mut self) {
        if let Some(age) = self.freshness.oldest() {
            let age = span(i64::try_from(age.as_secs()).unwrap_or(i64::MAX));
            self.output.note(&format!("as this node knew it {age} ago: it has not reached enough others since"));
        }
    }

    /// Warns if the node has left out what is damaged.
    pub(crate) fn warn_of_damage(&mut self) {
        if self.freshness.misses_damaged() {
            self.output.note(
                "warning: a record or an approval is damaged on the node, so lists and searches may be incomplete: tell \
                 your administrator",
            );
        }
    }

    pub(crate) fn timeout(&self) -> Duration {
        Duration::from_millis(self.options.timeout_ms)
    }

    /// Writes a file that the user named. An existing one is replaced only with `force`.
    pub(crate) fn write_new(&self, path: &Path, bytes: &[u8], force: bool) -> Result<(), Failure> {
        comity_identity::pki::write_public(path, bytes, force).map_err(Failure::error)
    }
}
