//! `comity dossier`: this member's evidence on an entry, for a prosecutor.

mod list;
mod write;

use std::path::PathBuf;

use clap::Subcommand;
use comity_client::dossier::Choices;
use comity_core::RecordId;
use comity_core::approvals::approval::ApprovalId;
use comity_core::list::EntryId;
use comity_core::records::document::IntendedUse;
use comity_core::sharing::dossier::Addressee;
use comity_offline::failure::Failure;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed;

/// The verbs of `comity dossier`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum DossierCommand {
    /// Ask for a dossier on an entry; another person must approve
    ///
    /// It takes all of this member's evidence on the entry that you are cleared for, and the incidents that this links to.
    /// It names the evidence that concerns the entry or these incidents and stays out, also that of partners.
    #[command(
        after_long_help = "Examples:\n  comity dossier make CW-2026-0001 --for 'Federal Prosecutor' --case '3 BJs 12/26' --use lead"
    )]
    Make {
        /// The entry
        entry: EntryId,
        /// The authority that gets it. It stays in the access log, so name no person
        #[arg(long = "for", value_name = "AUTHORITY")]
        authority: String,
        /// The authority's reference
        #[arg(long, value_name = "REF")]
        case: String,
        /// lead (to direct an inquiry, not as evidence) or proceedings, which leaves out records marked `never`
        #[arg(long = "use", value_name = "USE", value_parser = typed::word::<IntendedUse>)]
        intended_use: IntendedUse,
        /// The records that go in with their sources: holder, hash, size, collection and custody
        #[arg(long, value_name = "RECORD", value_delimiter = ',')]
        with_sources: Vec<RecordId>,
        /// Own evidence or incidents that go in although they have no link to the entry, are ORCON, may never be used
        /// in proceedings, or have a provider's condition
        #[arg(long, value_name = "RECORD", value_delimiter = ',')]
        add: Vec<RecordId>,
        /// Leave a record out, with a reason for the approver; may be repeated
        #[arg(long, value_name = "RECORD=REASON", value_parser = omission)]
        leave_out: Vec<(RecordId, String)>,
    },
    /// Write a dossier that you asked for, once it is approved
    #[command(
        after_long_help = "Examples:\n  comity dossier write A-7K3M9QXT /media/usb/dossier --material /srv/evidence"
    )]
    Write {
        /// The approval
        approval: ApprovalId,
        /// The new folder
        dir: PathBuf,
        /// Copy from this folder the material of the exhibits that were approved with their sources; it is found by its hash
        #[arg(long, value_name = "DIR")]
        material: Option<PathBuf>,
    },
    /// List the approved dossiers, and what has changed since each was written
    #[command(after_long_help = "Examples:\n  comity dossier list\n  comity dossier list CW-2026-0001")]
    List {
        /// Only those on this entry
        entry: Option<EntryId>,
    },
    #[command(flatten)]
    Offline(comity_offline::dossier::DossierCommand),
}

fn omission(text: &str) -> Result<(RecordId, String), &'static str> {
    let parts = text.split_once('=').filter(|(_, reason)| !reason.trim().is_empty());
    let parsed =
        parts.and_then(|(id, reason)| Some((id.trim().to_uppercase().parse().ok()?, reason.trim().to_owned())));
    parsed
        .ok_or("expected a whole id and a reason, such as FR-E-8K3M9QXT2V4N6R7W='The witness is still in the country.'")
}

pub(crate) async fn run(command: DossierCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        DossierCommand::Make { entry, authority, case, intended_use, with_sources, add, leave_out } => {
            let (node, to) = (session.node().await?, Addressee { authority, case });
            let asked =
                CallContext::about(format!("dossier on {entry}"), format!("comity evidence list --about {entry}"));
            let choices = Choices { with_sources, add, leave_out };
            let approval = comity_client::dossier::request(&node, &entry, to, intended_use, choices).await;
            let approval = approval.map_err(|error| asked.refused(error))?.with_omissions(&node).await;
            let approval =
                approval.map_err(|error| CallContext::about("dossier", "comity approve list").refused(error))?;
            approve::dossier::warn_of_omissions(session, &approval.omissions);
            // It makes no command for the list, so there is nothing to sign.
            approve::report_pending(session, &node, approval, |_| false).await
        }
        DossierCommand::Write { approval, dir, material } => {
            Box::pin(write::run(session, &approval, &dir, material.as_deref())).await
        }
        DossierCommand::List { entry } => list::run(session, entry.as_ref()).await,
        DossierCommand::Offline(command) => comity_offline::dossier::run(&command, session),
    }
}
