//! Carries the bytes of a connection in the messages of a call, for connections that go through another member's node.

use std::time::Duration;

use futures::{Stream, StreamExt as _};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _};
use tokio_util::io::ReaderStream;
use tokio_util::task::AbortOnDropHandle;
use tonic::Status;

/// The most bytes in one message.
const MESSAGE_MAX_BYTES: usize = 64 * 1024;

/// Reads from a connection, in pieces that fit into a message, until it ends.
pub(crate) fn read_from(connection: impl AsyncRead + Send + 'static) -> impl Stream<Item = Vec<u8>> + Send + 'static {
    let pieces = ReaderStream::with_capacity(connection, MESSAGE_MAX_BYTES);
    pieces.take_while(|piece| std::future::ready(piece.is_ok())).filter_map(async |piece| Some(piece.ok()?.to_vec()))
}

/// Writes the data of messages to a connection until there are no more, then closes it.
pub(crate) async fn write_to(
    mut connection: impl AsyncWrite + Unpin,
    messages: impl Stream<Item = Result<Vec<u8>, Status>>,
) {
    let mut messages = std::pin::pin!(messages);
    while let Some(Ok(data)) = messages.next().await {
        if connection.write_all(&data).await.is_err() {
            break;
        }
    }
    // The other end may be closed already.
    let _ = connection.shutdown().await;
}

/// How long a connection may still send data after it has received everything.
const LAST_ANSWERS: Duration = Duration::from_secs(5);

/// Connects a stream of messages with a connection, in both directions. It ends with either of them, or when the returned stream is
/// dropped. `kept` is dropped then.
pub fn pass_on<M: Send + 'static, K: Send + 'static>(
    connection: impl AsyncRead + AsyncWrite + Send + 'static,
    messages: impl Stream<Item = Result<Vec<u8>, Status>> + Send + 'static,
    answer: fn(Vec<u8>) -> M,
    kept: K,
) -> impl Stream<Item = Result<M, Status>> + Send + 'static {
    let (reads, writes) = tokio::io::split(connection);
    let (written, all_written) = tokio::sync::oneshot::channel::<()>();
    let writing = AbortOnDropHandle::new(tokio::spawn(async move {
        write_to(writes, messages).await;
        drop(written);
    }));
    let is_over = async move {
        let _ = all_written.await;
        tokio::time::sleep(LAST_ANSWERS).await;
    };
    let answers = read_from(reads).map(move |data| {
        let _ = (&writing, &kept);
        Ok(answer(data))
    });
    answers.take_until(is_over)
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncReadExt as _;

    use super::*;

    #[tokio::test]
    async fn every_byte_arrives_in_order_both_ways() {
        let (near, far) = tokio::io::duplex(1_000);
        let sent: Vec<u8> = (0..300_000u32).map(|n| n.to_le_bytes()[1]).collect();
        let messages: Vec<_> = sent.chunks(70_001).map(|chunk| Ok(chunk.to_vec())).collect();
        let answers = pass_on(far, futures::stream::iter(messages), |data| data, ());
        let (mut reads, mut writes) = tokio::io::split(near);
        let back = sent.clone();
        let writing = tokio::spawn(async move {
            writes.write_all(&back).await.unwrap();
            writes.shutdown().await.unwrap();
        });
        let reading = tokio::spawn(async move {
            let mut got = Vec::new();
            reads.read_to_end(&mut got).await.unwrap();
            got
        });
        let answered: Vec<Vec<u8>> = answers.map(Result::unwrap).collect().await;
        assert!(answered.iter().all(|data| data.len() <= MESSAGE_MAX_BYTES));
        assert_eq!(answered.concat(), sent);
        writing.await.unwrap();
        assert_eq!(reading.await.unwrap(), sent);
    }

    #[tokio::test(start_paused = true)]
    async fn a_half_closed_connection_releases_its_slot() {
        let (near, far) = tokio::io::duplex(1_000);
        let place = std::sync::Arc::new(());
        let answers = pass_on(far, futures::stream::empty(), |data| data, std::sync::Arc::clone(&place));
        assert_eq!(answers.count().await, 0);
        assert_eq!(std::sync::Arc::strong_count(&place), 1);
        drop(near);
    }
}
