//! Reloads certificates, trust and policies when their files change, and on SIGHUP. A wrong file is reported, and the previous contents
//! stay in force.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Ends, Node, PolicyFilesError};
use comity_consensus::RosterRefused;
use comity_core::SpiffeId;
use comity_core::messages::warning::Warning;
use comity_identity::browser::{CardFileError, PortCertificateError};
use comity_identity::{
    ChainError, CredentialsError, DnsCredentials, SharedCredentials, SharedDnsCredentials, SharedTrust, with_causes,
};
use comity_system::now;
use tokio::signal::unix::Signal;
use tokio_util::sync::CancellationToken;

use crate::config::{Config, Console};
use crate::console::console_files::ConsoleFiles;
use crate::keys::certificate_files;
use crate::lifecycle::bootstrap::Bootstrap;
use crate::lifecycle::start_error::StartError;

/// How often the files are checked. A changed file is read when it was the same in two checks, because it may be half copied.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// More than a federation has members.
const POLICY_FILES_MAX: usize = 1_024;

/// The parts that can be reloaded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ReloadablePart {
    Certificate,
    DnsCertificate,
    ConsoleCertificate,
    Cards,
    /// Of a recipient, which knows the members from a file.
    Roster,
    Policies,
}

impl ReloadablePart {
    const ALL: [Self; 6] =
        [Self::Certificate, Self::DnsCertificate, Self::ConsoleCertificate, Self::Cards, Self::Roster, Self::Policies];

    fn setting(self) -> &'static str {
        match self {
            Self::Certificate => "tls",
            Self::DnsCertificate => "operator.dns",
            Self::ConsoleCertificate => "console.certificate",
            Self::Cards => "console.card_revocation_lists",
            Self::Roster => "bootstrap",
            Self::Policies => "policy_dir",
        }
    }
}

/// Why something was not reloaded.
#[derive(Debug, thiserror::Error)]
enum ReloadError {
    #[error(transparent)]
    Credentials(#[from] CredentialsError),
    #[error(
        "{}: it is the certificate of {found}, and this node is {expected}: put this node's own certificate there, or restart the node to \
         change its name",
        path.display()
    )]
    OtherNode { path: PathBuf, found: Box<SpiffeId>, expected: Box<SpiffeId> },
    #[error("{}: {source}", path.display())]
    Certificate { path: PathBuf, source: ChainError },
    #[error(transparent)]
    ConsoleCertificate(#[from] PortCertificateError),
    #[error(transparent)]
    Cards(#[from] CardFileError),
    #[error(transparent)]
    File(#[from] StartError),
    #[error("{}: {source}", path.display())]
    Roster { path: PathBuf, source: RosterRefused },
    #[error(transparent)]
    Policies(#[from] PolicyFilesError),
    #[error("the node is stopping")]
    Stopping,
}

/// The values that can be reloaded, and the configuration that names their files.
#[derive(Debug, Clone)]
pub(crate) struct ActiveSettings {
    pub(crate) config: Arc<Config>,
    pub(crate) credentials: SharedCredentials,
    pub(crate) dns: Option<SharedDnsCredentials>,
    pub(crate) console: Option<ConsoleFiles>,
    pub(crate) trust: SharedTrust,
    pub(crate) bootstrap: Bootstrap,
    pub(crate) node: Arc<Node>,
}

/// What is known of the files of one part. Empty at first, because a file may have changed since the start.
#[derive(Debug, Default)]
struct WatchedFiles {
    /// Their metadata at the last check, and at the last read.
    seen: FileMetadata,
    read: FileMetadata,
    /// Why their chain was refused. It is verified again at each check, because it may begin later, or the roster may get its root.
    refused: Option<Warning>,
}

/// Checks the files until shutdown, and reloads all of them on the signal `asked`.
pub(crate) async fn follow(in_force: ActiveSettings, mut asked: Signal, shutdown: CancellationToken) {
    in_force.record_expiries();
    // The start reads the other files, but not these.
    in_force.reload(ReloadablePart::Policies, false, None).await;
    let mut looked: [WatchedFiles; ReloadablePart::ALL.len()] = Default::default();
    loop {
        in_force.note_console();
        in_force.bootstrap.note_if_passed(in_force.node.agreed_list.consensus(), &in_force.config.data_dir).await;
        let at_once = tokio::select! {
            () = tokio::time::sleep(LOOK_EVERY) => false,
            Some(()) = asked.recv() => true,
            () = shutdown.cancelled() => return,
        };
        for (part, WatchedFiles { seen, read, refused }) in ReloadablePart::ALL.into_iter().zip(&mut looked) {
            let config = Arc::clone(&in_force.config);
            let Ok(now) = tokio::task::spawn_blocking(move || state_of(part, &config)).await else { return };
            let is_due = now == *seen && (now != *read || refused.is_some());
            seen.clone_from(&now);
            if at_once || is_due {
                let logged = refused.take().filter(|_| !at_once && now == *read);
                *read = now;
                *refused = in_force.reload(part, at_once, logged).await;
            }
        }
    }
}

impl ActiveSettings {
    /// Returns the warning about a chain that was refused. It is not logged if it is the same as `logged`.
    async fn reload(&self, part: ReloadablePart, asked: bool, logged: Option<Warning>) -> Option<Warning> {
        let reloaded = match part {
            ReloadablePart::Certificate => self.reading(Self::certificate).await,
            ReloadablePart::DnsCertificate => self.reading(Self::dns_certificate).await,
            ReloadablePart::ConsoleCertificate if self.console.is_none() => return None,
            ReloadablePart::ConsoleCertificate => self.reading(Self::console_certificate).await,
            ReloadablePart::Cards if self.console.as_ref().is_none_or(|console| console.cards.is_none()) => {
                return None;
            }
            ReloadablePart::Cards => self.reading(Self::cards).await,
            ReloadablePart::Roster => self.reading(Self::roster).await,
            ReloadablePart::Policies => {
                self.node.policies.check_policy_files().await.map(|()| None).map_err(ReloadError::from)
            }
        };
        let (setting, mut refused) = (part.setting(), None);
        match reloaded {
            Ok(news) => {
                self.node.monitor.note_setting(setting, None);
                match news {
                    Some(news) => tracing::info!(setting, "reloaded: {news}"),
                    None if asked => tracing::info!(setting, "read again: unchanged"),
                    None => {}
                }
            }
            Err(ReloadError::Stopping) => {}
            Err(error) => {
                let warning = Warning::FileRefused { setting: setting.to_owned(), cause: with_causes(&error) };
                if logged.as_ref() != Some(&warning) {
                    tracing::error!(setting, "{warning}");
                }
                refused = matches!(
                    error,
                    ReloadError::Certificate { .. }
                        | ReloadError::ConsoleCertificate(PortCertificateError::Refused { .. })
                )
                .then(|| warning.clone());
                self.node.monitor.note_setting(setting, Some(warning));
            }
        }
        self.record_expiries();
        refused
    }

    /// Reads and verifies files without blocking the node.
    async fn reading(
        &self,
        read: impl FnOnce(&Self) -> Result<Option<String>, ReloadError> + Send + 'static,
    ) -> Result<Option<String>, ReloadError> {
        let in_force = self.clone();
        tokio::task::spawn_blocking(move || read(&in_force)).await.unwrap_or(Err(ReloadError::Stopping))
    }

    /// Puts the certificate in force, and returns what has changed.
    fn certificate(&self) -> Result<Option<String>, ReloadError> {
        let files = &self.config.tls;
        let (new, old) = (certificate_files::load(files)?, self.credentials.load());
        if new.is_same_chain(&old) {
            return Ok(None);
        }
        let path = || files.certificate.clone();
        if new.id() != old.id() {
            let (found, expected) = (Box::new(new.id().clone()), Box::new(old.id().clone()));
            return Err(ReloadError::OtherNode { path: path(), found, expected });
        }
        let verified = new.verify(&self.trust, self.node.members.member(), now());
        self.tolerate_if_behind(verified, new.shares_authority_with(&old))
            .map_err(|source| ReloadError::Certificate { path: path(), source })?;
        let news = format!("the certificate of {}, until {}", new.id(), new.valid_until(&self.trust));
        self.credentials.replace(new);
        Ok(Some(news))
    }

    fn dns_certificate(&self) -> Result<Option<String>, ReloadError> {
        let (Some(files), Some(shown)) = (&self.config.operator.dns, &self.dns) else { return Ok(None) };
        let new = DnsCredentials::load(&files.certificate, &files.key)?;
        if new.is_same_chain(&shown.load()) {
            return Ok(None);
        }
        let verified = new.verify(&self.trust, self.node.members.member(), now());
        self.tolerate_if_behind(verified, new.shares_authority_with(&self.credentials.load()))
            .map_err(|source| ReloadError::Certificate { path: files.certificate.clone(), source })?;
        let news = format!("the certificate for {}, until {}", new.names().join(", "), new.valid_until(&self.trust));
        shown.replace(new);
        Ok(Some(news))
    }

    fn console_certificate(&self) -> Result<Option<String>, ReloadError> {
        let Some(console) = &self.console else { return Ok(None) };
        Ok(console.reload_certificate(&self.trust, self.config.member)?)
    }

    fn cards(&self) -> Result<Option<String>, ReloadError> {
        let Some(console) = &self.console else { return Ok(None) };
        Ok(console.reload_cards(&self.config)?)
    }

    /// The certificate in force can be revoked, or become valid, while its file stays as it is.
    fn note_console(&self) {
        let Some(console) = &self.console else { return };
        self.node.monitor.note_end(Ends::ConsoleCertificate, console.certificate.load().not_after());
        self.node.monitor.note_setting("console", console.warning(&self.trust, self.config.member));
        self.node.monitor.note_setting("cards", console.card_warning());
    }

    fn roster(&self) -> Result<Option<String>, ReloadError> {
        let consensus = self.node.agreed_list.consensus();
        let Some(path) = self.config.bootstrap.as_deref().filter(|_| consensus.observes()) else { return Ok(None) };
        let Some(verified) = self.bootstrap.read_if_changed(path, &self.config.data_dir, consensus.genesis())? else {
            return Ok(None);
        };
        let commands = verified.list.state.commands().size();
        let is_news = self
            .bootstrap
            .adopt(verified, |list| consensus.take_up_roster(list.state))
            .map_err(|source| ReloadError::Roster { path: path.to_owned(), source })?;
        Ok(is_news.then(|| format!("the member list as of command {commands}")))
    }

    /// A node that is behind may not know its member's newer root yet. Then the chain in force lacks its root, too, and another certificate
    /// of the same issuer, with the same intermediates, is no worse.
    fn tolerate_if_behind(&self, verified: Result<(), ChainError>, shares_authority: bool) -> Result<(), ChainError> {
        let is_behind = || self.credentials.load().verify(&self.trust, self.node.members.member(), now()).is_err();
        match verified {
            Err(fault) if fault.is_root_missing() && shares_authority && is_behind() => Ok(()),
            verified => verified,
        }
    }

    fn record_expiries(&self) {
        self.node.monitor.note_certificate_begin(self.credentials.load().not_before());
        self.node.monitor.note_end(Ends::Certificate, self.credentials.load().valid_until(&self.trust));
        if let Some(dns) = &self.dns {
            self.node.monitor.note_end(Ends::DnsCertificate, dns.load().valid_until(&self.trust));
        }
    }
}

/// Metadata that changes when a file does.
type FileMetadata = Vec<(PathBuf, Option<[i64; 7]>)>;

fn state_of(part: ReloadablePart, config: &Config) -> FileMetadata {
    let paths: Vec<PathBuf> = match part {
        ReloadablePart::Certificate => vec![config.tls.certificate.clone(), config.tls.key.clone()],
        ReloadablePart::DnsCertificate => {
            let files = config.operator.dns.iter();
            files.flat_map(|files| [files.certificate.clone(), files.key.clone()]).collect()
        }
        ReloadablePart::ConsoleCertificate => {
            config.console.iter().flat_map(|console| [console.certificate.clone(), console.key.clone()]).collect()
        }
        ReloadablePart::Cards => config.console.iter().flat_map(Console::card_files).collect(),
        ReloadablePart::Roster => config.bootstrap.iter().cloned().collect(),
        ReloadablePart::Policies => policy_files(&config.policy_dir),
    };
    paths.into_iter().map(|path| (path.clone(), identity_of(&path))).collect()
}

fn policy_files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut files: Vec<PathBuf> =
        entries.filter(|path| path.extension().is_some_and(|e| e == "cedar")).take(POLICY_FILES_MAX).collect();
    files.sort();
    files
}

/// Follows links, because their targets may be replaced. The change time also shows a change of permissions.
fn identity_of(path: &Path) -> Option<[i64; 7]> {
    let found = fs::metadata(path).ok()?;
    let [device, inode, size] = [found.dev(), found.ino(), found.size()].map(u64::cast_signed);
    Some([device, inode, size, found.mtime(), found.mtime_nsec(), found.ctime(), found.ctime_nsec()])
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn creating_replacing_or_rewriting_a_file_is_detected() {
        let folder = tempfile::tempdir().unwrap();
        let (file, link) = (folder.path().join("node.pem"), folder.path().join("link.pem"));
        let mut states = vec![identity_of(&file)];
        fs::write(&file, "one").unwrap();
        std::os::unix::fs::symlink(&file, &link).unwrap();
        states.push(identity_of(&link));
        fs::write(folder.path().join("new"), "two").unwrap();
        fs::rename(folder.path().join("new"), &file).unwrap();
        states.push(identity_of(&link));
        fs::write(&file, "longer").unwrap();
        states.push(identity_of(&link));
        for (at, state) in states.iter().enumerate() {
            assert!(!states[..at].contains(state), "{states:?}");
        }
        assert_eq!(states.last(), Some(&identity_of(&file)));
        fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
        assert!(identity_of(&file).is_some());
    }
}
