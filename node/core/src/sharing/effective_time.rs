//! When a change of what a partner sees takes effect.

use serde::Serialize;

use crate::Timestamp;

/// When a change takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EffectiveTime {
    Now,
    /// A rule ends then.
    At(Timestamp),
    /// The party is suspended or expelled, and keeps what it has until then.
    OnReadmission,
}
