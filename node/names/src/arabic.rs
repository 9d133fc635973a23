//! Fits Latin spellings to words in the Arabic script. These have no short vowels, so they cannot be transliterated.

use std::sync::LazyLock;

use crate::letters::{ARTICLE, Letters, arabic_byte};
use crate::sound::{Pronunciation, skeleton, sound};

/// Each letter's usual Latin spellings. `-` is none.
#[rustfmt::skip]
const SPELLINGS: &[(char, &str)] = &[
    ('ا', "a e"), ('ء', "-"), ('ع', "-"), ('ب', "b p"), ('پ', "p"), ('ت', "t"), ('ث', "th t s"), ('ج', "j g dj dzh"),
    ('چ', "ch tch"), ('ح', "h"), ('خ', "kh k ch"), ('د', "d"), ('ذ', "dh d z th"), ('ر', "r"), ('ز', "z"), ('ژ', "zh j"),
    ('س', "s c"), ('ش', "sh ch sch"), ('ص', "s c"), ('ض', "d dh z"), ('ط', "t"), ('ظ', "z dh d zh"), ('غ', "gh g"),
    ('ف', "f ph v"), ('ق', "q k g gh c"), ('ك', "k c ck"), ('گ', "g"), ('ل', "l"), ('م', "m"), ('ن', "n"), ('ه', "h"),
    ('و', "w u o ou v"), ('ي', "y i e iy"), (ARTICLE as char, "- l"),
];

const ALIF: u8 = arabic_byte('ا');
const HA: u8 = arabic_byte('ه');
const YA: u8 = arabic_byte('ي');
const LAM: u8 = arabic_byte('ل');
const VOWELS: [u8; 5] = [ALIF, YA, arabic_byte('و'), arabic_byte('ع'), arabic_byte('ء')];
const ABD: [u8; 3] = [arabic_byte('ع'), arabic_byte('ب'), arabic_byte('د')];

/// The Latin forms of one letter.
struct Forms {
    spellings: Vec<&'static str>,
    skeletons: Vec<Letters>,
}

fn forms(letter: u8) -> Option<&'static Forms> {
    static BY_LETTER: LazyLock<Vec<Option<Forms>>> = LazyLock::new(|| {
        let forms = |(_, row): &(char, &'static str)| {
            let spellings: Vec<&str> = row.split(' ').map(|spelling| spelling.trim_matches('-')).collect();
            let mut skeletons: Vec<_> =
                spellings.iter().map(|it| skeleton(&sound(it.as_bytes(), Pronunciation::English))).collect();
            skeletons.dedup();
            Forms { spellings, skeletons }
        };
        (0..=u8::MAX).map(|byte| SPELLINGS.iter().find(|row| arabic_byte(row.0) == byte).map(forms)).collect()
    });
    BY_LETTER.get(usize::from(letter))?.as_ref()
}

/// Marks the article after `عبد`, which Latin spellings attach to either word.
pub(crate) fn with_articles(letters: &[u8]) -> Letters {
    let Some(rest) = letters.strip_prefix(&ABD) else { return letters.into() };
    let rest = rest.strip_prefix(&[ALIF, LAM]).unwrap_or(rest);
    ABD.iter().chain(&[ARTICLE]).chain(rest).copied().collect()
}

/// With the letters of each article, as in words that are written together.
pub(crate) fn spelled_out(letters: &[u8]) -> Letters {
    letters
        .iter()
        .flat_map(|it| if *it == ARTICLE { &[ALIF, LAM] } else { std::slice::from_ref(it) })
        .copied()
        .collect()
}

/// The skeletons of the word's Latin spellings, the most usual first.
pub(crate) fn skeletons(letters: &[u8]) -> Vec<Letters> {
    const MAX: usize = 32;
    let mut all = vec![Letters::new()];
    for forms in letters.iter().filter_map(|letter| forms(*letter)) {
        let starts = all.len();
        let choices = forms.skeletons.len().min(MAX / starts);
        (1..choices).for_each(|_| all.extend_from_within(..starts));
        for (starts, end) in all.chunks_mut(starts).zip(&forms.skeletons) {
            starts
                .iter_mut()
                .filter(|start| start.last() != end.first())
                .for_each(|start| start.extend_from_slice(end));
        }
    }
    all
}

/// How well a Latin word spells an Arabic one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fit {
    Usual,
    /// A long vowel is missing, or added.
    OtherVowel,
    /// One consonant is missing, added or different.
    OtherConsonant,
}

/// The positions in a Latin word that have each letter, as bits.
struct Positions {
    /// By the lowest five bits of the letter.
    letters: [u64; 32],
    doubled: u64,
}

impl Positions {
    fn of(&self, letters: &[u8]) -> u64 {
        let of_letter = |letter: &u8| self.letters.get(usize::from(letter & 31)).copied().unwrap_or_default();
        letters.iter().fold(0, |positions, letter| positions | of_letter(letter))
    }

    /// Where a spelling ends that begins at one of these positions.
    fn after(&self, from: u64, spelling: &str) -> u64 {
        spelling.bytes().fold(from, |at, letter| (at & self.of(&[letter])) << 1)
    }
}

pub(crate) fn fit(arabic: &[u8], latin: &[u8]) -> Option<Fit> {
    let end = 1u64.checked_shl(u32::try_from(latin.len()).ok()?)?;
    let mut word = Positions { letters: [0; 32], doubled: 0 };
    for (at, letter) in latin.iter().enumerate() {
        let positions = word.letters.get_mut(usize::from(letter & 31)).filter(|_| letter.is_ascii_lowercase())?;
        word.doubled |= (*positions << 1) & (1 << at);
        *positions |= 1 << at;
    }
    let (vowels, long_vowels) = (word.of(b"aeiou"), word.of(b"aeiouywh"));
    let skip = |from: u64, letters: u64| from | ((from & letters) << 1);
    // For each `Fit`, the positions up to which the letters so far can be spelled.
    let (mut usual, mut vowel, mut consonant) = (1u64, skip(1, vowels), 0b11u64);
    let mut begins = true;
    for (at, letter) in arabic.iter().copied().enumerate() {
        let (is_last, is_vowel) = (at + 1 == arabic.len(), VOWELS.contains(&letter));
        let spellings = forms(letter).map_or(&[][..], |forms| &forms.spellings);
        let step = |from: u64| {
            if from == 0 {
                return 0;
            }
            let from = if letter == ARTICLE { skip(from, vowels) } else { from };
            let special: &[&str] = match letter {
                ALIF if begins => &["i", "o", "u"],
                ALIF if arabic.get(at + 1) == Some(&LAM) => &["o", "u"],
                HA if is_last => &["a", "e", "t", "ha"],
                YA if is_last => &["a"],
                LAM if at > 0 && arabic.get(at - 1) == Some(&ALIF) && at + 2 < arabic.len() => &[""],
                _ => &[],
            };
            let to = spellings.iter().chain(special).fold(0, |to, spelling| to | word.after(from, spelling));
            let to = skip(if letter == ALIF && begins && !is_last { to | from } else { to }, word.doubled);
            match (is_last, is_vowel) {
                _ if letter == ARTICLE => to,
                (true, false) => skip(to, word.of(b"e")),
                (true, true) => skip(skip(to, vowels), word.of(b"h")),
                (false, _) => skip(to, vowels) | word.after(to, "ou"),
            }
        };
        let next = step(usual);
        vowel = step(vowel) | skip(next, long_vowels) | if is_vowel { usual } else { 0 };
        consonant = step(consonant) | skip(usual | (usual << 1) | (next << 1), vowels);
        (usual, begins) = (next, letter == ARTICLE);
        if usual | vowel | consonant == 0 {
            return None;
        }
    }
    let fits = [(usual, Fit::Usual), (vowel, Fit::OtherVowel), (consonant, Fit::OtherConsonant)];
    fits.into_iter().find(|(reached, _)| reached & end != 0).map(|(_, fit)| fit)
}
