//! Finds the files of a set, in a folder or by name.

use std::path::{Path, PathBuf};

use comity_system::fs;

use super::table::separator;
use crate::error::ImportError;
use crate::input::{Input, Progress};
use crate::source::Source;
use crate::{ofac, other_file};

/// The files' names in lower case: the subjects, their other names, their addresses, the rest of their remarks.
const SDN: [&str; 4] = ["sdn.csv", "alt.csv", "add.csv", "sdn_comments.csv"];
const CONSOLIDATED: [&str; 4] = ["cons_prim.csv", "cons_alt.csv", "cons_add.csv", "cons_comments.csv"];

const EXPECTED: &str = "OFAC's CSV set: a folder with sdn.csv, alt.csv, add.csv and, where there is one, sdn_comments.csv (cons_prim.csv, \
                        cons_alt.csv, cons_add.csv, cons_comments.csv of the consolidated list), or these files";

/// The files of one list.
pub(super) struct Files {
    pub(super) main: PathBuf,
    pub(super) aliases: PathBuf,
    pub(super) addresses: PathBuf,
    pub(super) comments: Option<PathBuf>,
}

impl Files {
    /// Finds them among those that were given, or in the folder.
    pub(super) fn find(source: &Source<'_>) -> Result<Self, ImportError> {
        let listed = list_files(source.files)?;
        // A folder may hold both lists.
        let sets = if source.list.as_str() == ofac::CONSOLIDATED { [CONSOLIDATED, SDN] } else { [SDN, CONSOLIDATED] };
        let find = |name: &str| listed.iter().find(|file| is_named(file, name)).cloned();
        let [main, aliases, addresses, comments] =
            sets.into_iter().find(|[main, ..]| find(main).is_some()).ok_or_else(|| other_format(source, &listed))?;
        let needed = |name: &str| {
            let found = || format!("no {name} in {}", names(source.files));
            find(name).ok_or_else(|| ImportError::Files { expected: EXPECTED, found: found() })
        };
        Ok(Self {
            main: needed(main)?,
            aliases: needed(aliases)?,
            addresses: needed(addresses)?,
            comments: find(comments),
        })
    }

    /// Opens the main file for a first pass, which is not counted as progress.
    pub(super) fn open_first_pass(&self, source: &Source<'_>) -> Result<Input, ImportError> {
        open(
            &Source {
                progress: &Progress::default(),
                list: source.list.clone(),
                taken_out: source.taken_out.clone(),
                ..*source
            },
            &self.main,
        )
    }
}

/// The files of either set that a path stands for, in a fixed order.
pub(crate) fn files_at(path: &Path) -> Vec<PathBuf> {
    let listed = list_files(&[path.to_owned()]).unwrap_or_default();
    SDN.iter()
        .chain(&CONSOLIDATED)
        .filter_map(|name| listed.iter().find(|file| is_named(file, name)).cloned())
        .collect()
}

/// If a file has the name of one of a set: the name of that set's file of subjects, in lower case.
pub fn main_name(file: &Path) -> Option<&'static str> {
    let [main, ..] = [SDN, CONSOLIDATED].into_iter().find(|set| set.iter().any(|name| is_named(file, name)))?;
    Some(main)
}

fn list_files(given: &[PathBuf]) -> Result<Vec<PathBuf>, ImportError> {
    match given {
        [folder] if fs::is_dir(folder) => in_folder(folder),
        // If one file of the set is given, look for the others beside it.
        [file] if fs::is_file(file) && main_name(file).is_some() => {
            let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty());
            in_folder(folder.unwrap_or(Path::new(".")))
        }
        files => Ok(files.to_vec()),
    }
}

/// If no file belongs to a set, the list may be in another format.
fn other_format(source: &Source<'_>, files: &[PathBuf]) -> ImportError {
    let other = files.iter().find_map(|file| {
        let mut input = Input::open(file, source.hints.encoding, &Progress::default()).ok()?;
        let start = input.peek().ok()?;
        if let Err(error) = other_file::refuse(file, start) {
            return Some(error);
        }
        source.other(start)?;
        Some(source.other_format(file, start))
    });
    other.unwrap_or_else(|| ImportError::Files { expected: EXPECTED, found: names(source.files) })
}

/// Opens a file of the set, and checks that it is not in another format.
pub(super) fn open(source: &Source<'_>, file: &Path) -> Result<Input, ImportError> {
    let mut input = Input::open(file, source.hints.encoding, source.progress)?;
    let start = input.peek()?;
    if source.other(start).is_some() || start.trim_ascii_start().starts_with(b"<") {
        return Err(source.other_format(file, start));
    }
    Ok(input)
}

/// Whether these first bytes can be those of a file of the set: a number first, and nulls as only OFAC writes them.
pub(super) fn looks_like(start: &[u8]) -> bool {
    let line = start.split(|byte| *byte == b'\n').next().unwrap_or_default();
    separator(line).is_some() && memchr::memmem::find(line, b"-0-").is_some()
}

fn in_folder(folder: &Path) -> Result<Vec<PathBuf>, ImportError> {
    let failed = |source| ImportError::Read { file: folder.to_owned(), source };
    fs::read_dir(folder).map_err(failed)?.map(|item| item.map(|item| item.path()).map_err(failed)).collect()
}

fn is_named(file: &Path, name: &str) -> bool {
    file.file_name().is_some_and(|found| found.eq_ignore_ascii_case(name))
}

fn names(files: &[PathBuf]) -> String {
    let names: Vec<String> = files.iter().map(|file| file.display().to_string()).collect();
    if names.is_empty() { "nothing".to_owned() } else { names.join(", ") }
}
