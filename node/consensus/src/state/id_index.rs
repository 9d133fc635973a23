//! The index of ids. Under versions 1 and 2 of the rules, the id of every past command decides what is accepted, and there are too many for
//! memory. The index is filled from the log, so it can always be made again.
//!
//! INVARIANT: a list drops ids only below [`IdIndex::covered`], and gets the result of [`IdIndex::find`] before it applies commands. Ids of
//! fetched commands are in a file of their own, because their snapshot may be false.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use comity_core::list::{CommandId, ListState, SEGMENT_COMMANDS, UsedId};
use comity_core::values::canonical::Hex32;
use tokio::sync::Mutex;

use crate::log_store::LogStore;
use crate::log_store::own_commands;
use crate::state::id_file::{CorruptIdFile, IdFile};

/// How many ids are collected in memory before they are written. Ids are random, so each transaction writes most pages of the file.
pub(crate) const BATCH_MAX_IDS: u64 = 64 * SEGMENT_COMMANDS;

/// The index. Clones share it. The default has no files and covers nothing, so that lists keep all their ids.
#[derive(Clone, Default)]
pub(crate) struct IdIndex(Option<Arc<Files>>);

struct Files {
    federation: Hex32,
    /// Lists may have dropped the ids below this leaf. The file covers less while it is rebuilt.
    covered: AtomicU64,
    applied: Mutex<IdFile>,
    fetched: Mutex<IdFile>,
}

impl IdIndex {
    /// Opens the index in a folder. One that cannot be used is deleted.
    pub(crate) async fn open(folder: &Path, federation: Hex32) -> io::Result<Self> {
        let mut applied = IdFile::new(folder.join("ids.db"), federation);
        if let Err(error) = applied.load().await {
            tracing::warn!(%error, "the index of ids cannot be used: it is rebuilt from the log");
            applied.remove().await?;
        }
        let mut fetched = IdFile::new(folder.join("fetched-ids.db"), federation);
        fetched.remove().await?;
        let covered = AtomicU64::new(applied.covered());
        let (applied, fetched) = (Mutex::new(applied), Mutex::new(fetched));
        Ok(Self(Some(Arc::new(Files { federation, covered, applied, fetched }))))
    }

    /// The index has the ids of all leaves below this one.
    pub(crate) fn covered(&self) -> u64 {
        self.0.as_ref().map_or(0, |files| files.covered.load(Ordering::SeqCst))
    }

    /// Adds the ids of the first `commands` leaves. A log of less than a segment needs no index: all of it is applied at each start.
    pub(crate) async fn cover(&self, log: &LogStore, commands: u64) -> io::Result<()> {
        let Some(files) = self.0.as_ref().filter(|_| commands >= SEGMENT_COMMANDS) else { return Ok(()) };
        let mut file = files.applied.lock().await;
        match files.fill(&mut file, log, commands).await {
            Err(error) if CorruptIdFile::is(&error) => files.rebuild(&mut file, log, commands, &error).await?,
            filled => filled?,
        }
        files.covered.fetch_max(commands, Ordering::SeqCst);
        Ok(())
    }

    /// Those of these ids that the first `commands` leaves of the log used, as far as the index covers them.
    pub(crate) async fn find(&self, log: &LogStore, commands: u64, ids: &[CommandId]) -> io::Result<Vec<UsedId>> {
        let Some(files) = self.0.as_ref().filter(|_| self.covered() > 0) else { return Ok(Vec::new()) };
        let mut file = files.applied.lock().await;
        let needed = self.covered().min(commands);
        files.fill(&mut file, log, needed).await?;
        let mut found = match file.find(ids).await {
            Ok(found) => found,
            Err(error) => {
                files.rebuild(&mut file, log, needed, &error).await?;
                file.find(ids).await?
            }
        };
        found.retain(|used| used.leaf < commands);
        Ok(found)
    }

    /// Deletes the index. To be called when no command will be applied under versions 1 and 2 again, even after a restart.
    pub(crate) async fn remove(&self) -> io::Result<()> {
        let Some(files) = self.0.as_ref().filter(|_| self.covered() > 0) else { return Ok(()) };
        let mut file = files.applied.lock().await;
        file.remove().await?;
        files.covered.store(0, Ordering::SeqCst);
        tracing::info!("the index of ids is not needed any more, and was deleted");
        Ok(())
    }

    /// Moves the ids of a list with fetched commands from memory to their file.
    pub(crate) async fn move_fetched(&self, list: &mut ListState) -> io::Result<()> {
        let Some(files) = &self.0 else { return Ok(()) };
        let commands = list.commands().size();
        files.fetched.lock().await.add(list.ids_below(commands), commands).await?;
        list.drop_ids_below(commands);
        Ok(())
    }

    /// Those of these ids that [`Self::move_fetched`] has moved.
    pub(crate) async fn find_fetched(&self, ids: &[CommandId]) -> io::Result<Vec<UsedId>> {
        let Some(files) = &self.0 else { return Ok(Vec::new()) };
        files.fetched.lock().await.find(ids).await
    }

    /// Deletes the ids of fetched commands.
    pub(crate) async fn clear_fetched(&self) -> io::Result<()> {
        let Some(files) = &self.0 else { return Ok(()) };
        files.fetched.lock().await.remove().await
    }
}

impl Files {
    /// Adds the ids that the file lacks below the leaf `end`.
    async fn fill(&self, file: &mut IdFile, log: &LogStore, end: u64) -> io::Result<()> {
        while file.covered() < end {
            let (mut next, mut ids) = (file.covered(), Vec::new());
            let batch_end = end.min(next + BATCH_MAX_IDS);
            while next < batch_end {
                let commands = own_commands::read_and_parse(self.federation, log.clone(), next, batch_end).await?;
                let unreadable =
                    |leaf| io::Error::other(format!("consensus.db: command {leaf} is missing or was edited"));
                if commands.is_empty() {
                    return Err(unreadable(next));
                }
                for checked in commands {
                    let checked = checked.map_err(|_| unreadable(next))?;
                    ids.push(UsedId { id: checked.command().id(), leaf: next, hash: checked.leaf_hash() });
                    next += 1;
                }
            }
            file.add(ids, next).await?;
            if next < end {
                tracing::info!(commands = next, of = end, "filling the index of ids");
            }
        }
        Ok(())
    }

    async fn rebuild(&self, file: &mut IdFile, log: &LogStore, end: u64, error: &io::Error) -> io::Result<()> {
        tracing::warn!(%error, "the index of ids cannot be used: it is rebuilt from the log");
        file.remove().await?;
        self.fill(file, log, end).await
    }
}
