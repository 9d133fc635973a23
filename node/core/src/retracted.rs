//! What amendments have taken out of a subject's entries.
//!
//! A merged entry goes on supplying names and numbers, and its text can never be amended. So whatever a later
//! amendment removes from the entry that stays, such as another man's passport, must not come back from there.
//!
//! INVARIANT: an amendment from before a merger does not count for it, so a merger clears nobody.

use std::collections::BTreeSet;

use crate::edtf::DateRange;
use crate::subject::Subject;

/// Names, dates of birth and numbers that an entry had, and has no more.
#[derive(Debug, Default)]
pub struct Retracted {
    names: BTreeSet<String>,
    birth_dates: BTreeSet<DateRange>,
    numbers: BTreeSet<String>,
}

impl Retracted {
    /// Adds what an entry's last text lacks of an earlier one.
    pub fn add(&mut self, earlier: &Subject, last: &Subject) {
        let names = earlier.names.iter().filter(|old| last.names.iter().all(|name| name.full != old.full));
        self.names.extend(names.map(|name| name.full.clone()));
        self.birth_dates.extend(earlier.birth_dates.iter().filter(|old| !last.birth_dates.contains(old)));
        let numbers = earlier.identifiers.iter().filter(|old| last.identifiers.iter().all(|it| it.value != old.value));
        self.numbers.extend(numbers.map(|number| number.value.clone()));
    }

    /// The subject of a merged entry without them.
    pub fn left_of(&self, merged: &Subject) -> Subject {
        let mut left = merged.clone();
        left.names.retain(|name| !self.names.contains(&name.full));
        left.birth_dates.retain(|date| !self.birth_dates.contains(date));
        left.identifiers.retain(|number| !self.numbers.contains(&number.value));
        left
    }
}
