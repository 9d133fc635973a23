//! The keys of a node that replaces a lost one, and the command that announces them.

use std::path::{Path, PathBuf};

use comity_client::invitation::Invitation;
use comity_client::signing;
use comity_core::list::{Command, ReplaceNode};
use comity_core::members::genesis::RosterMember;
use comity_core::members::roster::MemberState;
use comity_core::signatures::dsse::PublicKey;
use comity_identity::decision_key::DecisionKey;
use comity_identity::{Authority, SigningKeyFile, pki as authority};
use comity_offline::failure::Failure;

use crate::connection::client_errors::Explained as _;
use crate::members::member::keys_folder;
use crate::members::pki::{DECISION_KEY_FILE, MEMBER_FILE, NODE_KEY_FILE};

pub(super) enum NodeAuthority {
    New(Box<Authority>),
    /// The folder with its files.
    Kept(PathBuf),
}

pub(super) struct NewNode {
    authority: NodeAuthority,
    pub(super) decision: DecisionKey,
    pub(super) node: SigningKeyFile,
    /// The member's roster row after the replacement.
    row: RosterMember,
}

impl NewNode {
    pub(super) fn make(
        authority: NodeAuthority,
        decision: DecisionKey,
        standing: &MemberState,
        endpoint: Option<String>,
    ) -> Result<Self, Failure> {
        let mut row = standing.row.clone();
        let node = SigningKeyFile::generate().map_err(Failure::error)?;
        if let NodeAuthority::New(authority) = &authority {
            row.roots_pem = vec![authority.certificate_pem().to_owned()];
        }
        row.decision_key = PublicKey(decision.verifying_key());
        row.node_key = PublicKey(node.verifying_key());
        row.endpoint = endpoint.unwrap_or(row.endpoint);
        Ok(Self { authority, decision, node, row })
    }

    /// It names only what differs from the member's entry in the roster.
    pub(super) fn command(&self, invitation: &Invitation, standing: &MemberState) -> Result<Command, Failure> {
        let (new, old) = (&self.row, &standing.row);
        Ok(Command::ReplaceNode(ReplaceNode {
            federation: invitation.genesis.federation(),
            command_id: signing::command_id().explained()?,
            member: new.member,
            incarnation: standing.incarnation + 1,
            node_key: new.node_key,
            decision_key: (new.decision_key != old.decision_key).then_some(new.decision_key),
            roots_pem: (new.roots_pem != old.roots_pem).then(|| new.roots_pem.clone()),
            endpoint: (new.endpoint != old.endpoint).then(|| new.endpoint.clone()),
        }))
    }

    pub(super) fn save(&self, folder: &Path) -> Result<(), Failure> {
        match &self.authority {
            NodeAuthority::New(authority) => authority.save(folder, false).map_err(Failure::error)?,
            NodeAuthority::Kept(from) => {
                for name in [authority::AUTHORITY_KEY_FILE, authority::AUTHORITY_CERTIFICATE_FILE] {
                    let (from, to) = (from.join(name), folder.join(name));
                    if to.exists() {
                        return Err(Failure::error(format!("{}: already exists and was not changed", to.display()))
                            .next("comity member replace-node ... --dir ANOTHER"));
                    }
                    // A ministry's own PKI has no key here.
                    if from.exists() {
                        keys_folder::copy(&from, &to)?;
                    }
                }
            }
        }
        self.decision.save(&folder.join(DECISION_KEY_FILE)).map_err(Failure::error)?;
        self.node.save(&folder.join(NODE_KEY_FILE), false).map_err(Failure::error)?;
        let mut json = serde_json::to_vec_pretty(&self.row)
            .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
        json.push(b'\n');
        // Written last, so that if this file exists, all the others do.
        authority::write_public(&folder.join(MEMBER_FILE), &json, false).map_err(Failure::error)
    }
}
