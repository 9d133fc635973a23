//! `comity list verify`: verifies an exported file or a published folder offline, using only the genesis.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use comity_core::counted;
use comity_core::list::ShownMeasure;
use comity_core::list::consolidated_text::MergedDetail;
use comity_core::list::entry_graph::EntryGraph;
use comity_core::list::export::{
    KnownSigners, KnownVoterRule, ListDigest, Older, PublicEntry, PublishedStatus, StateUse, VerifiedList,
};
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical;
use comity_core::{MemberId, Timestamp};
use comity_publish::{Index, ProvenList, VerifiedFolder};
use comity_system::roster_files::read_genesis;
use comity_verdict::list::{self as verdict, CheckedList};
use comity_verdict::{Field, ListDoubt, ListStanding, Tone};
use serde::Serialize;
use serde_json::Value;

use super::editions;
use super::proven::{ProvenEntries, proven_file, proven_folder};
use crate::exit::Exit;
use crate::failure::Failure;
use crate::known_voters::{self, ComparedOption, MaxAgeOption, OlderOption};
use crate::local_time::{day_of, local_core};
use crate::member_codes::codes_in_cell;
use crate::page::{Page, Style, clean, table};
use crate::session::Session;
use crate::subject_page::{in_one_line, tie, whole_subject};
use crate::verdicts;

/// How many are shown without `--all`: about one screen.
const SHOWN_MAX: usize = 20;

#[derive(Debug, Clone, Args)]
pub struct VerifyOptions {
    /// The exported list, or the folder
    file: PathBuf,
    /// The coalition's founding file, which is the only thing that is trusted
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
    /// Show every entry and its whole subject, however many there are
    #[arg(long)]
    all: bool,
    /// Exit with code 8 unless the folder has a site whose pages are verified
    #[arg(long)]
    require_pages: bool,
    /// You use only the data files, so pages that this version cannot prove do not matter
    #[arg(long, conflicts_with = "require_pages")]
    files_only: bool,
    /// Write a new HTML file for printing, with the verdict, who countersigned, and the entries
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
    #[command(flatten)]
    older: OlderOption,
    #[command(flatten)]
    max_age: MaxAgeOption,
}

pub(crate) fn run(session: &mut Session<'_>, options: &VerifyOptions) -> Result<(), Failure> {
    let file = options.file.as_path();
    options.report.iter().try_for_each(|report| verdicts::ensure_free(report, [file]))?;
    let genesis = Arc::new(read_genesis(&options.genesis)?);
    session.output.working("verifying the list");
    let known = options.compared.known(session, (&genesis, &options.genesis), file)?;
    if file.is_dir() {
        let folder = proven_folder(file, &genesis, &known)?;
        options.older.check(file, folder.proven.list(), &known)?;
        accept_folder(session, file, &folder, options.require_pages)?;
        return show(session, options, (&genesis, &known), folder.proven.list(), Some(&folder));
    }
    let verified = proven_file(file, &genesis, &known)?;
    if options.require_pages {
        let message = format!("{}: NOT PROVEN: pages are required, and an exported list has none", file.display());
        return Err(
            Failure::new(Exit::VerificationFailed, message).next("name the whole folder, or leave out --require-pages")
        );
    }
    options.older.check(file, &verified, &known)?;
    known_voters::warn(session.output, file, &verified);
    known_voters::remember(session, &genesis, &verified);
    show(session, options, (&genesis, &known), &verified, None)
}

/// Shows the verdict on a proven list, writes its report, and ends with its exit code.
fn show(
    session: &mut Session<'_>,
    options: &VerifyOptions,
    (genesis, known): (&Genesis, &KnownVoterRule),
    list: &VerifiedList,
    folder: Option<&VerifiedFolder>,
) -> Result<(), Failure> {
    let mut standing = options.max_age.standing(list, known);
    if folder.is_some_and(|folder| folder.pages > 0 && !folder.pages_proven) && !options.files_only {
        standing.doubts.push(ListDoubt::UnprovenPages);
    }
    if let Some(path) = &options.report {
        let only_proof = || vec![("files", vec!["only the list's proof was checked".to_owned()])];
        let files = folder.map_or_else(only_proof, folder_fields);
        let checked = CheckedList { list, genesis, standing: &standing, files, now: comity_system::now() };
        verdicts::write_report(session.output, path, &checked.report(verdicts::advice_text)?)?;
    }
    let view = VerifiedView::new(list, genesis, folder, &standing);
    let shown = if options.all { usize::MAX } else { SHOWN_MAX };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&standing.heading(genesis));
        let of_list = verdict::fields(list, genesis, comity_system::now(), local_core);
        for (label, lines) in [of_list, view.command_fields(), folder.map(folder_fields).unwrap_or_default()].concat() {
            page.fields(label, lines);
        }
        page.finish() + "\n" + &entries_page(style, list, &view, shown)
    })?;
    known_voters::ensure_confirmed(session.output, &options.file, &standing, "")
}

/// What was checked of a folder's other files.
fn folder_fields(folder: &VerifiedFolder) -> Vec<Field> {
    let files = counted(folder.index.files.len() + 1, "file");
    let deltas = counted(folder.index.deltas.len(), "delta");
    let site = match (folder.pages, folder.pages_proven) {
        (0, _) => None,
        (pages, true) => Some(format!("{pages} files: each is what follows from the proof")),
        (pages, false) => Some(format!("{pages} files of another version are UNCHECKED: nobody signs pages.sha256")),
    };
    vec![
        ("folder", vec![format!("{files} and {deltas}: each is what follows from the proof")]),
        ("site", site.into_iter().collect()),
    ]
}

/// Takes proven entries as today's list, and remembers them.
pub fn accept_as_current(
    session: &mut Session<'_>,
    dir: &Path,
    (entries, known): (&ProvenEntries, &KnownVoterRule),
    older: OlderOption,
) -> Result<(), Failure> {
    older.check(dir, entries.proven().list(), known)?;
    match entries {
        ProvenEntries::Folder(folder) => accept_folder(session, dir, folder, false),
        ProvenEntries::OnlyProof(proven, _) => {
            accept_proof(session, dir, proven);
            Ok(())
        }
    }
}

/// Compares a proven folder with the editions that this machine has verified before, and remembers it.
fn accept_folder(
    session: &mut Session<'_>,
    dir: &Path,
    folder: &VerifiedFolder,
    require_pages: bool,
) -> Result<(), Failure> {
    editions::check_and_remember(session, dir, folder)?;
    if require_pages && !folder.pages_proven {
        return Err(unproven_pages(dir, folder));
    }
    accept_proof(session, dir, &folder.proven);
    Ok(())
}

fn accept_proof(session: &mut Session<'_>, dir: &Path, proven: &ProvenList) {
    known_voters::warn(session.output, dir, proven.list());
    known_voters::remember(session, proven.genesis(), proven.list());
}

/// The failure of `--require-pages`.
fn unproven_pages(dir: &Path, folder: &VerifiedFolder) -> Failure {
    let (problem, next) = match folder.pages {
        0 => (
            "pages are required, and the folder has none".to_owned(),
            "fetch a folder with the site, or leave out --require-pages",
        ),
        _ => (
            "its pages are not verified, because another version made them".to_owned(),
            "fetch a newer folder from a member, or verify this one with the version that published it",
        ),
    };
    Failure::new(Exit::VerificationFailed, format!("{}: NOT PROVEN: {problem}", dir.display())).next(next)
}

fn entries_page(style: &Style, verified: &VerifiedList, view: &VerifiedView, shown: usize) -> String {
    let entries = || view.entries.iter().zip(verified.list.entries()).take(shown);
    let rows = entries().map(|(entry, proved)| {
        vec![
            clean(&entry.subject),
            entry.id.clone(),
            entry.status_in_words(),
            entry.subject_kind.to_owned(),
            entry.proposer.clone(),
            entry.consented(),
            entry.measures.iter().filter(|measure| measure.is_in_force()).count().to_string(),
            day_of(&local_core(proved.list_time)),
        ]
    });
    let headings = ["SUBJECT", "ENTRY", "STATUS", "KIND", "PROPOSER", "CONSENTS", "MEASURES", "LISTED"];
    let mut text = table(style, &headings, rows.collect());
    if view.entries.len() > shown {
        text.push_str(&format!(
            "\n\nand {} more, verified like these: --all shows every one",
            view.entries.len() - shown
        ));
        return text;
    }
    let network = EntryGraph::of(&verified.list);
    for (entry, proved) in entries() {
        let mut page = Page::new(style);
        page.heading(&entry.id);
        if proved.status == PublishedStatus::Listed && !entry.measures.iter().any(ShownMeasure::is_in_force) {
            page.field("measures", "none is in force");
        }
        page.fields("measures", entry.measures.iter().map(in_one_line));
        if let Some(text) = proved.whole_text() {
            whole_subject(&mut page, text);
        }
        page.fields("network", network.ties(&proved.id).iter().filter(|it| it.end.entry.is_some()).map(tie));
        text.push_str("\n\n");
        text.push_str(page.finish().trim_end());
    }
    text
}

/// What was proved, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct VerifiedView {
    /// Whether it is authentic. `verdict` says whether it can be relied on.
    proven: bool,
    verdict: Tone,
    doubts: Vec<ListDoubt>,
    federation: String,
    name: String,
    size: u64,
    root: String,
    cosigners: Vec<String>,
    cosigners_needed: usize,
    known_voters: KnownSigners,
    digest: ListDigest,
    voters: Vec<String>,
    latest_cosignature_seconds: u64,
    /// Until when enough known voters say that it was current.
    fresh_as_of: Option<Timestamp>,
    older: Option<Older>,
    replayed_commands: Option<u64>,
    /// How many commands a cosigned state replaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    state_commands: Option<u64>,
    /// How many of the replayed commands lead to the state that the members cosigned.
    #[serde(skip_serializing_if = "Option::is_none")]
    compared_state_commands: Option<u64>,
    entries: Vec<EntryView>,
    /// The entries that signed commands have annulled since the cosigned position.
    withheld: Vec<String>,
    /// The index, if a folder was verified.
    #[serde(skip_serializing_if = "Option::is_none")]
    folder: Option<Index>,
    /// The number of files in the folder's site.
    #[serde(skip_serializing_if = "Option::is_none")]
    pages: Option<usize>,
    /// Whether the folder has a site that is derived from the proof.
    #[serde(skip_serializing_if = "Option::is_none")]
    pages_proven: Option<bool>,
}

#[derive(Debug, Clone, Serialize)]
struct EntryView {
    id: String,
    /// `listed`, `delisted`, `merged` or `withheld`.
    status: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    ground: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    merged_into: Option<String>,
    proposer: String,
    consents: Vec<String>,
    /// The members that were present and did not vote yes, if it was adopted by silence.
    silent: Vec<String>,
    list_time: String,
    subject: String,
    subject_kind: &'static str,
    measures: Vec<ShownMeasure>,
    /// The text that was voted.
    public_part: Option<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    merged_details: Vec<MergedDetail>,
}

impl EntryView {
    fn new(entry: &PublicEntry) -> Self {
        let members = |members: &[MemberId]| members.iter().map(ToString::to_string).collect();
        let (status, ground, merged_into) = match &entry.status {
            PublishedStatus::Listed => ("listed", None, None),
            PublishedStatus::Delisted(ground) => ("delisted", Some(ground.as_str()), None),
            PublishedStatus::Withheld => ("withheld", None, None),
            PublishedStatus::Merged(into) => ("merged", None, Some(into.to_string())),
        };
        let text = entry.whole_text();
        let subject = text.map(|text| &text.subject);
        let now = comity_system::now();
        let measures =
            entry.measures.iter().map(|(member, measure, ended)| ShownMeasure::of(*member, measure, *ended, now));
        Self {
            id: entry.id.to_string(),
            status,
            ground,
            merged_into,
            proposer: entry.proposer.to_string(),
            consents: members(&entry.consents),
            silent: entry.silent.iter().filter(|m| !entry.consents.contains(m)).map(ToString::to_string).collect(),
            list_time: entry.list_time.to_string(),
            subject: name_of(entry).to_owned(),
            subject_kind: subject.map_or("-", |subject| subject.kind.as_str()),
            measures: measures.collect(),
            public_part: text.and_then(|text| serde_json::from_slice(&canonical::to_vec(text.voted())).ok()),
            merged_details: text.map(|text| text.merged_details().to_vec()).unwrap_or_default(),
        }
    }

    fn status_in_words(&self) -> String {
        match (self.ground, &self.merged_into) {
            (Some(ground), _) => format!("delisted: {}", ground.replace('_', " ")),
            (None, Some(into)) => format!("merged into {into}"),
            (None, None) => self.status.to_owned(),
        }
    }

    /// The members that voted yes. The silent ones are left out, because they may have abstained.
    fn consented(&self) -> String {
        let codes: Vec<&str> = self.consents.iter().map(String::as_str).collect();
        if codes.is_empty() { "by silence".to_owned() } else { codes_in_cell(&codes, ",") }
    }
}

impl VerifiedView {
    fn command_fields(&self) -> Vec<Field> {
        let commands = match (self.replayed_commands, self.state_commands) {
            (Some(commands), Some(before)) => {
                format!("{commands} replayed, after a countersigned state that replaces the first {before}")
            }
            (Some(commands), None) => {
                format!("{commands}, all replayed: they lead to these decisions and no others")
            }
            (None, _) => "not in this file: the decisions were not replayed (comity list export --commands)".to_owned(),
        };
        let state = self.compared_state_commands.map(|count| format!("it is the result of the first {count} commands"));
        vec![("log entries", vec![commands]), ("countersigned state", state.into_iter().collect())]
    }

    fn new(
        verified: &VerifiedList,
        genesis: &Genesis,
        folder: Option<&VerifiedFolder>,
        standing: &ListStanding,
    ) -> Self {
        let members = |members: &[MemberId]| members.iter().map(ToString::to_string).collect();
        let (state_commands, compared_state_commands) = match verified.state_use {
            Some(StateUse::StartedFrom(commands)) => (Some(commands), None),
            Some(StateUse::Compared(commands)) => (None, Some(commands)),
            None => (None, None),
        };
        Self {
            proven: true,
            verdict: standing.tone(),
            doubts: standing.doubts.clone(),
            federation: genesis.federation().to_string(),
            name: genesis.document().name.clone(),
            size: verified.size,
            root: verified.root.to_string(),
            cosigners: members(&verified.cosigners),
            cosigners_needed: verified.cosigners_needed,
            known_voters: verified.known_signers.clone(),
            digest: verified.digest(),
            voters: members(&verified.voters),
            latest_cosignature_seconds: verified.latest_cosignature_seconds,
            fresh_as_of: verified.fresh_as_of(comity_system::now()),
            older: verified.older.clone(),
            replayed_commands: verified.replayed,
            state_commands,
            compared_state_commands,
            entries: verified.list.entries().map(EntryView::new).collect(),
            withheld: verified.list.withheld().map(ToString::to_string).collect(),
            folder: folder.map(|folder| folder.index.clone()),
            pages: folder.map(|folder| folder.pages),
            pages_proven: folder.map(|folder| folder.pages_proven),
        }
    }
}

/// The name of an entry's subject, or why there is none.
pub fn name_of(entry: &PublicEntry) -> &str {
    match (entry.whole_text(), &entry.status) {
        (Some(part), _) => part.subject.primary_name(),
        (None, PublishedStatus::Delisted(ground)) if !ground.annuls() => "(erased)",
        (None, _) => "(annulled and erased)",
    }
}
