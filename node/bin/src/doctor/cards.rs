//! Checks what signing in with a smart card needs.

use comity_app::PinsFile;
use comity_core::counted;
use comity_identity::browser::{CardAuthority, CardRevocations, CardTrust};

use super::finding::Finding;
use super::installation::Installation;
use crate::console::console_files::ConsoleFiles;

const CHECK: &str = "cards";

pub(super) fn check(installation: &Installation<'_>, files: &ConsoleFiles) -> Vec<Finding> {
    let Some(cards) = &files.cards else { return Vec::new() };
    let replace = "install -m 644 NEW_FILE FILE   # the node reads it within seconds";
    let mut findings = Vec::from_iter(files.card_warning().map(|it| Finding::failed(CHECK, it.to_string(), replace)));
    let pins = PinsFile::in_folder(&installation.config.data_dir).read();
    if pins.is_ok_and(|version| version.is_none_or(|version| !version.pins.enforced)) {
        let message = "key pinning is off, and cards work only while it is on";
        findings.push(Finding::warning(CHECK, message, "comity policy pins --document"));
    }
    if let Ok(cards) = &*cards.load() {
        findings.extend(cards.unreadable().iter().map(|it| Finding::warning(CHECK, it.to_string(), replace)));
        findings.extend(cards.authorities().iter().map(|authority| of_authority(installation, cards, authority)));
    }
    findings
}

pub(super) fn of_refusal(installation: &Installation<'_>, cause: &str) -> Finding {
    Finding::warning(CHECK, format!("a smart card was refused: {cause}"), installation.edit())
}

fn of_authority(installation: &Installation<'_>, cards: &CardTrust, authority: &CardAuthority) -> Finding {
    let CardAuthority { subject, not_after, .. } = authority;
    let problem = match (cards.ensure_vouches(authority, comity_system::now()), cards.revocations_of(authority)) {
        (Err(fault), _) => {
            format!("no card signs in through {subject:?}: {fault}\nIf you remove an authority, remove its list, too")
        }
        (Ok(()), None) => {
            format!("card_revocation_lists has no list of {subject:?}, so what it has revoked is still accepted")
        }
        // Microsoft's authority keeps a list for each key, and nothing in a list says so.
        (Ok(()), Some(revocations)) if !revocations.has_own_list => format!(
            "the lists of {subject:?} are signed with another key than that of its certificate until {not_after}. If \
             it has a list for each key, add that to card_revocation_lists, or what it revokes is still accepted"
        ),
        (Ok(()), Some(revocations)) => {
            return Finding::ok(CHECK, format!("{subject:?}, until {not_after}, {}", in_words(revocations)));
        }
    };
    Finding::warning(CHECK, problem, installation.edit())
}

fn in_words(revocations: CardRevocations) -> String {
    let mut text = format!("has revoked {}", counted(revocations.count, "certificate"));
    if !revocations.cover_all_cards {
        text.push_str("\nits lists are partitions: a card whose partition is missing is refused, and then named here");
    }
    text
}
