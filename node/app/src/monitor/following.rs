//! What administrators, requesters and approvers are told if the node does not follow the roster.

use std::time::Duration;

use comity_consensus::RosterStanding;
use comity_core::Timestamp;
use comity_core::approvals::approval::CautionCode;
use comity_core::messages::warning::Warning;

/// Administrators are not warned of what ends sooner, such as an election or the catching up after a restart.
const WARNED_AFTER: Duration = Duration::from_secs(15);

/// `None` also for a node that has stopped, which has a warning with the cause.
pub(super) fn warning(standing: RosterStanding, now: Timestamp) -> Option<Warning> {
    match standing {
        RosterStanding::Behind { lasts } if lasts >= WARNED_AFTER => {
            Some(Warning::ListBehind { since: before(now, lasts) })
        }
        RosterStanding::Unconfirmed { lasts, is_since_start } if lasts >= WARNED_AFTER => {
            Some(Warning::RosterUnconfirmed { since: before(now, lasts), or_earlier: is_since_start })
        }
        RosterStanding::Behind { .. }
        | RosterStanding::Unconfirmed { .. }
        | RosterStanding::Confirmed
        | RosterStanding::Starting
        | RosterStanding::Stopped => None,
    }
}

/// Whether the other nodes should warn of this one.
pub(super) fn stays_behind(standing: RosterStanding) -> bool {
    standing == RosterStanding::Stopped || matches!(standing, RosterStanding::Behind { lasts } if lasts >= WARNED_AFTER)
}

/// For whoever requests or approves a release.
pub(super) fn caution(standing: RosterStanding, now: Timestamp) -> Option<CautionCode> {
    match standing {
        RosterStanding::Confirmed => None,
        RosterStanding::Unconfirmed { lasts, is_since_start } if standing.allows_releases() => {
            Some(CautionCode::RosterUnconfirmed { since: before(now, lasts), or_earlier: is_since_start })
        }
        RosterStanding::Unconfirmed { .. }
        | RosterStanding::Starting
        | RosterStanding::Behind { .. }
        | RosterStanding::Stopped => Some(CautionCode::ReleasesWait),
    }
}

/// To the second.
fn before(now: Timestamp, duration: Duration) -> Timestamp {
    let seconds = now.as_seconds().saturating_sub_unsigned(duration.as_secs());
    Timestamp::from_micros(seconds.saturating_mul(1_000_000)).unwrap_or(now)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_are_told_at_once_and_administrators_when_it_lasts() {
        let now: Timestamp = "2027-01-01T12:00:30Z".parse().unwrap();
        let since = "2027-01-01T12:00:00Z".parse().unwrap();
        let unconfirmed =
            |seconds| RosterStanding::Unconfirmed { lasts: Duration::from_secs(seconds), is_since_start: false };
        assert_eq!(caution(unconfirmed(30), now), Some(CautionCode::RosterUnconfirmed { since, or_earlier: false }));
        assert_eq!(warning(unconfirmed(30), now), Some(Warning::RosterUnconfirmed { since, or_earlier: false }));
        assert!(caution(unconfirmed(6), now).is_some() && warning(unconfirmed(6), now).is_none());

        let behind = |seconds| RosterStanding::Behind { lasts: Duration::from_secs(seconds) };
        assert_eq!(caution(behind(1), now), Some(CautionCode::ReleasesWait));
        assert_eq!((warning(behind(1), now), stays_behind(behind(1))), (None, false));
        assert_eq!((warning(behind(30), now), stays_behind(behind(30))), (Some(Warning::ListBehind { since }), true));
    }
}
