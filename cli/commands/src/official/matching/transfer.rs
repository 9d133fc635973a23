//! `comity match export` and `comity match import`: a member takes over another's scope and decisions.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use comity_client::Node;
use comity_client::answer::{MatchPair, MatchPairResult, MatchedSubject, ScopeVersion};
use comity_core::MemberId;
use comity_core::official::scope::{Concern, Scope};
use comity_core::subjects::subject::SourceRecord;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use comity_system::file::read_bounded;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use super::candidates::decisions_in_force;
use super::shown::{self, Confirmation};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

const FORMAT: &str = "comity-decisions-1";
const FILE_MAX_BYTES: u64 = 32 * 1024 * 1024;
/// The key of a rule's reason.
const REASON: &str = "because";

/// The options of `comity match import`.
#[derive(Debug, Clone, Args)]
pub(crate) struct ImportOptions {
    /// The file that the other member exported
    file: PathBuf,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// A member's scope and decisions, without reasons, authors and times.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct DecisionsFile {
    format: String,
    member: MemberId,
    #[serde(default)]
    include: Vec<Map<String, Value>>,
    #[serde(default)]
    exclude: Vec<Map<String, Value>>,
    #[serde(default)]
    same: Vec<[String; 2]>,
    #[serde(default)]
    different: Vec<[String; 2]>,
}

pub(super) async fn export(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let (scope, _) = own_scope(&node).await?;
    let decisions = decisions_in_force(&node).await?;
    let pairs = |is_same: bool| {
        let decisions = decisions.iter().rev().filter(|it| it.is_same == is_same);
        decisions.map(|it| [it.a.to_string(), it.b.to_string()]).collect()
    };
    let file = DecisionsFile {
        format: FORMAT.to_owned(),
        member: node.member(),
        include: scope.include.iter().map(without_reason).collect(),
        exclude: scope.exclude.iter().map(without_reason).collect(),
        same: pairs(true),
        different: pairs(false),
    };
    session.output.line(&format!("{:#}", json!(file)))
}

fn without_reason(rule: &impl Serialize) -> Map<String, Value> {
    let mut fields = json!(rule).as_object().cloned().unwrap_or_default();
    fields.remove(REASON);
    fields
}

/// The scope and the pairs of a file. Each rule gets this reason.
fn parse(text: &str, reason: &str) -> Result<(MemberId, Scope, Vec<MatchPair>), String> {
    let mut file: DecisionsFile = serde_json::from_str(text).map_err(|error| error.to_string())?;
    if file.format != FORMAT {
        return Err(format!("expected the format {FORMAT}"));
    }
    for rule in file.include.iter_mut().chain(&mut file.exclude) {
        rule.insert(REASON.to_owned(), reason.into());
    }
    let scope = json!({"include": file.include, "exclude": file.exclude});
    let scope = serde_json::from_value(scope).map_err(|error| error.to_string())?;
    let record = |text: &str| text.parse::<SourceRecord>().map_err(|error| format!("{text}: {error}"));
    let mut pairs = Vec::new();
    // Different subjects come first: they can undo automatic joins, which would otherwise contradict other pairs.
    for (records, is_same) in [(&file.different, false), (&file.same, true)] {
        for [a, b] in records {
            pairs.push(MatchPair { a: record(a)?, b: record(b)?, is_same });
        }
    }
    Ok((file.member, scope, pairs))
}

#[derive(Debug, Clone, Serialize)]
struct ImportView {
    /// The member that the file names as its author.
    member: MemberId,
    /// The value for `--shown`.
    code: String,
    is_stored: bool,
    rules: Vec<RuleResult>,
    pairs: Vec<MatchPairResult>,
}

#[derive(Debug, Clone, Serialize)]
struct RuleResult {
    rule: String,
    /// The subject of the record that the rule names, if it names one.
    name: String,
    outcome: RuleOutcome,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum RuleOutcome {
    New,
    AlreadyDecided,
    NotImported,
    Contradicts,
}

pub(super) async fn import(options: &ImportOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let ImportOptions { file, confirmation } = options;
    let wrong = |problem: String| Failure::error(format!("{}: not a file of decisions: {problem}", file.display()));
    let bytes = read_bounded(file, FILE_MAX_BYTES)?;
    let text = comity_import::text::decode(&bytes).map_err(|error| wrong(error.to_string()))?;
    let (member, theirs, pairs) = parse(&text, &confirmation.reason).map_err(wrong)?;
    let invalid = || Failure::error(format!("{}: its rules, or --reason, are invalid", file.display()));
    theirs.check().map_err(|violations| invalid().fields(&violations))?;

    let node = session.node_for_long().await?;
    let (own, version) = own_scope(&node).await?;
    session.output.working("comparing the decisions");
    let names = names(&node, &theirs, &confirmation.reason).await?;
    let (scope, rules) = merge(&node, &own, theirs, &names).await?;
    scope.check().map_err(|violations| invalid().fields(&violations))?;
    let pairs = shown::preview(&node, &pairs, &confirmation.reason).await?;
    let new_rules: Vec<String> = rules
        .iter()
        .filter(|it| it.outcome == RuleOutcome::New)
        .map(|it| format!("{}\t{}", it.rule, it.name))
        .collect();
    if !new_rules.is_empty() {
        report_change(&node, &scope, session).await?;
    }
    let mut view = ImportView { member, code: shown::code(&pairs, &new_rules), is_stored: false, rules, pairs };

    let style = session.output.style();
    let as_table = |view: &ImportView| table(&style, &["NAME", "DECISION", "RESULT"], view.rows());
    let count_new = |view: &ImportView| new_rules.len() + shown::new(&view.pairs).count();
    if confirmation.needs_answer(count_new(&view)) && confirmation.is_given(&view.code, &as_table(&view), session)? {
        if !new_rules.is_empty() {
            ScopeVersion::apply(&node, &scope, version).await.map_err(|error| call_context().refused(error))?;
        }
        shown::store(&node, &mut view.pairs, &confirmation.reason).await?;
        view.is_stored = true;
    }
    session.output.show(&view, |_| as_table(&view))?;
    session.output.note(&shown::summary(
        count_new(&view),
        view.rules.len() + view.pairs.len(),
        &view.code,
        view.is_stored,
    ));
    Ok(())
}

/// Adds the other member's rules to the own scope, without those that conflict with it or name an unknown record.
async fn merge(
    node: &Node,
    own: &Scope,
    theirs: Scope,
    names: &BTreeMap<SourceRecord, String>,
) -> Result<(Scope, Vec<RuleResult>), Failure> {
    let (mut scope, mut results) = (own.clone(), Vec::new());
    let mut includes: Vec<_> = own.include.iter().map(without_reason).collect();
    let excluded: Vec<&SourceRecord> = own.exclude.iter().map(|rule| &rule.record).collect();
    let included = own.include.iter().filter(|rule| matches!(rule.concern, Concern::Record(_)));
    let included: Vec<&SourceRecord> = included.filter_map(|rule| rule.concern.record()).collect();
    for rule in theirs.include {
        let fields = without_reason(&rule);
        let name = rule.concern.record().map(|record| names.get(record));
        let outcome = match &rule.concern {
            _ if includes.contains(&fields) => RuleOutcome::AlreadyDecided,
            _ if name == Some(None) => RuleOutcome::NotImported,
            Concern::Record(record) if is_one_of(node, record, &excluded).await? => RuleOutcome::Contradicts,
            _ => RuleOutcome::New,
        };
        let name = name.flatten().cloned().unwrap_or_default();
        results.push(RuleResult { rule: format!("include {}", rule.concern), name, outcome });
        if outcome == RuleOutcome::New {
            includes.push(fields);
            scope.include.push(rule);
        }
    }
    for rule in theirs.exclude {
        let name = names.get(&rule.record);
        let outcome = if scope.exclude.iter().any(|it| it.record == rule.record) {
            RuleOutcome::AlreadyDecided
        } else if name.is_none() {
            RuleOutcome::NotImported
        } else if is_one_of(node, &rule.record, &included).await? {
            RuleOutcome::Contradicts
        } else {
            RuleOutcome::New
        };
        let name = name.cloned().unwrap_or_default();
        results.push(RuleResult { rule: format!("exclude record {}", rule.record), name, outcome });
        if outcome == RuleOutcome::New {
            scope.exclude.push(rule);
        }
    }
    Ok((scope, results))
}

/// Whether the subject of a record is also that of one of the others.
async fn is_one_of(node: &Node, record: &SourceRecord, others: &[&SourceRecord]) -> Result<bool, Failure> {
    if others.is_empty() {
        return Ok(false);
    }
    let subject = MatchedSubject::get(node, record).await;
    let subject =
        subject.map_err(|error| CallContext::about(record.to_string(), "comity import lists").refused(error))?;
    Ok(subject.records.iter().any(|it| others.contains(&&it.record)))
}

impl ImportView {
    fn rows(&self) -> Vec<Vec<String>> {
        let rules = self.rules.iter().map(|result| {
            let outcome = match result.outcome {
                RuleOutcome::New if self.is_stored => "stored",
                RuleOutcome::New => "new",
                RuleOutcome::AlreadyDecided => "left out, already decided",
                RuleOutcome::NotImported => "left out, not imported",
                RuleOutcome::Contradicts => "left out, contradicts your scope",
            };
            vec![result.name.clone(), result.rule.clone(), outcome.to_owned()]
        });
        let pairs = self.pairs.iter().map(|result| {
            let MatchPair { a, b, is_same } = &result.pair;
            let decision = format!("{} {a} {b}", if *is_same { "same" } else { "different" });
            vec![format!("{} / {}", result.name_a, result.name_b), decision, shown::outcome(result, self.is_stored)]
        });
        rules.chain(pairs).collect()
    }
}

fn call_context() -> CallContext {
    CallContext::about("scope", "comity gaps scope show")
}

/// The rules in force, and the version of the scope. A rule about a reused record id is left out: stored again, it would apply to the id's
/// new subject.
async fn own_scope(node: &Node) -> Result<(Scope, u64), Failure> {
    ScopeVersion::to_change(node).await.map_err(|error| call_context().refused(error))
}

/// Says how many subjects a new scope adds and removes, and warns of rules that are too broad.
async fn report_change(node: &Node, scope: &Scope, session: &mut Session<'_>) -> Result<(), Failure> {
    let preview = ScopeVersion::preview(node, Some(scope)).await.map_err(|error| call_context().refused(error))?;
    let added = comity_core::counted(preview.added, "subject");
    session.output.note(&format!("the new rules add {added} to your scope, and remove {}", preview.removed));
    for rule in preview.rules.iter().filter(|rule| rule.is_too_broad) {
        session.output.note(&format!("warning: the rule `{}` brings in {} subjects", rule.rule, rule.subjects));
    }
    Ok(())
}

/// The names of the subjects of the imported records that the rules name. The preview of a pair has them, for many records in one call.
async fn names(node: &Node, scope: &Scope, reason: &str) -> Result<BTreeMap<SourceRecord, String>, Failure> {
    let records = scope
        .include
        .iter()
        .filter_map(|rule| rule.concern.record())
        .chain(scope.exclude.iter().map(|rule| &rule.record));
    let pairs: Vec<_> =
        records.map(|record| MatchPair { a: record.clone(), b: record.clone(), is_same: true }).collect();
    let found = shown::preview(node, &pairs, reason).await?.into_iter().filter(|result| !result.name_a.is_empty());
    Ok(found.map(|result| (result.pair.a, result.name_a)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_get_the_reason_of_the_member_that_takes_them_over() {
        let file = json!({"format": FORMAT, "member": "FR", "include": [{"record": "un-sc:1", "because": "theirs"}],
            "exclude": [{"record": "un-sc:2"}], "same": [["un-sc:1", "au-dfat:1"]], "different": [["un-sc:2", "au-dfat:1"]]});
        let (_, scope, pairs) = parse(&file.to_string(), "ours").unwrap();
        assert_eq!([&scope.include[0].because, &scope.exclude[0].because], ["ours", "ours"]);
        assert_eq!(json!(without_reason(&scope.include[0])), json!({"record": "un-sc:1"}));
        assert_eq!(pairs.iter().map(|pair| pair.is_same).collect::<Vec<_>>(), [false, true]);
        for (good, bad) in [(FORMAT, "comity-decisions-2"), ("same", "alike"), ("au-dfat:1", "Doe")] {
            assert!(parse(&file.to_string().replace(good, bad), "ours").is_err(), "{bad}");
        }
    }
}
