//! Which records an action gives to whom, or takes back from whom.

use crate::approvals::action::{Action, RecallAction, RecordAction, SharedVersion};
use crate::records::document::GrantDecision;
use crate::sharing::share_terms::ShareTerms;
use crate::{MemberId, RecordId};

/// The existing records that an action gives or takes back. A record that it creates, such as a reply, is not among
/// them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Transfer {
    pub records: Vec<(RecordId, TransferRole)>,
    pub direction: TransferDirection,
    /// The terms for the records that it shares. Only a grant has a purpose.
    pub terms: ShareTerms,
}

/// What an action does with one record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferRole {
    /// It is shared or granted, on new terms.
    Shared,
    /// A reply names it, and the party has it already. It keeps its terms.
    SharedBefore,
    /// Its parties get a corrected version.
    Corrected,
    /// Its parties get a version with one more handover in the chain of custody.
    HandedOver,
    /// It is an exhibit of a dossier.
    InDossier,
    /// It is recalled, or taken back from one party.
    Recalled,
}

/// Who gets the records of an action, or loses them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TransferDirection {
    ToParties(Vec<MemberId>),
    /// To a prosecutor or a court, which has no node.
    ToAuthority,
    BackFrom(MemberId),
    BackFromAllHolders,
}

impl Action {
    /// Which records it gives to whom, or takes back.
    ///
    /// INVARIANT: no wildcard covers an action, so that a new kind cannot pass a provider's condition unnoticed.
    pub fn transfer(&self) -> Option<Transfer> {
        use TransferDirection::{BackFrom, BackFromAllHolders, ToAuthority, ToParties};
        use TransferRole::{Corrected, HandedOver, InDossier, Recalled, Shared, SharedBefore};

        match self {
            Self::Record(RecordAction::Share { records, parties, until }) => Some(Transfer {
                records: with_role(records, Shared),
                direction: ToParties(parties.clone()),
                terms: ShareTerms::new(None, *until),
            }),
            Self::Record(RecordAction::Grant { grant, .. }) => match grant.decision {
                GrantDecision::Granted => Some(Transfer {
                    records: vec![(grant.about, Shared)],
                    direction: ToParties(vec![grant.to]),
                    terms: ShareTerms::new(Some(&grant.purpose), grant.until),
                }),
                GrantDecision::Refused => None,
            },
            Self::Record(RecordAction::Reply(planned)) => {
                let mut records = with_role(&planned.records, Shared);
                records.extend(with_role(&planned.shared_before, SharedBefore));
                Some(Transfer::without_terms(records, ToParties(vec![planned.reply.about.originator()])))
            }
            Self::Record(RecordAction::Custody { record, parties, .. }) => {
                Some(Transfer::without_terms(vec![(*record, HandedOver)], ToParties(parties.clone())))
            }
            Self::Record(RecordAction::Correction(correction)) => {
                let records = vec![(correction.record, Corrected)];
                Some(Transfer::without_terms(records, ToParties(correction.parties.clone())))
            }
            Self::Record(RecordAction::Dossier(selection)) => {
                let exhibits = selection.exhibits.iter().map(|exhibit| (exhibit.record, InDossier)).collect();
                Some(Transfer::without_terms(exhibits, ToAuthority))
            }
            Self::Recall(RecallAction::Recall { recall, .. }) => {
                Some(Transfer::without_terms(vec![(recall.about, Recalled)], BackFromAllHolders))
            }
            Self::Recall(RecallAction::TakeBack(take_back)) => {
                let records = take_back.records.iter().map(|record| (*record, Recalled)).collect();
                Some(Transfer::without_terms(records, BackFrom(take_back.party)))
            }
            // The records of these are lost or about to be erased, or they are copies of a partner's records.
            Self::Recall(
                RecallAction::RecallLost { .. }
                | RecallAction::Erase(_)
                | RecallAction::EraseMany(_)
                | RecallAction::EraseReasons { .. }
                | RecallAction::HoldCopy { .. }
                | RecallAction::CannotComply { .. },
            ) => None,
            // A policy names no records: what it changes follows from the shares in force.
            Self::Policy(_) => None,
            Self::Command(_) | Self::Set(_) | Self::Pins(_) | Self::Log(_) => None,
        }
    }
}

fn with_role(versions: &[SharedVersion], role: TransferRole) -> Vec<(RecordId, TransferRole)> {
    versions.iter().map(|shared| (shared.record, role)).collect()
}

impl Transfer {
    fn without_terms(records: Vec<(RecordId, TransferRole)>, direction: TransferDirection) -> Self {
        Self { records, direction, terms: ShareTerms::default() }
    }

    /// The parties that get something, if it is only a reply.
    pub fn receivers(&self) -> &[MemberId] {
        match &self.direction {
            TransferDirection::ToParties(parties) => parties,
            TransferDirection::ToAuthority | TransferDirection::BackFrom(_) | TransferDirection::BackFromAllHolders => {
                &[]
            }
        }
    }

    /// Whether it gives to this party, or takes back from it.
    pub fn concerns(&self, party: MemberId) -> bool {
        match &self.direction {
            TransferDirection::ToParties(parties) => parties.contains(&party),
            TransferDirection::ToAuthority => false,
            TransferDirection::BackFrom(holder) => *holder == party,
            TransferDirection::BackFromAllHolders => true,
        }
    }

    pub fn has_role(&self, wanted: TransferRole) -> bool {
        self.records.iter().any(|(_, role)| *role == wanted)
    }

    /// The records that get new terms.
    pub fn shared(&self) -> Vec<RecordId> {
        self.select(|role| role == TransferRole::Shared)
    }

    /// The records of which a version leaves this node.
    pub fn sent(&self) -> Vec<RecordId> {
        use TransferRole::{Corrected, HandedOver, InDossier, Recalled, Shared, SharedBefore};

        self.select(|role| match role {
            Shared | Corrected | HandedOver | InDossier => true,
            SharedBefore | Recalled => false,
        })
    }

    /// The records whose providers' conditions bear on the decision. A reply puts a record to a new use, even if the
    /// party has it already.
    pub fn subject_to_conditions(&self) -> Vec<RecordId> {
        use TransferRole::{Corrected, HandedOver, InDossier, Recalled, Shared, SharedBefore};

        self.select(|role| match role {
            Shared | SharedBefore | Corrected | HandedOver | InDossier => true,
            Recalled => false,
        })
    }

    /// The records whose present copies end at the parties concerned, because a new share or a recall replaces them.
    pub fn ending_copies(&self) -> Vec<RecordId> {
        use TransferRole::{Corrected, HandedOver, InDossier, Recalled, Shared, SharedBefore};

        self.select(|role| match role {
            Shared | Recalled => true,
            SharedBefore | Corrected | HandedOver | InDossier => false,
        })
    }

    fn select(&self, is_wanted: impl Fn(TransferRole) -> bool) -> Vec<RecordId> {
        self.records.iter().filter(|(_, role)| is_wanted(*role)).map(|(record, _)| *record).collect()
    }
}
