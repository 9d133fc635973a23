//! Repeats work that failed only because the members' nodes have too much to do.

use crate::error::AppError;

/// What an attempt has seen of the other nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Quorum {
    /// It works: the log has grown, the leader is busy, or nodes answer late.
    Working,
    /// Enough nodes are connected, and nothing was decided. Overloaded nodes lose their leader for a while.
    Stalled,
    /// People must be told at once.
    Lost,
}

/// So many attempts in a row may find the quorum stalled.
const STALLS_MAX: usize = 24;

/// Repeats `attempt` after a temporary failure, unless the quorum is lost or stays stalled.
pub(crate) async fn outlast<T, F: Future<Output = (Result<T, AppError>, Quorum)>>(
    attempts_max: usize,
    attempt: impl Fn() -> F,
) -> Result<T, AppError> {
    let (mut attempts, mut stalls) = (0, 0);
    loop {
        let (result, quorum) = attempt().await;
        (attempts, stalls) = (attempts + 1, if quorum == Quorum::Stalled { stalls + 1 } else { 0 });
        let gives_up = quorum == Quorum::Lost || attempts >= attempts_max || stalls >= STALLS_MAX;
        if gives_up || !result.as_ref().is_err_and(AppError::is_temporary) {
            return result;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Whether it succeeds and after how many attempts, if so many fail, and each sees what `seen` says by its number.
    async fn run(failures: usize, seen: fn(usize) -> Quorum, error: fn() -> AppError) -> (bool, usize) {
        let made = Cell::new(0);
        let attempt = || async {
            let before = made.replace(made.get() + 1);
            (if before < failures { Err(error()) } else { Ok(()) }, seen(before))
        };
        (outlast(50, attempt).await.is_ok(), made.get())
    }

    fn timeout() -> AppError {
        AppError::NoQuorum(String::new())
    }

    #[tokio::test]
    async fn only_a_temporary_failure_under_overload_is_repeated() {
        assert_eq!(run(6, |_| Quorum::Working, timeout).await, (true, 7));
        assert_eq!(run(6, |n| if n < 2 { Quorum::Working } else { Quorum::Lost }, timeout).await, (false, 3));
        assert_eq!(run(99, |_| Quorum::Working, timeout).await, (false, 50));
        assert_eq!(run(6, |_| Quorum::Working, || AppError::NotFound("record")).await, (false, 1));
    }

    #[tokio::test]
    async fn a_stall_counts_from_the_last_progress() {
        assert_eq!(run(40, |_| Quorum::Stalled, timeout).await, (false, STALLS_MAX));
        assert_eq!(run(40, |n| if n == 20 { Quorum::Working } else { Quorum::Stalled }, timeout).await, (true, 41));
    }
}
