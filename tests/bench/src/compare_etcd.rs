//! `compare-etcd`: compares `list-commit` with writes to etcd, in turns.

use std::sync::Arc;
use std::time::{Duration, Instant};

use comity_bench::command_line::{CommitOptions, Options};
use comity_bench::measure::{Measurement, Window};
use comity_bench::report::{Row, note};
use comity_bench::turns::in_turns;
use comity_tests::Problem;
use comity_tests::seed::SeededRandom;
use tokio::task::JoinSet;
use tonic::transport::Channel;

use super::etcd::api::PutRequest;
use super::etcd::api::kv_client::KvClient;
use super::etcd::{self, Cluster};
use super::list_commit::{CONNECTIONS, TestBed, WARM_UP, cases};
use super::reference;

/// The average size of a command in `list-commit`.
const VALUE_BYTES: usize = 700;

/// Runs each case on new clusters. The lines after the table compare the two.
pub(super) async fn run(options: &Options) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let Some(version) = etcd::version()? else {
        let skipped = "etcd was skipped: no `etcd` is installed (Debian: apt-get install etcd-server)";
        note(skipped);
        return Ok((
            super::list_commit::run(&CommitOptions {
                options: options.clone(),
                people: false,
                round_trip_ms: Vec::new(),
                released: None,
            })
            .await?,
            vec![skipped.to_owned()],
        ));
    };
    let mut rows = if options.case.is_none() { reference::rows()? } else { Vec::new() };
    let mut lines = vec![version.clone()];
    for clients in cases(options)? {
        note(&format!("compare-etcd: {clients} clients, {} s of each, {version}", options.seconds));
        let comity = TestBed::start(false).await?;
        let measured = pair(&comity, clients, Duration::from_secs(options.seconds)).await;
        comity.shut_down().await;
        let (ours, theirs) = measured?;
        lines.push(format!(
            "{clients} clients: comity {:.0}/s, etcd {:.0}/s: {:.2} of etcd",
            ours.per_s,
            theirs.per_s,
            ours.per_s / theirs.per_s.max(f64::MIN_POSITIVE)
        ));
        rows.extend([ours, theirs]);
    }
    Ok((rows, lines))
}

async fn pair(comity: &TestBed, clients: usize, length: Duration) -> Result<(Row, Row), Problem> {
    let cluster = Cluster::start().await?;
    let leader = cluster.leader().await?;
    let mut channels = Vec::new();
    for _ in 0..CONNECTIONS {
        channels.push(KvClient::new(cluster.dial(leader)?));
    }
    let ours = async |warm_up, turn| comity.take(clients, warm_up, turn).await;
    let theirs = async |warm_up, turn| take(&cluster, &channels, clients, warm_up, turn).await;
    let (ours, theirs) = in_turns(WARM_UP, length, ours, theirs).await?;
    let ours = ours.row("list-commit", clients.to_string(), &comity.nodes());
    let theirs = theirs.row("etcd", clients.to_string(), &cluster.nodes());
    Ok((ours, theirs))
}

async fn take(
    cluster: &Cluster,
    channels: &[KvClient<Channel>],
    clients: usize,
    warm_up: Duration,
    length: Duration,
) -> Result<Measurement, Problem> {
    let window = Window::after(warm_up, length);
    let value: Arc<[u8]> = vec![b'v'; VALUE_BYTES].into();
    let mut tasks = JoinSet::new();
    for (_, client) in (0..clients).zip(channels.iter().cycle()) {
        tasks.spawn(put_forever(client.clone(), Arc::clone(&value), window));
    }
    Measurement::from(tasks, window, &cluster.nodes()).await
}

/// One client: writes its own key again and again until the time is over.
async fn put_forever(mut client: KvClient<Channel>, value: Arc<[u8]>, window: Window) -> Result<Vec<u64>, Problem> {
    let mut random = SeededRandom::fresh()?;
    let mut latencies = Vec::new();
    while window.is_open() {
        let key = random.bytes::<16>().to_vec();
        let begin = Instant::now();
        client.put(PutRequest { key, value: value.to_vec() }).await?;
        latencies.extend(window.latency_us(begin));
    }
    Ok(latencies)
}
