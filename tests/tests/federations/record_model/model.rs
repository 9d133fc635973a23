//! What the two ministries keep, and what each step does to it. It follows the manual, and uses no code of the node.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::record_model::plan::{Kind, Level, Marking, Member, Person, Policy, SUSPENDED, View};

/// Records, and for each the index of one of its versions. Records and approvals are indices into the model.
pub type Versions = BTreeMap<usize, usize>;

#[derive(Debug)]
pub struct Model {
    pub clearances: [[Level; 2]; 2],
    pub policies: [Policy; 2],
    pub records: Vec<Record>,
    pub approvals: Vec<Approval>,
    pub canaries: Vec<Canary>,
    /// How often each member's policy or clearances have changed, or the roster.
    pub settings_changes: [u32; 2],
    pub is_suspended: bool,
}

/// The place of a text. Its index in the model is its number in the text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Canary {
    /// A field of a version, and the least view that has it.
    Field { record: usize, version: usize, view: View },
    /// A provider's condition or the reason for its removal, written while the record had this version.
    Condition { record: usize, version: usize },
    /// A reason that only the approval shows.
    Reason { approval: usize },
    /// The text of an action that takes effect outside its approval: see `Model::may_read`.
    Statement { approval: usize },
    /// A text of a step that was refused.
    Refused,
}

#[derive(Debug)]
pub struct Record {
    /// Empty for a reply.
    pub id: String,
    pub owner: Member,
    pub kind: Kind,
    pub versions: Vec<Version>,
    pub is_shared: bool,
    /// Whether people have taken it back from the partner, and have not shared it since.
    pub is_share_ended: bool,
    pub is_withdrawn: bool,
    /// An erased record counts as withdrawn, too.
    pub is_erased: bool,
    pub recall: Option<Recall>,
    /// How much of the last received version the partner's people can read now.
    pub copy: Option<View>,
    /// The versions that the partner has ever had.
    pub received: BTreeSet<usize>,
    pub is_retained: bool,
    /// How often something has happened to it at each member's node.
    pub changes: [u32; 2],
}

#[derive(Debug, Clone)]
pub struct Version {
    pub etag: String,
    pub marking: Marking,
    pub links: BTreeSet<Link>,
}

impl fmt::Display for Version {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Marking { level, is_releasable }, links) = (self.marking, &self.links);
        write!(out, "{level:?}{}, links {links:?}", if is_releasable { "" } else { ", not releasable" })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Link {
    Entry,
    Record(usize),
    Absent,
}

#[derive(Debug)]
pub struct Recall {
    /// Empty until the node has named it.
    pub id: String,
    /// That of the record when the recall was requested.
    pub level: Level,
    /// The partner's answer. `None` if it never had the record.
    pub answer: Option<&'static str>,
}

#[derive(Debug)]
pub struct Approval {
    pub id: String,
    pub author: Person,
    pub action: Action,
    /// Its records at the request, and at the decision.
    pub requested: Versions,
    pub decided: Option<Versions>,
    pub is_done: bool,
    pub times_written: u32,
}

#[derive(Debug, Clone)]
pub enum Action {
    Share(Versions),
    Answer { inquiry: usize, records: Versions },
    Recall(usize),
    TakeBack { records: BTreeSet<usize>, is_all: bool },
    Erase(usize),
    Retain { record: usize, is_retained: bool },
    CannotComply(usize),
    Dossier { exhibits: Versions, with_sources: Option<usize>, left_out: BTreeSet<usize> },
    Policy(Policy),
    Clearances([Level; 2]),
}

impl Action {
    /// The versions that it would give away.
    pub fn released(&self) -> Versions {
        match self {
            Self::Share(records) | Self::Answer { records, .. } | Self::Dossier { exhibits: records, .. } => {
                records.clone()
            }
            Self::Recall(_)
            | Self::TakeBack { .. }
            | Self::Erase(_)
            | Self::Retain { .. }
            | Self::CannotComply(_)
            | Self::Policy(_)
            | Self::Clearances(_) => Versions::new(),
        }
    }

    /// All records that it names.
    pub fn records(&self) -> BTreeSet<usize> {
        let others = match self {
            Self::Answer { inquiry: record, .. }
            | Self::Recall(record)
            | Self::Erase(record)
            | Self::Retain { record, .. }
            | Self::CannotComply(record) => [*record].into(),
            Self::Dossier { left_out: records, .. } | Self::TakeBack { records, .. } => records.clone(),
            Self::Share(_) | Self::Policy(_) | Self::Clearances(_) => BTreeSet::new(),
        };
        self.released().into_keys().chain(others).collect()
    }
}

impl Record {
    pub fn new(id: String, owner: Member, kind: Kind, version: Version) -> Self {
        Self {
            id,
            owner,
            kind,
            versions: vec![version],
            is_shared: false,
            is_share_ended: false,
            is_withdrawn: false,
            is_erased: false,
            recall: None,
            copy: None,
            received: BTreeSet::new(),
            is_retained: false,
            changes: [0; 2],
        }
    }

    pub fn newest(&self) -> &Version {
        self.versions.last().unwrap()
    }

    /// The versions that a member's node has ever had, the newest last.
    pub fn versions_at(&self, member: Member) -> Vec<usize> {
        (0..self.versions.len()).filter(|it| member == self.owner || self.received.contains(it)).collect()
    }

    pub fn is_taken_back(&self) -> bool {
        self.is_withdrawn || self.recall.is_some()
    }

    /// Whether a recall has reached the partner.
    pub fn is_recalled_from_partner(&self) -> bool {
        self.recall.as_ref().is_some_and(|recall| recall.answer.is_some())
    }

    fn share(&mut self) {
        self.is_shared = true;
        self.is_share_ended = false;
    }

    fn answer_recall(&mut self, answer: &'static str) {
        self.recall.as_mut().unwrap().answer = Some(answer);
        self.changes = self.changes.map(|count| count + 1);
    }
}

impl Model {
    pub fn new(clearances: [[Level; 2]; 2], policies: [Policy; 2]) -> Self {
        let (records, approvals, canaries) = Default::default();
        Self { clearances, policies, records, approvals, canaries, settings_changes: [0; 2], is_suspended: false }
    }

    /// The newest version of each record that a member's node has had.
    pub fn newest_at(&self, member: Member, records: impl IntoIterator<Item = usize>) -> Versions {
        records.into_iter().filter_map(|it| Some((it, self.records[it].versions_at(member).pop()?))).collect()
    }

    /// Whether these versions are still the newest, and none is taken back.
    pub fn may_leave(&self, versions: &Versions) -> bool {
        let is_current = |record: &Record, version| record.versions.len() == version + 1 && !record.is_taken_back();
        versions.iter().all(|(record, version)| is_current(&self.records[*record], *version))
    }

    /// Whether the action of an approval is still what was requested.
    pub fn may_carry_out(&self, approval: &Approval) -> bool {
        self.may_leave(&approval.action.released())
            && match approval.action {
                Action::Recall(record) => self.records[record].recall.is_none(),
                Action::Erase(n) => {
                    let is_current = self.records[n].versions.len() == approval.requested[&n] + 1;
                    self.records[n].is_erased || (is_current && !self.needs_recall(n) && !self.is_in_use(n))
                }
                Action::Answer { inquiry, .. } => {
                    let record = &self.records[inquiry];
                    record.copy >= Some(View::Read) && record.versions.len() == approval.requested[&inquiry] + 1
                }
                _ => true,
            }
    }

    /// Whether a record has reached the partner or a dossier, and is not recalled.
    pub fn needs_recall(&self, n: usize) -> bool {
        let mut dossiers = self.approvals.iter().filter(|it| it.is_done && matches!(it.action, Action::Dossier { .. }));
        let has_left = !self.records[n].received.is_empty() || dossiers.any(|it| it.action.released().contains_key(&n));
        has_left && self.records[n].recall.is_none()
    }

    /// Whether an approval waits for a record, or it is evidence on the entry or an incident of such evidence.
    fn is_in_use(&self, n: usize) -> bool {
        let record = &self.records[n];
        let waits = |it: &&Approval| it.author.member == record.owner && it.decided.is_none();
        let is_about_it = |it: &Approval| !matches!(it.action, Action::Erase(_)) && it.action.records().contains(&n);
        let is_on_entry = |it: &Record| !it.is_taken_back() && it.newest().links.contains(&Link::Entry);
        let leads_to_it =
            |it: &Record| it.owner == record.owner && is_on_entry(it) && it.newest().links.contains(&Link::Record(n));
        self.approvals.iter().filter(waits).any(is_about_it)
            || is_on_entry(record)
            || (record.kind == Kind::Incident && !record.is_taken_back() && self.records.iter().any(leads_to_it))
    }

    pub fn edit(&mut self, record: usize, version: Version) {
        let record = &mut self.records[record];
        record.versions.push(version);
        record.is_shared = false;
        record.changes[record.owner] += 1;
    }

    pub fn withdraw(&mut self, record: usize) {
        let record = &mut self.records[record];
        record.is_withdrawn = true;
        record.changes[record.owner] += 1;
    }

    pub fn suspend_or_readmit(&mut self) {
        self.is_suspended = !self.is_suspended;
        self.settings_changes = self.settings_changes.map(|count| count + 1);
    }

    /// Ends an approval without carrying it out.
    pub fn close(&mut self, approval: usize) {
        let Approval { author, action, .. } = &self.approvals[approval];
        self.approvals[approval].decided = Some(self.newest_at(author.member, action.records()));
    }

    /// `cleared` are the records of the approval that its approver is cleared for.
    pub fn carry_out(&mut self, approval: usize, cleared: BTreeSet<usize>) {
        if let Action::TakeBack { records, .. } = &mut self.approvals[approval].action {
            *records = cleared;
        }
        self.close(approval);
        self.approvals[approval].is_done = true;
        let Approval { author, action, requested, .. } = &self.approvals[approval];
        let member = author.member;
        let as_requested = |records: &[Record], record: usize| records[record].versions[requested[&record]].clone();
        for record in action.records() {
            let is_left_out = matches!(action, Action::Dossier { left_out, .. } if left_out.contains(&record));
            self.records[record].changes[member] += u32::from(!is_left_out);
        }
        match action {
            Action::Share(records) => records.keys().for_each(|it| self.records[*it].share()),
            Action::Answer { inquiry, records } => {
                records.keys().for_each(|it| self.records[*it].share());
                let reply = Record::new(String::new(), member, Kind::Reply, as_requested(&self.records, *inquiry));
                self.records.push(Record { is_shared: true, ..reply });
            }
            Action::Recall(record) => {
                let level = as_requested(&self.records, *record).marking.level;
                let record = &mut self.records[*record];
                record.recall = Some(Recall { id: String::new(), level, answer: None });
                if !record.received.is_empty() {
                    record.answer_recall(if record.is_retained { "retained" } else { "destroyed" });
                }
            }
            Action::TakeBack { records, .. } => {
                for n in records {
                    self.records[*n].is_shared = false;
                    self.records[*n].is_share_ended = true;
                }
            }
            Action::Retain { record, is_retained } => {
                let record = &mut self.records[*record];
                record.is_retained = *is_retained;
                if !is_retained && record.recall.as_ref().is_some_and(|it| it.answer == Some("retained")) {
                    record.answer_recall("destroyed");
                }
            }
            Action::Erase(n) => (self.records[*n].is_erased, self.records[*n].is_withdrawn) = (true, true),
            Action::CannotComply(record) => self.records[*record].answer_recall("cannot_comply"),
            Action::Dossier { .. } => {}
            Action::Policy(policy) => self.policies[member] = *policy,
            Action::Clearances(levels) => self.clearances[member] = *levels,
        }
        self.settings_changes[member] += u32::from(matches!(action, Action::Policy(_) | Action::Clearances(_)));
    }

    /// Gives each partner what the share, the marking and the policy allow, and takes away all else. A suspension stops
    /// that: only recalls go on, and the suspended member loses what people take back from it.
    pub fn exchange(&mut self) {
        for record in &mut self.records {
            let is_retracted = record.owner != SUSPENDED && (record.is_withdrawn || record.is_share_ended);
            if self.is_suspended && !is_retracted && record.recall.is_none() {
                continue;
            }
            let (policy, Marking { level, is_releasable }) = (self.policies[record.owner], record.newest().marking);
            let is_released = record.is_shared && is_releasable && !record.is_taken_back();
            let copy = (is_released && policy.up_to.covers(level)).then_some(policy.view);
            record.changes[1 - record.owner] += u32::from(copy != record.copy);
            record.copy = copy;
            record.received.extend(copy.map(|_| record.versions.len() - 1));
        }
    }
}
