//! Divides entries by name into pages of limited length. Adding or removing an entry changes only its own page. Former entries and former
//! names still count for the length, so that no page disappears. Only an annulment can remove pages, because it erases the name.

use std::collections::BTreeSet;

use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_core::records::proposal::PublicPart;

use crate::proven::ProvenList;

/// The most entries on a page, unless their names begin with the same letters.
const PAGE_MAX_ENTRIES: usize = 200;
/// If the rows are longer than this together, they are divided into numbered pages.
const ROWS_MAX_BYTES: usize = 75_000;
/// The estimated size of a row without its name.
const ROW_BYTES: usize = 230;
/// The longest prefix by which names are divided.
const PREFIX_MAX_LETTERS: usize = 8;
/// The characters that [`letters`] can begin with, in order. A divided list has a page for each, even if no name begins with it.
const FIRST_LETTERS: &str = "0123456789_abcdefghijklmnopqrstuvwxyz";

/// An entry, and the letters that it is found under.
#[derive(Clone)]
pub(crate) struct SortedEntry<'a> {
    letters: String,
    entry: &'a PublicEntry,
    /// The size of its row, with the longest name that it ever had.
    bytes: usize,
    /// Whether it is shown there now.
    is_shown: bool,
}

impl<'a> SortedEntry<'a> {
    /// An entry under its present name, and hidden under the names of its earlier texts. Empty if it has no name.
    pub(crate) fn under_all_names(proven: &ProvenList, entry: &'a PublicEntry, earlier: &[PublicPart]) -> Vec<Self> {
        let Some(part) = proven.text_of(entry) else { return Vec::new() };
        let name = part.subject.primary_name();
        let now = letters(name);
        let earlier = || earlier.iter().map(|part| part.subject.primary_name());
        let bytes = ROW_BYTES + earlier().map(str::len).fold(name.len(), usize::max);
        let mut before: BTreeSet<String> = earlier().map(letters).collect();
        before.remove(&now);
        let now = Self { letters: now, entry, bytes, is_shown: entry.status == PublishedStatus::Listed };
        std::iter::once(now)
            .chain(before.into_iter().map(|letters| Self { letters, entry, bytes, is_shown: false }))
            .collect()
    }

    /// A copy that is shown only if `condition` is also true.
    pub(crate) fn shown_if(&self, condition: bool) -> Self {
        Self { is_shown: self.is_shown && condition, ..self.clone() }
    }
}

/// One page: entries, or links to longer prefixes.
pub(crate) struct LetterPage<'a> {
    /// The common prefix of all names on this page.
    pub(crate) prefix: String,
    /// The number of this page among those of the prefix, from 1.
    pub(crate) number: usize,
    pub(crate) of: usize,
    pub(crate) entries: Vec<&'a PublicEntry>,
    /// The prefixes of the pages below that lead to entries.
    pub(crate) below: Vec<String>,
}

impl LetterPage<'_> {
    /// The name of its file.
    pub(crate) fn file(&self) -> String {
        file(&self.prefix, self.number)
    }
}

pub(crate) fn has_entries(pages: &[LetterPage<'_>]) -> bool {
    pages.iter().any(|page| !page.entries.is_empty())
}

pub(crate) fn file(prefix: &str, number: usize) -> String {
    let number = if number > 1 { format!("-{number}") } else { String::new() };
    if prefix.is_empty() { format!("index{number}.html") } else { format!("begins-{prefix}{number}.html") }
}

/// Divides entries into pages, the overview first. `count` includes former entries, and decides how they are divided.
pub(crate) fn divide_by_letters(mut entries: Vec<SortedEntry<'_>>, count: usize) -> Vec<LetterPage<'_>> {
    entries.sort_by(|a, b| (&a.letters, &a.entry.id).cmp(&(&b.letters, &b.entry.id)));
    let mut pages = Vec::new();
    add(String::new(), &entries, count, &mut pages);
    pages
}

fn add<'a>(prefix: String, entries: &[SortedEntry<'a>], count: usize, pages: &mut Vec<LetterPage<'a>>) {
    if count <= PAGE_MAX_ENTRIES || prefix.len() >= PREFIX_MAX_LETTERS {
        let divided = paginate(entries);
        let of = divided.len();
        let page = |(number, entries)| LetterPage { prefix: prefix.clone(), number, of, entries, below: Vec::new() };
        pages.extend((1..).zip(divided).map(page));
        return;
    }
    let length = prefix.len();
    let next = |sorted: &SortedEntry<'_>| sorted.letters.get(..=length).unwrap_or_default().to_owned();
    let below: Vec<String> = if prefix.is_empty() {
        FIRST_LETTERS.chars().map(String::from).collect()
    } else {
        let begin_alike =
            |a: &SortedEntry<'_>, b: &SortedEntry<'_>| a.letters.get(..=length) == b.letters.get(..=length);
        entries.chunk_by(begin_alike).filter_map(|part| part.first()).map(next).collect()
    };
    let parts: Vec<_> = below.into_iter().map(|prefix| (beginning_with(&prefix, entries), prefix)).collect();
    let shown = parts.iter().filter(|(part, _)| part.iter().any(|sorted| sorted.is_shown));
    let below = shown.map(|(_, prefix)| prefix.clone()).collect();
    pages.push(LetterPage { prefix, number: 1, of: 1, entries: Vec::new(), below });
    for (part, prefix) in parts {
        add(prefix, part, part.len(), pages);
    }
}

/// The entries that are shown on each page. There is at least one page.
fn paginate<'a>(entries: &[SortedEntry<'a>]) -> Vec<Vec<&'a PublicEntry>> {
    let (mut pages, mut page, mut bytes) = (Vec::new(), Vec::new(), 0);
    for sorted in entries {
        bytes += sorted.bytes;
        if bytes > ROWS_MAX_BYTES {
            pages.push(std::mem::take(&mut page));
            bytes = sorted.bytes;
        }
        page.extend(sorted.is_shown.then_some(sorted.entry));
    }
    pages.push(page);
    pages
}

/// The entries whose letters begin with `prefix`. `entries` must be sorted by their letters.
fn beginning_with<'s, 'a>(prefix: &str, entries: &'s [SortedEntry<'a>]) -> &'s [SortedEntry<'a>] {
    let from = entries.partition_point(|sorted| sorted.letters.as_str() < prefix);
    let rest = entries.get(from..).unwrap_or_default();
    rest.get(..rest.partition_point(|sorted| sorted.letters.starts_with(prefix))).unwrap_or_default()
}

/// The first letters of a name as the Latin alphabet writes them, a digit as itself, and `_` where the name is shorter.
pub(super) fn letters(name: &str) -> String {
    let latin = any_ascii::any_ascii(name).to_ascii_lowercase();
    let mut letters: String = latin.chars().filter(char::is_ascii_alphanumeric).take(PREFIX_MAX_LETTERS).collect();
    letters.extend(std::iter::repeat_n('_', PREFIX_MAX_LETTERS - letters.len()));
    letters
}

#[cfg(test)]
mod tests {
    use super::{FIRST_LETTERS, letters};

    #[test]
    fn names_of_all_scripts_are_sorted_under_latin_letters() {
        assert_eq!(
            [letters("Éa"), letters("Борис"), letters("='!"), letters("Абдуррахманов")],
            ["ea______", "boris___", "________", "abdurrak"]
        );
        assert!(FIRST_LETTERS.chars().is_sorted());
    }
}
