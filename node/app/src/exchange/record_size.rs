//! Limits on the size of the access records of pages and of refusals.

use comity_core::audit::access::AccessedResource;

/// The most reasons that the access record names for one item.
pub(super) const REASONS_MAX: usize = 16;
/// A page, or a list of refusals, ends when its access record reaches this size.
pub(super) const RECORD_FULL_BYTES: usize = 160 * 1024;

/// About how many bytes of the access record something takes.
pub(super) fn size_in_record(touched: &AccessedResource) -> usize {
    120 + touched.resource.len() + touched.because.iter().map(|because| because.len() + 3).sum::<usize>()
}
