//! The options of `comity member replace-node`.

use std::path::PathBuf;

use clap::Args;
use comity_core::MemberId;
use comity_identity::decision_key::KeyPlace;
use comity_offline::known_voters::ComparedOption;

use crate::members::pki::PassphraseOptions;

#[derive(Debug, Clone, Args)]
pub(crate) struct ReplaceNodeOptions {
    /// An invitation that another member made today with `comity member invite`; it has this member's current entry in
    /// the member list
    pub(super) invite: PathBuf,
    /// The code of the member whose node is lost
    #[arg(long, value_name = "CODE")]
    pub(super) member: MemberId,
    /// The member's recovery key, mode 0600 [default: the one in the folder of --keys]
    #[arg(long, required_unless_present = "keys", value_name = "FILE")]
    pub(super) recovery_key: Option<PathBuf>,
    /// The first 32 digits of the founding file's fingerprint, as you received it through a separate channel [default:
    /// you are asked]
    #[arg(long, value_name = "HEX")]
    pub(super) federation: Option<String>,
    #[command(flatten)]
    pub(super) compared: ComparedOption,
    /// Take the invitation although this machine has verified a newer list
    #[arg(long)]
    pub(super) allow_older: bool,
    /// The keys folder of `comity-node setup` or `comity member join --keys`, or a folder with any of the old node's
    /// ca.key, ca.pem and signing-decision.key. These are kept [default: make new ones]
    #[arg(long, value_name = "DIR")]
    pub(super) keys: Option<PathBuf>,
    /// Make a new authority and decision key although --keys has them, because somebody else may have the old machine
    #[arg(long)]
    pub(super) new_keys: bool,
    /// Make a new decision key in the PKCS#11 token with this URI, or with `none` in a file [default: a new key is made
    /// where the old one was]
    #[arg(long, value_name = "URI")]
    pub(super) token: Option<KeyPlace>,
    /// Encrypt a new authority's key with a passphrase that you are asked for [default: if the recovery key is encrypted]
    #[arg(long)]
    pub(super) encrypt: bool,
    #[command(flatten)]
    pub(super) passphrase: PassphraseOptions,
    /// Where the other members reach the new node [default: the old node's address]
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) endpoint: Option<String>,
    /// The folder for the new node's keys; it must not contain keys yet [default: in the keys folder; without
    /// one, the code in lower case and the node's number, such as fr-2]
    #[arg(long, value_name = "DIR")]
    pub(super) dir: Option<PathBuf>,
}
