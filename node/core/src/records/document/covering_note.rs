//! The note that goes with a shared proposal. It is stored and sent as an opinion of the proposal's originator.

use jiff::civil::Date;

/// What a ministry tells its partners when it consults them. It is no reply, and closes no question.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CoveringNote {
    /// The last day for replies.
    pub reply_by: Option<Date>,
    /// May be empty.
    pub text: String,
}

impl CoveringNote {
    /// `None` if it would say nothing.
    pub fn new(reply_by: Option<Date>, text: &str) -> Option<Self> {
        let text = text.trim().to_owned();
        (reply_by.is_some() || !text.is_empty()).then_some(Self { reply_by, text })
    }
}
