//! `comity-node setup` founds, joins and replaces, in a folder of the test's instead of the system's.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use comity_cli::NODE_PROCESS;
use comity_core::Role::Admin;
use comity_identity::pki;
use comity_testkit::{Need, need, wait_until};
use comity_tests::federation::free_ports;
use serde_json::Value;

use crate::support::{Setup, flat, program};

/// Runs a command in a folder. Returns whether it succeeded, and all its output.
fn typed(folder: &Path, line: &str) -> (bool, String) {
    let line =
        line.strip_prefix("comity ").map_or_else(|| line.replacen("comity-node", NODE_PROCESS, 1), str::to_owned);
    let output = Command::new(program())
        .args(line.split_whitespace())
        .current_dir(folder)
        .stdin(Stdio::null())
        .output()
        .unwrap();
    (output.status.success(), flat(&String::from_utf8_lossy(&[output.stdout, output.stderr].concat())))
}

#[track_caller]
fn done(folder: &Path, line: &str) -> String {
    let (is_done, said) = typed(folder, line);
    assert!(is_done, "{line}: {said}");
    said
}

#[track_caller]
fn refused(folder: &Path, line: &str, words: &str) {
    let (is_done, said) = typed(folder, line);
    assert!(!is_done && said.contains(words), "{line}: {said}");
}

/// Every file below a folder, by its path in that folder.
fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        if entry.path().is_dir() {
            found.extend(
                files(&entry.path()).into_iter().map(|(path, bytes)| (Path::new(&entry.file_name()).join(path), bytes)),
            );
        } else {
            found.insert(entry.file_name().into(), fs::read(entry.path()).unwrap());
        }
    }
    found
}

#[track_caller]
fn assert_system_layout(root: &Path, has_list: bool) {
    let mode = |path: &Path| fs::metadata(root.join(path)).unwrap().permissions().mode() & 0o777;
    let found: Vec<String> = files(root).keys().map(|path| format!("{} {:o}", path.display(), mode(path))).collect();
    let public = ["genesis.json", "list.json", "member.json", "node.toml"]
        .into_iter()
        .filter(|name| has_list || *name != "list.json");
    let private = ["node.key", "node.pem", "signing-decision.key", "signing-node.key"];
    let expected = public
        .map(|name| format!("etc/comity/{name} 640"))
        .chain(private.map(|name| format!("var/lib/comity/keys/{name} 600")));
    assert_eq!(found, expected.collect::<Vec<_>>());
    assert_eq!(
        ["etc/comity", "var/lib/comity", "var/backups/comity"].map(|folder| mode(Path::new(folder))),
        [0o750, 0o700, 0o700]
    );
}

#[test]
fn a_founder_gets_the_system_layout_and_a_second_run_changes_nothing() {
    let room = tempfile::tempdir().unwrap();
    let folder = room.path();
    let found = "comity-node setup --root fr --found --member FR";
    refused(folder, &format!("{found} --keys safe"), "--endpoint HOST:PORT");
    refused(
        folder,
        &format!("{found} --endpoint fr.example:7443 --keys fr/etc/comity"),
        "must not stay in the node's folders",
    );
    assert!(files(folder).is_empty());
    let found = format!("{found} --keys safe --endpoint");
    let said = done(folder, &format!("{found} fr.example:7443"));
    assert!(said.contains("setup --genesis") && !said.contains("pki issue"), "{said}");
    let keys = files(folder);
    done(folder, &format!("{found} fr.example:7443"));
    refused(folder, &format!("{found} other.example:7443"), "nothing was changed");
    assert_eq!(files(folder), keys);

    for member in ["DE", "CA", "FR"] {
        done(folder, &format!("comity pki init --member {member} --endpoint {}.example:7443", member.to_lowercase()));
    }
    let two = "comity member genesis pki/de/member.json pki/ca/member.json --name P -O two.json";
    assert!(done(folder, two).contains("one lost machine ends the coalition"));
    let name = |own: &str, file: &str| {
        done(folder, &format!("comity member genesis {own} pki/de/member.json pki/ca/member.json --name P -O {file}"));
        comity_core::values::canonical::Hex32(comity_core::sha256(&fs::read(folder.join(file)).unwrap())).to_string()
    };
    let (right, other) = (name("safe/fr/member.json", "genesis.json"), name("pki/fr/member.json", "other.json"));
    let set_up = "comity-node setup --root fr --member FR --keys safe --operator-listen 0.0.0.0:7444 --genesis";
    refused(folder, &format!("{set_up} genesis.json"), "--federation HEX");
    refused(folder, &format!("{set_up} genesis.json --federation {other}"), "nothing was written");
    refused(folder, &format!("{set_up} other.json --federation {other}"), "does not have FR as it is");
    assert!(files(&folder.join("fr")).is_empty());

    // Another node's data is not taken over.
    let left = folder.join("fr/var/lib/comity/data/consensus.db");
    fs::create_dir_all(left.parent().unwrap()).unwrap();
    fs::write(&left, "").unwrap();
    let set_up = format!("{set_up} genesis.json --federation {right}");
    refused(folder, &set_up.replace("0.0.0.0:7444", "0.0.0.0:1"), "left by another node");
    fs::remove_file(left).unwrap();

    for (option, words) in [
        ("--ceiling secret", "ceiling restricted"),
        ("--recipient", "voting true"),
        ("--encrypt", "without a passphrase"),
    ] {
        refused(folder, &format!("{set_up} {option}"), words);
    }
    assert!(done(folder, &set_up).contains("ceiling restricted vote yes"));
    assert_system_layout(&folder.join("fr"), false);
    done(folder, "comity-node config check --config fr/etc/comity/node.toml");
    let person = files(&folder.join("safe/fr/people/desk-1"));
    let names: Vec<_> = person.keys().filter_map(|path| path.to_str()).collect();
    assert_eq!(names, ["contexts.toml", "genesis.json", "member.json", "operator-desk-1.key", "operator-desk-1.pem"]);
    assert!(String::from_utf8_lossy(&person[Path::new("contexts.toml")]).contains("fr.example:7444"));

    let before = files(folder);
    assert!(done(folder, &set_up).contains("set up here already"));
    for option in [
        "--endpoint other.example:7443",
        "--store-url postgres://db/comity",
        "--recipient",
        "--encrypt",
        "--pki-root pki/de/ca.pem",
        "--certificate pki/de/ca.pem --key pki/de/ca.key",
    ] {
        refused(folder, &format!("{set_up} {option}"), "nothing was changed");
    }
    refused(folder, "comity-node setup --root fr --member DE", "nothing was changed");
    refused(folder, &format!("comity-node setup --root fr --federation {other}"), "nothing was changed");
    assert_eq!(files(folder), before);
}

/// A node's process, which is killed when this is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_member_and_a_replaced_node_get_the_system_layout() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let (folder, lost) = (setup.federation.folder.clone(), setup.federation.host("FR").unwrap().clone());
    let (name, invitation) = (setup.federation.genesis.federation(), folder.join("invite.json").display().to_string());
    let invite = ["member", "invite", "-O", &invitation, "--force"];
    setup.ok("DE", Admin, &invite).await;
    let common = format!("comity-node setup --keys safe --federation {name}");
    let said = done(&folder, &format!("{common} --root jp --join invite.json --member JP --endpoint 127.0.0.1:9"));
    assert!(said.contains("comity member admit"), "{said}");
    assert_system_layout(&folder.join("jp"), true);
    // Beginning again, as the manual says.
    fs::remove_file(folder.join("jp/etc/comity/node.toml")).unwrap();
    let corrected = format!("{common} --root jp --join invite.json --member JP --endpoint 127.0.0.1:8 --recipient");
    refused(&folder, &corrected, "start again");
    for left in ["safe/jp", "jp/var"] {
        fs::remove_dir_all(folder.join(left)).unwrap();
    }
    assert!(done(&folder, &corrected).contains("127.0.0.1:8 ceiling restricted vote no"));

    // Only the recovery key is left.
    let host = setup.host_of("FR");
    setup.federation.kill(host);
    fs::copy(lost.folder.join("signing-recovery.key"), folder.join("safe/signing-recovery.key")).unwrap();
    let ports = free_ports(2).unwrap();
    let listen = format!(
        "--listen {} --operator-listen 127.0.0.1:{} --health-listen 127.0.0.1:{}",
        lost.peer, ports[0], ports[1]
    );
    let replace = format!("{common} --root new --replace invite.json --member FR");
    refused(&folder, &replace, "--stolen or --not-stolen");
    let replace = format!("{replace} --not-stolen");
    let command = folder.join("safe/fr/replacement/replace-node.json");
    let submit = ["member", "submit", command.to_str().unwrap()];
    assert!(done(&folder, &replace).contains("comity member submit"));
    let signed = files(&folder.join("safe"));
    done(&folder, &replace);
    assert_eq!(files(&folder.join("safe")), signed, "it is not signed again");
    assert!(!folder.join("new").exists());
    setup.ok("DE", Admin, &submit).await;
    setup.ok("DE", Admin, &invite).await;
    // A failure after the new keys were moved into place does not lead to another replacement.
    refused(&folder, &format!("{replace} --health-listen 0.0.0.0:9"), "health.listen");
    assert!(done(&folder, &format!("{replace} {listen}")).contains("--declare-loss"));
    assert_system_layout(&folder.join("new"), true);
    assert!(done(&folder, &replace).contains("set up here already") && !command.exists());

    // On the same machine, the store, the settings and the authority stay.
    let (data, config) = (folder.join("new/var/lib/comity/data"), folder.join("new/etc/comity/node.toml"));
    fs::write(data.join("consensus.db"), "damaged").unwrap();
    fs::write(data.join("kept"), "").unwrap();
    refused(&folder, &format!("{common} --root new --join invite.json --same-machine"), "still count node 2");
    let people = files(&folder.join("safe/fr/people/ops-1"));
    done(&folder, &format!("{replace} --same-machine"));
    setup.ok("DE", Admin, &submit).await;
    setup.ok("DE", Admin, &invite).await;
    assert!(data.join("consensus.db").exists());
    fs::remove_dir_all(folder.join("safe/fr/people/desk-2")).unwrap();
    let said = done(&folder, &format!("{replace} --same-machine"));
    assert!(said.contains("node 3 of FR") && said.contains("comity approve yes"), "{said}");
    assert_eq!(files(&data).into_keys().collect::<Vec<_>>(), [Path::new("kept")]);
    assert_eq!(
        fs::read(folder.join("safe/fr/people/ops-1/admin-ops-1.key")).unwrap(),
        people[Path::new("admin-ops-1.key")]
    );

    let mut node = Command::new(program());
    node.args([NODE_PROCESS, "run", "--until-stdin-closes", "--config"]).arg(&config);
    let _node =
        Running(node.stdin(Stdio::piped()).stderr(fs::File::create(folder.join("new.log")).unwrap()).spawn().unwrap());
    let contexts = folder.join("safe/fr/people/ops-1/contexts.toml");
    wait_until("the new node to answer its administrator", async || {
        let mut status = Command::new(program());
        let output = status
            .arg("--config")
            .arg(&contexts)
            .arg("--state")
            .arg(folder.join("state"))
            .args(["-o", "json", "node", "status"])
            .output()
            .unwrap();
        let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        if status["standing"] == "behind" || status["standing"] == "serving" {
            Ok(())
        } else {
            Err(format!("{output:?}"))
        }
    })
    .await;
    assert!(done(&folder, &format!("{replace} --same-machine")).contains("stop it first") && !command.exists());
}

const CONFIG: &str = "fr/etc/comity/node.toml";

/// Founds a federation of France alone. Returns the command that sets up its node.
fn found_alone(folder: &Path) -> String {
    let ports = free_ports(3).unwrap();
    let [peer, operator, health] = [0, 1, 2].map(|n| format!("127.0.0.1:{}", ports[n]));
    let set_up = "comity-node setup --root fr --member FR --keys safe";
    done(folder, &format!("{set_up} --found --endpoint {peer}"));
    done(folder, "comity member genesis safe/fr/member.json --name P -O genesis.json");
    let name =
        comity_core::values::canonical::Hex32(comity_core::sha256(&fs::read(folder.join("genesis.json")).unwrap()));
    let name = format!("{}-{}", &name.to_string()[..4], &name.to_string()[4..]);
    let listen = format!("--listen {peer} --operator-listen {operator} --health-listen {health}");
    format!("{set_up} --genesis genesis.json --federation {name} {listen}")
}

async fn start(folder: &Path, standing: &str) -> Running {
    let mut node = Command::new(program());
    node.args([NODE_PROCESS, "run", "--until-stdin-closes", "--config", CONFIG]).current_dir(folder);
    let node = Running(node.stdin(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap());
    let status = format!("comity-node status --config {CONFIG}");
    wait_until("the node", async || typed(folder, &status).1.contains(&format!(": {standing}"))).await;
    node
}

impl Running {
    /// Unlike a kill, this gives up the lease of its store.
    fn stop(mut self) {
        drop(self.0.stdin.take());
        self.0.wait().unwrap();
    }
}

/// The beginning of a command that a person types with their folder.
fn as_person(name: &str) -> String {
    format!("comity --state state --config safe/fr/people/{name}/contexts.toml")
}

#[tokio::test(flavor = "multi_thread")]
async fn one_setup_gives_each_role_a_folder_and_a_file_for_the_browser() {
    let room = tempfile::tempdir().unwrap();
    let folder = room.path();
    let set_up = found_alone(folder);
    let console = format!("localhost:{}", free_ports(1).unwrap()[0]);
    let said = done(folder, &format!("{set_up} --console {console} --days 60"));
    assert!(said.contains(&format!("https://{console}/")), "{said}");
    refused(folder, &format!("{set_up} --days 90"), "issued for 60 days");
    refused(folder, &format!("{set_up} --console other.example"), "nothing was changed");
    let of_browsers = files(&folder.join("safe/fr/browser"));
    let passwords = of_browsers.iter().filter(|(path, _)| path.extension().unwrap() == "password");
    assert_eq!(BTreeSet::from_iter(passwords.map(|(_, password)| password)).len(), 5);
    for (path, pem) in files(&folder.join("safe/fr/issued")) {
        assert_eq!(pki::CertificateInfo::from_pem(&pem).unwrap().lifetime(), pki::days(60), "{path:?}");
    }

    let _node = start(folder, "serving").await;
    assert!(done(folder, &format!("{} -o json policy list", as_person("legal-1"))).contains(r#""policies": []"#));
    done(folder, &format!("{} audit log", as_person("audit-1")));
    fs::remove_dir_all(folder.join("safe/fr/people")).unwrap();
    done(folder, "comity pki issue --member FR --keys safe --role operator --name desk-7");
    done(folder, &format!("{} proposal list", as_person("desk-7")));
}

#[tokio::test(flavor = "multi_thread")]
async fn root_revokes_during_and_after_the_replacement_of_an_authority() {
    let room = tempfile::tempdir().unwrap();
    let folder = room.path();
    done(folder, &found_alone(folder));
    let _node = start(folder, "serving").await;
    let as_root = format!("--member FR --keys safe --config none.toml --node-config {CONFIG}");
    let revoke = |name: &str| done(folder, &format!("comity pki revoke {as_root} --name {name} --yes"));
    let rotate = async |roots: &str| {
        let ask = format!("{} member rotate-keys {roots}", as_person("ops-1"));
        let asked = wait_until("the request", async || Some(typed(folder, &ask)).filter(|(is_done, _)| *is_done)).await;
        let approval = asked.1.split(' ').rfind(|word| word.starts_with("A-")).unwrap();
        done(folder, &format!("{} approve yes {approval:.10}", as_person("desk-2")));
    };
    done(folder, "comity pki new-authority --member FR --keys safe");
    assert!(revoke("audit-1").contains("in force at the node"));
    rotate("--root safe/fr/ca.pem --root safe/fr/ca-former.pem").await;
    done(folder, &format!("comity pki renew {as_root} --all"));
    for name in ["ops-1", "desk-2"] {
        fs::copy(folder.join("safe/fr/member.json"), folder.join(format!("safe/fr/people/{name}/member.json")))
            .unwrap();
    }
    rotate("--root safe/fr/ca.pem").await;

    assert!(revoke("desk-1").contains("has left the member list"));
    done(folder, &format!("comity pki renew {as_root}"));
    fs::remove_file(folder.join("safe/fr/ca-former.key")).unwrap();
    assert!(revoke("legal-1").contains("in force at the node"));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn only_a_whole_dump_counts_as_a_restored_database_on_postgres() {
    let room = tempfile::tempdir().unwrap();
    let folder = room.path();
    let server = need(Need::Postgres);
    let database = format!("restored_{}", std::process::id());
    let url = format!("{server}{}dbname={database}", if server.contains('?') { '&' } else { '?' });
    let tool = |program: &str, arguments: &[&str]| {
        let output = Command::new(program).args(arguments).current_dir(folder).output().unwrap();
        assert!(output.status.success(), "{output:?}");
    };
    let drop_it = format!("DROP DATABASE IF EXISTS {database} WITH (FORCE)");
    let create_anew = || tool("psql", &["-d", &server, "-c", &drop_it, "-c", &format!("CREATE DATABASE {database}")]);
    create_anew();
    done(folder, &format!("{} --store-url {url}", found_alone(folder)));
    let node = start(folder, "serving").await;
    fs::write(folder.join("tape.yaml"), "title: A tape\nmarking: {tier: official}\nmaterial: audio").unwrap();
    done(folder, &format!("{} evidence add -f tape.yaml", as_person("desk-1")));
    tool("psql", &["-d", &url, "-c", "CREATE EXTENSION pg_stat_statements; CREATE TABLE theirs (n BIGINT)"]);
    let back_up = format!("comity-node backup --config {CONFIG}");
    let key = folder.join("fr/var/lib/comity/keys/store.key");
    let right_key = fs::read(&key).unwrap();
    fs::write(&key, format!("comity-store-key/1\n{}\n", "ab".repeat(32))).unwrap();
    refused(folder, &back_up, "is not the one");
    fs::write(&key, right_key).unwrap();
    let said = done(folder, &back_up);
    let made_s = comity_system::now().as_seconds();
    let backup = said.split(' ').find(|word| word.ends_with(".tar.age")).unwrap();
    node.stop();
    rehearse_in_a_scratch_database(folder, &server, &url);

    let restore = format!("comity-node restore {backup} --keys safe --store-only --config {CONFIG}");
    let restored = format!("{restore} --database-restored");
    refused(folder, &restore, "--dump-to FILE");
    done(folder, &format!("{restore} --dump-to store.dump"));
    create_anew();
    refused(folder, &restored, "the database is empty");
    refused(folder, &back_up, "the database is empty");
    assert!(!folder.join("fr/var/lib/comity/data/restored").exists());
    wait_until("the next second", async || comity_system::now().as_seconds() > made_s).await;
    start(folder, "behind").await.stop();
    refused(folder, &restored, "began this database anew");
    assert!(done(folder, &format!("{restored} --incomplete-ok")).contains("has 0 records"));
    create_anew();
    for section in ["pre-data", "data"] {
        tool("pg_restore", &["--section", section, "-d", &url, "store.dump"]);
        refused(folder, &restored, "half loaded");
        refused(folder, &format!("comity-node doctor --config {CONFIG}"), "half loaded");
    }
    tool("pg_restore", &["--section", "post-data", "-d", &url, "store.dump"]);
    assert!(done(folder, &restored).contains("has 1 record of yours, and the newest entry"));
    let _node = start(folder, "behind").await;
    let declared = done(folder, &format!("{} node restore --declare-loss --reason Lost. --yes", as_person("ops-1")));
    assert!(declared.contains("own records 1 within your clearance last log entry 20"), "{declared}");
}

/// The newest backup has a dump with one record, from the database at `own_url`.
fn rehearse_in_a_scratch_database(folder: &Path, server: &str, own_url: &str) {
    let sql = |url: &str, statement: &str| {
        let output = Command::new("psql").args(["-XAt", "-d", url, "-c", statement]).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    let name = format!("scratch_{}", std::process::id());
    let url = format!("{own_url}&dbname={name}");
    let rehearse = format!("comity-node backup verify --keys safe --config {CONFIG} --rehearse");
    let in_scratch = format!("{rehearse} --scratch-database {url}");
    sql(server, &format!("CREATE DATABASE {name}"));
    refused(folder, &rehearse, "--scratch-database URL");
    let own_by_another_name = own_url.replace("127.0.0.1", "localhost");
    refused(folder, &format!("{rehearse} --scratch-database {own_by_another_name}"), "the node's own database");
    sql(&url, "CREATE TABLE theirs (n BIGINT)");
    refused(folder, &in_scratch, "it has tables");

    // What a killed rehearsal leaves.
    sql(&url, "DROP TABLE theirs; CREATE TABLE comity_rehearsal (); CREATE TABLE record (id TEXT)");
    assert!(done(folder, &in_scratch).contains("1 record of yours"));
    assert_eq!(sql(&url, "SELECT COUNT(*) FROM pg_tables WHERE schemaname = 'public'"), "0\n");
    sql(server, &format!("DROP DATABASE {name}"));
}

#[tokio::test(flavor = "multi_thread")]
async fn root_revokes_the_nodes_certificate_without_a_context() {
    let room = tempfile::tempdir().unwrap();
    let folder = room.path();
    done(folder, &found_alone(folder));
    let _node = start(folder, "serving").await;

    let keys = "--member FR --keys safe --config none.toml";
    let (as_root, doctor) = (format!("{keys} --node-config {CONFIG}"), format!("comity-node doctor --config {CONFIG}"));
    done(folder, &format!("comity pki revoke {as_root} --name node-1 --yes --offline"));
    refused(folder, &doctor, "revoked.crl is newer than the node's list");
    assert!(done(folder, &format!("comity pki revoke {as_root} --name node-1 --yes")).contains("in force at the node"));
    refused(folder, &doctor, "was revoked");
    done(folder, &format!("comity pki issue {keys} --role node --name node-1 --force --yes"));
    assert!(done(folder, &format!("comity pki renew {as_root}")).contains("node-1: installed"));
    let said = typed(folder, &doctor).1;
    assert!(said.contains("has all revocations") && said.contains("with a valid chain"), "{said}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_restore_with_an_old_keys_folder_gives_no_key_to_a_revoked_person() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let (folder, lost) = (setup.federation.folder.clone(), setup.federation.host("FR").unwrap().folder.clone());
    fs::create_dir_all(folder.join("safe/fr")).unwrap();
    for file in fs::read_dir(&lost).unwrap().map(Result::unwrap).filter(|file| file.path().is_file()) {
        fs::copy(file.path(), folder.join("safe/fr").join(file.file_name())).unwrap();
    }
    let (keys, old_copy) = (folder.display().to_string(), folder.join("safe").display().to_string());
    setup.ok("FR", Admin, &["pki", "revoke", "--member", "FR", "--keys", &keys, "--name", "desk-1", "--yes"]).await;
    let due = setup.ok("FR", Admin, &["pki", "renew", "--member", "FR", "--keys", &old_copy, "--dry-run"]).await;
    assert_eq!(due["certificates"].as_array().unwrap().iter().filter(|it| it["status"] == "revoked").count(), 2);

    let said = done(&folder, "comity-node backup key --keys safe");
    let key = said.split(|c: char| !c.is_ascii_alphanumeric()).find(|word| word.starts_with("age1")).unwrap();
    let config = fs::read_to_string(lost.join("node.toml")).unwrap();
    fs::write(lost.join("node.toml"), format!("{config}\n[backup]\ndir = 'backups'\npublic_keys = ['{key}']\n"))
        .unwrap();
    done(&folder, "comity-node backup --config fr/node.toml");
    let backup =
        files(&lost.join("backups")).into_keys().find(|name| name.extension().is_some_and(|it| it == "age")).unwrap();
    let host = setup.host_of("FR");
    setup.federation.kill(host);

    let (name, invitation) = (setup.federation.genesis.federation(), folder.join("invite.json").display().to_string());
    let invite = ["member", "invite", "-O", &invitation, "--force"];
    let restore = format!(
        "comity-node restore fr/backups/{} --invitation invite.json --keys safe --root new --federation {name} --stolen",
        backup.display()
    );
    // Without the authority's key, everybody needs a new certificate.
    fs::remove_file(folder.join("safe/fr/ca.key")).unwrap();
    setup.ok("DE", Admin, &invite).await;
    done(&folder, &restore);
    setup.ok("DE", Admin, &["member", "submit", &format!("{old_copy}/fr/replacement/replace-node.json")]).await;
    setup.ok("DE", Admin, &invite).await;
    let said = done(&folder, &restore);
    assert!(
        said.contains("operator desk-1 is revoked") && said.contains("for approver desk-2, policy legal-1"),
        "{said}"
    );
    assert!(!folder.join("safe/fr/people/desk-1").exists());
}

#[test]
fn a_setup_can_be_repeated_with_the_federations_name_in_groups() {
    let room = tempfile::tempdir().unwrap();
    let set_up = found_alone(room.path());
    done(room.path(), &set_up);
    done(room.path(), &set_up);
}
