//! `consensus.db` and `checkpoints.db` are lost. A node that has forgotten its vote or log never takes part again. A
//! new node replaces it, in the same folder.

use std::fs;
use std::path::Path;
use std::time::Duration;

use comity_core::Role::Admin;
use serde_json::Value;

use crate::losses::coalition::{Coalition, Copied, MEMBERS, copy_all};
use crate::support::PATIENCE;

const STOP: Duration = Duration::from_secs(20);

/// Removes the files of a folder whose names start with `begin`.
fn remove(folder: &Path, begin: &str) {
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        if entry.file_name().to_string_lossy().starts_with(begin) {
            fs::remove_file(entry.path()).unwrap();
        }
    }
}

impl Coalition {
    /// Deletes the list checkpoints that a member's node signed. It computes them again.
    pub(crate) async fn delete_checkpoints(&mut self, host: usize) {
        self.setup.federation.stop(host, STOP).await;
        remove(&self.data(host), "checkpoints.db");
        self.setup.federation.spawn(host).unwrap();
        self.setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }

    /// Restores the whole data folder from a copy, or without one deletes only `consensus.db`. The node then serves
    /// nothing, and is replaced with the recovery key.
    pub(crate) async fn replace_node(&mut self, host: usize, copied: Option<Copied>) {
        let member = MEMBERS[host];
        // An old file is detected only by what the others have cosigned since.
        let size = self.setup.log_size(member).await;
        self.setup.witnessed(member, size).await;
        self.setup.federation.stop(host, STOP).await;
        // A copy of a former node belongs to that node's keys, so it is not even started with the present ones.
        let is_noticed = copied.as_ref().is_none_or(|copied| copied.node == self.replaced[host]);
        match &copied {
            Some(copied) => {
                copy_all(&copied.folder, &self.data(host));
                self.restore(host, copied);
            }
            None => remove(&self.data(host), "consensus.db"),
        }
        if is_noticed {
            // The copy's roster lacks the node's present keys, or cannot be used to reach the others any more.
            let has_other_keys = copied.is_some_and(|copied| copied.renewed != self.renewed[host]);
            if has_other_keys || !self.finds_put_back(host, true).await {
                self.give_newer_list(host).await;
                self.finds_put_back(host, false).await;
            }
        }
        self.take_next_node(host).await;
        for begin in ["consensus.db", "checkpoints.db", "roster"] {
            remove(&self.data(host), begin);
        }
        self.go_on(&[host]).await;
    }

    /// Runs a node until it says `put-back`, or that it needs a newer list if it `may_ask`. Returns whether it said `put-back`.
    async fn finds_put_back(&mut self, host: usize, may_ask: bool) -> bool {
        self.setup.federation.spawn(host).unwrap();
        let is_put_back = |status: &Value| status["standing"] == "put-back";
        let asks = |status: &Value| may_ask && status["warnings"].to_string().contains("an export of the list");
        let admin = self.setup.context(MEMBERS[host], Admin);
        let is_clear = |status: &Value| is_put_back(status) || asks(status);
        let said = self.setup.runner.until("put-back", &admin, &["node", "status"], is_clear).await;
        self.setup.federation.stop(host, STOP).await;
        is_put_back(&said)
    }

    /// Names another member's list in a node's configuration.
    async fn give_newer_list(&self, host: usize) {
        let list = self.setup.export(MEMBERS[(host + 1) % MEMBERS.len()], "newer.json", &["--commands"]).await;
        let place = &self.setup.federation.hosts[host];
        fs::copy(list, place.folder.join("newer.json")).unwrap();
        let former = fs::read_to_string(place.config()).unwrap();
        let kept: Vec<&str> = former.lines().filter(|line| !line.starts_with("bootstrap = ")).collect();
        fs::write(place.config(), format!("bootstrap = \"newer.json\"\n{}\n", kept.join("\n"))).unwrap();
    }

    /// The recovery key signs the replacement of the node, and another member submits it. The new node uses the folder
    /// of the former one.
    async fn take_next_node(&mut self, host: usize) {
        let (member, other) = (MEMBERS[host], MEMBERS[(host + 1) % MEMBERS.len()]);
        self.replaced[host] += 1;
        let number = self.replaced[host];
        let setup = &self.setup;
        let place = setup.federation.hosts[host].clone();
        let file = |path: &Path| path.display().to_string();
        let (own, recovery) = (file(&place.folder), file(&place.folder.join("signing-recovery.key")));
        let anew = setup.file_at(&format!("anew-{number}/{}", member.to_lowercase()));
        let (invite, dir) = (file(&setup.file_at("invite.json")), file(&anew));
        let name = setup.federation.genesis.federation().to_string();
        let invited = ["member", "invite", "-O", &invite, "--force"];
        let common = ["--member", member, "--federation", &name, "--endpoint", &place.peer];

        setup.ok(other, Admin, &invited).await;
        let replace = ["member", "replace-node", &invite, "--recovery-key", &recovery, "--keys", &own, "--dir", &dir];
        setup.ok(member, Admin, &[replace.as_slice(), &common].concat()).await;
        setup.ok(other, Admin, &["member", "submit", &file(&anew.join("replace-node.json"))]).await;
        setup.ok(other, Admin, &invited).await;
        let join = ["member", "join", &invite, "--listen", &place.peer, "--operator-listen", &place.operator];
        let node = anew.with_extension("node");
        setup.ok(member, Admin, &[join.as_slice(), &common, &["--keys", &dir, "--dir", &file(&node)]].concat()).await;

        let (key, list) = (format!("signing-node-{number}-anew.key"), format!("list-{number}.json"));
        fs::copy(anew.join("signing-node.key"), place.folder.join(&key)).unwrap();
        fs::copy(node.join("list.json"), place.folder.join(&list)).unwrap();
        let made = fs::read_to_string(node.join("node.toml")).unwrap();
        let incarnation = made.lines().find(|line| line.starts_with("incarnation = ")).unwrap();
        let former = fs::read_to_string(place.config()).unwrap();
        let kept =
            former.lines().filter(|line| !line.starts_with("incarnation = ") && !line.starts_with("bootstrap = "));
        let kept = kept.map(|line| match line.starts_with("node = ") {
            true => format!("node = \"{key}\"\n"),
            false => format!("{line}\n"),
        });
        let text = format!("{incarnation}\nbootstrap = \"{list}\"\n{}", kept.collect::<String>());
        fs::write(place.config(), text).unwrap();

        // Its people's contexts must name the node's new `member.json`, like those that `member join` writes.
        let row = place.folder.join("member.json");
        fs::copy(anew.join("member.json"), &row).unwrap();
        let (contexts, begins) = (setup.federation.contexts(), format!("[context.{}-", member.to_lowercase()));
        let (text, named) = (fs::read_to_string(&contexts).unwrap(), format!("member = \"{}\"", row.display()));
        if !text.contains(&named) {
            let line = |line: &str| match line.starts_with(&begins) {
                true => format!("{line}\n{named}\n"),
                false => format!("{line}\n"),
            };
            fs::write(&contexts, text.lines().map(line).collect::<String>()).unwrap();
        }
    }
}
