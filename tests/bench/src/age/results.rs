//! The results of `age`. They have other columns than those of the other benchmarks.

use std::path::Path;

use comity_bench::report::{aligned_table, write_with_table};
use serde::Serialize;

use super::idle::Idle;

#[derive(Debug, Default)]
pub(crate) struct Results {
    pub(super) aged: Vec<Aged>,
    traffic: Vec<Sent>,
}

/// One node of a federation of one age. A megabyte is a million bytes.
#[derive(Debug, Serialize)]
pub(super) struct Aged {
    pub(super) case: String,
    pub(super) commands: u64,
    /// Compressed. The entries have no measures.
    pub(super) invitation_mb: f64,
    /// The median time until the node serves and has the list.
    pub(super) restart_s: f64,
    /// The start that replays the whole history.
    pub(super) first_start_s: f64,
    /// The highest memory since the last restart, in MiB.
    pub(super) rss_mb: f64,
    /// The whole data folder.
    pub(super) disk_mb: f64,
    /// The archives of a year's attestations.
    pub(super) archives_mb_year: f64,
    /// These, and a year of the access log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) disk_mb_year: Option<f64>,
}

/// What the nodes of an idle federation send each other.
#[derive(Debug, Serialize)]
struct Sent {
    case: String,
    members: usize,
    bytes_per_minute: u64,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Figures<'a> {
    Aged(&'a Aged),
    Sent(&'a Sent),
}

#[derive(Serialize)]
struct Row<'a> {
    bench: &'static str,
    #[serde(flatten)]
    figures: Figures<'a>,
}

pub(super) fn megabytes(bytes: f64) -> f64 {
    bytes / 1e6
}

impl Results {
    /// Adds the measurement of the last federation, and of the smaller one beside it.
    pub(super) fn add_idle(&mut self, reference: Option<Idle>, idle: Idle) {
        if let Some(aged) = self.aged.last_mut() {
            aged.disk_mb_year = Some(aged.archives_mb_year + megabytes(idle.stored_bytes_per_year));
        }
        for Idle { members, bytes_per_minute, .. } in reference.into_iter().chain([idle]) {
            self.traffic.push(Sent {
                case: format!("{members} members"),
                members,
                bytes_per_minute: bytes_per_minute as u64,
            });
        }
    }

    /// # Errors
    /// The file or stream cannot be written.
    pub(crate) fn write(&self, json: Option<&Path>) -> std::io::Result<()> {
        let header = [
            "bench",
            "case",
            "commands",
            "invitation MB",
            "restart s",
            "first start s",
            "node MiB",
            "disk MB",
            "MB a year",
        ];
        let cells = self.aged.iter().map(|aged| {
            [
                "age".to_owned(),
                aged.case.clone(),
                aged.commands.to_string(),
                format!("{:.1}", aged.invitation_mb),
                format!("{:.1}", aged.restart_s),
                format!("{:.1}", aged.first_start_s),
                format!("{:.0}", aged.rss_mb),
                format!("{:.0}", aged.disk_mb),
                aged.disk_mb_year.map(|mb| format!("{mb:.0}")).unwrap_or_default(),
            ]
        });
        let line = |Sent { case, members, bytes_per_minute }: &Sent| {
            let each = bytes_per_minute / *members as u64;
            format!("{case}, idle: {bytes_per_minute} bytes a minute between the nodes, {each} for each")
        };
        let lines: Vec<String> = self.traffic.iter().map(line).collect();
        let figures = self.aged.iter().map(Figures::Aged).chain(self.traffic.iter().map(Figures::Sent));
        let rows: Vec<Row<'_>> = figures.map(|figures| Row { bench: "age", figures }).collect();
        write_with_table(&aligned_table(header, cells), &rows, &lines, json)
    }
}
