//! The words of a text without their order, to tell whether two hits are about the same words.

use std::collections::BTreeSet;

use crate::glued::letters_of;
use crate::inside::set_apart;
use crate::letters::{Letters, tokens};
use crate::minor_words;
use crate::verdict::{Hit, Reason};

/// Without titles, particles and legal forms.
#[derive(Debug, Default)]
struct WordSet(BTreeSet<Letters>);

impl WordSet {
    fn of(text: &str) -> Self {
        let tokens = tokens(&set_apart(text));
        let minor = [&minor_words::OF_PEOPLE, &minor_words::OF_ORGANIZATIONS];
        let main = tokens.into_iter().filter(|word| !minor.iter().any(|phrases| phrases.has(word)));
        Self(main.map(|word| word.letters).collect())
    }
}

impl Hit {
    /// Whether the text in which this was found has all of a name, and no other word of it is like the listed name.
    pub fn repeats(&self, text: &str, name: &str) -> bool {
        if self.is_glued {
            let run = letters_of(&tokens(self.holder().unwrap_or(text)));
            return has_words_of(&run, name);
        }
        let mut matched = WordSet::of(self.holder().unwrap_or(text)).0;
        for reason in &self.reasons {
            if let Reason::ExtraWords { customer } = reason {
                matched = &matched - &WordSet::of(customer).0;
            }
        }
        let name = WordSet::of(name).0;
        let text = WordSet::of(text).0;
        !matched.is_empty()
            && matched.iter().all(|word| name.iter().any(|own| stands_for(word, own)))
            && name.iter().all(|own| text.iter().any(|word| stands_for(word, own)))
    }
}

/// Whether glued words have every word of a name, which is more than a surname.
fn has_words_of(run: &[u8], name: &str) -> bool {
    let words = WordSet::of(name).0;
    words.len() > 1 && words.iter().all(|word| memchr::memmem::find(run, word).is_some())
}

/// The title of an account often has initials: `MR O DRAVENNE`.
fn stands_for(written: &Letters, word: &Letters) -> bool {
    written == word || (written.len() == 1 && word.starts_with(written))
}
