//! `comity standing`: where each state stands on some proposals and entries.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use comity_client::answer::{Standing, StandingFilter, StandingRow};
use comity_core::list::CaseId;
use comity_core::list::standing::{Stage, Step};
use comity_core::text::csv;
use comity_core::{MemberId, RecordId};
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, one_line, table};
use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::{time_argument, typed};

/// How many states fit beside the subjects. Further ones get further tables.
const STATES_IN_TABLE: usize = 5;
/// The table has votes, and names that are not published, even if it has no record.
const NOT_PUBLIC: &str = "NOT PUBLIC";

/// The arguments of `comity standing`.
#[derive(Debug, Clone, Args)]
#[command(
    after_long_help = "Without a filter it shows the consultations, the open ballots, and the entries of the last \
    30 days.\n\nExamples:\n  comity standing\n  comity standing --incident FR-I-8K3M9QXT2V4N6R7W --csv round.csv"
)]
pub(crate) struct StandingCommand {
    /// Only these proposals or entries, by their whole ids
    #[arg(value_name = "ID", value_parser = typed::word::<CaseId>)]
    ids: Vec<CaseId>,
    /// Only those that cite this incident's date and place, or that its evidence links to
    #[arg(long, value_name = "ID")]
    incident: Option<RecordId>,
    /// Only those with this text in their subject's primary name
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// Only those that this member proposes
    #[arg(long, value_name = "MEMBER")]
    proposer: Option<MemberId>,
    /// Also save the table for a spreadsheet, in a new file
    #[arg(long, value_name = "FILE")]
    csv: Option<PathBuf>,
}

pub(crate) async fn run(command: StandingCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let StandingCommand { ids, incident, name, proposer, csv } = command;
    let node = session.node().await?;
    let filter = StandingFilter { incident, name: name.unwrap_or_default(), proposer, ids };
    let asked = match incident {
        Some(id) => CallContext::about(format!("incident {id}"), "comity incident list"),
        None => CallContext::about("the table", "comity proposal list"),
    };
    let standing = Standing::get(&node, &filter).await.map_err(|error| asked.refused(error))?;
    if let Some(file) = &csv {
        let saved = comity_system::file::create_private(file, in_csv(&standing).as_bytes());
        saved.map_err(|error| Failure::error(format!("{}: {error}", file.display())).next("name a new file"))?;
    }
    session.output.show(&standing, |style| in_words(style, &standing))
}

fn in_words(style: &Style, standing: &Standing) -> String {
    if standing.rows.is_empty() {
        return "no such proposals or entries, as far as you are cleared".to_owned();
    }
    let mut page = Page::new(style);
    page.heading("Where the states stand, as far as you are cleared");
    page.field("marking", banner(standing));
    page.field("incident", one_line(&standing.incident_title));
    let next = standing.next_due(Timestamp::now(), &TimeZone::system());
    page.field("next deadline", next.map_or_else(|| "none that you can see".to_owned(), deadline));
    page.field("no answer seen", states(&standing.awaited()));
    page.field("no measure", states(&standing.without_measure()));
    let tables = standing.states.chunks(STATES_IN_TABLE).map(|states| {
        let headings: Vec<&str> =
            ["SUBJECT", "ID", "STAGE"].into_iter().chain(states.iter().map(MemberId::as_str)).collect();
        table(style, &headings, standing.rows.iter().map(|row| cells(row, states)).collect())
    });
    std::iter::once(page.finish()).chain(tables).collect::<Vec<_>>().join("\n\n")
}

fn banner(standing: &Standing) -> &str {
    if standing.banner.is_empty() || standing.banner.starts_with("PUBLIC") { NOT_PUBLIC } else { &standing.banner }
}

fn deadline(row: &StandingRow) -> String {
    let due = row.deadline(&TimeZone::system());
    let when = row.due_day.map_or_else(|| time_argument::minute(due), |day| day.to_string());
    if due.is_some_and(|due| due <= Timestamp::now()) { format!("{when}, overdue") } else { when }
}

/// Each state with the number of its rows.
fn states(counts: &BTreeMap<MemberId, usize>) -> String {
    counts.iter().map(|(state, count)| format!("{state} ({count})")).collect::<Vec<_>>().join(", ")
}

fn cells(row: &StandingRow, states: &[MemberId]) -> Vec<String> {
    let amends = row.entry.as_ref().filter(|_| row.is_amendment).map(|entry| format!(" (amends {entry})"));
    let subject = one_line(&row.subject) + &amends.unwrap_or_default();
    let steps = states.iter().map(|state| match row.step(*state) {
        // A ballot asks every state, also one that was not consulted.
        Step::NotAsked | Step::Asked | Step::NotKnown if row.stage == Stage::Tabled && row.awaited.contains(state) => {
            "no vote yet".to_owned()
        }
        other => step(other),
    });
    [subject, row.id(), row.stage.as_str().replace('_', " ")].into_iter().chain(steps).collect()
}

fn step(step: Step) -> String {
    match step {
        Step::Yes | Step::No => format!("voted {step}"),
        Step::CoSponsor => "co-sponsor".to_owned(),
        _ => step.as_str().replace('_', " "),
    }
}

/// Each row has the marking, so that it stays with a row that is copied.
fn in_csv(standing: &Standing) -> String {
    let states = standing.states.iter().map(MemberId::as_str);
    let headings = ["subject", "id", "stage"].into_iter().chain(states).chain(["awaited", "deadline", "marking"]);
    let rows = standing.rows.iter().map(|row| {
        let awaited = row.awaited.iter().map(MemberId::as_str).collect::<Vec<_>>().join(" ");
        let cells = cells(row, &standing.states).into_iter().chain([awaited, deadline(row), banner(standing).into()]);
        let cells: Vec<String> = cells.map(|text| csv::escape_formula(&text)).collect();
        csv::row(cells.iter().map(String::as_str), ',')
    });
    let lines: Vec<String> = std::iter::once(csv::row(headings, ',')).chain(rows).collect();
    // Without a byte order mark, Excel does not read UTF-8.
    format!("\u{FEFF}{}\r\n", lines.join("\r\n"))
}
