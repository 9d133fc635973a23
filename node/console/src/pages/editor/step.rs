//! The description of the pages of a draft.

use std::collections::BTreeMap;

use comity_client::answer::{ListedAttack, Record};
use comity_core::list::EntryId;
use comity_core::list::entry_graph::End;
use comity_core::records::document::Document;
use comity_core::subjects::subject::Subject;
use comity_core::{MemberId, RecordId};

use super::input::{Group, Input};
use super::merge::SEEN;
use super::reader::{FormReader, REMOVE};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Choice, Tone};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    completed: "Completed", "Terminé";
    incomplete: "Incomplete", "À compléter";
    optional: "Optional: not started", "Facultatif : non commencé";
    remove: "Remove", "Supprimer";
    another: "Save and add another", "Enregistrer et ajouter un élément";
} }

/// A document that is written on several pages.
pub(crate) trait Draft: Clone + PartialEq + Send + Sync + 'static {
    /// The address of the list of such records.
    const PATH: &'static str;
    const STEPS: &'static [Step<Self>];

    fn name(&self) -> &str;
    fn list_title(language: Language) -> &'static str;
    fn into_document(self) -> Document;
}

/// One page of a draft.
pub(crate) struct Step<T> {
    /// Its name in the address.
    pub(crate) name: &'static str,
    pub(crate) title: fn(Language) -> &'static str,
    /// Who will read what is written there.
    pub(crate) readers: fn(Language) -> &'static str,
    pub(crate) state: fn(&T) -> State,
    pub(crate) groups: fn(&EditorContext<'_>, &T) -> Vec<Group>,
    /// Changes only what the page shows.
    pub(crate) read: fn(&mut FormReader, &mut T),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum State {
    Completed,
    /// It must be completed before the record can be tabled.
    Incomplete,
    /// Empty, and it may stay so.
    Optional,
}

impl State {
    pub(crate) const fn optional(is_empty: bool) -> Self {
        if is_empty { Self::Optional } else { Self::Completed }
    }

    pub(crate) fn tag(self, language: Language) -> Cell {
        let words = Words::of(language);
        match self {
            Self::Completed => Cell::tag(words.completed, Tone::Calm),
            Self::Incomplete => Cell::tag(words.incomplete, Tone::Waiting),
            Self::Optional => Cell::tag(words.optional, Tone::Neutral),
        }
    }
}

/// What fields offer besides the draft's own values. Each list is filled only for the page that needs it.
pub(crate) struct EditorContext<'a> {
    pub(crate) context: &'a RequestContext,
    pub(crate) parties: Vec<MemberId>,
    pub(crate) incidents: Vec<Record>,
    /// The attacks that listed entries name.
    pub(crate) attacks: Vec<ListedAttack>,
    /// The entries that the draft links to.
    pub(crate) linked: BTreeMap<EntryId, End>,
    /// The entries that the name of a new link may mean, each with what tells it from a namesake.
    pub(crate) found: Vec<(End, Vec<String>)>,
    /// The titles of the proposals that the draft links to.
    pub(crate) linked_proposals: BTreeMap<RecordId, String>,
    /// The ministry's other proposals that the name of a new link may mean.
    pub(crate) found_proposals: Vec<Record>,
}

impl EditorContext<'_> {
    /// A group for each item of a list, and an empty one for a new item. `titles` are those of an item, with its number, and of the new one.
    pub(crate) fn items<T>(
        &self,
        list: &'static str,
        [numbered, new]: [&str; 2],
        items: &[T],
        inputs: impl Fn(&str, Option<&T>) -> Vec<Input>,
    ) -> Vec<Group> {
        // The person may have changed an item that a colleague has removed since.
        let number = |seen: &str| seen.strip_prefix(list)?.strip_prefix('[')?.split(']').next()?.parse::<usize>().ok();
        let seen = self.context.typed.all(SEEN).filter_map(number).filter(|at| *at < Subject::MAX_ITEMS).max();
        let words = Words::of(self.context.language);
        let stored = (0..items.len().max(seen.map_or(0, |at| at + 1))).map(|at| {
            let (title, place) = (fill(numbered, &[&(at + 1).to_string()]), format!("{list}[{at}]"));
            let mut inputs = inputs(&place, items.get(at));
            inputs.push(Input::many(&format!("{place}.{REMOVE}"), words.remove, vec![Choice::new("yes", &title)], []));
            Group { list: Some(list), ..Group::titled(&title, "", inputs) }
        });
        // It has no number, so that two people who each add an item do not write into the same one.
        let new = Group::titled(new, "", inputs(&format!("{list}[new]"), None));
        let new = Group { list: Some(list), buttons: vec![(list, words.another)], ..new };
        stored.chain([new]).collect()
    }
}
