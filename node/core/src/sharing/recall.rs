//! The messages between nodes about a recall: the originator's signed statement, and the signed answer.

use std::fmt;
use std::str::FromStr;

use ed25519_dalek::{SigningKey, VerifyingKey};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::sharing::view::RefusedPage;
use crate::signatures::dsse::Envelope;
use crate::values::canonical::{self, Hex32};
use crate::values::timestamp::Timestamp;

/// The statement that an originator's node signs to recall a record. It does not contain the reason.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecallStatement {
    pub federation: Hex32,
    /// The originator, which signs it.
    pub from: MemberId,
    /// The member that received the record.
    pub to: MemberId,
    pub recall: RecordId,
    /// Every version of this record is recalled.
    pub record: RecordId,
    pub recalled_at: Timestamp,
}

/// The answer that a receiver's node signs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AnswerStatement {
    pub federation: Hex32,
    /// The originator.
    pub from: MemberId,
    /// The member that received the record, which signs it.
    pub to: MemberId,
    pub recall: RecordId,
    pub record: RecordId,
    pub answer: Answer,
    /// Why it was not destroyed. `None` if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// How many days after `answered_at` backups still contain it. 0 if none does.
    pub backup_days: u32,
    pub answered_at: Timestamp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Answer {
    /// The copy and its key were destroyed, or there was no copy.
    Destroyed,
    /// It must not be destroyed, for example because of a court order.
    Retained,
    /// The receiver cannot destroy it, for example because it is on paper.
    CannotComply,
}

impl Answer {
    pub const ALL: [Self; 3] = [Self::Destroyed, Self::Retained, Self::CannotComply];

    /// The text that is stored and shown.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Destroyed => "destroyed",
            Self::Retained => "retained",
            Self::CannotComply => "cannot_comply",
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not an answer to a recall.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected destroyed, retained or cannot_comply")]
pub struct InvalidAnswer;

impl FromStr for Answer {
    type Err = InvalidAnswer;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|answer| answer.as_str() == text).ok_or(InvalidAnswer)
    }
}

/// The payload type of a recall.
pub const RECALL_TYPE: &str = "application/vnd.comity.recall.v1+json";
/// The payload type of an answer.
pub const ANSWER_TYPE: &str = "application/vnd.comity.recall-answer.v1+json";

pub const BECAUSE_MAX_CHARS: usize = 1_000;

pub fn sign_recall(statement: &RecallStatement, key: &SigningKey) -> Envelope {
    Envelope::sign(RECALL_TYPE, canonical::to_vec(statement), key)
}

pub fn sign_answer(statement: &AnswerStatement, key: &SigningKey) -> Envelope {
    Envelope::sign(ANSWER_TYPE, canonical::to_vec(statement), key)
}

/// Checks a recall: its signature, that it is for this member, and that the record belongs to the signer.
///
/// # Errors
/// The first problem.
pub fn verify_recall(
    envelope: &Envelope,
    key: &VerifyingKey,
    federation: Hex32,
    from: MemberId,
    to: MemberId,
) -> Result<RecallStatement, RefusedPage> {
    let statement: RecallStatement = read(envelope, RECALL_TYPE, key)?;
    same("federation", statement.federation, federation)?;
    same("from", statement.from, from)?;
    same("to", statement.to, to)?;
    same("record", statement.record.originator(), from)?;
    same("recall", statement.recall.originator(), from)?;
    Ok(statement)
}

/// Checks an answer: its signature, and that it belongs to a recall by this member.
///
/// # Errors
/// The first problem.
pub fn verify_answer(
    envelope: &Envelope,
    key: &VerifyingKey,
    federation: Hex32,
    from: MemberId,
    to: MemberId,
) -> Result<AnswerStatement, RefusedPage> {
    let statement: AnswerStatement = read(envelope, ANSWER_TYPE, key)?;
    same("federation", statement.federation, federation)?;
    same("from", statement.from, from)?;
    same("to", statement.to, to)?;
    if statement.because.as_ref().is_some_and(|because| because.chars().count() > BECAUSE_MAX_CHARS) {
        return Err(RefusedPage::Mismatch {
            field: "because",
            found: "a longer text".into(),
            expected: format!("at most {BECAUSE_MAX_CHARS} characters"),
        });
    }
    Ok(statement)
}

fn read<T: DeserializeOwned>(envelope: &Envelope, payload_type: &str, key: &VerifyingKey) -> Result<T, RefusedPage> {
    if envelope.payload_type != payload_type {
        return Err(RefusedPage::PayloadType(envelope.payload_type.clone()));
    }
    envelope.verify(key)?;
    Ok(canonical::from_slice(&envelope.payload)?)
}

fn same<T: PartialEq + fmt::Display>(field: &'static str, found: T, expected: T) -> Result<(), RefusedPage> {
    if found == expected {
        return Ok(());
    }
    Err(RefusedPage::Mismatch { field, found: found.to_string(), expected: expected.to_string() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_recall_and_its_answer_verify_only_for_their_signer_and_record() {
        let key = SigningKey::from_bytes(&[5; 32]);
        let (fr, de): (MemberId, MemberId) = ("FR".parse().unwrap(), "DE".parse().unwrap());
        let federation = Hex32([7; 32]);
        let statement = RecallStatement {
            federation,
            from: fr,
            to: de,
            recall: "FR-R-0000000000000001".parse().unwrap(),
            record: "FR-P-0000000000000002".parse().unwrap(),
            recalled_at: "2026-11-24T09:00:00Z".parse().unwrap(),
        };
        let check = |statement: &RecallStatement, from, to| {
            verify_recall(&sign_recall(statement, &key), &key.verifying_key(), federation, from, to)
        };
        assert_eq!(check(&statement, fr, de).unwrap(), statement);
        assert!(check(&statement, fr, fr).is_err());
        let foreign = RecallStatement { record: "CA-P-0000000000000002".parse().unwrap(), ..statement.clone() };
        assert!(matches!(check(&foreign, fr, de), Err(RefusedPage::Mismatch { field: "record", .. })));
        let answer = AnswerStatement {
            federation,
            from: fr,
            to: de,
            recall: statement.recall,
            record: statement.record,
            answer: Answer::Destroyed,
            because: None,
            backup_days: 30,
            answered_at: statement.recalled_at,
        };
        let envelope = sign_answer(&answer, &key);
        assert_eq!(verify_answer(&envelope, &key.verifying_key(), federation, fr, de).unwrap(), answer);
        let other = SigningKey::from_bytes(&[6; 32]).verifying_key();
        assert!(verify_answer(&envelope, &other, federation, fr, de).is_err());
        assert!(verify_recall(&envelope, &key.verifying_key(), federation, fr, de).is_err(), "an answer is no recall");
    }
}
