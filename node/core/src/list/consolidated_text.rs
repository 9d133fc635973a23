//! What an entry says: the text that was voted, with the names, dates of birth and numbers of the entries that were
//! merged into it. Their measures are that entry's now, so everybody must still find their subject there.
//!
//! A merged entry's own text can never be amended. So what a later amendment removes from the entry that stays, makes
//! weak or marks as forged, it also does to the merged copy.
//!
//! INVARIANT: an amendment from before a merger does not count for it, so a merger clears nobody.

mod amendment;
mod detail;
mod followed;
mod lineage;
mod merger_inputs;
mod text;

pub use self::amendment::Amendment;
pub use self::detail::{Detail, MergedDetail};
pub use self::followed::FollowedText;
pub use self::lineage::Lineage;
pub use self::merger_inputs::MergerInputs;
pub use self::text::ConsolidatedText;

#[cfg(test)]
mod tests;
