//! `comity list watch`: follows the public log, also through restarts of the node and changes of the leader.

use std::time::Duration;

use comity_client::answer::Publication;
use comity_proto::v1;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::following::{self, ConnectionState, Ended, retry_or_fail, retry_or_refuse};
use crate::list::publication::in_words;
use crate::output::Format;
use crate::page::clean;
use crate::refusal::Asked;
use crate::session::Session;
use crate::when;

/// The options of `comity list watch`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Wanted {
    /// The first leaf.
    pub(super) from: u64,
    /// Whether a leaf is shown only after it is agreed.
    pub(super) agreed_only: bool,
    /// The most leaves to show.
    pub(super) limit: Option<u64>,
    /// How long the node may be unreachable.
    pub(super) patience_s: u64,
}

pub(super) async fn run(session: &mut Session<'_>, wanted: Wanted) -> Result<(), Failure> {
    let mut feed = Feed { next: wanted.from, wanted };
    following::follow(session, &mut feed, Duration::from_secs(wanted.patience_s)).await
}

/// The position in the public log.
struct Feed {
    next: u64,
    wanted: Wanted,
}

impl following::Feed for Feed {
    fn next(&self) -> u64 {
        self.next
    }

    async fn read(&mut self, session: &mut Session<'_>, connection: &mut ConnectionState) -> Result<Ended, Failure> {
        let asked = Asked::about("public log", "comity list status");
        let node = match session.node().await {
            Ok(node) => node,
            Err(failure) => return retry_or_fail(failure),
        };
        let request = v1::WatchListRequest { from: self.next, agreed_only: self.wanted.agreed_only };
        let mut leaves = match node.list().watch_list(request).await {
            Ok(answer) => answer.into_inner(),
            Err(status) => return retry_or_refuse(&asked, status),
        };
        loop {
            connection.heard();
            if self.is_done(session) {
                return Ok(Ended::Done);
            }
            let answer = match leaves.message().await {
                Ok(Some(answer)) => answer,
                Ok(None) => return Ok(Ended::Disconnected(Box::new(Failure::error("the node ended the stream")))),
                Err(status) => return retry_or_refuse(&asked, status),
            };
            // An answer without a leaf is a heartbeat.
            if let Some(publication) = answer.publication {
                self.take(session, publication)?;
            }
        }
    }
}

impl Feed {
    fn is_done(&self, session: &Session<'_>) -> bool {
        let told = self.next.saturating_sub(self.wanted.from);
        session.output.is_closed() || self.wanted.limit.is_some_and(|limit| told >= limit)
    }

    /// INVARIANT: leaves are shown in order, each once. If the node skips one, the command fails.
    fn take(&mut self, session: &mut Session<'_>, publication: v1::Publication) -> Result<(), Failure> {
        if publication.leaf != self.next {
            let message =
                format!("public log: the node sent leaf {} in the place of leaf {}", publication.leaf, self.next);
            return Err(Failure::new(Exit::VerificationFailed, message).next("comity list status"));
        }
        let leaf = Publication::read(publication)?;
        let text = match session.output.format() {
            Format::Table => line(&leaf),
            Format::Json => serde_json::to_string(&leaf.to_json())
                .map_err(|e| Failure::error(format!("the leaf cannot be written as JSON: {e}")))?,
            Format::Yaml => format!("---\n{}", crate::output::yaml(&leaf.to_json())?),
        };
        session.output.line(&text)?;
        session.output.flush()?;
        self.next += 1;
        Ok(())
    }
}

fn line(leaf: &Publication) -> String {
    let agreed = if leaf.agreed { "agreed" } else { "not yet" };
    let subject = leaf.public_part().map(|part| part.subject.primary_name().to_owned());
    let subject = subject.map(|name| format!("  {}", clean(&name))).unwrap_or_default();
    let (time, what) = (when::local_core(leaf.publication.list_time), clean(&in_words(&leaf.publication)));
    format!("{:>6}  {time}  {agreed:7}  {what}{subject}", leaf.number)
}
