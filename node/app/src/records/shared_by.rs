//! What an action shares.

use comity_core::approvals::action::RecordAction;
use comity_core::records::document::GrantDecision;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::{MemberId, RecordId};

/// The existing records that an action shares, and with whom.
pub(crate) fn shared_by(action: &RecordAction) -> (Vec<RecordId>, Vec<MemberId>) {
    match action {
        RecordAction::Share { records, parties, .. } => (records.iter().map(|it| it.record).collect(), parties.clone()),
        RecordAction::Grant { grant, .. } if grant.decision == GrantDecision::Granted => {
            (vec![grant.about], vec![grant.to])
        }
        RecordAction::Reply(planned) => {
            (planned.records.iter().map(|it| it.record).collect(), vec![planned.reply.about.originator()])
        }
        _ => Default::default(),
    }
}

/// The terms on which it shares them.
pub(crate) fn terms_given_by(action: &RecordAction) -> ShareTerms {
    match action {
        RecordAction::Share { until, .. } => ShareTerms::new(None, *until),
        RecordAction::Grant { grant, .. } => ShareTerms::new(Some(&grant.purpose), grant.until),
        _ => ShareTerms::default(),
    }
}
