//! A connection to a node. Both sides are authenticated, and each call has a time limit.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use comity_core::list::export::KnownVoterRule;
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::messages::rpc::Rpc;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, SpiffeId, Timestamp};
use comity_identity::tls::TlsSetupError;
use comity_identity::{
    ConnectorLimits, Credentials, CredentialsError, Expectation, FirstFailure, InvalidTrust, MemberConnector,
    SharedTrust, TrustStore, with_causes,
};
use comity_proto::v1;
use tonic::metadata::MetadataValue;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Channel, Endpoint};
use tonic::{GrpcMethod, Request, Status};

use crate::contexts::Context;
use crate::ending::{CertificateEnding, ends_soon};
use crate::freshness::{Freshness, IgnoreAge, ObservedCalls};
use crate::refusal::Unreachable;
use crate::roster_files::{InvalidRow, WrongRow, anchors, own_member, own_row};
use comity_system::roster_files::{RosterFileError, read_genesis};

/// The largest answer. A page of a thousand leaves fits.
const ANSWER_MAX_BYTES: usize = 32 * 1024 * 1024;

/// A channel that adds the time limit and the accepted age of the answer to every call.
pub type Calls = ObservedCalls<InterceptedService<Channel, CallSettings>>;

/// Allows the node to answer with data that may be old.
const READ_HEADER: &str = "comity-read";

/// A connection to one node as one person.
#[derive(Clone)]
pub struct Node {
    calls: Calls,
    genesis: Arc<Genesis>,
    row: RosterMember,
    caller: SpiffeId,
    ending: Option<CertificateEnding>,
    signing_key: Option<PathBuf>,
    request_id: Option<String>,
    known: Arc<KnownVoterRule>,
}

/// Settings for each call.
#[derive(Debug, Clone, Copy)]
pub struct CallSettings {
    pub timeout: Duration,
    /// Whether the answer may be old.
    pub stale_ok: bool,
    /// Whether a call for which the node allows more than `timeout`, such as an import or a set, gets that time.
    pub long_calls_ok: bool,
}

impl CallSettings {
    fn timeout_of(&self, method: Option<&GrpcMethod<'_>>) -> Duration {
        let rpc = method
            .filter(|_| self.long_calls_ok)
            .and_then(|method| Rpc::find(&format!("{}/{}", method.service().rsplit('.').next()?, method.method())));
        rpc.map_or(self.timeout, |rpc| rpc.deadline().max(self.timeout))
    }
}

impl tonic::service::Interceptor for CallSettings {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        request.set_timeout(self.timeout_of(request.extensions().get::<GrpcMethod<'static>>()));
        Ok(if self.stale_ok { stale(request) } else { request })
    }
}

/// A request that adds details of the list to data that is local anyway. It needs no quorum, and its age is not reported.
pub(crate) fn local_read<T>(message: T) -> Request<T> {
    let mut request = stale(Request::new(message));
    request.extensions_mut().insert(IgnoreAge);
    request
}

/// Lets the node answer from its own copy of the list.
fn stale<T>(mut request: Request<T>) -> Request<T> {
    request.metadata_mut().insert(READ_HEADER, MetadataValue::from_static("stale"));
    request
}

#[derive(Debug, thiserror::Error)]
pub enum NotConnected {
    #[error(transparent)]
    Genesis(#[from] RosterFileError),
    #[error(transparent)]
    Credentials(#[from] CredentialsError),
    #[error("{}: the certificate expired at {at}", path.display())]
    CertificateEnded { path: PathBuf, at: Timestamp, holder: SpiffeId, member: Option<MemberId> },
    #[error(transparent)]
    Row(#[from] WrongRow),
    #[error(transparent)]
    Authority(#[from] InvalidRow),
    #[error("{}: {source}", path.display())]
    Trust { path: PathBuf, source: InvalidTrust },
    #[error(transparent)]
    Tls(#[from] TlsSetupError),
    #[error("endpoint: `{endpoint}` is not an address: expected host:port")]
    Endpoint { endpoint: String },
    #[error(transparent)]
    Unreachable(#[from] Unreachable),
    #[error("{endpoint}: no connection: {}", with_causes(source))]
    Dial { endpoint: String, source: tonic::transport::Error },
}

impl Node {
    /// Connects to the node of a context. The age of its answers is noted in `freshness`.
    ///
    /// # Errors
    /// A file of the context cannot be used, or the node was not reached or has a wrong identity.
    pub async fn connect(context: &Context, calling: CallSettings, freshness: Freshness) -> Result<Self, NotConnected> {
        Self::connect_as(None, context, calling, freshness).await
    }

    /// Like [`Self::connect`]. Credentials in memory take the place of the context's files.
    ///
    /// # Errors
    /// Those of [`Self::connect`].
    pub async fn connect_as(
        credentials: Option<Credentials>,
        context: &Context,
        calling: CallSettings,
        freshness: Freshness,
    ) -> Result<Self, NotConnected> {
        let genesis = read_genesis(&context.genesis)?;
        let credentials = credentials.map_or_else(|| Credentials::load(&context.certificate, &context.key), Ok)?;
        let caller = credentials.id().clone();
        let now = comity_system::now();
        let issuer = own_member(&genesis, &caller).map(|row| row.member);
        if credentials.not_after() < now {
            let (path, at) = (context.certificate.clone(), credentials.not_after());
            return Err(NotConnected::CertificateEnded { path, at, holder: caller, member: issuer });
        }
        let row = own_row(&genesis, context, &caller)?;
        let ending = ends_soon([credentials.not_before(), now, credentials.not_after()]).map(|left_s| {
            CertificateEnding { left_s, ends: credentials.not_after(), holder: caller.clone(), member: issuer }
        });
        let trust = TrustStore::new(&[anchors(&row)?])
            .map_err(|source| NotConnected::Trust { path: context.genesis.clone(), source })?;
        let timeout_ms = u64::try_from(calling.timeout.as_millis()).unwrap_or(u64::MAX);
        let limits = ConnectorLimits {
            connect_timeout_ms: timeout_ms.min(ConnectorLimits::default().connect_timeout_ms),
            handshake_timeout_ms: timeout_ms.min(ConnectorLimits::default().handshake_timeout_ms),
        };
        let connector =
            MemberConnector::new(&credentials, SharedTrust::new(trust), Expectation::node_of(row.member), limits)?;
        let first_failure = connector.first_failure();
        // The channel enforces the time limit that `CallSettings` sets on each request.
        let endpoint = Endpoint::from_shared(format!("http://{}", context.endpoint))
            .map_err(|_| NotConnected::Endpoint { endpoint: context.endpoint.clone() })?;
        let channel =
            endpoint.connect_with_connector(connector).await.map_err(|source| {
                match Unreachable::from_error(&source) {
                    Some(unreachable) => NotConnected::Unreachable(unreachable),
                    None => NotConnected::Dial { endpoint: context.endpoint.clone(), source },
                }
            })?;
        let calls = ObservedCalls::new(InterceptedService::new(channel, calling), freshness, first_failure);
        let signing_key = context.signing_key.clone();
        let (genesis, known) = (Arc::new(genesis), Arc::new(KnownVoterRule::FOUNDERS));
        Ok(Self { calls, genesis, row, caller, ending, signing_key, request_id: None, known })
    }

    /// See [`Freshness::misses_damaged`].
    pub fn misses_damaged(&self) -> bool {
        self.calls.freshness().misses_damaged()
    }

    /// Uses a channel within the node's own process, whose other end knows the caller already. `validity` is the beginning and the end
    /// of the caller's certificate. There is no signing key.
    pub fn in_process(
        channel: Channel,
        calling: CallSettings,
        genesis: Arc<Genesis>,
        row: RosterMember,
        caller: SpiffeId,
        validity: [Timestamp; 2],
    ) -> Self {
        let ([begins, ends], now) = (validity, comity_system::now());
        let ending = ends_soon([begins, now, ends]).map(|left_s| CertificateEnding {
            left_s,
            ends,
            holder: caller.clone(),
            member: Some(row.member),
        });
        let calls = ObservedCalls::new(
            InterceptedService::new(channel, calling),
            Freshness::default(),
            FirstFailure::default(),
        );
        Self {
            calls,
            genesis,
            row,
            caller,
            ending,
            signing_key: None,
            request_id: None,
            known: Arc::new(KnownVoterRule::OWN_NODE),
        }
    }

    /// The same connection for a reader that knows more of the list than its founders.
    #[must_use]
    pub fn knowing(self, known: KnownVoterRule) -> Self {
        Self { known: Arc::new(known), ..self }
    }

    /// What a list is verified with if the node is not trusted, as in an audit.
    pub fn known(&self) -> &KnownVoterRule {
        &self.known
    }

    /// The same connection, whose calls carry this request id. The node carries out a repeated request once.
    #[must_use]
    pub fn with_request_id(&self, id: impl Into<String>) -> Self {
        Self { request_id: Some(id.into()), ..self.clone() }
    }

    /// The same connection for the first of two changes, each of which needs a request id of its own.
    pub(crate) fn for_first_change(&self) -> Self {
        Self { request_id: self.request_id.as_ref().map(|id| format!("{id}-first")), ..self.clone() }
    }

    /// The id for a call that changes something: the chosen one, or a new one. Empty if the system has no random source.
    pub(crate) fn request_id(&self) -> String {
        self.request_id.clone().unwrap_or_else(|| {
            let mut random = [0; 32];
            getrandom::fill(&mut random).map(|()| Hex32(random).to_string()).unwrap_or_default()
        })
    }

    pub fn genesis(&self) -> &Genesis {
        &self.genesis
    }

    /// The member that the node belongs to.
    pub fn member(&self) -> MemberId {
        self.row.member
    }

    /// The member's row in the genesis, or the newer one that the context names.
    pub fn row(&self) -> &RosterMember {
        &self.row
    }

    /// Set if the caller's certificate expires soon.
    pub fn ending(&self) -> Option<&CertificateEnding> {
        self.ending.as_ref()
    }

    /// The file of the caller's own signing key, if the context names one.
    pub fn signing_key(&self) -> Option<&Path> {
        self.signing_key.as_deref()
    }

    /// The caller's identity in the certificate.
    pub fn caller(&self) -> &SpiffeId {
        &self.caller
    }

    /// Drafts, proposals, opinions, incidents and evidence references.
    pub fn records(&self) -> v1::record_service_client::RecordServiceClient<Calls> {
        v1::record_service_client::RecordServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// What was released to partners, and requests for onward release.
    pub fn releases(&self) -> v1::release_service_client::ReleaseServiceClient<Calls> {
        v1::release_service_client::ReleaseServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    pub fn recalls(&self) -> v1::recall_service_client::RecallServiceClient<Calls> {
        v1::recall_service_client::RecallServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// Imported official lists.
    pub fn imports(&self) -> v1::import_service_client::ImportServiceClient<Calls> {
        v1::import_service_client::ImportServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// Which records of official lists are the same subject.
    pub fn matches(&self) -> v1::match_service_client::MatchServiceClient<Calls> {
        v1::match_service_client::MatchServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// What official lists have and the agreed list lacks.
    pub fn gaps(&self) -> v1::gap_service_client::GapServiceClient<Calls> {
        v1::gap_service_client::GapServiceClient::new(self.calls.clone()).max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// Actions that need a second person.
    pub fn approvals(&self) -> v1::approval_service_client::ApprovalServiceClient<Calls> {
        v1::approval_service_client::ApprovalServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// Many tablings, votes, measures or acknowledgements at once.
    pub fn sets(&self) -> v1::set_service_client::SetServiceClient<Calls> {
        v1::set_service_client::SetServiceClient::new(self.calls.clone()).max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// The coalition's decisions.
    pub fn ballots(&self) -> v1::ballot_service_client::BallotServiceClient<Calls> {
        v1::ballot_service_client::BallotServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    pub fn list(&self) -> v1::list_service_client::ListServiceClient<Calls> {
        v1::list_service_client::ListServiceClient::new(self.calls.clone()).max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// What partners may see.
    pub fn policies(&self) -> v1::policy_service_client::PolicyServiceClient<Calls> {
        v1::policy_service_client::PolicyServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    pub fn audit(&self) -> v1::audit_service_client::AuditServiceClient<Calls> {
        v1::audit_service_client::AuditServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    pub fn personal_data(&self) -> v1::personal_data_service_client::PersonalDataServiceClient<Calls> {
        v1::personal_data_service_client::PersonalDataServiceClient::new(self.calls.clone())
    }

    pub fn dossiers(&self) -> v1::dossier_service_client::DossierServiceClient<Calls> {
        v1::dossier_service_client::DossierServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    pub fn cases(&self) -> v1::case_service_client::CaseServiceClient<Calls> {
        v1::case_service_client::CaseServiceClient::new(self.calls.clone()).max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// Requests to remove an entry from the list.
    pub fn delistings(&self) -> v1::delisting_service_client::DelistingServiceClient<Calls> {
        v1::delisting_service_client::DelistingServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// What waits for the caller.
    pub fn tasks(&self) -> v1::task_service_client::TaskServiceClient<Calls> {
        v1::task_service_client::TaskServiceClient::new(self.calls.clone()).max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// Requests for assistance.
    pub fn inquiries(&self) -> v1::inquiry_service_client::InquiryServiceClient<Calls> {
        v1::inquiry_service_client::InquiryServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    /// The members of the federation.
    pub fn members(&self) -> v1::member_service_client::MemberServiceClient<Calls> {
        v1::member_service_client::MemberServiceClient::new(self.calls.clone())
            .max_decoding_message_size(ANSWER_MAX_BYTES)
    }

    pub(crate) fn revocations(&self) -> v1::revocation_service_client::RevocationServiceClient<Calls> {
        v1::revocation_service_client::RevocationServiceClient::new(self.calls.clone())
    }

    /// The state of the node.
    pub fn node(&self) -> v1::node_service_client::NodeServiceClient<Calls> {
        v1::node_service_client::NodeServiceClient::new(self.calls.clone()).max_decoding_message_size(ANSWER_MAX_BYTES)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_call_gets_the_time_that_the_node_allows() {
        let seconds = |long_calls_ok, service: &str, method: &str| {
            let calling = CallSettings { timeout: Duration::from_secs(30), stale_ok: false, long_calls_ok };
            calling.timeout_of(Some(&GrpcMethod::new(service, method))).as_secs()
        };
        assert_eq!(seconds(true, "comity.v1.SetService", "CastVotes"), 600);
        assert_eq!(seconds(true, "comity.v1.ImportService", "ImportList"), 600);
        assert_eq!(seconds(true, "comity.v1.ListService", "ListEntries"), 30);
        assert_eq!(seconds(false, "comity.v1.SetService", "CastVotes"), 30);
    }
}
