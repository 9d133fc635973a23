//! Problems of a node that an administrator should fix. Whoever shows one adds the command that fixes it.

mod english;

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::members::party_group::GroupName;
use crate::signatures::dsse::KeyId;
use crate::subjects::subject::Slug;
use crate::values::timestamp::Timestamp;

/// How many days before an expiry the first and the second warning are given.
pub const WARNED_DAYS: [u32; 2] = [14, 7];

const DAY_S: i64 = 86_400;

crate::values::code::codes! {
    /// `left_s` is the time until an expiry, and negative after it. `ahead_s` is negative for a clock that is behind.
    pub enum Warning {
        CertificateExpires = "CERTIFICATE_ENDS" { at: Timestamp, left_s: i64 },
        /// The certificate with DNS names, for standard clients.
        DnsCertificateExpires = "DNS_CERTIFICATE_ENDS" { at: Timestamp, left_s: i64 },
        AuthorityExpires = "AUTHORITY_ENDS" { at: Timestamp, left_s: i64 },
        PartnerCertificateExpires = "PARTNER_CERTIFICATE_ENDS" { partner: MemberId, at: Timestamp, left_s: i64 },
        PartnerAuthorityExpires = "PARTNER_AUTHORITY_ENDS" { partner: MemberId, at: Timestamp, left_s: i64 },
        /// This node's own certificate.
        CertificateRevoked = "CERTIFICATE_REVOKED",
        /// The renewal command gave no usable certificate.
        RenewalFailed = "RENEWAL_FAILED" { cause: String },
        /// The machine does not have the address at which a port is to listen.
        AddressMissing = "ADDRESS_MISSING" { setting: String, address: String },
        /// A changed file was not reloaded.
        FileRefused = "FILE_REFUSED" { setting: String, cause: String },
        ClockWrong = "CLOCK_WRONG" { evidence: ClockEvidence },
        /// Without `ahead_s`, its clock is so far off that it refuses this node's certificate.
        PartnerClockWrong = "PARTNER_CLOCK_WRONG" { partner: MemberId, ahead_s: Option<i64> },
        PartnerRelayed = "PARTNER_RELAYED" { partner: MemberId, through: MemberId, cause: String },
        PartnerTooFar = "PARTNER_TOO_FAR" {
            partner: MemberId,
            round_trip_ms: u64,
            heartbeat_ms: u64,
            /// The longest round trip that this heartbeat allows.
            allowed_ms: u64,
            /// The longest round trip that comity supports, if the default timing is in use and does not help.
            supported_ms: Option<u64>,
        },
        /// Each timing is the heartbeat, the shortest and the longest election timeout.
        TimingDiffers = "TIMING_DIFFERS" { partner: MemberId, own_ms: [u64; 3], partner_ms: [u64; 3] },
        TimingUnfit = "TIMING_UNFIT" { setting: String, cause: String },
        NotAgreed = "NOT_AGREED" {
            since: Option<Timestamp>,
            nodes: usize,
            reachable: usize,
            needed_to_decide: usize,
            needed_to_agree: usize,
            can_decide: bool,
            /// Empty if enough nodes are reachable, but too few of them cosign.
            unreachable: Vec<MemberId>,
        },
        ListTimeAhead = "LIST_TIME_AHEAD" { ahead_s: i64 },
        ListStopped = "LIST_STOPPED" { cause: String },
        /// This node knows of decisions that it has not applied, and so releases nothing new.
        ListBehind = "LIST_BEHIND" { since: Timestamp },
        /// A partner's node says that it stays behind, or has stopped following the list.
        PartnerBehind = "PARTNER_BEHIND" { partner: MemberId },
        /// With `or_earlier`, `since` is the start of the node.
        RosterUnconfirmed = "ROSTER_UNCONFIRMED" { since: Timestamp, or_earlier: bool },
        /// `days` are whole days at the present growth.
        DiskFullSoon = "DISK_FULL_SOON" { path: String, free_bytes: u64, days: u64 },
        /// Old leaves or checkpoints of the access log could not be removed from the store.
        RetentionFailed = "RETENTION_FAILED" { cause: String },
        /// The configuration has no `[backup]`.
        NoBackups = "NO_BACKUPS",
        /// The file `erasures` has lines that its copy beside the backups lacks.
        ErasuresNotCopied = "ERASURES_NOT_COPIED" { cause: String },
        /// `last` is when the newest backup was made, if there is one.
        BackupOld = "BACKUP_OLD" { last: Option<Timestamp> },
        /// The newest backup has found damage. `good_until` is when the last one without damage becomes older than
        /// answers to recalls promise, if there is one.
        BackupDamaged = "BACKUP_DAMAGED" { made: Timestamp, good_until: Option<Timestamp> },
        /// A backup is kept for longer than the `days` that answers to recalls report.
        BackupsNotDeleted = "BACKUPS_NOT_DELETED" { oldest: Timestamp, days: u32 },
        /// The members did not answer, and this node knows them only from the genesis.
        RosterOfGenesis = "ROSTER_OF_GENESIS" { members: Vec<MemberId> },
        /// The members did not answer, and this node knows them only from its own files.
        RosterMayBeOld = "ROSTER_MAY_BE_OLD" { members: Vec<MemberId> },
        KeysReplaced = "KEYS_REPLACED" { node_key: KeyId, decision_key: KeyId },
        /// The PKCS#11 token with the decision key has not signed when it was last asked.
        TokenUnavailable = "TOKEN_UNAVAILABLE" { cause: String },
        NodeReplaced = "NODE_REPLACED" { member: MemberId, incarnation: u32, replaced_by: u32 },
        /// `person` is a role and a name, such as `approver/desk-2`.
        NotNotified = "NOT_TOLD" { person: String, others: usize, cause: String },
        /// This node lacks `missing` of the complete segments of the command log, and fetches them.
        SegmentsMissing = "SEGMENTS_MISSING" { missing: u64, segments: u64 },
        DeletedDataRemains = "DELETED_DATA_REMAINS",
        ChangesNotFetched = "CHANGES_NOT_FETCHED" { partner: MemberId, this_node_is_recipient: bool },
        ChangesNotConfirmed = "CHANGES_NOT_CONFIRMED" { partner: MemberId, since: Timestamp, partner_is_recipient: bool },
        /// These partners release records that this node's equivalences rate above its ceiling.
        RecordsRefused = "RECORDS_REFUSED" { partners: Vec<MemberId> },
        /// A partner holds records of this member that this node has lost.
        RecordsLost = "RECORDS_LOST" { partner: MemberId, count: u64 },
        SharesWithheld = "SHARES_WITHHELD" { partner: MemberId, count: u64 },
        StoreRestored = "STORE_RESTORED" { at: Timestamp },
        /// The store was restored, and these originators have not confirmed its copies of their records since.
        CopiesUnconfirmed = "COPIES_UNCONFIRMED" { partners: Vec<MemberId> },
        HoldingsUnknown = "HOLDINGS_UNKNOWN" { partner: MemberId, cause: UnreportedCause },
        PartnerPositionUnknown = "PARTNER_PLACE_UNKNOWN" { partner: MemberId },
        PartnerRestored = "PARTNER_RESTORED" { partner: MemberId, at: Timestamp },
        /// This node holds records of a partner that the partner has lost.
        PartnerLostRecords = "PARTNER_LOST_RECORDS" { partner: MemberId, count: u64 },
        /// Nobody has applied or confirmed the table of people, or these policies, since a loss was declared or
        /// their parties were expelled. With `imports`, it is about the names that may only import, read or draft.
        PoliciesUnconfirmed = "POLICIES_UNCONFIRMED" { people: bool, partners: Vec<MemberId>, imports: Option<bool> },
        /// The node has records above `restricted`, and no table of people that clears anybody for them.
        NoTableOfPeople = "NO_TABLE_OF_PEOPLE",
        /// The node took the pinned keys from its file at that time, and no auditor has confirmed it.
        PinsUnconfirmed = "PINS_UNCONFIRMED" { at: Timestamp, is_off: bool },
        /// A record, a copy or an approval cannot be read.
        StoreDamaged = "STORE_DAMAGED",
        /// The certificate of the console's port.
        ConsoleCertificateExpires = "CONSOLE_CERTIFICATE_ENDS" { at: Timestamp, left_s: i64 },
        /// Browsers refuse the certificate that the console's port shows.
        ConsoleCertificateRefused = "CONSOLE_CERTIFICATE_REFUSED" { cause: String },
        /// A file about the ministry's smart cards is missing or wrong.
        CardsDisabled = "CARDS_DISABLED" { cause: String },
        /// An authority of those cards has promised its next revocation list for `due`.
        CardListOverdue = "CARD_LIST_OVERDUE" { due: Timestamp },
        /// An authority of this member has promised its next revocation list for `due`.
        RevocationListOverdue = "REVOCATION_LIST_OVERDUE" { due: Timestamp },
        /// These parties joined a group after a policy was applied to it.
        PolicyUndecided = "POLICY_UNDECIDED" { group: GroupName, parties: Vec<MemberId> },
        /// These official lists were not imported within their set times.
        ListsStale = "LISTS_STALE" { lists: Vec<Slug> },
    }
}

/// What shows that this node's clock is wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClockEvidence {
    /// It is far from the median of all clocks.
    MostPartners { ahead_s: i64 },
    /// It is far from the only partner's, so either may be wrong.
    OnlyPartner { partner: MemberId, ahead_s: i64 },
    /// By this clock, the node's own certificate is not valid yet.
    BeforeCertificate { valid_from: Timestamp, ahead_s: i64 },
    /// Most partners refuse its certificate as expired or not yet valid.
    CertificateRefused,
}

/// Why a partner has not reported which copies it holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UnreportedCause {
    /// Its node is unreachable, or of a version that does not report.
    NoAnswer,
    /// It is a recipient, and may not know this member's new keys or address.
    Recipient,
    SuspendedOrExpelled,
}

impl Warning {
    /// For an expiry: the smallest of [`WARNED_DAYS`] that it is within, or 0 once it has passed.
    pub fn within_days(&self) -> Option<u32> {
        let (Self::CertificateExpires { left_s, .. }
        | Self::DnsCertificateExpires { left_s, .. }
        | Self::ConsoleCertificateExpires { left_s, .. }
        | Self::AuthorityExpires { left_s, .. }
        | Self::PartnerCertificateExpires { left_s, .. }
        | Self::PartnerAuthorityExpires { left_s, .. }) = *self
        else {
            return None;
        };
        if left_s < 0 {
            return Some(0);
        }
        WARNED_DAYS.into_iter().filter(|days| left_s <= i64::from(*days) * DAY_S).min()
    }
}

#[cfg(test)]
mod tests;
