//! The checker, opened from the disk in a browser without a network, beside the command.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use comity_testkit::{Need, need, wait_until_blocking};
use comity_tests::browser::Browser;
use serde_json::json;
use tempfile::TempDir;

use crate::released::Release;
use crate::released::kept::unpack;
use crate::support::program;

pub struct Page {
    pub browser: Browser,
    /// What the last release handed out: `genesis.json`, the lists `public` and later `today`, and `dossier`.
    pub root: PathBuf,
    _folder: TempDir,
}

/// What a command wrote.
pub struct Said {
    pub out: String,
    pub err: String,
}

impl Page {
    pub fn start() -> Self {
        let (folder, root) = unpack(&Release::named("3cd0faff"));
        let mut page = Self { browser: Browser::start().unwrap(), root, _folder: folder };
        let downloads = json!({"behavior": "allow", "downloadPath": page.root.join("saved")});
        page.browser.call("Browser.setDownloadBehavior", downloads).unwrap();
        page.browser.call("Network.enable", json!({})).unwrap();
        page.set_offline(true);
        page.browser.look_like(1000, 800, false).unwrap();
        page
    }

    pub fn set_offline(&mut self, offline: bool) {
        let line = json!({"offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1});
        self.browser.call("Network.emulateNetworkConditions", line).unwrap();
    }

    /// Opens the page anew, and drops files and folders on it.
    pub fn open_with(&mut self, names: &[&str]) {
        self.browser.open(&format!("file://{}", need(Need::Checker))).unwrap();
        self.wait_for("true");
        let files = Vec::from_iter(names.iter().map(|name| self.root.join(name).canonicalize().unwrap()));
        for step in ["dragEnter", "dragOver", "drop"] {
            let data = json!({"items": [], "files": files, "dragOperationsMask": 1});
            let event = json!({"type": step, "x": 300, "y": 200, "data": data});
            self.browser.call("Input.dispatchDragEvent", event).unwrap();
        }
        self.wait_for("document.querySelector('#rows tr, .card') !== null");
        files.iter().filter(|file| file.is_dir()).for_each(|folder| self.choose_folder(folder));
    }

    /// Chromium passes on no dropped folder, so the page asks for it again.
    fn choose_folder(&mut self, folder: &Path) {
        let asked_for = "document.getElementById('verdicts').textContent.split('Choose a folder').length";
        let before = self.browser.find(asked_for).unwrap();
        let input = json!({"expression": "document.getElementById('folder')"});
        let input = self.browser.call("Runtime.evaluate", input).unwrap();
        let chosen = json!({"objectId": input["result"]["objectId"], "files": [folder]});
        self.browser.call("DOM.setFileInputFiles", chosen).unwrap();
        self.wait_for(&format!("{asked_for} < {before}"));
    }

    fn wait_for(&mut self, condition: &str) {
        let script = format!("document.getElementById('working').hidden && {condition}");
        wait_until_blocking("the checker", || self.browser.find(&script).unwrap() == true);
    }

    pub fn press(&mut self, label: &str) {
        let buttons = "[...document.querySelectorAll('button')].filter(it => it.checkVisibility())";
        let pressed = self.browser.find(&format!("{buttons}.find(it => it.textContent == {}).click()", json!(label)));
        assert!(pressed.is_ok(), "no button {label}: {}", self.text("main"));
        self.wait_for("true");
    }

    /// The file that a button saves.
    pub fn save(&mut self, label: &str, extension: &str) -> String {
        self.press(label);
        let saved = wait_until_blocking("the saved file", || {
            let mut files = fs::read_dir(self.root.join("saved")).ok()?.map(|file| file.unwrap().path());
            files.find(|file| file.extension().is_some_and(|it| it == extension) && file.metadata().unwrap().len() > 0)
        });
        let text = fs::read_to_string(&saved).unwrap();
        fs::remove_file(saved).unwrap();
        text
    }

    /// The text of all such elements, in one line.
    pub fn text(&mut self, selector: &str) -> String {
        let script = format!("[...document.querySelectorAll({})].map(it => it.innerText).join(' ')", json!(selector));
        in_one_line(self.browser.find(&script).unwrap().as_str().unwrap())
    }

    /// The heading and the fields of the first verdict, without the statement on the memory file.
    pub fn verdict(&mut self) -> String {
        let verdict = self.text("#verdicts .card:first-child :is(h3, dt, dd)");
        verdict.split(" memory a rollback").next().unwrap().to_owned()
    }

    /// Runs a command that remembers lists in the folder `state`.
    pub fn comity(&self, state: &str, arguments: &str) -> Said {
        let mut command = Command::new(program());
        command.current_dir(&self.root).env("TZ", "UTC").args(["--state", state]).args(arguments.split(' '));
        let output = command.output().unwrap();
        Said { out: String::from_utf8(output.stdout).unwrap(), err: String::from_utf8(output.stderr).unwrap() }
    }

    pub fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.root.join(name), bytes).unwrap();
    }

    pub fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.root.join(name)).unwrap()
    }
}

impl Said {
    pub fn error(&self) -> String {
        let line = self.err.lines().find_map(|line| line.strip_prefix("error: "));
        in_one_line(line.unwrap_or_else(|| panic!("no error: {}", self.err)))
    }
}

pub fn in_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}
