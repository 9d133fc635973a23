//! The version of the documents that nodes send each other.
//!
//! A node refuses a whole page if one document has an unknown kind, field or value. So each document needs a version, each node names
//! the newest one that it reads, and nothing newer is sent to it.

use std::fmt;
use std::num::NonZeroU32;

use serde::{Deserialize, Serialize};

/// A node that reads one version reads all earlier ones. A partner's version can be newer than [`Self::CURRENT`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct DocumentVersion(NonZeroU32);

impl DocumentVersion {
    /// What a caller reads that opens an exchange without naming a version.
    pub const FIRST: Self = Self(NonZeroU32::MIN);
    /// Adds requests for delisting and their refusals.
    pub const SECOND: Self = Self(Self::FIRST.0.saturating_add(1));
    /// Adds requests for assistance and their replies.
    pub const THIRD: Self = Self(Self::SECOND.0.saturating_add(1));
    /// Adds the dates of links, roles in attacks and who attributed them, events, and translations.
    pub const FOURTH: Self = Self(Self::THIRD.0.saturating_add(1));
    /// What a partner that has never connected is taken to read: that of 0.8.0, the oldest node in a federation.
    pub const OF_UNHEARD_PARTNER: Self = Self::FOURTH;
    /// The newest version that this software reads and writes.
    pub const CURRENT: Self = Self::FOURTH;

    /// `None` for 0.
    pub fn new(number: u32) -> Option<Self> {
        NonZeroU32::new(number).map(Self)
    }

    pub const fn get(self) -> u32 {
        self.0.get()
    }

    /// What a tabling declares for a text of this version. The first version is never written, because released nodes refuse the field.
    pub fn declared(self) -> Option<Self> {
        (self > Self::FIRST).then_some(self)
    }

    /// The first version of the rules under which a tabling may declare this version. Rules 1 and 2 know no declaration.
    ///
    /// INVARIANT: a public text of document version N needs rules N, so that every node can read it before it is tabled. No public text
    /// has version 2 or 3: rules 3 let a tabling declare these, and comity 0.3.0 would stall on such a text.
    pub fn needs_rules(self) -> u32 {
        self.get().max(3)
    }
}

impl fmt::Display for DocumentVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
