//! Where a member holds something on a person, and what a search for a name covers.

crate::words! {
    /// The kind of thing in which a name was found.
    pub enum Place {
        /// One of this member's records.
        OwnRecord = "own-record",
        /// A copy of a partner's record.
        PartnerCopy = "partner-copy",
        /// An entry of the agreed list, with its adopted ballots.
        Entry = "entry",
        /// Any other ballot.
        Ballot = "ballot",
        /// A record of an imported list.
        OfficialList = "official-list",
    } else Unknown = "unknown"
}

crate::words! {
    /// How something that is still stored went out of use.
    pub enum Ended {
        /// This member withdrew the record.
        Withdrawn = "withdrawn",
        /// This member recalled the record.
        Recalled = "recalled",
        /// It has left its list.
        Delisted = "delisted",
        /// The entry was merged into another.
        Merged = "merged",
    }
}

crate::code::codes! {
    /// What a search has read. The counts are of what the reader is cleared for.
    #[derive(thiserror::Error)]
    pub enum Searched {
        #[error("own records ({count}): every text of every version, the conditions on evidence, and who wrote a \
                 request for delisting")]
        OwnRecords = "OWN_RECORDS" { count: u64 },
        #[error("partners' copies ({count}): every text that was released")]
        PartnerCopies = "PARTNER_COPIES" { count: u64 },
        #[error("entries ({count}), also delisted ones: every text of every version, and their measures")]
        Entries = "ENTRIES" { count: u64 },
        #[error("ballots ({count}): the text or statement, and the reasons for holds, objections and the votes that \
                 count")]
        Ballots = "BALLOTS" { count: u64 },
        #[error("records of official lists ({count}), also removed ones: names, aliases and numbers")]
        OfficialRecords = "OFFICIAL_RECORDS" { count: u64 },
    }
}

crate::code::codes! {
    /// What a search does not read.
    #[derive(thiserror::Error)]
    pub enum NotSearched {
        #[error("anything above your clearance")]
        AboveClearance = "ABOVE_CLEARANCE",
        #[error("copies that nobody can open: retained ones that were taken back or replaced, and unconfirmed ones \
                 after a restore")]
        ClosedCopies = "CLOSED_COPIES",
        #[error("approvals, and the reasons for decisions on gaps and matches")]
        Decisions = "DECISIONS",
        #[error("the other fields and the earlier versions of official lists")]
        OfficialTexts = "OFFICIAL_TEXTS",
        #[error("dossiers, exports and backups")]
        Files = "FILES",
        /// Only for those who are cleared for it.
        #[error("what is DAMAGED on this node and cannot be read, so this answer may be incomplete")]
        Damaged = "DAMAGED",
    }
}

impl NotSearched {
    /// INVARIANT: every search names all of these, so that none tells of something hidden.
    pub const ALWAYS: [Self; 5] =
        [Self::AboveClearance, Self::ClosedCopies, Self::Decisions, Self::OfficialTexts, Self::Files];
}
