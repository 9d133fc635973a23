//! The network between members' machines: turmoil's, with a line of text that names the caller instead of TLS.

pub(crate) mod call_faults;
mod connection;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_consensus::simulation::Dialler;
use comity_core::audit::access::certificate::LoggedCertificate;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp};
use comity_identity::Peer;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Endpoint;
use turmoil::net::{TcpListener, TcpStream};

use crate::plan::Plan;
use crate::random::SeededRandom;
pub(crate) use connection::Connection;

/// The port on which nodes listen.
const PORT: u16 = 7_443;
/// How long connecting may take.
const DIAL_TIMEOUT: Duration = Duration::from_secs(5);

/// The links between members' machines.
pub(crate) struct Network {
    /// How often the connections of each link were reset.
    resets: BTreeMap<(MemberId, MemberId), watch::Sender<u64>>,
    /// Pairs in which the second refuses connections from the first.
    refused: Mutex<BTreeSet<(MemberId, MemberId)>>,
    call_faults: Mutex<CallFaults>,
}

/// Decides which calls are lost.
#[derive(Debug)]
struct CallFaults {
    random: SeededRandom,
    lost_per_mille: u64,
}

/// The fault of one call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CallFault {
    None,
    RequestLost,
    AnswerLost,
}

fn pair(a: MemberId, b: MemberId) -> (MemberId, MemberId) {
    if a < b { (a, b) } else { (b, a) }
}

impl Network {
    pub(crate) fn new(plan: &Plan, members: &[MemberId]) -> Self {
        let mut resets = BTreeMap::new();
        for a in members {
            for b in members.iter().filter(|b| a < b) {
                resets.insert((*a, *b), watch::channel(0).0);
            }
        }
        let random = SeededRandom::new(plan.seed, "weather");
        let refused = Mutex::default();
        Self {
            resets,
            refused,
            call_faults: Mutex::new(CallFaults { random, lost_per_mille: plan.rates.lost_per_mille }),
        }
    }

    /// Ends refusals in both directions. Resets the link's connections, because data that was lost on them is never
    /// sent again.
    pub(crate) fn repair(&self, a: MemberId, b: MemberId) {
        self.refused().retain(|refused| pair(refused.0, refused.1) != pair(a, b));
        self.reset_connections(a, b);
    }

    /// From now on `to` refuses connections from `from`, but can still reach it.
    pub(crate) fn refuse(&self, from: MemberId, to: MemberId) {
        self.refused().insert((from, to));
        self.reset_connections(from, to);
    }

    fn refused(&self) -> MutexGuard<'_, BTreeSet<(MemberId, MemberId)>> {
        self.refused.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn reset_connections(&self, a: MemberId, b: MemberId) {
        if let Some(link) = self.resets.get(&pair(a, b)) {
            link.send_modify(|times| *times += 1);
        }
    }

    pub(crate) fn stop_losing_calls(&self) {
        self.call_faults.lock().unwrap_or_else(PoisonError::into_inner).lost_per_mille = 0;
    }

    fn draw_call_fault(&self) -> CallFault {
        let mut call_faults = self.call_faults.lock().unwrap_or_else(PoisonError::into_inner);
        let lost = call_faults.lost_per_mille;
        if !call_faults.random.per_mille(lost) {
            CallFault::None
        } else if call_faults.random.percent(50) {
            CallFault::RequestLost
        } else {
            CallFault::AnswerLost
        }
    }

    fn connection(&self, stream: TcpStream, peer: Peer, own: MemberId) -> io::Result<Connection> {
        let link = self.resets.get(&pair(own, peer.member)).ok_or(io::ErrorKind::HostUnreachable)?;
        Ok(Connection::new(stream, peer, link.subscribe()))
    }

    /// How a member's node connects to the others. It sends its own name and cannot send another one.
    pub(crate) fn dialler(self: &Arc<Self>, own: MemberId) -> Dialler {
        let network = Arc::clone(self);
        Arc::new(move |member: MemberId, endpoint: &Endpoint| {
            let network = Arc::clone(&network);
            endpoint.connect_with_connector_lazy(tower::service_fn(move |_: http::Uri| {
                let network = Arc::clone(&network);
                async move {
                    let dialled = tokio::time::timeout(DIAL_TIMEOUT, network.dial(own, member)).await;
                    dialled.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))?.map(TokioIo::new)
                }
            }))
        })
    }

    /// As with TLS, connecting succeeds only once the other side has answered.
    async fn dial(&self, own: MemberId, member: MemberId) -> io::Result<Connection> {
        if self.refused().contains(&(own, member)) {
            return Err(io::ErrorKind::ConnectionRefused.into());
        }
        let stream = TcpStream::connect((host(member), PORT)).await?;
        let mut connection = self.connection(stream, peer(member)?, own)?;
        connection.write_all(format!("{own}\n").as_bytes()).await?;
        connection.read_exact(&mut [0]).await?;
        Ok(connection)
    }

    /// The incoming connections of a member's node.
    pub(crate) async fn listen(self: &Arc<Self>, own: MemberId) -> io::Result<ReceiverStream<io::Result<Connection>>> {
        let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, PORT)).await?;
        let (accepted, incoming) = mpsc::channel(64);
        let network = Arc::clone(self);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (network, accepted) = (Arc::clone(&network), accepted.clone());
                tokio::spawn(async move {
                    if let Ok(connection) = network.greet(stream, own).await {
                        // The receiver is gone once the node stops.
                        let _ = accepted.send(Ok(connection)).await;
                    }
                });
            }
        });
        Ok(ReceiverStream::new(incoming))
    }

    async fn greet(&self, mut stream: TcpStream, own: MemberId) -> io::Result<Connection> {
        let mut name = [0; 3];
        stream.read_exact(&mut name).await?;
        let member = std::str::from_utf8(&name).ok().and_then(|name| name.trim_end().parse().ok());
        let mut connection = self.connection(stream, peer(member.ok_or(io::ErrorKind::InvalidData)?)?, own)?;
        connection.write_all(b"\n").await?;
        Ok(connection)
    }
}

/// The identity that the member's node certificate would have.
fn peer(member: MemberId) -> io::Result<Peer> {
    let id = format!("spiffe://{}/node/one", host(member)).parse().map_err(io::Error::other)?;
    let not_after = Timestamp::from_micros(4_102_444_800_000_000).ok_or(io::ErrorKind::InvalidData)?;
    let logged = LoggedCertificate { key: Hex32([0; 32]), serial: String::new(), issued: not_after };
    Ok(Peer { member, id, not_after, certificate_sha256: [0; 32], logged, chain: Default::default() })
}

/// The name of a member's machine in the simulated network.
pub(crate) fn host(member: MemberId) -> String {
    format!("{}.comity.example", member.to_lowercase())
}
