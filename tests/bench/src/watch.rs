//! `watch`: the time from a decision until a watcher on another node sees it, compared with a watched write to etcd, alternating.
//!
//! There is one operation at a time: this measures the delay, not the rate. The time begins when the last vote is sent to the leader. It
//! ends when the publication is visible: once when a follower has applied it, and once when it is agreed, which needs the cosignatures of
//! most members' nodes.

use std::time::{Duration, Instant};

use comity_bench::command_line::Options;
use comity_bench::measure::{Measurement, micros};
use comity_bench::report::{Row, note};
use comity_core::list::Choice;
use comity_proto::v1;
use comity_tests::Problem;
use comity_tests::reader::Reader;
use comity_tests::seed::SeededRandom;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;
use tonic::transport::Channel;

use super::etcd::api::kv_client::KvClient;
use super::etcd::api::watch_client::WatchClient;
use super::etcd::api::{PutRequest, WatchCreateRequest, WatchRequest, WatchResponse, watch_request};
use super::etcd::{self, Cluster};
use super::list_commit::{Submitter, TestBed, WARM_UP, commit_now};
use super::reference;

/// The longest time until a decision is visible.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// The average size of a command in `list-commit`.
const VALUE_BYTES: usize = 700;

/// Measures all three, alternating, one operation at a time.
pub(super) async fn run(options: &Options) -> Result<(Vec<Row>, Vec<String>), Problem> {
    if let Some(case) = &options.case {
        return Err(format!("--case {case}: this benchmark has one case").into());
    }
    let mut lines = Vec::new();
    let version = etcd::version()?;
    match &version {
        Some(version) => lines.push(version.clone()),
        None => lines.push("etcd was skipped: no `etcd` is installed (Debian: apt-get install etcd-server)".to_owned()),
    }
    note(&format!("watch: {} s", options.seconds));
    let mut rows = reference::rows()?;
    let comity = TestBed::start(false).await?;
    let measured = measure(&comity, version.is_some(), Duration::from_secs(options.seconds)).await;
    comity.shut_down().await;
    rows.extend(measured?);
    Ok((rows, lines))
}

async fn measure(comity: &TestBed, with_etcd: bool, length: Duration) -> Result<Vec<Row>, Problem> {
    let (submitter, mut random) = (comity.submitter()?, SeededRandom::fresh()?);
    let reader = comity.follower()?;
    let mut seen = Listed::on(&reader, false).await?;
    let mut agreed = Listed::on(&reader, true).await?;
    let cluster = if with_etcd { Some(Cluster::start().await?) } else { None };
    let mut theirs = match &cluster {
        Some(cluster) => Some(Put::on(cluster).await?),
        None => None,
    };
    let (mut at_once, mut when_agreed, mut put) = (Vec::new(), Vec::new(), Vec::new());
    let counts_from = Instant::now() + WARM_UP;
    let until = counts_from + length;
    let mut turn = 0;
    while Instant::now() < until {
        let counts = Instant::now() >= counts_from;
        // Both watchers see the same decision.
        let (first, second) = decide(&submitter, turn, &mut random, &mut seen, &mut agreed).await?;
        let third = match &mut theirs {
            Some(theirs) => Some(theirs.seen(&mut random).await?),
            None => None,
        };
        if counts {
            at_once.push(first);
            when_agreed.push(second);
            put.extend(third);
        }
        turn += 1;
    }
    let nodes = comity.nodes();
    let mut rows = vec![
        Measurement::one_by_one(at_once).row("watch", "seen".to_owned(), &nodes),
        Measurement::one_by_one(when_agreed).row("watch", "agreed".to_owned(), &nodes),
    ];
    if let Some(cluster) = &cluster {
        rows.push(Measurement::one_by_one(put).row("etcd-watch", "seen".to_owned(), &cluster.nodes()));
    }
    Ok(rows)
}

/// Tables a ballot and votes until one vote is missing, then measures that one. Returns the microseconds until it is visible and until it
/// is agreed.
async fn decide(
    submitter: &Submitter,
    turn: usize,
    random: &mut SeededRandom,
    seen: &mut Listed,
    agreed: &mut Listed,
) -> Result<(u64, u64), Problem> {
    let table = submitter.authors.table(turn, random).ok_or("no members")?;
    let ballot = table.ballot;
    commit_now(submitter, &table).await?;
    let first = submitter.authors.vote(turn, ballot, Choice::Yes, random).ok_or("no members")?;
    commit_now(submitter, &first).await?;
    let last = submitter.authors.vote(turn + 1, ballot, Choice::Yes, random).ok_or("no members")?;
    let ballot = ballot.to_string();
    let begin = Instant::now();
    let (handed_in, seen, agreed) =
        tokio::join!(commit_now(submitter, &last), seen.next(&ballot, begin), agreed.next(&ballot, begin));
    handed_in?;
    Ok((seen?, agreed?))
}

/// The public log, as a node that is not the leader sends it.
struct Listed(Streaming<v1::WatchListResponse>);

impl Listed {
    async fn on(reader: &Reader, agreed_only: bool) -> Result<Self, Problem> {
        Ok(Self(reader.watch(0, agreed_only).await?))
    }

    /// How many microseconds after `begin` the publication of a ballot arrives.
    async fn next(&mut self, ballot: &str, begin: Instant) -> Result<u64, Problem> {
        let message =
            tokio::time::timeout(CALL_TIMEOUT, self.0.message()).await.map_err(|_| "nothing was seen in time")??;
        let took = micros(begin.elapsed());
        let publication = message.and_then(|message| message.publication).ok_or("the watch ended")?;
        if !String::from_utf8_lossy(&publication.publication).contains(ballot) {
            return Err("another publication than the one that was decided".into());
        }
        Ok(took)
    }
}

/// A key that is written on one node and watched on another.
struct Put {
    client: KvClient<Channel>,
    events: Streaming<WatchResponse>,
    /// Kept open, because the watch ends with it.
    _asked: mpsc::Sender<WatchRequest>,
}

const KEY: &[u8] = b"watched";

impl Put {
    async fn on(cluster: &Cluster) -> Result<Self, Problem> {
        let leader = cluster.leader().await?;
        let follower = (leader + 1) % cluster.nodes().len();
        let (asked, requests) = mpsc::channel(1);
        let create = WatchCreateRequest { key: KEY.to_vec(), range_end: Vec::new() };
        let request_union = Some(watch_request::RequestUnion::CreateRequest(create));
        asked.send(WatchRequest { request_union }).await?;
        let mut watcher = WatchClient::new(cluster.dial(follower)?);
        let mut events = watcher.watch(ReceiverStream::new(requests)).await?.into_inner();
        // The first answer says that the watch is active.
        events.message().await?.filter(|answer| answer.created).ok_or("etcd did not set up the watch")?;
        Ok(Self { client: KvClient::new(cluster.dial(leader)?), events, _asked: asked })
    }

    async fn seen(&mut self, random: &mut SeededRandom) -> Result<u64, Problem> {
        let mut value = vec![b'v'; VALUE_BYTES];
        value.extend(random.bytes::<16>());
        let begin = Instant::now();
        let put = self.client.put(PutRequest { key: KEY.to_vec(), value: value.clone() });
        let next = async {
            let answer = tokio::time::timeout(CALL_TIMEOUT, self.events.message()).await;
            let answer = answer.map_err(|_| "etcd showed nothing in time")??.ok_or("etcd's watch ended")?;
            let took = micros(begin.elapsed());
            let is_it = answer.events.iter().any(|event| event.kv.as_ref().is_some_and(|kv| kv.value == value));
            if is_it { Ok(took) } else { Err(Problem::from("etcd showed another value")) }
        };
        let (put, took) = tokio::join!(put, next);
        put?;
        took
    }
}
