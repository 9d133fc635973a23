//! The federation that a node is set up for: its genesis, and for all but founders an invitation.

use std::path::Path;
use std::sync::Arc;

use comity_client::invitation::Invitation;
use comity_core::members::genesis::Genesis;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::known_voters::ComparedOption;

use crate::connection::session::Session;
use crate::members::member::{federation_name, invite};

pub(super) struct Federation {
    pub(super) genesis: Arc<Genesis>,
    pub(super) genesis_bytes: Vec<u8>,
    pub(super) invitation: Option<Invitation>,
}

/// The options that say which invitation a person trusts.
pub(in crate::members::member) struct Trust<'a> {
    /// The digits of the federation's name.
    pub(in crate::members::member) federation: Option<&'a str>,
    pub(in crate::members::member) compared: &'a ComparedOption,
    pub(in crate::members::member) allow_older: bool,
}

impl Federation {
    /// Reads an invitation or a genesis, and has the person confirm the federation's name.
    pub(super) fn read(
        session: &mut Session<'_>,
        path: &Path,
        is_genesis: bool,
        trust: &Trust<'_>,
    ) -> Result<Self, Failure> {
        if !is_genesis {
            let invitation = confirmed_invitation(session, path, trust)?;
            let (genesis, genesis_bytes) = (Arc::clone(&invitation.genesis), invitation.genesis_bytes.clone());
            return Ok(Self { genesis, genesis_bytes, invitation: Some(invitation) });
        }
        let genesis_bytes = comity_system::file::read_bounded(path, Genesis::MAX_BYTES as u64)?;
        let genesis = Genesis::from_bytes(&genesis_bytes).map_err(|violations| {
            Failure::error(format!("{}: not a founding file", path.display())).fields(&violations)
        })?;
        compare(session, &genesis, None, trust.federation)?;
        Ok(Self { genesis: Arc::new(genesis), genesis_bytes, invitation: None })
    }
}

/// Reads an invitation, and has the person confirm the federation's name.
pub(in crate::members::member) fn confirmed_invitation(
    session: &mut Session<'_>,
    path: &Path,
    trust: &Trust<'_>,
) -> Result<Invitation, Failure> {
    let invitation = invite::read(session, path, trust.compared)?;
    // Its roster may have keys that were replaced, and members that were expelled.
    if let Some(older) = invitation.list.older.as_ref().filter(|_| !trust.allow_older) {
        let message = format!("{}: the invitation is older: {older}; nothing was written", path.display());
        return Err(Failure::new(Exit::VerificationFailed, message)
            .next("ask a member for a new invitation, or repeat this with --allow-older"));
    }
    invite::warn(session, &invitation.list);
    compare(session, &invitation.genesis, Some(&invitation), trust.federation)?;
    let digests: Vec<String> = invitation.list.digests().iter().map(ToString::to_string).collect();
    session.output.note(&format!(
        "compare with what  comity member invite  prints at a second member: {}",
        digests.join(" and ")
    ));
    Ok(invitation)
}

fn compare(
    session: &mut Session<'_>,
    genesis: &Genesis,
    invitation: Option<&Invitation>,
    expected: Option<&str>,
) -> Result<(), Failure> {
    if expected.is_none() {
        let invited = invitation.map(|it| format!("; invited by {} at {}", it.inviter.member, it.inviter.endpoint));
        session.output.note(&format!(
            "{}: founded by {}{}",
            genesis.document().name,
            genesis.members().keys().map(ToString::to_string).collect::<Vec<_>>().join(", "),
            invited.unwrap_or_default(),
        ));
    }
    federation_name::confirm(session, genesis, invitation.map_or("the founding file", |_| "the invitation"), expected)
}
