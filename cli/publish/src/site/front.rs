//! The front page of a language: the search, and the list as a whole.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use askama::Template;
use comity_core::list::export::PublishedStatus;

use super::frame::{Frame, Link};
use super::history::{Event, events};
use super::paths::state_folder;
use super::sorted::Site;
use super::{by_state, lists};

const CHANGES_MAX: usize = 8;
const ATTACKS_MAX: usize = 20;

#[derive(Template)]
#[template(path = "front.html")]
pub(super) struct FrontPage<'a> {
    frame: Frame<'a>,
    listed: String,
    members: Vec<String>,
    by_state: Vec<Bar>,
    by_kind: Vec<Bar>,
    events: Vec<Event>,
    attacks: Vec<Link>,
    ways: Vec<Link>,
}

/// A part of the listed entries.
struct Bar {
    label: String,
    path: Option<String>,
    count: u64,
    /// Of all listed entries, rounded up.
    percent: u64,
}

impl<'a> FrontPage<'a> {
    pub(super) fn new(site: &Site<'a>, frame: Frame<'a>) -> Self {
        let (language, words, list) = (frame.language, frame.words, site.proven.list());
        let (states, mut kinds) = (by_state::states(site, language), BTreeMap::new());
        let mut counts = vec![0; states.len()];
        for entry in site.entries.iter().filter(|entry| entry.status == PublishedStatus::Listed) {
            let Some(part) = entry.whole_text() else { continue };
            *kinds.entry(part.subject.kind.as_str()).or_default() += 1;
            counts
                .iter_mut()
                .zip(by_state::marks(site, entry, &states))
                .for_each(|(count, has)| *count += u64::from(has));
        }
        let bar = |label, path, count: u64| Bar {
            label,
            path,
            count,
            percent: (100 * count).div_ceil(site.counts.entries.max(1)),
        };
        let with_measures = states.iter().zip(counts).filter(|(_, count)| *count > 0);
        let by_state = with_measures.map(|((member, name), count)| {
            bar(name.clone(), Some(format!("{}index.html", state_folder(*member))), count)
        });
        let by_kind = kinds.into_iter().map(|(kind, count)| bar(language.term("kind", kind).into_owned(), None, count));

        let latest: Vec<_> = site.proven.publications(0).rev().take(CHANGES_MAX).collect();
        let mut events = events(site, latest.iter(), language, None);
        // INVARIANT: search engines read this page, so it names nobody who has left the list.
        for link in events.iter_mut().flat_map(|event| &mut event.entries) {
            if link
                .title
                .parse()
                .ok()
                .and_then(|id| list.list.get(&id))
                .is_none_or(|it| it.status != PublishedStatus::Listed)
            {
                link.note.clear();
            }
        }
        let ways = [
            (words.names, "names/index.html", words.names_hint),
            (words.countries, "countries.html", words.countries_hint),
            (words.data, "data.html", words.data_hint),
            (words.check, "check.html", words.check_hint),
        ];
        Self {
            listed: language.number(site.counts.entries),
            members: states.iter().filter(|(member, _)| list.voters.contains(member)).map(|it| it.1.clone()).collect(),
            by_state: longest_first(by_state),
            by_kind: longest_first(by_kind),
            events,
            attacks: lists::attacks(site, language).take(ATTACKS_MAX).collect(),
            ways: ways.map(|(title, path, note)| Link::new(title, path).noted(note)).into(),
            frame,
        }
    }
}

fn longest_first(bars: impl Iterator<Item = Bar>) -> Vec<Bar> {
    let mut bars: Vec<Bar> = bars.collect();
    bars.sort_by_key(|bar| Reverse(bar.count));
    bars
}
