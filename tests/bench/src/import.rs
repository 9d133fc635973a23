//! `import`: reads official lists as published.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use comity_bench::command_line::Options;
use comity_bench::measure::micros;
use comity_bench::process::cpu_seconds;
use comity_bench::report::{Row, note, percentile};
use comity_import::{Format, Hints, Progress, read_with};
use comity_tests::Problem;
use comity_tests::memory::peak_rss_mib;

/// The files of a complete list in this format. For other formats there are only samples.
pub(super) fn files(format: Format) -> &'static [&'static str] {
    match format.to_string().as_str() {
        "ofac-csv" => &[
            "us-ofac-sdn-2021-07/sdn.csv",
            "us-ofac-sdn-2021-07/alt.csv",
            "us-ofac-sdn-2021-07/add.csv",
            "us-ofac-sdn-2021-07/sdn_comments.csv",
        ],
        "ofac-xml" => &["us-ofac-xml/consolidated-2025-03-28.xml"],
        "ofac-enhanced" => &["us-ofac-xml/CONS_ENHANCED.ZIP"],
        "us-csl" => &["us-csl/consolidated-2022-05-16.csv.gz"],
        "uk-ofsi-csv" => &["uk/ofsi-sanctionsconlist-2018-04-13.csv"],
        "un-xml" => &["un/consolidated-2026-02-27.xml"],
        "ca-xml" => &["ca/sema-lmes-2025-05.xml"],
        "au-xlsx" => &["au/regulation8_consolidated-2024.xlsx"],
        _ => &[],
    }
}

pub(super) fn run(options: &Options) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let folder = comity_testkit::test_data("data/lists")?;
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    for format in Format::all().filter(|format| options.case.as_ref().is_none_or(|case| *case == format.to_string())) {
        let files: Vec<PathBuf> = files(format).iter().map(|file| folder.join(file)).collect();
        if files.is_empty() {
            continue;
        }
        note(&format!("import: {format}, {} s", options.seconds));
        let bytes: u64 = files.iter().map(|file| fs::metadata(file).map(|data| data.len())).sum::<Result<_, _>>()?;
        let length = Duration::from_secs(options.seconds) / 2;
        let ours = measure("import", format, length, || import(format, &files))?;
        let speed = bytes as f64 / 1e6 * ours.lists_per_s;
        rows.push(ours.row);
        if files.iter().all(|file| is_plain(file)) {
            let bare = measure("bare-parser", format, length, || parse_alone(&files).map(|()| ours.records))?;
            let share = ours.lists_per_s / bare.lists_per_s;
            lines.push(format!("{format}: {speed:.1} MB/s, {share:.2} of what its parser does alone"));
            rows.push(bare.row);
        } else {
            lines.push(format!("{format}: {speed:.1} MB/s, as packed on the disk"));
        }
    }
    Ok((rows, lines))
}

struct Measured {
    row: Row,
    records: u64,
    lists_per_s: f64,
}

/// Reads a list again and again until the time is over. An operation is a record. Latencies are of whole lists.
fn measure(
    bench: &'static str,
    format: Format,
    length: Duration,
    mut list: impl FnMut() -> Result<u64, Problem>,
) -> Result<Measured, Problem> {
    // Resets the highest memory, see proc(5).
    fs::write("/proc/self/clear_refs", "5")?;
    let process = std::process::id();
    let (begin, before) = (Instant::now(), cpu_seconds(process));
    let (mut latencies, mut records, mut operations) = (Vec::new(), 0, 0);
    while latencies.is_empty() || begin.elapsed() < length {
        let one = Instant::now();
        records = list()?;
        operations += records;
        latencies.push(micros(one.elapsed()));
    }
    let seconds = begin.elapsed().as_secs_f64();
    latencies.sort_unstable();
    let row = Row {
        bench,
        case: format.to_string(),
        per_s: operations as f64 / seconds,
        p50_us: percentile(&latencies, 0.5),
        p99_us: percentile(&latencies, 0.99),
        cpu_us_op: (cpu_seconds(process) - before) * 1e6 / operations.max(1) as f64,
        rss_mb: peak_rss_mib(process),
        disk_mb: 0.0,
        operations,
        seconds,
    };
    Ok(Measured { row, records, lists_per_s: latencies.len() as f64 / seconds })
}

fn import(format: Format, files: &[PathBuf]) -> Result<u64, Problem> {
    let mut take = |designation| {
        std::hint::black_box(designation);
        Ok(())
    };
    let hints = Hints { encoding: comity_testkit::list_encoding(format.name()).parse().ok(), ..Hints::default() };
    Ok(read_with(&hints, format, format.list_in(files, None).parse()?, files, &Progress::default(), &mut take)?.records)
}

fn is_plain(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension == "xml" || extension == "csv")
}

/// Parses XML or CSV without using the result.
fn parse_alone(files: &[PathBuf]) -> Result<(), Problem> {
    for file in files {
        if file.extension().is_some_and(|extension| extension == "xml") {
            let mut reader = quick_xml::Reader::from_file(file)?;
            let mut buffer = Vec::new();
            while reader.read_event_into(&mut buffer)? != quick_xml::events::Event::Eof {
                buffer.clear();
            }
        } else {
            let mut reader = csv::ReaderBuilder::new().has_headers(false).flexible(true).from_path(file)?;
            let mut record = csv::ByteRecord::new();
            while reader.read_byte_record(&mut record)? {}
        }
    }
    Ok(())
}
