//! The ways in which a link can be cut.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cut {
    /// Nothing passes.
    Both,
    /// Nothing passes from the first to the second.
    OneWay,
    /// Everything waits.
    Stalled,
    /// The second refuses connections from the first, but can still reach the first.
    Refused,
}
