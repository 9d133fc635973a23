//! `screen`: the whole command for many customers, and rapidfuzz and the service for some of them.

mod service;

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use comity_bench::command_line::ScreenOptions;
use comity_bench::measure::micros;
use comity_bench::process::{COMMAND, children_cpu_seconds};
use comity_bench::report::{Row, note};
use comity_import::{Format, Progress};
use comity_testkit::test_data;
use comity_tests::Problem;
use comity_tests::memory::peak_rss_mib;

const LISTS: [(&str, &str); 3] = [
    ("ofac-csv", "us-ofac-sdn-2021-07"),
    ("un-xml", "un/consolidated-2026-02-27.xml"),
    ("au-xlsx", "au/regulation8_consolidated-2024.xlsx"),
];

/// rapidfuzz compares each customer with each name, so a sample gives its time.
const RAPIDFUZZ_CUSTOMERS: usize = 5_000;
/// Its fastest way to ignore the order of words: sorted once, then all pairs in one call. Prints the CPU seconds of that call.
const RAPIDFUZZ: &str = "
import json, sys, time, numpy
from rapidfuzz import fuzz, process, utils
asked, listed = ([' '.join(sorted(utils.default_process(n).split())) for n in part] for part in json.load(open(sys.argv[1])))
begin = time.process_time()
process.cdist(asked, listed, scorer=fuzz.ratio, score_cutoff=85, dtype=numpy.uint8)
print(time.process_time() - begin)
";

#[derive(serde::Deserialize)]
struct Case {
    group: String,
    variant: String,
    name: String,
    kind: String,
    birth_date: String,
    country: String,
}

pub(super) fn run(options: &ScreenOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("customers.csv");
    write_customers(&file, 1)?;
    let ready = screen("ready", &file, 1, &[])?;
    let sample = write_customers(&file, options.customers as usize)?;
    note(&format!("screen: {} customers", options.customers));
    let all = screen("customers", &file, options.customers.into(), &[])?;
    let since = since(folder.path(), &file, options.customers.into())?;
    let cpu_us = all.cpu_us_op - ready.cpu_us_op / all.operations as f64;

    let listed = listed_names()?;
    let mut lines = vec![format!(
        "{} names, ready after {:.1} s; {:.1} CPU seconds in all, {cpu_us:.0} us for each further customer",
        listed.len(),
        ready.seconds,
        all.cpu_us_op * all.operations as f64 / 1e6
    )];
    let names = folder.path().join("names.json");
    std::fs::write(&names, serde_json::to_vec(&[&sample, &listed])?)?;
    let printed = Command::new(&options.python).args(["-c", RAPIDFUZZ]).arg(names).stderr(Stdio::inherit()).output();
    let seconds = printed.ok().and_then(|printed| String::from_utf8(printed.stdout).ok()?.trim().parse::<f64>().ok());
    lines.push(match seconds.map(|seconds| seconds * 1e6 / sample.len() as f64) {
        Some(theirs) => {
            format!("rapidfuzz: {theirs:.0} us for each customer; comity needs {:.2} of that", cpu_us / theirs)
        }
        None => "rapidfuzz was not measured: pip install rapidfuzz numpy, or use --python".to_owned(),
    });
    lines.push(service::measure(command()?, &sample)?);
    Ok((vec![ready, all, since], lines))
}

/// One in fifty is listed. The others get their first word from another customer of their culture. Returns the first names.
fn write_customers(file: &Path, count: usize) -> Result<Vec<String>, Problem> {
    let cases = test_data("data/screening/cases.csv")?;
    let cases = csv::Reader::from_path(&cases).map_err(|error| format!("{}: {error}", cases.display()))?;
    let cases: Vec<Case> = cases.into_deserialize().collect::<Result<_, _>>()?;
    let of = |group: &'static str| cases.iter().filter(move |case| case.group == group);
    let mut clean: Vec<&Case> = of("clean").collect();
    clean.sort_by_key(|case| &case.variant);
    let cultures = clean.chunk_by(|a, b| a.variant == b.variant);
    let mut mixed = (0..count).flat_map(|round| {
        cultures.clone().flat_map(move |culture| culture.iter().zip(culture.iter().cycle().skip(round)))
    });
    let mut listed = of("manipulated").cycle();
    let (mut writer, mut sample) = (csv::Writer::from_path(file)?, Vec::new());
    writer.write_record(["id", "name", "kind", "birth_date", "country"])?;
    for n in 1..=count {
        let pair =
            if n % 50 == 0 { listed.next().map(|case| (case, case)) } else { mixed.next().map(|(a, b)| (*a, *b)) };
        let (case, other) = pair.ok_or("cases.csv has no customers")?;
        let name = other.name.split(' ').take(1).chain(case.name.split(' ').skip(1)).collect::<Vec<_>>().join(" ");
        writer.write_record([&n.to_string(), &name, &case.kind, &case.birth_date, &case.country])?;
        sample.extend((n <= RAPIDFUZZ_CUSTOMERS).then_some(name));
    }
    writer.flush()?;
    Ok(sample)
}

fn command() -> Result<Command, Problem> {
    let mut command = Command::new(std::env::current_exe()?);
    let lists = test_data("data/lists")?;
    let options = LISTS.map(|(format, path)| format!("--list={format}:{}", lists.join(path).display()));
    command.args([COMMAND, "screen"]).args(options);
    // The lists are years old, and a service would then clear nobody.
    for (format, _) in LISTS {
        command.arg(format!("--max-age={}={}", format.parse::<Format>()?.list(), u16::MAX));
    }
    Ok(command)
}

/// The second of two runs with receipts, which is compared with the first.
fn since(folder: &Path, customers: &Path, operations: u64) -> Result<Row, Problem> {
    let (key, receipts) = (folder.join("key"), folder.join("receipts"));
    Command::new(std::env::current_exe()?).args([COMMAND, "screen", "key"]).arg(&key).output()?;
    let mut options = vec![format!("--key={}", key.display()), format!("--receipts={}", receipts.display())];
    screen("receipt", customers, operations, &options)?;
    options.push(format!("--since={}", receipts.read_dir()?.next().ok_or("no receipt")??.path().display()));
    screen("since", customers, operations, &options)
}

fn screen(case: &str, customers: &Path, operations: u64, more: &[String]) -> Result<Row, Problem> {
    let mut command = command()?;
    command.args(["-o", "jsonl", "--customers"]).arg(customers).args(more);
    let (begin, before, mut rss_mb) = (Instant::now(), children_cpu_seconds(), 0.0);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn()?;
    while child.try_wait()?.is_none() {
        rss_mb = peak_rss_mib(child.id()).max(rss_mb);
        std::thread::sleep(Duration::from_millis(10));
    }
    let (time, ended) = (begin.elapsed(), child.wait_with_output()?);
    if !matches!(ended.status.code(), Some(0 | 10 | 11)) {
        return Err(String::from_utf8_lossy(&ended.stderr).into_owned().into());
    }
    Ok(Row {
        bench: "screen",
        case: case.to_owned(),
        per_s: operations as f64 / time.as_secs_f64(),
        p50_us: micros(time),
        p99_us: micros(time),
        cpu_us_op: (children_cpu_seconds() - before) * 1e6 / operations as f64,
        rss_mb,
        disk_mb: 0.0,
        operations,
        seconds: time.as_secs_f64(),
    })
}

fn listed_names() -> Result<Vec<String>, Problem> {
    let mut names = Vec::new();
    for (format, path) in LISTS {
        let (format, files): (Format, _) = (format.parse()?, [test_data("data/lists")?.join(path)]);
        comity_import::read(format, format.list().parse()?, &files, &Progress::default(), &mut |designation| {
            names.extend(designation.subject.names.into_iter().map(|name| name.full));
            Ok(())
        })?;
    }
    Ok(names)
}
