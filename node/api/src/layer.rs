//! The access layer: identity, role, limits and access record for every RPC of every listener, in one place that no handler
//! can forget.
//!
//! INVARIANT: an answer leaves only after its access record is durable. Where the log cannot be written, the answer is thrown
//! away and the caller is refused; what was done is recorded when it can be again. Routine calls, which show no record, are
//! only counted. A call that can change something also has a leaf before it reaches its handler.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use comity_app::{Node, RecordingError, ServingState};
use comity_core::audit::access::certificate::Port;
use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};
use comity_core::{MemberId, SpiffeId};
use comity_identity::SharedTrust;
use futures::FutureExt as _;
use http::{HeaderValue, Request, Response};
use tokio::sync::Semaphore;
use tonic::body::Body;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;
use tower::{Layer, Service};

use crate::caller::{AccessScope, Caller};
use crate::connection::ConnectionInfo;
use crate::health_and_reflection;
use crate::read_consistency;
use crate::recorded_stream::RecordedStream;
use crate::request_ids::RequestPrefix;
use crate::revocations::Revocations;
use crate::status;
use crate::table::{self, Listener, RecordingRule, Rpc};

/// The lowest limit of concurrent calls for a member.
const SHARE_MIN: usize = 16;
/// The metadata of an answer to a person who is cleared for something that is damaged.
const DAMAGED_HEADER: &str = "comity-damaged";
/// Its handler writes the first leaf, since only the approval says which records it is about.
pub(crate) const DECIDE_APPROVAL: &Rpc = Rpc::named("ApprovalService/DecideApproval");

/// Puts the access layer around a listener's services.
#[derive(Debug, Clone)]
pub struct AccessLayer {
    shared: Arc<AccessLayerState>,
}

#[derive(Debug)]
struct AccessLayerState {
    node: Arc<Node>,
    trust: SharedTrust,
    revocations: Revocations,
    port: Port,
    listener: Listener,
    max_calls: usize,
    /// Calls at one time: each member has a share of its own, so that none can use up the others'.
    calls: Mutex<Shares>,
}

/// A call that was admitted.
#[derive(Clone, Copy)]
struct Call<'a> {
    rpc: &'static Rpc,
    caller: &'a Caller,
    scope: &'a AccessScope,
    /// Only for the calls of people.
    asked: Option<&'a RequestPrefix>,
}

/// Each member's permits for concurrent calls, computed for `among` members.
#[derive(Debug, Default)]
struct Shares {
    among: usize,
    of_member: BTreeMap<MemberId, Arc<Semaphore>>,
}

impl AccessLayer {
    /// A layer for one listener, which lets at most `max_calls` run at one time, in equal shares for the members.
    pub fn new(node: Arc<Node>, trust: SharedTrust, revocations: Revocations, port: Port, max_calls: usize) -> Self {
        let (listener, calls) = (port.listener(), Mutex::default());
        Self { shared: Arc::new(AccessLayerState { node, trust, revocations, port, listener, max_calls, calls }) }
    }
}

impl<S> Layer<S> for AccessLayer {
    type Service = Access<S>;

    fn layer(&self, inner: S) -> Access<S> {
        Access { inner, shared: Arc::clone(&self.shared) }
    }
}

/// The service within the layer.
#[derive(Debug, Clone)]
pub struct Access<S> {
    inner: S,
    shared: Arc<AccessLayerState>,
}

type Answer = Response<Body>;

impl<S> Service<Request<Body>> for Access<S>
where
    S: Service<Request<Body>, Response = Answer, Error = Infallible> + Clone + Send + 'static,
    S::Future: Send,
{
    type Response = Answer;
    type Error = Infallible;
    type Future = Pin<Box<dyn Future<Output = Result<Answer, Infallible>> + Send>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let inner = self.inner.clone();
        // The clone that was polled ready is the one to call.
        let inner = std::mem::replace(&mut self.inner, inner);
        let shared = Arc::clone(&self.shared);
        Box::pin(async move {
            // In a task of its own: a caller that hangs up neither stops the handler half-way nor escapes its record.
            let task = tokio::spawn(shared.serve(inner, request));
            Ok(task.await.unwrap_or_else(|_| Status::internal("the call was stopped").into_http()))
        })
    }
}

/// Whether a call is refused while the access log cannot be written.
fn needs_log(rpc: &Rpc) -> bool {
    rpc.recording != RecordingRule::ByConnection || rpc.ends_with_log
}

/// Whether a call can give records or texts away, so that it waits for revocations that this node may have missed.
fn needs_revocations(rpc: &Rpc) -> bool {
    rpc.recording != RecordingRule::ByConnection && !rpc.while_held
        || matches!(rpc.name, "ConsensusService/ReadCommands" | "TaskService/ListTasks")
}

/// Whether a call is counted and gets no leaf of its own.
fn is_counted(rpc: &Rpc, outcome: Outcome, touched: &[AccessedResource]) -> bool {
    match rpc.recording {
        RecordingRule::EachCall => false,
        RecordingRule::ByConnection => true,
        RecordingRule::Routine => outcome == Outcome::Allowed && touched.is_empty(),
    }
}

impl AccessLayerState {
    async fn serve<S>(self: Arc<Self>, inner: S, mut request: Request<Body>) -> Answer
    where
        S: Service<Request<Body>, Response = Answer, Error = Infallible> + Send + 'static,
        S::Future: Send,
    {
        let Some(info) = request.extensions().get::<ConnectionInfo>().cloned() else {
            return Status::unauthenticated("no client certificate").into_http();
        };
        info.called();
        let path = request.uri().path().to_owned();
        let request_id = uuid::Uuid::now_v7().simple().to_string();
        let scope = AccessScope::default();
        let caller = Caller {
            peer: info.peer.clone(),
            remote: info.remote,
            request_id: request_id.clone(),
            lifetime: info.lifetime.clone(),
            port: self.port,
            connection_leaf: Arc::clone(&info.leaf),
        };
        let row = table::find(self.listener, &path);
        if row.is_some_and(needs_log) {
            self.node.access_log.wait_if_recovering().await;
        }
        // Before the handler, so that a person's first call already tells them of an older key.
        if row.is_none_or(|rpc| rpc.recording == RecordingRule::EachCall) {
            caller.record_connection(&self.node).await;
        }
        let mut admitted = self.admit(row, &info, &path);
        if admitted.as_ref().is_ok_and(|rpc| needs_revocations(rpc)) {
            match self.listener {
                Listener::Peer => self.revocations.catch_up_for(info.peer.member, info.opened).await,
                Listener::Operator => self.revocations.catch_up_since_start().await,
            }
            admitted = self.admit(row, &info, &path);
        }
        let reached_handler = admitted.is_ok();
        // Only people ask for things by their ids.
        let asked = (self.listener == Listener::Operator).then(RequestPrefix::default);
        let answer = match admitted {
            Err(refusal) => {
                if let Some(asked) = &asked {
                    asked.read(request.into_body()).await;
                }
                refusal.into_http()
            }
            Ok(rpc) => {
                request.extensions_mut().insert(caller.peer.clone());
                request.extensions_mut().insert(caller.clone());
                request.extensions_mut().insert(scope.clone());
                let call = Call { rpc, caller: &caller, scope: &scope, asked: asked.as_ref() };
                // A panic in a handler is answered and recorded like any other failure.
                let run = std::panic::AssertUnwindSafe(self.run(call, inner, request));
                let answer = run.catch_unwind().await.unwrap_or_else(|_| status::handler_failed().into_http());
                let answer = with_doubt(&scope, unless_request_id_ignored(rpc, &scope, answer));
                self.with_damage(&info.peer.id, answer).await
            }
        };
        let (outcome, reason) = outcome_of(&answer);
        let mut touched = scope.take();
        if let Some(rpc) = row.filter(|rpc| is_counted(rpc, outcome, &touched)) {
            info.count(rpc.name, outcome != Outcome::Denied);
            return self.recorded(row, &info, answer);
        }
        let action = row.map_or_else(|| format!("unlisted {}", bounded(&path)), |rpc| rpc.name.to_owned());
        if outcome != Outcome::Allowed {
            // INVARIANT: the record of a refused call names the ids in its request.
            let ids = asked.map(|asked| asked.ids(&action)).unwrap_or_default();
            let unnamed = ids.into_iter().filter(|id| touched.iter().all(|touched| touched.resource != *id));
            let unnamed: Vec<AccessedResource> = unnamed.map(AccessedResource::resource).collect();
            touched.extend(unnamed);
        }
        // INVARIANT: the leaf of a decision names the key itself. Two connections can have the same address.
        if action == DECIDE_APPROVAL.name {
            touched.push(caller.peer.logged.touched_key());
        }
        caller.record_connection(&self.node).await;
        let record = AccessRecord {
            who: Some(caller.peer.id.clone()),
            member: Some(caller.peer.member),
            outcome,
            reason,
            touched,
            request_id: Some(request_id),
            ..AccessRecord::new(comity_system::now(), caller.remote.to_string(), action)
        };
        let unrecorded = match self.node.access_log.record_call(record, reached_handler).await {
            Ok(()) => return self.recorded(row, &info, answer),
            Err(RecordingError::Unwritable) => self.log_unavailable(),
            Err(RecordingError::TooLarge) => status::record_too_large(),
        };
        if scope.has_begun() { status::may_have_taken_effect(unrecorded) } else { unrecorded }.into_http()
    }

    /// Returns an answer whose record is durable. A stream ends if the log later fails, or its key is unpinned.
    fn recorded(&self, row: Option<&'static Rpc>, info: &ConnectionInfo, answer: Answer) -> Answer {
        let Some(rpc) = row.filter(|rpc| rpc.ends_with_log || health_and_reflection::has(rpc)) else { return answer };
        answer.map(|body| Body::new(RecordedStream::new(Arc::clone(&self.node), rpc, info.clone(), body)))
    }

    /// INVARIANT: no list is silently shorter. Any answer may have left a damaged row out, so each one says so.
    async fn with_damage(&self, person: &SpiffeId, mut answer: Answer) -> Answer {
        // If not even that can be read, there is damage, too.
        if self.listener == Listener::Operator
            && self.node.records.visibility.misses_damaged(person).await.unwrap_or(true)
        {
            answer.headers_mut().insert(DAMAGED_HEADER, HeaderValue::from_static("1"));
        }
        answer
    }

    /// Whether the call may reach its handler.
    fn admit(&self, row: Option<&'static Rpc>, info: &ConnectionInfo, path: &str) -> Result<&'static Rpc, Status> {
        let rpc = row.ok_or_else(|| status::unknown_method(self.listener, &bounded(path)))?;
        let now = comity_system::now();
        // An open connection outlives the certificate and the roster with which it began.
        info.peer.check_again(&self.trust.load(), now).map_err(|e| status::certificate_lapsed(&e.to_string()))?;
        // INVARIANT: a suspended or expelled member may only make the calls marked for it, for recalls and
        // retractions, and Raft's calls while consensus still needs its node.
        let is_left_out = self.listener == Listener::Peer && !self.node.members.takes_part(info.peer.member);
        let needed =
            || rpc.allowed_while_needed && self.node.agreed_list.consensus().still_needed().contains(&info.peer.member);
        if is_left_out && !rpc.allowed_when_suspended && !needed() {
            return Err(status::left_out());
        }
        if self.listener == Listener::Operator && info.peer.member != self.node.members.member() {
            return Err(status::certificate_lapsed("the certificate is another member's"));
        }
        // INVARIANT: the operator port and the console both pass here, so no certificate gets round the pinned keys.
        if self.listener == Listener::Operator {
            let admitted = self.node.pins.admit(&info.peer.id, info.peer.logged.key, rpc);
            admitted.map_err(|why| status::not_admitted(why, &info.peer))?;
        }
        if !rpc.roles.contains(&info.peer.role()) {
            return Err(status::role_not_allowed(rpc.name, info.peer.role(), rpc.roles));
        }
        // INVARIANT: nothing is served or signed before other members have reported their checkpoints of this access log.
        let state = self.node.rollback_check.serving_state();
        if state != ServingState::Serving && !rpc.while_held {
            return Err(status::not_serving(&state, self.listener));
        }
        // Nobody is cleared meanwhile, and an empty list would be a false answer.
        if rpc.needs_clearance() && self.node.policies.are_people_unconfirmed() {
            return Err(status::people_unconfirmed());
        }
        if rpc.needs_list {
            self.node.agreed_list.ensure_holds_list().map_err(status::of)?;
        }
        if needs_log(rpc) && !self.node.access_log.can_record() {
            return Err(self.log_unavailable());
        }
        Ok(rpc)
    }

    fn log_unavailable(&self) -> Status {
        let own = self.listener == Listener::Operator;
        status::access_log_unavailable(own.then(|| self.node.access_log.write_problem()).flatten())
    }

    /// Returns the request for its handler. If the call can change something, its first leaf is durable by then.
    async fn begin(&self, call: Call<'_>, request: Request<Body>) -> Result<Request<Body>, Status> {
        let Call { rpc, caller, scope, asked } = call;
        let Some(asked) = asked else { return Ok(request) };
        if rpc.only_reads || rpc.name == DECIDE_APPROVAL.name {
            return Ok(request.map(|body| asked.copying(body)));
        }
        let (head, body) = request.into_parts();
        let body = asked.read_ahead(body).await;
        let touched = asked.ids(rpc.name).into_iter().map(AccessedResource::resource).collect();
        caller.record_begin(&self.node, rpc, scope, touched).await?;
        Ok(Request::from_parts(head, body))
    }

    async fn run<S>(&self, call: Call<'_>, mut inner: S, request: Request<Body>) -> Answer
    where
        S: Service<Request<Body>, Response = Answer, Error = Infallible> + Send,
        S::Future: Send,
    {
        let rpc = call.rpc;
        let reading =
            match rpc.reads_list.then(|| read_consistency::requested_consistency(request.headers())).transpose() {
                Ok(reading) => reading,
                Err(refusal) => return refusal.into_http(),
            };
        // Refused rather than queued: a queue would only grow under load, and the caller knows best whether to wait.
        let share = self.share(call.caller.peer.member);
        let Ok(_permit) = share.try_acquire() else { return status::too_busy().into_http() };
        let answered = async {
            let age = match reading {
                None => None,
                Some(reading) => match read_consistency::begin(&self.node, reading).await {
                    Ok(age) => age,
                    Err(refusal) => return refusal.into_http(),
                },
            };
            let request = match self.begin(call, request).await {
                Ok(request) => request,
                Err(refusal) => return refusal.into_http(),
            };
            let mut answer = match inner.call(request).await {
                Ok(answer) => answer,
                Err(never) => match never {},
            };
            read_consistency::add_age_header(&mut answer, age);
            answer
        };
        // A stream outlives this deadline and this permit. It has its own limit, and ends with its connection.
        match tokio::time::timeout(rpc.deadline(), answered).await {
            Ok(answer) => answer,
            Err(_) => status::too_slow(rpc.name, rpc.deadline_ms).into_http(),
        }
    }

    /// The calls that a member may have at one time.
    fn share(&self, member: MemberId) -> Arc<Semaphore> {
        let callers = match self.listener {
            Listener::Peer => self.node.members.roster(|roster| roster.active().count()),
            Listener::Operator => 1,
        };
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        if calls.among != callers {
            // The number of members has changed. Running calls keep their old permits.
            *calls = Shares { among: callers, ..Shares::default() };
        }
        let share = calls.of_member.entry(member).or_insert_with(|| {
            let share = (self.max_calls / callers.max(1)).clamp(SHARE_MIN, Semaphore::MAX_PERMITS);
            Arc::new(Semaphore::new(share))
        });
        Arc::clone(share)
    }
}

/// INVARIANT: a repeatable call does not succeed if its handler ignores the request id. So the first test of such a handler fails.
fn unless_request_id_ignored(rpc: &Rpc, scope: &AccessScope, answer: Answer) -> Answer {
    if rpc.is_repeatable && !scope.is_request_id_used() && outcome_of(&answer).0 == Outcome::Allowed {
        tracing::error!(rpc = rpc.name, "the handler of a repeatable call ignores the request id");
        return status::handler_failed().into_http();
    }
    answer
}

/// INVARIANT: a call that the node has failed at or given up on, after it had begun, says that it may have taken effect.
fn with_doubt(scope: &AccessScope, answer: Answer) -> Answer {
    match Status::from_header_map(answer.headers()) {
        Some(status) if scope.has_begun() && matches!(status.code(), Code::Internal | Code::DeadlineExceeded) => {
            status::may_have_taken_effect(status).into_http()
        }
        _ => answer,
    }
}

/// Reads the outcome off an answer: a refusal is in its headers, since it has no body.
fn outcome_of(answer: &Answer) -> (Outcome, Option<String>) {
    let Some(status) = Status::from_header_map(answer.headers()) else {
        return (Outcome::Allowed, None);
    };
    let reason = status.get_error_details().error_info().map(|info| info.reason.clone());
    let outcome = match status.code() {
        Code::Ok => return (Outcome::Allowed, None),
        Code::PermissionDenied | Code::Unauthenticated | Code::NotFound | Code::Unimplemented => Outcome::Denied,
        _ => Outcome::Failed,
    };
    (outcome, reason.or_else(|| Some(format!("{:?}", status.code()))))
}

fn bounded(path: &str) -> String {
    path.chars().filter(|c| c.is_ascii_graphic()).take(80).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_routine_call_is_listed_if_it_fails_or_touches_something() {
        let recalls = Rpc::named("PeerService/FetchRecalls");
        assert!(is_counted(recalls, Outcome::Allowed, &[]) && needs_log(recalls));
        assert!(!is_counted(recalls, Outcome::Allowed, &[AccessedResource::resource("FR-P-0000000000000000")]));
        assert!(!is_counted(recalls, Outcome::Denied, &[]) && !is_counted(recalls, Outcome::Failed, &[]));
        assert!(!is_counted(Rpc::named("RecordService/ListRecords"), Outcome::Allowed, &[]));
    }

    #[test]
    fn a_repeatable_call_fails_if_its_handler_ignores_the_request_id() {
        let scope = AccessScope::default();
        let outcome = |name: &str, answer| outcome_of(&unless_request_id_ignored(Rpc::named(name), &scope, answer)).0;
        let success = || Response::new(Body::empty());
        assert_eq!(outcome("BallotService/CastVote", success()), Outcome::Failed);
        assert_eq!(outcome("BallotService/CastVote", Status::not_found("ballot").into_http()), Outcome::Denied);
        assert_eq!(outcome("BallotService/GetBallot", success()), Outcome::Allowed);
        scope.note_request_id_used();
        assert_eq!(outcome("BallotService/CastVote", success()), Outcome::Allowed);
    }
}
