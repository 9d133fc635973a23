//! Tests the pages in `docs/recovery`. Each test causes the loss that a page is about, and runs the page's commands.

mod page;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use comity_core::{MemberId, Role, Tier, canonical};
use comity_proto::v1;
use comity_tests::initial_data::incident;
use comity_tests::staff::Staff;
use serde_json::Value;

use self::page::{ReplacedBy, Shell};
use crate::support::{PATIENCE, Runner, Setup, program};

const FR: usize = 0;
const STOP: Duration = Duration::from_secs(20);
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n[exchange]\nbackoff_max_ms = 500\n";
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

/// The rows of the table in `new-node.md`.
const CONSENSUS_DB: &str = "`consensus.db` alone";
const FOLDER_FROM_BACKUP: &str = "the data folder, and you restored it from a backup";
const FOLDER_WITHOUT_BACKUP: &str = "the data folder, and there is no backup";
const MACHINE: &str = "the machine, with its keys";
const AUTHORITY: &str = "`ca.key`, and [no valid certificate is left](authority-key.md)";

type Ids = BTreeSet<String>;

/// A federation in which FR has shared records with DE, before its last backup and after it.
struct Ministry {
    setup: Setup,
    shell: Shell,
    /// In the backup.
    kept: Ids,
    /// Since then.
    newer: Ids,
    yesterday: PathBuf,
}

fn member(code: &str) -> MemberId {
    code.parse().unwrap()
}

async fn shared(staff: &Staff, count: usize) -> Ids {
    let mut ids = Ids::new();
    for _ in 0..count {
        let text = incident(Tier::Restricted, &[member("DE")], "What was seen.");
        let id = staff.draft(v1::RecordKind::Incident, &text).await.unwrap().id;
        staff.share(&[id.parse().unwrap()], member("DE")).await.unwrap();
        ids.insert(id);
    }
    ids
}

fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        if entry.file_type().unwrap().is_file() {
            fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
        }
    }
}

impl Ministry {
    async fn at_work() -> Self {
        let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
        setup.federation.start(PATIENCE).await.unwrap();
        let staff = Staff::of(&setup.federation, member("FR")).unwrap();
        staff.apply_policy(member("DE"), READS).await.unwrap();
        let kept = shared(&staff, 2).await;
        let (shell, yesterday) = (Shell::new(&setup), setup.file_at("yesterday"));
        setup.federation.stop(FR, STOP).await;
        let host = setup.federation.hosts[FR].clone();
        copy_folder(&host.folder.join("data"), &yesterday);
        for (from, name) in [(yesterday.as_path(), "national.db"), (host.folder.as_path(), "store.key")] {
            fs::copy(from.join(name), shell.backup.join(name)).unwrap();
        }
        setup.federation.spawn(FR).unwrap();
        setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
        let newer = shared(&staff, 2).await;
        let ministry = Self { setup, shell, kept, newer, yesterday };
        ministry.until_de_holds(&[&ministry.kept, &ministry.newer]).await;
        let size = ministry.setup.log_size("FR").await;
        ministry.setup.witnessed("FR", size).await;
        ministry
    }

    fn data(&self) -> PathBuf {
        self.setup.federation.hosts[FR].folder.join("data")
    }

    async fn stop(&mut self) {
        self.setup.federation.stop(FR, STOP).await;
    }

    /// Starts the node after its loss, and checks that it serves nothing and reports this standing.
    async fn start_and_find(&mut self, standing: &str) {
        self.setup.federation.spawn(FR).unwrap();
        let admin = self.setup.context("FR", Role::Admin);
        let stands = |status: &Value| status["standing"] == standing;
        self.setup.runner.until("how the node stands", &admin, &["node", "status"], stands).await;
    }

    async fn type_page(&mut self, page: &str) {
        self.shell.type_page(&mut self.setup, page).await;
    }

    /// Types the steps that the table in `new-node.md` names for this loss.
    async fn come_back(&mut self, loss: &str, by: ReplacedBy) {
        self.shell.type_steps(&mut self.setup, &page::steps(loss, by)).await;
    }

    /// Runs commands as FR's people, at the node that the members now accept.
    fn next_desk(&self) -> Runner {
        Runner::new(&self.setup.federation.hosts[FR].folder.join("new/fr"))
    }

    /// Checks that FR's node serves and has `records`, and that partners report `lost`, which can be recalled.
    async fn has(&self, runner: &Runner, context: &str, records: &Ids, lost: &Ids) {
        let listed = |listed: &Value, name: &str| {
            let records = listed["records"].as_array().unwrap();
            records.iter().map(|record| record[name].as_str().unwrap().to_owned()).collect::<Ids>()
        };
        let own = |found: &Value| listed(found, "id") == *records;
        runner.until("FR's own records", context, &["incident", "list"], own).await;
        let beyond = |found: &Value| listed(found, "record") == *lost;
        runner.until("what partners hold beyond them", context, &["recall", "lost"], beyond).await;
        self.until_de_holds(&[records, lost]).await;
    }

    async fn until_de_holds(&self, records: &[&Ids]) {
        let expected: Ids = records.iter().copied().flatten().cloned().collect();
        let held = |listed: &Value| {
            let records = listed["records"].as_array().unwrap();
            records.iter().map(|record| record["id"].as_str().unwrap().to_owned()).collect::<Ids>() == expected
        };
        let operator = self.setup.context("DE", Role::Operator);
        self.setup.runner.until("what DE holds", &operator, &["incident", "list"], held).await;
    }
}

#[test]
fn commands_mentioned_in_the_text_exist() {
    let mut named = 0;
    for page in fs::read_dir(page::folder()).unwrap().map(|entry| entry.unwrap().path()) {
        for line in page::named_in_text(&page) {
            let words = line.split_whitespace().skip(1).chain(["--help"]);
            let parsed = Command::new(program()).args(words).output().unwrap();
            assert!(
                parsed.status.success(),
                "{}: `{line}`: {}",
                page.display(),
                String::from_utf8_lossy(&parsed.stderr)
            );
            named += 1;
        }
    }
    assert!(named > 10, "{named}");
}

#[test]
fn each_row_of_the_table_has_tests_and_each_step_is_in_a_row() {
    let losses = [CONSENSUS_DB, FOLDER_FROM_BACKUP, FOLDER_WITHOUT_BACKUP, MACHINE, AUTHORITY];
    assert_eq!(page::losses(), losses);
    let lists = losses.map(|loss| [ReplacedBy::RecoveryKey, ReplacedBy::Ballot].map(|by| page::steps(loss, by)));
    let named: BTreeSet<u32> = lists.into_iter().flatten().flatten().collect();
    assert_eq!(named, page::sections().into_keys().collect());
}

#[tokio::test(flavor = "multi_thread")]
async fn consensus_db() {
    lose_consensus_db(ReplacedBy::RecoveryKey).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn consensus_db_by_ballot() {
    lose_consensus_db(ReplacedBy::Ballot).await;
}

async fn lose_consensus_db(by: ReplacedBy) {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    for name in ["consensus.db", "consensus.db-wal", "consensus.db-shm"] {
        let _ = fs::remove_file(fr.data().join(name));
    }
    fr.start_and_find("put-back").await;
    fr.come_back(CONSENSUS_DB, by).await;
    let all: Ids = fr.kept.union(&fr.newer).cloned().collect();
    fr.has(&fr.next_desk(), "fr-desk-1", &all, &Ids::new()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn national_db() {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    fs::remove_file(fr.data().join("national.db")).unwrap();
    fr.type_page("national-db.md").await;
    fr.has(&fr.setup.runner, &fr.setup.context("FR", Role::Operator), &fr.kept, &fr.newer).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn national_db_without_a_backup() {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    fs::remove_file(fr.data().join("national.db")).unwrap();
    let put_back = "cp /media/backup/national.db /var/lib/comity/data/";
    fr.shell.type_page_without(&mut fr.setup, "national-db.md", put_back).await;
    let all: Ids = fr.kept.union(&fr.newer).cloned().collect();
    fr.has(&fr.setup.runner, &fr.setup.context("FR", Role::Operator), &Ids::new(), &all).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn both_from_yesterday() {
    restore_the_folder(ReplacedBy::RecoveryKey).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn both_from_yesterday_by_ballot() {
    restore_the_folder(ReplacedBy::Ballot).await;
}

async fn restore_the_folder(by: ReplacedBy) {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    fs::remove_dir_all(fr.data()).unwrap();
    copy_folder(&fr.yesterday, &fr.data());
    fr.start_and_find("put-back").await;
    fr.come_back(FOLDER_FROM_BACKUP, by).await;
    fr.has(&fr.next_desk(), "fr-desk-1", &fr.kept, &fr.newer).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn everything_but_the_keys() {
    lose_the_folder(ReplacedBy::RecoveryKey).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn everything_but_the_keys_by_ballot() {
    lose_the_folder(ReplacedBy::Ballot).await;
}

async fn lose_the_folder(by: ReplacedBy) {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    fs::remove_dir_all(fr.data()).unwrap();
    fr.come_back(FOLDER_WITHOUT_BACKUP, by).await;
    let all: Ids = fr.kept.union(&fr.newer).cloned().collect();
    fr.has(&fr.next_desk(), "fr-desk-1", &Ids::new(), &all).await;
}

/// Loses everything, follows the page, and checks that the backup's records are back.
async fn lose_the_machine(by: ReplacedBy) -> Ministry {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    let folder = fr.setup.federation.hosts[FR].folder.clone();
    fs::remove_dir_all(&folder).unwrap();
    fs::create_dir(&folder).unwrap();
    fr.come_back(MACHINE, by).await;
    fr.has(&fr.next_desk(), "fr-desk-1", &fr.kept, &fr.newer).await;
    fr
}

#[tokio::test(flavor = "multi_thread")]
async fn everything() {
    let fr = lose_the_machine(ReplacedBy::RecoveryKey).await;
    // No ballot was tabled, and the recovery key is unchanged.
    let before = fr.setup.federation.genesis.member(member("FR")).unwrap().recovery_key.to_string();
    let shown = fr.setup.ok("DE", Role::Operator, &["member", "show", "FR"]).await;
    assert_eq!((&shown["incarnation"], shown["recovery_key"].as_str()), (&2.into(), Some(before.as_str())), "{shown}");
    let ballots = fr.setup.ok("DE", Role::Operator, &["ballot", "list"]).await;
    assert_eq!(ballots["ballots"].as_array().map(Vec::len), Some(0), "{ballots}");
}

#[tokio::test(flavor = "multi_thread")]
async fn everything_and_the_recovery_key() {
    lose_the_machine(ReplacedBy::Ballot).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_key_of_an_authority() {
    let mut fr = Ministry::at_work().await;
    // The authority's folder, as `comity pki init` left it, without the key.
    let host = fr.setup.federation.hosts[FR].folder.clone();
    let pki = host.join("pki/fr");
    fs::create_dir_all(&pki).unwrap();
    let row = fr.setup.federation.genesis.member(member("FR")).unwrap().clone();
    fs::write(pki.join("member.json"), canonical::to_vec(&row)).unwrap();
    for name in ["ca.pem", "signing-node.key", "signing-decision.key", "signing-recovery.key"] {
        fs::copy(host.join(name), pki.join(name)).unwrap();
    }
    for name in ["ca.key", "ca.pem"] {
        fs::remove_file(host.join(name)).unwrap();
    }
    fr.type_page("authority-key.md").await;
    let shown = fr.setup.ok("DE", Role::Operator, &["member", "show", "FR"]).await;
    assert_eq!(shown["roots"].as_array().map(Vec::len), Some(1), "{shown}");
    // Certificates of the former authority are not accepted any more.
    let former = fr.setup.run("FR", Role::Operator, &["--stale-ok", "list", "status"]).await;
    assert_eq!(former.exit, comity_cli::Exit::NotAuthenticated, "{}", former.out);
    fr.until_de_holds(&[&fr.kept, &fr.newer]).await;
}

/// The steps by ballot are those for a lost `consensus.db`.
#[tokio::test(flavor = "multi_thread")]
async fn the_key_of_an_authority_and_its_certificates() {
    assert_eq!(page::steps(AUTHORITY, ReplacedBy::Ballot), page::steps(CONSENSUS_DB, ReplacedBy::Ballot));
    let mut fr = Ministry::at_work().await;
    for entry in fs::read_dir(&fr.setup.federation.hosts[FR].folder).unwrap() {
        let path = entry.unwrap().path();
        if path.ends_with("ca.key") || path.extension().is_some_and(|extension| extension == "pem") {
            fs::remove_file(path).unwrap();
        }
    }
    fr.come_back(AUTHORITY, ReplacedBy::RecoveryKey).await;
    let all: Ids = fr.kept.union(&fr.newer).cloned().collect();
    fr.has(&fr.next_desk(), "fr-desk-1", &all, &Ids::new()).await;
}
