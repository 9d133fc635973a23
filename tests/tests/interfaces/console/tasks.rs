//! The console, the command and the notifications have the same tasks.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;
use std::time::Duration;

use comity_cli::NODE_PROCESS;
use comity_core::Role::{self, Approver, Auditor, Operator, Policy};
use comity_core::members::rule::{BallotKind, Rules};
use comity_demo::federation::NodeProgram;
use comity_testkit::wait_until;
use comity_tests::browser::Browser;
use comity_tests::federation::plan_by;
use serde_json::Value;

use crate::console::browser::{act_as, axe, look};
use crate::console::states::assert_shows;
use crate::console::visitor::Visitor;
use crate::support::{PATIENCE, Setup, program};

const NOTIFY: &str = "\n[notify]\ninterval_s = 1\ncommand = [\"tell\"]\n\
    [[notify.people]]\nrole = \"operator\"\nname = \"desk-1\"\nemail = \"desk-1@de.example\"\n";

/// Germany's operator is notified by a script, which adds a line to `tell.told`.
async fn federation() -> Setup {
    let mut rules = Rules::uniform("unanimity".parse().unwrap());
    rules.set(BallotKind::List, "no_objection".parse().unwrap());
    let node = NodeProgram { program: program(), arguments: vec![NODE_PROCESS.to_owned()] };
    let mut setup = Setup::run_by(&plan_by(&["FR", "DE"], rules).unwrap(), node);
    let host = setup.federation.host("DE").unwrap();
    fs::write(host.config(), fs::read_to_string(host.config()).unwrap() + NOTIFY).unwrap();
    let script = host.folder.join("tell");
    fs::write(&script, "#!/bin/sh\nhead -n 1 >> \"$0.told\"\n").unwrap();
    fs::set_permissions(script, Permissions::from_mode(0o755)).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    setup
}

/// Waits for so many notifications, and returns the last one.
async fn notified(setup: &Setup, times: usize) -> String {
    let path = setup.federation.host("DE").unwrap().folder.join("tell.told");
    let read = || fs::read_to_string(&path).unwrap_or_default();
    wait_until("a notification", async || read().lines().count() >= times).await;
    assert_eq!(read().lines().count(), times, "{}", read());
    read().lines().last().unwrap().to_owned()
}

/// Waits until the command lists these kinds, runs what it prints, and finds each task on the start page.
async fn tasks(setup: &Setup, visitor: &Visitor, (member, role): (&str, Role), kinds: &[&str]) -> Vec<Value> {
    let context = setup.context(member, role);
    let has_kinds = |found: &Value| found["tasks"].as_array().unwrap().iter().map(|it| &it["kind"]).eq(kinds);
    let found = setup.runner.until(&format!("the tasks {kinds:?}"), &context, &["tasks"], has_kinds).await;
    visitor.act_as(&context);
    let (start, tasks) = (visitor.get("/").text, found["tasks"].as_array().unwrap().clone());
    let rows = start.split_once("Most urgent first").map_or("", |(_, rest)| rest.split("</table>").next().unwrap());
    assert_eq!(rows.matches("<tr").count().saturating_sub(1), kinds.len(), "{start}");
    assert_eq!(start.contains("You have no outstanding tasks"), kinds.is_empty(), "{start}");
    for task in &tasks {
        assert!(rows.contains(task["about"].as_str().unwrap()), "{task} in {rows}");
        assert!(run(&task["command"]).contains(task["about"].as_str().unwrap().get(..10).unwrap()), "{task}");
    }
    tasks
}

/// The output of a printed command.
fn run(command: &Value) -> String {
    let output = Command::new(program()).args(command.as_str().unwrap().split(' ').skip(1)).output().unwrap();
    assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn console_command_and_notification_have_the_same_tasks() {
    let setup = federation().await;
    let (visitor, french, german) = (Visitor::at(&setup).await, ("FR", Operator), ("DE", Operator));
    tasks(&setup, &visitor, german, &[]).await;

    // The ballot stays a task until silence can no longer adopt it.
    let ballot = setup.table("FR", &setup.draft_of("FR", "DOE, Ada", "The case.").await).await;
    let answers: [(&[&str], &str, &[&str]); 4] = [
        (&[], "acknowledge", &[]),
        (&["ballot", "acknowledge", &ballot], "silence_runs", &[]),
        (&["ballot", "hold", &ballot, "--reason", "We need time."], "own_hold_ends", &["hold_on_proposal"]),
        (&["ballot", "lift", &ballot], "silence_runs", &[]),
    ];
    for (times, (answer, kind, of_proposer)) in (1..).zip(answers) {
        match answer {
            [] => {}
            [_, "acknowledge", ..] => drop(setup.ok("DE", Operator, answer).await),
            _ => drop(setup.approved("DE", Operator, answer).await),
        }
        let due: jiff::Timestamp =
            tasks(&setup, &visitor, german, &[kind]).await[0]["due_time"].as_str().unwrap().parse().unwrap();
        let message = notified(&setup, times).await;
        assert!(message.contains(&due.strftime("%B %Y").to_string()), "{due} in {message}");
        assert_shows(&visitor, &format!("/cases/{ballot}"), "Respond to the ballot");
        tasks(&setup, &visitor, french, of_proposer).await;
    }
    setup.approved("DE", Operator, &["ballot", "object", &ballot, "--reason", "No.", "--yes"]).await;

    let policy = setup.file("policy.cedar", "@id(\"all\") permit (principal, action, resource);");
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    tasks(&setup, &visitor, french, &["finish_draft"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    // The copy gives the task to comment on it.
    notified(&setup, 5).await;
    setup.approved("FR", Operator, &["recall", "start", &proposal, "--reason", "A mistake.", "--yes"]).await;
    let task = tasks(&setup, &visitor, german, &["destroy_printouts"]).await.remove(0);
    assert!(!notified(&setup, 6).await.contains("first date"));

    // Each person ticks off their own printouts: one in the console, the other with the printed command.
    let (recall, form) = (task["about"].as_str().unwrap(), "/tasks?kind=destroy_printouts");
    {
        let (axe, other, mut browser) = (axe(), Visitor::at(&setup).await, Browser::start().unwrap());
        browser.open(&other.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &other, "de-operator-desk-1");
        look(&mut browser, &axe, &other.address, "/", "start-with-a-recall");
        look(&mut browser, &axe, &other.address, form, "tick-off");
        browser.click("main form[action^='/tasks'] button").unwrap();
        browser.arrive_at("/").unwrap();
    }
    tasks(&setup, &visitor, german, &[]).await;
    assert_shows(&visitor, &format!("{form}&ticked=yes"), "Ticked off by desk-1");
    run(&tasks(&setup, &visitor, ("DE", Approver), &["destroy_printouts"]).await[0]["tick_command"]);
    tasks(&setup, &visitor, ("DE", Approver), &[]).await;
    let log = setup.ok("DE", Auditor, &["audit", "log", "--record", recall]).await.to_string();
    assert_eq!(log.matches("printouts_destroyed").count(), 2, "{log}");
    // The notifier looks once a second, and sends nothing when it finds that a task has ended.
    tokio::time::sleep(Duration::from_secs(3)).await;
    run(&setup.ok("DE", Operator, &["tasks", "--ticked"]).await["tasks"][0]["tick_command"]);
    tasks(&setup, &visitor, german, &["destroy_printouts"]).await;
    notified(&setup, 7).await;
    assert_eq!(setup.ok("DE", Operator, &["tasks", "tick", "printouts_destroyed", "--all"]).await["ids"][0], recall);
}
