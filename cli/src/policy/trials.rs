//! Tests, explains and simulates policies.

use comity_client::answer::{CaseOutcome, Explanation, PolicyState, Simulation};
use comity_core::counted;
use comity_core::{MemberId, RecordId, Role};
use comity_proto::v1;
use serde::Serialize;
use serde_json::Value;

use super::file::read_policy;
use crate::draft_file;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::page::{Page, Style, clean, table};
use crate::records::show_command;
use crate::refusal::Asked;
use crate::session::Session;

/// Examples of test cases.
pub(super) const CASES_EXAMPLE: &str = include_str!("cases.yaml");

pub(super) async fn test(
    session: &mut Session<'_>,
    cases: &str,
    replaced: Option<(MemberId, String)>,
) -> Result<(), Failure> {
    let document: Value =
        draft_file::read_as(cases).map_err(|e| Failure::error(e).next("comity policy test --example"))?;
    let node = session.node().await?;
    let (party, text) = match replaced {
        Some((party, file)) => (party.to_string(), read_policy(&file)?),
        None => Default::default(),
    };
    let request = v1::TestPolicyRequest { cases: comity_core::canonical::to_vec(&document), party, text };
    let asked = Asked::about("cases", "comity policy test --example");
    let answer = node.policies().test_policy(request).await.map_err(|s| asked.refused(s))?.into_inner();
    ensure_valid(&answer.problems)?;
    let view = TestView { cases: answer.outcomes.into_iter().map(CaseOutcome::from).collect() };
    let failed = view.cases.iter().filter(|case| !case.passed).count();
    session.output.show(&view, |style| {
        let rows = view.cases.iter().map(|case| {
            let result = if case.passed { "ok" } else { "FAILED" };
            let found = if case.found.is_empty() { "not in the roster" } else { &case.found };
            vec![
                result.to_owned(),
                case.name.clone(),
                case.party.clone(),
                case.expected.clone(),
                found.to_owned(),
                case.because.join(","),
            ]
        });
        table(style, &["RESULT", "CASE", "PARTY", "EXPECTED", "FOUND", "BECAUSE"], rows.collect())
    })?;
    if failed > 0 {
        let message = format!("{failed} of {} failed", counted(view.cases.len(), "case"));
        return Err(Failure::new(Exit::VerificationFailed, message).next("comity policy explain RECORD --party PARTY"));
    }
    session.output.note(&format!("as expected: {}", counted(view.cases.len(), "case")));
    Ok(())
}

fn ensure_valid(problems: &[String]) -> Result<(), Failure> {
    if problems.is_empty() {
        return Ok(());
    }
    let said: String = problems.iter().map(|problem| format!("\n  {}", clean(problem))).collect();
    Err(Failure::error(format!("the policy is not valid:{said}")).next("comity policy check --party PARTY FILE"))
}

pub(super) async fn explain(session: &mut Session<'_>, record: RecordId, party: MemberId) -> Result<(), Failure> {
    let node = session.node().await?;
    let request = v1::ExplainReleaseRequest { record: record.to_string(), party: party.to_string() };
    // Operators may not list policies, and policy officers may not list records.
    let look = match node.caller().role() {
        Role::Policy => "comity policy list".to_owned(),
        _ => show_command(record),
    };
    let asked = Asked::about(format!("{record} for {party}"), look);
    let answer = node.policies().explain_release(request).await.map_err(|s| asked.refused(s))?.into_inner();
    let view = Explanation::of(record, party, answer);
    session.output.show(&view, |style| page(style, &view))
}

fn page(style: &Style, view: &Explanation) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("{} for {}", view.record, view.party));
    for action in &view.actions {
        let word = if action.allow { "yes" } else { "no" };
        let until = action.until.map(|until| format!(", until {until}")).unwrap_or_default();
        page.field(&action.action, format!("{word}: {}{until}", action.because.join(", ")));
    }
    page.heading("Hard rules, which no policy lifts");
    for rule in &view.rules {
        page.field(rule.rule.trim_start_matches("hard:"), if rule.forbids { "FORBIDS" } else { "passes" });
    }
    for action in &view.actions {
        let policies: Vec<&PolicyState> = action.policies.iter().filter(|policy| policy.covers).collect();
        if policies.is_empty() {
            continue;
        }
        page.heading(&format!("Policies on {}", action.action));
        for policy in policies {
            let effect = if policy.permits { "permits" } else { "forbids" };
            let said = match (policy.applies.as_str(), &policy.ended) {
                (_, Some(ended)) => format!("ended {ended}"),
                ("true", None) => effect.to_owned(),
                ("false", None) => format!("does not apply: it {effect}, but for what is marked"),
                (other, None) => format!("{other}: everything is denied"),
            };
            page.line(&format!("  {}: {said}", policy.id));
            for condition in &policy.conditions {
                let word = if condition.unless { "unless" } else { "when" };
                for conjunct in &condition.conjuncts {
                    let holds = (conjunct.truth == "true") != condition.unless;
                    page.line(&format!("    {} {word} {}", if holds { " " } else { "×" }, conjunct.text));
                }
            }
        }
    }
    page.heading(if view.missing.is_empty() { "Nothing is missing" } else { "What is missing" });
    view.missing.iter().for_each(|missing| page.prose(missing));
    page.finish()
}

pub(super) async fn simulate(session: &mut Session<'_>, party: MemberId, file: &str) -> Result<(), Failure> {
    let text = read_policy(file)?;
    let node = session.node().await?;
    let asked = Asked::about(format!("policy for {party}"), format!("comity policy check --party {party} {file}"));
    let view = Simulation::get(&node, party.as_str(), text).await.map_err(|s| asked.refused(s))?;
    ensure_valid(&view.problems)?;
    session.output.show(&view, |style| {
        let mut text = format!(
            "{party} would see more of {} and less of {}, of {} that concern it",
            counted(view.gained, "record"),
            counted(view.lost, "record"),
            view.considered
        );
        if !view.changes.is_empty() {
            let rows = view.changes.iter().map(|c| {
                vec![c.record.clone(), c.banner.clone(), c.before.clone(), c.after.clone(), c.because.join(",")]
            });
            text.push_str("\n\n");
            text.push_str(&table(style, &["RECORD", "MARKING", "NOW", "THEN", "BECAUSE"], rows.collect()));
        }
        text
    })?;
    if view.unnamed > 0 {
        session.output.note(&format!("counted and not named here: {}", counted(view.unnamed, "change")));
    }
    session.output.note(&format!("nothing was applied\nnext:  comity policy apply --party {party} {file}"));
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct TestView {
    cases: Vec<CaseOutcome>,
}
