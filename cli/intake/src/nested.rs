//! The deliveries in the subfolders of a folder that has no manifest of its own.

use std::collections::BTreeSet;

use crate::bag::DECLARATION;
use crate::delivery::Delivery;
use crate::error::IntakeError;
use crate::folder::Folder;
use crate::listing::Listing;
use crate::report::{Finding, Format, Report, Warning};
use crate::sums;

/// The subfolders that may be deliveries, each with a `/` at its end. A folder comes before those in it.
fn candidates(folder: &Folder) -> BTreeSet<String> {
    let is_telling =
        |name: &str| name == DECLARATION || sums::is_named_so(name) || name.to_lowercase().contains("hash");
    let parts = folder.files.keys().filter_map(|path| path.rsplit_once('/'));
    parts.filter(|(_, name)| is_telling(name)).map(|(folder, _)| format!("{folder}/")).collect()
}

/// Makes the manifests of subfolders count if `is_checked`, and otherwise names these folders. All their files stay
/// files of the whole delivery.
pub(crate) fn read(listing: &mut Listing, is_checked: bool) -> Result<(), IntakeError> {
    let mut outer = None::<String>;
    for prefix in candidates(&listing.folder) {
        if outer.as_ref().is_some_and(|outer| prefix.starts_with(outer)) {
            continue;
        }
        let below = listing.folder.files.range(prefix.clone()..);
        let files = below.map_while(|(name, stamp)| Some((name.strip_prefix(&prefix)?.to_owned(), *stamp))).collect();
        let folder = Folder { path: listing.folder.path.join(&prefix), files };
        let Listing { listed, report, .. } = match Delivery::of_folder(folder, Report::default()) {
            Ok(Delivery { format: Format::Plain, listing: inner }) => {
                listing.report.warnings.extend(below_prefix(&prefix, inner.report.warnings));
                continue;
            }
            Ok(inner) if is_checked => inner.listing,
            Ok(_) | Err(IntakeError::Unsupported { .. }) => {
                listing.report.warn(Warning::UnreadHashes, &prefix);
                outer = Some(prefix);
                continue;
            }
            Err(error) => return Err(error),
        };
        for (name, inner) in listed {
            listing.listed.entry(format!("{prefix}{name}")).or_default().hashes.extend(inner.hashes);
        }
        listing.report.problems.extend(below_prefix(&prefix, report.problems));
        let warnings = report.warnings.into_iter().filter(|it| it.code != Warning::NotChecked);
        listing.report.warnings.extend(below_prefix(&prefix, warnings));
        outer = Some(prefix);
    }
    Ok(())
}

fn below_prefix<T>(prefix: &str, found: impl IntoIterator<Item = Finding<T>>) -> impl Iterator<Item = Finding<T>> {
    found
        .into_iter()
        .map(move |it| if it.path == "." { it } else { Finding { path: [prefix, &it.path].concat(), ..it } })
}
