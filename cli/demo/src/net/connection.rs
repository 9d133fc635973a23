//! The connections through a proxy. Data arrives after the delay of the connection.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use super::caller::Callers;
use super::lines::{Chance, Lines, Way};

/// The most that is read at once.
const PIECE_MAX_BYTES: usize = 64 * 1024;
/// The same on a slow line, so that data arrives evenly.
const SLOW_PIECE_MAX_BYTES: u64 = 4 * 1024;
/// How much waits before a slow line, as in the buffer of a router.
const QUEUE_MAX: Duration = Duration::from_millis(500);
/// The most data on its way in one direction. With a delay of 150 ms, this allows more than 50 MB a second.
const ON_ITS_WAY_MAX_BYTES: usize = 8 * 1024 * 1024;
/// The longest wait before lost data is sent again, in addition to a round trip. Linux waits at least this long.
const SENT_AGAIN_AFTER: Duration = Duration::from_millis(200);
/// How often a connection may be broken at random.
const CHANCE_INTERVAL: Duration = Duration::from_secs(1);

/// The proxy before one node.
#[derive(Clone)]
pub(super) struct Proxy {
    to: usize,
    node: SocketAddr,
    lines: watch::Receiver<Lines>,
    callers: Arc<Callers>,
    /// How many connections each node has opened.
    opened: Arc<Mutex<BTreeMap<usize, u64>>>,
}

impl Proxy {
    pub(super) fn new(to: usize, node: SocketAddr, lines: watch::Receiver<Lines>, callers: Arc<Callers>) -> Self {
        Self { to, node, lines, callers, opened: Arc::default() }
    }

    pub(super) async fn run(self, listener: TcpListener) {
        let mut connections = JoinSet::new();
        loop {
            tokio::select! {
                accepted = listener.accept() => if let Ok((socket, _)) = accepted {
                    connections.spawn(self.clone().carry(socket));
                },
                Some(_) = connections.join_next() => {}
            }
        }
    }

    /// Copies data in both directions until the connection ends or is broken.
    async fn carry(self, caller: TcpStream) -> io::Result<()> {
        let Some(from) = self.callers.host(&caller)? else {
            return self.connect(caller, None, None, SeededRandom::new(0, &[])).await;
        };
        let number = {
            let mut opened = self.opened.lock().unwrap_or_else(PoisonError::into_inner);
            let number = opened.entry(from).or_default();
            *number += 1;
            *number
        };
        let seed = self.lines.borrow().chance.seed;
        let random = |part| SeededRandom::new(seed, &[from as u64, self.to as u64, number, part]);
        let opened = (from, self.to);
        let (there, back) = (Way { opened, sent: opened }, Way { opened, sent: (self.to, from) });
        let mut lines = self.lines.clone();
        let refused = lines.wait_for(|lines| lines.refused.contains(&opened));
        let broken = broken_by_chance(self.lines.clone(), random(0));
        tokio::select! {
            ended = self.connect(caller, Some(there), Some(back), random(1)) => ended,
            _ = refused => Ok(()),
            () = broken => Ok(()),
        }
    }

    async fn connect(
        &self,
        caller: TcpStream,
        there: Option<Way>,
        back: Option<Way>,
        mut random: SeededRandom,
    ) -> io::Result<()> {
        let mut lines = self.lines.clone();
        let open = lines.wait_for(|lines| lines.is_open(there) && lines.is_open(back)).await;
        // The kernel has already told the caller that it is connected. So data waits as long as the connection would have taken.
        let round_trip = open.map(|lines| lines.delay(there) + lines.delay(back)).map_err(connection_closed)?;
        if !round_trip.is_zero() {
            sleep(round_trip).await;
        }
        let node = TcpStream::connect(self.node).await?;
        caller.set_nodelay(true)?;
        node.set_nodelay(true)?;
        let (from_caller, to_caller) = caller.into_split();
        let (from_node, to_node) = node.into_split();
        let other = SeededRandom(random.number());
        tokio::try_join!(
            Direction { way: there, lines: self.lines.clone() }.carry(from_caller, to_node, random),
            Direction { way: back, lines: self.lines.clone() }.carry(from_node, to_caller, other),
        )?;
        Ok(())
    }
}

/// Returns when the connection is to be broken at random.
async fn broken_by_chance(lines: watch::Receiver<Lines>, mut random: SeededRandom) {
    // Not all connections at the same moment.
    sleep(CHANCE_INTERVAL.mul_f64((random.number() % 1000) as f64 / 1000.0)).await;
    loop {
        let Chance { broken_one_in, .. } = lines.borrow().chance;
        if random.once_in(broken_one_in) {
            return;
        }
        sleep(CHANCE_INTERVAL).await;
    }
}

fn connection_closed(_: watch::error::RecvError) -> io::Error {
    io::ErrorKind::ConnectionAborted.into()
}

/// Data on its way.
struct Piece {
    arrives: Instant,
    event: Event,
}

enum Event {
    Data(Vec<u8>, OwnedSemaphorePermit),
    /// The sender has closed its side.
    End,
    /// The connection to the sender is broken.
    Broken,
}

/// One direction of a connection.
struct Direction {
    way: Option<Way>,
    lines: watch::Receiver<Lines>,
}

impl Direction {
    /// Copies data from one end to the other.
    async fn carry(self, from: OwnedReadHalf, to: OwnedWriteHalf, random: SeededRandom) -> io::Result<()> {
        let (sent, arriving) = mpsc::unbounded_channel();
        tokio::try_join!(self.take(from, sent, random), self.give(arriving, to))?;
        Ok(())
    }

    /// Reads data while there is room for it.
    async fn take(
        &self,
        mut from: OwnedReadHalf,
        sent: mpsc::UnboundedSender<Piece>,
        mut random: SeededRandom,
    ) -> io::Result<()> {
        let room = Arc::new(Semaphore::new(ON_ITS_WAY_MAX_BYTES));
        let mut buffer = vec![0; PIECE_MAX_BYTES];
        let mut last = Instant::now();
        loop {
            let is_slow = self.lines.borrow().bottleneck(self.way).is_some();
            let mut limited = (&mut from).take(if is_slow { SLOW_PIECE_MAX_BYTES } else { u64::MAX });
            let event = match limited.read(&mut buffer).await {
                Ok(0) => Event::End,
                Ok(count) => {
                    let size = u32::try_from(count).unwrap_or(u32::MAX);
                    let permit = Arc::clone(&room).acquire_many_owned(size).await;
                    let permit = permit.map_err(|_| io::ErrorKind::ConnectionAborted)?;
                    Event::Data(buffer.get(..count).unwrap_or_default().to_vec(), permit)
                }
                Err(_) => Event::Broken,
            };
            let is_last = !matches!(event, Event::Data(..));
            let (delay, lost_one_in) = {
                let lines = self.lines.borrow();
                (lines.delay(self.way), lines.chance.lost_one_in)
            };
            let bottleneck = self.lines.borrow().bottleneck(self.way);
            let left = match (&event, bottleneck) {
                (Event::Data(data, _), Some(bottleneck)) => bottleneck.take(data.len()),
                _ => Instant::now(),
            };
            let mut arrives = left + delay;
            if self.way.is_some() && random.once_in(lost_one_in) {
                arrives += 2 * delay + SENT_AGAIN_AFTER;
            }
            // Data never overtakes earlier data.
            last = last.max(arrives);
            // If the receiver is gone, the other direction reports it.
            if sent.send(Piece { arrives: last, event }).is_err() || is_last {
                return Ok(());
            }
            if left > Instant::now() + QUEUE_MAX {
                sleep_until(left - QUEUE_MAX).await;
            }
        }
    }

    /// Writes data to the other end when its time has come.
    async fn give(&self, mut arriving: mpsc::UnboundedReceiver<Piece>, mut to: OwnedWriteHalf) -> io::Result<()> {
        let mut lines = self.lines.clone();
        while let Some(piece) = arriving.recv().await {
            if piece.arrives > Instant::now() {
                sleep_until(piece.arrives).await;
            }
            if !lines.borrow().is_open(self.way) {
                // After a cut, the data is sent again.
                let delay =
                    lines.wait_for(|lines| lines.is_open(self.way)).await.map_err(connection_closed)?.delay(self.way);
                sleep(delay).await;
            }
            match piece.event {
                Event::Data(data, _permit) => {
                    if to.write_all(&data).await.is_err() {
                        return Ok(());
                    }
                }
                Event::End => return to.shutdown().await.or(Ok(())),
                Event::Broken => return Err(io::ErrorKind::ConnectionReset.into()),
            }
        }
        Ok(())
    }
}

/// SplitMix64: random numbers that can be repeated.
#[derive(Debug, Clone)]
struct SeededRandom(u64);

impl SeededRandom {
    /// The same words give the same numbers.
    fn new(seed: u64, words: &[u64]) -> Self {
        let mut random = Self(seed);
        for word in words {
            random = Self(random.number() ^ *word);
        }
        random
    }

    fn number(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// True once in `times` calls on average. Never if `times` is 0.
    fn once_in(&mut self, times: u64) -> bool {
        times > 0 && self.number().is_multiple_of(times)
    }
}
