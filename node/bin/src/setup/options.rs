//! The options that all ways of setting up a node share.

use std::net::SocketAddr;
use std::path::PathBuf;

use comity_core::list::export::ListDigest;
use comity_core::{MemberId, Tier, TrustDomain};
use comity_identity::browser::ConsoleAddress;

pub(super) const DEFAULT_OPERATOR_LISTEN: &str = "127.0.0.1:7444";
/// The console's certificate among the node's keys, if the member's authority issued it. A restore issues it again.
pub(super) const OWN_CONSOLE_CERTIFICATE: &str = "server-console.pem";

#[derive(Debug, Clone, Default, clap::Args)]
#[group(skip)]
pub(crate) struct Options {
    /// This member's code, such as FR
    #[arg(long, value_name = "CODE")]
    pub(crate) member: Option<MemberId>,
    /// The folder for the keys that must not stay on this machine: the authority's, the recovery key, the backup key and those of people
    #[arg(long, value_name = "DIR")]
    pub(crate) keys: Option<PathBuf>,
    /// Where the other members' nodes reach this one [default: as it was, if the member has keys already]
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) endpoint: Option<String>,
    /// The first 32 digits of the founding file's fingerprint, as you received it through a separate channel
    #[arg(long, value_name = "HEX")]
    pub(crate) federation: Option<String>,
    /// A digest of the invitation, SIZE:ROOT, that a second member gave you through a separate channel. It is needed if too few
    /// founders have countersigned; may be repeated
    #[arg(long, value_name = "DIGEST")]
    pub(crate) compared: Vec<ListDigest>,
    /// Take the invitation although this machine has verified a newer list
    #[arg(long)]
    pub(crate) allow_older: bool,
    /// Where the node listens for other nodes [default: every address, at the port of the endpoint]
    #[arg(long, value_name = "ADDR:PORT")]
    pub(crate) listen: Option<SocketAddr>,
    /// Where the node listens for its own people; 0.0.0.0:7444 if they work on other machines [default: 127.0.0.1:7444]
    #[arg(long, value_name = "ADDR:PORT")]
    pub(crate) operator_listen: Option<SocketAddr>,
    /// The loopback address on which the node reports its health [default: 127.0.0.1:7445]
    #[arg(long, value_name = "ADDR:PORT")]
    pub(crate) health_listen: Option<SocketAddr>,
    /// Serve the console under this DNS name, at port 8443 or the one given, and make a .p12 file for each person
    #[arg(long, value_name = "NAME[:PORT]")]
    pub(crate) console: Option<ConsoleAddress>,
    /// A certificate for that name that your browsers trust, with its intermediates [default: one of a new
    /// authority for this name alone]
    #[arg(long, requires_all = ["console", "console_key"], value_name = "FILE")]
    pub(crate) console_certificate: Option<PathBuf>,
    /// The private key of that certificate, mode 0600
    #[arg(long, requires = "console_certificate", value_name = "FILE")]
    pub(crate) console_key: Option<PathBuf>,
    /// How long new certificates are valid; the node's at least 30 days. Each renewal needs the keys folder [default: 7
    /// for people, 90 for browsers]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=365), value_name = "N")]
    pub(crate) days: Option<u32>,
    /// For a new member: the trust domain of its people and nodes [default: fr.comity.example for FR]
    #[arg(long, value_name = "DOMAIN")]
    pub(crate) trust_domain: Option<TrustDomain>,
    /// For a new member: the highest classification level that its node is accredited for. It cannot be changed later
    /// [default: you are asked; without a terminal, restricted]
    #[arg(long, value_name = "TIER")]
    pub(crate) ceiling: Option<Tier>,
    /// For a new member: it is a recipient, which receives records and has no vote
    #[arg(long)]
    pub(crate) recipient: bool,
    /// For a new member: a root certificate of the ministry's own PKI, instead of a new authority; may be repeated
    #[arg(long, value_name = "FILE")]
    pub(crate) pki_root: Vec<PathBuf>,
    /// The node's certificate from the ministry's own PKI, followed by its intermediates
    #[arg(long, requires = "key", value_name = "FILE")]
    pub(crate) certificate: Option<PathBuf>,
    /// The private key of that certificate, mode 0600
    #[arg(long, requires = "certificate", value_name = "FILE")]
    pub(crate) key: Option<PathBuf>,
    /// Encrypt a new authority's key and recovery key with a passphrase that you are asked for
    #[arg(long)]
    pub(crate) encrypt: bool,
    /// A file with the passphrase of these two keys; new ones are encrypted with it
    #[arg(long, value_name = "FILE")]
    pub(crate) passphrase_file: Option<PathBuf>,
    /// For a replacement: the member's recovery key [default: the one in the folder of --keys]
    #[arg(long, value_name = "FILE")]
    pub(crate) recovery_key: Option<PathBuf>,
    /// For a replacement: somebody else may have the old machine or its disk, so also replace the decision key and the authority
    #[arg(long)]
    pub(crate) stolen: bool,
    /// For a replacement: nobody else can have the old machine or its disk [default: you are asked]
    #[arg(long, conflicts_with = "stolen")]
    pub(crate) not_stolen: bool,
    /// For a replacement: make a new decision key in the PKCS#11 token with this URI, or with `none` in a file
    /// [default: keep the key]
    #[arg(long, value_name = "URI")]
    pub(crate) token: Option<String>,
    /// Install below this folder, for the current user and without systemd, for example in a container
    #[arg(long, value_name = "DIR")]
    pub(crate) root: Option<PathBuf>,
    /// The node to replace is installed here.
    #[arg(skip)]
    pub(crate) same_machine: bool,
    /// These two are not options of a restore, which takes the database from the backup.
    #[arg(skip)]
    pub(crate) store_url: Option<String>,
    #[arg(skip)]
    pub(crate) store_password_file: Option<PathBuf>,
}

impl Options {
    /// The names of the console's certificate and key among the node's keys.
    pub(super) fn console_files(&self) -> [&'static str; 2] {
        match self.console_certificate {
            Some(_) => ["console.pem", "console.key"],
            None => [OWN_CONSOLE_CERTIFICATE, "server-console.key"],
        }
    }
}
