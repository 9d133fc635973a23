//! What people have typed to search or filter a list.
//!
//! INVARIANT: such a text is often a suspect's name, so it is posted and is in no address. The address, and with it the
//! browser's history and every link for paging or sorting, has a random key that only this session can use.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use crate::fields::Fields;

/// The hidden field of such a form. Its value is the name of the field with the text.
pub(crate) const FIELD: &str = "search_text_in";
/// The oldest text is forgotten when there are more. Its key then finds nothing.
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
    /// The values after `?` for a form that was posted: its fields, with `key` in place of the text.
    pub(crate) fn query_of(&self, session: &str, form: &Fields, key: &str) -> Fields {
        let with_text = form.get(FIELD);
        let text: String = form.get(with_text).chars().take(TEXT_MAX_CHARS).collect();
        let others = form.iter().filter(|(name, _)| *name != FIELD && *name != with_text);
        let mut query: Vec<_> = others.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        if !text.is_empty() {
            let mut texts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            texts.truncate(TEXTS_MAX - 1);
            texts.push_front(SearchText { session: session.to_owned(), key: key.to_owned(), text });
            query.push((with_text.to_owned(), key.to_owned()));
        }
        Fields::of(query)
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
        assert_eq!(query.iter().collect::<Vec<_>>(), [("sort", "2"), ("filter", "KEY")]);
        assert_eq!(texts.with_texts("one", &query).get("filter"), "Varnek");
        assert_eq!(texts.with_texts("two", &query).get("filter"), "KEY");
        assert!(texts.query_of("one", &Fields::read(b"search_text_in=filter&filter="), "OTHER").is_empty());
    }
}
