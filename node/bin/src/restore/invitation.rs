//! Checks a backup against an invitation, which is all that an empty machine knows of the federation.

use std::fs::File;
use std::io::{self, BufRead};
use std::path::Path;
use std::sync::Arc;

use comity_core::MemberId;
use comity_core::list::export::{InvitationHeader, KnownVoterRule, ListExport, TemporaryFile};
use comity_core::members::genesis::Genesis;
use comity_core::signatures::dsse::PublicKey;
use comity_system::gzip::decompressing_reader;

use super::error::{RestoreError, at};
use crate::backup::manifest::Manifest;

/// Checks that one of the member's nodes in this federation signed the backup. The setup then compares the federation with the name that
/// the person gives, and checks that known voters cosigned the invitation. Returns the number of the member's present node.
pub(super) fn ensure_signed_by(member: MemberId, manifest: &Manifest, path: &Path) -> Result<u32, RestoreError> {
    let open = || File::open(path).and_then(decompressing_reader).map_err(at(path));
    let invalid =
        |problem: &dyn ToString| RestoreError::Invitation { path: path.to_owned(), problem: problem.to_string() };
    let header = InvitationHeader::read(&mut open()?).map_err(|error| invalid(&error))?;
    let genesis = Arc::new(Genesis::from_bytes(header.genesis.as_bytes()).map_err(|error| invalid(&error))?);
    let temporary_file = || -> io::Result<Box<dyn TemporaryFile>> { Ok(Box::new(tempfile::tempfile()?)) };
    let replay = |export: &mut dyn BufRead| {
        ListExport::replay_from(export, &genesis, &KnownVoterRule::OWN_NODE, &temporary_file)
    };
    let list = InvitationHeader::with_export(&mut open()?, replay).map_err(|error| invalid(&error))?;
    let list = list.map_err(|error| invalid(&error))?;
    let node_keys: Vec<PublicKey> = list.state.roster().keyring().node_keys_of(member).copied().collect();
    manifest.ensure_of(genesis.federation(), member, &node_keys)?;
    Ok(list.state.roster().get(member).map_or(0, |standing| standing.incarnation))
}
