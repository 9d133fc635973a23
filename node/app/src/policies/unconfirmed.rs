//! The table of people and the policies that a restore has brought back, and the policies of expelled parties. Nothing
//! is read or released under them until they are applied or confirmed.

use std::collections::BTreeSet;

use comity_core::MemberId;
use comity_core::approvals::action::PolicyAction;
use comity_core::messages::warning::Warning;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;

impl Policies {
    /// Whether nobody may read a record, because a restore may have given clearances back.
    pub fn are_people_unconfirmed(&self) -> bool {
        self.is_unconfirmed(self.members.member())
    }

    /// Whether releases to a party wait for a policy officer.
    pub(crate) fn is_unconfirmed(&self, party: MemberId) -> bool {
        self.unconfirmed.borrow().contains(&party)
    }

    pub(crate) async fn until_confirmed(&self, party: MemberId) {
        // The sender belongs to this service, so it is not dropped meanwhile.
        let _ = self.unconfirmed.subscribe().wait_for(|parties| !parties.contains(&party)).await;
    }

    /// Call this before a loss is declared: the node serves from that moment on, before it has read the store again.
    pub(crate) fn unconfirm_all(&self) {
        let mut all: BTreeSet<MemberId> = self.in_force.load().iter().map(|policy| policy.party()).collect();
        all.insert(self.members.member());
        self.unconfirmed.send_replace(all);
    }

    /// Reads from the store what is unconfirmed, and sets or ends the warning.
    pub(crate) async fn load_unconfirmed(&self) -> Result<(), AppError> {
        // Otherwise an older answer of the store could replace a newer one.
        let _guard = self.loading_unconfirmed.lock().await;
        let own = self.members.member();
        let mut all = self.store.policies().unconfirmed().await.map_err(InternalError::Store)?;
        let partners: Vec<MemberId> = all.iter().copied().filter(|party| *party != own).collect();
        let warning = Warning::PoliciesUnconfirmed { people: all.contains(&own), partners, imports: None };
        self.monitor.note_setting("unconfirmed policies", (!all.is_empty()).then_some(warning));
        // Approvals are shown before a loss is declared, too.
        all.extend(self.store.has_undeclared_loss().then_some(own));
        self.unconfirmed.send_replace(all.into_iter().collect());
        Ok(())
    }

    /// Confirms all that is unconfirmed. Returns the parties; this member stands for its table of people.
    ///
    /// # Errors
    /// The store failed.
    #[boxed]
    pub async fn confirm_all(&self) -> Result<Vec<MemberId>, AppError> {
        self.confirm(|_| true).await
    }

    /// Confirms what an action has applied, even if its text was in force already.
    pub(super) async fn confirm_applied(&self, action: &PolicyAction) -> Result<(), AppError> {
        let is_applied = |unconfirmed: &MemberId| match action {
            PolicyAction::Policy { party, .. } => party == unconfirmed,
            PolicyAction::Policies(shared) => shared.replaces.contains_key(unconfirmed),
            PolicyAction::People { .. } => *unconfirmed == self.members.member(),
        };
        self.confirm(is_applied).await.map(drop)
    }

    async fn confirm(&self, is_meant: impl Fn(&MemberId) -> bool) -> Result<Vec<MemberId>, AppError> {
        let mut parties = self.store.policies().unconfirmed().await.map_err(InternalError::Store)?;
        parties.retain(is_meant);
        if !parties.is_empty() {
            self.store.policies().confirm(&parties).await.map_err(InternalError::Store)?;
        }
        self.load_unconfirmed().await?;
        Ok(parties)
    }
}
