//! Finds the earlier decisions that cannot be true together with a new one.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::official::same_subject::evidence::Reason;
use crate::official::same_subject::groups::{Decision, Group, Groups};
use crate::subjects::subject::SourceRecord;

/// Why a decision cannot take effect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Contradiction {
    /// It contradicts earlier decisions.
    Decisions {
        /// Without these, the new decision takes effect. Never empty.
        decisions: Vec<Decision>,
        /// Other pairs of records that are one subject, and connect these decisions with the new one.
        through: Vec<[SourceRecord; 2]>,
    },
    /// It would join two entries of the agreed list. Only the members can do that.
    Entries([SourceRecord; 2]),
}

pub(super) fn find(groups: &Groups, earlier: &[Decision], new: &Decision) -> Option<Contradiction> {
    let has_effect = |Decision { a, b, .. }: &&Decision| {
        groups.position(a).and(groups.position(b)).is_some()
            && !groups.ignored().iter().any(|it| it.records.each_ref() == [a, b])
    };
    let (same, different): (Vec<&Decision>, Vec<&Decision>) =
        earlier.iter().filter(has_effect).partition(|decision| decision.is_same);
    let decided: Vec<Link<'_>> = same.into_iter().map(|it| Link { ends: [&it.a, &it.b], decision: Some(it) }).collect();
    let joins = groups.all().iter().flat_map(Group::joins).filter(|join| !matches!(join.because, Reason::Decided(_)));
    let pairs = joins.flat_map(|join| join.records.iter().zip(join.records.iter().skip(1)));
    let automatic: Vec<Link<'_>> = pairs.map(|(a, b)| Link { ends: [a, b], decision: None }).collect();
    let all = [decided.as_slice(), &automatic].concat();

    let (mut decisions, mut through) = (Vec::new(), BTreeSet::new());
    if new.is_same {
        let sides = [ConnectedRecords::from(&new.a, &all), ConnectedRecords::from(&new.b, &all)];
        let [a, b] = sides.each_ref().map(|side| side.entry(groups));
        if let Some((a, b)) = a.zip(b).filter(|(a, b)| a != b) {
            return Some(Contradiction::Entries([a.clone(), b.clone()]));
        }
        let path = |record| sides.iter().find_map(|side| side.path_to(record));
        for decision in different {
            if let Some((one, other)) = path(&decision.a).zip(path(&decision.b)) {
                decisions.push(decision.clone());
                through.extend(one.iter().chain(&other).map(|link| link.ends));
            }
        }
    } else {
        // A person may overrule automatic evidence. It only counts as a part of a chain of decisions.
        let mut links =
            if ConnectedRecords::from(&new.a, &automatic).path_to(&new.b).is_some() { decided } else { all };
        // Each of these paths has a decision, so each round removes a link.
        while let Some(path) = ConnectedRecords::from(&new.a, &links).path_to(&new.b).filter(|path| !path.is_empty()) {
            decisions.extend(path.iter().filter_map(|link| link.decision.cloned()));
            through.extend(path.iter().filter(|link| link.decision.is_none()).map(|link| link.ends));
            links.retain(|link| link.decision.is_none() || !path.contains(link));
        }
    }
    let through = through.into_iter().map(|ends| ends.map(SourceRecord::clone)).collect();
    (!decisions.is_empty()).then_some(Contradiction::Decisions { decisions, through })
}

/// Two records that are one subject.
#[derive(Clone, Copy, PartialEq)]
struct Link<'a> {
    ends: [&'a SourceRecord; 2],
    /// `None` if they were joined automatically.
    decision: Option<&'a Decision>,
}

/// The records that links connect with a first one. Each of the others has the record before it on a shortest path, and their link.
struct ConnectedRecords<'a>(BTreeMap<&'a SourceRecord, Option<(&'a SourceRecord, Link<'a>)>>);

impl<'a> ConnectedRecords<'a> {
    fn from(first: &'a SourceRecord, links: &[Link<'a>]) -> Self {
        let (mut reached, mut waiting) = (BTreeMap::from([(first, None)]), VecDeque::from([first]));
        while let Some(record) = waiting.pop_front() {
            for link in links.iter().filter(|link| link.ends.contains(&record)) {
                for end in link.ends {
                    reached.entry(end).or_insert_with(|| {
                        waiting.push_back(end);
                        Some((record, *link))
                    });
                }
            }
        }
        Self(reached)
    }

    /// The entry among these records, or else one that has lost them because it mixes two subjects.
    fn entry(&self, groups: &'a Groups) -> Option<&'a SourceRecord> {
        let is_entry = |record: &&SourceRecord| record.entry().is_some();
        let has_lost = |entry: &&SourceRecord| {
            groups.named_by(entry).iter().any(|record| self.0.contains_key(record)) && groups.mixed_in(entry).is_some()
        };
        let lost = || groups.all().iter().flat_map(Group::records).filter(is_entry).find(has_lost);
        self.0.keys().copied().find(is_entry).or_else(lost)
    }

    fn path_to(&self, record: &SourceRecord) -> Option<Vec<Link<'a>>> {
        let steps = std::iter::successors(*self.0.get(record)?, |(before, _)| *self.0.get(before)?);
        Some(steps.map(|(_, link)| link).collect())
    }
}
