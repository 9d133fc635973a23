//! Links to the other pages of a list.

use super::words::PartWords;
use crate::language::Language;
use crate::server::fields::{Fields, address};

/// Links through a list with several pages: `parts/next_page.html`.
#[derive(Debug)]
pub(crate) struct NextPage {
    pub(crate) words: &'static PartWords,
    /// The address of the first page. Empty on the first page.
    pub(crate) first: String,
    /// The address of the next page. Empty on the last page.
    pub(crate) next: String,
}

impl NextPage {
    /// The name of the value after `?` with the token of a page.
    pub(crate) const TOKEN: &str = "page";

    pub(crate) fn new(language: Language, path: &str, query: &Fields, token: &str) -> Self {
        let to = |token: &str| {
            let others = query.iter().filter(|(name, _)| *name != Self::TOKEN);
            address(path, others.chain((!token.is_empty()).then_some((Self::TOKEN, token))))
        };
        let first = if query.get(Self::TOKEN).is_empty() { String::new() } else { to("") };
        let next = if token.is_empty() { String::new() } else { to(token) };
        Self { words: PartWords::of(language), first, next }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_links_keep_the_query() {
        let query = Fields::read(b"name=a%26b&page=1");
        let pages = NextPage::new(Language::English, "/list", &query, "t=2");
        assert_eq!((pages.first.as_str(), pages.next.as_str()), ("/list?name=a%26b", "/list?name=a%26b&page=t%3D2"));
        let pages = NextPage::new(Language::English, "/list", &Fields::default(), "");
        assert_eq!((pages.first.as_str(), pages.next.as_str()), ("", ""));
    }
}
