//! Checks that the node's user can use its files, that no other user can read its secrets, and that no key is here that belongs elsewhere.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, AtFlags, CWD};

use super::finding::Finding;
use super::installation::{Installation, quote};

const CHECK: &str = "permissions";
/// The node's own folders are not nested deeper.
const DEPTH_MAX: usize = 3;
/// How the names of private keys begin that do not belong on a node.
const STRAY_KEYS: [&str; 10] = [
    "ca.",
    "ca-",
    "signing-recovery",
    "backup.",
    "operator-",
    "approver-",
    "policy-",
    "auditor-",
    "admin-",
    "signing-person",
];

pub(super) fn check(installation: &Installation<'_>) -> Vec<Finding> {
    let (config, user) = (installation.config, &installation.user);
    let (mut findings, mut reported) = (Vec::new(), BTreeSet::new());
    let (public, private) = files(installation);
    let mut denied = |path: &Path, what: &str, fix: &str| {
        // The cause may be a folder on the way.
        let closed = path.ancestors().skip(1).filter(|folder| is_denied(folder, Access::EXEC_OK)).last();
        let (path, what, fix) = closed.map_or((path, what, fix), |folder| (folder, "enter", "chmod a+x"));
        if reported.insert(path.to_owned()) {
            let message = format!("user {user} cannot {what} {}", path.display());
            findings.push(Finding::failed(CHECK, message, unless_linked(path, fix)));
        }
    };
    for path in public.iter().filter(|path| is_denied(path, Access::READ_OK)) {
        let group = rustix::process::getegid().as_raw();
        denied(path, "read", &format!("chmod g+r {} && chgrp {group}", quote(path)));
    }
    for path in private.iter().filter(|path| is_denied(path, Access::READ_OK)) {
        denied(path, "read", &format!("chmod 600 {} && chown {user}", quote(path)));
    }
    let mut written =
        vec![config.data_dir.clone(), config.policy_dir.clone(), config.access_log.archive_folder(&config.data_dir)];
    written.extend(config.backup.as_ref().map(|backup| backup.dir.clone()));
    for folder in &written {
        if let Some(path) = first_unusable(folder, 0) {
            denied(&path, "use", &format!("chmod -R u+rwX {0} && chown -R {user}", quote(&path)));
        }
    }
    for path in &private {
        if let Some(mode) = mode_for_others(path) {
            let message = format!(
                "{} has mode {mode:o}: other users can read it. Replace it if somebody may have",
                path.display()
            );
            findings.push(Finding::failed(CHECK, message, unless_linked(path, "chmod 600")));
        }
    }
    if let Some(mode) = mode_for_others(&config.data_dir) {
        let message = format!("{} has mode {mode:o}: it is open to other users", config.data_dir.display());
        findings.push(Finding::warning(CHECK, message, unless_linked(&config.data_dir, "chmod 700")));
    }
    if findings.is_empty() {
        findings.push(Finding::ok(
            CHECK,
            format!("user {user} can use the node's files, and only that user can read its keys"),
        ));
    }
    findings
}

/// The command with the path as its last word. If another user than root has made a link on the way, root must not follow it unseen.
fn unless_linked(path: &Path, command: &str) -> String {
    let is_link = |part: &Path| part.symlink_metadata().is_ok_and(|it| it.is_symlink() && it.uid() != 0);
    if path.ancestors().any(is_link) {
        format!("namei -l {}   # see where its link leads before you change owner or mode", quote(path))
    } else {
        format!("{command} {}", quote(path))
    }
}

/// The public and the private files that the configuration names.
fn files(installation: &Installation<'_>) -> (Vec<PathBuf>, Vec<PathBuf>) {
    let config = installation.config;
    let mut public = vec![installation.path.to_owned(), config.genesis.clone(), config.tls.certificate.clone()];
    public.extend([&config.bootstrap, &config.member_file, &config.equivalences].into_iter().flatten().cloned());
    let mut private = [&config.tls.key, &config.keys.node, &config.keys.decision, &config.store.key_file]
        .map(PathBuf::clone)
        .to_vec();
    private.extend([&config.store.password_file, &config.peer.proxy_password_file].into_iter().flatten().cloned());
    if let Some(dns) = &config.operator.dns {
        public.push(dns.certificate.clone());
        private.push(dns.key.clone());
    }
    if let Some(console) = &config.console {
        public.push(console.certificate.clone());
        public.extend(console.emblem.clone());
        public.extend(console.card_files());
        private.push(console.key.clone());
    }
    if let Some(tls) = config.metrics.as_ref().and_then(|metrics| metrics.tls.as_ref()) {
        public.extend([tls.certificate.clone(), tls.client_ca.clone()]);
        private.push(tls.key.clone());
    }
    (public, private)
}

/// A missing file is reported by the check that needs it.
fn is_denied(path: &Path, access: Access) -> bool {
    rustix::fs::accessat(CWD, path, access, AtFlags::EACCESS) == Err(rustix::io::Errno::ACCESS)
}

/// The first folder or database that cannot be written, or other file that cannot be read.
fn first_unusable(path: &Path, depth: usize) -> Option<PathBuf> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    // File systems have this folder for root.
    if name == "lost+found" {
        return None;
    }
    let is_written = path.is_dir() || name.contains(".db") || name == "erasures" || name == "last-write";
    if is_denied(path, if is_written { Access::READ_OK | Access::WRITE_OK } else { Access::READ_OK }) {
        return Some(path.to_owned());
    }
    let entries = fs::read_dir(path).ok().filter(|_| depth < DEPTH_MAX)?;
    entries.flatten().find_map(|entry| first_unusable(&entry.path(), depth + 1))
}

fn mode_for_others(path: &Path) -> Option<u32> {
    Some(path.metadata().ok()?.mode() & 0o777).filter(|mode| comity_system::credential::is_exposed(path, *mode))
}

/// Looks beside the configuration and the node's keys.
pub(super) fn stray_keys(installation: &Installation<'_>) -> Option<Finding> {
    let (_, own) = files(installation);
    let files =
        own.iter().map(PathBuf::as_path).chain([installation.path]).filter_map(|file| std::path::absolute(file).ok());
    let folders: BTreeSet<PathBuf> = files.filter_map(|file| file.parent().map(Path::to_owned)).collect();
    let is_stray = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default();
        let text = name.to_string_lossy();
        let is_own = own.iter().any(|own| own.file_name() == Some(name));
        !is_own && text.ends_with(".key") && STRAY_KEYS.iter().any(|begin| text.starts_with(begin))
    };
    let entries = folders.iter().filter_map(|folder| fs::read_dir(folder).ok()).flatten().flatten();
    let stray: BTreeSet<String> = entries.map(|entry| entry.path()).filter(is_stray).map(|path| quote(&path)).collect();
    let message = "keys of the authority, of people, or for recovery or backups are on this machine: whoever takes over the node has them too";
    let member = installation.config.member.to_lowercase();
    (!stray.is_empty()).then(|| {
        let stray = Vec::from_iter(stray).join(" ");
        let fix = format!("mv -i -t KEYS_FOLDER/{member} {stray}   # and copy their .pem files and member.json there");
        Finding::warning("keys", message, fix)
    })
}
