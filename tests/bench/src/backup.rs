//! `backup`: `comity-node backup` of a large store beside a copy of its file, alternating in one run, while the node answers calls.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use comity_bench::command_line::BackupOptions;
use comity_bench::measure::{Measurement, micros};
use comity_bench::report::{Row, note};
use comity_cli::NODE_PROCESS;
use comity_core::Role;
use comity_demo::federation::{Federation, Host};
use comity_proto::v1;
use comity_proto::v1::record_service_client::RecordServiceClient;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use comity_tests::federation::{certificate, dial, lay_out, plan};
use comity_tests::memory::peak_rss_mib;
use comity_tests::stores;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use tokio::process::Command;
use tonic::transport::Channel;

const ROUNDS: usize = 3;
const BETWEEN_CALLS: Duration = Duration::from_millis(20);
const STOP: Duration = Duration::from_secs(30);

pub(super) async fn run(options: &BackupOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let folder = tempfile::tempdir()?;
    let mut federation = lay_out(folder.path(), &plan(&["FR", "DE"], "quorum(2/3)")?, std::env::current_exe()?)?;
    let measured = Box::pin(measure(&mut federation, options.mb)).await;
    federation.shut_down(STOP).await;
    measured
}

async fn measure(federation: &mut Federation, mb: u32) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let host = federation.hosts.first().ok_or("no hosts")?.clone();
    let database = host.folder.join("data/national.db");
    note(&format!("backup: the store is filled to {mb} MB"));
    stores::open(federation, host.member).await?.close().await;
    fill(&database, mb).await?;
    let key = node_command(&["backup", "key", "--keys"], &host.folder)?.output().await?;
    let mut config = File::options().append(true).open(host.config())?;
    writeln!(config, "\n{}dir = \"backups\"", String::from_utf8(key.stdout)?)?;
    federation.start(PATIENCE).await?;
    let operator = certificate(federation, host.member.as_str(), Role::Operator, "desk-1");
    let mut node = RecordServiceClient::new(dial(federation, &host.operator, host.member, &operator).await?);

    let (mut backups, mut copies, mut memory_mib) = (Vec::new(), Vec::new(), 0.0_f64);
    let (mut calls_in_backup, mut calls_in_copy) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        let (time, ()) = with_calls(&mut node, &mut calls_in_copy, copy(database.clone())).await?;
        copies.push(time);
        fs::remove_file(database.with_extension("bench"))?;
        let (time, peak_mib) = with_calls(&mut node, &mut calls_in_backup, back_up(&host)).await?;
        backups.push(time);
        memory_mib = memory_mib.max(peak_mib);
        fs::remove_dir_all(host.folder.join("backups"))?;
    }
    let longest_ms = calls_in_backup.iter().max().copied().unwrap_or(0) / 1_000;
    let row = |bench, case: &str, latencies| Measurement::one_by_one(latencies).row(bench, case.to_owned(), &[]);
    let (backup, copy) = (row("backup", &format!("{mb} MB"), backups), row("copy", &format!("{mb} MB"), copies));
    let ratio = backup.p50_us as f64 / copy.p50_us.max(1) as f64;
    let line = format!(
        "a backup takes {ratio:.1} times as long as a copy, in {memory_mib:.0} MiB; the longest call meanwhile took {longest_ms} ms"
    );
    let calls = [row("calls", "during a backup", calls_in_backup), row("calls", "during a copy", calls_in_copy)];
    Ok(([Row { rss_mb: memory_mib, ..backup }, copy].into_iter().chain(calls).collect(), vec![line]))
}

/// A backup reads pages, whatever they contain. So random rows in a table of their own stand for the records.
async fn fill(database: &Path, mb: u32) -> Result<(), Problem> {
    let mut connection = SqliteConnectOptions::new().filename(database).disable_statement_logging().connect().await?;
    sqlx::query("CREATE TABLE filler (content BLOB)").execute(&mut connection).await?;
    for _ in 0..mb {
        let one_mb = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 245) INSERT INTO filler SELECT randomblob(4000) FROM n";
        sqlx::query(one_mb).execute(&mut connection).await?;
    }
    Ok(connection.close().await?)
}

/// The time of `work` in microseconds, and its result. Each call meanwhile writes a leaf of the access log.
async fn with_calls<T>(
    node: &mut RecordServiceClient<Channel>,
    latencies_us: &mut Vec<u64>,
    work: impl Future<Output = Result<T, Problem>>,
) -> Result<(u64, T), Problem> {
    let (begin, is_done) = (Instant::now(), std::cell::Cell::new(false));
    let work = async {
        let result = work.await;
        is_done.set(true);
        result.map(|value| (micros(begin.elapsed()), value))
    };
    let calls = async {
        while !is_done.get() {
            let begin = Instant::now();
            node.list_records(v1::ListRecordsRequest::default()).await?;
            latencies_us.push(micros(begin.elapsed()));
            tokio::time::sleep(BETWEEN_CALLS).await;
        }
        Ok::<(), Problem>(())
    };
    let (result, called) = tokio::join!(work, calls);
    called.and(result)
}

/// Synced, as a backup is.
async fn copy(database: PathBuf) -> Result<(), Problem> {
    let to = database.with_extension("bench");
    Ok(tokio::task::spawn_blocking(move || fs::copy(&database, &to).and_then(|_| File::open(&to)?.sync_all()))
        .await??)
}

/// Returns the highest memory of its process, in MiB.
async fn back_up(host: &Host) -> Result<f64, Problem> {
    let mut child = node_command(&["backup", "--config"], &host.config())?.stdout(Stdio::null()).spawn()?;
    let (pid, mut peak_mib) = (child.id().ok_or("no process")?, 0.0_f64);
    loop {
        tokio::select! {
            status = child.wait() => return if status?.success() { Ok(peak_mib) } else { Err("the backup failed".into()) },
            () = tokio::time::sleep(BETWEEN_CALLS) => peak_mib = peak_mib.max(peak_rss_mib(pid)),
        }
    }
}

fn node_command(arguments: &[&str], path: &Path) -> Result<Command, Problem> {
    let mut command = Command::new(std::env::current_exe()?);
    command.arg(NODE_PROCESS).args(arguments).arg(path).kill_on_drop(true);
    Ok(command)
}
