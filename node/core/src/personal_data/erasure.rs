//! What prevents the erasure of an own record, and what an erasure leaves behind.

use serde::{Deserialize, Serialize};

use crate::list::{BallotId, EntryId};
use crate::sharing::dossier::Addressee;
use crate::{MemberId, RecordId};

crate::values::code::codes! {
    /// Why a record cannot be erased now. The English text ends with what to do.
    #[derive(thiserror::Error)]
    pub enum ErasureObstacle {
        #[error("ballot {:.10} on it is open: withdraw it, or wait for the decision", .ballot.to_string())]
        OpenBallot = "OPEN_BALLOT" { ballot: BallotId },
        #[error("the listed entry {entry} rests on it: the members must first delist that, or replace and erase \
                 this text")]
        ListedEntry = "LISTED_ENTRY" { entry: EntryId },
        /// It is evidence on a listed entry or an open ballot, or an incident of such evidence.
        #[error("it is evidence for {}: withdraw or recall it first", .entry.as_ref().map_or(
            "an open ballot".to_owned(), |entry| format!("the listed entry {entry}")
        ))]
        EvidenceInUse = "EVIDENCE_IN_USE" { entry: Option<EntryId> },
        #[error("approval {approval} is waiting: have it decided or withdrawn first")]
        WaitingApproval = "WAITING_APPROVAL" { approval: String },
        #[error("it is an exhibit of the approved dossier {approval}: recall it, so that this cannot be written")]
        WritableDossier = "WRITABLE_DOSSIER" { approval: String },
        #[error("it is new or recalled evidence for the dossier {approval}: tell that authority, and tick the task off")]
        UntoldAuthority = "UNTOLD_AUTHORITY" { approval: String },
        #[error("it has gone to a partner or into a dossier: recall it first")]
        NotRecalled = "NOT_RECALLED",
        #[error("{party} has not answered its recall: wait for the answer, or overrule {party}")]
        Unanswered = "UNANSWERED" { party: MemberId },
        /// It is the recall of that record, or has the terms on which a party holds it.
        #[error("it is the recall or an onward release of {record}: erase that record")]
        PartOf = "PART_OF" { record: RecordId },
    }
}

crate::values::code::codes! {
    /// Something that an erasure does not remove.
    #[derive(thiserror::Error)]
    pub enum ErasureResidue {
        #[error("{party} retains a copy")]
        Retained = "RETAINED" { party: MemberId },
        #[error("{party} cannot comply with the recall, so a copy exists")]
        CannotComply = "CANNOT_COMPLY" { party: MemberId },
        #[error("{party} has not answered a recall, and may still have a copy")]
        Unanswered = "UNANSWERED" { party: MemberId },
        #[error("the backups of partners that destroyed it, for up to {days} days after their answers")]
        PartnersBackups = "PARTNERS_BACKUPS" { days: u32 },
        #[error("the dossier for {to}: you must tell that authority yourselves")]
        Dossier = "DOSSIER" { to: Addressee },
        #[error("the published text of the entry {entry}")]
        Entry = "ENTRY" { entry: EntryId },
        #[error("its ballots in the members' log, with their statements and the reasons for votes")]
        Ballots = "BALLOTS",
        #[error("the record {record}, which refers to it or to its entry. A search for the name may no longer find it")]
        Record = "RECORD" { record: RecordId },
        /// This appears only in a preview, because released clients refuse an approval whose details have it.
        #[error("the approval {approval}, which refers to it or to its entry")]
        Approval = "APPROVAL" { approval: String },
        #[error("the records that refer to it, which its preview still names, and other records, official lists, \
                 exports and printouts that have the same name")]
        OtherSources = "OTHER_SOURCES",
        #[error("its id, its marking, its entries in the access log, and the reason for this erasure")]
        Traces = "TRACES",
        #[error("a digest of its spreadsheet key and the dismissal of its gap, if it has these. Colleagues who are \
                 cleared for the draft see the name in that dismissal. For the others, the gap stays open")]
        Dismissal = "DISMISSAL",
        #[error("this node's backups, for up to {days} days")]
        Backups = "BACKUPS" { days: u32 },
        #[error("its encrypted rows in PostgreSQL's files, which can be read until the database key is rotated")]
        DatabaseServer = "DATABASE_SERVER",
        #[error("its encrypted rows in national.db-wal, until the program that reads national.db has ended")]
        WriteAheadLog = "WRITE_AHEAD_LOG",
    }
}

crate::values::code::serialized_as_raw!(ErasureResidue);

/// What becomes of one of several records that are erased together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlannedErasure {
    pub record: RecordId,
    /// The parties that must first answer that they have destroyed it.
    pub parties: Vec<MemberId>,
    /// The authorities that must first be told of its recall.
    pub authorities: Vec<Addressee>,
    /// Whether the record has changed, has an obstacle, or is kept by a party. It is then not erased, and becomes a
    /// task.
    pub is_stopped: bool,
    /// Why it is stopped, if the node says so. It is sent beside the JSON.
    #[serde(skip)]
    pub stop: Option<ErasureStop>,
}

crate::words! {
    /// Why one of several records is not erased.
    pub enum ErasureStop {
        /// It has a newer version than the one that the author saw.
        Changed = "changed",
        /// It is in use, for example by a ballot or an approval.
        InUse = "in_use",
        /// A party has answered that a copy remains.
        Kept = "kept",
        /// It is in a dossier that the author of the request is not cleared for.
        InDossier = "in_dossier",
    }
}

impl ErasureResidue {
    /// Whether people get a line for it. One line, that of `OtherSources`, stands for what every erasure leaves.
    pub const fn has_own_line(&self) -> bool {
        !matches!(self, Self::Traces | Self::Backups { .. })
    }

    /// Whether it is a copy at a partner or an authority.
    pub const fn is_outside_copy(&self) -> bool {
        matches!(
            self,
            Self::Retained { .. } | Self::CannotComply { .. } | Self::Unanswered { .. } | Self::Dossier { .. }
        )
    }
}
