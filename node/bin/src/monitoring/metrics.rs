//! Serves `/metrics` for Prometheus. A scrape is answered from memory, and is not recorded in the access log.

mod gauges;
mod serve;
pub(crate) mod tls;

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_identity::with_causes;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::backup::files::last_backup;
use crate::config::Config;
use gauges::Backups;
use tls::MetricsTlsError;

/// How often the time of the last backup and the files of `[metrics.tls]` are read.
const READ_EVERY: Duration = Duration::from_secs(10);

/// The open port.
#[derive(Debug)]
pub(crate) struct MetricsPort {
    listener: TcpListener,
    config: Arc<Config>,
    tls: Option<Arc<rustls::ServerConfig>>,
    backups: Option<Backups>,
}

impl MetricsPort {
    pub(crate) async fn open(listener: TcpListener, config: Arc<Config>) -> Result<Self, MetricsTlsError> {
        let (tls, backups) = read_files(&config).await;
        Ok(Self { listener, config, tls: tls?, backups })
    }

    pub(crate) async fn serve(self, node: Arc<Node>, shutdown: CancellationToken) {
        let (tls, backups) = (watch::Sender::new(self.tls), watch::Sender::new(self.backups));
        let latest = backups.subscribe();
        let scrape = move || {
            let backups = *latest.borrow();
            gauges::text(&node, backups)
        };
        let read_forever = async {
            let mut logged = None;
            loop {
                tokio::time::sleep(READ_EVERY).await;
                let (read_tls, read_backups) = read_files(&self.config).await;
                backups.send_replace(read_backups);
                let problem = read_tls.map(|read| tls.send_replace(read)).err().map(|error| with_causes(&error));
                if let Some(problem) = problem.as_ref().filter(|_| problem != logged) {
                    tracing::warn!(problem, "the metrics port keeps its old certificates");
                }
                logged = problem;
            }
        };
        tokio::select! {
            () = serve::serve(self.listener, tls.subscribe(), scrape) => {}
            () = read_forever => {}
            () = shutdown.cancelled() => {}
        }
    }
}

async fn read_files(
    config: &Arc<Config>,
) -> (Result<Option<Arc<rustls::ServerConfig>>, MetricsTlsError>, Option<Backups>) {
    let config = Arc::clone(config);
    let read = tokio::task::spawn_blocking(move || {
        let backups = config.backup.as_ref().map(|settings| Backups {
            // A folder that cannot be read counts as empty, so that the alert fires.
            last: last_backup(&config).ok().flatten().map(|backup| backup.created_at),
            age_max_s: f64::from(settings.warn_after_days) * 86_400.0,
        });
        (tls::of_config(&config), backups)
    });
    read.await.unwrap_or((Err(MetricsTlsError::Interrupted), None))
}
