//! Iterates over accesses, and shows their counts and times.

use std::ops::ControlFlow;
use std::path::PathBuf;

use comity_client::accesses::{self, NotRead, UnfinishedCalls};
pub(super) use comity_client::accesses::{Access, Occurrences, Tally};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::filter::Filter;
use super::from_files::look_for_ends_in_files;
use super::walk::{Reach, invalid, walk};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;

/// The heading of the calls that have only their first leaf.
pub(super) const UNFINISHED: &str = "Begun, with no recorded end: it may have taken effect";

/// Visits every matching access in order, up to the present. Of the leaves that begin a call, it visits only those that
/// nothing follows, after all others.
pub(super) async fn each(
    session: &mut Session<'_>,
    filter: &Filter,
    mut take: impl FnMut(&Access),
) -> Result<(), Failure> {
    session.output.working("reading the access log");
    let mut unfinished = UnfinishedCalls::default();
    walk(session, filter, Reach::Present, |_, record| {
        let access = Access::read(record).map_err(invalid)?;
        if unfinished.take(&access) {
            take(&access);
        }
        Ok(ControlFlow::Continue(()))
    })
    .await?;
    if !unfinished.is_empty() {
        look_for_ends(session, &filter.time.files, &mut unfinished).await?;
    }
    unfinished.into_accesses().iter().for_each(take);
    Ok(())
}

async fn look_for_ends(
    session: &mut Session<'_>,
    files: &[PathBuf],
    unfinished: &mut UnfinishedCalls,
) -> Result<(), Failure> {
    if !files.is_empty() {
        return look_for_ends_in_files(files, unfinished);
    }
    unfinished.look_for_ends(&session.node().await?).await.map_err(not_read)
}

pub(super) fn not_read(error: NotRead) -> Failure {
    match error {
        NotRead::Call(error) => CallContext::about("access log", "comity node status").refused(error),
        NotRead::Invalid(error) => invalid(error),
        NotRead::Truncated => Failure::error(error).next("comity node status"),
    }
}

/// Whether the node's log never had the person or the id of a filter that has found nothing.
pub(super) async fn is_unknown(session: &mut Session<'_>, filter: &Filter) -> Result<bool, Failure> {
    if !filter.time.files.is_empty() {
        return Ok(false);
    }
    let node = session.node().await?;
    accesses::is_unknown(&node, &filter.at(&node)?).await.map_err(|error| not_read(error.into()))
}

/// The failure for a person or an id that the log never had.
pub(super) fn unknown(what: &str) -> Failure {
    Failure::new(Exit::NotFound, format!("the log does not know this: {what}"))
        .next("comity audit summary --by person, or --by record, for what it knows")
}

/// The number of accesses and the times of the first and the last, as three cells of a table.
pub(super) fn cells(seen: &Occurrences) -> [String; 3] {
    [
        seen.times.to_string(),
        time_argument::format_local(seen.first.to_jiff()),
        time_argument::format_local(seen.last.to_jiff()),
    ]
}

#[cfg(test)]
pub(super) mod tests {
    use comity_core::Timestamp;
    use comity_core::audit::access::{AccessRecord, AccessedResource};

    use super::*;

    /// A test access whose time is derived from its leaf number.
    pub(in crate::audit) fn access(leaf: u64, who: &str, action: &str, touched: Vec<AccessedResource>) -> Access {
        let at = Timestamp::from_micros(1_800_000_000_000_000 + leaf as i64 * 1_000_000).unwrap();
        let who = (!who.is_empty()).then(|| format!("spiffe://fr.comity.example/{who}").parse().unwrap());
        let member = Some("FR".parse().unwrap());
        Access { leaf, record: AccessRecord { who, member, touched, ..AccessRecord::new(at, "10.0.0.1:5", action) } }
    }
}
