//! Who sanctions whom: the table of entries by states.

use std::collections::BTreeSet;

use askama::Template;
use comity_core::MemberId;
use comity_core::export::{PublicEntry, PublishedStatus};
use comity_design::{StateRow, StateTable};

use super::frame::Frame;
use super::measures::states_in_force;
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
        let rows = listed.filter_map(|entry| {
            let (name, number) = (site.name_of(&entry.id)?, entry.id.to_string());
            Some(StateRow { name, number, to: entry_path(&entry.id), marks: marks(site, entry, &states) })
        });
        let mut rows: Vec<StateRow<'_>> = rows.collect();
        rows.sort_by_cached_key(|row| order_of(row.name));
        let states = states.iter().map(|(_, name)| name.as_str()).collect();
        let table = StateTable { caption: words.mark_means, headings: [words.entry, words.state_count], states, rows };
        let pages: Vec<String> = pages(site).map(|(path, _)| path).collect();
        let numbers = entries.first().zip(entries.last()).filter(|_| pages.len() > 1);
        let numbers = numbers.map(|(first, last)| format!("{} – {}", first.id, last.id));
        Self { frame, table: (!table.rows.is_empty()).then(|| table.to_html()), pages, numbers }
    }
}
