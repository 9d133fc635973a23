//! The pauses between rounds of cosigning. In a round each node calls every other one, so rounds must be few.

use std::time::Duration;

use comity_consensus::Position;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// Commands that publish nothing are cosigned once none has followed for this many pauses, or this long if that is shorter.
const QUIET_PAUSES: u32 = 4;
const QUIET_MAX: Duration = Duration::from_secs(2);
/// While they keep coming, they are cosigned after this many such times.
const QUIET_TRIES: u32 = 10;
/// The pauses while too few nodes cosign.
const RETRY_MIN: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(60);

/// Waits after the list has grown beyond `last`, so that one round covers several commands, and a whole wave of attestations. A
/// publication waits only for `pause`.
pub(super) async fn before_round(news: &mut watch::Receiver<Position>, last: Position, pause: Duration) {
    let quiet = pause.saturating_mul(QUIET_PAUSES).min(QUIET_MAX);
    sleep(pause).await;
    let until_quiet = async {
        while news.borrow_and_update().publications == last.publications {
            if !matches!(timeout(quiet, news.changed()).await, Ok(Ok(()))) {
                return;
            }
        }
    };
    let _ = timeout(quiet * QUIET_TRIES, until_quiet).await;
}

/// Waits after too few nodes have cosigned `last`: for a quarter of the time that this has lasted, or until the list grows.
pub(super) async fn before_retry(
    news: &mut watch::Receiver<Position>,
    last: Position,
    pause: Duration,
    lasted: Duration,
) {
    sleep(RETRY_MIN).await;
    let rest = (lasted / 4).min(RETRY_MAX).max(pause).saturating_sub(RETRY_MIN);
    let grown = async { news.wait_for(|position| position.commands != last.commands).await.is_ok() };
    if timeout(rest, grown).await.unwrap_or(false) {
        before_round(news, last, pause).await;
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    const PAUSE: Duration = Duration::from_millis(500);

    /// A list that gets a command every 200 ms.
    fn growing(commands: u64, publishes: bool) -> watch::Receiver<Position> {
        let (position, news) = watch::channel(Position::default());
        tokio::spawn(async move {
            for _ in 0..commands {
                position.send_modify(|it| {
                    it.commands += 1;
                    it.publications += u64::from(publishes);
                });
                sleep(Duration::from_millis(200)).await;
            }
            position.closed().await;
        });
        news
    }

    async fn commands_in_first_round(mut news: watch::Receiver<Position>) -> u64 {
        before_round(&mut news, Position::default(), PAUSE).await;
        news.borrow().commands
    }

    #[tokio::test(start_paused = true)]
    async fn one_round_covers_a_wave_and_a_publication_does_not_wait_for_it() {
        assert_eq!(commands_in_first_round(growing(40, false)).await, 40);
        assert_eq!(commands_in_first_round(growing(40, true)).await, 3);
        assert!(commands_in_first_round(growing(1_000, false)).await < 110);
    }

    #[tokio::test(start_paused = true)]
    async fn retries_slow_down_until_the_list_grows() {
        let waited = async |commands, lasted_s| {
            let (mut news, began) = (growing(commands, true), Instant::now());
            before_retry(&mut news, Position::default(), PAUSE, Duration::from_secs(lasted_s)).await;
            began.elapsed().as_secs()
        };
        assert_eq!([waited(0, 0).await, waited(0, 40).await, waited(0, 86_400).await], [1, 10, 60]);
        assert_eq!(waited(1, 86_400).await, 1);
    }
}
