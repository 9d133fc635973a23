//! Reads manifests as `sha256sum` and its relatives write them.

use crate::error::IntakeError;
use crate::hashing::Hash;
use crate::listing::{Line, Listing, lines, unicode};
use crate::other_lists::{self, BEGINNING_BYTES};
use crate::report::Warning;

/// A manifest has one of these in its name, and begins with a hash and a path.
const IN_NAME: [&str; 9] = ["sha1", "sha2", "sha384", "sha512", "md5", "sums", "checksum", "hashes", "manifest"];
/// A file with such a name is a manifest even if nothing of it is left.
const CERTAIN_ENDINGS: [&str; 7] = ["sha1sums", "sha256sums", "sha512sums", "md5sums", ".sha256", ".sha512", ".md5"];
pub(crate) const SIGNATURE_ENDINGS: [&str; 4] = [".asc", ".sig", ".gpg", ".minisig"];

/// Whether the name of a file is that of a manifest. macOS writes a file `._NAME` beside each one.
pub(crate) fn is_named_so(name: &str) -> bool {
    let name = name.to_lowercase();
    let is_beside = name.starts_with("._") || SIGNATURE_ENDINGS.iter().any(|it| name.ends_with(it));
    !is_beside && IN_NAME.iter().any(|part| name.contains(part))
}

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
        let text = unicode(listing.folder.description(&name)?);
        for path in listing.add(&name, "", lines(&text).map(|(number, text)| (number, line(text))))? {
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
        // Any of several may have been added since.
        if listing.tags.len() > 1 {
            listing.tags.iter().for_each(|name| listing.report.warn(Warning::NotChecked, name));
        }
        listing.finish();
    }
    Ok(has_any)
}

/// `HASH  path`, `HASH *path` or `SHA256 (path) = HASH`. After a `\` at the beginning, the path has escapes.
pub(crate) fn line(text: &str) -> Option<Line> {
    let (is_escaped, text) = text.strip_prefix('\\').map_or((false, text), |rest| (true, rest));
    let plain = || {
        let (digits, path) = text.split_once([' ', '\t'])?;
        Some((Hash::parse(digits)?, path.strip_prefix([' ', '*']).unwrap_or(path)))
    };
    let tagged = || {
        let (path, digits) = text.split_once('(')?.1.rsplit_once("= ")?;
        Some((Hash::parse(digits)?, path.trim_end().strip_suffix(')')?))
    };
    let (hash, path) = plain().or_else(tagged).filter(|(_, path)| !path.is_empty())?;
    let path = match is_escaped {
        true => {
            path.split("\\\\").map(|part| part.replace("\\n", "\n").replace("\\r", "\r")).collect::<Vec<_>>().join("\\")
        }
        false => path.to_owned(),
    };
    // Windows has backslashes between folders.
    Some(Line { hash, other_reading: path.contains('\\').then(|| path.replace('\\', "/")), path })
}
