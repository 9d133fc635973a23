//! The first certificates of a member's node and people, and the people's contexts.

use std::path::Path;

use comity_client::{Context, ContextsFile};
use comity_core::Role;
use comity_core::genesis::RosterMember;
use comity_identity::pki::{CertificateInfo, default_validity};
use comity_identity::revocation::folder;
use comity_identity::{Authority, key_file};

use super::files::{CONTEXTS_FILE, Folders, GENESIS_FILE, write};
use super::options::JoinOptions;
use crate::failure::Failure;
use crate::member::keys_folder;
use crate::pki::{self, MEMBER_FILE, Revoked, Standing};
use crate::session::Session;

/// The administrator among the first people.
pub(super) const ADMIN_NAME: &str = "ops-1";
/// The first people: enough to request and approve actions, and to run the node.
const FIRST_PEOPLE: [(Role, &str); 3] =
    [(Role::Operator, "desk-1"), (Role::Approver, "desk-2"), (Role::Admin, ADMIN_NAME)];

/// Issues the certificates that are missing, and returns their ids. A ministry's own PKI issues them itself.
pub(super) fn issue(
    session: &mut Session<'_>,
    options: &JoinOptions,
    folders: &Folders,
    row: &RosterMember,
    node_name: &str,
) -> Result<Vec<String>, Failure> {
    let is_missing = |(role, name): &(Role, &str)| {
        let folder = if *role == Role::Node { &folders.node } else { &folders.keys };
        let path = folder.join(format!("{role}-{name}.pem"));
        if folders.are_apart() { !is_usable(&path, row) } else { !path.exists() }
    };
    let mut missing: Vec<_> = std::iter::once((Role::Node, node_name)).chain(FIRST_PEOPLE).filter(is_missing).collect();
    if missing.is_empty() || pki::has_own_pki(&folders.keys) {
        return Ok(Vec::new());
    }
    // INVARIANT: a person who was revoked gets no key. A restore puts the lists of its backup into the data folder.
    let data_dir = folders.node.join("data");
    let of_node =
        folder::of_member(&data_dir, row.member).map_err(|e| Failure::error(format!("{}: {e}", data_dir.display())))?;
    let revoked = Revoked::read(&folders.keys, row.member, &of_node)?;
    missing.retain(|(role, name)| {
        let why = match revoked.of_person(*role, name) {
            _ if *role == Role::Node => return true,
            Standing::NotRevoked => return true,
            Standing::Unknown => "may be revoked, because certificates are revoked that this keys folder lacks",
            Standing::Revoked => "is revoked",
        };
        session.output.note(&format!("warning: {role} {name} {why}, and gets no certificate. `comity pki issue` makes one for whoever has that role now"));
        false
    });
    let authority = pki::open_authority(session, &folders.keys, &options.passphrase)?;
    missing.into_iter().map(|(role, name)| issue_one(&authority, folders, role, name)).collect()
}

/// After a loss, the certificate may have expired or be of an authority that was replaced.
fn is_usable(path: &Path, row: &RosterMember) -> bool {
    let certificate = key_file::read_public(path).ok().and_then(|pem| CertificateInfo::from_pem(&pem));
    certificate
        .is_some_and(|it| it.not_after > comity_system::now() && row.roots_pem.iter().any(|root| it.is_issued_by(root)))
}

fn issue_one(authority: &Authority, folders: &Folders, role: Role, name: &str) -> Result<String, Failure> {
    let issued = authority.issue(role, name, comity_system::now(), default_validity(role)).map_err(Failure::error)?;
    pki::record_issued(&folders.keys, &issued.chain_pem)?;
    let holder = if role == Role::Node { folders.node.clone() } else { folders.of_person(name) };
    issued.save(&holder, folders.are_apart()).map_err(Failure::error)?;
    if folders.are_apart() {
        // This copy stays when the person takes their folder.
        let copy = folders.keys.join(format!("{}.pem", issued.file_stem));
        key_file::write_public(&copy, issued.chain_pem.as_bytes(), true).map_err(Failure::error)?;
    }
    Ok(issued.id.to_string())
}

/// Gives each of the first people a context, and the public files that it names.
pub(super) fn contexts(
    options: &JoinOptions,
    folders: &Folders,
    row: &RosterMember,
    genesis: &[u8],
) -> Result<(), Failure> {
    for (role, name) in FIRST_PEOPLE {
        let folder = folders.of_person(name);
        if folders.are_apart() {
            let was_handed_over = !folder.exists() && folders.keys.join(format!("{role}-{name}.pem")).exists();
            // A person without a certificate was revoked, unless the ministry's PKI has yet to issue it.
            if was_handed_over || (!folder.exists() && !pki::has_own_pki(&folders.keys)) {
                continue;
            }
            keys_folder::copy(&folders.keys.join(MEMBER_FILE), &folder.join(MEMBER_FILE))?;
            write(&folder.join(GENESIS_FILE), genesis)?;
        }
        let mut file = ContextsFile::read_or_new(&folder.join(CONTEXTS_FILE))?;
        let context_name = format!("{}-{name}", row.member.to_lowercase());
        if file.contexts().any(|(known, _)| known == context_name) {
            continue;
        }
        let context = Context {
            endpoint: if folders.are_apart() {
                address_for_people(&options.operator_listen, &row.endpoint)
            } else {
                options.operator_listen.clone()
            },
            certificate: format!("{role}-{name}.pem").into(),
            key: format!("{role}-{name}.key").into(),
            genesis: GENESIS_FILE.into(),
            member: Some(MEMBER_FILE.into()),
            signing_key: None,
        };
        file.add(&context_name, &context)?;
    }
    Ok(())
}

/// A node that listens on every address is reached from other machines by the name in its endpoint.
fn address_for_people(listen: &str, endpoint: &str) -> String {
    match (listen.parse::<std::net::SocketAddr>(), endpoint.rsplit_once(':')) {
        (Ok(address), Some((host, _))) if address.ip().is_unspecified() => format!("{host}:{}", address.port()),
        _ => listen.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_reach_a_node_on_every_address_by_its_name() {
        assert_eq!(address_for_people("0.0.0.0:7444", "node.fr.example:7443"), "node.fr.example:7444");
        assert_eq!(address_for_people("10.0.0.2:7444", "node.fr.example:7443"), "10.0.0.2:7444");
    }
}
