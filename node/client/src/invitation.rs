//! Writes the invitation of a node to a file, and reads such a file. Both verify it from the genesis.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Seek as _, Write as _};
use std::path::Path;
use std::sync::Arc;

use comity_core::list::export::{
    InvitationHeader, Inviter, KnownVoterRule, ListExport, ReadError, ReplayedList, UnprovenExport,
};
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical::Hex32;
use comity_core::values::violation::Violations;
use comity_proto::v1;
use comity_proto::v1::invite_response::Part;
use comity_system::file::folder_of;
use comity_system::gzip::text_of;

use crate::connection::Node;
use crate::refusal::CallError;
use comity_system::list_file::{ListWriter, temporary_file};

/// Why no invitation was written.
#[derive(Debug, thiserror::Error)]
pub enum NoInvitation {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error("cannot be written: {0}")]
    Write(#[from] io::Error),
    #[error("the node sent another founding file than that of this context")]
    OtherGenesis,
    #[error(transparent)]
    Unproven(#[from] UnprovenExport),
}

/// Gets an invitation, and runs the new member's check at the inviting member, where a problem can still be fixed. Returns its list, and
/// the size of the file in bytes.
///
/// # Errors
/// The node refused, or its answer does not follow from the genesis of the context. Nothing was written.
pub async fn write(node: &Node, path: &Path) -> Result<(ReplayedList, u64), NoInvitation> {
    let request = v1::InviteRequest { from_state: true };
    let mut parts = node.members().invite(request).await.map_err(CallError::from)?.into_inner();
    fs::create_dir_all(folder_of(path))?;
    // It is verified afterwards, because that can take longer than a connection lasts.
    let (mut genesis, mut export) = (Vec::new(), tempfile::tempfile_in(folder_of(path))?);
    while let Some(answer) = parts.message().await.map_err(CallError::from)? {
        match answer.part {
            Some(Part::Genesis(bytes)) => genesis = bytes,
            Some(Part::ExportChunk(bytes)) => export.write_all(&bytes)?,
            None => {}
        }
    }
    let is_ours = |text: &String| Hex32(comity_core::sha256(text.as_bytes())) == node.genesis().federation();
    let genesis = String::from_utf8(genesis).ok().filter(is_ours).ok_or(NoInvitation::OtherGenesis)?;
    let mut export = BufReader::new(export);
    export.rewind()?;
    let list = ListExport::replay_from(
        &mut export,
        &Arc::new(node.genesis().clone()),
        &KnownVoterRule::OWN_NODE,
        &temporary_file,
    )?;
    let endpoint = list.state.roster().get(node.member()).map_or(node.row(), |own| &own.row).endpoint.clone();
    let inviter = Inviter { member: node.member(), endpoint };
    let header = InvitationHeader { format: InvitationHeader::FORMAT.to_owned(), inviter, genesis };
    let mut file = ListWriter::create(path)?;
    export.rewind()?;
    header.write(&mut export, &mut file)?;
    Ok((list, file.finish()?))
}

/// An invitation whose list follows from its genesis. Only a person can tell whether that is the right genesis.
#[derive(Debug)]
pub struct Invitation {
    /// It is not verified.
    pub inviter: Inviter,
    pub genesis_bytes: Vec<u8>,
    pub genesis: Arc<Genesis>,
    pub list: ReplayedList,
    /// What it was verified with.
    pub known: KnownVoterRule,
    file: File,
}

/// Why a file is not a valid invitation.
#[derive(Debug, thiserror::Error)]
pub enum InvalidInvitation {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("format `{0}`: this software reads {expected}", expected = InvitationHeader::FORMAT)]
    Format(String),
    #[error("its founding file is invalid")]
    Genesis(Violations),
    #[error(transparent)]
    Unproven(#[from] UnprovenExport),
}

impl Invitation {
    /// Reads and verifies a file. `known` says what the reader knows of the federation that the file names.
    ///
    /// # Errors
    /// The first problem.
    pub fn read(path: &Path, known: impl FnOnce(&Genesis) -> KnownVoterRule) -> Result<Self, InvalidInvitation> {
        let file = File::open(path).map_err(ReadError::from)?;
        let InvitationHeader { format, inviter, genesis } = InvitationHeader::read(&mut from_start(&file)?)?;
        if format != InvitationHeader::FORMAT {
            return Err(InvalidInvitation::Format(format));
        }
        let genesis_bytes = genesis.into_bytes();
        let genesis = Arc::new(Genesis::from_bytes(&genesis_bytes).map_err(InvalidInvitation::Genesis)?);
        let known = known(&genesis);
        let replay = |export: &mut dyn BufRead| ListExport::replay_from(export, &genesis, &known, &temporary_file);
        let list = InvitationHeader::with_export(&mut from_start(&file)?, replay)??;
        Ok(Self { inviter, genesis_bytes, genesis, list, known, file })
    }

    /// Writes its export to a file, completely or not at all.
    ///
    /// # Errors
    /// The file cannot be written, or the invitation cannot be read again.
    pub fn write_export(&self, path: &Path) -> io::Result<()> {
        let mut file = ListWriter::create(path)?;
        let copied = from_start(&self.file)
            .and_then(|mut text| InvitationHeader::with_export(&mut text, |export| io::copy(export, &mut file)));
        copied.map_err(io::Error::other)??;
        file.finish().map(drop)
    }
}

fn from_start(mut file: &File) -> Result<Box<dyn BufRead>, ReadError> {
    file.rewind()?;
    Ok(text_of(file.try_clone()?)?)
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{Depth, Federation, History, member};

    use super::*;

    #[test]
    fn the_export_of_a_compressed_invitation_is_verified_and_copied_exactly() {
        let mut history = History::new(Federation::new(4));
        history.list(member("FR"));
        let genesis = String::from_utf8(history.federation.bytes.clone()).unwrap();
        let inviter = Inviter { member: member("FR"), endpoint: "fr.example:7101".into() };
        let header = InvitationHeader { format: InvitationHeader::FORMAT.into(), inviter, genesis };
        let folder = tempfile::tempdir().unwrap();
        let (path, list) = (folder.path().join("invite.json.gz"), folder.path().join("list.json"));
        let read = |export: &[u8]| {
            let mut file = ListWriter::create(&path).unwrap();
            header.write(&mut &*export, &mut file).unwrap();
            file.finish().unwrap();
            Invitation::read(&path, |_| KnownVoterRule::FOUNDERS)
        };
        let (voters, export) =
            (history.federation.voters(), |cosigners: &[_]| history.export(Depth::Members, cosigners).to_bytes());
        assert!(matches!(read(&export(&voters[..2])), Err(InvalidInvitation::Unproven(_))));
        let invitation = read(&export(&voters)).unwrap();
        assert_eq!((invitation.list.state.entry_count(), &invitation.inviter), (1, &header.inviter));
        invitation.write_export(&list).unwrap();
        assert!(fs::read(&list).unwrap() == export(&voters));
        let bytes = fs::read(&path).unwrap();
        fs::write(&path, &bytes[..bytes.len() * 3 / 4]).unwrap();
        assert!(matches!(
            Invitation::read(&path, |_| KnownVoterRule::FOUNDERS),
            Err(InvalidInvitation::Read(ReadError::Json(_)))
        ));
    }
}
