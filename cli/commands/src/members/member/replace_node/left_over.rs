//! The surviving authority and keys of a lost node that are still valid in the roster.

use std::path::PathBuf;

use comity_core::members::roster::MemberState;
use comity_identity::decision_key::DecisionKey;
use comity_identity::{key_file, pki as authority};
use comity_offline::failure::Failure;

use super::options::ReplaceNodeOptions;
use crate::connection::session::Session;
use crate::members::member::{decision_key, keys_folder};
use crate::members::pki;

#[derive(Default)]
pub(super) struct LeftOver {
    /// The folder with the authority's files.
    pub(super) authority: Option<PathBuf>,
    pub(super) decision: Option<DecisionKey>,
}

impl LeftOver {
    /// An unreadable file is an error. A key that is not valid in the roster is ignored.
    pub(super) fn find(
        session: &mut Session<'_>,
        options: &ReplaceNodeOptions,
        standing: &MemberState,
    ) -> Result<Self, Failure> {
        let Some(keys) = &options.keys else { return Ok(Self::default()) };
        if !keys.is_dir() {
            return Err(Failure::usage(format!("--keys {}: no such folder", keys.display()))
                .next("omit --keys if all keys are lost"));
        }
        let folder = keys_folder::of(keys, options.member);
        let certificate = folder.join(authority::AUTHORITY_CERTIFICATE_FILE);
        let is_in_roster = |pem: &str| standing.row.roots_pem.iter().any(|root| pem.contains(root.trim()));
        let keeps_authority = if pki::has_own_pki(&folder) {
            if options.new_keys {
                session.output.note("warning: your PKI's root stays: have the old node's certificate revoked");
            }
            is_in_roster(&String::from_utf8_lossy(&key_file::read_public(&certificate).map_err(Failure::error)?))
        } else {
            let is_usable =
                !options.new_keys && certificate.exists() && folder.join(authority::AUTHORITY_KEY_FILE).exists();
            is_usable && is_in_roster(pki::open_authority(session, &folder, &options.passphrase)?.certificate_pem())
        };
        let needs_new_key = options.new_keys || options.token.is_some() || standing.decision_revoked;
        let decision = if needs_new_key { None } else { decision_key::find(&folder, standing.row.decision_key)? };
        Ok(Self { authority: keeps_authority.then_some(folder), decision })
    }
}
