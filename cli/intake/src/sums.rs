//! Reads manifests as `sha256sum` and its relatives write them.

use crate::error::IntakeError;
use crate::folder::lines;
use crate::listing::{Listing, unicode};
use crate::other_lists::{self, BEGINNING_BYTES};
use crate::report::Warning;
use crate::sums_format::{SIGNATURE_ENDINGS, is_named_so, line};

/// A file with such a name is a manifest even if nothing of it is left.
const CERTAIN_ENDINGS: [&str; 7] = ["sha1sums", "sha256sums", "sha512sums", "md5sums", ".sha256", ".sha512", ".md5"];

/// Returns whether the top of the folder has any manifest.
pub(crate) fn read(listing: &mut Listing) -> Result<bool, IntakeError> {
    let names: Vec<String> = listing.folder.top().filter(|name| is_named_so(name)).map(str::to_owned).collect();
    for name in names {
        let beginning = unicode(listing.folder.beginning(&name, BEGINNING_BYTES)?);
        let mut first = lines(&beginning).take(3);
        if other_lists::has_heading(&beginning) {
            continue;
        } else if !first.any(|(_, text)| line(text).is_some()) {
            let plain = name.to_lowercase();
            if CERTAIN_ENDINGS.iter().any(|ending| plain.trim_end_matches(".txt").ends_with(ending)) {
                listing.report.invalid_line(&name, 1);
                listing.tags.insert(name);
            }
            continue;
        }
        let text = listing.folder.description(&name, unicode)?;
        for path in listing.add(&name, "", lines(&text).map(|(number, text)| (number, line(text)))) {
            listing.report.warn(Warning::ListedTwice, &path);
        }
        for signature in SIGNATURE_ENDINGS.map(|ending| format!("{name}{ending}")) {
            if listing.folder.files.contains_key(&signature) {
                listing.tags.insert(signature);
            }
        }
        listing.tags.insert(name);
    }
    let has_any = !listing.tags.is_empty();
    if has_any {
        // What a manifest has was delivered, whatever it looks like.
        listing.tags.retain(|name| !listing.listed.contains_key(name));
        listing.finish();
    }
    Ok(has_any)
}
