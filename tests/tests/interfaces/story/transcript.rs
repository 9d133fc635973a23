//! Runs the story's commands, opens its pages, and writes down what people are told.

use std::fmt::Write as _;

use comity_cli::Exit;
use comity_core::Role::{self, Admin, Approver, Operator};
use serde_json::Value;

use crate::console::visitor::Visitor;
use crate::story::stable::{Placeholders, first_id, text_of_page};
use crate::support::Setup;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

/// A member's code, and a role in its ministry.
pub type Person = (&'static str, Role);

pub struct Transcript {
    pub setup: Setup,
    visitor: Visitor,
    placeholders: Placeholders,
    chapter: String,
}

impl Transcript {
    pub async fn start() -> Self {
        let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
        let visitor = Visitor::at(&setup).await;
        Self { setup, visitor, placeholders: Placeholders::default(), chapter: String::new() }
    }

    /// Runs a command, and writes down its output and its exit code. `~` stands for the federation's folder.
    pub async fn command(&mut self, (member, role): Person, line: &str) -> String {
        let words = self.words(line);
        let arguments: Vec<&str> = words.iter().map(String::as_str).collect();
        let answer = self.setup.run(member, role, &arguments).await;
        let printed = format!("{}{}", answer.out, answer.err);
        write!(self.chapter, "\n{member} {role}$ comity {line}\n{printed}").unwrap();
        if answer.exit != Exit::Ok {
            writeln!(self.chapter, "exit code {}", answer.exit.code()).unwrap();
        }
        printed
    }

    /// Opens a page of the console, and writes down its text.
    pub fn page(&mut self, (member, role): Person, path: &str) {
        self.visitor.act_as(&self.setup.context(member, role));
        let mut answer = self.visitor.get(path);
        while let Some(next) = &answer.goes_on {
            answer = self.visitor.get(next);
        }
        writeln!(self.chapter, "\n{member} {role} opens {path}\n{}", text_of_page(&answer.text)).unwrap();
    }

    /// Makes a request, which the approver reads with the command and on its page. Returns the approval's id.
    pub async fn request(&mut self, person: Person, line: &str) -> String {
        let printed = self.command(person, line).await;
        // A request can also name the approval that it is about.
        let approval = first_id(printed.split_once("waits for approval").map_or(&printed, |(_, rest)| rest), "A-");
        let approver = (person.0, Approver);
        self.command(approver, &format!("approve show {approval}")).await;
        self.page(approver, &format!("/approvals/{approval}"));
        approval
    }

    /// As [`Self::request`], and the approver says yes.
    pub async fn approved(&mut self, person: Person, line: &str) -> String {
        let approval = self.request(person, line).await;
        self.unseen((person.0, Approver), &format!("approve show {approval}")).await;
        self.command((person.0, Approver), &format!("approve yes {approval}")).await;
        self.settle().await;
        approval
    }

    /// Runs a command that only prepares the next scene, and writes nothing down.
    pub async fn unseen(&self, (member, role): Person, line: &str) -> Value {
        let words = self.words(line);
        let arguments: Vec<&str> = words.iter().map(String::as_str).collect();
        self.setup.ok(member, role, &arguments).await
    }

    /// As [`Self::unseen`], for a request and its approval.
    pub async fn approved_unseen(&self, person: Person, line: &str) {
        let approval = first_id(&self.unseen(person, line).await.to_string(), "A-");
        self.unseen((person.0, Approver), &format!("approve show {approval}")).await;
        self.unseen((person.0, Approver), &format!("approve yes {approval}")).await;
        self.settle().await;
    }

    /// Waits until all nodes have the same agreed list, and every partner has acknowledged what was sent to it.
    pub async fn settle(&self) {
        let mut commands = 0;
        for member in MEMBERS {
            commands = commands.max(self.setup.agreed(member).await["commands"].as_u64().unwrap());
        }
        for member in MEMBERS {
            let is_agreed = |status: &Value| status["agreed_commands"].as_u64().unwrap() >= commands;
            let operator = self.setup.context(member, Operator);
            self.setup.runner.until("the agreed list", &operator, &["list", "status"], is_agreed).await;
            let admin = self.setup.context(member, Admin);
            self.setup.runner.until("the exchange", &admin, &["node", "status"], is_exchange_idle).await;
        }
    }

    /// Waits until France's node has erased a record.
    pub async fn until_erased(&self, record: &str) {
        let operator = self.setup.context("FR", Operator);
        let preview = ["personal-data", "erase", record, "--dry-run"];
        self.setup.runner.until("the erasure", &operator, &preview, |preview| preview["is_erased"] == true).await;
    }

    /// France's audit report, as soon as the log can be proven.
    pub async fn audit_report(&self) -> Value {
        let auditor = self.setup.context("FR", Role::Auditor);
        self.setup.runner.until("a proof", &auditor, &["audit", "report"], |_| true).await
    }

    /// Compares what was written down with the snapshot of this name, and begins the next chapter.
    pub fn end_chapter(&mut self, name: &str) {
        let chapter = std::mem::take(&mut self.chapter).replace(&self.folder(), "~");
        let text = self.placeholders.stable(&chapter);
        insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(name, text);
        });
    }

    fn words(&self, line: &str) -> Vec<String> {
        shlex::split(line).unwrap().iter().map(|word| word.replace('~', &self.folder())).collect()
    }

    fn folder(&self) -> String {
        self.setup.federation.folder.display().to_string()
    }
}

fn is_exchange_idle(status: &Value) -> bool {
    let is_idle = |peer: &Value| peer["up_to_date"] == true && peer["queued"] == 0 && peer["unacknowledged"] == 0;
    status["peers"].as_array().unwrap().iter().all(is_idle)
}
