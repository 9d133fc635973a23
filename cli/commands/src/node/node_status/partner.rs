//! The status of the exchange with each partner.

use std::collections::BTreeMap;

use comity_client::answer::{ConnectionState, Partner};
use comity_offline::page::{Style, table};

use crate::input::time_argument::span;

const HEADINGS: [&str; 9] =
    ["PARTNER", "STATUS", "HEARD", "QUEUED", "UNRECEIPTED", "LAST RECEIPT", "COPIES", "ROUND TRIP", "VERSION"];

/// A partner sends a message every ten seconds. One that is silent for longer than this is not called up to date.
const SILENCE_MAX_SECONDS: i64 = 60;

/// The status of the exchange with a partner, the worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Status {
    Unreachable,
    NotAnswering,
    Interrupted,
    CatchingUp,
    UpToDate,
}

impl Status {
    fn of(partner: &Partner) -> Self {
        // `up_to_date` describes the partner's last message, however old that is.
        let is_silent = partner.last_heard_seconds.is_some_and(|seconds| seconds > SILENCE_MAX_SECONDS);
        let is_pending = [partner.queued, partner.unacknowledged].into_iter().flatten().any(|count| count > 0);
        match partner.connection {
            Some(ConnectionState::Unreachable) => Self::Unreachable,
            Some(ConnectionState::Slow) => Self::NotAnswering,
            Some(ConnectionState::Answered | ConnectionState::Unknown) | None => {
                if partner.problem.is_some() {
                    Self::Interrupted
                } else if is_silent {
                    Self::NotAnswering
                } else if is_pending || !partner.up_to_date {
                    Self::CatchingUp
                } else {
                    Self::UpToDate
                }
            }
        }
    }

    fn words(self) -> &'static str {
        match self {
            Self::Unreachable => "unreachable",
            Self::NotAnswering => "not answering",
            Self::Interrupted => "interrupted",
            Self::CatchingUp => "catching up",
            Self::UpToDate => "up to date",
        }
    }
}

fn worst_first(partners: &[Partner]) -> Vec<&Partner> {
    let mut sorted: Vec<&Partner> = partners.iter().collect();
    sorted.sort_by_key(|partner| Status::of(partner));
    sorted
}

/// `2 unreachable, 37 up to date`
pub(super) fn summary(partners: &[Partner]) -> String {
    let mut counts = BTreeMap::<Status, usize>::new();
    for partner in partners {
        *counts.entry(Status::of(partner)).or_default() += 1;
    }
    counts.iter().map(|(status, count)| format!("{count} {}", status.words())).collect::<Vec<_>>().join(", ")
}

/// One line for each partner with which the exchange does not work.
pub(super) fn problems(partners: &[Partner]) -> Vec<String> {
    let failing = worst_first(partners).into_iter().filter(|partner| Status::of(partner) < Status::CatchingUp);
    let line = |partner: &Partner| {
        let cause = partner.problem.as_ref().map(|problem| format!(": {}", problem.english)).unwrap_or_default();
        format!("{} at {}, {}{cause}", partner.member, partner.endpoint, Status::of(partner).words())
    };
    failing.map(line).collect()
}

/// The partners as a table, those with problems first.
pub(super) fn partners(style: &Style, partners: &[Partner]) -> String {
    table(style, &HEADINGS, worst_first(partners).into_iter().map(row).collect())
}

fn row(partner: &Partner) -> Vec<String> {
    let ago =
        |seconds: Option<i64>| seconds.map_or_else(|| "never".to_owned(), |seconds| format!("{} ago", span(seconds)));
    vec![
        partner.member.to_string(),
        Status::of(partner).words().to_owned(),
        ago(partner.last_heard_seconds),
        or_dash(partner.queued),
        or_dash(partner.unacknowledged),
        // A caller who may not count records does not see receipts either.
        or_dash(partner.queued.map(|_| ago(partner.last_receipt_seconds))),
        or_dash(partner.copies),
        round_trip(partner),
        or_dash(partner.version.as_ref()),
    ]
}

fn round_trip(partner: &Partner) -> String {
    let round_trip = partner.round_trip_ms.map_or_else(|| "not known".to_owned(), |ms| format!("{ms} ms"));
    match partner.connection {
        Some(ConnectionState::Slow) => format!("{round_trip}, SLOW now"),
        Some(ConnectionState::Unreachable) => "no connection".to_owned(),
        Some(ConnectionState::Answered | ConnectionState::Unknown) | None => round_trip,
    }
}

fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}

#[cfg(test)]
mod tests {
    use comity_client::Coded;

    use super::*;

    #[test]
    fn of_forty_partners_the_failing_ones_come_first_and_are_not_called_up_to_date() {
        let healthy = |member| Partner {
            member,
            endpoint: "comity.sanctions.ministry-of-foreign-affairs.example:7443".to_owned(),
            queued: Some(0),
            unacknowledged: Some(0),
            last_receipt_seconds: Some(4),
            last_heard_seconds: Some(4),
            up_to_date: true,
            copies: Some(400),
            problem: None,
            round_trip_ms: Some(290),
            connection: Some(ConnectionState::Answered),
            clock_ahead_seconds: None,
            document_version: Some(4),
            version: Some("0.8.0".to_owned()),
        };
        let mut all: Vec<Partner> = comity_core::testing::forty().into_iter().map(healthy).collect();
        all[39].connection = Some(ConnectionState::Unreachable);
        all[38].connection = Some(ConnectionState::Slow);
        (all[37].connection, all[37].last_heard_seconds) = (None, Some(3_600));
        all[36].problem = Some(Coded { code: None, english: "the connection was lost".to_owned() });
        all[35].unacknowledged = Some(3);
        assert_eq!(summary(&all), "1 unreachable, 2 not answering, 1 interrupted, 1 catching up, 35 up to date");
        let problems = problems(&all);
        assert_eq!(problems.iter().map(|line| &line[..2]).collect::<Vec<_>>(), ["US", "SK", "UA", "SI"]);
        assert!(problems[3].ends_with(":7443, interrupted: the connection was lost"), "{problems:?}");
        let text = partners(&Style { colour: false, is_terminal: false }, &all);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines.len() == 41 && lines.iter().all(|line| line.len() <= 120), "{text}");
        assert!(lines[1].starts_with("US") && lines[..6].iter().all(|line| !line.contains("up to date")), "{text}");
    }
}
