//! Which files the site has, and the bytes of each.

use std::path::Path;
use std::sync::LazyLock;

use askama::Template;
use comity_core::MemberId;
use comity_core::list::export::PublicEntry;
use comity_core::subjects::subject::CountryCode;

use super::entry::EntryPage;
use super::former::FormerPage;
use super::frame::{self, Frame};
use super::incidents::Incident;
use super::letter_page::LetterPage;
use super::paths::{country_folder, entry_path, state_folder};
use super::sorted::Site;
use super::words::Language;
use super::{by_state, feed, front, lists, search, single, ties, workbook};
use crate::pieces::Pieces;

/// The site's start page, outside the folders of the languages.
const START: &str = "index.html";
const ASSETS: &str = "assets";

static STYLE: LazyLock<String> =
    LazyLock::new(|| [comity_design::STYLE, include_str!("../../assets/site.css")].concat());

/// A file of the site.
pub(crate) struct SiteFile<'s> {
    /// Relative to the published folder, with `/`.
    pub(crate) path: String,
    pub(super) content: SiteFileContent<'s>,
}

pub(super) enum SiteFileContent<'s> {
    Fixed(&'static str),
    SearchIndex,
    ListTime,
    ListTimeStyle,
    Start,
    Workbook(Language),
    Feed(Language),
    Page(Language, String, Page<'s>),
}

/// A page. It exists once in each language.
#[derive(Clone, Copy)]
pub(crate) enum Page<'s> {
    Front,
    Names(&'s LetterPage<'s>),
    Countries,
    Country(CountryCode, &'s LetterPage<'s>),
    ByState(&'s [&'s PublicEntry]),
    State(MemberId, &'s LetterPage<'s>),
    Incidents,
    Incident(&'s Incident<'s>, &'s LetterPage<'s>),
    Entry(&'s PublicEntry),
    /// From 0.
    Ties(&'s PublicEntry, usize),
    Changes,
    ChangesFrom(u64),
    Position,
    Data,
    Check,
}

impl Site<'_> {
    /// All files, in a fixed order.
    pub(crate) fn files(&self) -> Vec<SiteFile<'_>> {
        let fixed =
            |name: &str, text| SiteFile { path: format!("{ASSETS}/{name}"), content: SiteFileContent::Fixed(text) };
        let mut files = vec![
            SiteFile { path: START.to_owned(), content: SiteFileContent::Start },
            fixed("site.css", STYLE.as_str()),
            fixed("site.js", include_str!("../../assets/site.js")),
            fixed("search.js", include_str!("../../assets/search.js")),
            SiteFile { path: format!("{ASSETS}/position.css"), content: SiteFileContent::ListTimeStyle },
            SiteFile { path: format!("{ASSETS}/index.js"), content: SiteFileContent::SearchIndex },
            SiteFile { path: format!("{ASSETS}/position.js"), content: SiteFileContent::ListTime },
        ];
        let pages = self.pages();
        for language in Language::ALL {
            let path = |name: &str| format!("{}/{name}", language.code());
            files.push(SiteFile { path: path("list.xlsx"), content: SiteFileContent::Workbook(language) });
            files.push(SiteFile { path: path("changes.atom"), content: SiteFileContent::Feed(language) });
            files.extend(pages.iter().map(|(name, page)| SiteFile {
                path: path(name),
                content: SiteFileContent::Page(language, name.clone(), *page),
            }));
        }
        files
    }

    /// Whether a name in the published folder is one of the site's.
    pub(crate) fn has_at_top(name: &str) -> bool {
        name == START || name == ASSETS || Language::ALL.iter().any(|language| language.code() == name)
    }

    /// Whether a folder has a site. Checks for a file that only sites have.
    pub(crate) fn is_in(dir: &Path) -> bool {
        dir.join(ASSETS).join("position.js").is_file()
    }

    /// All pages, each with its path in the folder of a language.
    fn pages(&self) -> Vec<(String, Page<'_>)> {
        let single = [
            ("index.html", Page::Front),
            ("countries.html", Page::Countries),
            ("incidents.html", Page::Incidents),
            ("changes/index.html", Page::Changes),
            ("position.html", Page::Position),
            ("data.html", Page::Data),
            ("check.html", Page::Check),
        ];
        let mut pages: Vec<(String, Page<'_>)> = single.map(|(path, page)| (path.to_owned(), page)).into();
        pages.extend(by_state::pages(self).map(|(path, entries)| (path, Page::ByState(entries))));
        pages.extend(self.names.iter().map(|page| (format!("names/{}", page.file()), Page::Names(page))));
        for (country, letter_page) in &self.countries {
            let folder = country_folder(*country);
            pages.extend(
                letter_page.iter().map(|page| (format!("{folder}{}", page.file()), Page::Country(*country, page))),
            );
        }
        for (member, letter_page) in &self.states {
            let folder = state_folder(*member);
            pages.extend(
                letter_page.iter().map(|page| (format!("{folder}{}", page.file()), Page::State(*member, page))),
            );
        }
        for (name, (incident, letter_page)) in &self.incidents {
            pages.extend(
                letter_page
                    .iter()
                    .map(|page| (format!("incident/{name}/{}", page.file()), Page::Incident(incident, page))),
            );
        }
        pages.extend(self.proven.list().list.entries().map(|entry| (entry_path(&entry.id), Page::Entry(entry))));
        for entry in self.proven.list().list.entries() {
            let paths = ties::paths(&entry.id, self.network.ties(&entry.id));
            pages.extend(paths.enumerate().map(|(page, path)| (path, Page::Ties(entry, page))));
        }
        let changes = (0..self.proven.list().size).step_by(single::CHANGES_ON_A_PAGE);
        pages.extend((1..).zip(changes).map(|(number, from)| (single::changes_path(number), Page::ChangesFrom(from))));
        pages
    }

    /// Makes the bytes of a file. Unchanged pieces of a workbook are reused.
    ///
    /// # Errors
    /// A template cannot be rendered, or a workbook is too large.
    pub(crate) fn render(&self, file: &SiteFile<'_>, pieces: &Pieces<'_>) -> askama::Result<Vec<u8>> {
        let text = match &file.content {
            SiteFileContent::Fixed(text) => Ok((*text).to_owned()),
            SiteFileContent::SearchIndex => Ok(search::index(self)),
            SiteFileContent::ListTime => Ok(frame::list_time_script(self.now)),
            SiteFileContent::ListTimeStyle => Ok(frame::list_time_style(self.now)),
            SiteFileContent::Start => single::StartPage::new(self.proven.name()).render(),
            SiteFileContent::Workbook(language) => {
                let mut bytes = Vec::new();
                let written = pieces.write(&file.path, &mut bytes, |out| workbook::write(self, *language, out));
                return written.map(|()| bytes).map_err(askama::Error::custom);
            }
            SiteFileContent::Feed(language) => return feed::feed(self, *language).map_err(askama::Error::custom),
            SiteFileContent::Page(language, path, page) => self.page(*language, path, *page),
        };
        text.map(String::into_bytes)
    }

    fn page(&self, language: Language, path: &str, page: Page<'_>) -> askama::Result<String> {
        let words = language.words();
        let frame = |title: &str| Frame {
            language,
            words,
            members: self.proven.name(),
            title: title.to_owned(),
            path,
            is_hidden: false,
        };
        match page {
            Page::Front => front::FrontPage::new(self, frame(words.search)).render(),
            Page::Position => single::position(self, frame(words.position)).render(),
            Page::Data => single::data(self, frame(words.data)).render(),
            Page::Check => single::check(self, frame(words.check)).render(),
            Page::Changes => single::changes(self, frame(words.changes)).render(),
            Page::ChangesFrom(from) => single::ChangesPage::new(self, frame(words.changes), from).render(),
            Page::Names(letter_page) => lists::names(frame(words.names), letter_page).render(),
            Page::Countries => lists::countries(self, frame(words.countries)).render(),
            Page::Country(country, letter_page) => {
                lists::country(frame(language.country(country)), letter_page).render()
            }
            Page::ByState(entries) => by_state::ByStatePage::new(self, frame(words.states), entries).render(),
            Page::State(member, letter_page) => lists::state(frame(&language.member(member)), letter_page).render(),
            Page::Incidents => lists::incidents(self, frame(words.incidents)).render(),
            Page::Incident(incident, letter_page) => {
                lists::incident(self, frame(&incident.place), incident, letter_page).render()
            }
            Page::Ties(entry, page) => {
                ties::TiesPage::new(frame(words.network), &self.network, &entry.id, page).render()
            }
            Page::Entry(entry) => self.entry(frame(&entry.id.to_string()), entry),
        }
    }

    fn entry(&self, frame: Frame<'_>, entry: &PublicEntry) -> askama::Result<String> {
        let standing = self.proven.standing(&entry.id, self.proven.list().size);
        let name = self.name_of(&entry.id).map(str::to_owned);
        let frame = Frame {
            title: name.map_or_else(|| entry.id.to_string(), |name| format!("{name} – {}", entry.id)),
            ..frame
        };
        let (language, words, members, path, title) =
            (frame.language, frame.words, frame.members, frame.path, frame.title.clone());
        match standing.and_then(|standing| EntryPage::new(self, frame, entry, &standing).map(|page| page.render())) {
            Some(page) => page,
            None => {
                FormerPage::new(self, Frame { language, words, members, path, title, is_hidden: true }, entry).render()
            }
        }
    }
}
