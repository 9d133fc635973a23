//! The disk of the access log fails while a node runs. The node answers no call that it cannot record, gives the
//! reason, and shows it in its health. It recovers by itself when the cause is gone.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::support::{PATIENCE, Setup, program};
use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role;
use comity_core::audit::access::LOG_WRITTEN_AGAIN;
use comity_core::members::rule::BallotKind;
use comity_demo::federation::NodeProgram;
use comity_proto::v1;
use comity_proto::v1::audit_service_client::AuditServiceClient;
use comity_proto::v1::ballot_service_client::BallotServiceClient;
use comity_proto::v1::list_service_client::ListServiceClient;
use comity_testkit::{Need, need, wait_until};
use comity_tests::failing_disk::Injected;
use comity_tests::federation::{certificate, dial, plan};
use serde_json::Value;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePool};
use tonic::transport::{Channel, Endpoint};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

const FR: usize = 0;

/// A file that is moved away until this is dropped.
struct Moved {
    from: PathBuf,
    to: PathBuf,
}

impl Moved {
    fn away(from: PathBuf) -> Self {
        let to = from.with_extension("aside");
        std::fs::rename(&from, &to).unwrap();
        Self { from, to }
    }
}

impl Drop for Moved {
    fn drop(&mut self) {
        std::fs::rename(&self.to, &self.from).unwrap();
    }
}

/// A small separate file system for the national store, and a file that fills it.
struct SmallDisk(PathBuf);

impl SmallDisk {
    fn mount(at: PathBuf) -> Self {
        std::fs::create_dir_all(&at).unwrap();
        let mount = ["-t", "tmpfs", "-o", "size=12m", "tmpfs"];
        assert!(Command::new("mount").args(mount).arg(&at).status().unwrap().success());
        Self(at)
    }

    fn filler_file(&self) -> PathBuf {
        self.0.join("ballast")
    }

    /// Uses up all free space.
    fn fill(&self) {
        use std::io::Write as _;
        let mut file = std::fs::File::create(self.filler_file()).unwrap();
        for size in [64 * 1024, 4096, 1] {
            while file.write_all(&vec![1; size]).is_ok() {}
        }
    }

    fn is_read_only(&self, read_only: bool) -> bool {
        let how = if read_only { "remount,ro" } else { "remount,rw" };
        let done = Command::new("mount").args(["-o", how]).arg(&self.0).stderr(Stdio::null()).status();
        done.is_ok_and(|status| status.success())
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("-l").arg(&self.0).status();
    }
}

async fn health(setup: &Setup, part: &str) -> Option<ServingStatus> {
    let address = format!("http://{}", setup.federation.hosts[FR].health);
    let channel = Endpoint::from_shared(address).unwrap().connect().await.ok()?;
    let answer = HealthClient::new(channel).check(HealthCheckRequest { service: part.to_owned() }).await.ok()?;
    ServingStatus::try_from(answer.into_inner().status).ok()
}

async fn until_health(setup: &Setup, part: &str, wanted: ServingStatus) {
    wait_until(&format!("`{part}` to be {wanted:?}"), async || {
        let found = health(setup, part).await;
        if found == Some(wanted) { Ok(()) } else { Err((found, tail(setup))) }
    })
    .await;
}

fn tail(setup: &Setup) -> String {
    let log = std::fs::read_to_string(setup.federation.hosts[FR].log()).unwrap_or_default();
    let lines: Vec<&str> = log.lines().collect();
    lines[lines.len().saturating_sub(20)..].join("\n")
}

fn store_of(setup: &Setup) -> PathBuf {
    setup.federation.hosts[FR].folder.join("data").join("national.db")
}

/// Checks that every call is refused during the fault, and that the node recovers by itself afterwards.
async fn refused_while<T>(setup: &Setup, what: &str, why: &str, trouble: T) {
    let since = comity_system::now().to_string();
    let list = ["proposal", "list"];
    // The first call makes the node notice the fault.
    wait_until(&format!("a refusal because {what}"), async || {
        let answer = setup.run("FR", Role::Operator, &list).await;
        assert!(!answer.out.contains("FR-P-"), "{what}: answered all the same: {}", answer.out);
        let is_refused = answer.err.contains("the access log cannot be written") && answer.err.contains(why);
        if is_refused { Ok(()) } else { Err((answer.err, tail(setup))) }
    })
    .await;
    until_health(setup, "access-log", ServingStatus::NotServing).await;
    until_health(setup, "", ServingStatus::NotServing).await;
    for role in [Role::Operator, Role::Approver, Role::Auditor] {
        let asked: &[&str] = if role == Role::Auditor { &["audit", "log"] } else { &list };
        setup.refused(Exit::Error, "FR", role, asked, &["the access log cannot be written", why]).await;
    }
    drop(trouble);
    until_health(setup, "access-log", ServingStatus::Serving).await;
    until_health(setup, "", ServingStatus::Serving).await;
    let found = setup.ok("FR", Role::Operator, &list).await;
    assert!(found.to_string().contains("FR-P-"), "{what}: {found}");
    setup.draft("FR", &[]).await;
    // Another leaf can succeed first. A fault that began before this one is written would count as the same outage.
    wait_until(&format!("the leaf that ends the outage: {what}"), async || {
        let log =
            setup.ok("FR", Role::Auditor, &["audit", "log", "--action", LOG_WRITTEN_AGAIN, "--since", &since]).await;
        if log["records"].as_array().unwrap().is_empty() { Err(log) } else { Ok(()) }
    })
    .await;
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

/// How many outages of the access log are recorded in it.
async fn recorded_outages(setup: &Setup) -> usize {
    let command = ["audit", "log", "--action", LOG_WRITTEN_AGAIN, "--limit", "1000"];
    let log = setup.ok("FR", Role::Auditor, &command).await;
    log["records"].as_array().unwrap().len()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_whose_file_is_gone_answers_nothing_until_it_is_back() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.draft("FR", &[]).await;
    let store = store_of(&setup);
    refused_while(&setup, "the file is gone", "moved, removed or replaced", Moved::away(store.clone())).await;
    let log = store.with_extension("db-wal");
    refused_while(&setup, "its log is gone", "moved, removed or replaced", Moved::away(log)).await;
    assert_eq!(recorded_outages(&setup).await, 2);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs strace"]
async fn a_log_whose_disk_fails_answers_nothing_until_it_works_again() {
    need(Need::Program("strace"));
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.draft("FR", &[]).await;
    let log = store_of(&setup).with_extension("db-wal");
    let causes = [
        ("a sync fails", "fsync,fdatasync:error=EIO", "the disk fails"),
        ("the file system became read-only", "pwrite64:error=EROFS", "the disk fails"),
        ("no room is left", "pwrite64:error=ENOSPC", "the disk is full"),
    ];
    for (what, calls, why) in causes {
        let process = setup.federation.process_id(FR).unwrap();
        let injected = Injected::into(process, &log, calls).await;
        refused_while(&setup, what, why, injected).await;
    }
    assert_eq!(recorded_outages(&setup).await, causes.len());
    // The next process does not treat a half-written record from the failure as written.
    let process = setup.federation.process_id(FR).unwrap();
    let injected = Injected::into(process, &log, "fsync,fdatasync:error=EIO").await;
    let refused = setup.run("FR", Role::Operator, &["proposal", "list"]).await;
    assert!(!refused.out.contains("FR-P-"), "{}", refused.out);
    setup.federation.kill(FR);
    drop(injected);
    setup.federation.start(PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs root, to mount"]
async fn a_log_whose_disk_is_full_answers_nothing_until_there_is_room() {
    need(Need::Mount);
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let disk = SmallDisk::mount(setup.federation.folder.join("small"));
    let data = setup.federation.hosts[FR].folder.join("data");
    std::fs::create_dir_all(&data).unwrap();
    std::os::unix::fs::symlink(disk.0.join("national.db"), data.join("national.db")).unwrap();
    std::fs::File::create(disk.0.join("national.db")).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    setup.draft("FR", &[]).await;

    struct Full<'a>(&'a SmallDisk);
    impl Drop for Full<'_> {
        fn drop(&mut self) {
            std::fs::remove_file(self.0.filler_file()).unwrap();
        }
    }
    disk.fill();
    refused_while(&setup, "the disk is full", "the disk is full", Full(&disk)).await;
    assert_eq!(recorded_outages(&setup).await, 1);

    // A node that starts on a full disk says so, and serves when there is room.
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    disk.fill();
    setup.federation.spawn(FR).unwrap();
    setup.until_local_status("FR", "national.db: the disk is full").await;
    drop(Full(&disk));
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();

    // A file system that is being written to cannot be made read-only. So stop the node first, and check that it does
    // not start.
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    assert!(disk.is_read_only(true));
    setup.federation.spawn(FR).unwrap();
    let refused = setup.federation.wait_serving(FR, PATIENCE).await.unwrap_err().to_string();
    assert!(refused.contains("national"), "{refused}");
    assert!(disk.is_read_only(false));
    setup.federation.start(PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    setup.federation.stop(FR, Duration::from_secs(20)).await;
}

/// A folder without any permissions.
struct Closed(PathBuf);

impl Closed {
    fn now(folder: &Path) -> Self {
        mode(folder, 0o000);
        Self(folder.to_owned())
    }
}

impl Drop for Closed {
    fn drop(&mut self) {
        mode(&self.0, 0o700);
    }
}

fn mode(path: &Path, mode: u32) {
    use std::os::unix::fs::PermissionsExt as _;
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode)).unwrap();
}

/// A way to start nodes so that file permissions apply to them, even if the test runs as the superuser.
fn bound_by_permissions() -> NodeProgram {
    let program = program().display().to_string();
    let is_bound = |prefix: &[&str], file: &Path| {
        let mut command = Command::new(prefix.first().copied().unwrap_or("cat"));
        let rest = if prefix.is_empty() { &[][..] } else { &["cat"] };
        command.args(prefix.iter().skip(1)).args(rest).arg(file).stdout(Stdio::null()).stderr(Stdio::null());
        command.status().is_ok_and(|status| !status.success())
    };
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("closed");
    std::fs::write(&file, "x").unwrap();
    mode(&file, 0o000);
    if is_bound(&[], &file) {
        return NodeProgram { program: program.into(), arguments: vec![NODE_PROCESS.to_owned()] };
    }
    const LESS: [&str; 3] =
        ["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-dac_override,-dac_read_search"];
    let arguments = [LESS[1], LESS[2], &program, NODE_PROCESS].map(str::to_owned).to_vec();
    let runs = Command::new(LESS[0]).args([LESS[1], LESS[2], "true"]).status().is_ok_and(|status| status.success());
    assert!(
        runs && is_bound(&LESS, &file),
        "setpriv, of util-linux, is missing or cannot make file permissions apply to root"
    );
    NodeProgram { program: LESS[0].into(), arguments }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_without_file_permissions_answers_nothing_until_they_are_back() {
    let program = bound_by_permissions();
    let mut setup = Setup::run_by(&plan(&["FR", "DE", "CA"], "quorum(2/3)").unwrap(), program);
    // Use a separate folder, so that no other file becomes inaccessible.
    let (data, own) = (setup.federation.hosts[FR].folder.join("data"), setup.file_at("own"));
    std::fs::create_dir_all(&data).unwrap();
    std::fs::create_dir(&own).unwrap();
    std::fs::File::create(own.join("national.db")).unwrap();
    std::os::unix::fs::symlink(own.join("national.db"), data.join("national.db")).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    setup.draft("FR", &[]).await;
    refused_while(&setup, "its folder is closed", "may not open its file", Closed::now(&own)).await;
    assert_eq!(recorded_outages(&setup).await, 1);
    // A file that is already open can still be written. A restarted node cannot open it, and names the file.
    mode(&own.join("national.db"), 0o000);
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    setup.federation.spawn(FR).unwrap();
    let refused = setup.federation.wait_serving(FR, PATIENCE).await.unwrap_err().to_string();
    assert!(refused.contains("national"), "{refused}");
    mode(&own.join("national.db"), 0o600);
    setup.federation.start(PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

/// The path at which a process still has a deleted file open.
fn unlinked(process: u32, file: &Path) -> PathBuf {
    let is_it = |link: &PathBuf| {
        std::fs::read_link(link).is_ok_and(|to| to.to_string_lossy() == format!("{} (deleted)", file.display()))
    };
    let open = std::fs::read_dir(format!("/proc/{process}/fd")).unwrap().map(|entry| entry.unwrap().path());
    open.into_iter().find(is_it).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_acknowledged_into_a_file_that_was_removed() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let before = setup.draft("FR", &[]).await;
    let store = store_of(&setup).canonicalize().unwrap();
    let process = setup.federation.process_id(FR).unwrap();
    std::fs::remove_file(&store).unwrap();
    let draft = setup.file("late.json", r#"{"title":"Too late","marking":{"tier":"official"},"subject":{"kind":"person","names":[{"full":"DOE, Ada","kind":"primary"}]},"statement_of_case":"x"}"#);
    for command in [&["proposal", "draft", "-f", &draft][..], &["proposal", "list"]] {
        let words = ["the access log cannot be written", "moved, removed or replaced"];
        setup.refused(Exit::Error, "FR", Role::Operator, command, &words).await;
    }
    until_health(&setup, "access-log", ServingStatus::NotServing).await;
    // The system keeps the file as long as the process runs. Copy it back, and restart the node with it.
    std::fs::copy(unlinked(process, &store), &store).unwrap();
    setup.federation.kill(FR);
    setup.federation.start(PATIENCE).await.unwrap();
    let found = setup.ok("FR", Role::Operator, &["proposal", "list"]).await;
    assert!(found.to_string().contains(&before) && !found.to_string().contains("Too late"), "{found}");
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

async fn records(setup: &Setup, filter: &[&str]) -> Vec<Value> {
    let log = setup.ok("FR", Role::Auditor, &[&["audit", "log", "--limit", "1000"], filter].concat()).await;
    log["records"].as_array().unwrap().clone()
}

/// Waits until an auditor gets an answer again, because health can be a moment behind.
async fn until_answered(setup: &Setup) {
    wait_until("an answer for the auditor", async || {
        let answer = setup.run("FR", Role::Auditor, &["audit", "log", "--limit", "1"]).await;
        if answer.exit == Exit::Ok { Ok(()) } else { Err(tail(setup)) }
    })
    .await;
}

/// An action is carried out outside the store whose disk fails. Its answer is withheld, but its access record is not
/// lost.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_action_whose_answer_was_withheld_is_recorded_later() {
    let silence = [(BallotKind::List, "no_objection(period=10,notice=5,presence=2/3)")];
    let setup = Setup::start_by(&["FR", "DE", "CA"], "quorum(2/3)", &silence).await;
    let store = SqlitePool::connect_with(SqliteConnectOptions::new().filename(store_of(&setup))).await.unwrap();
    // First the leaf that begins the call cannot be written, and then only the one that ends it.
    for (number, (action, is_done)) in
        [("begin BallotService/", false), ("BallotService/", true)].into_iter().enumerate()
    {
        let proposal = setup.draft("DE", &[]).await;
        let ballot = setup.table("DE", &proposal).await;
        setup.ballot("FR", &ballot, |_| true).await;
        let trigger = format!(
            "CREATE TRIGGER fails BEFORE INSERT ON access_leaf
             WHEN instr(CAST(NEW.record AS TEXT), '\"{action}AcknowledgeBallot') BEGIN SELECT RAISE(ABORT, 'full'); END"
        );
        sqlx::query(sqlx::AssertSqlSafe(trigger)).execute(&store).await.unwrap();
        let mut ballots = BallotServiceClient::new(channel(&setup, Role::Operator, "desk-1").await);
        let request = v1::AcknowledgeBallotRequest { ballot: ballot.clone(), ..Default::default() };
        let told = ballots.acknowledge_ballot(request).await.unwrap_err();
        assert!(told.message().contains("access log cannot be written"), "{told}");
        assert_eq!(told.message().contains("may have taken effect"), is_done, "{told}");
        sqlx::query("DROP TRIGGER fails").execute(&store).await.unwrap();
        until_answered(&setup).await;
        let shown = setup.ok("DE", Role::Operator, &["ballot", "show", &ballot]).await;
        assert_eq!(shown["silence"]["acknowledged"].to_string().contains("FR"), is_done, "{shown}");
        // The record is written as soon as possible, which may be a moment later.
        let acknowledged = wait_until("the record of the withheld answer", async || {
            let found = records(&setup, &["--action", "BallotService/AcknowledgeBallot"]).await;
            if found.len() > number { Ok(found[0].clone()) } else { Err(format!("{told}\n{}", tail(&setup))) }
        })
        .await;
        assert!(acknowledged["who"].as_str().unwrap().ends_with("operator/desk-1"), "{acknowledged}");
        assert_eq!(acknowledged["reason"], "ACCESS_LOG_UNAVAILABLE", "{acknowledged}");
        assert_eq!(acknowledged["outcome"], if is_done { "withheld" } else { "failed" }, "{acknowledged}");
        assert!(acknowledged["touched"].to_string().contains(&ballot), "{acknowledged}");
    }
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

async fn channel(setup: &Setup, role: Role, name: &str) -> Channel {
    let host = &setup.federation.hosts[FR];
    dial(&setup.federation, &host.operator, host.member, &certificate(&setup.federation, "FR", role, name))
        .await
        .unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn streams_end_when_the_log_cannot_be_written() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.draft("FR", &[]).await;
    let watched = v1::WatchListRequest { from: 1_000, agreed_only: false };
    let mut list = ListServiceClient::new(channel(&setup, Role::Operator, "desk-1").await);
    let mut list = list.watch_list(watched).await.unwrap().into_inner();
    let followed = v1::WatchAccessRecordsRequest { follow: true, ..Default::default() };
    let mut log = AuditServiceClient::new(channel(&setup, Role::Auditor, "audit-1").await);
    let mut log = log.watch_access_records(followed).await.unwrap().into_inner();
    assert!(log.message().await.unwrap().is_some());
    let store = Moved::away(store_of(&setup));
    setup.refused(Exit::Error, "FR", Role::Operator, &["proposal", "list"], &["access log cannot be written"]).await;
    let ended = async {
        let list = list.message().await.unwrap_err();
        let log = loop {
            match log.message().await {
                Ok(message) => assert!(message.is_some(), "it ends without a word"),
                Err(status) => break status,
            }
        };
        [list, log]
    };
    for status in tokio::time::timeout(PATIENCE, ended).await.unwrap() {
        assert_eq!(status.code(), tonic::Code::Unavailable, "{status}");
        assert!(status.message().contains("moved, removed or replaced"), "{status}");
    }
    drop(store);
    until_answered(&setup).await;
    // The log also records how much the stream had shown until then.
    wait_until("the record of the ended watch", async || {
        records(&setup, &["--action", comity_app::WATCH_ENDED]).await.pop().ok_or_else(|| tail(&setup))
    })
    .await;
}

/// Calls that are counted per connection are recorded while it is still open, so that a kill loses few of them. Calls
/// to the health port are recorded, too.
#[tokio::test(flavor = "multi_thread")]
async fn counts_are_written_while_connections_are_open() {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", "[access_log]\ncounts_interval_s = 1\n");
    setup.federation.start(PATIENCE).await.unwrap();
    assert_eq!(health(&setup, "").await, Some(ServingStatus::Serving));
    let counted = async |action: &str| {
        wait_until(action, async || {
            let found = records(&setup, &["--action", action]).await;
            if found.is_empty() { Err(tail(&setup)) } else { Ok(found) }
        })
        .await
    };
    // Connections live for an hour.
    counted("ConsensusService/*").await;
    setup.ok("FR", Role::Admin, &["node", "status"]).await;
    let status = counted("NodeService/GetNodeStatus").await;
    assert_eq!((&status[0]["from"], &status[0]["request_id"]), (&"127.0.0.1".into(), &"".into()), "{status:?}");
    let asked = counted("Health/Check").await;
    assert_eq!((&asked[0]["from"], &asked[0]["outcome"]), (&"127.0.0.1".into(), &"allowed".into()), "{asked:?}");
    setup.federation.kill(FR);
    setup.federation.start(PATIENCE).await.unwrap();
    assert!(!records(&setup, &["--action", "ConsensusService/*"]).await.is_empty());
}
