//! `comity import folder`: imports the lists of a folder whose files were replaced since the last run.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::{Component, Path};
use std::time::{Duration, SystemTime};

use clap::{Args as _, FromArgMatches as _};
use comity_client::answer::Snapshot;
use comity_core::subjects::subject::Slug;
use comity_import::Format;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::{Deserialize, Serialize};

use super::storing::{self, ListOptions};
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

/// The file in the folder that says how each list is imported.
const LISTS_FILE: &str = "lists.txt";
/// The file in the state folder with what was imported.
const IMPORTED_FILE: &str = "imported-files.json";
/// A file that was changed this recently may still be being copied.
const QUIET: Duration = Duration::from_secs(3);
const QUIET_TRIES: usize = 20;

/// A list's last import from the folder.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct LastImport {
    files: Vec<Stamp>,
    list: Slug,
    snapshot: u64,
}

/// What changes when a file is replaced, even by the same contents.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Stamp {
    bytes: u64,
    modified: SystemTime,
    created: Option<SystemTime>,
}

comity_core::words! {
    /// What was done about a line.
    enum Status {
        Imported = "imported",
        /// The files are new, and the list in them is the same. It counts as fresh.
        Unchanged = "unchanged",
        /// The list does not count as fresh, so that a download which has stopped becomes a warning.
        NotReplaced = "not_replaced",
        Failed = "failed",
    }
}

#[derive(Debug, Serialize)]
struct Row {
    line: String,
    status: Status,
    list: Option<Slug>,
    snapshot: Option<u64>,
}

pub(super) async fn run(folder: &Path, session: &mut Session<'_>) -> Result<(), Failure> {
    let path = folder.join(LISTS_FILE);
    let text = fs::read_to_string(&path).map_err(|error| {
        Failure::error(format!("{}: {error}; expected UTF-8 text with a line for each list", path.display()))
            .next("comity import folder --help")
    })?;
    let state = session.state_folder()?.join(IMPORTED_FILE);
    let mut imported = read_imported(&state)?;
    let newest = Snapshot::newest(&session.node().await?).await.explained()?;
    // A node that was restored from a backup lacks later imports.
    let is_stored = |last: &LastImport| newest.iter().any(|it| it.list == last.list && it.number >= last.snapshot);
    let (mut rows, mut failure) = (Vec::new(), None);
    for (index, line) in text.trim_start_matches('\u{feff}').lines().map(str::trim).enumerate() {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let key = format!("{} {line}", std::path::absolute(folder).unwrap_or_default().display());
        let last = imported.get(&key).filter(|last| is_stored(last)).cloned();
        let (status, done) = match import_if_replaced(folder, line, last, session).await {
            Ok((status, done)) => (status, Some(done)),
            Err(error) => {
                let all =
                    failure.unwrap_or_else(|| Failure::error(format!("{}: not all was imported", path.display())));
                let next = error.next_command().map(|next| format!(" (by hand:  {next})")).unwrap_or_default();
                failure = Some(all.field(format!("line {}", index + 1), format!("{error}{next}")));
                (Status::Failed, None)
            }
        };
        let (list, snapshot) = done.as_ref().map(|it| (it.list.clone(), it.snapshot)).unzip();
        rows.push(Row { line: line.to_owned(), status, list, snapshot });
        if let Some(done) = done.filter(|_| status != Status::NotReplaced) {
            imported.insert(key, done);
            write_imported(&state, &imported)?;
        }
    }
    session.output.show(&serde_json::json!({ "lists": rows }), |style| {
        let cells = |row: &Row| {
            let list = row.list.as_ref().map_or_else(|| row.line.clone(), ToString::to_string);
            vec![list, row.status.as_str().replace('_', " "), row.snapshot.map(|it| it.to_string()).unwrap_or_default()]
        };
        table(style, &["LIST", "STATUS", "SNAPSHOT"], rows.iter().map(cells).collect())
    })?;
    failure.map_or(Ok(()), |failure| Err(failure.next("correct the line or replace its files, and repeat this")))
}

async fn import_if_replaced(
    folder: &Path,
    line: &str,
    last: Option<LastImport>,
    session: &mut Session<'_>,
) -> Result<(Status, LastImport), Failure> {
    let (format, mut options) = parse(line)?;
    options.files.iter_mut().for_each(|file| *file = folder.join(&*file));
    // Before they are read, so that files which are replaced meanwhile are imported again by the next run.
    let files = stamps_when_quiet(format, &options).await?;
    if let Some(last) = last.filter(|last| last.files == files) {
        return Ok((Status::NotReplaced, last));
    }
    let done = storing::store_quietly(format, options, session).await?;
    let status = if done.unchanged { Status::Unchanged } else { Status::Imported };
    Ok((status, LastImport { files, list: done.snapshot.list, snapshot: done.snapshot.number }))
}

/// A line has the arguments of `comity import`, quoted as in a shell.
fn parse(line: &str) -> Result<(Format, ListOptions), Failure> {
    let words = shlex::split(line).ok_or_else(|| Failure::error("a quotation mark is not closed"))?;
    let name = words.first().map_or("", String::as_str);
    let format: Format = name.parse().map_err(|_| {
        Failure::error(format!("`{name}` is not a format: begin the line with one, such as un-xml"))
            .next("comity import --help")
    })?;
    let matches = ListOptions::augment_args(clap::Command::new(format.name())).try_get_matches_from(&words);
    let options = matches.and_then(|matches| ListOptions::from_arg_matches(&matches)).map_err(|error| {
        let text = error.to_string();
        let problem = text.split("\n\n").next().unwrap_or_default().trim_start_matches("error: ");
        Failure::error(Vec::from_iter(problem.split_whitespace()).join(" "))
    })?;
    if !options.is_routine() {
        return Err(Failure::error("--force, --published, --dry-run and --record are for an import by hand"));
    }
    let is_inside = |file: &Path| file.components().all(|it| matches!(it, Component::Normal(_) | Component::CurDir));
    match options.files.iter().find(|file| !is_inside(file)) {
        Some(file) => Err(Failure::error(format!("{}: name a file within the folder", file.display()))),
        None => Ok((format, options)),
    }
}

async fn stamps_when_quiet(format: Format, options: &ListOptions) -> Result<Vec<Stamp>, Failure> {
    let stamp = |path: std::path::PathBuf| {
        let stamp = fs::metadata(&path)
            .and_then(|it| Ok(Stamp { bytes: it.len(), modified: it.modified()?, created: it.created().ok() }));
        stamp.map_err(|error| Failure::error(format!("{}: {error}", path.display())))
    };
    let all = || options.files.iter().flat_map(|file| format.files_at(file)).map(stamp).collect::<Result<Vec<_>, _>>();
    let mut stamps = all()?;
    for _ in 0..QUIET_TRIES {
        if stamps.iter().all(|it| it.modified.elapsed().is_ok_and(|age| age > QUIET)) {
            return Ok(stamps);
        }
        tokio::time::sleep(QUIET).await;
        if std::mem::replace(&mut stamps, all()?) == stamps {
            return Ok(stamps);
        }
    }
    Err(Failure::error("its files are still being written"))
}

fn read_imported(path: &Path) -> Result<BTreeMap<String, LastImport>, Failure> {
    let unusable = |error: &dyn std::fmt::Display| {
        Failure::error(format!("{}: {error}", path.display())).next("delete it, and every list is imported again")
    };
    match fs::read(path) {
        Ok(bytes) => serde_json::from_slice(&bytes).map_err(|error| unusable(&error)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(BTreeMap::new()),
        Err(error) => Err(unusable(&error)),
    }
}

fn write_imported(path: &Path, imported: &BTreeMap<String, LastImport>) -> Result<(), Failure> {
    let write = || {
        fs::create_dir_all(comity_system::file::folder_of(path))?;
        comity_system::file::write(path, &serde_json::to_vec(imported)?, comity_system::file::ORDINARY)
    };
    write().map_err(Failure::unwritable(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_an_ordinary_import_of_files_within_the_folder() {
        let (format, options) = parse("un-xml 'UN list.xml' --programme \"Al-Qaida\" # daily").unwrap();
        assert_eq!((format.name(), options.files), ("un-xml", vec!["UN list.xml".into()]));
        for (line, problem) in [
            ("un.xml", "is not a format"),
            ("un-xml", "<FILE>"),
            ("un-xml 'un.xml", "quotation mark"),
            ("un-xml un.xml --forse", "--forse"),
            ("un-xml un.xml --force", "by hand"),
            ("un-xml un.xml --published 2026-01-02", "by hand"),
            ("un-xml ../un.xml", "within the folder"),
            ("un-xml /tmp/un.xml", "within the folder"),
        ] {
            let refused = parse(line).unwrap_err();
            assert!(refused.message().contains(problem), "{line}: {refused}");
        }
    }
}
