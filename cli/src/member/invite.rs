//! Invitations: the genesis and the list in one file. The list is verified from the genesis.

use std::path::Path;
use std::sync::Arc;

use comity_client::answer::ListStatus;
use comity_client::invitation::{Invitation, NoInvitation};
use comity_client::{read_bounded, write_whole};
use comity_core::MemberId;
use comity_core::counted;
use comity_core::export::{ListExport, ReplayedList};
use comity_core::genesis::Genesis;
use comity_core::list::ListState;
use serde::{Deserialize, Serialize};

use crate::exit::Exit;
use crate::failure::Failure;
use crate::list::FILE_MAX_BYTES;
use crate::page::Page;
use crate::refusal::Asked;
use crate::session::Session;

/// An invitation file. Only `genesis` and `export` are verified; the other fields are information.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Invite {
    /// [`Invite::FORMAT`].
    format: String,
    /// Who invites, and where its node listens.
    pub(super) inviter: Inviter,
    /// The genesis, exactly.
    genesis: String,
    /// The exported list, with all commands.
    export: String,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Inviter {
    pub(super) member: MemberId,
    pub(super) endpoint: String,
}

/// What an invitation proves.
pub(super) struct Proven {
    pub(super) inviter: Inviter,
    pub(super) genesis_bytes: Vec<u8>,
    pub(super) genesis: Arc<Genesis>,
    pub(super) export: Vec<u8>,
    pub(super) state: ListState,
    /// How many of its commands are agreed.
    agreed_commands: u64,
}

impl Proven {
    /// The warning for an invitation with commands that are not agreed.
    pub(super) fn warning(&self) -> Option<String> {
        not_agreed(self.state.commands().size(), self.agreed_commands)
    }
}

fn not_agreed(commands: u64, agreed: u64) -> Option<String> {
    (agreed < commands).then(|| {
        format!(
            "warning: the invitation ends with {} that too few nodes have cosigned. Their signatures are valid, but only the inviting \
             member confirms that none is missing. Versions before 0.3.0 cannot read it",
            counted(commands - agreed, "command")
        )
    })
}

impl Invite {
    const FORMAT: &'static str = "comity-invite/1";

    /// Reads an invitation and proves its list from its genesis. Only a person can tell whether it is the right genesis.
    pub(super) fn read(path: &Path) -> Result<Proven, Failure> {
        let bytes = read_bounded(path, FILE_MAX_BYTES)?;
        if bytes.len() as u64 > FILE_MAX_BYTES {
            return Err(Failure::error(format!("{}: larger than {FILE_MAX_BYTES} bytes", path.display())));
        }
        let read: Result<Self, _> = serde_json::from_slice(&bytes);
        let invite = read.map_err(|e| {
            Failure::error(format!("{}: not an invitation: {e}", path.display()))
                .next("ask the inviting member for  comity member invite -O invite.json")
        })?;
        if invite.format != Self::FORMAT {
            let message =
                format!("{}: format `{}`: this software reads {}", path.display(), invite.format, Self::FORMAT);
            return Err(Failure::error(message).next("comity --version"));
        }
        let genesis_bytes = invite.genesis.into_bytes();
        let genesis = Genesis::from_bytes(&genesis_bytes).map_err(|violations| {
            Failure::error(format!("{}: its genesis is invalid", path.display())).fields(&violations)
        })?;
        let (genesis, export) = (Arc::new(genesis), invite.export.into_bytes());
        let ReplayedList { state, agreed_commands, .. } =
            ListExport::replay(&export, &genesis).map_err(|unproven| {
                let message = format!("{}: NOT PROVEN: {unproven}", path.display());
                Failure::new(Exit::VerificationFailed, message).next("ask another member for an invitation")
            })?;
        Ok(Proven { inviter: invite.inviter, genesis_bytes, genesis, export, state, agreed_commands })
    }
}

pub(super) async fn run(session: &mut Session<'_>, out: &Path, force: bool) -> Result<(), Failure> {
    if out.exists() && !force {
        return Err(Failure::error(format!("{}: already exists and was not changed", out.display()))
            .next(format!("comity member invite -O {} --force", out.display())));
    }
    let node = session.node().await?;
    // Without a quorum the latest position is unknown.
    let decided = ListStatus::get(&node).await.map_or(0, |status| status.commands);
    let Invitation { genesis, export, endpoint, commands, agreed_commands, publications } =
        Invitation::fetch(&node).await.map_err(not_fetched)?;
    let inviter = Inviter { member: node.member(), endpoint };
    let invite = Invite { format: Invite::FORMAT.to_owned(), inviter, genesis, export };
    let bytes = serde_json::to_vec(&invite)
        .map_err(|e| Failure::error(format!("the invitation cannot be written as JSON: {e}")))?;
    write_whole(out, &bytes).map_err(|e| Failure::error(format!("{}: cannot be written: {e}", out.display())))?;
    let view = InviteView {
        file: out.display().to_string(),
        bytes: bytes.len(),
        federation: node.genesis().federation().to_string(),
        name: node.genesis().document().name.clone(),
        commands,
        agreed_commands,
        publications,
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: an invitation to {}", view.file, view.name));
        page.field("federation", &view.federation);
        page.field(
            "contains",
            format!(
                "{}, {}; all replayed",
                counted(view.commands, "command"),
                counted(view.publications, "publication")
            ),
        );
        page.field("size", format!("{} bytes", view.bytes));
        page.finish()
    })?;
    if let Some(warning) = not_agreed(commands, agreed_commands) {
        session.output.note(&warning);
    }
    // A node before 0.3.0 sends only agreed commands.
    if view.commands < decided {
        session.output.note(&format!(
            "the latest decisions are not in it: too few members have cosigned them. Once comity list status shows {decided} commands agreed:  \
             comity member invite -O {} --force",
            out.display()
        ));
    }
    session.output.note(&format!(
        "next:  send it, give them the federation's name through a separate channel, and have them run\n       comity member join {} \
         --member CODE --endpoint HOST:PORT",
        out.display()
    ));
    Ok(())
}

fn not_fetched(error: NoInvitation) -> Failure {
    match error {
        NoInvitation::Call(error) => Asked::about("invitation", "comity list status").refused(error),
        NoInvitation::TooLarge => Failure::error(format!("{error}: nothing was written")),
        NoInvitation::OtherGenesis | NoInvitation::Unproven(_) | NoInvitation::NotText => {
            Failure::new(Exit::VerificationFailed, format!("invitation: NOT PROVEN: {error}; nothing was written"))
                .next("comity list export --commands -O FILE, and comity list verify FILE --genesis GENESIS")
        }
    }
}

#[derive(Debug, Clone, Serialize)]
struct InviteView {
    file: String,
    bytes: usize,
    federation: String,
    name: String,
    commands: u64,
    agreed_commands: u64,
    publications: u64,
}
