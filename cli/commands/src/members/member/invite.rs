//! Invitations: the genesis and the list in one file. The list is verified from the genesis.

use std::path::Path;

use comity_client::invitation::{self, InvalidInvitation, Invitation, NoInvitation};
use comity_core::counted;
use comity_core::list::export::{KnownSigners, ListDigest, ReadError, ReplayedList, UnprovenExport};
use comity_core::values::canonical::Hex32;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::known_voters::{self, ComparedOption};
use comity_offline::page::Page;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::members::member::federation_name;

pub(super) async fn run(session: &mut Session<'_>, out: &Path, force: bool) -> Result<(), Failure> {
    if out.exists() && !force {
        return Err(Failure::error(format!("{}: already exists and was not changed", out.display()))
            .next(format!("comity member invite -O {} --force", out.display())));
    }
    let node = session.node().await?;
    session.output.working("fetching and verifying the list");
    let (list, bytes) = invitation::write(&node, out).await.map_err(|error| not_written(out, error))?;
    let view = InviteView {
        file: out.display().to_string(),
        bytes,
        federation: node.genesis().federation().to_string(),
        name: node.genesis().document().name.clone(),
        commands: CommandsView::of(&list),
        agreed_commands: list.agreed_commands,
        publications: list.state.public_log().size(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: an invitation to {}", view.file, view.name));
        page.field("coalition", &view.federation);
        page.field("to confirm", federation_name::grouped_digits(&view.federation));
        page.field(
            "contains",
            format!(
                "{}, {}; {}",
                view.commands.count(),
                counted(view.publications, "published decision"),
                view.commands.replayed()
            ),
        );
        view.commands.add_digests(&mut page);
        page.field("size", format!("{} bytes", view.bytes));
        page.finish()
    })?;
    warn(session, &list);
    known_voters::warn_if_too_few(session, list.known_signers.as_ref());
    session.output.note(&format!(
        "next:  send it, give them the founding file's fingerprint through a separate channel, and have them \
         run\n       comity member join {} --member CODE --endpoint HOST:PORT --keys DIR",
        out.display()
    ));
    Ok(())
}

fn not_written(out: &Path, error: NoInvitation) -> Failure {
    match error {
        NoInvitation::Call(error) => CallContext::about("invitation", "comity list status").refused(error),
        NoInvitation::Write(_) | NoInvitation::Unproven(UnprovenExport::Io(_)) => {
            Failure::error(format!("{}: {error}", out.display()))
        }
        NoInvitation::OtherGenesis | NoInvitation::Unproven(_) => {
            Failure::new(Exit::VerificationFailed, format!("invitation: NOT PROVEN: {error}; nothing was written"))
                .next("comity list export --commands -O FILE, and comity list verify FILE --genesis GENESIS")
        }
    }
}

#[derive(Debug, Clone, Serialize)]
struct InviteView {
    file: String,
    bytes: u64,
    federation: String,
    name: String,
    #[serde(flatten)]
    commands: CommandsView,
    agreed_commands: u64,
    publications: u64,
}

/// The commands of an invitation.
#[derive(Debug, Clone, Serialize)]
pub(super) struct CommandsView {
    commands: u64,
    /// How many of them a cosigned state replaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    state_commands: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state_digest: Option<Hex32>,
    /// What to compare with a second member.
    digests: Vec<ListDigest>,
    known_voters: Option<KnownSigners>,
}

impl CommandsView {
    pub(super) fn of(list: &ReplayedList) -> Self {
        let state = list.start.as_ref().map(|start| &start.note.checkpoint);
        Self {
            commands: list.state.commands().size(),
            state_commands: state.map(|state| state.size),
            state_digest: state.map(|state| state.root),
            digests: list.digests(),
            known_voters: list.known_signers.clone(),
        }
    }

    pub(super) fn count(&self) -> String {
        counted(self.commands, "log entry")
    }

    /// Says how many of the log's entries were replayed.
    pub(super) fn replayed(&self) -> String {
        let after_state = |before| format!("{} replayed after a countersigned state", self.commands - before);
        self.state_commands.map_or_else(|| "all replayed".to_owned(), after_state)
    }

    pub(super) fn add_digests(&self, page: &mut Page) {
        page.fields("trusted members", self.known_voters.iter().map(comity_verdict::list::signers_in_words));
        for (name, digest) in ["digest", "state digest"].into_iter().zip(&self.digests) {
            page.field(name, digest.to_string());
        }
    }
}

/// Reads an invitation and proves its list from its genesis.
pub(super) fn read(session: &mut Session<'_>, path: &Path, compared: &ComparedOption) -> Result<Invitation, Failure> {
    session.output.working("verifying the invitation");
    let file = path.display();
    Invitation::read(path, |genesis| compared.with_memory(session, genesis)).map_err(|invalid| match &invalid {
        InvalidInvitation::Read(ReadError::Io(_)) => Failure::error(format!("{file}: cannot be read: {invalid}")),
        InvalidInvitation::Read(ReadError::Json(_)) => Failure::error(format!("{file}: not an invitation: {invalid}"))
            .next("ask the inviting member for  comity member invite -O invite.json"),
        InvalidInvitation::Format(_) => Failure::error(format!("{file}: {invalid}")).next("comity --version"),
        InvalidInvitation::Genesis(violations) => Failure::error(format!("{file}: {invalid}")).fields(violations),
        InvalidInvitation::Unproven(UnprovenExport::Io(_)) => Failure::error(format!("{file}: {invalid}")),
        InvalidInvitation::Unproven(unproven) => {
            let next = if comity_verdict::list::comparison(unproven).is_some() {
                "ask a second member for the digests that  comity member invite  prints there, and repeat this with --compared DIGEST for each"
            } else {
                "ask another member for an invitation"
            };
            Failure::new(Exit::VerificationFailed, format!("{file}: NOT PROVEN: {invalid}")).next(next)
        }
    })
}

/// Warns of what the signatures in an invitation do not prove.
pub(super) fn warn(session: &mut Session<'_>, list: &ReplayedList) {
    if let Some(older) = &list.older {
        session
            .output
            .note(&format!("warning: the invitation is older: {older}. Its addresses and keys may be outdated"));
    }
    let not_agreed = list.state.commands().size().saturating_sub(list.agreed_commands);
    if not_agreed > 0 {
        session.output.note(&format!(
            "warning: the invitation ends with {} that too few nodes have countersigned. Their signatures are valid, \
             but only the inviting member confirms that none is missing",
            counted(not_agreed, "log entry")
        ));
    }
    if let Some(start) = list.start.as_ref().filter(|start| start.voters_depend_on_silence) {
        session.output.note(&format!(
            "warning: members, keys or rules were changed by silence, and no invitation can prove that nobody objected. Ask a second \
             member whether its invitation also has the state digest {}",
            ListDigest::from(&start.note.checkpoint)
        ));
    }
}
