//! The list in the setting `bootstrap`. Verifying it can take minutes, so a node notes in its data folder when it no longer needs it.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_consensus::Consensus;
use comity_core::list::export::{self, ListExport, ReplayedList, TemporaryFile, UnprovenExport};
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical;
use comity_system::gzip::decompressing_reader;
use comity_system::known_lists::{compared_file, known_beside};
use serde::{Deserialize, Serialize};

use crate::lifecycle::start_error::StartError;

const PASSED_FILE: &str = "bootstrap-passed.json";

/// What this node knows of the file.
#[derive(Debug, Clone, Default)]
pub(crate) struct Bootstrap(Arc<Mutex<KnownBootstrap>>);

#[derive(Debug, Default)]
struct KnownBootstrap {
    /// The [`stamp`] of the file whose list is in use.
    in_use: Option<String>,
    /// The number of commands and the version of the roster in it, until the node has passed them.
    end: Option<(u64, u64)>,
}

/// The note that the node has everything that is in a file.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct BootstrapDoneNote {
    stamp: String,
    roster_version: u64,
    /// False for a recipient, which has only the roster.
    needs_log: bool,
}

/// A list that was verified, and the [`stamp`] of its file.
pub(crate) struct VerifiedListFile {
    pub(crate) list: ReplayedList,
    stamp: String,
}

impl Bootstrap {
    /// The list for the start. `None` if the node has passed it, and still has its log and its roster. `kept_roster` is the version of that.
    pub(crate) fn at_start(
        &self,
        path: &Path,
        data_dir: &Path,
        genesis: &Arc<Genesis>,
        kept_roster: Option<u64>,
    ) -> Result<Option<ReplayedList>, StartError> {
        self.lock_state().in_use = passed_stamp(data_dir, kept_roster);
        let verified = self.read_if_changed(path, data_dir, genesis)?;
        verified.map(|verified| self.adopt(verified, Ok)).transpose()
    }

    /// Verifies the file, unless its list is in use. Then it may be gone: it has texts that an annulment erases everywhere else.
    pub(crate) fn read_if_changed(
        &self,
        path: &Path,
        data_dir: &Path,
        genesis: &Arc<Genesis>,
    ) -> Result<Option<VerifiedListFile>, StartError> {
        let unreadable =
            |e: io::Error| StartError::Joining { setting: "bootstrap", path: path.to_owned(), problem: e.to_string() };
        let file = match File::open(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && self.lock_state().in_use.is_some() => {
                return Ok(None);
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let advice = "this node needs the list: another member writes it with `comity list export --commands`";
                return Err(unreadable(io::Error::other(format!("{error}; {advice}"))));
            }
            file => file.map_err(unreadable)?,
        };
        let stamp = stamp(&file).map_err(unreadable)?;
        if self.lock_state().in_use.as_ref() == Some(&stamp) {
            return Ok(None);
        }
        // Before the first start there is no data folder.
        let temporary_file = || -> io::Result<Box<dyn TemporaryFile>> {
            Ok(Box::new(tempfile::tempfile_in(data_dir).or_else(|_| tempfile::tempfile())?))
        };
        let compared = compared_file(path);
        let known = known_beside(path).map_err(|error| StartError::Joining {
            setting: "bootstrap",
            path: compared.clone(),
            problem: error.to_string(),
        })?;
        let replay = |file: File, known: &export::KnownVoterRule| {
            Ok::<_, StartError>(ListExport::replay_from(
                &mut decompressing_reader(file).map_err(unreadable)?,
                genesis,
                known,
                &temporary_file,
            ))
        };
        let list = match replay(file, &known)? {
            // The digests may be those of a list that this one has replaced.
            Err(UnprovenExport::OtherThanCompared(_)) => {
                replay(File::open(path).map_err(unreadable)?, &export::KnownVoterRule::FOUNDERS)?
            }
            list => list,
        };
        let list = list.map_err(|source| {
            let (path, source) = (path.to_owned(), Box::new(source));
            match *source {
                UnprovenExport::TooFewKnown(_) => StartError::BootstrapNotCompared { path, compared, source },
                _ => StartError::Bootstrap { path, source },
            }
        })?;
        Ok(Some(VerifiedListFile { list, stamp }))
    }

    /// Calls `use_list`. If it succeeds, the file is not verified again.
    pub(crate) fn adopt<T, E>(
        &self,
        verified: VerifiedListFile,
        use_list: impl FnOnce(ReplayedList) -> Result<T, E>,
    ) -> Result<T, E> {
        let VerifiedListFile { list, stamp } = verified;
        let end = (list.state.commands().size(), list.state.roster().version());
        let result = use_list(list)?;
        *self.lock_state() = KnownBootstrap { in_use: Some(stamp), end: Some(end) };
        Ok(result)
    }

    /// Writes the note once the node has every command of the file. Until then it may need the file's state again.
    pub(crate) async fn note_if_passed(&self, consensus: &Consensus, data_dir: &Path) {
        let needs_log = !consensus.observes();
        let has_all =
            |commands| consensus.read(|list| list.commands().size()) >= commands && consensus.history().missing == 0;
        let Some(passed) = self.take_passed(needs_log, has_all) else { return };
        let path = data_dir.join(PASSED_FILE);
        // A truncated note is ignored.
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || fs::write(path, canonical::to_vec(&passed))).await {
            tracing::warn!(%error, "{PASSED_FILE} in the data folder could not be written: the next start verifies bootstrap again");
        }
    }

    fn take_passed(&self, needs_log: bool, has_all: impl Fn(u64) -> bool) -> Option<BootstrapDoneNote> {
        let mut known = self.lock_state();
        let (_, roster_version) = known.end.take_if(|(commands, _)| !needs_log || has_all(*commands))?;
        Some(BootstrapDoneNote { stamp: known.in_use.clone()?, roster_version, needs_log })
    }

    fn lock_state(&self) -> MutexGuard<'_, KnownBootstrap> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The stamp in the note, if the note is still true.
fn passed_stamp(data_dir: &Path, kept_roster: Option<u64>) -> Option<String> {
    let path = data_dir.join(PASSED_FILE);
    let passed: BootstrapDoneNote = canonical::from_slice(&fs::read(&path).ok()?).ok()?;
    if passed.needs_log && !data_dir.join("consensus.db").exists() {
        // The next start finds a new log, which has not passed the file.
        let _ = fs::remove_file(path);
        return None;
    }
    (kept_roster? >= passed.roster_version).then_some(passed.stamp)
}

/// A text that changes when the file does.
fn stamp(file: &File) -> io::Result<String> {
    let found = file.metadata()?;
    Ok(format!("{} {} {}.{:09}", found.ino(), found.size(), found.ctime(), found.ctime_nsec()))
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{Depth, Federation, History, member};

    use super::*;

    #[test]
    fn a_file_is_verified_until_the_node_has_passed_it_and_again_after_a_loss_or_a_change() {
        let mut history = History::new(Federation::new(4));
        history.list(member("FR"));
        let folder = tempfile::tempdir().unwrap();
        let (data, path, log) = (folder.path(), folder.path().join("list.json"), folder.path().join("consensus.db"));
        let export = history.export(Depth::Members, &history.federation.voters()).to_bytes();
        let mut packed = flate2::write::GzEncoder::new(File::create(&path).unwrap(), flate2::Compression::fast());
        io::Write::write_all(&mut packed, &export).unwrap();
        packed.finish().unwrap();
        // Starts a node, which gets so many commands. Returns whether it verified the file.
        let start = |kept_roster, commands: u64| {
            let bootstrap = Bootstrap::default();
            let list = bootstrap.at_start(&path, data, &history.federation.genesis, kept_roster)?;
            fs::write(&log, "").unwrap();
            if let Some(passed) = bootstrap.take_passed(true, |needed| commands >= needed) {
                fs::write(data.join(PASSED_FILE), canonical::to_vec(&passed)).unwrap();
            }
            Ok::<_, StartError>(list.is_some())
        };
        let all = history.accepted.len() as u64;
        assert_eq!([all - 1, all, all].map(|commands| start(Some(0), commands).unwrap()), [true, true, false]);
        assert!(start(None, all).unwrap(), "without a kept member list");
        fs::remove_file(&log).unwrap();
        assert_eq!([0, all, all].map(|commands| start(Some(0), commands).unwrap()), [true, true, false]);
        fs::remove_file(&path).unwrap();
        assert!(!start(Some(0), all).unwrap());
        assert!(matches!(start(None, all), Err(StartError::Joining { .. })));
        fs::write(&path, &export[1..]).unwrap();
        assert!(matches!(start(Some(0), all), Err(StartError::Bootstrap { .. })));
    }

    #[test]
    fn a_list_that_too_few_founders_cosigned_needs_its_digest_beside_it() {
        let mut history = History::new(Federation::new(3));
        for target in ["DE", "CA"].map(member) {
            history.decide(member("FR"), comity_core::list::Motion::Expel { target });
        }
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("list.json");
        fs::write(&path, history.export(Depth::Members, &[member("FR")]).to_bytes()).unwrap();
        let start = || Bootstrap::default().at_start(&path, folder.path(), &history.federation.genesis, None).map(drop);
        assert!(matches!(start(), Err(StartError::BootstrapNotCompared { .. })));
        fs::write(compared_file(&path), "2").unwrap();
        assert!(matches!(start(), Err(StartError::Joining { .. })));
        fs::write(compared_file(&path), format!("2:{}\r\n", history.state.public_log().root())).unwrap();
        start().unwrap();

        // Digests that are left over do not stop a list that the founders have cosigned.
        let all = History::new(Federation::new(3));
        fs::write(&path, all.export(Depth::Members, &all.federation.voters()).to_bytes()).unwrap();
        start().unwrap();
    }
}
