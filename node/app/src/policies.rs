//! Policies for partners and clearances of this member's people: checked, applied by two people, in force.

mod after_restore;
pub(crate) mod annulled;
pub(crate) mod blocked;
mod causes;
pub(crate) mod change_cautions;
mod clearances;
mod deliveries;
pub(crate) mod delivery_inputs;
mod expulsions;
pub(crate) mod files;
mod groups;
pub(crate) mod paused;
pub(crate) mod releases;
pub(crate) mod shared;
pub(crate) mod simulation;
pub(crate) mod terms;
mod unconfirmed;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use arc_swap::ArcSwap;
use comity_consensus::Consensus;
use comity_core::approvals::action::{PolicyAction, SharedPolicy};
use comity_core::approvals::outcome::Outcome;
use comity_core::counted;
use comity_core::messages::reason::Reason;
use comity_core::records::clearance::People;
use comity_core::records::marking::equivalence::Equivalences;
use comity_core::{FieldProblem, KnownSync, MemberId, SpiffeId, Timestamp};
use comity_policy::{InvalidPolicy, PartnerPolicy, Policies as PolicySet};
use comity_store::NationalStore;
use comity_store::sharing::policies::{NewPolicy, PolicyVersion};
use tokio::sync::{OwnedMutexGuard, watch};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::monitor::NodeMonitor;
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::policies::files::{PolicyFilesError, check_files, policy_path, write_atomically};
use crate::service::app_service;

app_service! {
    /// The policies for partners, and the clearances of this member's people.
    Policies
}

/// The state that clones of [`Policies`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    monitor: NodeMonitor,
    pub(crate) in_force: ArcSwap<PolicySet>,
    /// How far this member's people are cleared; `None` if nobody decided on it yet.
    pub(crate) people: ArcSwap<Option<People>>,
    /// The parties whose policies wait for a policy officer. This member stands for its table of people.
    unconfirmed: watch::Sender<BTreeSet<MemberId>>,
    loading_unconfirmed: tokio::sync::Mutex<()>,
    seen_memberships: tokio::sync::Mutex<SeenMemberships>,
    /// The tiers of national markings.
    pub(crate) equivalences: Equivalences,
    /// The folder with the policy officers' copies.
    policy_dir: PathBuf,
    /// Held while something is applied.
    apply_lock: tokio::sync::Mutex<()>,
    /// At most one lock per partner in the roster.
    page_locks: Mutex<BTreeMap<MemberId, Arc<tokio::sync::Mutex<()>>>>,
}

/// A policy in force, for display.
#[derive(Debug, Clone)]
pub struct PolicyView {
    /// What was applied, by whom and when.
    pub applied: PolicyVersion,
    /// The ids of its policies.
    pub ids: Vec<String>,
    /// When the next of them ends.
    pub ends: Option<Timestamp>,
}

/// The memberships as the store has them.
#[derive(Debug, Default)]
struct SeenMemberships {
    /// The version of the roster that they were last compared with.
    roster_version: Option<u64>,
}

impl Policies {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        consensus: Consensus,
        monitor: NodeMonitor,
        (in_force, people): (PolicySet, Option<People>),
        equivalences: Equivalences,
        policy_dir: PathBuf,
    ) -> Self {
        Self(KnownSync::new(Fields {
            members,
            store,
            consensus,
            monitor,
            unconfirmed: watch::Sender::default(),
            loading_unconfirmed: tokio::sync::Mutex::default(),
            seen_memberships: tokio::sync::Mutex::default(),
            in_force: ArcSwap::from_pointee(in_force),
            people: ArcSwap::from_pointee(people),
            equivalences,
            policy_dir,
            apply_lock: tokio::sync::Mutex::default(),
            page_locks: Mutex::default(),
        }))
    }

    /// Checks the policy files, and writes missing ones again. The approved policies stay in force whatever the files
    /// contain.
    ///
    /// # Errors
    /// Names the files that are not those that were approved.
    #[boxed]
    pub async fn check_policy_files(&self) -> Result<(), PolicyFilesError> {
        // A policy that is being applied is in the store before it is in its file.
        let _guard = self.apply_lock.lock().await;
        let mut approved = self.store.policies().all_current().await.map_err(InternalError::Store)?;
        approved.retain(|policy| policy.party != self.members.member());
        check_files(&self.policy_dir, &approved)
    }

    /// Checks a policy without applying it.
    ///
    /// # Errors
    /// The party is not a partner. An invalid policy is an answer, not an error.
    pub fn check_policy(&self, party: MemberId, text: &str) -> Result<Result<PartnerPolicy, InvalidPolicy>, AppError> {
        self.ensure_may_have_policy(party)?;
        Ok(PartnerPolicy::parse(party, text))
    }

    /// An expelled party keeps its policy, which can be narrowed before any new admission.
    fn ensure_may_have_policy(&self, party: MemberId) -> Result<(), AppError> {
        if self.members.recall_sources().contains(&party) {
            Ok(())
        } else {
            self.members.ensure_partner(party, "party")
        }
    }

    /// Asks that a policy be applied. It must be valid already. The version that it `replaces` must be in force now
    /// and at the approval; 0 stands for none. By default it is the one in force now.
    ///
    /// # Errors
    /// It is invalid, another version is in force, or too many approvals are pending.
    #[boxed]
    pub async fn request_policy(
        &self,
        author: &SpiffeId,
        party: MemberId,
        text: String,
        replaces: Option<u64>,
    ) -> Result<ApprovalRequest, AppError> {
        let policy = self.check_policy(party, &text)?.map_err(|e| invalid(&e))?;
        let summary = format!("apply the policy for {party}: {}", counted(policy.ids().len(), "policy"));
        let action = PolicyAction::Policy { party, text, replaces: Some(self.or_in_force(replaces, party).await?) };
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, None))
    }

    /// The version that the author has named, or else the one in force.
    async fn or_in_force(&self, named: Option<u64>, party: MemberId) -> Result<u64, AppError> {
        let in_force = self.versions_in_force().await?.get(&party).map_or(0, |current| current.ordinal);
        Ok(named.unwrap_or(in_force))
    }

    /// An action says all that it writes, so its plan is only that nothing prevents it. Its text is checked at the request.
    pub(crate) async fn plan(&self, context: PlanContext<'_>, action: &PolicyAction) -> PlanResult<()> {
        let changed = self.replaced_unseen(context, action).await?;
        if !changed.is_empty() {
            let problem =
                "another version is in force than the one that you changed: take the one in force, and change it again";
            let error = AppError::Conflict { reason: Reason::VersionChanged, problem: problem.to_owned() };
            return Err(ActionObstacle { error, changed: changed.into() });
        }
        Ok(match action {
            PolicyAction::Policy { party, .. } => self.ensure_may_have_policy(*party),
            PolicyAction::Policies(shared) => {
                shared.replaces.keys().try_for_each(|party| self.members.ensure_partner(*party, "parties"))
            }
            PolicyAction::People { .. } => Ok(()),
        }?)
    }

    /// The policies of which an action would undo a version that its author has not seen.
    async fn replaced_unseen(&self, context: PlanContext<'_>, action: &PolicyAction) -> Result<Vec<String>, AppError> {
        let (text, replaces): (_, Vec<(MemberId, Option<u64>)>) = match action {
            PolicyAction::Policy { party, text, replaces } => (text, vec![(*party, *replaces)]),
            PolicyAction::Policies(shared) => {
                (&shared.text, shared.replaces.iter().map(|(party, ordinal)| (*party, Some(*ordinal))).collect())
            }
            PolicyAction::People { document, replaces } => (document, vec![(self.members.member(), *replaces)]),
        };
        let in_force = self.versions_in_force().await?;
        let is_changed = |(party, replaces): (MemberId, Option<u64>)| match (in_force.get(&party), replaces) {
            (None, replaces) => replaces.is_some_and(|replaces| replaces != 0),
            // The same text undoes nothing. So an action can be carried out again after a crash.
            (Some(current), _) if current.text == *text => false,
            (Some(current), Some(replaces)) => current.ordinal != replaces,
            // A request of 0.8.0 may name no version.
            (Some(current), None) => {
                context.is_open() && context.approval().is_some_and(|approval| current.at >= approval.created)
            }
        };
        let resources = action.resources().into_iter().zip(replaces);
        Ok(resources.filter_map(|(resource, replaced)| is_changed(replaced).then_some(resource)).collect())
    }

    async fn apply_policy(
        &self,
        party: MemberId,
        text: String,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        let policy = self.check_policy(party, &text)?.map_err(|e| invalid(&e))?;
        let alone = SharedPolicy { text, replaces: [(party, 0)].into(), groups: BTreeMap::new(), is_extension: false };
        let applied = self.put_into_force(&alone, vec![policy], author, approver).await?;
        let version = applied.first().map_or(0, |applied| applied.ordinal);
        Ok(Outcome::PolicyApplied { party, version, is_copy_written: self.write_copies(&alone).await })
    }

    async fn apply_policies(
        &self,
        shared: &SharedPolicy,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        let mut policies = self.parse_for_all(shared).await?;
        // A partner that has the text gets no new version, also when this is carried out again after a crash.
        let in_force = self.in_force.load_full();
        policies.retain(|policy| in_force.get(policy.party()).is_none_or(|current| current.text() != shared.text));
        self.put_into_force(shared, policies, author, approver).await?;
        let parties = shared.replaces.keys().copied().collect();
        Ok(Outcome::PoliciesApplied { parties, are_copies_written: self.write_copies(shared).await })
    }

    /// Stores `policies`, which are of `shared`'s text, in one transaction with the groups that they decide on.
    async fn put_into_force(
        &self,
        shared: &SharedPolicy,
        policies: Vec<PartnerPolicy>,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Vec<PolicyVersion>, AppError> {
        let groups = self.groups_after(shared).await?;
        // INVARIANT: no page is decided after a policy is stored and before it is in force. Storing it queues every
        // record that the party has or may have.
        let mut pages = Vec::with_capacity(policies.len());
        for policy in &policies {
            pages.push(self.lock_pages(policy.party()).await);
        }
        let at = comity_system::now();
        let new = policies.iter().map(|policy| NewPolicy {
            party: policy.party(),
            text: shared.text.clone(),
            author: author.clone(),
            approver: approver.clone(),
            at,
        });
        let new = new.collect();
        let applied = self.store.policies().apply_all(new, groups).await.map_err(InternalError::Store)?;
        self.in_force.store(Arc::new(self.in_force.load().with_all(policies)));
        drop(pages);
        Ok(applied)
    }

    /// Whether all were written. The files are only the officers' copies, so a failure is only reported.
    async fn write_copies(&self, shared: &SharedPolicy) -> bool {
        let paths: Vec<PathBuf> = shared.replaces.keys().map(|party| policy_path(&self.policy_dir, *party)).collect();
        let text = shared.text.clone();
        let written = tokio::task::spawn_blocking(move || {
            let errors = paths.iter().filter_map(|path| write_atomically(path, &text).err());
            errors.inspect(|error| tracing::error!(%error, "the copy of a policy was not written")).count() == 0
        });
        written.await.unwrap_or(false)
    }

    /// Asks that clearances of this member's people be put into force. `replaces` is as in [`Self::request_policy`].
    ///
    /// # Errors
    /// The document is invalid, a clearance is above this node's accreditation, or another version is in force.
    #[boxed]
    pub async fn request_table_of_people(
        &self,
        author: &SpiffeId,
        document: &[u8],
        replaces: Option<u64>,
    ) -> Result<ApprovalRequest, AppError> {
        let people = People::from_json(document).map_err(|violations| AppError::from(violations).within("document"))?;
        let ceiling = self.members.roster_row().ceiling;
        let mut violations = comity_core::Violations::default();
        for (name, clearance) in &people.people {
            if clearance.tier > ceiling {
                violations.push(
                    format!("people.{name}.tier"),
                    FieldProblem::AboveAccreditation { ceiling }
                        .explained(format!("{} is above this node's accreditation, {ceiling}", clearance.tier)),
                );
            }
        }
        if people.default.tier > ceiling {
            violations.push("default.tier", FieldProblem::AboveAccreditation { ceiling });
        }
        violations.within("document").into_result()?;
        let summary = format!("put the clearances of {} people into force", people.people.len());
        // INVARIANT: what `to_vec` writes is UTF-8.
        let document = String::from_utf8_lossy(&comity_core::values::canonical::to_vec(&people)).into_owned();
        let replaces = Some(self.or_in_force(replaces, self.members.member()).await?);
        let action = PolicyAction::People { document, replaces };
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, None))
    }

    async fn apply_people(
        &self,
        document: String,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        self.ensure_not_own_rights(approver, &document)?;
        let people = People::from_json(document.as_bytes())?;
        let new = NewPolicy {
            party: self.members.member(),
            text: document,
            author: author.clone(),
            approver: approver.clone(),
            at: comity_system::now(),
        };
        let applied = self.store.policies().apply(new).await.map_err(InternalError::Store)?;
        self.people.store(std::sync::Arc::new(Some(people)));
        Ok(Outcome::ClearancesApplied { version: applied.ordinal })
    }

    /// The clearances in force, and who decided on them.
    ///
    /// # Errors
    /// Nobody decided on any yet.
    #[boxed]
    pub async fn people(&self) -> Result<PolicyVersion, AppError> {
        let applied = self.store.policies().current(self.members.member()).await.map_err(InternalError::Store)?;
        applied.ok_or(AppError::NotFound("clearances"))
    }

    /// Every version of a policy that was ever in force for a party, newest first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn policy_history(
        &self,
        party: MemberId,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<PolicyVersion>, AppError> {
        Ok(self.store.policies().history(party, before, limit).await.map_err(InternalError::Store)?)
    }

    /// The policy in force for a party.
    ///
    /// # Errors
    /// There is none.
    #[boxed]
    pub async fn policy(&self, party: MemberId) -> Result<PolicyView, AppError> {
        let applied = self.store.policies().current(party).await.map_err(InternalError::Store)?;
        applied.map(|p| self.policy_view(p)).ok_or(AppError::NotFound("policy"))
    }

    /// Every policy in force.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn policies(&self) -> Result<Vec<PolicyView>, AppError> {
        let all = self.store.policies().all_current().await.map_err(InternalError::Store)?;
        let all = all.into_iter().filter(|policy| policy.party != self.members.member());
        Ok(all.map(|p| self.policy_view(p)).collect())
    }

    /// When rules of the policies in force end, by party: those that do after `now` and not after `until`.
    pub(crate) fn ends_until(&self, now: Timestamp, until: Timestamp) -> BTreeSet<(MemberId, Timestamp)> {
        let in_force = self.in_force.load();
        let ends = in_force.iter().flat_map(|policy| policy.ends().map(|at| (policy.party(), at)));
        ends.filter(|(_, at)| now < *at && *at <= until).collect()
    }

    fn policy_view(&self, applied: PolicyVersion) -> PolicyView {
        let (policies, now) = (self.in_force.load(), comity_system::now());
        let policy = policies.get(applied.party);
        let ids = policy.map(|p| p.ids().iter().map(|id| id.as_str().to_owned()).collect());
        let ends = policy.and_then(|p| p.ends().filter(|end| *end > now).min());
        PolicyView { applied, ids: ids.unwrap_or_default(), ends }
    }

    /// Held while a page is decided for a partner: no policy for it comes into force meanwhile.
    pub(crate) async fn lock_pages(&self, partner: MemberId) -> OwnedMutexGuard<()> {
        let lock =
            Arc::clone(self.page_locks.lock().unwrap_or_else(PoisonError::into_inner).entry(partner).or_default());
        lock.lock_owned().await
    }

    /// Carries out an action. It is planned again under the lock, because another may have come first.
    pub(crate) async fn commit(
        &self,
        context: PlanContext<'_>,
        action: &PolicyAction,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        let _guard = self.apply_lock.lock().await;
        self.plan(context, action).await?;
        // A policy for a party that is admitted anew must not be applied before that is noted.
        self.note_expulsions().await?;
        let author = context.author();
        let outcome = match action {
            PolicyAction::Policy { party, text, .. } => self.apply_policy(*party, text.clone(), author, approver).await,
            PolicyAction::Policies(shared) => self.apply_policies(shared, author, approver).await,
            PolicyAction::People { document, .. } => self.apply_people(document.clone(), author, approver).await,
        }?;
        self.confirm_applied(action).await.map_err(AppError::unsettled)?;
        Ok(outcome)
    }
}

/// Reports an invalid policy as a violation of the field `text`.
fn invalid(error: &InvalidPolicy) -> AppError {
    comity_core::Violations::one("text", FieldProblem::invalid(error.to_string())).into()
}

#[cfg(test)]
mod delivery_tests;
#[cfg(test)]
mod saved_run_tests;
#[cfg(test)]
mod shared_tests;
#[cfg(test)]
mod tests;
