//! The kinds of approvals, as they are stored and listed.

use std::fmt;
use std::str::FromStr;

/// Makes [`ApprovalKind`] from its variants and their texts.
macro_rules! approval_kinds {
    ($($(#[$description:meta])* $kind:ident = $text:literal,)*) => {
        /// The kinds of actions that need a second person.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum ApprovalKind {
            $($(#[$description])* $kind,)*
        }

        impl ApprovalKind {
            pub const ALL: [Self; [$($text),*].len()] = [$(Self::$kind),*];
            /// All texts, with commas between them.
            const TEXTS: &str = concat!($(", ", $text),*).split_at(", ".len()).1;

            /// The text that is stored and shown.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$kind => $text,)*
                }
            }
        }
    };
}

approval_kinds! {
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
    /// Recall a record, or decide how this member answers recalls.
    Recall = "recall",
    /// Declare what the access log lost.
    Restore = "restore",
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected one of {}", ApprovalKind::TEXTS)]
pub struct InvalidApprovalKind;

impl FromStr for ApprovalKind {
    type Err = InvalidApprovalKind;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == text).ok_or(InvalidApprovalKind)
    }
}

impl fmt::Display for ApprovalKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_kind_is_refused_with_the_known_ones() {
        let known = ApprovalKind::ALL.map(ApprovalKind::as_str).join(", ");
        assert_eq!("dance".parse::<ApprovalKind>().unwrap_err().to_string(), format!("expected one of {known}"));
    }
}
