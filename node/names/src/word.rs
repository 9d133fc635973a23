//! One word, and what it costs to take it for another.

use smallvec::SmallVec;

use crate::american;
use crate::arabic::{self, Fit};
use crate::distance::{self, TYPO, one_edit};
use crate::letters::{ARTICLE, Letters, Script};
use crate::rarity::Rarity;
use crate::sound::{Pronunciation, consonant_bits, is_vowel, sound, syllables};

const SAME_SOUND: f32 = 0.5;
const JOINED: f32 = 1.0;
/// The factor for differences in words that are also written together.
const JOINED_AND_CHANGED: f32 = 1.5;
const ARABIC_USUAL: f32 = 0.75;
const ARABIC_OTHER_VOWEL: f32 = 3.5;
const ARABIC_OTHER_CONSONANT: f32 = 8.0;
/// Up to this cost, two words are spellings of one. What is above it is multiplied by one of the next factors.
const SPELLING_MAX: f32 = 2.5;
/// `Hassan` and `Hussein` are two names.
const BOTH_FREQUENT: f32 = 2.5;
/// `Hassn` can only be `Hassan`.
const LISTED_FREQUENT: f32 = 0.4;
const ASKED_FREQUENT: f32 = 1.75;
/// The factor for words of one syllable or up to four letters, where one letter often makes another name.
const SHORT: f32 = 1.5;
/// In words with more letters than this, a difference counts less.
const USUAL_LETTERS: f32 = 6.0;
/// Up to this cost, a search takes two words for one. In a word of more than [`USUAL_LETTERS`], it also allows a typing error
/// after the first letter.
pub(crate) const CLOSE_MAX: f32 = 3.5;

#[derive(Debug, PartialEq)]
pub(crate) struct Word {
    pub(crate) letters: Letters,
    pub(crate) script: Script,
    /// Its different readings, the English one first. For the Arabic script, its letters without and with articles. A number has none.
    pub(crate) sounds: SmallVec<[Letters; 2]>,
    /// In bits.
    pub(crate) rarity: f32,
    pub(crate) is_frequent: bool,
    /// Its value, if it is a number in digits, words or Roman numerals.
    pub(crate) value: Option<u32>,
    is_one_syllable: bool,
    pub(crate) outline: Outline,
}

/// Enough of a word to exclude most pairs, without reading the word from memory.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Outline {
    /// See [`consonant_bits`].
    consonants: (u32, u32),
    length: u8,
    pub(crate) initial: u8,
}

impl Outline {
    fn new(letters: &[u8], consonants: (u32, u32)) -> Self {
        let length = u8::try_from(letters.len()).unwrap_or(u8::MAX);
        Self { consonants, length, initial: letters.first().copied().unwrap_or_default() }
    }

    /// How many consonants one of them has that the other lacks.
    pub(crate) fn other_consonants(self, other: Self) -> u32 {
        let lacks = |a: Self, b: Self| (a.consonants.0 & !b.consonants.1).count_ones();
        lacks(self, other).max(lacks(other, self))
    }

    /// If not, [`Word::likeness`] is `None`.
    pub(crate) fn may_be_like(self, other: Self) -> bool {
        let (short, long) = (self.length.min(other.length), self.length.max(other.length));
        long - short <= 5 + short / 4 && self.other_consonants(other) <= if short > 7 { 2 } else { 1 }
    }
}

/// How two words are alike.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Likeness {
    Equal,
    /// The same sound, nearly the same vowels, or a usual spelling in another script.
    Spelling,
    /// Other vowels, or a typing error.
    Similar,
    /// One is the other's initial, abbreviation or beginning.
    Shortened,
}

impl Word {
    pub(crate) fn new(letters: &[u8], script: Script, is_korean: bool, counts: &Rarity) -> Self {
        if script == Script::Arabic {
            let letters = arabic::with_articles(letters);
            let bare: Letters = letters.iter().copied().filter(|letter| *letter != ARTICLE).collect();
            let skeletons = arabic::skeletons(&letters);
            let rarity = skeletons.first().map_or(1.0, |skeleton| counts.of_skeleton(skeleton));
            // Skeletons have no h and v.
            let (all, any) = consonant_bits(&skeletons);
            let outline = Outline::new(&letters, (all, any | consonant_bits(&[Letters::from_slice(b"hv")]).1));
            let mut sounds = SmallVec::from_buf([bare, arabic::spelled_out(&letters)]);
            sounds.dedup();
            return Self {
                letters,
                script,
                sounds,
                rarity,
                is_frequent: false,
                value: None,
                is_one_syllable: false,
                outline,
            };
        }
        let is_frequent = counts.is_frequent(letters);
        let is_syllable = syllables(letters) < 2 && letters.last().is_some_and(|last| b"aeioung".contains(last));
        let sounds = readings(letters, script, is_korean, is_frequent && is_syllable);
        let value = value(letters);
        // There are few short words, so none of them is very rare.
        let most = 4.0 + 1.5 * letters.len() as f32;
        Self {
            letters: letters.into(),
            script,
            rarity: sounds.iter().map(|sound| counts.of_sound(sound)).fold(most, f32::min),
            is_frequent,
            value,
            is_one_syllable: sounds.first().is_some_and(|sound| syllables(sound) < 2),
            outline: Outline::new(
                letters,
                if value.is_some() { (0, consonant_bits(&sounds).1) } else { consonant_bits(&sounds) },
            ),
            sounds,
        }
    }

    /// Whether a search for this word finds one that is like it at this cost.
    pub(crate) fn is_close(&self, listed: &Self, cost: f32, is_either_joined: bool) -> bool {
        let is_long = self.letters.len() as f32 > USUAL_LETTERS;
        cost <= if is_long && self.outline.initial == listed.outline.initial && !is_either_joined {
            TYPO
        } else {
            CLOSE_MAX
        }
    }

    pub(crate) fn is_number(&self) -> bool {
        self.sounds.is_empty()
    }

    /// How a word of a customer's name is like a listed one, and the cost of the difference.
    fn likeness(&self, listed: &Self) -> Option<(Likeness, f32)> {
        if !self.outline.may_be_like(listed.outline) {
            return None;
        }
        if let Some(same) = self.same_sound(listed) {
            return Some(same);
        }
        let cost = match (self.script, listed.script) {
            (Script::Arabic, Script::Latin) => self.fitted(listed)?,
            (Script::Latin, Script::Arabic) => listed.fitted(self)?,
            (Script::Arabic, Script::Arabic) => {
                let (a, b) = self.sounds.first().zip(listed.sounds.first())?;
                (a.len().max(b.len()) > 4 && one_edit(a, b).is_some()).then_some(ARABIC_OTHER_CONSONANT)?
            }
            (Script::Latin | Script::Other, Script::Latin | Script::Other) => self.edited(listed)?,
            _ => return None,
        };
        Some((if cost <= SPELLING_MAX { Likeness::Spelling } else { Likeness::Similar }, cost))
    }

    /// Like [`Self::likeness`], if either may be neighbouring words written together.
    pub(crate) fn likeness_joined(&self, listed: &Self, are_joined: (bool, bool)) -> Option<(Likeness, f32)> {
        let is_long = self.letters.len().max(listed.letters.len()) > 7;
        let (likeness, cost) = match are_joined {
            (false, false) => return self.likeness(listed),
            // `Mi Yong` is not `Myong`.
            _ if self.is_one_syllable || listed.is_one_syllable => {
                self.same_sound(listed).filter(|it| it.0 == Likeness::Equal)?
            }
            (true, true) => self.same_sound(listed)?,
            _ => self.likeness(listed).filter(|it| it.0 != Likeness::Similar || is_long)?,
        };
        Some((likeness, JOINED + JOINED_AND_CHANGED * cost))
    }

    /// Like [`Self::likeness`], without any edit.
    pub(crate) fn same_sound(&self, other: &Self) -> Option<(Likeness, f32)> {
        let is_same_number = self.value.is_some() && self.value == other.value;
        let is_other_script = (self.script == Script::Arabic) != (other.script == Script::Arabic);
        if is_other_script || self.outline.other_consonants(other.outline) > 0 {
            return None;
        }
        if self.letters == other.letters {
            return Some((Likeness::Equal, 0.0));
        }
        let is_same = is_same_number || self.sounds.iter().any(|sound| other.sounds.contains(sound));
        is_same.then_some((Likeness::Spelling, SAME_SOUND))
    }

    fn fitted(&self, latin: &Self) -> Option<f32> {
        if self.outline.other_consonants(latin.outline) > 1 {
            return None;
        }
        match arabic::fit(&self.letters, &latin.letters)? {
            Fit::Usual => Some(ARABIC_USUAL),
            Fit::OtherVowel => (self.letters.len() > 2).then_some(ARABIC_OTHER_VOWEL),
            Fit::OtherConsonant => (self.sounds.first()?.len() > 4).then_some(ARABIC_OTHER_CONSONANT),
        }
    }

    fn edited(&self, listed: &Self) -> Option<f32> {
        let (english, listed_english) = self.sounds.first().zip(listed.sounds.first())?;
        let length = self.letters.len().max(listed.letters.len());
        let (mut limit, consonants_max) = match length {
            0..=2 => return None,
            3 => (SPELLING_MAX, 0),
            _ => match english.len().min(listed_english.len()) {
                0..=5 => (TYPO, 1),
                6..=7 => (1.5 * TYPO, 1),
                _ => (2.0 * TYPO, 2),
            },
        };
        let mut cost = one_edit(&self.letters, &listed.letters).filter(|_| length > 3);
        let is_syllable = self.is_one_syllable && listed.is_one_syllable;
        if self.outline.other_consonants(listed.outline) <= consonants_max {
            let own = self.sounds.iter().map(|sound| (sound, listed_english));
            for (a, b) in own.chain(listed.sounds.iter().skip(1).map(|sound| (english, sound))) {
                limit = cost.unwrap_or(limit);
                cost = distance::between(a, b, limit).or(cost);
            }
        }
        let cost =
            cost? * if length <= 4 || is_syllable { SHORT } else { (USUAL_LETTERS / length as f32).clamp(0.65, 1.0) };
        let factor = match (self.is_frequent, listed.is_frequent) {
            (true, true) if is_syllable && cost > SPELLING_MAX => return None,
            (true, true) => BOTH_FREQUENT,
            (true, false) => ASKED_FREQUENT,
            (false, true) if cost <= TYPO => LISTED_FREQUENT,
            (false, _) => 1.0,
        };
        Some(cost.min(SPELLING_MAX) + factor * (cost - SPELLING_MAX).max(0.0))
    }

    pub(crate) fn is_beginning_of(&self, whole: &Self) -> bool {
        self.script == whole.script && !whole.is_number() && whole.letters.starts_with(&self.letters)
    }

    /// `Industry` and `Industries`, `Korea` and `Korean`.
    pub(crate) fn has_stem_of(&self, other: &Self) -> bool {
        let same = self.letters.iter().zip(&other.letters).take_while(|(a, b)| a == b).count();
        let ending = self.letters.len().max(other.letters.len()) - same;
        self.is_frequent && other.is_frequent && same >= 4 + ending.min(2) && ending <= 3
    }

    /// `Dev` for `Development`, `Intl` for `International`, `Bk` for `Bank`.
    pub(crate) fn abbreviates(&self, whole: &Self) -> bool {
        if !whole.is_frequent || !(2..=6).contains(&self.letters.len()) || self.letters.len() + 2 > whole.letters.len()
        {
            return false;
        }
        let same = self.letters.iter().zip(&whole.letters).take_while(|(a, b)| a == b).count();
        let mut rest = whole.letters.iter().skip(same);
        let is_contraction = same + 1 != self.letters.len() || self.letters.last() == whole.letters.last();
        // Two letters are the beginning of too many words.
        let is_too_short = self.letters.len() == 2 && same == 2;
        same > 0
            && !is_too_short
            && is_contraction
            && self.letters.iter().skip(same).all(|letter| !is_vowel(*letter) && rest.any(|it| it == letter))
    }

    /// Whether it is a frequent name without its middle, as passports have it: `Mohd`, `Md`, `Wm`.
    pub(crate) fn is_contraction_of(&self, whole: &Self) -> bool {
        let [.., before, last] = self.letters.as_slice() else { return false };
        let mut rest = whole.letters.iter();
        whole.is_frequent
            && self.script == Script::Latin
            && self.letters.len() <= 4
            && whole.letters.len() >= self.letters.len() + 3
            && !is_vowel(*before)
            && !is_vowel(*last)
            // A name that merely ends like the other, as `Ming` and `Mingfeng` do, is no contraction.
            && whole.letters.ends_with(&[*last])
            && !whole.letters.ends_with(&[*before, *last])
            && self.letters.iter().filter(|letter| !is_vowel(**letter)).all(|letter| rest.any(|it| it == letter))
    }
}

/// A frequent syllable is mostly Chinese, and not read as German: `Jian` is not `Yan`.
fn readings(letters: &[u8], script: Script, is_korean: bool, is_frequent_syllable: bool) -> SmallVec<[Letters; 2]> {
    let mut sounds = SmallVec::new();
    let mut add = |letters: &[u8], reading| {
        let sound = sound(letters, reading);
        if !sounds.contains(&sound) {
            sounds.push(sound);
        }
    };
    let digits = letters.iter().filter(|letter| letter.is_ascii_digit()).count();
    if digits > 0 {
        // Digits in place of letters: `Sech1n`.
        for alikes in [b"oizeasgtbg", b"olzeasbtbg"].into_iter().filter(|_| letters.len() > digits) {
            let letter = |letter: &u8| *alikes.get(usize::from(letter.wrapping_sub(b'0'))).unwrap_or(letter);
            add(&letters.iter().map(letter).collect::<Letters>(), Pronunciation::English);
        }
        return sounds;
    }
    add(letters, Pronunciation::English);
    if let Some(american) = american::spelling(letters) {
        add(&american, Pronunciation::English);
    }
    if is_korean {
        add(letters, Pronunciation::Korean);
    } else if script == Script::Latin && letters.len() > 2 && !is_frequent_syllable {
        let others =
            [Pronunciation::French, Pronunciation::German, Pronunciation::Polish, Pronunciation::Russian].into_iter();
        others.filter(|reading| reading.may_differ(letters)).for_each(|reading| add(letters, reading));
        if let [b'a' | b'e', b'l', rest @ ..] = letters
            && rest.len() > 3
        {
            add(rest, Pronunciation::English);
        }
    }
    sounds
}

/// 2 for `II`, `two`, `second`, `2nd` and `02`.
fn value(word: &[u8]) -> Option<u32> {
    const NUMBERS: [[&str; 10]; 3] = [
        ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x"],
        ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"],
        ["first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth", "tenth"],
    ];
    match word.split_at(word.iter().take_while(|letter| letter.is_ascii_digit()).count()) {
        (digits, b"" | b"st" | b"nd" | b"rd" | b"th") => str::from_utf8(digits).ok()?.parse().ok(),
        _ => NUMBERS
            .iter()
            .find_map(|names| names.iter().zip(1..).find(|(name, _)| name.as_bytes() == word))
            .map(|it| it.1),
    }
}
