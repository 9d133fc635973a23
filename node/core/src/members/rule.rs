//! The rules by which ballots are decided, one for each kind of ballot, and the working days for silence.

mod ballot_kind;
mod days_off;
mod fraction;
mod silence;

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

pub use self::ballot_kind::{BallotKind, InvalidBallotKind};
pub use self::days_off::{DaysOff, InvalidDaysOff};
pub use self::fraction::Fraction;
pub use self::silence::Silence;
use crate::values::violation::{FieldProblem, Violations};

/// The newest version of the rules that this software supports.
pub(crate) const SUPPORTED_VERSION: u32 = 4;

/// How a ballot is decided.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Rule {
    /// Every member of the electorate must vote yes.
    Unanimity,
    /// At least this fraction of the electorate must vote yes.
    Quorum(Fraction),
    /// Adopted by silence: none of the members that are present places a hold or objects until the period has ended.
    NoObjection(Silence),
}

impl Rule {
    /// The first version of the rules that supports this rule.
    pub fn needs_rules(&self) -> u32 {
        match self {
            Self::NoObjection(silence) if !silence.days_off.is_empty() => 2,
            _ => 1,
        }
    }

    /// How many votes of yes are needed. `None` if silence decides.
    pub fn needed(&self, voters: usize) -> Option<usize> {
        match self {
            Self::Unanimity => Some(voters),
            Self::Quorum(fraction) => Some(fraction.of(voters)),
            Self::NoObjection(_) => None,
        }
    }

    /// Adds the problems of the parameters.
    pub fn check(&self, field: &str, v: &mut Violations) {
        match self {
            Self::Unanimity => {}
            Self::Quorum(fraction) if fraction.is_valid() => {}
            Self::Quorum(_) => {
                v.push(format!("{field}.quorum"), FieldProblem::invalid("expected 0 < numerator/denominator <= 1"))
            }
            Self::NoObjection(silence) => silence.check(&format!("{field}.no_objection"), v),
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unanimity => f.write_str("unanimity"),
            Self::Quorum(fraction) => write!(f, "quorum({fraction})"),
            Self::NoObjection(s) => {
                write!(
                    f,
                    "no_objection(period={},notice={},presence={},closing={},hold={},extension={}",
                    s.period_days, s.notice_days, s.presence, s.closing_hour, s.hold_months, s.extension_months
                )?;
                if !s.days_off.is_empty() {
                    write!(f, ",off={}", s.days_off)?;
                }
                f.write_str(")")
            }
        }
    }
}

/// A text is not a rule.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected unanimity, quorum(N/D) with 0 < N/D <= 1, or no_objection, whose parameters may be given as in \
     no_objection(period=10,notice=5,presence=2/3,closing=17,hold=6,extension=3,off=2027-01-01+2027-12-25)"
)]
pub struct InvalidRule;

impl FromStr for Rule {
    type Err = InvalidRule;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (name, parameters) = match text.split_once('(') {
            Some((name, rest)) => (name, Some(rest.strip_suffix(')').ok_or(InvalidRule)?)),
            None => (text, None),
        };
        let rule = match (name.trim(), parameters) {
            ("unanimity", None) => Self::Unanimity,
            ("quorum", Some(fraction)) => Self::Quorum(parse_fraction(fraction)?),
            ("no_objection", parameters) => Self::NoObjection(parse_silence(parameters.unwrap_or_default())?),
            _ => return Err(InvalidRule),
        };
        let mut violations = Violations::default();
        rule.check("rule", &mut violations);
        violations.into_result().map(|()| rule).map_err(|_| InvalidRule)
    }
}

fn parse_fraction(text: &str) -> Result<Fraction, InvalidRule> {
    let (n, d) = text.split_once('/').ok_or(InvalidRule)?;
    Ok(Fraction { numerator: parse_number(n)?, denominator: parse_number(d)? })
}

fn parse_number(text: &str) -> Result<u32, InvalidRule> {
    let text = text.trim();
    // `parse` alone would also accept a sign.
    if text.bytes().all(|b| b.is_ascii_digit()) { text.parse().map_err(|_| InvalidRule) } else { Err(InvalidRule) }
}

fn parse_silence(text: &str) -> Result<Silence, InvalidRule> {
    let mut silence = Silence::default();
    for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        let (name, value) = part.split_once('=').ok_or(InvalidRule)?;
        match name.trim() {
            "period" => silence.period_days = parse_number(value)?,
            "notice" => silence.notice_days = parse_number(value)?,
            "presence" => silence.presence = parse_fraction(value)?,
            "closing" => silence.closing_hour = parse_number(value)?,
            "hold" => silence.hold_months = parse_number(value)?,
            "extension" => silence.extension_months = parse_number(value)?,
            "off" => silence.days_off = value.parse().map_err(|_| InvalidRule)?,
            _ => return Err(InvalidRule),
        }
    }
    Ok(silence)
}

/// The rule for each kind of ballot, and other periods.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rules {
    pub list: Rule,
    pub amend: Rule,
    /// Only if reverse silence does not apply.
    pub delist: Rule,
    pub merge: Rule,
    /// Also for readmission.
    pub admit: Rule,
    pub suspend: Rule,
    pub expel: Rule,
    pub replace_keys: Rule,
    pub change_rule: Rule,
    pub raise_version: Rule,
    /// After this time, a delisting is adopted unless all other voting members vote to keep the entry. This applies if the proposer of
    /// the entry wants the delisting, or if all measures on the entry have ended.
    pub reverse_silence_days: u32,
    /// The time between reviews of an entry.
    pub review_months: u32,
}

impl Rules {
    const MAX_REVERSE_DAYS: u32 = 366;
    const MAX_REVIEW_MONTHS: u32 = 60;

    /// The same rule for every kind of ballot.
    pub fn uniform(rule: Rule) -> Self {
        Self {
            list: rule,
            amend: rule,
            delist: rule,
            merge: rule,
            admit: rule,
            suspend: rule,
            expel: rule,
            replace_keys: rule,
            change_rule: rule,
            raise_version: rule,
            reverse_silence_days: 60,
            review_months: 12,
        }
    }

    /// The first version of the rules that supports all of them.
    pub fn needs_rules(&self) -> u32 {
        BallotKind::ALL.into_iter().map(|kind| self.of(kind).needs_rules()).max().unwrap_or(1)
    }

    pub fn of(&self, kind: BallotKind) -> Rule {
        match kind {
            BallotKind::List => self.list,
            BallotKind::Amend => self.amend,
            BallotKind::Delist => self.delist,
            BallotKind::Merge => self.merge,
            BallotKind::Admit => self.admit,
            BallotKind::Suspend => self.suspend,
            BallotKind::Expel => self.expel,
            BallotKind::ReplaceKeys => self.replace_keys,
            BallotKind::ChangeRule => self.change_rule,
            BallotKind::RaiseVersion => self.raise_version,
        }
    }

    /// Replaces the rule for a kind of ballot.
    pub fn set(&mut self, kind: BallotKind, rule: Rule) {
        *match kind {
            BallotKind::List => &mut self.list,
            BallotKind::Amend => &mut self.amend,
            BallotKind::Delist => &mut self.delist,
            BallotKind::Merge => &mut self.merge,
            BallotKind::Admit => &mut self.admit,
            BallotKind::Suspend => &mut self.suspend,
            BallotKind::Expel => &mut self.expel,
            BallotKind::ReplaceKeys => &mut self.replace_keys,
            BallotKind::ChangeRule => &mut self.change_rule,
            BallotKind::RaiseVersion => &mut self.raise_version,
        } = rule;
    }

    /// Adds every problem.
    pub fn check(&self, field: &str, v: &mut Violations) {
        for kind in BallotKind::ALL {
            self.of(kind).check(&format!("{field}.{kind}"), v);
        }
        if !(1..=Self::MAX_REVERSE_DAYS).contains(&self.reverse_silence_days) {
            v.push(
                format!("{field}.reverse_silence_days"),
                FieldProblem::between(1, Self::MAX_REVERSE_DAYS)
                    .explained(format!("expected 1 to {} days", Self::MAX_REVERSE_DAYS)),
            );
        }
        if !(1..=Self::MAX_REVIEW_MONTHS).contains(&self.review_months) {
            v.push(
                format!("{field}.review_months"),
                FieldProblem::between(1, Self::MAX_REVIEW_MONTHS)
                    .explained(format!("expected 1 to {} months", Self::MAX_REVIEW_MONTHS)),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_has_one_text_that_reads_back() {
        for text in ["unanimity", "quorum(2/3)", "no_objection", "no_objection(period=3,notice=1,closing=0)"] {
            let rule: Rule = text.parse().unwrap();
            assert_eq!(rule.to_string().parse::<Rule>().unwrap(), rule, "{text}");
        }
        for bad in [
            "",
            "quorum",
            "quorum(0/3)",
            "quorum(4/3)",
            "quorum(+1/3)",
            "unanimity()",
            "no_objection(period=0)",
            "no_objection(period=2,notice=3)",
            "no_objection(closing=24)",
            "no_objection(presence=3/2)",
            "no_objection(x=1)",
            "no_objection(period=1",
        ] {
            assert!(bad.parse::<Rule>().is_err(), "{bad}");
        }
    }

    #[test]
    fn each_kind_has_its_own_rule() {
        for kind in BallotKind::ALL {
            let mut rules = Rules::uniform(Rule::Unanimity);
            rules.set(kind, Rule::NoObjection(Silence::default()));
            for other in BallotKind::ALL {
                assert_eq!(rules.of(other) == Rule::Unanimity, other != kind);
            }
            assert_eq!(kind.as_str().parse::<BallotKind>().unwrap(), kind);
        }
    }
}
