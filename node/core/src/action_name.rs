//! The names of the actions that need two people. A node stores and sends them, and clients choose their sentences by them.

crate::words! {
    pub enum ActionName {
        Share = "share",
        Grant = "grant",
        Custody = "custody",
        Reply = "reply",
        Dossier = "dossier",
        Table = "table",
        Motion = "motion",
        Vote = "vote",
        Withdraw = "withdraw",
        Hold = "hold",
        ExtendHold = "extend_hold",
        LiftHold = "lift_hold",
        Object = "object",
        AttachMeasure = "attach_measure",
        EndMeasure = "end_measure",
        Review = "review",
        Keys = "keys",
        Recall = "recall",
        RecallLost = "recall_lost",
        HoldCopy = "hold_copy",
        CannotComply = "cannot_comply",
        Erase = "erase",
        Policy = "policy",
        Policies = "policies",
        People = "people",
        Pins = "pins",
        DeclareLoss = "declare_loss",
        Set = "set",
    }
}
