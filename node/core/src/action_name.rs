//! The names of the actions that need two people. A node stores and sends them, and clients choose their sentences by them.

/// Makes [`ActionName`] from its variants and their texts.
macro_rules! action_names {
    ($($name:ident = $text:literal,)*) => {
        /// The name of an action that needs two people.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum ActionName {
            $($name,)*
        }

        impl ActionName {
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// The text that is stored and sent.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                }
            }
        }
    };
}

action_names! {
    Share = "share",
    Grant = "grant",
    Custody = "custody",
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
    Policy = "policy",
    Policies = "policies",
    People = "people",
    DeclareLoss = "declare_loss",
    Set = "set",
}

impl ActionName {
    /// `None` for an action that this version does not know.
    pub fn from_text(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|name| name.as_str() == text)
    }
}
