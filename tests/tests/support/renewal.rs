//! Replaces a member's authority, node key and address, at its own request.

use std::fs;
use std::time::Duration;

use comity_core::Role::Admin;
use comity_core::values::canonical;
use comity_tests::federation::free_ports;

use super::{PATIENCE, Setup};

const STOP: Duration = Duration::from_secs(20);
/// The member's people who get a certificate of the new authority.
const PEOPLE: [(&str, &str); 5] =
    [("operator", "desk-1"), ("approver", "desk-2"), ("policy", "legal-1"), ("auditor", "audit-1"), ("admin", "ops-1")];

/// Replaces all three. The member's node and people then use them.
pub async fn renew(setup: &mut Setup, member: &str) {
    let host = setup.host_of(member);
    let folder = setup.federation.hosts[host].folder.clone();
    let row_file = folder.join("member.json");
    if !row_file.exists() {
        let row = setup.federation.genesis.member(member.parse().unwrap()).unwrap().clone();
        fs::write(&row_file, canonical::to_vec(&row)).unwrap();
    }
    let (dir, own) = (setup.federation.folder.display().to_string(), folder.display().to_string());
    setup.ok(member, Admin, &["pki", "new-authority", "--member", member, "--dir", &dir]).await;
    let endpoint = format!("127.0.0.1:{}", free_ports(1).unwrap()[0]);
    let root = folder.join("ca.pem").display().to_string();
    let before: Vec<String> = node_keys(&folder);
    let rotate = ["member", "rotate-keys", "--node", "--root", &root, "--endpoint", &endpoint, "--dir", &own];
    setup.approved(member, Admin, &rotate).await;
    setup.federation.stop(host, STOP).await;
    for (role, name) in [("node", "node-1")].into_iter().chain(PEOPLE) {
        let issue =
            ["pki", "issue", "--member", member, "--role", role, "--name", name, "--dir", &dir, "--force", "--yes"];
        setup.ok(member, Admin, &issue).await;
    }
    let fresh = node_keys(&folder).into_iter().find(|name| !before.contains(name)).unwrap();
    let config = setup.federation.hosts[host].config();
    let former = std::mem::replace(&mut setup.federation.hosts[host].peer, endpoint.clone());
    let text = fs::read_to_string(&config).unwrap().replace(&former, &endpoint);
    let line = |line: &str| match line.starts_with("node = ") {
        true => format!("node = \"{fresh}\"\n"),
        false => format!("{line}\n"),
    };
    fs::write(&config, text.lines().map(line).collect::<String>()).unwrap();

    let (contexts, begins) = (setup.federation.contexts(), format!("[context.{}-", member.to_lowercase()));
    let (text, named) = (fs::read_to_string(&contexts).unwrap(), format!("member = \"{}\"", row_file.display()));
    if !text.contains(&named) {
        let line = |line: &str| match line.starts_with(&begins) {
            true => format!("{line}\n{named}\n"),
            false => format!("{line}\n"),
        };
        fs::write(&contexts, text.lines().map(line).collect::<String>()).unwrap();
    }
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
}

fn node_keys(folder: &std::path::Path) -> Vec<String> {
    let names = fs::read_dir(folder).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    names.filter(|name| name.starts_with("signing-node")).collect()
}
