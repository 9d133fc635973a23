//! Describes records and their subjects, for the pages that show them.
//! It mainly uses `language`, `layout`, `messages` and `server`.

pub(crate) mod case;
pub(crate) mod inquiry_facts;
pub(crate) mod links;
pub(crate) mod record_words;
pub(crate) mod summary;
pub(crate) mod translations;
