//! The options of `comity member join`.

use std::path::PathBuf;

use clap::Args;
use comity_core::{MemberId, Tier, TrustDomain};
use comity_identity::browser::ConsoleAddress;
use comity_offline::known_voters::ComparedOption;

use super::federation::Trust;
use crate::members::pki::PassphraseOptions;

#[derive(Debug, Clone, Args)]
pub(crate) struct JoinOptions {
    /// The invitation, made by `comity member invite`; with --founder, the founding file
    pub(super) invite: PathBuf,
    /// The code of the member that joins
    #[arg(long, value_name = "CODE")]
    pub(super) member: MemberId,
    /// Where the other members' nodes reach its node [default: as in its member.json]
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) endpoint: Option<String>,
    /// Where its node listens for peers [default: every address, at the port of --endpoint]
    #[arg(long, value_name = "ADDR:PORT")]
    pub(super) listen: Option<String>,
    /// Where its node listens for its own people
    #[arg(long, default_value = "127.0.0.1:7444", value_name = "ADDR:PORT")]
    pub(super) operator_listen: String,
    /// A loopback address on which its node reports its health [default: none]
    #[arg(long, value_name = "ADDR:PORT")]
    pub(super) health_listen: Option<String>,
    /// Serve the console under this DNS name, at port 8443 or the one given, and make a .p12 file for each person
    #[arg(long, value_name = "NAME[:PORT]")]
    pub(super) console: Option<ConsoleAddress>,
    /// How long new certificates are valid; the node's at least 30 days [default: 7 for people, 90 for browsers]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=365), value_name = "N")]
    pub(super) days: Option<u32>,
    /// The first 32 digits of the founding file's fingerprint, as you received it through a separate channel [default:
    /// you are asked]
    #[arg(long, value_name = "HEX")]
    pub(super) federation: Option<String>,
    #[command(flatten)]
    pub(super) compared: ComparedOption,
    /// Take the invitation although this machine has verified a newer list
    #[arg(long)]
    pub(super) allow_older: bool,
    /// The node's folder; existing files are kept [default: the code in lower case]
    #[arg(long, value_name = "DIR")]
    pub(super) dir: Option<PathBuf>,
    /// The folder for what must not stay on the node: the authority, the recovery key, and a folder for each person.
    /// It is needed, except to give a recipient's node a newer list
    #[arg(long, value_name = "DIR")]
    pub(super) keys: Option<PathBuf>,
    /// The member is in the founding file, with the keys that `comity pki init` made, and its node has never run
    #[arg(long, requires = "keys")]
    pub(super) founder: bool,
    /// A root certificate of the ministry's own PKI, instead of a new authority; may be repeated
    #[arg(long, value_name = "FILE")]
    pub(super) root: Vec<PathBuf>,
    /// Encrypt a new authority's key and recovery key with a passphrase that you are asked for
    #[arg(long)]
    pub(super) encrypt: bool,
    #[command(flatten)]
    pub(super) passphrase: PassphraseOptions,
    /// The trust domain of its people and nodes [default: jp.comity.example for JP]
    #[arg(long, value_name = "DOMAIN")]
    pub(super) trust_domain: Option<TrustDomain>,
    /// The highest classification level that its node is accredited for. It cannot be changed later [default: you are
    /// asked; without a terminal, restricted]
    #[arg(long, value_name = "TIER")]
    pub(super) ceiling: Option<Tier>,
    /// Join as a recipient, which receives records and has no vote. Its node learns the members from the invitation,
    /// and follows later changes. If it cannot, run this again with a newer invitation, and with the folder of its
    /// node.toml as --dir
    #[arg(long)]
    pub(super) recipient: bool,
    /// Start the node right away, and keep it running here until it is stopped
    #[arg(long)]
    pub(super) run: bool,
}

impl JoinOptions {
    pub(super) fn trust(&self) -> Trust<'_> {
        Trust { federation: self.federation.as_deref(), compared: &self.compared, allow_older: self.allow_older }
    }

    pub(super) fn node_folder(&self) -> PathBuf {
        self.dir.clone().unwrap_or_else(|| PathBuf::from(self.member.to_lowercase()))
    }
}
