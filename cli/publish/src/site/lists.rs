//! Pages that list entries by name, country, state and incident.

use std::collections::BTreeSet;

use askama::Template;
use comity_core::MemberId;
use comity_core::list::export::PublicEntry;

use super::attribution::Attribution;
use super::facts::{Fact, Facts, Value};
use super::frame::{Frame, Link};
use super::incidents::{Incident, day_and_country};
use super::letter_page::{LetterPage, file, has_entries};
use super::measures::states_in_force;
use super::paths::{country_path, entry_path, state_folder};
use super::proceedings;
use super::sorted::{Site, countries_of};
use super::words::{Language, order_of};

#[derive(Template)]
#[template(path = "list.html")]
pub(crate) struct ListPage<'a> {
    frame: Frame<'a>,
    /// Whether the title is a text of the members.
    is_record: bool,
    note: &'static str,
    /// Whether it shows measures in force, which depends on list time.
    is_judged: bool,
    facts: Vec<Fact<'a>>,
    attribution: Attribution<'a>,
    heading: &'static str,
    nobody: &'static str,
    rows: Vec<Row<'a>>,
    /// Other lists, in the same folder or below the language's.
    links: Vec<Link>,
    are_letters: bool,
    back: Option<Link>,
}

struct Row<'a> {
    path: String,
    name: &'a str,
    id: String,
    kind: String,
    countries: String,
    /// Only on the page of an attack, which accuses.
    events: String,
}

impl<'a> ListPage<'a> {
    fn new(frame: Frame<'a>) -> Self {
        let nobody = frame.words.nobody;
        Self {
            frame,
            is_record: false,
            note: "",
            is_judged: false,
            facts: Vec::new(),
            attribution: Attribution::default(),
            heading: "",
            nobody,
            rows: Vec::new(),
            links: Vec::new(),
            are_letters: false,
            back: None,
        }
    }

    /// Adds the entries of a page, or the letters below it.
    fn letter_page(mut self, folder: &str, letter_page: &LetterPage<'a>, back: Link) -> Self {
        let language = self.frame.language;
        let row = |entry: &&'a PublicEntry| {
            let subject = &entry.whole_text()?.subject;
            let countries: Vec<&str> =
                countries_of(entry).into_iter().map(|country| language.country(country)).collect();
            Some(Row {
                path: entry_path(&entry.id),
                name: subject.primary_name(),
                id: entry.id.to_string(),
                kind: language.term("kind", subject.kind.as_str()).into_owned(),
                countries: language.listed(&countries),
                events: String::new(),
            })
        };
        self.rows = letter_page.entries.iter().filter_map(row).collect();
        let letters = |prefix: &str| {
            let letters = prefix.trim_end_matches('_').to_uppercase();
            if letters.is_empty() { self.frame.words.other_signs.to_owned() } else { letters }
        };
        self.links = letter_page
            .below
            .iter()
            .map(|prefix| Link::new(letters(prefix), format!("{folder}{}", file(prefix, 1))))
            .collect();
        self.are_letters = true;
        if !letter_page.prefix.is_empty() {
            let words = self.frame.words;
            self.frame.title =
                format!("{}{}{} {}", self.frame.title, words.colon, words.begins_with, letters(&letter_page.prefix));
        }
        if letter_page.of > 1 {
            let title = |number| format!("{number}/{}", letter_page.of);
            self.links.extend(
                (1..=letter_page.of)
                    .map(|number| Link::new(title(number), format!("{folder}{}", file(&letter_page.prefix, number)))),
            );
            self.frame.title = format!("{} ({})", self.frame.title, title(letter_page.number));
        }
        self.back = Some(back);
        self
    }
}

pub(crate) fn names<'a>(frame: Frame<'a>, letter_page: &LetterPage<'a>) -> ListPage<'a> {
    let back = if letter_page.prefix.is_empty() {
        Link::new(frame.words.search, "index.html")
    } else {
        Link::new(frame.words.names, "names/index.html")
    };
    let note = frame.words.names_note;
    ListPage { note, ..ListPage::new(frame).letter_page("names/", letter_page, back) }
}

pub(crate) fn countries<'a>(site: &Site<'a>, frame: Frame<'a>) -> ListPage<'a> {
    let language = frame.language;
    let named = site.countries.iter().filter(|(_, letter_page)| has_entries(letter_page)).map(|(country, _)| *country);
    let mut links: Vec<Link> =
        named.map(|country| Link::new(language.country(country), country_path(country))).collect();
    links.sort_by_key(|link| order_of(&link.title));
    ListPage { links, ..ListPage::new(frame) }
}

pub(crate) fn country<'a>(frame: Frame<'a>, letter_page: &LetterPage<'a>) -> ListPage<'a> {
    let folder = folder(frame.path);
    let words = frame.words;
    let page = ListPage::new(frame).letter_page(&folder, letter_page, Link::new(words.countries, "countries.html"));
    ListPage { note: words.countries_hint, ..page }
}

pub(crate) fn state<'a>(frame: Frame<'a>, letter_page: &LetterPage<'a>) -> ListPage<'a> {
    let (folder, words) = (folder(frame.path), frame.words);
    let page = ListPage::new(frame).letter_page(&folder, letter_page, Link::new(words.states, "states.html"));
    ListPage { note: words.state_note, is_judged: true, ..page }
}

pub(crate) fn incidents<'a>(site: &Site<'a>, frame: Frame<'a>) -> ListPage<'a> {
    ListPage { links: attacks(site, frame.language).collect(), ..ListPage::new(frame) }
}

/// The newest first. An incident that no entry names any more has a page, but no link.
pub(super) fn attacks(site: &Site<'_>, language: Language) -> impl Iterator<Item = Link> {
    let (named, words) = (site.incidents.iter().rev().filter(|(_, (it, _))| !it.listed.is_empty()), language.words());
    named.map(move |(name, (incident, _))| {
        let (when, count) = (day_and_country(&incident.date, incident.country, language), incident.listed.len());
        let note = format!("{when} · {}{}{count}", words.entries, words.colon);
        Link::new(incident.place.clone(), format!("incident/{name}/index.html")).noted(note)
    })
}

pub(crate) fn incident<'a>(
    site: &Site<'a>,
    frame: Frame<'a>,
    incident: &'a Incident<'a>,
    letter_page: &LetterPage<'a>,
) -> ListPage<'a> {
    let (language, words, folder) = (frame.language, frame.words, folder(frame.path));
    // In a long list, the pages below the first one have only entries.
    let is_first = letter_page.prefix.is_empty();
    let facts = if is_first { about(site, incident, language) } else { Vec::new() };
    let attribution = if is_first { Attribution::new(site, incident, language) } else { Attribution::default() };
    let back = if is_first {
        Link::new(words.incidents, "incidents.html")
    } else {
        Link::new(incident.place.clone(), format!("{folder}index.html"))
    };
    let is_hidden = incident.listed.is_empty();
    let mut page = ListPage::new(Frame { is_hidden, ..frame }).letter_page(&folder, letter_page, back);
    for (row, entry) in page.rows.iter_mut().zip(&letter_page.entries) {
        row.events = proceedings::in_short(entry, language);
    }
    let is_judged = is_first && !is_hidden;
    ListPage {
        is_record: true,
        is_judged,
        facts,
        attribution,
        heading: words.listed_for_it,
        nobody: words.nobody_for_it,
        ..page
    }
}

fn about<'a>(site: &Site<'a>, incident: &'a Incident<'a>, language: Language) -> Vec<Fact<'a>> {
    let words = language.words();
    let mut facts = Facts::default();
    facts.add(words.date, [Value::own(language.range(&incident.date))]);
    facts.add(
        words.place,
        [Value::record(incident.place.as_str())
            .noted(incident.country.map(|c| language.country(c)).unwrap_or_default())],
    );
    facts.add(words.agent, incident.agents.iter().map(|agent| Value::record(*agent)));
    let bodies = incident.attributed_by.keys().map(|body| Value::record(*body).noted(words.attributed_note));
    facts.add(words.attributed_by, bodies);
    facts.add(words.finding, incident.findings.iter().map(|finding| Value::record(*finding)));
    let states: BTreeSet<MemberId> =
        incident.listed.iter().flat_map(|entry| states_in_force(entry, site.now)).collect();
    let is_none_known = states.is_empty() && !incident.listed.is_empty();
    let in_force = states
        .into_iter()
        .map(|member| Value::own(language.member(member)).leading_to(format!("{}index.html", state_folder(member))));
    facts.add(words.sanction_them, in_force.chain(is_none_known.then(|| Value::own(words.none_known))));
    facts.0
}

/// The folder of a page.
fn folder(path: &str) -> String {
    path.rsplit_once('/').map(|(folder, _)| format!("{folder}/")).unwrap_or_default()
}
