//! The connections between the nodes of a federation on one machine, with the delay of long distances. Tests can also cut and break them.
//!
//! There is a proxy before each node's peer port, at the address in the roster. It asks the kernel which node is calling (`caller.rs`).
//! Connections from other programs, such as the clients of a benchmark, are never cut. [`Net::set_others`] sets their delay.

mod caller;
pub mod cities;
mod connection;
mod lines;

use std::fs;
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use comity_core::MemberId;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::federation::{Federation, FederationError, io_error};
use crate::ports::free_ports;
use caller::Callers;
use connection::Proxy;
pub use lines::Chance;
use lines::Lines;

/// The proxies before the nodes of a federation. At first they delay and cut nothing. They end when this is dropped.
#[derive(Debug, Default)]
pub struct Net {
    members: Vec<MemberId>,
    lines: watch::Sender<Lines>,
    callers: Arc<Callers>,
    proxies: JoinSet<()>,
}

/// The addresses of a node behind a proxy.
#[derive(Debug, Clone)]
pub struct Place {
    /// The address of the proxy, which is in the roster.
    pub endpoint: String,
    /// The address at which the node itself listens.
    pub listen: String,
}

impl Net {
    /// Puts proxies before the nodes of a federation that is not running yet.
    ///
    /// # Errors
    /// A configuration cannot be changed, there is no free port, or this is not Linux.
    pub async fn lay(federation: &Federation) -> Result<Self, FederationError> {
        fs::metadata(caller::CONNECTIONS)
            .map_err(io_error(format!("{}, which only Linux has", caller::CONNECTIONS)))?;
        let mut net = Self::default();
        for host in &federation.hosts {
            // The proxy takes the address in the roster, and the node listens at another one.
            let place = net.place(host.member, &host.config(), &host.peer).await?;
            let config = fs::read_to_string(host.config()).map_err(io_error(host.config().display().to_string()))?;
            let moved = config.replacen(&listen(&host.peer), &listen(&place.listen), 1);
            if moved == config {
                let what = format!("{}: find `{}`", host.config().display(), listen(&host.peer));
                return Err(io_error(what)(io::ErrorKind::NotFound.into()));
            }
            fs::write(host.config(), moved).map_err(io_error(host.config().display().to_string()))?;
        }
        Ok(net)
    }

    /// Puts a proxy before the node of a new member, which becomes the next host.
    ///
    /// # Errors
    /// There is no free port.
    pub async fn add(&mut self, member: MemberId, config: &Path) -> Result<Place, FederationError> {
        let port =
            free_ports(1).map_err(io_error("find a free port on 127.0.0.1"))?.first().copied().unwrap_or_default();
        self.place(member, config, &format!("127.0.0.1:{port}")).await
    }

    async fn place(&mut self, member: MemberId, config: &Path, endpoint: &str) -> Result<Place, FederationError> {
        let listener = TcpListener::bind(endpoint).await.map_err(io_error(endpoint))?;
        let port = listener.local_addr().map_err(io_error(endpoint))?.port();
        // A port that is free on one loopback address is also free on the next one.
        let node = SocketAddr::from(([127, 0, 0, 2], port));
        let to = self.members.len();
        self.members.push(member);
        self.callers.add(config);
        let proxy = Proxy::new(to, node, self.lines.subscribe(), Arc::clone(&self.callers));
        self.proxies.spawn(proxy.run(listener));
        Ok(Place { endpoint: endpoint.to_owned(), listen: node.to_string() })
    }

    /// Sets the time from one node to another and back. Each direction takes half of it.
    pub fn set_round_trip(&self, one: usize, other: usize, round_trip: Duration) {
        self.lines.send_modify(|lines| {
            lines.delays.insert((one, other), round_trip / 2);
            lines.delays.insert((other, one), round_trip / 2);
        });
    }

    /// Sets the same round trip for all pairs of nodes.
    pub fn set_round_trips(&self, round_trip: Duration) {
        for one in 0..self.members.len() {
            (0..one).for_each(|other| self.set_round_trip(one, other, round_trip));
        }
        self.set_others(round_trip);
    }

    /// Limits what all other nodes together can send to one, or ends the limit.
    pub fn limit_bandwidth_to(&self, node: usize, bytes_per_second: Option<u32>) {
        self.lines.send_modify(|lines| {
            lines.bottlenecks.remove(&node);
            lines.bottlenecks.extend(bytes_per_second.map(|rate| (node, Arc::new(lines::Bottleneck::new(rate)))));
        });
    }

    /// How many bytes were sent to a node since its bandwidth was limited.
    pub fn carried_to(&self, node: usize) -> usize {
        self.lines.borrow().bottlenecks.get(&node).map_or(0, |bottleneck| bottleneck.taken_bytes())
    }

    /// Sets the round trip for callers that are not nodes.
    pub fn set_others(&self, round_trip: Duration) {
        self.lines.send_modify(|lines| lines.others_delay = round_trip / 2);
    }

    /// Delays the connections as if the nodes were in the [cities] of the members' governments, in percent of the real delay. Does nothing
    /// for members without a city in the table.
    pub fn simulate_city_distances(&self, percent: u32) {
        for (one, member) in self.members.iter().enumerate() {
            for (other, partner) in self.members.iter().enumerate().take(one) {
                if let Some(round_trip) = cities::round_trip(*member, *partner) {
                    self.set_round_trip(one, other, round_trip * percent / 100);
                }
            }
        }
    }

    /// Sets what goes wrong at random on the connections between nodes, from now on.
    pub fn leave_to(&self, chance: Chance) {
        self.lines.send_modify(|lines| lines.chance = chance);
    }

    /// Cuts the connections that `from` opens to `to`, but not those in the other direction. Data is held back until [`Self::mend`],
    /// because a real network sends it again and again.
    pub fn cut_one_way(&self, from: usize, to: usize) {
        self.lines.send_modify(|lines| {
            lines.cut.insert((from, to));
        });
    }

    /// Cuts all connections between two nodes.
    pub fn cut(&self, one: usize, other: usize) {
        self.cut_one_way(one, other);
        self.cut_one_way(other, one);
    }

    /// Cuts all connections between some nodes and the others.
    pub fn isolate(&self, group: &[usize]) {
        for one in group {
            for other in (0..self.members.len()).filter(|host| !group.contains(host)) {
                self.cut(*one, other);
            }
        }
    }

    /// Holds back everything that `from` sends to `to`, on any connection. Data in the other direction still arrives.
    pub fn silence(&self, from: usize, to: usize) {
        self.lines.send_modify(|lines| {
            lines.silent.insert((from, to));
        });
    }

    /// Breaks the connections that `from` has opened to `to`, and every new one.
    pub fn refuse(&self, from: usize, to: usize) {
        self.lines.send_modify(|lines| {
            lines.refused.insert((from, to));
        });
    }

    /// Ends all cuts. Delays and random failures stay.
    pub fn mend(&self) {
        self.lines.send_modify(|lines| {
            lines.cut.clear();
            lines.silent.clear();
            lines.refused.clear();
        });
    }
}

fn listen(address: &str) -> String {
    format!("[peer]\nlisten = \"{address}\"")
}
