//! Why a node does not start.

use std::io::ErrorKind;
use std::path::PathBuf;

use comity_app::{AppError, InternalError};
use comity_consensus::cosigning::cosign::CosignError;
use comity_core::list::export::UnprovenExport;
use comity_core::{MemberId, Violations};
use comity_identity::tls::TlsSetupError;
use comity_identity::{ChainError, CredentialsError, InvalidTrust, SigningKeyError};

use crate::config::ConfigError;
use crate::keys::signing_keys::{ReplacedNode, UnfitKey};
use crate::lifecycle::whole_databases::HalfCopied;
use crate::monitoring::local_status::ask::AskError;

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Notify(#[from] crate::monitoring::notify::TestError),
    #[error("founding file {path}: {source}")]
    GenesisFile { path: PathBuf, source: std::io::Error },
    #[error("founding file {path}: {source}")]
    Genesis { path: PathBuf, source: Violations },
    #[error("{member} is not in the founding file {path}: expected one of {known}")]
    NotInGenesis { member: MemberId, path: PathBuf, known: String },
    #[error("bootstrap {path}: {source}")]
    Bootstrap { path: PathBuf, source: Box<UnprovenExport> },
    #[error(
        "bootstrap {path}: {source}. Replace the file with a new one from `comity list export --commands`. If that is refused too, ask a \
         second member for the digest that `comity list status` prints there, and write it into {compared}"
    )]
    BootstrapNotCompared { path: PathBuf, compared: PathBuf, source: Box<UnprovenExport> },
    #[error("{setting} {path}: {problem}: run `comity member join` again")]
    Joining { setting: &'static str, path: PathBuf, problem: String },
    #[error("member list: roots_pem of {member}: not a PEM certificate")]
    Root { member: MemberId },
    #[error("founding file: {0}")]
    Trust(#[from] InvalidTrust),
    #[error("{}", with_issue_command(.0))]
    Credentials(#[from] CredentialsError),
    #[error("tls.certificate {path}: it is {found}; expected {expected}: issue it with `comity pki issue --role node`")]
    WrongCertificate { path: PathBuf, found: String, expected: String },
    #[error(
        "tls.certificate {path}: {source}, for example by `comity pki issue --role node`. If the members have agreed on its authority and this node \
         cannot know that, name their list in the configuration, before the first [section]: bootstrap = \"list.json\", which any other member's \
         people write with `comity list export --commands -O list.json`"
    )]
    WrongAuthority { path: PathBuf, source: ChainError },
    #[error("tls.certificate {path}: partners would refuse it: {source}")]
    Chain { path: PathBuf, source: ChainError },
    #[error("tls.certificate {path}: it expired at {ended}: issue a new one with `comity pki issue --role node`")]
    CertificateEnded { path: PathBuf, ended: comity_core::Timestamp },
    #[error(
        "operator.dns.certificate {path}: {source}. Such a certificate is made with `comity pki issue --role node --dns NAME`"
    )]
    DnsCertificate { path: PathBuf, source: ChainError },
    #[error(transparent)]
    SigningKey(#[from] SigningKeyError),
    #[error(transparent)]
    UnfitKey(#[from] UnfitKey),
    #[error(transparent)]
    Replaced(#[from] ReplacedNode),
    #[error("no node is running on {data_dir}, and it does not start: {why}")]
    NotRunning { data_dir: PathBuf, why: Box<StartError> },
    #[error(transparent)]
    Ask(#[from] AskError),
    #[error("data_dir {path}: {source}")]
    DataDir { path: PathBuf, source: std::io::Error },
    #[error(transparent)]
    HalfCopied(#[from] HalfCopied),
    #[error("{0}{next}", next = next_for_store(.0))]
    Store(#[from] comity_store::OpenError),
    #[error(transparent)]
    Consensus(#[from] comity_consensus::OpenError),
    #[error(transparent)]
    Cosign(#[from] CosignError),
    #[error("policies: {0}")]
    Policies(#[source] InternalError),
    #[error("{setting} {address}: {source}{}", next_for_port(.source))]
    Listen { setting: &'static str, address: String, source: std::io::Error },
    #[error(transparent)]
    Tls(#[from] TlsSetupError),
    #[error(transparent)]
    MetricsTls(#[from] crate::monitoring::metrics::tls::MetricsTlsError),
    #[error(transparent)]
    Console(#[from] crate::console::console_files::ConsoleFileError),
    #[error("equivalences {path}: {problem}")]
    Equivalences { path: PathBuf, problem: String },
    #[error("{setting} {path}: {problem}")]
    Password { setting: &'static str, path: PathBuf, problem: String },
    #[error(transparent)]
    Anew(AppError),
    #[error(transparent)]
    Unconfirmed(AppError),
    #[error(
        "the access log was rolled back or rewritten, or consensus.db was rolled back: other members countersigned \
         more than is known here. Start the node again: it reports what is missing, and serves nothing until that is \
         restored or, for the access log, declared lost"
    )]
    Behind,
    #[error("this node has stopped following the list, and must open its log again: {cause}")]
    ListStopped { cause: String },
    #[error(transparent)]
    AccessLog(#[from] InternalError),
    #[error("the runtime cannot be started: {0}")]
    Runtime(#[source] std::io::Error),
}

impl StartError {
    /// Whether every further start fails alike until somebody acts. If in doubt it does not, so that the service tries.
    pub(crate) fn needs_person(&self) -> bool {
        match self {
            Self::Config(_)
            | Self::Notify(_)
            | Self::GenesisFile { .. }
            | Self::Genesis { .. }
            | Self::NotInGenesis { .. }
            | Self::Bootstrap { .. }
            | Self::BootstrapNotCompared { .. }
            | Self::Joining { .. }
            | Self::Root { .. }
            | Self::Trust(_)
            | Self::Credentials(_)
            | Self::WrongCertificate { .. }
            | Self::WrongAuthority { .. }
            | Self::Chain { .. }
            | Self::CertificateEnded { .. }
            | Self::DnsCertificate { .. }
            | Self::SigningKey(_)
            | Self::UnfitKey(_)
            | Self::Replaced(_)
            | Self::HalfCopied(_)
            | Self::Tls(_)
            | Self::MetricsTls(_)
            | Self::Console(_)
            | Self::Equivalences { .. }
            | Self::Password { .. } => true,
            Self::Store(error) => store_needs_person(error),
            Self::Consensus(error) => consensus_needs_person(error),
            Self::Policies(error) => !matches!(error, InternalError::Store(error) if !error.is_damage()),
            Self::Listen { source, .. } => {
                matches!(source.kind(), ErrorKind::PermissionDenied | ErrorKind::InvalidInput)
            }
            Self::NotRunning { .. }
            | Self::Ask(_)
            | Self::DataDir { .. }
            | Self::Cosign(_)
            | Self::Anew(_)
            | Self::Unconfirmed(_)
            | Self::Behind
            | Self::ListStopped { .. }
            | Self::AccessLog(_)
            | Self::Runtime(_) => false,
        }
    }
}

fn store_needs_person(error: &comity_store::OpenError) -> bool {
    use comity_store::OpenError as E;
    matches!(
        error,
        E::Pooler { .. }
            | E::SharedSessions
            | E::Url(_)
            | E::Key(_)
            | E::Preview
            | E::OtherMember { .. }
            | E::OtherFederation { .. }
            | E::NewerSchema { .. }
            | E::MayNotCreate(_)
            | E::MigrationUnsound { .. }
    )
}

fn consensus_needs_person(error: &comity_consensus::OpenError) -> bool {
    use comity_consensus::{OpenError as E, OpenLogError as L};
    matches!(
        error,
        E::NotAVoter(_)
            | E::Retired { .. }
            | E::Timing(_)
            | E::Log(L::NewerSchema { .. } | L::OtherFederation { .. } | L::OtherMember { .. })
    )
}

fn next_for_port(error: &std::io::Error) -> &'static str {
    match error.kind() {
        ErrorKind::AddrInUse => ": is another node running there?",
        ErrorKind::PermissionDenied => ": choose a port from 1024 on",
        _ => "",
    }
}

/// Adds the command to errors that a new certificate fixes.
fn with_issue_command(error: &CredentialsError) -> String {
    match error {
        CredentialsError::NoCertificate { .. }
        | CredentialsError::NoKey { .. }
        | CredentialsError::Leaf { .. }
        | CredentialsError::KeyMismatch { .. } => {
            format!("{error}. `comity pki issue --role node` issues a certificate with its key")
        }
        _ => error.to_string(),
    }
}

fn next_for_store(error: &comity_store::OpenError) -> &'static str {
    match error {
        comity_store::OpenError::OtherMember { .. } => ": `comity node restore --help` says how to continue",
        _ => "",
    }
}
