//! Sends people messages that something waits for them. The use cases decide who gets one, and when.

mod message;
mod settings;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Node, Reminder};
use comity_core::SpiffeId;
use comity_core::messages::warning::Warning;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use self::message::Message;
use crate::host::program::{self, ProgramError};

pub use self::message::Language;
pub use self::settings::{Notify, Person};

/// How many programs run at one time.
const AT_ONCE: usize = 8;
/// The longest pause after failures.
const PAUSE_MAX: Duration = Duration::from_secs(3_600);
/// How long shutdown waits for a message that is being sent. An interrupted one is sent again after the next start.
const LAST: Duration = Duration::from_secs(2);

/// A notification that failed.
struct Failure {
    times: u32,
    again: Instant,
    why: String,
}

/// Sends notifications until shutdown.
pub(crate) async fn follow(node: Arc<Node>, notify: Notify, console: Option<String>, shutdown: CancellationToken) {
    let domain = node.members.roster_row().trust_domain;
    let id = |person: &Person| SpiffeId::new(domain.clone(), person.role, &person.name).ok();
    let people = notify.people.iter().filter_map(|person| Some((id(person)?, person.clone()))).collect();
    let mut notifier = Notifier { node, notify, console, people, failures: BTreeMap::new() };
    loop {
        let pause = Duration::from_secs(notifier.notify.interval_s);
        {
            let sending = notifier.send_due();
            tokio::pin!(sending);
            tokio::select! {
                () = &mut sending => {}
                () = shutdown.cancelled() => {
                    let _ = tokio::time::timeout(LAST, sending).await;
                    return;
                }
            }
        }
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

struct Notifier {
    node: Arc<Node>,
    notify: Notify,
    /// The address of the node's own console.
    console: Option<String>,
    people: BTreeMap<SpiffeId, Person>,
    failures: BTreeMap<SpiffeId, Failure>,
}

impl Notifier {
    /// Sends all due notifications and reports the failed ones.
    async fn send_due(&mut self) {
        let all: Vec<SpiffeId> = self.people.keys().cloned().collect();
        let reminders = match self.node.reminders.due(&all).await {
            Ok(reminders) => reminders,
            Err(error) => {
                tracing::error!(%error, "cannot find out whom to notify: will retry");
                return;
            }
        };
        // People with no waiting items need no notification any more.
        self.failures.retain(|person, _| reminders.iter().any(|reminder| reminder.person == *person));
        let now = Instant::now();
        let is_due = |it: &Reminder| self.failures.get(&it.person).is_none_or(|failure| failure.again <= now);
        let due: Vec<Reminder> = reminders.into_iter().filter(is_due).collect();
        let (mut due, mut running) = (due.into_iter(), JoinSet::new());
        loop {
            while running.len() < AT_ONCE
                && let Some(reminder) = due.next()
            {
                let Some(person) = self.people.get(&reminder.person) else { continue };
                let call =
                    self.notify.call(person, &Message::waits(person.language, reminder.until, self.console.as_deref()));
                let limit = Duration::from_secs(self.notify.time_limit_s);
                running.spawn(async move { (reminder, program::run(call, limit).await) });
            }
            let Some(ended) = running.join_next().await else { break };
            if let Ok((reminder, taken)) = ended {
                self.note(reminder, taken).await;
            }
        }
        self.node.monitor.note_setting("notify", self.warning());
    }

    async fn note(&mut self, reminder: Reminder, taken: Result<(), ProgramError>) {
        let person = reminder.person.clone();
        let (role, name) = (person.role(), person.name());
        let Err(error) = taken else {
            tracing::info!(%role, name, "notified");
            self.failures.remove(&person);
            if let Err(error) = self.node.reminders.note_told(reminder).await {
                tracing::error!(%error, "cannot record who was notified: they may be notified again after the next start");
            }
            return;
        };
        let times = self.failures.get(&person).map_or(0, |failure| failure.times).saturating_add(1);
        let pause = Duration::from_secs(self.notify.interval_s).saturating_mul(1 << times.min(12)).min(PAUSE_MAX);
        let why = format!("{error}{}", error.hint());
        tracing::warn!(%role, name, error = why, error_output = error.error_output(), again_in_s = pause.as_secs(), "could not be notified");
        self.failures.insert(person, Failure { times, again: Instant::now() + pause, why });
    }

    fn warning(&self) -> Option<Warning> {
        let (person, failure) = self.failures.iter().next()?;
        let person = format!("{}/{}", person.role(), person.name());
        Some(Warning::NotNotified { person, others: self.failures.len() - 1, cause: failure.why.clone() })
    }
}

/// Sends somebody a test message. `to` is their name, or their role and name as `approver/desk-2`.
///
/// # Errors
/// There is nobody of that name, or the program did not accept the message.
pub(crate) async fn test(notify: &Notify, to: &str) -> Result<String, TestError> {
    let person =
        notify.people.iter().find(|person| person.name == to || person.to_string() == to).ok_or_else(|| {
            let known = notify.people.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
            TestError::Unknown { to: to.to_owned(), known }
        })?;
    let call = notify.call(person, &Message::test(person.language));
    let program = call.program.display().to_string();
    let taken = program::run(call, Duration::from_secs(notify.time_limit_s)).await;
    taken.map_err(|error| match error.error_output() {
        "" => TestError::NotTaken(format!("{error}{}", error.hint())),
        error_output => TestError::NotTaken(format!("{error}: {error_output}{}", error.hint())),
    })?;
    Ok(format!("{program} has accepted a test message for {person}, {}", person.email))
}

/// Why no test message was sent.
#[derive(Debug, thiserror::Error)]
pub enum TestError {
    #[error("there is no [notify] in {}: deploy/node.toml shows one", path.display())]
    Nobody { path: std::path::PathBuf },
    #[error("--to {to}: no such person under [[notify.people]]: expected one of {known}")]
    Unknown { to: String, known: String },
    #[error("{0}")]
    NotTaken(String),
}
