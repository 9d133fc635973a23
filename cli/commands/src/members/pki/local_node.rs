//! The member's node on this machine, as root sees it who has the keys folder and no context.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use comity_client::{CallSettings, Context, Freshness, Node};
use comity_core::{MemberId, Role};
use comity_identity::key_file::{ExistingFile, KeyFileError};
use comity_identity::revocation::{RevocationList, folder};
use comity_identity::{Authority, Credentials};
use comity_offline::failure::Failure;
use comity_system::now;
use serde::Deserialize;

use super::folder::{FolderOptions, MEMBER_FILE};
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

const DEFAULT_CONFIG: &str = "/etc/comity/node.toml";
/// The administrator that the access log names if the authority itself calls.
const CALLER: &str = "keys-folder";
const CALLER_VALID: Duration = Duration::from_secs(120);

pub(super) struct LocalNode {
    pub(super) file: ExistingFile,
    pub(super) config: Config,
}

/// The settings that matter here. The node checks the others.
#[derive(Deserialize)]
pub(super) struct Config {
    member: MemberId,
    data_dir: Option<PathBuf>,
    #[serde(default)]
    genesis: PathBuf,
    pub(super) tls: Files,
    #[serde(default)]
    pub(super) operator: Operator,
    pub(super) console: Option<Files>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Operator {
    pub(super) listen: String,
    pub(super) dns: Option<Files>,
}

#[derive(Deserialize)]
pub(super) struct Files {
    pub(super) certificate: String,
    pub(super) key: String,
}

impl LocalNode {
    /// `None` if no configuration is named, and this machine has no node of the member.
    pub(super) fn find(
        session: &mut Session<'_>,
        named: Option<&Path>,
        member: MemberId,
    ) -> Result<Option<Self>, Failure> {
        let path = named.unwrap_or(Path::new(DEFAULT_CONFIG));
        let (file, config) = match read(path) {
            Ok(read) => read,
            Err(failure) if named.is_some() => return Err(failure),
            Err(failure) => {
                if !matches!(ExistingFile::open(path), Err(KeyFileError::Missing { .. })) {
                    session.output.note(&format!("warning: the files of the node on this machine are neither read nor renewed, which needs root: {failure}"));
                }
                return Ok(None);
            }
        };
        if config.member != member {
            let message = format!("{}: the node of {}, not of {member}", path.display(), config.member);
            return if named.is_some() { Err(Failure::usage(message)) } else { Ok(None) };
        }
        Ok(Some(Self { file, config }))
    }

    /// The member's lists on its disk, also if it is down.
    pub(super) fn lists(&self) -> Result<Vec<RevocationList>, Failure> {
        let data_dir = self.config.data_dir.as_ref().map(|dir| self.path(dir)).filter(|dir| dir.is_dir());
        let data_dir = data_dir
            .ok_or_else(|| Failure::error(format!("{}: its data_dir is not found", self.file.path().display())))?;
        let lists = folder::of_member(&data_dir, self.config.member);
        lists.map_err(|error| Failure::error(format!("{}: cannot be read: {error}", data_dir.display())))
    }

    /// Connects with a certificate that the authority issues for this call. Its key is never written.
    pub(super) async fn connect(
        &self,
        session: &Session<'_>,
        folder: &FolderOptions,
        authority: &Authority,
    ) -> Result<Node, Failure> {
        let issued = authority.issue(Role::Admin, CALLER, now(), CALLER_VALID).map_err(Failure::error)?;
        let credentials =
            Credentials::from_pem(issued.chain_pem.as_bytes(), issued.key_pem.as_bytes()).map_err(Failure::error)?;
        let listen = &self.config.operator.listen;
        let endpoint = match listen.parse::<SocketAddr>().ok().filter(|address| address.ip().is_unspecified()) {
            Some(SocketAddr::V4(any)) => SocketAddr::from((Ipv4Addr::LOCALHOST, any.port())).to_string(),
            Some(SocketAddr::V6(any)) => SocketAddr::from((Ipv6Addr::LOCALHOST, any.port())).to_string(),
            None => listen.clone(),
        };
        let (genesis, member) = (self.genesis(), Some(folder.path().join(MEMBER_FILE)).filter(|it| it.exists()));
        let context =
            Context { endpoint, certificate: PathBuf::new(), key: PathBuf::new(), genesis, member, signing_key: None };
        let calling = CallSettings { timeout: session.timeout(), stale_ok: false, long_calls_ok: false };
        Node::connect_as(Some(credentials), &context, calling, Freshness::default()).await.explained()
    }

    pub(super) fn genesis(&self) -> PathBuf {
        self.path(&self.config.genesis)
    }

    fn path(&self, setting: &Path) -> PathBuf {
        self.file.path().parent().unwrap_or(Path::new("")).join(setting)
    }
}

fn read(path: &Path) -> Result<(ExistingFile, Config), Failure> {
    let file = ExistingFile::open(path).map_err(Failure::error)?;
    let config = toml::from_slice(&file.read().map_err(Failure::error)?).map_err(|e| {
        Failure::error(format!("{}: not a node's configuration: {}", path.display(), e.message()))
            .next("comity-node config check")
    })?;
    Ok((file, config))
}
