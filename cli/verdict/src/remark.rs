//! The parts of a verdict.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};

use comity_core::Timestamp;
use comity_core::list::export::ListDigest;

/// A label and its lines. A field without lines is not shown.
pub type Field = (&'static str, Vec<String>);

/// Writes an instant with its zone.
pub type TimeFormat = fn(Timestamp) -> String;

/// Formats a time in UTC, for text that is read in more than one time zone.
pub fn in_utc(time: Timestamp) -> String {
    time.to_jiff().strftime("%F %T UTC").to_string()
}

/// Why something is not accepted.
#[derive(Debug, Clone)]
pub enum Refusal {
    /// It was checked, and has failed.
    Unproven { message: String, advice: Advice },
    /// It could not be checked.
    Unreadable(String),
}

/// What weakens a proof.
#[derive(Debug, Clone)]
pub struct Caveat {
    pub message: String,
    pub advice: Option<Advice>,
}

/// What the reader should do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Advice {
    /// Advice that is worded alike in the command and in the checker.
    Plain(&'static str),
    AskForStartingPoint,
    /// Give the digest of a second member.
    Compare,
    /// Give the digest of a second member, and if that fails, forget what was verified.
    CompareOrForget,
    /// Compare the list's digest with a second member. If they differ, forget what follows this position.
    ForgetAfter(ListDigest),
    FetchFromAnotherMember,
    FetchTodaysList,
    /// Fetch the list again, or accept its age.
    FetchOrAcceptAge,
    /// Fetch a folder of this version, or do without the pages.
    FetchOrIgnorePages,
    /// Get a current starting point, after a second member has confirmed the list.
    RenewStartingPoint,
    /// Check the dossier together with today's list.
    AddTodaysList,
    /// Check this folder instead.
    TakeFolder(PathBuf),
}

impl Refusal {
    pub(crate) fn not_proven(path: &Path, problem: impl Display, advice: Advice) -> Self {
        Self::Unproven { message: format!("{}: NOT PROVEN: {problem}", path.display()), advice }
    }

    pub fn unreadable(path: &Path) -> impl Fn(io::Error) -> Self {
        move |error| Self::Unreadable(format!("{}: cannot be read: {error}", path.display()))
    }
}

impl Caveat {
    pub(crate) fn new(message: impl Into<String>, advice: impl Into<Option<Advice>>) -> Self {
        Self { message: message.into(), advice: advice.into() }
    }

    pub fn in_words(&self, advice_in_words: fn(&Advice) -> String) -> String {
        match &self.advice {
            Some(advice) => format!("{}: {}", self.message, advice_in_words(advice)),
            None => self.message.clone(),
        }
    }
}
