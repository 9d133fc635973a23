//! The names and lines of manifests, as `sha256sum` and its relatives write them.

use crate::hashing::Hash;
use crate::listing::Line;

/// A manifest has one of these in its name, and begins with a hash and a path.
const IN_NAME: [&str; 9] = ["sha1", "sha2", "sha384", "sha512", "md5", "sums", "checksum", "hashes", "manifest"];
pub(crate) const SIGNATURE_ENDINGS: [&str; 4] = [".asc", ".sig", ".gpg", ".minisig"];

/// Whether the name of a file is that of a manifest. macOS writes a file `._NAME` beside each one.
pub(crate) fn is_named_so(name: &str) -> bool {
    let name = name.to_lowercase();
    let is_beside = name.starts_with("._") || SIGNATURE_ENDINGS.iter().any(|it| name.ends_with(it));
    !is_beside && IN_NAME.iter().any(|part| name.contains(part))
}

/// Whether a name is that of a manifest or of its signature. A recording or a document has another ending.
pub(crate) fn is_manifest_or_its_signature(name: &str) -> bool {
    let name = name.to_lowercase();
    let signed = SIGNATURE_ENDINGS.iter().find_map(|ending| name.strip_suffix(ending)).unwrap_or(&name);
    let ending = signed.rsplit_once('.').map(|(_, ending)| ending);
    is_named_so(signed) && ending.is_none_or(|ending| ending == "txt" || is_named_so(ending))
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
