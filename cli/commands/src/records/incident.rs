//! `comity incident`: this member's records of attacks, and those that partners released.

use clap::Subcommand;
use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, RecordKind};
use comity_offline::failure::Failure;

use super::editing::{self, ReplacedVersion, ShareHandling};
use super::{ListOptions, ShareOptions, ensure_kind, show_dry_run};
use crate::connection::session::Session;
use crate::records::draft_file::{self, VersionedDocument};
use crate::sharing::party_groups::read_document;

const KIND: RecordKind = RecordKind::Incident;

/// The verbs of `comity incident`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum IncidentCommand {
    /// Store an incident on the node
    #[command(
        after_long_help = "Examples:\n  comity incident add --example > attack.yaml\n  comity incident add -f attack.yaml --dry-run\n  comity incident add -f attack.yaml"
    )]
    Add {
        /// The incident, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE", required_unless_present_any = ["example", "schema"])]
        file: Option<String>,
        /// Check it and send nothing
        #[arg(long)]
        dry_run: bool,
        /// Print an example to start from
        #[arg(long, conflicts_with_all = ["file", "dry_run"])]
        example: bool,
        /// Print the document's JSON Schema, with which editors complete and check it
        #[arg(long, conflicts_with_all = ["file", "dry_run", "example"])]
        schema: bool,
        /// An id for this request, so that repeating the command stores only one incident
        #[arg(long, value_name = "ID")]
        request_id: Option<String>,
    },
    /// Replace the document of one of this member's incidents
    ///
    /// For a shared incident this requests a correction, and partners keep it. A stricter marking is saved at once, and
    /// ends its shares.
    Edit {
        /// The incident
        id: RecordId,
        /// The new document, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE")]
        file: String,
        /// Replace only this version [default: the file's `version`, or else the current one]
        #[arg(long, value_name = "VERSION")]
        etag: Option<String>,
        #[command(flatten)]
        shares: ShareHandling,
    },
    /// Show one of this member's incidents, or the released part of a partner's
    Show {
        /// The incident
        id: RecordId,
        /// Print only the document and its version, which you can edit and give to `comity incident edit`
        #[arg(long)]
        document: bool,
    },
    /// List this member's incidents and those that partners released, newest first
    List {
        /// Only those that evidence on this proposal or entry links to
        #[arg(long, value_name = "ID")]
        about: Option<LinkTarget>,
        #[command(flatten)]
        options: ListOptions,
    },
    /// Share incidents with partners; another person must approve
    Share(ShareOptions),
    /// Withdraw an incident, so that partners no longer have it
    Withdraw {
        /// The incident
        id: RecordId,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(command: IncidentCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        IncidentCommand::Add { schema: true, .. } => session.output.line(draft_file::INCIDENT_SCHEMA),
        IncidentCommand::Add { example: true, .. } => session.output.line(draft_file::INCIDENT_EXAMPLE),
        IncidentCommand::Add { file, dry_run, request_id, .. } => {
            let document = read_document(session, KIND, file.as_deref().unwrap_or("-")).await?.document;
            if dry_run {
                return show_dry_run(session, &document);
            }
            super::create(session, &document, request_id).await
        }
        IncidentCommand::Edit { id, file, etag, shares } => {
            ensure_kind(KIND, id)?;
            let VersionedDocument { version, document } = read_document(session, KIND, &file).await?;
            editing::edit(session, id, ReplacedVersion { etag, file: &file, in_file: version }, &document, shares).await
        }
        IncidentCommand::Show { id, document: true } => editing::print_document(session, KIND, id).await,
        IncidentCommand::Show { id, document: false } => super::show(session, KIND, id).await,
        IncidentCommand::List { about, options } => super::list(session, KIND, about, &options).await,
        IncidentCommand::Share(options) => super::share(session, KIND, options).await,
        IncidentCommand::Withdraw { id, yes } => super::withdraw(session, KIND, id, yes).await,
    }
}
