//! Examples of warnings, for tests and for the manual.

#![allow(clippy::unwrap_used, reason = "only tests use it")]

use crate::members::member::MemberId;
use crate::members::party_group::GroupName;
use crate::messages::warning::{ClockEvidence, UnreportedCause, Warning};
use crate::signatures::dsse::KeyId;
use crate::values::timestamp::Timestamp;

/// At least one warning of each code. `text` stands for every cause, path and setting.
pub fn warnings(text: &str) -> Vec<Warning> {
    let partner: MemberId = "DE".parse().unwrap();
    let at: Timestamp = "2026-12-31T12:00:00Z".parse().unwrap();
    let left_s = 7_200;
    let key = KeyId::of(&ed25519_dalek::SigningKey::from_bytes(&[1; 32]).verifying_key());
    let text = || text.to_owned();
    vec![
        Warning::CertificateExpires { at, left_s },
        Warning::DnsCertificateExpires { at, left_s },
        Warning::AuthorityExpires { at, left_s: -1 },
        Warning::PartnerCertificateExpires { partner, at, left_s },
        Warning::PartnerAuthorityExpires { partner, at, left_s },
        Warning::CertificateRevoked,
        Warning::PoliciesUnconfirmed { people: true, partners: vec![partner], imports: None },
        Warning::PinsUnconfirmed { at, is_off: true },
        Warning::StoreDamaged,
        Warning::AddressMissing { setting: text(), address: text() },
        Warning::RecordsRefused { partners: vec![partner] },
        Warning::ListBehind { since: at },
        Warning::PartnerBehind { partner },
        Warning::RosterUnconfirmed { since: at, or_earlier: true },
        Warning::ConsoleCertificateExpires { at, left_s },
        Warning::ConsoleCertificateRefused { cause: text() },
        Warning::CardsDisabled { cause: text() },
        Warning::CardListOverdue { due: at },
        Warning::RevocationListOverdue { due: at },
        Warning::FileRefused { setting: text(), cause: text() },
        Warning::ClockWrong { evidence: ClockEvidence::MostPartners { ahead_s: -90 } },
        Warning::ClockWrong { evidence: ClockEvidence::OnlyPartner { partner, ahead_s: 90 } },
        Warning::ClockWrong { evidence: ClockEvidence::BeforeCertificate { valid_from: at, ahead_s: i64::MIN } },
        Warning::ClockWrong { evidence: ClockEvidence::CertificateRefused },
        Warning::PartnerClockWrong { partner, ahead_s: Some(90) },
        Warning::PartnerClockWrong { partner, ahead_s: None },
        Warning::PartnerRelayed { partner, through: partner, cause: text() },
        Warning::PartnerTooFar { partner, round_trip_ms: 900, heartbeat_ms: 150, allowed_ms: 100, supported_ms: None },
        Warning::TimingDiffers { partner, own_ms: [1, 2, 3], partner_ms: [4, 5, 6] },
        Warning::TimingUnfit { setting: text(), cause: text() },
        Warning::NotAgreed {
            since: None,
            nodes: 3,
            reachable: 3,
            needed_to_decide: 2,
            needed_to_agree: 3,
            can_decide: true,
            unreachable: Vec::new(),
        },
        Warning::ListTimeAhead { ahead_s: 90 },
        Warning::ListStopped { cause: text() },
        Warning::DiskFullSoon { path: text(), free_bytes: 5_000_000, days: 3 },
        Warning::NoTableOfPeople,
        Warning::NoBackups,
        Warning::ErasuresNotCopied { cause: "Read-only file system".to_owned() },
        Warning::BackupOld { last: Some(at) },
        Warning::BackupOld { last: None },
        Warning::BackupDamaged { made: at, good_until: Some(at) },
        Warning::BackupDamaged { made: at, good_until: None },
        Warning::BackupsNotDeleted { oldest: at, days: 30 },
        Warning::RenewalFailed { cause: text() },
        Warning::RetentionFailed { cause: text() },
        Warning::RosterOfGenesis { members: vec![partner] },
        Warning::RosterMayBeOld { members: vec![partner] },
        Warning::KeysReplaced { node_key: key, decision_key: key },
        Warning::TokenUnavailable { cause: text() },
        Warning::NodeReplaced { member: partner, incarnation: 1, replaced_by: 2 },
        Warning::NotNotified { person: text(), others: 1, cause: text() },
        Warning::SegmentsMissing { missing: 1, segments: 2 },
        Warning::DeletedDataRemains,
        Warning::ChangesNotFetched { partner, this_node_is_recipient: true },
        Warning::ChangesNotConfirmed { partner, since: at, partner_is_recipient: true },
        Warning::RecordsLost { partner, count: 2 },
        Warning::SharesWithheld { partner, count: 2 },
        Warning::StoreRestored { at },
        Warning::CopiesUnconfirmed { partners: vec![partner] },
        Warning::HoldingsUnknown { partner, cause: UnreportedCause::Recipient },
        Warning::PartnerPositionUnknown { partner },
        Warning::PartnerRestored { partner, at },
        Warning::PartnerLostRecords { partner, count: 2 },
        Warning::PolicyUndecided { group: GroupName::all(), parties: vec![partner] },
        Warning::ListsStale { lists: vec!["un-sc".parse().unwrap()] },
    ]
}
