//! Compares names, and decides whether a customer is on a list.
//!
//! May use `comity-core`, and like it no clock, file, network or thread. It is optimised in every profile.
//!
//! A name is divided into words (`letters`, `name`). Two words are alike at some cost (`word`). Two names get a score from the cost of
//! their differences and the rarity of their common words (`comparison`). The `index` chooses the few names that are worth comparing, and
//! the `screener` adds dates of birth, countries and identifiers.

mod arabic;
mod birth;
mod comparison;
mod distance;
mod index;
mod letters;
mod minor_words;
mod name;
mod rarity;
mod screener;
mod sound;
mod verdict;
mod word;
mod word_counts;

pub use self::screener::{Customer, DEFAULT_MIN_SCORE, Screener};
pub use self::verdict::{Finding, Hit, NotChecked, Reason, Verdict};
pub use self::word_counts::WordCounts;

/// Raise it with every change of a released matcher that can change a score, also of the files in `counts`.
pub const MATCHER_VERSION: u32 = 1;
