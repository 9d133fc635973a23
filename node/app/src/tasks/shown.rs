//! Tasks as they are shown: sorted, with like items joined, in pages, and with their names.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{HashMap, HashSet};

use comity_core::audit::access::AccessedResource;
use comity_core::messages::task::{Deadline, TaskKind};
use comity_core::values::canonical::Hex32;
use comity_core::values::code::Code as _;
use comity_core::{Marking, RecordId, SpiffeId, Timestamp};
use comity_store::approvals::ticks::StoredTick;
use serde::{Deserialize, Serialize};

use crate::approvals::view::ApprovalView;
use crate::ballots::subject_name;
use crate::error::{AppError, InternalError};
use crate::tasks::item::{Item, Name};
use crate::tasks::services::TaskServices;

/// How many items of a task are named.
const NAMED_MAX: usize = 3;

/// One thing to do, or several like ones.
#[derive(Debug, Clone)]
pub struct TaskView {
    /// With the arguments of the first item.
    pub kind: TaskKind,
    /// The id of the first item.
    pub about: String,
    /// The id by which the first item is ticked off.
    pub tick_id: String,
    pub count: usize,
    /// Those of the first items, as far as they have one.
    pub names: Vec<String>,
    /// Whether `names` has those of all items although it is shorter, because several items have one name.
    pub has_all_names: bool,
    pub due: Option<Deadline>,
    /// It covers all items.
    pub marking: Option<Marking>,
    /// The approval to decide on.
    pub approval: Option<ApprovalView>,
    pub ticked: Option<StoredTick>,
    /// What the task shows, for the access log.
    pub touched: Vec<AccessedResource>,
}

/// The place of a task in the list. It has nothing that the task does not show.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place(Timestamp, usize, String, String);

impl Place {
    fn of(item: &Item) -> Self {
        let rank = TaskKind::CODES.iter().position(|code| *code == item.kind.code()).unwrap_or_default();
        Self(item.due.map_or(Timestamp::MAX, Deadline::instant), rank, item.kind.word(), item.about.clone())
    }
}

/// The items of each of the first `size` tasks after a place, and the place of the last one if more follow.
pub(super) fn page(
    items: Vec<Item>,
    is_grouped: bool,
    after: Option<Place>,
    size: usize,
) -> (Vec<Vec<Item>>, Option<Place>) {
    let mut items: Vec<(Place, Item)> = items.into_iter().map(|item| (Place::of(&item), item)).collect();
    items.sort_by(|(one, _), (other, _)| one.cmp(other));
    let key = |(Place(.., word, _), item): &(Place, Item)| {
        item.group.as_ref().filter(|_| is_grouped).map(|group| ((word.clone(), group.key.clone()), group.separate_max))
    };
    let mut lengths = HashMap::<_, usize>::new();
    items.iter().filter_map(key).for_each(|(key, _)| *lengths.entry(key).or_default() += 1);
    // A group has the place of its first item.
    let (mut tasks, mut begun) = (Vec::<(Place, Vec<Item>)>::new(), HashMap::new());
    for item in items {
        let group = key(&item).filter(|(key, separate_max)| lengths.get(key) > Some(separate_max));
        let index = group.map_or(tasks.len(), |(key, _)| *begun.entry(key).or_insert(tasks.len()));
        match tasks.get_mut(index) {
            Some((_, task)) => task.push(item.1),
            None => tasks.push((item.0, vec![item.1])),
        }
    }
    tasks.retain(|(place, _)| Some(place) > after.as_ref());
    let has_more = tasks.len() > size;
    tasks.truncate(size);
    let next = tasks.last().filter(|_| has_more).map(|(place, _)| place.clone());
    (tasks.into_iter().map(|(_, items)| items).collect(), next)
}

/// Several gaps or ballots can be about one subject. Returns how many items are left before the repetitions.
fn put_repeated_names_last(items: &mut Vec<Item>) -> usize {
    let mut subjects = HashSet::new();
    let mut public_names = HashSet::new();
    let is_repeated = |item: &mut Item| match &item.name {
        Name::Subject(digest) => !subjects.insert(digest.0),
        Name::Public(name) => !public_names.insert(name.clone()),
        Name::None | Name::Title(..) | Name::Record(_) | Name::Approval(_) => false,
    };
    let repeated: Vec<Item> = items.extract_if(.., is_repeated).collect();
    let count = items.len();
    items.extend(repeated);
    count
}

impl TaskServices {
    pub(super) async fn views(&self, person: &SpiffeId, mut tasks: Vec<Vec<Item>>) -> Result<Vec<TaskView>, AppError> {
        let name_counts: Vec<usize> = tasks.iter_mut().map(put_repeated_names_last).collect();
        self.read_titles(person, &mut tasks).await?;
        let named = tasks.iter().flat_map(|items| items.iter().take(NAMED_MAX));
        let digests: Vec<Hex32> =
            named.filter_map(|item| if let Name::Subject(digest) = item.name { Some(digest) } else { None }).collect();
        let texts = match digests.is_empty() {
            true => Default::default(),
            false => self.agreed_list.consensus().public_texts(&digests).await.map_err(InternalError::List)?,
        };
        let mut views = Vec::with_capacity(tasks.len());
        for (items, name_count) in tasks.into_iter().zip(name_counts) {
            let Some(first) = items.first() else { continue };
            let markings = items.iter().filter_map(|item| item.marking.clone());
            let mut view = TaskView {
                kind: first.kind.clone(),
                about: first.about.clone(),
                tick_id: first.tick_id(),
                count: items.iter().map(|item| item.count).sum(),
                names: Vec::new(),
                has_all_names: name_count < items.len() && name_count <= NAMED_MAX,
                due: first.due,
                marking: markings.reduce(|all, next| all.combine(&next)),
                approval: None,
                ticked: first.ticked.clone(),
                touched: Vec::new(),
            };
            for Item { about, name, .. } in items.into_iter().take(name_count.min(NAMED_MAX)) {
                if !matches!(&name, Name::Title(record, _) if record.to_string() == about) {
                    view.touched.push(AccessedResource::resource(about));
                }
                match name {
                    Name::None | Name::Record(_) => {}
                    Name::Public(name) => view.names.push(name),
                    Name::Subject(digest) => view.names.extend(texts.get(&digest).map(|it| subject_name(&it.bytes))),
                    Name::Title(record, title) => {
                        view.touched.push(AccessedResource::record(record, None).by("title"));
                        view.names.push(title);
                    }
                    Name::Approval(undecided) => {
                        view.approval = Some(self.approvals.view_in_list(person, *undecided).await?);
                    }
                }
            }
            view.names.retain(|name| !name.is_empty());
            views.push(view);
        }
        Ok(views)
    }

    /// Gives the items that are named the titles of their records. A damaged record has none.
    async fn read_titles(&self, person: &SpiffeId, tasks: &mut [Vec<Item>]) -> Result<(), AppError> {
        let mut unread = HashMap::new();
        for item in tasks.iter_mut().flat_map(|items| items.iter_mut().take(NAMED_MAX)) {
            if let Name::Record(id) = item.name {
                unread.insert(id, item);
            }
        }
        if unread.is_empty() {
            return Ok(());
        }
        let ids: Vec<RecordId> = unread.keys().copied().collect();
        for title in self.records.visibility.titles(person, &ids).await? {
            if let Some(item) = unread.remove(&title.id) {
                // The record may have got a higher marking since it was found.
                *item = item.clone().marked(&title.marking).named(Name::Title(title.id, title.english));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn item(about: &str, hour: Option<i64>) -> Item {
        let due = hour.and_then(|hour| Timestamp::from_micros(hour * 3_600_000_000));
        Item::new(TaskKind::Approve, about).due(due.map(Deadline::At))
    }

    fn abouts(tasks: &[Vec<Item>]) -> Vec<String> {
        tasks.iter().map(|items| items.iter().map(|item| item.about.as_str()).collect()).collect()
    }

    #[test]
    fn a_subject_is_named_once() {
        let named = |(about, name): (&str, &str)| item(about, None).named(Name::Public(name.to_owned()));
        let mut items = Vec::from([("a", "DOE"), ("b", "DOE"), ("c", "ROE")].map(named));
        assert_eq!(put_repeated_names_last(&mut items), 2);
        assert_eq!(abouts(&[items]), ["acb"]);
    }

    #[test]
    fn a_large_group_is_one_task_at_its_earliest_deadline_and_each_task_is_on_one_page() {
        let mut items = vec![item("x", None), item("y", Some(2))];
        items.extend([("a", 3), ("b", 1), ("c", 9)].map(|(about, hour)| item(about, Some(hour)).grouped("many", 2)));
        items.extend([("d", 4), ("e", 5)].map(|(about, hour)| item(about, Some(hour)).grouped("few", 2)));
        assert_eq!(abouts(&page(items.clone(), true, None, 9).0), ["bac", "y", "d", "e", "x"]);
        assert_eq!(abouts(&page(items.clone(), false, None, 9).0), ["b", "y", "a", "d", "e", "c", "x"]);
        let (first, next) = page(items.clone(), true, None, 3);
        let (second, end) = page(items, true, next, 2);
        assert_eq!([abouts(&first).join(" "), abouts(&second).join(" ")], ["bac y d", "e x"]);
        assert_eq!(end, None);
    }
}
