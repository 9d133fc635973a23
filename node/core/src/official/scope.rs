//! The rules for what concerns the coalition on official lists: programmes, dates of listing, legal bases, texts, links to a subject, and
//! single records that people have included or excluded, each with the reason.

mod index;
mod preview;
mod rules;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use self::index::Index;
pub use self::preview::{RulePreview, ScopePreview};
pub use self::rules::{Concern, Exclude, Include};
use crate::official::same_subject::{Group, Groups, Profile};
use crate::subjects::subject::{Programme, Subject, check_prose, check_text};
use crate::text::phrases::Phrase;
use crate::values::canonical;
use crate::values::violation::{FieldProblem, Violations};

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
pub enum ScopeVerdict<'a> {
    /// No rule is about it.
    Outside,
    /// The first rule that includes it.
    Included(&'a Include),
    /// The first rule that excludes it.
    Excluded(&'a Exclude),
}

impl ScopeVerdict<'_> {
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
    /// The most spellings in all rules by text together. Each is searched in every record.
    pub const MAX_SPELLINGS: usize = 500;
    /// The most steps for which links are followed.
    pub const MAX_STEPS: u8 = 10;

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
        let mut all_spellings = 0;
        for (i, rule) in self.include.iter().take(Self::MAX_RULES).enumerate() {
            let (at, max) = (format!("include[{i}]"), Subject::TEXT_MAX_CHARS);
            check_prose(&mut violations, &format!("{at}.because"), &rule.because, Self::BECAUSE_MAX_CHARS);
            match &rule.concern {
                Concern::Programme(programme) | Concern::Listed(programme, _) => {
                    check_text(&mut violations, &format!("{at}.programme.authority"), &programme.authority, max);
                    check_text(&mut violations, &format!("{at}.programme.code"), &programme.code, max);
                }
                Concern::LegalBasis(text) => check_text(&mut violations, &format!("{at}.legal_basis"), text, max),
                Concern::Text(spellings) => {
                    all_spellings += spellings.len();
                    check_spellings(&mut violations, &format!("{at}.text"), spellings);
                }
                Concern::LinkedWithin(_, steps) if !(1..=Self::MAX_STEPS).contains(steps) => {
                    let problem = format!("{steps}: expected 1 to {}", Self::MAX_STEPS);
                    violations.push(format!("{at}.steps"), FieldProblem::invalid(problem));
                }
                Concern::LinkedTo(_) | Concern::LinkedWithin(..) | Concern::Record(_) => {}
            }
        }
        if all_spellings > Self::MAX_SPELLINGS {
            let max = Self::MAX_SPELLINGS;
            let problem = format!("{all_spellings} spellings in rules by text: at most {max}");
            violations.push("include", FieldProblem::TooMany { max }.explained(problem));
        }
        for (i, rule) in self.exclude.iter().take(Self::MAX_RULES).enumerate() {
            let at = format!("exclude[{i}].because");
            check_prose(&mut violations, &at, &rule.because, Self::BECAUSE_MAX_CHARS);
        }
        violations.into_result()
    }

    /// The result for each subject, in the order of [`Groups::all`].
    pub fn apply<'a>(&'a self, groups: &Groups) -> Vec<ScopeVerdict<'a>> {
        let index = Index::new(groups, &self.exclude);
        let mut standings = vec![ScopeVerdict::Outside; groups.all().len()];
        // In reverse order, so that the first rule that applies remains.
        for rule in self.include.iter().rev() {
            for subject in index.subjects(&rule.concern) {
                if let Some(standing) = standings.get_mut(subject) {
                    *standing = ScopeVerdict::Included(rule);
                }
            }
        }
        for (subject, rule) in &index.excluded {
            if let Some((standing, rule)) = standings.get_mut(*subject).zip(self.exclude.get(*rule)) {
                *standing = ScopeVerdict::Excluded(rule);
            }
        }
        standings
    }

    /// Rules that include nobody. They may be mistyped, or about a list that was not imported.
    pub fn unused_rules(&self, groups: &Groups) -> Vec<&Include> {
        let index = Index::new(groups, &self.exclude);
        self.include.iter().filter(|rule| index.subjects(&rule.concern).is_empty()).collect()
    }

    /// The programmes of all records and of this scope's rules, each with the number of subjects that a rule for it
    /// brings in. They are sorted by authority and code.
    pub fn programmes(&self, groups: &Groups) -> Vec<(Programme, u64)> {
        let index = Index::new(groups, &self.exclude);
        let listed = groups.all().iter().flat_map(Group::profiles).flat_map(Profile::programmes);
        let all = self.whole_programmes().map(|(programme, _)| programme).chain(listed);
        let counted = |programme: &Programme| {
            let concern = Concern::Programme(programme.clone());
            let subjects = index.subjects(&concern).into_iter().filter(|it| !index.excluded.contains_key(it));
            (programme.clone(), subjects.count() as u64)
        };
        BTreeMap::from_iter(all.map(|it| (Self::programme_key(it), it))).into_values().map(counted).collect()
    }

    /// The programmes that a rule includes without any condition, each with the reason of that rule.
    pub fn whole_programmes(&self) -> impl Iterator<Item = (&Programme, &str)> {
        self.include.iter().filter_map(|rule| match &rule.concern {
            Concern::Programme(programme) => Some((programme, rule.because.as_str())),
            _ => None,
        })
    }

    /// The key that is equal for programmes which differ only in the case of their letters.
    pub fn programme_key(programme: &Programme) -> [String; 2] {
        [programme.authority.to_lowercase(), programme.code.to_lowercase()]
    }

    /// Makes these the [whole programmes](Self::whole_programmes). New ones get the reason, and all other rules stay.
    pub fn select_programmes(&mut self, programmes: &[&Programme], because: &str) {
        let mut new = BTreeMap::from_iter(programmes.iter().map(|it| (Self::programme_key(it), *it)));
        self.include.retain(|rule| match &rule.concern {
            Concern::Programme(programme) => new.contains_key(&Self::programme_key(programme)),
            _ => true,
        });
        for (programme, _) in self.whole_programmes() {
            new.remove(&Self::programme_key(programme));
        }
        let rule = |it: &Programme| Include { concern: Concern::Programme(it.clone()), because: because.to_owned() };
        self.include.extend(new.into_values().map(rule));
    }

    /// How many subjects each rule brings in, and what would change if this scope replaced the one in force.
    pub fn preview(&self, groups: &Groups, in_force: &Self) -> ScopePreview {
        let index = Index::new(groups, &self.exclude);
        let mut preview = ScopePreview { rules: Vec::new(), in_scope: 0, excluded: 0, added: 0, removed: 0 };
        // For each subject, how many rules select it, and the last of them.
        let mut selections = vec![(0_usize, 0_usize); groups.all().len()];
        for (i, rule) in self.include.iter().enumerate() {
            let mut subjects = index.subjects(&rule.concern);
            for subject in &subjects {
                if let Some(selection) = selections.get_mut(*subject) {
                    *selection = (selection.0 + 1, i);
                }
            }
            subjects.retain(|subject| !index.excluded.contains_key(subject));
            let examples = subjects.iter().filter_map(|subject| groups.all().get(*subject));
            preview.rules.push(RulePreview {
                rule: rule.concern.to_string(),
                subjects: subjects.len() as u64,
                only_by_this_rule: 0,
                examples: examples.take(RulePreview::EXAMPLES_MAX).map(|group| group.name().to_owned()).collect(),
                is_too_broad: matches!(rule.concern, Concern::Text(_)) && subjects.len() >= RulePreview::BROAD_SUBJECTS,
            });
        }
        for (subject, ((rules, last), before)) in selections.into_iter().zip(in_force.apply(groups)).enumerate() {
            let is_in_scope = rules > 0 && !index.excluded.contains_key(&subject);
            preview.in_scope += u64::from(is_in_scope);
            preview.excluded += u64::from(rules > 0 && !is_in_scope);
            preview.added += u64::from(is_in_scope && !before.is_in_scope());
            preview.removed += u64::from(!is_in_scope && before.is_in_scope());
            if let Some(rule) = preview.rules.get_mut(last) {
                rule.only_by_this_rule += u64::from(is_in_scope && rules == 1);
            }
        }
        preview
    }
}

fn check_spellings(violations: &mut Violations, at: &str, spellings: &[String]) {
    if spellings.is_empty() {
        violations.push(at, FieldProblem::invalid("expected at least one spelling"));
    }
    for (i, spelling) in spellings.iter().take(Scope::MAX_SPELLINGS).enumerate() {
        let at = format!("{at}[{i}]");
        match Phrase::new(spelling) {
            Some(_) => check_text(violations, &at, spelling, Subject::TEXT_MAX_CHARS),
            None => violations.push(at, FieldProblem::invalid("expected at least one word")),
        }
    }
}

#[cfg(test)]
mod tests;
