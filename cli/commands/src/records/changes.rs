//! `comity changes`: the feed of changes to records, as lines of JSON.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use comity_client::CallError;
use comity_client::answer::RecordFeed;
use comity_core::messages::reason::Reason;
use comity_offline::failure::Failure;
use comity_offline::output::json_line;
use comity_offline::page::clean;

use crate::connection::refusal::CallContext;
use crate::connection::resuming_stream::{
    ConnectionState, Feed, StreamEnd, follow, retry_or_fail, retry_or_refuse, save_cursor,
};
use crate::connection::session::Session;

/// Stands in the file while lines are printed. With the older cursor, a printed record might never be said to be gone.
const UNFINISHED: &str = "unfinished";
const START_AGAIN: &str = r#"{"change":"start_again"}"#;

#[derive(Debug, Clone, Args)]
#[command(after_help = "Each line's `change` is created, changed, gone or start_again. Delete a record that is gone. \
    At start_again, delete all records: those that remain come again.\n\n\
    Examples:\n  comity changes --cursor feed.cursor\n  comity changes --cursor feed.cursor --follow")]
pub(crate) struct ChangesOptions {
    /// Go on where the last run with this file has ended; without it, every record is printed as created
    #[arg(long, value_name = "FILE")]
    cursor: Option<PathBuf>,
    /// Wait for further changes, also through restarts of the node
    #[arg(long)]
    follow: bool,
    /// Give up when the node has been unreachable for this long
    #[arg(long, default_value_t = 3_600, value_name = "SECONDS")]
    reconnect_timeout_s: u64,
}

struct Changes {
    options: ChangesOptions,
    cursor: String,
    /// How many answers have come.
    answers: u64,
}

pub(crate) async fn run(options: ChangesOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let reconnect_timeout = Duration::from_secs(options.reconnect_timeout_s);
    let cursor = options.cursor.as_deref().map(read_cursor).transpose()?.unwrap_or_default();
    let mut changes = Changes { options, cursor: String::new(), answers: 0 };
    // Nothing is printed unless the file can be written.
    changes.move_to(session, cursor)?;
    if changes.cursor == UNFINISHED {
        changes.start_again(session, "the last run ended while it printed changes")?;
    }
    follow(session, &mut changes, reconnect_timeout).await
}

fn read_cursor(path: &Path) -> Result<String, Failure> {
    let problem = match std::fs::read_to_string(path) {
        Ok(text) if text.trim().bytes().all(|byte| byte.is_ascii_hexdigit()) => return Ok(text.trim().to_owned()),
        Ok(text) if text == UNFINISHED => return Ok(text),
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(String::new()),
        Ok(_) => "not a cursor of this command".to_owned(),
        Err(error) => error.to_string(),
    };
    Err(Failure::error(format!("{}: {problem}", path.display())).next("name another file with --cursor"))
}

impl Feed for Changes {
    fn next(&self) -> u64 {
        self.answers
    }

    fn place(&self) -> String {
        "the cursor".to_owned()
    }

    async fn read(
        &mut self,
        session: &mut Session<'_>,
        connection: &mut ConnectionState,
    ) -> Result<StreamEnd, Failure> {
        let node = match session.node_for_long().await {
            Ok(node) => node,
            Err(failure) => return retry_or_fail(failure),
        };
        let mut feed = match RecordFeed::open(&node, &self.cursor, self.options.follow).await {
            Ok(feed) => feed,
            Err(error) => return self.refused(session, connection, error).await,
        };
        loop {
            let answer = feed.next().await;
            // A feed can be silent for days while the node is there.
            connection.note_message();
            let batch = match answer {
                Ok(Some(batch)) => batch,
                Ok(None) => return retry_or_fail(Failure::error("the node has closed the connection")),
                Err(error) => return self.refused(session, connection, error).await,
            };
            if !batch.events.is_empty() {
                self.move_to(session, UNFINISHED.to_owned())?;
            }
            for event in &batch.events {
                session.output.line(&json_line(event)?)?;
            }
            self.answers += 1;
            self.move_to(session, batch.cursor)?;
            if session.output.is_closed() || (batch.is_current && !self.options.follow) {
                return Ok(StreamEnd::Done);
            }
        }
    }
}

impl Changes {
    async fn refused(
        &mut self,
        session: &mut Session<'_>,
        connection: &mut ConnectionState,
        error: CallError,
    ) -> Result<StreamEnd, Failure> {
        if error.reason() != Some(Reason::StartAgain) || self.cursor.is_empty() {
            return retry_or_refuse(&CallContext::about("changes", "comity node status"), error);
        }
        self.start_again(session, &clean(&error.to_string()))?;
        Box::pin(self.read(session, connection)).await
    }

    fn start_again(&mut self, session: &mut Session<'_>, why: &str) -> Result<(), Failure> {
        session.output.note(&format!("starting again: {why}"));
        self.move_to(session, UNFINISHED.to_owned())?;
        session.output.line(START_AGAIN)?;
        self.move_to(session, String::new())
    }

    /// The file stays as it is if nobody reads the output any more.
    fn move_to(&mut self, session: &mut Session<'_>, cursor: String) -> Result<(), Failure> {
        session.output.flush()?;
        self.cursor = cursor;
        match &self.options.cursor {
            Some(path) if !session.output.is_closed() => save_cursor(path, self.cursor.as_bytes()),
            _ => Ok(()),
        }
    }
}
