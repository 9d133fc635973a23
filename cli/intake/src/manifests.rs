//! Finds out what kind of manifests a folder has, and reads them.

use crate::error::IntakeError;
use crate::folder::Folder;
use crate::listing::Listing;
use crate::report::{Format, Report};
use crate::{bag, other_lists, sums};

/// Reads those at the top of the folder, and none of its other files.
pub(crate) fn read(folder: Folder, report: Report) -> Result<(Format, Listing), IntakeError> {
    let mut listing = Listing::new(folder, report);
    let format = if bag::is_bag(&listing.folder) {
        bag::read(&mut listing)?;
        Format::Bag
    } else if sums::read(&mut listing)? || other_lists::read(&mut listing, true)? {
        Format::Sums
    } else {
        Format::Plain
    };
    Ok((format, listing))
}
