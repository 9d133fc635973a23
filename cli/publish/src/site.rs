//! The public site: static pages in three languages. Like all other files of the folder, they are derived from the
//! proof.
//!
//! Addresses never change: `en/entry/CW-2026-0001.html` stays whatever happens to the entry, `incident/…` is made of
//! day and place, `country/…` and `state/…` stay once they had an entry, and `changes/N.html` always has the same
//! publications. Only one page names the position, so that a change rewrites few pages. A style sheet shows the list
//! time on all of them.

mod attribution;
mod by_state;
mod contact;
mod dates;
mod entry;
mod facts;
mod feed;
mod files;
mod former;
mod frame;
mod front;
mod history;
mod incidents;
mod letter_page;
mod lists;
mod measures;
mod other_lists;
mod paths;
mod proceedings;
mod reasons;
mod search;
mod since;
mod single;
mod sorted;
mod ties;
mod words;
mod workbook;

pub use self::measures::duty;
pub(crate) use self::since::Since;
pub(crate) use self::sorted::Site;
