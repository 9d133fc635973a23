//! Folders that released versions published: their data is still proven, but not their pages, and
//! today's version can update them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use comity_core::values::canonical::Hex32;
use comity_publish::Edition;
use serde_json::Value;

use crate::released::both_versions::released_program;
use crate::released::{Release, releases};
use crate::support::{flat, program};

/// Edition 1, which has no site.
const FIRST: &str = "b2f7a5d";
/// Edition 5, with its site.
const FIFTH: &str = "0f55eb7c";
/// Edition 6, with its site.
const SIXTH: &str = "b081b2f0";
/// Edition 7, with its site.
const SEVENTH: &str = "22a40dc0";
/// Edition 8, with its site, under version 4 of the rules.
const EIGHTH: &str = "9992f157";
/// Edition 9, with its site and a merger.
const NINTH: &str = "afb6d8a6";
/// Edition 10, with its site.
const TENTH: &str = "3cd0faff";
const PAGE: &str = "en/entry/CW-2026-0001.html";
const PROVEN: &str = "PROVEN: the list of Demonstration Partnership";

#[test]
fn released_folders_are_valid_and_can_be_updated() {
    let kept = releases().into_iter().filter(|release| release.folder.join("published").exists());
    let mut count = 0;
    for release in kept {
        count += 1;
        let machine = Machine::with(&release.name);
        assert!(machine.ok("verify list --files-only").starts_with("PROVEN"), "{}", release.name);
        let columns = || machine.read("targets.simple.csv").lines().next().unwrap().replace('"', "");
        let (before, deltas) = (columns(), changes(&machine.read("delta-1.json")));

        machine.publish("list");
        assert_eq!(machine.ok("verify list").lines().next(), Some(PROVEN), "{}", release.name);
        assert!(columns().starts_with(&before), "{}", columns());
        assert!(columns().contains("last_change,program_ids"), "{}", columns());
        assert_eq!(changes(&machine.read("delta-1.json")), deltas, "whoever follows the deltas goes on");
    }
    assert!(count > 0, "no published folder is kept");
}

/// The lines of a delta without what differs between editions: stubs, an attack's key, and all of an edge but its id.
fn changes(delta: &str) -> Vec<Value> {
    let kept = |entity: &Value| match entity["id"].as_str().unwrap() {
        id if id.ends_with("-subject") || id.contains("-unlisted-") => None,
        id if id.contains("-link-") => Some(Value::from(id)),
        id if id.contains("-incident-") => {
            let mut event = entity.clone();
            event["properties"]["recordId"] = Value::Null;
            Some(event)
        }
        _ => Some(entity.clone()),
    };
    let mut lines: Vec<Value> = delta.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    for line in &mut lines {
        line["adjacent"] = line["adjacent"].as_array().unwrap().iter().filter_map(kept).collect();
    }
    lines
}

#[test]
fn the_pages_of_an_older_edition_are_not_proven() {
    for (release, pages) in [(FIFTH, 52), (SIXTH, 64), (SEVENTH, 64), (EIGHTH, 73)] {
        let machine = Machine::with(release);
        let assert_unproven = || {
            let (code, said, _) = machine.run(&program(), "verify list");
            assert!(code == 11 && said.starts_with("NOT CONFIRMED"), "{said}");
            assert!(flat(&said).contains(&format!("{pages} files of another version are UNCHECKED")), "{said}");
            let json = machine.json("verify list --files-only");
            assert!(json["proven"] == true && json["pages"] == pages && json["pages_proven"] == false, "{json}");
            machine.refused("verify list --require-pages", "its pages are not verified");
        };
        assert_unproven();
        // A mirror can change a page together with its hash.
        machine.forge("en/index.html", "forged");
        assert_unproven();
    }
}

#[test]
#[ignore = "slow; needs xz, outside test data"]
fn the_last_release_screens_against_todays_folders_and_shares_the_state_folder() {
    let old = released_program("comity");
    let machine = Machine::with(NINTH);
    machine.publish("files --files-only");
    machine.publish("list");
    machine.ok("verify list --require-pages");
    for arguments in ["verify files", "verify list/proof.json", "publish files --from proof.json"] {
        let (code, _, message) = machine.run(&old, arguments);
        assert_eq!(code, 0, "{arguments}: {message}");
    }
    for folder in ["files", "list"] {
        let arguments = format!("--state state screen --name Zyxwel --folder {folder} --genesis genesis.json");
        let output = Command::new(&old).args(arguments.split(' ')).current_dir(machine.home.path()).output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
    machine.ok("verify files");
}

#[test]
fn a_folder_without_a_site_is_renewed_in_the_newest_edition() {
    let machine = Machine::with(EIGHTH);
    machine.remove_site();
    assert_eq!(machine.json("verify list")["folder"]["edition"], 8);
    machine.publish("list");
    let verified = machine.json("verify list");
    assert_eq!(verified["folder"]["edition"], Edition::NEWEST.number());
    assert_eq!(verified["pages"], 0);
}

#[test]
fn an_older_edition_is_refused_only_for_files_alone() {
    let machine = Machine::with(TENTH);
    let released = machine.read("index.json");
    for edition in 7..=10 {
        let arguments = format!("publish list --files-only --edition {edition} --from proof.json");
        let (code, _, message) = machine.run(&program(), &arguments);
        assert_eq!(code, 2, "{message}");
        assert!(flat(&message).contains("leave out --edition"), "{message}");
    }
    assert_eq!(machine.read("index.json"), released);
    for (options, edition) in [("--edition 7", 12), ("--edition 10", 12), ("--files-only --edition 11", 11)] {
        machine.publish(&format!("list {options}"));
        assert_eq!(machine.json("verify list")["folder"]["edition"], edition, "{options}");
    }
}

#[test]
fn required_pages_must_be_there_and_of_todays_edition() {
    let machine = Machine::with(FIRST);
    assert_eq!(machine.ok("verify list").lines().next(), Some(PROVEN));
    assert_eq!(machine.json("verify list")["pages_proven"], false);
    machine.refused("verify list --require-pages", "the folder has none");
    machine.refused("verify proof.json --require-pages", "an exported list has none");
    machine.publish("list");
    machine.refused("verify list --require-pages", "the folder has none");
    machine.publish("list --site");
    assert_eq!(machine.ok("verify list --require-pages").lines().next(), Some(PROVEN));
    assert_eq!(machine.json("verify list")["pages_proven"], true);
    machine.forge(PAGE, "forged");
    machine.refused("verify list", &format!("{PAGE}, line 1: not what follows from the proof"));
}

#[test]
fn changed_missing_and_unknown_files_of_an_older_edition_are_refused() {
    type Change = fn(&Machine);
    let changes: [(Change, &str); 10] = [
        (|m| m.write("names.txt", "Somebody Else\n"), "names.txt, line 1: not what follows from the proof"),
        (|m| m.write(PAGE, "changed"), "0001.html: it is missing, or does not have the SHA-256 in pages.sha256"),
        (|m| fs::remove_file(m.file(PAGE)).unwrap(), "0001.html: it is missing"),
        (|m| fs::remove_file(m.file("pages.sha256")).unwrap(), ": no file of a published list"),
        (|m| m.write("more.html", ""), "more.html: no file of a published list"),
        (|m| m.write("en/entry/more.html", ""), "en/entry/more.html: no file of a published list"),
        (|m| m.forge("more.html", ""), "more.html: no file of a published list"),
        (|m| m.list_page("index.html", None), "index.html: no file of a published list"),
        (|m| m.replace("pages.sha256", "edition 5", "edition 6"), "it names edition 6, and index.json names another"),
        (
            |m| m.replace("pages.sha256", "5\n", &format!("5\n{}  index.html\n", Hex32([0; 32]))),
            "one line for each page",
        ),
    ];
    for (change, problem) in changes {
        let machine = Machine::with(FIFTH);
        change(&machine);
        machine.refused("verify list", problem);
    }
}

#[test]
fn a_folder_of_the_first_edition_cannot_have_pages() {
    let machine = Machine::with(FIRST);
    machine.write("pages.sha256", "# Pages of a list that comity published, edition 1\n");
    machine.forge("index.html", "forged");
    machine.refused("verify list", ": no file of a published list");
}

#[test]
fn unreleased_and_unknown_editions_are_refused_with_advice() {
    for edition in [2, 3, 4] {
        let machine = Machine::with(FIFTH);
        machine.replace("index.json", "\"edition\": 5", &format!("\"edition\": {edition}"));
        machine.replace("pages.sha256", "edition 5", &format!("edition {edition}"));
        let advice = "which no released version of comity wrote: its publisher must publish it again";
        machine.refused("verify list", &format!("edition {edition}, {advice}"));
        machine.publish("list");
        machine.ok("verify list --require-pages");
    }
    let machine = Machine::with(FIFTH);
    machine.replace("index.json", "\"edition\": 5", "\"edition\": 999, \"new_field\": 1");
    machine.refused("verify list", "edition 999, which this version does not know: verify it with a newer comity");
}

#[test]
fn a_machine_that_verified_a_newer_edition_refuses_an_older_one() {
    for (release, edition) in [(FIRST, 1), (FIFTH, 5), (SIXTH, 6), (SEVENTH, 7), (EIGHTH, 8), (NINTH, 9), (TENTH, 10)] {
        let machine = Machine::with(release);
        machine.publish("newer");
        // Only a folder that passes is remembered.
        fs::write(machine.path("newer/more.html"), "").unwrap();
        machine.refused("verify newer", "more.html");
        let position = &machine.json("verify list --files-only")["size"];
        fs::remove_file(machine.path("newer/more.html")).unwrap();
        machine.ok("verify newer");
        let problem = format!("format {edition} and list version {position}, and this machine has verified format 11");
        machine.refused("verify list", &problem);
        if release != FIRST {
            machine.remove_site();
            machine.refused("verify list", &problem);
        }
        machine.ok("verify list/proof.json");

        // The list of another federation is not concerned.
        let other = Machine::with(if release == FIRST { FIFTH } else { FIRST });
        fs::rename(machine.path("state"), other.path("state")).unwrap();
        other.ok("verify list --files-only");
    }
}

#[test]
fn a_state_folder_that_cannot_be_used_gives_a_warning() {
    let machine = Machine::with(FIFTH);
    fs::write(machine.path("state"), "not a folder").unwrap();
    let (code, _, warning) = machine.run(&program(), "verify list --files-only");
    assert!(code == 0 && warning.contains("verified editions cannot be remembered"), "{code}: {warning}");
}

#[test]
fn publishing_over_an_older_edition_keeps_no_unproven_page() {
    let machine = Machine::with(FIFTH);
    for page in [PAGE, "assets/site.js", "en/entry/CW-2026-0099.html"] {
        machine.forge(page, "forged");
    }
    machine.publish("list");
    machine.ok("verify list --require-pages");
    assert!(!machine.read(PAGE).contains("forged") && !machine.file("en/entry/CW-2026-0099.html").exists());
}

/// A machine with its own state folder. It has a release's published folder as `list`, its proof and its genesis.
struct Machine {
    home: tempfile::TempDir,
}

impl Machine {
    fn with(release: &str) -> Self {
        let (machine, kept) = (Self { home: tempfile::tempdir().unwrap() }, Release::named(release).folder);
        copy_folder(&kept.join("published"), &machine.path("list"));
        fs::copy(kept.join("published/proof.json"), machine.path("proof.json")).unwrap();
        fs::copy(kept.join("published-genesis.json"), machine.path("genesis.json")).unwrap();
        machine
    }

    /// Runs a verb of `comity list`, and returns its exit code, stdout and stderr.
    fn run(&self, comity: &Path, arguments: &str) -> (i32, String, String) {
        let mut command = Command::new(comity);
        command.args(["--state", "state", "list"]).args(arguments.split(' ')).args(["--genesis", "genesis.json"]);
        // The stored lists age. The last release has no such option, and no need of it.
        if comity == program() {
            command.args(["--max-age", "60000"]);
        }
        let output = command.current_dir(self.home.path()).output().unwrap();
        let text = |bytes| String::from_utf8(bytes).unwrap();
        (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
    }

    fn ok(&self, arguments: &str) -> String {
        let (code, out, err) = self.run(&program(), arguments);
        assert_eq!(code, 0, "{arguments}: {err}");
        out
    }

    fn json(&self, arguments: &str) -> Value {
        serde_json::from_str(&self.ok(&format!("{arguments} -o json"))).unwrap()
    }

    fn publish(&self, arguments: &str) {
        self.ok(&format!("publish {arguments} --from proof.json"));
    }

    fn refused(&self, arguments: &str, problem: &str) {
        let (code, out, err) = self.run(&program(), arguments);
        assert_eq!((code, out.as_str()), (8, ""), "{arguments}, expecting `{problem}`: {err}");
        assert!(flat(&err).contains("NOT PROVEN") && flat(&err).contains(problem), "{problem}: {err}");
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(name)
    }

    /// A file of the published folder.
    fn file(&self, name: &str) -> PathBuf {
        self.path("list").join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.file(name)).unwrap()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.file(name), text).unwrap();
    }

    fn replace(&self, name: &str, from: &str, to: &str) {
        assert!(self.read(name).contains(from), "{name}: {from}");
        self.write(name, &self.read(name).replacen(from, to, 1));
    }

    /// Leaves the data files alone.
    fn remove_site(&self) {
        for folder in ["ar", "assets", "en", "fr"] {
            fs::remove_dir_all(self.file(folder)).unwrap();
        }
        for file in ["index.html", "pages.sha256"] {
            fs::remove_file(self.file(file)).unwrap();
        }
    }

    /// Writes a page, and its hash into `pages.sha256`.
    fn forge(&self, page: &str, text: &str) {
        self.write(page, text);
        self.list_page(page, Some(Hex32(comity_core::sha256(text.as_bytes()))));
    }

    /// Sets or removes a page's line in `pages.sha256`.
    fn list_page(&self, page: &str, hash: Option<Hex32>) {
        let list = self.read("pages.sha256");
        let (heading, lines) = list.split_once('\n').unwrap();
        let hash = hash.map(|hash| hash.to_string());
        let others = lines.lines().map(|line| line.split_once("  ").unwrap()).filter(|(_, path)| *path != page);
        let mut pages: Vec<_> = others.chain(hash.as_deref().map(|hash| (hash, page))).collect();
        pages.sort_by_key(|(_, path)| *path);
        let lines: Vec<String> = pages.iter().map(|(hash, path)| format!("{hash}  {path}\n")).collect();
        self.write("pages.sha256", &format!("{heading}\n{}", lines.concat()));
    }
}

fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir(to).unwrap();
    for file in fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        if file.file_type().unwrap().is_dir() {
            copy_folder(&file.path(), &to.join(file.file_name()));
        } else {
            fs::write(to.join(file.file_name()), fs::read(file.path()).unwrap()).unwrap();
        }
    }
}
