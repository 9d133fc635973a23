//! `comity audit`: reading and reviewing the access log, and proving that nobody changed it.
//! It uses `connection`, `input`, `node` and `list`.

mod access;
mod anomalies;
mod calls;
mod checkpoint;
mod cursor_file;
mod export;
mod filter;
mod from_files;
mod heads;
mod log;
mod offline;
mod partner_readers;
mod parts;
mod person;
mod readers;
mod reconcile;
mod remembered_heads;
mod report;
mod sections;
mod segments;
mod summary;
mod trust;
mod unsearched;
mod verdict;
mod verify;
mod walk;
mod who_saw;
mod witnesses;

use std::ffi::OsString;
use std::path::PathBuf;

use clap::Subcommand;
use comity_offline::failure::Failure;

use self::filter::{Period, Person};
use self::summary::By;
use self::trust::TrustOptions;
use crate::connection::session::Session;

/// The subcommands of `comity audit`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum AuditCommand {
    /// Show who looked at what, and with what outcome; with --follow as it happens
    ///
    /// Times are shown in the reader's zone with its offset from UTC; -o json has them in UTC. A period includes both its ends.
    /// Each search of the log is itself logged, with its filters. Use --in for archives that are not at the node, here
    /// and in the other reviews.
    #[command(
        after_long_help = "Examples:\n  comity audit log --since 7d\n  comity audit log --outcome denied --partner CA --since 2026-11-01 --until 2026-11-07\n  comity audit log --person operator/desk-7 --action 'RecordService/*'\n  comity audit log --record FR-P-8K3M9QXT2V4N6R7W -o json\n  comity audit log --follow --outcome denied\n  comity audit log --in access-log-1-000000000000-000000008192-1f3a5c7e.bundle --person operator/desk-7"
    )]
    Log(log::LogOptions),
    /// Show everybody who saw a record: parties it was sent to, people, refusals; each version, when, under which policy
    ///
    /// Only this node's log is read. Who saw a party's copy is in the report of that party's auditor.
    #[command(
        name = "who-saw",
        after_long_help = "Examples:\n  comity audit who-saw FR-P-8K3M9QXT2V4N6R7W\n  comity audit who-saw FR-P-8K3M9QXT2V4N6R7W --since 2026-11-01 -o json"
    )]
    WhoSaw {
        /// The record, as FR-P-8K3M9QXT2V4N6R7W, the first digits of a ballot, or an entry, which stands for its whole case
        record: who_saw::RecordOrBallot,
        #[command(flatten)]
        time: Period,
        /// A party's report of its readers, which is verified and shown; may be given several times
        #[arg(long, value_name = "FILE")]
        report: Vec<PathBuf>,
    },
    /// Show who here has read a partner's record, and write a report of that for the partner's auditor
    ///
    /// For each reader the report has a number, the most that they saw, whether they exported it, and their first and
    /// last day. It proves that it comes from this node's log.
    #[command(after_long_help = "Examples:\n  comity audit readers FR-E-8K3M9QXT2V4N6R7W\n  \
        comity audit readers FR-E-8K3M9QXT2V4N6R7W -O readers.json --name desk-7")]
    Readers(readers::ReadersOptions),
    /// Show what a person or node did: by action and record, how often, with what outcome, from where
    #[command(
        after_long_help = "Examples:\n  comity audit person operator/desk-7\n  comity audit person spiffe://de.comity.example/node/node-1 --since 30d"
    )]
    Person {
        /// operator/desk-7 of this member, or a SPIFFE id
        person: Person,
        #[command(flatten)]
        time: Period,
    },
    /// Count accesses by partner, person, policy, record or action, and by day
    #[command(
        after_long_help = "Examples:\n  comity audit summary --by partner --since 7d\n  comity audit summary --by policy --since 2026-11-01 --until 2026-11-30"
    )]
    ///
    /// The last seven days, unless --since is given.
    Summary {
        /// What to group the accesses by
        #[arg(long, value_enum, default_value = "person")]
        by: By,
        #[command(flatten)]
        time: Period,
    },
    /// Find unusual accesses: first-time readers, reads out of hours, runs of denials, mass export, reads after a policy change
    ///
    /// Each finding names the rule that fired, the numbers, and the log entries that show it. The thresholds can be set
    /// in a file; a finding is not an accusation. Covers the last thirty days, unless --since is given. Earlier
    /// accesses are read too, to know who had access before.
    #[command(
        after_long_help = "Examples:\n  comity audit anomalies\n  comity audit anomalies --example > thresholds.toml\n  comity audit anomalies --since 7d --rules thresholds.toml -o json"
    )]
    Anomalies {
        #[command(flatten)]
        time: Period,
        /// The thresholds [default: those that --example prints]
        #[arg(long, value_name = "FILE")]
        rules: Option<PathBuf>,
        /// Print a file of thresholds with every key and its default, and exit
        #[arg(long)]
        example: bool,
    },
    /// Prove the log and report on a period: releases, dossiers, recalls, refusals, changes, losses and anomalies
    ///
    /// Every figure is counted from log entries that are verified here. Without a period, it begins where the last
    /// sign-off ends. Exit code 8 if the log is not verified.
    #[command(after_long_help = "Examples:\n  comity audit report --period 'Q4 2026'\n  \
        comity audit report --until 'Q4 2026' -O q4.json")]
    Report(report::Options),
    /// Record in the log that you have reviewed a report: its period, its checkpoint and its SHA-256
    #[command(after_long_help = "Examples:\n  comity audit sign-off q4.json")]
    SignOff {
        /// The file of `comity audit report -O`, or of the console. Keep it: the log has only its digest
        file: PathBuf,
        /// What you have found. It is written into the file before that is hashed, and never into the log
        #[arg(long, value_name = "TEXT")]
        findings: Option<String>,
    },
    /// Prove that the access log was not edited, shortened or rewritten; a bundle is verified offline
    ///
    /// With a bundle, no node is called: its log entries, its checkpoint and the checkpoint's signatures are verified
    /// with the founding file, or with a list that was exported later. Without a bundle, the node's log is read.
    ///
    /// Reads every log entry, computes its hash and the root here, and compares with the checkpoint that the node
    /// signs. Then with older checkpoints: the one remembered from the last time on this machine, and any that you
    /// name. So even a log that was rewritten and signed again is detected. Exit code 8 if something does not match.
    #[command(
        after_long_help = "Examples:\n  comity audit verify\n  comity audit verify --against monday.checkpoint\n  comity audit verify --save today.checkpoint\n  comity audit verify march.bundle --genesis genesis.json\n  comity audit verify march.bundle --list list.json --against february.checkpoint"
    )]
    Verify {
        /// A bundle, as audit export and audit prove write it [default: what the node has now]
        bundle: Option<PathBuf>,
        #[command(flatten)]
        trust: TrustOptions,
        /// An older checkpoint that this log must be consistent with; may be given several times
        #[arg(long, value_name = "FILE")]
        against: Vec<PathBuf>,
        /// Write the checkpoint that was verified
        #[arg(long, value_name = "FILE")]
        save: Option<PathBuf>,
        /// Archive files that the node does not have are kept elsewhere, and verified there
        #[arg(long, conflicts_with = "bundle")]
        archives_elsewhere: bool,
    },
    /// Write a part of the access log as a file that can be verified offline
    ///
    /// Anybody can verify the file without a node: with comity audit verify BUNDLE, or with their own program that follows
    /// docs/spec/access-bundle.md. With --for it has only what was exchanged with one party, without the reasons for each decision, so that
    /// the party can get it and compare it with its own log. The file is kept only if it was verified here.
    #[command(
        after_long_help = "Examples:\n  comity audit export --since 30d -O march.bundle\n  comity audit export --against february.checkpoint -O march.bundle\n  comity audit export --for DE -O for-de.bundle"
    )]
    Export(export::ExportOptions),
    /// Show one access, and prove that it is in the log; -O writes the proof
    #[command(
        after_long_help = "Examples:\n  comity audit prove 4711\n  comity audit prove 4711 -O 4711.bundle\n  comity audit verify 4711.bundle --genesis genesis.json"
    )]
    Prove {
        /// The log entry, as audit log shows it
        leaf: u64,
        /// Where to write its bundle
        #[arg(short = 'O', long, value_name = "FILE")]
        out: Option<PathBuf>,
        /// Replace the file if it exists
        #[arg(long)]
        force: bool,
    },
    /// Compare two members' bundles: each release with its receipt, each receipt with its release
    ///
    /// Offline. Both bundles are verified first. Lists what only one side has, by page, number and record. Items
    /// outside the period of the other bundle are listed separately from missing ones.
    #[command(
        after_long_help = "Examples:\n  comity audit reconcile fr.bundle de-for-fr.bundle --genesis genesis.json\n  comity audit reconcile fr.bundle de-for-fr.bundle --exit-code || echo 'they differ'"
    )]
    Reconcile {
        /// This member's bundle
        ours: PathBuf,
        /// The other member's bundle
        theirs: PathBuf,
        #[command(flatten)]
        trust: TrustOptions,
        /// Exit with 9 if they differ
        #[arg(long)]
        exit_code: bool,
    },
    /// Fetch the newest signed checkpoint, to keep where the node's administrator cannot reach it
    #[command(after_long_help = "Examples:\n  comity audit checkpoint -O monday.checkpoint")]
    Checkpoint {
        /// The file to write [default: stdout]
        #[arg(short = 'O', long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Show which members countersign the access log, up to which log entry, and whose logs this node countersigns
    #[command(after_long_help = "Examples:\n  comity audit witnesses")]
    Witnesses,
    /// Show which log entries are archived, in which files, and whether the files exist
    #[command(after_long_help = "Examples:\n  comity audit segments\n  comity audit segments -o json")]
    Segments,
    /// Show checkpoints of other members' access logs that contradict what this node had countersigned
    #[command(
        after_long_help = "Examples:\n  comity audit conflicts\n  comity audit conflicts -o json > evidence.json"
    )]
    Conflicts,
}

pub(crate) async fn run(command: AuditCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        AuditCommand::Log(options) => log::run(session, options).await,
        AuditCommand::WhoSaw { record, time, report } => Box::pin(who_saw::run(session, record, time, &report)).await,
        AuditCommand::Readers(options) => Box::pin(readers::run(session, options)).await,
        AuditCommand::Person { person, time } => person::run(session, person, time).await,
        AuditCommand::Summary { by, mut time } => {
            time.default_since("7d");
            summary::run(session, by, time).await
        }
        AuditCommand::Anomalies { mut time, rules, example } => {
            time.default_since("30d");
            anomalies::run(session, time, rules.as_deref(), example).await
        }
        AuditCommand::Report(options) => Box::pin(report::run(session, options)).await,
        AuditCommand::SignOff { file, findings } => {
            report::sign_off(session, &file, &findings.unwrap_or_default()).await
        }
        AuditCommand::Verify { bundle: Some(bundle), trust, against, save, .. } => {
            offline::run(session, &bundle, &trust, &against, save.as_deref())
        }
        AuditCommand::Verify { bundle: None, trust, against, save, archives_elsewhere } => {
            verify::run(session, &trust, &against, save.as_deref(), archives_elsewhere).await
        }
        AuditCommand::Export(options) => export::run(session, options).await,
        AuditCommand::Prove { leaf, out, force } => export::prove(session, leaf, out.as_deref(), force).await,
        AuditCommand::Reconcile { ours, theirs, trust, exit_code } => {
            reconcile::run(session, &ours, &theirs, &trust, exit_code)
        }
        AuditCommand::Checkpoint { out } => checkpoint::run(session, out.as_deref()).await,
        AuditCommand::Witnesses => witnesses::run(session).await,
        AuditCommand::Segments => segments::run(session).await,
        AuditCommand::Conflicts => witnesses::conflicts(session).await,
    }
}

/// Accepts `audit export -o FILE`. Elsewhere `-o` selects the output format; here a value that looks like a path names
/// the file.
pub(crate) fn file_for_output(mut args: Vec<OsString>) -> Vec<OsString> {
    let word = |at: usize| args.get(at).and_then(|word| word.to_str()).unwrap_or_default();
    let is_export = (1..args.len()).any(|at| word(at - 1) == "audit" && ["export", "prove"].contains(&word(at)));
    let names_file = |at: &usize| word(*at) == "-o" && word(at + 1).contains(['.', '/']);
    if let Some(at) = (1..args.len()).find(names_file).filter(|_| is_export)
        && let Some(option) = args.get_mut(at)
    {
        *option = "-O".into();
    }
    args
}

#[cfg(test)]
mod bundle_tests;
