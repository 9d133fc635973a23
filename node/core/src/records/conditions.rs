//! The conditions on which a provider gave evidence, such as "ask the witness first".
//!
//! INVARIANT: they are in no document and no action, so no partner and no dossier can get them.

use serde::{Deserialize, Serialize};

use crate::approvals::approval::CautionCode;
use crate::subjects::subject::check_text;
use crate::{FieldProblem, Marking, RecordId, Violations};

/// All conditions that one evidence reference ever had, numbered from 1.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conditions(Vec<Condition>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Condition {
    text: String,
    /// Covers the markings that the record had when the text and the reason for its removal were written. Nobody can
    /// reword these before a downgrade.
    marking: Marking,
    removal: Option<Removal>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Removal {
    by: String,
    reason: String,
}

/// What an operator does to the conditions of a record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConditionChange {
    /// Adds one with this text.
    Add(String),
    /// Removes the one with this number, for this reason.
    Remove(u32, String),
}

impl Conditions {
    /// The most conditions of a record, with the removed ones.
    pub const MAX: usize = 50;
    /// The longest text or reason.
    pub const TEXT_MAX_CHARS: usize = 500;

    /// Makes the change of the person `by` to a record with this marking. `may_read` tests that person's clearance.
    ///
    /// # Errors
    /// A text is invalid, there are too many conditions, or the person can read none in force with that number.
    pub fn change(
        &mut self,
        change: ConditionChange,
        (by, marking): (&str, &Marking),
        may_read: impl Fn(&Marking) -> bool,
    ) -> Result<(), Violations> {
        let (mut violations, is_in_force) =
            (Violations::default(), |it: &Condition| it.removal.is_none() && may_read(&it.marking));
        match change {
            ConditionChange::Add(text) if self.0.iter().any(|it| is_in_force(it) && it.text == text) => {}
            ConditionChange::Add(text) => {
                check_text(&mut violations, "add", &text, Self::TEXT_MAX_CHARS);
                if self.0.len() >= Self::MAX {
                    violations.push("add", FieldProblem::TooMany { max: Self::MAX });
                }
                violations.into_result()?;
                self.0.push(Condition { text, marking: marking.clone(), removal: None });
            }
            ConditionChange::Remove(number, reason) => {
                check_text(&mut violations, "reason", &reason, Self::TEXT_MAX_CHARS);
                violations.into_result()?;
                let found = self.0.iter_mut().zip(1..).find(|(it, at)| *at == number && is_in_force(it));
                let missing = FieldProblem::NotFound.explained("no condition in force has this number");
                let (condition, _) = found.ok_or_else(|| Violations::one("remove", missing))?;
                condition.marking = condition.marking.combine(marking);
                condition.removal = Some(Removal { by: by.to_owned(), reason });
            }
        }
        Ok(())
    }

    /// Adds the stand-in for a condition that a restore has lost, even beyond [`Self::MAX`].
    pub fn add_lost(&mut self, marking: Marking) {
        self.0.push(Condition { text: "text lost: ask the provider".to_owned(), marking, removal: None });
    }

    /// How many there are, with the removed ones.
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// The markings of those that a reader may read. A condition is released to nobody, so they name no partners.
    pub fn markings(&self, may_read: impl Fn(&Marking) -> bool) -> impl Iterator<Item = Marking> {
        self.0.iter().filter(move |it| may_read(&it.marking)).map(|it| unreleased(&it.marking))
    }

    /// Each text and each reason for a removal, with its marking.
    pub fn texts(&self) -> impl Iterator<Item = (&String, Marking)> {
        self.0.iter().flat_map(|it| {
            let reason = it.removal.iter().map(|removal| &removal.reason);
            reason.chain([&it.text]).map(|text| (text, unreleased(&it.marking)))
        })
    }

    /// Each condition as a reader sees it. Of one above their clearance they learn that it exists.
    pub fn shown(self, record: RecordId, may_read: impl Fn(&Marking) -> bool) -> Vec<CautionCode> {
        let show = |(Condition { text, marking, removal }, number)| {
            let banner = unreleased(&marking).to_string();
            match removal {
                _ if !may_read(&marking) => CautionCode::ConditionHidden { record, is_removed: removal.is_some() },
                Some(Removal { by, reason }) => {
                    CautionCode::ConditionRemoved { record, number, banner, text, by, reason }
                }
                None => CautionCode::Condition { record, number, banner, text },
            }
        };
        self.0.into_iter().zip(1..).map(show).collect()
    }
}

fn unreleased(marking: &Marking) -> Marking {
    Marking { releasable_to: [].into(), ..marking.clone() }
}
