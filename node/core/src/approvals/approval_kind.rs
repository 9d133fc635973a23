//! The kinds of approvals, as they are stored and listed.

crate::words! {
    /// The kinds of actions that need a second person.
    pub enum ApprovalKind {
        /// Share records with parties.
        Share = "share",
        /// Table a proposal for a decision by the members.
        Table = "table",
        /// Vote.
        Vote = "vote",
        /// Put a policy for a partner into force.
        Policy = "policy",
        /// Withdraw a proposal or a motion.
        Withdraw = "withdraw",
        /// Table a motion that comes from no proposal.
        Motion = "motion",
        /// Place a hold: silence does not count as consent while it lasts.
        Hold = "hold",
        /// Agree to extend another member's hold.
        ExtendHold = "extend_hold",
        /// Lift the member's own hold.
        LiftHold = "lift_hold",
        /// Object to a ballot by silence.
        Object = "object",
        /// Attach or end a national measure.
        Measure = "measure",
        /// Record that an entry was reviewed.
        Review = "review",
        /// Change the member's own keys and people.
        Keys = "keys",
        /// Allow or refuse the onward release of a record.
        Grant = "grant",
        /// Recall a record, take records back from a party, or decide how this member answers recalls.
        Recall = "recall",
        /// Declare what the access log lost.
        Restore = "restore",
        /// Give records to an authority outside the federation.
        Dossier = "dossier",
        /// Erase an own record.
        Erase = "erase",
    }
}

impl ApprovalKind {
    /// Whether its actions go to the members' log. Other nodes can then hold one that is not decided yet.
    pub const fn goes_to_log(self) -> bool {
        match self {
            Self::Table
            | Self::Vote
            | Self::Withdraw
            | Self::Motion
            | Self::Hold
            | Self::ExtendHold
            | Self::LiftHold
            | Self::Object
            | Self::Measure
            | Self::Review
            | Self::Keys => true,
            Self::Share | Self::Policy | Self::Grant | Self::Recall | Self::Restore | Self::Dossier | Self::Erase => {
                false
            }
        }
    }
}
