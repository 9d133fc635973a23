//! Why a command did not do what was asked: one line, the fields concerned, and the command to try next.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;

use comity_core::Violations;
use comity_core::messages::reason::Reason;
use comity_system::file::Unreadable;
use comity_system::roster_files::RosterFileError;

use crate::exit::Exit;

/// The message for the user when a command fails. Every error of the crate is converted to this type before it is
/// shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    exit: Exit,
    message: String,
    /// Each invalid field, and what is wrong with it.
    violations: Vec<(String, String)>,
    next: Option<String>,
    reason: Option<Reason>,
}

impl Failure {
    pub fn unwritable(path: &std::path::Path) -> impl Fn(std::io::Error) -> Self {
        move |error| Self::error(format!("{}: cannot be written: {error}", path.display()))
    }

    /// A failure that ends the command with `exit`.
    pub fn new(exit: Exit, message: impl fmt::Display) -> Self {
        Self { exit, message: message.to_string(), violations: Vec::new(), next: None, reason: None }
    }

    /// A failure with the general exit code 1.
    pub fn error(message: impl fmt::Display) -> Self {
        Self::new(Exit::Error, message)
    }

    /// The command line is invalid.
    pub fn usage(message: impl fmt::Display) -> Self {
        Self::new(Exit::Usage, message)
    }

    /// The command to try next.
    #[must_use]
    pub fn next(mut self, command: impl Into<String>) -> Self {
        self.next = Some(command.into());
        self
    }

    /// Sets the node's reason code.
    #[must_use]
    pub fn because(mut self, reason: impl Into<Option<Reason>>) -> Self {
        self.reason = reason.into();
        self
    }

    /// The node's reason code, such as `NO_QUORUM`, if it gave one.
    pub fn reason(&self) -> Option<Reason> {
        self.reason
    }

    /// Adds invalid fields.
    #[must_use]
    pub fn fields(mut self, violations: &Violations) -> Self {
        self.violations.extend(violations.as_slice().iter().map(|it| (it.field.clone(), it.description.clone())));
        match violations.left_out() {
            0 => self,
            more => self.field("...", format!("and {more} more; fix these first")),
        }
    }

    /// Adds one invalid field.
    #[must_use]
    pub fn field(mut self, field: impl Into<String>, description: impl Into<String>) -> Self {
        self.violations.push((field.into(), description.into()));
        self
    }

    /// How the command ends.
    pub fn exit(&self) -> Exit {
        self.exit
    }

    /// What happened, in one line.
    pub fn message(&self) -> &str {
        &self.message
    }

    /// The command to try next, if one helps.
    pub fn next_command(&self) -> Option<&str> {
        self.next.as_deref()
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.message)?;
        for (field, description) in &self.violations {
            write!(f, "\n  {field}: {description}")?;
        }
        Ok(())
    }
}

impl std::error::Error for Failure {}

impl From<Unreadable> for Failure {
    fn from(error: Unreadable) -> Self {
        Self::error(error)
    }
}

impl From<RosterFileError> for Failure {
    fn from(error: RosterFileError) -> Self {
        let failure = Self::error(&error);
        match error {
            RosterFileError::Unreadable(_) => failure,
            RosterFileError::Genesis { violations, .. } => {
                failure.fields(&violations).next("comity member genesis --help")
            }
            RosterFileError::Row { problem, .. } => {
                failure.field(problem.path, problem.problem).next("comity pki init --member CODE")
            }
        }
    }
}
