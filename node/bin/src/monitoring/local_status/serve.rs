//! The server of the local status. It answers one request at a time.

use std::io;
use std::os::unix::net::UnixListener as StdListener;
use std::sync::Arc;
use std::time::Duration;

use comity_api::StatusQueries;
use comity_app::Node;
use comity_identity::SharedCredentials;
use tokio::io::AsyncWriteExt as _;
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::watch;

use super::{LocalStatus, Standing, address, own_user};
use crate::config::Config;
use crate::console::console_port::refused_cards::RefusedCards;

/// How long a client may take to read an answer.
const READ_WITHIN: Duration = Duration::from_secs(5);
/// The pause after a failure, for example when no more files can be opened.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

#[derive(Debug, Clone)]
pub(crate) enum Phase {
    /// The node is not open yet, and waits for this.
    Starting(String),
    Node(Arc<Node>, SharedCredentials, StatusQueries, RefusedCards),
    Stopping,
}

/// Answers status requests until dropped. Retries while it cannot listen, e.g. while the previous process still runs. The node does not wait for it.
pub(crate) async fn serve(config: Arc<Config>, phase: watch::Receiver<Phase>) {
    let mut is_logged = false;
    let (listener, own) = loop {
        match listen(&config).and_then(|listener| Ok((listener, own_user()?))) {
            Ok(listening) => break listening,
            Err(error) if !is_logged => {
                tracing::warn!(%error, "`comity-node status` is not answered on this machine yet");
                is_logged = true;
            }
            Err(_) => {}
        }
        tokio::time::sleep(AGAIN_AFTER).await;
    };
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(AGAIN_AFTER).await;
            continue;
        };
        // INVARIANT: only users who can read the node's files are answered.
        let Some(user) = stream.peer_cred().ok().map(|who| who.uid()).filter(|user| [0, own].contains(user)) else {
            continue;
        };
        let now = phase.borrow().clone();
        let status = match &now {
            Phase::Starting(waits_for) => LocalStatus {
                waits_for: waits_for.clone(),
                ..LocalStatus::of(config.member.as_str(), Standing::Starting)
            },
            Phase::Node(node, credentials, asked, refused_cards) => {
                asked.count(user);
                let chain_expires = node.monitor.expiries().get(&comity_app::Ends::Certificate).copied();
                let status =
                    LocalStatus::of_node(node, chain_expires.unwrap_or_else(|| credentials.load().not_after()));
                LocalStatus { refused_cards: refused_cards.to_be_mended(), ..status }
            }
            Phase::Stopping => LocalStatus::of(config.member.as_str(), Standing::Stopping),
        };
        // A client that does not read is dropped.
        let _ = tokio::time::timeout(READ_WITHIN, answer(stream, &status)).await;
    }
}

fn listen(config: &Config) -> io::Result<UnixListener> {
    let listener = StdListener::bind_addr(&address(config)?)?;
    listener.set_nonblocking(true)?;
    UnixListener::from_std(listener)
}

async fn answer(mut stream: UnixStream, status: &LocalStatus) -> io::Result<()> {
    stream.write_all(&comity_core::values::canonical::to_vec(status)).await?;
    stream.shutdown().await
}
