//! Writes the node's log to stderr, as text or as JSON.

mod repeats;
#[cfg(test)]
mod tests;

use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::JoinHandle;
use std::time::Duration;

use tracing::Dispatch;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::{EnvFilter, Layer as _};

use crate::config::{Log, LogFormat};
use repeats::Repeats;

const DEFAULT_FILTER: &str = "info,openraft=off";

/// Writes summaries of repeated warnings at intervals, and a last one when it is dropped.
#[derive(Debug)]
pub(crate) struct Summaries(Option<(mpsc::Sender<()>, JoinHandle<()>)>);

/// Begins the log of this process.
pub(crate) fn start(settings: &Log) -> std::io::Result<Summaries> {
    let filter = EnvFilter::try_from_env("COMITY_LOG").unwrap_or_else(|_| EnvFilter::new(DEFAULT_FILTER));
    let interval = Duration::from_secs(settings.summary_interval_s);
    let repeats = (!interval.is_zero()).then(Repeats::default);
    // Fails only in tests, which may have set a subscriber already.
    let _ =
        tracing::dispatcher::set_global_default(dispatch(settings.format, filter, repeats.clone(), std::io::stderr));
    let Some(repeats) = repeats else { return Ok(Summaries(None)) };
    let (stop, stopped) = mpsc::channel();
    let thread = std::thread::Builder::new().name("log-summaries".into()).spawn(move || {
        while stopped.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
            repeats.sum_up();
        }
        repeats.sum_up();
    })?;
    Ok(Summaries(Some((stop, thread))))
}

fn dispatch<W>(format: LogFormat, mut filter: EnvFilter, repeats: Option<Repeats>, writer: W) -> Dispatch
where
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    // A summary stands for lines that the filter has let through.
    if let Ok(directive) = format!("{}=warn", repeats::TARGET).parse() {
        filter = filter.add_directive(directive);
    }
    let lines = tracing_subscriber::fmt::layer().with_writer(writer).with_ansi(false);
    let lines = match format {
        LogFormat::Text => lines.boxed(),
        LogFormat::Json => lines.json().flatten_event(true).with_span_list(false).boxed(),
    };
    let log = tracing_subscriber::registry().with(lines);
    match repeats {
        Some(repeats) => Dispatch::new(log.with(repeats).with(filter)),
        None => Dispatch::new(log.with(filter)),
    }
}

impl Drop for Summaries {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.0.take() {
            drop(stop);
            let _ = thread.join();
        }
    }
}
