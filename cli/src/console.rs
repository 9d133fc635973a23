//! `comity console`: the pages for one person, in their own browser.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use clap::Args;
use comity_console::{Console, Person};
use serde::Serialize;

use crate::failure::Failure;
use crate::node_process::stopped;
use crate::session::Session;

/// The program that opens a file in the user's default application.
const OPENER: &str = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };

/// The options of `comity console`.
#[derive(Debug, Clone, Args)]
pub(crate) struct ConsoleOptions {
    /// Open no browser: print the path of the file to open in one
    #[arg(long)]
    no_open: bool,
}

/// The file to open, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct LinkView {
    file: PathBuf,
}

pub(crate) async fn run(options: ConsoleOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (id, context) = session.context()?;
    // Connect first, so that a failure is shown in the terminal with a next command.
    let node = session.connect(&context).await?;
    let (member, caller) = (node.member(), node.caller().clone());
    drop(node);
    let person = Person { id, member, role: caller.role(), name: caller.name().to_owned(), context };
    let failed = |error: std::io::Error| Failure::error(format!("the console cannot be served: {error}"));
    let (console, mut files) = Console::for_one(person).await.map_err(failed)?;
    let mut serving = std::pin::pin!(console.serve());
    let mut stop = std::pin::pin!(stopped());
    loop {
        tokio::select! {
            served = &mut serving => return served.map_err(failed),
            Some(file) = files.recv() => open_link(session, &file, options.no_open)?,
            () = &mut stop => return Ok(()),
        }
    }
}

/// Opens the file with the link in the person's browser, or says where it is.
fn open_link(session: &mut Session<'_>, file: &Path, no_open: bool) -> Result<(), Failure> {
    let opened = || {
        let mut opener = tokio::process::Command::new(OPENER);
        opener.arg(file).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()
    };
    if !no_open && opened().is_ok() {
        let file = file.display();
        session.output.note(&format!(
            "Your browser opens the console. If it does not, open {file} in it within a minute. Ctrl-C stops the console."
        ));
        return Ok(());
    }
    let view = LinkView { file: file.to_owned() };
    session.output.show(&view, |_| {
        format!(
            "Open {} in your browser within a minute. It works once. Ctrl-C stops the console.",
            view.file.display()
        )
    })?;
    session.output.flush()
}
