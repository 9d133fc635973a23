//! Writes the answers of a screening as they come, and sums them up.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use comity_core::{counted, csv};
use comity_names::{MATCHER_VERSION, Verdict};
use comity_screen::{Answer, CustomerField, FileSummary, LeftOut, ListHit, ListInfo};
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::{Format, Output, json_line, yaml};
use crate::page::{one_line, table};

const HEADINGS: [&str; 7] = ["CUSTOMER", "VERDICT", "SCORE", "ENTRY", "LISTED NAME", "REASONS", "MEASURES"];
const CSV_HEADER: [&str; 10] =
    ["id", "customer", "verdict", "score", "entry", "listed_name", "reasons", "measures", "requires", "primary_name"];
/// After so many rows a new table begins, because a table is in memory until its last row.
const TABLE_ROWS: usize = 1_000;
const SHOWN_NAME_MAX_CHARS: usize = 120;
const OWNERS: &str = "Owners are not checked: a measure can also cover what a listed subject owns or controls.";

pub(super) struct Report<'a> {
    output: &'a mut Output,
    /// The lists with their dates.
    lists: String,
    /// Whether a record of a list could not be read.
    has_lost_records: bool,
    rows: Vec<Vec<String>>,
    duties: BTreeSet<String>,
    counts: Counts,
    has_receipt: bool,
    /// The code of each hit in the table, with its customer and entry. They are not in the table, where a code could be wrapped.
    alerts: String,
    has_hits_without_id: bool,
    /// How many customers have a listed namesake, and what is said of the first.
    namesakes: Option<(u64, String)>,
    /// How many customers had a value that was left out, and the id of the first.
    unread: BTreeMap<CustomerField, (u64, String)>,
}

/// Each customer is counted once.
#[derive(Clone, Copy, Default, Serialize)]
struct Counts {
    customers: u64,
    certain: u64,
    possible: u64,
    not_checked: u64,
    dismissed: u64,
    nothing_found: u64,
}

#[derive(Serialize)]
struct Settings<'a> {
    lists: &'a [ListInfo],
    matcher: u32,
    min_score: f64,
    owners_checked: bool,
}

/// What follows the customers.
#[derive(Serialize)]
struct Ending<'a> {
    counts: Counts,
    left_out: &'a BTreeSet<LeftOut>,
    receipt: Option<String>,
}

impl<'a> Report<'a> {
    pub(super) fn begin(
        output: &'a mut Output,
        lists: &[ListInfo],
        min_score: u8,
        has_receipt: bool,
    ) -> Result<Self, Failure> {
        lists.iter().flat_map(ListInfo::warnings).for_each(|warning| output.note(&format!("warning: {warning}")));
        let min_score = f64::from(min_score) / 100.0;
        let settings = Settings { lists, matcher: MATCHER_VERSION, min_score, owners_checked: false };
        let start = match output.format() {
            Format::Table | Format::Jsonl => String::new(),
            // Excel reads a file as UTF-8 only if it begins with a byte order mark.
            Format::Csv => {
                format!("\u{feff}{}{}\r\n", CSV_HEADER.join(","), if has_receipt { ",alert,dismissal" } else { "" })
            }
            Format::Json => format!("{{\"screening\":{},\"customers\":[", json_line(&settings)?),
            Format::Yaml => yaml(&BTreeMap::from([("screening", settings)]))? + "customers:\n",
        };
        output.bytes(start.as_bytes())?;
        let has_lost_records = lists.iter().any(|list| list.left_out > 0);
        let lists = lists.iter().map(ListInfo::in_words).collect::<Vec<_>>().join(", ");
        Ok(Self {
            output,
            lists,
            has_lost_records,
            rows: Vec::new(),
            duties: BTreeSet::new(),
            counts: Counts::default(),
            has_receipt,
            alerts: String::new(),
            has_hits_without_id: false,
            namesakes: None,
            unread: BTreeMap::new(),
        })
    }

    pub(super) fn add(&mut self, answers: &[Answer<'_>]) -> Result<(), Failure> {
        if self.output.is_closed() {
            return Err(Failure::error("stdout was closed: the remaining customers were NOT screened"));
        }
        let mut text = String::new();
        for answer in answers {
            match self.output.format() {
                Format::Table => self.add_to_table(answer),
                Format::Csv => text.extend(self.csv_rows(answer)),
                Format::Jsonl => text.extend([&json_line(answer)?, "\n"]),
                Format::Json => {
                    text.extend([if self.counts.customers == 0 { "\n" } else { ",\n" }, &json_line(answer)?])
                }
                Format::Yaml => text.push_str(&yaml(&[answer].as_slice())?),
            }
            self.count(answer);
        }
        if self.rows.len() >= TABLE_ROWS {
            text = self.take_table();
        }
        self.output.bytes(text.as_bytes())
    }

    fn count(&mut self, answer: &Answer<'_>) {
        self.counts.customers += 1;
        *match (answer.verdict, answer.not_checked) {
            (Verdict::Certain, _) => &mut self.counts.certain,
            (Verdict::Possible, _) => &mut self.counts.possible,
            (Verdict::None, Some(_)) => &mut self.counts.not_checked,
            (Verdict::None, None) if answer.dismissed.is_empty() => &mut self.counts.nothing_found,
            (Verdict::None, None) => &mut self.counts.dismissed,
        } += 1;
        self.has_hits_without_id |= !answer.has_id && !answer.hits.is_empty();
        if let Some(words) = answer.namesakes_in_words() {
            self.namesakes.get_or_insert_with(|| (0, one_line(&format!("id {}, {words}", answer.id)))).0 += 1;
        }
        for field in &answer.unread {
            self.unread.entry(*field).or_insert_with(|| (0, one_line(&answer.id))).0 += 1;
        }
    }

    fn add_to_table(&mut self, answer: &Answer<'_>) {
        let name: String = answer.name.chars().take(SHOWN_NAME_MAX_CHARS).collect();
        let customer = if answer.row.is_some() { format!("{}: {name}", answer.id) } else { name };
        let rows =
            results(answer).map(|(cells, _)| [&customer].into_iter().chain(&cells).map(|it| one_line(it)).collect());
        self.rows.extend(rows);
        for (alert, entry) in answer.hits.iter().filter_map(|hit| Some((hit.alert?, hit.entry))) {
            self.alerts += &one_line(&format!("Alert {alert}: {} and {}:{}", answer.id, entry.list, entry.record));
            self.alerts.push('\n');
        }
        self.duties.extend(answer.hits.iter().flat_map(|hit| hit.entry.duties()));
    }

    fn take_table(&mut self) -> String {
        let rows = std::mem::take(&mut self.rows);
        let alerts = std::mem::take(&mut self.alerts);
        if rows.is_empty() {
            String::new()
        } else {
            format!("{}\n{alerts}\n", table(&self.output.style(), &HEADINGS, rows))
        }
    }

    fn csv_rows(&self, answer: &Answer<'_>) -> impl Iterator<Item = String> {
        let is_clear = answer.hits.is_empty() && answer.dismissed.is_empty() && answer.not_checked.is_none();
        let clear = is_clear.then(|| {
            let namesakes = answer.namesakes_in_words().map(|words| format!("; {words}")).unwrap_or_default();
            without_hit("nothing found", &format!("in {}; owners are not checked{namesakes}", self.lists))
        });
        let dismissed = answer.dismissed.iter().map(with_cells);
        results(answer).chain(dismissed).chain(clear.map(|cells| (cells, None))).map(|(cells, hit)| {
            let duties: BTreeSet<String> = hit.iter().flat_map(|hit| hit.entry.duties()).collect();
            let more =
                [Vec::from_iter(duties).join(" "), hit.map(|hit| hit.entry.primary_name.clone()).unwrap_or_default()];
            let alert = hit.and_then(|hit| hit.alert).map(|alert| alert.to_string());
            let dismissal = hit.and_then(|hit| hit.dismissal.as_ref());
            let dismissal =
                dismissal.map(|it| format!("{} ({}, {})", it.reason, it.by, it.at.to_jiff().strftime("%F")));
            let review = self.has_receipt.then(|| [alert, dismissal].map(Option::unwrap_or_default));
            let cells =
                [&answer.id, &answer.name].into_iter().chain(&cells).chain(&more).chain(review.iter().flatten());
            let cells: Vec<String> = cells.map(|cell| csv::guarded(&one_line(cell))).collect();
            csv::row(cells.iter().map(String::as_str), ',') + "\r\n"
        })
    }

    /// A hit is returned as a failure, for its exit code.
    pub(super) fn finish(mut self, file: &FileSummary, receipt: Option<&Path>, is_strict: bool) -> Result<(), Failure> {
        let Counts { customers, certain, possible, not_checked, dismissed, nothing_found } = self.counts;
        let receipt = receipt.map(|path| path.display().to_string());
        let counts = [
            (certain, "certain"),
            (possible, "possible"),
            (not_checked, "NOT CHECKED"),
            (dismissed, "dismissed"),
            (nothing_found, "with nothing found"),
        ];
        let counts: String =
            counts.iter().filter(|it| it.0 > 0).map(|(count, what)| format!(", {count} {what}")).collect();
        let left_out = file.left_out.iter().map(|part| {
            format!("\n{}: {}.", if part.chosen { "Left out" } else { "NOT SCREENED" }, one_line(&part.to_string()))
        });
        let namesakes = self.namesakes.iter().map(|(count, first)| {
            format!("\nNamesakes: {} with a listed name. For {first}.", counted(count, "customer"))
        });
        let left_out: String = left_out.chain(namesakes).collect();
        let summary = format!(
            "{}{}.{left_out}\nLists: {}.\n{OWNERS}{}",
            counted(customers, "customer"),
            counts.replacen(',', ":", 1),
            self.lists,
            receipt.as_ref().map(|path| format!("\nReceipt: {path}")).unwrap_or_default()
        );
        let ending = Ending { counts: self.counts, left_out: &file.left_out, receipt };
        let end = match self.output.format() {
            Format::Table => {
                let duties: String = self.duties.iter().map(|duty| format!("{duty}\n\n")).collect();
                format!("{}{duties}{summary}\n", self.take_table())
            }
            Format::Csv | Format::Jsonl => String::new(),
            Format::Json => format!("\n],{}\n", json_line(&ending)?.trim_start_matches('{')),
            Format::Yaml => yaml(&ending)?,
        };
        self.output.bytes(end.as_bytes())?;
        self.output.flush()?;
        if self.output.format() != Format::Table {
            self.output.note(&summary);
        }
        file.notes.iter().for_each(|note| self.output.note(&one_line(note)));
        for (field, (count, first)) in &self.unread {
            let (field, customers) = (field.as_str(), counted(count, "customer"));
            self.output.note(&format!(
                "warning: {field}: a value of {customers} is not usable and was left out, first at id {first}"
            ));
        }
        if self.has_receipt && self.has_hits_without_id {
            self.output.note("hits of customers without an id cannot be dismissed: give --id, or add a column id");
        }
        let is_whole = not_checked == 0 && !self.has_lost_records && file.left_out.iter().all(|part| part.chosen);
        match certain + possible {
            0 if customers == 0 => Err(Failure::error("the file has no rows below its header")),
            0 if nothing_found + dismissed == 0 => Err(Failure::error("no customer could be checked")),
            0 if is_strict && !is_whole => Err(Failure::new(Exit::Incomplete, "no hit, but not all was checked")
                .next("correct what is named above, and repeat this")),
            0 => Ok(()),
            hits => Err(Failure::new(Exit::Hit, format!("{} to review", counted(hits, "customer")))),
        }
    }
}

/// The cells from the verdict to the measures: for each hit, and for a customer that was not checked.
fn results<'a>(answer: &'a Answer<'a>) -> impl Iterator<Item = ([String; 6], Option<&'a ListHit<'a>>)> {
    let hits = answer.hits.iter().map(with_cells);
    hits.chain(answer.not_checked_in_words().map(|cause| (without_hit("not checked", &cause), None)))
}

fn with_cells<'a>(hit: &'a ListHit<'a>) -> ([String; 6], Option<&'a ListHit<'a>>) {
    let cells = [
        hit.verdict_in_words().to_owned(),
        format!("{:.0}", hit.score * 100.0),
        format!("{}:{}", hit.entry.list, hit.entry.record),
        hit.matched_name.as_ref().unwrap_or(&hit.entry.primary_name).clone(),
        hit.reasons_in_words(),
        hit.entry.measures_in_words(),
    ];
    (cells, Some(hit))
}

fn without_hit(verdict: &str, reason: &str) -> [String; 6] {
    [verdict, "", "", "", reason, ""].map(str::to_owned)
}
