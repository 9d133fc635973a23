//! This member's groups of partners, and the parties that joined a group after its policy was applied.
//!
//! INVARIANT: no release decision reads a group. So one person may edit it, and that gives nobody anything.

use std::collections::BTreeSet;

use comity_core::approvals::action::SharedPolicy;
use comity_core::members::party_group::{GroupName, PartyGroup};
use comity_core::messages::warning::Warning;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, MemberId, Violations, sha256};
use comity_store::sharing::party_groups::StoredGroup;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;

impl Policies {
    /// `@all`, and then the named groups.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn groups(&self) -> Result<Vec<PartyGroup>, AppError> {
        Ok(self.stored_groups().await?.iter().map(|stored| self.group_view(stored)).collect())
    }

    /// A warning for each group with parties on which nobody has decided.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn group_warnings(&self) -> Result<Vec<Warning>, AppError> {
        let groups = self.groups().await?.into_iter().filter(|group| !group.undecided.is_empty());
        Ok(groups.map(|group| Warning::PolicyUndecided { group: group.name, parties: group.undecided }).collect())
    }

    /// Creates a named group, or replaces its members. They need not be in the federation yet.
    ///
    /// # Errors
    /// It is `@all`, it has no members or too many, or there are too many groups.
    #[boxed]
    pub async fn set_group(&self, name: GroupName, members: BTreeSet<MemberId>) -> Result<PartyGroup, AppError> {
        ensure_editable(&name)?;
        if !(1..=PartyGroup::MEMBERS_MAX).contains(&members.len()) {
            let problem = FieldProblem::none_or_too_many(members.len(), PartyGroup::MEMBERS_MAX);
            return Err(Violations::one("members", problem).into());
        }
        let _guard = self.apply_lock.lock().await;
        let stored = self.stored_groups().await?;
        let is_full = stored.iter().filter(|group| !group.name.is_all()).count() >= PartyGroup::GROUPS_MAX;
        let mut group = match stored.into_iter().find(|group| group.name == name) {
            Some(group) => group,
            None if is_full => {
                let max = PartyGroup::GROUPS_MAX;
                let problem = FieldProblem::TooMany { max }.explained(format!("there are {max} groups: delete one"));
                return Err(Violations::one("name", problem).into());
            }
            None => StoredGroup::new(name),
        };
        // A party that leaves and returns is decided on again.
        group.decided.retain(|party| members.contains(party));
        group.members = members;
        self.store_group(group).await
    }

    /// Deletes a named group. Its members keep their policies.
    ///
    /// # Errors
    /// It is `@all`, or does not exist.
    #[boxed]
    pub async fn delete_group(&self, name: GroupName) -> Result<(), AppError> {
        ensure_editable(&name)?;
        let _guard = self.apply_lock.lock().await;
        let was_there = self.store.party_groups().delete(name).await.map_err(InternalError::Store)?;
        if was_there { Ok(()) } else { Err(AppError::NotFound("group")) }
    }

    /// Notes that these parties are not to get the group's policy. That widens nothing, so it needs no approval.
    ///
    /// # Errors
    /// The group does not exist, or no party is named, or one is not undecided.
    #[boxed]
    pub async fn decline_group_policy(&self, name: &GroupName, parties: &[MemberId]) -> Result<PartyGroup, AppError> {
        let _guard = self.apply_lock.lock().await;
        let (mut group, _) = self.group_with_undecided(name, parties).await?;
        if parties.is_empty() {
            return Err(Violations::one("parties", FieldProblem::Required).into());
        }
        group.decided.extend(parties);
        self.store_group(group).await
    }

    /// A group and its undecided parties. Fails unless it has some, and all of `named` are among them.
    pub(super) async fn group_with_undecided(
        &self,
        name: &GroupName,
        named: &[MemberId],
    ) -> Result<(StoredGroup, Vec<MemberId>), AppError> {
        let group = self.stored_groups().await?.into_iter().find(|group| group.name == *name);
        let group = group.ok_or(AppError::NotFound("group"))?;
        let undecided = self.group_view(&group).undecided;
        let (field, problem) = match named.iter().find(|party| !undecided.contains(party)) {
            _ if group.policy_sha256.is_none() => ("name", format!("no policy was applied to {name}")),
            Some(party) => ("parties", format!("{party} is not a new member of {name} that waits for a decision")),
            None if undecided.is_empty() => ("name", format!("no new member of {name} waits for a decision")),
            None => return Ok((group, undecided)),
        };
        Err(Violations::one(field, FieldProblem::NotAllowed.explained(problem)).into())
    }

    /// The groups that change when a policy is applied. A party that was named by its code is decided on in each of its groups; one
    /// that was named through a group, only in that group.
    pub(super) async fn groups_after(&self, applied: &SharedPolicy) -> Result<Vec<StoredGroup>, AppError> {
        let digest = Some(Hex32(sha256(applied.text.as_bytes())));
        let through_groups: BTreeSet<&MemberId> = applied.groups.values().flatten().collect();
        let is_named_by_code =
            |party: &MemberId| applied.replaces.contains_key(party) && !through_groups.contains(party);
        let mut changed = Vec::new();
        for before in self.stored_groups().await? {
            let mut group = before.clone();
            if let Some(parties) = applied.groups.get(&group.name) {
                if group.policy_sha256 != digest && !applied.is_extension {
                    group.policy_sha256 = digest;
                    group.decided.clear();
                }
                group.decided.extend(parties);
            }
            if group.policy_sha256.is_some() {
                let PartyGroup { undecided, suspended, .. } = self.group_view(&group);
                group.decided.extend(undecided.into_iter().chain(suspended).filter(is_named_by_code));
            }
            changed.extend((group != before).then_some(group));
        }
        Ok(changed)
    }

    /// Begins with `@all`.
    async fn stored_groups(&self) -> Result<Vec<StoredGroup>, AppError> {
        let stored = self.store.party_groups().all().await.map_err(InternalError::Store)?;
        let (mut groups, named): (Vec<_>, Vec<_>) = stored.into_iter().partition(|group| group.name.is_all());
        if groups.is_empty() {
            groups.push(StoredGroup::new(GroupName::all()));
        }
        groups.extend(named);
        Ok(groups)
    }

    async fn store_group(&self, group: StoredGroup) -> Result<PartyGroup, AppError> {
        let view = self.group_view(&group);
        self.store.party_groups().set(group).await.map_err(InternalError::Store)?;
        Ok(view)
    }

    fn group_view(&self, stored: &StoredGroup) -> PartyGroup {
        let own = self.members.member();
        let group = self.members.roster(|roster| match stored.name.is_all() {
            true => PartyGroup::all(roster, own),
            false => PartyGroup::named(stored.name.clone(), &stored.members, roster, own),
        });
        match stored.policy_sha256 {
            Some(digest) => group.with_policy(digest, &stored.decided),
            None => group,
        }
    }
}

fn ensure_editable(name: &GroupName) -> Result<(), AppError> {
    if !name.is_all() {
        return Ok(());
    }
    let problem = FieldProblem::NotAllowed.explained("@all is always the active voting members: choose another name");
    Err(Violations::one("name", problem).into())
}
