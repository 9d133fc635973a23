//! All that can change a share's row. Times and positions arrive with the event, so the rule reads no clock.

use crate::list::EntryId;
use crate::sharing::share_row::row::{ShareCap, StoredShare};
use crate::sharing::share_terms::ShareTerms;
use crate::{RecordId, Timestamp, VersionId};

/// Something that happens to one record and one party.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ShareEvent {
    /// Two people share the record. They have been shown its earlier terms, its conditions and its annulment.
    Share {
        terms: StoredShare,
        at: Timestamp,
        /// The position of the approval that asks for it.
        approval: Option<u64>,
        after_annulment: Option<EntryId>,
        /// The last line about the pair in the file of erasures.
        last_line: Option<ShareLine>,
    },
    /// Two people take the record back from the party. `is_blind` if that may hold what no item shows.
    TakeBack {
        at: Timestamp,
        is_blind: bool,
    },
    /// The file of erasures has a line about the pair that the store lacks. It `is_late` if people have worked with the
    /// restored store since, and the party may have reported.
    Line {
        line: ShareLine,
        at: Timestamp,
        is_late: bool,
    },
    /// The file says that the record was withdrawn or recalled after the backup, and the party has received it before.
    WithdrawnAfterBackup {
        at: Timestamp,
    },
    /// The present version is about to be replaced. A handover or a correction keeps shares, and an edit none.
    Revised {
        keeps_this_share: bool,
        keeps_any_share: bool,
    },
    Withdrawn,
    Recalled,
    Erased,
    /// A grant is erased, and with it its purpose.
    GrantErased {
        grant: RecordId,
        at: Timestamp,
    },
    /// The present version turns out to have been replaced or withdrawn after the backup.
    VersionReplaced,
    /// The store was restored at this time, and the party is not known to have got what the share gives.
    Restored {
        at: Timestamp,
    },
    /// The party proves that it has a version which the store lacks. `grant` is a stored one with the copy's purpose.
    ReportedLostVersion {
        copy: ProvenCopy,
        at: Timestamp,
        grant: Option<RecordId>,
    },
    /// The party proves that it has a version which the store has.
    ReportedStoredVersion {
        copy: ProvenCopy,
        at: Timestamp,
        /// Whether the share gives the party nothing that it does not have.
        is_as_shared: bool,
        /// Whether the present policy does not allow the copy.
        is_ended_by_policy: bool,
    },
    /// The paused share turns out to give the party nothing new.
    Proven,
    /// The policy takes the reported copy from the party.
    EndedByPolicy,
    /// The party is sent the record in place of the reported copy.
    SentAgain,
    Capped(ShareCap),
    Expelled,
    /// A party that is not active is sent the retraction.
    Retracted,
    /// A late file of erasures shows a taking back of which people did not know when they made the share.
    LostTakeBack {
        at: Timestamp,
    },
}

/// What the file of erasures says of a record and one party. The last line about them counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ShareLine {
    /// People have taken it back.
    Ended,
    /// They have shared it again after that, on these terms.
    Renewed { grant: Option<RecordId>, until: Option<Timestamp> },
}

/// A copy that the party has shown with the page that this node signed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProvenCopy {
    pub version: VersionId,
    pub until: Option<Timestamp>,
    pub purpose: Option<String>,
    /// When its page was signed.
    pub sent_at: Timestamp,
}

impl ProvenCopy {
    pub(super) fn terms(&self) -> ShareTerms {
        ShareTerms::new(self.purpose.as_deref(), self.until)
    }
}

/// What the store says of the record and of its approvals when an event happens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreFacts {
    /// The record's present version.
    pub version: VersionId,
    /// Whether the record is withdrawn or recalled.
    pub is_withdrawn: bool,
    /// Whether its present version is known to have been replaced after the backup.
    pub is_replaced: bool,
    /// The position of the newest approval.
    pub newest_approval: u64,
}
