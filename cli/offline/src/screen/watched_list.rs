//! A list that is read again when its files change. If that fails, the last good one stays.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use comity_core::Timestamp;
use comity_core::official::designation::LostSource;
use comity_publish::{INDEX, ProvenList};
use comity_screen::{FileTimes, List, ListContent, ListFile, ListFormat, has_dwindled};

use super::lists::{self, Folder};
use crate::failure::Failure;
use crate::known_voters::OlderOption;
use crate::list::{ProvenEntries, accept_as_current};
use crate::session::Session;

/// After a failure, because the rest of a folder may still have been on its way.
const RETRY_AFTER: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub(super) enum Source {
    Folder(Folder, OlderOption),
    File(ListFile),
}

pub(super) struct WatchedList {
    source: Source,
    pub(super) list: List,
    /// What it had before its present contents.
    former: Vec<ListContent>,
    /// What was printed when its proof was checked.
    pub(super) about_proof: Vec<String>,
    /// What the last attempt to read saw, and what the last look saw.
    tried: SourceFingerprint,
    looked: SourceFingerprint,
    failure: Option<(String, Instant)>,
}

/// The day counts, too, because measures begin and end.
#[derive(Clone, PartialEq, Eq)]
struct SourceFingerprint {
    files: FileTimes,
    day: i64,
}

impl WatchedList {
    pub(super) async fn open(source: Source, session: &mut Session<'_>) -> Result<Self, Failure> {
        let now = comity_system::now();
        let seen = source.fingerprint(now);
        let (list, about_proof) = source.read(None, now, session).await?;
        Ok(Self { source, list, former: Vec::new(), about_proof, tried: seen.clone(), looked: seen, failure: None })
    }

    /// Returns whether the list was read again. Files that have changed since the last call may still be written, and
    /// are left alone.
    pub(super) async fn renew(&mut self, session: &mut Session<'_>) -> bool {
        let now = comity_system::now();
        self.list.info.update_age(now);
        let seen = self.source.fingerprint(now);
        let is_steady = std::mem::replace(&mut self.looked, seen.clone()) == seen;
        let is_due = seen != self.tried || self.failure.as_ref().is_some_and(|(_, at)| at.elapsed() >= RETRY_AFTER);
        if !(is_steady && is_due) {
            return false;
        }
        self.tried = seen;
        match self.source.read(Some((&self.list, &self.former)), now, session).await {
            Ok((list, about_proof)) => {
                let before = std::mem::replace(&mut self.list, list).info.content;
                self.former.extend((before != self.list.info.content).then_some(before));
                self.about_proof = about_proof;
                self.failure = None;
            }
            Err(failure) => {
                let next = failure.next_command().map(|next| format!(". Next: {next}")).unwrap_or_default();
                let warning = format!("{} stays in use: {failure}{next}", self.list.info.in_words());
                self.failure = Some((warning, Instant::now()));
            }
        }
        self.failure.is_none()
    }

    /// Whether its files have changed, and were not accepted.
    pub(super) fn is_outdated(&self) -> bool {
        self.failure.is_some()
    }

    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        self.failure.iter().map(|(warning, _)| warning.clone()).chain(self.list.info.warnings())
    }
}

impl Source {
    fn fingerprint(&self, now: Timestamp) -> SourceFingerprint {
        let files = match self {
            Self::Folder(Folder { dir, .. }, _) => vec![dir.join(INDEX), dir.join("proof.json")],
            Self::File(file) => file.files(),
        };
        SourceFingerprint { files: FileTimes::of(&files), day: now.to_jiff().as_second() / 86_400 }
    }

    /// `served` is the list in use, with its former contents. Also returns what was printed about its proof.
    ///
    /// INVARIANT: a served list is never replaced by an earlier position, or by a file that may be an earlier one.
    async fn read(
        &self,
        served: Option<(&List, &[ListContent])>,
        now: Timestamp,
        session: &mut Session<'_>,
    ) -> Result<(List, Vec<String>), Failure> {
        let refused = |path: &PathBuf, problem: &str| {
            Failure::error(format!("{} {problem}", path.display()))
                .next("fetch it again; if it is right, restart this service")
        };
        match self.clone() {
            Self::Folder(folder, older) => {
                let known = folder.known(session)?;
                let dir = folder.dir.clone();
                let prove = move || ProvenEntries::of(&folder.dir, &folder.genesis, &known).map(|it| (it, known));
                let (entries, known) = off_thread(prove).await??;
                if served.is_some_and(|(served, _)| !continues(entries.proven(), &served.info.content)) {
                    return Err(refused(&dir, "is older, or has another history"));
                }
                session.output.record_notes();
                let accepted = accept_as_current(session, &dir, (&entries, &known), older);
                entries.warning(&dir).iter().for_each(|warning| session.output.note(&format!("warning: {warning}")));
                let about_proof = session.output.recorded_notes();
                accepted?;
                off_thread(move || (List::agreed(entries.proven(), now), about_proof)).await
            }
            Self::File(file) => {
                let path = file.path.clone();
                let is_official = file.format != ListFormat::Spreadsheet;
                let list = off_thread(move || lists::read(&file, now)).await??;
                match served.and_then(|(served, former)| replacement_problem(&list, served, former, is_official)) {
                    Some(problem) => Err(refused(&path, &problem)),
                    None => Ok((list, Vec::new())),
                }
            }
        }
    }
}

/// Why a file may not replace the list in use. A firm may shorten its own list, and undo a change.
fn replacement_problem(list: &List, served: &List, former: &[ListContent], is_official: bool) -> Option<String> {
    if let Some(LostSource { name, rows, before }) = list.lost_source(served) {
        return Some(format!("has only {rows} of the {before} rows of its source `{name}`"));
    }
    let new = &list.info;
    let old = &served.info;
    let problem = if old.list != new.list {
        "has another list now"
    } else if new.date < old.date {
        "is older, or has no date"
    } else if is_official && former.contains(&new.content) {
        "has contents that were served before the present ones"
    } else if is_official && has_dwindled(old.entries as u64, new.entries as u64) {
        "has lost more than a twentieth of its records"
    } else if new.entries * 2 < old.entries {
        "has lost half of its records"
    } else {
        return None;
    };
    Some(problem.to_owned())
}

fn continues(proven: &ProvenList, served: &ListContent) -> bool {
    let ListContent::Agreed { size, root, withheld, .. } = served else { return false };
    let list = &proven.list().list;
    proven.root_at(*size) == Some(*root) && withheld.iter().all(|entry| list.is_annulled(entry))
}

/// Requests are answered meanwhile.
pub(super) async fn off_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Failure> {
    tokio::task::spawn_blocking(work).await.map_err(Failure::error)
}
