//! An approver's tasks.

use comity_core::action::Action;
use comity_core::task::{Deadline, TaskKind};
use comity_store::approvals::ApprovalState;

use crate::approvals::view::{Undecided, ballot_due};
use crate::tasks::item::{Item, Name};
use crate::tasks::rooms::{Asking, Rooms};

impl Rooms {
    /// Nobody approves their own requests.
    pub(super) fn approvals_to_decide(&self, of: &Asking) -> Vec<Item> {
        let is_to_decide = |it: &&Undecided| {
            it.approval.state == ApprovalState::Pending && !it.approval.author.is_same_person(of.person)
        };
        of.pending.approvals.iter().filter(is_to_decide).map(|undecided| self.approval_item(undecided)).collect()
    }

    fn approval_item(&self, undecided: &Undecided) -> Item {
        let Undecided { approval, action, basis } = undecided;
        let commands: Vec<_> = action.commands().iter().map(|command| command.about()).collect();
        let ballots = || commands.iter().filter_map(|about| about.ballot);
        let due = self.agreed_list.consensus().read(|list| ballot_due(list, action));
        let (kind, key, expires) = match (action, &approval.outcome) {
            (Action::Set(_), Some(_)) => (TaskKind::ContinueSet, "interrupted", None),
            _ => (TaskKind::Approve, "approval", Some(approval.expires)),
        };
        let item = Item::new(kind, &approval.id)
            .notified(key)
            .due(due.into_iter().chain(expires).min().map(Deadline::At))
            .also_about(action.records())
            .also_about(ballots())
            .also_about(commands.iter().filter_map(|about| about.entry.as_ref()).chain(&action.about().entry));
        Item { marking: basis.marking(), ..item.named(Name::Approval(Box::new(undecided.clone()))) }
    }
}
