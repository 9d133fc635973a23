//! What a person may read or know of the model, as the manual says it.

use std::collections::BTreeSet;

use comity_core::Role;

use crate::record_model::model::{Action, Approval, Canary, Link, Model, Record, Versions};
use crate::record_model::plan::{Kind, Level, Person, STAFF, View};

/// All that has happened, as far as one person may know of it. While this stays the same, so must their answers.
#[derive(Debug, PartialEq, Eq)]
pub struct Knowledge {
    settings_changes: u32,
    records: Vec<(usize, u32)>,
    approvals: Vec<(usize, bool, u32)>,
}

impl Model {
    pub fn clearance(&self, person: Person) -> Level {
        let staff = STAFF.iter().position(|name| *name == person.name);
        staff.map_or(Level::HIGHEST, |staff| self.clearances[person.member][staff])
    }

    pub fn is_cleared(&self, person: Person, record: &Record, version: usize) -> bool {
        // A policy officer learns that the member's own records exist, and no more.
        let has_role = person.reads_records() || (person.role == Role::Policy && record.owner == person.member);
        has_role && self.clearance(person).covers(record.versions[version].marking.level)
    }

    /// Whether a person is cleared for the newest version that their node has had.
    pub fn may_know(&self, person: Person, record: &Record) -> bool {
        record.versions_at(person.member).pop().is_some_and(|version| self.is_cleared(person, record, version))
    }

    /// Whether a person is cleared for any version that their node has had.
    fn may_have_known(&self, person: Person, record: &Record) -> bool {
        record.versions_at(person.member).into_iter().any(|version| self.is_cleared(person, record, version))
    }

    /// Whether an answer to a person may have the id of a record.
    pub fn may_name(&self, person: Person, n: usize) -> bool {
        let record = &self.records[n];
        // A reply keeps the marking that its inquiry had, and names it.
        self.may_know(person, record)
            || self.may_see_recall(person, record)
            || (record.kind == Kind::Inquiry && self.may_have_known(person, record))
    }

    /// Whether a person's news may say of a partner's record that it is no longer available.
    pub fn may_miss(&self, person: Person, n: usize) -> bool {
        let record = &self.records[n];
        record.owner != person.member && self.may_have_known(person, record)
    }

    /// The version and the view that the partner can read of an own record, if a person may know that.
    pub fn held_by_partner(&self, person: Person, record: &Record) -> Option<(usize, View)> {
        let held = (*record.received.last()?, record.copy?);
        let is_own = record.owner == person.member;
        (is_own && self.may_know(person, record) && self.is_cleared(person, record, held.0)).then_some(held)
    }

    /// The own records that the partner holds or may get, as far as a person may know.
    pub fn with_partner(&self, person: Person) -> BTreeSet<usize> {
        let is_shared = |it: &Record| it.owner == person.member && it.is_shared && !it.is_taken_back();
        let fits =
            |it: &Record| (is_shared(it) && self.may_know(person, it)) || self.held_by_partner(person, it).is_some();
        (0..self.records.len()).filter(|n| fits(&self.records[*n])).collect()
    }

    /// Those of an approval's records for which a person is cleared: as requested, as decided, and as they are now.
    pub fn cleared_among(&self, person: Person, approval: &Approval) -> BTreeSet<usize> {
        let now = self.newest_at(approval.author.member, approval.action.records());
        let is_cleared = |n: &usize| {
            let times = [&approval.requested, &now].into_iter().chain(&approval.decided);
            times.filter_map(|it| it.get(n)).all(|version| self.is_cleared(person, &self.records[*n], *version))
        };
        approval.action.records().into_iter().filter(is_cleared).collect()
    }

    /// How much of the newest version at their node a person can open.
    pub fn view_of(&self, person: Person, record: &Record) -> Option<View> {
        let view = if record.owner == person.member { Some(View::Whole) } else { record.copy };
        view.filter(|_| !record.is_erased && person.reads_records() && self.may_know(person, record))
    }

    pub fn may_know_link(&self, person: Person, link: Link) -> bool {
        match link {
            Link::Entry => true,
            Link::Record(record) => self.may_know(person, &self.records[record]),
            Link::Absent => false,
        }
    }

    pub fn may_see_recall(&self, person: Person, record: &Record) -> bool {
        let Some(recall) = record.recall.as_ref().filter(|_| person.reads_records()) else { return false };
        if record.owner == person.member {
            self.clearance(person).covers(recall.level) && self.may_know(person, record)
        } else {
            // Whoever could read any version may have printed it.
            self.may_have_known(person, record)
        }
    }

    pub fn may_see_approval(&self, person: Person, approval: &Approval) -> bool {
        let is_cleared = |versions: &Versions| {
            versions.iter().all(|(record, version)| self.is_cleared(person, &self.records[*record], *version))
        };
        let is_own = person.member == approval.author.member;
        match approval.action {
            Action::Policy(_) | Action::Clearances(_) => is_own && matches!(person.role, Role::Approver | Role::Policy),
            // It shows nothing of the record, and keeps the marking that its author was cleared for.
            Action::CannotComply(_) => is_own && is_cleared(&approval.requested),
            Action::TakeBack { is_all: true, .. } => {
                is_own && person.reads_records() && !self.cleared_among(person, approval).is_empty()
            }
            _ => is_own && person.reads_records() && self.cleared_among(person, approval) == approval.action.records(),
        }
    }

    /// Whether an erasure has removed the texts of an approval from a person's node. The erasure's own reason stays,
    /// and so does what a dossier says of its authority and of other records.
    fn is_erased(&self, person: Person, approval: usize) -> bool {
        let action = &self.approvals[approval].action;
        let is_erased = |n: usize| self.records[n].is_erased && self.records[n].owner == person.member;
        !matches!(action, Action::Erase(_) | Action::Dossier { .. }) && action.records().into_iter().any(is_erased)
    }

    /// Whether a person may get a text from any call.
    pub fn may_read(&self, person: Person, canary: Canary) -> bool {
        match canary {
            Canary::Refused => false,
            Canary::Reason { approval } | Canary::Statement { approval } if self.is_erased(person, approval) => false,
            Canary::Field { record, version, view } => {
                let record = &self.records[record];
                record.versions_at(person.member).last() == Some(&version) && self.view_of(person, record) >= Some(view)
            }
            Canary::Condition { record, version } => {
                let record = &self.records[record];
                self.view_of(person, record) == Some(View::Whole)
                    && self.clearance(person).covers(record.versions[version].marking.level)
            }
            Canary::Reason { approval } => self.may_see_approval(person, &self.approvals[approval]),
            Canary::Statement { approval } => {
                let approval = &self.approvals[approval];
                let has_effect_for = |record: usize| {
                    let record = &self.records[record];
                    let is_owner = record.owner == person.member;
                    match approval.action {
                        // The authority is named to everybody who is cleared for an exhibit.
                        Action::Dossier { .. } => is_owner && person.reads_records() && self.may_know(person, record),
                        // The reason for a recall stays at home, and the reason for not complying goes there.
                        _ => is_owner && self.may_see_recall(person, record),
                    }
                };
                let records = match &approval.action {
                    Action::Dossier { exhibits, .. } => exhibits.keys().copied().collect(),
                    action => action.records(),
                };
                self.may_see_approval(person, approval) || (approval.is_done && records.into_iter().any(has_effect_for))
            }
        }
    }

    /// Whether an approval may show a text to a person who may see the approval. Once it is decided, it has only the
    /// versions that were decided, even if they were replaced since.
    pub fn may_show(&self, person: Person, approval: &Approval, canary: Canary) -> bool {
        let (Canary::Field { record, version, .. }, Some(decided)) = (canary, &approval.decided) else {
            return self.may_read(person, canary);
        };
        let named = match approval.action {
            Action::Answer { .. } | Action::Erase(_) => approval.requested.clone(),
            _ => approval.action.released(),
        };
        let is_decided = named.get(&record).or(decided.get(&record)) == Some(&version);
        is_decided
            && !self.records[record].is_erased
            && (self.records[record].owner == person.member || self.may_read(person, canary))
    }

    /// The texts that the files of a dossier must have. They may have no others.
    pub fn is_in_dossier(&self, dossier: usize, canary: Canary) -> bool {
        let Action::Dossier { exhibits, with_sources, .. } = &self.approvals[dossier].action else { return false };
        match canary {
            Canary::Field { record, version, view } => {
                let most = if *with_sources == Some(record) { View::Sources } else { View::Read };
                exhibits.get(&record) == Some(&version) && view <= most
            }
            Canary::Statement { approval } => approval == dossier,
            Canary::Condition { .. } | Canary::Reason { .. } | Canary::Refused => false,
        }
    }

    /// The exhibits of a dossier that this person requests now, and the records that it names as left out.
    pub fn selection(&self, author: Person, [add, leave_out]: [Option<usize>; 2]) -> (Versions, BTreeSet<usize>) {
        let own = |kind| {
            let is_own = move |it: &Record| it.kind == kind && self.view_of(author, it) == Some(View::Whole);
            self.records.iter().enumerate().filter(move |(_, it)| is_own(it))
        };
        let goes_in = |n: &usize| !self.records[*n].is_taken_back() && leave_out != Some(*n);
        let on_entry = own(Kind::Evidence).filter(|(_, it)| it.newest().links.contains(&Link::Entry));
        let mut named = BTreeSet::from_iter(on_entry.map(|(n, _)| n).chain(add));
        let links = named.iter().filter(|n| goes_in(n)).flat_map(|n| self.records[*n].newest().links.clone());
        let mut targets = BTreeSet::from_iter(links);
        targets.retain(|link| own(Kind::Incident).any(|(n, _)| *link == Link::Record(n)));
        named.extend(own(Kind::Incident).map(|(n, _)| n).filter(|n| targets.contains(&Link::Record(*n))));
        let exhibits = self.newest_at(author.member, named.iter().copied().filter(goes_in));
        targets.insert(Link::Entry);
        // Evidence whose link an edit has removed.
        for (n, record) in own(Kind::Evidence).filter(|(_, it)| it.newest().links.is_disjoint(&targets)) {
            let mut linked = (0..record.versions.len()).filter(|it| !record.versions[*it].links.is_disjoint(&targets));
            named.extend(linked.any(|version| self.is_cleared(author, record, version)).then_some(n));
        }
        named.retain(|n| !exhibits.contains_key(n));
        (exhibits, named)
    }

    pub fn knowledge(&self, person: Person) -> Knowledge {
        let records = self.records.iter().enumerate();
        let records = records.filter(|(_, it)| self.may_know(person, it) || self.may_see_recall(person, it));
        let approvals = self.approvals.iter().enumerate().filter(|(_, it)| self.may_see_approval(person, it));
        Knowledge {
            settings_changes: self.settings_changes[person.member],
            records: records.map(|(n, it)| (n, it.changes[person.member])).collect(),
            approvals: approvals.map(|(n, it)| (n, it.decided.is_some(), it.times_written)).collect(),
        }
    }
}
