//! Tests, explains and simulates policies.

use comity_client::answer::{AccessLevel, Explanation, PolicyState, PolicyTest, Simulation, Truth};
use comity_core::counted;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::{MemberId, RecordId, RecordKind, Role};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, clean, table};
use serde_json::Value;

use super::file::read_policy;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::records::show_command;
use crate::sharing::{party_groups, policy_preview};

/// Examples of test cases.
pub(super) const CASES_EXAMPLE: &str = include_str!("cases.yaml");

pub(super) async fn test(
    session: &mut Session<'_>,
    cases: &str,
    replacement: Option<(MemberId, String)>,
) -> Result<(), Failure> {
    let document: Value = party_groups::read_as(session, cases, "comity policy test --example").await?;
    let node = session.node().await?;
    let replacement = replacement.map(|(party, file)| read_policy(&file).map(|text| (party, text))).transpose()?;
    let asked = CallContext::about("cases", "comity policy test --example");
    let view = PolicyTest::run(&node, &document, replacement).await.map_err(|error| asked.refused(error))?;
    ensure_valid(&view.problems)?;
    let failed = view.cases.iter().filter(|case| !case.passed).count();
    session.output.show(&view, |style| {
        let rows = view.cases.iter().map(|case| {
            let result = if case.passed { "ok" } else { "FAILED" };
            let found = case.found.map_or("not in the member list", AccessLevel::as_str);
            vec![
                result.to_owned(),
                case.name.clone(),
                case.party.to_string(),
                case.expected.to_string(),
                found.to_owned(),
                case.because.join(", "),
            ]
        });
        table(style, &["RESULT", "CASE", "PARTY", "EXPECTED", "FOUND", "REASON"], rows.collect())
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
    let lines: String = problems.iter().map(|problem| format!("\n  {}", clean(problem))).collect();
    Err(Failure::error(format!("the policy is not valid:{lines}")).next("comity policy check --party PARTY FILE"))
}

pub(super) async fn explain(session: &mut Session<'_>, record: RecordId, party: MemberId) -> Result<(), Failure> {
    let node = session.node().await?;
    // Operators may not list policies, and policy officers may not list records.
    let look = match node.caller().role() {
        Role::Policy => "comity policy list".to_owned(),
        _ => show_command(record),
    };
    let asked = CallContext::about(format!("{record} for {party}"), look);
    let view = Explanation::get(&node, record, party).await.map_err(|error| asked.refused(error))?;
    session.output.show(&view, |style| page(style, &view))?;
    let mut obstacles = view.missing.iter().filter_map(|missing| missing.code.as_ref());
    if let Some(next) = obstacles.find_map(|obstacle| next_step(record, obstacle)) {
        session.output.note(&format!("next:  {next}"));
    }
    Ok(())
}

/// The command that removes an obstacle or shows more about it, if there is one.
fn next_step(record: RecordId, obstacle: &Obstacle) -> Option<String> {
    match obstacle {
        Obstacle::NotOriginator { .. } => {
            Some(format!("a desk officer runs  comity release request {record} --to PARTY --purpose TEXT"))
        }
        Obstacle::NotShared { party }
        | Obstacle::BeforeExpulsion { party }
        | Obstacle::UnseenCondition { party }
        | Obstacle::ShareWithheld { party }
        | Obstacle::ShareExpired { party, .. } => {
            // Other records are sent by the command that makes them.
            matches!(record.kind(), RecordKind::Proposal | RecordKind::Incident | RecordKind::Evidence)
                .then(|| format!("a desk officer runs  comity {} share {record} --with {party}", record.kind()))
        }
        Obstacle::DocumentVersion { party, .. } => {
            Some(format!("ask {party} to upgrade its node; comity node status shows each partner's document version"))
        }
        Obstacle::NoPolicy { .. } => Some("comity policy check --example".to_owned()),
        Obstacle::Suspended { .. }
        | Obstacle::Expelled { .. }
        | Obstacle::AboveCeiling { .. }
        | Obstacle::Addressed { .. }
        | Obstacle::NotReleasable { .. }
        | Obstacle::Withdrawn { .. }
        | Obstacle::VersionLost { .. }
        | Obstacle::Annulled { .. }
        | Obstacle::ShareFrozen { .. }
        | Obstacle::PolicyError { .. }
        | Obstacle::Forbidden { .. }
        | Obstacle::NotPermitted { .. }
        | Obstacle::WithoutProposal { .. }
        | Obstacle::Undecided
        | Obstacle::EndedByNewPolicy => None,
    }
}

fn page(style: &Style, view: &Explanation) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("{} for {}", view.record, view.party));
    for action in &view.actions {
        let word = if action.allow { "yes" } else { "no" };
        let until = action.until.map(|until| format!(", until {until}")).unwrap_or_default();
        let because = if action.because == ["share-again"] { "paused".to_owned() } else { action.because.join(", ") };
        page.field(action.action.as_str(), format!("{word}: {because}{until}"));
    }
    page.heading("Hard rules, which no policy overrides");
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
            let result = match (policy.applies, &policy.ended) {
                (_, Some(expired)) => format!("expired {expired}"),
                (Truth::True, None) => effect.to_owned(),
                (Truth::False, None) => format!("does not apply: it {effect} only if the marked conditions are met"),
                (Truth::Error, None) => "error: everything is denied".to_owned(),
                (Truth::Unknown, None) => "unknown result".to_owned(),
            };
            page.line(&format!("  {}: {result}", policy.id));
            for condition in &policy.conditions {
                let word = if condition.unless { "unless" } else { "when" };
                for conjunct in &condition.conjuncts {
                    let holds = (conjunct.truth == Truth::True) != condition.unless;
                    page.line(&format!("    {} {word} {}", if holds { " " } else { "×" }, conjunct.text));
                }
            }
        }
    }
    page.heading(if view.missing.is_empty() { "Nothing is missing" } else { "What is missing" });
    view.missing.iter().for_each(|missing| page.prose(&missing.english));
    page.finish()
}

pub(super) async fn simulate(session: &mut Session<'_>, party: MemberId, file: &str) -> Result<(), Failure> {
    let text = read_policy(file)?;
    let node = session.node().await?;
    let asked =
        CallContext::about(format!("policy for {party}"), format!("comity policy check --party {party} {file}"));
    let view = Simulation::get(&node, party, text).await.map_err(|error| asked.refused(error))?;
    ensure_valid(&view.problems)?;
    session.output.show(&view, |style| {
        let mut text = format!(
            "{party} would see more of {} and less of {}, of {} that concern it and that you are cleared for",
            counted(view.gained, "record"),
            counted(view.lost, "record"),
            view.considered
        );
        if !view.changes.is_empty() {
            text.push('\n');
            text.push_str(&policy_preview::changes(style, &view.changes, view.unnamed));
        }
        text
    })?;
    crate::approvals::approve::warnings::caution(session, &view.cautions);
    session.output.note(&format!("nothing was applied\nnext:  comity policy apply --party {party} {file}"));
    Ok(())
}

#[cfg(test)]
mod tests {
    use comity_core::records::document::DocumentVersion;

    use super::*;

    #[test]
    fn the_next_step_follows_from_the_code_and_the_kind_of_record() {
        let party = "DE".parse().unwrap();
        let [evidence, opinion] = ["FR-E-8K3M9QXT2V4N6R7W", "FR-O-8K3M9QXT2V4N6R7W"].map(|id| id.parse().unwrap());
        assert_eq!(
            next_step(evidence, &Obstacle::NotShared { party }).as_deref(),
            Some("a desk officer runs  comity evidence share FR-E-8K3M9QXT2V4N6R7W --with DE")
        );
        assert_eq!(next_step(opinion, &Obstacle::NotShared { party }), None);
        let too_old =
            Obstacle::DocumentVersion { party, needed: DocumentVersion::CURRENT, supported: DocumentVersion::FIRST };
        assert!(next_step(evidence, &too_old).unwrap().starts_with("ask DE to upgrade its node"));
    }
}
