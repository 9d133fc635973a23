//! How a Latin spelling sounds if it is read as English, French, German, Polish, or romanised Russian or Korean.
//!
//! A sound has one letter for each phoneme: `x` is English sh, `c` is ch, `j` is j or zh, `h` is h or kh, and `v` is v or w.

use crate::letters::Letters;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pronunciation {
    English,
    French,
    German,
    Polish,
    /// The letter ё is written e or yo.
    Russian,
    /// Without the differences between McCune-Reischauer and the Revised Romanization.
    Korean,
}

impl Pronunciation {
    /// Whether it may differ from the English reading. For most words it does not.
    pub(crate) fn may_differ(self, letters: &[u8]) -> bool {
        (0..letters.len()).any(|at| self.own_rule(letters.split_at(at).1, None).is_some())
    }

    #[inline]
    fn own_rule(self, rest: &[u8], before: Option<u8>) -> Rule {
        match self {
            Self::English => None,
            Self::French => french(rest),
            Self::German => german(rest),
            Self::Polish => polish(rest),
            Self::Russian => matches!(rest, [b'y' | b'i' | b'j', b'o', _, ..]).then_some((2, "e")),
            Self::Korean => korean(rest, before),
        }
    }
}

pub(crate) fn is_vowel(letter: u8) -> bool {
    matches!(letter, b'a' | b'e' | b'i' | b'o' | b'u')
}

pub(crate) fn sound(letters: &[u8], reading: Pronunciation) -> Letters {
    let (mut sound, mut rest) = (Letters::new(), letters);
    while let Some(first) = rest.first() {
        let before = sound.last().copied();
        let rule = reading.own_rule(rest, before).or_else(|| english(rest, before));
        let (taken, phonemes) = rule.map_or((1, std::slice::from_ref(first)), |(n, text)| (n, text.as_bytes()));
        for phoneme in phonemes {
            // Russian е is written e, ye or ie.
            if *phoneme == b'e' && sound.last() == Some(&b'i') {
                sound.pop();
            }
            if sound.last() != Some(phoneme) {
                sound.push(*phoneme);
            }
        }
        rest = rest.get(taken..).unwrap_or_default();
    }
    sound
}

/// How many letters at the beginning are read together, and their sound.
type Rule = Option<(usize, &'static str)>;

fn english(rest: &[u8], before: Option<u8>) -> Rule {
    Some(match rest {
        // The article in Abdul, Abdurrahman and Nur al-Din.
        [b'a', b'b', b'd', vowel, b'l', b'l', b'a', ..] if is_vowel(*vowel) => (5, "abd"),
        [b'a', b'b', b'd', b'o', b'u', b'l', ..] => (6, "abd"),
        [b'a', b'b', b'd', vowel, b'l', ..] if is_vowel(*vowel) && !matches!(rest.get(5), Some(b'a')) => (5, "abd"),
        [b'a', b'b', b'd', vowel, b'l', b'a', _, _, ..] if is_vowel(*vowel) => (5, "abd"),
        [b'a', b'b', b'd', vowel, b'r' | b's' | b'n', ..] if is_vowel(*vowel) => (4, "abd"),
        [vowel, b'l' | b'd', b'd', b'i', b'n'] | [vowel, b'l' | b'd', b'd', b'i' | b'e', b'n' | b'e', b'e' | b'n']
            if is_vowel(*vowel) =>
        {
            (rest.len(), "din")
        }
        [b's', b'h', b'c', b'h', ..] => (4, "x"),
        [b's', b'c', b'h', ..] => (3, "x"),
        [b't', b'c', b'h', ..] => (3, "c"),
        [b'd', b'z', b'h', ..] => (3, "j"),
        [b's', b'h', ..] => (2, "x"),
        [b'c', b'h', ..] => (2, "c"),
        [b'z', b'h', ..] | [b'd', b'j', ..] => (2, "j"),
        [b'k', b'h', ..] => (2, "h"),
        [b'g', b'h', ..] => (2, "g"),
        [b'p', b'h', ..] => (2, "f"),
        [b't', b'h', ..] => (2, "t"),
        [b'd', b'h', ..] => (2, "d"),
        [b't', b'z', ..] => (2, "ts"),
        [b'o', b'u' | b'o', ..] => (2, "u"),
        [b'e', b'e', b'v' | b'w', ..] => (2, "e"),
        [b'e', b'e', ..] => (2, "i"),
        [b'c', b'e' | b'i' | b'y', ..] => (1, "s"),
        [b'c' | b'q', ..] => (1, "k"),
        [b'x', ..] => (1, "ks"),
        [b'w', ..] => (1, "v"),
        [b'y', ..] => (1, "i"),
        [b'h'] if before.is_some_and(is_vowel) => (1, ""),
        _ => return None,
    })
}

fn french(rest: &[u8]) -> Rule {
    Some(match rest {
        [b'c', b'h', b't', b'c', b'h', ..] => (5, "x"),
        [b'c', b'h', ..] => (2, "x"),
        [b'g', b'u', b'e' | b'i' | b'y', ..] => (2, "g"),
        [b'q', b'u', b'e' | b'i', ..] => (2, "k"),
        [b'o', b'u', b'a' | b'e' | b'i', ..] => (2, "v"),
        [b'n', b'e'] => (2, "n"),
        [b'f', b'f'] => (2, "v"),
        _ => return None,
    })
}

fn german(rest: &[u8]) -> Rule {
    Some(match rest {
        [b's', b'c', b'h', b't', b's', b'c', b'h', ..] => (7, "x"),
        [b't', b's', b'c', b'h', ..] => (4, "c"),
        [b'd', b's', b'c', b'h', ..] => (4, "j"),
        [b'c', b'h', ..] => (2, "h"),
        [b'o', b'e', ..] => (2, "o"),
        [b'u', b'e', ..] => (2, "u"),
        [b'j', ..] => (1, "i"),
        [b'z', b'h', ..] => return None,
        [b'z', ..] => (1, "ts"),
        _ => return None,
    })
}

fn polish(rest: &[u8]) -> Rule {
    Some(match rest {
        [b's', b'z', b'c', b'z', ..] => (4, "x"),
        [b's', b'z', ..] => (2, "x"),
        [b'c', b'z', ..] => (2, "c"),
        [b'c', b'h', ..] => (2, "h"),
        // The ć and č at the end of Slavic names, without their accents.
        [b'c'] => (1, "c"),
        [b'c', ..] => (1, "ts"),
        [b'j', ..] => (1, "i"),
        _ => return None,
    })
}

fn korean(rest: &[u8], before: Option<u8>) -> Rule {
    Some(match (rest, before) {
        // Family names whose usual spelling follows no system.
        (b"lee" | b"rhee" | b"yi" | b"i", None) => (rest.len(), "li"),
        (b"park", None) => (4, "pak"),
        (b"choi", None) => (4, "coe"),
        (b"ahn", None) => (3, "an"),
        (b"im" | b"yim", None) => (rest.len(), "lim"),
        ([b'y', b'o', b'u', b'n', b'g', ..], _) => (3, "io"),
        ([b'w', b'o', b'o', ..], _) => (3, "u"),
        ([b'e', b'o', ..], _) => (2, "o"),
        ([b'e', b'u', ..], _) => (2, "u"),
        ([b's', b'h', ..], _) => (2, "s"),
        ([b'g', ..], _) => (1, "k"),
        ([b'd', ..], _) => (1, "t"),
        ([b'b', ..], _) => (1, "p"),
        ([b'j', ..], _) => (1, "c"),
        ([b'r', ..], _) => (1, "l"),
        _ => return None,
    })
}

/// The consonants of a sound, with one letter for those that transliterations exchange.
pub(crate) fn consonants(sound: &[u8]) -> impl Iterator<Item = u8> {
    sound.iter().filter(|phoneme| !is_vowel(**phoneme)).map(|phoneme| match phoneme {
        b'g' | b'j' => b'k',
        b'z' | b'x' | b'c' => b's',
        b'p' => b'b',
        other => *other,
    })
}

/// The consonants that a Latin and an Arabic spelling always share: without h and w, and without repetitions.
pub(crate) fn skeleton(sound: &[u8]) -> Letters {
    let mut skeleton: Letters = consonants(sound).filter(|letter| !matches!(letter, b'h' | b'v')).collect();
    skeleton.dedup();
    skeleton
}

/// A bit for each consonant that all of these sounds have, and for each that any has.
pub(crate) fn consonant_bits(sounds: &[Letters]) -> (u32, u32) {
    let bits = sounds.iter().map(|sound| consonants(sound).fold(0, |bits, letter| bits | (1 << (letter & 31))));
    bits.map(|bits| (bits, bits)).reduce(|a, b| (a.0 & b.0, a.1 | b.1)).unwrap_or_default()
}

pub(crate) fn syllables(sound: &[u8]) -> usize {
    sound.split(|phoneme| !is_vowel(*phoneme)).filter(|vowels| !vowels.is_empty()).count()
}
