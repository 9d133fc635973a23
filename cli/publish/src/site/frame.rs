//! The parts that every page has: language, title and navigation.

use comity_core::Timestamp;

use super::words::{Language, Words};

/// A title in any language.
type Title = fn(&Words) -> &'static str;

/// The pages that every page links to.
const MAIN_PAGES: [(&str, Title); 8] = [
    ("index.html", |words| words.search),
    ("names/index.html", |words| words.names),
    ("countries.html", |words| words.countries),
    ("states.html", |words| words.states),
    ("incidents.html", |words| words.incidents),
    ("changes/index.html", |words| words.changes),
    ("data.html", |words| words.data),
    ("check.html", |words| words.check),
];

pub(crate) struct Frame<'a> {
    pub(crate) language: Language,
    pub(crate) words: &'static Words,
    /// The name of the federation.
    pub(crate) members: &'a str,
    pub(crate) title: String,
    /// The path of the page in its language's folder.
    pub(crate) path: &'a str,
    /// Whether search engines are asked to leave it out.
    pub(crate) is_hidden: bool,
}

/// A style sheet that shows the time of the last change in elements of the class `list-time`. So pages need no script for it, and stay the
/// same when only that time changes.
pub(crate) fn list_time_style(now: Timestamp) -> String {
    let rule = |language: Language| {
        // INVARIANT: no language's words for a time hold a quotation mark or a backslash.
        format!(".list-time:lang({}):empty::after {{ content: \"{}\"; }}\n", language.code(), language.instant(now))
    };
    std::iter::once("@charset \"UTF-8\";\n".to_owned()).chain(Language::ALL.map(rule)).collect()
}

/// A script with the time of the last change, also in the words of each language.
pub(crate) fn list_time_script(now: Timestamp) -> String {
    let in_words = Language::ALL.map(|language| format!("{}: \"{}\"", language.code(), language.instant(now)));
    format!("var comityListTime = \"{now}\";\nvar comityListTimes = {{ {} }};\n", in_words.join(", "))
}

pub(crate) struct Link {
    pub(crate) title: String,
    pub(crate) path: String,
    pub(crate) note: String,
}

impl Link {
    pub(crate) fn new(title: impl Into<String>, path: impl Into<String>) -> Self {
        Self { title: title.into(), path: path.into(), note: String::new() }
    }

    pub(crate) fn noted(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }
}

impl Frame<'_> {
    /// The relative path to the language's folder.
    pub(crate) fn up(&self) -> String {
        "../".repeat(self.path.matches('/').count())
    }

    /// The relative path to the published folder.
    pub(crate) fn top(&self) -> String {
        format!("{}../", self.up())
    }

    pub(crate) fn languages(&self) -> [Language; 3] {
        Language::ALL
    }

    pub(crate) fn main_pages(&self) -> Vec<Link> {
        MAIN_PAGES.iter().map(|(path, title)| Link::new(title(self.words), *path)).collect()
    }
}
