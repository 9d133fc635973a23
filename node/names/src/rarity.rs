//! How rare a word is. The counts are built in, so that a score does not depend on which lists are screened together.

use std::sync::LazyLock;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::letters::Letters;
use crate::sound::{Pronunciation, skeleton, sound};

pub(crate) static OF_PEOPLE: LazyLock<Rarity> = LazyLock::new(|| Rarity::read(include_str!("../counts/people.txt")));
pub(crate) static OF_ORGANIZATIONS: LazyLock<Rarity> =
    LazyLock::new(|| Rarity::read(include_str!("../counts/organizations.txt")));

/// In a file of counts, this word has the number of all subjects.
pub(crate) const ALL: &str = "*";

#[derive(Default)]
pub(crate) struct Rarity {
    subjects: f32,
    frequent: FxHashSet<Letters>,
    by_sound: FxHashMap<Letters, f32>,
    by_skeleton: FxHashMap<Letters, f32>,
}

impl Rarity {
    /// Each line has a number of subjects, and words that so many have.
    fn read(counts: &str) -> Self {
        let mut rarity = Self::default();
        let lines = counts.lines().filter_map(|line| line.split_once(' '));
        for (count, words) in lines.filter_map(|(count, words)| Some((count.parse::<f32>().ok()?, words))) {
            if words == ALL {
                rarity.subjects = count;
                continue;
            }
            for word in words.split(' ').map(str::as_bytes) {
                let sound = sound(word, Pronunciation::English);
                *rarity.by_sound.entry(with_two_vowels(&sound)).or_default() += count;
                *rarity.by_skeleton.entry(skeleton(&sound)).or_default() += count;
                rarity.frequent.insert(word.into());
            }
        }
        rarity
    }

    /// Whether it is a usual word, and so hardly a typing error.
    pub(crate) fn is_frequent(&self, letters: &[u8]) -> bool {
        self.frequent.contains(letters)
    }

    /// In bits: about 3 for `Muhammad`, and 14 for a word that is not counted.
    pub(crate) fn of_sound(&self, sound: &[u8]) -> f32 {
        self.bits(self.by_sound.get(&with_two_vowels(sound)))
    }

    /// The same for a word without vowels.
    pub(crate) fn of_skeleton(&self, skeleton: &[u8]) -> f32 {
        self.bits(self.by_skeleton.get(skeleton))
    }

    /// In quarters, because the last digits of a logarithm differ between machines.
    fn bits(&self, count: Option<&f32>) -> f32 {
        ((self.subjects / count.unwrap_or(&1.0)).log2().max(1.0) * 4.0).round() / 4.0
    }
}

/// So that `Mohamed` and `Muhammad` are counted together.
fn with_two_vowels(sound: &[u8]) -> Letters {
    let merged = |phoneme: &u8| match phoneme {
        b'o' => b'u',
        b'e' | b'i' => b'a',
        other => *other,
    };
    sound.iter().map(merged).collect()
}
