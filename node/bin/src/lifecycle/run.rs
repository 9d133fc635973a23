//! Opens everything, serves, and shuts down in order within a deadline.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use comity_api::{
    ListenerLimits, ListenerParts, LiveConnections, RefusedHandshakeQuota, Revocations, confirm_log,
    cosign_digests_forever, cosign_forever, fetch_rosters_forever, follow_recalls, follow_roster, greet_forever,
    offer_head_with_timeout, receive_from_partners, retry_log_confirmation, trust_roster, witness_forever,
};
use comity_app::{AppError, InternalError, Node, ServingState};
use comity_core::messages::warning::Warning;
use comity_identity::revocation::RevocationStore;
use comity_identity::{AcceptorLimits, SharedTrust};
use comity_store::{AccessLogError, LeaseEnd, StoreError};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic_health::ServingStatus;

use crate::config::{Config, Listen};
use crate::console::console_files::ConsoleFiles;
use crate::console::console_port;
use crate::keys::revoked_authors::RevokedAuthors;
use crate::keys::{renewal, signing_keys};
use crate::lifecycle::open::{OpenedNode, create_private, open_with_progress};
use crate::lifecycle::ports::Ports;
use crate::lifecycle::reload::{self, ActiveSettings};
use crate::lifecycle::service_manager;
use crate::lifecycle::start_error::StartError;
use crate::members::{kept_roster, roster_confirmed};
use crate::monitoring::local_status::serve::{Phase, serve as serve_local_status};
use crate::monitoring::metrics::MetricsPort;
use crate::monitoring::warnings::{
    STORE_ROLLED_BACK_ADVICE, WarningLog, follow_damage, follow_serving_state, with_next_step,
};
use crate::monitoring::{disk_usage, health, notify};
use crate::retention::destroying;
use crate::{backup, retention};

/// The time limit for recording the last requests for the local status.
const LAST_COUNTS: Duration = Duration::from_secs(2);
/// The pause before the access log is read again at the start, while the store's server cannot be used.
const READ_AGAIN_AFTER: Duration = Duration::from_secs(1);
/// How often to check for shares and policies that have expired.
const VALIDITY_EVERY: Duration = Duration::from_millis(500);

/// Runs a node until `stop` resolves. If it stops following the list, it serves on for at least `restart_pause`.
///
/// # Errors
/// Why it did not start, or why it cannot go on. Nothing is served then.
pub(crate) async fn run(
    config: Config,
    restart_pause: Duration,
    stop: impl Future<Output = ()>,
) -> Result<(), StartError> {
    // From here on, SIGHUP reloads files and does not end the process.
    let hangups = signal(SignalKind::hangup()).map_err(StartError::Runtime)?;
    let mut stop = std::pin::pin!(stop);
    let config = Arc::new(config);
    create_private(&config.data_dir).map_err(|source| StartError::DataDir { path: config.data_dir.clone(), source })?;
    let (phase, watched_phase) = watch::channel(Phase::Starting("its stores to open".to_owned()));
    // These tasks are aborted when this function returns.
    let mut on_this_machine = JoinSet::new();
    on_this_machine.spawn(serve_local_status(Arc::clone(&config), watched_phase));
    on_this_machine.spawn(service_manager::report_started_at_the_latest());
    let OpenedNode { materials, store, consensus, node } = tokio::select! {
        opened = open_with_progress(&config, |what| drop(phase.send_replace(Phase::Starting(what)))) => opened?,
        () = &mut stop => {
            tracing::info!("stopping before everything was open");
            return Ok(());
        }
    };
    // Ports are opened before any partner is contacted, so that a port in use ends the start.
    let mut ports = Ports::default();
    let peer_port = ports.open("peer.listen", &config.peer.listen).await?;
    let operator_port = ports.open("operator.listen", &config.operator.listen).await?;
    let console_files = console_files(&config).await?;
    let console_listener = match &config.console {
        Some(console) => Some(ports.open("console.listen", &console.listen).await?),
        None => None,
    };
    let health_port = match &config.health {
        Some(health) => Some(ports.open("health.listen", &health.listen).await?),
        None => None,
    };
    let metrics_port = match &config.metrics {
        Some(metrics) => {
            Some(MetricsPort::open(ports.open("metrics.listen", &metrics.listen).await?, Arc::clone(&config)).await?)
        }
        None => None,
    };
    if let Some(refused) = materials.dns.as_ref().and_then(|dns| dns.refused.as_ref()) {
        tracing::warn!(%refused, "standard clients will refuse operator.dns.certificate");
    }
    if let Some((key, problem)) = config.unfit(materials.own.voting) {
        let warning = Warning::TimingUnfit { setting: key.to_string(), cause: problem };
        node.monitor.note_setting("timing", Some(warning));
    }
    let revocations = Revocations::new(Arc::clone(&node), stored_revocations(&config, &materials.trust).await?);
    node.approvals.judge_authors_by(Box::new(RevokedAuthors {
        member: node.members.member(),
        trust: materials.trust.clone(),
        cards: console_files.as_ref().and_then(|files| files.cards.clone()),
    }));
    let shutdown = CancellationToken::new();
    let listeners = ListenerParts {
        node: Arc::clone(&node),
        credentials: materials.credentials.clone(),
        dns: materials.dns.as_ref().map(|dns| dns.credentials.clone()),
        trust: materials.trust.clone(),
        proxy: materials.proxy.clone(),
        revocations: revocations.clone(),
        shutdown: shutdown.clone(),
        live: LiveConnections::default(),
        strangers: RefusedHandshakeQuota::new(config.access_log.strangers_max_bytes_per_day),
        counts_interval: Duration::from_secs(config.access_log.counts_interval_s),
    };
    // The roster may name other roots than the genesis by now.
    trust_roster(&node, &listeners.trust);
    let (asked_here, asked_written) = listeners.count_status_queries();
    let refused_cards = console_files.as_ref().map(|files| files.refused_cards.clone()).unwrap_or_default();
    phase.send_replace(Phase::Node(Arc::clone(&node), listeners.credentials.clone(), asked_here, refused_cards));
    let ordering = consensus.service().map_or_else(Routes::default, |service| Routes::new(service.into_server()));
    let peers = listeners.serve_peers(peer_port, limits(&config.peer), ordering)?;
    let (reporter, health_service) = tonic_health::server::health_reporter();
    // The default is Serving.
    reporter.set_service_status(health::NODE, ServingStatus::NotServing).await;
    let people =
        listeners.serve_people(operator_port, limits(&config.operator), Routes::new(health_service.clone()))?;
    let console = console_listener.zip(console_files.as_ref());
    let console = console
        .map(|(port, files)| console_port::serve(port, files, &listeners, limits(&config.operator)))
        .transpose()?;
    let people = async {
        let _ = people.await;
        if let Some(console) = console {
            let _ = console.await;
        }
    };
    let health_port = health_port.map(|port| listeners.serve_health(port, Routes::new(health_service)));
    let mut tasks = JoinSet::new();
    // These run before the access log is confirmed, because restoring a log requires writing to it.
    tasks.spawn(crate::keys::token_probe::run(Arc::clone(&node), shutdown.clone()));
    tasks.spawn(health::report(Arc::clone(&node), reporter, shutdown.clone()));
    if let Some(port) = metrics_port {
        tasks.spawn(port.serve(Arc::clone(&node), shutdown.clone()));
    }
    tasks.spawn(ports.warn_of_missing(Arc::clone(&node), shutdown.clone()));
    tasks.spawn(health::try_log_again(Arc::clone(&node), shutdown.clone()));
    tasks.spawn(health::write_unwritten(Arc::clone(&node), shutdown.clone()));
    tasks.spawn(disk_usage::follow(Arc::clone(&node), store.space(), Arc::clone(&config), shutdown.clone()));
    tasks.spawn(backup::warning::follow(Arc::clone(&node), Arc::clone(&config), shutdown.clone()));
    tasks.spawn(backup::erasures_copy::follow(Arc::clone(&node), store.clone(), Arc::clone(&config), shutdown.clone()));
    let mut warning_log = WarningLog::default();
    let log_warnings = move |node: &Node| warning_log.update(node.monitor.warnings());
    tasks.spawn(greet_forever(Arc::clone(&node), revocations.clone(), log_warnings, shutdown.clone()));
    let (own, live) = (listeners.credentials.clone(), listeners.live.clone());
    tasks.spawn(revocations.follow(own, listeners.trust.clone(), live, shutdown.clone()));
    tasks.spawn(follow_serving_state(Arc::clone(&node), shutdown.clone()));
    tasks.spawn(follow_damage(Arc::clone(&node), store.clone(), shutdown.clone()));
    let in_force = ActiveSettings {
        bootstrap: materials.bootstrap_file.clone(),
        config: Arc::clone(&config),
        credentials: listeners.credentials.clone(),
        dns: listeners.dns.clone(),
        console: console_files,
        trust: listeners.trust.clone(),
        node: Arc::clone(&node),
    };
    tasks.spawn(reload::follow(in_force, hangups, shutdown.clone()));
    tasks.spawn(crate::keys::pins::follow(Arc::clone(&node), shutdown.clone()));
    let to_renew = (listeners.credentials.clone(), listeners.trust.clone());
    tasks.spawn(renewal::follow(Arc::clone(&node), Arc::clone(&config), to_renew, shutdown.clone()));
    // A recipient may need a newer roster to reach the members that confirm its access log.
    tasks.spawn(fetch_rosters_forever(Arc::clone(&node), shutdown.clone()));
    tasks.spawn(follow_roster(Arc::clone(&node), listeners.trust.clone(), listeners.live.clone(), shutdown.clone()));
    tasks.spawn(signing_keys::follow(Arc::clone(&node), Arc::clone(&config), shutdown.clone()));
    tasks.spawn(kept_roster::follow(Arc::clone(&node), config.data_dir.clone(), shutdown.clone()));
    tasks.spawn(roster_confirmed::follow(consensus.clone(), config.data_dir.clone(), shutdown.clone()));
    // Before partners are answered, so that records are not queued again while a partner pulls them.
    node.exchange.apply_equivalences().await.map_err(StartError::Anew)?;
    if let Some(warning) = node.policies.warning_without_table().await.map_err(StartError::Anew)? {
        tracing::warn!("{}", with_next_step(&warning));
    }
    // What follows waits for other members.
    service_manager::report_started();
    // INVARIANT: nothing is signed, and nothing else is served, before other members have reported their heads of this access log.
    tokio::select! {
        confirmed = confirm_despite_outages(&node) => confirmed.map_err(StartError::Unconfirmed)?,
        () = &mut stop => {
            tracing::info!("stopping before the access log was confirmed");
            shutdown.cancel();
            // The listeners write their counts of routine calls when they end.
            let _ = tokio::time::timeout(LAST_COUNTS, async { (people.await, peers.await) }).await;
            store.close().await;
            return Ok(());
        }
        end = store.lost() => {
            let result = without_store(end);
            shutdown.cancel();
            consensus.close().await;
            store.close().await;
            return result;
        }
    }
    node.access_log.record_start().await?;
    consensus.start().await?;
    background(&config, &node, &shutdown, &mut tasks);
    tasks.spawn(destroying::follow(Arc::clone(&node), store.clone(), Arc::clone(&config), shutdown.clone()));
    tracing::info!(member = %node.members.member(), peer = %config.peer.listen, operator = %config.operator.listen, "serving");

    let result = tokio::select! {
        () = &mut stop => {
            tracing::info!("stopping");
            Ok(())
        }
        () = fell_behind(&node) => {
            tracing::error!("a member countersigned more of the access log than is here, or than consensus.db \
                remembers: nothing is served any more");
            Err(StartError::Behind)
        }
        // INVARIANT: only one node serves a store, and only while the store has all that it acknowledged.
        end = store.lost() => without_store(end),
        cause = consensus.until_restart_helps(restart_pause) => Err(StartError::ListStopped { cause }),
    };
    let deadline = Duration::from_millis(config.shutdown_deadline_ms);
    let orderly = async {
        // Hand over leadership first, while the others can still be reached.
        consensus.stop().await;
        node.begin_stop();
        shutdown.cancel();
        phase.send_replace(Phase::Stopping);
        let _ = peers.await;
        people.await;
        if let Some(port) = health_port {
            let _ = port.await;
        }
        while tasks.join_next().await.is_some() {}
        let _ = tokio::time::timeout(LAST_COUNTS, asked_written).await;
        if let Err(error) = node.access_log.write_unwritten().await {
            tracing::error!(%error, "what was done and not answered is not in the access log: see above for what it was");
        }
        // INVARIANT: a log that is shorter than others saw it is not signed. Otherwise the others get its head, so that it cannot be
        // shortened while the node is stopped.
        if result.is_ok()
            && let Err(error) = offer_head_with_timeout(&node).await
        {
            tracing::warn!(%error, "no closing checkpoint of the access log");
        }
        consensus.close().await;
        store.close().await;
    };
    if tokio::time::timeout(deadline, orderly).await.is_err() {
        tracing::warn!(
            deadline_ms = config.shutdown_deadline_ms,
            "the shutdown deadline has passed: open connections and tasks are aborted"
        );
    }
    tracing::info!("stopped");
    result
}

async fn console_files(config: &Arc<Config>) -> Result<Option<ConsoleFiles>, StartError> {
    let config = Arc::clone(config);
    let loaded = tokio::task::spawn_blocking(move || ConsoleFiles::load(&config)).await;
    Ok(loaded.map_err(|error| StartError::Runtime(error.into()))??)
}

/// Puts the revocation lists in the data folder in force.
async fn stored_revocations(config: &Config, trust: &SharedTrust) -> Result<RevocationStore, StartError> {
    let (data_dir, trust) = (config.data_dir.clone(), trust.clone());
    let opened = tokio::task::spawn_blocking(move || RevocationStore::open(&data_dir, trust)).await;
    let failed = |source| StartError::DataDir { path: config.data_dir.join("revocations"), source };
    opened.unwrap_or_else(|error| Err(std::io::Error::other(error))).map_err(failed)
}

/// Logs why the store cannot be used any more, and returns how the run ends.
fn without_store(end: LeaseEnd) -> Result<(), StartError> {
    match end {
        LeaseEnd::Taken => {
            tracing::error!("another node has taken the national database: stopping");
            Ok(())
        }
        LeaseEnd::WentBack | LeaseEnd::WentBackUnnoted => {
            tracing::error!(
                "the national database was rolled back, as after a failover to a standby that lacks the last commits. \
                 {STORE_ROLLED_BACK_ADVICE}"
            );
            Err(StartError::Store(StoreError::from(end).into()))
        }
    }
}

/// The wait can last for hours, and the store's server may be unreachable meanwhile.
async fn confirm_despite_outages(node: &Arc<Node>) -> Result<(), AppError> {
    loop {
        match confirm_log(node).await {
            Err(AppError::Internal(InternalError::AccessLog(AccessLogError::Unreadable(error))))
                if error.is_outage() =>
            {
                tracing::warn!(%error, "the access log cannot be read: trying again");
                tokio::time::sleep(READ_AGAIN_AFTER).await;
            }
            confirmed => return confirmed,
        }
    }
}

/// The node's background tasks.
fn background(config: &Config, node: &Arc<Node>, shutdown: &CancellationToken, tasks: &mut JoinSet<()>) {
    let backoff_max = Duration::from_millis(config.exchange.backoff_max_ms);
    let recalls = tokio::sync::watch::Sender::new(0);
    tasks.spawn(follow_recalls(Arc::clone(node), recalls.subscribe(), shutdown.clone()));
    tasks.spawn(receive_from_partners(Arc::clone(node), backoff_max, recalls, shutdown.clone()));
    tasks.spawn(requeue_expired(Arc::clone(node), shutdown.clone()));
    tasks.spawn(node.recalls.clone().follow_due_erasures(shutdown.clone()));
    tasks.spawn(node.records.reader.clone().follow_erasures(shutdown.clone()));
    tasks.spawn(retention::follow(Arc::clone(node), config.access_log.auto_archive_age(), shutdown.clone()));
    if let Some(settings) = &config.notify {
        let console = config.console.as_ref().map(|console| console.address());
        tasks.spawn(notify::follow(Arc::clone(node), settings.clone(), console, shutdown.clone()));
    }
    // A recipient neither cosigns nor attests time.
    if !node.agreed_list.consensus().observes() {
        let consensus = node.agreed_list.consensus().clone();
        let stopping = shutdown.clone();
        tasks.spawn(async move {
            stopping.run_until_cancelled(consensus.check_start_with_leader()).await;
        });
        let cosign_pause = Duration::from_millis(config.list.cosign_interval_ms);
        tasks.spawn(node.approvals.clone().follow_submitted(shutdown.clone()));
        tasks.spawn(node.approvals.clone().follow_annulments(shutdown.clone()));
        tasks.spawn(node.agreed_list.clone().follow_erasures(shutdown.clone()));
        tasks.spawn(node.official_lists.clone().follow_imports(shutdown.clone()));
        tasks.spawn(cosign_digests_forever(Arc::clone(node), shutdown.clone()));
        tasks.spawn(cosign_forever(Arc::clone(node), cosign_pause, shutdown.clone()));
        let attest_every = Duration::from_secs(config.list.attest_interval_s);
        tasks.spawn(node.agreed_list.clone().attest_forever(attest_every, shutdown.clone()));
    }
    tasks.spawn(retry_log_confirmation(Arc::clone(node), shutdown.clone()));
    tasks.spawn(witness_forever(Arc::clone(node), node.access_log.checkpoint_interval(), shutdown.clone()));
}

/// Decides releases again when a share or a policy expires.
async fn requeue_expired(node: Arc<Node>, shutdown: CancellationToken) {
    let mut looked = node.exchange.expiry_scan_start();
    loop {
        let now = comity_system::now();
        let pause = match node.exchange.requeue_expired(looked).await {
            Ok(pause) => {
                looked = now;
                pause
            }
            Err(error) => {
                tracing::error!(%error, "cannot withdraw what has expired: will retry");
                Duration::from_secs(1)
            }
        };
        // An access that is released meanwhile may end sooner.
        tokio::select! {
            () = tokio::time::sleep(pause.min(VALIDITY_EVERY)) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

/// Returns once a member is known to have seen more of the access log than there is, or than `consensus.db` remembers.
async fn fell_behind(node: &Node) {
    let mut state = node.rollback_check.watch_serving_state();
    // The sender belongs to the node, so it is not dropped meanwhile.
    let _ = state
        .wait_for(|state| matches!(state, ServingState::Behind { .. } | ServingState::ConsensusRolledBack { .. }))
        .await;
}

fn limits(listen: &Listen) -> ListenerLimits {
    ListenerLimits {
        acceptor: AcceptorLimits {
            handshake_timeout_ms: listen.handshake_timeout_ms,
            max_connections: listen.max_connections,
            ..AcceptorLimits::default()
        },
        max_calls: listen.max_calls,
        connection_age_max: Duration::from_secs(listen.connection_age_max_s),
    }
}
