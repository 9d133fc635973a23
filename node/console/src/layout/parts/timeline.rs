//! What happened and when: `parts/timeline.html`.

use super::table::{Cell, Tone};

/// One line of a timeline.
#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) when: String,
    pub(crate) what: Cell,
    /// The colour of its dot.
    pub(crate) tone: Tone,
}

impl Event {
    pub(crate) fn new(when: impl Into<String>, what: impl Into<Cell>) -> Self {
        Self { when: when.into(), what: what.into(), tone: Tone::Neutral }
    }

    #[must_use]
    pub(crate) fn tone(self, tone: Tone) -> Self {
        Self { tone, ..self }
    }
}
