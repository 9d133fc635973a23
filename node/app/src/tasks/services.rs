//! What the sources of tasks read: the other services, and who is asking.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_core::approvals::action::{Action, CommandAction, RecallAction, RecordAction};
use comity_core::list::{BallotId, EntryId};
use comity_core::messages::task::Tick;
use comity_core::{MemberId, RecordId, SpiffeId, Timestamp};
use comity_store::NationalStore;

use crate::access_log::AccessLog;
use crate::agreed_list::AgreedList;
use crate::approvals::Approvals;
use crate::approvals::view::UndecidedApproval;
use crate::ballots::services::BallotServices;
use crate::delistings::Delistings;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::inquiries::Inquiries;
use crate::members::Members;
use crate::monitor::NodeMonitor;
use crate::official_lists::OfficialLists;
use crate::onward::OnwardReleases;
use crate::pins::PinnedKeys;
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::records::services::RecordServices;
use crate::records::visibility::approval_basis::ApprovalBasis;
use crate::tasks::item::Item;

/// The services from which tasks are derived.
pub struct TaskServices {
    pub(crate) store: NationalStore,
    pub(crate) access_log: AccessLog,
    pub(crate) members: Members,
    pub(crate) monitor: NodeMonitor,
    pub(crate) agreed_list: AgreedList,
    pub(crate) policies: Policies,
    pub(crate) pins: PinnedKeys,
    pub(crate) records: RecordServices,
    pub(crate) delistings: Delistings,
    pub(crate) inquiries: Inquiries,
    pub(crate) onward: OnwardReleases,
    pub(crate) dossiers: Dossiers,
    pub(crate) ballots: BallotServices,
    pub(crate) recalls: Recalls,
    pub(crate) approvals: Approvals,
    pub(crate) official_lists: OfficialLists,
}

impl TaskServices {
    /// Adds to the items of a tick who has ticked them off.
    pub(super) async fn with_ticks(
        &self,
        tick: Tick,
        of: &TaskQuery<'_>,
        mut items: Vec<Item>,
    ) -> Result<Vec<Item>, AppError> {
        if items.iter().any(|item| item.kind.tick() == Some(tick)) {
            let ticks = self.store.ticks().of(tick, of.person).await.map_err(InternalError::Store)?;
            for item in items.iter_mut().filter(|item| item.kind.tick() == Some(tick)) {
                let all: Option<Vec<_>> = item.tick_keys.iter().map(|key| ticks.get(key)).collect();
                item.ticked = all.and_then(|all| all.into_iter().max_by_key(|ticked| ticked.at)).cloned();
            }
        }
        Ok(items)
    }
}

/// One question for a person's tasks.
pub(super) struct TaskQuery<'a> {
    pub(super) person: &'a SpiffeId,
    pub(super) own: MemberId,
    pub(super) now: Timestamp,
    pub(super) pending: PendingApprovals,
    /// How long to wait for the comparison with official lists.
    pub(super) patience: Duration,
    /// The ids that are asked for, if any are. A source may leave out what can concern none of them.
    pub(super) about: &'a BTreeSet<String>,
    /// The ids in `about` that belong to a case. Records that refer to them are wanted, too.
    pub(super) case: Option<&'a BTreeSet<String>>,
    /// Whether items that were ticked off are wanted. Otherwise a source may leave them out.
    pub(super) with_ticked: bool,
    /// Whether like items are joined to one task. A source may then let one item count for many.
    pub(super) is_grouped: bool,
}

/// The undecided approvals that the person may see, and what they would settle. A task without a deadline is left out
/// while only its approval is missing, and returns if that is refused, expires or is overtaken.
#[derive(Default)]
pub(super) struct PendingApprovals {
    pub(super) approvals: Vec<UndecidedApproval>,
    /// The pending approvals that can never be carried out. They do not settle any task.
    pub(super) dead: Vec<UndecidedApproval>,
    /// The records that would be shared or tabled.
    pub(super) sent: BTreeSet<RecordId>,
    pub(super) voted: BTreeSet<BallotId>,
    /// The entries that would get a measure.
    pub(super) measured: BTreeSet<EntryId>,
    /// The entries for which an amendment would be tabled.
    pub(super) amended: BTreeSet<EntryId>,
    /// The records that would be recalled, or taken back from a party.
    pub(super) taken_back: BTreeSet<RecordId>,
    /// The requests for onward release that would be answered.
    pub(super) answered: BTreeSet<RecordId>,
    /// The partners that would get a new policy.
    pub(super) policies: BTreeSet<MemberId>,
}

impl PendingApprovals {
    pub(super) fn new(undecided: Vec<UndecidedApproval>) -> Self {
        let (dead, approvals): (Vec<_>, Vec<_>) = undecided.into_iter().partition(|it| it.lapse.is_some());
        let mut pending = Self::default();
        // An interrupted set never expires, and may have struck or failed the item.
        let settles =
            |it: &&UndecidedApproval| it.approval.outcome.is_none() || matches!(it.action, Action::Command(_));
        for UndecidedApproval { action, basis, .. } in approvals.iter().filter(settles) {
            match action {
                Action::Policy(_) => pending.policies.extend(action.act().parties),
                Action::Record(RecordAction::Grant { grant, .. }) => pending.answered.extend(grant.request),
                Action::Record(RecordAction::Share { .. }) => pending.sent.extend(action.records()),
                Action::Command(_) | Action::Set(_) => action.commands().iter().for_each(|it| pending.add(it, basis)),
                Action::Recall(RecallAction::Recall { .. } | RecallAction::TakeBack(_)) => {
                    pending.taken_back.extend(action.records());
                }
                // A request for assistance has a deadline, and stays a task. The others settle none.
                Action::Record(RecordAction::Reply(_) | RecordAction::Dossier(_) | RecordAction::Custody { .. })
                | Action::Record(RecordAction::Correction(_))
                | Action::Recall(_)
                | Action::Pins(_)
                | Action::Log(_) => {}
            }
        }
        Self { approvals, dead, ..pending }
    }

    fn add(&mut self, command: &CommandAction, basis: &ApprovalBasis) {
        // A set can still be approved when one of its drafts was edited, but that draft is not tabled by it.
        if let CommandAction::Table { proposal, version, amends, .. } = command
            && basis.newest.get(proposal) == Some(version)
        {
            self.sent.insert(*proposal);
            self.amended.extend(amends.clone());
        }
        if let CommandAction::AttachMeasure { entry, .. } = command {
            self.measured.insert(entry.clone());
        }
        if let CommandAction::Vote { ballot, .. } = command {
            self.voted.insert(*ballot);
        }
    }
}
