//! What the people of one ministry do, as commands.

use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};

use comity_cli::Exit;
use comity_console::{Permission, Records};
use comity_core::{Role, Tier, Timestamp};
use serde_json::Value;

use crate::federation::{Federation, Host};
use crate::runner::{CommandRunner, StepError, rows, text};

pub(super) struct Ministry<'a> {
    runner: &'a CommandRunner,
    host: &'a Host,
    /// How many documents it has stored. Each has its own file, because several are under way at once.
    documents: AtomicUsize,
}

impl<'a> Ministry<'a> {
    /// France, Germany, Canada and Australia.
    pub(super) fn all(runner: &'a CommandRunner, federation: &'a Federation) -> Result<[Self; 4], StepError> {
        let all = federation.hosts.iter().map(|host| Self { runner, host, documents: AtomicUsize::new(0) });
        Vec::from_iter(all).try_into().map_err(|_| StepError::Broken("the demonstration has four members"))
    }

    pub(super) fn code(&self) -> &str {
        self.host.member.as_str()
    }

    pub(super) fn operator(&self) -> String {
        self.host.context(Role::Operator, "desk-1")
    }

    pub(super) fn approver(&self) -> String {
        self.host.context(Role::Approver, "desk-2")
    }

    pub(super) fn auditor(&self) -> String {
        self.host.context(Role::Auditor, "audit-1")
    }

    /// How a command of the operator ends.
    pub(super) async fn exit_of(&self, command: &[&str]) -> Exit {
        self.runner.run(&self.operator(), command).await.exit
    }

    /// The id of a waiting approval of this kind, about a record or a ballot.
    pub(super) async fn pending(&self, kind: &str, about: &str) -> Result<Option<String>, StepError> {
        let all = self.run(&["approve", "list"]).await?;
        let is_it = |approval: &&Value| text(approval, "kind") == kind && text(approval, "resource").contains(about);
        Ok(rows(&all, "approvals").iter().find(is_it).map(|approval| text(approval, "id").to_owned()))
    }

    /// Writes a file for the next command, and returns its path.
    pub(super) fn file(&self, name: &str, text: &str) -> Result<String, StepError> {
        let path: PathBuf = self.host.folder.join(name);
        match std::fs::write(&path, text) {
            Ok(()) => Ok(path.display().to_string()),
            Err(source) => Err(StepError::File { path, source }),
        }
    }

    /// The operator runs a command. If it needs an approval, that is left waiting.
    pub(super) async fn run(&self, command: &[&str]) -> Result<Value, StepError> {
        self.runner.json(&self.operator(), command).await
    }

    /// The operator runs a command, and the approver approves it.
    pub(super) async fn approved(&self, command: &[&str]) -> Result<(), StepError> {
        self.approved_for(&self.operator(), command).await
    }

    /// The policy officer runs a command, and the approver approves it.
    pub(super) async fn approved_for_policy_officer(&self, command: &[&str]) -> Result<(), StepError> {
        self.approved_for(&self.host.context(Role::Policy, "legal-1"), command).await
    }

    async fn approved_for(&self, author: &str, command: &[&str]) -> Result<(), StepError> {
        let answer = self.runner.json(author, command).await?;
        let approval = answer.pointer("/approval/id").or(answer.get("id")).and_then(Value::as_str);
        let approval = approval.ok_or_else(|| StepError::Answer { command: command.join(" "), what: "approval" })?;
        self.runner.expect(Exit::Ok, &self.approver(), &["approve", "show", approval]).await?;
        self.runner.expect(Exit::Ok, &self.approver(), &["approve", "yes", approval]).await.map(drop)
    }

    /// Stores a document with a command such as `proposal draft`, and returns its id.
    pub(super) async fn store(&self, command: &[&str], document: &Value) -> Result<String, StepError> {
        let name = format!("document-{}.json", self.documents.fetch_add(1, Ordering::Relaxed));
        let file = self.file(&name, &document.to_string())?;
        self.runner.text(&self.operator(), &[command, &["-f", &file]].concat(), "/id").await
    }

    /// Waits until this ministry's node answers as wanted.
    pub(super) async fn until(&self, command: &[&str], wanted: impl Fn(&Value) -> bool) -> Result<Value, StepError> {
        self.runner.until("a change at a member's node", &self.operator(), command, wanted).await
    }

    /// Puts a policy into force that the console's form can edit.
    pub(super) async fn permit(
        &self,
        partner: &Ministry<'_>,
        records: &[Records],
        up_to: Tier,
        until: Option<Timestamp>,
    ) -> Result<(), StepError> {
        let permission =
            Permission { party: partner.host.member, records: records.to_vec(), up_to, has_sources: false, until };
        let file = self.file("policy.cedar", &permission.to_policy())?;
        self.approved_for_policy_officer(&["policy", "apply", "--party", partner.code(), &file]).await
    }

    /// Tables one proposal, and returns its ballot.
    pub(super) async fn table(&self, proposal: &str, options: &[&str]) -> Result<String, StepError> {
        self.approved(&[&["proposal", "table", proposal], options].concat()).await?;
        self.runner.text(&self.operator(), &["proposal", "show", proposal], "/ballot").await
    }

    pub(super) async fn vote(&self, ballot: &str, choice: &str, reason: &str) -> Result<(), StepError> {
        self.until(&["ballot", "show", ballot], |_| true).await?;
        self.approved(&["ballot", "vote", ballot, choice, "--reason", reason, "--yes"]).await
    }
}
