//! Streams the public log: each leaf once, in order.
//!
//! Nothing is queued: a watcher asks for the next leaf and waits if there is none, so a slow one uses no extra memory.
//! `watchers.rs` limits the number of watchers, in total and per person.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_consensus::Position;
use comity_consensus::cosigning::cosign::Agreed;
use comity_core::SpiffeId;
use tokio::sync::watch;

use crate::agreed_list::AgreedList;
use crate::agreed_list::publications::PublicationView;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::watchers::WatchPermit;

/// An open watch of the public log.
#[derive(Debug)]
pub struct ListWatch {
    list: AgreedList,
    next: u64,
    agreed_only: bool,
    position: watch::Receiver<Position>,
    agreed: watch::Receiver<Option<Agreed>>,
    stopping: watch::Receiver<bool>,
    _permit: WatchPermit,
}

/// A leaf for a watcher.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WatchedPublication {
    pub publication: PublicationView,
    /// How many leaves of the public log were agreed when this one was read.
    pub agreed_publications: u64,
}

impl AgreedList {
    /// Watches the public log from a leaf on.
    ///
    /// # Errors
    /// Too many watches are open.
    pub fn watch_list(&self, who: &SpiffeId, from: u64, agreed_only: bool) -> Result<ListWatch, AppError> {
        Ok(ListWatch {
            next: from,
            agreed_only,
            position: self.consensus.subscribe(),
            agreed: self.cosigner.agreed(),
            stopping: self.readers.stopping.clone(),
            _permit: self.readers.watch(who)?,
            list: self.clone(),
        })
    }
}

impl ListWatch {
    /// The next leaf, as soon as there is one; `None` once the node stops.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn next(&mut self) -> Result<Option<WatchedPublication>, AppError> {
        loop {
            // Mark both as seen before reading, so that no change during the read is missed.
            self.position.borrow_and_update();
            self.agreed.borrow_and_update();
            if *self.stopping.borrow() {
                return Ok(None);
            }
            let agreed_publications = self.list.agreed_publications();
            let may_be_sent = !self.agreed_only || self.next < agreed_publications;
            if may_be_sent && let Some(publication) = self.list.publication(self.next).await? {
                self.next = self
                    .next
                    .checked_add(1)
                    .ok_or_else(|| InternalError::Corrupt { what: "public log", problem: "it has no end".into() })?;
                return Ok(Some(WatchedPublication { publication, agreed_publications }));
            }
            let ended = tokio::select! {
                changed = self.position.changed() => changed.is_err(),
                changed = self.agreed.changed() => changed.is_err(),
                _ = self.stopping.wait_for(|stopping| *stopping) => true,
            };
            if ended {
                return Ok(None);
            }
        }
    }
}
