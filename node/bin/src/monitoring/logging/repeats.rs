//! Counts warnings and errors that repeat, instead of writing each. An outage repeats the same few messages for every partner.

use std::collections::{BTreeSet, HashMap};
use std::fmt::{self, Write as _};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tracing::callsite::Identifier;
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

/// The target of summaries.
pub(super) const TARGET: &str = "comity_node::repeated";
/// A message is written this many times before it is only counted.
pub(super) const WRITTEN_MAX: u32 = 5;
/// After this many intervals without it, a message is new again.
pub(super) const QUIET_INTERVALS: u32 = 10;
/// Further messages are told apart only by their place in the code.
pub(super) const MESSAGES_MAX: usize = 512;
const MEMBERS_MAX: usize = 100;
const TEXT_MAX_CHARS: usize = 1_000;

/// Clones share the counts.
#[derive(Debug, Clone, Default)]
pub(super) struct Repeats(Arc<Mutex<HashMap<Key, MessageHistory>>>);

/// The place in the code, and the message without its fields.
type Key = (Identifier, String);

#[derive(Debug, Default)]
struct MessageHistory {
    written: u32,
    quiet_intervals: u32,
    counted: Option<SuppressedMessages>,
}

/// What was not written since the last summary.
#[derive(Debug, Default)]
struct SuppressedMessages {
    times: u64,
    is_error: bool,
    members: BTreeSet<String>,
    last: Fields,
}

#[derive(Debug, Default)]
struct Fields {
    message: String,
    member: Option<String>,
    others: String,
}

impl Repeats {
    fn lock_history(&self) -> MutexGuard<'_, HashMap<Key, MessageHistory>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Ends an interval: writes one line for each message that was counted in it.
    pub(super) fn sum_up(&self) {
        let mut all = Vec::new();
        self.lock_history().retain(|_, seen| {
            all.extend(seen.counted.take());
            seen.quiet_intervals += 1;
            seen.quiet_intervals <= QUIET_INTERVALS
        });
        for SuppressedMessages { times: repeated, is_error, members, last: Fields { message, others, .. } } in all {
            let members = (!members.is_empty()).then(|| Vec::from_iter(members).join(","));
            let (members, last) = (members.as_deref(), Some(others.trim_start()).filter(|last| !last.is_empty()));
            if is_error {
                tracing::error!(target: TARGET, repeated, members, last, "{message}");
            } else {
                tracing::warn!(target: TARGET, repeated, members, last, "{message}");
            }
        }
    }
}

impl<S: Subscriber> Layer<S> for Repeats {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let metadata = event.metadata();
        if !matches!(*metadata.level(), Level::WARN | Level::ERROR) || metadata.target() == TARGET {
            return true;
        }
        let mut fields = Fields::default();
        event.record(&mut fields);
        let (mut all, mut key) = (self.lock_history(), (metadata.callsite(), fields.message.clone()));
        if all.len() >= MESSAGES_MAX && !all.contains_key(&key) {
            key.1.clear();
        }
        let seen = all.entry(key).or_default();
        seen.quiet_intervals = 0;
        if seen.written < WRITTEN_MAX {
            seen.written += 1;
            return true;
        }
        let counted = seen.counted.get_or_insert_default();
        counted.times += 1;
        counted.is_error = *metadata.level() == Level::ERROR;
        if counted.members.len() < MEMBERS_MAX {
            counted.members.extend(fields.member.take());
        }
        counted.last = fields;
        false
    }
}

impl Visit for Fields {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.record_debug(field, &format_args!("{value}"));
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        let text: String = format!("{value:?}").chars().take(TEXT_MAX_CHARS).collect();
        match field.name() {
            "message" => self.message = text,
            name => {
                // Writing to a string cannot fail.
                let _ = write!(self.others, " {name}={text}");
                if matches!(name, "member" | "partner" | "peer") {
                    self.member = Some(text);
                }
            }
        }
    }
}
