//! A row of the report, made from measured times.

use comity_bench::report::{Row, percentile};
use comity_tests::memory::peak_rss_mib;

pub(super) fn row(case: &str, entries: usize, mut times: Vec<u64>, bytes: usize) -> Row {
    times.sort_unstable();
    let median = percentile(&times, 0.5);
    Row {
        bench: "publish",
        case: case.to_owned(),
        per_s: entries as f64 / (median.max(1) as f64 / 1e6),
        p50_us: median,
        p99_us: percentile(&times, 0.99),
        cpu_us_op: 0.0,
        rss_mb: peak_rss_mib(std::process::id()),
        disk_mb: bytes as f64 / (1024.0 * 1024.0),
        operations: entries as u64,
        seconds: times.iter().sum::<u64>() as f64 / 1e6,
    }
}
