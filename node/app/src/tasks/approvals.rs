//! The tasks that approvals give: to decide them, to withdraw those that were overtaken, and to undo those that
//! took effect after their refusal.

use comity_core::approvals::action::{Action, CommandAction, RecallAction};
use comity_core::list::{BallotId, BallotState, EntryId, ListState};
use comity_core::messages::task::{Remedy, TaskKind, Tick};
use comity_core::{MemberId, Role};
use comity_store::approvals::ApprovalState;

use crate::approvals::view::UndecidedApproval;
use crate::error::AppError;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

/// Whose tasks are wanted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Whose {
    Own,
    /// The tasks of the person's colleagues.
    Others,
}

impl TaskServices {
    pub(super) async fn waiting_approvals(&self, of: &TaskQuery<'_>, whose: Whose) -> Result<Vec<Item>, AppError> {
        let is_own = whose == Whose::Own;
        let mut items = Vec::new();
        for undecided in &of.pending.approvals {
            if undecided.approval.state == ApprovalState::Pending && may_decide(undecided, of) == is_own {
                items.push(self.item_to_decide(undecided, of).await?);
            }
        }
        for undecided in of.pending.dead.iter().filter(|undecided| is_requested_by(undecided, of) == is_own) {
            items.push(self.item_of(TaskKind::WithdrawRequest, undecided, of).await?.notified("overtaken"));
        }
        if is_own && of.person.role() == Role::Operator {
            items.extend(self.late_requests(of).await?);
        }
        Ok(items)
    }

    async fn late_requests(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut items = Vec::new();
        for (refused, commands) in self.approvals.late_requests(of.person).await? {
            let mut to_undo = Vec::new();
            for command in &commands {
                let Some(in_log) = self.ballots.planner.accepted(command).await? else { continue };
                to_undo.extend(self.agreed_list.consensus().read(|list| remedy(list, of.own, command, in_log.hash)));
            }
            let Some(&(remedy, first)) = to_undo.first() else { continue };
            let approval = refused.approval.id.clone();
            // More items of a set can commit after a tick.
            let key = format!("{approval}/{}", commands.len());
            let kind = TaskKind::UndoLateRequest { approval, remedy, ballot: first.filter(|_| to_undo.len() == 1) };
            items.push(Item { keys: vec![format!("late/{key}")], tick_keys: vec![key], ..item(kind, &refused) });
        }
        self.with_ticks(Tick::LateRequestKept, of, items).await
    }

    async fn item_to_decide(&self, undecided: &UndecidedApproval, of: &TaskQuery<'_>) -> Result<Item, AppError> {
        let UndecidedApproval { approval, action, .. } = undecided;
        let is_interrupted = matches!(action, Action::Set(_)) && approval.outcome.is_some();
        let (kind, key) = match is_interrupted {
            true => (TaskKind::ContinueSet, "interrupted"),
            false => (TaskKind::Approve, "approval"),
        };
        let item = self.item_of(kind, undecided, of).await?;
        Ok(item.notified(key).due(self.approvals.deadline(of.person, approval, action).await?))
    }

    /// The item for an approval. Two kinds of action name their case only through another stored record, which is read
    /// only if a case is asked for.
    async fn item_of(
        &self,
        kind: TaskKind,
        undecided: &UndecidedApproval,
        of: &TaskQuery<'_>,
    ) -> Result<Item, AppError> {
        let item = item(kind, undecided);
        match &undecided.action {
            _ if of.case.is_none() => Ok(item),
            Action::Recall(RecallAction::CannotComply { .. }) => Ok(item.also_about(undecided.basis.newest.keys())),
            Action::Recall(RecallAction::EraseReasons { review, .. }) => {
                let found = self.approvals.reasons_of_review(of.person, review).await?;
                Ok(item.also_about(found.iter().flat_map(|found| found.reasons.entries.keys())))
            }
            _ => Ok(item),
        }
    }
}

/// How a committed command with this hash is undone, and on which ballot. `None` if it has no effect any more.
fn remedy(
    list: &ListState,
    member: MemberId,
    command: &CommandAction,
    hash: BallotId,
) -> Option<(Remedy, Option<BallotId>)> {
    let (remedy, id) = match command {
        CommandAction::Table { .. } | CommandAction::Motion { .. } => (Remedy::WithdrawBallot, hash),
        CommandAction::Vote { ballot, .. } => (Remedy::CorrectVote, *ballot),
        _ => return Some((Remedy::Check, command.about().ballot)),
    };
    let ballot = list.ballot(&id)?;
    let is_undone = match remedy {
        Remedy::CorrectVote => ballot.votes.get(&member).map(|vote| vote.command) != command.command_id(),
        _ => matches!(ballot.state, BallotState::Withdrawn | BallotState::Rejected(_)),
    };
    // A ballot that has closed is beyond both remedies, and people must know all the more.
    let remedy = if ballot.state == BallotState::Open { remedy } else { Remedy::Check };
    (!is_undone).then_some((remedy, Some(id)))
}

/// Nobody approves their own requests.
fn may_decide(UndecidedApproval { approval, .. }: &UndecidedApproval, of: &TaskQuery) -> bool {
    of.person.role() == Role::Approver && !approval.author.is_same_person(of.person)
}

/// Only the role that has made a request can make it again.
fn is_requested_by(UndecidedApproval { approval, .. }: &UndecidedApproval, of: &TaskQuery) -> bool {
    approval.author.is_same_person(of.person) && approval.author.role() == of.person.role()
}

fn item(kind: TaskKind, undecided: &UndecidedApproval) -> Item {
    let UndecidedApproval { approval, action, basis, .. } = undecided;
    let commands = action.commands();
    let item = Item::new(kind, &approval.id)
        .also_about(action.records())
        .also_about(commands.iter().filter_map(|command| command.about().ballot))
        .also_about(commands.iter().flat_map(entries_of).chain(action.about().entry));
    Item { marking: basis.marking(), ..item.named(Name::Approval(Box::new(undecided.clone()))) }
}

fn entries_of(command: &CommandAction) -> Vec<EntryId> {
    match command {
        CommandAction::Motion { motion, .. } => motion.entries().cloned().collect(),
        other => other.about().entry.into_iter().collect(),
    }
}
