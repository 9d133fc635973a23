//! Three of five nodes work: enough to decide, and too few to agree.

use std::fs;
use std::path::Path;
use std::process::Stdio;

use comity_core::Role::{Admin, Approver, Operator};
use comity_testkit::wait_until;
use serde_json::{Value, json};
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

use crate::served_site::Running;
use crate::support::{Joined, Setup, flat};

const UP: [&str; 3] = ["FR", "DE", "CA"];

/// The number of files in a folder that contain a word, in any case.
fn files_with(path: &Path, word: &str) -> usize {
    // The folder may be replaced while it is read.
    match fs::read_dir(path) {
        Ok(files) => files.flatten().map(|file| files_with(&file.path(), word)).sum(),
        Err(_) => {
            usize::from(String::from_utf8_lossy(&fs::read(path).unwrap_or_default()).to_lowercase().contains(word))
        }
    }
}

async fn until_stalled(setup: &Setup, stalled: bool, reachable: u64) -> Value {
    let wanted = |status: &Value| status["quorum"]["stalled"] == stalled && status["quorum"]["reachable"] == reachable;
    setup.runner.until("the state of the quorum", &setup.context("FR", Admin), &["node", "status"], wanted).await
}

async fn assert_statuses_warn(setup: &Setup) {
    let status = until_stalled(setup, true, 3).await;
    assert!(status["warnings"].as_array().unwrap().iter().any(|warning| warning["reason"] == "NOT_AGREED"), "{status}");
    for noun in ["node", "list"] {
        let says = [
            "3 of 5 reachable; needed: 3 to decide, 4 to publish",
            "nothing has been confirmed for publication since 20",
        ];
        wait_until("the status in words", async || {
            let page = flat(&setup.read("FR", Operator, &[noun, "status"]).await);
            if says.iter().all(|words| page.contains(words)) { Ok(()) } else { Err(page) }
        })
        .await;
    }
    let address = format!("http://{}", setup.federation.host("FR").unwrap().health);
    let health = HealthClient::new(Endpoint::from_shared(address).unwrap().connect().await.unwrap());
    let check =
        async |service: &str| health.clone().check(HealthCheckRequest { service: service.to_owned() }).await.unwrap();
    wait_until("the warning on the health port", async || {
        let answer = check("list-agreed").await;
        let numbers = ["", "-reachable", "-needed-to-decide", "-needed-to-agree"]
            .map(|name| answer.metadata().get(format!("comity-nodes{name}")).unwrap().to_str().unwrap());
        assert!(answer.metadata().contains_key("comity-last-agreed"));
        answer.get_ref().status() == ServingStatus::NotServing && numbers == ["5", "3", "3", "4"]
    })
    .await;
    wait_until("the node to serve all the same", async || check("").await.get_ref().status() == ServingStatus::Serving)
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_annulled_name_leaves_the_site_and_a_lost_member_comes_back() {
    let mut setup = Setup::start(&["FR", "DE", "CA", "AU", "JP"], "quorum(1/2)").await;
    let path = |name: &str| setup.file_at(name).display().to_string();
    let [genesis, site, watched, export, invite, anew] =
        ["genesis.json", "site", "watched", "list.json", "invite.json", "anew/au"].map(path);
    let mistaken = setup.listed("FR", &UP, "ORLANTE, Mira").await;
    setup.listed("FR", &UP, "HALDEN, Ivo").await;
    let agreed = setup.agreed("FR").await["publications"].clone();
    setup.ok("FR", Operator, &["list", "publish", &site]).await;
    let mut watch = setup.process("FR", Operator, &["list", "publish", &watched, "--watch"]);
    let _watching = Running(watch.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap());
    wait_until("the first publication", async || files_with(Path::new(&watched), "orlante") > 10).await;

    let keys = setup.federation.host("FR").unwrap().folder.display().to_string();
    let rotate = ["member", "rotate-keys", "--node", "--dir", &keys];
    let asked_before = setup.ok("FR", Admin, &rotate).await;

    for member in ["AU", "JP"] {
        setup.federation.kill(setup.host_of(member));
    }
    assert_statuses_warn(&setup).await;
    for (role, command) in [(Admin, &rotate[..]), (Approver, &["approve", "yes", asked_before["id"].as_str().unwrap()])]
    {
        let refused = setup.run("FR", role, command).await;
        assert!(refused.err.contains("NODE_KEY_NEEDED") && refused.err.contains("revoke-keys"), "{}", refused.err);
    }
    setup.listed("FR", &UP, "DRAVENNE, Oskar").await;
    let delist = ["list", "delist", &mistaken, "--ground", "mistaken_identity", "--statement", "A namesake."];
    let ballot = setup.moved("DE", &delist).await;
    for voter in UP {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await;

    let operator = setup.context("FR", Operator);
    let published = setup.runner.until("a publication", &operator, &["list", "publish", &site], |_| true).await;
    assert_eq!((&published["size"], &published["withheld"]), (&agreed, &json!([mistaken])));
    setup.run("FR", Operator, &["list", "export", "--commands", "-O", &export]).await;
    for file in [&site, &export] {
        let verified = setup.read("FR", Operator, &["list", "verify", file, "--genesis", &genesis]).await;
        assert!(verified.contains(&format!("{mistaken}: withheld, not yet confirmed")), "{verified}");
        let found = ["orlante", "dravenne", "namesake", "halden"].map(|word| files_with(Path::new(file), word) > 0);
        assert_eq!(found, [false, false, false, true], "{file}");
    }
    wait_until("the annulment in the watched folder", async || {
        fs::read_to_string(format!("{watched}/index.json")).is_ok_and(|index| index.contains("withheld"))
    })
    .await;
    assert_eq!(files_with(Path::new(&watched), "orlante"), 0);

    // AU has lost its machine, and has only its recovery key.
    let host = setup.federation.host("AU").unwrap().clone();
    let recovery_key = host.folder.join("signing-recovery.key").display().to_string();
    let name = setup.federation.genesis.federation().to_string();
    setup.ok("DE", Admin, &["member", "invite", "-O", &invite]).await;
    let replace = ["member", "replace-node", &invite, "--member", "AU", "--federation", &name];
    setup.ok("DE", Admin, &[replace.as_slice(), &["--recovery-key", &recovery_key, "--dir", &anew]].concat()).await;
    setup.ok("DE", Admin, &["member", "submit", &format!("{anew}/replace-node.json")]).await;
    let invited = setup.ok("DE", Admin, &["member", "invite", "-O", &invite, "--force"]).await;
    assert!(invited["agreed_commands"].as_u64() < invited["commands"].as_u64(), "{invited}");
    let joined = Joined::start_at(&setup, "AU", &invite, "anew/au", &host.peer);
    joined.declare_loss().await;

    setup.agreed("FR").await;
    until_stalled(&setup, false, 4).await;
    let published = setup.ok("FR", Operator, &["list", "publish", &site]).await;
    assert_eq!((&published["withheld"], &published["deltas"][1]["deleted"]), (&Value::Null, &json!(1)));
    let verified = setup.ok("FR", Operator, &["list", "verify", &site, "--genesis", &genesis]).await;
    assert_eq!(
        (&verified["entries"][0]["status"], &verified["entries"][2]["status"]),
        (&json!("delisted"), &json!("listed"))
    );
}
