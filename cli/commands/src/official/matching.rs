//! `comity match`: which records of official lists are about the same subject.

mod batch;
mod candidates;
mod different;
mod review;
mod shown;
mod transfer;

use clap::{Args, Subcommand};
use comity_client::answer::{Candidate, MatchDecision, MatchedSubject, MixedText, NewMatchDecision};
use comity_client::{Node, StatusCode};
use comity_core::subjects::subject::SourceRecord;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, table};
use serde::Serialize;

use self::batch::BatchOptions;
pub(crate) use self::candidates::undecided_pairs;
use self::candidates::{CandidateOptions, candidates, decision_failure, decisions_in_force};
use self::different::{mixed_in_words, mixed_texts};
use self::transfer::ImportOptions;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::selection::Limit;
use crate::input::time_argument;

/// The verbs of `comity match`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum MatchCommand {
    /// Review pairs of records that may be about the same subject, one pair at a time, side by side
    #[command(after_long_help = "Examples:\n  comity match review\n  comity match review --all --limit 20")]
    Review(CandidateOptions),
    /// List pairs of records that may be about the same subject, the most likely first; with --decided, the decisions
    #[command(after_long_help = "Examples:\n  comity match list\n  comity match list --decided")]
    List {
        #[command(flatten)]
        options: CandidateOptions,
        /// List the decisions that people made, newest first
        #[arg(long, conflicts_with_all = ["all", "limit"])]
        decided: bool,
    },
    /// Decide that two records are about the same subject
    #[command(
        after_long_help = "Examples:\n  comity match same us-ofac-sdn:9352 agreed:CW-2026-0001 --reason 'the same centre in Barzeh'"
    )]
    Same(DecideOptions),
    /// Decide that two records are about different subjects, for one pair or for many
    #[command(
        after_long_help = "Examples:\n  comity match different us-ofac-sdn:900002 au-dfat:5413 --reason 'father and son'"
    )]
    Different {
        #[command(flatten)]
        options: DecideOptions,
        /// Further pairs, each as two records. All pairs are stored, or none
        #[arg(value_name = "MORE", conflicts_with = "force")]
        more: Vec<SourceRecord>,
    },
    /// Show many pairs in one table, and decide that each is one subject
    #[command(
        after_long_help = "Examples:\n  comity match accept --min-score 90 --reason 'same names and dates of birth'\n  comity match accept -f pairs.txt --reason 'checked against the legal acts'"
    )]
    Accept(BatchOptions),
    /// Show many pairs in one table, and decide that each is two subjects
    #[command(after_long_help = "Examples:\n  comity match reject --max-score 70 --reason 'namesakes'")]
    Reject(BatchOptions),
    /// Print the scope and the decisions on pairs, without their reasons, as a file for another member
    #[command(after_long_help = "Examples:\n  comity match export > decisions.json")]
    Export,
    /// Show what another member's scope and decisions would change, and take them over
    #[command(after_long_help = "Examples:\n  comity match import decisions.json --reason 'agreed with France'")]
    Import(ImportOptions),
    /// Show a record's subject: all its records, why they were matched, and whether it concerns the coalition
    #[command(
        after_long_help = "Examples:\n  comity match show us-ofac-sdn:9352\n  comity match show agreed:CW-2026-0001"
    )]
    Show {
        /// The list, and the record's id there; entries of the agreed list are agreed:CW-2026-0001
        #[arg(value_name = "LIST:ID")]
        record: SourceRecord,
    },
    /// Find subjects on any list by a name or a part of one, in any script and spelling
    #[command(after_long_help = "Examples:\n  comity match find husayn\n  comity match find 'scientific studies'")]
    Find {
        /// A name, or some of its words
        #[arg(value_name = "NAME")]
        name: String,
        #[command(flatten)]
        limit: Limit,
    },
}

/// The options of `comity match same` and `comity match different`.
#[derive(Debug, Clone, Args)]
pub(crate) struct DecideOptions {
    /// One record
    #[arg(value_name = "LIST:ID")]
    a: SourceRecord,
    /// The other record
    #[arg(value_name = "LIST:ID")]
    b: SourceRecord,
    /// The reason, which is stored with the decision
    #[arg(long, alias = "because", value_name = "TEXT")]
    reason: String,
    /// Withdraw the earlier decisions that this one contradicts
    #[arg(long, alias = "anyway")]
    force: bool,
}

pub(crate) async fn run(command: MatchCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        MatchCommand::Review(options) => review::run(&options, session).await,
        MatchCommand::List { decided: true, .. } => decisions(session).await,
        MatchCommand::List { options, .. } => list(&options, session).await,
        MatchCommand::Same(options) => record_decision(options, true, session).await,
        MatchCommand::Different { options, more } if more.is_empty() => record_decision(options, false, session).await,
        MatchCommand::Different { options: DecideOptions { a, b, reason, .. }, more } => {
            different::run(&[vec![a, b], more].concat(), &reason, session).await
        }
        MatchCommand::Accept(options) => batch::run(&options, true, session).await,
        MatchCommand::Reject(options) => batch::run(&options, false, session).await,
        MatchCommand::Export => transfer::export(session).await,
        MatchCommand::Import(options) => transfer::import(&options, session).await,
        MatchCommand::Show { record } => show(&record, session).await,
        MatchCommand::Find { name, limit } => find(name, limit, session).await,
    }
}

async fn find(name: String, limit: Limit, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_lists().await?;
    let asked = CallContext::about(format!("subjects called `{name}`"), "comity import lists");
    let mut found = MatchedSubject::find(&node, &name).await.map_err(|error| asked.refused(error))?;
    let left_out = limit.cut(&mut found, session.output.format());
    let view = SubjectsView { subjects: found };
    session.output.show(&view, |style| {
        let rows = view.subjects.iter().map(|subject| {
            let records = subject.records.iter().map(|record| record.record.to_string()).collect::<Vec<_>>().join(", ");
            vec![subject.name.clone(), if subject.is_in_scope { "yes" } else { "no" }.to_owned(), records]
        });
        table(style, &["NAME", "IN SCOPE", "RECORDS"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

/// Whether an imported list or the agreed list has this record.
pub(crate) async fn is_known(node: &Node, record: &SourceRecord) -> Result<bool, Failure> {
    match MatchedSubject::get(node, record).await {
        Ok(_) => Ok(true),
        Err(error) if error.code() == Some(StatusCode::NotFound) => Ok(false),
        Err(error) => Err(CallContext::about(record.to_string(), "comity import lists").refused(error)),
    }
}

async fn list(options: &CandidateOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let found = candidates(&session.node_for_lists().await?, options).await?;
    let view = CandidatesView { candidates: found };
    session.output.show(&view, |style| {
        let rows = view.candidates.iter().map(|c| {
            let reasons = c.reasons.join("; ");
            vec![c.name_a.clone(), c.a.to_string(), c.name_b.clone(), c.b.to_string(), c.score.to_string(), reasons]
        });
        table(style, &["NAME", "RECORD", "OTHER NAME", "OTHER RECORD", "SCORE", "REASON"], rows.collect())
    })?;
    if view.candidates.len() >= usize::from(options.limit) {
        session.output.note(&format!("these are the {} likeliest; there may be more: --limit", options.limit));
    }
    session.output.note(match view.candidates.is_empty() {
        true if options.all => "nothing is left to be decided",
        true => "nothing that concerns the coalition is left to be decided; --all shows other pairs, too",
        false if options.all => "next:  comity match review --all",
        false => "next:  comity match review",
    });
    Ok(())
}

async fn record_decision(options: DecideOptions, is_same: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    let DecideOptions { a, b, reason, force } = options;
    let decision = NewMatchDecision { a, b, is_same, reason, force };
    let node = session.node_for_lists().await?;
    let view = MatchDecision::decide(&node, &decision).await.map_err(|error| decision_failure(&decision, error))?;
    let mixed = if is_same { Vec::new() } else { mixed_texts(&node, Some(&decision.a), session).await };
    let in_words = |decision: &MatchDecision| {
        let what = if decision.is_same { "one subject" } else { "two subjects" };
        format!("{} and {} are {what}", decision.a, decision.b)
    };
    session.output.show(&DecidedView { decision: &view, mixed: &mixed }, |_| {
        let withdrawn = view.withdrawn.iter().map(|earlier| format!("withdrawn: {}", in_words(earlier)));
        std::iter::once(in_words(&view))
            .chain(withdrawn)
            .chain(mixed.iter().map(mixed_in_words))
            .collect::<Vec<_>>()
            .join("\n")
    })?;
    session.output.note(&format!("next:  comity match show {}", decision.a));
    Ok(())
}

#[derive(Serialize)]
struct DecidedView<'a> {
    #[serde(flatten)]
    decision: &'a MatchDecision,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    mixed: &'a [MixedText],
}

async fn decisions(session: &mut Session<'_>) -> Result<(), Failure> {
    let view = DecisionsView { decisions: decisions_in_force(&session.node().await?).await? };
    session.output.show(&view, |style| {
        let rows = view.decisions.iter().map(|d| {
            let time = time_argument::minute(d.time);
            let what = if d.is_same { "same" } else { "different" };
            vec![
                d.a.to_string(),
                d.b.to_string(),
                what.to_owned(),
                time,
                wire::short_id(&d.author.to_string()),
                d.reason.clone(),
            ]
        });
        table(style, &["RECORD", "OTHER", "ARE", "DECIDED", "BY", "REASON"], rows.collect())
    })
}

async fn show(record: &SourceRecord, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_lists().await?;
    let asked = CallContext::about(record.to_string(), format!("comity import lists --of {}", record.list));
    let view = MatchedSubject::get(&node, record).await.map_err(|error| asked.refused(error))?;
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.name);
        let width = view.records.iter().map(|r| r.record.to_string().chars().count()).max().unwrap_or(0);
        page.fields(
            "records",
            view.records.iter().map(|r| {
                let gone = r.delisted_on.map(|day| format!(" (delisted {day})")).unwrap_or_default();
                format!("{:width$}  {}{gone}", r.record.to_string(), r.name)
            }),
        );
        page.fields(
            "matched by",
            view.joins.iter().map(|join| {
                let records: Vec<String> = join.records.iter().map(ToString::to_string).collect();
                format!("{}: {}", join.reason, records.join(", "))
            }),
        );
        page.field(
            "in scope",
            match (view.is_in_scope, view.scope.as_str()) {
                (true, reason) => format!("yes: {reason}"),
                (false, "") => "no: no rule of the scope matches it".to_owned(),
                (false, reason) => format!("no: {reason}"),
            },
        );
        page.finish()
    })?;
    if !view.is_in_scope && view.scope.is_empty() {
        session.output.note(&format!("next:  comity gaps include {record} --reason TEXT  includes it"));
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct SubjectsView {
    subjects: Vec<MatchedSubject>,
}

#[derive(Debug, Clone, Serialize)]
struct CandidatesView {
    candidates: Vec<Candidate>,
}

#[derive(Debug, Clone, Serialize)]
struct DecisionsView {
    decisions: Vec<MatchDecision>,
}
