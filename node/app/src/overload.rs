//! Repeats work that failed only because the members' nodes have too much to do.

use crate::error::AppError;

/// Repeats `attempt` after a temporary failure. An attempt returns its result, and whether it saw a sign of overload:
/// a busy leader, or a log that grew meanwhile. Without one the quorum is lost, and people must be told at once.
pub(crate) async fn outlast<T, F: Future<Output = (Result<T, AppError>, bool)>>(
    attempts_max: usize,
    attempt: impl Fn() -> F,
) -> Result<T, AppError> {
    let mut attempts = 0;
    loop {
        let (result, is_overloaded) = attempt().await;
        attempts += 1;
        if !is_overloaded || attempts >= attempts_max || !result.as_ref().is_err_and(AppError::is_temporary) {
            return result;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Whether it succeeds and after how many attempts, if so many fail and so many of those see overload.
    async fn run(failures: usize, overloaded: usize, error: fn() -> AppError) -> (bool, usize) {
        let made = Cell::new(0);
        let attempt = || async {
            let before = made.replace(made.get() + 1);
            (if before < failures { Err(error()) } else { Ok(()) }, before < overloaded)
        };
        (outlast(10, attempt).await.is_ok(), made.get())
    }

    #[tokio::test]
    async fn only_a_temporary_failure_under_overload_is_repeated() {
        let timeout = || AppError::NoQuorum(String::new());
        assert_eq!(run(6, 99, timeout).await, (true, 7));
        assert_eq!(run(6, 2, timeout).await, (false, 3));
        assert_eq!(run(99, 99, timeout).await, (false, 10));
        assert_eq!(run(6, 99, || AppError::NotFound("record")).await, (false, 1));
    }
}
