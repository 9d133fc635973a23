//! Who has a record of this member. That follows from what was sent and acknowledged, never from today's policy.

use crate::members::member::MemberId;
use crate::records::record::VersionId;
use crate::sharing::release::ReleaseLevel;
use crate::values::timestamp::Timestamp;

/// A copy that a party has, or may have. While a change is on its way, a party can be the holder of two.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Holder {
    pub party: MemberId,
    pub version: VersionId,
    /// Whether this node's store has lost that version.
    pub is_lost_version: bool,
    /// How much of it was sent.
    pub view: ReleaseLevel,
    /// When it was sent.
    pub since: Timestamp,
    pub state: HolderState,
}

crate::words! {
    /// What is known of a copy that was sent.
    pub enum HolderState {
        /// The party's node has acknowledged it.
        Acknowledged = "acknowledged",
        /// It was sent, and is not acknowledged. It counts as held.
        Sent = "sent",
        /// Its retraction waits or was sent, and is not acknowledged. It counts as held.
        Retracting = "retracting",
        /// The party has answered the recall that a copy remains.
        Retained = "retained",
    } else Unknown = "unknown"
}

crate::words! {
    /// What a restore of this node's store has left open about a record that the store still has.
    pub enum AfterRestore {
        /// It was withdrawn or recalled after the backup. The parties have lost their shares.
        Withdrawn = "withdrawn",
        /// It was changed after the backup, and nobody has saved it again. The parties have lost their shares.
        Replaced = "replaced",
        /// The parties have a version that the store has lost.
        LostVersion = "lost_version",
        /// The parties have the present version by a share that the store has lost.
        LostShare = "lost_share",
        /// The parties had the present version, and the policy has taken it from them.
        EndedByPolicy = "ended_by_policy",
        /// The share is paused, because the parties have another version, other terms or another view than it gives.
        HeldOtherwise = "held_otherwise",
        /// The share is paused, because the parties have not shown that they have the record.
        NotHeld = "not_held",
    } else Unknown = "unknown"
}

impl AfterRestore {
    /// Whether only the party's report shows on which terms it had the present version.
    pub const fn has_reported_terms(self) -> bool {
        matches!(self, Self::LostShare | Self::EndedByPolicy)
    }
}

impl Holder {
    /// Whether the party's people may be able to open it.
    pub fn can_read(&self) -> bool {
        self.state != HolderState::Retained
    }
}
