//! Searches texts of any length for a name, in any script and spelling.

use rustc_hash::FxHashMap;

use crate::letters::{Letters, Script, Token, tokens};
use crate::name::{Class, Name, Places, Term, merge_tokens};
use crate::number;
use crate::search::NameSearch;
use crate::word::Word;

/// So many other words may stand between those of the name, such as a father's name and an article.
const OTHER_WORDS_MAX: usize = 3;
/// A name with so many letters is also found with a case ending.
const STEM_MIN_CHARS: usize = 5;
/// Shorter words are often within an address by chance.
const IN_ADDRESS_MIN_CHARS: usize = 4;
/// An account number is written in up to so many groups.
const GROUPS_MAX: usize = 9;

/// How much of a name a text has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fit {
    /// At least two of its words and half of all, close together.
    Partial,
    /// All its words, close together.
    Whole,
}

/// A search for one name in many texts.
#[derive(Debug)]
pub struct ProseSearch {
    search: NameSearch,
    /// For each word seen so far, and whether it was joined, the words of the name that it spells.
    seen: FxHashMap<(Letters, Script, bool), Places>,
}

impl ProseSearch {
    /// Prepares the search.
    pub fn new(search: NameSearch) -> Self {
        Self { search, seen: FxHashMap::default() }
    }

    /// How much of the name a text has.
    pub fn fit(&mut self, text: &str) -> Option<Fit> {
        if has_literally(&text.to_lowercase(), &self.search.lower_case) {
            return Some(Fit::Whole);
        }
        if has_number(text, &self.search.number) {
            return Some(Fit::Whole);
        }
        let addresses = text.split_whitespace().filter(|word| word.contains('@'));
        let in_addresses = addresses.filter_map(|address| fit_of_address(address, &self.search.lower_case)).max();
        in_addresses.max(self.fit_of_words(text))
    }

    fn fit_of_words(&mut self, text: &str) -> Option<Fit> {
        let (name, words) = (self.search.as_person()?, merge_tokens(tokens(text), Class::Person));
        let mut spelled = |words: &[Token]| {
            let script = words.first().map_or(Script::Latin, |word| word.script);
            if words.iter().any(|word| word.script != script) {
                return 0;
            }
            let key = (words.iter().flat_map(|word| word.letters.iter().copied()).collect(), script, words.len() > 1);
            *self.seen.entry(key).or_insert_with_key(|key| spelled_by(name, key))
        };
        let (width, mut most) = (name.written.len() + OTHER_WORDS_MAX, 0);
        for (at, word) in words.chunks(1).enumerate() {
            // Pairs are rarely seen twice, so in long texts they are compared only near a word of the name.
            if spelled(word) == 0 && (at > 0 || words.len() > width) {
                continue;
            }
            let near = |from: usize| words.get(from..words.len().min(at + width)).unwrap_or_default();
            let terms = near(at).chunks(1).chain(near(at.saturating_sub(OTHER_WORDS_MAX)).windows(2));
            most = most.max(terms.fold(0, |places, term| places | spelled(term)).count_ones());
        }
        match name.needed.count_ones() {
            all if most > 0 && most == all => Some(Fit::Whole),
            all => (most >= 2 && 2 * most >= all).then_some(Fit::Partial),
        }
    }
}

fn spelled_by(name: &Name, (letters, script, is_joined): &(Letters, Script, bool)) -> Places {
    let word = Word::new(letters, *script, name.is_korean || *script == Script::Hangul, name.class.counts());
    let has_ending = |term: &Term| {
        let stem = term.word.letters.as_slice();
        !is_joined && stem.len() >= STEM_MIN_CHARS && letters.strip_prefix(stem).is_some_and(|rest| rest.len() <= 2)
    };
    let found = name.terms.iter().filter(|term| term.finds(&word, *is_joined) || has_ending(term));
    found.fold(0, |places, term| places | term.places) & name.needed
}

/// Whether a text has a number, however that is divided into groups. `sought` is [plain](number::plain).
fn has_number(text: &str, sought: &str) -> bool {
    if sought.len() < number::MIN_CHARS || !sought.contains(|c: char| c.is_ascii_digit()) {
        return false;
    }
    let groups = Vec::from_iter(text.split(|c: char| !c.is_alphanumeric()).filter(|group| !group.is_empty()));
    (1..=GROUPS_MAX).any(|count| groups.windows(count).any(|run| number::plain(&run.concat()) == sought))
}

/// An e-mail address has the words of a name without spaces, or only the initial of one.
fn fit_of_address(address: &str, name: &str) -> Option<Fit> {
    let letters = Vec::from_iter(tokens(address).into_iter().flat_map(|word| word.letters));
    let has = |part: &[u8]| !part.is_empty() && letters.windows(part.len()).any(|run| run == part);
    let words = Vec::from_iter(tokens(name).into_iter().map(|word| word.letters));
    let long = Vec::from_iter(words.iter().filter(|word| word.len() >= IN_ADDRESS_MIN_CHARS && has(word)));
    if !long.is_empty() && words.iter().all(|word| has(word)) {
        return Some(Fit::Whole);
    }
    let has_initial = |word: &&Letters| {
        let mut initials = words.iter().filter(|other| other != word).filter_map(|other| other.get(..1));
        initials.any(|initial| has(&[initial, word.as_slice()].concat()))
    };
    long.iter().any(has_initial).then_some(Fit::Partial)
}

/// Both are in lower case. Scripts without case write prefixes, or all words, without a space.
fn has_literally(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(at, _)| {
        let (before, after) = (text.split_at(at).0, text.split_at(at + name.len()).1);
        !before.ends_with(char::is_lowercase) && !after.starts_with(char::is_lowercase)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_found_anywhere_in_a_long_text_in_any_spelling_and_order() {
        let (whole, filler) = (Some(Fit::Whole), "The convoy left the depot before dawn. ".repeat(40));
        let cases = [
            ("Ghassan Abbas", "ABBAS, Ghassan", whole),
            ("Ghassan Abbas", "Brigadier Ghassan\nAbbas’s driver", whole),
            ("Ghassan Abbas 10.3.1960", "Gassan Abas", whole),
            ("Ghassan Abbas", "غسان عباس", whole),
            ("غسان عباس", "وغسان عباس", whole),
            ("Sergey Ivanov", "по приказу Сергея Иванова", whole),
            ("Zoé Müller", "Zoe MULLER", whole),
            ("Bassam Hassan", "Bassam Merhej al-Hassan", whole),
            ("Abdulrahman Khoury", "Abdul Rahman al-Khouri", whole),
            ("Abdul Rahman Khoury", "Abdulrahman Khoury", whole),
            ("Ri Jong Chol", "Lee Jongchol", whole),
            ("王伟", "证人看到王伟离开", whole),
            ("N0123456", "passport N0123456", whole),
            ("N012345678", "passport N 012-345-678", whole),
            ("N 012 345 678", "no.N012345678", whole),
            ("N012345678", "passport N 012-345-6789", None),
            ("Ghassan Abbas", "write to drghassanabbas71@example.org", whole),
            ("Abbas", "gabbas@example.org", whole),
            ("Ghassan Abbas", "gabbas@example.org", Some(Fit::Partial)),
            ("Ghassan Abbas", "tabbas@example.org", None),
            ("Ghassan Yusuf Abbas", "Ghassan Abbas", Some(Fit::Partial)),
            ("Ghassan Abbas", "Ghassan was never seen in the same town as Abbas", None),
            ("Ghassan Abbas", "Tariq Abbas", None),
            ("Omar", "a customary check", None),
            ("?", "Ghassan Abbas", None),
        ];
        let is_wrong = |(name, text, expected): &(&str, &str, Option<Fit>)| {
            let mut search = ProseSearch::new(NameSearch::new(name).unwrap());
            [search.fit(text), search.fit(&format!("{filler}{text}. {filler}"))] != [*expected; 2]
        };
        assert_eq!(Vec::from_iter(cases.into_iter().filter(is_wrong)), []);
    }
}
