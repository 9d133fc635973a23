//! The network between members' machines: turmoil's, with a line of text that names the caller instead of TLS.

mod line;
pub(crate) mod weather;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_consensus::simulation::Dialler;
use comity_core::{MemberId, Timestamp};
use comity_identity::Peer;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Endpoint;
use turmoil::net::{TcpListener, TcpStream};

use crate::dice::Dice;
use crate::plan::Plan;
pub(crate) use line::Line;

/// The port on which nodes listen.
const PORT: u16 = 7_443;
/// How long connecting may take.
const DIAL_TIMEOUT: Duration = Duration::from_secs(5);

/// The links between members' machines.
pub(crate) struct Network {
    /// How often the connections of each link were reset.
    mended: BTreeMap<(MemberId, MemberId), watch::Sender<u64>>,
    /// Pairs in which the second refuses connections from the first.
    refused: Mutex<BTreeSet<(MemberId, MemberId)>>,
    weather: Mutex<Weather>,
}

/// Decides which calls are lost.
#[derive(Debug)]
struct Weather {
    dice: Dice,
    lost_per_mille: u64,
}

/// The fault of one call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Arrives,
    RequestLost,
    AnswerLost,
}

fn pair(a: MemberId, b: MemberId) -> (MemberId, MemberId) {
    if a < b { (a, b) } else { (b, a) }
}

impl Network {
    pub(crate) fn new(plan: &Plan, members: &[MemberId]) -> Self {
        let mut mended = BTreeMap::new();
        for a in members {
            for b in members.iter().filter(|b| a < b) {
                mended.insert((*a, *b), watch::channel(0).0);
            }
        }
        let dice = Dice::new(plan.seed, "weather");
        let refused = Mutex::default();
        Self { mended, refused, weather: Mutex::new(Weather { dice, lost_per_mille: plan.habits.lost_per_mille }) }
    }

    /// Ends refusals in both directions. Resets the link's connections, because data that was lost on them is never
    /// sent again.
    pub(crate) fn mend(&self, a: MemberId, b: MemberId) {
        self.refused().retain(|refused| pair(refused.0, refused.1) != pair(a, b));
        self.hang_up(a, b);
    }

    /// From now on `to` refuses connections from `from`, but can still reach it.
    pub(crate) fn refuse(&self, from: MemberId, to: MemberId) {
        self.refused().insert((from, to));
        self.hang_up(from, to);
    }

    fn refused(&self) -> MutexGuard<'_, BTreeSet<(MemberId, MemberId)>> {
        self.refused.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn hang_up(&self, a: MemberId, b: MemberId) {
        if let Some(link) = self.mended.get(&pair(a, b)) {
            link.send_modify(|times| *times += 1);
        }
    }

    pub(crate) fn clear_up(&self) {
        self.weather.lock().unwrap_or_else(PoisonError::into_inner).lost_per_mille = 0;
    }

    fn fate(&self) -> Fate {
        let mut weather = self.weather.lock().unwrap_or_else(PoisonError::into_inner);
        let lost = weather.lost_per_mille;
        if !weather.dice.per_mille(lost) {
            Fate::Arrives
        } else if weather.dice.percent(50) {
            Fate::RequestLost
        } else {
            Fate::AnswerLost
        }
    }

    fn line(&self, stream: TcpStream, peer: Peer, own: MemberId) -> io::Result<Line> {
        let link = self.mended.get(&pair(own, peer.member)).ok_or(io::ErrorKind::HostUnreachable)?;
        Ok(Line::new(stream, peer, link.subscribe()))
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
    async fn dial(&self, own: MemberId, member: MemberId) -> io::Result<Line> {
        if self.refused().contains(&(own, member)) {
            return Err(io::ErrorKind::ConnectionRefused.into());
        }
        let stream = TcpStream::connect((host(member), PORT)).await?;
        let mut line = self.line(stream, peer(member)?, own)?;
        line.write_all(format!("{own}\n").as_bytes()).await?;
        line.read_exact(&mut [0]).await?;
        Ok(line)
    }

    /// The incoming connections of a member's node.
    pub(crate) async fn listen(self: &Arc<Self>, own: MemberId) -> io::Result<ReceiverStream<io::Result<Line>>> {
        let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, PORT)).await?;
        let (accepted, incoming) = mpsc::channel(64);
        let network = Arc::clone(self);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (network, accepted) = (Arc::clone(&network), accepted.clone());
                tokio::spawn(async move {
                    if let Ok(line) = network.greet(stream, own).await {
                        // The receiver is gone once the node stops.
                        let _ = accepted.send(Ok(line)).await;
                    }
                });
            }
        });
        Ok(ReceiverStream::new(incoming))
    }

    async fn greet(&self, mut stream: TcpStream, own: MemberId) -> io::Result<Line> {
        let mut name = [0; 3];
        stream.read_exact(&mut name).await?;
        let member = std::str::from_utf8(&name).ok().and_then(|name| name.trim_end().parse().ok());
        let mut line = self.line(stream, peer(member.ok_or(io::ErrorKind::InvalidData)?)?, own)?;
        line.write_all(b"\n").await?;
        Ok(line)
    }
}

/// The identity that the member's node certificate would have.
fn peer(member: MemberId) -> io::Result<Peer> {
    let id = format!("spiffe://{}/node/one", host(member)).parse().map_err(io::Error::other)?;
    let not_after = Timestamp::from_micros(4_102_444_800_000_000).ok_or(io::ErrorKind::InvalidData)?;
    Ok(Peer { member, id, not_after, certificate_sha256: [0; 32] })
}

/// The name of a member's machine in the simulated network.
pub(crate) fn host(member: MemberId) -> String {
    format!("{}.comity.example", member.to_lowercase())
}
