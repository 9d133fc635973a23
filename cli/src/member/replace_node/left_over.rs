//! The surviving authority and keys of a lost node that are still valid in the roster.

use std::path::Path;

use comity_client::signing;
use comity_core::KeyId;
use comity_core::dsse::PublicKey;
use comity_core::roster::Standing;
use comity_identity::{Authority, SigningKeyFile, pki as authority};

use crate::failure::Failure;
use crate::pki::DECISION_KEY_FILE;

#[derive(Default)]
pub(super) struct LeftOver {
    pub(super) authority: Option<Authority>,
    pub(super) decision: Option<SigningKeyFile>,
}

impl LeftOver {
    /// An unreadable file is an error. A key that is not valid in the roster is ignored.
    pub(super) fn find(folder: Option<&Path>, standing: &Standing) -> Result<Self, Failure> {
        let Some(folder) = folder else { return Ok(Self::default()) };
        if !folder.is_dir() {
            return Err(Failure::usage(format!("--keys {}: no such folder", folder.display()))
                .next("omit --keys if all keys are lost"));
        }
        let has_authority = folder.join(authority::AUTHORITY_KEY_FILE).exists()
            && folder.join(authority::AUTHORITY_CERTIFICATE_FILE).exists();
        let authority = if has_authority { Some(Authority::load(folder).map_err(Failure::error)?) } else { None };
        let authority = authority
            .filter(|found| standing.row.roots_pem.iter().any(|root| root.trim() == found.certificate_pem().trim()));
        Ok(Self { authority, decision: decision_key(folder, standing)? })
    }
}

/// Looks for the decision key under the file names that `comity pki init` and `comity member rotate-keys` use.
fn decision_key(folder: &Path, standing: &Standing) -> Result<Option<SigningKeyFile>, Failure> {
    if standing.decision_revoked {
        return Ok(None);
    }
    let expected = standing.row.decision_key;
    for name in [DECISION_KEY_FILE.to_owned(), format!("signing-decision-{}.key", KeyId::of(&expected.0))] {
        let path = folder.join(name);
        if path.exists() {
            let key = signing::load(&path)?;
            if PublicKey(key.verifying_key()) == expected {
                return Ok(Some(key));
            }
        }
    }
    Ok(None)
}
