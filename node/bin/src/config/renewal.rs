//! `[renewal]`: the program that fetches the node's next certificate from the member's own PKI.

use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::error::Problem;
use super::listeners::Tls;

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Renewal {
    /// A program and its arguments. It reads a certificate request, and prints the certificate and its intermediates.
    pub command: Vec<String>,
    /// A program that takes longer is stopped, in seconds.
    #[serde(default = "default_time_limit_s")]
    pub time_limit_s: u64,
}

impl Renewal {
    pub(crate) fn program(&self) -> PathBuf {
        self.command.first().map(PathBuf::from).unwrap_or_default()
    }

    /// The program is started in another folder, so its path must be absolute.
    pub(super) fn resolve_paths(&mut self, folder: &Path) {
        if let Some(program) = self.command.first_mut().filter(|program| !program.is_empty()) {
            let path = folder.join(&*program);
            *program = std::path::absolute(&path).unwrap_or(path).to_string_lossy().into_owned();
        }
    }

    pub(super) fn check(&self, tls: &Tls) -> Result<(), Problem> {
        if self.command.first().is_none_or(String::is_empty) {
            return Err((
                "renewal.command",
                "expected a program and its arguments, such as [\"/usr/local/bin/fetch-certificate\"]".into(),
            ));
        }
        if !(1..=3_600).contains(&self.time_limit_s) {
            return Err(("renewal.time_limit_s", "expected 1 to 3600".into()));
        }
        if tls.certificate == tls.key {
            return Err((
                "renewal",
                "it replaces tls.certificate and tls.key separately: put them into two files".into(),
            ));
        }
        Ok(())
    }
}

fn default_time_limit_s() -> u64 {
    60
}
