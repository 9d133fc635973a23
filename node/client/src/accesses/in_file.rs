//! Searches a bundle or an archive as a node searches its log.

use std::io::Read as _;
use std::ops::ControlFlow;
use std::path::Path;

use comity_core::audit::access::AccessLeaf;
use comity_core::audit::access::bundle::BundleVerifier;

use super::filter::AccessFilter;
use super::logged::LoggedAccess;
use crate::bundle::{BundleFault, PIECE_BYTES};
use crate::bundle_file;

/// Passes the matching accesses to `take`, in order, until it breaks. It checks no signatures, so verify the file first.
///
/// # Errors
/// The file cannot be read, or is not a bundle.
pub fn search<B>(
    path: &Path,
    wanted: &AccessFilter,
    mut take: impl FnMut(LoggedAccess) -> ControlFlow<B>,
) -> Result<ControlFlow<B>, BundleFault> {
    each_leaf(path, |number, leaf| match leaf.read() {
        Ok(record) if wanted.matches(&record) => take(LoggedAccess::of(number, record)),
        _ => ControlFlow::Continue(()),
    })
}

/// The same for every leaf as it is hashed.
pub(crate) fn each_leaf<B>(
    path: &Path,
    mut take: impl FnMut(u64, AccessLeaf) -> ControlFlow<B>,
) -> Result<ControlFlow<B>, BundleFault> {
    let unread = |error| BundleFault::of_read(path, error);
    let mut file = bundle_file::open(path).map_err(unread)?;
    let mut reader = BundleVerifier::new(Vec::new());
    let mut piece = vec![0; PIECE_BYTES];
    loop {
        let read = file.read(&mut piece).map_err(unread)?;
        if read == 0 {
            return Ok(ControlFlow::Continue(()));
        }
        let mut found = Vec::new();
        reader.push(piece.get(..read).unwrap_or_default(), |leaf| found.push((leaf.number, leaf.to_leaf())))?;
        let flow = found.into_iter().try_for_each(|(number, leaf)| take(number, leaf));
        if flow.is_break() {
            return Ok(flow);
        }
    }
}
