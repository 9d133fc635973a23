//! Reads the lists of hashes that are no manifests: with heading lines, from `hashdeep`, or from `Get-FileHash`.
//!
//! INVARIANT: such a list stays a file of its delivery, because stored hashes of deliveries cover it.

use std::collections::BTreeMap;

use crate::error::IntakeError;
use crate::folder::lines;
use crate::hashing::Hash;
use crate::listing::{Line, Listing, unicode};
use crate::report::Warning;
use crate::sums_format;

/// How much of a file decides whether it is a list.
pub(crate) const BEGINNING_BYTES: u64 = 8 * 1024;
/// Files with these endings are looked at whatever their names are.
const TEXT_ENDINGS: [&str; 5] = [".txt", ".csv", ".log", ".hash", ".hashdeep"];
/// A file with one of these in its name is named even if no hash can be read in it, as in a PDF.
const TELLING: [&str; 5] = ["checksum", "hashes", "sha256", "sha512", "md5"];
/// A line with so many hex digits in a row was meant to have a hash.
const HASH_DIGITS_MIN: usize = 24;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Form {
    /// Lines of `sha256sum` among others.
    Headed,
    /// With so many hashes between the size and the path.
    Hashdeep(usize),
    /// `Get-FileHash`, as a table or through `Export-Csv`.
    Rows,
    /// `Get-FileHash`, through `Format-List`.
    Fields,
}

/// Whether a text begins with other lines than those of `sha256sum`, and is a list all the same.
pub(crate) fn has_heading(beginning: &str) -> bool {
    let is_heading = lines(beginning).next().is_some_and(|(_, first)| !has_hash(first));
    is_heading && form(beginning).is_some()
}

fn has_hash(text: &str) -> bool {
    text.split(|c: char| !c.is_ascii_hexdigit()).any(|digits| digits.len() >= HASH_DIGITS_MIN)
}

fn form(beginning: &str) -> Option<Form> {
    let of_line = |text: &str| {
        let words = Vec::from_iter(text.split([' ', ',', ';', '"']).filter(|word| !word.is_empty()));
        match words.as_slice() {
            ["%%%%", "size", hashes @ .., "filename"] => Some(Form::Hashdeep(hashes.len())),
            ["Algorithm", "Hash", "Path"] | ["Hash", "Path"] => Some(Form::Rows),
            ["Hash", ":", _] => Some(Form::Fields),
            _ => sums_format::line(text).map(|_| Form::Headed),
        }
    };
    lines(beginning).find_map(|(_, text)| of_line(text))
}

/// Whether a file with this name is looked at.
pub(crate) fn may_be_list(name: &str) -> bool {
    let plain = name.to_lowercase();
    let is_text = plain.contains("hash") || TEXT_ENDINGS.iter().any(|ending| plain.ends_with(ending));
    sums_format::is_named_so(name) || (is_text && !name.starts_with("._"))
}

/// If `is_checked`, compares the files with the lists at the top of the folder. Names the other lists.
/// Returns whether any was read.
pub(crate) fn read(listing: &mut Listing, is_checked: bool) -> Result<bool, IntakeError> {
    let names = listing.folder.top().filter(|name| may_be_list(name) && !listing.tags.contains(*name));
    let (mut read, mut is_whole) = (Vec::new(), false);
    for name in Vec::from_iter(names.map(str::to_owned)) {
        let plain = name.to_lowercase();
        let is_named_so = sums_format::is_named_so(&name);
        let beginning = unicode(listing.folder.beginning(&name, BEGINNING_BYTES)?);
        let form = form(&beginning);
        // A report can quote the hash of one file.
        let found = match form.filter(|form| is_checked && (is_named_so || *form != Form::Headed)) {
            Some(form) => from_top(listing, parse(form, &listing.folder.description(&name, unicode)?)),
            None => None,
        };
        let is_telling = is_named_so && (has_hash(&beginning) || TELLING.iter().any(|part| plain.contains(part)));
        if let Some(found) = found {
            listing.add(&name, "", found);
            read.extend(
                sums_format::SIGNATURE_ENDINGS.map(|ending| format!("{name}{ending}")).into_iter().chain([name]),
            );
            is_whole |= is_named_so;
        } else if form.is_some() || is_telling || (plain.contains("hash") && has_hash(&beginning)) {
            listing.report.warn(Warning::UnreadHashes, &name);
        }
    }
    if read.is_empty() {
        return Ok(false);
    }
    // The delivery's hash has the names on the disk.
    listing.listed.values_mut().for_each(|listed| listed.name = None);
    // A list is not an extra file.
    listing.tags.extend(read);
    listing.finish();
    listing.tags.clear();
    if !is_whole {
        listing.report.allow_extra();
    }
    Ok(true)
}

type Lines = Vec<(usize, Option<Line>)>;

/// Leaves out the lines that were not meant to have a hash.
fn parse(form: Form, text: &str) -> Lines {
    let line = |digits: &str, path: &str| {
        Some(Line { hash: Hash::parse(digits)?, path: path.to_owned(), other_reading: Some(path.replace('\\', "/")) })
    };
    let (mut found, mut rest) = (Lines::new(), lines(text).peekable());
    while let Some((number, text)) = rest.next() {
        match form {
            _ if !has_hash(text) => {}
            Form::Headed => found.push((number, sums_format::line(text))),
            Form::Hashdeep(hashes) => {
                let parts = Vec::from_iter(text.splitn(hashes + 2, ','));
                // The columns are in the order of their strength. Tiger and Whirlpool come last, and are not read.
                let digits =
                    parts.iter().take(parts.len().saturating_sub(1)).filter(|it| [32, 40, 64].contains(&it.len()));
                found.push((number, digits.max_by_key(|it| it.len()).zip(parts.last()).and_then(|(a, b)| line(a, b))));
            }
            Form::Rows => {
                let digits = text.split([' ', '"', ',', ';']).find(|word| has_hash(word)).unwrap_or_default();
                let path =
                    text.split_once(digits).map_or("", |(_, path)| path.trim_start_matches([' ', '"', ',', ';']));
                found.push((number, line(digits, path.trim_end().trim_end_matches('"'))));
            }
            Form::Fields => {
                let value = |text: &str| text.split_once(": ").map(|(_, value)| value.to_owned()).unwrap_or_default();
                let mut path = rest.next_if(|(_, next)| next.starts_with("Path")).map(|(_, next)| value(next));
                // A long path goes on in indented lines.
                while let Some((_, more)) = rest.next_if(|(_, next)| next.starts_with(' ')) {
                    path.iter_mut().for_each(|path| path.push_str(more.trim_start()));
                }
                found.push((number, path.and_then(|path| line(value(text).trim(), path.trim_end()))));
            }
        }
    }
    found
}

/// Removes the sender's folders from the paths. `None` if the list names no file of the delivery, or if PowerShell has
/// cut its columns short.
fn from_top(listing: &Listing, mut found: Lines) -> Option<Lines> {
    let mut roots = BTreeMap::<String, usize>::new();
    for line in found.iter().filter_map(|(_, line)| line.as_ref()) {
        let path = line.other_reading.as_ref().unwrap_or(&line.path);
        if path.ends_with("...") || path.ends_with('…') {
            return None;
        }
        let starts = [0].into_iter().chain(path.match_indices('/').map(|(at, _)| at + 1));
        for (root, _) in starts.map(|at| path.split_at(at)).filter(|(_, rest)| listing.find(rest).is_some()) {
            *roots.entry(root.to_owned()).or_default() += 1;
        }
    }
    let (root, _) = roots.into_iter().min_by_key(|(root, count)| (std::cmp::Reverse(*count), root.len()))?;
    for line in found.iter_mut().filter_map(|(_, line)| line.as_mut()).filter(|_| !root.is_empty()) {
        let path = line.other_reading.take().unwrap_or_else(|| line.path.clone());
        line.path = path.strip_prefix(&root).unwrap_or(&path).to_owned();
    }
    Some(found)
}
