//! The results of short regular calls (greetings) to partners' nodes: round trip, clock and consensus timing; and the
//! warnings about them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_consensus::{Detour, FARTHEST_ROUND_TRIP_MS, Timing};
use comity_core::messages::warning::{ClockEvidence, Warning};
use comity_core::{MemberId, Timestamp};
use tokio::time::Instant;

/// If clocks differ by more, two nodes disagree about list time, certificates and expiry times.
pub(super) const CLOCKS_APART_MAX: Duration = Duration::from_secs(30);
/// How many round trips are kept. The shortest is shown, because the others include queueing. So a connection that has
/// become slow is noticed after this many greetings.
const ROUND_TRIPS_KEPT: usize = 3;

/// What a partner's node answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Greeting {
    /// The version of its program; `None` if the call was refused.
    pub version: Option<String>,
    /// The time from the call to the answer.
    pub round_trip: Duration,
    /// The partner's time, half a round trip ago; `None` if it does not report it.
    pub clock: Option<Timestamp>,
    /// How its consensus is timed; `None` if it does not participate or does not report it.
    pub timing: Option<Timing>,
    /// When its certificate expires; `None` if it does not report it.
    pub certificate_ends: Option<Timestamp>,
    /// Whether it says that it does not follow the list.
    pub stays_behind: bool,
}

/// Why a partner's node did not answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GreetingFailure {
    /// It timed out: the node or the network is slow.
    Slow,
    /// There is no connection to it.
    Unreachable,
}

/// The status of the connection to a partner's node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PartnerConnection {
    /// The version that its node named last.
    pub version: Option<String>,
    /// The shortest of the last round trips.
    pub round_trip: Option<Duration>,
    /// How the last call went; `None` if none was made.
    pub last: Option<Result<(), GreetingFailure>>,
    /// How far its clock is ahead of this node's, in seconds; behind where negative.
    pub clock_ahead_s: Option<i64>,
}

/// One moment on both the wall clock and the monotonic clock.
#[derive(Debug, Clone, Copy)]
pub(super) struct Moment {
    clock: Timestamp,
    instant: Instant,
}

impl Moment {
    pub(super) fn now() -> Self {
        Self { clock: comity_system::now(), instant: Instant::now() }
    }
}

/// The last greetings of each partner in the roster.
#[derive(Debug, Default)]
pub(super) struct Greetings {
    partners: Mutex<BTreeMap<MemberId, PartnerContact>>,
    /// From when this node's certificate is valid. With a clock before that, no partner can be greeted.
    certificate_begins: Mutex<Option<Timestamp>>,
}

#[derive(Debug, Default)]
pub(super) struct PartnerContact {
    version: Option<String>,
    round_trips: VecDeque<Duration>,
    last: Option<Result<(), GreetingFailure>>,
    /// The partner's time, and this node's monotonic time at that moment.
    clock: Option<(Timestamp, Instant)>,
    timing: Option<Timing>,
    /// Since its last answer it has refused this node's certificate as out of date, which by this node's clock it was not.
    refuses_certificate: bool,
    stays_behind: bool,
    pub(super) detour: Option<Detour>,
}

impl PartnerContact {
    fn clock_ahead_s(&self, now: Moment) -> Option<i64> {
        let (clock, since) = self.clock?;
        let passed = i64::try_from(now.instant.saturating_duration_since(since).as_micros()).ok()?;
        Some((clock.as_micros().saturating_add(passed) - now.clock.as_micros()) / 1_000_000)
    }
}

impl Greetings {
    pub(super) fn known(&self) -> MutexGuard<'_, BTreeMap<MemberId, PartnerContact>> {
        self.partners.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn certificate_begins(&self) -> MutexGuard<'_, Option<Timestamp>> {
        self.certificate_begins.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn unanswered(&self, member: MemberId, why: GreetingFailure) {
        let mut known = self.known();
        let partner = known.entry(member).or_default();
        partner.last = Some(Err(why));
        if why == GreetingFailure::Unreachable {
            partner.round_trips.clear();
            partner.stays_behind = false;
        }
    }

    /// It counts until the partner next answers, or cannot be reached at all.
    pub(super) fn said_behind(&self, member: MemberId) {
        self.known().entry(member).or_default().stays_behind = true;
    }

    /// The partner's clock is outside the validity of this node's certificate, and this node's clock is well inside it.
    pub(super) fn refused_certificate(&self, member: MemberId) {
        let mut known = self.known();
        let partner = known.entry(member).or_default();
        partner.refuses_certificate = true;
        // Earlier measurements are out of date.
        partner.clock = None;
    }

    pub(super) fn answered(&self, member: MemberId, greeting: Greeting, now: Instant) {
        let mut known = self.known();
        let partner = known.entry(member).or_default();
        partner.last = Some(Ok(()));
        partner.refuses_certificate = false;
        partner.round_trips.push_front(greeting.round_trip);
        partner.round_trips.truncate(ROUND_TRIPS_KEPT);
        if let Some(clock) = greeting.clock {
            partner.clock = Some((clock, now.checked_sub(greeting.round_trip / 2).unwrap_or(now)));
        }
        partner.version = greeting.version.or(partner.version.take());
        partner.timing = greeting.timing;
        partner.stays_behind = greeting.stays_behind;
    }

    pub(super) fn connection(&self, member: MemberId, now: Moment) -> PartnerConnection {
        let known = self.known();
        known.get(&member).map_or_else(PartnerConnection::default, |partner| PartnerConnection {
            version: partner.version.clone(),
            round_trip: partner.round_trips.iter().min().copied(),
            last: partner.last,
            clock_ahead_s: partner.clock_ahead_s(now),
        })
    }

    /// Whether this node's clock agrees with the others, and whether all partners' clocks agree with it.
    pub(super) fn clocks_agree(&self, now: Moment) -> (bool, bool) {
        let (apart, wrong) = self.clocks_apart(now);
        (wrong == WrongClock::Partners, apart.is_empty() && self.refusing().is_empty())
    }

    /// The members whose nodes refuse this node's certificate as out of date.
    fn refusing(&self) -> Vec<MemberId> {
        self.known().iter().filter(|(_, partner)| partner.refuses_certificate).map(|(member, _)| *member).collect()
    }

    /// Members whose clocks are far from this node's, and how far ahead they are; and whose clock is wrong, as far as can be told.
    fn clocks_apart(&self, now: Moment) -> (BTreeMap<MemberId, i64>, WrongClock) {
        let (begins, refusing) = (*self.certificate_begins(), self.refusing().len());
        let known = self.known();
        let ahead: Vec<(MemberId, i64)> =
            known.iter().filter_map(|(member, partner)| Some((*member, partner.clock_ahead_s(now)?))).collect();
        let is_far = |ahead: i64| ahead.unsigned_abs() > CLOCKS_APART_MAX.as_secs();
        let apart: BTreeMap<MemberId, i64> = ahead.iter().filter(|(_, ahead)| is_far(*ahead)).copied().collect();
        // The median of all clocks, including this node's. Of two middle values, take the one nearer to this node's.
        let mut all: Vec<i64> = ahead.iter().map(|(_, ahead)| *ahead).chain([0]).collect();
        all.sort_unstable();
        let middle = [(all.len() - 1) / 2, all.len() / 2].into_iter().filter_map(|at| all.get(at).copied());
        let middle = middle.min_by_key(|ahead| ahead.unsigned_abs()).unwrap_or_default();
        let wrong = if known.len() == 1 && !apart.is_empty() {
            WrongClock::OneOfTwo
        } else if is_far(middle) && 2 * ahead.len() > known.len() {
            WrongClock::Own { ahead_s: -middle }
        } else if let Some(begins) = begins.filter(|begins| now.clock < *begins) {
            WrongClock::BeforeCertificate { begins }
        } else if 2 * refusing > known.len() + 1 {
            WrongClock::RefusedByMost
        } else {
            WrongClock::Partners
        };
        (apart, wrong)
    }

    pub(super) fn warnings(&self, own: Option<Timing>, now: Moment) -> Vec<Warning> {
        let (apart, wrong) = self.clocks_apart(now);
        let mut warnings = Vec::new();
        let own_clock = |evidence| Warning::ClockWrong { evidence };
        match wrong {
            WrongClock::Own { ahead_s } => warnings.push(own_clock(ClockEvidence::MostPartners { ahead_s })),
            WrongClock::BeforeCertificate { begins: valid_from } => {
                let ahead_s = now.clock.as_seconds() - valid_from.as_seconds();
                warnings.push(own_clock(ClockEvidence::BeforeCertificate { valid_from, ahead_s }));
            }
            WrongClock::RefusedByMost => warnings.push(own_clock(ClockEvidence::CertificateRefused)),
            WrongClock::OneOfTwo => warnings.extend(
                apart
                    .into_iter()
                    .map(|(partner, ahead_s)| own_clock(ClockEvidence::OnlyPartner { partner, ahead_s: -ahead_s })),
            ),
            WrongClock::Partners => {
                let measured = apart.into_iter().map(|(partner, ahead_s)| (partner, Some(ahead_s)));
                let wrong = measured.chain(self.refusing().into_iter().map(|partner| (partner, None)));
                warnings.extend(wrong.map(|(partner, ahead_s)| Warning::PartnerClockWrong { partner, ahead_s }));
            }
        }
        for (member, partner) in self.known().iter() {
            warnings.extend(partner.detour.iter().map(|Detour { through, problem }| Warning::PartnerRelayed {
                partner: *member,
                through: *through,
                cause: problem.clone(),
            }));
            warnings.extend(partner.stays_behind.then_some(Warning::PartnerBehind { partner: *member }));
        }
        let Some(own) = own else { return warnings };
        for (member, partner) in self.known().iter() {
            // The first call waits for the connection.
            let known = partner.round_trips.iter().min().filter(|_| partner.round_trips.len() > 1);
            let round_trip_ms = known.map_or(0, |known| u64::try_from(known.as_millis()).unwrap_or(u64::MAX));
            if round_trip_ms > own.reaches_ms() {
                let is_unsupported = round_trip_ms > FARTHEST_ROUND_TRIP_MS && own == Timing::default();
                warnings.push(Warning::PartnerTooFar {
                    partner: *member,
                    round_trip_ms,
                    heartbeat_ms: own.heartbeat_ms,
                    allowed_ms: own.reaches_ms(),
                    supported_ms: is_unsupported.then_some(FARTHEST_ROUND_TRIP_MS),
                });
            }
            if let Some(theirs) = partner.timing.filter(|it| !it.fits_follower(&own) || !own.fits_follower(it)) {
                let [own_ms, partner_ms] =
                    [own, theirs].map(|it| [it.heartbeat_ms, it.election_min_ms, it.election_max_ms]);
                warnings.push(Warning::TimingDiffers { partner: *member, own_ms, partner_ms });
            }
        }
        warnings
    }
}

/// Whose clock is wrong, if clocks are far apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum WrongClock {
    /// This node's: it is far from the median.
    Own { ahead_s: i64 },
    /// This node's: its certificate is not valid yet.
    BeforeCertificate { begins: Timestamp },
    /// This node's: most partners refuse its certificate as out of date.
    RefusedByMost,
    /// This node's or its only partner's.
    OneOfTwo,
    /// Those that are far away, if any are.
    Partners,
}

#[cfg(test)]
mod tests {
    use std::sync::LazyLock;

    use comity_core::values::code::Code as _;

    use super::*;

    fn member(code: &str) -> MemberId {
        code.parse().unwrap()
    }

    /// The same moment whenever it is asked for, so that it does not matter how fast the tests run.
    fn now() -> Moment {
        static NOW: LazyLock<Moment> =
            LazyLock::new(|| Moment { clock: "2026-11-01T12:00:00Z".parse().unwrap(), instant: Instant::now() });
        *NOW
    }

    fn greetings(partners: &[(&str, u64, i64)]) -> Greetings {
        let greetings = Greetings::default();
        for (code, round_trip_ms, ahead_s) in partners {
            let clock = Timestamp::from_micros(now().clock.as_micros() + ahead_s * 1_000_000).unwrap();
            let timing = Some(Timing::default());
            let round_trip = Duration::from_millis(*round_trip_ms);
            greetings.answered(
                member(code),
                Greeting {
                    version: None,
                    round_trip,
                    clock: Some(clock),
                    timing,
                    certificate_ends: None,
                    stays_behind: false,
                },
                now().instant,
            );
        }
        greetings
    }

    fn reasons(greetings: &Greetings, own: Timing) -> Vec<&'static str> {
        greetings.warnings(Some(own), now()).iter().map(Warning::code).collect()
    }

    #[test]
    fn the_majority_decides_whose_clock_is_wrong() {
        assert_eq!(reasons(&greetings(&[("DE", 1, 3), ("CA", 90, -29)]), Timing::default()), [""; 0]);
        // One of two partners differs: its clock is wrong.
        let one = greetings(&[("DE", 1, 0), ("CA", 90, 86_400)]);
        assert_eq!(reasons(&one, Timing::default()), ["PARTNER_CLOCK_WRONG"]);
        assert!(one.warnings(None, now())[0].to_string().contains("CA's node is 24 h ahead of"));
        // Both partners differ: this node's clock is wrong.
        let own = greetings(&[("DE", 1, -86_400), ("CA", 90, -86_401)]);
        assert_eq!(reasons(&own, Timing::default()), ["CLOCK_WRONG"]);
        assert!(own.warnings(None, now())[0].to_string().contains("this node's clock is 24 h ahead of"));
        // With two nodes, either may be wrong.
        let two = greetings(&[("DE", 1, 45)]);
        assert!(
            two.warnings(None, now())[0]
                .to_string()
                .contains("45 s behind that of DE's node, and one of the two is wrong")
        );
    }

    #[test]
    fn a_clock_that_is_too_far_off_for_any_connection_is_named_by_the_certificates() {
        let behind = Greetings::default();
        *behind.certificate_begins() = Some("2026-11-01T11:55:00Z".parse().unwrap());
        assert_eq!(behind.clocks_agree(now()), (true, true));
        *behind.certificate_begins() = Some("2026-11-02T11:55:00Z".parse().unwrap());
        assert_eq!(reasons(&behind, Timing::default()), ["CLOCK_WRONG"]);
        assert!(behind.warnings(None, now())[0].to_string().contains("clock is 24 h behind 2026-11-02T11:55:00Z"));
        assert_eq!(behind.clocks_agree(now()), (false, true));

        let other = greetings(&[("DE", 1, 0), ("CA", 90, 0)]);
        other.refused_certificate(member("CA"));
        other.unanswered(member("CA"), GreetingFailure::Unreachable);
        assert_eq!(reasons(&other, Timing::default()), ["PARTNER_CLOCK_WRONG"]);
        assert_eq!(other.clocks_agree(now()), (true, false));
        // Both partners refuse it: this node's clock is wrong.
        other.refused_certificate(member("DE"));
        assert_eq!(reasons(&other, Timing::default()), ["CLOCK_WRONG"]);
        for code in ["DE", "CA"] {
            let greeting = Greeting {
                version: None,
                round_trip: Duration::ZERO,
                clock: None,
                timing: None,
                certificate_ends: None,
                stays_behind: false,
            };
            other.answered(member(code), greeting, now().instant);
        }
        assert_eq!(other.clocks_agree(now()), (true, true));
    }

    #[test]
    fn a_partner_that_is_reached_through_another_is_named() {
        let greetings = greetings(&[("DE", 1, 0), ("CA", 90, 0)]);
        let detour = Detour { through: member("DE"), problem: "connection refused".to_owned() };
        greetings.known().entry(member("CA")).or_default().detour = Some(detour);
        assert_eq!(reasons(&greetings, Timing::default()), ["PARTNER_RELAYED"]);
        assert!(greetings.warnings(None, now())[0].to_string().starts_with("CA's node is reached only through DE's"));
    }

    #[test]
    fn a_partner_that_says_it_is_behind_is_named_although_it_answers_too_late() {
        let greetings = greetings(&[("DE", 1, 0)]);
        greetings.said_behind(member("DE"));
        greetings.unanswered(member("DE"), GreetingFailure::Slow);
        assert_eq!(reasons(&greetings, Timing::default()), ["PARTNER_BEHIND"]);
        greetings.unanswered(member("DE"), GreetingFailure::Unreachable);
        assert_eq!(reasons(&greetings, Timing::default()), [""; 0]);
    }

    #[test]
    fn incompatible_timings_cause_a_warning() {
        let far = greetings(&[("DE", 1, 0), ("JP", 310, 0), ("JP", 310, 0)]);
        assert_eq!(reasons(&far, Timing::default()), [""; 0]);
        let short = Timing { heartbeat_ms: 150, election_min_ms: 800, election_max_ms: 1_600 };
        assert_eq!(reasons(&far, short), ["PARTNER_TOO_FAR"]);
        assert_eq!(reasons(&greetings(&[("JP", 855, 0)]), Timing::default()), [""; 0], "after one call");
        let hasty = Timing { heartbeat_ms: 150, election_min_ms: 300, election_max_ms: 600 };
        assert_eq!(reasons(&greetings(&[("DE", 1, 0)]), hasty), ["TIMING_DIFFERS"]);
    }

    #[test]
    fn the_shortest_of_the_last_round_trips_is_shown() {
        let greetings = greetings(&[("JP", 400, 0), ("JP", 250, 0), ("JP", 900, 0)]);
        assert_eq!(greetings.connection(member("JP"), now()).round_trip, Some(Duration::from_millis(250)));
        assert_eq!(greetings.connection(member("CA"), now()), PartnerConnection::default());
        greetings.unanswered(member("JP"), GreetingFailure::Slow);
        assert_eq!(greetings.connection(member("JP"), now()).round_trip, Some(Duration::from_millis(250)));
        greetings.unanswered(member("JP"), GreetingFailure::Unreachable);
        assert_eq!(greetings.connection(member("JP"), now()).round_trip, None);
    }
}
