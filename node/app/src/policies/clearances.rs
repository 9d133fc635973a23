//! The table of this member's people, and the checks against it.

use comity_core::audit::access::AccessedResource;
use comity_core::messages::reason::Reason;
use comity_core::messages::warning::Warning;
use comity_core::records::clearance::{Clearance, People};
use comity_core::sharing::release::{RecordHeader, ReleaseLevel};
use comity_core::{Marking, MemberId, RecordId, Role, SpiffeId, Tier, Timestamp};
use comity_policy::CopyConditions;
use comity_store::records::markings::{HiddenMarkings, MarkedVersion};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;

impl Policies {
    /// How far a person of this member is cleared.
    pub(crate) fn clearance(&self, person: &SpiffeId) -> Clearance {
        if self.are_people_unconfirmed() {
            return People::all_cleared_to(Tier::Public).default;
        }
        self.clearance_in_table(person)
    }

    /// The same by the table in the store, even if a restore has brought that back and nobody has confirmed it.
    fn clearance_in_table(&self, person: &SpiffeId) -> Clearance {
        match self.people.load().as_ref() {
            Some(people) => people.of(person),
            None => People::before_any(self.members.roster_row().ceiling).default,
        }
    }

    /// The warning if the node has records that nobody can read, because no table of people was ever applied.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn warning_without_table(&self) -> Result<Option<Warning>, AppError> {
        if self.people.load().is_some() {
            return Ok(None);
        }
        let cleared = People::before_any(self.members.roster_row().ceiling).default.tier;
        let is_above = |marking: &Marking| marking.tier > cleared;
        let has_higher = self.store.markings().is_any_in_use(&is_above).await.map_err(InternalError::Store)?;
        Ok(has_higher.then_some(Warning::NoTableOfPeople))
    }

    /// The names of the people who have a display name, each with it.
    pub fn display_names(&self) -> Vec<(String, String)> {
        let people = self.people.load_full();
        let rows = people.iter().flat_map(|table| &table.people);
        rows.filter_map(|(name, row)| Some((name.clone(), row.display_name.clone()?))).collect()
    }

    /// Whether this is an auditor who may see the titles of records.
    pub fn audits_titles(&self, person: &SpiffeId) -> bool {
        let people = self.people.load_full();
        person.role() == Role::Auditor
            && !self.are_people_unconfirmed()
            && people.iter().any(|table| table.row(person.name()).sees_titles)
    }

    /// INVARIANT: nobody approves a table that extends their own rights.
    pub(crate) fn ensure_not_own_rights(&self, approver: &SpiffeId, document: &str) -> Result<(), AppError> {
        let in_force = self.people.load_full().as_ref().clone();
        // The first table is judged against the ceiling. Otherwise a ministry's only approver could not approve it.
        let before = in_force.unwrap_or_else(|| People::all_cleared_to(self.members.roster_row().ceiling));
        if !People::from_json(document.as_bytes())?.gives_more_to(approver.name(), &before) {
            return Ok(());
        }
        let problem = "it would extend your own rights: another approver must approve it".to_owned();
        Err(AppError::Forbidden { reason: Reason::OwnRights, problem })
    }

    /// Up to which tier a person of this member is cleared.
    pub fn cleared_to(&self, person: &SpiffeId) -> Tier {
        self.clearance(person).tier
    }

    pub(crate) fn may_see(
        &self,
        person: &SpiffeId,
        view: ReleaseLevel,
        header: &RecordHeader,
        held: Option<CopyConditions>,
    ) -> bool {
        let clearance = self.clearance(person);
        let now = comity_system::now();
        let own = self.members.member();
        let decision = comity_policy::decide_local(own, person.role(), &clearance, view, header, held.as_ref(), now);
        decision.allow && !self.are_people_unconfirmed()
    }

    /// Whether a person may know that one of this member's records exists, by the marking of one version.
    pub(crate) fn may_discover_version(&self, person: &SpiffeId, record: RecordId, version: &MarkedVersion) -> bool {
        self.may_see(
            person,
            ReleaseLevel::Discover,
            &self.header_of_version(record, &version.marking, version.since),
            None,
        )
    }

    /// The input of access decisions for a version of one of this member's records.
    pub(crate) fn header_of_version(&self, record: RecordId, marking: &Marking, since: Timestamp) -> RecordHeader {
        let tier = self.equivalences.tier(record.originator(), marking, since);
        RecordHeader { tier, ..RecordHeader::new(record, marking.clone()) }
    }

    /// What a version of the table of people has changed, for the access log. Nothing if it was in force before it was
    /// `approved`, because the same table is no new version.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn changes_of_people(
        &self,
        version: u64,
        approved: Timestamp,
    ) -> Result<Vec<AccessedResource>, AppError> {
        let versions = self.policy_history(self.members.member(), Some(version + 1), 2).await?;
        let Some(after) = versions.first().filter(|after| after.at >= approved) else { return Ok(Vec::new()) };
        let before = match versions.get(1) {
            Some(before) => People::from_json(before.text.as_bytes())?,
            None => People::before_any(self.members.roster_row().ceiling),
        };
        Ok(People::from_json(after.text.as_bytes())?.changes_since(&before))
    }

    /// What a person's counts of records leave out. `None` if they get no counts, because they are not cleared for this
    /// node's highest tier.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn uncounted(&self, person: &SpiffeId) -> Result<Option<HiddenMarkings>, AppError> {
        if self.are_people_unconfirmed() {
            return Ok(None);
        }
        self.uncounted_by_table(person).await
    }

    /// The same by the table that a restore has brought back. Whoever declares the loss needs one total, to notice a
    /// wrong backup.
    pub(crate) async fn uncounted_by_table(&self, person: &SpiffeId) -> Result<Option<HiddenMarkings>, AppError> {
        let clearance = self.clearance_in_table(person);
        if clearance.tier < self.members.roster_row().ceiling {
            return Ok(None);
        }
        let is_hidden = |marking: &Marking| clearance.lacks(marking.tier, marking).is_some();
        Ok(Some(self.store.markings().hidden(&is_hidden).await.map_err(InternalError::Store)?))
    }

    pub(crate) fn is_cleared(&self, person: &SpiffeId, originator: MemberId, marking: &Marking, at: Timestamp) -> bool {
        let tier = self.equivalences.tier(originator, marking, at);
        matches!(person.role(), Role::Operator | Role::Approver)
            && !self.are_people_unconfirmed()
            && self.clearance(person).lacks(tier, marking).is_none()
    }

    /// The tier that a marking counts as today, with its originator's national wording.
    pub(crate) fn tier_here(&self, originator: MemberId, marking: &Marking) -> Tier {
        self.equivalences.tier(originator, marking, comity_system::now())
    }
}
