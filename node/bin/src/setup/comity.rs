//! Runs the program `comity`, which makes keys and certificates and verifies invitations.

use std::ffi::OsStr;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use serde::de::DeserializeOwned;

use super::error::SetupError;
use super::options::Options;

/// The first argument with which `comity` itself runs as a node.
const NODE_PROCESS: &str = "node-process";

pub(super) struct Comity {
    command: Command,
    name: String,
}

impl Comity {
    pub(super) fn new(noun: &str, verb: &str) -> Self {
        let mut command = Command::new(program());
        command.args(["-o", "json", noun, verb]).env("COMITY_NEXT_STEPS", "off");
        Self { command, name: format!("comity {noun} {verb}") }
    }

    /// It comes last, because it ends the options.
    pub(super) fn file(mut self, path: impl AsRef<OsStr>) -> Self {
        self.command.arg("--").arg(path);
        self
    }

    pub(super) fn flag(mut self, name: &str, is_set: bool) -> Self {
        self.command.args(is_set.then_some(name));
        self
    }

    /// Adds the option once for each value.
    pub(super) fn option(mut self, name: &str, values: impl IntoIterator<Item: AsRef<OsStr>>) -> Self {
        for value in values {
            self.command.arg(name).arg(value);
        }
        self
    }

    /// Adds the options that describe a new member.
    pub(super) fn new_member(self, options: &Options) -> Self {
        self.option("--trust-domain", options.trust_domain.as_ref().map(ToString::to_string))
            .flag("--recipient", options.recipient)
            .option("--root", &options.pki_root)
    }

    /// Its questions, warnings and errors go to the person directly.
    pub(super) fn run<T: DeserializeOwned>(mut self) -> Result<T, SetupError> {
        let output = self.command.stdin(Stdio::inherit()).stderr(Stdio::inherit()).output();
        let output = output.map_err(|source| SetupError::Program { program: "comity", source })?;
        if !output.status.success() {
            return Err(SetupError::Failed { command: self.name });
        }
        serde_json::from_slice(&output.stdout).map_err(|_| SetupError::Output { command: self.name })
    }
}

fn program() -> PathBuf {
    let is_comity = std::env::args_os().nth(1).is_some_and(|first| first == NODE_PROCESS);
    let near = std::env::current_exe().ok().map(|own| if is_comity { own } else { own.with_file_name("comity") });
    near.filter(|program| program.is_file()).unwrap_or_else(|| "comity".into())
}
