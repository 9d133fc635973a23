//! Keeps the node key while nothing can be agreed.

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::list::Command;
use comity_core::messages::reason::Reason;

use crate::approvals::Approvals;
use crate::error::AppError;

impl Approvals {
    /// An annulment after the agreed position is proven with the node keys of that position. With a new key, this node would be missing
    /// from the majority that proves it. Revoking a key needs no approval, and is not prevented.
    pub(super) async fn ensure_node_key_is_free(&self, action: &Action) -> Result<(), AppError> {
        let Action::Command(action @ CommandAction::Keys { .. }) = action else { return Ok(()) };
        let Some(quorum) = self.monitor.quorum().filter(|it| it.is_stalled()) else { return Ok(()) };
        let command = self.ballots.submitter.prepare(action).await?.command;
        if !matches!(command, Command::RotateKeys(rotate) if rotate.node_key.is_some()) {
            return Ok(());
        }
        let problem = format!(
            "the node key cannot be replaced while nothing is agreed ({} of {} nodes are reachable, and {} must \
             countersign): until then, only the present key can prove an annulment or an invitation",
            quorum.reachable,
            quorum.nodes,
            quorum.needed_to_agree()
        );
        Err(AppError::Precondition { reason: Reason::NodeKeyNeeded, problem })
    }
}
