//! The pages that exist once: start, position, changes, and the help for data users and verifiers.

use askama::Template;

use super::facts::{Fact, Facts, Value};
use super::frame::{Frame, Link};
use super::history::{Event, events};
use super::sorted::Site;
use super::words::Language;
use crate::files::{CONTACTS, PROOF};

/// The number of publications on a page of changes. A publication always stays on the same page.
pub(crate) const CHANGES_ON_A_PAGE: usize = 200;
/// The names on a page of changes are cut if they are longer than this together.
const NAMES_MAX_BYTES: usize = 24_000;
const VERIFY: &str = "comity list verify ./list --genesis genesis.json --require-pages";

pub(crate) fn changes_path(number: usize) -> String {
    format!("changes/{number}.html")
}

/// The page on which a reader chooses a language.
#[derive(Template)]
#[template(path = "start.html")]
pub(crate) struct StartPage<'a> {
    members: &'a str,
    languages: [Language; 3],
}

impl<'a> StartPage<'a> {
    pub(crate) fn new(members: &'a str) -> Self {
        Self { members, languages: Language::ALL }
    }
}

/// Facts, texts and links below a title.
#[derive(Template)]
#[template(path = "text.html")]
pub(crate) struct TextPage<'a> {
    frame: Frame<'a>,
    note: &'static str,
    facts: Vec<Fact<'a>>,
    files: Vec<(&'static str, &'static str)>,
    sections: Vec<Section>,
    links: Vec<Link>,
}

struct Section {
    title: &'static str,
    note: &'static str,
    steps: &'static [&'static str],
    /// Shell commands, the same in every language.
    commands: String,
    /// A file of the published folder that its steps need.
    file: Option<&'static str>,
}

impl Section {
    fn new(title: &'static str, note: &'static str, steps: &'static [&'static str], commands: &str) -> Self {
        Self { title, note, steps, commands: commands.to_owned(), file: None }
    }
}

impl<'a> TextPage<'a> {
    fn new(frame: Frame<'a>, note: &'static str) -> Self {
        Self { frame, note, facts: Vec::new(), files: Vec::new(), sections: Vec::new(), links: Vec::new() }
    }
}

/// The one page that names the position.
pub(crate) fn position<'a>(site: &Site<'a>, frame: Frame<'a>) -> TextPage<'a> {
    let (language, words, list) = (frame.language, frame.words, site.proven.list());
    let counts = site.counts;
    let mut facts = Facts::default();
    facts.add(words.list_time, [Value::own(language.instant(site.now))]);
    facts.add(words.entries_listed, [Value::own(language.number(counts.entries))]);
    facts.add(words.entries_left, [Value::own(language.number(counts.left))]);
    facts.add(words.publications, [Value::own(language.number(list.size))]);
    facts.add(words.root, [Value::record(list.root.to_string()).copied()]);
    facts.add(words.federation, [Value::record(site.proven.genesis().federation().to_string()).copied()]);
    // INVARIANT: no page names the cosigners. Each member has collected other signatures, and all must publish the same pages.
    facts.add(words.signed_by, list.voters.iter().map(|member| Value::own(language.member(*member))));
    facts.add(words.signers_needed, [Value::own(language.number(list.cosigners_needed as u64))]);
    let who = Section::new(words.who_signed, words.who_signed_note, &[], VERIFY);
    TextPage {
        sections: vec![who],
        facts: facts.0,
        links: vec![Link::new(words.check, "check.html")],
        ..TextPage::new(frame, words.position_note)
    }
}

pub(crate) fn data<'a>(site: &Site<'a>, frame: Frame<'a>) -> TextPage<'a> {
    let words = frame.words;
    let section = |title, note, commands: &str| Section::new(title, note, &[], commands);
    let python = "import csv\n\nwith open(\"targets.simple.csv\", encoding=\"utf-8\", newline=\"\") as table:\n    for row in csv.DictReader(table):\n        print(row[\"id\"], row[\"name\"])";
    let command_line =
        "grep -i abbas names.txt\njq -r 'select(.schema == \"Passport\") | .properties.number[]' entities.ftm.json";
    let example = example_number(site);
    let day = crate::ftm::day(site.now);
    let since = format!(
        "jq -r '.publications[].leaf | fromjson | select(.list_time >= \"{day}\" and .event[].entry)\n  | [.list_time, .event[].entry, (.event | keys[])] | @tsv' proof.json"
    );
    let address = format!("{}/entry/{example}.html", frame.language.code());
    let sections = vec![
        section(words.spreadsheet, words.spreadsheet_note, ""),
        section(words.command_line, words.command_line_note, command_line),
        section("Python", words.python_note, python),
        section(words.since, words.since_note, &since),
        section(words.stable, words.stable_note, &address),
    ];
    // The file exists only if a member has given an address.
    let is_there = |name: &str| name != CONTACTS || !site.proven.contacts().is_empty();
    let files = words.files.iter().copied().filter(|(name, _)| is_there(name)).collect();
    TextPage { files, sections, ..TextPage::new(frame, words.data_note) }
}

/// The number of an entry, for examples.
fn example_number(site: &Site<'_>) -> String {
    site.proven.list().list.entries().next().map_or_else(
        || format!("{}-2026-0001", site.proven.genesis().document().entry_prefix),
        |entry| entry.id.to_string(),
    )
}

pub(crate) fn check<'a>(site: &Site<'a>, frame: Frame<'a>) -> TextPage<'a> {
    let words = frame.words;
    let hashes = "jq -r '(.files + .deltas)[] | \"\\(.sha256)  \\(.name)\"' index.json | sha256sum -c --quiet\nsha256sum -c --quiet pages.sha256";
    // Each block of commands begins and ends beside the folder.
    let python = "python3 docs/examples/verify_list.py list genesis.json";
    let whole = format!("sha256sum genesis.json\ncd list\n{hashes}\ncd ..\n{python}");
    let one = format!("sed -n '/^<entry id=\"{}\"/,/^<\\/entry>/p' list/list.xml", example_number(site));
    let sections = vec![
        Section { file: Some(PROOF), ..Section::new(words.with_checker, "", words.with_checker_steps, "") },
        Section::new(words.with_comity, "", words.with_comity_steps, VERIFY),
        Section::new(words.without_comity, "", words.without_comity_steps, &whole),
        Section::new(words.one_entry, words.one_entry_note, &[], &one),
    ];
    TextPage {
        sections,
        links: vec![Link::new(words.position, "position.html")],
        ..TextPage::new(frame, words.check_note)
    }
}

/// The pages of changes, the newest first.
pub(crate) fn changes<'a>(site: &Site<'a>, frame: Frame<'a>) -> TextPage<'a> {
    let (language, words) = (frame.language, frame.words);
    let size = site.proven.list().size;
    let first_ones = (0..size).step_by(CHANGES_ON_A_PAGE);
    let day = |leaf| {
        let publication = site.proven.publications(leaf).next();
        publication.map(|(_, publication)| language.day(publication.list_time)).unwrap_or_default()
    };
    let link = |(number, from): (usize, u64)| {
        let (first, last) = (day(from), day((from + CHANGES_ON_A_PAGE as u64).min(size) - 1));
        let title = if first == last { first } else { format!("{first} – {last}") };
        Link::new(title, changes_path(number))
    };
    let mut links: Vec<Link> = (1..).zip(first_ones).map(link).collect();
    links.reverse();
    TextPage { links, ..TextPage::new(frame, words.changes_note) }
}

#[derive(Template)]
#[template(path = "changes.html")]
pub(crate) struct ChangesPage<'a> {
    frame: Frame<'a>,
    events: Vec<Event>,
}

impl<'a> ChangesPage<'a> {
    pub(crate) fn new(site: &Site<'a>, frame: Frame<'a>, from: u64) -> Self {
        let mut publications: Vec<_> = site.proven.publications(from).take(CHANGES_ON_A_PAGE).collect();
        publications.reverse();
        let language = frame.language;
        let mut events = events(site, publications.iter(), language, None);
        cut_names(&mut events);
        // Hidden from search engines, because it names people who left the list.
        Self { events, frame: Frame { is_hidden: true, ..frame } }
    }
}

/// Cuts the longest names until all fit into [`NAMES_MAX_BYTES`]. An entry's own page has the whole name.
fn cut_names(events: &mut [Event]) {
    let mut names: Vec<&mut String> =
        events.iter_mut().flat_map(|event| &mut event.entries).map(|link| &mut link.note).collect();
    names.sort_by_key(|name| name.len());
    let (mut room, count) = (NAMES_MAX_BYTES, names.len());
    for (done, name) in names.into_iter().enumerate() {
        let length = name.floor_char_boundary(room / (count - done));
        room -= length;
        if length < name.len() {
            name.replace_range(length.., "…");
        }
    }
}
