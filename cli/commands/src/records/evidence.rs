//! `comity evidence`: references to material that is kept outside the node.

mod conditions;
mod hashing;
mod own;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use comity_client::answer::{Record, RecordChange};
use comity_core::records::document::{CustodyEvent, Document, Evidence, LinkTarget, SourcesBody};
use comity_core::values::canonical::{Hex32, SafeInt};
use comity_core::{RecordId, RecordKind, VersionId};
use comity_offline::failure::Failure;

use self::own::fetch_own_evidence;
use super::editing::{self, ReplacedVersion, ShareHandling};
use super::{ListOptions, ShareOptions, call_context, ensure_kind, get, show_command, show_dry_run};
use crate::approvals::approve;
use crate::connection::session::Session;
use crate::input::time_argument::TimeArgument;
use crate::records::draft_file::{self, VersionedDocument};
use crate::sharing::party_groups;

const KIND: RecordKind = RecordKind::Evidence;

/// The hash and the size that a reference has.
type ExpectedHash = (Option<Hex32>, Option<SafeInt>);

/// The verbs of `comity evidence`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum EvidenceCommand {
    /// Register material: hash the file here, and store a reference to it on the node
    ///
    /// The file does not leave this machine. Only its SHA-256, its size and the description are sent.
    #[command(
        after_long_help = "Examples:\n  comity evidence add --example > tape.yaml\n  comity evidence add tape.wav -f tape.yaml\n  comity evidence add --sha256 3f79bb7b435b05321651daefd374cdc681dc06faa65e374e38337b88ca046dea -f tape.yaml"
    )]
    Add {
        /// The file, or the folder of a delivery; leave it out if it is on another network
        #[arg(value_name = "MATERIAL", conflicts_with = "sha256")]
        material: Option<PathBuf>,
        /// The material's SHA-256, computed where it is kept: 64 hexadecimal digits
        #[arg(long, value_name = "HEX")]
        sha256: Option<Hex32>,
        /// The description, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE", required_unless_present_any = ["example", "schema"])]
        file: Option<String>,
        /// Check it and send nothing
        #[arg(long)]
        dry_run: bool,
        /// Print an example description to start from
        #[arg(long, conflicts_with_all = ["file", "dry_run", "material", "sha256"])]
        example: bool,
        /// Print the document's JSON Schema, with which editors complete and check it
        #[arg(long, conflicts_with_all = ["file", "dry_run", "material", "sha256", "example"])]
        schema: bool,
        /// An id for this request, so that repeating the command stores only one reference
        #[arg(long, value_name = "ID")]
        request_id: Option<String>,
    },
    /// Record that the material was handed over; custody events can only be added, never changed
    ///
    /// If the reference is shared, another person must approve. Partners keep the reference, before and after.
    #[command(
        after_long_help = "Examples:\n  comity evidence custody FR-E-8K3M9QXT2V4N6R7W --from 'The service' --to 'The court' --seal S-4472\n  comity evidence custody FR-E-8K3M9QXT2V4N6R7W --from 'The service' --to 'The court' --check tape.wav"
    )]
    Custody(Custody),
    /// Replace the description of one of this member's references; custody and hash stay unchanged
    ///
    /// For a shared reference this requests a correction, and partners keep it. A stricter marking is saved at once, and
    /// ends its shares.
    Edit {
        /// The reference
        id: RecordId,
        /// The new description, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE")]
        file: String,
        /// Replace only this version [default: the file's `version`, or else the current one]
        #[arg(long, value_name = "VERSION")]
        etag: Option<String>,
        #[command(flatten)]
        shares: ShareHandling,
    },
    /// Check that a file or a delivery is the material of a reference: this member's, or one that a partner released with its sources
    #[command(after_long_help = "Examples:\n  comity evidence check FR-E-8K3M9QXT2V4N6R7W tape.wav")]
    Check {
        /// The reference
        id: RecordId,
        /// The material
        material: PathBuf,
    },
    /// Show, add or remove the conditions of the provider; they never leave this node, and approvers read them first
    #[command(after_long_help = "Examples:\n  comity evidence conditions FR-E-8K3M9QXT2V4N6R7W --add 'Not to DE.'")]
    Conditions(conditions::Options),
    /// Show one of this member's references, or the released part of a partner's
    Show {
        /// The reference
        id: RecordId,
        /// Print only the document and its version, which you can edit and give to `comity evidence edit`
        #[arg(long)]
        document: bool,
    },
    /// List this member's references and those that partners released, newest first
    List {
        /// Only those on this proposal or incident, or on this entry and its proposals
        #[arg(long, value_name = "ID")]
        about: Option<LinkTarget>,
        #[command(flatten)]
        options: ListOptions,
    },
    /// Share references with partners; another person must approve
    Share(ShareOptions),
    /// Withdraw a reference, so that partners no longer have it
    Withdraw {
        /// The reference
        id: RecordId,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

/// The options of `comity evidence custody`.
#[derive(Debug, Clone, Args)]
pub(crate) struct Custody {
    /// The reference
    id: RecordId,
    /// Who handed it over
    #[arg(long, value_name = "WHO")]
    from: String,
    /// Who received it
    #[arg(long, value_name = "WHO")]
    to: String,
    /// When [default: now]
    #[arg(long, value_name = "WHEN")]
    at: Option<TimeArgument>,
    /// The number of the seal
    #[arg(long, value_name = "SEAL")]
    seal: Option<String>,
    /// Hash this file and record that it was checked; refused if it is not the same material
    #[arg(long, value_name = "MATERIAL")]
    check: Option<PathBuf>,
    /// Any other remarks
    #[arg(long, value_name = "TEXT")]
    note: Option<String>,
}

pub(crate) async fn run(command: EvidenceCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        EvidenceCommand::Add { schema: true, .. } => session.output.line(draft_file::EVIDENCE_SCHEMA),
        EvidenceCommand::Add { example: true, .. } => session.output.line(draft_file::EVIDENCE_EXAMPLE),
        EvidenceCommand::Add { material, sha256, file, dry_run, request_id, .. } => {
            let described = read_description(session, file.as_deref().unwrap_or("-")).await?.document;
            // Validate the description after adding the hash, which it may refer to.
            let document = with_hash(session, described, material.as_deref(), sha256)?;
            if dry_run {
                return show_dry_run(session, &document);
            }
            super::create(session, &document, request_id).await
        }
        EvidenceCommand::Conditions(options) => conditions::run(session, options).await,
        EvidenceCommand::Custody(custody) => hand_over(session, custody).await,
        EvidenceCommand::Edit { id, file, etag, shares } => {
            let VersionedDocument { version, document: described } = read_description(session, &file).await?;
            let (now, record) = fetch_own_evidence(session, id).await?;
            let etag = ReplacedVersion { etag, file: &file, in_file: version }.etag(&record)?;
            let document = validate_evidence(with_kept_fields(described, &now))?;
            let node = session.node().await?;
            editing::replace(session, &node, etag, &record, &document, shares).await
        }
        EvidenceCommand::Check { id, material } => check(session, id, &material).await,
        EvidenceCommand::Show { id, document: true } => editing::print_document(session, KIND, id).await,
        EvidenceCommand::Show { id, document: false } => super::show(session, KIND, id).await,
        EvidenceCommand::List { about, options } => super::list(session, KIND, about, &options).await,
        EvidenceCommand::Share(options) => super::share(session, KIND, options).await,
        EvidenceCommand::Withdraw { id, yes } => super::withdraw(session, KIND, id, yes).await,
    }
}

async fn read_description(
    session: &mut Session<'_>,
    file: &str,
) -> Result<VersionedDocument<Box<Evidence>, VersionId>, Failure> {
    party_groups::read_as(session, file, "comity evidence add --example").await
}

/// Adds the material's hash to the description. The hash is computed from the file, or given by the user.
fn with_hash(
    session: &mut Session<'_>,
    mut evidence: Box<Evidence>,
    material: Option<&Path>,
    given: Option<Hex32>,
) -> Result<Document, Failure> {
    let (digest, bytes) = match (material, given) {
        (None, None) => return validate_evidence(evidence),
        (Some(path), _) => {
            let hashed = hashing::hash(session, path)?;
            (hashed.sha256, SafeInt::new(hashed.bytes))
        }
        (None, Some(digest)) => (digest, evidence.bytes),
    };
    if evidence.sha256.is_some_and(|stated| stated != digest) {
        return Err(Failure::error(format!(
            "the description has a sha256 other than {digest}: it describes other material"
        ))
        .next("remove sha256 from the description, or check which material it describes"));
    }
    evidence.sha256 = Some(digest);
    evidence.bytes = bytes;
    validate_evidence(evidence)
}

/// Copies hash, size and custody from the current version if the new description leaves them out.
fn with_kept_fields(mut described: Box<Evidence>, now: &Evidence) -> Box<Evidence> {
    if described.custody.is_empty() {
        described.custody.clone_from(&now.custody);
    }
    described.sha256 = described.sha256.or(now.sha256);
    described.bytes = described.bytes.or(now.bytes);
    described
}

fn validate_evidence(evidence: Box<Evidence>) -> Result<Document, Failure> {
    let document = Document::Evidence(evidence);
    document.check().map_err(|violations| {
        Failure::error("the description is invalid").fields(&violations).next("comity evidence add --example")
    })?;
    Ok(document)
}

async fn hand_over(session: &mut Session<'_>, custody: Custody) -> Result<(), Failure> {
    let (mut evidence, _) = fetch_own_evidence(session, custody.id).await?;
    if let Some(path) = &custody.check {
        let found = hashing::hash(session, path)?;
        ensure_same(custody.id, path, (evidence.sha256, evidence.bytes), &found)?;
    }
    custody.at.iter().for_each(|at| session.output.note(&format!("handed over at {}", at.in_local_and_utc())));
    let at = custody.at.map_or_else(jiff::Timestamp::now, |when| when.0);
    let event = CustodyEvent {
        from: custody.from,
        to: custody.to,
        at: comity_core::Timestamp::from_jiff(at),
        seal: custody.seal,
        hash_checked: custody.check.is_some(),
        note: custody.note,
    };
    let id = custody.id;
    evidence.custody.push(event.clone());
    let document = Document::Evidence(evidence);
    document.check().map_err(|violations| Failure::error("not a custody event").fields(&violations))?;
    let node = session.node().await?;
    match Record::add_custody_event(&node, id, &event).await {
        Ok(RecordChange::Done(changed)) => editing::show_changed(session, &changed),
        // Sharing makes no command for the list, so there is nothing to sign.
        Ok(RecordChange::Pending(approval)) => approve::report_pending(session, &node, *approval, |_| false).await,
        Err(error) => Err(call_context(id).refused(error)),
    }
}

async fn check(session: &mut Session<'_>, id: RecordId, material: &Path) -> Result<(), Failure> {
    ensure_kind(KIND, id)?;
    let record = get(&session.node().await?, id).await?;
    let expected = match record.own_document() {
        Ok(Document::Evidence(evidence)) => (evidence.sha256, evidence.bytes),
        _ => released_hash(id, &record)?,
    };
    let found = hashing::hash(session, material)?;
    ensure_same(id, material, expected, &found)?;
    session.output.line(&format!("{}  is the material of {id}: sha256 {}", material.display(), found.sha256))?;
    comity_offline::intake::ensure_covered(material, found.uncovered)
}

/// The hash in a partner's reference. It reveals the source, so it is only in the view `read_sources`.
fn released_hash(id: RecordId, record: &Record) -> Result<ExpectedHash, Failure> {
    let originator = id.originator();
    let why = match record.sources_body() {
        Some(SourcesBody::Evidence(sources)) => match sources.sha256 {
            Some(sha256) => return Ok((Some(sha256), sources.bytes)),
            None => format!("it has no sha256: ask {originator} to add one"),
        },
        _ => format!("{originator} has not released its sha256 to you: ask {originator} to permit read_sources"),
    };
    Err(Failure::error(format!("{id}: nothing was checked, because {why}")).next(show_command(id)))
}

fn ensure_same(
    id: RecordId,
    path: &Path,
    (expected, bytes): ExpectedHash,
    hashed: &hashing::MaterialHash,
) -> Result<(), Failure> {
    let (path, found) = (path.display(), hashed.sha256);
    match expected {
        // The manifest of a delivery has the same hash as the delivery.
        Some(expected) if expected == found && bytes.is_some_and(|bytes| bytes.get() != hashed.bytes) => {
            let message = format!(
                "{path}: has the sha256 of {id}, but not its size: for a delivery, name the folder, not its manifest"
            );
            Err(Failure::new(comity_offline::exit::Exit::VerificationFailed, message).next(show_command(id)))
        }
        Some(expected) if expected == found => Ok(()),
        Some(expected) => {
            let message = format!("{path}: is not the material of {id}: sha256 {found}, expected {expected}");
            Err(Failure::new(comity_offline::exit::Exit::VerificationFailed, message)
                .next(format!("comity evidence show {id}")))
        }
        None => Err(Failure::error(format!("{id} has no sha256 to check {path} against"))
            .next(format!("comity evidence edit {id} -f FILE, with sha256: {found}"))),
    }
}
