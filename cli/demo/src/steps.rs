//! The steps of the demonstration: one designation from a draft to an entry that proves itself, and an administrator who changes the log.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use comity_cli::{Exit, Output};
use comity_console::{Permission, Records};
use comity_core::{Role, Tier};
use comity_import::ofac_csv::sample as sample_files;
use serde_json::Value;

use crate::federation::{Federation, Host};
use crate::partner;
use crate::runner::{CommandRunner, StepError};

/// The folder with the invented official list.
pub(crate) const SAMPLE_LIST: &str = "sample-ofac";

/// The reasons, without which nothing can be tabled.
const CASE: &str = "He signed for the precursors that the Meridan Center turned into the munitions of 4 April 2017.";
/// The criteria that the subject meets.
const INVOLVEMENT: &[&str] = &["acquires", "transfers"];

/// What the demonstration has made, for the commands that the user can try next.
#[derive(Debug, Clone)]
pub struct DemoResults {
    pub proposal: String,
    pub ballot: String,
    pub entry: String,
    /// The path of the exported list.
    pub export: PathBuf,
}

/// Prints the steps, with their times.
pub struct StepPrinter<'a> {
    output: &'a mut Output,
    step: usize,
    begin: Instant,
}

impl<'a> StepPrinter<'a> {
    pub fn new(output: &'a mut Output) -> Self {
        Self { output, step: 0, begin: Instant::now() }
    }

    /// Prints the title of the next step.
    pub(crate) fn step(&mut self, title: &str) {
        self.step += 1;
        self.output.note(&format!("\n{:>2}. {title}", self.step));
        self.begin = Instant::now();
    }

    /// Prints one line of a step, with the time since the last line.
    pub(crate) fn say(&mut self, text: &str) {
        let took = self.begin.elapsed();
        self.output.note(&format!("    {text:<84} {:>6} ms", took.as_millis()));
        self.begin = Instant::now();
    }

    /// Prints one line without a time.
    fn aside(&mut self, text: &str) {
        self.output.note(&format!("    {text}"));
    }
}

fn host<'a>(federation: &'a Federation, member: &str) -> Result<&'a Host, StepError> {
    federation.host(member).ok_or(StepError::Broken("a member of the story has no host"))
}

fn file_error(path: &Path) -> impl FnOnce(std::io::Error) -> StepError {
    let path = path.to_owned();
    move |source| StepError::File { path, source }
}

/// Runs all steps with a federation that serves.
///
/// # Errors
/// A step failed.
pub async fn run(federation: &mut Federation, printer: &mut StepPrinter<'_>) -> Result<DemoResults, StepError> {
    let runner = CommandRunner::new(&federation.folder);
    let people = |member: &str, role: Role, name: &str| -> Result<String, StepError> {
        Ok(host(federation, member)?.context(role, name))
    };
    let fr_operator = people("FR", Role::Operator, "desk-1")?;
    let fr_approver = people("FR", Role::Approver, "desk-2")?;

    // What Canada's node is answered before there is a record.
    let (canada, france) = (host(federation, "CA")?.clone(), host(federation, "FR")?.clone());
    let told_before = partner::pull(&federation.genesis, &canada, &france).await.map_err(StepError::Pull)?;

    printer.step("France drafts a proposal from a sanctions list in OFAC's format");
    let sample = federation.folder.join(SAMPLE_LIST);
    std::fs::create_dir_all(&sample).map_err(file_error(&sample))?;
    sample_files::write(&sample).map_err(file_error(&sample))?;
    let sample_path = sample.display().to_string();
    let uid = sample_files::GENERAL.to_string();
    let import =
        ["import", "ofac-csv", &sample_path, "--record", &uid, "--tier", "confidential", "--releasable-to", "DE"];
    let mut case = runner.json(&fr_operator, &import).await?;
    printer.say("desk-1 imported the list's record of one subject");
    if let Some(case) = case.as_object_mut() {
        case.insert("statement_of_case".to_owned(), CASE.into());
        case.insert("involvement".to_owned(), INVOLVEMENT.into());
    }
    let case_file = federation.folder.join("case.json");
    std::fs::write(&case_file, case.to_string()).map_err(file_error(&case_file))?;
    let case_path = case_file.display().to_string();
    let draft = runner.json(&fr_operator, &["proposal", "draft", "-f", &case_path]).await?;
    let proposal = text(&draft, "/id")?;
    printer.say(&format!("desk-1 drafted {proposal}, {}", text(&draft, "/banner")?));
    printer.aside(&format!("its subject, an invented one: {}", text(&draft, "/title")?));

    printer.step("Two people decide what Germany may see");
    let policy_file = federation.folder.join("DE.cedar");
    let (party, records) = (host(federation, "DE")?.member, vec![Records::Proposals]);
    let permission = Permission { party, records, up_to: Tier::Confidential, has_sources: false, until: None };
    std::fs::write(&policy_file, permission.to_policy()).map_err(file_error(&policy_file))?;
    let policy_path = policy_file.display().to_string();
    let fr_policy = people("FR", Role::Policy, "legal-1")?;
    let apply = ["policy", "apply", "--party", "DE", &policy_path];
    request_and_approve(
        &runner,
        printer,
        &fr_policy,
        &apply,
        &fr_approver,
        "legal-1 wrote the policy for DE, desk-2 approved it",
    )
    .await?;

    printer.step("France shares it only with Germany");
    let share = ["proposal", "share", &proposal, "--with", "DE"];
    let approval = runner.text(&fr_operator, &share, "/id").await?;
    let own_approver = people("FR", Role::Approver, "desk-1")?;
    runner.expect(Exit::RoleMayNot, &own_approver, &["approve", "yes", &approval]).await?;
    printer.say("desk-1 asked to share it; the same person, as approver, was refused");
    runner.expect(Exit::Ok, &fr_approver, &["approve", "show", &approval]).await?;
    runner.expect(Exit::Ok, &fr_approver, &["approve", "yes", &approval]).await?;
    printer.say("desk-2 approved");
    let de_operator = people("DE", Role::Operator, "desk-1")?;
    let received = runner
        .until("the proposal at Germany's node", &de_operator, &["proposal", "show", &proposal], |p| {
            p.pointer("/state").is_some()
        })
        .await?;
    printer.say(&format!("Germany's node pulled it; its desk reads \"{}\"", text(&received, "/title")?));

    printer.step("Canada asks for the same, and learns nothing");
    let told_now = partner::pull(&federation.genesis, &canada, &france).await.map_err(StepError::Pull)?;
    if told_now != told_before {
        return Err(StepError::Broken("Canada's node can tell that France has something that it may not see"));
    }
    printer.say("France's node answers Canada's node as it did before there was a proposal, to the byte");
    let ca_operator = people("CA", Role::Operator, "desk-1")?;
    let hidden = runner.expect(Exit::NotFound, &ca_operator, &["proposal", "show", &proposal]).await?;
    let absent = absent_twin(&proposal);
    let missing = runner.expect(Exit::NotFound, &ca_operator, &["proposal", "show", &absent]).await?;
    if hidden.err.replace(&proposal, "ID") != missing.err.replace(&absent, "ID") || hidden.out != missing.out {
        return Err(StepError::Broken("Canada can tell a hidden proposal from one that does not exist"));
    }
    printer.say("its desk's answer is, to the byte, the one for a proposal that does not exist");
    let listed = runner.json(&ca_operator, &["proposal", "list"]).await?;
    if listed.pointer("/records").and_then(Value::as_array).is_some_and(|p| !p.is_empty()) {
        return Err(StepError::Broken("Canada sees a proposal that was not shared with it"));
    }
    printer.say("Canada's list of proposals is empty");

    printer.step("France tables the public part for decision by all members");
    let table = ["proposal", "table", &proposal];
    request_and_approve(
        &runner,
        printer,
        &fr_operator,
        &table,
        &fr_approver,
        "desk-1 requested it, desk-2 approved: it is tabled",
    )
    .await?;
    let ballot = runner.text(&fr_operator, &["proposal", "show", &proposal], "/ballot").await?;
    printer.aside(&format!("ballot {}", ballot.get(..10).unwrap_or(&ballot)));

    printer.step("The four members vote, each with its own two people and its own key");
    let mut entry = None;
    for member in ["FR", "DE", "CA", "AU"] {
        let operator = people(member, Role::Operator, "desk-1")?;
        let approver = people(member, Role::Approver, "desk-2")?;
        runner.until("the ballot at a member's node", &operator, &["ballot", "show", &ballot], |_| true).await?;
        let vote = ["ballot", "vote", &ballot, "yes", "--reason", "The case is made."];
        request_and_approve(&runner, printer, &operator, &vote, &approver, &format!("{member} voted yes")).await?;
        let now = runner.json(&operator, &["ballot", "show", &ballot]).await?;
        entry = now.pointer("/entry").and_then(Value::as_str).filter(|e| !e.is_empty()).map(str::to_owned).or(entry);
    }
    let entry = entry.ok_or(StepError::Broken("four votes did not designate the subject"))?;

    printer.step(&format!("{entry} is on every member's list"));
    let is_agreed = |e: &Value| e.pointer("/agreed").and_then(Value::as_bool) == Some(true);
    for member in ["FR", "DE", "CA", "AU"] {
        let operator = people(member, Role::Operator, "desk-1")?;
        runner.until("an agreed entry", &operator, &["list", "show", &entry], is_agreed).await?;
        printer.say(&format!(
            "{member}: listed, and confirmed for publication: enough members countersigned the log that contains it"
        ));
    }

    printer.step("Anybody verifies the list offline, with only the founding file");
    let export = federation.folder.join("list.json");
    let (export_path, genesis) =
        (export.display().to_string(), federation.folder.join("genesis.json").display().to_string());
    let au_operator = people("AU", Role::Operator, "desk-1")?;
    runner.expect(Exit::Ok, &au_operator, &["list", "export", "--commands", "-O", &export_path]).await?;
    printer.say("Australia exported its copy");
    runner.expect(Exit::Ok, &au_operator, &["list", "verify", &export_path, "--genesis", &genesis]).await?;
    printer.say("verified: signatures, consents, countersignatures, and every log entry replayed");

    printer.step("Each member's auditor verifies its access log");
    for member in ["FR", "DE", "CA", "AU"] {
        let auditor = people(member, Role::Auditor, "audit-1")?;
        runner.expect(Exit::Ok, &auditor, &["audit", "verify"]).await?;
        printer.say(&format!("{member}: every log entry is under the signed checkpoint"));
    }

    printer.step("Canada's own administrator edits the log, to hide who asked");
    tamper(federation, &runner, printer).await?;
    Ok(DemoResults { proposal, ballot, entry, export })
}

fn text(value: &Value, pointer: &'static str) -> Result<String, StepError> {
    let found = value.pointer(pointer).and_then(Value::as_str);
    found.map(str::to_owned).ok_or(StepError::Answer { command: "import".into(), what: pointer })
}

/// One person asks, and another one approves.
async fn request_and_approve(
    runner: &CommandRunner,
    printer: &mut StepPrinter<'_>,
    author: &str,
    ask: &[&str],
    approver: &str,
    say: &str,
) -> Result<(), StepError> {
    let approval = runner.text(author, ask, "/id").await?;
    runner.expect(Exit::Ok, approver, &["approve", "show", &approval]).await?;
    runner.expect(Exit::Ok, approver, &["approve", "yes", &approval]).await?;
    printer.say(say);
    Ok(())
}

/// An id of the same form that belongs to nothing.
fn absent_twin(proposal: &str) -> String {
    let mut id: Vec<char> = proposal.chars().collect();
    if let Some(last) = id.last_mut() {
        *last = if *last == '0' { '1' } else { '0' };
    }
    id.into_iter().collect()
}

/// Stops a node, changes its log's file as its administrator could, shows that the auditor's check fails, and restores the file.
async fn tamper(
    federation: &mut Federation,
    runner: &CommandRunner,
    printer: &mut StepPrinter<'_>,
) -> Result<(), StepError> {
    let index = federation.hosts.iter().position(|s| s.member.as_str() == "CA");
    let index = index.ok_or(StepError::Broken("a member of the story has no host"))?;
    let ca = host(federation, "CA")?.clone();
    let auditor = ca.context(Role::Auditor, "audit-1");
    federation.stop(index, Duration::from_secs(15)).await;
    let database = ca.folder.join("data").join("national.db");
    let before = std::fs::read(&database).map_err(file_error(&database))?;
    let domain = "ca.comity.example";
    let (from, to) = (
        format!("\"who\":\"spiffe://{domain}/operator/desk-1\""),
        format!("\"who\":\"spiffe://{domain}/operator/desk-9\""),
    );
    let after = replace_bytes(&before, from.as_bytes(), to.as_bytes())
        .ok_or(StepError::Broken("the log's file holds no record to edit"))?;
    std::fs::write(&database, after).map_err(file_error(&database))?;
    start_again(federation, index).await?;
    printer.say("with the node stopped, desk-1 became desk-9 in the database file; the node runs again");
    let caught = runner.expect(Exit::VerificationFailed, &auditor, &["audit", "verify"]).await?;
    printer.say("the auditor's verification fails, exit code 8:");
    let words = caught.err.lines().next().unwrap_or_default().to_owned();
    printer.aside(&format!("  {}", words.chars().take(150).collect::<String>()));

    federation.stop(index, Duration::from_secs(15)).await;
    let edited = std::fs::read(&database).map_err(file_error(&database))?;
    let restored =
        replace_bytes(&edited, to.as_bytes(), from.as_bytes()).ok_or(StepError::Broken("the edit is gone"))?;
    std::fs::write(&database, restored).map_err(file_error(&database))?;
    start_again(federation, index).await?;
    runner.expect(Exit::Ok, &auditor, &["audit", "verify"]).await?;
    printer.say("with the old bytes restored, it verifies again");
    Ok(())
}

/// Replaces every occurrence by bytes of the same length. `None` if there is none.
fn replace_bytes(bytes: &[u8], from: &[u8], to: &[u8]) -> Option<Vec<u8>> {
    let mut out = bytes.to_vec();
    let mut found = false;
    let mut at = 0;
    while let Some(window) = out.get_mut(at..at + from.len()) {
        if window == from {
            window.copy_from_slice(to);
            found = true;
            at += from.len();
        } else {
            at += 1;
        }
    }
    found.then_some(out)
}

async fn start_again(federation: &mut Federation, host: usize) -> Result<(), StepError> {
    let failed = |error| StepError::Restart(Box::new(error));
    federation.spawn(host).map_err(failed)?;
    federation.wait_serving(host, Duration::from_secs(60)).await.map_err(failed)
}
