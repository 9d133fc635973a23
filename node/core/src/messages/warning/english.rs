//! The English text of each warning. It names no command.

use std::fmt;

use super::{ClockEvidence, DAY_S, UnreportedCause, Warning};
use crate::members::member::MemberId;
use crate::values::count::counted;
use crate::values::timestamp::Timestamp;

const REPLACE_FILE: &str = "issue a new one and replace the file; the node reloads it";
const LEAST_BANDWIDTH: &str = "at least 256 kbit/s";
const SET_CLOCK: &str = "set it, and synchronize it by NTP";
const USE_DEFAULT_TIMING: &str =
    "leave heartbeat_ms, election_min_ms and election_max_ms out of the configuration: the default works for all";
const INVITE_RECIPIENT: &str = "It is a recipient, and may not know this member's new keys, authority or address: if they have \
    changed and no member's node tells it, give it a new invitation";

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::CertificateExpires { at, left_s } => format!(
                "this node's certificate {}. Without a valid one nobody reaches the node, not even this member's own people: {REPLACE_FILE}",
                expiry(*at, *left_s)
            ),
            Self::DnsCertificateExpires { at, left_s } => format!(
                "the certificate with DNS names (operator.dns) {}. Without a valid one standard clients cannot reach the node: {REPLACE_FILE}",
                expiry(*at, *left_s)
            ),
            Self::AuthorityExpires { at, left_s } => format!(
                "this member's certificate authority {}, and with it every certificate that it issued: create a new one, and ask the \
                 members to accept it",
                expiry(*at, *left_s)
            ),
            Self::PartnerCertificateExpires { partner, at, left_s } => format!(
                "the certificate of {partner}'s node {}: tell its administrator, who has to issue a new one",
                expiry(*at, *left_s)
            ),
            Self::PartnerAuthorityExpires { partner, at, left_s } => format!(
                "the certificate authority of {partner} {}: tell its administrator, who has to create a new one",
                expiry(*at, *left_s)
            ),
            Self::CertificateRevoked => {
                "this node's certificate is revoked, and other nodes refuse it: issue a new one, with a new key".to_owned()
            }
            Self::RenewalFailed { cause } => format!(
                "this node's certificate is due for renewal, and renewal.command gave no new one. The node tries again at least every \
                 hour: {cause}"
            ),
            Self::AddressMissing { setting, address } => format!(
                "{setting} {address}: this machine does not have that address, so nobody reaches that port. The node \
                 waits for it: bring its interface up, or correct the setting and restart the node"
            ),
            Self::FileRefused { cause, .. } => format!("{cause}. It was not loaded: the previous contents stay in force"),
            Self::ClockWrong { evidence } => wrong_clock(*evidence),
            Self::PartnerClockWrong { partner, ahead_s: Some(ahead_s) } => {
                format!("the clock of {partner}'s node is {} this one's: tell its administrator", apart_by(*ahead_s))
            }
            Self::PartnerClockWrong { partner, ahead_s: None } => format!(
                "the clock of {partner}'s node is far from this one's: it refuses this node's certificate as expired or not yet valid, \
                 and by this clock it is valid. If this clock is right, tell its administrator"
            ),
            Self::PartnerRelayed { partner, through, cause } => {
                format!("{partner}'s node is reached only through {through}'s. The direct connection fails: {cause}")
            }
            Self::PartnerTooFar { partner, round_trip_ms, heartbeat_ms, allowed_ms, supported_ms } => {
                let advice = supported_ms.map_or_else(
                    || USE_DEFAULT_TIMING.to_owned(),
                    |supported_ms| format!("comity works up to {supported_ms} ms: check the connection to it"),
                );
                format!(
                    "{partner}'s node is {round_trip_ms} ms away, and with consensus.heartbeat_ms = {heartbeat_ms} this one can lead nodes up \
                     to {allowed_ms} ms away; {advice}"
                )
            }
            Self::TimingDiffers { partner, own_ms, partner_ms } => format!(
                "the [consensus] times here ({}) are incompatible with those of {partner}'s node ({}): a slower leader is treated as failed; \
                 {USE_DEFAULT_TIMING}",
                timing(*own_ms),
                timing(*partner_ms)
            ),
            Self::TimingUnfit { setting, cause } => format!("{setting}: {cause}"),
            Self::NotAgreed { since, nodes, reachable, needed_to_decide, needed_to_agree, can_decide, unreachable } => {
                let since = since.map_or_else(|| "yet".to_owned(), |at| format!("since {at}"));
                let effect = match can_decide {
                    true => "Ballots are still adopted, but only annulments reach the published list",
                    false => "Nothing can be decided",
                };
                let advice = match unreachable.is_empty() {
                    true => "Too few of these nodes countersign: ask the other members' administrators for the status \
                        of their nodes".to_owned(),
                    false => format!("Check this node's network, then tell the administrators of {}", codes(unreachable)),
                };
                format!(
                    "nothing has been confirmed for publication {since}: {reachable} of {nodes} nodes are reachable, \
                     {needed_to_decide} are needed to decide and {needed_to_agree} to publish. {effect}. {advice}"
                )
            }
            Self::ListTimeAhead { ahead_s } => format!(
                "confirmed time is {} this node's clock: the nodes of most members attest times in the future, so \
                 ballots close too soon. Unless this clock is wrong, tell the other members' administrators, and \
                 object in time to what must not be adopted",
                apart_by(*ahead_s)
            ),
            Self::DiskFullSoon { path, free_bytes, days } => format!(
                "the disk of {path} has {} MB free, and will be full within {} if this node's data grows as it has: make room, because \
                 a node with a full disk answers nobody",
                free_bytes / 1_000_000,
                counted(days.saturating_add(1), "day")
            ),
            Self::NoBackups => "there is no [backup] in the configuration, so this node makes no backups".to_owned(),
            Self::ErasuresNotCopied { cause } => format!(
                "the file erasures cannot be copied to backup.dir, so a restore without the data folder would bring \
                 back what was erased since the last backup: {cause}"
            ),
            Self::BackupOld { last: Some(last) } => {
                format!("the newest backup is from {last}: newer records would be lost with this machine")
            }
            Self::BackupOld { last: None } => {
                "backup.dir has no backup, or cannot be read: the records would be lost with this machine".to_owned()
            }
            Self::BackupDamaged { made, good_until } => format!(
                "the backup from {made} has found damage in the database or in the archives of the access log. {}",
                good_until.map_or_else(
                    || "No good backup is left on this machine".to_owned(),
                    |until| format!("The last good backup is kept. Mend it before {until}, or answers to recalls wait")
                )
            ),
            Self::BackupsNotDeleted { oldest, days } => format!(
                "the backup from {oldest} is older than the {days} days that answers to recalls promise \
                 (store.backup_days), so the answer `destroyed` waits. The last good backup stays until a newer one \
                 with records is good, or until you delete it"
            ),
            Self::RetentionFailed { cause } => format!(
                "old parts of the access log cannot be archived, or deleted data cannot be removed from the database's \
                files. Nothing is lost, \
                 and the node tries again every hour: {cause}"
            ),
            Self::ListStopped { cause } => format!(
                "this node has stopped following the list: nothing can be decided here, and it releases nothing new. \
                 It continues by itself once the cause is gone, unless it needs an upgrade or was replaced: {cause}"
            ),
            Self::ListBehind { since } => format!(
                "this node has lacked decisions of the members since {since}, and releases nothing new until it has \
                 them. If that lasts, check its line: it needs {LEAST_BANDWIDTH}"
            ),
            Self::PartnerBehind { partner } => format!(
                "{partner}'s node stays behind the list, and releases nothing new meanwhile: tell its administrator"
            ),
            Self::RosterUnconfirmed { since, or_earlier } => format!(
                "nobody has confirmed this node's member list since {since}{}, so it would not know of a suspension or \
                 expulsion. From a day after that, it releases nothing new: check its connections to the members",
                if *or_earlier { " or earlier" } else { "" }
            ),
            Self::RosterOfGenesis { members } => old_roster(members, "no file here has a newer member list than the \
                founding file"),
            Self::RosterMayBeOld { members } => {
                old_roster(members, "this node knows them as they were when its files were last written")
            }
            Self::TokenUnavailable { cause } => format!(
                "the decision key cannot sign, so this member can neither vote nor object. While a silence runs \
                 against it, the node attests no time; {cause}"
            ),
            Self::KeysReplaced { node_key, decision_key } => format!(
                "the members have agreed on other keys for this node ({node_key} under keys.node, {decision_key} under keys.decision), and \
                 refuse what it signs: put the file of each new key beside the old one, as signing-node-ID.key or signing-decision-ID.key; \
                 the node loads it"
            ),
            Self::NodeReplaced { member, incarnation, replaced_by } => format!(
                "node {replaced_by} of {member} has replaced this one, node {incarnation}: the members refuse whatever this one signs. Stop \
                 it and start that one; what was shared here since then has reached nobody"
            ),
            Self::NotNotified { person, others, cause } => {
                let others = if *others == 0 { String::new() } else { format!(" and {others} more") };
                format!("{person}{others} could not be notified: {cause}. The node retries at least once an hour")
            }
            Self::SegmentsMissing { missing, segments } => format!(
                "this node lacks old commands ({missing} of {segments} segments) and fetches them from the other nodes. Until it has \
                 them, its exports and invitations may fail"
            ),
            Self::DeletedDataRemains => "deleted or replaced keys are still in national.db-wal, because a program keeps reading \
                 national.db, for example a backup: stop it. Until then, no recall is answered with `destroyed`"
                .to_owned(),
            Self::ChangesNotFetched { partner, this_node_is_recipient } => {
                let advice = match this_node_is_recipient {
                    true => format!(
                        "If {partner}'s keys, authority or address have changed and no member's node reports that, this node needs a newer \
                         invitation from any member"
                    ),
                    false => "Check the connection to it".to_owned(),
                };
                format!(
                    "this node cannot fetch {partner}'s changes: what {partner} has withdrawn or recalled meanwhile can still be read here. \
                     {advice}"
                )
            }
            Self::ChangesNotConfirmed { partner, since, partner_is_recipient } => format!(
                "changes wait for {partner}, which has confirmed nothing since {since}: it may still read what was withdrawn from it. {}",
                if *partner_is_recipient { INVITE_RECIPIENT } else { "Check the connection to it" }
            ),
            Self::RecordsRefused { partners } => format!(
                "this node refuses records of {}, because its table of equivalences rates their national marking above \
                 its ceiling. If the table is wrong, correct it and ask them to share again; otherwise ask them to \
                 withdraw",
                codes(partners)
            ),
            Self::RecordsLost { partner, count } => format!(
                "{partner} holds {} that this node's database has lost: a desk officer can list and recall them",
                counted(*count, "record of this member")
            ),
            Self::SharesWithheld { partner, count } => format!(
                "since this node's database was restored, {partner} gets nothing new of {}. People may have \
                 changed them or ended their shares after the backup, so a desk officer has to decide on each",
                counted(*count, "record")
            ),
            Self::StoreRestored { at } => format!(
                "this node's database was restored from a backup, and has been in use since {at}: what was withdrawn, \
                 recalled or restricted by a policy after the backup was made is in force again. A partner that had \
                 not deleted it by then may still read it: withdraw it again, and check the policies"
            ),
            Self::HoldingsUnknown { partner, cause } => format!(
                "{partner} has not yet reported what it holds of what this node's database lost, so that is neither \
                 listed nor recalled. {}",
                match cause {
                    UnreportedCause::NoAnswer => "Its node must be reachable, and run a version that reports this",
                    UnreportedCause::Recipient => INVITE_RECIPIENT,
                    UnreportedCause::SuspendedOrExpelled => "It is suspended or expelled, and is asked once it is readmitted",
                }
            ),
            Self::PartnerPositionUnknown { partner } => format!(
                "{partner}'s node sent a cursor that this node does not know, as after a change of keys, and does not report its position: \
                 if this node's database was restored from a backup, {partner} may skip what is released to it until \
                 it upgrades"
            ),
            Self::PartnerRestored { partner, at } => format!(
                "{partner}'s node has been running since {at} with a database from a backup, or with a new one: what \
                 it had shared before, and this node does not hold, arrives again only once {partner}'s people decide \
                 on it. What this node holds of it may have been withdrawn shortly before the loss: {partner}'s \
                 people may have to withdraw it again"
            ),
            Self::PoliciesUnconfirmed { imports: Some(true), .. } => "the names that may only import, read or draft \
                were restored or replaced on the node's machine: a policy officer must check and confirm them".to_owned(),
            Self::PoliciesUnconfirmed { people, partners, .. } => {
                let of_people = people.then(|| {
                    "nobody reads a record until a policy officer has applied or confirmed the table of people, \
                     because a restore may have undone changes to it"
                        .to_owned()
                });
                let of_partners = (!partners.is_empty()).then(|| {
                    format!(
                        "nothing is released to {} until a policy officer has applied or confirmed the policy, which \
                         is from before a restore or an expulsion",
                        codes(partners)
                    )
                });
                of_people.into_iter().chain(of_partners).collect::<Vec<_>>().join("; ")
            }
            Self::NoTableOfPeople => "this node has records above restricted, which nobody can read until a table of \
                people clears them".to_owned(),
            Self::PinsUnconfirmed { at, is_off } => format!(
                "{} on the node's machine at {at}, without two people: an auditor must find out why, and confirm it{}",
                if *is_off { "key pinning was switched off" } else { "the pinned keys were restored or replaced" },
                if *is_off { ". Smart cards work only while pinning is on" } else { "" }
            ),
            Self::StoreDamaged => "the national database is damaged, and lists leave out what cannot be read: restore \
                the last good backup".to_owned(),
            Self::ConsoleCertificateExpires { at, left_s } => {
                format!("the console's certificate {}: {REPLACE_FILE}", expiry(*at, *left_s))
            }
            Self::ConsoleCertificateRefused { cause } => {
                format!("browsers refuse the console's certificate, because {cause}")
            }
            Self::CardsDisabled { cause } => format!("nobody can sign in with a smart card: {cause}"),
            Self::CardListOverdue { due } => format!(
                "a revocation list of the smart cards has been overdue since {due}, so the cards that it covers do \
                 not sign in: replace the list's file"
            ),
            Self::RevocationListOverdue { due } => format!(
                "a revocation list of this member is overdue since {due}. Certificates that were revoked after the \
                 last one are still accepted: submit the newest list"
            ),
            Self::PolicyUndecided { group, parties } => format!(
                "{} joined {group} after its policy was applied: any earlier policy stays in force until two people \
                decide",
                codes(parties)
            ),
            Self::ListsStale { lists } => format!(
                "the import of {} is overdue, so removals and corrections may be missed",
                Vec::from_iter(lists.iter().map(ToString::to_string)).join(", ")
            ),
            Self::CopiesUnconfirmed { partners } => format!(
                "the records of {} are hidden since the restore of this node: each partner confirms its own as soon as its node is reached, unless it is suspended or expelled",
                codes(partners)
            ),
            Self::PartnerLostRecords { partner, count } => format!(
                "this node holds {} of {partner} that {partner}'s own node has lost: they stay until {partner} recalls them",
                counted(*count, "record")
            ),
        })
    }
}

fn expiry(at: Timestamp, left_s: i64) -> String {
    let left = match left_s {
        ..0 => return format!("expired at {at}"),
        0..3_600 => "less than an hour".to_owned(),
        3_600..DAY_S => counted(left_s / 3_600, "hour"),
        DAY_S.. => counted(left_s / DAY_S, "day"),
    };
    format!("expires in {left}, at {at}")
}

fn wrong_clock(evidence: ClockEvidence) -> String {
    match evidence {
        ClockEvidence::MostPartners { ahead_s } => {
            format!("this node's clock is {} those of most other members' nodes: {SET_CLOCK}", apart_by(ahead_s))
        }
        ClockEvidence::OnlyPartner { partner, ahead_s } => format!(
            "this node's clock is {} that of {partner}'s node, and one of the two is wrong. If it is this one: {SET_CLOCK}",
            apart_by(ahead_s)
        ),
        ClockEvidence::BeforeCertificate { valid_from, ahead_s } => format!(
            "this node's clock is {} {valid_from}, when its own certificate becomes valid, and it refuses certificates of that age. Unless \
             the certificate was issued for later, the clock is wrong: {SET_CLOCK}",
            apart_by(ahead_s)
        ),
        ClockEvidence::CertificateRefused => format!(
            "most other members' nodes refuse this node's certificate as expired or not yet valid, and by this node's clock it is valid. So \
             the clock is wrong: {SET_CLOCK}. Then issue a new certificate"
        ),
    }
}

fn old_roster(members: &[MemberId], known: &str) -> String {
    format!(
        "{} did not report how much of the access log they have seen, and {known}: if their keys, authorities or addresses have changed \
         since, this node does not find them. Ask any other member for an export of the list with its commands, name that file in this \
         node's configuration as bootstrap = \"list.json\", before the first [section], and restart the node",
        codes(members)
    )
}

fn codes(members: &[MemberId]) -> String {
    members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
}

fn timing([heartbeat_ms, election_min_ms, election_max_ms]: [u64; 3]) -> String {
    format!("{heartbeat_ms}, {election_min_ms}, {election_max_ms} ms")
}

/// For example `3 h ahead of`.
fn apart_by(ahead_s: i64) -> String {
    let (seconds, side) = (ahead_s.unsigned_abs(), if ahead_s < 0 { "behind" } else { "ahead of" });
    let span = match seconds {
        0..=599 => format!("{seconds} s"),
        600..=35_999 => format!("{} min", (seconds + 30) / 60),
        36_000..=863_999 => format!("{} h", (seconds + 1_800) / 3_600),
        _ => counted((seconds + 43_200) / 86_400, "day"),
    };
    format!("{span} {side}")
}
