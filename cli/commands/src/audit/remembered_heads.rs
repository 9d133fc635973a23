//! The signed heads of access logs that were verified on this machine: a log must continue them.

use std::fs;
use std::io;
use std::path::PathBuf;

use comity_client::Node;
use comity_client::bundle::Trust;
use comity_client::log_proof::Older;
use comity_core::TrustDomain;
use comity_core::audit::access::parse_log_origin;
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical::Hex32;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::file::{read_bounded, write_whole};

use super::heads::NOTE_MAX_BYTES;
use crate::connection::session::Session;

/// The newest checkpoint that was verified on this machine. It is kept per federation and member, so that all auditors'
/// contexts share it.
#[derive(Debug)]
pub(crate) struct RememberedCheckpoint {
    path: PathBuf,
    trust_domain: TrustDomain,
}

impl RememberedCheckpoint {
    pub(crate) fn of(session: &Session<'_>, genesis: &Genesis, member: &RosterMember) -> Result<Self, Failure> {
        Self::named(session, genesis.federation(), &member.trust_domain)
    }

    pub(crate) fn named(session: &Session<'_>, federation: Hex32, trust_domain: &TrustDomain) -> Result<Self, Failure> {
        let federation: String = federation.to_string().chars().take(16).collect();
        let name = format!("{trust_domain}-{federation}.checkpoint");
        let path = session.state_folder()?.join("access-log").join(name);
        Ok(Self { path, trust_domain: trust_domain.clone() })
    }

    /// What was remembered of the logs of a federation.
    pub(crate) fn all(session: &Session<'_>, trust: &Trust) -> Result<Vec<(Self, SignedCheckpoint)>, Failure> {
        let mut found = Vec::new();
        for (_, party) in trust.roster.iter() {
            let remembered = Self::named(session, trust.federation, &party.trust_domain)?;
            if let Some(note) = remembered.read()? {
                found.push((remembered, note));
            }
        }
        Ok(found)
    }

    pub(crate) fn for_node(session: &Session<'_>, node: &Node) -> Result<Self, Failure> {
        Self::of(session, node.genesis(), node.row())
    }

    /// The remembered checkpoint, as one that the log must continue.
    pub(crate) fn older(&self, note: SignedCheckpoint) -> Older {
        let source = format!("the checkpoint last verified here ({})", self.path.display());
        Older { source, checkpoint: note.checkpoint, is_named: false }
    }

    /// The remembered checkpoint, if any. It was verified when it was stored, so a later change of keys does not
    /// matter.
    pub(crate) fn read(&self) -> Result<Option<SignedCheckpoint>, Failure> {
        match fs::metadata(&self.path) {
            Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(None),
            _ => {}
        }
        let refused = |problem: String| {
            let message = format!("{}: invalid remembered checkpoint: {problem}", self.path.display());
            Failure::new(Exit::VerificationFailed, message).next("comity audit verify --state ANOTHER-FOLDER")
        };
        let note = SignedCheckpoint::from_bytes(&read_bounded(&self.path, NOTE_MAX_BYTES)?);
        let note = note.map_err(|problem| refused(problem.to_string()))?;
        match parse_log_origin(&note.checkpoint.origin) {
            Some((domain, _)) if domain == self.trust_domain => Ok(Some(note)),
            _ => Err(refused(format!("it belongs to {}", note.checkpoint.origin))),
        }
    }

    pub(crate) fn write(&self, note: &SignedCheckpoint) -> Result<(), Failure> {
        write_whole(&self.path, &note.to_bytes()).map_err(|e| {
            Failure::error(format!(
                "{}: the verified checkpoint cannot be saved: {e}; name another folder with --state",
                self.path.display()
            ))
        })
    }
}
