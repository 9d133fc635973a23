//! The one list of what waits for a person. The console, the commands and the notifications all read it.
//!
//! INVARIANT: a task is derived only from what its person may see, so nothing that is hidden from them adds, ends,
//! counts or orders one.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod after_restore;
mod approvals;
mod ballots;
mod certificates;
mod dossiers;
mod entries;
mod erasures;
mod from_partners;
pub(crate) mod item;
mod of_case;
mod paused;
mod policies;
mod recall_answers;
mod records;
mod reviews;
mod rounds;
mod services;
pub(crate) mod shown;
mod taken_back;
mod ticking;

use std::collections::BTreeSet;
use std::time::Duration;

use comity_core::list::CaseId;
use comity_core::messages::task::{Incomplete, TaskSource, Tick};
use comity_core::official::gaps::GapKind;
use comity_core::{KnownSync, Role, SpiffeId};
use comity_store::records::markings::HiddenMarkings;
use futures::future::{BoxFuture, join_all};

use self::approvals::Whose;
use self::item::Item;
pub(crate) use self::services::TaskServices;
use self::services::{PendingApprovals, TaskQuery};
use self::shown::{Place, TaskView};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::service::app_service;

/// How long a caller that wants to wait for the comparison with official lists does so.
pub(crate) const COMPARISON_WAIT: Duration = Duration::from_secs(20);

app_service! {
    /// Derives each person's tasks from the other services.
    Tasks
}

/// The state that clones of [`Tasks`] share.
type Fields = TaskServices;

/// Which tasks are wanted.
#[derive(Debug, Clone, Default)]
pub struct TaskFilter {
    /// Only those with this [word](comity_core::messages::task::TaskKind::word), each item as a task of its own.
    pub kind: Option<String>,
    /// Selects the tasks about one of these ids. If it is empty, all tasks are selected.
    pub about: BTreeSet<String>,
    /// Selects the tasks in `about` and those that concern this case. Each item is then a task of its own.
    pub case: Option<CaseId>,
    /// Whether those that were ticked off are wanted, each on its own, instead of the open ones.
    pub ticked: bool,
    /// Whether to wait for the comparison with official lists.
    pub waits: bool,
    /// Whether this node's copy of the agreed list will do, even if no quorum confirms it.
    pub is_stale_ok: bool,
    /// Whether the node does not serve, because its access log is not confirmed.
    pub is_held: bool,
}

/// A page of a person's tasks.
#[derive(Debug, Clone)]
pub struct TaskPage {
    pub tasks: Vec<TaskView>,
    /// On the first page for a case: what is open on it, and waits for the person's colleagues.
    pub others: Vec<TaskView>,
    /// Where the next page begins.
    pub next: Option<Place>,
    pub incomplete: Vec<Incomplete>,
}

/// What some sources have for one person.
#[derive(Default)]
pub(crate) struct FoundTasks {
    pub(crate) items: Vec<Item>,
    /// The source of each item.
    pub(crate) sources: Vec<TaskSource>,
    /// For a case, the items of the person's colleagues.
    others: Vec<Item>,
    pub(crate) incomplete: Vec<Incomplete>,
}

impl FoundTasks {
    /// The sources whose items are not known.
    pub(crate) fn unread(&self) -> BTreeSet<TaskSource> {
        let unread = self.incomplete.iter().filter_map(|reason| match reason {
            Incomplete::Comparing => Some(TaskSource::Gaps),
            Incomplete::Failed { part } => Some(*part),
            Incomplete::NoQuorum
            | Incomplete::NotServing
            | Incomplete::PeopleUnconfirmed
            | Incomplete::CopiesUnconfirmed
            | Incomplete::Damaged
            | Incomplete::CaseUnknown => None,
        });
        unread.collect()
    }
}

impl Tasks {
    pub(crate) fn new(services: TaskServices) -> Self {
        Self(KnownSync::new(services))
    }

    /// A person's tasks after a place, the earliest deadline first. A source that fails is named in the answer.
    ///
    /// # Errors
    /// The names of the tasks cannot be read.
    #[boxed]
    pub async fn list(
        &self,
        person: &SpiffeId,
        filter: &TaskFilter,
        after: Option<Place>,
        size: usize,
    ) -> Result<TaskPage, AppError> {
        // INVARIANT: a node that does not serve shows only what it shows through other calls, too.
        let (sources, held): (Vec<_>, Vec<_>) = (self.sources_of(person.role()).into_iter())
            .filter(|source| filter.kind.as_ref().is_none_or(|word| can_have(*source, word)))
            .partition(|source| !filter.is_held || matches!(source, TaskSource::Approvals | TaskSource::Certificates));
        // Without the barrier, a node that is cut off would report that no ballot waits.
        let needs_quorum = !filter.is_stale_ok && sources.iter().copied().any(reads_list);
        let is_stale = needs_quorum && self.agreed_list.read_barrier().await.is_err();
        let patience = if filter.waits { COMPARISON_WAIT } else { Duration::ZERO };
        let is_grouped = filter.kind.is_none() && filter.case.is_none() && !filter.ticked;
        let case = match &filter.case {
            Some(id) => Some(self.ids_of_case(person, id).await?),
            None => None,
        };
        let mut about = filter.about.clone();
        // Without any id all tasks would be wanted, also for a case of which the person may know nothing.
        about.extend(filter.case.iter().map(CaseId::to_string).chain(case.iter().flatten().cloned()));
        let asking = self.asking(person, &about);
        let asking = TaskQuery { patience, case: case.as_ref(), with_ticked: filter.ticked, is_grouped, ..asking };
        let FoundTasks { mut items, mut others, mut incomplete, .. } = self.find(asking, &sources).await;
        if filter.is_held || after.is_some() {
            others.clear();
        }
        incomplete.extend((!held.is_empty()).then_some(Incomplete::NotServing));
        let is_unconfirmed = !filter.is_held && self.policies.are_people_unconfirmed();
        incomplete.extend(is_unconfirmed.then_some(Incomplete::PeopleUnconfirmed));
        incomplete.extend(is_stale.then_some(Incomplete::NoQuorum));
        items.retain(|item| filter.kind.as_ref().is_none_or(|kind| item.kind.word() == *kind));
        let (tasks, next) = shown::page(items, is_grouped, after, size);
        let tasks = self.views(person, tasks).await?;
        let (others, _) = shown::page(others, false, None, size);
        let others = self.views(person, others).await?;
        incomplete.extend(self.records.visibility.misses_damaged(person).await?.then_some(Incomplete::Damaged));
        Ok(TaskPage { tasks, others, next, incomplete })
    }

    /// The items of which a person is notified. Drafts are the ministry's own work in progress, and are left out.
    pub(crate) async fn to_notify(&self, person: &SpiffeId, patience: Duration) -> FoundTasks {
        let mut sources = self.sources_of(person.role());
        sources.retain(|source| *source != TaskSource::Drafts);
        self.find(TaskQuery { patience, ..self.asking(person, &BTreeSet::new()) }, &sources).await
    }

    fn sources_of(&self, role: Role) -> Vec<TaskSource> {
        use TaskSource as S;
        let has_list = self.agreed_list.ensure_holds_list().is_ok();
        let is_for_role = |source: &TaskSource| match source {
            S::Approvals => matches!(role, Role::Operator | Role::Approver | Role::Policy | Role::Admin),
            S::Ballots | S::Entries | S::Rounds | S::Annulments | S::Gaps | S::Delistings => role == Role::Operator,
            S::Imports | S::Dossiers | S::Inquiries | S::Releases | S::Questions | S::Drafts => role == Role::Operator,
            S::Recalls => matches!(role, Role::Operator | Role::Approver),
            S::Messages | S::Policies | S::Groups => role == Role::Policy,
            S::Certificates => true,
            S::Reviews => role == Role::Auditor,
        };
        S::ALL.iter().copied().filter(|source| is_for_role(source) && (has_list || !reads_list(*source))).collect()
    }

    fn asking<'a>(&self, person: &'a SpiffeId, about: &'a BTreeSet<String>) -> TaskQuery<'a> {
        TaskQuery {
            person,
            own: self.members.member(),
            now: comity_system::now(),
            pending: PendingApprovals::default(),
            patience: Duration::ZERO,
            about,
            case: None,
            with_ticked: false,
            is_grouped: false,
        }
    }

    /// The open items, or else those that were ticked off.
    async fn find(&self, asking: TaskQuery<'_>, sources: &[TaskSource]) -> FoundTasks {
        let TaskQuery { person, about, case, with_ticked, .. } = asking;
        let mut found = FoundTasks::default();
        let is_wanted =
            |item: &Item| (case.is_some() || item.is_about_any(about)) && item.ticked.is_some() == with_ticked;
        let mut fail = |part: TaskSource, error: AppError| {
            tracing::error!(source = part.as_str(), %error, "some tasks cannot be worked out");
            found.incomplete.push(Incomplete::Failed { part });
        };
        let pending = match self.undecided_for(&asking).await {
            Ok(approvals) => PendingApprovals::new(approvals),
            Err(error) => {
                fail(TaskSource::Approvals, error);
                PendingApprovals::default()
            }
        };
        let asking = TaskQuery { pending, ..asking };
        let mut is_comparing = false;
        let mut has_unknown_case = false;
        for (source, read) in sources.iter().zip(join_all(sources.iter().map(|it| self.read(*it, &asking))).await) {
            let read = match (read, case) {
                (Ok(Some(items)), Some(case)) => self.concerning_case(&asking, case, items).await.map(|sorted| {
                    has_unknown_case |= sorted.of_unknown_case.iter().any(is_wanted);
                    Some(sorted.of_case)
                }),
                (read, _) => read,
            };
            match read {
                Ok(Some(items)) => {
                    found.items.extend(items.into_iter().filter(is_wanted));
                    found.sources.resize(found.items.len(), *source);
                }
                Ok(None) => is_comparing = true,
                Err(error) => fail(*source, error),
            }
        }
        if let Some(case) = case {
            match self.open_for_others(&asking, case, &found.items).await {
                Ok(others) => found.others = others,
                Err(error) => fail(TaskSource::Approvals, error),
            }
        }
        let is_unconfirmed = sources.contains(&TaskSource::Questions)
            && self.has_unconfirmed_copies(person).await.unwrap_or_else(|error| {
                fail(TaskSource::Questions, error);
                false
            });
        found.incomplete.extend(is_comparing.then_some(Incomplete::Comparing));
        found.incomplete.extend(has_unknown_case.then_some(Incomplete::CaseUnknown));
        found.incomplete.extend(is_unconfirmed.then_some(Incomplete::CopiesUnconfirmed));
        found
    }

    /// `None` while the official lists are being compared.
    fn read<'a>(&'a self, source: TaskSource, of: &'a TaskQuery) -> BoxFuture<'a, Result<Option<Vec<Item>>, AppError>> {
        Box::pin(async move {
            Ok(Some(match source {
                TaskSource::Approvals => self.waiting_approvals(of, Whose::Own).await?,
                TaskSource::Ballots => self.open_ballots(of),
                TaskSource::Entries => [self.own_entries(of).await?, self.done_by_partners(of).await?].concat(),
                TaskSource::Rounds => self.steps_of_rounds(of).await?,
                TaskSource::Annulments => [self.annulled_records(of).await?, self.annulled_names().await?].concat(),
                TaskSource::Gaps => return self.own_gaps(of).await,
                TaskSource::Imports => self.stale_lists(of).await?,
                TaskSource::Delistings => self.delisting_requests(of).await?,
                TaskSource::Dossiers => self.changed_dossiers(of).await?,
                TaskSource::Inquiries => self.inquiries(of).await?,
                TaskSource::Releases => {
                    let requests = self.release_requests(of).await?;
                    let held = self.records_of_inactive_parties(of).await?;
                    let courts = self.courts_to_tell(of).await?;
                    let paused = self.paused_shares(of).await?;
                    let lost = self.lost_shares(of).await?;
                    let taken_back = self.shares_after_lost_take_backs(of).await?;
                    [requests, courts, held, paused, lost, taken_back, self.recalls_to_follow_up(of).await?].concat()
                }
                TaskSource::Questions => self.questions(of).await?,
                TaskSource::Drafts => self.drafts(of).await?,
                TaskSource::Recalls => [self.printouts(of).await?, self.unfinished_erasures(of).await?].concat(),
                TaskSource::Messages => self.blocked_messages(of).await?,
                TaskSource::Policies => self.expiring_policies(of),
                TaskSource::Reviews => self.unreviewed_quarter(of).await?,
                TaskSource::Groups => self.new_group_members(of).await?,
                TaskSource::Certificates => {
                    [self.older_keys(of).await?, self.unconfirmed_pins(of), self.expiring_certificates(of)].concat()
                }
            }))
        })
    }

    /// Whether a restore hides copies that may be questions or requests. Only those who get counts learn it.
    async fn has_unconfirmed_copies(&self, person: &SpiffeId) -> Result<bool, AppError> {
        let is_any = async |hidden: HiddenMarkings| {
            let partners = self.store.copies().unconfirmed_origins(&hidden).await.map_err(InternalError::Store)?;
            Ok(partners.into_iter().any(|partner| self.members.exchanges_with(partner)))
        };
        // Nearly always there are none, and then no marking needs to be read.
        if !is_any(HiddenMarkings::default()).await? {
            return Ok(false);
        }
        let Some(hidden) = self.policies.uncounted(person).await? else { return Ok(false) };
        is_any(hidden).await
    }
}

const fn reads_list(source: TaskSource) -> bool {
    use TaskSource as S;
    matches!(source, S::Ballots | S::Entries | S::Rounds | S::Annulments | S::Gaps | S::Delistings | S::Dossiers)
}

/// False if a source has no tasks with this word. Ticking off then neither waits for that source nor fails with it.
fn can_have(source: TaskSource, word: &str) -> bool {
    match Tick::ALL.iter().find(|tick| tick.task_word() == word) {
        Some(tick) => source == tick.source(),
        None => (source == TaskSource::Gaps) == (word == "decide_match" || word.parse::<GapKind>().is_ok()),
    }
}

#[cfg(test)]
mod case_tests;
#[cfg(test)]
mod tests;
