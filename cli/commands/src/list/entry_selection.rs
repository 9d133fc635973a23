//! Which entries a review or a delisting is for: those that are named, those in a file, or those that a filter finds.

use std::collections::BTreeSet;

use clap::Args;
use comity_client::Node;
use comity_client::answer::Entry;
use comity_core::MemberId;
use comity_core::approvals::action::BatchAction;
use comity_core::list::EntryId;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::approvals::batches::{ensure_fits, set_refused};
use crate::connection::session::Session;
use crate::input::{id_file, typed};

/// The command's filters are in the group `which`, too.
#[derive(Debug, Clone, Args)]
pub(super) struct ChosenEntries {
    /// The entries, such as CW-2026-0001
    #[arg(group = "which")]
    entry: Vec<EntryId>,
    /// The entries in this file, one on each line; `-` reads stdin
    #[arg(short, long, value_name = "FILE", group = "which")]
    file: Option<String>,
    /// With a filter: only entries that these members proposed
    #[arg(long, value_name = "MEMBER", value_delimiter = ',', conflicts_with_all = ["entry", "file"])]
    pub(super) from: Vec<MemberId>,
    /// Without these entries
    #[arg(long, value_name = "ENTRY", value_delimiter = ',', conflicts_with = "entry")]
    except: Vec<EntryId>,
}

impl ChosenEntries {
    /// The entry, if exactly one was typed. A single entry is requested alone, and not as a batch.
    pub(super) fn only_one(&self) -> Option<&EntryId> {
        self.entry.first().filter(|_| self.entry.len() == 1)
    }

    /// The entries that were typed as arguments or listed in the file.
    pub(super) fn named(&self) -> Result<Vec<EntryId>, Failure> {
        let mut entries = BTreeSet::from_iter(self.entry.iter().cloned());
        if let Some(file) = &self.file {
            entries.extend(id_file::read(file, "an entry", |cell| typed::entry(cell).ok())?);
        }
        let entries = self.without_exceptions(entries)?;
        ensure_fits(entries.len(), "entries", "name fewer")?;
        ensure_any(entries)
    }

    /// As many of those that a filter has `found` as fit into a set, if `is_taken` holds for them.
    pub(super) async fn filtered(
        &self,
        node: &Node,
        found: Vec<EntryId>,
        session: &mut Session<'_>,
        is_taken: impl Fn(&Entry, &mut Session<'_>) -> bool,
    ) -> Result<Vec<EntryId>, Failure> {
        let found = Entry::several(node, &self.without_exceptions(found.into_iter().collect())?).await;
        let found = found.map_err(|error| set_refused("entries", error))?.into_iter();
        let found =
            found.filter(|it| (self.from.is_empty() || self.from.contains(&it.proposer)) && is_taken(it, session));
        let mut entries = Vec::from_iter(found.map(|entry| entry.id));
        if let more @ 1.. = entries.len().saturating_sub(BatchAction::ITEMS_MAX) {
            session.output.note(&format!("{more} more do not fit into the batch: repeat this once it is approved"));
            entries.truncate(BatchAction::ITEMS_MAX);
        }
        ensure_any(entries)
    }

    /// INVARIANT: an exception that removes nothing is refused, because it may be a typing error.
    fn without_exceptions(&self, entries: BTreeSet<EntryId>) -> Result<Vec<EntryId>, Failure> {
        if let Some(unknown) = self.except.iter().find(|entry| !entries.contains(entry)) {
            return Err(Failure::usage(format!("--except {unknown}: it is not among these entries; nothing was done")));
        }
        Ok(entries.into_iter().filter(|entry| !self.except.contains(entry)).collect())
    }
}

fn ensure_any(entries: Vec<EntryId>) -> Result<Vec<EntryId>, Failure> {
    if entries.is_empty() {
        return Err(Failure::new(Exit::Conflict, "there is no such entry; nothing was done").next("comity tasks"));
    }
    Ok(entries)
}
