//! The backup that a released version made is verified and restored by today's.

use std::fs;
use std::path::Path;
use std::process::Command;

use comity_cli::NODE_PROCESS;
use comity_testkit::wait_until;
use serde_json::Value;

use crate::released::answers::differences;
use crate::released::kept::Kept;
use crate::released::{WITHOUT_BACKUP, releases};
use crate::support::clock::Clock;
use crate::support::program;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs faketime, zstd"]
async fn a_released_backup_is_verified_and_restored() {
    for release in releases().into_iter().filter(|release| !WITHOUT_BACKUP.contains(&release.name.as_str())) {
        let kept = Kept::spawn_after(&release, lose_and_restore_the_store).await;
        let declare = "node restore --declare-loss --reason Lost. --yes";
        let asked = wait_until("the request", async || kept.ask("fr-admin-ops-1", declare)).await;
        for step in ["show", "yes"] {
            kept.ask("fr-approver-desk-2", &format!("approve {step} {}", asked["id"].as_str().unwrap())).unwrap();
        }
        wait_until("the node to serve", async || kept.ask("fr-policy-legal-1", "policy confirm")).await;
        kept.clear_people(kept.host("FR"));

        let answer =
            |name: &str| -> Value { serde_json::from_str(&release.read(&format!("expected/{name}.json"))).unwrap() };
        let id = answer("fr-entry")["proposal"].as_str().unwrap().to_owned();
        let show = format!("proposal show {id}");
        let now = wait_until("the listed proposal", async || kept.ask("fr-operator-desk-1", &show)).await;
        let then = answer(&format!("record-{id}"));
        let different = differences(&then["document"], &now["document"], "document");
        assert!(then["document"].is_object() && different.is_empty(), "{different:?}");
    }
}

fn lose_and_restore_the_store(federation: &Path, clock: &Clock) {
    let node = |arguments: &[&str]| {
        let mut command = Command::new(program());
        command.arg(NODE_PROCESS).args(arguments).args(["--keys", "safe", "--config", "fr/node.toml"]);
        let output = command.envs(clock.variables()).current_dir(federation).output().unwrap();
        assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    };
    let mut files = federation.join("fr/backups").read_dir().unwrap().map(|file| file.unwrap().path());
    let backup = files.find(|path| path.extension().is_some_and(|extension| extension == "age")).unwrap();
    let backup = backup.to_str().unwrap();
    node(&["backup", "verify", backup]);
    fs::remove_file(federation.join("fr/data/national.db")).unwrap();
    fs::remove_dir_all(federation.join("fr/policies")).unwrap();
    node(&["restore", backup, "--store-only"]);
}
