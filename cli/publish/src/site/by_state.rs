//! Who sanctions whom: the table of entries by states.

use std::collections::BTreeSet;

use askama::Template;
use comity_core::MemberId;
use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_design::{StateRow, StateTable};

use super::frame::Frame;
use super::measures::states_in_force;
use super::other_lists::{Citation, citations};
use super::paths::entry_path;
use super::sorted::Site;
use super::words::{Language, order_of};

/// The voting members, and any other state that ever had a measure, by their names.
///
/// INVARIANT: they change only with the membership, after which no page and no piece of a workbook is reused.
pub(super) fn states(site: &Site<'_>, language: Language) -> Vec<(MemberId, String)> {
    let all: BTreeSet<&MemberId> = site.proven.list().voters.iter().chain(site.states.keys()).collect();
    let mut states: Vec<_> = all.into_iter().map(|member| (*member, language.member(*member))).collect();
    states.sort_by_cached_key(|(_, name)| order_of(name));
    states
}

/// For each of these states, whether it has a measure in force on an entry.
pub(super) fn marks(site: &Site<'_>, entry: &PublicEntry, states: &[(MemberId, String)]) -> Vec<bool> {
    let in_force: BTreeSet<MemberId> = states_in_force(entry, site.now).collect();
    states.iter().map(|(member, _)| in_force.contains(member)).collect()
}

/// The lists that an entry cites, without those of the states that record their own measures here.
fn other_states(
    site: &Site<'_>,
    entry: &PublicEntry,
    states: &[(MemberId, String)],
    language: Language,
) -> Vec<Citation> {
    let mut citations = citations(site.proven, entry, language);
    citations.retain(|citation| citation.is_known && states.iter().all(|(_, name)| *name != citation.authority));
    citations
}

/// The day on which they were recorded, or the first and the last one.
fn days(citations: &[Citation], language: Language) -> String {
    let times = BTreeSet::from_iter(citations.iter().map(|citation| citation.recorded));
    let mut days = Vec::from_iter(times.first().into_iter().chain(times.last()).map(|time| language.day(*time)));
    days.dedup();
    days.join(" – ")
}

/// The path and the entries of each page. Former entries keep their places, so that no entry moves to another page.
pub(super) fn pages<'s, 'a>(site: &'s Site<'a>) -> impl Iterator<Item = (String, &'s [&'a PublicEntry])> {
    let pages = site.entries.chunks(StateTable::ROWS_MAX).chain(site.entries.is_empty().then_some(&[][..]));
    (1..).zip(pages).map(|(number, entries)| {
        (if number == 1 { "states.html".to_owned() } else { format!("states-{number}.html") }, entries)
    })
}

#[derive(Template)]
#[template(path = "by_state.html")]
pub(super) struct ByStatePage<'a> {
    frame: Frame<'a>,
    /// Markup. `None` if no entry of this page is listed.
    table: Option<String>,
    pages: Vec<String>,
    /// The first and the last number, if there are other pages.
    numbers: Option<String>,
}

impl<'a> ByStatePage<'a> {
    pub(super) fn new(site: &Site<'_>, frame: Frame<'a>, entries: &[&PublicEntry]) -> Self {
        let (states, words) = (states(site, frame.language), frame.words);
        let listed = entries.iter().filter(|entry| entry.status == PublishedStatus::Listed);
        let listed = Vec::from_iter(listed.map(|entry| (entry, other_states(site, entry, &states, frame.language))));
        let cited = listed.iter().flat_map(|(_, citations)| citations).map(|citation| citation.authority.as_str());
        let mut cited = Vec::from_iter(BTreeSet::from_iter(cited));
        cited.sort_by_cached_key(|name| order_of(name));
        let rows = listed.iter().filter_map(|(entry, citations)| {
            Some(StateRow {
                name: site.name_of(&entry.id)?,
                number: entry.id.to_string(),
                to: entry_path(&entry.id),
                marks: marks(site, entry, &states),
                cited: cited.iter().map(|name| citations.iter().any(|citation| citation.authority == *name)).collect(),
                cited_on: days(citations, frame.language),
            })
        });
        let mut rows: Vec<StateRow<'_>> = rows.collect();
        rows.sort_by_cached_key(|row| order_of(row.name));
        let states = states.iter().map(|(_, name)| name.as_str()).collect();
        let caption = if cited.is_empty() {
            words.mark_means.to_owned()
        } else {
            [words.mark_means, StateTable::CITED, words.cited_means].join(" ")
        };
        let headings = [words.entry, words.state_count];
        let table = StateTable { caption: &caption, headings, states, cited, cited_on: words.recorded_on, rows };
        let pages: Vec<String> = pages(site).map(|(path, _)| path).collect();
        let numbers = entries.first().zip(entries.last()).filter(|_| pages.len() > 1);
        let numbers = numbers.map(|(first, last)| format!("{} – {}", first.id, last.id));
        Self { frame, table: (!table.rows.is_empty()).then(|| table.to_html()), pages, numbers }
    }
}
