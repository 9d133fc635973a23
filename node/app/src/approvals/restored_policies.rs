//! Warns of the clearances and policies that a restore has brought back, until they are applied or confirmed.

use comity_core::MemberId;
use comity_core::action::PolicyAction;
use comity_core::warning::Warning;

use crate::approvals::Approvals;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

impl Approvals {
    /// Sets or ends the warning, as the store says.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn warn_of_restored_policies(&self) -> Result<(), AppError> {
        let all = self.store.policies().unconfirmed().await.map_err(InternalError::Store)?;
        let partners = Vec::from_iter(all.iter().copied().filter(|party| *party != self.members.member()));
        let warning = Warning::PoliciesUnconfirmed { people: partners.len() < all.len(), partners, imports: None };
        self.upkeep.note_setting("restored policies", (!all.is_empty()).then_some(warning));
        Ok(())
    }

    /// Confirms all that a restore has brought back. Returns the parties; this member stands for its table of people.
    ///
    /// # Errors
    /// The store failed.
    #[boxed]
    pub async fn confirm_restored_policies(&self) -> Result<Vec<MemberId>, AppError> {
        self.confirm_policies_of(|_| true).await
    }

    /// Confirms what an action has applied, even if its text was in force already.
    pub(super) async fn confirm_applied(&self, action: &PolicyAction) -> Result<(), AppError> {
        let is_applied = |restored: &MemberId| match action {
            PolicyAction::Policy { party, .. } => party == restored,
            PolicyAction::Policies(shared) => shared.replaces.contains_key(restored),
            PolicyAction::People { .. } => *restored == self.members.member(),
        };
        self.confirm_policies_of(is_applied).await.map(drop)
    }

    async fn confirm_policies_of(&self, is_meant: impl Fn(&MemberId) -> bool) -> Result<Vec<MemberId>, AppError> {
        let mut parties = self.store.policies().unconfirmed().await.map_err(InternalError::Store)?;
        parties.retain(is_meant);
        if !parties.is_empty() {
            self.store.policies().confirm(&parties).await.map_err(InternalError::Store)?;
        }
        self.warn_of_restored_policies().await?;
        Ok(parties)
    }
}
