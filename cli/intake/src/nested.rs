//! The deliveries in the subfolders of a folder.

use std::collections::BTreeSet;

use crate::error::IntakeError;
use crate::folder::Folder;
use crate::listing::Listing;
use crate::manifests;
use crate::other_lists::may_be_list;
use crate::report::{Finding, Format, Report, Warning};

/// The subfolders that may be deliveries, each with a `/` at its end. A folder comes before those in it.
fn candidates(Listing { folder, tags, .. }: &Listing) -> BTreeSet<String> {
    let parts = folder.files.keys().filter(|path| !tags.contains(*path)).filter_map(|path| path.rsplit_once('/'));
    parts.filter(|(_, name)| may_be_list(name)).map(|(folder, _)| format!("{folder}/")).collect()
}

/// Makes the manifests of subfolders count if `is_checked`, and otherwise names these folders. All their files stay
/// files of the whole delivery.
pub(crate) fn read(listing: &mut Listing, is_checked: bool) -> Result<(), IntakeError> {
    let mut outer = None::<String>;
    for prefix in candidates(listing) {
        if outer.as_ref().is_some_and(|outer| prefix.starts_with(outer)) {
            continue;
        }
        let below = listing.folder.files.range(prefix.clone()..);
        let files = below.map_while(|(name, stamp)| Some((name.strip_prefix(&prefix)?.to_owned(), *stamp))).collect();
        let folder = Folder { path: listing.folder.path.join(&prefix), files };
        let Listing { listed, report, .. } = match manifests::read(folder, Report::default()) {
            Ok((Format::Plain, inner)) => {
                listing.report.warnings.extend(below_prefix(&prefix, inner.report.warnings));
                continue;
            }
            Ok((Format::Bag, inner)) if is_checked => inner,
            // A list there may be of some files only, or of another folder.
            Ok((_, mut inner)) if is_checked && !inner.listed.is_empty() => {
                inner.report.allow_extra();
                inner
            }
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
