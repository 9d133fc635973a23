//! `comity audit anomalies`: unusual accesses, each with the rule that found it.

use std::path::Path;

use comity_client::anomalies::{Anomalies, AnomalySearch, Start, scan_start, thresholds};
use comity_core::audit::anomaly::{Finding, NewKey, Rules};
use comity_core::{Timestamp, counted};
use comity_import::text;
use comity_offline::failure::Failure;
use comity_offline::page::Style;
use comity_system::file::read_bounded;
use serde::Serialize;

use super::access::each;
use super::filter::{Filter, Period};
use super::sections::Sections;
use crate::connection::session::Session;
use crate::input::time_argument::{self, Last, TimeArgument};
use crate::input::typed;

/// How many new keys are printed. JSON has more.
const KEYS_SHOWN: usize = 20;
/// The largest file of thresholds.
const FILE_MAX_BYTES: u64 = 64 * 1024;

pub(super) async fn run(
    session: &mut Session<'_>,
    time: Period,
    file: Option<&Path>,
    example: bool,
) -> Result<(), Failure> {
    if example {
        return session.output.bytes(thresholds::EXAMPLE.as_bytes());
    }
    let (rules, since) = (rules(file)?, time.since.map(|TimeArgument(at)| at));
    let (since_text, until) = (since.map(|at| at.to_string()), time.until.map(|Last(at)| at.to_string()));
    let filter =
        Filter { time: Period { since: scan_start(&rules, since).map(TimeArgument), ..time }, ..Filter::default() };
    let mut search = AnomalySearch::new(rules, Start { since: since.map(Timestamp::from_jiff), late_from: None });
    let mut first_leaf = None;
    each(session, &filter, |access| {
        first_leaf.get_or_insert(access.leaf);
        search.take(access);
    })
    .await?;
    let history_from = first_leaf.filter(|leaf| *leaf > 0 && filter.time.since.is_none());
    let view = AnomaliesView { since: since_text, until, found: Anomalies { history_from, ..search.finish() } };
    session.output.show(&view, |style| page(&view.found, style))?;
    let Anomalies { left_out, forgotten, .. } = view.found;
    if left_out > 0 {
        session.output.note(&format!(
            "left out: {}; raise the thresholds, or narrow it with --since and --until",
            counted(left_out, "finding")
        ));
    }
    if forgotten > 0 {
        session.output.note(&format!(
            "some state was discarded to limit memory, {}: findings may be missing, or too many readers may be reported as new; \
             narrow it with --since and --until",
            counted(forgotten, "time")
        ));
    }
    Ok(())
}

pub(super) fn without_history(leaf: u64) -> String {
    format!(
        "INCOMPLETE: keys and readers were not compared with the archives before log entry {leaf}: run  comity \
         audit report --in FOLDER"
    )
}

/// The rules of a file, or the defaults.
pub(super) fn rules(file: Option<&Path>) -> Result<Rules, Failure> {
    let Some(path) = file else { return Ok(thresholds::usual(jiff::tz::TimeZone::UTC)) };
    let failed = |problem: &dyn std::fmt::Display| {
        Failure::error(format!("{}: {problem}", path.display())).next("comity audit anomalies --example")
    };
    let bytes = read_bounded(path, FILE_MAX_BYTES)?;
    let text = text::decode(&bytes).map_err(|error| failed(&error))?;
    thresholds::parse(&typed::straight_quotes(&typed::plain_characters(&text))).map_err(|error| failed(&error))
}

#[derive(Debug, Serialize)]
struct AnomaliesView {
    since: Option<String>,
    until: Option<String>,
    #[serde(flatten)]
    found: Anomalies,
}

fn page(found: &Anomalies, style: &Style) -> String {
    let title = match found.findings.len() {
        0 => "No anomalies found".to_owned(),
        many => counted(many, "finding"),
    };
    let mut page = Sections::new(style, &title);
    found.history_from.iter().for_each(|leaf| page.line(&without_history(*leaf)));
    for finding in &found.findings {
        page.line("");
        page.line(&format!("{}  {}", finding.rule, finding.in_words()));
        page.line(&format!("  from    {}", time_argument::format_local(finding.from.to_jiff())));
        page.line(&format!("  to      {}", time_argument::format_local(finding.to.to_jiff())));
        page.line(&format!("  log entries  {}", leaves(finding)));
    }
    if !found.new_keys.is_empty() {
        let (count, hidden) = (found.new_keys.len(), found.new_keys.len().saturating_sub(KEYS_SHOWN));
        let more =
            if hidden > 0 { format!(": the last {KEYS_SHOWN} of {count}; -o json has all") } else { String::new() };
        let row = |it: &NewKey| {
            let key = format!("{:.16}", it.key.to_string());
            [
                it.who.to_string(),
                it.port.to_string(),
                key,
                time_argument::format_local(it.at.to_jiff()),
                it.leaf.to_string(),
            ]
        };
        let rows = found.new_keys.iter().skip(hidden).map(row).collect();
        page.table(&format!("New keys, which are no findings{more}"), ["WHO", "PORT", "KEY", "FIRST", "ENTRY"], rows);
    }
    if !found.findings.is_empty() {
        page.line("");
        page.line(
            "A finding is not an accusation. To see each log entry: comity audit log --oldest-first, with the \
             times above.",
        );
    }
    page.finish()
}

fn leaves(finding: &Finding) -> String {
    let named = finding.leaves.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
    if finding.leaves.last().is_none_or(|last| *last == finding.last_leaf) {
        named
    } else {
        format!("{named} ... {}", finding.last_leaf)
    }
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::Outcome;

    use super::super::access::tests::access;
    use super::*;

    #[test]
    fn a_finding_names_its_rule_its_numbers_and_its_leaves() {
        let mut search = AnomalySearch::new(rules(None).unwrap(), Start::default());
        for leaf in 0..40 {
            let mut denied = access(leaf, "operator/desk-1", "AuditService/ListAccessRecords", Vec::new());
            denied.record.outcome = Outcome::Denied;
            search.take(&denied);
        }
        let page = page(&search.finish(), &Style { colour: false, is_terminal: false });
        assert!(
            page.starts_with("1 finding\n\ndenial_run  spiffe://fr.comity.example/operator/desk-1 was refused 40"),
            "{page}"
        );
        assert!(page.contains("log entries  0, 1, 2, ") && page.contains(", 19 ... 39"), "{page}");
    }
}
