//! The place in a document that is being read, such as `subject.names[0].script`. After an error it is the place of the problem.
//!
//! `serde_path_to_error` finds the same places, and a test compares the two. It is not used here because each type of document would be
//! compiled twice: with it for the message, and without it for speed.

use std::cell::{Cell, RefCell};
use std::fmt::{self, Write as _};

/// One level of a place.
pub(super) enum Step {
    Index(usize),
    /// A field, a key or a variant. `None` if it could not be read.
    Name(Option<String>),
}

#[derive(Default)]
pub(super) struct Place {
    steps: RefCell<Vec<Step>>,
    /// The last string, integer or boolean that was read.
    last_read: Cell<Option<String>>,
}

impl Place {
    /// `document` if the problem is not inside a field.
    pub(super) fn into_path(self) -> String {
        let mut path = String::new();
        for (depth, step) in self.steps.into_inner().into_iter().enumerate() {
            let dot = if depth == 0 { "" } else { "." };
            // Writing to a string cannot fail.
            let _ = match step {
                Step::Index(index) => write!(path, "[{index}]"),
                Step::Name(name) => write!(path, "{dot}{}", name.as_deref().unwrap_or("?")),
            };
        }
        if matches!(path.as_str(), "" | "." | "?") { "document".to_owned() } else { path }
    }
}

/// Keeps a [`Place`] up to date, or does nothing if it has none.
#[derive(Clone, Copy)]
pub(super) struct Tracker<'a>(pub(super) Option<&'a Place>);

impl Tracker<'_> {
    pub(super) fn enter(self, step: Step) {
        if let Some(place) = self.0 {
            place.steps.borrow_mut().push(step);
        }
    }

    pub(super) fn leave_if(self, was_read: bool) {
        if let (Some(place), true) = (self.0, was_read) {
            place.steps.borrow_mut().pop();
        }
    }

    pub(super) fn note_read(self, value: &dyn fmt::Display) {
        if let Some(place) = self.0 {
            place.last_read.set(Some(value.to_string()));
        }
    }

    pub(super) fn forget_read(self) {
        if let Some(place) = self.0 {
            place.last_read.set(None);
        }
    }

    /// What was read since [`Self::forget_read`].
    pub(super) fn last_read(self) -> Option<String> {
        let place = self.0?;
        let read = place.last_read.take();
        place.last_read.set(read.clone());
        read
    }
}
