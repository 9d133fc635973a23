//! Tests the pages in `docs/how-to/recovery`. Each test causes the loss that a page is about, and runs the page's commands.

mod page;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use comity_core::{MemberId, Role, Tier};
use comity_proto::v1;
use comity_tests::federation::free_ports;
use comity_tests::initial_data::incident;
use comity_tests::staff::Staff;
use serde_json::Value;

use self::page::{NEW_NODE, Shell};
use crate::support::{PATIENCE, Runner, Setup, program};

const FR: usize = 0;
const STOP: Duration = Duration::from_secs(20);
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n[exchange]\nbackoff_max_ms = 500\n";
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

/// The rows of the table in `new-node.md`.
const CONSENSUS_DB: &str = "`consensus.db` alone";
const FOLDER: &str = "the data folder";
const FOLDER_WITHOUT_BACKUP: &str = "the data folder, and there is no backup";
const SNAPSHOT: &str = "the data folder, and it was put back from a snapshot";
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

async fn shared(staff: &Staff, count: usize, with: &str) -> Ids {
    let mut ids = Ids::new();
    for _ in 0..count {
        let text = incident(Tier::Restricted, &[member(with)], "What was seen.");
        let id = staff.draft(v1::RecordKind::Incident, &text).await.unwrap().id;
        staff.share(&[id.parse().unwrap()], member(with)).await.unwrap();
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
        let (setup, shell) = Self::started().await;
        Self::after_a_backup(setup, shell).await
    }

    async fn started() -> (Setup, Shell) {
        let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
        let shell = Shell::new(&setup);
        setup.federation.start(PATIENCE).await.unwrap();
        (setup, shell)
    }

    async fn after_a_backup(mut setup: Setup, mut shell: Shell) -> Self {
        let staff = Staff::of(&setup.federation, member("FR")).unwrap();
        staff.apply_policy(member("DE"), READS).await.unwrap();
        let kept = shared(&staff, 2, "DE").await;
        shell.back_up(&mut setup).await;
        setup.federation.stop(FR, STOP).await;
        let yesterday = setup.file_at("yesterday");
        copy_folder(&setup.federation.hosts[FR].folder.join("data"), &yesterday);
        setup.federation.spawn(FR).unwrap();
        setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
        let newer = shared(&staff, 2, "DE").await;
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

    async fn type_section(&mut self, page: &str, heading: &str) {
        self.shell.type_section(&mut self.setup, page, heading).await;
    }

    /// Types `declare-loss.md` for a store that began empty.
    async fn declare_total_loss(&mut self) {
        self.type_section("declare-loss.md", "Declare the loss").await;
        self.shell.apply_table_of_people(&mut self.setup).await;
        self.type_section("declare-loss.md", "Check the node").await;
    }

    /// Types the steps that the table in `new-node.md` names for this loss.
    async fn come_back(&mut self, loss: &str) {
        for step in page::losses().into_iter().find(|(row, _)| row == loss).unwrap().1 {
            self.type_section(NEW_NODE, &format!("{step}. ")).await;
        }
    }

    fn all(&self) -> Ids {
        self.kept.union(&self.newer).cloned().collect()
    }

    /// Checks that FR's node serves and has its own `records`, and that partners report `lost`, which can be recalled.
    async fn has(&self, records: &Ids, lost: &Ids) {
        let next_desk = self.shell.people.as_ref().map(|people| Runner::new(&people.join("desk-1")));
        let (runner, context) = match &next_desk {
            Some(runner) => (runner, "fr-desk-1".to_owned()),
            None => (&self.setup.runner, self.setup.context("FR", Role::Operator)),
        };
        let own = |found: &Value| ids(found, "id", "FR") == *records;
        runner.until("FR's own records", &context, &["incident", "list"], own).await;
        let beyond = |found: &Value| ids(found, "record", "FR") == *lost;
        runner.until("what partners hold beyond them", &context, &["recall", "lost"], beyond).await;
        self.until_de_holds(&[records, lost]).await;
    }

    async fn until_de_holds(&self, records: &[&Ids]) {
        let expected: Ids = records.iter().copied().flatten().cloned().collect();
        let operator = self.setup.context("DE", Role::Operator);
        let held = |listed: &Value| ids(listed, "id", "FR") == expected;
        self.setup.runner.until("what DE holds", &operator, &["incident", "list"], held).await;
    }

    /// Leaves nothing of FR's machine.
    async fn lose_the_machine(&mut self) {
        self.stop().await;
        fs::remove_dir_all(&self.shell.root).unwrap();
    }

    async fn lose_consensus_db(&mut self) {
        self.stop().await;
        for name in ["consensus.db", "consensus.db-wal", "consensus.db-shm"] {
            let _ = fs::remove_file(self.data().join(name));
        }
        self.start_and_find("put-back").await;
    }
}

/// The ids in a list of records that begin with `originator`.
fn ids(listed: &Value, field: &str, originator: &str) -> Ids {
    let all = listed["records"].as_array().unwrap().iter().map(|record| record[field].as_str().unwrap());
    all.filter(|id| id.starts_with(originator)).map(str::to_owned).collect()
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
fn each_row_of_the_table_has_a_test() {
    let losses: Vec<String> = page::losses().into_iter().map(|(loss, _)| loss).collect();
    assert_eq!(losses, [CONSENSUS_DB, FOLDER, FOLDER_WITHOUT_BACKUP, SNAPSHOT, AUTHORITY]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn consensus_db() {
    let mut fr = Ministry::at_work().await;
    fr.lose_consensus_db().await;
    fr.come_back(CONSENSUS_DB).await;
    fr.type_section("declare-loss.md", "Check the node").await;
    fr.has(&fr.all(), &Ids::new()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn consensus_db_by_ballot() {
    let mut fr = Ministry::at_work().await;
    fr.lose_consensus_db().await;
    fr.type_section("by-ballot.md", "Have the members").await;
    fr.type_section(NEW_NODE, "1. ").await;
    // The node starts only if the new authority has issued these files.
    let config = fr.shell.root.join("etc/comity/node.toml");
    let files = fr.shell.root.join("var/lib/comity/keys/server-console").display().to_string();
    let port = free_ports(1).unwrap()[0];
    let console = format!(
        "\n[console]\nlisten = '127.0.0.1:{port}'\nhosts = ['localhost']\n\
         certificate = '{files}.pem'\nkey = '{files}.key'\n"
    );
    fs::write(&config, fs::read_to_string(&config).unwrap() + &console).unwrap();
    fr.type_section("by-ballot.md", "On the same machine").await;
    assert!(fr.shell.safe.join("new/fr/browser").is_dir());
    fr.has(&fr.all(), &Ids::new()).await;
}

/// FR also has copies from DE, which withdraws one after the backup, and from CA, whose node is down.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn national_db_and_copies_are_hidden_until_their_originator_confirms_them() {
    let (setup, shell) = Ministry::started().await;
    let [de, ca] = ["DE", "CA"].map(|code| Staff::of(&setup.federation, member(code)).unwrap());
    for staff in [&de, &ca] {
        staff.apply_policy(member("FR"), READS).await.unwrap();
    }
    let (mut of_de, of_ca) = (shared(&de, 2, "FR").await, shared(&ca, 1, "FR").await);
    let operator = setup.context("FR", Role::Operator);
    let arrived = |found: &Value| ids(found, "id", "").len() == 3;
    setup.runner.until("the copies", &operator, &["incident", "list"], arrived).await;
    let mut fr = Ministry::after_a_backup(setup, shell).await;
    fr.stop().await;
    de.withdraw(of_de.pop_first().unwrap().parse().unwrap()).await.unwrap();
    let host = fr.setup.host_of("CA");
    fr.setup.federation.stop(host, STOP).await;

    fr.type_page("national-db.md").await;
    fr.type_page("declare-loss.md").await;
    let confirmed = |found: &Value| {
        let shown = ids(found, "id", "DE");
        assert!(shown.is_subset(&of_de) && ids(found, "id", "CA").is_empty(), "{found}");
        shown == of_de
    };
    fr.setup.runner.until("DE's confirmation", &operator, &["incident", "list"], confirmed).await;
    let status = fr.setup.ok("FR", Role::Admin, &["node", "status"]).await.to_string();
    assert!(status.contains("COPIES_UNCONFIRMED") && status.contains("the records of CA are hidden"), "{status}");
    let hidden = fr.setup.run("FR", Role::Operator, &["incident", "show", of_ca.first().unwrap()]).await;
    assert_eq!(hidden.exit, comity_cli::Exit::NotFound, "{}", hidden.out);
    fr.has(&fr.kept, &fr.newer).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_restored_share_lifts_no_newer_terms_also_under_a_new_policy() {
    let mut fr = Ministry::at_work().await;
    let kept = Vec::from_iter(fr.kept.clone());
    let de = fr.setup.context("DE", Role::Operator);
    let grant = ["release", "grant", &kept[0], "--to", "DE", "--purpose", "Customs"];
    let shorter = ["incident", "share", &kept[1], "--with", "DE", "--until", "2098-06-15"];
    let terms = [(&kept[0], "Customs"), (&kept[1], "2098-06")];
    for (command, (id, term)) in [grant, shorter].iter().zip(terms) {
        fr.setup.approved("FR", Role::Operator, command).await;
        fr.setup.runner.until("the terms", &de, &["incident", "show", id], |it| it.to_string().contains(term)).await;
    }
    fr.stop().await;
    fr.type_page("national-db.md").await;
    fr.type_page("declare-loss.md").await;
    let has_answered = |found: &Value| ids(found, "record", "FR").is_superset(&fr.newer);
    let operator = fr.setup.context("FR", Role::Operator);
    fr.setup.runner.until("what DE holds", &operator, &["recall", "lost"], has_answered).await;

    let staff = Staff::of(&fr.setup.federation, member("FR")).unwrap();
    staff.apply_policy(member("DE"), &READS.replace("reads", "again")).await.unwrap();
    // What the policy releases arrives before this one.
    let later = shared(&staff, 1, "DE").await;
    fr.until_de_holds(&[&fr.all(), &later]).await;
    for (id, term) in terms {
        let copy = fr.setup.ok("DE", Role::Operator, &["incident", "show", id]).await;
        assert!(copy.to_string().contains(term), "{copy}");
    }
    let of_de = Staff::of(&fr.setup.federation, member("DE")).unwrap();
    of_de.apply_policy(member("FR"), READS).await.unwrap();
    let consent = ["release", "request", &kept[0], "--to", "DE", "--use", "proceedings", "--purpose", "A trial"];
    fr.setup.approved("DE", Role::Operator, &consent).await;
    let has_request = |listed: &Value| listed["releases"][0]["request"].is_string();
    let listed = fr.setup.runner.until("the request", &operator, &["release", "list"], has_request).await;
    let refusal = ["release", "refuse", listed["releases"][0]["request"].as_str().unwrap(), "--reason", "No."];
    fr.setup.refused(comity_cli::Exit::Conflict, "FR", Role::Operator, &refusal, &["the share is paused"]).await;

    staff.apply_policy(member("DE"), &READS.replace(r#", Action::"read""#, "")).await.unwrap();
    fr.until_de_holds(&[&fr.newer, &later]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn national_db_without_a_backup() {
    let mut fr = Ministry::at_work().await;
    fr.shell.type_page_without(&mut fr.setup, "national-db.md", "comity-node restore").await;
    fr.declare_total_loss().await;
    fr.has(&Ids::new(), &fr.all()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_data_folder_from_a_snapshot() {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    fs::remove_dir_all(fr.data()).unwrap();
    copy_folder(&fr.yesterday, &fr.data());
    fr.start_and_find("put-back").await;
    fr.come_back(SNAPSHOT).await;
    fr.type_page("declare-loss.md").await;
    fr.has(&fr.kept, &fr.newer).await;
}

/// Loses the data folder, and follows this row of the table.
async fn lose_the_folder(row: &str) -> Ministry {
    let mut fr = Ministry::at_work().await;
    fr.stop().await;
    fs::remove_dir_all(fr.data()).unwrap();
    fr.come_back(row).await;
    fr
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_data_folder() {
    let mut fr = lose_the_folder(FOLDER).await;
    fr.type_page("declare-loss.md").await;
    fr.has(&fr.kept, &fr.newer).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_data_folder_without_a_backup() {
    let mut fr = lose_the_folder(FOLDER_WITHOUT_BACKUP).await;
    fr.declare_total_loss().await;
    fr.has(&Ids::new(), &fr.all()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_machine() {
    let mut fr = Ministry::at_work().await;
    fr.lose_the_machine().await;
    fr.type_section("machine.md", "Restore the backup").await;
    fr.type_page("declare-loss.md").await;
    fr.has(&fr.kept, &fr.newer).await;
    assert!(!fr.shell.root.join("etc/comity/node.toml.restored").exists());
    // No ballot was tabled, and the recovery key is unchanged.
    let before = fr.setup.federation.genesis.member(member("FR")).unwrap().recovery_key.to_string();
    let shown = fr.setup.ok("DE", Role::Operator, &["member", "show", "FR"]).await;
    assert_eq!((&shown["incarnation"], shown["recovery_key"].as_str()), (&2.into(), Some(before.as_str())), "{shown}");
    let ballots = fr.setup.ok("DE", Role::Operator, &["ballot", "list"]).await;
    assert_eq!(ballots["ballots"].as_array().map(Vec::len), Some(0), "{ballots}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_machine_without_a_backup() {
    let mut fr = Ministry::at_work().await;
    fr.lose_the_machine().await;
    fr.type_section("machine.md", "Without a backup").await;
    fr.declare_total_loss().await;
    fr.has(&Ids::new(), &fr.all()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_machine_and_the_recovery_key() {
    let mut fr = Ministry::at_work().await;
    fr.lose_the_machine().await;
    fs::remove_dir_all(fr.shell.safe.join("fr")).unwrap();
    fr.type_section("by-ballot.md", "Have the members").await;
    fr.type_section("by-ballot.md", "On a new machine").await;
    fr.type_page("declare-loss.md").await;
    fr.has(&fr.kept, &fr.newer).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_key_of_an_authority() {
    let mut fr = Ministry::at_work().await;
    fs::remove_file(fr.shell.safe.join("fr/ca.key")).unwrap();
    // As `comity-node setup` leaves it, after everybody has taken their folder.
    fs::create_dir(fr.shell.safe.join("fr/people")).unwrap();
    fr.type_page("authority-key.md").await;
    let shown = fr.setup.ok("DE", Role::Operator, &["member", "show", "FR"]).await;
    assert_eq!(shown["roots"].as_array().map(Vec::len), Some(1), "{shown}");
    // Certificates of the former authority are not accepted any more.
    let former = fr.setup.run("FR", Role::Operator, &["--stale-ok", "list", "status"]).await;
    assert_eq!(former.exit, comity_cli::Exit::NotAuthenticated, "{}", former.out);
    fr.until_de_holds(&[&fr.kept, &fr.newer]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_key_of_an_authority_and_its_certificates() {
    let mut fr = Ministry::at_work().await;
    fs::remove_file(fr.shell.safe.join("fr/ca.key")).unwrap();
    for entry in fs::read_dir(&fr.setup.federation.hosts[FR].folder).unwrap() {
        let path = entry.unwrap().path();
        if path.ends_with("ca.key") || path.extension().is_some_and(|extension| extension == "pem") {
            fs::remove_file(path).unwrap();
        }
    }
    fr.come_back(AUTHORITY).await;
    fr.has(&fr.all(), &Ids::new()).await;
}
