//! The links between the entries of the list: which entry a link means, and each entry's ties in both directions.
//!
//! None of this is a rule of the log. An adopted text is applied as it is, whatever its links say.

mod on_date;
mod period;
mod relation;
mod tie;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

pub use self::on_date::{LinkOnDate, ties_on, ties_on_or_all};
pub use self::period::Period;
pub use self::relation::{Relation, VOCABULARY};
use self::tie::StatedTies;
pub use self::tie::{End, EndStatus, Tie};
use crate::list::export::{PublicEntry, PublicList, PublishedStatus};
use crate::list::{EntryId, Mergers};
use crate::records::record::{RecordId, RecordKind};
use crate::subjects::subject::{Link, Slug, SourceRecord, Subject};
use crate::values::violation::{FieldProblem, Violations};

/// All entries, with their links resolved.
#[derive(Debug, Default)]
pub struct EntryGraph {
    entries: BTreeMap<EntryId, (LinkTargetStatus, Arc<LinkedText>)>,
    mergers: Mergers,
    /// The entries that have each official record, after merges.
    holders: HashMap<SourceRecord, BTreeSet<EntryId>>,
    /// The entry of each adopted proposal. Only a member's node knows these.
    adopted: BTreeMap<RecordId, EntryId>,
    ties: BTreeMap<EntryId, Vec<Tie>>,
}

/// What has become of an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub enum LinkTargetStatus {
    Listed,
    Delisted,
    Annulled,
    MergedInto(EntryId),
}

/// The part of an entry's text that links need. The default is for a text that is missing.
#[derive(Debug, Default)]
pub struct LinkedText {
    name: String,
    records: Vec<SourceRecord>,
    links: Vec<Link>,
}

impl LinkedText {
    /// Copies what is needed.
    pub fn of(subject: &Subject) -> Arc<Self> {
        let name = subject.primary_name().to_owned();
        Arc::new(Self { name, records: subject.source_records.clone(), links: subject.links.clone() })
    }
}

impl Link {
    /// A link without dates.
    pub const fn new(relation: Slug, name: String, record: Option<SourceRecord>) -> Self {
        Self { relation, name, record, from: None, until: None }
    }

    /// Its dates.
    pub const fn period(&self) -> Period {
        Period { from: self.from, until: self.until }
    }

    /// The number that it gives as its name, or else as its record. There may be no such entry.
    pub fn number(&self) -> Option<EntryId> {
        let of_record = self.record.as_ref().map(SourceRecord::entry);
        // An official list can have a ship with such a name.
        let typed = self.name.trim().to_ascii_uppercase().parse().ok().filter(|_| of_record != Some(None));
        typed.or(of_record.flatten())
    }

    /// The proposal whose id it gives as its name. It never has that subject's name, as the proposal may be rejected.
    pub fn proposal(&self) -> Option<RecordId> {
        let id: RecordId = self.name.trim().to_ascii_uppercase().parse().ok()?;
        (id.kind() == RecordKind::Proposal).then_some(id)
    }

    /// Whether it has a name, and not only a number or the id of a proposal.
    pub fn has_name(&self) -> bool {
        self.proposal().is_none()
            && self.number().is_none_or(|number| !self.name.trim().eq_ignore_ascii_case(&number.to_string()))
    }
}

impl EntryGraph {
    /// Only the links of listed entries make ties.
    pub fn new(entries: impl IntoIterator<Item = (EntryId, LinkTargetStatus, Arc<LinkedText>)>) -> Self {
        Self::with_proposals(entries, BTreeMap::new())
    }

    /// As [`Self::new`]. A link to one of these adopted proposals can be given the number of its entry.
    pub fn with_proposals(
        entries: impl IntoIterator<Item = (EntryId, LinkTargetStatus, Arc<LinkedText>)>,
        adopted: BTreeMap<RecordId, EntryId>,
    ) -> Self {
        let entry = |(id, standing, text)| {
            let text = if standing == LinkTargetStatus::Annulled { Arc::default() } else { text };
            (id, (standing, text))
        };
        let mut network = Self { entries: entries.into_iter().map(entry).collect(), adopted, ..Self::default() };
        for (id, (standing, _)) in &network.entries {
            if let LinkTargetStatus::MergedInto(into) = standing {
                network.mergers.add(id.clone(), into.clone());
            }
        }
        let mut holders: HashMap<_, BTreeSet<_>> = HashMap::new();
        for (id, (_, text)) in &network.entries {
            for record in &text.records {
                holders.entry(record.clone()).or_default().extend(network.after_merges(id).cloned());
            }
        }
        Self { holders, ..network }.with_ties_of(&[EndStatus::Listed])
    }

    /// The same network, in which delisted entries have ties, too: those of their last texts, and those to them.
    #[must_use]
    pub fn including_delisted(self) -> Self {
        self.with_ties_of(&[EndStatus::Listed, EndStatus::Delisted])
    }

    /// Makes the ties of the entries that have one of these statuses. A merged entry has none.
    fn with_ties_of(self, statuses: &[EndStatus]) -> Self {
        let mut ties: BTreeMap<EntryId, StatedTies> = BTreeMap::new();
        for (id, (_, text)) in self.entries.iter().filter(|(id, _)| self.after_merges(id) == Some(id)) {
            let Some(own) = self.end(id).filter(|own| statuses.contains(&own.status)) else { continue };
            for tie in self.stated_ties(text) {
                match &tie.end.entry {
                    Some(other) if other == id => continue,
                    Some(other) if statuses.contains(&tie.end.status) => {
                        ties.entry(other.clone()).or_default().of_others.push(tie.back_to(own.clone()));
                    }
                    _ => {}
                }
                ties.entry(id.clone()).or_default().own.push(tie);
            }
        }
        Self { ties: ties.into_iter().map(|(id, ties)| (id, ties.joined())).collect(), ..self }
    }

    /// INVARIANT: a link to a proposal makes no tie until the states have adopted its number. So no id is shown as a
    /// name, and a node shows the same network as the published list.
    fn stated_ties<'a>(&'a self, text: &'a LinkedText) -> impl Iterator<Item = Tie> + 'a {
        text.links.iter().filter(|link| link.proposal().is_none()).map(|link| self.tie_of(link))
    }

    /// The proposals that an entry's text links to, and that are listed by now, each with its entry.
    pub fn listed_proposals(&self, entry: &EntryId) -> BTreeMap<RecordId, EntryId> {
        let links = self.entries.get(entry).into_iter().flat_map(|(_, text)| &text.links);
        let listed = |link: &Link| {
            let proposal = link.proposal()?;
            Some((proposal, self.end_of(link).entry.filter(|other| self.is_listed(other) && other != entry)?))
        };
        links.filter_map(listed).collect()
    }

    /// Whether the text of an entry has published the id of this proposal in a link.
    pub fn has_link_to(&self, proposal: RecordId) -> bool {
        self.entries.values().flat_map(|(_, text)| &text.links).any(|link| link.proposal() == Some(proposal))
    }

    /// A link, as the entry that has it sees it.
    pub fn tie_of(&self, link: &Link) -> Tie {
        Tie { relation: Relation::of(link.relation.as_str()), end: self.end_of(link), period: link.period() }
    }

    /// The network of a proven list.
    pub fn of(list: &PublicList) -> Self {
        Self::new(list.entries().map(|entry| Self::part_of(list, entry)))
    }

    /// An entry of a proven list, for [`Self::new`].
    pub fn part_of(list: &PublicList, entry: &PublicEntry) -> (EntryId, LinkTargetStatus, Arc<LinkedText>) {
        let standing = match &entry.status {
            _ if list.is_annulled(&entry.id) => LinkTargetStatus::Annulled,
            PublishedStatus::Listed => LinkTargetStatus::Listed,
            PublishedStatus::Merged(into) => LinkTargetStatus::MergedInto(into.clone()),
            _ => LinkTargetStatus::Delisted,
        };
        let text = entry.whole_text().map(|part| LinkedText::of(&part.subject));
        (entry.id.clone(), standing, text.unwrap_or_default())
    }

    /// An entry's ties by relation, status and name. A former entry has none, but see [`Self::including_delisted`].
    pub fn ties(&self, entry: &EntryId) -> &[Tie] {
        self.ties.get(entry).map_or(&[], Vec::as_slice)
    }

    /// As [`Self::ties`]. For a delisted entry, its own links and those that listed entries have to it.
    pub fn ties_also_if_delisted(&self, entry: &EntryId) -> Vec<Tie> {
        let Some((LinkTargetStatus::Delisted, text)) = self.entries.get(entry) else {
            return self.ties(entry).to_vec();
        };
        let own = self.stated_ties(text).filter(|tie| tie.end.entry.as_ref() != Some(entry)).collect();
        let mut ties = StatedTies { own, of_others: Vec::new() };
        for (other, theirs) in &self.ties {
            for tie in theirs.iter().filter(|tie| tie.end.entry.as_ref() == Some(entry)) {
                ties.of_others.extend(self.end(other).map(|end| tie.back_to(end)));
            }
        }
        ties.joined()
    }

    /// The ties of each relation, the fewest first, so that a director is not lost behind the staff.
    pub fn by_relation(ties: &[Tie]) -> impl Iterator<Item = (&Relation, &[Tie])> {
        let mut groups = Vec::from_iter(ties.chunk_by(|a, b| a.relation == b.relation));
        groups.sort_by_key(|ties| ties.len());
        groups.into_iter().filter_map(|ties| Some((&ties.first()?.relation, ties)))
    }

    /// The entry that stands for this number now. `None` if there is no such number.
    pub fn end(&self, entry: &EntryId) -> Option<End> {
        let id = self.after_merges(entry)?;
        let (standing, text) = self.entries.get(id)?;
        let status = match standing {
            LinkTargetStatus::Listed => EndStatus::Listed,
            LinkTargetStatus::Annulled => EndStatus::Annulled,
            LinkTargetStatus::Delisted | LinkTargetStatus::MergedInto(_) => EndStatus::Delisted,
        };
        let name = if text.name.is_empty() { id.to_string() } else { text.name.clone() };
        Some(End { status, name, entry: Some(id.clone()) })
    }

    /// For each delisted entry, the listed entries that have one of its official records.
    pub fn relistings(&self) -> BTreeMap<EntryId, BTreeSet<EntryId>> {
        let mut relistings: BTreeMap<EntryId, BTreeSet<EntryId>> = BTreeMap::new();
        for holders in self.holders.values() {
            for former in holders.iter().filter(|id| !self.is_listed(id)) {
                let listed = holders.iter().filter(|id| self.is_listed(id));
                relistings.entry(former.clone()).or_default().extend(listed.cloned());
            }
        }
        relistings
    }

    /// Where a link leads: by its number, by its adopted proposal, or by an official record that only one entry has.
    pub fn end_of(&self, link: &Link) -> End {
        let by_record = || only_holder(self.holders.get(link.record.as_ref()?)?, |id| self.is_listed(id));
        let by_proposal = || self.adopted.get(&link.proposal()?).cloned();
        let found = link.number().or_else(by_proposal).or_else(by_record).and_then(|entry| self.end(&entry));
        found.unwrap_or_else(|| End { status: EndStatus::NameOnly, name: link.name.clone(), entry: None })
    }

    /// Gives each link that leads to an entry its number in place of its name and record. Returns whether any has changed.
    pub fn number(&self, links: &mut Vec<Link>) -> bool {
        let before = std::mem::take(links);
        for link in &before {
            let Some(entry) = self.end_of(link).entry.map(|found| link.number().unwrap_or(found)) else {
                links.push(link.clone());
                continue;
            };
            let record = Some(SourceRecord::of_entry(&entry));
            let numbered = Link { name: entry.to_string(), record, ..link.clone() };
            links.extend(Some(numbered).filter(|numbered| !links.contains(numbered)));
        }
        *links != before
    }

    /// Checks the links of a text that is to be tabled.
    ///
    /// # Errors
    /// The links to a number that does not exist, to an annulled entry, or to the subject itself.
    pub fn check(&self, subject: &Subject, amends: Option<&EntryId>) -> Result<(), Violations> {
        let mut violations = Violations::default();
        for (at, link) in subject.links.iter().enumerate() {
            let End { status, entry, .. } = self.end_of(link);
            let of_list = link.record.as_ref().filter(|record| record.list.as_str() == SourceRecord::AGREED);
            let number = link.number().or(link.proposal().and(entry.clone()));
            let number = number.map(|it| it.to_string()).or_else(|| of_list.map(|it| it.id.clone()));
            let is_own = link.record.as_ref().is_some_and(|record| subject.source_records.contains(record));
            let problem = match (status, number) {
                (EndStatus::NameOnly, Some(entry)) => FieldProblem::LinkToNothing { entry },
                (EndStatus::Annulled, Some(entry)) => FieldProblem::LinkToAnnulled { entry },
                _ if is_own || (entry.is_some() && entry.as_ref() == amends) => FieldProblem::LinkToItself,
                _ => continue,
            };
            violations.push(format!("subject.links[{at}]"), problem);
        }
        violations.into_result()
    }

    fn is_listed(&self, id: &EntryId) -> bool {
        matches!(self.entries.get(id), Some((LinkTargetStatus::Listed, _)))
    }

    /// `None` if there is no such entry.
    fn after_merges<'a>(&'a self, id: &'a EntryId) -> Option<&'a EntryId> {
        Some(self.mergers.survivor(id)).filter(|id| self.entries.contains_key(id))
    }
}

/// The one that a link means, of the entries that have its official record. Listed entries count before former ones.
pub fn only_holder(holders: &BTreeSet<EntryId>, is_listed: impl Fn(&EntryId) -> bool) -> Option<EntryId> {
    let mut listed = holders.iter().filter(|id| is_listed(id));
    match (listed.next(), listed.next()) {
        (Some(only), None) => Some(only.clone()),
        _ => holders.first().filter(|_| holders.len() == 1).cloned(),
    }
}

/// Whether [`EntryGraph::number`] can have made `after` of `before`, in some network.
pub fn are_numbered(before: &[Link], after: &[Link]) -> bool {
    let becomes = |old: &Link, new: &Link| {
        let has_no_number_yet = old.record.is_some() || old.proposal().is_some();
        let can_lead_there = old.number().map_or(has_no_number_yet, |number| Some(number) == new.number());
        let is_otherwise_same = *new == Link { name: new.name.clone(), record: new.record.clone(), ..old.clone() };
        old == new || (is_otherwise_same && !new.has_name() && can_lead_there)
    };
    after.len() <= before.len()
        && before.iter().all(|old| after.iter().any(|new| becomes(old, new)))
        && after.iter().all(|new| before.iter().any(|old| becomes(old, new)))
}

#[cfg(test)]
mod tests;
