//! `interfaces`: every command and every page, in a ministry of real size and in one of ten times that.

mod commands;
mod desk;
mod ministry;
mod pages;
mod timing;

use std::collections::BTreeMap;
use std::time::Duration;

use comity_bench::command_line::InterfacesOptions;
use comity_bench::report::{aligned_table, note, write_with_table};
use comity_demo::federation::Federation;
use comity_tests::Problem;
use serde::Serialize;

use self::ministry::Ministry;
use self::timing::Timings;

/// The records of a ministry of real size, and ten times as many.
const SIZES: [usize; 2] = [4_000, 40_000];
const STOP: Duration = Duration::from_secs(60);

/// One command or page, at the first size and at the last.
#[derive(Debug, Serialize)]
struct InterfaceRow {
    role: String,
    interface: String,
    first: Figures,
    /// `None` if only one size was measured.
    last: Option<Figures>,
}

#[derive(Debug, Clone, Copy, Serialize)]
struct Figures {
    records: usize,
    ms: f64,
    /// The calls that the access log has, so not the routine ones.
    calls: usize,
}

pub(super) async fn run(options: &InterfacesOptions) -> Result<(), Problem> {
    let sizes = match &options.options.case {
        Some(case) => case.split(',').map(str::parse).collect::<Result<_, _>>()?,
        None => SIZES.to_vec(),
    };
    let mut rows = BTreeMap::new();
    let mut lines = Vec::new();
    for records in sizes {
        note(&format!("interfaces: {records} records"));
        let folder = tempfile::tempdir()?;
        let mut federation = ministry::lay_out(folder.path(), options.members)?;
        let timings = Box::pin(measure(&mut federation, records)).await;
        federation.shut_down(STOP).await;
        let Timings { measured, failed } = timings?;
        lines.extend(failed.iter().map(|why| format!("not timed with {records} records: {why}")));
        for timed in measured {
            let figures = Figures { records, ms: timed.time.as_secs_f64() * 1e3, calls: timed.calls };
            let role = timed.role.to_string();
            let key = (role.clone(), timed.interface.clone());
            let new = InterfaceRow { role, interface: timed.interface, first: figures, last: None };
            rows.entry(key).or_insert(new).add(figures);
        }
    }
    let mut rows = Vec::from_iter(rows.into_values());
    rows.sort_by(|a, b| b.first.ms.total_cmp(&a.first.ms));
    let header = ["role", "command or page", "ms", "calls", "ms at the last size", "calls there", "growth"];
    let table = aligned_table(header, rows.iter().map(InterfaceRow::cells));
    Ok(write_with_table(&table, &rows, &lines, options.options.json.as_deref())?)
}

async fn measure(federation: &mut Federation, records: usize) -> Result<Timings, Problem> {
    let mut ministry = Box::pin(Ministry::build(federation, records)).await?;
    let mut timings = Timings::default();
    // The commands come first, because they make the recalls, dossiers and requests that some pages show.
    commands::time_all(federation, &mut ministry, &mut timings).await?;
    pages::time_all(federation, &ministry, &mut timings).await?;
    timings.count_calls(federation).await?;
    Ok(timings)
}

impl InterfaceRow {
    fn add(&mut self, figures: Figures) {
        self.last = (figures.records != self.first.records).then_some(figures);
    }

    fn cells(&self) -> [String; 7] {
        let Self { role, interface, first, last } = self;
        let of_last = |cell: &dyn Fn(Figures) -> String| last.map(cell).unwrap_or_default();
        [
            role.clone(),
            interface.clone(),
            format!("{:.0}", first.ms),
            first.calls.to_string(),
            of_last(&|last| format!("{:.0}", last.ms)),
            of_last(&|last| last.calls.to_string()),
            of_last(&|last| format!("{:.1}", last.ms / first.ms)),
        ]
    }
}
