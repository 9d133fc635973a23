//! The commands for operators, approvers, auditors and administrators.
//!
//! Parses a command line, calls a node through `comity-client`, and shows the answer. Drafts, exports and checkpoints
//! are checked locally with `comity-core`, without trusting a node. This crate does not link the node: the program
//! passes in the function that runs `comity demo`. The commands that need no node are in `comity-offline`.
//! All output goes through [`Output`]: data to stdout, everything else
//! to stderr.

mod approvals;
mod audit;
mod command_line;
mod connection;
mod help;
mod input;
mod list;
mod members;
mod node;
mod official;
mod personal_data;
pub mod records;
mod sharing;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::CommandFactory as _;
pub use comity_offline::exit::Exit;
pub use comity_offline::failure::Failure;
pub use comity_offline::output::{CapturedOutput, Format, Output, in_shell};

pub use crate::node::demonstration::{DemoOptions, Demonstration, RunningDemo};
pub use crate::node::node_process::{NODE_PROCESS, wait_for_stop_signal};

/// Every command with its arguments and options, as clap describes them.
pub fn command_line() -> clap::Command {
    command_line::CommandLine::command()
}

/// The whole program.
pub fn main_with(arguments: Vec<OsString>, demonstration: Demonstration) -> ExitCode {
    let runtime = match tokio::runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(_) => return Exit::Error.into(),
    };
    runtime.block_on(run(arguments, &mut Output::process(), demonstration)).into()
}

/// Runs one command line, and returns its exit code. The first argument is the program's name, as in
/// [`std::env::args_os`]. All output goes to `output`.
pub async fn run<I>(args: I, output: &mut Output, demonstration: Demonstration) -> Exit
where
    I: IntoIterator,
    I::Item: Into<OsString> + Clone,
{
    let args = audit::file_for_output(args.into_iter().map(Into::into).collect());
    let short = input::short_ids::ShortIds::default();
    let mut command_line = match command_line::CommandLine::of(args.clone(), &short) {
        Ok(command_line) => command_line,
        Err(error) => return output.command_line_error(&error),
    };
    match short.find(&command_line.options, output).await {
        Ok(None) => {}
        Ok(Some(found)) => match command_line::CommandLine::of(args, &found) {
            Ok(read_again) => command_line = read_again,
            Err(error) => return output.command_line_error(&error),
        },
        Err(failure) => return output.end(Err(failure)),
    }
    let result = Box::pin(command_line::run(command_line, output, demonstration)).await;
    output.end(result)
}
