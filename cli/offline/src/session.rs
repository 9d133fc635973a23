//! One run of the command: its options, where it writes, and where it remembers.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::io;
use std::path::{Path, PathBuf};

use clap::Args;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::hints::RepeatedOptions;
use crate::output::{Format, Output, in_shell};

pub const TIMEOUT_DEFAULT_MS: u64 = 30_000;
const STATE_DEFAULT: &str = if cfg!(windows) { r"%LOCALAPPDATA%\comity" } else { "~/.local/state/comity" };

/// Options that every command takes.
#[derive(Debug, Clone, Args)]
pub struct GlobalOptions {
    /// Which node to call, and as whom: a name from the contexts file
    #[arg(
        long,
        global = true,
        hide_short_help = true,
        env = "COMITY_CONTEXT",
        value_name = "NAME",
        help_heading = "Global options"
    )]
    pub context: Option<String>,
    /// The contexts file [default: ~/.config/comity/contexts.toml]
    #[arg(
        long,
        global = true,
        hide_short_help = true,
        env = "COMITY_CONFIG",
        value_name = "FILE",
        help_heading = "Global options"
    )]
    pub config: Option<PathBuf>,
    #[arg(
        help = format!("Where verified checkpoints and format versions are remembered [default: {STATE_DEFAULT}]"),
        long,
        global = true,
        hide_short_help = true,
        env = "COMITY_STATE",
        value_parser = state_folder,
        value_name = "DIR",
        help_heading = "Global options"
    )]
    pub state: Option<PathBuf>,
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
    pub output: Format,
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
    pub timeout_ms: u64,
    /// Use this node's current data, without asking the other nodes whether it is up to date
    #[arg(long, global = true, hide_short_help = true, help_heading = "Global options")]
    pub stale_ok: bool,
    /// Do not use colour, even on a terminal; NO_COLOR does the same
    #[arg(long, global = true, hide_short_help = true, help_heading = "Global options")]
    pub no_color: bool,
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

/// The options and the output of one command.
pub struct Session<'a> {
    pub output: &'a mut Output,
    pub options: GlobalOptions,
}

impl<'a> Session<'a> {
    /// `has_rows` says whether the command can write HTML, CSV and lines of JSON.
    ///
    /// # Errors
    /// It cannot, and the options ask for that.
    pub fn new(options: GlobalOptions, has_rows: bool, output: &'a mut Output) -> Result<Self, Failure> {
        if matches!(options.output, Format::Jsonl | Format::Csv | Format::Html) && !has_rows {
            return Err(
                Failure::usage("only a screening is written as html, jsonl or csv").next("repeat this with -o json")
            );
        }
        let no_color = options.no_color || std::env::var_os("NO_COLOR").is_some_and(|v| !v.is_empty());
        output.set(options.output, !no_color);
        output.repeat_options(options.typed());
        Ok(Self { output, options })
    }

    /// Asks the user to type `word` before an action that cannot be undone. Without a terminal, `--yes` is required.
    pub fn confirm(&mut self, what: &str, word: &str, is_yes: bool) -> Result<(), Failure> {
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
    pub fn ask(&mut self, question: &str) -> Result<String, Failure> {
        self.output.ask(question);
        let mut typed = String::new();
        io::stdin().read_line(&mut typed).map_err(|e| Failure::error(format!("stdin cannot be read: {e}")))?;
        Ok(typed)
    }

    /// The folder for data that is kept between runs.
    pub fn state_folder(&self) -> Result<PathBuf, Failure> {
        self.options.state.clone().or_else(default_state_folder).ok_or_else(|| {
            Failure::error("no home folder is known: name one for what is remembered with --state DIR or COMITY_STATE")
        })
    }
}

/// `$XDG_STATE_HOME/comity`, or else `~/.local/state/comity`. On Windows `%LOCALAPPDATA%\comity`.
fn default_state_folder() -> Option<PathBuf> {
    let folder = |name: &str| std::env::var_os(name).filter(|v| !v.is_empty()).map(PathBuf::from);
    if cfg!(windows) {
        return Some(folder("LOCALAPPDATA")?.join("comity"));
    }
    let state = folder("XDG_STATE_HOME").or_else(|| folder("HOME").map(|home| home.join(".local").join("state")))?;
    Some(state.join("comity"))
}
