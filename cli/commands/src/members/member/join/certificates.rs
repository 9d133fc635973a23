//! The first certificates of a member's node and people, and the people's contexts.

use std::path::{Path, PathBuf};
use std::time::Duration;

use comity_core::Role;
use comity_core::members::genesis::RosterMember;
use comity_identity::pki::{CertificateInfo, NODE_VALID_DAYS, OPERATOR_ENDPOINT_FILE, days, default_validity};
use comity_identity::revocation::folder;
use comity_identity::{Authority, DnsName, key_file};
use comity_offline::failure::Failure;
use comity_system::now;

use super::files::Folders;
use super::options::JoinOptions;
use crate::connection::session::Session;
use crate::members::pki::{
    self, CertificateStatus, KnownRevocations, NodeAccess, address_for_people, browser, console_authority,
};

/// The administrator among the first people.
pub(super) const ADMIN_NAME: &str = "ops-1";
/// One for each role. The administrator is last, so that their certificate shows that a setup has made all.
const FIRST_PEOPLE: [(Role, &str); 5] = [
    (Role::Operator, "desk-1"),
    (Role::Approver, "desk-2"),
    (Role::Policy, "legal-1"),
    (Role::Auditor, "audit-1"),
    (Role::Admin, ADMIN_NAME),
];

/// A certificate that a new node or one of its people needs.
#[derive(Clone, Copy)]
enum NeededCertificate<'a> {
    Node(&'a str),
    Console(&'a DnsName),
    Person(Role, &'a str),
    Browser(Role, &'a str),
}

/// Issues the certificates that are missing, and returns their holders' ids. A ministry's own PKI issues them itself.
pub(super) fn issue(
    session: &mut Session<'_>,
    options: &JoinOptions,
    folders: &Folders,
    row: &RosterMember,
    node_name: &str,
) -> Result<Vec<String>, Failure> {
    let mut missing = vec![NeededCertificate::Node(node_name)];
    missing.extend(options.console.iter().map(|address| NeededCertificate::Console(&address.host)));
    for (role, name) in first_people(folders) {
        missing.push(NeededCertificate::Person(role, name));
        missing.extend(options.console.is_some().then_some(NeededCertificate::Browser(role, name)));
    }
    let mut roots = row.roots_pem.clone();
    roots.extend(console_authority::certificate(&folders.keys));
    missing.retain(|needed| !is_usable(&needed.path(folders), &roots));
    if missing.is_empty() || pki::has_own_pki(&folders.keys) {
        return Ok(Vec::new());
    }
    leave_out_revoked(session, folders, row, &mut missing)?;
    let authority = pki::open_authority(session, &folders.keys, &options.passphrase)?;
    let chosen = options.days.map(days).or_else(|| former_lifetime(folders, &authority));
    let mut ids = Vec::new();
    for needed in missing {
        ids.push(needed.issue(&authority, folders, chosen)?);
    }
    ids.dedup();
    Ok(ids)
}

/// A ministry that was set up without a policy officer and an auditor has named its own since, and a recovery adds
/// nobody to them.
fn first_people(folders: &Folders) -> Vec<(Role, &'static str)> {
    let is_known = |role, name| NeededCertificate::Person(role, name).path(folders).exists();
    let is_new = !is_known(Role::Admin, ADMIN_NAME);
    let mut people = FIRST_PEOPLE.to_vec();
    people.retain(|&(role, name)| is_new || is_known(role, name) || !matches!(role, Role::Policy | Role::Auditor));
    people
}

/// INVARIANT: a person who was revoked gets no key. A restore puts the lists of its backup into the data folder.
fn leave_out_revoked(
    session: &mut Session<'_>,
    folders: &Folders,
    row: &RosterMember,
    missing: &mut Vec<NeededCertificate<'_>>,
) -> Result<(), Failure> {
    let data_dir = folders.node.join("data");
    let of_node =
        folder::of_member(&data_dir, row.member).map_err(|e| Failure::error(format!("{}: {e}", data_dir.display())))?;
    let revoked = KnownRevocations::read(&folders.keys, row.member, &of_node)?;
    let was_set_up = folders.keys.join(OPERATOR_ENDPOINT_FILE).exists();
    let keys = folders.keys.parent().unwrap_or(&folders.keys).display();
    let mut warnings = Vec::new();
    missing.retain(|needed| {
        let (NeededCertificate::Person(role, name) | NeededCertificate::Browser(role, name)) = needed else {
            return true;
        };
        let why = match revoked.of_person(*role, name) {
            // The lists of a former authority may be gone by now.
            CertificateStatus::NotRevoked if was_set_up && !revoked.knows(*role, name) => {
                "is unknown to this keys folder"
            }
            CertificateStatus::NotRevoked => return true,
            CertificateStatus::Unknown => {
                "may be revoked, because certificates are revoked that this keys folder lacks"
            }
            CertificateStatus::Revoked => "is revoked",
        };
        warnings.push(format!(
            "warning: {role} {name} {why}, and gets no certificate. For whoever has that role now:  comity pki issue \
             --member {} --keys {keys} --role {role} --name NAME",
            row.member
        ));
        false
    });
    warnings.dedup();
    warnings.iter().for_each(|warning| session.output.note(warning));
    Ok(())
}

fn read(path: &Path) -> Option<CertificateInfo> {
    CertificateInfo::from_pem(&key_file::read_public(path).ok()?)
}

/// After a loss, the certificate may have expired or be of an authority that was replaced.
fn is_usable(path: &Path, roots: &[String]) -> bool {
    read(path).is_some_and(|found| found.not_after > now() && roots.iter().any(|root| found.is_issued_by(root)))
}

/// The lifetime that the ministry chose at its first setup, if the authority lasts that long.
fn former_lifetime(folders: &Folders, authority: &Authority) -> Option<Duration> {
    let lifetime = read(&NeededCertificate::Person(Role::Admin, ADMIN_NAME).path(folders))?.lifetime();
    (lifetime != default_validity(Role::Admin) && lasts(authority, lifetime)).then_some(lifetime)
}

fn lasts(authority: &Authority, lifetime: Duration) -> bool {
    let left_s = authority.not_after().as_seconds() - now().as_seconds();
    u64::try_from(left_s).is_ok_and(|left_s| (lifetime + days(1)).as_secs() < left_s)
}

impl NeededCertificate<'_> {
    /// The file that shows that it was issued.
    fn path(self, folders: &Folders) -> PathBuf {
        match self {
            Self::Node(name) => folders.node.join(format!("node-{name}.pem")),
            Self::Console(_) => folders.node.join("server-console.pem"),
            Self::Person(role, name) => folders.keys.join(format!("{role}-{name}.pem")),
            Self::Browser(role, name) => browser::certificate_path(&folders.keys, role, name),
        }
    }

    /// Returns the holder's id.
    fn issue(self, authority: &Authority, folders: &Folders, chosen: Option<Duration>) -> Result<String, Failure> {
        // With a shorter one, all nodes would warn of its expiry most of the time.
        let of_node = chosen.unwrap_or_default().max(days(NODE_VALID_DAYS));
        let of_browser = Some(days(browser::VALID_DAYS)).filter(|usual| lasts(authority, *usual)).unwrap_or(of_node);
        let issued = match self {
            Self::Node(name) => authority.issue(Role::Node, name, now(), of_node),
            Self::Console(host) => {
                let names = std::slice::from_ref(host);
                let authority = console_authority::open_or_create(authority, &folders.keys, names)?;
                authority.issue_with_dns_names("console", names, now(), of_node)
            }
            Self::Person(role, name) => authority.issue(role, name, now(), chosen.unwrap_or(default_validity(role))),
            Self::Browser(role, name) => authority.issue(role, name, now(), chosen.unwrap_or(of_browser)),
        };
        let issued = issued.map_err(Failure::error)?;
        let holder = match self {
            Self::Node(_) | Self::Console(_) => folders.node.clone(),
            Self::Person(_, name) => folders.of_person(name),
            Self::Browser(..) => return browser::save(&folders.keys, &issued, None).map(|()| issued.id.to_string()),
        };
        pki::record_issued(&folders.keys, &issued.chain_pem)?;
        issued.save(&holder, true).map_err(Failure::error)?;
        // This copy stays when a person takes their folder. The console's is renewed only while the node uses it.
        if !matches!(self, Self::Console(_)) {
            let copy = folders.keys.join(format!("{}.pem", issued.file_stem));
            key_file::write_public(&copy, issued.chain_pem.as_bytes(), true).map_err(Failure::error)?;
        }
        Ok(issued.id.to_string())
    }
}

/// Gives each of the first people a context, and the public files that it names.
pub(super) fn contexts(
    options: &JoinOptions,
    folders: &Folders,
    row: &RosterMember,
    genesis: &[u8],
) -> Result<(), Failure> {
    let endpoint = address_for_people(&options.operator_listen, &row.endpoint);
    let access = NodeAccess { member: row.member, endpoint, genesis: genesis.to_vec() };
    access.save(&folders.keys)?;
    for (role, name) in first_people(folders) {
        let folder = folders.of_person(name);
        let was_handed_over = !folder.exists() && NeededCertificate::Person(role, name).path(folders).exists();
        // A person without a certificate was revoked, unless the ministry's PKI has yet to issue it.
        if was_handed_over || (!folder.exists() && !pki::has_own_pki(&folders.keys)) {
            continue;
        }
        access.copy_public_files(&folders.keys, &folder)?;
        access.add_context(&folder, role, name)?;
    }
    Ok(())
}
