//! Recovers a member that lost its whole folder, as documented: with new keys, the next number of its node, and the national store from a
//! copy.

use std::fs;
use std::path::Path;
use std::time::Duration;

use comity_core::Role;

use super::{Joined, Setup};

const STOP: Duration = Duration::from_secs(20);
/// The national store and the erasures. No other file of a backup is used.
const TAKEN: [&str; 3] = ["national.db", "national.db-wal", "erasures"];

/// DE and CA replace the keys of a member. Its new node starts with the records of the copy.
pub async fn next_node(setup: &mut Setup, member: &'static str, older: &Path) -> Joined {
    let number = setup.host_of(member);
    setup.federation.stop(number, STOP).await;
    let host = setup.federation.hosts[number].clone();
    let folder = setup.file_at("anew");
    let pki = ["pki", "init", "--member", member, "--endpoint", &host.peer, "--dir", folder.to_str().unwrap()];
    setup.ok("DE", Role::Admin, &pki).await;
    let made = folder.join(member.to_lowercase());
    let row = made.join("member.json").display().to_string();
    let statement = "Restored from a copy.";
    let replace = ["member", "replace-keys", member, &row, "--next-incarnation", "--statement", statement];
    let motion = setup.moved("DE", &replace).await;
    for voter in ["DE", "CA"] {
        setup.vote(voter, &motion).await;
    }
    setup.ballot("DE", &motion, |b| b["state"] == "adopted").await;
    setup.agreed("DE").await;
    let invite = setup.file_at("invite.json").display().to_string();
    setup.ok("DE", Role::Admin, &["member", "invite", "-O", &invite]).await;
    let node = setup.file_at(&format!("anew/{}-node", member.to_lowercase()));
    let data = node.join("data");
    fs::create_dir_all(&data).unwrap();
    for name in TAKEN.into_iter().filter(|name| older.join(name).exists()) {
        fs::copy(older.join(name), data.join(name)).unwrap();
    }
    // The key that encrypts the store.
    fs::copy(host.folder.join("store.key"), node.join("store.key")).unwrap();
    let joined = Joined::start_at(setup, member, &invite, &format!("anew/{}", member.to_lowercase()), &host.peer);
    joined.declare_loss().await;
    joined.ok(Role::Policy, &["policy", "confirm"]).await;
    joined
}
