//! Every format has a sample with invented records in `samples/`. It shows the format, and is the first input for
//! fuzzing. Files in subfolders are the parts of a workbook.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test that cannot go on fails")]

#[path = "../src/input/archive/pack.rs"]
mod pack;

use std::fs;
use std::path::{Path, PathBuf};

use comity_core::official::designation::Designation;
use comity_import::{Format, ImportError, Progress, Tally, read};

/// The files of a format's sample, with their names.
fn sample(format: Format) -> Vec<(String, Vec<u8>)> {
    let folder = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/samples")).join(format.to_string());
    assert!(folder.is_dir(), "{format}: put a small invented list into {}", folder.display());
    let name = |file: &PathBuf| file.strip_prefix(&folder).unwrap().to_str().unwrap().to_owned();
    files(&folder).iter().map(|file| (name(file), fs::read(file).unwrap())).collect()
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let entry = entry.unwrap();
        // Skip dot files.
        if !entry.file_name().to_str().unwrap().starts_with('.') {
            let path = entry.path();
            if path.is_dir() { found.extend(files(&path)) } else { found.push(path) }
        }
    }
    found.sort();
    found
}

/// Reads files, and checks that a node would accept each designation.
fn import(format: Format, files: &[(String, Vec<u8>)]) -> Result<Tally, ImportError> {
    let scratch = tempfile::tempdir().unwrap();
    let mut paths = vec![scratch.path().join("list")];
    if files.iter().any(|(name, _)| name.contains('/')) {
        let parts: Vec<_> = files.iter().map(|(name, content)| (name.as_str(), content.as_slice())).collect();
        fs::write(&paths[0], pack::zip(&parts, false)).unwrap();
    } else {
        paths = files.iter().map(|(name, _)| scratch.path().join(name)).collect();
        paths.iter().zip(files).for_each(|(path, (_, content))| fs::write(path, content).unwrap());
    }
    let mut take = |designation: Designation| {
        let json = serde_json::to_vec(&designation).unwrap();
        assert_eq!(Designation::from_json(&json), Ok(designation));
        Ok(())
    };
    read(format, format.list().parse().unwrap(), &paths, &Progress::default(), &mut take)
}

#[test]
fn every_format_reads_its_sample_whole() {
    for format in Format::all() {
        assert!(import(format, &sample(format)).unwrap().records > 0, "{format}");
    }
}

/// A short fuzzing run without coverage feedback. Set `COMITY_DAMAGES=100000` for a longer one.
#[test]
fn no_damage_makes_an_importer_panic() {
    let times = std::env::var("COMITY_DAMAGES").map_or(100, |times| times.parse().unwrap());
    for format in Format::all() {
        let sample = sample(format);
        for seed in 1..=times {
            let mut files = sample.clone();
            let mut random = SeededRandom(seed);
            for _ in 0..=random.below(4) {
                let at = random.below(files.len());
                random.damage(&mut files[at].1);
            }
            let imported = std::panic::catch_unwind(|| import(format, &files).map_err(|error| error.to_string()));
            assert!(imported.is_ok(), "{format}, seed {seed}: {:?}", String::from_utf8_lossy(&files[0].1));
        }
    }
}

/// xorshift64*.
struct SeededRandom(u64);

impl SeededRandom {
    fn below(&mut self, end: usize) -> usize {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545_F491_4F6C_DD1D) >> 33) as usize % end.max(1)
    }

    fn damage(&mut self, content: &mut Vec<u8>) {
        const PIECES: [&[u8]; 16] = [
            b"<",
            b">",
            b"\"",
            b"&amp;",
            b"&#0;",
            b"&x;",
            b"\0",
            b"\n",
            b"\xFF",
            b",",
            b"-",
            b"99999999999999999999",
            b"0000",
            "é\u{202E}".as_bytes(),
            b"[{",
            b"}]",
        ];
        let from = self.below(content.len() + 1);
        let to = (from + self.below(40)).min(content.len());
        match self.below(5) {
            0 => drop(content.drain(from..to)),
            1 => {
                let piece = content[from..to].to_vec();
                let at = self.below(content.len() + 1);
                content.splice(at..at, piece);
            }
            2 => content.truncate(from),
            3 if from < to => content[from] ^= 1 << self.below(8),
            _ => drop(content.splice(from..to.min(from + self.below(9)), PIECES[self.below(16)].iter().copied())),
        }
    }
}
