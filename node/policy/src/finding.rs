//! Problems and warnings about the policy file for a partner.

use std::fmt;

use comity_core::{MemberId, Timestamp};

use crate::limits;
use crate::policy_id::PolicyId;

/// A place in a policy file. Both numbers count from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub line: usize,
    /// In characters.
    pub column: usize,
}

impl Place {
    /// The place of a byte, or the end if the text is shorter.
    pub(crate) fn of(text: &str, byte: usize) -> Self {
        let before = text.char_indices().take_while(|(at, _)| *at < byte);
        before.fold(Self { line: 1, column: 1 }, |at, (_, c)| match c {
            '\n' => Self { line: at.line + 1, column: 1 },
            _ => Self { column: at.column + 1, ..at },
        })
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}", self.line, self.column)
    }
}

/// A problem or a warning, and where it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding<T> {
    /// `None` if it is about the whole file.
    pub place: Option<Place>,
    /// The id of the policy, if it is known.
    pub policy: Option<String>,
    pub what: T,
}

/// Why a file cannot be used.
pub type Problem = Finding<Fault>;
/// What may be a mistake in a file that can be used.
pub type Warning = Finding<Note>;

impl<T: fmt::Display> fmt::Display for Finding<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(place) = self.place {
            write!(f, "{place}: ")?;
        }
        if let Some(policy) = &self.policy {
            write!(f, "policy `{policy}`: ")?;
        }
        self.what.fmt(f)
    }
}

/// Why a policy file is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// The text is longer than [`crate::PartnerPolicy::TEXT_MAX_BYTES`].
    #[error(
        "the file has {bytes} bytes; at most {} are accepted: join policies that say the same",
        limits::TEXT_MAX_BYTES
    )]
    TooLong { bytes: usize },
    /// There are more policies than [`crate::PartnerPolicy::POLICIES_MAX`].
    #[error(
        "the file has {policies} policies; at most {} are accepted: join those that say the same",
        limits::POLICIES_MAX
    )]
    TooMany { policies: usize },
    /// The brackets are nested too deeply.
    #[error(
        "brackets nest more than {} deep: close the brackets before it, or write it as several policies",
        limits::NESTING_MAX
    )]
    TooDeep,
    /// One policy has too many operators.
    #[error(
        "more than {} operators in one policy: close its brackets and end it with `;`, or write it as several policies",
        limits::OPERATORS_MAX
    )]
    TooComplex,
    /// Cedar cannot parse the text.
    #[error("{message}{}", hint(.help.as_deref()))]
    Syntax { message: String, help: Option<String> },
    /// A policy does not fit the schema.
    #[error("{message}{}; the schema (comity.cedarschema) lists what a policy may speak of", hint(.help.as_deref()))]
    Schema { message: String, help: Option<String> },
    /// It is a template.
    #[error(
        "templates are not used here: write Party::\"{party}\" instead of ?principal, and a record or nothing instead of ?resource"
    )]
    Template {
        /// The party that the file is for.
        party: MemberId,
    },
    /// The `@id` is not valid.
    #[error(
        "@id(\"{}\"): expected 1 to {} letters, digits, `-`, `_` or `.`, beginning with a letter or digit, \
         and not `{}`",
        id.escape_debug(), PolicyId::MAX_CHARS, PolicyId::RESERVED
    )]
    BadId {
        /// The beginning of the id.
        id: String,
    },
    /// The `@until` is not an instant.
    #[error("@until(\"{}\"): expected an RFC 3339 instant such as 2026-12-31T00:00:00Z", text.escape_debug())]
    BadUntil {
        /// The beginning of the text.
        text: String,
    },
    /// Two policies have the same id.
    #[error("the id is taken by the policy at {first}: give each policy an @id of its own, the access log names it")]
    DuplicateId {
        /// The place of the first one.
        first: Place,
    },
    /// The policy names another party than that of the file.
    #[error("Party::\"{}\" is named in the file for {party}, where it never applies: move it to the file of that party", named.escape_debug())]
    OtherParty {
        /// The party that the file is for.
        party: MemberId,
        /// The party in the policy.
        named: String,
    },
    /// A `Record::"…"` does not have the id of a record.
    #[error("Record::\"{}\" names no record: expected an id such as FR-P-8K3M9QXT2V4N6R7W", id.escape_debug())]
    NotARecord { id: String },
    /// A comparison with a value that the attribute never has. The policy would never apply, or always.
    #[error("`{attribute}` is compared with \"{}\", which it never is: expected {expected}", value.escape_debug())]
    NeverEqual {
        /// For example `resource.kind`.
        attribute: String,
        /// The value in the policy.
        value: String,
        /// The values that are possible.
        expected: String,
    },
    /// This program's own schema cannot be parsed.
    #[error("the policy schema of this program is damaged: install it again")]
    NoSchema,
}

/// What may be a mistake.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Note {
    /// Cedar's validator has a warning.
    #[error("{message}{}", hint(.help.as_deref()))]
    Cedar { message: String, help: Option<String> },
    /// The `permit` is for all three actions, and its conditions are always true.
    #[error(
        "permits every record of every classification level that may be released at all: add a condition such as \
         `when {{ resource.tier <= 3 }}`"
    )]
    PermitsEverything,
    /// No policy is a `permit`.
    #[error("no policy permits anything: the party is shown nothing")]
    PermitsNothing,
    /// The policy has no `@id`.
    #[error("it has no @id, so the access log names it by its place in the file: add @id(\"…\") before it")]
    NoId,
    /// The annotation has no effect. If it should be `@until`, the policy would never end.
    #[error("@{} means nothing here: @id names a policy and @until ends it", name.escape_debug())]
    Annotation { name: String },
    /// The policy has ended and has no effect.
    #[error("ended on {on}: remove it")]
    Ended { on: Timestamp },
    /// The policy applies to nothing that can be released.
    #[error("it never applies, whatever the record: correct its conditions or remove it")]
    Unreachable,
    /// Without this `permit`, every decision would be the same.
    #[error(
        "it changes no decision, which is made by {} wherever it applies: correct its conditions or remove it",
        quoted(by)
    )]
    Shadowed {
        /// The policies that decide instead, in the order of the file.
        by: Vec<PolicyId>,
    },
    /// There are too many combinations to try them all.
    #[error(
        "the policies speak of too many different things to try them all: it was not checked whether each of them ever \
         changes a decision"
    )]
    Untried,
}

/// Shortens a message of Cedar, which may quote the whole file.
pub(crate) fn shorten(text: &str) -> String {
    const MAX_CHARS: usize = 300;
    let mut short: String = text.chars().take(MAX_CHARS).collect();
    if short.len() < text.len() {
        short.push('…');
    }
    short
}

fn quoted(ids: &[PolicyId]) -> String {
    let ids: Vec<String> = ids.iter().map(|id| format!("`{id}`")).collect();
    ids.join(" and ")
}

fn hint(help: Option<&str>) -> String {
    help.map(|help| format!(" ({help})")).unwrap_or_default()
}

/// All problems of a policy file that was refused.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidPolicy {
    pub party: MemberId,
    /// In the order of the file, at most [`InvalidPolicy::PROBLEMS_MAX`]. Never empty.
    pub problems: Vec<Problem>,
    /// How many more problems there are.
    pub more: usize,
}

impl InvalidPolicy {
    /// The most problems in the list.
    pub const PROBLEMS_MAX: usize = 50;

    pub(crate) fn new(party: MemberId, mut problems: Vec<Problem>) -> Self {
        problems.sort_by_key(|problem| problem.place);
        let more = problems.len().saturating_sub(Self::PROBLEMS_MAX);
        problems.truncate(Self::PROBLEMS_MAX);
        Self { party, problems, more }
    }
}

impl std::error::Error for InvalidPolicy {}

/// One line for the file, then one line for each problem.
impl fmt::Display for InvalidPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = self.problems.len() + self.more;
        let plural = if count == 1 { "" } else { "s" };
        write!(f, "the policy for {} has {count} problem{plural}:", self.party)?;
        for problem in &self.problems {
            write!(f, "\n  {problem}")?;
        }
        if self.more > 0 {
            write!(f, "\n  and {} more", self.more)?;
        }
        Ok(())
    }
}
