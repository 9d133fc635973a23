//! `comity proposal`: drafting, showing, sharing, tabling and withdrawing cases for designation.

use clap::Subcommand;
use comity_core::{RecordId, RecordKind};
use comity_offline::failure::Failure;

use super::editing::{self, ReplacedVersion, ShareHandling};
use super::tabling::{self, TableOptions};
use super::{ListOptions, ShareOptions, ensure_kind, show_dry_run};
use crate::connection::session::Session;
use crate::records::draft_file::VersionedDocument;
use crate::records::{draft_file, drafts};
use crate::sharing::party_groups;

const KIND: RecordKind = RecordKind::Proposal;

/// The verbs of `comity proposal`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum ProposalCommand {
    /// Store a draft on the node
    ///
    /// The file is first checked on this machine, with the same rules as on the node, and each invalid field is named.
    /// A draft stays with this member until it is shared or tabled.
    #[command(
        after_long_help = "Examples:\n  comity proposal draft --example > case.yaml\n  comity proposal draft -f case.yaml --dry-run\n  comity proposal draft -f case.yaml\n  comity import ofac-csv DIR --record 9352 --tier confidential | comity proposal draft -f -"
    )]
    Draft {
        /// The draft, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE", required_unless_present_any = ["example", "schema"])]
        file: Option<String>,
        /// Check it and send nothing
        #[arg(long)]
        dry_run: bool,
        /// Print an example draft to start from
        #[arg(long, conflicts_with_all = ["file", "dry_run"])]
        example: bool,
        /// Print the document's JSON Schema, with which editors complete and check it
        #[arg(long, conflicts_with_all = ["file", "dry_run", "example"])]
        schema: bool,
        /// An id for this request, so that repeating the command with the same document stores only one draft and gives
        /// the same answer
        #[arg(long, value_name = "ID")]
        request_id: Option<String>,
    },
    /// Replace the document of one of this member's proposals
    ///
    /// For a shared proposal this requests a correction, and partners keep it. A stricter marking is saved at once, and
    /// ends its shares.
    /// A file from `show --document` is refused if the proposal has changed since.
    #[command(
        after_long_help = "Examples:\n  comity proposal show FR-P-8K3M9QXT2V4N6R7W --document > case.yaml\n  comity proposal edit FR-P-8K3M9QXT2V4N6R7W -f case.yaml\n  comity proposal edit FR-P-8K3M9QXT2V4N6R7W -f case.yaml --end-shares"
    )]
    Edit {
        /// The proposal
        id: RecordId,
        /// The new document, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE")]
        file: String,
        /// Replace only this version [default: the file's `version`, or else the current one]
        #[arg(long, value_name = "VERSION")]
        etag: Option<String>,
        #[command(flatten)]
        shares: ShareHandling,
        /// Check it and send nothing
        #[arg(long)]
        dry_run: bool,
    },
    #[command(flatten)]
    Drafts(drafts::DraftsCommand),
    /// Show one of this member's proposals, or the released part of a partner's
    #[command(
        after_long_help = "Examples:\n  comity proposal show FR-P-8K3M9QXT2V4N6R7W\n  comity proposal show FR-P-8K3M9QXT2V4N6R7W --document > case.yaml"
    )]
    Show {
        /// The proposal
        id: RecordId,
        /// Print only the document and its version, which you can edit and give to `comity proposal edit`
        #[arg(long)]
        document: bool,
    },
    /// List this member's proposals and those that partners released, newest first
    List(ListOptions),
    /// Share proposals with partners; another person must approve
    ///
    /// The marking of each proposal and the policy for each partner decide how much that partner sees. Name its
    /// evidence and incidents, too, to share the case under one approval: the command lists those that stay behind.
    #[command(
        after_long_help = "Examples:\n  comity proposal share FR-P-8K3M9QXT2V4N6R7W --with DE,CA\n  comity proposal share FR-P-8K3M9QXT2V4N6R7W --with DE --until 90d"
    )]
    Share(ShareOptions),
    /// Table a proposal: all members get its public part and decide on it; another person must approve
    ///
    /// If it is adopted, it becomes a new entry. It amends an existing entry if it was drafted for that, or with
    /// --amends. Up to 1,000 proposals need one approval, and each gets its own ballot. Among them, one that cannot be
    /// tabled is named and left out.
    #[command(
        after_long_help = "Examples:\n  comity proposal table FR-P-8K3M9QXT2V4N6R7W\n  comity proposal table FR-P-8K3M9QXT2V4N6R7W --amends CW-2026-0001\n  comity proposal table --all-drafts --except FR-P-8K3M9QXT2V4N6R7W\n  comity proposal table --file checked.txt"
    )]
    Table(TableOptions),
    /// Withdraw a proposal, and its ballot if there is one; or many drafts
    Withdraw {
        #[command(flatten)]
        chosen: super::proposal_selection::ChosenProposals,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(command: ProposalCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ProposalCommand::Draft { schema: true, .. } => session.output.line(draft_file::PROPOSAL_SCHEMA),
        ProposalCommand::Draft { example: true, .. } => session.output.line(draft_file::EXAMPLE),
        ProposalCommand::Draft { file, dry_run, request_id, .. } => {
            let document = party_groups::read_document(session, KIND, file.as_deref().unwrap_or("-")).await?.document;
            if dry_run {
                return show_dry_run(session, &document);
            }
            super::create(session, &document, request_id).await
        }
        ProposalCommand::Edit { id, file, etag, shares, dry_run } => {
            ensure_kind(KIND, id)?;
            let VersionedDocument { version, document } = party_groups::read_document(session, KIND, &file).await?;
            if dry_run {
                if version.is_some() {
                    session.output.note("the node is not called, so the file's version is not checked");
                }
                return show_dry_run(session, &document);
            }
            editing::edit(session, id, ReplacedVersion { etag, file: &file, in_file: version }, &document, shares).await
        }
        ProposalCommand::Show { id, document: true } => editing::print_document(session, KIND, id).await,
        ProposalCommand::Show { id, document: false } => super::show(session, KIND, id).await,
        ProposalCommand::List(options) => super::list(session, KIND, None, &options).await,
        ProposalCommand::Share(options) => super::share(session, KIND, options).await,
        ProposalCommand::Table(options) => Box::pin(tabling::table(session, options)).await,
        ProposalCommand::Drafts(command) => drafts::run(command, session).await,
        ProposalCommand::Withdraw { chosen, yes } => Box::pin(super::withdrawing::withdraw(session, chosen, yes)).await,
    }
}
