//! English spellings of typed words. A search tries them too, because it may find more than a screening.

use std::sync::Arc;

use crate::letters::tokens;
use crate::name::{Class, Name, Term};
use crate::word::Word;

/// Groups of letters and what English writes for them. Longer groups come first.
type Spelling = &'static [(&'static str, &'static str)];

const GERMAN: Spelling = &[("tsch", "ch"), ("dsch", "j"), ("sch", "sh"), ("ch", "kh"), ("j", "y")];
const POLISH: Spelling = &[("sz", "sh"), ("cz", "ch"), ("ch", "kh"), ("dż", "j"), ("ż", "zh"), ("j", "y")];
const CZECH: Spelling = &[("dž", "j"), ("š", "sh"), ("č", "ch"), ("ž", "zh")];
const GREEK: Spelling = &[("ντ", "d"), ("γκ", "g"), ("τζ", "j"), ("χ", "h"), ("μπ", "b"), ("ου", "u"), ("ού", "u")];
/// Passports have `Chul` and `Young` for `Cheol` and `Yeong`.
const KOREAN: Spelling = &[("ou", "eo"), ("u", "eo")];

/// The name, with further terms for the words that English may write differently.
pub(crate) fn typed_name(text: &str, class: Class) -> Name {
    let mut is_korean = false;
    let mut name = Name::with(tokens(text), class, |letters, script, korean| {
        is_korean = korean;
        Arc::new(Word::new(letters, script, korean, class.counts()))
    });
    for (at, written) in name.written.iter().map(|word| word.to_lowercase()).enumerate() {
        for spelling in if is_korean { &[KOREAN][..] } else { &[GERMAN, POLISH, CZECH, GREEK] } {
            let english = in_english(&written, spelling);
            if english != written
                && let [token] = tokens(&any_ascii::any_ascii(&english)).as_slice()
            {
                let word = Arc::new(Word::new(&token.letters, token.script, is_korean, class.counts()));
                name.terms.push(Term { places: 1 << at, outline: word.outline, word, is_base_form: false });
            }
        }
    }
    name
}

fn in_english(text: &str, spelling: Spelling) -> String {
    let (mut english, mut rest) = (String::new(), text.chars());
    while !rest.as_str().is_empty() {
        match spelling.iter().find_map(|(from, to)| Some((rest.as_str().strip_prefix(from)?, to))) {
            Some((after, to)) => {
                english.push_str(to);
                rest = after.chars();
            }
            None => english.extend(rest.next()),
        }
    }
    english
}
