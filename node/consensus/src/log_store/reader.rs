//! Reads the log, from the file or from the simulation.

use std::collections::{HashMap, HashSet};
use std::io;
use std::ops::Range;

use comity_core::list::PublicText;
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::SqlitePool;

use super::commands::{self, CommandRows};
use super::compact::Space;
use super::rows;
use crate::types::Entry;

/// The place from which the log is read.
pub(super) enum Reader {
    /// `consensus.db`.
    File(SqlitePool),
    /// A simulated disk.
    #[cfg(feature = "simulation")]
    Memory(super::memory::SimulatedDisk),
}

impl Reader {
    /// Like [`rows::entries`].
    pub(super) async fn entries(&self, start: u64, end: u64, max_bytes: usize) -> io::Result<(Vec<Entry>, usize)> {
        match self {
            Self::File(pool) => rows::entries(pool, start, end, max_bytes).await,
            #[cfg(feature = "simulation")]
            Self::Memory(disk) => Ok(disk.entries(start, end, max_bytes)),
        }
    }

    /// Like [`commands::read`].
    pub(super) async fn commands(&self, leaves: Range<u64>, max_bytes: usize) -> io::Result<CommandRows> {
        match self {
            Self::File(pool) => commands::read(pool, leaves, max_bytes).await,
            #[cfg(feature = "simulation")]
            Self::Memory(disk) => Ok(disk.commands(leaves)),
        }
    }

    /// The text with this digest.
    pub(super) async fn text(&self, digest: Hex32) -> io::Result<Option<PublicText>> {
        match self {
            Self::File(pool) => rows::text(pool, digest).await,
            #[cfg(feature = "simulation")]
            Self::Memory(disk) => Ok(disk.text(digest)),
        }
    }

    /// The texts with these digests that are there.
    pub(super) async fn texts(&self, digests: &[Hex32]) -> io::Result<HashMap<Hex32, PublicText>> {
        match self {
            Self::File(pool) => rows::texts(pool, digests).await,
            #[cfg(feature = "simulation")]
            Self::Memory(disk) => Ok(digests.iter().filter_map(|it| Some((*it, disk.text(*it)?))).collect()),
        }
    }

    /// The digests of all texts.
    pub(super) async fn text_digests(&self) -> io::Result<HashSet<Hex32>> {
        match self {
            Self::File(pool) => rows::text_digests(pool).await,
            #[cfg(feature = "simulation")]
            Self::Memory(disk) => Ok(disk.text_digests()),
        }
    }

    /// How the pages of the file are used.
    pub(super) async fn space(&self) -> io::Result<Space> {
        match self {
            Self::File(pool) => Space::of(pool).await,
            #[cfg(feature = "simulation")]
            Self::Memory(_) => Ok(Space::default()),
        }
    }

    pub(super) async fn close(&self) {
        match self {
            Self::File(pool) => pool.close().await,
            #[cfg(feature = "simulation")]
            Self::Memory(_) => {}
        }
    }
}
