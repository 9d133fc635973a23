//! Reads access records from a node, checks them, and counts them: who did what to which record, how often, and when first and last.

mod access;
mod calls;
mod cursor;
mod filter;
pub(crate) mod in_file;
mod leaf;
mod logged;
mod not_read;
mod tally;
mod unfinished;
mod watched;

pub use self::access::{Access, InvalidAccess, Part, Touch};
pub use self::calls::{
    AccessBatch, AccessExport, AccessWatch, ExportChunk, ExportSelection, IndexCheck, IndexProgress, NewestAccesses,
    UnsearchedParts, WatchRange, is_unknown,
};
pub use self::cursor::Cursor;
pub use self::filter::AccessFilter;
pub use self::in_file::search;
pub use self::leaf::InvalidLeaf;
pub(crate) use self::leaf::SentLeaf;
pub use self::logged::{LoggedAccess, LoggedResource};
pub use self::not_read::NotRead;
pub use self::tally::{Occurrences, Tally};
pub use self::unfinished::UnfinishedCalls;
pub use self::watched::WatchedResource;
use crate::connection::Node;

/// An address without its port.
pub fn host(from: &str) -> &str {
    match from.rsplit_once(':') {
        Some((host, port)) if !port.is_empty() && port.bytes().all(|b| b.is_ascii_digit()) => host,
        _ => from,
    }
}

/// Checks that no leaf comes twice or out of order, whatever the node sends.
#[derive(Debug, Default)]
pub struct InOrder(Option<u64>);

impl InOrder {
    /// The next leaf. `None` before the first one.
    pub fn next(&self) -> Option<u64> {
        self.0
    }

    /// Notes that a leaf came.
    ///
    /// # Errors
    /// The same leaf or a later one came before.
    pub fn take(&mut self, leaf: u64) -> Result<(), InvalidAccess> {
        self.skip_to(leaf)?;
        self.0 = Some(leaf + 1);
        Ok(())
    }

    /// Skips all leaves before this one.
    ///
    /// # Errors
    /// A later leaf came before.
    pub fn skip_to(&mut self, leaf: u64) -> Result<(), InvalidAccess> {
        let next = self.0.unwrap_or_default();
        if leaf < next || leaf == u64::MAX {
            return Err(InvalidAccess::Order { leaf, next });
        }
        self.0 = Some(leaf);
        Ok(())
    }
}

/// Calls `take` for every access that matches, oldest first, up to the leaf that is the last one now. Of the leaves that
/// begin a call, it gets only those that nothing follows, after all others.
///
/// # Errors
/// The log was not read completely.
pub async fn each(
    node: &Node,
    filter: &AccessFilter,
    mut take: impl FnMut(&Access),
) -> Result<UnsearchedParts, NotRead> {
    let mut unfinished = UnfinishedCalls::default();
    let take_if_counted = |access: &Access| {
        if unfinished.take(access) {
            take(access);
        }
    };
    let unsearched = each_leaf(node, filter, take_if_counted).await?;
    unfinished.look_for_ends(node).await?;
    unfinished.into_accesses().iter().for_each(take);
    Ok(unsearched)
}

/// Like [`each`], with every leaf that begins a call in its place.
///
/// # Errors
/// The log was not read completely.
pub async fn each_leaf(
    node: &Node,
    filter: &AccessFilter,
    mut take: impl FnMut(&Access),
) -> Result<UnsearchedParts, NotRead> {
    let mut watch = AccessWatch::open(node, filter, WatchRange::ToPresent { from: 0 }).await?;
    let mut order = InOrder::default();
    let mut of_first_batch = None;
    while let Some(batch) = watch.next().await? {
        let unsearched = *of_first_batch.get_or_insert(batch.unsearched);
        for access in batch.accesses {
            order.take(access.leaf)?;
            take(&Access::read(access)?);
        }
        order.skip_to(batch.next)?;
        if batch.is_last {
            return Ok(unsearched);
        }
    }
    Err(NotRead::Truncated)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_is_no_part_of_an_address() {
        let cases =
            [("10.0.0.1:5", "10.0.0.1"), ("this node", "this node"), ("a:b", "a:b"), (":", ":"), ("[::1]:4", "[::1]")];
        for (from, expected) in cases {
            assert_eq!(host(from), expected);
        }
    }

    #[test]
    fn repeated_and_earlier_leaves_are_refused() {
        let mut order = InOrder::default();
        assert!([3, 4, 9].into_iter().all(|leaf| order.take(leaf).is_ok()));
        assert!(order.skip_to(12).is_ok() && order.skip_to(12).is_ok());
        assert_eq!(order.take(11), Err(InvalidAccess::Order { leaf: 11, next: 12 }));
        assert!(order.take(u64::MAX).is_err());
    }
}
