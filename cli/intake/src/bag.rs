//! Reads the tag files of a bag (RFC 8493, and its drafts 0.96 and 0.97).

use comity_system::fs::is_dir;

use crate::error::IntakeError;
use crate::folder::{Folder, lines};
use crate::hashing::{Algorithm, Hash};
use crate::listing::{Line, Listing, is_within, unicode};
use crate::report::{Problem, Warning};
use crate::sums_format::{self, SIGNATURE_ENDINGS};

pub(crate) const DECLARATION: &str = "bagit.txt";
pub(crate) const INFO: &str = "bag-info.txt";
pub(crate) const PAYLOAD: &str = "data/";
/// The folder of a new bag that keeps the manifests and tag files that were delivered.
pub(crate) const ORIGINAL: &str = "original/";
const FETCH: &str = "fetch.txt";

#[derive(Clone, Copy, Default)]
struct Declaration {
    is_version_1: bool,
    is_latin_1: bool,
}

/// Also if it has lost its declaration.
pub(crate) fn is_bag(folder: &Folder) -> bool {
    let is_manifest = |name| manifest_of(name).is_some_and(|(_, algorithm)| algorithm.parse::<Algorithm>().is_ok());
    folder.files.contains_key(DECLARATION) || (folder.top().any(is_manifest) && is_dir(&folder.path.join(PAYLOAD)))
}

/// The beginning of a manifest's paths, and its algorithm.
fn manifest_of(name: &str) -> Option<(&'static str, &str)> {
    let (prefix, name) = name.strip_prefix("tag").map_or((PAYLOAD, name), |name| ("", name));
    Some((prefix, name.strip_prefix("manifest-")?.strip_suffix(".txt").filter(|it| !it.contains('/'))?))
}

/// Whether a file beside the payload is one of BagIt's own, or a manifest or its signature, also one that was kept when
/// its delivery was packed. Anybody can name a file like a manifest, so its lines decide.
fn is_own_file(folder: &Folder, path: &str) -> Result<bool, IntakeError> {
    let name = path.trim_start_matches(ORIGINAL);
    if [DECLARATION, INFO, FETCH].contains(&name) {
        return Ok(true);
    }
    let is_kept = name != path && !name.contains('/');
    let signed = SIGNATURE_ENDINGS.iter().find_map(|ending| path.strip_suffix(ending)).filter(|_| is_kept);
    let manifest = signed.unwrap_or(path);
    match manifest_of(name) {
        // Each of its lines is checked when it is read.
        Some((_, algorithm)) if !is_kept && algorithm.parse::<Algorithm>().is_ok() => Ok(true),
        None if !is_kept || !sums_format::is_named_so(manifest.trim_start_matches(ORIGINAL)) => Ok(false),
        _ => Ok(sums_format::is_manifest(&folder.description(manifest, unicode)?)),
    }
}

pub(crate) fn read(listing: &mut Listing) -> Result<(), IntakeError> {
    listing.tags = listing.folder.files.keys().filter(|name| !name.starts_with(PAYLOAD)).cloned().collect();
    let declaration = Declaration::read(listing)?;
    if !is_dir(&listing.folder.path.join(PAYLOAD)) {
        listing.report.problem(Problem::Missing, PAYLOAD);
    }
    let algorithms = read_manifests(listing, declaration)?;
    listing.finish();
    let Listing { folder, report, listed, tags, .. } = listing;
    for (name, listed) in listed.iter().filter(|(name, _)| declaration.is_version_1 && name.starts_with(PAYLOAD)) {
        if !algorithms.iter().all(|algorithm| listed.hashes.iter().any(|hash| hash.algorithm == *algorithm)) {
            report.problem(Problem::NotInEveryManifest, name);
        }
    }
    // A tag manifest proves nothing here, because whoever adds a file can add a line to it.
    for name in tags.iter() {
        if !is_own_file(folder, name)? {
            report.warn(Warning::NotChecked, name);
        }
    }
    let fetched = declaration.text(folder, FETCH)?;
    let is_valid = |line: &str| line.split_whitespace().nth(2).is_some_and(|path| is_within(path, PAYLOAD));
    match lines(&fetched).find(|(_, line)| !is_valid(line)) {
        Some((number, _)) => report.invalid_line(FETCH, number),
        None if !fetched.is_empty() => report.warn(Warning::NotFetched, FETCH),
        None => {}
    }
    let sizes =
        folder.files.iter().filter(|(name, _)| name.starts_with(PAYLOAD)).map(|(_, stamp)| u128::from(stamp.bytes));
    let (total, info) = (format!("{}.{}", sizes.clone().sum::<u128>(), sizes.count()), declaration.text(folder, INFO)?);
    let mut fields = lines(&info).filter_map(|(_, line)| line.split_once(':'));
    if fields.any(|(label, value)| label.trim_end().eq_ignore_ascii_case("Payload-Oxum") && value.trim() != total) {
        report.problem(Problem::OtherTotal, INFO);
    }
    Ok(())
}

/// Returns the algorithms of the payload's manifests.
fn read_manifests(listing: &mut Listing, declaration: Declaration) -> Result<Vec<Algorithm>, IntakeError> {
    let (mut algorithms, mut unknown) = (Vec::new(), None);
    for name in listing.tags.clone() {
        let Some((prefix, word)) = manifest_of(&name) else { continue };
        let Ok(algorithm) = word.parse() else {
            listing.report.warn(Warning::UnknownHash, &name);
            unknown = Some(IntakeError::Unsupported { path: listing.folder.path.join(&name), what: word.to_owned() });
            continue;
        };
        let text = declaration.text(&listing.folder, &name)?;
        if lines(&text)
            .next()
            .and_then(|(_, line)| line.split_whitespace().nth(1))
            .is_some_and(|path| path.starts_with('*') || path.starts_with("./"))
        {
            listing.report.warn(Warning::UnusualPath, &name);
        }
        let parse = |line| declaration.line(line).filter(|it| it.hash.algorithm == algorithm);
        for path in listing.add(&name, prefix, lines(&text).map(|(number, line)| (number, parse(line)))) {
            match declaration.is_version_1 {
                true => listing.report.problem(Problem::ListedTwice, &path),
                false => listing.report.warn(Warning::ListedTwice, &path),
            }
        }
        algorithms.extend((prefix == PAYLOAD).then_some(algorithm));
    }
    if algorithms.is_empty() {
        unknown.map_or(Ok(()), Err)?;
        listing.report.problem(Problem::Missing, "manifest-*.txt");
    }
    Ok(algorithms)
}

impl Declaration {
    /// With an invalid one, the files are still checked.
    fn read(Listing { folder, report, .. }: &mut Listing) -> Result<Self, IntakeError> {
        if !folder.files.contains_key(DECLARATION) {
            report.problem(Problem::Missing, DECLARATION);
            return Ok(Self::default());
        }
        let text = String::from_utf8_lossy(&folder.beginning(DECLARATION, 1024)?).into_owned();
        let value = |at, label| Some(lines(&text).nth(at)?.1.strip_prefix(label)?.trim_end());
        let is_number =
            |text: &&str| text.split_once('.').is_some_and(|(a, b)| a.parse::<u32>().and(b.parse::<u32>()).is_ok());
        let version = value(0, "BagIt-Version: ").filter(is_number);
        let Some((version, encoding)) = version.zip(value(1, "Tag-File-Character-Encoding: ")) else {
            report.invalid_line(DECLARATION, if version.is_none() { 1 } else { 2 });
            return Ok(Self::default());
        };
        let unsupported = |what| Err(IntakeError::Unsupported { path: folder.path.join(DECLARATION), what });
        if !["0.96", "0.97", "1.0"].contains(&version) {
            return unsupported(format!("version {version}"));
        }
        let is_latin_1 = match encoding.to_ascii_uppercase().as_str() {
            "UTF-8" | "UTF8" | "US-ASCII" | "UTF-16" | "UTF-16LE" | "UTF-16BE" => false,
            "ISO-8859-1" => true,
            _ => return unsupported(format!("the encoding {encoding}")),
        };
        Ok(Self { is_version_1: version == "1.0", is_latin_1 })
    }

    fn text(self, folder: &Folder, name: &str) -> Result<String, IntakeError> {
        let latin_1 = |bytes: Vec<u8>| bytes.into_iter().map(char::from).collect();
        folder.description(name, if self.is_latin_1 { latin_1 } else { unicode })
    }

    /// Version 1.0 encodes `%` and line breaks. Many tools encode only line breaks, whatever version they declare.
    fn line(self, text: &str) -> Option<Line> {
        let (digits, path) = text.split_once([' ', '\t'])?;
        let (hash, path) = (Hash::parse(digits)?, path.trim_start_matches([' ', '\t']));
        let path = path.strip_prefix('*').unwrap_or(path).to_owned();
        if !path.contains('%') {
            return Some(Line { hash, path, other_reading: None });
        }
        let breaks = [("%0A", "\n"), ("%0a", "\n"), ("%0D", "\r"), ("%0d", "\r")];
        let with_breaks = breaks.iter().fold(path.clone(), |path, (code, character)| path.replace(code, character));
        let path = if self.is_version_1 { with_breaks.replace("%25", "%") } else { path };
        Some(Line { hash, path, other_reading: Some(with_breaks) })
    }
}
