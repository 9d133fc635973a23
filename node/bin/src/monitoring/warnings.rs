//! Tells the administrator, in the log and in the local status, what is wrong and which command fixes it.

use std::sync::Arc;
use std::time::Duration;

use comity_app::{Node, ServingState};
use comity_client::advice::next_step;
use comity_core::messages::warning::Warning;
use comity_core::values::code::Code as _;
use comity_store::NationalStore;
use tokio_util::sync::CancellationToken;

/// How often damaged rows are read again.
const DAMAGE_CHECK_EVERY: Duration = Duration::from_secs(5);

/// The text of a warning, and what to run.
pub(crate) fn with_next_step(warning: &Warning) -> String {
    next_step(warning).map_or_else(|| warning.to_string(), |next| format!("{warning}. Next:  {next}"))
}

/// Logs each warning once.
#[derive(Debug, Default)]
pub(crate) struct WarningLog {
    logged: Vec<Warning>,
}

impl WarningLog {
    pub(crate) fn update(&mut self, warnings: Vec<Warning>) {
        for warning in self.new_among(&warnings) {
            tracing::warn!(reason = warning.code(), "{}", with_next_step(warning));
        }
        self.logged = warnings;
    }

    /// The warnings with a new code or urgency. Arguments are not compared, because figures change all the time.
    fn new_among<'a>(&self, warnings: &'a [Warning]) -> Vec<&'a Warning> {
        let key = |warning: &Warning| (warning.code(), warning.within_days());
        let count = |among: &[Warning], it: &Warning| among.iter().filter(|other| key(other) == key(it)).count();
        // A failed reload of a file was logged when it happened.
        let is_new = |it: &&Warning| {
            !matches!(it, Warning::FileRefused { .. }) && count(warnings, it) != count(&self.logged, it)
        };
        warnings.iter().filter(is_new).collect()
    }
}

/// Warns from the moment at which a damaged row is read until none is left.
pub(crate) async fn follow_damage(node: Arc<Node>, store: NationalStore, shutdown: CancellationToken) {
    let mut damaged = store.watch_damaged();
    let follow = async {
        while damaged.wait_for(|ids| !ids.is_empty()).await.is_ok() {
            node.monitor.note_setting("damage", Some(Warning::StoreDamaged));
            tokio::time::sleep(DAMAGE_CHECK_EVERY).await;
            if let Err(error) = store.forget_mended().await {
                tracing::warn!(%error, "the damaged rows could not be read again");
            }
            if damaged.borrow().is_empty() {
                node.monitor.note_setting("damage", None);
            }
        }
    };
    shutdown.run_until_cancelled(follow).await;
}

/// Logs why the node serves nothing whenever that changes, until shutdown.
pub(crate) async fn follow_serving_state(node: Arc<Node>, shutdown: CancellationToken) {
    let mut state = node.rollback_check.watch_serving_state();
    loop {
        log_serving_state(&state.borrow_and_update());
        tokio::select! {
            biased;
            changed = state.changed() => if changed.is_err() { return },
            () = shutdown.cancelled() => return,
        }
    }
}

pub(crate) const STORE_ROLLED_BACK_ADVICE: &str =
    "Nothing is served: restore the newer store, or declare the loss with `comity node restore --declare-loss`";

fn log_serving_state(state: &ServingState) {
    match state {
        ServingState::Serving | ServingState::Waiting { needed: 0, .. } => {}
        ServingState::Waiting { heard, needed } => {
            tracing::info!(
                heard,
                needed,
                "waiting for other members to report how much of the access log they have seen"
            );
        }
        ServingState::Behind { lost, .. } if lost.is_empty() => {
            tracing::error!("the national database was rolled back. {STORE_ROLLED_BACK_ADVICE}");
        }
        ServingState::Behind { lost, .. } => {
            for lost in lost {
                tracing::error!(
                    origin = lost.origin,
                    first = lost.first,
                    end = lost.end,
                    "the access log was rolled back or rewritten: log entries that it had are missing. \
                     {STORE_ROLLED_BACK_ADVICE}"
                );
            }
        }
        ServingState::ConsensusRolledBack { known_by } => {
            let known_by: Vec<String> = known_by.iter().map(ToString::to_string).collect();
            tracing::error!(
                known_by = known_by.join(", "),
                "consensus.db was rolled back, or is missing: these members were offered more than it knows of. Nothing is served: return \
                 the newer file to its place, or have this node replaced with `comity member replace-node`, or by ballot with `comity \
                 member replace-keys --next-incarnation`"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn expires_in(days: i64) -> Warning {
        Warning::CertificateExpires { at: "2026-12-31T12:00:00Z".parse().unwrap(), left_s: days * 86_400 }
    }

    #[test]
    fn a_warning_is_logged_again_only_when_it_becomes_more_urgent() {
        let mut log = WarningLog::default();
        assert_eq!(log.new_among(&[expires_in(13)]).len(), 1);
        log.update(vec![expires_in(13)]);
        assert_eq!([12, 7, -1].map(|days| log.new_among(&[expires_in(days)]).len()), [0, 1, 1]);
    }

    #[test]
    fn the_administrator_reads_the_command() {
        let text = with_next_step(&expires_in(3));
        assert!(text.contains("expires in 3 days") && text.ends_with("comity pki renew"), "{text}");
    }
}
