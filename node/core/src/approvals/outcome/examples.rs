//! Outcomes for the tests of everything that words them.

#![allow(clippy::unwrap_used, reason = "only tests use it")]

use crate::approvals::outcome::{BallotAfter, NodeAfterLoss, NotInForce, Outcome, PartlyHidden};
use crate::list::{BallotOutcome, Choice, EntryId, MeasureId};
use crate::members::member::MemberId;
use crate::messages::reason::Reason;
use crate::personal_data::erasure::ErasureResidue;
use crate::records::record::RecordId;
use crate::sharing::no_access::NoAccess;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

impl Outcome {
    /// One of each code.
    pub fn examples() -> Vec<Self> {
        let record: RecordId = "FR-P-0000000000000000".parse().unwrap();
        let [party, ca, gb]: [MemberId; 3] = ["DE", "CA", "GB"].map(|code| code.parse().unwrap());
        let (entry, measure): (EntryId, MeasureId) = ("CW-2026-0001".parse().unwrap(), "12".parse().unwrap());
        let (id, day, choice) = (Hex32([0xab; 32]), "2026-11-01".parse().unwrap(), Choice::Yes);
        let open = || BallotAfter { id, outcome: None };
        let closed = || BallotAfter { id, outcome: Some(BallotOutcome::Withdrawn) };
        vec![
            Self::Refused { reason: "null".to_owned() },
            Self::Withdrawn,
            Self::Expired,
            Self::EndedByLoss,
            Self::Failed { reason: Some(Reason::VersionChanged), message: "it has changed".to_owned() },
            Self::Submitted,
            Self::Interrupted,
            Self::Shared {
                record: None,
                count: 8,
                parties: vec![party],
                partly: vec![PartlyHidden { party, records: vec![record; 5], more: 2, cause: Some(NoAccess::Policy) }],
                denied: vec![ca],
                causes: None,
                held_back: vec![gb],
            },
            Self::ShareExpired { record: Some(record), count: 1, until: Timestamp::from_micros(0).unwrap() },
            Self::Released { record, to: party, grant: record, unseen_by: Some(ca), cause: None },
            Self::ReleaseStopped {
                record,
                to: party,
                grant: record,
                stopped_by: NoAccess::Policy,
                unseen_by: None,
                cause: None,
            },
            Self::ReleaseRefused { record, to: party, grant: record, unseen_by: None, cause: None },
            Self::HandoverAdded { record, parties: vec![party] },
            Self::Corrected {
                record,
                version: crate::VersionId::new([1; 16]),
                parties: vec![party],
                without: [(ca, NoAccess::Suspended)].into(),
            },
            Self::DossierApproved,
            Self::Tabled { ballot: id },
            Self::Voted { choice, ballot: open() },
            Self::VoteNotCounted { choice, member: party, counted: Choice::No, ballot: closed() },
            Self::BallotWithdrawn { proposal: Some(record), ballot: id },
            Self::HoldPlaced { ballot: open() },
            Self::HoldExtensionAgreed { holder: party, ballot: open() },
            Self::HoldLifted { ballot: open() },
            Self::Objected { ballot: closed() },
            Self::MeasureAttached {
                measure: measure.clone(),
                entry: entry.clone(),
                not_in_force: Some(NotInForce::Begins(day)),
            },
            Self::MeasureEnded { measure: measure.clone(), entry: entry.clone() },
            Self::MeasureEndsLater { measure, entry: entry.clone(), ends: day },
            Self::Reviewed { entry },
            Self::KeysChanged { leaf: 7 },
            Self::SetCarriedOut { done: 397, not_done: 2, struck: 1 },
            Self::Recalled { record, parties: 2, recall: record, tabling: Some("A-7K3M9QXT".to_owned()) },
            Self::LostRecordsRecalled { count: 1, has_more: true },
            Self::CopyRetained { record },
            Self::CopyNoLongerRetained { record },
            Self::CannotComply { originator: party, record },
            Self::AnsweredDestroyed { originator: party, record },
            Self::Erased {
                record,
                remains: vec![ErasureResidue::Retained { party }, ErasureResidue::Backups { days: 30 }],
            },
            Self::ReasonsErased {
                review: "A-7K3M9QXT".to_owned(),
                remains: vec![ErasureResidue::Backups { days: 30 }],
            },
            Self::ErasuresBegun {
                erased: vec![record],
                waiting: vec![record],
                stopped: vec![record],
                remains: vec![ErasureResidue::Dismissal],
            },
            Self::TakenBack { party, is_all: true },
            Self::PolicyApplied { party, version: 3, is_copy_written: false },
            Self::PoliciesApplied { parties: vec![ca, party], are_copies_written: false },
            Self::ClearancesApplied { version: 2 },
            Self::PinsApplied { version: 2, is_enforced: true },
            Self::LossDeclared { leaf: 9, incarnation: 2, node: NodeAfterLoss::Serving, ended: Some(3) },
        ]
    }
}
