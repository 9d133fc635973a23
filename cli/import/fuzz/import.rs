//! Reads any input as a list of the format that the variable `FORMAT` names. An importer may refuse a file. It must not
//! panic, hang, use unlimited memory, or return a designation that a node would refuse.
//!
//! An input is one file, or several files that each follow a line `%% NAME`. Files with a `/` in their names go into
//! one ZIP archive, like the parts of a workbook, because random bytes are almost never a valid archive.
#![no_main]

#[path = "../src/input/archive/pack.rs"]
mod pack;

use std::fs;
use std::path::PathBuf;
use std::sync::LazyLock;

use comity_core::official::designation::Designation;
use comity_import::{Format, Progress, read};
use libfuzzer_sys::{Corpus, fuzz_target};

const SEPARATOR: &[u8] = b"%% ";

static FORMAT: LazyLock<Format> = LazyLock::new(|| {
    let name = std::env::var("FORMAT").expect("FORMAT names the format that is read, such as un-xml");
    name.parse().expect("FORMAT")
});

static FOLDER: LazyLock<PathBuf> = LazyLock::new(|| {
    let folder = std::env::temp_dir().join(format!("comity-fuzz-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a folder for the files");
    folder
});

fuzz_target!(|data: &[u8]| -> Corpus {
    let files = files(data);
    let packed = files.iter().any(|(name, _)| name.contains('/'));
    let files = if packed { vec![("list", pack::zip(&files, false))] } else { owned(files) };
    let paths: Vec<PathBuf> = files.iter().map(|(name, _)| FOLDER.join(name)).collect();
    for (path, (_, content)) in paths.iter().zip(&files) {
        if fs::write(path, content).is_err() {
            return Corpus::Reject;
        }
    }
    let list = FORMAT.list().parse().expect("a list's name");
    let mut take = |designation: Designation| {
        let json = serde_json::to_vec(&designation).expect("JSON");
        assert_eq!(Designation::from_json(&json).as_ref(), Ok(&designation), "a node takes it as it is");
        Ok(())
    };
    if let Err(error) = read(*FORMAT, list, &paths, &Progress::default(), &mut take) {
        assert!(!error.to_string().is_empty());
    }
    paths.iter().for_each(|path| drop(fs::remove_file(path)));
    Corpus::Keep
});

fn owned<'a>(files: Vec<(&'a str, &'a [u8])>) -> Vec<(&'a str, Vec<u8>)> {
    files.into_iter().map(|(name, content)| (name, content.to_vec())).collect()
}

/// The files that an input consists of.
fn files(data: &[u8]) -> Vec<(&str, &[u8])> {
    let mut files = Vec::new();
    let mut rest = data;
    while let Some(named) = rest.strip_prefix(SEPARATOR) {
        let name_ends = named.iter().position(|byte| *byte == b'\n').unwrap_or(named.len());
        let (name, content) = named.split_at(name_ends);
        let content = content.get(1..).unwrap_or_default();
        let ends = content.windows(4).position(|at| at == b"\n%% ").unwrap_or(content.len());
        let (content, more) = content.split_at(ends);
        // Accept only valid file names that stay within the temporary folder.
        match std::str::from_utf8(name) {
            Ok(name) if name.len() < 100 && !name.contains("..") && !name.starts_with('/') && !name.contains('\0') => {
                files.push((name, content));
            }
            _ => {}
        }
        // The line break before a name is not part of the file.
        rest = more.strip_prefix(b"\n").unwrap_or(more);
    }
    if files.is_empty() { vec![("list", data)] } else { files }
}
