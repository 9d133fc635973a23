//! Waits for a condition.

use std::fmt::Debug;
use std::time::{Duration, Instant};

/// How long a test waits for anything. Only a test that fails waits so long.
pub const PATIENCE: Duration = Duration::from_secs(180);

const PAUSE_MIN: Duration = Duration::from_millis(5);
const PAUSE_MAX: Duration = Duration::from_millis(200);

/// The result of one check: `true`, `Some` and `Ok` end the wait. An `Err` says what was seen instead.
pub trait Condition {
    /// What the wait returns.
    type Value;

    /// The value, or what was seen instead.
    fn value(self) -> Result<Self::Value, String>;
}

impl Condition for bool {
    type Value = ();

    fn value(self) -> Result<(), String> {
        self.then_some(()).ok_or_else(|| "false".to_owned())
    }
}

impl<T> Condition for Option<T> {
    type Value = T;

    fn value(self) -> Result<T, String> {
        self.ok_or_else(|| "nothing".to_owned())
    }
}

impl<T, E: Debug> Condition for Result<T, E> {
    type Value = T;

    fn value(self) -> Result<T, String> {
        self.map_err(|seen| format!("{seen:?}"))
    }
}

/// Checks until the condition holds, and returns its value.
///
/// # Panics
///
/// After [`PATIENCE`], with `what` and the last result.
pub async fn wait_until<C: Condition>(what: &str, check: impl AsyncFnMut() -> C) -> C::Value {
    wait_up_to(PATIENCE, what, check).await
}

/// [`wait_until`] for work of the thorough run that takes longer than [`PATIENCE`].
///
/// # Panics
///
/// After `patience`, with `what` and the last result.
pub async fn wait_up_to<C: Condition>(patience: Duration, what: &str, mut check: impl AsyncFnMut() -> C) -> C::Value {
    let mut wait = Wait::new(what, patience);
    loop {
        let seen = match check().await.value() {
            Ok(value) => return value,
            Err(seen) => seen,
        };
        tokio::time::sleep(wait.next_pause(&seen).unwrap_or_else(|timed_out| panic!("{timed_out}"))).await;
    }
}

/// [`wait_until`] for code that is not async.
#[track_caller]
pub fn wait_until_blocking<C: Condition>(what: &str, check: impl FnMut() -> C) -> C::Value {
    match try_wait_until_blocking(what, check) {
        Ok(value) => value,
        Err(timed_out) => panic!("{timed_out}"),
    }
}

/// [`wait_until_blocking`] for code that must not panic, because it cleans up or collects failures.
///
/// # Errors
///
/// After [`PATIENCE`], with `what` and the last result.
pub fn try_wait_until_blocking<C: Condition>(what: &str, mut check: impl FnMut() -> C) -> Result<C::Value, String> {
    let mut wait = Wait::new(what, PATIENCE);
    loop {
        match check().value() {
            Ok(value) => return Ok(value),
            Err(seen) => std::thread::sleep(wait.next_pause(&seen)?),
        }
    }
}

struct Wait<'a> {
    what: &'a str,
    deadline: Instant,
    pause: Duration,
}

impl<'a> Wait<'a> {
    fn new(what: &'a str, patience: Duration) -> Self {
        Self { what, deadline: Instant::now() + patience, pause: PAUSE_MIN }
    }

    /// Pauses grow, so that a long wait takes little CPU from the other tests.
    fn next_pause(&mut self, seen: &str) -> Result<Duration, String> {
        if Instant::now() >= self.deadline {
            // `Debug` escapes the line breaks of logs and messages.
            let seen = seen.replace("\\n", "\n");
            return Err(format!("timed out waiting for {}; last seen: {seen}", self.what));
        }
        self.pause = (self.pause * 2).min(PAUSE_MAX);
        Ok(self.pause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_wait_returns_the_first_value() {
        let mut results = [Err("early"), Err("still early"), Ok(3), Ok(4)].into_iter();
        assert_eq!(wait_until("a number", async || results.next().unwrap()).await, 3);
        assert_eq!(wait_until_blocking("a number", || results.next()), Ok(4));
    }

    #[test]
    fn a_wait_that_times_out_says_what_it_saw() {
        let seen = Err::<(), _>("two\ncandidates").value().unwrap_err();
        let timed_out = Wait::new("a leader", Duration::ZERO).next_pause(&seen).unwrap_err();
        assert_eq!(timed_out, "timed out waiting for a leader; last seen: \"two\ncandidates\"");
    }
}
