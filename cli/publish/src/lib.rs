//! Publishes the agreed list as a folder of files for banks, exporters, journalists and courts.
//!
//! The folder contains the list's proof. Every byte of the other files is derived from it: no clock or setting of the
//! machine is used, and entries keep their order. So anybody who has the genesis can verify the whole folder offline.
//! Of an older edition, the data files are proven, and the pages are only compared with their hashes.
//!
//! May use `comity-core` and files, but no node and no network.

mod access;
mod agreement;
mod before;
mod contacts;
mod csv;
mod delta;
mod edges;
mod edition;
mod edition_choice;
mod error;
mod exchange;
mod feed;
mod files;
mod folder;
mod followed;
mod ftm;
mod index;
mod known;
mod lines;
mod link_history;
mod measured;
mod names;
mod newer;
mod pages;
mod part;
mod pieces;
mod proven;
mod replaced;
mod second_folder;
mod site;
mod text_workbook;
mod verify;
mod workbook;
mod writer;
mod xlsx;
mod xml;
mod zip;

pub use self::before::INDEX_MAX_BYTES;
pub use self::delta::{Tally, write_delta};
pub use self::edition::Edition;
pub use self::edition_choice::EditionChoice;
pub use self::error::PublishError;
pub use self::files::INDEX;
pub use self::folder::{How, Made, Pages, Published, publish, publish_after};
pub use self::followed::{FollowedFolder, FollowedList};
pub use self::index::{Counts, Delta, Index, IndexedFile};
pub use self::known::KnownFolder;
pub use self::pages::InvalidPages;
pub use self::part::stable_path;
pub use self::proven::Proven;
pub use self::site::duty;
pub use self::text_workbook::{TextSheet, text_workbook};
pub use self::verify::{UnprovenFolder, VerifiedFolder, verify, verify_proof};
pub use self::workbook::CELL_MAX_UNITS;
