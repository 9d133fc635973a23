//! Lists to publish, decided by members whose keys are invented.
#![allow(dead_code, unreachable_pub, reason = "each test uses a part of it")]
#![allow(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    clippy::panic,
    reason = "a fixture that cannot be made is a test that fails"
)]

pub mod large;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use comity_core::Timestamp;
use comity_core::list::export::KnownVoterRule;
use comity_core::list::{EntryId, Ground, Measure, Motion};
use comity_core::members::contact::Contact;
use comity_core::testing::{Depth, Federation, History, Say, measure, member};
use comity_publish::{How, Index, Pages, ProvenList, PublishError, PublishResult, publish, verify};
use serde_json::{Value, json};

/// Publishes without the site, like versions before it existed.
pub const FILES_ALONE: How = How { pages: Pages::Without, replaces_edited: false };

#[derive(Clone)]
pub struct Coalition {
    pub history: History,
}

impl Coalition {
    pub fn new() -> Self {
        Self { history: History::new(Federation::ruled(3, "quorum(1/2)")) }
    }

    /// Lists a subject, as the public part describes it.
    pub fn list(&mut self, part: &Value) -> EntryId {
        self.history.list_text(member("FR"), serde_json::to_vec(part).unwrap())
    }

    /// Replaces the text of an entry.
    pub fn amend(&mut self, entry: &EntryId, part: &Value) {
        self.history.amend_text(member("FR"), entry.clone(), serde_json::to_vec(part).unwrap());
    }

    pub fn delist(&mut self, entry: &EntryId, ground: Ground) {
        // Its proposer would delist it by silence, which takes days.
        self.history.decide(member("DE"), Motion::Delist { entry: entry.clone(), ground });
    }

    pub fn merge(&mut self, entry: &EntryId, into: &EntryId) {
        self.history.decide(member("FR"), Motion::Merge { entry: entry.clone(), into: into.clone() });
    }

    pub fn attach(&mut self, who: &str, entry: &EntryId, id: &str) {
        self.history.say(member(who), Say::Attach(entry.clone(), measure(id)));
    }

    /// Attaches a measure, with changes to the default one.
    pub fn attach_so(&mut self, who: &str, entry: &EntryId, id: &str, change: impl FnOnce(&mut Measure)) {
        let mut measure = measure(id);
        change(&mut measure);
        self.history.say(member(who), Say::Attach(entry.clone(), measure));
    }

    /// Sets a member's address for the public.
    pub fn write_to(&mut self, who: &str, contact: Contact) {
        self.raise_version();
        self.history.say(member(who), Say::Contact(contact));
    }

    /// Contacts need version 2 of the rules, which every member's node must support.
    fn raise_version(&mut self) {
        if self.history.state.rules_version() == 1 {
            self.pass(60);
            self.history.decide(member("FR"), Motion::RaiseVersion { version: 2 });
        }
    }

    /// Advances list time.
    pub fn pass(&mut self, seconds: i64) {
        let history = &mut self.history;
        let later = Timestamp::from_micros(history.state.list_time().as_micros() + seconds * 1_000_000).unwrap();
        for voter in history.federation.voters() {
            let serial = history.serial();
            let command = history.federation.attest_command(voter, later, serial);
            let submission = history.federation.sign(&command, None);
            history.accept(&submission);
        }
    }

    pub fn export(&self, depth: Depth) -> Vec<u8> {
        self.history.export(depth, &self.history.federation.voters()).to_bytes()
    }

    pub fn proven(&self) -> ProvenList {
        ProvenList::new(&self.export(Depth::Public), &self.history.federation.genesis).unwrap()
    }

    pub fn publish(&self, dir: &Path) -> Index {
        self.try_publish(dir).unwrap()
    }

    pub fn try_publish(&self, dir: &Path) -> Result<Index, PublishError> {
        publish(dir, &self.proven(), FILES_ALONE).map(|published| published.index)
    }

    /// Publishes with the pages of the site.
    pub fn publish_site(&self, dir: &Path) -> PublishResult {
        publish(dir, &self.proven(), How { pages: Pages::With, replaces_edited: false }).unwrap()
    }

    /// The verification error of a folder. `None` if it is valid.
    pub fn problem(&self, dir: &Path) -> Option<String> {
        verify(dir, &self.history.federation.genesis, &KnownVoterRule::FOUNDERS)
            .err()
            .map(|unproven| unproven.to_string())
    }
}

/// A person with this name, and reasons for the listing.
pub fn person(name: &str) -> Value {
    json!({
        "subject": {
            "kind": "person",
            "names": [{"full": name, "kind": "primary"}],
            "identifiers": [{"kind": "passport", "value": format!("P-{name}"), "country": "SY"}],
            "addresses": [{"street": format!("Street of {name}"), "city": "Damascus", "country": "SY"}],
        },
        "statement_of_case": format!("What {name} did."),
        "incidents": [{"date": "2017-04-04", "place": "Khan Shaykhun", "country": "SY", "agent": "sarin"}],
    })
}

/// The result of applying all deltas: the lines of the full file.
pub fn replayed(dir: &Path, index: &Index) -> String {
    let mut held = BTreeMap::new();
    for delta in &index.deltas {
        let before = held.len() as u64;
        apply(&fs::read_to_string(dir.join(&delta.name)).unwrap(), &mut held);
        assert!(held.len() as u64 + delta.deleted >= before + delta.added, "{} adds what was there", delta.name);
    }
    held.into_values().flatten().map(|line| line + "\n").collect()
}

/// Applies a delta to the lines in `held`. Returns how many entries it adds again, or repeats without a change.
pub fn apply(delta: &str, held: &mut BTreeMap<EntryId, Vec<String>>) -> usize {
    let mut repeated = 0;
    for line in delta.lines() {
        let line: Value = serde_json::from_str(line).unwrap();
        let id: EntryId = line["entity"]["id"].as_str().unwrap().parse().unwrap();
        match line["op"].as_str().unwrap() {
            "DEL" => drop(held.remove(&id)),
            "ADD" => repeated += usize::from(held.insert(id, lines(&line)).is_some()),
            "MOD" => repeated += usize::from(held.insert(id, lines(&line)).unwrap() == lines(&line)),
            other => panic!("{other}"),
        }
    }
    repeated
}

fn lines(line: &Value) -> Vec<String> {
    let adjacent = line["adjacent"].as_array().unwrap().iter();
    // Values do not keep the order of fields: the full file is read the same way.
    std::iter::once(&line["entity"]).chain(adjacent).map(ToString::to_string).collect()
}

/// The full file, its fields in the same order as [`replayed`] has them.
pub fn full(dir: &Path) -> String {
    let text = fs::read_to_string(dir.join("entities.ftm.json")).unwrap();
    text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap().to_string() + "\n").collect()
}

/// The contents of all files in the folder and its subfolders, by path.
pub fn contents(dir: &Path) -> BTreeMap<String, Vec<u8>> {
    let mut contents = BTreeMap::new();
    for file in fs::read_dir(dir).unwrap() {
        let file = file.unwrap();
        let name = file.file_name().into_string().unwrap();
        if file.file_type().unwrap().is_dir() {
            let below = self::contents(&file.path());
            contents.extend(below.into_iter().map(|(path, bytes)| (format!("{name}/{path}"), bytes)));
        } else {
            contents.insert(name, fs::read(file.path()).unwrap());
        }
    }
    contents
}

/// The text of a file of the folder.
pub fn text(contents: &BTreeMap<String, Vec<u8>>, path: &str) -> String {
    let bytes = contents.get(path).unwrap_or_else(|| panic!("{path} is missing"));
    String::from_utf8(bytes.clone()).unwrap()
}
