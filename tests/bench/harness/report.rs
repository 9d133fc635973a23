//! The results: a table for people, and one JSON object for each row for programs.

use std::io::Write as _;
use std::path::Path;

use comfy_table::{CellAlignment, Table, presets};
use serde::Serialize;

/// The result of one case.
#[derive(Debug, Clone, Serialize)]
pub struct Row {
    pub bench: &'static str,
    pub case: String,
    /// Operations a second.
    pub per_s: f64,
    /// Median latency, in microseconds.
    pub p50_us: u64,
    /// The 99th percentile of the latency, in microseconds.
    pub p99_us: u64,
    /// The CPU time of all nodes for one operation, in microseconds.
    pub cpu_us_op: f64,
    /// The highest memory of a node, in MiB.
    pub rss_mb: f64,
    /// The largest database of the list at the end, in MiB. 0 if there is none.
    pub disk_mb: f64,
    /// Operations measured.
    pub operations: u64,
    /// The length of the measurement, in seconds.
    pub seconds: f64,
}

/// Prints a line to stderr.
pub fn note(text: &str) {
    let _ = writeln!(std::io::stderr(), "{text}");
}

/// The value below which this share of the sorted values is.
pub fn percentile(sorted: &[u64], share: f64) -> u64 {
    let at = ((sorted.len() as f64 * share).ceil() as usize).saturating_sub(1);
    sorted.get(at.min(sorted.len().saturating_sub(1))).copied().unwrap_or(0)
}

/// Writes the rows, and the lines after the table.
///
/// # Errors
/// The file or stream cannot be written.
pub fn write(rows: &[Row], lines: &[String], json: Option<&Path>) -> std::io::Result<()> {
    write_with_table(&table(rows), rows, lines, json)
}

/// As [`write()`], for rows with other columns.
pub fn write_with_table(
    table: &Table,
    rows: &[impl Serialize],
    lines: &[String],
    json: Option<&Path>,
) -> std::io::Result<()> {
    let mut table = table.to_string();
    for line in lines {
        table.push('\n');
        table.push_str(line);
    }
    match json {
        None => writeln!(std::io::stdout(), "{table}"),
        Some(path) => {
            writeln!(std::io::stderr(), "{table}")?;
            let mut out: Box<dyn std::io::Write> = if path == Path::new("-") {
                Box::new(std::io::stdout())
            } else {
                Box::new(std::fs::File::create(path)?)
            };
            for row in rows {
                writeln!(out, "{}", serde_json::to_string(row)?)?;
            }
            out.flush()
        }
    }
}

fn table(rows: &[Row]) -> Table {
    let header = ["bench", "case", "per second", "p50 ms", "p99 ms", "cpu us/op", "node MiB", "disk MiB", "operations"];
    let cells = rows.iter().map(|row| {
        [
            row.bench.to_owned(),
            row.case.clone(),
            format!("{:.0}", row.per_s),
            format!("{:.2}", row.p50_us as f64 / 1000.0),
            format!("{:.2}", row.p99_us as f64 / 1000.0),
            format!("{:.0}", row.cpu_us_op),
            format!("{:.0}", row.rss_mb),
            format!("{:.0}", row.disk_mb),
            row.operations.to_string(),
        ]
    });
    aligned_table(header, cells)
}

/// A table with two columns of words, and then numbers.
pub fn aligned_table<const N: usize>(header: [&str; N], rows: impl Iterator<Item = [String; N]>) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    table.set_header(header);
    table.add_rows(rows);
    for column in table.column_iter_mut().skip(2) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_correct() {
        let values: Vec<u64> = (1..=100).collect();
        assert_eq!((percentile(&values, 0.5), percentile(&values, 0.99), percentile(&values, 1.0)), (50, 99, 100));
        assert_eq!(percentile(&[], 0.5), 0);
        assert_eq!(percentile(&[7], 0.99), 7);
    }
}
