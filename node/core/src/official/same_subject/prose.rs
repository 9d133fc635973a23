//! Finds the runs of words in a text that can be a name.

use std::ops::Range;

use super::name::{PARTICLES, transliterated};

const APOSTROPHES: [char; 5] = ['\'', '’', 'ʼ', '‘', '`'];

/// The words of a text as names are compared.
#[derive(Debug)]
pub(super) struct Prose {
    words: Vec<String>,
    places: Vec<Place>,
}

#[derive(Debug, Clone)]
struct Place {
    bytes: Range<usize>,
    /// The word after its first apostrophe, and where that begins: `Anna` of `d'Anna`.
    after_elision: Option<(String, usize)>,
}

/// Words in a row, which are read as a name.
#[derive(Debug)]
pub(super) struct Run {
    /// In the order of the alphabet.
    pub(super) words: Vec<String>,
    pub(super) bytes: Range<usize>,
}

impl Prose {
    pub(super) fn of(text: &str) -> Self {
        let mut prose = Self { words: Vec::new(), places: Vec::new() };
        let mut next = 0;
        // The beginning of a particle that a hyphen joins to the next word, as in `Al-Orlo`.
        let mut joined = None;
        for piece_and_end in text.split_inclusive(|c: char| !is_of_word(c)) {
            let with_quotes = piece_and_end.trim_end_matches(|c: char| !is_of_word(c));
            let opened = with_quotes.trim_start_matches(['\'', '‘', '`']);
            let endings = ["'s", "’s", "'S", "’S", "'", "’"];
            let piece = endings.into_iter().find_map(|ending| opened.strip_suffix(ending)).unwrap_or(opened);
            let start = next + with_quotes.len() - opened.len();
            let bytes = joined.take().unwrap_or(start)..start + piece.len();
            let found = words(piece);
            if found.is_empty() && !piece.is_empty() && piece_and_end.ends_with('-') {
                joined = Some(bytes.start);
            }
            let after_elision = piece.split_once(APOSTROPHES).and_then(|(_, rest)| {
                let [word] = <[String; 1]>::try_from(words(rest)).ok()?;
                Some((word, bytes.end - rest.len()))
            });
            prose.places.extend(std::iter::repeat_n(Place { bytes, after_elision }, found.len()));
            prose.words.extend(found);
            next += piece_and_end.len();
        }
        prose
    }

    pub(super) fn word_count(&self) -> usize {
        self.words.len()
    }

    /// Every reading of every run of so many words.
    pub(super) fn runs(&self, length: usize) -> impl Iterator<Item = Run> {
        (0..self.word_count()).flat_map(move |at| self.runs_at(at, length))
    }

    /// Whether a run has the words of a name, which are sorted.
    pub(super) fn has(&self, name: &[String]) -> bool {
        let is_of_name = |word: &str| name.iter().any(|it| it == word || word.strip_suffix('s') == Some(it));
        let may_begin = |at: &usize| {
            let after_elision = self.places.get(*at).and_then(|place| place.after_elision.as_ref());
            self.words.get(*at).into_iter().chain(after_elision.map(|(word, _)| word)).any(|word| is_of_name(word))
        };
        let mut runs = (0..self.word_count()).filter(may_begin).flat_map(|at| self.runs_at(at, name.len()));
        runs.any(|run| run.words == name)
    }

    /// The run as it is written, and without what grammar joins to a name: a French elision before it (`d'Anna Orlo`),
    /// or a German genitive after it (`Anna Orlos`).
    pub(super) fn runs_at(&self, at: usize, length: usize) -> Vec<Run> {
        let range = at..at + length;
        let (Some(words), Some(places)) = (self.words.get(range.clone()), self.places.get(range)) else {
            return Vec::new();
        };
        let (Some(first), Some(last)) = (places.first(), places.last()) else { return Vec::new() };
        let bytes = first.bytes.start..last.bytes.end;
        let mut runs = vec![Run { words: sorted(words), bytes: bytes.clone() }];
        if let (Some((word, start)), [_, rest @ ..]) = (&first.after_elision, words) {
            runs.push(Run { words: sorted(&[std::slice::from_ref(word), rest].concat()), bytes: *start..bytes.end });
        }
        // One word with an `s` is more often a plural.
        if let [before @ .., word] = words
            && let Some(word) = word.strip_suffix('s').filter(|_| length > 1)
        {
            runs.push(Run { words: sorted(&[before, &[word.to_owned()]].concat()), bytes });
        }
        runs
    }
}

pub(super) fn words(text: &str) -> Vec<String> {
    let text = transliterated(text).replace("'s ", " ").replace(['\'', '`'], "");
    let words = text.split(|c: char| !c.is_ascii_alphanumeric());
    words.filter(|word| !word.is_empty() && !PARTICLES.contains(word)).map(str::to_owned).collect()
}

pub(super) fn sorted(run: &[String]) -> Vec<String> {
    let mut words = run.to_vec();
    words.sort_unstable();
    words
}

fn is_of_word(c: char) -> bool {
    // Combining marks have no letters of their own.
    c.is_alphanumeric() || APOSTROPHES.contains(&c) || (!c.is_ascii() && any_ascii::any_ascii_char(c).is_empty())
}
