//! One policy for several partners: the request, and what the approver sees of it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{PolicyAction, SharedPolicy};
use comity_core::approvals::approval::CautionCode;
use comity_core::members::party_group::{Expansion, GroupName, PartyGroup, PartyOrGroup, UnusableGroup};
use comity_core::sharing::policy_preview::{GainedRecord, GainedRecords, PolicyPreview};
use comity_core::{FieldProblem, MemberId, SpiffeId, Violations, counted};
use comity_policy::{Fault, PartnerPolicy};
use comity_store::sharing::policies::PolicyVersion;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;
use crate::policies::simulation::Simulation;

/// The most gained records that an approver is shown.
const GAINED_MAX: usize = 1_000;

impl Policies {
    /// Asks that one text be applied to several partners. Groups are expanded now.
    ///
    /// # Errors
    /// A group is unknown or empty, a party is not a partner, or the text is invalid for one of them.
    #[boxed]
    pub async fn request_policies(
        &self,
        author: &SpiffeId,
        named: &[PartyOrGroup],
        text: String,
    ) -> Result<ApprovalRequest, AppError> {
        Ok(approval_request(author, self.shared_policy(self.expand(named).await?, text).await?))
    }

    /// Asks that a group's policy be applied to parties that joined the group later. If none is named, to all of them.
    ///
    /// # Errors
    /// The group does not exist, a party is not undecided, or the text is invalid for one of them.
    #[boxed]
    pub async fn request_extension(
        &self,
        author: &SpiffeId,
        name: GroupName,
        named: &[MemberId],
    ) -> Result<ApprovalRequest, AppError> {
        let (group, mut parties) = self.group_with_undecided(&name, named).await?;
        parties.retain(|party| named.is_empty() || named.contains(party));
        let digest = group.policy_sha256.ok_or(AppError::NotFound("policy"))?;
        let text = self.store.policies().text(digest).await.map_err(InternalError::Store)?;
        let expansion = Expansion { groups: BTreeMap::from([(name, parties.clone())]), parties };
        let shared = self.shared_policy(expansion, text.ok_or(AppError::NotFound("policy"))?).await?;
        Ok(approval_request(author, SharedPolicy { is_extension: true, ..shared }))
    }

    /// What [`Self::request_policies`] would replace and change, and what of that does not come at once. Changes nothing.
    ///
    /// # Errors
    /// As [`Self::request_policies`].
    #[boxed]
    pub async fn preview_policies(
        &self,
        officer: &SpiffeId,
        named: &[PartyOrGroup],
        text: String,
    ) -> Result<(Vec<PolicyPreview>, Vec<CautionCode>), AppError> {
        let shared = self.shared_policy(self.expand(named).await?, text).await?;
        let (previews, _) = self.preview_of(officer, &shared).await?;
        Ok((previews, self.cautions_of_policy(officer, &PolicyAction::Policies(shared)).await?))
    }

    /// Compares the text with each partner's policy in force.
    #[boxed]
    pub(crate) async fn preview_of(
        &self,
        person: &SpiffeId,
        shared: &SharedPolicy,
    ) -> Result<(Vec<PolicyPreview>, Option<GainedRecords>), AppError> {
        let in_force = self.versions_in_force().await?;
        let mut previews = Vec::with_capacity(shared.replaces.len());
        let mut union = BTreeMap::<_, Vec<MemberId>>::new();
        let mut listed = BTreeSet::new();
        for &party in shared.replaces.keys() {
            let current = in_force.get(&party);
            let is_unchanged = current.is_some_and(|current| current.text == shared.text);
            // If the party was expelled since the request, that is reported at the approval.
            let Simulation { gained, lost, changes, .. } =
                if is_unchanged || self.members.ensure_partner(party, "parties").is_err() {
                    Simulation::default()
                } else {
                    self.simulate_policy(person, party, &shared.text).await?.unwrap_or_default()
                };
            for change in changes {
                let Some(sees) = change.after.filter(|_| change.after > change.before) else { continue };
                if union.len() < GAINED_MAX || union.contains_key(&(change.record, sees)) {
                    union.entry((change.record, sees)).or_default().push(party);
                    listed.insert((party, change.record));
                }
            }
            let (replaces, sha256) = (current.map_or(0, |it| it.ordinal), current.map(|it| it.sha256));
            previews.push(PolicyPreview { party, replaces, sha256, is_unchanged, gained, lost });
        }
        let all: u64 = previews.iter().map(|preview| preview.gained).sum();
        let records = union.into_iter().map(|((record, sees), parties)| GainedRecord { record, sees, parties });
        Ok((
            previews,
            (all > 0).then(|| GainedRecords { records: records.collect(), has_more: (listed.len() as u64) < all }),
        ))
    }

    /// The text as each partner's policy.
    pub(super) async fn parse_for_all(&self, shared: &SharedPolicy) -> Result<Vec<PartnerPolicy>, AppError> {
        let mut policies = Vec::with_capacity(shared.replaces.len());
        for &party in shared.replaces.keys() {
            self.members.ensure_partner(party, "parties")?;
            policies.push(PartnerPolicy::parse(party, &shared.text).map_err(|invalid| {
                let names_a_party = invalid.problems.iter().any(|it| matches!(it.what, Fault::OtherParty { .. }));
                let hint = if names_a_party {
                    "a policy for several partners names none: write only `principal`; "
                } else {
                    ""
                };
                Violations::one("text", FieldProblem::invalid(format!("{hint}{invalid}")))
            })?);
            // Let other tasks run.
            tokio::task::yield_now().await;
        }
        Ok(policies)
    }

    /// Also has the clearances, under this member's own code.
    pub(crate) async fn versions_in_force(&self) -> Result<BTreeMap<MemberId, PolicyVersion>, AppError> {
        let all = self.store.policies().all_current().await.map_err(InternalError::Store)?;
        Ok(all.into_iter().map(|version| (version.party, version)).collect())
    }

    async fn expand(&self, named: &[PartyOrGroup]) -> Result<Expansion, AppError> {
        if !(1..=PartyGroup::MEMBERS_MAX).contains(&named.len()) {
            let problem = FieldProblem::none_or_too_many(named.len(), PartyGroup::MEMBERS_MAX);
            return Err(Violations::one("parties", problem).into());
        }
        let groups: Vec<PartyGroup> = self.groups().await?.into_iter().map(PartyGroup::including_suspended).collect();
        Expansion::of(named, &groups).map_err(|unusable| {
            let problem = match unusable {
                UnusableGroup::Unknown(_) => FieldProblem::NotFound,
                UnusableGroup::Empty(_) => FieldProblem::Empty,
            };
            Violations::one("parties", problem.explained(unusable.to_string())).into()
        })
    }

    async fn shared_policy(&self, expansion: Expansion, text: String) -> Result<SharedPolicy, AppError> {
        let in_force = self.versions_in_force().await?;
        let replaces = expansion.parties.iter().map(|party| (*party, in_force.get(party).map_or(0, |it| it.ordinal)));
        let shared = SharedPolicy { text, replaces: replaces.collect(), groups: expansion.groups, is_extension: false };
        self.parse_for_all(&shared).await?;
        Ok(shared)
    }
}

fn approval_request(author: &SpiffeId, shared: SharedPolicy) -> ApprovalRequest {
    let codes: Vec<&str> = shared.replaces.keys().map(MemberId::as_str).collect();
    let summary = format!("apply one policy for {}: {}", counted(codes.len(), "partner"), codes.join(", "));
    ApprovalRequest::new(author, PolicyAction::Policies(shared), summary, None)
}
