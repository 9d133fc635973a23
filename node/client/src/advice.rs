//! The command that fixes a warning of the node, or shows more about it: for `comity`, and for the node's log and local status.

use comity_core::messages::warning::{ClockEvidence, UnreportedCause, Warning};

/// `None` if the text of the warning says all that can be done.
pub fn next_step(warning: &Warning) -> Option<&'static str> {
    Some(match warning {
        Warning::CertificateExpires { .. } => "comity pki renew",
        Warning::ClockWrong { evidence: ClockEvidence::CertificateRefused } => "comity pki issue --role node",
        Warning::DnsCertificateExpires { .. } => "comity pki issue --role node --dns NAME",
        Warning::AuthorityExpires { .. } => {
            "comity pki new-authority, then as an administrator:  comity member rotate-keys --root NEW --root OLD"
        }
        Warning::CertificateRevoked => "comity pki issue --role node --force, then  comity pki renew",
        Warning::ClockWrong { .. } => "timedatectl set-ntp true  on the node's machine",
        Warning::RosterOfGenesis { .. } | Warning::RosterMayBeOld { .. } => {
            "at another member:  comity list export --commands -O list.json"
        }
        Warning::RenewalFailed { .. } => "fix the cause, then on the node's machine, as its user:  comity-node renew",
        Warning::NotNotified { .. } => "fix the cause, then on the node's machine:  comity-node notify test",
        Warning::ChangesNotFetched { this_node_is_recipient: true, .. } => {
            "comity member join INVITE --member CODE --endpoint HOST:PORT --dir FOLDER  with the folder of the node's node.toml"
        }
        Warning::ChangesNotConfirmed { partner_is_recipient: true, .. }
        | Warning::HoldingsUnknown { cause: UnreportedCause::Recipient, .. } => {
            "as an administrator:  comity member invite"
        }
        Warning::ChangesNotFetched { .. }
        | Warning::ChangesNotConfirmed { .. }
        | Warning::NotAgreed { .. }
        | Warning::ListBehind { .. }
        | Warning::RosterUnconfirmed { .. } => "see the table of partners in  comity node status",
        Warning::RecordsLost { .. } | Warning::SharesWithheld { .. } => "as a desk officer:  comity recall lost",
        Warning::PolicyUndecided { .. } => {
            "as a policy officer:  comity policy group extend GROUP, or  comity policy group decline GROUP"
        }
        Warning::NoBackups => "on the node's machine:  comity-node backup key --keys DIR  prints the lines to add",
        Warning::ErasuresNotCopied { .. } => {
            "let the node's user write to backup.dir, and add it to ReadWritePaths:  systemctl edit comity-node"
        }
        Warning::BackupDamaged { .. } => {
            "on the node's machine:  comity-node backup  checks again, and names the damage"
        }
        Warning::BackupOld { .. } | Warning::BackupsNotDeleted { .. } => {
            "on the node's machine:  comity-node backup, and  systemctl status comity-backup.timer"
        }
        Warning::PoliciesUnconfirmed { imports: Some(true), .. } => {
            "as a policy officer:  comity policy pins, and then  comity policy confirm"
        }
        Warning::PoliciesUnconfirmed { .. } => {
            "as a policy officer: comity policy people, comity policy list, and then  comity policy confirm"
        }
        Warning::NoTableOfPeople => "as a policy officer:  comity policy people --apply FILE",
        Warning::PinsUnconfirmed { .. } => {
            "as an auditor:  comity audit log --record pins, and then  comity policy pins --confirm"
        }
        Warning::AddressMissing { .. } => "on the node's machine:  ip address",
        Warning::StoreDamaged => "on the node's machine:  comity-node restore --help",
        Warning::ConsoleCertificateExpires { .. } => "comity pki renew, or ask the authority that issued it",
        Warning::ConsoleCertificateRefused { .. } | Warning::CardsDisabled { .. } | Warning::CardListOverdue { .. } => {
            "on the node's machine:  comity-node doctor"
        }
        Warning::RevocationListOverdue { .. } => "comity pki submit-crl FILE",
        Warning::ListsStale { .. } => "as a desk officer:  comity import lists",
        Warning::StoreRestored { .. } => "as a policy officer:  comity policy list",
        Warning::PartnerCertificateExpires { .. }
        | Warning::PartnerAuthorityExpires { .. }
        | Warning::FileRefused { .. }
        | Warning::TokenUnavailable { .. }
        | Warning::PartnerClockWrong { .. }
        | Warning::PartnerRelayed { .. }
        | Warning::PartnerTooFar { .. }
        | Warning::TimingDiffers { .. }
        | Warning::TimingUnfit { .. }
        | Warning::ListTimeAhead { .. }
        | Warning::ListStopped { .. }
        | Warning::RecordsRefused { .. }
        | Warning::PartnerBehind { .. }
        | Warning::DiskFullSoon { .. }
        | Warning::RetentionFailed { .. }
        | Warning::KeysReplaced { .. }
        | Warning::NodeReplaced { .. }
        | Warning::SegmentsMissing { .. }
        | Warning::DeletedDataRemains
        | Warning::HoldingsUnknown { .. }
        | Warning::PartnerPositionUnknown { .. }
        | Warning::CopiesUnconfirmed { .. }
        | Warning::PartnerRestored { .. }
        | Warning::PartnerLostRecords { .. } => return None,
    })
}
