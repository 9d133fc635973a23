//! Measures clients that repeat an operation, and what the nodes use in that time.

use std::time::{Duration, Instant};

use comity_tests::Problem;
use comity_tests::memory::peak_rss_mib;
use tokio::task::JoinSet;

use crate::process::{WatchedProcess, cpu_seconds};
use crate::report::{Row, percentile};

/// The period of the measurement. Operations count if they end within it.
#[derive(Debug, Clone, Copy)]
pub struct Window {
    from: Instant,
    until: Instant,
}

impl Window {
    /// A period of this length after the warm-up.
    pub fn after(warm_up: Duration, length: Duration) -> Self {
        let from = Instant::now() + warm_up;
        Self { from, until: from + length }
    }

    /// Whether another operation may begin.
    pub fn is_open(&self) -> bool {
        Instant::now() < self.until
    }

    /// The latency of an operation that has just ended, in microseconds, if it counts.
    pub fn latency_us(&self, begin: Instant) -> Option<u64> {
        let end = Instant::now();
        (self.from <= end && end <= self.until).then(|| micros(end - begin))
    }
}

/// In microseconds.
pub fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}

/// The measured values.
#[derive(Debug, Default)]
pub struct Measurement {
    latencies_us: Vec<u64>,
    cpu_seconds: f64,
    length: Duration,
}

impl Measurement {
    /// Waits until the period is over and every client has returned its latencies.
    pub async fn from(
        mut clients: JoinSet<Result<Vec<u64>, Problem>>,
        window: Window,
        nodes: &[WatchedProcess],
    ) -> Result<Self, Problem> {
        tokio::time::sleep_until(window.from.into()).await;
        let before = cpu_seconds_of(nodes);
        tokio::time::sleep_until(window.until.into()).await;
        let cpu_seconds = cpu_seconds_of(nodes) - before;
        let mut latencies_us = Vec::new();
        while let Some(done) = clients.join_next().await {
            latencies_us.extend(done??);
        }
        Ok(Self { latencies_us, cpu_seconds, length: window.until - window.from })
    }

    /// Waits until every client has returned its latencies. All of them count.
    pub async fn of_all(
        mut clients: JoinSet<Result<Vec<u64>, Problem>>,
        nodes: &[WatchedProcess],
    ) -> Result<Self, Problem> {
        let (begin, before) = (Instant::now(), cpu_seconds_of(nodes));
        let mut latencies_us = Vec::new();
        while let Some(done) = clients.join_next().await {
            latencies_us.extend(done??);
        }
        Ok(Self { latencies_us, cpu_seconds: cpu_seconds_of(nodes) - before, length: begin.elapsed() })
    }

    /// For single operations with other work between them. What the nodes used for them alone is unknown.
    pub fn one_by_one(latencies_us: Vec<u64>) -> Self {
        let length = Duration::from_micros(latencies_us.iter().sum());
        Self { latencies_us, cpu_seconds: 0.0, length }
    }

    /// Adds another measurement.
    pub fn add(&mut self, other: Self) {
        self.latencies_us.extend(other.latencies_us);
        self.cpu_seconds += other.cpu_seconds;
        self.length += other.length;
    }

    /// The row for the table. The nodes must still be running.
    pub fn row(mut self, bench: &'static str, case: String, nodes: &[WatchedProcess]) -> Row {
        self.latencies_us.sort_unstable();
        let operations = self.latencies_us.len() as u64;
        let seconds = self.length.as_secs_f64();
        Row {
            bench,
            case,
            per_s: operations as f64 / seconds,
            p50_us: percentile(&self.latencies_us, 0.5),
            p99_us: percentile(&self.latencies_us, 0.99),
            cpu_us_op: self.cpu_seconds * 1e6 / (operations.max(1) as f64),
            rss_mb: nodes.iter().map(|node| peak_rss_mib(node.pid)).fold(0.0, f64::max),
            disk_mb: nodes.iter().map(WatchedProcess::disk_mib).fold(0.0, f64::max),
            operations,
            seconds,
        }
    }
}

fn cpu_seconds_of(nodes: &[WatchedProcess]) -> f64 {
    nodes.iter().map(|node| cpu_seconds(node.pid)).sum()
}
