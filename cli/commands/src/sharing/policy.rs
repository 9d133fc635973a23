//! `comity policy`: what each partner may see. The node checks and applies policies; this module only sends them.

mod file;
mod groups;
mod people;
mod pins;
mod several;
mod trials;

use clap::Subcommand;
use comity_client::StatusCode;
use comity_client::answer::{Policy, PolicyCheck, Simulation};
use comity_core::counted;
use comity_core::members::party_group::PartyOrGroup;
use comity_core::{MemberId, RecordId};
use comity_offline::failure::Failure;
use comity_offline::page::{Page, clean, table};
use serde::Serialize;

use self::file::{COMMENT, read_policy};
use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument;
use crate::records::draft_file::{VersionedDocument, with_version_line, without_version_line};
use crate::sharing::party_groups::{self, party_or_group};

/// The same example and schema files that the node's policy crate uses.
const EXAMPLE: &str = include_str!("../../../../node/policy/src/example.cedar");
const SCHEMA: &str = include_str!("../../../../node/policy/src/comity.cedarschema");
/// The most versions that are listed.
const HISTORY_MAX: usize = 10_000;

/// The verbs of `comity policy`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum PolicyCommand {
    /// Check a policy on the node without applying it
    #[command(
        after_long_help = "Examples:\n  comity policy check --example > de.cedar\n  comity policy check --schema\n  comity policy check --party DE de.cedar\n  generate-policy | comity policy check --party DE -"
    )]
    Check {
        /// The partners: codes, or groups such as @all
        #[arg(long, value_name = "PARTY", value_delimiter = ',', value_parser = party_or_group, required_unless_present_any = ["example", "schema"])]
        party: Vec<PartyOrGroup>,
        /// The policy, Cedar; `-` reads stdin
        #[arg(value_name = "FILE", required_unless_present_any = ["example", "schema"])]
        file: Option<String>,
        /// Print an example policy to start from
        #[arg(long, conflicts_with_all = ["party", "file", "schema"])]
        example: bool,
        /// Print the Cedar schema: the names that a policy can use, and what each means
        #[arg(long, conflicts_with_all = ["party", "file"])]
        schema: bool,
    },
    /// Run test cases against the policies in force, or with one partner's policy replaced
    ///
    /// Each case names a partner, a record and the expected result. The exit code is 8 if a case fails.
    #[command(
        after_long_help = "Examples:\n  comity policy test --example > cases.yaml\n  comity policy test cases.yaml\n  comity policy test cases.yaml --party DE --with de.cedar"
    )]
    Test {
        /// The cases, YAML or JSON; `-` reads stdin
        #[arg(value_name = "CASES", required_unless_present = "example")]
        cases: Option<String>,
        /// The partner whose policy is replaced for the test
        #[arg(long, value_name = "PARTY", requires = "with")]
        party: Option<MemberId>,
        /// The policy to use instead, Cedar
        #[arg(long, value_name = "FILE", requires = "party")]
        with: Option<String>,
        /// Print example cases to start from
        #[arg(long, conflicts_with_all = ["cases", "party"])]
        example: bool,
    },
    /// Explain how much of a record a partner may see: which rules and policies apply, and what is missing
    #[command(after_long_help = "Examples:\n  comity policy explain FR-P-8K3M9QXT2V4N6R7W --party DE")]
    Explain {
        /// The record
        record: RecordId,
        /// The partner
        #[arg(long, value_name = "PARTY")]
        party: MemberId,
    },
    /// Show what a policy would change for all stored records, without applying it
    #[command(after_long_help = "Examples:\n  comity policy simulate --party DE de.cedar")]
    Simulate {
        /// The partners: codes, or groups such as @all
        #[arg(long, value_name = "PARTY", value_delimiter = ',', value_parser = party_or_group, required = true)]
        party: Vec<PartyOrGroup>,
        /// The policy, Cedar; `-` reads stdin
        #[arg(value_name = "FILE")]
        file: String,
    },
    /// Apply a policy; another person must approve
    ///
    /// The policy must be valid. The old one stays in force until the new one is approved. A file from `show
    /// --document` is refused if another version has come into force since.
    ///
    /// A policy for several partners names none of them: it has only `principal`. It is one approval, and is applied to
    /// all or none. In PowerShell, put quotes around a list or a group.
    #[command(
        after_long_help = "Examples:\n  comity policy apply --party DE de.cedar\n  comity policy apply --party DE,CA shared.cedar\n  comity policy apply --party \"@all\" shared.cedar"
    )]
    Apply {
        /// The partners: codes, or groups such as @all
        #[arg(long, value_name = "PARTY", value_delimiter = ',', value_parser = party_or_group, required = true)]
        party: Vec<PartyOrGroup>,
        /// The policy, Cedar; `-` reads stdin
        #[arg(value_name = "FILE")]
        file: String,
    },
    /// Show the policy in force for a partner
    Show {
        /// The partner
        #[arg(long, value_name = "PARTY")]
        party: MemberId,
        /// Which version [default: the one in force]
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(i64).range(1..))]
        number: Option<i64>,
        /// Print only the text and the version that it would replace, to edit and give to `comity policy apply`
        #[arg(long)]
        document: bool,
    },
    /// List the policies in force
    List,
    /// Confirm that the clearances and policies which a restore has brought back are still right
    ///
    /// First check them, and apply again what was changed after the backup. This ends the warning POLICIES_UNCONFIRMED.
    #[command(after_long_help = "Examples:\n  comity policy people\n  comity policy list\n  comity policy confirm")]
    Confirm,
    /// Groups of partners, such as @eu, for policies, markings and shares
    #[command(subcommand)]
    Group(groups::GroupCommand),
    /// List every version of a policy that was ever in force: when, and by whom
    History {
        /// The partner, or this member's own code for the clearances of its people
        #[arg(long, value_name = "PARTY")]
        party: MemberId,
    },
    /// Show the clearances of this member's own people, or change them; another person must approve a change
    #[command(
        after_long_help = "Examples:\n  comity policy people\n  comity policy people --example > people.yaml\n  comity policy people --apply people.yaml"
    )]
    People {
        /// Apply the clearances in this file, YAML or JSON; `-` reads stdin
        #[arg(long, value_name = "FILE")]
        apply: Option<String>,
        /// Print example clearances to start from
        #[arg(long, conflicts_with = "apply")]
        example: bool,
        /// Print the clearances in force and their version, to edit and give to --apply
        #[arg(long, conflicts_with_all = ["apply", "example"])]
        document: bool,
    },
    /// Show the keys that the node admits under each name and role, or change them; another person must approve
    ///
    /// Whoever has your authority's key can issue a certificate in any name. With pinning on, it opens nothing.
    #[command(after_long_help = "Examples:\n  comity policy pins\n  comity policy pins --document > pins.yaml\n  \
        comity policy pins --apply pins.yaml")]
    Pins(pins::PinsOptions),
}

pub(crate) async fn run(command: PolicyCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        PolicyCommand::Check { party, file: Some(file), .. } => {
            let text = read_policy(&file)?;
            check(session, &party, text, &file).await
        }
        PolicyCommand::Check { schema: true, .. } => session.output.line(SCHEMA),
        PolicyCommand::Check { .. } => session.output.line(EXAMPLE),
        PolicyCommand::Apply { party, file } => match several::only_party(&party) {
            Some(party) => apply(session, party, &file).await,
            None => several::apply(session, party, &file).await,
        },
        PolicyCommand::Test { example: true, .. } => session.output.line(trials::CASES_EXAMPLE),
        PolicyCommand::Test { cases, party, with, .. } => {
            trials::test(session, cases.as_deref().unwrap_or("-"), party.zip(with)).await
        }
        PolicyCommand::Explain { record, party } => trials::explain(session, record, party).await,
        PolicyCommand::Simulate { party, file } => match several::only_party(&party) {
            Some(party) => trials::simulate(session, party, &file).await,
            None => several::simulate(session, party, &file).await,
        },
        PolicyCommand::Show { party, number, document } => {
            let node = session.node().await?;
            let asked = CallContext::about(format!("policy for {party}"), "comity policy list");
            let get = async |number| Policy::get(&node, party, number).await.map_err(|error| asked.refused(error));
            let policy = get(number.unwrap_or(0)).await?;
            if !document {
                return show(session, &policy);
            }
            // An older text replaces the version in force, too.
            let in_force = if number.is_some() { get(0).await?.version } else { policy.version };
            session.output.line(&with_version_line(&policy.text, COMMENT, in_force))
        }
        PolicyCommand::List => list(session).await,
        PolicyCommand::Confirm => confirm(session).await,
        PolicyCommand::Group(command) => groups::run(command, session).await,
        PolicyCommand::History { party } => history(session, party).await,
        PolicyCommand::Pins(options) => pins::run(options, session).await,
        PolicyCommand::People { example: true, .. } => session.output.line(people::EXAMPLE),
        PolicyCommand::People { apply: Some(file), .. } => people::apply(session, &file).await,
        PolicyCommand::People { document, .. } => people::show(session, document).await,
    }
}

async fn apply(session: &mut Session<'_>, party: MemberId, file: &str) -> Result<(), Failure> {
    let VersionedDocument { version, document: text } = without_version_line(&read_policy(file)?, COMMENT);
    let node = session.node().await?;
    let approval = Policy::apply(&node, party, text.clone(), version).await.map_err(|error| {
        let next = if error.code() == Some(StatusCode::Aborted) {
            format!("comity policy show --party {party} --document")
        } else {
            format!("comity policy check --party {party} {file}")
        };
        CallContext::about(format!("policy for {party}"), next).refused(error)
    })?;
    approve::report_pending(session, &node, approval, |_| false).await?;
    // The approval exists already, so a failed simulation is ignored.
    if let Ok(Simulation { lost: lost @ 1.., .. }) = Simulation::get(&node, party, text).await {
        session.output.note(&format!(
            "warning: under this policy, {party} loses all or a part of {}\nnext:  comity policy simulate --party {party} {file}",
            counted(lost, "record")
        ));
    }
    Ok(())
}

async fn check(session: &mut Session<'_>, named: &[PartyOrGroup], text: String, file: &str) -> Result<(), Failure> {
    let parties = party_groups::expand_for_policy(session, named).await?;
    let party = several::as_argument(named);
    let node = session.node().await?;
    let asked = CallContext::about(format!("policy for {party}"), "comity policy list");
    let mut checked: Option<PolicyCheck> = None;
    // A text that is valid for two partners names neither, so it is valid for all.
    for partner in parties.into_iter().take(2) {
        if checked.as_ref().is_none_or(|checked| checked.valid) {
            checked = Some(PolicyCheck::get(&node, partner, text.clone()).await.map_err(|error| asked.refused(error))?);
        }
    }
    let view = checked.ok_or_else(|| Failure::usage("--party: name a partner"))?;
    session.output.show(&view, |_| {
        let mut text = match view.valid {
            true if view.policy_ids.is_empty() => format!("valid, and without any policy: {party} would see nothing"),
            true => {
                let policies = counted(view.policy_ids.len(), "policy");
                format!("valid: {policies} for {party}: {}", view.policy_ids.join(", "))
            }
            false => format!("not valid, {}:", counted(view.problems.len(), "problem")),
        };
        for line in view
            .problems
            .iter()
            .map(|p| format!("\n  {p}"))
            .chain(view.warnings.iter().map(|w| format!("\n  warning: {w}")))
        {
            text.push_str(&line);
        }
        clean(&text)
    })?;
    if view.valid {
        session.output.note(&format!("next:  comity policy apply --party {party} {file}"));
        return Ok(());
    }
    Err(Failure::error(format!("{file}: this policy for {party} is not valid; the one in force stays"))
        .next(format!("correct it, then comity policy check --party {party} {file}")))
}

fn show(session: &mut Session<'_>, view: &Policy) -> Result<(), Failure> {
    session.output.show(view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("Policy for {}, version {}", view.party, view.version));
        page.field("applied", time_argument::local(view.apply_time));
        page.field("author", crate::connection::wire::person(&view.author));
        page.field("approver", view.approver.to_string());
        page.field("sha256", &view.sha256);
        page.field("policies", view.policy_ids.join(", "));
        page.line("");
        page.line(&view.text);
        page.finish()
    })
}

async fn confirm(session: &mut Session<'_>) -> Result<(), Failure> {
    let (node, asked) = (session.node().await?, CallContext::about("policies", "comity policy list"));
    let confirmed = Policy::confirm_restored(&node).await.map_err(|error| asked.refused(error))?;
    let mut lines = Vec::from_iter(confirmed.people.then(|| "confirmed: the table of people".to_owned()));
    lines.extend(confirmed.partners.iter().map(|party| format!("confirmed: the policy for {party}")));
    lines.extend(confirmed.imports.then(|| "confirmed: the names that may only import, read or draft".to_owned()));
    session.output.show(&confirmed, |_| {
        if lines.is_empty() { "nothing waits for confirmation".to_owned() } else { lines.join("\n") }
    })
}

async fn list(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("policies", "comity node status");
    let policies = Policy::in_force(&node).await.map_err(|error| asked.refused(error))?;
    show_all(session, &PoliciesView { policies })?;
    groups::note_all_undecided(session, &node).await
}

async fn history(session: &mut Session<'_>, party: MemberId) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about(format!("policies for {party}"), "comity policy list");
    let policies = Policy::history(&node, party, HISTORY_MAX).await.map_err(|error| asked.refused(error))?;
    let view = PoliciesView { policies };
    show_all(session, &view)?;
    match view.policies.first() {
        Some(newest) => {
            let number = newest.version;
            session.output.note(&format!("next:  comity policy show --party {party} --number {number}"));
        }
        None => session.output.note(&format!("no policy for {party} was ever in force")),
    }
    Ok(())
}

fn show_all(session: &mut Session<'_>, view: &PoliciesView) -> Result<(), Failure> {
    session.output.show(view, |style| {
        let rows = view.policies.iter().map(|p| {
            let applied = time_argument::local(p.apply_time);
            let sha256 = wire::digits(&p.sha256);
            let (author, approver) = (wire::short_id(&p.author.to_string()), wire::short_id(&p.approver.to_string()));
            vec![p.party.to_string(), p.version.to_string(), applied, author, approver, sha256, p.policy_ids.join(", ")]
        });
        table(style, &["PARTY", "VERSION", "APPLIED", "AUTHOR", "APPROVER", "SHA256", "POLICIES"], rows.collect())
    })
}

#[derive(Debug, Clone, Serialize)]
struct PoliciesView {
    policies: Vec<Policy>,
}
