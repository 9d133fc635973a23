//! Parses a list on its own thread, so that it blocks neither the terminal nor the connection. Only a few messages are
//! in memory at a time.

use std::path::PathBuf;
use std::time::Duration;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Slug;
use comity_import::{Format, Hints, ImportError, ImportStopped, Progress, Tally};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
use indicatif::ProgressBar;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use crate::connection::session::Session;

/// How many designations are parsed ahead of the consumer.
const AHEAD: usize = 256;
const DRAW_INTERVAL: Duration = Duration::from_millis(100);

/// A list that is being read.
pub(super) struct ListReader {
    designations: mpsc::Receiver<Designation>,
    reader: JoinHandle<Result<Tally, ImportError>>,
    bar: ProgressBar,
    progress: Progress,
    files: String,
    /// The option that prevents storing, to repeat in the suggested command.
    stores_nothing: String,
}

impl ListReader {
    pub(super) fn begin(session: &Session<'_>, hints: Hints, format: Format, list: Slug, files: Vec<PathBuf>) -> Self {
        let (sender, designations) = mpsc::channel(AHEAD);
        let named: Vec<String> = files.iter().map(|file| in_shell(&file.to_string_lossy())).collect();
        let progress = Progress::default();
        let bytes = files.iter().filter_map(|file| std::fs::metadata(file).ok()).map(|file| file.len()).sum();
        let bar = session.output.progress_bar(format!("reading {list}"), bytes);
        let read = progress.clone();
        let reader = tokio::task::spawn_blocking(move || {
            let mut take = |designation| sender.blocking_send(designation).map_err(|_| ImportStopped);
            comity_import::read_with(&hints, format, list, &files, &read, &mut take)
        });
        Self { designations, reader, bar, progress, files: named.join(" "), stores_nothing: String::new() }
    }

    /// Sets the option that prevents storing.
    pub(super) fn storing_nothing(self, option: String) -> Self {
        Self { stores_nothing: option, ..self }
    }

    /// The names of the files, quoted for a shell.
    pub(super) fn files(&self) -> String {
        self.files.clone()
    }

    /// The next designation; `None` at the end of the list, or after a read error.
    pub(super) async fn next(&mut self) -> Option<Designation> {
        loop {
            self.bar.set_position(self.progress.bytes());
            // Keep the progress bar moving while no designation arrives.
            if let Ok(next) = tokio::time::timeout(DRAW_INTERVAL, self.designations.recv()).await {
                return next;
            }
        }
    }

    /// Waits for the parser, and returns its counts.
    ///
    /// # Errors
    /// It could not be read to its end.
    pub(super) async fn finish(self) -> Result<Tally, Failure> {
        drop(self.designations);
        let ended = self.reader.await;
        self.bar.finish_and_clear();
        let read = ended.map_err(|error| Failure::error(format!("the list could not be read: {error}")))?;
        read.map_err(|error| {
            let next = match &error {
                ImportError::OtherFormat { found: Some(found), .. } => {
                    format!("comity import {found} {}{}", self.files, self.stores_nothing)
                }
                ImportError::OtherFile { found, .. } => {
                    format!("comity import {} {}{}", found.format, found.take, self.stores_nothing)
                }
                ImportError::TooLarge { .. } => {
                    "check where the file came from; if it is a list, unpack it or save it as CSV, and import that"
                        .to_owned()
                }
                ImportError::Encoding { problem, .. } => problem.advice(|name| format!("--encoding {name}")),
                ImportError::Unclear { options, .. } => format!("repeat this with {options}"),
                ImportError::Files { .. } | ImportError::OtherFormat { .. } => "comity import --help".to_owned(),
                _ => "download the list again, then repeat this".to_owned(),
            };
            Failure::new(Exit::Error, error).next(next)
        })
    }
}
