//! The exit codes. Scripts rely on the numbers.

use std::process::ExitCode;

/// How a command ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum Exit {
    /// It did what was asked.
    Ok = 0,
    /// It failed for a reason that has no code of its own.
    Error = 1,
    /// The command line is invalid.
    Usage = 2,
    /// The resource does not exist, or the caller may not see it.
    NotFound = 3,
    /// Authentication of the caller or of the node failed.
    NotAuthenticated = 4,
    /// The role of the certificate may not do this.
    RoleMayNot = 5,
    /// It conflicts with the current state: changed since, done already, or too late.
    Conflict = 6,
    /// Too few members' nodes reach one another to decide anything.
    NoQuorum = 7,
    /// A list, a log or a signature failed verification.
    VerificationFailed = 8,
    /// Two things that were compared differ, such as a dossier's entry and today's list.
    Different = 9,
    /// A customer may be on a list.
    Hit = 10,
    /// Nothing was found wrong, but not all was checked: a list, a dossier or a delivery is not shown to be current or
    /// whole, or a screening has left somebody out or a hit undecided.
    Incomplete = 11,
}

impl Exit {
    /// The number that the shell sees.
    pub const fn code(self) -> u8 {
        self as u8
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit.code())
    }
}
