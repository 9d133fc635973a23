//! France's decision key in SoftHSM: the rotation, a batch, a silence without the token, and a new machine.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{Admin, Approver, Operator};
use comity_demo::federation::NodeProgram;
use comity_identity::key_file::write_private;
use comity_testkit::{Need, need, wait_until};
use comity_tests::drafts::draft_many;
use comity_tests::staff::Staff;
use serde_json::Value;

use crate::support::clock::Clock;
use crate::support::{PATIENCE, Setup, program};

const PIN: &str = "471100";
const SETTINGS: &str = "SOFTHSM2_CONF";

struct Hsm {
    folder: PathBuf,
}

impl Hsm {
    fn new(setup: &Setup) -> Self {
        let hsm = Self { folder: setup.federation.folder.clone() };
        let tokens = hsm.folder.join("tokens");
        fs::create_dir(&tokens).unwrap();
        fs::write(hsm.settings(), format!("directories.tokendir = {}\n", tokens.display())).unwrap();
        let mut init = Command::new(need(Need::Program("softhsm2-util")));
        hsm.run(init.args(["--init-token", "--free", "--label", "comity", "--pin", PIN, "--so-pin", "123456"]));
        hsm.write_pin(PIN);
        hsm
    }

    fn settings(&self) -> PathBuf {
        self.folder.join("softhsm2.conf")
    }

    fn uri(&self) -> String {
        let pin = self.folder.join("token.pin");
        format!("pkcs11:token=comity?module-path=/usr/lib/softhsm/libsofthsm2.so&pin-source={}", pin.display())
    }

    fn write_pin(&self, pin: &str) {
        write_private(&self.folder.join("token.pin"), format!("{pin}\r\n").as_bytes(), true).unwrap();
    }

    fn plug(&self, is_in: bool) {
        let [from, to] = if is_in { ["away", "tokens"] } else { ["tokens", "away"] }.map(|it| self.folder.join(it));
        fs::rename(from, to).unwrap();
    }

    #[track_caller]
    fn run(&self, command: &mut Command) -> String {
        let output = command.env(SETTINGS, self.settings()).current_dir(&self.folder).stdin(Stdio::null()).output();
        let output = output.unwrap();
        assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    #[track_caller]
    fn comity_node(&self, line: &str) -> String {
        self.run(Command::new(program()).arg(NODE_PROCESS).args(line.split_whitespace()))
    }

    /// Starts all nodes anew, with clocks that are so many minutes ahead.
    async fn start_nodes(&self, setup: &mut Setup, minutes: i64) {
        setup.federation.shut_down(PATIENCE).await;
        let clock = Clock::at(jiff::Timestamp::now() + jiff::SignedDuration::from_mins(minutes));
        for host in 0..setup.federation.hosts.len() {
            let NodeProgram { program, mut arguments } = clock.node(&program());
            arguments.insert(0, format!("{SETTINGS}={}", self.settings().display()));
            setup.federation.set_program(host, NodeProgram { program, arguments });
        }
        setup.federation.start(PATIENCE).await.unwrap();
    }
}

/// The keys folder `safe` is from before the rotation, and the node's old key is destroyed.
async fn with_key_in_token(rule: &str) -> (Setup, Hsm) {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], rule);
    let hsm = Hsm::new(&setup);
    hsm.run(Command::new("sh").args(["-c", "mkdir safe && cp -a fr safe/"]));
    hsm.start_nodes(&mut setup, 0).await;
    let rotate = ["-o", "json", "member", "rotate-keys", "--decision", "--dir", "fr", "--token", &hsm.uri()];
    let asked: Value = serde_json::from_str(&hsm.run(&mut setup.process("FR", Admin, &rotate))).unwrap();
    let row = || fs::read(hsm.folder.join("fr/data/roster-row.json")).unwrap();
    let before = row();
    setup.approve("FR", asked["id"].as_str().unwrap()).await;
    wait_until("the node to switch", async || row() != before).await;
    fs::remove_file(hsm.folder.join("fr/signing-decision.key")).unwrap();
    (setup, hsm)
}

async fn until_status_says(setup: &Setup, words: &str) {
    wait_until(words, async || setup.ok("FR", Admin, &["node", "status"]).await.to_string().contains(words)).await;
}

async fn attested(setup: &Setup, member: &str) -> String {
    setup.ok("DE", Operator, &["member", "show", member]).await["attest_time"].as_str().unwrap_or_default().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs SoftHSM"]
async fn a_state_whose_token_is_gone_is_not_heard_during_a_silence_and_objects_when_it_is_back() {
    let (mut setup, hsm) = with_key_in_token("no_objection(period=10,notice=5)").await;
    draft_many(&Staff::of(&setup.federation, "DE".parse().unwrap()).unwrap(), 20).await.unwrap();
    setup.approved("DE", Operator, &["proposal", "table", "--all-drafts"]).await;
    assert_eq!(setup.approved("FR", Operator, &["ballot", "vote", "--all-open", "yes"]).await["set"]["done"], 20);
    let ballot = setup.table("DE", &setup.draft("DE", &["FR", "CA"]).await).await;
    setup.ok("FR", Operator, &["ballot", "acknowledge", &ballot]).await;

    hsm.plug(false);
    until_status_says(&setup, "TOKEN_UNAVAILABLE").await;
    let asked =
        setup.ok("FR", Operator, &["ballot", "object", &ballot, "--reason", &"No. ".repeat(200), "--yes"]).await;
    let approve = ["approve", "yes", asked["id"].as_str().unwrap()];
    setup.refused(Exit::Conflict, "FR", Approver, &approve, &["KEY_NOT_HERE"]).await;

    let before = [attested(&setup, "FR").await, attested(&setup, "DE").await, attested(&setup, "CA").await];
    hsm.start_nodes(&mut setup, 10).await;
    for (member, before) in ["DE", "CA"].into_iter().zip(&before[1..]) {
        wait_until("the others to attest", async || attested(&setup, member).await != *before).await;
    }
    hsm.write_pin("000000");
    hsm.plug(true);
    until_status_says(&setup, "refused the PIN").await;
    assert_eq!(attested(&setup, "FR").await, before[0]);

    hsm.write_pin(PIN);
    wait_until("France to attest", async || attested(&setup, "FR").await != before[0]).await;
    setup.ok("FR", Approver, &approve).await;
    setup.ballot("DE", &ballot, |ballot| ballot["state"] == "rejected").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs SoftHSM"]
async fn a_restore_keeps_the_tokens_key_or_makes_another_there_although_the_keys_folder_is_older() {
    let (mut setup, hsm) = with_key_in_token("quorum(2/3)").await;
    let config = hsm.folder.join("fr/node.toml");
    let settings = [fs::read_to_string(&config).unwrap(), hsm.comity_node("backup key --keys safe")];
    fs::write(&config, settings.join("\n") + "dir = 'backups'\n").unwrap();
    hsm.comity_node("backup --config fr/node.toml");
    let backup = hsm.run(Command::new("sh").args(["-c", "ls fr/backups/*.age"]));
    let named = hsm.run(Command::new("sh").args(["-c", "cat fr/signing-decision-*.key"]));
    setup.refused(Exit::Usage, "FR", Admin, &["member", "rotate-keys", "--decision"], &["--token none"]).await;
    setup.federation.kill(setup.host_of("FR"));

    let path = |name: &str| hsm.folder.join(name).display().to_string();
    let invite = ["member", "invite", "-O", &path("invite.json"), "--force"];
    let name = setup.federation.genesis.federation();
    let restore = format!("restore {backup} --invitation invite.json --keys safe --root new --federation {name}");
    setup.ok("DE", Admin, &invite).await;
    hsm.comity_node(&format!("{restore} --stolen"));
    let replacement = path("safe/fr/replacement");
    let another = fs::read_to_string(Path::new(&replacement).join("signing-decision.key")).unwrap();
    assert!(another.contains("pkcs11:token=comity"));
    assert_ne!(another, named);
    let elsewhere = format!("! {} {NODE_PROCESS} {restore} --stolen --token none 2>&1", program().display());
    assert!(hsm.run(Command::new("sh").args(["-c", &elsewhere.replace('\n', "")])).contains("not where --token says"));

    fs::remove_dir_all(&replacement).unwrap();
    hsm.comity_node(&format!("{restore} --not-stolen"));
    setup.ok("DE", Admin, &["member", "submit", &format!("{replacement}/replace-node.json")]).await;
    setup.ok("DE", Admin, &invite).await;
    hsm.comity_node(&restore);
    assert_eq!(fs::read_to_string(path("new/var/lib/comity/keys/signing-decision.key")).unwrap(), named);
    hsm.comity_node("config check --config new/etc/comity/node.toml");
}
