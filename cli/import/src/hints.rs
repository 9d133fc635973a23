//! Options for properties that cannot be detected from a file.

use jiff::civil::Date;

use crate::dates::DayOrder;
use crate::text::Encoding;

/// Options for properties that cannot be detected from the files.
#[derive(Debug, Clone, Default)]
pub struct Hints {
    /// The encoding of a text without a byte order mark. It overrides an XML declaration.
    pub encoding: Option<Encoding>,
    /// Which number of its dates is the day.
    pub day_order: Option<DayOrder>,
    /// The day that decides which measures have ended, such as the date of the list.
    pub as_of: Option<Date>,
    /// Whether the columns that the format does not have are left out of a table. Otherwise they go into the notes.
    /// Somebody may have added them, so they must not be published as the authority's words.
    pub only_official_columns: bool,
}

impl Hints {
    pub(crate) fn today(&self) -> Date {
        self.as_of.unwrap_or_else(|| jiff::ZonedDateTime::now().date())
    }
}
