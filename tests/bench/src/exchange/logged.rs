//! The share of the access log in the time of an exchange: the records that both nodes wrote for its pages are appended again, alone.
//!
//! A node cannot run without its log, so there is no exchange to compare with.

use std::time::Instant;

use comity_bench::process::cpu_seconds;
use comity_bench::report::Row;
use comity_core::MemberId;
use comity_core::audit::access::{PAGE_RECEIVED, PAGE_SENT};
use comity_demo::federation::Federation;
use comity_store::{KeyFile, NationalStore, StoreLocation};
use comity_tests::{Problem, stores};

/// Appends all records about pages to empty logs, and waits for each as its page had to. Prints the share of the exchange's time.
pub(super) async fn measure(federation: &Federation, exchange: &Row) -> Result<(Row, String), Problem> {
    let (mut seconds, mut cpu, mut records) = (0.0, 0.0, 0);
    for (member, action) in [("FR", PAGE_SENT), ("DE", PAGE_RECEIVED)] {
        let member: MemberId = member.parse()?;
        let mut pages = stores::access_records(federation, member).await?;
        pages.retain(|record| record.action == action);
        records += pages.len();
        // On the same disk as the nodes.
        let folder = tempfile::tempdir_in(&federation.folder)?;
        let location = StoreLocation::File(folder.path().join("national.db"));
        let key = KeyFile::at(folder.path().join("store.key"));
        let erasures = folder.path().join("erasures");
        let store = NationalStore::open(&location, key, erasures, member, federation.genesis.federation()).await?;
        let (begin, before) = (Instant::now(), cpu_seconds(std::process::id()));
        for page in pages {
            store.access_log().append(page).await?;
        }
        seconds += begin.elapsed().as_secs_f64();
        cpu += cpu_seconds(std::process::id()) - before;
        store.close().await;
    }
    let row = Row {
        bench: "reference",
        case: "access-log".to_owned(),
        per_s: records as f64 / seconds,
        p50_us: 0,
        p99_us: 0,
        cpu_us_op: cpu * 1e6 / records.max(1) as f64,
        rss_mb: 0.0,
        disk_mb: 0.0,
        operations: records as u64,
        seconds,
    };
    let exchange_cpu = exchange.cpu_us_op * exchange.operations as f64 / 1e6;
    let line = format!(
        "access log: the {records} records of both sides' pages take {cpu:.2} s of CPU of the {exchange_cpu:.2} s that both nodes used, \
         {:.0} %; and {seconds:.2} s one after the other, where the exchange took {:.2} s",
        cpu / exchange_cpu * 100.0,
        exchange.seconds
    );
    Ok((row, line))
}
