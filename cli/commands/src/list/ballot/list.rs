//! `ballot list`. In a table, ballots that were tabled together are shown together.

use std::collections::BTreeMap;

use comity_client::answer::{Ballot, BallotFilter, BallotState};
use comity_client::wire::text_or_empty;
use comity_client::{CallError, Node};
use comity_core::list::Choice;
use comity_core::list::tabled_together::tabled_together;
use comity_offline::failure::Failure;
use comity_offline::member_codes::in_cell;
use comity_offline::output::Format;
use comity_offline::page::table;
use serde::Serialize;

use super::names;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument;

/// The most ballots that are fetched.
const FETCHED_MAX: usize = 100_000;
/// A larger group is one row.
const NAMED_MAX: usize = 5;

#[derive(Debug, Serialize)]
struct BallotsView<'a> {
    ballots: &'a [Ballot],
}

/// With `each`, and in JSON and YAML, no ballots are grouped.
pub(super) async fn list(
    session: &mut Session<'_>,
    filter: &BallotFilter,
    limit: usize,
    each: bool,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let is_table = session.output.format() == Format::Table;
    let is_grouped = is_table && !each && filter.name.is_empty();
    // Tables sort open ballots by deadline, so fetch all before applying the limit. JSON and YAML have the newest
    // first.
    let by_due = filter.open_only && is_table;
    let fetched = if by_due {
        Ballot::list(&node, filter, FETCHED_MAX).await
    } else if is_grouped {
        fetch_rows(&node, filter, limit).await
    } else {
        Ballot::list(&node, filter, limit).await
    };
    let (mut ballots, more) =
        fetched.map_err(|error| CallContext::about("ballots", "comity node status").refused(error))?;
    names::from_proposals(&node, session.output.format(), &mut ballots).await;
    if by_due {
        ballots.sort_by_key(|ballot| ballot.due_time.unwrap_or(jiff::Timestamp::MAX));
    }
    let mut rows = rows(&ballots, is_grouped);
    let more = more || rows.len() > limit;
    rows.truncate(limit);
    session.output.show(&BallotsView { ballots: &ballots }, |style| {
        let headings =
            ["WHAT", "BALLOT", "KIND", "STATUS", "DETAILS", "DUE (CONFIRMED TIME)", "PROPOSER", "ENTRY", "TABLED"];
        table(style, &headings, rows.iter().filter_map(|row| cells(row)).collect())
    })?;
    if rows.iter().any(|row| row.len() > 1) {
        session.output.note("ballots that were tabled together share a row: --each lists them, --name finds one");
    }
    if more {
        session.output.note(&format!("there are more than {limit}: ask for more with --limit"));
    }
    Ok(())
}

/// Fetches ballots until they make more than `limit` rows, so that a group is not cut off. Each step fetches as many as all before it.
async fn fetch_rows(node: &Node, filter: &BallotFilter, limit: usize) -> Result<(Vec<Ballot>, bool), CallError> {
    let (mut ballots, mut token) = Ballot::page(node, filter, limit + NAMED_MAX + 1, "").await?;
    while !token.is_empty() && ballots.len() < FETCHED_MAX && rows(&ballots, true).len() <= limit + NAMED_MAX {
        let (found, next) = Ballot::page(node, filter, ballots.len(), &token).await?;
        token = next;
        if found.is_empty() {
            break;
        }
        ballots.extend(found);
    }
    Ok((ballots, !token.is_empty()))
}

/// The ballots of each row.
fn rows(ballots: &[Ballot], is_grouped: bool) -> Vec<Vec<&Ballot>> {
    in_rows(tabled_together(ballots, |ballot| ballot.tabling().filter(|_| is_grouped)))
}

fn in_rows<T>(groups: Vec<Vec<T>>) -> Vec<Vec<T>> {
    let rows = |group: Vec<T>| {
        if group.len() > NAMED_MAX { vec![group] } else { group.into_iter().map(|it| vec![it]).collect() }
    };
    groups.into_iter().flat_map(rows).collect()
}

fn cells(ballots: &[&Ballot]) -> Option<Vec<String>> {
    let (first, others) = ballots.split_first()?;
    let name = if first.subject.is_empty() { first.motion.clone() } else { first.subject.clone() };
    let or_dash = |text: String| if text.is_empty() { "-".to_owned() } else { text };
    let (what, id, entry) = match others.len() {
        0 => (name, wire::digits(&first.id.to_string()), text_or_empty(first.entry.as_ref())),
        more => (format!("{name} and {more} more"), format!("{} ballots", ballots.len()), String::new()),
    };
    Some(vec![
        what,
        id,
        tally(ballots.iter().map(|ballot| ballot.kind.to_string())),
        tally(ballots.iter().map(|ballot| ballot.state.to_string())),
        tally(ballots.iter().map(|ballot| details(ballot))),
        or_dash(time_argument::minute(ballots.iter().filter_map(|ballot| ballot.due_time).min())),
        first.proposer.to_string(),
        or_dash(entry),
        time_argument::day_of(&time_argument::minute(first.table_time)),
    ])
}

/// The text that all have, or else each text with how many have it: `adopted (2), open (398)`.
fn tally(texts: impl Iterator<Item = String>) -> String {
    let mut counts = BTreeMap::<String, usize>::new();
    texts.for_each(|text| *counts.entry(text).or_default() += 1);
    let is_same = counts.len() == 1;
    let texts = counts.into_iter().map(|(text, count)| if is_same { text } else { format!("{text} ({count})") });
    texts.collect::<Vec<_>>().join(", ")
}

/// The votes or the presence in a few characters.
fn details(ballot: &Ballot) -> String {
    match &ballot.silence {
        Some(silence) if silence.active_holds().next().is_some() => "on hold".into(),
        Some(silence) if ballot.state == BallotState::Adopted && !silence.absent.is_empty() => {
            format!("without {}", in_cell(&silence.absent))
        }
        Some(silence) => format!("{}/{} present", silence.acknowledged.len(), silence.presence_needed),
        None if ballot.needed > 0 => format!("{}/{} yes", ballot.count(Choice::Yes), ballot.needed),
        None => format!("{} keep", ballot.count(Choice::No)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_group_is_one_row_that_shows_where_its_ballots_differ() {
        assert_eq!(in_rows(vec![vec![1; 400], vec![2, 3]]), [vec![1; 400], vec![2], vec![3]]);
        let tally = |texts: &[&str]| tally(texts.iter().map(ToString::to_string));
        assert_eq!(tally(&["open", "open"]), "open");
        assert_eq!(tally(&["3/4 present", "on hold", "3/4 present"]), "3/4 present (2), on hold (1)");
    }
}
