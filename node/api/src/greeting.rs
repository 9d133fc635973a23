//! Short calls that ask each partner's node for round-trip time, clock, consensus timing and revocation lists.

use std::collections::BTreeMap;
use std::error::Error as _;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Greeting, Node, Unanswered};
use comity_consensus::Timing;
use comity_core::{MemberId, Timestamp};
use comity_proto::v1;
use comity_proto::v1::line_service_client::LineServiceClient;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Code, Request, Status};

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
/// The interval for older nodes that lack this call. It is long because they record each one as refused.
const OLDER_NODE_INTERVAL: Duration = Duration::from_secs(3_600);

/// Calls each partner's node at intervals until shutdown. `after_round` is called when all have answered or failed.
pub async fn greet_forever(
    node: Arc<Node>,
    revocations: Revocations,
    mut after_round: impl FnMut(&Node),
    shutdown: CancellationToken,
) {
    let mut older: BTreeMap<MemberId, Instant> = BTreeMap::new();
    loop {
        let mut partners: Vec<MemberId> = node.members.partners().into_iter().map(|row| row.member).collect();
        node.upkeep.retain_partners(&partners);
        // After its upgrade a node is called again at once, because it may have a revocation list to pass on.
        older.retain(|member, _| revocations.is_too_old(*member));
        partners.retain(|member| older.get(member).is_none_or(|asked| asked.elapsed() > OLDER_NODE_INTERVAL));
        let request = v1::GreetRequest { stays_behind: node.upkeep.stays_behind(), ..revocations.greeting() };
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
                node.upkeep.note_detour(member, node.agreed_list.consensus().detour(member));
                match answer {
                    Ok(greeting) => node.upkeep.note_greeting(member, greeting),
                    Err(NoGreeting::Older(greeting)) => {
                        older.insert(member, Instant::now());
                        node.upkeep.note_greeting(member, greeting);
                    }
                    Err(NoGreeting::CertificateRefused) => {
                        node.upkeep.note_unanswered(member, Unanswered::Unreachable);
                        node.upkeep.note_certificate_refused(member);
                    }
                    // Connecting may take longer than an answer.
                    Err(NoGreeting::Unanswered(_))
                        if node.agreed_list.consensus().status().unreachable.contains_key(&member) =>
                    {
                        node.upkeep.note_unanswered(member, Unanswered::Unreachable);
                    }
                    Err(NoGreeting::Unanswered(why)) => node.upkeep.note_unanswered(member, why),
                }
            }
        };
        tokio::select! {
            () = all => {}
            () = shutdown.cancelled() => return,
        }
        after_round(&node);
        let is_stalled = node.upkeep.quorum().is_some_and(|quorum| quorum.is_stalled());
        tokio::select! {
            () = tokio::time::sleep(if is_stalled { STALLED_INTERVAL } else { INTERVAL }) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

enum NoGreeting {
    /// An older node that lacks this call. Its refusal still gives round trip and clock.
    Older(Greeting),
    /// It refused this node's certificate as expired or not yet valid.
    CertificateRefused,
    Unanswered(Unanswered),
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
            Err(NoGreeting::Unanswered(Unanswered::Unreachable)) if begin.elapsed() < RETRY_FOR => {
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
            revocations.note_answer(member, answer.revocations.as_ref());
            let clock = convert::from_time("clock", answer.clock).ok().flatten();
            let timing = answer.timing.map(|it| Timing {
                heartbeat_ms: it.heartbeat_ms,
                election_min_ms: it.election_min_ms,
                election_max_ms: it.election_max_ms,
            });
            let certificate_ends = convert::from_time("certificate_ends", answer.certificate_ends).ok().flatten();
            Ok(Greeting { round_trip, clock, timing, certificate_ends, stays_behind: answer.stays_behind })
        }
        Ok(Err(status)) if status.source().is_none() && status.code() == Code::Unimplemented => {
            revocations.note_answer(member, None);
            Err(NoGreeting::Older(of_refusal(&status, round_trip)))
        }
        // A refusal is an answer, too.
        Ok(Err(status)) if status.source().is_none() && !comity_consensus::ran_out_of_time(&status) => {
            Ok(of_refusal(&status, round_trip))
        }
        Ok(Err(status)) if comity_identity::own_certificate_was_out_of_date(&status) => {
            Err(NoGreeting::CertificateRefused)
        }
        Ok(Err(status)) => Err(NoGreeting::Unanswered(why(&status))),
        Err(_) => Err(NoGreeting::Unanswered(Unanswered::Slow)),
    }
}

/// A refusal gives only round trip and clock.
fn of_refusal(status: &Status, round_trip: Duration) -> Greeting {
    let clock = date_of(status.metadata());
    Greeting { round_trip, clock, timing: None, certificate_ends: None, stays_behind: false }
}

/// A timeout does not show that the connection is broken.
fn why(status: &Status) -> Unanswered {
    if comity_consensus::ran_out_of_time(status) { Unanswered::Slow } else { Unanswered::Unreachable }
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
    fn the_date_of_an_answer_is_read() {
        let mut metadata = MetadataMap::new();
        assert_eq!(date_of(&metadata), None);
        metadata.insert("date", "Sun, 06 Nov 2026 08:49:37 GMT".parse().unwrap());
        assert_eq!(date_of(&metadata), None, "it was a Friday");
        metadata.insert("date", "Fri, 06 Nov 2026 08:49:37 GMT".parse().unwrap());
        assert_eq!(date_of(&metadata), Some("2026-11-06T08:49:37Z".parse().unwrap()));
    }
}
