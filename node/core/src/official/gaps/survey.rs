//! Finds the gaps that can be seen from the profiles of records.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::{AttachedMeasure, Entry, EntryId, MeasureStanding};
use crate::members::member::MemberId;
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::listings::Listings;
use crate::official::gaps::revision::Revision;
use crate::official::gaps::wrong_matches;
use crate::official::same_subject::{Group, Groups, Profile};
use crate::official::scope::Scope;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{Slug, SourceRecord};
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// The data to compare.
#[derive(Debug, Clone, Copy)]
pub struct Survey<'a> {
    /// Every subject on the official lists and on the agreed list.
    pub groups: &'a Groups,
    /// The rules for what concerns the coalition.
    pub scope: &'a Scope,
    /// The entries of the agreed list. Those that are off the list are ignored.
    pub entries: &'a [&'a Entry],
    /// The delisted entries on which a measure is in force, each with its text.
    pub former: &'a [(&'a Entry, &'a PublicPart)],
    /// The members that take part.
    pub members: &'a [Contributor],
    /// For each official list, the member whose measures it contains: `au-dfat` is AU's. Lists of no member, such as the UN's, are left
    /// out.
    pub whose: &'a BTreeMap<Slug, MemberId>,
    /// The lists that no longer count.
    pub retired: &'a BTreeSet<Slug>,
    /// The lists whose last import had all programmes and all rows, each with the day of its first snapshot.
    pub whole: &'a BTreeMap<Slug, PartialDate>,
    /// The present list time.
    pub now: Timestamp,
}

/// What a member contributes to the list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Contributor {
    pub member: MemberId,
    /// Bodies whose measures it carries out, such as `EU`. Their measures count as its own.
    pub implements: Vec<MemberId>,
    /// Whether it has ever tabled a proposal.
    pub has_proposed: bool,
}

impl Survey<'_> {
    /// The gaps that need no texts, except duplicate entries. A delisted subject is a missing entry here.
    pub fn gaps(&self) -> Vec<Gap> {
        let mut gaps = self.missing_entries();
        for (entry, part) in self.former {
            let listings = Listings::of_former(part, self.groups);
            gaps.extend(self.members.iter().filter_map(|member| self.delisted_at_source(entry, &listings, member)));
        }
        for entry in self.entries.iter().copied().filter(|entry| entry.is_listed()) {
            if let Some(group) = &Listings::of_entry(entry, self.groups) {
                // A measure that begins later is not missing.
                let without = self.members.iter().filter(|it| self.measure(entry, it.member).is_none());
                gaps.extend(without.filter_map(|member| self.missing_measure(entry, group, member)));
                let measures = self.members.iter().filter_map(|member| self.delisted_at_source(entry, group, member));
                let mut removals: Vec<Gap> = measures.collect();
                removals.extend(self.dropped_by_lists(entry, group, &removals));
                removals.extend(self.lacking_on_lists(entry, group, &removals));
                gaps.extend(removals);
            }
            gaps.extend(self.no_measure_left(entry));
            gaps.extend(self.review_due(entry));
            gaps.extend(wrong_matches::of(entry, self.groups));
        }
        gaps.extend(self.members.iter().filter_map(|member| self.no_contribution(member)));
        gaps
    }

    /// For each entry with a measure of this member, a gap that names the records on which that measure stands.
    pub fn measures_of(&self, member: MemberId) -> Vec<Gap> {
        let Some(contributor) = self.members.iter().find(|it| it.member == member) else { return Vec::new() };
        let has_measure = |entry: &Entry| entry.unended().any(|it| it.member == member);
        let listed = self.entries.iter().filter(|entry| entry.is_listed() && has_measure(entry));
        let listed = listed.filter_map(|entry| Some((*entry, Listings::of_entry(entry, self.groups)?)));
        let former = self.former.iter().filter(|(entry, _)| has_measure(entry));
        let former = former.map(|(entry, part)| (*entry, Listings::of_former(part, self.groups)));
        let standing =
            listed.chain(former).filter(|(entry, it)| self.delisted_at_source(entry, it, contributor).is_none());
        standing
            .filter_map(|(entry, listings)| {
                let (records, _) = self.own_records(entry, &listings, contributor)?;
                Some(about(entry, &listings, GapKind::MissingMeasure, member, records, String::new()))
            })
            .collect()
    }

    fn missing_entries(&self) -> Vec<Gap> {
        let standings = self.scope.apply(self.groups);
        let listed: BTreeSet<&EntryId> =
            self.entries.iter().filter(|entry| entry.is_listed()).map(|entry| &entry.id).collect();
        let contested =
            wrong_matches::subjects_of_contested(self.entries.iter().copied().filter(|it| it.is_listed()), self.groups);
        let is_contested = |record| self.groups.position(record).is_some_and(|at| contested.contains(&at));
        let is_covered = |group| {
            Group::entry(group).is_some_and(|entry| listed.contains(&entry)) || group.records().any(is_contested)
        };
        let in_scope = self.groups.all().iter().zip(standings).filter(|(_, standing)| standing.is_in_scope());
        let missing = in_scope.filter(|(group, _)| !is_covered(*group)).filter_map(|(group, _)| {
            let listings = Listings::of(group);
            let records = listings.records(|p| self.is_live(p));
            let id = GapId::of_subject(records.first()?);
            let members = self.members_of(&records);
            Some(Gap {
                kind: GapKind::MissingEntry,
                entry: None,
                subject: group.name().to_owned(),
                what: format!("{}, and not on the agreed list", self.sanctioned(&listings)),
                records,
                members,
                detail: None,
                known_as: listings.records(|_| true).iter().map(GapId::of_subject).collect(),
                remedy: None,
                revision: Revision::default(),
                since: None,
                caused: None,
                change: None,
                concerns_proposer: false,
                id,
            })
        });
        missing.collect()
    }

    /// Who sanctions a subject now, and who only from a later day.
    fn sanctioned(&self, group: &Listings<'_>) -> String {
        let begins = |p: &Profile| p.listed_on().filter(|day| self.is_live(p) && day.is_after(self.now));
        let by = |records: &[SourceRecord]| {
            let members: Vec<String> = self.members_of(records).iter().map(ToString::to_string).collect();
            if members.is_empty() { String::new() } else { format!(" by {}", members.join(", ")) }
        };
        let now = group.records(|p| self.is_live(p) && begins(p).is_none());
        let now = (!now.is_empty()).then(|| format!("sanctioned{}", by(&now)));
        let later = group.profiles.iter().filter_map(|p| {
            let from = begins(p)?.in_words();
            Some(format!("to be sanctioned{} from {from}", by(std::slice::from_ref(p.record()))))
        });
        now.into_iter().chain(later).collect::<Vec<_>>().join(", ")
    }

    /// The records that a member's measure would stand on, and whose they are.
    fn own_records(
        &self,
        entry: &Entry,
        group: &Listings<'_>,
        contributor: &Contributor,
    ) -> Option<(Vec<SourceRecord>, MemberId)> {
        // A body that is a member itself attaches its own measure.
        let is_member = |body: &MemberId| self.members.iter().any(|other| other.member == *body);
        let bodies = contributor.implements.iter().copied();
        let bodies = bodies.filter(|body| !is_member(body) && self.measure(entry, *body).is_none());
        let records_of = |whose| (group.records(|p| self.is_live(p) && self.is_of(p, whose)), whose);
        std::iter::once(contributor.member).chain(bodies).map(records_of).find(|(records, _)| !records.is_empty())
    }

    fn missing_measure(&self, entry: &Entry, group: &Listings<'_>, contributor: &Contributor) -> Option<Gap> {
        let member = contributor.member;
        let (records, whose) = self.own_records(entry, group, contributor)?;
        let carried_out =
            if whose == member { String::new() } else { format!(", which carries out {whose}'s measures") };
        let names_nothing = |measure: &AttachedMeasure| {
            measure.member == member
                && measure.measure.standing(measure.ended, self.now) == MeasureStanding::ImposesNothing
        };
        let what = if entry.measures.iter().any(names_nothing) {
            format!("{member}'s measure {}{carried_out}, although {whose} lists it", MeasureStanding::ImposesNothing)
        } else {
            format!("no measure of {member}{carried_out}, although {whose} lists it")
        };
        let gap = about(entry, group, GapKind::MissingMeasure, member, records, what);
        let Some(ended) = entry.last_end(member, self.now) else { return Some(gap) };
        // Measures that ended with their own list's record decide nothing about another list's.
        let is_dropped = |p: &&&Profile| !self.is_live(p) && gap.records.iter().all(|it| it.list != p.record().list);
        let dropped = Vec::from_iter(group.profiles.iter().filter(is_dropped).map(|p| p.record().id.as_str()));
        let mut own = entry.measures.iter().filter(|it| it.member == member);
        if own.all(|it| it.measure.reference.as_deref().is_some_and(|cited| dropped.contains(&cited))) {
            return Some(gap);
        }
        let is_later = |p: &Profile| p.listed_on().is_some_and(|day| ended.is_earlier(day));
        let listed_again = group.records(|p| gap.records.contains(p.record()) && is_later(p));
        if !listed_again.is_empty() {
            return Some(Gap { records: listed_again, ..gap });
        }
        let what = format!("{}; its measure ended on {ended}, and the list has no later day", gap.what);
        Some(Gap { what, remedy: Some(Remedy::Reconsider), since: Some(ended), ..gap })
    }

    fn delisted_at_source(&self, entry: &Entry, group: &Listings<'_>, contributor: &Contributor) -> Option<Gap> {
        let member = contributor.member;
        let standing = self.measure(entry, member)?;
        let is_own = |list: &Slug| {
            self.whose.get(list).is_some_and(|whose| *whose == member || contributor.implements.contains(whose))
        };
        let unended = entry.unended().filter(|it| it.member == member).map(|it| &it.measure);
        let unended = Vec::from_iter(unended.filter(|it| !it.standing(None, self.now).is_over()));
        let can_bear = |p: &Profile| unended.iter().any(|measure| p.can_bear(measure));
        let own = || group.profiles.iter().copied().filter(|p| is_own(&p.record().list) && can_bear(p));
        if own().any(|p| self.is_live(p)) {
            return None;
        }
        let is_retired = |p: &&Profile| self.retired.contains(&p.record().list);
        let closed = own().find(|p| p.is_on_its_list()).map(|p| &p.record().list);
        let last = own().filter(|p| closed.is_none() || !is_retired(p)).filter_map(Profile::delisted_on).max();
        let mut lists = self.whose.keys().filter(|list| is_own(list) && !self.retired.contains(*list)).peekable();
        let why = match (last, closed) {
            (Some(last), _) => format!("its list has the subject no more since {last}"),
            // Without a successor nothing is known.
            (None, Some(list)) if lists.peek().is_some() => format!("{list} is closed, and no list in use has it"),
            (None, _) => {
                // Nobody knows when the list removed it, so only a person ends the measure.
                let records: Vec<SourceRecord> = self.lacking(group).filter(|it| is_own(&it.list)).cloned().collect();
                let what = format!("{member}'s measure is {standing}, and its list does not have {}", records.first()?);
                return Some(about(entry, group, GapKind::DelistedAtSource, member, records, what));
            }
        };
        let was_on = |list: &Slug| closed.is_some() || own().any(|p| p.record().list == *list);
        let is_partial = lists.any(|list| !self.whole.contains_key(list) && was_on(list));
        let last = last.unwrap_or(PartialDate::of_day(self.now));
        let later = unended.iter().map(|it| it.from).filter(|from| last.is_earlier(*from)).max();
        // Of several measures, only a person can tell which ones stood on the list.
        let is_clear = later.is_none() && unended.len() == 1;
        let remedy = if is_partial { Some(Remedy::ImportWhole) } else { is_clear.then_some(Remedy::EndMeasures) };
        let doubt = if is_partial { "; only part of that list was imported, so it may still be there" } else { "" };
        let what = format!("{member}'s measure is {standing}, and {why}{doubt}");
        let gone = own().map(|p| p.record().clone());
        let gap = about(entry, group, GapKind::DelistedAtSource, member, gone.collect(), what);
        Some(Gap { remedy, since: later.or(Some(last)), ..gap })
    }

    /// Every member is asked, because the proposer may be the one that has lost interest.
    fn no_measure_left(&self, entry: &Entry) -> Option<Gap> {
        entry.has_no_measure_left(self.now).then(|| {
            let id = GapId::of(GapKind::NoMeasureLeft, &[&entry.id.to_string(), &entry.measures.len().to_string()]);
            let what = "all measures on it have ended, and it is still on the agreed list".to_owned();
            Gap {
                members: self.members.iter().map(|it| it.member).collect(),
                remedy: Some(Remedy::Review),
                ..Gap::of_entry(GapKind::NoMeasureLeft, id, &entry.id, self.name_of(entry), what)
            }
        })
    }

    fn name_of(&self, entry: &Entry) -> &str {
        self.groups.of(&SourceRecord::of_entry(&entry.id)).map_or("", Group::name)
    }

    /// Its proposer, or all members if that no longer takes part.
    fn keepers_of(&self, entry: &Entry) -> BTreeSet<MemberId> {
        let all = BTreeSet::from_iter(self.members.iter().map(|it| it.member));
        if all.contains(&entry.proposer) { BTreeSet::from([entry.proposer]) } else { all }
    }

    fn is_live(&self, profile: &Profile) -> bool {
        profile.is_on_its_list() && !self.retired.contains(&profile.record().list)
    }

    /// The lists that had the subject of an entry and have removed it. Lists on which a member's measure is based are left out, because
    /// `measures` contains these gaps.
    fn dropped_by_lists(&self, entry: &Entry, group: &Listings<'_>, measures: &[Gap]) -> Vec<Gap> {
        let mut dropped: BTreeMap<&Slug, (bool, Option<PartialDate>, Vec<SourceRecord>)> = BTreeMap::new();
        for profile in &group.profiles {
            let (is_there, last, records) = dropped.entry(&profile.record().list).or_default();
            *is_there |= profile.is_on_its_list();
            *last = (*last).max(profile.delisted_on());
            records.push(profile.record().clone());
        }
        let is_told =
            |records: &[SourceRecord]| measures.iter().any(|gap| records.iter().any(|r| gap.records.contains(r)));
        let gone = dropped.into_iter().filter(|(_, (is_there, _, records))| !is_there && !is_told(records));
        // Members knew about removals that happened before they decided, unless their text still names the record.
        let own = SourceRecord::of_entry(&entry.id);
        let text = self.groups.of(&own).and_then(|group| group.profiles().iter().find(|it| *it.record() == own));
        let is_named = |record: &SourceRecord| text.is_some_and(|text| text.references().contains(record));
        let gone = gone.filter(|(_, (_, last, records))| {
            last.is_some_and(|last| !last.is_before(entry.listed_at)) || records.iter().any(is_named)
        });
        let gap = |(list, (_, last, records)): (&Slug, (bool, Option<PartialDate>, Vec<SourceRecord>))| {
            let what = format!("{list} has it no more since {}", last?);
            Some(self.gap_for_review(entry, group, list, records, last?, what))
        };
        gone.filter_map(gap).collect()
    }

    /// The cited records that their lists lack, although this node has those whole.
    fn lacking<'b>(&self, group: &Listings<'b>) -> impl Iterator<Item = &'b SourceRecord> {
        let is_in_use = |list: &Slug| self.whole.contains_key(list) && !self.retired.contains(list);
        group.unseen.iter().copied().filter(move |record| is_in_use(&record.list))
    }

    /// The same as [`Self::dropped_by_lists`], for what a list removed before this node's first import.
    fn lacking_on_lists(&self, entry: &Entry, group: &Listings<'_>, told: &[Gap]) -> Vec<Gap> {
        let mut lacking: BTreeMap<&Slug, Vec<SourceRecord>> = BTreeMap::new();
        for record in self.lacking(group) {
            lacking.entry(&record.list).or_default().push(record.clone());
        }
        lacking.retain(|list, _| told.iter().flat_map(|gap| &gap.records).all(|record| record.list != **list));
        let gap = |(list, records): (&Slug, Vec<SourceRecord>)| {
            let since = *self.whole.get(list)?;
            let what = format!("{} is not on its list, which this node has since {since}", records.first()?);
            Some(self.gap_for_review(entry, group, list, records, since, what))
        };
        lacking.into_iter().filter_map(gap).collect()
    }

    /// The member that proposed the entry must decide whether it can stay without a list.
    fn gap_for_review(
        &self,
        entry: &Entry,
        group: &Listings<'_>,
        list: &Slug,
        records: Vec<SourceRecord>,
        since: PartialDate,
        what: String,
    ) -> Gap {
        let id = GapId::of(GapKind::DelistedAtSource, &[&entry.id.to_string(), list.as_str()]);
        Gap {
            records,
            members: self.keepers_of(entry),
            remedy: Some(Remedy::Review),
            since: Some(since),
            ..Gap::of_entry(GapKind::DelistedAtSource, id, &entry.id, group.name, what)
        }
    }

    fn review_due(&self, entry: &Entry) -> Option<Gap> {
        (entry.review_due <= self.now).then(|| {
            // Each review has its own id.
            let id = GapId::of(GapKind::ReviewDue, &[&entry.id.to_string(), &entry.review_due.to_string()]);
            let what = format!("its review was due on {}", PartialDate::of_day(entry.review_due));
            let members = BTreeSet::from([entry.proposer]);
            Gap { members, ..Gap::of_entry(GapKind::ReviewDue, id, &entry.id, self.name_of(entry), what) }
        })
    }

    fn no_contribution(&self, contributor: &Contributor) -> Option<Gap> {
        let member = contributor.member;
        let counts = |by: MemberId| by == member || contributor.implements.contains(&by);
        let listed = || self.entries.iter().filter(|entry| entry.is_listed());
        let contributes = contributor.has_proposed
            || listed().any(|entry| {
                let measures = || entry.measures.iter().filter(|measure| counts(measure.member));
                entry.proposer == member || measures().any(|measure| self.measure(entry, measure.member).is_some())
            });
        (!contributes).then(|| Gap {
            kind: GapKind::NoContribution,
            entry: None,
            subject: member.to_string(),
            what: format!("{member} has neither proposed anything nor any measure on the list"),
            records: Vec::new(),
            members: BTreeSet::from([member]),
            detail: None,
            known_as: BTreeSet::new(),
            remedy: None,
            revision: Revision::default(),
            since: None,
            caused: None,
            change: None,
            concerns_proposer: false,
            id: GapId::of(GapKind::NoContribution, &[member.as_str()]),
        })
    }

    /// The state of a member's measure on an entry: one that is in force or, if there is none, one that begins later.
    fn measure(&self, entry: &Entry, member: MemberId) -> Option<MeasureStanding> {
        let own = entry.measures.iter().filter(|attached| attached.member == member);
        let standings: Vec<_> = own.map(|attached| attached.measure.standing(attached.ended, self.now)).collect();
        let begins = || standings.iter().find(|standing| matches!(standing, MeasureStanding::Begins(_)));
        standings.iter().find(|standing| standing.is_in_force()).or_else(begins).copied()
    }

    fn is_of(&self, profile: &Profile, member: MemberId) -> bool {
        self.whose.get(&profile.record().list) == Some(&member)
    }

    fn members_of(&self, records: &[SourceRecord]) -> BTreeSet<MemberId> {
        records.iter().filter_map(|record| self.whose.get(&record.list)).copied().collect()
    }
}

/// A gap that a member must close for an entry.
fn about(
    entry: &Entry,
    group: &Listings<'_>,
    kind: GapKind,
    member: MemberId,
    records: Vec<SourceRecord>,
    what: String,
) -> Gap {
    let id = GapId::of(kind, &[&entry.id.to_string(), member.as_str()]);
    Gap { records, members: BTreeSet::from([member]), ..Gap::of_entry(kind, id, &entry.id, group.name, what) }
}
