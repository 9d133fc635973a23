//! Helpers for all tests that run a federation.
#![allow(dead_code, unreachable_pub, reason = "each test binary uses its part")]

pub mod clock;
mod local_status;
pub mod next_node;
pub mod renewal;
mod runner;
pub mod schemas;

use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role;
use comity_core::members::rule::{BallotKind, Rules};
use comity_demo::federation::{Federation, NodeProgram, Plan};
use comity_demo::net::Place;
use comity_demo::runner::Answer;
use comity_testkit::wait_until;
use comity_tests::commands::pass_time;
use comity_tests::federation::{free_ports, plan, plan_by};
use serde_json::Value;

pub use self::runner::Runner;

pub use comity_testkit::PATIENCE;

/// Fails if a text contains terminal codes or words that only programmers understand.
pub fn assert_fit_to_print(text: &str) {
    assert!(!text.contains('\x1b'), "{text}");
    for word in ["Some(", "None", "MemberId", "{\"", "\\n"] {
        assert!(!text.contains(word), "`{word}` in\n{text}");
    }
    assert!(text.lines().all(|line| line == line.trim_end()), "a line ends in spaces:\n{text}");
}

/// A text without line breaks and columns, to search for words.
pub fn flat(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The delay on long connections, in percent of the real one: `COMITY_DISTANCE_PERCENT`, or 100.
pub fn distance_percent() -> u32 {
    std::env::var("COMITY_DISTANCE_PERCENT").map_or(100, |percent| percent.parse().unwrap())
}

/// Whether every node serves its console, and the tests of pages use that: `COMITY_TEST_CONSOLE=node`.
pub fn is_console_at_nodes() -> bool {
    std::env::var("COMITY_TEST_CONSOLE").is_ok_and(|served_by| served_by == "node")
}

/// The executable that can run as `comity` and as a node.
pub fn program() -> PathBuf {
    PathBuf::from(env!("CARGO_BIN_EXE_comity-under-test"))
}

/// The name of each member's person with this role.
fn name_of(role: Role) -> &'static str {
    match role {
        Role::Operator => "desk-1",
        Role::Approver => "desk-2",
        Role::Policy => "legal-1",
        Role::Auditor => "audit-1",
        Role::Admin => "ops-1",
        Role::Node => "node-1",
    }
}

/// A running federation, and a way to run commands as its people.
pub struct Setup {
    pub federation: Federation,
    pub runner: Runner,
    _folder: tempfile::TempDir,
}

impl Setup {
    pub async fn start(members: &[&str], rule: &str) -> Self {
        let mut setup = Self::laid_out(members, rule);
        setup.federation.start(PATIENCE).await.unwrap();
        setup
    }

    /// As [`Self::start`], with the rule `uniform` for all kinds of ballot except those in `others`.
    pub async fn start_by(members: &[&str], uniform: &str, others: &[(BallotKind, &str)]) -> Self {
        let mut rules = Rules::uniform(uniform.parse().unwrap());
        for (kind, rule) in others {
            rules.set(*kind, rule.parse().unwrap());
        }
        let mut setup = Self::of(&plan_by(members, rules).unwrap());
        setup.federation.start(PATIENCE).await.unwrap();
        setup
    }

    /// As [`Self::start`], with recipients.
    pub async fn start_with_recipients(members: &[&str], recipients: &[&str], rule: &str) -> Self {
        let mut setup = Self::laid_out_with_recipients(members, recipients, rule);
        setup.federation.start(PATIENCE).await.unwrap();
        setup
    }

    pub fn laid_out_with_recipients(members: &[&str], recipients: &[&str], rule: &str) -> Self {
        let recipients = recipients.iter().map(|party| party.parse().unwrap()).collect();
        Self::of(&Plan { recipients, ..plan(members, rule).unwrap() })
    }

    /// As [`Self::start`], from a plan.
    pub async fn start_plan(plan: &Plan) -> Self {
        let mut setup = Self::of(plan);
        setup.federation.start(PATIENCE).await.unwrap();
        setup
    }

    pub fn laid_out(members: &[&str], rule: &str) -> Self {
        Self::of(&plan(members, rule).unwrap())
    }

    /// As [`Self::laid_out`], with more settings for every node, as TOML sections.
    pub fn laid_out_with(members: &[&str], rule: &str, settings: &str) -> Self {
        let mut plan = plan(members, rule).unwrap();
        plan.settings.push_str(settings);
        Self::of(&plan)
    }

    fn of(plan: &Plan) -> Self {
        Self::run_by(plan, NodeProgram { program: program(), arguments: vec![NODE_PROCESS.to_owned()] })
    }

    /// As [`Self::laid_out`], with another way to start the nodes.
    pub fn run_by(plan: &Plan, program: NodeProgram) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let federation = Federation::lay_out(folder.path(), plan, program).unwrap();
        if is_console_at_nodes() {
            federation.hosts.iter().for_each(|host| comity_tests::node_console::enable(host, "").unwrap());
        }
        Self { runner: Runner::new(&federation.folder), federation, _folder: folder }
    }

    /// The index of a member in the federation's `hosts`.
    pub fn host_of(&self, member: &str) -> usize {
        self.federation.hosts.iter().position(|host| host.member.as_str() == member).unwrap()
    }

    /// Lets list time pass until an instant.
    pub async fn until(&self, time: &str) {
        pass_time(&self.federation, time.parse().unwrap()).await.unwrap();
    }

    /// Runs a command that must succeed, and returns its output for people.
    pub async fn read(&self, member: &str, role: Role, arguments: &[&str]) -> String {
        let answer = self.run(member, role, arguments).await;
        assert_eq!(answer.exit, Exit::Ok, "{arguments:?}: {}", answer.err);
        assert_fit_to_print(&answer.out);
        answer.out
    }

    /// Waits until a member's node shows a ballot as wanted.
    pub async fn ballot(&self, member: &str, ballot: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        let operator = self.context(member, Role::Operator);
        self.runner.until("the ballot as wanted", &operator, &["ballot", "show", ballot], wanted).await
    }

    /// Waits until everything on a member's node is agreed.
    pub async fn agreed(&self, member: &str) -> Value {
        let all = |s: &Value| s["publications"] == s["agreed_publications"] && s["commands"] == s["agreed_commands"];
        let operator = self.context(member, Role::Operator);
        self.runner.until("agreement", &operator, &["list", "status"], all).await
    }

    /// Waits until enough members have cosigned this many leaves of a member's access log. Returns the answer of `audit witnesses`.
    pub async fn witnessed(&self, member: &str, leaves: u64) -> Value {
        let auditor = self.context(member, Role::Auditor);
        let enough = |found: &Value| found["witnessed"].as_u64().is_some_and(|witnessed| witnessed >= leaves);
        self.runner.until("cosignatures", &auditor, &["audit", "witnesses"], enough).await
    }

    /// The number of leaves in a member's access log.
    pub async fn log_size(&self, member: &str) -> u64 {
        self.ok(member, Role::Admin, &["node", "status"]).await["access_log_size"].as_u64().unwrap()
    }

    /// Exports the list of a member's node to a file, once everything is agreed.
    pub async fn export(&self, member: &str, name: &str, depth: &[&str]) -> String {
        self.agreed(member).await;
        let file = self.federation.folder.join(name).display().to_string();
        let export = [["list", "export", "-O", &file, "--force"].as_slice(), depth].concat();
        let answer = self.run(member, Role::Operator, &export).await;
        assert_eq!(answer.exit, Exit::Ok, "{}", answer.err);
        file
    }

    /// Verifies both exports of a member's node with the genesis alone: the public one, and the one with all commands. Returns the answer
    /// for the second.
    pub async fn verified(&self, member: &str) -> Value {
        let genesis = self.federation.folder.join("genesis.json").display().to_string();
        let public = self.export(member, "public.json", &[]).await;
        self.ok(member, Role::Operator, &["list", "verify", &public, "--genesis", &genesis]).await;
        let whole = self.export(member, "members.json", &["--commands"]).await;
        self.ok(member, Role::Operator, &["list", "verify", &whole, "--genesis", &genesis]).await
    }

    /// Asks for a motion and approves it. Returns the ballot.
    pub async fn moved(&self, member: &str, arguments: &[&str]) -> String {
        let approval = self.approved(member, Role::Operator, arguments).await;
        assert_eq!(approval["state"], "done", "{approval}");
        let open = self.ok(member, Role::Operator, &["ballot", "list", "--open"]).await;
        open["ballots"][0]["id"].as_str().unwrap().to_owned()
    }

    /// Drafts, tables and lists a subject with the votes of these members. Returns the entry.
    pub async fn listed(&self, proposer: &str, voters: &[&str], name: &str) -> String {
        let proposal = self.draft_of(proposer, name, "The case for publication.").await;
        let ballot = self.table(proposer, &proposal).await;
        for voter in voters {
            self.vote(voter, &ballot).await;
        }
        let adopted = self.ballot(proposer, &ballot, |b| b["state"] == "adopted").await;
        adopted["entry"].as_str().unwrap().to_owned()
    }

    /// Drafts a proposal about a person with this name.
    pub async fn draft_of(&self, member: &str, name: &str, case: &str) -> String {
        let draft = serde_json::json!({
            "title": name,
            "marking": { "tier": "official", "releasable_to": [] },
            "subject": { "kind": "person", "names": [{ "full": name, "kind": "primary" }] },
            "statement_of_case": case,
            "involvement": ["produces"],
        });
        let path = self.file("draft-of.json", &draft.to_string());
        let drafted = self.ok(member, Role::Operator, &["proposal", "draft", "-f", &path]).await;
        drafted["id"].as_str().unwrap().to_owned()
    }

    pub fn context(&self, member: &str, role: Role) -> String {
        self.federation.host(member).unwrap().context(role, name_of(role))
    }

    /// Runs a command as the member's person with this role.
    pub async fn run(&self, member: &str, role: Role, arguments: &[&str]) -> Answer {
        self.runner.run(&self.context(member, role), arguments).await
    }

    /// The same command as a process that can run in the background.
    pub fn process(&self, member: &str, role: Role, arguments: &[&str]) -> Command {
        let mut command = Command::new(program());
        command
            .arg("--config")
            .arg(self.federation.contexts())
            .arg("--state")
            .arg(self.federation.folder.join("state"));
        command.args(["--context", &self.context(member, role)]).args(arguments);
        command
    }

    /// Runs a command that must succeed. A document in its answer must be valid under its schema.
    pub async fn ok(&self, member: &str, role: Role, arguments: &[&str]) -> Value {
        let answer = self.runner.json(&self.context(member, role), arguments).await.unwrap();
        if let Some((kind, document)) = answer["kind"].as_str().zip(answer.get("document")) {
            assert_eq!(schemas::objection(kind, document), None);
        }
        answer
    }

    /// Runs a check that answers also if it ends with an exit code other than 0.
    pub async fn verdict(&self, exit: Exit, member: &str, role: Role, arguments: &[&str]) -> Value {
        let answer = self.run(member, role, &[arguments, &["-o", "json"]].concat()).await;
        assert_eq!(answer.exit, exit, "{arguments:?}: {}{}", answer.out, answer.err);
        serde_json::from_str(&answer.out).unwrap()
    }

    /// Runs a command that must end with this exit code, and whose error must contain these words.
    pub async fn refused(&self, exit: Exit, member: &str, role: Role, arguments: &[&str], words: &[&str]) -> String {
        let answer = self.run(member, role, arguments).await;
        assert_eq!(answer.exit, exit, "{arguments:?}: {}{}", answer.out, answer.err);
        for word in words {
            assert!(answer.err.contains(word), "`{word}` in the answer to {arguments:?}:\n{}", answer.err);
        }
        answer.err
    }

    /// One person of a member asks, and another approves.
    pub async fn approved(&self, member: &str, role: Role, arguments: &[&str]) -> Value {
        let asked = self.ok(member, role, arguments).await;
        self.approve(member, asked["id"].as_str().unwrap()).await
    }

    /// The member's approver reads a request, and approves it. She reads it again if a warning has come in between,
    /// such as that her node is cut off.
    pub async fn approve(&self, member: &str, id: &str) -> Value {
        loop {
            self.ok(member, Role::Approver, &["approve", "show", id]).await;
            match self.runner.json(&self.context(member, Role::Approver), &["approve", "yes", id]).await {
                Err(error) if error.to_string().contains("a new warning") => {}
                answer => return answer.unwrap(),
            }
        }
    }

    /// After a declared loss, the policy officer confirms what is in force. A store that began empty gets a table of
    /// people again.
    pub async fn confirm_after_loss(&self, member: &str) {
        self.ok(member, Role::Policy, &["policy", "confirm"]).await;
        if self.run(member, Role::Policy, &["policy", "people"]).await.exit == Exit::NotFound {
            let table = self.file("cleared.yaml", "default: {tier: secret}\n");
            self.approved(member, Role::Policy, &["policy", "people", "--apply", &table]).await;
        }
    }

    /// As [`Self::refused`], for an action that fails when it is approved.
    pub async fn not_carried_out(
        &self,
        exit: Exit,
        member: &str,
        role: Role,
        arguments: &[&str],
        words: &[&str],
    ) -> String {
        let asked = self.ok(member, role, arguments).await;
        let id = asked["id"].as_str().unwrap();
        self.ok(member, Role::Approver, &["approve", "show", id]).await;
        self.refused(exit, member, Role::Approver, &["approve", "yes", id], words).await
    }

    /// The path of a file in the federation's folder.
    pub fn file_at(&self, name: &str) -> PathBuf {
        self.federation.folder.join(name)
    }

    /// Writes a file into the federation's folder.
    pub fn file(&self, name: &str, text: &str) -> String {
        let path = self.file_at(name);
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    }

    /// Drafts a proposal and returns its id.
    pub async fn draft(&self, member: &str, releasable_to: &[&str]) -> String {
        let releasable: Vec<String> = releasable_to.iter().map(|m| format!("\"{m}\"")).collect();
        let path = self.file(
            "draft.json",
            &format!(
                r#"{{"title":"The quiet title","marking":{{"tier":"confidential","releasable_to":[{}]}},
                "subject":{{"kind":"person","names":[{{"full":"DOE, Ada","kind":"primary"}}]}},
                "statement_of_case":"The case for publication.","involvement":["produces"],"assessment":"What we think.",
                "sources":[{{"description":"A source nobody may know"}}]}}"#,
                releasable.join(",")
            ),
        );
        self.ok(member, Role::Operator, &["proposal", "draft", "-f", &path]).await["id"].as_str().unwrap().to_owned()
    }

    /// Writes the reasons into a draft that was made from official lists, as its author must.
    pub async fn complete(&self, member: &str, proposal: &str) {
        let shown = self.ok(member, Role::Operator, &["proposal", "show", proposal]).await;
        let mut document = shown["document"].clone();
        let statement = document["statement_of_case"].as_str().unwrap();
        let listed = statement.split("To be completed before tabling:").next().unwrap();
        document["statement_of_case"] = format!("{listed}It made munitions for the programme.").into();
        document["involvement"] = serde_json::json!(["produces"]);
        let path = self.file("completed.json", &document.to_string());
        self.ok(member, Role::Operator, &["proposal", "edit", proposal, "-f", &path]).await;
    }

    /// Tables a member's proposal, and returns the ballot.
    pub async fn table(&self, member: &str, proposal: &str) -> String {
        self.approved(member, Role::Operator, &["proposal", "table", proposal]).await;
        let shown = self.ok(member, Role::Operator, &["proposal", "show", proposal]).await;
        shown["ballot"].as_str().unwrap().to_owned()
    }

    /// A member votes yes.
    pub async fn vote(&self, member: &str, ballot: &str) {
        let operator = self.context(member, Role::Operator);
        // The node may not know the ballot yet, or be without a quorum for a moment. People then ask again.
        let asked = self.runner.until("the request", &operator, &["ballot", "vote", ballot, "yes"], |_| true).await;
        self.approve(member, asked["id"].as_str().unwrap()).await;
    }
}

/// A new member. One command, which runs in the background, makes its node and keeps it running.
pub struct Joined {
    pub member: &'static str,
    /// The folder of its keys.
    pub keys: PathBuf,
    /// The folder of its node.
    pub folder: PathBuf,
    process: Child,
    log: PathBuf,
}

impl Joined {
    /// Runs `comity member join` with its keys in this folder within the federation's. Its node's is beside that.
    pub fn start(setup: &Setup, member: &'static str, invite: &str, folder: &str) -> Self {
        let endpoint = format!("127.0.0.1:{}", free_ports(1).unwrap()[0]);
        Self::start_at(setup, member, invite, folder, &endpoint)
    }

    /// As [`Self::start`], at an address that the members already know.
    pub fn start_at(setup: &Setup, member: &'static str, invite: &str, folder: &str, endpoint: &str) -> Self {
        Self::start_as(setup, member, invite, folder, [endpoint, endpoint], &[])
    }

    /// As [`Self::start`], for a recipient.
    pub fn start_recipient(setup: &Setup, member: &'static str, invite: &str, folder: &str) -> Self {
        let endpoint = format!("127.0.0.1:{}", free_ports(1).unwrap()[0]);
        Self::start_as(setup, member, invite, folder, [&endpoint, &endpoint], &["--recipient"])
    }

    /// As [`Self::start`], with a proxy in front of its node.
    pub fn start_behind(setup: &Setup, member: &'static str, invite: &str, folder: &str, place: &Place) -> Self {
        Self::start_as(setup, member, invite, folder, [&place.endpoint, &place.listen], &[])
    }

    fn start_as(
        setup: &Setup,
        member: &'static str,
        invite: &str,
        folder: &str,
        [endpoint, listen]: [&str; 2],
        options: &[&str],
    ) -> Self {
        let keys = setup.file_at(folder);
        let folder = setup.file_at(&format!("{folder}-node"));
        let ports = free_ports(2).unwrap();
        let address = |n: usize| format!("127.0.0.1:{}", ports[n]);
        let name = setup.federation.genesis.federation().to_string();
        let log_path = setup.federation.folder.join(format!("{member}.log"));
        let log = std::fs::File::create(&log_path).unwrap();
        let process = Command::new(program())
            .args(["member", "join", invite, "--member", member, "--run"])
            .args(options)
            .args(["--endpoint", endpoint, "--listen", listen, "--operator-listen", &address(0)])
            .args(["--health-listen", &address(1), "--federation", &name, "--ceiling", "secret", "--keys"])
            .arg(keys.parent().unwrap())
            .arg("--dir")
            .arg(&folder)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        Self { member, keys, folder, process, log: log_path }
    }

    /// Its people declare the loss of its old access log, as soon as the node knows how much of it the others have
    /// seen.
    pub async fn declare_loss(&self) {
        let restore = ["node", "restore", "--declare-loss", "--reason", "the machine is gone", "--yes", "-o", "json"];
        let asked = wait_until("the request to declare the loss", async || {
            let asked = self.run(Role::Admin, &restore).await;
            if asked.exit == Exit::Ok { Ok(asked) } else { Err(asked.err) }
        })
        .await;
        let asked: Value = serde_json::from_str(&asked.out).unwrap();
        self.approve(&asked).await;
        self.clear_people().await;
    }

    /// Its people apply a table that clears everybody to SECRET.
    pub async fn clear_people(&self) {
        let table = self.keys.join("people.yaml").display().to_string();
        std::fs::write(&table, "default: {tier: secret}\n").unwrap();
        self.approve(&self.ok(Role::Policy, &["policy", "people", "--apply", &table]).await).await;
    }

    async fn approve(&self, asked: &Value) {
        self.ok(Role::Approver, &["approve", "show", asked["id"].as_str().unwrap()]).await;
        self.ok(Role::Approver, &["approve", "yes", asked["id"].as_str().unwrap()]).await;
    }

    /// The contents of its member.json, once it is written.
    pub async fn row(&mut self) -> String {
        let path = self.keys.join("member.json");
        wait_until("member.json", async || {
            let is_written = path.exists();
            assert!(is_written || self.process.try_wait().unwrap().is_none(), "it ended");
            is_written
        })
        .await;
        path.display().to_string()
    }

    /// The runner with the folder of the person who has this role, and the name of that person's context.
    pub fn person(&self, role: Role) -> (Runner, String) {
        let name = name_of(role);
        (Runner::new(&self.keys.join("people").join(name)), format!("{}-{name}", self.member.to_lowercase()))
    }

    pub async fn run(&self, role: Role, arguments: &[&str]) -> Answer {
        let (runner, context) = self.person(role);
        runner.run(&context, arguments).await
    }

    pub async fn ok(&self, role: Role, arguments: &[&str]) -> Value {
        let (runner, context) = self.person(role);
        runner.json(&context, arguments).await.unwrap()
    }

    /// Repeats a command of its operator until the answer is as wanted.
    pub async fn until(&self, arguments: &[&str], wanted: impl Fn(&Value) -> bool) -> Value {
        let (runner, context) = self.person(Role::Operator);
        wait_until("what the new member waits for", async || {
            runner.wanted_answer(&context, arguments, &wanted).await.map_err(|seen| {
                let log = std::fs::read_to_string(&self.log).unwrap_or_default();
                (seen, log.lines().rev().take(20).map(str::to_owned).collect::<Vec<_>>())
            })
        })
        .await
    }

    pub async fn vote(&self, ballot: &str) {
        self.until(&["ballot", "show", ballot], |_| true).await;
        let asked = self.ok(Role::Operator, &["ballot", "vote", ballot, "yes"]).await;
        self.approve(&asked).await;
    }

    /// Kills the command. Its node ends with it.
    pub fn kill(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for Joined {
    fn drop(&mut self) {
        self.kill();
    }
}
