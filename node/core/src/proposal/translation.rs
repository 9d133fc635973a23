//! The statement of case in other languages.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::approval::Attention;
use crate::proposal::{Proposal, PublicPart, check_count};
use crate::subject::{Slug, check_prose};
use crate::violation::{FieldProblem, Violations};

/// A translation of the statement of case. Only the statement itself is authentic.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Translation {
    /// BCP 47 in lower case, such as `ar` or `pt-br`.
    pub language: Slug,
    /// The whole statement in that language.
    pub statement_of_case: String,
}

impl Translation {
    /// Whether a code has the form of a language tag.
    pub fn is_language(code: &Slug) -> bool {
        let mut parts = code.as_str().split('-');
        parts.next().is_some_and(|it| matches!(it.len(), 2 | 3) && it.bytes().all(|b| b.is_ascii_lowercase()))
            && parts.all(|part| (1..=8).contains(&part.len()) && !part.contains('_'))
    }
}

impl PublicPart {
    /// The statement of case, and then its translations.
    pub fn statements(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.statement_of_case).chain(self.translations.iter().map(|it| &it.statement_of_case))
    }

    /// A warning for each translation that was written for another statement. `earlier` are the texts before this
    /// one, the newest first.
    pub fn outdated_translations(&self, earlier: &[Self]) -> Vec<Attention> {
        let is_same = |a: &str, b: &str| a.split_whitespace().eq(b.split_whitespace());
        let is_outdated = |translation: &&Translation| {
            let has_it = |text: &&Self| {
                text.translations.iter().any(|it| is_same(&it.statement_of_case, &translation.statement_of_case))
            };
            let first = earlier.iter().rfind(has_it);
            first.is_some_and(|first| !is_same(&first.statement_of_case, &self.statement_of_case))
        };
        let outdated = self.translations.iter().filter(is_outdated);
        outdated.map(|it| Attention::OutdatedTranslation { language: it.language.to_string() }).collect()
    }
}

pub(super) fn check(violations: &mut Violations, part: &PublicPart) {
    check_count(violations, "translations", part.translations.len());
    let mut languages = Vec::from_iter(part.language.iter().map(|language| ("language".to_owned(), language)));
    for (i, it) in part.translations.iter().take(Proposal::MAX_ITEMS).enumerate() {
        let field = format!("translations[{i}].statement_of_case");
        check_prose(violations, &field, &it.statement_of_case, Proposal::PROSE_MAX_CHARS);
        languages.push((format!("translations[{i}].language"), &it.language));
    }
    let mut seen = BTreeSet::new();
    for (field, language) in languages {
        if !Translation::is_language(language) {
            violations.push(field, FieldProblem::invalid("expected the code of a language, such as fr, ar or pt-br"));
        } else if !seen.insert(language) {
            let description = format!("there is a text in `{language}` already: keep one for each language");
            violations.push(field, FieldProblem::Duplicate.explained(description));
        }
    }
}
