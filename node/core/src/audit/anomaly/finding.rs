//! The findings of the rules.

use std::fmt;

use serde::{Serialize, Serializer};

use crate::audit::anomaly::rules::Rule;
use crate::members::member::MemberId;
use crate::members::spiffe::SpiffeId;
use crate::values::count::counted;
use crate::values::timestamp::Timestamp;

/// The most identities that a rule remembers.
pub const IDENTITIES_MAX: usize = 10_000;
/// The most accesses in one window. Thresholds must not be higher.
pub const WINDOW_MAX: usize = 10_000;
/// The most leaves that a finding names.
pub const LEAVES_MAX: usize = 20;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Identity {
    Id(SpiffeId),
    /// A member or recipient.
    Party(MemberId),
    /// The address of an unknown caller.
    Source(String),
}

impl fmt::Display for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Id(id) => write!(f, "{id}"),
            Self::Party(party) => write!(f, "{party}"),
            Self::Source(source) => f.write_str(source),
        }
    }
}

/// Its serialized form is what `comity audit anomalies` prints.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    pub rule: Rule,
    #[serde(serialize_with = "as_text")]
    pub who: Identity,
    /// The time of the first access.
    pub from: Timestamp,
    pub to: Timestamp,
    /// The greatest number in one window.
    pub count: u64,
    /// For a rule that counts records: the same number without those of which only a title or a name was shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub texts: Option<u64>,
    pub threshold: u64,
    /// The first leaves that show it, at most [`LEAVES_MAX`].
    pub leaves: Vec<u64>,
    pub last_leaf: u64,
    /// A description in one sentence.
    pub sentence: String,
}

impl Finding {
    /// Whether it would be no finding without the titles and names. A list shows many of those at a glance.
    pub fn rests_on_titles(&self) -> bool {
        self.texts.is_some_and(|texts| texts <= self.threshold)
    }

    /// The sentence, and how little was read if it rests on titles.
    pub fn in_words(&self) -> String {
        match self.texts.filter(|_| self.rests_on_titles()) {
            Some(texts) => format!("{} ({texts} with their texts, the others by title)", self.sentence),
            None => self.sentence.clone(),
        }
    }
}

fn as_text<S: Serializer>(value: &impl fmt::Display, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(value)
}

/// A duration in its largest whole unit.
pub(super) fn span(micros: i64) -> String {
    let seconds = micros / 1_000_000;
    match seconds {
        s if s != 0 && s % 86_400 == 0 => counted(s / 86_400, "day"),
        s if s != 0 && s % 3_600 == 0 => counted(s / 3_600, "hour"),
        s if s != 0 && s % 60 == 0 => counted(s / 60, "minute"),
        s => counted(s, "second"),
    }
}
