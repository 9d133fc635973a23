//! Makes a new member's authority, signing keys and member.json.

use std::path::Path;

use comity_core::members::genesis::RosterMember;
use comity_core::signatures::dsse::PublicKey;
use comity_core::{MemberId, Tier, TrustDomain};
use comity_identity::{Authority, Passphrase, SigningKeyFile, pki};
use comity_offline::failure::Failure;
use comity_system::now;

use super::folder::{DECISION_KEY_FILE, MEMBER_FILE, NODE_KEY_FILE, RECOVERY_KEY_FILE, remove};

/// The parameters of a new member's authority and keys.
pub(crate) struct AuthorityParameters {
    pub(crate) member: MemberId,
    pub(crate) trust_domain: TrustDomain,
    pub(crate) endpoint: String,
    pub(crate) ceiling: Tier,
    pub(crate) voting: bool,
    /// The roots of the ministry's own PKI. If there are none, an authority is made.
    pub(crate) roots_pem: Vec<String>,
    /// Encrypts the authority's key and the recovery key.
    pub(crate) passphrase: Option<Passphrase>,
}

pub(crate) fn default_trust_domain(member: MemberId) -> Result<TrustDomain, Failure> {
    format!("{}.comity.example", member.to_lowercase()).parse().map_err(Failure::usage)
}

/// Makes the three keys, member.json, and the authority unless the member has its own PKI.
pub(crate) fn create_member_keys(
    founding: AuthorityParameters,
    folder: &Path,
    force: bool,
) -> Result<(Option<Authority>, RosterMember), Failure> {
    let AuthorityParameters { member, trust_domain, endpoint, ceiling, voting, mut roots_pem, passphrase } = founding;
    let authority =
        roots_pem.is_empty().then(|| Authority::create(member, &trust_domain, now(), pki::AUTHORITY_VALID_DAYS));
    let authority = authority.transpose().map_err(Failure::error)?.map(|made| made.with_passphrase(passphrase.clone()));
    roots_pem.extend(authority.iter().map(|made| made.certificate_pem().to_owned()));
    let [decision, node, recovery] =
        [SigningKeyFile::generate(), SigningKeyFile::generate(), SigningKeyFile::generate()];
    let (decision, node, recovery) =
        (decision.map_err(Failure::error)?, node.map_err(Failure::error)?, recovery.map_err(Failure::error)?);
    let row = RosterMember {
        member,
        trust_domain,
        roots_pem,
        decision_key: PublicKey(decision.verifying_key()),
        node_key: PublicKey(node.verifying_key()),
        recovery_key: PublicKey(recovery.verifying_key()),
        endpoint,
        ceiling,
        voting,
        implements: Default::default(),
        contact: None,
    };
    let mut json = serde_json::to_vec_pretty(&row)
        .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
    json.push(b'\n');
    match &authority {
        Some(authority) => authority.save(folder, force).map_err(Failure::error)?,
        None => {
            let path = folder.join(pki::AUTHORITY_CERTIFICATE_FILE);
            pki::write_public(&path, row.roots_pem.concat().as_bytes(), force).map_err(Failure::error)?;
            if force {
                remove(&folder.join(pki::AUTHORITY_KEY_FILE))?;
            }
        }
    }
    for (key, name) in [(&decision, DECISION_KEY_FILE), (&node, NODE_KEY_FILE)] {
        key.save(&folder.join(name), force).map_err(Failure::error)?;
    }
    recovery.save_with(&folder.join(RECOVERY_KEY_FILE), passphrase.as_ref(), force).map_err(Failure::error)?;
    // Written last, so that if this file exists, all the others do.
    pki::write_public(&folder.join(MEMBER_FILE), &json, force).map_err(Failure::error)?;
    Ok((authority, row))
}
