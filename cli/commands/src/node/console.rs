//! `comity console`: the pages for one person, in their own browser.

use std::path::PathBuf;
use std::process::Stdio;

use clap::Args;
use comity_console::{Console, ConsoleSettings, Link, Person, read_emblem};
use comity_offline::failure::Failure;
use serde::Serialize;

use crate::connection::session::Session;
use crate::node::node_process::wait_for_stop_signal;

/// The program that opens a file in the user's default application.
const OPENER: &str = if cfg!(target_os = "macos") {
    "open"
} else if cfg!(windows) {
    "explorer"
} else {
    "xdg-open"
};

/// The options of `comity console`.
#[derive(Debug, Clone, Args)]
pub(crate) struct ConsoleOptions {
    /// Open no browser: print the file and the link to open in one
    #[arg(long)]
    no_open: bool,
    /// Listen on this port of 127.0.0.1 instead of a free one, for example to forward it with `ssh -L`
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
    /// Show this PNG or SVG image in the header
    #[arg(long, value_name = "FILE")]
    emblem: Option<PathBuf>,
}

/// The file to open, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct LinkView {
    file: PathBuf,
    link: String,
}

pub(crate) async fn run(options: ConsoleOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let emblem = read_emblem(options.emblem.as_deref()).map_err(|error| Failure::usage(format!("--emblem {error}")))?;
    let settings = ConsoleSettings { port: options.port.unwrap_or_default(), emblem };
    // Over SSH without a display, an opener would start a text browser or fail silently.
    let is_remote = std::env::var_os("SSH_CONNECTION").is_some() && std::env::var_os("DISPLAY").is_none();
    let (id, context) = session.context()?;
    // Connect first, so that a failure is shown in the terminal with a next command.
    let node = session.connect(&context).await?;
    let (member, caller) = (node.member(), node.caller().clone());
    drop(node);
    let person = Person {
        id,
        member,
        role: caller.role(),
        name: caller.name().to_owned(),
        context,
        state_folder: session.state_folder().ok(),
    };
    let failed = |error: std::io::Error| match (error.kind(), options.port) {
        (std::io::ErrorKind::AddrInUse | std::io::ErrorKind::PermissionDenied, Some(port)) => {
            Failure::error(format!("--port {port}: {error}: choose another port, or leave the option out"))
        }
        _ => Failure::error(format!("the console cannot be served: {error}")),
    };
    let (console, mut links) = Console::for_one(person, settings).await.map_err(failed)?;
    let mut serving = std::pin::pin!(console.serve());
    let mut stop = std::pin::pin!(wait_for_stop_signal());
    loop {
        tokio::select! {
            served = &mut serving => return served.map_err(failed),
            Some(link) = links.recv() => open_link(session, &link, options.no_open || is_remote)?,
            () = &mut stop => return Ok(()),
        }
    }
}

/// Opens the file with the link in the person's browser, or says where it is.
fn open_link(session: &mut Session<'_>, link: &Link, no_open: bool) -> Result<(), Failure> {
    let file = &link.file;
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
    let view = LinkView { file: file.clone(), link: link.address.clone() };
    session.output.show(&view, |_| {
        format!(
            "Open {} in your browser within a minute. It works once. Ctrl-C stops the console.\nBehind `ssh -L`, open this instead, with your own port: {}",
            view.file.display(), view.link
        )
    })?;
    session.output.flush()
}
