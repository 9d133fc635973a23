//! The node's warnings about an action, in words.

use comity_client::Coded;
use comity_client::answer::Approval;
use comity_core::approval::{ApprovalWarning, Attention};
use comity_core::counted;

use crate::member_codes;
use crate::page::one_line;
use crate::session::Session;

pub(crate) fn caution(session: &mut Session<'_>, cautions: &[Coded<Attention>]) {
    for caution in cautions {
        session.output.note(&format!("warning: {}", one_line(&caution.english)));
    }
}

/// Whether it is a condition of a provider of evidence.
pub(crate) fn is_condition(caution: &Coded<Attention>) -> bool {
    caution.code.as_ref().and_then(Attention::condition_of).is_some()
}

pub(super) fn warn(session: &mut Session<'_>, approval: &Approval) {
    // A caution can name a dossier or a record with a higher marking than the action's own.
    if !approval.cautions.is_empty() && !approval.banner.is_empty() {
        session.output.note(&format!("marking: {}", one_line(&approval.banner)));
    }
    caution(session, &approval.cautions);
    for warning in &approval.warnings {
        session.output.note(&match warning {
            ApprovalWarning::NamesInLinks { count, first } => format!(
                "warning: links would publish {} without a number: {}{}. Such a name stays in the proof for ever, even if its \
                 subject's entry is annulled. The proposer can avoid that by linking to the number of a listed subject",
                counted(*count, "name"),
                one_line(&first.join("; ")),
                if *count > first.len() { "; …" } else { "" }
            ),
            ApprovalWarning::StillNamed(entries) => format!(
                "warning: these entries also name the subject, and the annulment does not change them: {}. The \
                 proposers of listed entries will get a task to remove the name",
                Vec::from_iter(entries.iter().map(ToString::to_string)).join(", ")
            ),
            ApprovalWarning::Superseded => {
                "note: a text has been changed since: this shows the version that the request was about".to_owned()
            }
            ApprovalWarning::Gone(records) => format!(
                "note: the version that the request was about can no longer be read on this node: {}",
                Vec::from_iter(records.iter().map(ToString::to_string)).join(", ")
            ),
            ApprovalWarning::TypedDate => {
                "warning: the date of this measure was typed: it is not the date in the official list".to_owned()
            }
            ApprovalWarning::UseNotNamed => {
                "warning: the record may never be used in proceedings (marking.handling: never), and no use is named: --use lead \
                 tells the receiver so"
                    .to_owned()
            }
            ApprovalWarning::ShareShortened(parties) => format!(
                "warning: this replaces a longer share with {}: the record is withdrawn when the new share expires",
                member_codes::joined(parties, ", ")
            ),
        });
    }
}
