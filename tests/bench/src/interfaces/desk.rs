//! Runs a command as a process of its own, as a person does at their desk.

use std::path::PathBuf;
use std::process::Stdio;

use comity_bench::process::COMMAND;
use comity_core::Role;
use comity_demo::federation::Federation;
use comity_tests::Problem;
use serde_json::Value;
use tokio::process::Command;

use super::timing::person;

/// The exit code of a check that has run to its end, and cannot vouch for everything.
const INCOMPLETE: i32 = 11;

/// The folder in which commands run.
pub(super) fn folder(federation: &Federation) -> PathBuf {
    federation.folder.join("desk")
}

/// The text in a JSON document at a pointer.
pub(super) fn text_at(json: &str, pointer: &str) -> Result<String, Problem> {
    let json: Value = json.parse()?;
    Ok(json.pointer(pointer).and_then(Value::as_str).ok_or(format!("its answer has no {pointer}"))?.to_owned())
}

/// Runs a command as a member's person with this role, and returns its output.
pub(super) async fn run(
    federation: &Federation,
    member: &str,
    role: Role,
    words: &[impl AsRef<str>],
) -> Result<String, Problem> {
    let context = federation.host(member).ok_or("no host")?.context(role, person(role));
    let mut command = Command::new(std::env::current_exe()?);
    command.args([COMMAND, "--context", &context, "--config"]).arg(federation.contexts());
    command.arg("--state").arg(federation.folder.join("state")).args(words.iter().map(AsRef::as_ref));
    let output = command.current_dir(folder(federation)).stdin(Stdio::null()).output().await?;
    if matches!(output.status.code(), Some(0 | INCOMPLETE)) {
        return Ok(String::from_utf8(output.stdout)?);
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    let error = errors.lines().skip_while(|line| !line.starts_with("error")).take(2);
    Err(format!("{}: {}", output.status, Vec::from_iter(error).join(" ")).into())
}
