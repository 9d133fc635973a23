//! Runs a page of `docs/how-to/recovery` unchanged. Each line runs in its own shell, as the person that its prompt names.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use comity_cli::NODE_PROCESS;
use comity_core::Role;
use comity_core::values::canonical;
use comity_testkit::wait_until;

use crate::support::{Setup, program};

const STOP: Duration = Duration::from_secs(20);
/// The page whose table says which of its steps are for which loss.
pub(crate) const NEW_NODE: &str = "new-node.md";
const BACKUP: &str = "/media/backup/comity-FR-20261227T031500Z.tar.age";

/// A command, and the person who types it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Typed {
    member: String,
    role: Role,
    command: String,
}

pub(crate) fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/how-to/recovery")
}

fn read(page: &str) -> String {
    fs::read_to_string(folder().join(page)).unwrap()
}

/// The losses in the table of [`NEW_NODE`], each with the numbers of its steps.
pub(crate) fn losses() -> Vec<(String, Vec<String>)> {
    let text = read(NEW_NODE);
    let rows = text.lines().filter_map(|line| line.strip_prefix("| ")).skip(1);
    let row = |row: &str| {
        let cells: Vec<&str> = row.split(" | ").collect();
        (cells[0].to_owned(), cells[1].split(", ").map(str::to_owned).collect())
    };
    rows.map(row).collect()
}

/// The section of a page whose heading begins with this text.
fn section(page: &str, heading: &str) -> String {
    let text = read(page);
    let found = text
        .split(
            "
## ",
        )
        .skip(1)
        .find(|section| section.starts_with(heading));
    found.unwrap_or_else(|| panic!("{page} has no section `{heading}`")).to_owned()
}

/// The commands in this text of a page, in their order.
fn commands(page: &str, text: &str) -> Vec<Typed> {
    let mut typed = Vec::new();
    for block in text.split("```console\n").skip(1) {
        for line in block.split("```").next().unwrap().lines() {
            let (prompt, command) = line.split_once("$ ").unwrap_or_else(|| panic!("{page}: no prompt in `{line}`"));
            let (member, role) = prompt.split_once('-').unwrap_or_else(|| panic!("{page}: nobody types `{line}`"));
            let (member, role, command) = (member.to_uppercase(), role.parse().unwrap(), command.to_owned());
            typed.push(Typed { member, role, command });
        }
    }
    assert!(!typed.is_empty(), "{page} has no commands");
    typed
}

/// The `comity` commands that a page mentions in its text.
pub(crate) fn named_in_text(page: &Path) -> Vec<String> {
    let text = fs::read_to_string(page).unwrap();
    let outside: String = text.split("```").step_by(2).collect();
    let spans = outside.split('`').skip(1).step_by(2).map(str::to_owned);
    spans.filter(|span| span.starts_with("comity ")).collect()
}

/// Checks that the README of the recovery pages says what an example value, such as `/media/usb`, stands for.
fn assert_explained(shown: &str) {
    let text = read("README.md");
    assert!(text.contains(&format!("| `{shown}` |")), "README.md does not say what `{shown}` stands for");
}

/// The people who type the commands, their files, and the last ids that they were shown.
pub(crate) struct Shell {
    programs: PathBuf,
    usb: PathBuf,
    /// The folder with the one backup of FR.
    backups: PathBuf,
    /// The keys folder of FR.
    pub(crate) safe: PathBuf,
    /// What is `/` on the machine of FR.
    pub(crate) root: PathBuf,
    /// The folders of FR's people, once a new node is set up.
    pub(crate) people: Option<PathBuf>,
    /// By member: the id that was printed last.
    approval: BTreeMap<String, String>,
    ballot: BTreeMap<String, String>,
}

impl Shell {
    /// Moves the folder of FR's node, which must not run, to `etc/comity` under [`Self::root`], and copies its keys to the safe.
    pub(crate) fn new(setup: &Setup) -> Self {
        let folder = |name: &str| {
            let path = setup.file_at(name);
            fs::create_dir_all(&path).unwrap();
            path
        };
        let programs = folder("programs");
        let own = program().display().to_string();
        for (name, first) in [("comity", String::new()), ("comity-node", format!(" {NODE_PROCESS}"))] {
            let path = programs.join(name);
            fs::write(&path, format!("#!/bin/sh\nexec '{own}'{first} \"$@\"\n")).unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
        }
        let (host, own) = (setup.federation.host("FR").unwrap(), folder("safe/fr"));
        for name in ["ca.key", "ca.pem", "signing-node.key", "signing-decision.key", "signing-recovery.key"] {
            fs::copy(host.folder.join(name), own.join(name)).unwrap();
        }
        let row = setup.federation.genesis.member(host.member).unwrap();
        fs::write(own.join("member.json"), canonical::to_vec(row)).unwrap();
        let etc = folder("machine/etc").join("comity");
        fs::rename(&host.folder, &etc).unwrap();
        std::os::unix::fs::symlink(&etc, &host.folder).unwrap();
        let (usb, backups, safe, root) = (folder("usb"), folder("backups"), folder("safe"), folder("machine"));
        Self { programs, usb, backups, safe, root, people: None, approval: BTreeMap::new(), ballot: BTreeMap::new() }
    }

    /// Sets up backups of FR's node, and makes one.
    pub(crate) async fn back_up(&mut self, setup: &mut Setup) {
        let folder = format!("echo 'dir = \"{}\"' >> /etc/comity/node.toml", self.backups.display());
        let key = "comity-node backup key --keys /media/safe >> /etc/comity/node.toml";
        for command in [key, &folder, "comity-node backup --config /etc/comity/node.toml"] {
            let typed = Typed { member: "FR".to_owned(), role: Role::Admin, command: command.to_owned() };
            self.run(setup, "the backup", &typed).await;
        }
    }

    /// Types a whole page.
    pub(crate) async fn type_page(&mut self, setup: &mut Setup, page: &str) {
        for typed in commands(page, &read(page)) {
            self.run(setup, page, &typed).await;
        }
    }

    /// Types the section of a page whose heading begins with this text.
    pub(crate) async fn type_section(&mut self, setup: &mut Setup, page: &str, heading: &str) {
        for typed in commands(page, &section(page, heading)) {
            self.run(setup, page, &typed).await;
        }
    }

    /// Applies a table of people, as `declare-loss.md` says for a store that began empty.
    pub(crate) async fn apply_table_of_people(&mut self, setup: &mut Setup) {
        let table = setup.file("staff.yaml", "default: {tier: secret}\n");
        let apply = format!("fr-policy$ comity policy people --apply {table}");
        for typed in
            commands("a table", &format!("```console\n{apply}\nfr-approver$ comity approve yes A-7K3M9QXT\n```"))
        {
            self.run(setup, "a table", &typed).await;
        }
    }

    /// Types a page except for one command, which the page says to leave out in some cases.
    pub(crate) async fn type_page_without(&mut self, setup: &mut Setup, page: &str, left_out: &str) {
        let (skipped, rest): (Vec<Typed>, Vec<Typed>) =
            commands(page, &read(page)).into_iter().partition(|typed| typed.command.starts_with(left_out));
        assert_eq!(skipped.len(), 1, "{page} has `{left_out}`");
        for typed in rest {
            self.run(setup, page, &typed).await;
        }
    }

    /// The command with this test's real values in place of the example values that the page shows.
    fn with_real_values(&self, setup: &Setup, typed: &Typed) -> String {
        let host = setup.federation.host("FR").unwrap();
        let name = setup.federation.genesis.federation().to_string();
        let last = |ids: &BTreeMap<String, String>| ids.get(&typed.member).cloned().unwrap_or_default();
        let mut command = typed.command.clone();
        for (shown, here) in [
            ("/var/lib/comity/data", host.folder.join("data").display().to_string()),
            ("/var/lib/comity/policies", host.folder.join("policies").display().to_string()),
            ("/etc/comity", host.folder.display().to_string()),
            ("/media/usb", self.usb.display().to_string()),
            (BACKUP, format!("{}/comity-FR-*.tar.age", self.backups.display())),
            ("/media/safe", self.safe.display().to_string()),
            ("node.fr.example:7443", host.peer.clone()),
            ("0.0.0.0:7443", host.peer.clone()),
            ("127.0.0.1:7444", host.operator.clone()),
            ("0.0.0.0:7444", host.operator.clone()),
            ("127.0.0.1:7445", host.health.clone()),
            ("5d1e-77a0-c3b9-e2f4-861e-83c2-14c3-f466", name[..32].to_owned()),
            ("A-7K3M9QXT", last(&self.approval)),
            ("3f9a01c2", last(&self.ballot)),
        ] {
            if command.contains(shown) {
                assert_explained(shown);
                assert!(
                    !here.is_empty(),
                    "`{}`: nothing was printed before that `{shown}` could stand for",
                    typed.command
                );
                command = command.replace(shown, &here);
            }
        }
        // Nothing may be written to this machine's own folders.
        if command.contains("--store-only") {
            command.push_str(&format!(" --config {}", host.config().display()));
        } else if command.starts_with("comity-node setup") || command.starts_with("comity-node restore") {
            command.push_str(&format!(" --root {}", self.root.display()));
        }
        command
    }

    async fn run(&mut self, setup: &mut Setup, page: &str, typed: &Typed) {
        let command = self.with_real_values(setup, typed);
        let fr = setup.host_of("FR");
        match command.as_str() {
            // What systemd does with the unit of `deploy`.
            "systemctl stop comity-node" => return setup.federation.stop(fr, STOP).await,
            "systemctl start comity-node" => return setup.federation.spawn(fr).unwrap(),
            _ => {}
        }
        let what = format!("{page}: `{}`, here `{command}`", typed.command);
        let said = wait_until(&what, async || {
            let output = self.shell(setup, typed, &command).output().unwrap();
            let said =
                format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
            if output.status.success() {
                return Ok(said);
            }
            // The page says to repeat the command. That does not help for other programs, for example if a file is
            // missing.
            assert!(command.starts_with("comity "), "{what}:\n{said}");
            Err(said)
        })
        .await;
        self.remember_ids(typed, &said);
        if command.starts_with("comity-node ") && said.contains("comity-node run --config") {
            // With systemd, the command starts the node itself.
            setup.federation.spawn(fr).unwrap();
            let keys = command.split(' ').skip_while(|word| *word != "--keys").nth(1).unwrap();
            self.people = Some(Path::new(keys).join("fr/people"));
        }
    }

    /// A shell for one person, with their context selected.
    fn shell(&self, setup: &Setup, typed: &Typed, command: &str) -> Command {
        let mut contexts = setup.file_at(&format!("{}-{}.toml", typed.member.to_lowercase(), typed.role));
        if let Some(people) = self.people.as_ref().filter(|_| typed.member == "FR") {
            let name = match typed.role {
                Role::Admin => "ops-1",
                Role::Approver => "desk-2",
                Role::Policy => "legal-1",
                _ => "desk-1",
            };
            contexts = people.join(name).join("contexts.toml");
        } else if !contexts.exists() {
            let all = fs::read_to_string(setup.federation.contexts()).unwrap();
            let (_, others) = all.split_once('\n').unwrap();
            let own = setup.context(&typed.member, typed.role);
            fs::write(&contexts, format!("current = \"{own}\"\n{others}")).unwrap();
        }
        let path = format!("{}:{}", self.programs.display(), std::env::var("PATH").unwrap());
        let mut shell = Command::new("sh");
        shell.args(["-c", command]).current_dir(&self.usb).env("PATH", path);
        shell.env("COMITY_CONFIG", contexts).env("COMITY_STATE", setup.file_at("state")).stdin(Stdio::null());
        shell
    }

    /// Remembers the ids that were printed, for the next commands.
    fn remember_ids(&mut self, typed: &Typed, said: &str) {
        let words = || said.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
        if let Some(id) = words().find(|word| word.starts_with("A-") && word.len() == 10) {
            self.approval.insert(typed.member.clone(), id.to_owned());
        }
        if typed.command.starts_with("comity ballot list") {
            let is_id = |word: &&str| word.len() >= 6 && word.bytes().all(|b| b.is_ascii_hexdigit());
            let id = words().find(is_id).unwrap_or_else(|| panic!("no ballot in\n{said}"));
            self.ballot.insert(typed.member.clone(), id.to_owned());
        }
    }
}
