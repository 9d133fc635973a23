//! Tells the person what was done, and what comes next.

use std::io::Write as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use comity_core::members::genesis::RosterMember;
use comity_core::{MemberId, Role, SpiffeId};
use comity_identity::pki::CONSOLE_AUTHORITY_FILE;

use super::layout::Layout;
use super::options::OWN_CONSOLE_CERTIFICATE;
use crate::config::Config;
use crate::host::shell::quote;
use crate::monitoring::local_status::{LocalStatus, Standing};

pub(super) fn keys_made(layout: &Layout, row: &RosterMember, keys: &Path, member_file: &Path) {
    let member = row.member;
    say(&format!("{member}: its keys are in {}", keys.display()));
    row_fields(row);
    next(&[
        format!(
            "send {}, which has nothing secret, to the founder who writes the founding file:",
            member_file.display()
        ),
        "  comity member genesis FILE... --name NAME -O genesis.json".to_owned(),
        "when you have the founding file, and the founding file's fingerprint through a separate channel:".to_owned(),
        format!(
            "  comity-node setup --genesis genesis.json --member {member} --keys {}{} --federation HEX",
            quote(keys),
            layout.root_option()
        ),
        "  add --console NAME if your people work in a browser, and --days 90 for fewer renewals".to_owned(),
    ]);
}

pub(super) fn no_pins() {
    say("A new node has no pinned keys. If you had pinned any, or restricted a program, do that again first");
}

/// If the removable disk is not mounted, the keys are written below its mount point, and would be lost or stolen with the machine.
pub(super) fn warn_of_keys_on_own_disk(layout: &Layout, keys: &Path) {
    let disk = |path: &Path| path.metadata().ok().map(|found| found.dev());
    if layout.is_system() && [disk(Path::new("/")), disk(&layout.state())].contains(&disk(keys)) {
        let _ = writeln!(
            std::io::stderr(),
            "warning: {} is on this machine's own disk, not on a removable one: move what is in it off the machine",
            keys.display()
        );
    }
}

pub(super) fn replacement_signed(member: MemberId, file: &str, says: &str) {
    say(&format!("signed, and not yet submitted: {says}"));
    next(&[
        format!("give {file} to another member, whose administrator runs"),
        "  comity member submit replace-node.json".to_owned(),
        "  comity member invite -O invite.json --force".to_owned(),
        format!("then repeat this command with the new invitation, which sets up the node of {member}"),
    ]);
}

pub(super) fn print_unchanged(layout: &Layout, same_machine: bool, is_replacing: bool) {
    say(&format!("{}: a node is set up here already, and its files were not changed", layout.config().display()));
    if same_machine {
        say("It runs. To replace it, stop it first");
    } else if is_replacing {
        say("To replace this node, stop it and add --same-machine");
    }
}

pub(super) fn print_issued(ids: &[SpiffeId]) {
    let people: Vec<String> =
        ids.iter().filter(|id| id.role() != Role::Node).map(|id| format!("{} {}", id.role(), id.name())).collect();
    if !people.is_empty() {
        say(&format!("issued new keys and certificates for {}", people.join(", ")));
    }
}

pub(super) fn print_installed(layout: &Layout, config: &Config, row: &RosterMember, keys: &Path) {
    say(&format!("node {} of {} is set up", config.incarnation, config.member));
    row_fields(row);
    field("configuration", &layout.config().display().to_string());
    field("other nodes", &config.peer.listen);
    field("people", &config.operator.listen);
    if let Some(console) = &config.console {
        field("console", &console.address());
    }
    field("keys folder", &keys.display().to_string());
}

fn row_fields(row: &RosterMember) {
    field("endpoint", &row.endpoint);
    field("ceiling", &row.ceiling.to_string());
    field("vote", if row.voting { "yes" } else { "no: it is a recipient" });
}

pub(super) fn status(status: Option<&LocalStatus>) {
    let text = match status.map(|status| (status.standing, status.waits_for.as_str())) {
        None | Some((Standing::Starting, "")) => {
            "is still starting; `comity-node status` shows when it serves".to_owned()
        }
        Some((Standing::Waiting, _)) => "runs, and serves once enough other members' nodes answer it".to_owned(),
        Some((Standing::Behind, _)) => "runs, and serves once two people have declared the loss".to_owned(),
        Some((standing, "")) => format!("is {standing}"),
        Some((_, waits_for)) => format!("runs, and waits for {waits_for}"),
    };
    field("the node", &text);
}

/// The steps for a node that was just set up. `folder` is the member's own in the keys folder.
pub(super) fn first_steps(layout: &Layout, config: &Config, folder: &Path, needs_admission: bool) {
    let mut steps = run_by_hand(layout);
    if config.incarnation > 1 && !folder.join("people").exists() {
        let browser = if config.console.is_some() { ", and again with --browser" } else { "" };
        steps.push(format!("run `comity pki issue` for each person who lacks a certificate{browser}."));
        steps.push("  Keep their names, on which their clearances depend".to_owned());
    }
    if needs_admission {
        steps.push(format!(
            "send {} to the member that invited you, whose desk officer runs",
            folder.join("member.json").display()
        ));
        steps.push("  comity member admit member.json --statement TEXT".to_owned());
    } else if config.incarnation > 1 {
        // People who have taken their folders work with those.
        let comity = |name: &str| match folder.join("people").join(name).join("contexts.toml") {
            path if path.exists() => format!("comity --config {}", path.display()),
            _ => "comity".to_owned(),
        };
        steps.push(
            "if the node is behind, an administrator and an approver declare the loss, each with their own context:"
                .to_owned(),
        );
        steps.push(format!("  {} node restore --declare-loss --reason TEXT", comity("ops-1")));
        steps.push(format!("  {} approve show APPROVAL", comity("desk-2")));
        steps.push(format!("  {} approve yes APPROVAL", comity("desk-2")));
        steps.push("then nobody reads a record until a policy officer has checked the clearances and policies:".into());
        steps.push(format!("  {} policy confirm", comity("legal-1")));
    }
    if folder.join("people").read_dir().is_ok_and(|mut people| people.next().is_some()) {
        steps.push(format!("give each person their folder in {}", folder.join("people").display()));
        if config.incarnation > 1 {
            steps.push("  but none to somebody whom you had revoked: revocations that only the lost node had".into());
            steps.push("  are unknown here. Revoke that name again with `comity pki revoke`".to_owned());
        }
    }
    steps.extend(browser_steps(config, folder));
    if config.incarnation == 1 {
        steps.push("no partner gets a record until a policy officer and an approver have given it a policy".to_owned());
        steps.push("nobody reads above restricted until they have also applied a table of people".to_owned());
    }
    steps.push(
        "take the keys folder off this machine, and keep a second copy of it; refresh that after each renewal"
            .to_owned(),
    );
    steps.push(format!(
        "`comity-node firewall{0}` prints the rules that the node needs, and `comity-node doctor{0}` checks everything",
        layout.config_option()
    ));
    next(&steps);
}

fn browser_steps(config: &Config, folder: &Path) -> Vec<String> {
    let Some(console) = &config.console else {
        let step =
            "to let them work in a browser with nothing to install, add [console]: see docs/how-to/serve-console.md";
        return vec![step.to_owned()];
    };
    let mut steps = Vec::new();
    let browser = folder.join("browser");
    let mut files = browser.read_dir().into_iter().flatten().flatten();
    if files.any(|file| file.path().extension().is_some_and(|extension| extension == "password")) {
        steps.push(format!("give each person their .p12 file in {}. Tell them the text of", browser.display()));
        steps.push("  its .password file by another route, and then delete both files".to_owned());
    }
    if console.certificate.ends_with(OWN_CONSOLE_CERTIFICATE) {
        steps.push(format!("have their browsers trust {}", folder.join(CONSOLE_AUTHORITY_FILE).display()));
    }
    steps
}

/// The step that starts the node, if systemd does not.
pub(super) fn run_by_hand(layout: &Layout) -> Vec<String> {
    (!layout.is_system()).then(|| format!("comity-node run{}", layout.config_option())).into_iter().collect()
}

pub(super) fn next(steps: &[String]) {
    for (index, step) in steps.iter().enumerate() {
        say(&format!("{}{step}", if index == 0 { "next:  " } else { "       " }));
    }
}

fn field(name: &str, value: &str) {
    say(&format!("  {name:<14} {value}"));
}

fn say(text: &str) {
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{text}");
}
