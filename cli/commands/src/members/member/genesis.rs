//! `comity member genesis`: creates the genesis of a federation. Also shows an existing genesis.

use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::counted;
use comity_core::list::ListState;
use comity_core::members::genesis::{Genesis, GenesisDocument, RosterMember};
use comity_core::members::rule::{BallotKind, Rule, Rules};
use comity_core::{MemberId, Timestamp};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use crate::connection::session::Session;

/// The options of `comity member genesis`.
#[derive(Debug, Clone, Args)]
pub(crate) struct GenesisOptions {
    /// The members' and recipients' member.json, made by `comity pki init`
    #[arg(required = true, value_name = "MEMBER.json")]
    fragments: Vec<PathBuf>,
    /// The coalition's name
    #[arg(long, value_name = "NAME")]
    name: String,
    /// How every kind of ballot is decided unless --rule-for says otherwise
    #[arg(long, default_value = "quorum(2/3)", value_name = "RULE")]
    rule: Rule,
    /// How ballots of one kind are decided; may be repeated
    #[arg(long, value_name = "KIND=RULE", value_parser = parse_rule_for)]
    rule_for: Vec<(BallotKind, Rule)>,
    /// The first version of the rules. The default is the newest
    #[arg(long, default_value_t = ListState::SUPPORTED_RULES, value_name = "VERSION")]
    rules_version: u32,
    /// After how many days a delisting by the proposer is adopted unless all others vote to keep the entry
    #[arg(long, default_value_t = 60, value_name = "DAYS")]
    reverse_silence_days: u32,
    /// How often an entry is due for review
    #[arg(long, default_value_t = 12, value_name = "MONTHS")]
    review_months: u32,
    /// The prefix of the list's entries, as in CW-2026-0001
    #[arg(long, default_value = "CW", value_name = "PREFIX")]
    entry_prefix: String,
    /// Where a member's node listens for peers; may be repeated
    #[arg(long, value_name = "CODE=HOST:PORT", value_parser = parse_endpoint)]
    endpoint: Vec<(MemberId, String)>,
    /// A body whose sanctions bind a member, so that its measures count as the member's; may be repeated
    #[arg(long, value_name = "CODE=BODY", value_parser = parse_implements)]
    implements: Vec<(MemberId, MemberId)>,
    /// When the founding file was created; confirmed time starts there [default: now]
    #[arg(long, value_name = "INSTANT")]
    created: Option<Timestamp>,
    /// The file to write
    #[arg(short = 'O', long, value_name = "FILE")]
    out: PathBuf,
    /// Replace the file if it exists; the new file defines a different coalition
    #[arg(long)]
    force: bool,
    /// Do not ask for confirmation
    #[arg(long, requires = "force")]
    yes: bool,
}

fn parse_endpoint(text: &str) -> Result<(MemberId, String), String> {
    let (member, endpoint) = text.split_once('=').ok_or("expected CODE=HOST:PORT, such as FR=node.fr.example:7101")?;
    Ok((member.parse().map_err(|e: comity_core::members::member::InvalidMemberId| e.to_string())?, endpoint.to_owned()))
}

fn parse_implements(text: &str) -> Result<(MemberId, MemberId), String> {
    let (member, body) = text.split_once('=').ok_or("expected CODE=BODY, such as FR=EU")?;
    let code = |text: &str| text.parse().map_err(|e: comity_core::members::member::InvalidMemberId| e.to_string());
    Ok((code(member)?, code(body)?))
}

fn parse_rule_for(text: &str) -> Result<(BallotKind, Rule), String> {
    let (kind, rule) = text.split_once('=').ok_or("expected KIND=RULE, such as list=no_objection(period=10)")?;
    let kind = kind.parse().map_err(|e: comity_core::members::rule::InvalidBallotKind| e.to_string())?;
    Ok((kind, rule.parse().map_err(|e: comity_core::members::rule::InvalidRule| e.to_string())?))
}

pub(super) fn run(options: GenesisOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let created = options.created.unwrap_or_else(comity_system::now);
    let mut rules = Rules::uniform(options.rule);
    for (kind, rule) in options.rule_for {
        rules.set(kind, rule);
    }
    rules.reverse_silence_days = options.reverse_silence_days;
    rules.review_months = options.review_months;
    let mut members = members(&options.fragments, options.endpoint)?;
    for (code, body) in options.implements {
        row_of(&mut members, code, &format!("--implements {code}={body}"))?.implements.insert(body);
    }
    let document = GenesisDocument {
        format: Genesis::FORMAT.to_owned(),
        name: options.name,
        created,
        entry_prefix: options.entry_prefix,
        rules_version: options.rules_version,
        rules,
        members,
    };
    if options.force && options.out.exists() {
        let what =
            format!("{} will be replaced; nodes of that coalition will not know the new one", options.out.display());
        session.confirm(&what, "replace", options.yes)?;
    }
    write_genesis(session, &document, &options.out, options.force)
}

fn members(fragments: &[PathBuf], endpoints: Vec<(MemberId, String)>) -> Result<Vec<RosterMember>, Failure> {
    let mut members =
        fragments.iter().map(|path| crate::members::pki::read_usable_row(path)).collect::<Result<Vec<_>, _>>()?;
    for (code, endpoint) in endpoints {
        let option = format!("--endpoint {code}={endpoint}");
        row_of(&mut members, code, &option)?.endpoint = endpoint;
    }
    if let Some(member) = members.iter().find(|m| m.endpoint.is_empty()) {
        return Err(Failure::usage(format!("{}: no endpoint; add --endpoint {0}=HOST:PORT", member.member)));
    }
    members.sort_by_key(|m| m.member);
    Ok(members)
}

fn row_of<'a>(members: &'a mut [RosterMember], code: MemberId, option: &str) -> Result<&'a mut RosterMember, Failure> {
    let row = members.iter_mut().find(|row| row.member == code);
    row.ok_or_else(|| Failure::usage(format!("{option}: none of the files belongs to {code}")))
}

fn write_genesis(
    session: &mut Session<'_>,
    document: &GenesisDocument,
    out: &Path,
    force: bool,
) -> Result<(), Failure> {
    let bytes =
        document.indented().map_err(|e| Failure::error(format!("the founding file cannot be written as JSON: {e}")))?;
    let genesis = Genesis::from_bytes(&bytes).map_err(|violations| {
        Failure::new(Exit::Error, "the founding file would not be valid; nothing was written").fields(&violations)
    })?;
    session.write_new(out, &bytes, force)?;
    let voters = genesis.voters().count();
    let view = GenesisView {
        federation: genesis.federation().to_string(),
        name: document.name.clone(),
        file: out.display().to_string(),
        rules: RuleView::all(&document.rules, voters),
        rules_version: document.rules_version,
        reverse_silence_days: document.rules.reverse_silence_days,
        review_months: document.rules.review_months,
        voters,
        cosigners_needed: Genesis::cosigners_needed(voters),
        members: document.members.iter().map(RowView::from).collect(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: {}", view.file, view.name));
        page.field("coalition", &view.federation);
        page.field("to confirm", super::federation_name::grouped_digits(&view.federation));
        page.fields("rules", view.rules.iter().map(|rule| rule.line(view.voters)));
        page.field("rules version", view.rules_version.to_string());
        page.field("reverse silence", counted(view.reverse_silence_days, "day"));
        page.field("review", format!("every {}", counted(view.review_months, "month")));
        page.field("published once", format!("{} of {} have countersigned", view.cosigners_needed, view.voters));
        page.finish() + "\n" + &rows_table(style, &view.members)
    })?;
    let mut meanings: Vec<String> = Vec::new();
    for kind in BallotKind::ALL {
        let meaning = meaning(&document.rules.of(kind), voters);
        if !meanings.contains(&meaning) {
            session.output.note(&meaning);
            meanings.push(meaning);
        }
    }
    if let Some(warning) = Genesis::too_few_voters(voters) {
        session.output.note(&format!("warning: {warning}"));
    }
    session.output.note(
        "next:  give every member exactly this file, and have each compare the founding file's fingerprint \
            through a separate channel",
    );
    Ok(())
}

/// What founders may not expect of a rule, in one sentence.
fn meaning(rule: &Rule, voters: usize) -> String {
    match rule {
        Rule::Unanimity => format!("{rule}: a ballot needs every member's yes, and closes at the first no"),
        Rule::Quorum(_) => format!(
            "{rule}: a ballot is adopted as soon as {} of {voters} have voted yes, and closes before the others have \
             answered",
            rule.needed(voters).unwrap_or(voters)
        ),
        Rule::NoObjection(silence) => format!(
            "{rule}: silence adopts a ballot after {} from the last acknowledgement, which can take {} more",
            counted(silence.period_days, "working day"),
            silence.notice_days
        ),
    }
}

/// Shows a federation's founders and first rules.
pub(super) fn show(session: &mut Session<'_>, genesis: &Genesis) -> Result<(), Failure> {
    let voters = genesis.voters().count();
    let view = FoundersView {
        federation: genesis.federation().to_string(),
        name: genesis.document().name.clone(),
        rules: RuleView::all(&genesis.document().rules, voters),
        members: genesis.members().values().map(RowView::from).collect(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.fields("rules", view.rules.iter().map(|rule| rule.line(voters)));
        format!("{}\n\n{}", rows_table(style, &view.members), page.finish().trim_end())
    })
}

fn rows_table(style: &Style, members: &[RowView]) -> String {
    let rows = members.iter().map(|m| {
        let votes = if m.voting { "votes" } else { "receives" };
        let node_key: String = m.node_key.chars().take(16).collect();
        let implements = if m.implements.is_empty() { "-".to_owned() } else { m.implements.join(", ") };
        let (ceiling, domain, endpoint) = (m.ceiling.clone(), m.trust_domain.clone(), m.endpoint.clone());
        vec![m.member.clone(), votes.into(), implements, ceiling, domain, endpoint, node_key]
    });
    table(style, &["MEMBER", "PART", "IMPLEMENTS", "CEILING", "TRUST DOMAIN", "ENDPOINT", "NODE KEY"], rows.collect())
}

#[derive(Debug, Clone, Serialize)]
struct GenesisView {
    federation: String,
    name: String,
    file: String,
    rules: Vec<RuleView>,
    rules_version: u32,
    reverse_silence_days: u32,
    review_months: u32,
    voters: usize,
    cosigners_needed: usize,
    members: Vec<RowView>,
}

#[derive(Debug, Clone, Serialize)]
struct FoundersView {
    federation: String,
    name: String,
    rules: Vec<RuleView>,
    members: Vec<RowView>,
}

/// A kind of ballot, its rule, and the votes that it needs.
#[derive(Debug, Clone, Serialize)]
struct RuleView {
    kind: &'static str,
    rule: String,
    /// How many yes votes adopt; `None` under the silence procedure.
    yes_needed: Option<usize>,
}

impl RuleView {
    fn all(rules: &Rules, voters: usize) -> Vec<Self> {
        let view = |kind: BallotKind| {
            let rule = rules.of(kind);
            Self { kind: kind.as_str(), rule: rule.to_string(), yes_needed: rule.needed(voters) }
        };
        BallotKind::ALL.into_iter().map(view).collect()
    }

    fn line(&self, voters: usize) -> String {
        let meaning = match self.yes_needed {
            Some(needed) => format!("  ({needed} yes of {voters})"),
            None => String::new(),
        };
        format!("{:14}  {}{meaning}", self.kind, self.rule)
    }
}

/// A row of a genesis.
#[derive(Debug, Clone, Serialize)]
struct RowView {
    member: String,
    voting: bool,
    ceiling: String,
    trust_domain: String,
    endpoint: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    implements: Vec<String>,
    decision_key: String,
    node_key: String,
    recovery_key: String,
}

impl From<&RosterMember> for RowView {
    fn from(member: &RosterMember) -> Self {
        Self {
            member: member.member.to_string(),
            voting: member.voting,
            ceiling: member.ceiling.to_string(),
            trust_domain: member.trust_domain.to_string(),
            endpoint: member.endpoint.clone(),
            implements: member.implements.iter().map(ToString::to_string).collect(),
            decision_key: member.decision_key.to_string(),
            node_key: member.node_key.to_string(),
            recovery_key: member.recovery_key.to_string(),
        }
    }
}
