//! Tells the user what an answer from the access log can lack.

use crate::connection::session::Session;

/// Tells the user that archives which were moved away are not searched.
pub(super) fn note_archived(session: &mut Session<'_>, archived: u64) {
    if archived > 0 {
        session.output.note(&format!(
            "archives with log entries before {archived} are not at the node, and are not searched: comity audit \
                 segments names the files, --in FILE searches one, or a folder of them"
        ));
    }
}

pub(super) fn note_loss(session: &mut Session<'_>, declared: Option<jiff::Timestamp>) {
    if declared.is_some() {
        let at = crate::input::time_argument::local(declared);
        session.output.note(&format!(
            "warning: a loss was declared at {at}, so accesses from before that may be missing: see comity audit verify"
        ));
    }
}

/// A bundle of a period lacks the declaration of a later loss, but its checkpoint shows that there was one.
pub(super) fn note_restored(session: &mut Session<'_>, incarnation: u64) {
    if incarnation > 1 {
        session.output.note(
            "warning: this log was restored, so accesses between its backup and its loss may be missing: comity audit \
             verify at its node says when",
        );
    }
}
