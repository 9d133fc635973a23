//! People are notified outside comity when something waits for them. Each is notified once, by a program that may fail,
//! and the message does not say what is waiting.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use comity_cli::NODE_PROCESS;
use comity_core::Role::{Admin, Operator};
use comity_testkit::wait_until;
use serde_json::Value;

use crate::support::{PATIENCE, Setup, program};

/// A script that saves its arguments and input, in a new file for each call.
const KEEPS: &str = "#!/bin/sh\nnew=$(mktemp \"$0.new.XXXXXX\") && { echo \"$*\"; cat; } > \"$new\" && mv \"$new\" \"$0.told.${new##*.}\"\n";

fn script(path: &Path, text: &str) {
    fs::write(path, text).unwrap();
    fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
}

/// The messages that a script received for `whom`.
fn messages_for(script: &Path, whom: &str) -> Vec<String> {
    let begin = format!("{}.told.", script.file_name().unwrap().to_str().unwrap());
    let files = fs::read_dir(script.parent().unwrap()).unwrap().map(|entry| entry.unwrap().path());
    let files = files.filter(|path| path.file_name().unwrap().to_str().unwrap().starts_with(&begin));
    files.map(|path| fs::read_to_string(path).unwrap()).filter(|text| text.contains(whom)).collect()
}

async fn until_notified(script: &Path, whom: &str, times: usize) -> Vec<String> {
    let told = wait_until(&format!("{times} messages for {whom}"), async || {
        let told = messages_for(script, whom);
        if told.len() >= times { Ok(told) } else { Err(told) }
    })
    .await;
    assert_eq!(told.len(), times, "{told:#?}");
    told
}

/// Adds `[notify]` to a member's configuration.
fn notify(setup: &Setup, member: &str, how: &str, people: &[(&str, &str, &str)]) -> PathBuf {
    let host = setup.federation.host(member).unwrap();
    let mut text = fs::read_to_string(host.config()).unwrap();
    text.push_str(&format!("\n[notify]\ninterval_s = 1\n{how}\n"));
    for (role, name, language) in people {
        let email = format!("{name}@{}.example", member.to_lowercase());
        text.push_str(&format!(
            "[[notify.people]]\nrole = \"{role}\"\nname = \"{name}\"\nemail = \"{email}\"\nlanguage = \"{language}\"\n"
        ));
    }
    fs::write(host.config(), text).unwrap();
    host.folder.clone()
}

fn node_command(setup: &Setup, member: &str, words: &[&str], more: &[&str]) -> Output {
    let config = setup.federation.host(member).unwrap().config();
    Command::new(program()).arg(NODE_PROCESS).args(words).arg("--config").arg(config).args(more).output().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn people_are_notified_once_and_without_details() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let send = notify(&setup, "DE", "sendmail = \"send\"", &[("operator", "desk-1", "fr")]).join("send");
    script(
        &send,
        &KEEPS.replace("\nnew", "\n[ -e \"$0.works\" ] || { echo 'the queue is closed' >&2; exit 75; }\nnew"),
    );
    // The first start asks for the approval of the table of people, of which approvers would be notified.
    setup.federation.start(PATIENCE).await.unwrap();
    setup.federation.stop(0, PATIENCE).await;
    let people = [("approver", "desk-2", "fr"), ("approver", "desk-1", "en"), ("operator", "desk-1", "en")];
    let tell = notify(&setup, "FR", "command = [\"tell\"]", &people).join("tell");

    // Invalid settings are reported before the node is started.
    let refused = node_command(&setup, "FR", &["config", "check"], &[]);
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success() && said.contains("notify.command") && said.contains("fr/tell"), "{said}");
    script(&tell, KEEPS);
    assert!(node_command(&setup, "FR", &["config", "check"], &[]).status.success());

    // An administrator sends a test message: by name, as in docs/how-to/notify-people.md, and by role and name.
    for (to, sent) in [("desk-2", 1), ("approver/desk-2", 2)] {
        let tried = node_command(&setup, "FR", &["notify", "test"], &["--to", to]);
        assert!(tried.status.success(), "{}", String::from_utf8_lossy(&tried.stderr));
        for test in until_notified(&tell, "Ceci est un essai", sent).await {
            assert!(test.starts_with("desk-2@fr.example approver/desk-2\n"), "{test}");
        }
    }
    for (member, to, why) in [
        ("FR", "desk-3", "expected one of approver/desk-2"),
        ("DE", "desk-1", "exited with code 75: the queue is closed"),
    ] {
        let failed = node_command(&setup, member, &["notify", "test"], &["--to", to]);
        let said = String::from_utf8_lossy(&failed.stderr).into_owned();
        assert!(!failed.status.success() && said.contains(why), "{said}");
    }

    setup.federation.start(PATIENCE).await.unwrap();
    let table = async |name: &str| {
        let proposal = setup.draft_of("FR", name, "The case for publication.").await;
        let asked = setup.ok("FR", Operator, &["proposal", "table", &proposal]).await;
        asked["id"].as_str().unwrap().to_owned()
    };
    let first = table("QASRELI, Bahur").await;
    let message = until_notified(&tell, "Quelque chose", 1).await.remove(0);
    let (head, text) = message.split_once('\n').unwrap();
    assert_eq!(head, "desk-2@fr.example approver/desk-2");
    assert!(text.starts_with("Quelque chose vous attend dans comity. La première échéance est le "), "{text}");
    assert!(text.contains("comity console") && !text.contains("QASRELI") && !text.contains(&first), "{text}");
    for word in ["FR", "France", "approb", "A-", "RESTRICTED", "OFFICIAL"] {
        assert!(!text.contains(word), "{word} in {text}");
    }

    // Once it is tabled, it waits for the operators of both members. One member's mail program fails at first.
    setup.approve("FR", &first).await;
    let operator = "desk-1@fr.example operator/desk-1";
    until_notified(&tell, operator, 1).await;
    let warned = |status: &Value| {
        let said = status["warnings"].as_array().unwrap().iter().find(|it| it["reason"] == "NOT_TOLD");
        said.is_some_and(|it| it["message"].as_str().unwrap().contains("send exited with code 75"))
    };
    let admin = setup.context("DE", Admin);
    setup.runner.until("the warning", &admin, &["node", "status"], warned).await;
    fs::write(send.with_extension("works"), "").unwrap();
    let mail = until_notified(&send, "", 1).await.remove(0);
    let head = "-t -i\nTo: desk-1@de.example\nSubject: Quelque chose vous attend dans comity\n";
    assert!(mail.starts_with(head) && mail.is_ascii(), "{mail}");
    setup.runner.until("no warning", &admin, &["node", "status"], |status| !warned(status)).await;

    // After a restart, nobody is notified again of the same thing.
    setup.federation.stop(0, PATIENCE).await;
    setup.federation.start(PATIENCE).await.unwrap();
    let table = async |name: &str| {
        let proposal = setup.draft_of("FR", name, "The case for publication.").await;
        let asked = setup.ok("FR", Operator, &["proposal", "table", &proposal]).await;
        asked["id"].as_str().unwrap().to_owned()
    };
    let second = table("DOE, Ada").await;
    until_notified(&tell, "Quelque chose", 2).await;
    setup.approve("FR", &second).await;
    // Both ballots count as tabled together. A third message to somebody else shows that the node has checked again.
    table("ROE, Max").await;
    until_notified(&tell, "Quelque chose", 3).await;
    assert_eq!(messages_for(&tell, operator).len(), 1);
    // Nobody can approve their own request, so they are not notified of it.
    assert_eq!(messages_for(&tell, "approver/desk-1").len(), 0);
}
