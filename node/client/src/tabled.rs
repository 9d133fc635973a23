//! Checks what a ballot's id stands for before a person signs. A stolen node must not show one text and have another one decided.

use comity_core::list::{BallotId, Command, Motion, PublicText, Statement, Table};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::{self, Hex32, InvalidJson};
use comity_core::{MemberId, RecordId, Violations, sha256};
use comity_identity::certificate::fingerprint;
use comity_proto::v1;

use crate::connection::Node;

/// A tabling command and its text. The ballot's id is computed from them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TabledCommand {
    table: Table,
    text: TabledText,
}

/// The text of a motion.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TabledText {
    /// For a motion about a subject: what all members see.
    Subject(Box<PublicPart>),
    /// For any other motion.
    Statement(Statement),
    /// The text was erased, or has not arrived.
    Missing,
}

/// What the node says was tabled does not match the ballot's id.
#[derive(Debug, thiserror::Error)]
#[error("ballot {ballot}: {problem}; nothing was signed")]
pub struct InvalidTabled {
    pub ballot: BallotId,
    pub problem: NotTabled,
}

/// How it differs.
#[derive(Debug, thiserror::Error)]
pub enum NotTabled {
    #[error("the node did not send what was tabled")]
    NotSent,
    #[error("what the node sent as tabled does not match this id")]
    OtherBallot,
    #[error("what was tabled: {0}")]
    Malformed(InvalidJson),
    #[error("it was tabled in another coalition, {0}")]
    OtherFederation(Hex32),
    #[error("the text's salt is not 32 bytes")]
    Salt,
    #[error("the text that the node shows is not the one that was tabled")]
    OtherText,
    #[error("the text that was tabled: {0}")]
    Text(Violations),
}

/// The text of a ballot is missing, so nobody can consent.
#[derive(Debug, thiserror::Error)]
#[error("ballot {ballot}: its text is missing: it was erased or has not arrived; nothing was signed")]
pub struct MissingText {
    pub ballot: BallotId,
}

impl TabledCommand {
    /// Compares what the node says with the ballot's id.
    ///
    /// # Errors
    /// They do not match.
    pub(crate) fn read(node: &Node, ballot: BallotId, wire: Option<&v1::Tabled>) -> Result<Self, InvalidTabled> {
        Self::check(node.genesis().federation(), ballot, wire).map_err(|problem| InvalidTabled { ballot, problem })
    }

    fn check(federation: Hex32, ballot: BallotId, wire: Option<&v1::Tabled>) -> Result<Self, NotTabled> {
        let wire = wire.ok_or(NotTabled::NotSent)?;
        if Hex32(sha256(&wire.payload)) != ballot {
            return Err(NotTabled::OtherBallot);
        }
        let table: Table = canonical::from_slice(&wire.payload).map_err(NotTabled::Malformed)?;
        if table.federation != federation {
            return Err(NotTabled::OtherFederation(table.federation));
        }
        let Some(text) = &wire.text else { return Ok(Self { table, text: TabledText::Missing }) };
        let salt = text.salt.as_slice().try_into().map_err(|_| NotTabled::Salt)?;
        let text = PublicText { salt: Hex32(salt), bytes: text.text.clone() };
        if text.digest() != table.public_part {
            return Err(NotTabled::OtherText);
        }
        let read = if table.motion.has_subject() {
            PublicPart::from_json(&text.bytes).map(|part| TabledText::Subject(Box::new(part)))
        } else {
            Statement::from_json(&text.bytes).map(TabledText::Statement)
        };
        Ok(Self { text: read.map_err(NotTabled::Text)?, table })
    }

    /// Checks that the text is available.
    pub fn ensure_text(&self, ballot: BallotId) -> Result<(), MissingText> {
        if self.text == TabledText::Missing { Err(MissingText { ballot }) } else { Ok(()) }
    }

    /// The member that tabled it.
    pub fn member(&self) -> MemberId {
        self.table.member
    }

    pub fn motion(&self) -> &Motion {
        &self.table.motion
    }

    pub fn text(&self) -> &TabledText {
        &self.text
    }

    /// The proposal that it comes from, if there is one.
    pub fn proposal(&self) -> Option<RecordId> {
        self.table.motion.proposal()
    }

    /// A description in one line.
    pub fn in_words(&self) -> String {
        match &self.text {
            TabledText::Subject(part) => format!("{}: {}", self.table.motion, part.subject.primary_name()),
            TabledText::Statement(_) => self.table.motion.to_string(),
            TabledText::Missing => format!("{} (its text is missing)", self.table.motion),
        }
    }
}

/// SHA-256 of each certificate, as `comity pki show` prints it.
pub fn fingerprints(roots_pem: &[String]) -> Vec<String> {
    roots_pem.iter().map(|pem| fingerprint(pem).unwrap_or_else(|| "no certificate".to_owned())).collect()
}

/// The ballot that a command acts on or creates.
pub(crate) fn ballot_of(command: &Command) -> Option<BallotId> {
    match command {
        Command::Table(_) => Some(Hex32(sha256(&command.to_payload()))),
        _ => command.ballot(),
    }
}

#[cfg(test)]
mod tests {
    use comity_core::list::CommandId;

    use super::*;

    fn tabled(motion: Motion, text: &[u8]) -> (Hex32, BallotId, v1::Tabled) {
        let (federation, salt) = (Hex32([7; 32]), Hex32([9; 32]));
        let public_part = PublicText { salt, bytes: text.to_vec() }.digest();
        let (command_id, member) = (CommandId::new([1; 16]), "FR".parse().unwrap());
        let payload = canonical::to_vec(&Table {
            federation,
            command_id,
            member,
            motion,
            public_part,
            commitments: Vec::new(),
            text_version: None,
        });
        let text = Some(v1::PublicText { salt: salt.0.to_vec(), text: text.to_vec() });
        (federation, Hex32(sha256(&payload)), v1::Tabled { payload, text })
    }

    #[test]
    fn an_id_stands_for_one_motion_and_one_text() {
        let motion = Motion::Suspend { target: "DE".parse().unwrap() };
        let (federation, id, wire) = tabled(motion, br#"{"statement":"It voted twice."}"#);
        let read = TabledCommand::check(federation, id, Some(&wire)).unwrap();
        assert_eq!(read.in_words(), "suspend DE");

        let is_refused = |wire: Option<&v1::Tabled>, id, problem: &str| {
            let refused = TabledCommand::check(federation, id, wire).unwrap_err().to_string();
            assert!(refused.contains(problem), "{refused}");
        };
        is_refused(None, id, "did not send what was tabled");
        is_refused(Some(&wire), Hex32([0; 32]), "does not match this id");
        let bare = TabledCommand::check(federation, id, Some(&v1::Tabled { text: None, ..wire.clone() })).unwrap();
        assert!(bare.in_words().contains("its text is missing") && bare.ensure_text(id).is_err());
        let mut other = wire.clone();
        other.text.as_mut().unwrap().text = br#"{"statement":"It paid."}"#.to_vec();
        is_refused(Some(&other), id, "not the one that was tabled");
        other.text.as_mut().unwrap().salt.pop();
        is_refused(Some(&other), id, "not 32 bytes");
        // Changing any byte of what was tabled must be noticed.
        for at in 0..wire.payload.len() {
            let mut other = wire.clone();
            other.payload[at] ^= 1;
            is_refused(Some(&other), id, "does not match this id");
        }
        let (_, id, wire) = tabled(Motion::Suspend { target: "DE".parse().unwrap() }, b"no statement");
        is_refused(Some(&wire), id, "the text that was tabled");
        let elsewhere = TabledCommand::check(Hex32([8; 32]), id, Some(&wire)).unwrap_err().to_string();
        assert!(elsewhere.contains("another coalition"), "{elsewhere}");
    }
}
