//! Checks what signing in with a smart card needs.

use comity_app::PinsFile;
use comity_core::counted;
use comity_core::warning::Warning;
use comity_identity::browser::{CardAuthority, CardTrust};

use super::finding::Finding;
use super::installation::Installation;
use crate::console_files::ConsoleFiles;

const CHECK: &str = "cards";

pub(super) fn check(installation: &Installation<'_>, files: &ConsoleFiles) -> Vec<Finding> {
    let Some(cards) = &files.cards else { return Vec::new() };
    let replace = "install -m 644 NEW_FILE FILE   # the node reads it within seconds";
    let mut findings = Vec::from_iter(files.card_warning().map(|warning| match warning {
        Warning::CardsDisabled { .. } => Finding::failed(CHECK, warning.to_string(), replace),
        _ => Finding::warning(CHECK, warning.to_string(), replace),
    }));
    let pins = PinsFile::in_folder(&installation.config.data_dir).read();
    if pins.is_ok_and(|version| version.is_none_or(|version| !version.pins.enforced)) {
        let message = "key pinning is off, and cards work only while it is on";
        findings.push(Finding::warning(CHECK, message, "comity policy pins --document"));
    }
    if let Ok(cards) = &*cards.load() {
        findings.extend(cards.authorities().map(|authority| of_authority(installation, cards, authority)));
    }
    findings
}

fn of_authority(installation: &Installation<'_>, cards: &CardTrust, authority: &CardAuthority) -> Finding {
    let CardAuthority { subject, not_after, .. } = authority;
    let problem = match cards.revoked_by(authority) {
        _ if *not_after < comity_system::now() => format!("{subject:?} expired at {not_after}: replace or remove it"),
        None => format!("card_revocation_lists has no list of {subject:?}, so what it has revoked is still accepted"),
        Some(revoked) => {
            let revoked = counted(revoked, "certificate");
            return Finding::ok(CHECK, format!("{subject:?}, until {not_after}, has revoked {revoked}"));
        }
    };
    Finding::warning(CHECK, problem, installation.edit())
}
