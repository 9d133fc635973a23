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
use crate::policies::change_cautions::ChangeCautions;
use crate::policies::simulation::{NAMED_MAX, SimulatedRecord, Simulation};

/// The most gained records that an approver is shown.
const GAINED_MAX: usize = 1_000;

/// What one policy would replace and change for several partners.
#[derive(Debug, Clone, Default)]
pub struct PoliciesPreview {
    /// One for each partner.
    pub previews: Vec<PolicyPreview>,
    /// The first changes, each with the partners for which it is the same.
    pub changes: Vec<(SimulatedRecord, Vec<MemberId>)>,
    /// How many further changes there are, counted for each partner.
    pub unnamed: u64,
    /// What does not come at once, and the last copies that it ends.
    pub cautions: Vec<CautionCode>,
}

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
    ) -> Result<PoliciesPreview, AppError> {
        let shared = self.shared_policy(self.expand(named).await?, text).await?;
        let mut all = PoliciesPreview::default();
        let mut cautions = ChangeCautions::default();
        let mut places = BTreeMap::new();
        for (preview, simulation) in self.simulate_for_each(officer, &shared).await? {
            all.unnamed += simulation.unnamed;
            cautions.add(simulation.cautions);
            for change in simulation.changes {
                let key = (change.record, change.before, change.after, change.from);
                if let Some((_, parties)) = places.get(&key).and_then(|place: &usize| all.changes.get_mut(*place)) {
                    parties.push(preview.party);
                } else if all.changes.len() < NAMED_MAX {
                    places.insert(key, all.changes.len());
                    all.changes.push((change, vec![preview.party]));
                } else {
                    all.unnamed += 1;
                }
            }
            all.previews.push(preview);
        }
        Ok(PoliciesPreview { cautions: cautions.into_cautions(), ..all })
    }

    /// For an approver: what the text replaces for each partner, and the records that partners gain.
    #[boxed]
    pub(crate) async fn preview_of(
        &self,
        person: &SpiffeId,
        shared: &SharedPolicy,
    ) -> Result<(Vec<PolicyPreview>, Option<GainedRecords>), AppError> {
        let mut previews = Vec::with_capacity(shared.replaces.len());
        let mut union = BTreeMap::<_, Vec<MemberId>>::new();
        let mut listed = BTreeSet::new();
        for (preview, simulation) in self.simulate_for_each(person, shared).await? {
            for change in simulation.changes {
                let Some(sees) = change.after.filter(|_| change.after > change.before) else { continue };
                if union.len() < GAINED_MAX || union.contains_key(&(change.record, sees)) {
                    union.entry((change.record, sees)).or_default().push(preview.party);
                    listed.insert((preview.party, change.record));
                }
            }
            previews.push(preview);
        }
        let all: u64 = previews.iter().map(|preview| preview.gained).sum();
        let records = union.into_iter().map(|((record, sees), parties)| GainedRecord { record, sees, parties });
        Ok((
            previews,
            (all > 0).then(|| GainedRecords { records: records.collect(), has_more: (listed.len() as u64) < all }),
        ))
    }

    /// Compares the text with each partner's policy in force.
    async fn simulate_for_each(
        &self,
        person: &SpiffeId,
        shared: &SharedPolicy,
    ) -> Result<Vec<(PolicyPreview, Simulation)>, AppError> {
        let in_force = self.versions_in_force().await?;
        let mut simulations = Vec::with_capacity(shared.replaces.len());
        for &party in shared.replaces.keys() {
            let current = in_force.get(&party);
            let is_unchanged = current.is_some_and(|current| current.text == shared.text);
            // If the party was expelled since the request, that is reported at the approval.
            let simulation = if is_unchanged || self.members.ensure_partner(party, "parties").is_err() {
                Simulation::default()
            } else {
                self.simulate_policy(person, party, &shared.text).await?.unwrap_or_default()
            };
            let replaces = current.map_or(0, |it| it.ordinal);
            let sha256 = current.map(|it| it.sha256);
            let Simulation { gained, lost, .. } = simulation;
            simulations.push((PolicyPreview { party, replaces, sha256, is_unchanged, gained, lost }, simulation));
        }
        Ok(simulations)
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
