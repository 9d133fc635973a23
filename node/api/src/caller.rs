//! The caller and the touched resources, as handlers receive them.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use comity_app::{Author, Node};
use comity_core::audit::access::certificate::Port;
use comity_core::audit::access::{AccessRecord, AccessedResource, BEGIN_PREFIX};
use comity_identity::peer::Peer;
use comity_identity::revocation::CertificateId;
use tokio::sync::OnceCell;
use tonic::Status;

use crate::connection::Lifetime;
use crate::status;
use crate::table::Rpc;

/// The authenticated caller of one RPC. Only the access layer makes one.
#[derive(Debug, Clone)]
pub struct Caller {
    /// The parsed identity.
    pub peer: Peer,
    /// The caller's address.
    pub remote: SocketAddr,
    /// Ties log lines and access record together.
    pub request_id: String,
    /// How long the connection may live: no stream outlives it.
    pub lifetime: Lifetime,
    pub(crate) port: Port,
    /// Set once the access log has the connection's certificate. All calls of a connection share it.
    pub(crate) connection_leaf: Arc<OnceCell<()>>,
}

impl Caller {
    /// The caller as the author of a request.
    pub(crate) fn author(&self) -> Author {
        Author { id: self.peer.id.clone(), chain: CertificateId::chain_to_text(&self.peer.chain) }
    }

    /// INVARIANT: a connection's certificate has a leaf before any other leaf names one of its calls. Counted calls
    /// need none, so an idle log does not grow by it.
    pub(crate) async fn record_connection(&self, node: &Node) {
        // A log that cannot take this leaf refuses the call, too, and the next call tries again.
        if node.access_log.can_record() {
            let (who, from) = ((&self.peer.id, self.peer.member), self.remote);
            let record = || node.access_log.record_connection(who, from.to_string(), self.port, &self.peer.logged);
            self.connection_leaf.get_or_try_init(record).await.ok();
        }
    }

    /// Notes what a call shows. What does not fit into its leaf gets further ones, before the answer is sent.
    pub(crate) async fn record_shown(
        &self,
        node: &Node,
        rpc: &str,
        scope: &AccessScope,
        shown: &[AccessedResource],
    ) -> Result<(), Status> {
        let mut leaves = shown.chunks(AccessScope::MAX_TOUCHED - 1);
        scope.touch_all(leaves.next().unwrap_or_default().iter().cloned());
        let written = leaves.map(|touched| {
            node.access_log.record_access(AccessRecord {
                who: Some(self.peer.id.clone()),
                member: Some(self.peer.member),
                touched: touched.to_vec(),
                ..AccessRecord::new(comity_system::now(), self.remote.to_string(), rpc)
            })
        });
        let written = futures::future::try_join_all(Vec::from_iter(written)).await;
        written.map(drop).map_err(|error| status::of(error.into()))
    }

    /// Records who is about to change these resources, and returns when that is durable. If it cannot be written, it is
    /// not kept for later, since the call must not go on.
    ///
    /// INVARIANT: nothing changes before the access log says who asked for it.
    pub(crate) async fn record_begin(
        &self,
        node: &Node,
        rpc: &Rpc,
        scope: &AccessScope,
        touched: Vec<AccessedResource>,
    ) -> Result<(), Status> {
        let record = AccessRecord {
            who: Some(self.peer.id.clone()),
            member: Some(self.peer.member),
            touched,
            request_id: Some(self.request_id.clone()),
            ..AccessRecord::new(comity_system::now(), self.remote.to_string(), format!("{BEGIN_PREFIX}{}", rpc.name))
        };
        if let Err(error) = node.access_log.record_access(record).await {
            tracing::error!(request_id = self.request_id, rpc = rpc.name, %error, "a call is not carried out");
            return Err(status::not_begun(node.access_log.write_problem()));
        }
        scope.has_begun.store(true, Ordering::Relaxed);
        Ok(())
    }
}

/// Collects the resources that a handler touched. The layer records them durably before the answer is sent.
#[derive(Debug, Clone, Default)]
pub struct AccessScope {
    touched: Arc<Mutex<Vec<AccessedResource>>>,
    is_request_id_used: Arc<AtomicBool>,
    has_begun: Arc<AtomicBool>,
}

impl AccessScope {
    /// The most records that one leaf names: the items of a set and its approval. A page holds fewer.
    pub const MAX_TOUCHED: usize = 1_001;

    /// Notes a resource that the call accessed.
    pub fn touch(&self, touched: AccessedResource) {
        let mut all = self.touched.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() < Self::MAX_TOUCHED {
            all.push(touched);
        }
    }

    /// Notes several resources.
    pub fn touch_all(&self, touched: impl IntoIterator<Item = AccessedResource>) {
        touched.into_iter().for_each(|t| self.touch(t));
    }

    /// Whether the call may have changed something.
    pub(crate) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    pub(crate) fn note_request_id_used(&self) {
        self.is_request_id_used.store(true, Ordering::Relaxed);
    }

    /// Whether the handler made its change in a way that a repeated request would not make again.
    pub(crate) fn is_request_id_used(&self) -> bool {
        self.is_request_id_used.load(Ordering::Relaxed)
    }

    /// A title or a name is left out if the leaf says that more was shown of the same thing, or says the same already.
    pub(crate) fn take(&self) -> Vec<AccessedResource> {
        let mut all: Vec<AccessedResource> =
            std::mem::take(&mut self.touched.lock().unwrap_or_else(PoisonError::into_inner));
        let has_view =
            |touched: &AccessedResource, views: &[&str]| touched.view.as_deref().is_some_and(|it| views.contains(&it));
        let key = |touched: &AccessedResource| (touched.resource.clone(), touched.version);
        let texts = all.iter().filter(|touched| has_view(touched, &["read", "read_sources", "public_part"]));
        let mut named: HashSet<_> = texts.map(key).collect();
        all.retain(|touched| !has_view(touched, &["title", "name"]) || named.insert(key(touched)));
        all
    }
}

/// The values that every handler takes from its request first.
pub(crate) fn context<T>(request: &tonic::Request<T>) -> Result<(Caller, AccessScope), Status> {
    let extensions = request.extensions();
    match (extensions.get::<Caller>(), extensions.get::<AccessScope>()) {
        (Some(caller), Some(scope)) => Ok((caller.clone(), scope.clone())),
        // Only a server that was put together without the access layer gets here.
        _ => Err(Status::internal("the access layer is missing")),
    }
}
