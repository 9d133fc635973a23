//! Finds sequences of words that several texts have in common.

use std::collections::HashSet;
use std::ops::Range;

/// A word in the form in which it is compared, and its place in the text, in bytes.
pub type Word = (String, Range<usize>);
/// One way to divide a text into words.
pub type Tokenizer = fn(&str) -> Vec<Word>;

/// In two versions of a text, sequences of at least this many equal words count as unchanged.
const SAME_WORDS: usize = 3;

/// The places of the words of a text that its other version lacks, in bytes and in order.
pub fn differing_places(text: &str, other: &str) -> Vec<Range<usize>> {
    let same = WordRuns::of(SAME_WORDS, &[between_spaces], [other]).places_in(text);
    let ends = same.iter().map(|place| place.end);
    let begins = same.iter().map(|place| place.start).chain([text.len()]);
    std::iter::once(0).chain(ends).zip(begins).filter_map(|(from, to)| without_blanks(text, from..to)).collect()
}

/// A place in a text without the spaces around it. `None` if nothing is left.
fn without_blanks(text: &str, place: Range<usize>) -> Option<Range<usize>> {
    let words = text.get(place.clone())?;
    let from = place.start + (words.len() - words.trim_start().len());
    let words = words.trim();
    (!words.is_empty()).then_some(from..from + words.len())
}

/// Sequences with a certain number of words, in the form in which they are compared.
#[derive(Debug, Clone, Default)]
pub struct WordRuns {
    length: usize,
    /// A sequence counts if any of these finds it.
    divisions: &'static [Tokenizer],
    runs: HashSet<String>,
}

impl WordRuns {
    /// Collects every sequence of `length` words in these texts.
    pub fn of<'a>(length: usize, divisions: &'static [Tokenizer], texts: impl IntoIterator<Item = &'a str>) -> Self {
        let empty = Self { length, divisions, runs: HashSet::new() };
        let runs = texts.into_iter().flat_map(|text| empty.runs_in(text)).map(|(run, _)| run).collect();
        Self { runs, ..empty }
    }

    /// Keeps only the sequences that the other texts have too.
    #[must_use]
    pub fn common_with(self, other: &Self) -> Self {
        Self { runs: self.runs.intersection(&other.runs).cloned().collect(), ..self }
    }

    /// The places of the sequences in a text, in bytes. Places that touch are joined.
    pub fn places_in(&self, text: &str) -> Vec<Range<usize>> {
        let mut places: Vec<Range<usize>> = Vec::new();
        if self.runs.is_empty() {
            return places;
        }
        for (_, place) in self.runs_in(text).into_iter().filter(|(run, _)| self.runs.contains(run)) {
            match places.last_mut() {
                Some(last) if text.get(last.end..place.start).is_none_or(|between| between.trim().is_empty()) => {
                    last.end = last.end.max(place.end);
                }
                _ => places.push(place),
            }
        }
        places
    }

    /// Each sequence of a text with its place, in the order in which they begin.
    fn runs_in(&self, text: &str) -> Vec<(String, Range<usize>)> {
        let run = |run: &[Word]| {
            let joined = run.iter().map(|(key, _)| key.as_str()).collect::<Vec<_>>().join(" ");
            Some((joined, run.first()?.1.start..run.last()?.1.end))
        };
        let mut runs = Vec::new();
        for divide in self.divisions {
            runs.extend(divide(text).windows(self.length.max(1)).filter_map(run));
        }
        runs.sort_by_key(|(_, place)| place.start);
        runs
    }
}

/// The words of a text, split at spaces and unchanged.
pub fn between_spaces(text: &str) -> Vec<Word> {
    let (mut words, mut begin) = (Vec::new(), None);
    for (at, c) in text.char_indices().chain([(text.len(), ' ')]) {
        match begin {
            None if !c.is_whitespace() => begin = Some(at),
            Some(from) if c.is_whitespace() => {
                words.extend(text.get(from..at).map(|word| (word.to_owned(), from..at)));
                begin = None;
            }
            _ => {}
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_runs_are_merged() {
        let known = WordRuns::of(3, &[between_spaces], ["One two three four", "six seven eight"]);
        let text = "And One  two\nthree four five six seven eight.";
        let found: Vec<&str> = known.places_in(text).into_iter().map(|place| &text[place]).collect();
        assert_eq!(found, ["One  two\nthree four"]);
        assert!(WordRuns::default().places_in(text).is_empty());
        assert!(known.places_in("").is_empty());
    }
}
