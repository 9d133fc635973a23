//! What people have typed to search or filter a list.
//!
//! INVARIANT: such a text is often a suspect's name, so it is posted and is in no address. The address, and with it the
//! browser's history and every link for paging or sorting, has a random key that only this session can use.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use crate::server::fields::Fields;

/// The hidden field of such a form. Its value is the name of the field with the text.
pub(crate) const FIELD: &str = "search_text_in";
/// How each key begins.
const KEY_PREFIX: &str = "typed-";
/// The oldest text is forgotten when there are more.
const TEXTS_MAX: usize = 4_096;
const TEXT_MAX_CHARS: usize = 500;

#[derive(Debug, Default)]
pub(crate) struct SearchTexts(Mutex<VecDeque<SearchText>>);

#[derive(Debug)]
struct SearchText {
    session: String,
    key: String,
    text: String,
}

impl SearchTexts {
    /// The values after `?` for a form that was posted: its fields, with a key in place of the text.
    pub(crate) fn query_of(&self, session: &str, form: &Fields, random: &str) -> Fields {
        let key = format!("{KEY_PREFIX}{random}");
        let with_text = form.get(FIELD);
        let text: String = form.get(with_text).chars().take(TEXT_MAX_CHARS).collect();
        let others = form.iter().filter(|(name, _)| *name != FIELD && *name != with_text);
        let mut query: Vec<_> = others.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        if !text.is_empty() {
            let mut texts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            texts.truncate(TEXTS_MAX - 1);
            texts.push_front(SearchText { session: session.to_owned(), key: key.clone(), text });
            query.push((with_text.to_owned(), key));
        }
        Fields::of(query)
    }

    /// The values after `?` without the keys whose texts this session lacks, as after a restart. `None` if it has all.
    /// Such a key would be searched as a text, and the empty list would look like an answer.
    pub(crate) fn without_forgotten(&self, session: &str, query: &Fields) -> Option<Fields> {
        let texts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let is_known = |key: &str| texts.iter().any(|it| it.key == key && it.session == session);
        let is_forgotten = |value: &str| value.starts_with(KEY_PREFIX) && !is_known(value);
        let kept = query.iter().filter(|(_, value)| !is_forgotten(value));
        let has_forgotten = query.iter().any(|(_, value)| is_forgotten(value));
        has_forgotten.then(|| Fields::of(kept.map(|(name, value)| (name.to_owned(), value.to_owned()))))
    }

    /// The values after `?`, with the texts in place of this session's keys.
    pub(crate) fn with_texts(&self, session: &str, query: &Fields) -> Fields {
        let texts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        Fields::of(query.iter().map(|(name, value)| {
            let found = texts.iter().find(|it| it.key == value && it.session == session);
            (name.to_owned(), found.map_or(value, |it| &it.text).to_owned())
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_has_a_key_that_only_its_session_can_read() {
        let texts = SearchTexts::default();
        let query = texts.query_of("one", &Fields::read(b"sort=2&search_text_in=filter&filter=Varnek"), "KEY");
        assert_eq!(query.iter().collect::<Vec<_>>(), [("sort", "2"), ("filter", "typed-KEY")]);
        assert_eq!(texts.with_texts("one", &query).get("filter"), "Varnek");
        assert!(texts.without_forgotten("one", &query).is_none());
        assert_eq!(texts.with_texts("two", &query).get("filter"), "typed-KEY");
        assert_eq!(texts.without_forgotten("two", &query).unwrap().iter().collect::<Vec<_>>(), [("sort", "2")]);
        assert!(texts.query_of("one", &Fields::read(b"search_text_in=filter&filter="), "OTHER").is_empty());
    }
}
