//! Publishes the agreed list as a folder of files for banks, exporters, journalists and courts.
//!
//! The folder contains the list's proof. Every byte of the other files is derived from it: no clock or setting of the
//! machine is used, and entries keep their order. So anybody who has the genesis can verify the whole folder offline.
//! Of an older edition or another version of the site, the data files are proven, and the pages are only compared with
//! their hashes.
//!
//! May use `comity-core` and files, but no node and no network.
#![cfg_attr(not(unix), allow(dead_code, unused_imports, reason = "only Linux publishes"))]

mod agreement;
mod contacts;
mod csv;
mod delta;
mod edges;
mod edition;
mod error;
mod feed;
mod files;
mod ftm;
mod hashing_writer;
mod index;
mod lines;
mod link_history;
mod names;
mod newer;
mod pages;
mod pieces;
mod proven;
mod site;
mod text_workbook;
mod workbook;
mod xlsx;
mod xml;
mod zip;

// These modules read a published folder.
#[cfg(not(target_family = "wasm"))]
mod reading;
#[cfg(not(target_family = "wasm"))]
mod verify;

// These modules write a published folder.
#[cfg(unix)]
mod access;
#[cfg(unix)]
mod before;
#[cfg(unix)]
mod folder;
#[cfg(unix)]
mod folder_state;
#[cfg(unix)]
mod incremental;
#[cfg(unix)]
mod part;
#[cfg(unix)]
mod replaced;
#[cfg(unix)]
mod second_folder;
#[cfg(unix)]
#[cfg(unix)]
mod swap;
#[cfg(unix)]
mod writer;

pub use self::delta::{Tally, write_delta};
pub use self::edition::Edition;
pub use self::error::PublishError;
pub use self::files::INDEX;
pub use self::index::{Counts, Delta, Index, IndexedFile};
pub use self::pages::InvalidPages;
pub use self::proven::ProvenList;
pub use self::site::duty;
pub use self::text_workbook::{TextSheet, text_workbook};
pub use self::workbook::CELL_MAX_UNITS;
#[cfg(unix)]
pub use self::{
    folder::{How, Pages, PublishResult, RenderCounts, publish, publish_after},
    folder_state::KnownFolder,
    incremental::{FollowedFolder, FollowedList},
    part::stable_path,
};
#[cfg(not(target_family = "wasm"))]
pub use self::{
    reading::INDEX_MAX_BYTES,
    verify::{UnprovenFolder, VerifiedFolder, verify, verify_proof},
};
