//! `publish`: a list of 100,000 entries as a folder, and the cost of a change, compared with writing the same bytes.

mod fixture;
mod row;
mod site;

use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::Path;
use std::time::Instant;

use comity_bench::command_line::PublishOptions;
use comity_bench::measure::micros;
use comity_bench::report::Row;
use comity_publish::{How, Pages, ProvenList, publish, write_delta};
use comity_tests::Problem;

use self::fixture::GrowingList;
use self::row::row;

/// How often the whole folder and a delta are written.
const ROUNDS: (usize, usize) = (3, 21);
/// As long as the official lists that people read.
const SMALL_LIST: usize = 2_000;
/// Entries that change between one publication and the next.
const CHANGES: [usize; 3] = [10, 100, 1_000];

pub(super) fn run(options: &PublishOptions) -> Result<Vec<Row>, Problem> {
    let entries = options.entries as usize;
    let home = tempfile::tempdir()?;
    let case = options.options.case.as_deref();
    if case.is_some_and(|case| !["pages", "changes", "files"].contains(&case)) {
        return Err("a case is pages, changes or files".into());
    }
    let runs = |name| case.is_none_or(|case| case == name);
    let (mut rows, mut list) = (Vec::new(), GrowingList::new(entries));
    let genesis = list.genesis();
    if runs("pages") {
        rows.extend(site::whole(&ProvenList::new(&list.export(), &genesis)?, entries, home.path())?);
    }
    if runs("changes") {
        rows.extend(site::small_changes(&mut GrowingList::new(SMALL_LIST), SMALL_LIST, home.path())?);
        rows.extend(site::small_changes(&mut list, entries, home.path())?);
    }
    if !runs("files") {
        return Ok(rows);
    }
    let mut from = list.publications();
    CHANGES.iter().for_each(|changes| list.change(*changes));
    let export = list.export();
    drop(list);

    let begin = Instant::now();
    let proven = ProvenList::new(&export, &genesis)?;
    rows.push(row("prove", entries, vec![micros(begin.elapsed())], export.len()));
    drop(export);

    let (dir, copy) = (home.path().join("list"), home.path().join("copy"));
    let (mut whole, mut copied, mut bytes) = (Vec::new(), Vec::new(), 0);
    for _ in 0..ROUNDS.0 {
        let begin = Instant::now();
        publish(&dir, &proven, How { pages: Pages::Without, replaces_edited: false })?;
        whole.push(micros(begin.elapsed()));
        let files = fs::read_dir(&dir)?.map(|file| fs::read(file?.path())).collect::<io::Result<Vec<_>>>()?;
        bytes = files.iter().map(Vec::len).sum();
        fs::create_dir_all(&copy)?;
        let begin = Instant::now();
        for (n, file) in files.iter().enumerate() {
            write(&copy.join(n.to_string()), |out| out.write_all(file))?;
        }
        copied.push(micros(begin.elapsed()));
    }
    rows.push(row("full", entries, whole, bytes));
    rows.push(row("full: same bytes", entries, copied, bytes));

    for changes in CHANGES {
        let to = from + changes as u64;
        let (mut computed, mut copied, mut delta) = (Vec::new(), Vec::new(), Vec::new());
        for _ in 0..ROUNDS.1 {
            let begin = Instant::now();
            write(&home.path().join("delta"), |out| write_delta(&proven, from, to, out).map(drop))?;
            computed.push(micros(begin.elapsed()));
            delta = fs::read(home.path().join("delta"))?;
            let begin = Instant::now();
            write(&home.path().join("delta-copy"), |out| out.write_all(&delta))?;
            copied.push(micros(begin.elapsed()));
        }
        if delta.iter().filter(|byte| **byte == b'\n').count() != changes {
            return Err("the delta does not hold what changed".into());
        }
        rows.push(row(&format!("delta of {changes}"), changes, computed, delta.len()));
        rows.push(row(&format!("delta of {changes}: same bytes"), changes, copied, delta.len()));
        from = to;
    }
    Ok(rows)
}

/// Writes a file and waits until it is on the disk.
fn write(path: &Path, write: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    let mut out = BufWriter::with_capacity(1 << 16, File::create(path)?);
    write(&mut out)?;
    out.into_inner()?.sync_all()
}
