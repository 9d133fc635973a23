//! Benchmark of the exchange of records between two processes over mutual TLS, with everything switched on: a decision for each record, an
//! access record before each page, verified signatures, a durable store, receipts.

mod bare;
mod logged;
mod nodes;
mod put_back;

use std::time::{Duration, Instant};

use comity_bench::command_line::ExchangeOptions;
use comity_bench::process::{WatchedProcess, cpu_seconds};
use comity_bench::report::{Row, note};
use comity_core::{Role, Tier};
use comity_demo::federation::Federation;
use comity_demo::net::Net;
use comity_proto::v1;
use comity_proto::v1::node_service_client::NodeServiceClient;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use comity_tests::federation::{certificate, dial_lazily, lay_out, plan};
use comity_tests::initial_data::InitialData;
use comity_tests::memory::peak_rss_mib;
use tonic::transport::Channel;

use self::nodes::pids;

/// The approximate size of an item without the record's own text.
const ITEM_OVERHEAD_BYTES: usize = 900;
const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;

pub(super) async fn run(options: &ExchangeOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let records: usize = options.options.case.as_deref().unwrap_or("100000").parse()?;
    let folder = tempfile::tempdir()?;
    let program = std::env::current_exe()?;
    let mut federation = lay_out(folder.path(), &plan(&["FR", "DE", "CA"], "quorum(2/3)")?, program)?;
    let begin = Instant::now();
    let bytes = options.bytes as usize;
    let (member, parties) = ("FR".parse()?, vec!["DE".parse()?]);
    let initial_data = InitialData { member, records, bytes, tier: Tier::Restricted, parties, policy: READS };
    initial_data.put(&federation).await?;
    note(&format!(
        "{records} records of {bytes} bytes are in the store of FR after {:.1} s",
        begin.elapsed().as_secs_f64()
    ));
    let before = options.put_back.then(|| put_back::copy(&federation)).transpose()?;
    let net = match options.round_trip_ms {
        Some(ms) => {
            let net = Net::lay(&federation).await?;
            net.set_round_trips(Duration::from_millis(ms));
            Some(net)
        }
        None => None,
    };
    // Start the receiver first, so that only the exchange is measured.
    for host in [1, 2, 0] {
        federation.spawn(host)?;
    }
    for host in 0..3 {
        federation.wait_serving(host, PATIENCE).await?;
    }
    let mut row = measure(&federation, records).await?;
    if let Some(ms) = options.round_trip_ms {
        row.case = format!("{records} at {ms} ms");
    }
    federation.shut_down(Duration::from_secs(20)).await;
    drop(net);
    let (log, line) = logged::measure(&federation, &row).await?;
    // An item has the documents of a record and their proofs.
    let bare = bare::measure(&federation, records, bytes + ITEM_OVERHEAD_BYTES).await?;
    let mut rows = vec![row, log, bare];
    if let Some(before) = before {
        rows.extend(put_back::measure(&mut federation, &before, records).await?);
    }
    Ok((rows, vec![line]))
}

async fn measure(federation: &Federation, records: usize) -> Result<Row, Problem> {
    let receiver = StatusReader::at(federation, "DE")?;
    let (sender_pid, receiver_pid) = pids(federation)?;
    let (mut first, begin) = (None, Instant::now());
    let mut watched = (0, Instant::now());
    loop {
        let copies = receiver.copies_from("FR").await?;
        let now = Instant::now();
        if copies as usize >= records {
            break;
        }
        if copies > 0 && first.is_none() {
            first = Some((copies, now, cpu_seconds(sender_pid) + cpu_seconds(receiver_pid)));
        }
        if copies > watched.0 {
            watched = (copies, now);
        }
        if now - watched.1 > PATIENCE {
            return Err(format!(
                "the exchange stands at {copies} records after {:.0} s",
                begin.elapsed().as_secs_f64()
            )
            .into());
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let (had, from, cpu_before) =
        first.ok_or("all records arrived before the measurement began: choose a larger --case")?;
    let (moved, seconds) = (records as u64 - had, from.elapsed().as_secs_f64());
    let cpu = cpu_seconds(sender_pid) + cpu_seconds(receiver_pid) - cpu_before;
    note(&format!(
        "sender {:.0} MiB, receiver {:.0} MiB at most; CPU of both {cpu:.1} s in {seconds:.1} s",
        peak_rss_mib(sender_pid),
        peak_rss_mib(receiver_pid)
    ));
    let watched = WatchedProcess::nodes(federation);
    Ok(Row {
        bench: "exchange",
        case: records.to_string(),
        per_s: moved as f64 / seconds,
        p50_us: 0,
        p99_us: 0,
        cpu_us_op: cpu * 1e6 / moved as f64,
        rss_mb: peak_rss_mib(sender_pid).max(peak_rss_mib(receiver_pid)),
        disk_mb: watched.iter().map(WatchedProcess::disk_mib).fold(0.0, f64::max),
        operations: moved,
        seconds,
    })
}

/// An operator of a member, who asks for the node's status.
struct StatusReader {
    client: NodeServiceClient<Channel>,
}

impl StatusReader {
    fn at(federation: &Federation, member: &str) -> Result<Self, Problem> {
        let host = federation.host(member).ok_or("no host")?;
        let path = certificate(federation, member, Role::Operator, "desk-1");
        let channel = dial_lazily(federation, &host.operator, host.member, &path)?;
        Ok(Self { client: NodeServiceClient::new(channel) })
    }

    /// How many copies of a member's records the node holds.
    async fn copies_from(&self, member: &str) -> Result<u64, Problem> {
        let mut client = self.client.clone();
        let status = client.get_node_status(v1::GetNodeStatusRequest {}).await?.into_inner();
        let peer = status.peers.iter().find(|peer| peer.member == member).ok_or("not a partner")?;
        Ok(u64::try_from(peer.copies)?)
    }
}
