//! `comity pki`: a member's certificate authority, its signing keys, and certificates for nodes and people.

mod authority;
pub(crate) mod browser;
mod certificates;
pub(crate) mod console_authority;
mod encrypt;
mod folder;
mod founding;
mod holder;
mod init;
mod inspect;
mod issue;
mod local_node;
mod new_authority;
mod node_lists;
mod overwrite;
mod pack;
mod passphrase;
mod person;
mod person_folder;
mod renew;
mod request;
mod revocations;
mod revoke;
mod revoked;
mod roots;
mod sign;
mod submit_crl;

use std::path::PathBuf;

use clap::Subcommand;
use comity_offline::failure::Failure;

pub(crate) use self::authority::{has_own_pki, open_authority};
pub(crate) use self::certificates::record_issued;
pub(crate) use self::folder::{
    CONTEXTS_FILE, DECISION_KEY_FILE, GENESIS_FILE, MEMBER_FILE, NODE_KEY_FILE, RECOVERY_KEY_FILE, person_folder,
};
pub(crate) use self::founding::{AuthorityParameters, create_member_keys, default_trust_domain};
pub(crate) use self::passphrase::{PassphraseOptions, open_signing_key};
pub(crate) use self::person_folder::{NodeAccess, address_for_people};
pub(crate) use self::revoked::{CertificateStatus, KnownRevocations};
pub(crate) use self::roots::{read_roots, read_usable_row};
use crate::connection::session::Session;

/// The verbs of `comity pki`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum PkiCommand {
    /// Make a member's certificate authority and signing keys
    ///
    /// Writes DIR/fr/ca.pem and ca.key (the authority), signing-decision.key, signing-node.key and signing-recovery.key
    /// (none of which is used for TLS), and member.json, which has the public keys for the founding file. Private keys
    /// are made with mode 0600.
    ///
    /// With --root, the ministry's own PKI issues the certificates, and no authority is made.
    #[command(
        after_long_help = "Examples:\n  comity pki init --member FR --endpoint node.fr.example:7101\n  comity pki init --member OPCW --trust-domain opcw.org --recipient\n  comity pki init --member FR --trust-domain comity.gouv.example --root ministry-root.pem"
    )]
    Init(init::InitOptions),
    /// Make a new certificate authority for a member, and keep its signing keys
    ///
    /// Use this when the authority expires, or its key (ca.key) is lost or stolen. The old files are kept under other
    /// names. Nothing changes for the other members until `comity member rotate-keys --root` is approved.
    #[command(
        after_long_help = "Examples:\n  comity pki new-authority --member FR\n  comity member rotate-keys --root pki/fr/ca.pem --root pki/fr/ca-former.pem"
    )]
    NewAuthority(new_authority::NewAuthorityOptions),
    /// Issue a certificate for a node or a person
    ///
    /// Each certificate has one role. Give a person the same name in every role, so that nobody can approve their own
    /// requests.
    ///
    /// A node may have a second certificate with DNS names (--dns), because standard gRPC clients identify a server by
    /// such a name. It is written to server-NAME.pem and server-NAME.key, beside the node's own certificate.
    #[command(
        after_long_help = "Examples:\n  comity pki issue --member FR --role node --name paris-1\n  comity pki issue --member FR --role node --name paris-1 --dns node.fr.example --dns localhost\n  comity pki issue --member FR --role operator --name desk-7 --days 30\n  comity pki issue --member FR --role operator --name desk-7 --browser --days 90"
    )]
    Issue(issue::IssueOptions),
    /// Renew all certificates that are due, also those of the node on this machine
    ///
    /// A certificate is due when half of its lifetime has passed. The new one has the same name, role and lifetime. If
    /// its private key lies beside it, the key is replaced too. Otherwise the holder keeps their key, and needs only
    /// the new certificate. Files keep their owner and mode. Revoked certificates are never renewed.
    #[command(
        after_long_help = "Examples:\n  comity pki renew --member FR --keys /media/safe\n  comity pki renew --member FR --keys /media/safe --dry-run\n  comity pki renew --member FR --all --passphrase-file passphrase.txt"
    )]
    Renew(renew::RenewOptions),
    /// Make a private key where it will be used, and a request (CSR) for its certificate
    ///
    /// Writes ROLE-NAME.key and ROLE-NAME.csr. If the key exists, it is kept. Send only the request to the
    /// administrator, for `comity pki sign`, or to the ministry's own PKI.
    #[command(
        after_long_help = "Examples:\n  comity pki request --member FR --role operator --name desk-7\n  comity pki request --member FR --trust-domain comity.gouv.example --role node --name paris-1 -O keys"
    )]
    Request(request::RequestOptions),
    /// Issue a certificate for the key in a request (CSR)
    ///
    /// Only the public key is taken from the request. You decide the name and the role. Ask its maker for the key's
    /// fingerprint through a separate channel.
    #[command(
        after_long_help = "Examples:\n  comity pki sign operator-desk-7.csr --member FR --role operator --name desk-7 --fingerprint 4be1c07a93d25f68"
    )]
    Sign(sign::SignOptions),
    /// Pack your certificate and your own key as a .p12 file, which a browser imports
    ///
    /// Run it where `comity pki request` made the key, and again for each renewed certificate. The file is written
    /// beside the key.
    #[command(after_long_help = "Examples:\n  comity pki pack operator-desk-7.pem")]
    Pack(pack::PackOptions),
    /// Revoke certificates of a person or node, for example after a theft
    ///
    /// Adds them to the authority's revocation list (an X.509 CRL, DIR/fr/revoked.crl), and submits the list to the node
    /// of the context in use, which can be any member's. All other nodes fetch it within a minute. Revoke first, then
    /// issue the new certificate: --name revokes every certificate of that name.
    #[command(
        after_long_help = "Examples:\n  comity pki revoke --member FR --keys /media/safe --name desk-7\n  comity pki revoke --member FR node-paris-1.pem --offline --yes"
    )]
    Revoke(revoke::RevokeOptions),
    /// Submit any member's revocation list (CRL) to the node, which passes it on
    ///
    /// The list can be from `comity pki revoke --offline`, or from a ministry's own PKI. The node verifies its signature
    /// against the roots in the member list, so any person may submit it.
    #[command(
        after_long_help = "Examples:\n  comity pki submit-crl revoked.crl\n  comity pki submit-crl issuing-ca.crl --issuer issuing-ca.pem --allow-removals"
    )]
    SubmitCrl(submit_crl::SubmitCrlOptions),
    /// Show the revocation lists in force at the node, and which partners have them
    #[command(after_long_help = "Examples:\n  comity pki revocations")]
    Revocations,
    /// Encrypt the authority's key and the recovery key with a passphrase, change it, or remove it
    ///
    /// The files are in the format of age (age-encryption.org). Without the passphrase the keys are lost.
    #[command(
        after_long_help = "Examples:\n  comity pki passphrase --member FR --keys /media/safe\n  comity pki passphrase --member FR --only authority --passphrase-file old.txt --new-passphrase-file new.txt"
    )]
    Passphrase(encrypt::EncryptOptions),
    /// Make a person's own signing key
    ///
    /// If a member requires personal signatures, two different people must sign each of its decisions. The person keeps
    /// the key. Its public key is registered with `comity member enroll`.
    #[command(
        after_long_help = "Examples:\n  comity pki person --name desk-7 -O desk-7.key\n  comity member enroll desk-7 --role operator --key desk-7.key"
    )]
    Person(person::PersonOptions),
    /// Show the contents of a certificate
    Show {
        /// A certificate, PEM
        file: PathBuf,
    },
}

pub(crate) async fn run(command: PkiCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        PkiCommand::Init(options) => init::run(session, options),
        PkiCommand::NewAuthority(options) => new_authority::run(session, &options),
        PkiCommand::Issue(options) => issue::run(session, &options),
        PkiCommand::Renew(options) => Box::pin(renew::run(session, &options, comity_system::now())).await,
        PkiCommand::Request(options) => request::run(session, options),
        PkiCommand::Sign(options) => Box::pin(sign::run(session, &options)).await,
        PkiCommand::Pack(options) => pack::run(session, &options),
        PkiCommand::Revoke(options) => Box::pin(revoke::run(session, &options)).await,
        PkiCommand::SubmitCrl(options) => Box::pin(submit_crl::run(session, &options)).await,
        PkiCommand::Revocations => Box::pin(revocations::run(session)).await,
        PkiCommand::Passphrase(options) => encrypt::run(session, &options),
        PkiCommand::Person(options) => person::run(session, &options),
        PkiCommand::Show { file } => inspect::run(session, &file),
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests;
