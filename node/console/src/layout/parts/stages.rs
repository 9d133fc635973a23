//! The stages through which something passes, and how far it has come: `parts/stages.html`.

use super::words::PartWords;
use crate::language::Language;

/// Stages in their order.
#[derive(Debug)]
pub(crate) struct Stages {
    pub(crate) words: &'static PartWords,
    pub(crate) stages: Vec<Stage>,
}

impl Stages {
    pub(crate) fn new(language: Language, stages: Vec<Stage>) -> Self {
        Self { words: PartWords::of(language), stages }
    }
}

#[derive(Debug)]
pub(crate) struct Stage {
    pub(crate) text: String,
    pub(crate) note: String,
    pub(crate) progress: Progress,
}

impl Stage {
    pub(crate) fn new(text: impl Into<String>, progress: Progress) -> Self {
        Self { text: text.into(), note: String::new(), progress }
    }

    /// Adds a smaller text below it, such as a date.
    #[must_use]
    pub(crate) fn note(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }
}

/// Whether a stage was reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Progress {
    Done,
    Current,
    Ahead,
    /// The procedure ended here, before its last stage.
    Stopped,
}

impl Progress {
    pub(crate) const fn class(self) -> &'static str {
        match self {
            Self::Done => "done",
            Self::Current => "current",
            Self::Ahead => "ahead",
            Self::Stopped => "stopped",
        }
    }

    /// What a screen reader says in place of the symbol.
    pub(crate) const fn text(self, words: &PartWords) -> &'static str {
        match self {
            Self::Done => words.stage_done,
            Self::Current => words.stage_current,
            Self::Ahead => words.stage_ahead,
            Self::Stopped => words.stage_stopped,
        }
    }

    pub(crate) const fn is_here(self) -> bool {
        matches!(self, Self::Current | Self::Stopped)
    }
}
