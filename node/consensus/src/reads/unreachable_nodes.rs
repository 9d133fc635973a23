//! Which nodes an error names when no quorum answers.

use std::fmt;

use comity_core::MemberId;

/// The voting members whose nodes do not answer as they should.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Unheard {
    /// There is no connection.
    pub unreachable: Vec<MemberId>,
    /// There is a connection, but the last call was not answered in time.
    pub late: Vec<MemberId>,
}

impl fmt::Display for Unheard {
    /// For the end of a clause: empty, or with a space before it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |members: &[MemberId]| members.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        match (self.unreachable.as_slice(), self.late.as_slice()) {
            ([], []) => Ok(()),
            (gone, []) => write!(f, " (not reached: {})", names(gone)),
            ([], late) => write!(f, " (answers too late: {})", names(late)),
            (gone, late) => write!(f, " (not reached: {}; answers too late: {})", names(gone), names(late)),
        }
    }
}
