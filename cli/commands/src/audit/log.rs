//! `comity audit log`.

use std::ops::ControlFlow;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use comity_client::accesses::{LoggedAccess, LoggedResource, NewestAccesses};
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::{log_table, one_line};
use serde::Serialize;

use super::access::is_unknown;
use super::filter::Filter;
use super::parts;
use super::unsearched::{note_archived, note_loss};
use super::walk::{Reach, walk};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument;

/// The default number of records shown.
const LIMIT: u32 = 100;
/// The most resources of one access that a table shows; `-o json` has all.
const TOUCHED_SHOWN: usize = 4;

/// Which accesses are shown, in which order, and how many.
#[derive(Debug, Clone, Args)]
pub(crate) struct LogOptions {
    #[command(flatten)]
    filter: Filter,
    /// The most accesses to show [default: 100; no limit with --follow]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1_000_000), value_name = "N")]
    limit: Option<u32>,
    /// The oldest first [default: the newest, unless files are searched]
    #[arg(long)]
    oldest_first: bool,
    /// Show new accesses as they are logged, starting at --since or now
    #[arg(short, long)]
    follow: bool,
    /// With --follow, keep the position in this file, and go on from it after a restart or a restore of the node. A new
    /// file begins with the oldest log entry, or at --since
    #[arg(long, value_name = "FILE", requires = "follow")]
    cursor: Option<PathBuf>,
    /// With --follow, split each log entry into numbered parts whose lines of JSON are below 8 kB
    #[arg(long, requires = "follow")]
    split: bool,
    /// With --follow, give up when the node has been unreachable for this long
    #[arg(long, alias = "patience-s", default_value_t = 3_600, value_parser = clap::value_parser!(u64).range(1..=31_536_000), value_name = "SECONDS")]
    reconnect_timeout_s: u64,
}

pub(crate) async fn run(session: &mut Session<'_>, options: LogOptions) -> Result<(), Failure> {
    if options.follow {
        return follow(session, options).await;
    }
    let limit = options.limit.unwrap_or(LIMIT) as usize;
    // Files are read from their beginning.
    let (records, more) = if options.oldest_first || !options.filter.time.files.is_empty() {
        oldest(session, &options.filter, limit).await?
    } else {
        newest(session, &options.filter, limit).await?
    };
    let view = RecordsView { records };
    session.output.show(&view, |style| log_table(style, &HEADINGS, view.records.iter().map(cells).collect()))?;
    if view.records.is_empty() {
        let is_unknown = is_unknown(session, &options.filter).await?;
        session.output.note(&options.filter.why_empty(is_unknown));
    }
    if more {
        session.output.note(&format!(
            "there are more than {limit}: narrow it with --since or --record, or ask for more with --limit"
        ));
    }
    Ok(())
}

async fn newest(
    session: &mut Session<'_>,
    filter: &Filter,
    limit: usize,
) -> Result<(Vec<LoggedAccess>, bool), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("access log", "comity node status");
    let found = NewestAccesses::get(&node, &filter.at(&node)?, limit).await.map_err(|error| asked.refused(error))?;
    note_archived(session, found.unsearched.archived);
    note_loss(session, found.unsearched.loss_time);
    Ok((found.accesses, found.has_more))
}

async fn oldest(
    session: &mut Session<'_>,
    filter: &Filter,
    limit: usize,
) -> Result<(Vec<LoggedAccess>, bool), Failure> {
    let (mut records, mut more) = (Vec::new(), false);
    walk(session, filter, Reach::Present, |_, record| {
        more = records.len() >= limit;
        if more {
            return Ok(ControlFlow::Break(()));
        }
        records.push(record);
        Ok(ControlFlow::Continue(()))
    })
    .await?;
    Ok((records, more))
}

async fn follow(session: &mut Session<'_>, options: LogOptions) -> Result<(), Failure> {
    let mut left = options.limit.map(u64::from).unwrap_or(u64::MAX);
    let reach = Reach::Follow {
        reconnect_timeout: Duration::from_secs(options.reconnect_timeout_s),
        cursor: options.cursor.as_deref(),
    };
    if session.output.format() == Format::Table {
        session.output.line(&line(&HEADINGS.map(str::to_owned)))?;
        session.output.flush()?;
    }
    walk(session, &options.filter, reach, |session, view| {
        if options.split {
            for part in parts::split(view) {
                session.output.show_next(&part, || line(&cells(&part.access)))?;
            }
        } else {
            session.output.show_next(&view, || line(&cells(&view)))?;
        }
        left -= 1;
        Ok(if left == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    })
    .await
}

const HEADINGS: [&str; 7] = ["ENTRY", "TIME", "WHO", "ACTION", "OUTCOME", "REASON", "TOUCHED"];
/// The fixed column widths for streamed rows, in characters.
const WIDTHS: [usize; 7] = [8, 25, 22, 32, 7, 14, 0];

/// A row with fixed column widths.
fn line<T: AsRef<str>>(cells: &[T]) -> String {
    let cells = cells.iter().zip(WIDTHS).map(|(cell, width)| format!("{:<width$}", one_line(cell.as_ref())));
    cells.collect::<Vec<_>>().join("  ").trim_end().to_owned()
}

fn touched_line(touched: &LoggedResource) -> String {
    let view = if touched.view.is_empty() { String::new() } else { format!(" {}", touched.view) };
    let because = if touched.because.is_empty() { String::new() } else { format!(" [{}]", touched.because.join(" ")) };
    format!("{}{view}{because}", touched.resource)
}

#[derive(Debug, Clone, Serialize)]
struct RecordsView {
    records: Vec<LoggedAccess>,
}

/// The cells of one access. Each stays on one line, whatever text was logged.
fn cells(access: &LoggedAccess) -> Vec<String> {
    let who = match (access.who.as_str(), access.from.as_str()) {
        ("", from) => from.to_owned(),
        (who, _) => wire::whose(&access.member, who),
    };
    let action = if access.count > 1 { format!("{} x{}", access.action, access.count) } else { access.action.clone() };
    let reason = if access.reason.is_empty() { "-" } else { &access.reason };
    let mut touched: Vec<String> = access.touched.iter().take(TOUCHED_SHOWN).map(touched_line).collect();
    if access.touched.len() > TOUCHED_SHOWN {
        touched.push(format!("and {} more", access.touched.len() - TOUCHED_SHOWN));
    }
    let time = access.time.map(time_argument::format_local).unwrap_or_default();
    let cells = [&access.leaf.to_string(), &time, &who, &action, &access.outcome, reason, &touched.join(", ")];
    cells.map(one_line).to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hostile() -> LoggedAccess {
        let words = "x\n99  2026-01-01 00:00:00+00:00  FR admin/ops-1\x1b[2J\u{9b}\u{202e}";
        let touched =
            LoggedResource { resource: words.into(), version: String::new(), view: words.into(), because: Vec::new() };
        LoggedAccess {
            leaf: 7,
            time: jiff::Timestamp::from_second(1_800_000_000).ok(),
            who: words.into(),
            role: String::new(),
            member: words.into(),
            from: words.into(),
            action: words.into(),
            outcome: words.into(),
            reason: words.into(),
            touched: vec![touched; 9],
            request_id: String::new(),
            count: 1,
            log: Some("fr.example/access-log/1".into()),
        }
    }

    #[test]
    fn logged_text_is_shown_on_one_line_without_control_characters() {
        let view = hostile();
        let shown = log_table(
            &comity_offline::page::Style { colour: false, is_terminal: false },
            &HEADINGS,
            vec![cells(&view)],
        );
        for text in [line(&cells(&view)), shown.lines().nth(1).unwrap().to_owned()] {
            assert!(!text.chars().any(|c| c.is_control() || c == '\u{202e}'), "{text:?}");
            assert!(text.contains("\\u{a}99") && text.contains("and 5 more"), "{text}");
        }
        assert_eq!(shown.lines().count(), 2, "{shown}");
    }

    #[test]
    fn parts_are_below_8_kb_and_have_everything_in_order() {
        let mut access = hostile();
        access.touched = vec![access.touched[0].clone(); 1_000];
        for (n, thing) in access.touched.iter_mut().enumerate() {
            thing.because = vec![format!("policy-{n}"); if n == 500 { 2_000 } else { 1 }];
        }
        let parts = parts::split(access.clone());
        for (n, part) in parts.iter().enumerate() {
            let line = serde_json::to_string(part).unwrap();
            assert!(line.len() < 8_000);
            assert!(line.ends_with(&format!(r#""part":{},"parts":{}}}"#, n + 1, parts.len())));
        }
        let joined = parts.iter().flat_map(|part| &part.access.touched).flat_map(|thing| &thing.because);
        assert!(joined.eq(access.touched.iter().flat_map(|thing| &thing.because)));
        assert_eq!(parts::split(LoggedAccess { touched: Vec::new(), ..access }).len(), 1);
    }

    #[test]
    fn the_manual_has_every_field_of_a_line() {
        let line = serde_json::json!(parts::split(hostile())[0]);
        let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/reference/access-log.md");
        let page = std::fs::read_to_string(page).unwrap();
        for field in [&line, &line["touched"][0]].into_iter().flat_map(|it| it.as_object().unwrap().keys()) {
            assert!(page.contains(&format!("`{field}`")), "{field}");
        }
    }

    #[test]
    fn a_row_shows_its_offset_from_utc() {
        let cells = cells(&hostile());
        assert!(cells[1].starts_with("2027-01-15 ") && cells[1].as_bytes()[19..].len() == 6, "{}", cells[1]);
    }
}
