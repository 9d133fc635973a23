//! Finds the subjects that a rule selects. A subject is identified by its position in [`Groups::all`].

use std::collections::{HashMap, HashSet};

use super::rules::{Concern, Exclude};
use crate::official::same_subject::{Group, Groups};
use crate::subjects::subject::{Programme, SourceRecord};
use crate::text::phrases::Phrase;
use crate::values::edtf::{DateRange, PartialDate};

/// Made in one pass over the records. Only a rule by text needs another pass.
pub(super) struct Index<'a> {
    groups: &'a Groups,
    /// For each code in lower case.
    programmes: HashMap<String, Vec<ProgrammeRecord<'a>>>,
    /// For each title in lower case.
    acts: HashMap<String, Vec<usize>>,
    /// In both directions, because a link can be in the records of either subject.
    links: HashMap<Target<'a>, Vec<Target<'a>>>,
    /// For each excluded subject, the index of the first rule that excludes it.
    pub(super) excluded: HashMap<usize, usize>,
}

/// A record under a programme.
struct ProgrammeRecord<'a> {
    subject: usize,
    authority: &'a str,
    on: Option<PartialDate>,
}

impl<'a> Index<'a> {
    pub(super) fn new(groups: &'a Groups, exclude: &[Exclude]) -> Self {
        let mut index = Self {
            groups,
            programmes: HashMap::new(),
            acts: HashMap::new(),
            links: HashMap::new(),
            excluded: HashMap::new(),
        };
        for (i, rule) in exclude.iter().enumerate() {
            if let Some(subject) = groups.position(&rule.record) {
                index.excluded.entry(subject).or_insert(i);
            }
        }
        for (subject, group) in groups.all().iter().enumerate() {
            for profile in group.profiles() {
                for Programme { authority, code } in profile.programmes() {
                    let listing = ProgrammeRecord { subject, authority, on: profile.listed_on() };
                    index.programmes.entry(code.to_lowercase()).or_default().push(listing);
                }
                for act in profile.legal_basis() {
                    index.acts.entry(act.to_lowercase()).or_default().push(subject);
                }
                for link in profile.links() {
                    let (own, other) = (Target::Subject(subject), Target::of(link, groups));
                    index.links.entry(own).or_default().push(other);
                    index.links.entry(other).or_default().push(own);
                }
            }
        }
        index
    }

    /// In ascending order, each once, with those that are excluded.
    pub(super) fn subjects(&self, concern: &'a Concern) -> Vec<usize> {
        let mut subjects: Vec<usize> = match concern {
            Concern::Programme(programme) => self.under(programme, None),
            Concern::Listed(programme, period) => self.under(programme, Some(*period)),
            Concern::LegalBasis(text) => {
                let text = text.to_lowercase();
                let acts = self.acts.iter().filter(|(act, _)| act.contains(&text));
                acts.flat_map(|(_, subjects)| subjects).copied().collect()
            }
            Concern::Text(spellings) => self.mentioning(spellings),
            Concern::LinkedTo(record) => self.linked(record, 1),
            Concern::LinkedWithin(record, steps) => self.linked(record, *steps),
            Concern::Record(record) => self.groups.position(record).into_iter().collect(),
        };
        subjects.sort_unstable();
        subjects.dedup();
        subjects
    }

    fn under(&self, programme: &Programme, period: Option<DateRange>) -> Vec<usize> {
        let authority = programme.authority.to_lowercase();
        let listings = self.programmes.get(&programme.code.to_lowercase()).into_iter().flatten();
        listings
            .filter(|listing| authority == "*" || listing.authority.to_lowercase() == authority)
            .filter(|listing| period.is_none_or(|period| listing.on.is_some_and(|date| is_within(date, period))))
            .map(|listing| listing.subject)
            .collect()
    }

    fn mentioning(&self, spellings: &[String]) -> Vec<usize> {
        let phrases: Vec<Phrase> = spellings.iter().filter_map(|spelling| Phrase::new(spelling)).collect();
        let mentions = |group: &Group| {
            group.profiles().iter().any(|profile| phrases.iter().any(|phrase| profile.mentions(phrase)))
        };
        self.groups.all().iter().enumerate().filter(|(_, group)| mentions(group)).map(|(subject, _)| subject).collect()
    }

    /// A breadth-first search.
    fn linked(&self, record: &'a SourceRecord, steps: u8) -> Vec<usize> {
        let start = Target::of(record, self.groups);
        let (mut seen, mut frontier, mut subjects) = (HashSet::from([start]), vec![start], Vec::new());
        for _ in 0..steps {
            let neighbours = frontier.iter().filter_map(|target| self.links.get(target)).flatten().copied();
            frontier = neighbours.filter(|target| seen.insert(*target)).collect();
            subjects.extend(frontier.iter().filter_map(Target::subject));
            frontier.retain(|target| target.subject().is_none_or(|subject| !self.excluded.contains_key(&subject)));
        }
        subjects
    }
}

/// A month or a year counts only if all of it is in the period.
fn is_within(date: PartialDate, period: DateRange) -> bool {
    let ((first, last), (from, to)) = (DateRange::single(date).span(), period.span());
    from <= first && last <= to
}

/// The target of a link: a known subject, or a record in a list that was not imported.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Target<'a> {
    Subject(usize),
    Unknown(&'a SourceRecord),
}

impl<'a> Target<'a> {
    fn of(record: &'a SourceRecord, groups: &Groups) -> Self {
        groups.position(record).map_or(Self::Unknown(record), Self::Subject)
    }

    fn subject(&self) -> Option<usize> {
        match self {
            Self::Subject(subject) => Some(*subject),
            Self::Unknown(_) => None,
        }
    }
}
