//! The files that a person needs beside their certificate: a context, the genesis and the member's roots.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use comity_client::{Context, ContextsFile};
use comity_core::members::genesis::Genesis;
use comity_core::{MemberId, Role};
use comity_identity::key_file;
use comity_identity::pki::OPERATOR_ENDPOINT_FILE;
use comity_offline::failure::Failure;
use comity_system::file::read_bounded;
use comity_system::roster_files::read_row;

use super::folder::{CONTEXTS_FILE, FolderOptions, GENESIS_FILE, MEMBER_FILE};
use super::local_node::LocalNode;
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

/// How a member's people reach their node.
pub(crate) struct NodeAccess {
    pub(crate) member: MemberId,
    /// The host and port for people.
    pub(crate) endpoint: String,
    pub(crate) genesis: Vec<u8>,
}

impl NodeAccess {
    /// Keeps it in the member's folder of keys, for the people who are added later.
    pub(crate) fn save(&self, keys: &Path) -> Result<(), Failure> {
        write(&keys.join(GENESIS_FILE), &self.genesis)?;
        write(&keys.join(OPERATOR_ENDPOINT_FILE), format!("{}\n", self.endpoint).as_bytes())
    }

    /// What [`Self::save`] has kept. A folder from before 0.6.0 lacks it, and then the node on this machine may tell.
    pub(super) fn find(session: &mut Session<'_>, folder: &FolderOptions) -> Result<Option<Self>, Failure> {
        let keys = folder.path();
        let (endpoint, genesis) = if let Ok(saved) = std::fs::read_to_string(keys.join(OPERATOR_ENDPOINT_FILE)) {
            (saved.trim().to_owned(), keys.join(GENESIS_FILE))
        } else if let Some(local) = LocalNode::find(session, None, folder.member)? {
            let row = read_row(&keys.join(MEMBER_FILE))?;
            (address_for_people(&local.config.operator.listen, &row.endpoint), local.genesis())
        } else {
            return Ok(None);
        };
        let genesis = read_bounded(&genesis, Genesis::MAX_BYTES as u64)?;
        Ok(Some(Self { member: folder.member, endpoint, genesis }))
    }

    /// Copies the public files that a context names from the member's folder into a person's.
    pub(crate) fn copy_public_files(&self, keys: &Path, folder: &Path) -> Result<(), Failure> {
        let row = key_file::read_public(&keys.join(MEMBER_FILE)).map_err(Failure::error)?;
        write(&folder.join(MEMBER_FILE), &row)?;
        write(&folder.join(GENESIS_FILE), &self.genesis)
    }

    /// Adds a context for the person's certificate in this folder, unless one has it. Returns its name.
    pub(crate) fn add_context(&self, folder: &Path, role: Role, name: &str) -> Result<String, Failure> {
        let path = folder.join(CONTEXTS_FILE);
        let mut file = ContextsFile::read_or_new(&path).explained()?;
        let certificate = PathBuf::from(format!("{role}-{name}.pem"));
        if let Some((known, _)) = file.contexts().find(|(_, context)| context.certificate.ends_with(&certificate)) {
            return Ok(known.to_owned());
        }
        let mut context_name = context_name(self.member, name);
        if file.contexts().any(|(known, _)| known == context_name) {
            context_name = format!("{context_name}-{role}");
        }
        let context = Context {
            endpoint: self.endpoint.clone(),
            key: certificate.with_extension("key"),
            certificate,
            genesis: GENESIS_FILE.into(),
            member: Some(MEMBER_FILE.into()),
            signing_key: None,
        };
        file.add(&context_name, &context).explained()?;
        Ok(context_name)
    }
}

/// A person's name may be longer than a context's, and have other characters. This leaves room for a role.
fn context_name(member: MemberId, person: &str) -> String {
    let name = format!("{member}-{person:.40}").to_lowercase();
    name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '_', "-")
}

/// A node that listens on every address is reached from other machines by the name in its endpoint.
pub(crate) fn address_for_people(listen: &str, endpoint: &str) -> String {
    match (listen.parse::<SocketAddr>(), endpoint.rsplit_once(':')) {
        (Ok(address), Some((host, _))) if address.ip().is_unspecified() => format!("{host}:{}", address.port()),
        _ => listen.to_owned(),
    }
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    key_file::write_public(path, bytes, true).map_err(Failure::error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_reach_a_node_on_every_address_by_its_name() {
        assert_eq!(address_for_people("0.0.0.0:7444", "node.fr.example:7443"), "node.fr.example:7444");
        assert_eq!(address_for_people("10.0.0.2:7444", "node.fr.example:7443"), "10.0.0.2:7444");
    }

    #[test]
    fn each_role_of_a_person_gets_one_context() {
        let folder = tempfile::tempdir().unwrap();
        let access = NodeAccess { member: "FR".parse().unwrap(), endpoint: "node:7444".into(), genesis: Vec::new() };
        let roles = [Role::Operator, Role::Approver, Role::Operator];
        let names = roles.map(|role| access.add_context(folder.path(), role, "c.martin").unwrap());
        assert_eq!(names, ["fr-c-martin", "fr-c-martin-approver", "fr-c-martin"]);
    }
}
