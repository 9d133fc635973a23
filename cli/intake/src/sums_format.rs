//! The names and lines of manifests, as `sha256sum` and its relatives write them.

use crate::folder::lines;
use crate::hashing::Hash;
use crate::listing::Line;

/// A manifest has one of these in its name, and begins with a hash and a path.
const IN_NAME: [&str; 9] = ["sha1", "sha2", "sha384", "sha512", "md5", "sums", "checksum", "hashes", "manifest"];
/// MD5 has so many.
const HASH_DIGITS_MIN: usize = 32;
pub(crate) const SIGNATURE_ENDINGS: [&str; 4] = [".asc", ".sig", ".gpg", ".minisig"];

/// Whether the name of a file is that of a manifest. macOS writes a file `._NAME` beside each one.
pub(crate) fn is_named_so(name: &str) -> bool {
    let name = name.to_lowercase();
    let is_beside = name.starts_with("._") || SIGNATURE_ENDINGS.iter().any(|it| name.ends_with(it));
    !is_beside && IN_NAME.iter().any(|part| name.contains(part))
}

/// Whether a text has lines, and each is a hash of any algorithm with a path.
pub(crate) fn is_manifest(text: &str) -> bool {
    let is_hash = |word: &str| word.len() >= HASH_DIGITS_MIN && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_line = |text: &str| line(text).is_some() || text.split_once([' ', '\t']).is_some_and(|it| is_hash(it.0));
    lines(text).next().is_some() && lines(text).all(|(_, text)| is_line(text))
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
