//! The tasks that approvals give: to decide them, or to withdraw those that were overtaken.

use comity_core::Role;
use comity_core::action::Action;
use comity_core::task::{Deadline, TaskKind};
use comity_store::approvals::ApprovalState;

use crate::approvals::view::{Undecided, ballot_due};
use crate::tasks::item::{Item, Name};
use crate::tasks::rooms::{Asking, Rooms};

impl Rooms {
    pub(super) fn waiting_approvals(&self, of: &Asking) -> Vec<Item> {
        let to_decide = of.pending.approvals.iter().filter(|it| is_to_decide(it, of));
        let to_withdraw = of.pending.dead.iter().filter(|it| is_requested_by(it, of));
        let to_withdraw = to_withdraw.map(|it| item(TaskKind::WithdrawRequest, it).notified("overtaken"));
        to_decide.map(|undecided| self.item_to_decide(undecided)).chain(to_withdraw).collect()
    }

    fn item_to_decide(&self, undecided: &Undecided) -> Item {
        let Undecided { approval, action, .. } = undecided;
        let due = self.agreed_list.consensus().read(|list| ballot_due(list, action));
        let is_interrupted = matches!(action, Action::Set(_)) && approval.outcome.is_some();
        let (kind, key, expires) = match is_interrupted {
            true => (TaskKind::ContinueSet, "interrupted", None),
            false => (TaskKind::Approve, "approval", Some(approval.expires)),
        };
        item(kind, undecided).notified(key).due(due.into_iter().chain(expires).min().map(Deadline::At))
    }
}

/// Nobody approves their own requests.
fn is_to_decide(Undecided { approval, .. }: &Undecided, of: &Asking) -> bool {
    of.person.role() == Role::Approver
        && approval.state == ApprovalState::Pending
        && !approval.author.is_same_person(of.person)
}

/// Only the role that has made a request can make it again.
fn is_requested_by(Undecided { approval, .. }: &Undecided, of: &Asking) -> bool {
    approval.author.is_same_person(of.person) && approval.author.role() == of.person.role()
}

fn item(kind: TaskKind, undecided: &Undecided) -> Item {
    let Undecided { approval, action, basis, .. } = undecided;
    let commands: Vec<_> = action.commands().iter().map(|command| command.about()).collect();
    let item = Item::new(kind, &approval.id)
        .also_about(action.records())
        .also_about(commands.iter().filter_map(|about| about.ballot))
        .also_about(commands.iter().filter_map(|about| about.entry.as_ref()).chain(&action.about().entry));
    Item { marking: basis.marking(), ..item.named(Name::Approval(Box::new(undecided.clone()))) }
}
