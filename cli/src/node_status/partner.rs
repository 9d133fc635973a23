//! The status of the exchange with each partner.

use comity_client::answer::{ConnectionState, Partner};

use crate::page::{Style, table};
use crate::when::span;

const HEADINGS: [&str; 10] = [
    "PARTNER",
    "ENDPOINT",
    "QUEUED",
    "UNRECEIPTED",
    "LAST RECEIPT",
    "FROM IT",
    "COPIES",
    "ROUND TRIP",
    "DOC VERSION",
    "PROBLEM",
];

/// The partners as a table.
pub(super) fn partners(style: &Style, partners: &[Partner]) -> String {
    table(style, &HEADINGS, partners.iter().map(row).collect())
}

fn row(partner: &Partner) -> Vec<String> {
    let ago =
        |seconds: Option<i64>| seconds.map_or_else(|| "never".to_owned(), |seconds| format!("{} ago", span(seconds)));
    let incoming = if partner.up_to_date { "up to date" } else { "not yet" };
    vec![
        partner.member.to_string(),
        partner.endpoint.clone(),
        or_dash(partner.queued),
        or_dash(partner.unacknowledged),
        // A caller who may not count records does not see receipts either.
        or_dash(partner.queued.map(|_| ago(partner.last_receipt_seconds))),
        format!("{incoming}, heard {}", ago(partner.last_heard_seconds)),
        or_dash(partner.copies),
        round_trip(partner),
        or_dash(partner.document_version),
        or_dash(partner.problem.as_ref().map(|problem| &problem.english)),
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
