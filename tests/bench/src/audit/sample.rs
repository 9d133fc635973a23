//! The access records that the benchmark appends.

use std::time::Duration;

use comity_bench::report::note;
use comity_core::audit::access::{AccessRecord, AccessedResource};
use comity_core::{MemberId, Timestamp};
use comity_demo::federation::Federation;
use comity_tests::{Problem, stores};
use tokio::task::JoinSet;

/// How many leaves are appended at the same time.
const APPENDS: usize = 512;

pub(crate) fn member() -> Result<MemberId, Problem> {
    Ok("FR".parse()?)
}

/// An access record of the usual length: an operator reads a record.
pub(crate) fn record(n: u64) -> Result<AccessRecord, Problem> {
    let touched = AccessedResource {
        because: vec!["own-people".to_owned()],
        view: Some("read".to_owned()),
        ..AccessedResource::resource(format!("FR-P-{:016}", n % 10_000))
    };
    Ok(AccessRecord {
        who: Some(format!("spiffe://fr.comity.example/operator/desk-{}", n % 50).parse()?),
        member: Some(member()?),
        touched: vec![touched],
        request_id: Some(format!("{n:032x}")),
        ..AccessRecord::new(comity_system::now(), "10.20.30.40:50607", "RecordService/GetRecord")
    })
}

/// Appends so many of them to the log of a node that has run before, and is stopped. Their times are spread evenly
/// over the `period` that ends now.
pub(crate) async fn append_leaves(federation: &Federation, leaves: u64, period: Duration) -> Result<(), Problem> {
    note(&format!("appending {leaves} leaves"));
    let store = stores::open(federation, member()?).await?;
    let end = comity_system::now().to_jiff();
    let mut appends = JoinSet::new();
    for n in 0..leaves {
        if appends.len() >= APPENDS {
            appends.join_next().await.ok_or("no append")???;
        }
        let log = store.access_log().clone();
        let age = period.mul_f64(1.0 - n as f64 / leaves as f64);
        let record = AccessRecord { at: Timestamp::from_jiff(end - age), ..record(n)? };
        appends.spawn(async move { log.append(record).await });
    }
    while let Some(appended) = appends.join_next().await {
        appended??;
    }
    store.close().await;
    Ok(())
}
