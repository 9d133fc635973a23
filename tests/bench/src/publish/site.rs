//! The folder with the pages of the site: written completely, and after a change of ten entries.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant, SystemTime};

use comity_bench::measure::micros;
use comity_bench::report::{Row, note};
use comity_publish::{FollowedFolder, FollowedList, How, INDEX, Pages, ProvenList, publish};
use comity_tests::Problem;

use super::fixture::GrowingList;
use super::row::row;

/// How many entries change.
const CHANGED: usize = 10;
/// How often they change.
const RENEWALS: usize = 3;
/// How often the whole folder is written.
const ROUNDS: usize = 2;
const WITH_PAGES: How = How { pages: Pages::With, replaces_edited: false };

/// Writes the whole folder, alternating with a copy of the same files.
pub(super) fn whole(proven: &ProvenList, entries: usize, home: &Path) -> Result<[Row; 2], Problem> {
    let (dir, copy) = (home.join("site"), home.join("copy"));
    let (mut made, mut copied, mut bytes) = (Vec::new(), Vec::new(), 0);
    for _ in 0..ROUNDS {
        let begin = Instant::now();
        publish(&dir, proven, WITH_PAGES)?;
        made.push(micros(begin.elapsed()));
        let files = files_since(SystemTime::UNIX_EPOCH, &dir, &copy)?;
        bytes = files.iter().map(|(_, content)| content.len()).sum();
        copied.push(write_all(&files, &copy)?);
        fs::remove_dir_all(&dir)?;
        fs::remove_dir_all(&copy)?;
    }
    Ok([row("with pages", entries, made, bytes), row("with pages: same bytes", entries, copied, bytes)])
}

/// Changes ten entries again and again, and makes the calls of `comity list publish --watch`: from an export in memory until readers see the
/// folder, and on until the next renewal is prepared. Fetching the export from a node is not measured. Alternates with copying and with hashing
/// the files that changed.
pub(super) fn small_changes(growing: &mut GrowingList, entries: usize, home: &Path) -> Result<[Row; 5], Problem> {
    let (dir, copy) = (home.join("site"), home.join("copy"));
    let (mut list, mut folder) = (
        FollowedList::new(&growing.genesis(), comity_core::list::export::KnownVoterRule::OWN_NODE, None),
        FollowedFolder::new(&dir, None),
    );
    folder.publish(list.prove(growing.export())?, WITH_PAGES)?;
    list.checked();
    folder.known().ok_or("somebody else changed the folder")?;
    let [mut proved, mut published, mut prepared, mut copied, mut hashed]: [Vec<u64>; 5] = Default::default();
    let (mut export_bytes, mut bytes) = (0, 0);
    for _ in 0..RENEWALS {
        growing.change(CHANGED);
        let export = growing.export();
        export_bytes = export.len();
        // The index was the last file to be written.
        let since = fs::metadata(dir.join(INDEX))?.modified()? + Duration::from_nanos(1);
        sync(home)?;
        let begin = Instant::now();
        let proven = list.prove(export)?;
        proved.push(micros(begin.elapsed()));
        let made = folder.publish(proven, WITH_PAGES)?.made;
        published.push(micros(begin.elapsed()));
        list.checked();
        folder.known().ok_or("somebody else changed the folder")?;
        prepared.push(micros(begin.elapsed()));
        note(&format!("publish: {CHANGED} of {entries} changed: {} pages and {} pieces made", made.pages, made.pieces));
        let files = files_since(since, &dir, &copy)?;
        bytes = files.iter().map(|(_, content)| content.len()).sum();
        sync(home)?;
        copied.push(write_all(&files, &copy)?);
        let begin = Instant::now();
        for (_, content) in &files {
            std::hint::black_box(comity_core::sha256(content));
        }
        hashed.push(micros(begin.elapsed()));
        fs::remove_dir_all(&copy)?;
    }
    drop(folder);
    fs::remove_dir_all(&dir)?;
    let case = format!("{CHANGED} of {entries} changed");
    Ok([
        row(&format!("{case}: proof"), CHANGED, proved, export_bytes),
        row(&case, CHANGED, published, bytes),
        row(&format!("{case}: ready for more"), CHANGED, prepared, bytes),
        row(&format!("{case}: same bytes"), CHANGED, copied, bytes),
        row(&format!("{case}: their SHA-256"), CHANGED, hashed, bytes),
    ])
}

/// The files that were written since then, with the paths for their copies. Makes the folders for these.
fn files_since(since: SystemTime, dir: &Path, copy: &Path) -> io::Result<Vec<(PathBuf, Vec<u8>)>> {
    fs::create_dir_all(copy)?;
    let mut files = Vec::new();
    for file in fs::read_dir(dir)? {
        let file = file?;
        let to = copy.join(file.file_name());
        if file.file_type()?.is_dir() {
            files.extend(files_since(since, &file.path(), &to)?);
        } else if file.metadata()?.modified()? >= since {
            files.push((to, fs::read(file.path())?));
        }
    }
    Ok(files)
}

/// How long it takes until the files are on the disk, in microseconds.
fn write_all(files: &[(PathBuf, Vec<u8>)], copy: &Path) -> Result<u64, Problem> {
    let begin = Instant::now();
    files.iter().try_for_each(|(path, content)| fs::write(path, content))?;
    // All pages are synced at once.
    sync(copy)?;
    Ok(micros(begin.elapsed()))
}

/// Waits until all that was written to a file system is on the disk.
fn sync(dir: &Path) -> Result<(), Problem> {
    let is_synced = Command::new("sync").arg("--file-system").arg(dir).status()?.success();
    if is_synced { Ok(()) } else { Err("the file system was not synced".into()) }
}
