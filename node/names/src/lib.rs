//! Compares names, and decides whether a customer is on a list.
//!
//! May use `comity-core`, and like it no clock, file, network or thread. It is optimised in every profile.
//!
//! A name is divided into words (`letters`, `name`). Two words are alike at some cost (`word`). Two names get a score from the cost of
//! their differences and the rarity of their common words (`comparison`), or from their Korean or Chinese `syllables`.
//! The `index` chooses the few names that are worth comparing, and
//! the `evidence` adds dates of birth, countries and identifiers. Listed names are also found `inside` a longer text,
//! among its `phrases`, with the `inflection` of a sentence, or `glued` to it, and identifiers among its `codes`.
//! A `search` and the `pairs` of records that may be one subject use the same index.

mod american;
mod arabic;
mod birth;
mod codes;
mod comparison;
mod customer;
mod dictionary;
mod distance;
mod evidence;
mod further_names;
mod garbled;
mod glued;
mod holders;
mod index;
mod inflection;
mod inside;
mod kept_pairs;
mod letters;
pub mod list_age;
mod listed;
mod listed_subject;
mod minor_words;
mod name;
mod number;
mod pairs;
mod phrases;
mod prose;
mod rarity;
mod recent;
mod remarks;
mod respelling;
mod screener;
mod search;
mod sound;
mod syllables;
mod table;
mod verdict;
mod word;
mod word_counts;
mod word_set;

pub use self::customer::Customer;
pub use self::garbled::is_unreadable;
pub use self::kept_pairs::{IndexedList, KeptPairs};
pub use self::letters::without_accents;
pub use self::listed::{ANY_KIND, NameIndex};
pub use self::listed_subject::{ListedSubject, OtherBirths};
pub use self::pairs::candidates;
pub use self::prose::{Fit, ProseSearch};
pub use self::screener::{DEFAULT_MIN_SCORE, Leads, Screener, TEXT_MAX_CHARS, joint_parties};
pub use self::search::{FoundPositions, NameSearch};
pub use self::verdict::{Finding, Hit, Namesake, NotChecked, Reason, Verdict};
pub use self::word_counts::WordCounts;

/// Raise it with every change of a released matcher that can change a score, also of the files in `counts`
/// and `words`.
pub const MATCHER_VERSION: u32 = 6;
