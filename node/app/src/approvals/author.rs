//! Judges the author of a waiting request again: their certificate or card, their pinned key, and their clearance.

use comity_core::approvals::action::Action;
use comity_core::messages::reason::Reason;
use comity_store::approvals::Approval;

use crate::action::RevocationTest;
use crate::approvals::Approvals;
use crate::error::AppError;
use crate::records::visibility::approval_basis::ApprovalBasis;

impl Approvals {
    /// Comes before the node serves. Only the first call counts.
    pub fn judge_authors_by(&self, test: Box<dyn RevocationTest>) {
        self.revocation_test.get_or_init(|| test);
    }

    /// INVARIANT: an action is carried out only if its author could still request it. Otherwise one person would decide.
    pub(super) async fn ensure_author_may_ask(
        &self,
        approval: &Approval,
        action: &Action,
        basis: &ApprovalBasis,
    ) -> Result<(), AppError> {
        let is_revoked = self.revocation_test.get().is_some_and(|test| match &approval.author_chain {
            Some(chain) => test.is_revoked(chain),
            None => test.has_revoked_since(approval.created),
        });
        if is_revoked {
            let problem = "it was requested with a certificate or card that is revoked, or may be: refuse it, and have \
                it requested again";
            return Err(AppError::Precondition { reason: Reason::AuthorRevoked, problem: problem.to_owned() });
        }
        self.pins.ensure_author_is_pinned(approval)?;
        if !self.records.visibility.may_see_approval(&approval.author, approval, action, basis).await? {
            let problem = "its author is no longer cleared for what it is about: refuse it, and have a colleague \
                request it";
            return Err(AppError::Precondition { reason: Reason::AuthorNotCleared, problem: problem.to_owned() });
        }
        Ok(())
    }
}
