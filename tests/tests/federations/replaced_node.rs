//! A node that the members have replaced keeps running, or is restarted by mistake. It says that nothing done on it
//! reaches the others.

use std::time::Duration;

use comity_core::Role::Admin;

use crate::restored::until_warned;
use crate::support::{Field, PATIENCE};

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_replaced_says_so_and_does_not_start_again() {
    let mut field = Field::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let seat = field.federation.seat("FR").unwrap().clone();
    let (own, recovery) = (seat.folder.display().to_string(), seat.folder.join("signing-recovery.key"));
    let (recovery, anew) = (recovery.display().to_string(), field.file_at("anew/fr").display().to_string());
    let (invite, name) =
        (field.file_at("invite.json").display().to_string(), field.federation.genesis.federation().to_string());
    field.ok("DE", Admin, &["member", "invite", "-O", &invite]).await;
    let replace = ["member", "replace-node", &invite, "--member", "FR", "--federation", &name];
    let by = ["--endpoint", &seat.peer, "--recovery-key", &recovery, "--keys", &own, "--dir", &anew];
    field.ok("FR", Admin, &[replace.as_slice(), &by].concat()).await;
    field.ok("DE", Admin, &["member", "hand-in", &format!("{anew}/replace-node.json")]).await;

    until_warned(&field, "FR", "NODE_REPLACED", true).await;
    let number = field.seat_of("FR");
    field.federation.stop(number, Duration::from_secs(20)).await;
    field.federation.spawn(number).unwrap();
    let said = field.federation.wait_serving(number, PATIENCE).await.unwrap_err().to_string();
    assert!(said.contains("node 2 of FR has taken the place of this one, node 1"), "{said}");
}
