//! Text of which some words are marked: `parts/runs.html`.

use std::ops::Range;

use comity_core::text::word_runs::differing_places;

/// A piece of a text, marked or not.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Run {
    pub(crate) text: String,
    pub(crate) is_marked: bool,
}

impl Run {
    /// Splits a text into marked and unmarked pieces. `marked` must be in order.
    pub(crate) fn of(text: &str, marked: &[Range<usize>]) -> Vec<Self> {
        let (mut runs, mut at) = (Vec::new(), 0);
        let places = marked.iter().map(|place| (place.clone(), true));
        for (place, is_marked) in places.chain([(text.len()..text.len(), false)]) {
            let pieces = [(at..place.start, false), (place.clone(), is_marked)];
            runs.extend(pieces.into_iter().filter_map(|(piece, is_marked)| {
                let text = text.get(piece).filter(|text| !text.is_empty())?;
                Some(Self { text: text.to_owned(), is_marked })
            }));
            at = place.end;
        }
        runs
    }

    /// Compares two texts and marks the words that differ.
    pub(crate) fn compare(before: &str, after: &str) -> [Vec<Self>; 2] {
        [Self::of(before, &differing_places(before, after)), Self::of(after, &differing_places(after, before))]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(runs: &[Run]) -> String {
        runs.iter().map(|run| if run.is_marked { format!("[{}]", run.text) } else { run.text.clone() }).collect()
    }

    #[test]
    fn words_that_differ_are_marked_on_both_sides() {
        let (before, after) =
            ("He signed for 1,000 litres on 4 April.", "He signed for 10.00 litres on 4 April, in person.");
        let [old, new] = Run::compare(before, after);
        assert_eq!(shown(&old), "He signed for [1,000] litres on 4 [April.]");
        assert_eq!(shown(&new), "He signed for [10.00] litres on 4 [April, in person.]");
        let [same, longer] = Run::compare("one two three", "one two three four");
        assert_eq!((shown(&same).as_str(), shown(&longer).as_str()), ("one two three", "one two three [four]"));
    }

    #[test]
    fn the_runs_contain_the_whole_text() {
        let text = "عباس، أمجد and others";
        let runs = Run::of(text, &[0..8, 20..23]);
        assert_eq!(runs.iter().map(|run| run.text.as_str()).collect::<String>(), text);
        assert_eq!(Run::of("", &[]), []);
    }
}
