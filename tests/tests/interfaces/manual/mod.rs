//! Runs every command on the pages of `docs/` as it is typed there, and compares the output.
//! tests/README.md has the rules for the blocks of a page.
#![allow(clippy::print_stderr, reason = "a test says which page it runs")]

mod compare;
mod links;
mod page;
mod repeat;
mod shell;

use std::collections::BTreeSet;
use std::fs;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use comity_cli::NODE_PROCESS;
use comity_demo::federation::{Federation, NodeProgram};
use comity_demo::ports::reserve_again;
use comity_testkit::{PATIENCE, try_wait_until_blocking, wait_until_blocking};
use comity_tests::manual::{all_pages, checkout, files_below, pages_below};
use comity_tests::mentions::Programs;
use regex::Regex;

use compare::Examples;
use page::{End, Page, Typed};
use shell::Shell;

/// Only pages with this word in their names are tested.
const ONE_PAGE: &str = "COMITY_PAGE";

/// Every page of the manual, except those on recovery, which `recovery::` follows after a real loss.
fn pages() -> Vec<Page> {
    let recovery = checkout().join("docs/how-to/recovery");
    let paths = pages_below("docs").unwrap();
    paths.iter().filter(|path| !path.starts_with(&recovery)).map(|path| Page::read(path)).collect()
}

/// Tests these pages, one after the other, and reports those with other output.
fn try_pages(pages: &[Page], kept: Option<&Path>) {
    let wanted = std::env::var(ONE_PAGE).unwrap_or_default();
    let mut failed = Vec::new();
    for page in pages.iter().filter(|page| !page.typed.is_empty() && page.name.contains(&wanted)) {
        let begin = Instant::now();
        let room = tempfile::tempdir().unwrap();
        let federation = kept.map(|kept| {
            let demonstration = shell::tmp(room.path()).join("comity");
            copy(kept, &demonstration);
            started(&demonstration)
        });
        let outcome = follow(page, room.path());
        drop(federation);
        eprintln!("{}: {} commands, {:.1} s", page.name, page.typed.len(), begin.elapsed().as_secs_f64());
        if let Err(why) = outcome {
            eprintln!("{why}");
            failed.push(page.name.as_str());
        }
    }
    assert!(failed.is_empty(), "what these pages show is not what comes, see above: {failed:?}");
}

#[test]
#[ignore = "slow"]
fn pages_for_the_demonstration_show_the_real_output() {
    let mut pages: Vec<Page> = pages().into_iter().filter(Page::is_in_demonstration).collect();
    // Its first commands start the demonstration, in which its others run, too.
    let first_hour = pages.iter_mut().find(|page| page.name == "start/first-hour.md").unwrap();
    let start = first_hour.typed.iter().position(|typed| typed.command.contains("--keep")).unwrap();
    let set_up = Page { name: first_hour.name.clone(), typed: first_hour.typed.drain(..=start).collect() };
    let room = tempfile::tempdir().unwrap();
    if let Err(why) = follow(&set_up, room.path()) {
        panic!("without the demonstration no page can be tried\n{why}");
    }
    let kept = shell::tmp(room.path()).join("comity");
    let _ports = reserved_ports(&kept);
    try_pages(&pages, Some(&kept));
}

#[test]
#[ignore = "slow"]
fn pages_with_their_own_nodes_show_the_real_output() {
    let pages: Vec<Page> = pages().into_iter().filter(|page| !page.is_in_demonstration()).collect();
    try_pages(&pages, None);
}

#[test]
fn links_lead_to_existing_files_and_headings() {
    let broken: Vec<String> = all_pages().unwrap().iter().flat_map(|path| links::broken(path)).collect();
    assert_eq!(broken, Vec::<String>::new());
}

#[test]
fn the_first_page_of_the_manual_links_to_every_page() {
    let docs = checkout().join("docs");
    let contents = fs::read_to_string(docs.join("README.md")).unwrap();
    let pages = pages_below("docs").unwrap();
    let names = pages.iter().map(|page| page.strip_prefix(&docs).unwrap().display().to_string());
    let unlisted: Vec<String> = names.filter(|name| !contents.contains(&format!("({name})"))).collect();
    assert_eq!(unlisted, ["README.md"]);
}

#[test]
fn pages_that_programs_and_deployment_files_name_exist() {
    let path_in_docs = Regex::new(r"\bdocs/[a-z_/-]+(\.[a-z]+(#[a-z-]+)?)?").unwrap();
    let mut named = BTreeSet::new();
    for folder in ["cli", "deploy", "docs/examples", "node", "proto"] {
        for file in files_below(folder).unwrap() {
            let text = String::from_utf8_lossy(&fs::read(&file).unwrap()).into_owned();
            named.extend(path_in_docs.find_iter(&text).map(|found| found.as_str().to_owned()));
        }
    }
    assert!(named.contains("docs/how-to/import-daily.md"), "{named:?}");
    named.retain(|path| !links::leads_somewhere(&checkout().join("README.md"), path));
    assert_eq!(named, BTreeSet::new());
}

#[test]
fn titles_that_the_console_and_published_sites_quote_stay() {
    for (page, title) in [
        ("docs/reference/personal-data.md", "# Personal data"),
        ("docs/spec/proof.md", "# The proof of the published list"),
        ("docs/start/first-hour.md", "# The first hour"),
    ] {
        assert_eq!(fs::read_to_string(checkout().join(page)).unwrap().lines().next(), Some(title));
    }
}

#[test]
fn commands_that_are_not_run_have_existing_verbs_and_options() {
    assert_eq!(programs().unknown_in_manual().unwrap(), Vec::<String>::new());
}

#[test]
fn unknown_verbs_and_options_are_found() {
    let text = "\
Run `comity --context NAME member suspend AU --statement 'No --such thing.'` or `comity member
banish AU`. `comity COMMAND --help` explains both.

| `comity list export -O list.json` | `comity list watch --minutes 1` |
```text
# install -d -g comity /etc/comity
# sudo -u comity comity-node notify test \\
    --config node.toml --from desk-2
# systemctl daemon-reload && comity-node stat
```
```console
$ cargo run --bin comity -- list export > list.json
$ cargo run --bin comity -- demo --twice   # or once
```
";
    let unknown = programs().unknown_in(text);
    let words: Vec<&str> = unknown.iter().filter_map(|found| found.split('`').nth(1)).collect();
    assert_eq!(words, ["banish", "--minutes", "--from", "stat", "--twice"]);
}

/// The lines of `bench` are checked in its own crate.
fn programs() -> Programs {
    Programs::new(vec![comity_cli::command_line(), comity_node::command_line()])
}

/// Runs the commands of a page one after the other, as a reader does who starts in an empty folder.
fn follow(page: &Page, room: &Path) -> Result<(), String> {
    let mut shell = Shell::open(room, &checkout());
    let mut examples = Examples::default();
    for typed in &page.typed {
        shell::need_program_of(&typed.command);
        run(&mut shell, typed, &mut examples)
            .map_err(|why| format!("{}:{}: {}\n{why}\n", page.name, typed.line, typed.command))?;
    }
    Ok(())
}

/// Runs one command, and compares its result with the page.
fn run(shell: &mut Shell, typed: &Typed, examples: &mut Examples) -> Result<(), String> {
    let command = examples.in_own_ids(&typed.command);
    let mut compare = |printed: &str| typed.shown.as_ref().map_or(Ok(()), |shown| examples.compare(shown, printed));
    let End::Code(expected) = typed.end else {
        return shell.run_until(&command, |printed| compare(printed).is_ok());
    };
    let (mut first, mut last) = (None, String::new());
    // Nodes need a moment to tell each other what has changed.
    let ended = try_wait_until_blocking("the output that the page shows", || {
        let ran = match shell.run(&command) {
            Ok(ran) => ran,
            Err(why) => {
                last = why;
                return Some(false);
            }
        };
        let outcome = if ran.code == expected {
            compare(&ran.printed)
        } else {
            Err(format!("ended with exit code {}, expected {expected}:\n{}", ran.code, ran.printed))
        };
        let Err(why) = outcome else { return Some(true) };
        first.get_or_insert_with(|| why.clone());
        last = why;
        (!repeat::is_allowed(&command, &ran)).then_some(false)
    });
    match first {
        _ if ended == Ok(true) => Ok(()),
        Some(first) if first != last => Err(format!("{first}\nthe last attempt: {last}")),
        _ => Err(last),
    }
}

fn opened(folder: &Path) -> Federation {
    let program = PathBuf::from(env!("CARGO_BIN_EXE_comity-under-test"));
    Federation::open(folder, NodeProgram { program, arguments: vec![NODE_PROCESS.to_owned()] }).unwrap()
}

/// The demonstration has ended, so between two pages another test could get its ports and lose them to the next page.
fn reserved_ports(folder: &Path) -> Vec<TcpListener> {
    let federation = opened(folder);
    let addresses = federation.hosts.iter().flat_map(|host| [&host.peer, &host.operator, &host.health]);
    let ports = addresses.map(|address| address.parse::<SocketAddr>().unwrap().port());
    wait_until_blocking("the ports of the demonstration", || reserve_again(ports.clone()))
}

/// Starts the nodes of the demonstration again.
fn started(folder: &Path) -> Federation {
    let mut federation = opened(folder);
    tokio::runtime::Runtime::new().unwrap().block_on(federation.start(PATIENCE)).unwrap();
    federation
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to.parent().unwrap()).unwrap();
    assert!(Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}
