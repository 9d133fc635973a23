//! Makes the files in `counts` from official lists.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::subjects::subject::Subject;

use crate::letters::{Script, tokens};
use crate::rarity::ALL;

/// A rarer word may be one subject's name on several lists.
const SUBJECTS_MIN: u32 = 4;
const WORDS_IN_LINE: usize = 16;

/// How many subjects have each word in their names.
#[derive(Debug, Default)]
pub struct WordCounts {
    subjects: u32,
    /// The count in all lists, and the highest in one list.
    words: BTreeMap<String, (u32, u32)>,
}

impl WordCounts {
    /// Adds the subjects of one list.
    pub fn add_list<'a>(&mut self, subjects: impl Iterator<Item = &'a Subject>) {
        let mut counts = BTreeMap::<String, u32>::new();
        for subject in subjects {
            self.subjects += 1;
            let words = subject.names.iter().flat_map(|name| tokens(&name.full));
            let words =
                words.filter(|word| word.script == Script::Latin && word.letters.iter().all(u8::is_ascii_lowercase));
            let words: BTreeSet<String> = words.map(|word| String::from_utf8_lossy(&word.letters).into()).collect();
            words.into_iter().for_each(|word| *counts.entry(word).or_default() += 1);
        }
        for (word, count) in counts {
            let (all, highest) = self.words.entry(word).or_default();
            (*all, *highest) = (*all + count, count.max(*highest));
        }
    }

    /// The text of the file.
    pub fn to_text(&self) -> String {
        let mut by_count = BTreeMap::<u32, Vec<&str>>::new();
        for (word, (all, _)) in self.words.iter().filter(|(_, (all, highest))| *all >= SUBJECTS_MIN && *highest > 1) {
            by_count.entry(*all).or_default().push(word);
        }
        let mut text = format!("{} {ALL}\n", self.subjects);
        for (count, words) in by_count.iter().rev() {
            text.extend(words.chunks(WORDS_IN_LINE).map(|words| format!("{count} {}\n", words.join(" "))));
        }
        text
    }
}
