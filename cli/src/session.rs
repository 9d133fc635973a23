//! One run of the command: its options, where it writes, and how it reaches a node or a person.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use clap::Args;
use comity_client::known_lists::known_at_desk;
use comity_client::{Calling, Context, ContextError, ContextsFile, Freshness, Node};

use crate::client_errors::issue_command;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::hints::RepeatedOptions;
use crate::output::{Format, Output, in_shell};
use crate::when::span;

/// The node's longest deadline for a call.
const LONG_CALL: Duration = Duration::from_secs(600);
const TIMEOUT_DEFAULT_MS: u64 = 30_000;

/// Options that every command takes.
#[derive(Debug, Clone, Args)]
pub(crate) struct GlobalOptions {
    /// Which node to call, and as whom: a name from the contexts file
    #[arg(
        long,
        global = true,
        hide_short_help = true,
        env = "COMITY_CONTEXT",
        value_name = "NAME",
        help_heading = "Global options"
    )]
    pub(crate) context: Option<String>,
    /// The contexts file [default: ~/.config/comity/contexts.toml]
    #[arg(
        long,
        global = true,
        hide_short_help = true,
        env = "COMITY_CONFIG",
        value_name = "FILE",
        help_heading = "Global options"
    )]
    pub(crate) config: Option<PathBuf>,
    /// Where verified checkpoints and format versions are remembered [default: ~/.local/state/comity]
    #[arg(
        long,
        global = true,
        hide_short_help = true,
        env = "COMITY_STATE",
        value_parser = state_folder,
        value_name = "DIR",
        help_heading = "Global options"
    )]
    pub(crate) state: Option<PathBuf>,
    /// The format of the data on stdout
    #[arg(
        short,
        long,
        global = true,
        hide_short_help = true,
        value_enum,
        default_value_t,
        value_name = "FORMAT",
        help_heading = "Global options"
    )]
    pub(crate) output: Format,
    /// How long each call to the node may take
    #[arg(
        long,
        global = true,
        hide_short_help = true,
        default_value_t = TIMEOUT_DEFAULT_MS,
        value_parser = clap::value_parser!(u64).range(1..=3_600_000),
        value_name = "MS",
        help_heading = "Global options"
    )]
    pub(crate) timeout_ms: u64,
    /// Use this node's current data, without asking the other nodes whether it is up to date
    #[arg(long, global = true, hide_short_help = true, help_heading = "Global options")]
    pub(crate) stale_ok: bool,
    /// Do not use colour, even on a terminal; NO_COLOR does the same
    #[arg(long, global = true, hide_short_help = true, help_heading = "Global options")]
    pub(crate) no_color: bool,
}

/// Parses `--state`. A value such as `draft` is probably meant for `--status`, so it is refused unless that folder
/// exists.
fn state_folder(text: &str) -> Result<PathBuf, String> {
    /// What `--status` takes in the lists.
    const STATUSES: [&str; 24] = [
        "draft",
        "shared",
        "tabled",
        "not-adopted",
        "withdrawn",
        "recalled",
        "received",
        "listed",
        "delisted",
        "merged",
        "pending",
        "done",
        "refused",
        "failed",
        "expired",
        "open",
        "adopted",
        "rejected",
        "granted",
        "ended",
        "answered",
        "not-sent",
        "waiting",
        "left-list",
    ];
    let word = text.trim().to_lowercase();
    if STATUSES.contains(&word.as_str()) && !Path::new(text).is_dir() {
        return Err(format!("this names a folder: use --status {word} to filter a list, or ./{word} for the folder"));
    }
    Ok(PathBuf::from(text))
}

impl GlobalOptions {
    /// The typed options that select the node. Values from the environment need not be repeated.
    fn typed(&self) -> RepeatedOptions {
        let is_typed = |name: &str, value: &str| std::env::var_os(name).is_none_or(|set| set != *value);
        let context = self.context.iter().filter(|value| is_typed("COMITY_CONTEXT", value)).cloned();
        let config = self.config.iter().map(|path| path.display().to_string());
        let config = config.filter(|value| is_typed("COMITY_CONFIG", value));
        let state = self.state.iter().map(|path| path.display().to_string());
        let state = state.filter(|value| is_typed("COMITY_STATE", value));
        let context = context.map(|value| format!(" --context {}", in_shell(&value)));
        let config: String = config.map(|value| format!(" --config {}", in_shell(&value))).collect();
        let state: String = state.map(|value| format!(" --state {}", in_shell(&value))).collect();
        RepeatedOptions { context: context.collect(), files: config + &state, state, ..RepeatedOptions::default() }
    }
}

/// The options, output and connection state of one command.
pub(crate) struct Session<'a> {
    pub(crate) output: &'a mut Output,
    options: GlobalOptions,
    /// The warning that the caller's certificate expires soon, set when a node is called.
    ending: OnceLock<String>,
}

impl<'a> Session<'a> {
    pub(crate) fn new(options: GlobalOptions, output: &'a mut Output) -> Self {
        let no_color = options.no_color || std::env::var_os("NO_COLOR").is_some_and(|v| !v.is_empty());
        output.set(options.output, !no_color);
        output.repeat_options(options.typed());
        output.freshness = Freshness::default();
        Self { output, options, ending: OnceLock::new() }
    }

    pub(crate) fn contexts_path(&self) -> Result<PathBuf, Failure> {
        self.options.config.clone().or_else(ContextsFile::default_path).ok_or_else(|| {
            Failure::error("no home folder is known: name the contexts file with --config FILE or COMITY_CONFIG")
        })
    }

    /// The context in use, and its name.
    pub(crate) fn context(&self) -> Result<(String, Context), Failure> {
        let file = ContextsFile::read(&self.contexts_path()?)?;
        Ok(file.choose(self.options.context.as_deref())?)
    }

    /// The name of the context in use, if there is one.
    pub(crate) fn context_name(&self) -> Result<Option<String>, Failure> {
        match (&self.options.context, ContextsFile::read(&self.contexts_path()?)) {
            (Some(name), _) => Ok(Some(name.clone())),
            (None, Ok(file)) => Ok(file.current().map(str::to_owned)),
            (None, Err(ContextError::NoFile { .. })) => Ok(None),
            (None, Err(error)) => Err(error.into()),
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
        let calling = Calling { timeout, stale_ok: self.options.stale_ok, long_calls_ok: false };
        let node = Node::connect(context, calling, self.output.freshness.clone()).await?;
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
        if let Some(age) = self.output.freshness.oldest() {
            let age = span(i64::try_from(age.as_secs()).unwrap_or(i64::MAX));
            self.output.note(&format!("as this node knew it {age} ago: it has not reached enough others since"));
        }
    }

    /// Warns if the node has left out what is damaged.
    pub(crate) fn warn_of_damage(&mut self) {
        if self.output.freshness.misses_damaged() {
            self.output.note(
                "warning: a record or an approval is damaged on the node, so lists and searches may be incomplete: tell \
                 your administrator",
            );
        }
    }

    pub(crate) fn timeout(&self) -> Duration {
        Duration::from_millis(self.options.timeout_ms)
    }

    /// The folder for data that is kept between runs.
    pub(crate) fn state_folder(&self) -> Result<PathBuf, Failure> {
        self.options.state.clone().or_else(default_state_folder).ok_or_else(|| {
            Failure::error("no home folder is known: name one for what is remembered with --state DIR or COMITY_STATE")
        })
    }

    /// Asks the user to type `word` before an action that cannot be undone. Without a terminal, `--yes` is required.
    pub(crate) fn confirm(&mut self, what: &str, word: &str, is_yes: bool) -> Result<(), Failure> {
        if is_yes {
            return Ok(());
        }
        if !self.output.can_ask() {
            return Err(Failure::usage(format!("{what}: nobody can be asked here; add --yes to confirm")));
        }
        if self.ask(&format!("{what}.\nType {word} to confirm: "))?.trim() == word {
            return Ok(());
        }
        Err(Failure::new(Exit::Error, format!("not confirmed: `{word}` was not typed; nothing was changed")))
    }

    /// Reads a line that the user types.
    pub(crate) fn ask(&mut self, question: &str) -> Result<String, Failure> {
        self.output.ask(question);
        let mut typed = String::new();
        io::stdin().read_line(&mut typed).map_err(|e| Failure::error(format!("stdin cannot be read: {e}")))?;
        Ok(typed)
    }

    /// Writes a file that the user named. An existing one is replaced only with `force`.
    pub(crate) fn write_new(&self, path: &Path, bytes: &[u8], force: bool) -> Result<(), Failure> {
        comity_identity::pki::write_public(path, bytes, force).map_err(Failure::error)
    }
}

/// `$XDG_STATE_HOME/comity`, or else `~/.local/state/comity`.
fn default_state_folder() -> Option<PathBuf> {
    let folder = |name: &str| std::env::var_os(name).filter(|v| !v.is_empty()).map(PathBuf::from);
    let state = folder("XDG_STATE_HOME").or_else(|| folder("HOME").map(|home| home.join(".local").join("state")))?;
    Some(state.join("comity"))
}
