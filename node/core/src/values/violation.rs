//! Problems of an input, each with its field.

mod problem;

use std::fmt;

pub use self::problem::{Cause, ExplainedProblem, FieldProblem};

/// The key in the metadata of an error that says how many further fields are invalid.
pub const MORE_VIOLATIONS: &str = "more_violations";

/// The beginning of the keys in the metadata of an error that have the arguments of one violation: `violation-0-max`.
pub fn argument_prefix(index: usize) -> String {
    format!("violation-{index}-")
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldViolation {
    /// Such as `subject.names[0].full`.
    pub field: String,
    pub problem: FieldProblem,
    /// The problem and what was expected, in English.
    pub description: String,
}

/// The problems of an input. Never empty if this is returned as an error.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Violations {
    kept: Vec<FieldViolation>,
    left_out: usize,
}

impl Violations {
    /// Only so many problems are kept. Others are counted.
    pub const MAX: usize = 50;

    /// Adds a problem, or counts it if there are too many.
    pub fn push(&mut self, field: impl Into<String>, problem: impl Into<ExplainedProblem>) {
        if self.kept.len() < Self::MAX {
            let ExplainedProblem { problem, description } = problem.into();
            self.kept.push(FieldViolation { field: field.into(), problem, description });
        } else {
            self.left_out += 1;
        }
    }

    /// A single problem.
    pub fn one(field: impl Into<String>, problem: impl Into<ExplainedProblem>) -> Self {
        let mut violations = Self::default();
        violations.push(field, problem);
        violations
    }

    /// Adds the problems of another input.
    pub fn extend(&mut self, other: Self) {
        for FieldViolation { field, problem, description } in other.kept {
            self.push(field, problem.explained(description));
        }
        self.left_out += other.left_out;
    }

    /// In the order of the document.
    pub fn as_slice(&self) -> &[FieldViolation] {
        &self.kept
    }

    /// How many problems were only counted.
    pub fn left_out(&self) -> usize {
        self.left_out
    }

    /// Renames a field, because the request has another name for it.
    #[must_use]
    pub fn renamed(mut self, field: &str, name: &str) -> Self {
        for violation in self.kept.iter_mut().filter(|violation| violation.field == field) {
            name.clone_into(&mut violation.field);
        }
        self
    }

    /// Adds the name of the surrounding field: `title` becomes `document.title`.
    #[must_use]
    pub fn within(mut self, field: &str) -> Self {
        for violation in &mut self.kept {
            violation.field = match violation.field.as_str() {
                "" => field.to_owned(),
                inner if inner.starts_with('[') => format!("{field}{inner}"),
                inner => format!("{field}.{inner}"),
            };
        }
        self
    }

    /// `Ok` if there are no problems.
    ///
    /// # Errors
    /// The problems.
    pub fn into_result(self) -> Result<(), Self> {
        if self.kept.is_empty() { Ok(()) } else { Err(self) }
    }
}

impl From<crate::values::canonical::InvalidJson> for Violations {
    fn from(error: crate::values::canonical::InvalidJson) -> Self {
        Self::one(error.path, FieldProblem::invalid(error.problem))
    }
}

impl fmt::Display for Violations {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, violation) in self.kept.iter().enumerate() {
            let separator = if i == 0 { "" } else { "; " };
            write!(f, "{separator}{}: {}", violation.field, violation.description)?;
        }
        if self.left_out > 0 {
            write!(f, "; and {} more", self.left_out)?;
        }
        Ok(())
    }
}

impl std::error::Error for Violations {}
