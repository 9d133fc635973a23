//! The page of an entry that was delisted, annulled, withheld or merged into another.

use askama::Template;
use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_core::list::{EntryId, PublishedEvent};
use comity_core::records::proposal::SubjectEvent;

use super::contact::{Addressee, addressees};
use super::facts::{Fact, Facts, Value};
use super::frame::{Frame, Link};
use super::measures::{Overall, StateMeasures, by_state};
use super::paths::entry_path;
use super::sorted::Site;

#[derive(Template)]
#[template(path = "former.html")]
pub(crate) struct FormerPage<'a> {
    frame: Frame<'a>,
    id: String,
    /// `None` if the texts are erased.
    name: Option<&'a str>,
    title: &'static str,
    note: &'static str,
    /// The entry that it was merged into.
    now_at: Option<Link>,
    /// The listed entries that have one of its official records.
    relisted: Vec<Link>,
    facts: Vec<Fact<'a>>,
    proceedings: Vec<&'a SubjectEvent>,
    /// The reasons that the members gave for the delisting.
    statement: Option<String>,
    /// Whether it is neither annulled nor merged, so that its page shows the measures that are still in force.
    is_delisted: bool,
    /// Those that are in force, or will be.
    states: Vec<StateMeasures<'a>>,
    overall: Overall,
    /// The states whose measures these are.
    addressees: Vec<Addressee>,
}

impl<'a> FormerPage<'a> {
    pub(crate) fn new(site: &Site<'a>, frame: Frame<'a>, entry: &'a PublicEntry) -> Self {
        let (language, words) = (frame.language, frame.words);
        let left = entry.history.iter().find(|(_, publication)| match &publication.event {
            PublishedEvent::Delisted { .. } => true,
            PublishedEvent::Merged { entry: gone, .. } => *gone == entry.id,
            _ => false,
        });
        let is_annulled = site.is_annulled(&entry.id);
        let mut facts = Facts::default();
        facts.add(words.listed_since, [Value::own(language.day(entry.list_time))]);
        // The subject of a merged entry did not leave the list.
        let is_merged = matches!(entry.status, PublishedStatus::Merged(_));
        let left_on = if is_merged { language.term("event", "merged") } else { words.left_on.into() };
        facts.add(left_on, left.map(|(_, publication)| Value::own(language.day(publication.list_time))));
        // An entry that was merged is annulled with the entry that it was merged into.
        let list = &site.proven.list().list;
        let survivor = list.get(list.mergers().survivor(&entry.id)).filter(|_| is_annulled);
        for (leaf, publication) in &survivor.unwrap_or(entry).history {
            let PublishedEvent::Delisted { ground, .. } = publication.event else { continue };
            let why = language.term("ground", ground.as_str());
            if left.is_some_and(|(first, _)| first == leaf) {
                facts.add(words.ground, [Value::own(why)]);
            } else if ground.annuls() {
                facts.add(words.annulled_on, [Value::own(language.day(publication.list_time)).noted(why)]);
            }
        }
        let link = |id: &EntryId| Link::new(id.to_string(), entry_path(id)).noted(site.name_of(id).unwrap_or_default());
        let (title, note, now_at) = match &entry.status {
            _ if site.proven.list().list.is_withheld(&entry.id) => (words.withheld, words.withheld_note, None),
            _ if is_annulled => (words.annulled, words.annulled_note, None),
            PublishedStatus::Merged(into) => (words.merged, words.merged_note, Some(link(into))),
            _ if site.proven.hides_texts(&entry.id) => (words.left, words.erased_note, None),
            _ => (words.left, words.left_note, None),
        };
        // INVARIANT: an annulled entry shows no measures, which could name its subject.
        let is_delisted = matches!(entry.status, PublishedStatus::Delisted(_)) && !is_annulled;
        let mut states = if is_delisted { by_state(entry, site.now, language) } else { Vec::new() };
        for state in &mut states {
            state.measures.retain(|measure| ["now", "later"].contains(&measure.stands));
        }
        states.retain(|state| !state.measures.is_empty());
        let mut addressees = addressees(entry, site.proven, language);
        addressees.retain(|addressee| states.iter().any(|state| state.state == addressee.state));
        for addressee in &mut addressees {
            // The entry is no longer listed, so the proposer cannot correct it.
            addressee.is_proposer = false;
        }
        // INVARIANT: once the texts are erased, neither the statement nor a link says who it was.
        let text = site.proven.text_of(entry).filter(|_| is_delisted);
        Self {
            id: entry.id.to_string(),
            name: site.name_of(&entry.id),
            title,
            note,
            now_at,
            relisted: text.and(site.relistings.get(&entry.id)).into_iter().flatten().map(link).collect(),
            facts: facts.0,
            proceedings: text.map(|part| SubjectEvent::in_order(&part.events)).unwrap_or_default(),
            statement: text.and(left).and_then(|(leaf, _)| site.proven.statement(*leaf)),
            is_delisted,
            overall: Overall::of(entry, site.now, language),
            states,
            addressees,
            frame,
        }
    }
}
