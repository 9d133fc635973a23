//! `comity gaps scope`: which subjects concern the coalition, as a file with versions.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use comity_client::Node;
use comity_client::answer::ScopeVersion;
use comity_client::wire::text_or_empty;
use comity_core::counted;
use comity_core::official::scope::{Concern, Exclude, Include, Scope, ScopePreview};
use comity_core::subjects::subject::SourceRecord;
use comity_import::text;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use comity_system::file::read_bounded;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::selection::Limit;
use crate::input::{time_argument, typed};
use crate::official::matching;
use crate::records::draft_file::{with_version_line, without_version_line};

const EXAMPLE: &str = include_str!("scope.toml");
/// Begins a comment in TOML.
const COMMENT: &str = "#";
/// With these widths a preview fits 120 columns.
const RULE_MAX_CHARS: usize = 60;
const EXAMPLE_MAX_CHARS: usize = 34;

/// The verbs of `comity gaps scope`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum ScopeCommand {
    /// Show the scope as a file that can be edited and applied
    #[command(
        after_long_help = "Examples:\n  comity gaps scope show > scope.toml\n  comity gaps scope show --example > scope.toml"
    )]
    Show {
        /// This version [default: the one in force]
        #[arg(long, value_name = "N", default_value_t = 0, hide_default_value = true)]
        number: u64,
        /// Print a scope for a coalition against chemical weapons, to start from
        #[arg(long, conflicts_with = "number")]
        example: bool,
    },
    /// Show how many subjects each rule brings in, without changing anything
    #[command(after_long_help = "Examples:\n  comity gaps scope preview scope.toml")]
    Preview {
        /// The scope, TOML [default: the one in force]
        file: Option<PathBuf>,
    },
    /// Put a scope into force; a file from `show` is refused if another version has come into force since
    #[command(after_long_help = "Examples:\n  comity gaps scope apply scope.toml")]
    Apply {
        /// The scope, TOML
        file: PathBuf,
    },
    /// Show every version, when it was applied and by whom
    History(Limit),
}

pub(super) async fn run(command: ScopeCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ScopeCommand::Show { example: true, .. } => session.output.line(EXAMPLE),
        ScopeCommand::Show { number, .. } => show(number, session).await,
        ScopeCommand::Preview { file } => {
            let scope = file.as_deref().map(read_file).transpose()?.map(|(scope, _)| scope);
            let node = session.node_for_long().await?;
            session.output.working("counting subjects");
            show_preview(&preview(&node, scope.as_ref()).await?, scope.is_some(), session)
        }
        ScopeCommand::Apply { file } => {
            let (scope, version) = read_file(&file)?;
            let node = session.node_for_long().await?;
            if scope.include.iter().any(|rule| matches!(rule.concern, Concern::Text(_))) {
                warn_of_broad_rules(&preview(&node, Some(&scope)).await?, session);
            }
            let replaces = match version {
                Some(version) => version,
                None => get(&node, 0).await?.version,
            };
            apply(&node, &scope, replaces, session).await
        }
        ScopeCommand::History(limit) => history(limit, session).await,
    }
}

/// The scope in a file, and the version that it replaces if the file names one.
fn read_file(file: &Path) -> Result<(Scope, Option<u64>), Failure> {
    let bytes = read_bounded(file, Scope::MAX_BYTES as u64)?;
    let wrong = |problem: String| {
        Failure::error(format!("{}: not a scope: {problem}", file.display())).next("comity gaps scope show --example")
    };
    let text = text::decode(&bytes).map_err(|e| wrong(e.to_string()))?;
    let text = typed::straight_quotes(&typed::plain_characters(&text));
    let file = without_version_line(&text, COMMENT);
    if file.document.trim().is_empty() {
        return Err(wrong("the file is empty, and would exclude everybody; `include = []` does that".to_owned()));
    }
    let mut scope: Scope = toml::from_str(&text).map_err(|e| wrong(e.to_string()))?;
    scope.include.iter_mut().for_each(|rule| normalize_concern(&mut rule.concern));
    scope.exclude.iter_mut().for_each(|rule| normalize_record(&mut rule.record));
    scope.check().map_err(|violations| wrong("some of its rules are invalid".to_owned()).fields(&violations))?;
    Ok((scope, file.version))
}

async fn preview(node: &Node, scope: Option<&Scope>) -> Result<ScopePreview, Failure> {
    ScopeVersion::preview(node, scope).await.map_err(|error| call_context().refused(error))
}

fn show_preview(preview: &ScopePreview, is_of_file: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    session.output.show(preview, |style| {
        let rows = preview.rules.iter().map(|rule| {
            let example = rule.examples.first().map_or("-", String::as_str);
            vec![
                shortened(&rule.rule, RULE_MAX_CHARS),
                rule.subjects.to_string(),
                rule.only_by_this_rule.to_string(),
                shortened(example, EXAMPLE_MAX_CHARS),
            ]
        });
        let rules = table(style, &["RULE", "SUBJECTS", "ONLY BY IT", "EXAMPLE"], rows.collect());
        let ScopePreview { in_scope, excluded, added, removed, .. } = preview;
        let change =
            if is_of_file { format!("; applying it would add {added} and remove {removed}") } else { String::new() };
        format!("{}\n{in_scope} in scope, {excluded} excluded{change}", rules.trim_end())
    })?;
    warn_of_broad_rules(preview, session);
    Ok(())
}

fn shortened(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    text.chars().take(max_chars - 1).chain(['…']).collect()
}

fn warn_of_broad_rules(preview: &ScopePreview, session: &mut Session<'_>) {
    for rule in preview.rules.iter().filter(|rule| rule.is_too_broad) {
        session.output.note(&format!(
            "warning: the rule `{}` brings in {} subjects: use a longer phrase, or a programme with `listed`",
            shortened(&rule.rule, RULE_MAX_CHARS),
            rule.subjects
        ));
    }
}

/// Normalizes a rule's text like that of imported lists: spaces, apostrophes, and the letter case of ids.
fn normalize_concern(concern: &mut Concern) {
    match concern {
        Concern::LegalBasis(text) => *text = text::title(text),
        Concern::Text(spellings) => spellings.iter_mut().for_each(|spelling| *spelling = text::title(spelling)),
        Concern::Programme(programme) | Concern::Listed(programme, _) => programme.code = text::title(&programme.code),
        Concern::LinkedTo(record) | Concern::LinkedWithin(record, _) | Concern::Record(record) => {
            normalize_record(record)
        }
    }
}

fn normalize_record(record: &mut SourceRecord) {
    record.id = comity_import::record_id(record.list.as_str(), &record.id);
}

/// Whether the scope has any rule that includes subjects.
pub(super) async fn is_applied(node: &Node) -> Result<bool, Failure> {
    Ok(!current(node).await?.0.include.is_empty())
}

/// Adds a subject to the scope.
pub(super) async fn include(record: SourceRecord, reason: String, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_lists().await?;
    let (mut scope, version) = current(&node).await?;
    scope.exclude.retain(|rule| rule.record != record);
    if !matching::is_known(&node, &record).await? {
        session.output.note(&format!("no list that was imported has {record}: the rule counts once one does"));
    }
    let concern = Concern::Record(record);
    scope.include.retain(|rule| rule.concern != concern);
    scope.include.push(Include { concern, because: reason });
    apply(&node, &scope, version, session).await
}

/// Excludes a subject from the scope.
pub(super) async fn exclude(record: SourceRecord, reason: String, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_lists().await?;
    let (mut scope, version) = current(&node).await?;
    scope.include.retain(|rule| rule.concern != Concern::Record(record.clone()));
    scope.exclude.retain(|rule| rule.record != record);
    scope.exclude.push(Exclude { record, because: reason });
    apply(&node, &scope, version, session).await
}

fn call_context() -> CallContext {
    CallContext::about("scope", "comity gaps scope show")
}

async fn get(node: &Node, version: u64) -> Result<ScopeVersion, Failure> {
    ScopeVersion::get(node, version).await.map_err(|error| call_context().refused(error))
}

async fn current(node: &Node) -> Result<(Scope, u64), Failure> {
    ScopeVersion::to_change(node).await.map_err(|error| call_context().refused(error))
}

fn read(found: &ScopeVersion) -> Result<Scope, Failure> {
    found.scope().map_err(|error| Failure::error(format!("scope: the node's answer cannot be read: {error}")))
}

async fn show(version: u64, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let found = get(&node, version).await?;
    // An older scope replaces the version in force, too.
    let in_force = if version == 0 { found.version } else { get(&node, 0).await?.version };
    let scope = read(&found)?;
    if version == 0 && current(&node).await?.0 != scope {
        session.output.note(
            "warning: a rule names a record id that is somebody else's now: remove it before you apply this file. \
             To find it:  comity gaps",
        );
    }
    let text = toml::to_string_pretty(&scope)
        .map_err(|error| Failure::error(format!("the scope cannot be written as TOML: {error}")))?;
    session.output.show(&scope, |_| with_version_line(&text, COMMENT, in_force))?;
    session.output.note(&match found.version {
        0 => "nothing concerns the coalition yet\nnext:  comity gaps scope show --example > scope.toml".to_owned(),
        version => format!("version {version}, by {}", wire::short_id(&text_or_empty(found.author.as_ref()))),
    });
    Ok(())
}

async fn apply(node: &Node, scope: &Scope, replaces: u64, session: &mut Session<'_>) -> Result<(), Failure> {
    let view = ScopeVersion::apply(node, scope, replaces).await.map_err(|error| call_context().refused(error))?;
    session.output.show(&view, |_| {
        let (include, exclude) = (scope.include.len(), scope.exclude.len());
        let include = counted(include, "rule");
        format!("version {} of the scope: {include} to include subjects, {exclude} to exclude some", view.version)
    })?;
    session.output.note("next:  comity gaps");
    Ok(())
}

async fn history(limit: Limit, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let mut found = ScopeVersion::history(&node).await.map_err(|error| call_context().refused(error))?;
    let left_out = limit.cut(&mut found, session.output.format());
    let view = HistoryView { versions: found };
    session.output.show(&view, |style| {
        let rows = view.versions.iter().map(|v| {
            vec![
                v.version.to_string(),
                time_argument::minute(v.time),
                wire::short_id(&text_or_empty(v.author.as_ref())),
            ]
        });
        table(style, &["VERSION", "APPLIED", "BY"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct HistoryView {
    /// Newest first.
    versions: Vec<ScopeVersion>,
}

#[cfg(test)]
mod tests {
    use comity_core::official::designation::Designation;
    use comity_core::official::same_subject::{Groups, Profile};
    use serde_json::json;

    use super::*;

    #[test]
    fn the_example_finds_chemical_weapons_as_each_list_names_them() {
        let scope: Scope = toml::from_str(EXAMPLE).unwrap();
        for (authority, code, act, is_in_scope) in [
            ("EU", "CHEM", "2099/1", true),
            ("FR", "-", "(UE) 2099/84 du 21/01/2026 (R (UE) 2018/1542)", true),
            ("FR", "-", "UE Lutte contre la prolifération des armes chimiques", true),
            ("FR", "-", "Décision (PESC) 2018/1544 du 15/10/2018", true),
            ("GB-OFSI", "Chemical Weapons", "-", true),
            ("Direction Générale du Trésor", "EU-CHEM", "-", true),
            ("FCDO", "GB-CW", "-", true),
            ("US-STATE", "Chemical and Biological Weapons Act", "-", true),
            ("EU", "SYR", "R (UE) 36/2012", false),
        ] {
            let record = json!({"list": "any", "id": "1"});
            let subject = json!({"kind": "person", "names": [{"full": "Ada Doe", "kind": "primary"}],
                "programmes": [{"authority": authority, "code": code}], "source_records": [record]});
            let designation = json!({"record": record, "subject": subject, "legal_basis": [act]});
            let designation: Designation = serde_json::from_value(designation).unwrap();
            let groups = Groups::new(vec![Profile::of(&designation)], &[]);
            assert_eq!(scope.apply(&groups)[0].is_in_scope(), is_in_scope, "{code} {act}");
        }
    }
}
