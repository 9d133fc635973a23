//! Formats what was tabled: the motion, and the text that the ballot's id depends on.

use comity_client::{TabledCommand, TabledText, fingerprints};
use comity_core::list::Motion;
use comity_offline::page::Page;

use crate::records::documents;

/// Shows the whole motion and its text.
pub(crate) fn show(page: &mut Page, tabled: &TabledCommand) {
    page.field("decides", tabled.in_words());
    page.field("tabled by", tabled.member().to_string());
    show_rest(page, tabled);
}

/// Shows the details that the motion's summary leaves out.
pub(crate) fn show_rest(page: &mut Page, tabled: &TabledCommand) {
    show_keys(page, tabled.motion());
    match tabled.text() {
        TabledText::Missing if matches!(tabled.motion(), Motion::Delist { .. }) => {
            page.heading("Statement");
            page.prose("The reasons given for this motion were erased, or have not arrived.");
        }
        TabledText::Missing => {
            page.heading("Text");
            page.prose("The text is missing: it was erased, or has not arrived.");
        }
        TabledText::Subject(part) => documents::public_part(page, part),
        TabledText::Statement(statement) => {
            page.heading("Statement");
            page.prose(&statement.statement);
        }
    }
}

/// Shows the new keys and authority that a motion names, if any.
fn show_keys(page: &mut Page, motion: &Motion) {
    match motion {
        Motion::Admit { member } => {
            page.heading("The member's row");
            page.field("part", if member.voting { "votes" } else { "receives" });
            page.field("trust domain", member.trust_domain.to_string());
            page.field("endpoint", &member.endpoint);
            page.field("ceiling", member.ceiling.to_string());
            page.field("decision key", member.decision_key.to_string());
            page.field("node key", member.node_key.to_string());
            page.field("recovery key", member.recovery_key.to_string());
            page.fields("authority", fingerprints(&member.roots_pem));
            page.field("for the public", member.contact.as_ref().map(ToString::to_string).unwrap_or_default());
        }
        Motion::ReplaceKeys { target, keys } => {
            page.heading(&format!("New keys of {target}"));
            page.field("endpoint", &keys.endpoint);
            page.field("node", format!("node number {}", keys.incarnation));
            page.field("decision key", keys.decision_key.to_string());
            page.field("node key", keys.node_key.to_string());
            page.field("recovery key", keys.recovery_key.to_string());
            page.fields("authority", fingerprints(&keys.roots_pem));
        }
        Motion::List { .. }
        | Motion::Amend { .. }
        | Motion::Delist { .. }
        | Motion::Merge { .. }
        | Motion::EraseTexts { .. }
        | Motion::Suspend { .. }
        | Motion::Readmit { .. }
        | Motion::Expel { .. }
        | Motion::ChangeRule { .. }
        | Motion::RaiseVersion { .. } => {}
    }
}
