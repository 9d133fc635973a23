//! Compares two names. Each difference has a cost, and the rarer their common words are, the more cost is allowed.

pub(crate) mod chance;
mod words;

use smallvec::SmallVec;

use self::words::{CUT, INITIAL};
use crate::distance;
use crate::letters::{Script, may_be_initial};
use crate::name::{Class, Name, Places, Term};
use crate::syllables::Syllables;
use crate::verdict::Reason;
use crate::word::Likeness;

/// The score of names whose differences cost exactly what is allowed.
pub(crate) const SCORE_AT_ALLOWANCE: u8 = 80;

// The allowance is BASE, and PER_BIT for the rarity of the common words, between MIN and MAX.
const PERSON_BASE: f32 = -1.5;
const PERSON_PER_BIT: f32 = 0.42;
const OTHER_BASE: f32 = -1.0;
const OTHER_PER_BIT: f32 = 0.5;
/// Added if neither name has a word that the other lacks.
const COMPLETE: f32 = 2.0;
/// Added if the customer's name has all of the listed one, in its order and in a usual spelling.
const CONTAINED: f32 = 1.0;
const USUAL_SPELLING: f32 = 0.75;
/// Added if only two words agree, and one of them is a usual name of its own: `Hasan` for `Ghassan`.
const TWO_LOOSE_WORDS: f32 = -2.0;
/// `Mohammed` for `Muhammad` is not meant.
const TWO_CLOSE_VOWELS: f32 = 2.0;
const ALLOWANCE_MIN: f32 = 1.0;
const ALLOWANCE_MAX: f32 = 16.0;

/// The family name is at the other end.
const ROTATED: f32 = 0.75;
const SHUFFLED: f32 = 3.0;

// A word that only one name has.
const MINOR_WORD: f32 = 0.25;
const BRACKETED_WORD: f32 = 1.0;
const MISSING_MIDDLE: f32 = 1.5;
const MISSING_FIRST: f32 = 5.0;
const MISSING_LAST: f32 = 4.0;
/// People go by their first surname, which is enough if it has this rarity.
const MISSING_SECOND_SURNAME: f32 = 2.5;
const FIRST_SURNAME_BITS: f32 = 9.0;
const EXTRA_MIDDLE: f32 = 2.25;
const EXTRA_FIRST: f32 = 6.0;
const EXTRA_LAST: f32 = 5.0;
/// A father's name such as `Muhammad` says little.
const MIDDLE_PER_BIT: f32 = 0.3;
const MISSING_PER_BIT: f32 = 0.9;
const EXTRA_PER_BIT: f32 = 1.0;
/// All words after the name of an organisation, if that has a word of this rarity: `Dubai Branch`.
const BRANCH: f32 = 4.0;
const BRANCH_BITS: f32 = 9.0;
/// Each name has a word that the other lacks, as those of brothers have.
const PERSON_CONFLICT: f32 = 11.0;
const OTHER_CONFLICT: f32 = 4.0;

/// The most that one unlike word costs in a long, rare name, and how long and rare its other words must be.
const PERSON_UNLIKE_WORD: f32 = 5.0;
const OTHER_UNLIKE_WORD: f32 = 9.0;
const LONG_NAME_WORDS: usize = 3;
const PERSON_LONG_NAME_BITS: f32 = 20.0;
const OTHER_LONG_NAME_BITS: f32 = 23.0;

/// Just too low for a day of birth to make it certain.
const DOUBTFUL_SCORE: u8 = 89;
/// The least score of a firm's only word with a typing error. It is still a hit among the other words of a text.
const MISTYPED_SCORE: u8 = 85;
/// The least score of another romanisation: `Sun` may or may not be `Son`.
const SAME_SYLLABLES_SCORE: u8 = DOUBTFUL_SCORE;
/// Spellings with this score are one name, whatever their syllables: a French one, or that of a Korean in China.
const SAME_SOUNDS_SCORE: u8 = 95;
/// The highest score with another syllable. That can be a misspelling, so a fitting date of birth still makes it a hit.
const OTHER_SYLLABLE_SCORE: u8 = 75;

/// A name of this length may fill its field. A line of a SWIFT message has 35 characters, with punctuation.
const FULL_FIELD_CHARS: usize = 30;

/// The words of a customer's name, paired with those of a listed one.
pub(crate) struct Comparison<'a> {
    asked: &'a Name,
    listed: &'a Name,
    /// The pairs of matching words, in the order of the customer's name.
    pairs: SmallVec<[Pair; 12]>,
    /// The words of each name that are in no pair.
    extra: Places,
    missing: Places,
}

/// Which words of a listed name another name lacks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lacks {
    Nothing,
    /// Only words between the first and the last, such as a patronymic.
    Middle,
    /// The last word, such as a second surname.
    Last,
}

#[derive(Clone, Copy)]
struct Pair {
    asked: Places,
    listed: Places,
    likeness: Likeness,
    cost: f32,
}

impl<'a> Comparison<'a> {
    pub(crate) fn new(asked: &'a Name, listed: &'a Name) -> Self {
        let mut pairs: SmallVec<[Pair; 12]> = SmallVec::new();
        // Most words are equal or sound the same. Only the others are compared more closely, which takes much longer.
        for a in asked.words(asked.all()) {
            for b in listed.words(listed.all()).filter(|b| a.outline.other_consonants(b.outline) == 0) {
                let Some((likeness, cost)) = a.word.same_sound(&b.word) else { continue };
                pairs.push(Pair { asked: a.places, listed: b.places, likeness, cost });
            }
        }
        // A word that occurs twice can still be needed for another pair.
        let is_only = |pair: &&Pair| {
            pairs.iter().filter(|it| it.asked == pair.asked || it.listed == pair.listed).nth(1).is_none()
        };
        let (asked_done, listed_done) =
            pairs.iter().filter(is_only).fold((0, 0), |done, it| (done.0 | it.asked, done.1 | it.listed));
        for a in asked.terms.iter().filter(|term| term.places & asked_done == 0) {
            for b in listed.terms.iter().filter(|term| term.places & listed_done == 0) {
                let Some((likeness, cost)) = words::likeness(asked, a, listed, b) else { continue };
                if (a.places & asked.main) | (b.places & listed.main) != 0 {
                    pairs.push(Pair { asked: a.places, listed: b.places, likeness, cost });
                }
            }
        }
        // Take the cheapest pairs first. An initial fits many words, so it gets what is left.
        let rank = |pair: &Pair| {
            let apart = pair.asked.trailing_zeros().abs_diff(pair.listed.trailing_zeros());
            (pair.likeness == Likeness::Shortened, pair.cost.to_bits(), apart)
        };
        pairs.sort_by_key(rank);
        let (mut extra, mut missing) = (asked.all(), listed.all());
        pairs.retain(|pair| {
            let is_free = pair.asked & !extra == 0 && pair.listed & !missing == 0;
            if is_free {
                (extra, missing) = (extra & !pair.asked, missing & !pair.listed);
            }
            is_free
        });
        pairs.sort_by_key(|pair| pair.asked);
        Self { asked, listed, pairs, extra, missing }
    }

    /// From 0 to 100, which only equal names have.
    pub(crate) fn score(&self) -> u8 {
        let by_words = self.score_of_words();
        match self.asked.readings.compare(&self.listed.readings) {
            Syllables::Same => by_words.max(SAME_SYLLABLES_SCORE),
            Syllables::Unknown if by_words < MISTYPED_SCORE && self.is_mistyped_firm() => MISTYPED_SCORE,
            Syllables::Unknown => by_words,
            Syllables::Different if by_words >= SAME_SOUNDS_SCORE || self.has_listed_letters() => by_words,
            Syllables::Different if self.may_be_mistyped() => by_words.min(DOUBTFUL_SCORE),
            Syllables::Different => by_words.min(OTHER_SYLLABLE_SCORE),
        }
    }

    /// Whether the listed name has the customer's only word, or two words and all others but one.
    pub(crate) fn has_most_words(&self) -> bool {
        let common = self.main_pairs().filter(|pair| pair.likeness != Likeness::Shortened).count();
        matches!((common, (self.extra & self.asked.main).count_ones()), (1.., 0) | (2.., 1))
    }

    /// Whether only a syllable keeps it from being a hit.
    pub(crate) fn has_other_syllable(&self) -> bool {
        self.score() < SCORE_AT_ALLOWANCE && self.score_of_words() >= SCORE_AT_ALLOWANCE
    }

    /// Whether the listed name has every word in the same letters. Forms take a syllable for a middle name, and drop
    /// or move it.
    fn has_listed_letters(&self) -> bool {
        self.extra & self.asked.main == 0 && self.pairs.iter().all(|pair| pair.likeness == Likeness::Equal)
    }

    /// Whether one typing error is all that tells the names apart. It can happen to make another syllable.
    fn may_be_mistyped(&self) -> bool {
        let is_one_edit = |pair: &Pair| {
            distance::one_edit(&self.asked.letters(pair.asked), &self.listed.letters(pair.listed)).is_some()
        };
        let mut unequal = self.main_pairs().filter(|pair| pair.likeness != Likeness::Equal);
        (self.extra & self.asked.main) | (self.missing & self.listed.main) == 0
            && unequal.next().is_some_and(is_one_edit)
            && unequal.next().is_none()
    }

    /// Whether the syllables are the same, although the words are not alike enough.
    fn is_other_romanisation(&self) -> bool {
        self.asked.readings.compare(&self.listed.readings) == Syllables::Same
            && self.score_of_words() < SAME_SYLLABLES_SCORE
    }

    fn score_of_words(&self) -> u8 {
        let is_person = self.asked.class == Class::Person;
        let is_partial = (self.extra & self.asked.main) | (self.missing & self.listed.main) != 0;
        let needed = if is_person && is_partial { 2 } else { 1 };
        if self.main_pairs().count() < needed || self.main_pairs().all(|pair| pair.likeness == Likeness::Shortened) {
            return 0;
        }
        let (base, per_bit) = if is_person { (PERSON_BASE, PERSON_PER_BIT) } else { (OTHER_BASE, OTHER_PER_BIT) };
        let allowance =
            base + per_bit * self.rarity_of_pairs() + if is_partial { self.allowance_of_part() } else { COMPLETE };
        let unpaired = if self.may_be_branch() { self.unpaired_cost().min(BRANCH) } else { self.unpaired_cost() };
        let forgiven = self.forgiven(unpaired);
        let cost = self.pairs.iter().map(|pair| pair.cost).sum::<f32>() + self.order_cost() + unpaired - forgiven;
        let lost = f32::from(100 - SCORE_AT_ALLOWANCE) * cost / allowance.clamp(ALLOWANCE_MIN, ALLOWANCE_MAX);
        let highest = if forgiven > 0.0 { DOUBTFUL_SCORE } else { 100 };
        100u8.saturating_sub(lost.ceil() as u8).min(highest)
    }

    /// What is added to the allowance of a person's name that has more or fewer words than the listed one.
    fn allowance_of_part(&self) -> f32 {
        let is_other_name = |pair: &Pair| {
            pair.cost > TWO_CLOSE_VOWELS
                && self.asked.words(pair.asked).all(|it| it.word.is_frequent && it.word.letters.len() > 1)
        };
        if self.asked.class != Class::Person {
            0.0
        } else if self.main_pairs().all(|pair| pair.cost <= USUAL_SPELLING)
            && self.order_cost() == 0.0
            && self.missing & self.listed.main == 0
        {
            CONTAINED
        } else if self.main_pairs().count() < LONG_NAME_WORDS && self.main_pairs().any(is_other_name) {
            TWO_LOOSE_WORDS
        } else {
            0.0
        }
    }

    /// What a long, rare name is spared of the cost of one unlike word: a translation, a further part, or a spelling
    /// that no rule knows.
    fn forgiven(&self, unpaired_cost: f32) -> f32 {
        let (most, bits_min) = match self.asked.class {
            Class::Person => (PERSON_UNLIKE_WORD, PERSON_LONG_NAME_BITS),
            Class::Organization => (OTHER_UNLIKE_WORD, OTHER_LONG_NAME_BITS),
            // Sister ships differ in one word.
            Class::Craft => return 0.0,
        };
        let extra = self.extra & self.asked.core();
        let missing = self.missing & self.listed.core();
        if self.pairs.len() < LONG_NAME_WORDS || extra.count_ones() > 1 || missing.count_ones() > 1 {
            return 0.0;
        }
        let unpaired = Pair { asked: extra, listed: missing, likeness: Likeness::Similar, cost: unpaired_cost };
        let unlike = self.main_pairs().chain([&unpaired]).max_by(|a, b| a.cost.total_cmp(&b.cost)).unwrap_or(&unpaired);
        let others = || self.main_pairs().filter(|pair| pair.asked != unlike.asked);
        let is_long_and_rare =
            others().count() >= LONG_NAME_WORDS && others().map(|pair| self.rarity_of(pair)).sum::<f32>() >= bits_min;
        let is_another = tells_apart(self.asked, unlike.asked) && tells_apart(self.listed, unlike.listed);
        if is_long_and_rare && !is_another { (unlike.cost - most).max(0.0) } else { 0.0 }
    }

    /// What the differences cost, if the listed name has each main word of the asked one, and none is shortened. Also
    /// returns what the asked one lacks of the listed name.
    pub(crate) fn cost_of_common_words(&self) -> Option<(f32, Lacks)> {
        if self.is_other_romanisation() {
            return Some((0.0, Lacks::Nothing));
        }
        let is_within =
            self.extra & self.asked.main == 0 && self.pairs.iter().all(|pair| pair.likeness != Likeness::Shortened);
        let cost = self.pairs.iter().map(|pair| pair.cost).sum::<f32>() + self.order_cost();
        let missing = self.missing & self.listed.core();
        // Relatives differ in the first word.
        let has_first = missing.trailing_zeros() > self.listed.core().trailing_zeros();
        let surnames = self.listed.surname & self.listed.main;
        let has_surname = surnames == 0 || surnames & !self.missing != 0;
        let lacks = match missing {
            0 => Lacks::Nothing,
            _ if missing.leading_zeros() == self.listed.core().leading_zeros() => Lacks::Last,
            _ => Lacks::Middle,
        };
        (is_within && has_first && has_surname).then_some((cost, lacks))
    }

    /// How rare the words are that both names have, in bits.
    pub(crate) fn rarity(&self) -> f32 {
        if self.is_other_romanisation() { self.listed.rarity(self.listed.all()) } else { self.rarity_of_pairs() }
    }

    /// The rarity of the common words, to tell whether a text has them by chance. By their consonants alone, most
    /// Arabic names are common.
    pub(crate) fn rarity_in_text(&self) -> f32 {
        if self.is_other_romanisation() {
            return self.rarity();
        }
        self.main_pairs().map(|pair| self.rarity_by_spelling(pair, true)).sum()
    }

    fn rarity_of_pairs(&self) -> f32 {
        self.main_pairs().map(|pair| self.rarity_of(pair)).sum()
    }

    fn rarity_of(&self, pair: &Pair) -> f32 {
        self.rarity_by_spelling(pair, self.pairs.len() >= LONG_NAME_WORDS)
    }

    fn rarity_by_spelling(&self, pair: &Pair, counts_arabic_vowels: bool) -> f32 {
        let sides = [(self.asked, pair.asked), (self.listed, pair.listed)];
        let [asked, listed] = sides.map(|(name, places)| name.rarity(places));
        let is_either = |test: fn(&Term) -> bool| sides.iter().any(|(name, places)| name.words(*places).all(test));
        let is_long_initial = pair.likeness == Likeness::Shortened && is_either(|it| may_be_initial(&it.word.letters));
        if is_long_initial || is_either(|term| term.word.letters.len() == 1) {
            asked.min(listed).min(2.0)
        } else if counts_arabic_vowels
            && pair.likeness == Likeness::Spelling
            && is_either(|term| term.word.script == Script::Arabic)
        {
            // An Arabic word is counted with all that share its consonants, but a usual spelling fits far fewer.
            asked.midpoint(listed)
        } else {
            asked.min(listed)
        }
    }

    /// Whether a word may tell relatives apart: `Jamal` and `Kamal`, or `Jr`.
    pub(crate) fn has_other_word(&self) -> bool {
        let has_unlike_word = self.extra & self.asked.core() != 0 && self.missing & self.listed.core() != 0;
        if self.is_other_romanisation() || (has_unlike_word && self.forgiven(self.unpaired_cost()) > 0.0) {
            return true;
        }
        let mut unpaired = self.asked.words(self.extra).chain(self.listed.words(self.missing));
        if unpaired
            .any(|term| matches!(term.word.letters.as_slice(), b"jr" | b"junior" | b"sr" | b"senior" | b"ii" | b"iii"))
        {
            return true;
        }
        self.pairs.iter().filter(|pair| pair.likeness == Likeness::Similar).any(|pair| {
            let words = self.asked.words(pair.asked).zip(self.listed.words(pair.listed)).next();
            words.is_some_and(|(a, b)| !a.word.is_close(&b.word, pair.cost, false))
        })
    }

    /// Whether they differ only in their order, and in titles, particles and legal forms.
    pub(crate) fn has_same_words(&self) -> bool {
        (self.extra & self.asked.needed) | (self.missing & self.listed.needed) == 0
            && self.pairs.iter().all(|pair| pair.cost == 0.0)
    }

    /// Whether the customer's name begins with the whole name of an organisation that no other would have by chance.
    fn may_be_branch(&self) -> bool {
        let (asked, listed) = (self.asked, self.listed);
        let begins = self
            .main_pairs()
            .all(|pair| pair.cost < 1.0 && pair.asked.trailing_zeros() < (self.extra & asked.main).trailing_zeros());
        let letters_min = if listed.main.is_power_of_two() { 9 } else { 4 };
        let is_own = |term: &Term| term.word.rarity >= BRANCH_BITS && term.word.letters.len() >= letters_min;
        asked.class == Class::Organization
            && self.missing & listed.main == 0
            && begins
            && listed.words(listed.main).any(is_own)
    }

    fn main_pairs(&self) -> impl Iterator<Item = &Pair> {
        self.pairs.iter().filter(|pair| (pair.asked & self.asked.main) | (pair.listed & self.listed.main) != 0)
    }

    fn order_cost(&self) -> f32 {
        let places = || self.main_pairs().map(|pair| pair.listed);
        match places().zip(places().skip(1)).filter(|(before, after)| before > after).count() {
            0 => 0.0,
            1 if places().last() < places().next() => ROTATED,
            _ => SHUFFLED,
        }
    }

    fn unpaired_cost(&self) -> f32 {
        let (asked, listed) = (self.asked, self.listed);
        let counts = |name: &Name, places: Places| places & name.main & !name.bracketed != 0;
        let missing = self.missing & !self.cut_off();
        let have_remarks = self.extra & asked.bracketed != 0 && missing & listed.bracketed != 0;
        let conflict = match have_remarks || (counts(asked, self.extra) && counts(listed, missing)) {
            true if asked.class == Class::Person => PERSON_CONFLICT,
            true => OTHER_CONFLICT,
            false => 0.0,
        };
        // Beside an initial, the allowance is too small for a missing middle name as well.
        let has_initial = self.pairs.iter().any(|pair| pair.likeness == Likeness::Shortened);
        let missing_costs = match self.rare_first_surname_alone() {
            Some(surname) if has_initial && surname.cost <= USUAL_SPELLING => {
                [MISSING_FIRST, 0.0, MISSING_SECOND_SURNAME]
            }
            Some(_) => [MISSING_FIRST, MISSING_MIDDLE, MISSING_SECOND_SURNAME],
            None => [MISSING_FIRST, MISSING_MIDDLE, MISSING_LAST],
        };
        conflict
            + unpaired_cost(asked, self.extra, [EXTRA_FIRST, EXTRA_MIDDLE, EXTRA_LAST], EXTRA_PER_BIT)
            + if missing == self.missing { 0.0 } else { CUT }
            + unpaired_cost(listed, missing, missing_costs, MISSING_PER_BIT)
    }

    /// The first of two surnames that the list sets apart by a comma, if few others have it and the second is missing.
    fn rare_first_surname_alone(&self) -> Option<&Pair> {
        let surnames = self.listed.surname & self.listed.main;
        let is_first = |pair: &Pair| pair.listed.trailing_zeros() == surnames.trailing_zeros();
        let lacks_second = surnames.count_ones() == 2 && surnames & self.missing != 0;
        self.pairs.iter().find(|pair| lacks_second && is_first(pair) && self.rarity_of(pair) >= FIRST_SURNAME_BITS)
    }

    /// The listed words after the end of the customer's name, if a field seems to have cut that.
    fn cut_off(&self) -> Places {
        let Some(last) = self.pairs.last().filter(|_| self.extra & !self.asked.cut == 0) else { return 0 };
        let letters: usize = self.asked.words(self.asked.all()).map(|term| term.word.letters.len() + 1).sum();
        let ends_in_word = last.asked == self.asked.cut && last.likeness == Likeness::Shortened;
        let after = !(Places::MAX >> last.listed.leading_zeros());
        let is_beginning = self.missing & self.listed.main == after & self.listed.main && after & self.listed.main != 0;
        if is_beginning && (ends_in_word || letters >= FULL_FIELD_CHARS) { after } else { 0 }
    }

    /// The differences, or that there are none.
    pub(crate) fn reasons(&self) -> Vec<Reason> {
        if self.is_other_romanisation() {
            let [customer, listed] = [self.asked, self.listed].map(|name| name.text(name.all()));
            return vec![Reason::OtherSpelling { customer, listed }];
        }
        let mut reasons = Vec::new();
        for pair in self.pairs.iter().filter(|pair| pair.cost > 0.0) {
            let (customer, listed) = (self.asked.text(pair.asked), self.listed.text(pair.listed));
            reasons.push(match pair.likeness {
                Likeness::Equal | Likeness::Spelling => Reason::OtherSpelling { customer, listed },
                Likeness::Similar => Reason::SimilarWord { customer, listed },
                Likeness::Shortened => Reason::ShortenedWord { customer, listed },
            });
        }
        reasons.extend((self.order_cost() > 0.0).then_some(Reason::OtherOrder));
        reasons.extend((self.missing != 0).then(|| Reason::MissingWords { listed: self.listed.text(self.missing) }));
        reasons.extend((self.extra != 0).then(|| Reason::ExtraWords { customer: self.asked.text(self.extra) }));
        if reasons.is_empty() { vec![Reason::SameName] } else { reasons }
    }
}

/// Whether a word is a given name, in which brothers differ, or a number, in which the units of an army do.
fn tells_apart(name: &Name, places: Places) -> bool {
    match name.class {
        Class::Person => places.trailing_zeros() <= name.core().trailing_zeros(),
        Class::Organization | Class::Craft => {
            name.words(places).any(|it| it.word.value.is_some() || it.word.is_number())
        }
    }
}

/// The cost of words that only this name has. For a person it depends on their places, and otherwise on their rarity.
fn unpaired_cost(name: &Name, places: Places, [first, middle, last]: [f32; 3], per_bit: f32) -> f32 {
    let cost = |term: &Term| match name.class {
        _ if term.places & name.main == 0 => MINOR_WORD,
        _ if term.places & name.bracketed != 0 => BRACKETED_WORD,
        Class::Organization | Class::Craft => per_bit * term.word.rarity,
        Class::Person if term.word.letters.len() == 1 => INITIAL,
        Class::Person if term.places.trailing_zeros() == name.main.trailing_zeros() => first,
        Class::Person if term.places.leading_zeros() == name.main.leading_zeros() => last,
        Class::Person => middle.min(MIDDLE_PER_BIT * term.word.rarity),
    };
    name.words(places).map(cost).sum()
}

#[cfg(test)]
mod tests;
