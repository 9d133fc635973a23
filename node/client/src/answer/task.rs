//! What waits for the caller.

use comity_core::SpiffeId;
use comity_core::list::{CaseId, EntryId};
use comity_core::messages::task::{Incomplete, TaskKind, Tick};
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::approval::Approval;
use crate::coded::Coded;
use crate::connection::Node;
use crate::day::end_of;
use crate::refusal::CallError;
use crate::wire::{instant, parse_optional};

/// The most tasks of one call.
const PAGE_MAX: usize = 200;

/// The caller's tasks, the earliest deadline first.
#[derive(Debug, Clone, Default)]
pub struct Tasks {
    pub tasks: Vec<Task>,
    /// For a case, what else is open on it.
    pub of_colleagues: Vec<Task>,
    /// Why some may be missing. Nothing waits only if this is empty, too.
    pub incomplete: Vec<Coded<Incomplete>>,
    /// Where the tasks beyond the limit begin. Empty if there are none.
    pub next_page_token: String,
}

/// One thing to do, or several like ones.
#[derive(Debug, Clone, Serialize)]
pub struct Task {
    /// The word by which its kind is selected.
    #[serde(rename = "kind")]
    pub word: String,
    /// The kind of task, with the arguments of its first item.
    #[serde(rename = "summary")]
    pub kind: Coded<TaskKind>,
    /// The id of the first item.
    pub about: String,
    /// The id by which the first item is ticked off.
    #[serde(skip)]
    pub tick_id: String,
    pub count: u32,
    /// The names of the first three items, as far as they have one.
    pub names: Vec<String>,
    #[serde(skip)]
    has_all_names: bool,
    /// The earliest deadline.
    pub due_time: Option<Timestamp>,
    /// The last day, if the deadline is a day.
    pub due_day: Option<Date>,
    /// A marking that covers all items, in one line.
    pub banner: String,
    /// Who ticked it off. `None` while it is open.
    pub ticked_by: Option<SpiffeId>,
    pub tick_time: Option<Timestamp>,
    /// The approval to decide on.
    #[serde(skip)]
    pub approval: Option<Box<Approval>>,
}

/// Which tasks are listed. By default all, and many like items are one task.
#[derive(Debug, Clone, Default)]
pub struct TaskFilter {
    /// Only those with this [word](Task::word), each item as a task of its own. Empty for all.
    pub kind: String,
    /// Only those about one of these entries, ballots or records. Empty for all.
    pub about: Vec<String>,
    /// Selects the tasks in `about` and those that concern this case. Each item is then a task of its own.
    pub case: Option<CaseId>,
    /// Whether to list the items that were ticked off, each on its own, instead of the open ones.
    pub ticked: bool,
    /// Whether to wait for the comparison with official lists.
    pub wait: bool,
}

impl Tasks {
    /// Up to `limit` tasks, from the place of a token on.
    pub async fn list(node: &Node, filter: &TaskFilter, limit: usize, token: &str) -> Result<Self, CallError> {
        let mut found = Self { next_page_token: token.to_owned(), ..Self::default() };
        loop {
            let TaskFilter { kind, about, case, ticked, wait } = filter.clone();
            let case = case.map(|id| id.to_string()).unwrap_or_default();
            let page_size = limit.saturating_sub(found.tasks.len()).clamp(1, PAGE_MAX) as i32;
            let request =
                v1::ListTasksRequest { page_size, page_token: found.next_page_token, kind, about, case, ticked, wait };
            let page = node.tasks().list_tasks(request).await?.into_inner();
            let is_last = page.next_page_token.is_empty() || page.tasks.is_empty();
            found.next_page_token = page.next_page_token;
            for reason in page.incomplete.into_iter().map(|it| Coded::read(it.code, it.message)) {
                if !found.incomplete.contains(&reason) {
                    found.incomplete.push(reason);
                }
            }
            for task in page.tasks {
                found.tasks.push(Task::read(task)?);
            }
            if let Some(colleagues) = page.colleagues {
                let tasks = colleagues.tasks.into_iter().map(Task::read).collect::<Result<Vec<_>, _>>()?;
                found.of_colleagues.extend(tasks);
            }
            if is_last || found.tasks.len() >= limit {
                return Ok(found);
            }
        }
    }

    /// The entries whose review is a task of this member.
    pub async fn reviews(node: &Node) -> Result<Vec<EntryId>, CallError> {
        let filter = TaskFilter { kind: "review_entry".to_owned(), ..TaskFilter::default() };
        let entry = |task: Task| match task.kind.code {
            Some(TaskKind::ReviewEntry { entry }) => Some(entry),
            _ => None,
        };
        let found = Self::list(node, &filter, usize::MAX, "").await?;
        Ok(found.tasks.into_iter().filter_map(entry).collect())
    }

    /// Ticks off the tasks about up to 1,000 ids, all or none. `undo` opens them again.
    pub async fn tick(node: &Node, tick: Tick, ids: Vec<String>, undo: bool) -> Result<(), CallError> {
        let request = v1::TickTasksRequest { tick: tick.to_string(), ids, undo, request_id: node.request_id() };
        node.tasks().tick_tasks(request).await?;
        Ok(())
    }
}

impl Task {
    /// How it is ticked off, if it is done outside comity.
    pub fn tick(&self) -> Option<Tick> {
        self.kind.code.as_ref()?.tick()
    }

    /// The deadline, for a reader in this time zone. A day ends there.
    pub fn deadline(&self, zone: &TimeZone) -> Option<Timestamp> {
        end_of(self.due_day, zone).or(self.due_time)
    }

    /// Whether it stands for more items than it names.
    pub fn has_more_names(&self) -> bool {
        !self.names.is_empty() && !self.has_all_names && self.count as usize > self.names.len()
    }

    fn read(task: v1::Task) -> Result<Self, CallError> {
        Ok(Self {
            word: task.word,
            kind: Coded::read(task.kind, task.summary),
            tick_id: if task.tick_id.is_empty() { task.about.clone() } else { task.tick_id },
            about: task.about,
            count: task.count,
            names: task.names,
            has_all_names: task.has_all_names,
            due_time: instant(task.due_time.as_ref()),
            due_day: parse_optional("due_day", &task.due_day)?,
            banner: task.banner,
            ticked_by: parse_optional("ticked_by", &task.ticked_by)?,
            tick_time: instant(task.tick_time.as_ref()),
            approval: task.approval.map(Approval::try_from).transpose()?.map(Box::new),
        })
    }
}
