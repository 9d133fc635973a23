//! The rules for what concerns the coalition on official lists: programmes, legal bases, links to a subject, and single records that
//! people have included or excluded, each with the reason.

mod rules;

use std::collections::{HashMap, HashSet};

use serde::{Deserialize, Serialize};

pub use self::rules::{Concern, Exclude, Include};
use crate::canonical;
use crate::same_subject::{Group, Groups, Profile};
use crate::subject::{Programme, SourceRecord, Subject, check_prose, check_text};
use crate::violation::{FieldProblem, Violations};

/// A subject is in scope if one of its records is included and none is excluded.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scope {
    /// What concerns the coalition.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub include: Vec<Include>,
    /// What does not concern it, although a rule includes it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exclude: Vec<Exclude>,
}

/// Whether a subject is in scope, and why.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing<'a> {
    /// No rule is about it.
    Outside,
    /// The first rule that includes it.
    Included(&'a Include),
    /// The first rule that excludes it.
    Excluded(&'a Exclude),
}

impl Standing<'_> {
    pub fn is_in_scope(&self) -> bool {
        matches!(self, Self::Included(_))
    }
}

impl Scope {
    /// The most rules that include, and the most that exclude.
    pub const MAX_RULES: usize = 10_000;
    /// The largest document, as JSON.
    pub const MAX_BYTES: usize = 4 * 1024 * 1024;
    pub const BECAUSE_MAX_CHARS: usize = 2_000;

    /// Reads and checks a JSON document.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one("scope", FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES }));
        }
        let scope: Self = canonical::from_slice(bytes)?;
        scope.check()?;
        Ok(scope)
    }

    /// Checks what the types cannot ensure.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn check(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        for (field, rules) in [("include", self.include.len()), ("exclude", self.exclude.len())] {
            if rules > Self::MAX_RULES {
                violations.push(
                    field,
                    FieldProblem::TooMany { max: Self::MAX_RULES }
                        .explained(format!("{rules} rules: at most {}", Self::MAX_RULES)),
                );
            }
        }
        for (i, rule) in self.include.iter().take(Self::MAX_RULES).enumerate() {
            let (at, max) = (format!("include[{i}]"), Subject::TEXT_MAX_CHARS);
            check_prose(&mut violations, &format!("{at}.because"), &rule.because, Self::BECAUSE_MAX_CHARS);
            match &rule.concern {
                Concern::Programme(programme) => {
                    check_text(&mut violations, &format!("{at}.programme.authority"), &programme.authority, max);
                    check_text(&mut violations, &format!("{at}.programme.code"), &programme.code, max);
                }
                Concern::LegalBasis(text) => check_text(&mut violations, &format!("{at}.legal_basis"), text, max),
                Concern::LinkedTo(_) | Concern::Record(_) => {}
            }
        }
        for (i, rule) in self.exclude.iter().take(Self::MAX_RULES).enumerate() {
            let at = format!("exclude[{i}].because");
            check_prose(&mut violations, &at, &rule.because, Self::BECAUSE_MAX_CHARS);
        }
        violations.into_result()
    }

    /// The result for each subject, in the order of [`Groups::all`].
    pub fn apply<'a>(&'a self, groups: &Groups) -> Vec<Standing<'a>> {
        let rules = Rules::of(self, groups);
        groups.all().iter().enumerate().map(|(i, group)| rules.standing(groups, i, group)).collect()
    }

    /// Rules that include nobody. They may be mistyped, or about a list that was not imported.
    pub fn unused_rules(&self, groups: &Groups) -> Vec<&Include> {
        let profiles = || groups.all().iter().flat_map(Group::profiles);
        let programmes: HashSet<_> = profiles().flat_map(Profile::programmes).flat_map(keys).collect();
        let acts: HashSet<String> = profiles().flat_map(Profile::legal_basis).map(|act| act.to_lowercase()).collect();
        let is_unused = |rule: &&Include| match &rule.concern {
            Concern::Programme(programme) => !programmes.contains(&lowercase(programme)),
            Concern::LegalBasis(text) => {
                let text = text.to_lowercase();
                !acts.iter().any(|act| act.contains(&text))
            }
            Concern::LinkedTo(_) => {
                let alone = Self { include: vec![(*rule).clone()], exclude: Vec::new() };
                !alone.apply(groups).iter().any(Standing::is_in_scope)
            }
            Concern::Record(record) => groups.position(record).is_none(),
        };
        self.include.iter().filter(is_unused).collect()
    }
}

/// The rules of a scope, prepared for a fast search. A rule is identified by its index, and the first one that applies is shown.
struct Rules<'a> {
    scope: &'a Scope,
    programmes: HashMap<(String, String), usize>,
    legal_bases: Vec<(String, usize)>,
    /// For each group, the index of the rule.
    included: HashMap<usize, usize>,
    excluded: HashMap<usize, usize>,
}

impl<'a> Rules<'a> {
    fn of(scope: &'a Scope, groups: &Groups) -> Self {
        let mut rules = Self {
            scope,
            programmes: HashMap::new(),
            legal_bases: Vec::new(),
            included: HashMap::new(),
            excluded: HashMap::new(),
        };
        let mut targets: HashMap<Target<'a>, usize> = HashMap::new();
        for (i, rule) in scope.include.iter().enumerate() {
            match &rule.concern {
                Concern::Programme(programme) => drop(rules.programmes.entry(lowercase(programme)).or_insert(i)),
                Concern::LegalBasis(text) => rules.legal_bases.push((text.to_lowercase(), i)),
                Concern::LinkedTo(record) => drop(targets.entry(Target::of(record, groups)).or_insert(i)),
                Concern::Record(record) => {
                    groups.position(record).map(|group| rules.included.entry(group).or_insert(i));
                }
            }
        }
        for (i, rule) in scope.exclude.iter().enumerate() {
            groups.position(&rule.record).map(|group| rules.excluded.entry(group).or_insert(i));
        }
        if !targets.is_empty() {
            rules.follow_links(&targets, groups);
        }
        rules
    }

    fn follow_links(&mut self, targets: &HashMap<Target<'_>, usize>, groups: &Groups) {
        let mut include = |group: usize, rule: usize| {
            let first = self.included.entry(group).or_insert(rule);
            *first = rule.min(*first);
        };
        for (i, group) in groups.all().iter().enumerate() {
            let links: HashSet<&SourceRecord> = group.profiles().iter().flat_map(Profile::links).collect();
            for link in links {
                // Links can be in the records of either subject.
                let other = Target::of(link, groups);
                if other == Target::Group(i) {
                    continue;
                }
                if let Some(rule) = targets.get(&other) {
                    include(i, *rule);
                }
                if let (Target::Group(other), Some(rule)) = (other, targets.get(&Target::Group(i))) {
                    include(other, *rule);
                }
            }
        }
    }

    fn standing(&self, groups: &Groups, i: usize, group: &Group) -> Standing<'a> {
        if cfg!(any(test, feature = "testing")) {
            assert!(groups.all().get(i).is_some_and(|known| known.records().eq(group.records())));
        }
        if let Some(rule) = self.excluded.get(&i).and_then(|rule| self.scope.exclude.get(*rule)) {
            return Standing::Excluded(rule);
        }
        let own = group.profiles().iter().filter_map(|profile| self.first_for(profile));
        let first = own.chain(self.included.get(&i).copied()).min();
        first.and_then(|rule| self.scope.include.get(rule)).map_or(Standing::Outside, Standing::Included)
    }

    fn first_for(&self, profile: &Profile) -> Option<usize> {
        let programmes =
            profile.programmes().iter().flat_map(keys).filter_map(|key| self.programmes.get(&key).copied());
        let acts = self
            .legal_bases
            .iter()
            .filter(|(text, _)| profile.legal_basis().iter().any(|act| act.to_lowercase().contains(text.as_str())));
        programmes.chain(acts.map(|(_, rule)| *rule)).min()
    }
}

fn lowercase(programme: &Programme) -> (String, String) {
    (programme.authority.to_lowercase(), programme.code.to_lowercase())
}

/// The programmes in rules that apply to a record's programme: itself, and its code under any authority.
fn keys(programme: &Programme) -> [(String, String); 2] {
    [lowercase(programme), ("*".to_owned(), programme.code.to_lowercase())]
}

/// The target of a link: a known subject, or a record in a list that was not imported.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Target<'a> {
    Group(usize),
    Unknown(&'a SourceRecord),
}

impl<'a> Target<'a> {
    fn of(record: &'a SourceRecord, groups: &Groups) -> Self {
        groups.position(record).map_or(Self::Unknown(record), Self::Group)
    }
}

#[cfg(test)]
mod tests;
