//! A node that the members have replaced keeps running, or is restarted by mistake. It says that nothing done on it
//! reaches the others.

use std::time::Duration;

use comity_core::Role::Admin;

use crate::restored::until_warned;
use crate::support::{PATIENCE, Setup};

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_replaced_says_so_and_does_not_start_again() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let host = setup.federation.host("FR").unwrap().clone();
    let (own, recovery) = (host.folder.display().to_string(), host.folder.join("signing-recovery.key"));
    let (recovery, anew) = (recovery.display().to_string(), setup.file_at("anew/fr").display().to_string());
    let (invite, name) =
        (setup.file_at("invite.json").display().to_string(), setup.federation.genesis.federation().to_string());
    setup.ok("DE", Admin, &["member", "invite", "-O", &invite]).await;
    let replace = ["member", "replace-node", &invite, "--member", "FR", "--federation", &name];
    let by = ["--endpoint", &host.peer, "--recovery-key", &recovery, "--keys", &own, "--dir", &anew];
    setup.ok("FR", Admin, &[replace.as_slice(), &by].concat()).await;
    setup.ok("DE", Admin, &["member", "submit", &format!("{anew}/replace-node.json")]).await;

    until_warned(&setup, "FR", "NODE_REPLACED", true).await;
    let number = setup.host_of("FR");
    setup.federation.stop(number, Duration::from_secs(20)).await;
    setup.federation.spawn(number).unwrap();
    let said = setup.federation.wait_serving(number, PATIENCE).await.unwrap_err().to_string();
    assert!(said.contains("node 2 of FR has replaced this one, node 1"), "{said}");
}
