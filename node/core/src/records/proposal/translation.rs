//! The statement of case in other languages.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::subjects::subject::{Slug, check_prose};
use crate::values::violation::{FieldProblem, Violations};

/// A translation of the statement of case. Only the statement itself is authentic.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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

pub(super) fn check(
    violations: &mut Violations,
    original: Option<&Slug>,
    translations: &[Translation],
    max_chars: usize,
) {
    let mut languages = Vec::from_iter(original.map(|language| ("language".to_owned(), language)));
    for (i, it) in translations.iter().enumerate() {
        let field = format!("translations[{i}].statement_of_case");
        check_prose(violations, &field, &it.statement_of_case, max_chars);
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
