//! Where a member holds something on a person, and what a search for a name covers.

pub mod inventory;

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
        /// A request for a second person's approval, decided or not.
        Approval = "approval",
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

crate::values::code::codes! {
    /// What a search has read. The counts are of what the reader is cleared for.
    #[derive(thiserror::Error)]
    pub enum Searched {
        #[error("own records ({count}): every text of every version, the conditions on evidence, who wrote a \
                 request for delisting, and the answers to recalls")]
        OwnRecords = "OWN_RECORDS" { count: u64 },
        #[error("partners' copies ({count}): every text that was released, also in retained copies")]
        PartnerCopies = "PARTNER_COPIES" { count: u64 },
        #[error("entries ({count}), also delisted ones: every text of every version, and their measures")]
        Entries = "ENTRIES" { count: u64 },
        #[error("ballots ({count}): the text or statement, and the reasons for holds, objections and the votes that \
                 count")]
        Ballots = "BALLOTS" { count: u64 },
        #[error("records of official lists ({count}), also removed ones: names, aliases and numbers")]
        OfficialRecords = "OFFICIAL_RECORDS" { count: u64 },
        #[error("approvals ({count}), also decided ones: what was requested, and the reason for a refusal")]
        Approvals = "APPROVALS" { count: u64 },
    }
}

crate::values::code::codes! {
    /// What a search does not read.
    #[derive(thiserror::Error)]
    pub enum NotSearched {
        #[error("anything above your clearance")]
        AboveClearance = "ABOVE_CLEARANCE",
        #[error("what is filed under an entry whose text was erased: search for that entry's number")]
        UnderErasedEntries = "UNDER_ERASED_ENTRIES",
        #[error("other spellings of an annulled subject; annulments before the upgrade to 0.9.0, or lost with \
            a database, which have no digests")]
        EarlierAnnulments = "EARLIER_ANNULMENTS",
        #[error("copies that nobody can open: retained ones after a recall, and unconfirmed ones after a restore; \
                 and the court and case of a partner's former consent")]
        ClosedCopies = "CLOSED_COPIES",
        #[error("the scope, and the reasons for decisions on gaps and matches")]
        Decisions = "DECISIONS",
        #[error("the other fields and the earlier versions of official lists")]
        OfficialTexts = "OFFICIAL_TEXTS",
        #[error("dossiers, exports and backups")]
        Files = "FILES",
        #[error("policies, markings, groups of partners, the table of people, pinned keys, and approvals that your \
                 role cannot read")]
        Administration = "ADMINISTRATION",
        #[error("the access log, which has each dossier's authority; and in the members' log, replaced votes and \
                 refused commands")]
        Logs = "LOGS",
        #[error("the ids of requests and their stored answers, and digests of removed details and names")]
        Bookkeeping = "BOOKKEEPING",
        /// Only for those who are cleared for it.
        #[error("what is DAMAGED on this node and cannot be read, so this answer may be incomplete")]
        Damaged = "DAMAGED",
        /// Those that the reader may know of, whatever name was searched for.
        #[error(
            "{} that you retain after a recall, and that nobody can open: see comity recall list",
            crate::counted(*count, "record")
        )]
        RetainedCopies = "RETAINED_COPIES" { count: u64 },
    }
}
