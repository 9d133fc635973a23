//! `search`: `comity match` at a node with six official lists, after a start, an import and a decision.

use std::collections::HashMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use comity_bench::command_line::Options;
use comity_bench::measure::{Measurement, micros};
use comity_bench::process::{COMMAND, WatchedProcess};
use comity_bench::report::{Row, note};
use comity_core::Role;
use comity_core::official::designation::Designation;
use comity_demo::federation::Federation;
use comity_import::{Format, Progress};
use comity_store::official::NewSnapshot;
use comity_tests::federation::{lay_out, plan};
use comity_tests::{Problem, stores};
use serde_json::Value;
use tokio::process::Command;

use super::import::files;

/// The UN's list is the sixth. It is imported in an older version first.
const FORMATS: [&str; 5] = ["ofac-csv", "us-csl", "uk-ofsi-csv", "ca-xml", "au-xlsx"];
const OLDER_UN: &str = "data/lists/un/consolidated-2020-03-20.xml";
const SCOPE: &str = include_str!("../../../cli/commands/src/official/gaps/scope.toml");
const LARGE_RECORDS: u64 = 150_000;
/// A word of at most so many names is changed in each generated copy.
const RARE_MAX: usize = 20;
const WARM_SEARCHES: usize = 11;
const PATIENCE: Duration = Duration::from_secs(120);
const FIND: &[&str] = &["match", "find", "armanazi"];
const ALL_PAIRS: &[&str] = &["match", "list", "--all"];

pub(super) async fn run(options: &Options) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    for case in ["real", "large"].into_iter().filter(|case| options.case.as_ref().is_none_or(|it| it == case)) {
        note(&format!("search: {case}"));
        let folder = tempfile::tempdir()?;
        let mut federation = lay_out(folder.path(), &plan(&["FR"], "quorum(1/1)")?, std::env::current_exe()?)?;
        federation.start(PATIENCE).await?;
        for format in FORMATS {
            import(&federation, format, &paths(format)?.1).await?;
        }
        import(&federation, "un-xml", &[comity_testkit::test_data(OLDER_UN)?]).await?;
        let scope = folder.path().join("scope.toml");
        std::fs::write(&scope, SCOPE)?;
        comity(&federation, &["gaps", "scope", "apply", &scope.to_string_lossy()]).await?;
        federation.stop(0, PATIENCE).await;
        let records = fill(&federation, if case == "large" { LARGE_RECORDS } else { 0 }).await?;
        lines.push(format!("{case}: {records} records"));
        federation.start(PATIENCE).await?;
        let measured = measure(&federation, case).await;
        federation.shut_down(PATIENCE).await;
        rows.extend(measured?);
    }
    Ok((rows, lines))
}

/// Each command follows the change at once, so it waits for whatever the node does in the background.
async fn measure(federation: &Federation, case: &str) -> Result<Vec<Row>, Problem> {
    let (nodes, mut rows) = (WatchedProcess::nodes(federation), Vec::new());
    let mut timed = async |step: &str, arguments: &[&str], times: usize| {
        let (mut latencies, mut answer) = (Vec::new(), Value::Null);
        for _ in 0..times {
            let begin = Instant::now();
            answer = comity(federation, arguments).await?;
            latencies.push(micros(begin.elapsed()));
        }
        rows.push(Measurement::one_by_one(latencies).row("search", format!("{case}: {step}"), &nodes));
        Ok::<_, Problem>(answer)
    };
    timed("search after a start", FIND, 1).await?;
    let pairs = timed("all pairs", ALL_PAIRS, 1).await?;
    timed("warm search", FIND, WARM_SEARCHES).await?;
    let [a, b] = ["a", "b"].map(|end| pairs.pointer(&format!("/candidates/0/{end}")).and_then(Value::as_str));
    let (a, b) = a.zip(b).ok_or("no pair")?;
    timed("a decision", &["match", "same", a, b, "--reason", "measured"], 1).await?;
    timed("all pairs after a decision", ALL_PAIRS, 1).await?;
    import(federation, "un-xml", &paths("un-xml")?.1).await?;
    timed("search after an import", FIND, 1).await?;
    timed("pairs in scope after an import", &["match", "list"], 1).await?;
    timed("all pairs after an import", ALL_PAIRS, 1).await?;
    Ok(rows)
}

/// Runs a command as a process of its own, and returns its JSON.
async fn comity(federation: &Federation, arguments: &[&str]) -> Result<Value, Problem> {
    let context = federation.hosts.first().ok_or("no host")?.context(Role::Operator, "desk-1");
    let mut command = Command::new(std::env::current_exe()?);
    command.arg(COMMAND).args(arguments).args(["-o", "json", "--context", &context]);
    command.arg("--config").arg(federation.contexts()).arg("--state").arg(federation.folder.join("state"));
    let output = command.output().await?;
    if !output.status.success() {
        return Err(format!("{}: {}", arguments.join(" "), String::from_utf8_lossy(&output.stderr)).into());
    }
    Ok(serde_json::from_slice(&output.stdout)?)
}

fn paths(name: &str) -> Result<(Format, Vec<PathBuf>), Problem> {
    let format = Format::all().find(|format| format.to_string() == name).ok_or("no such format")?;
    let folder = comity_testkit::test_data("data/lists")?;
    Ok((format, files(format).iter().map(|file| folder.join(file)).collect()))
}

async fn import(federation: &Federation, format: &str, paths: &[PathBuf]) -> Result<(), Problem> {
    let arguments = ["import", format, "--encoding", comity_testkit::list_encoding(format)];
    let arguments = arguments.into_iter().chain(paths.iter().filter_map(|path| path.to_str()));
    comity(federation, &Vec::from_iter(arguments)).await.map(drop)
}

/// Adds a list of changed copies of OFAC's records until the stopped node has so many. Returns how many it has.
async fn fill(federation: &Federation, wanted: u64) -> Result<u64, Problem> {
    let store = stores::open(federation, "FR".parse()?).await?;
    let snapshots = store.official_lists().current().await?;
    let real: u64 = snapshots.iter().map(|snapshot| snapshot.records).sum();
    if let Some(last) = snapshots.last().filter(|_| real < wanted) {
        let ((format, paths), mut originals) = (paths("ofac-csv")?, Vec::new());
        comity_import::read(format, "generated".parse()?, &paths, &Progress::default(), &mut |designation| {
            originals.push(designation);
            Ok(())
        })?;
        let mut counts = HashMap::new();
        for word in originals.iter().flat_map(|it| &it.subject.names).flat_map(|name| name.full.split(' ')) {
            *counts.entry(word).or_default() += 1;
        }
        let mut import = store.official_lists().begin("generated".parse()?).await?;
        let copies = (1..).flat_map(|copy| originals.iter().map(move |original| (original, copy)));
        for some in Vec::from_iter(copies.take(usize::try_from(wanted - real)?)).chunks(1_000) {
            import.put(some.iter().map(|(original, copy)| changed(original, *copy, &counts)).collect()).await?;
        }
        let new = NewSnapshot {
            member: None,
            published: None,
            programmes: Vec::new(),
            sources: Default::default(),
            unread: None,
            has_only_official_columns: true,
            author: last.author.clone(),
            at: last.at,
        };
        import.finish(new, false).await?;
    }
    store.close().await;
    Ok(real.max(wanted))
}

/// A record with other consonants in its rare words, other numbers, and programmes outside the scope.
fn changed(original: &Designation, copy: usize, counts: &HashMap<&str, usize>) -> Designation {
    const CONSONANTS: &str = "BDFGHJKLMNPRSTVZ";
    let shifted = |letter: char| {
        let at = CONSONANTS.find(letter.to_ascii_uppercase());
        at.and_then(|at| CONSONANTS.chars().cycle().nth(at + copy)).unwrap_or(letter)
    };
    let word = |word: &str| match counts.get(word) {
        Some(..=RARE_MAX) => word.chars().map(shifted).collect(),
        _ => word.to_owned(),
    };
    let mut new = original.clone();
    new.record.id = format!("{copy}-{}", new.record.id);
    let subject = &mut new.subject;
    subject.names.iter_mut().for_each(|name| name.full = Vec::from_iter(name.full.split(' ').map(word)).join(" "));
    subject.identifiers.iter_mut().for_each(|number| number.value = format!("{copy}{}", number.value));
    subject.programmes.iter_mut().for_each(|programme| programme.code = format!("{copy}{}", programme.code));
    (subject.source_records, subject.links) = (vec![new.record.clone()], Vec::new());
    new
}
