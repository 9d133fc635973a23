//! The texts that come with tabling commands. Nodes replicate them with the command but outside the log's leaves, so that they can be
//! erased.

use serde::{Deserialize, Serialize};

use crate::records::proposal::{Proposal, PublicPart};
use crate::subjects::subject::check_prose;
use crate::values::canonical::{self, Hex32};
use crate::values::digest::sha256_of;
use crate::values::violation::{FieldProblem, Violations};

/// The digest by which a command names its text: `SHA-256("comity-public-part/1" 0x00 salt bytes)`. The salt is 32 random bytes, so that
/// nobody can guess an erased text from its digest.
pub fn public_part_digest(salt: Hex32, bytes: &[u8]) -> Hex32 {
    Hex32(sha256_of([b"comity-public-part/1\0".as_slice(), &salt.0, bytes]))
}

/// The text that comes with a tabling command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicText {
    /// 32 random bytes.
    pub salt: Hex32,
    /// The exact bytes of the JSON: a [`PublicPart`] if the motion describes a subject, otherwise a [`Statement`].
    pub bytes: Vec<u8>,
}

impl PublicText {
    pub fn digest(&self) -> Hex32 {
        public_part_digest(self.salt, &self.bytes)
    }
}

/// The reasons for a motion that describes no subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Statement {
    /// The reasons, written for publication.
    pub statement: String,
}

impl Statement {
    /// Reads and checks a JSON document.
    ///
    /// # Errors
    /// Every field that is wrong.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > PublicPart::MAX_BYTES {
            let problem = format!("{} bytes: at most {}", bytes.len(), PublicPart::MAX_BYTES);
            return Err(Violations::one(
                "statement",
                FieldProblem::TooLarge { bytes: bytes.len(), max: PublicPart::MAX_BYTES }.explained(problem),
            ));
        }
        let statement: Self = canonical::from_slice(bytes)?;
        let mut violations = Violations::default();
        check_prose(&mut violations, "statement", &statement.statement, Proposal::PROSE_MAX_CHARS);
        violations.into_result()?;
        Ok(statement)
    }
}
