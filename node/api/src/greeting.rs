//! Short calls that ask each partner's node for its version, round-trip time, clock, consensus timing and revocation lists.

use std::error::Error as _;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Greeting, GreetingFailure, Node};
use comity_consensus::Timing;
use comity_core::{MemberId, Timestamp};
use comity_proto::v1;
use comity_proto::v1::line_service_client::LineServiceClient;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Request, Status};

use crate::convert;
use crate::revocations::Revocations;

/// The time between two calls to a partner's node.
const INTERVAL: Duration = Duration::from_secs(10);
/// The same while nothing is agreed, so that the warning ends soon after enough nodes are back.
const STALLED_INTERVAL: Duration = Duration::from_secs(2);
/// How long it may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// For how long a call is repeated whose connection broke, and the pause before each repetition.
const RETRY_FOR: Duration = Duration::from_secs(2);
const RETRY_PAUSE: Duration = Duration::from_millis(400);
/// The only supported version whose greeting does not name it.
const UNNAMED_VERSION: &str = "0.8.0";
const VERSION_MAX_BYTES: usize = 24;

/// Calls each partner's node at intervals until shutdown. `after_round` is called when all have answered or failed.
pub async fn greet_forever(
    node: Arc<Node>,
    revocations: Revocations,
    mut after_round: impl FnMut(&Node),
    shutdown: CancellationToken,
) {
    loop {
        let partners: Vec<MemberId> = node.members.partners().into_iter().map(|row| row.member).collect();
        node.monitor.retain_partners(&partners);
        let request = v1::GreetRequest { stays_behind: node.monitor.stays_behind(), ..revocations.greeting() };
        let mut answers = JoinSet::new();
        for member in partners {
            let Some(channel) = node.agreed_list.consensus().channel(member) else { continue };
            let revocations = revocations.clone();
            let request = request.clone();
            answers.spawn(async move { (member, greet_with_retries(channel, member, request, &revocations).await) });
        }
        let all = async {
            while let Some(answer) = answers.join_next().await {
                let Ok((member, answer)) = answer else { continue };
                node.monitor.note_detour(member, node.agreed_list.consensus().detour(member));
                match answer {
                    Ok(greeting) => node.monitor.note_greeting(member, greeting),
                    Err(NoGreeting::CertificateRefused) => {
                        node.monitor.note_unanswered(member, GreetingFailure::Unreachable);
                        node.monitor.note_certificate_refused(member);
                    }
                    // Connecting may take longer than an answer.
                    Err(NoGreeting::Unanswered(_))
                        if node.agreed_list.consensus().status().unreachable.contains_key(&member) =>
                    {
                        node.monitor.note_unanswered(member, GreetingFailure::Unreachable);
                    }
                    Err(NoGreeting::Unanswered(why)) => node.monitor.note_unanswered(member, why),
                }
            }
        };
        tokio::select! {
            () = all => {}
            () = shutdown.cancelled() => return,
        }
        after_round(&node);
        let is_stalled = node.monitor.quorum().is_some_and(|quorum| quorum.is_stalled());
        tokio::select! {
            () = tokio::time::sleep(if is_stalled { STALLED_INTERVAL } else { INTERVAL }) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

enum NoGreeting {
    /// It refused this node's certificate as expired or not yet valid.
    CertificateRefused,
    Unanswered(GreetingFailure),
}

/// One broken connection does not show that a node is gone. And of all calls that wait for a connection, only one learns why it was refused.
async fn greet_with_retries(
    channel: Channel,
    member: MemberId,
    request: v1::GreetRequest,
    revocations: &Revocations,
) -> Result<Greeting, NoGreeting> {
    let begin = Instant::now();
    loop {
        match greet(channel.clone(), member, request.clone(), revocations).await {
            Err(NoGreeting::Unanswered(GreetingFailure::Unreachable)) if begin.elapsed() < RETRY_FOR => {
                tokio::time::sleep(RETRY_PAUSE).await;
            }
            answer => return answer,
        }
    }
}

async fn greet(
    channel: Channel,
    member: MemberId,
    request: v1::GreetRequest,
    revocations: &Revocations,
) -> Result<Greeting, NoGreeting> {
    let mut client = LineServiceClient::new(channel);
    let mut request = Request::new(request);
    request.set_timeout(ANSWER_TIMEOUT);
    let asked = Instant::now();
    let answer = tokio::time::timeout(ANSWER_TIMEOUT, client.greet(request)).await;
    let round_trip = asked.elapsed();
    match answer {
        Ok(Ok(answer)) => {
            let answer = answer.into_inner();
            revocations.note_answer(member, &answer.revocations.unwrap_or_default());
            let clock = convert::from_time("clock", answer.clock).ok().flatten();
            let timing = answer.timing.map(|it| Timing {
                heartbeat_ms: it.heartbeat_ms,
                election_min_ms: it.election_min_ms,
                election_max_ms: it.election_max_ms,
            });
            let certificate_ends = convert::from_time("certificate_ends", answer.certificate_ends).ok().flatten();
            let version = version_in(&answer.version);
            Ok(Greeting { version, round_trip, clock, timing, certificate_ends, stays_behind: answer.stays_behind })
        }
        // A refusal is an answer, too.
        Ok(Err(status)) if status.source().is_none() && !comity_consensus::ran_out_of_time(&status) => {
            Ok(of_refusal(&status, round_trip))
        }
        Ok(Err(status)) if comity_identity::own_certificate_was_out_of_date(&status) => {
            Err(NoGreeting::CertificateRefused)
        }
        Ok(Err(status)) => Err(NoGreeting::Unanswered(why(&status))),
        Err(_) => Err(NoGreeting::Unanswered(GreetingFailure::Slow)),
    }
}

/// The version that a greeting names. `None` for other text, which a partner must not get into an administrator's view.
pub(crate) fn version_in(greeting: &str) -> Option<String> {
    if greeting.is_empty() {
        return Some(UNNAMED_VERSION.to_owned());
    }
    let is_version = greeting.len() <= VERSION_MAX_BYTES
        && greeting.starts_with(|c: char| c.is_ascii_digit())
        && greeting.chars().all(|c| c.is_ascii_alphanumeric() || ".+-".contains(c));
    is_version.then(|| greeting.to_owned())
}

/// A refusal gives only round trip and clock.
fn of_refusal(status: &Status, round_trip: Duration) -> Greeting {
    let clock = date_of(status.metadata());
    Greeting { version: None, round_trip, clock, timing: None, certificate_ends: None, stays_behind: false }
}

/// A timeout does not show that the connection is broken.
fn why(status: &Status) -> GreetingFailure {
    if comity_consensus::ran_out_of_time(status) { GreetingFailure::Slow } else { GreetingFailure::Unreachable }
}

/// The `date` that each answer over HTTP has, to the second.
fn date_of(metadata: &MetadataMap) -> Option<Timestamp> {
    let date = metadata.get("date")?.to_str().ok()?;
    let at = jiff::fmt::rfc2822::parse(date).ok()?.timestamp();
    Some(Timestamp::from_jiff(at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_greeting_without_a_version_is_of_the_last_release_and_other_text_is_not_shown() {
        assert_eq!(version_in("").as_deref(), Some("0.8.0"));
        assert_eq!(version_in("0.10.0-rc.1").as_deref(), Some("0.10.0-rc.1"));
        for text in ["0.9.0\u{1b}[2J", "0.9.0 call us", "visit.example", &"1".repeat(25)] {
            assert_eq!(version_in(text), None, "{text}");
        }
    }

    #[test]
    fn the_date_of_an_answer_is_read() {
        let mut metadata = MetadataMap::new();
        assert_eq!(date_of(&metadata), None);
        metadata.insert("date", "Sun, 06 Nov 2026 08:49:37 GMT".parse().unwrap());
        assert_eq!(date_of(&metadata), None, "it was a Friday");
        metadata.insert("date", "Fri, 06 Nov 2026 08:49:37 GMT".parse().unwrap());
        assert_eq!(date_of(&metadata), Some("2026-11-06T08:49:37Z".parse().unwrap()));
    }
}
