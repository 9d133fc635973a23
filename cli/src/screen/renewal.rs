//! A list that is read again when its files change. If that fails, the last good one stays.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use comity_core::Timestamp;
use comity_core::designation::LostSource;
use comity_core::genesis::Genesis;
use comity_publish::{INDEX, VerifiedFolder};
use comity_screen::{Content, FileTimes, List, ListFile};

use super::lists;
use crate::failure::Failure;
use crate::known_voters::ComparedOption;
use crate::list::{accepted_folder, proven_folder};
use crate::session::Session;

/// After a failure, because the rest of a folder may still have been on its way.
const RETRY_AFTER: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub(super) enum Source {
    Folder(PathBuf, Arc<Genesis>, ComparedOption),
    Official(ListFile),
}

pub(super) struct WatchedList {
    source: Source,
    pub(super) list: List,
    /// What the last attempt to read saw, and what the last look saw.
    tried: Seen,
    looked: Seen,
    failure: Option<(String, Instant)>,
}

/// The day counts, too, because measures begin and end.
#[derive(Clone, PartialEq, Eq)]
struct Seen {
    files: FileTimes,
    day: i64,
}

impl WatchedList {
    pub(super) async fn open(source: Source, session: &mut Session<'_>) -> Result<Self, Failure> {
        let now = comity_system::now();
        let seen = source.look(now);
        let list = source.read(None, now, session).await?;
        Ok(Self { source, list, tried: seen.clone(), looked: seen, failure: None })
    }

    /// Returns whether the list was read again. Files that have changed since the last call may still be written, and are left alone.
    pub(super) async fn renew(&mut self, session: &mut Session<'_>) -> bool {
        let now = comity_system::now();
        self.list.info.update_age(now);
        let seen = self.source.look(now);
        let is_steady = std::mem::replace(&mut self.looked, seen.clone()) == seen;
        let is_due = seen != self.tried || self.failure.as_ref().is_some_and(|(_, at)| at.elapsed() >= RETRY_AFTER);
        if !(is_steady && is_due) {
            return false;
        }
        self.tried = seen;
        match self.source.read(Some(&self.list), now, session).await {
            Ok(list) => (self.list, self.failure) = (list, None),
            Err(failure) => {
                let next = failure.next_command().map(|next| format!(". Next: {next}")).unwrap_or_default();
                let warning = format!("{} stays in use: {failure}{next}", self.list.info.in_words());
                self.failure = Some((warning, Instant::now()));
            }
        }
        self.failure.is_none()
    }

    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        self.failure.iter().map(|(warning, _)| warning.clone()).chain(self.list.info.warnings())
    }
}

impl Source {
    fn look(&self, now: Timestamp) -> Seen {
        let files = match self {
            Self::Folder(dir, ..) => vec![dir.join(INDEX), dir.join("proof.json")],
            Self::Official(file) => file.format.files_at(&file.path),
        };
        Seen { files: FileTimes::of(&files), day: now.to_jiff().as_second() / 86_400 }
    }

    /// INVARIANT: a served list is never replaced by an earlier position, or by a file of an earlier date.
    async fn read(&self, served: Option<&List>, now: Timestamp, session: &mut Session<'_>) -> Result<List, Failure> {
        let refused = |path: &PathBuf, problem: &str| {
            Failure::error(format!("{} {problem}", path.display()))
                .next("fetch it again; if it is right, restart this service")
        };
        match self.clone() {
            Self::Folder(dir, genesis, compared) => {
                let (known, path) = (compared.known(session, &genesis), dir.clone());
                let folder = off_thread(move || proven_folder(&path, &genesis, &known)).await??;
                if served.is_some_and(|served| !continues(&folder, &served.info.content)) {
                    return Err(refused(&dir, "is older, or has another history"));
                }
                let folder = accepted_folder(session, &dir, folder, false)?;
                off_thread(move || List::agreed(&folder, now)).await
            }
            Self::Official(file) => {
                let path = file.path.clone();
                let list = off_thread(move || lists::official(&file, now)).await??;
                if let Some(LostSource { name, rows, before }) = served.and_then(|served| list.lost_source(served)) {
                    return Err(refused(
                        &path,
                        &format!("has only {rows} of the {before} rows of its source `{name}`"),
                    ));
                }
                let new = &list.info;
                match served.map(|served| &served.info) {
                    Some(old) if old.list != new.list => Err(refused(&path, "has another list now")),
                    Some(old) if new.date < old.date => Err(refused(&path, "is older, or has no date")),
                    Some(old) if new.entries * 2 < old.entries => Err(refused(&path, "has lost half of its records")),
                    _ => Ok(list),
                }
            }
        }
    }
}

fn continues(folder: &VerifiedFolder, served: &Content) -> bool {
    let Content::Agreed { size, root, withheld, .. } = served else { return false };
    let list = &folder.proven.list().list;
    folder.proven.root_at(*size) == Some(*root) && withheld.iter().all(|entry| list.is_annulled(entry))
}

/// Requests are answered meanwhile.
pub(super) async fn off_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Failure> {
    tokio::task::spawn_blocking(work).await.map_err(Failure::error)
}
