//! `comity pki renew`: renews every certificate that is due.

mod installed;
mod place;
mod renewal;
mod report;

use std::collections::BTreeMap;
use std::fs::{File, TryLockError};
use std::path::Path;

use clap::Args;
use comity_core::Timestamp;
use comity_identity::revocation::Serial;
use comity_identity::{key_file, pki};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::roster_files::read_row;

use self::place::RenewableCertificate;
use self::renewal::{Renewal, Rules, Status};
use super::certificates::{current_files, is_pem};
use super::console_authority;
use super::folder::{BROWSER_FOLDER, FolderOptions, MEMBER_FILE, entries};
use super::local_node::LocalNode;
use super::node_lists::{NodeLists, NodeOptions};
use super::passphrase::PassphraseOptions;
use super::revoked::KnownRevocations;
use crate::connection::session::Session;
use crate::input::time_argument;

/// A new authority needs an approval and a new certificate for everybody, so the warning comes early.
const AUTHORITY_WARNING_S: i64 = 90 * 86_400;

#[derive(Debug, Clone, Args)]
pub(crate) struct RenewOptions {
    #[command(flatten)]
    folder: FolderOptions,
    /// Also renew what is not due yet, and what a former authority of this member issued
    #[arg(long)]
    all: bool,
    /// Only show what is due; no passphrase is needed
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    node: NodeOptions,
    #[command(flatten)]
    passphrase: PassphraseOptions,
}

pub(super) async fn run(session: &mut Session<'_>, options: &RenewOptions, now: Timestamp) -> Result<(), Failure> {
    options.folder.ensure_authority()?;
    let folder = options.folder.path();
    let root = folder.join(pki::AUTHORITY_CERTIFICATE_FILE);
    let root_pem = String::from_utf8_lossy(&key_file::read_public(&root).map_err(Failure::error)?).into_owned();
    let _lock = lock(&root)?;
    let row = folder.join(MEMBER_FILE);
    let former_roots = if row.exists() { read_row(&row)?.roots_pem } else { Vec::new() };
    let risk = "somebody who was revoked since gets a working certificate";
    let NodeLists { local, lists, .. } = options.node.read(session, &options.folder, Some(risk)).await?;
    let revoked = KnownRevocations::read(&folder, options.folder.member, lists.as_deref().unwrap_or_default())?;
    let console_root_pem = console_authority::certificate(&folder);
    let rules = Rules { root_pem, console_root_pem, former_roots, revoked, all: options.all, now };

    let mut problems = Vec::new();
    let mut renewals = Vec::new();
    for places in places(local.as_ref(), options, &mut problems)?.into_values() {
        renewals.extend(Renewal::plan(places, &rules));
    }
    if !options.dry_run && renewals.iter().any(|renewal| renewal.status == Status::Due) {
        let authority = options.folder.open_authority(session, &options.passphrase)?;
        for renewal in renewals.iter_mut().filter(|renewal| renewal.status == Status::Due) {
            let renewed = if rules.is_of_console(&renewal.certificate) {
                let console = authority.load_for_console(&folder).map_err(Failure::error);
                console.and_then(|console| renewal.carry_out(&console, &folder, now))
            } else {
                renewal.carry_out(&authority, &folder, now)
            };
            if let Err(failure) = renewed {
                problems.push((renewal.label(), failure.to_string()));
            }
        }
        if authority.not_after().as_seconds() - now.as_seconds() < AUTHORITY_WARNING_S {
            session.output.note(&format!(
                "warning: the authority expires at {}, and no certificate can outlive it:  comity pki new-authority{}",
                time_argument::local_core(authority.not_after()),
                options.folder.typed()
            ));
        }
    }
    let rules = Rules { all: false, ..rules };
    let browsers = of_browsers(&folder, &rules, &mut problems)?;
    report::show(session, &options.folder, &renewals, &browsers, options.dry_run)?;
    if renewals.iter().any(|renewal| renewal.status == Status::Renewed && !renewal.is_of_node())
        && let Some(warning) = rules.revoked.warning("a person who was renewed")
    {
        session.output.note(&warning);
    }
    for renewal in renewals.iter().filter(|renewal| renewal.status == Status::MaybeRevoked) {
        let why = "it has expired, and certificates are revoked that this folder lacks: use the newest copy of the folder, or \
                   `comity pki issue --force` if the person stays";
        problems.push((renewal.label(), why.to_owned()));
    }
    let title = if problems.is_empty() { "a revocation is not in force" } else { "not everything was renewed" };
    let revoke = |serial: &Serial| format!("comity pki revoke{} --serial {serial}", options.folder.typed());
    for (serial, certificate) in rules.revoked.overlooked(&rules.root_pem, now) {
        let why =
            format!("its key is revoked, but this certificate is on no list and still works:  {}", revoke(&serial));
        problems.push((format!("{} {}", certificate.id.role(), certificate.id.name()), why));
    }
    // The context may be that of a partner's node.
    let lists = local.and_then(|local| local.lists().ok()).or(lists);
    for (path, serial) in lists.iter().flat_map(|lists| rules.revoked.not_in_force(lists, now)) {
        let submit = revoke(serial);
        // No node takes the list of an authority that has left the roster, and the folder does not know if it has.
        if rules.revoked.is_of_other_authority(serial, &rules.root_pem) {
            session.output.note(&format!(
                "warning: the node lacks entries of {}. Unless that former authority was removed:  {submit}",
                path.display()
            ));
            continue;
        }
        let why = format!(
            "this list is newer than the node's, which still accepts what it revokes. Submit it with  {submit}"
        );
        problems.push((path.display().to_string(), why));
    }
    if problems.is_empty() {
        return Ok(());
    }
    let failure = problems.into_iter().fold(Failure::error(title), |all, (what, why)| all.field(what, why));
    Err(failure.next("correct this, and repeat the command"))
}

/// The files of each certificate, by its name. A file that cannot be used is a problem, and does not stop the others.
fn places(
    local: Option<&LocalNode>,
    options: &RenewOptions,
    problems: &mut Vec<(String, String)>,
) -> Result<BTreeMap<String, Vec<RenewableCertificate>>, Failure> {
    let of_node = local.map(installed::places).unwrap_or_default();
    let in_folder = current_files(&options.folder.path())?
        .into_iter()
        .filter_map(|path| RenewableCertificate::in_folder(&path).transpose());
    let mut by_name: BTreeMap<String, Vec<RenewableCertificate>> = BTreeMap::new();
    for place in of_node.into_iter().chain(in_folder) {
        match place {
            Ok(place) => {
                let places = by_name.entry(place.stem()).or_default();
                // A node may run from the member's folder.
                if !places.iter().any(|other| other.is_same_file(&place)) {
                    places.push(place);
                }
            }
            Err(failure) => problems.push(("skipped".to_owned(), failure.to_string())),
        }
    }
    Ok(by_name)
}

/// The certificates in `.p12` files. They are only reported, because each new file needs a password of its own.
fn of_browsers(folder: &Path, rules: &Rules, problems: &mut Vec<(String, String)>) -> Result<Vec<Renewal>, Failure> {
    let mut found = Vec::new();
    for path in entries(&folder.join(BROWSER_FOLDER))?.iter().filter(|path| is_pem(path)) {
        match RenewableCertificate::in_folder(path) {
            Ok(place) => found.extend(Renewal::plan(Vec::from_iter(place), rules)),
            Err(failure) => problems.push(("skipped".to_owned(), failure.to_string())),
        }
    }
    Ok(found)
}

/// Two renewals at the same time could leave the key of one beside the certificate of the other.
fn lock(root: &Path) -> Result<Option<Lock>, Failure> {
    // On Windows a lock would also keep this command from reading the file.
    let file = File::open(root).ok().filter(|_| cfg!(unix));
    if let Some(Err(TryLockError::WouldBlock)) = file.as_ref().map(File::try_lock) {
        let message = format!("{}: another renewal is using this authority; wait until it has ended", root.display());
        return Err(Failure::new(Exit::Conflict, message));
    }
    Ok(file.map(Lock))
}

struct Lock(File);

impl Drop for Lock {
    fn drop(&mut self) {
        // Closing is not enough while a child process that is being started shares the file.
        let _ = self.0.unlock();
    }
}
