//! Runs `comity` commands as one person, with the same code as the command itself.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use comity_cli::{DemoOptions, Exit, Failure, Output, RunningDemo, in_shell};
use serde_json::Value;

/// How long to wait for something that the nodes do by themselves.
const PATIENCE: Duration = Duration::from_secs(60);

/// The result of a command.
#[derive(Debug, Clone)]
pub struct Answer {
    pub exit: Exit,
    pub out: String,
    pub err: String,
}

/// Why a step of the demonstration failed.
#[derive(Debug, thiserror::Error)]
pub enum StepError {
    /// A command ended with another exit code than expected.
    #[error("`{command}` exited with code {found}, expected {expected}:\n{err}")]
    Exit {
        command: String,
        found: u8,
        expected: u8,
        /// What it wrote to stderr.
        err: String,
    },
    /// A field is missing in a command's answer.
    #[error("`{command}`: the answer has no {what}")]
    Answer { command: String, what: &'static str },
    /// Something that the demonstration promises is not true.
    #[error("{0}")]
    Broken(&'static str),
    /// Something did not happen in time.
    #[error("{what} did not happen within {seconds} s; the last attempt printed:\n{last}")]
    Patience {
        what: &'static str,
        seconds: u64,
        /// The last answer.
        last: String,
    },
    /// One node got no answer from another.
    #[error("a node's pull: {0}")]
    Pull(Box<dyn std::error::Error + Send + Sync>),
    /// A node did not start again.
    #[error("{0}")]
    Restart(Box<dyn std::error::Error + Send + Sync>),
    /// A file of the demonstration cannot be read or written.
    #[error("{path}: {source}")]
    File { path: PathBuf, source: std::io::Error },
    #[error("{0}")]
    System(#[from] std::io::Error),
}

/// Runs commands with the contexts of one federation.
#[derive(Debug, Clone)]
pub struct CommandRunner {
    contexts: PathBuf,
    state: PathBuf,
}

impl CommandRunner {
    /// Uses the contexts file in a federation's folder.
    pub fn new(federation: &Path) -> Self {
        Self { contexts: federation.join("contexts.toml"), state: federation.join("state") }
    }

    /// Runs one command, and returns its result.
    pub async fn run(&self, context: &str, arguments: &[&str]) -> Answer {
        let mut line: Vec<OsString> = vec!["comity".into(), "--config".into(), self.contexts.clone().into()];
        line.extend(["--state".into(), self.state.clone().into(), "--context".into(), context.into()]);
        line.extend(arguments.iter().map(OsString::from));
        let (mut output, captured) = Output::captured();
        let exit = Box::pin(comity_cli::run(line, &mut output, no_demonstration)).await;
        // Leave these options out of the next command that it prints: the README sets them once.
        let (config, state) = (self.contexts.to_string_lossy(), self.state.to_string_lossy());
        let files = format!(" --config {} --state {}", in_shell(&config), in_shell(&state));
        let err = captured.err().replace(&files, "").replace(&format!(" --context {context}"), "");
        Answer { exit, out: captured.out(), err }
    }

    /// Runs one command that must end with this exit code.
    ///
    /// # Errors
    /// It ended with another one.
    pub async fn expect(&self, exit: Exit, context: &str, arguments: &[&str]) -> Result<Answer, StepError> {
        let answer = self.run(context, arguments).await;
        if answer.exit == exit {
            return Ok(answer);
        }
        Err(StepError::Exit {
            command: command_text(context, arguments),
            found: answer.exit.code(),
            expected: exit.code(),
            err: answer.err,
        })
    }

    /// Runs one command that must succeed, and reads its answer as JSON.
    ///
    /// # Errors
    /// It failed, or its answer is not JSON.
    pub async fn json(&self, context: &str, arguments: &[&str]) -> Result<Value, StepError> {
        let mut with_format = arguments.to_vec();
        with_format.extend(["-o", "json"]);
        let answer = self.expect(Exit::Ok, context, &with_format).await?;
        serde_json::from_str(&answer.out)
            .map_err(|_| StepError::Answer { command: command_text(context, arguments), what: "JSON" })
    }

    /// Runs one command that must succeed, and returns one text from its answer.
    ///
    /// # Errors
    /// It failed, or the answer lacks the text.
    pub async fn text(&self, context: &str, arguments: &[&str], pointer: &'static str) -> Result<String, StepError> {
        let answer = self.json(context, arguments).await?;
        let text = answer.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
        text.ok_or_else(|| StepError::Answer { command: command_text(context, arguments), what: pointer })
    }

    /// Repeats one command until its answer is as wanted. For what the nodes do by themselves.
    ///
    /// # Errors
    /// The answer was never as wanted.
    pub async fn until(
        &self,
        what: &'static str,
        context: &str,
        arguments: &[&str],
        wanted: impl Fn(&Value) -> bool,
    ) -> Result<Value, StepError> {
        let begin = Instant::now();
        let mut with_format = arguments.to_vec();
        with_format.extend(["-o", "json"]);
        loop {
            let answer = self.run(context, &with_format).await;
            let found = serde_json::from_str::<Value>(&answer.out).ok().filter(|_| answer.exit == Exit::Ok);
            if let Some(found) = found.filter(&wanted) {
                return Ok(found);
            }
            if begin.elapsed() > PATIENCE {
                let last = if answer.err.is_empty() { answer.out } else { answer.err };
                return Err(StepError::Patience { what, seconds: PATIENCE.as_secs(), last });
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

/// The federation of these commands runs already.
fn no_demonstration(_: DemoOptions, _: &mut Output) -> RunningDemo<'_> {
    Box::pin(async { Err(Failure::usage("a demonstration cannot start another one")) })
}

/// The command as a person would type it.
pub fn command_text(context: &str, arguments: &[&str]) -> String {
    format!("comity --context {context} {}", arguments.join(" "))
}

/// The rows of a list in an answer.
pub(crate) fn rows<'a>(answer: &'a Value, list: &str) -> &'a [Value] {
    answer.get(list).and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default()
}

/// A text in an answer. Empty if it is missing.
pub(crate) fn text<'a>(answer: &'a Value, field: &str) -> &'a str {
    answer.get(field).and_then(Value::as_str).unwrap_or_default()
}
