//! The user's options for what cannot be detected from a file.

use jiff::civil::Date;

use crate::dates::DayOrder;
use crate::text::CodePage;

/// What a person says of files that do not show it.
#[derive(Debug, Clone, Default)]
pub struct Hints {
    /// In which code page a table is that is not UTF-8.
    pub code_page: Option<CodePage>,
    /// Which number of its dates is the day.
    pub day_order: Option<DayOrder>,
    /// The day by which to tell what has ended, such as that of the list.
    pub as_of: Option<Date>,
}

impl Hints {
    pub(crate) fn today(&self) -> Date {
        self.as_of.unwrap_or_else(|| jiff::ZonedDateTime::now().date())
    }
}
