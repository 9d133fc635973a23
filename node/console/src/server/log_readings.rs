//! Readings of the whole access log, which can take longer than a browser waits for a page. They are kept in memory.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use comity_client::log_trust::NotProven;
use tokio::sync::watch;
use tokio::task::JoinSet;

/// A further reading ends the oldest one.
const READINGS_MAX: usize = 8;

/// The readings with one kind of result, the newest last.
pub(crate) struct LogReadings<T>(Mutex<VecDeque<BackgroundLogRead<T>>>);

struct BackgroundLogRead<T> {
    id: String,
    person: String,
    state: watch::Receiver<State<T>>,
    /// Dropping it ends the reading.
    _task: JoinSet<()>,
}

/// How far a reading is.
pub(crate) enum State<T> {
    Running {
        read: u64,
        all: u64,
    },
    Done(Arc<T>),
    /// The first page that asks takes the error.
    Failed(Arc<Mutex<Option<NotProven>>>),
}

/// Takes the number of leaves that were read, and of all.
pub(crate) type Progress = Box<dyn FnMut(u64, u64) + Send>;

impl<T> Default for LogReadings<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T: Send + Sync + 'static> LogReadings<T> {
    pub(crate) fn start<F>(&self, person: &str, id: &str, read: impl FnOnce(Progress) -> F)
    where
        F: Future<Output = Result<T, NotProven>> + Send + 'static,
    {
        let (sender, state) = watch::channel(State::Running { read: 0, all: 0 });
        let progress = sender.clone();
        let reading = read(Box::new(move |read, all| drop(progress.send_replace(State::Running { read, all }))));
        let mut task = JoinSet::new();
        task.spawn(async move {
            sender.send_replace(match reading.await {
                Ok(result) => State::Done(Arc::new(result)),
                Err(error) => State::Failed(Arc::new(Mutex::new(Some(error)))),
            });
        });
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.push_back(BackgroundLogRead { id: id.to_owned(), person: person.to_owned(), state, _task: task });
        if all.len() > READINGS_MAX {
            all.pop_front();
        }
    }

    /// The next request for it then starts a new one.
    pub(crate) fn forget(&self, id: &str) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).retain(|reading| reading.id != id);
    }

    /// Waits for its end, or for this long. `None` if the person has no such reading any more.
    pub(crate) async fn wait(&self, person: &str, id: &str, patience: Duration) -> Option<State<T>> {
        let mut state = {
            let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            all.iter().find(|it| it.id == id && it.person == person)?.state.clone()
        };
        let has_ended = state.wait_for(|state| !matches!(state, State::Running { .. }));
        if tokio::time::timeout(patience, has_ended).await.is_ok_and(|ended| ended.is_err()) {
            return None;
        }
        Some(match &*state.borrow() {
            State::Running { read, all } => State::Running { read: *read, all: *all },
            State::Done(result) => State::Done(Arc::clone(result)),
            State::Failed(error) => State::Failed(Arc::clone(error)),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_reading_goes_on_between_pages_and_only_its_person_gets_it() {
        let readings = LogReadings::default();
        let (finish, finished) = tokio::sync::oneshot::channel();
        readings.start("ada", "1", |mut progress| {
            progress(3, 9);
            async { Ok(finished.await.unwrap()) }
        });
        assert!(matches!(readings.wait("ada", "1", Duration::ZERO).await, Some(State::Running { read: 3, all: 9 })));
        finish.send(7).unwrap();
        assert!(matches!(readings.wait("ada", "1", Duration::MAX).await, Some(State::Done(result)) if *result == 7));
        assert!(readings.wait("max", "1", Duration::ZERO).await.is_none());
    }
}
