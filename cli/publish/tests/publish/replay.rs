//! Tests with random histories. Applying the deltas gives the list. A delta never changes, except by an
//! annulment or an erasure. An incrementally updated folder has the same bytes as a new one, and the manual's verifier
//! makes the same bytes, too.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::OnceLock;

use comity_core::Timestamp;
use comity_core::list::export::KnownVoterRule;
use comity_core::list::{EntryId, Ground, Motion};
use comity_core::testing::{Depth, Say, member};
use comity_publish::{FollowedFolder, FollowedList, How, Pages, ProvenList, publish};
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::independent::assert_accepted;
use crate::support::{Coalition, FILES_ALONE, apply, contents, full, person, replayed};

#[derive(Debug, Clone)]
enum Step {
    List,
    Amend(usize),
    Delist(usize, usize),
    /// Any entry that can be annulled, also a former one.
    Annul(usize),
    Erase(usize),
    Merge(usize, usize),
    Attach(usize, usize),
    Pass(u8),
    End(usize),
    Review(usize),
    Publish,
}

fn step() -> impl Strategy<Value = Step> {
    let any = 0..64_usize;
    prop_oneof![
        4 => Just(Step::List),
        3 => any.clone().prop_map(Step::Amend),
        1 => any.clone().prop_map(Step::Annul),
        3 => any.clone().prop_map(Step::Erase),
        2 => (any.clone(), any.clone()).prop_map(|(entry, ground)| Step::Delist(entry, ground)),
        2 => (any.clone(), any.clone()).prop_map(|(entry, into)| Step::Merge(entry, into)),
        3 => (any.clone(), 0..4_usize).prop_map(|(entry, when)| Step::Attach(entry, when)),
        1 => (1..5_u8).prop_map(Step::Pass),
        1 => any.clone().prop_map(Step::End),
        1 => any.prop_map(Step::Review),
        4 => Just(Step::Publish),
    ]
}

const SITE: How = How { pages: Pages::With, replaces_edited: false };

/// The members' history, and the state of a reader who applies each delta when it appears.
#[derive(Clone)]
struct World {
    coalition: Coalition,
    listed: Vec<EntryId>,
    /// Measures in force, and on which entry.
    measures: Vec<(EntryId, String)>,
    held: BTreeMap<EntryId, Vec<String>>,
    /// The deltas as they last appeared.
    deltas: Vec<String>,
    /// Whether a text was erased since then, by an annulment or by a motion.
    has_erased: bool,
}

const DAY_SECONDS: i64 = 24 * 3600;

impl World {
    fn new() -> Self {
        Self {
            coalition: crate::fourth_rules::coalition(),
            listed: Vec::new(),
            measures: Vec::new(),
            held: BTreeMap::new(),
            deltas: Vec::new(),
            has_erased: false,
        }
    }

    fn step(&mut self, number: usize, step: &Step, dir: &Path) {
        let of = |entry: usize, listed: &[EntryId]| listed.get(entry % listed.len().max(1)).cloned();
        match step {
            Step::List => self.listed.push(self.coalition.list(&somebody(number))),
            Step::Publish => self.publish(dir),
            Step::Pass(days) => self.coalition.pass(i64::from(*days) * DAY_SECONDS),
            Step::End(measure) if !self.measures.is_empty() => {
                let (entry, id) = self.measures.remove(measure % self.measures.len());
                self.coalition.history.say(member("DE"), Say::End(entry, id));
            }
            Step::Amend(entry) => {
                let Some(entry) = of(*entry, &self.listed) else { return };
                self.coalition.amend(&entry, &somebody(number));
            }
            Step::Delist(entry, ground) => {
                let Some(entry) = of(*entry, &self.listed) else { return };
                self.coalition.delist(&entry, Ground::ALL[ground % Ground::ALL.len()]);
                self.has_erased |= self.coalition.history.state.is_annulled(&entry);
                self.listed.retain(|listed| *listed != entry);
            }
            Step::Annul(choice) => {
                let annul = |entry: &EntryId| Motion::Delist { entry: entry.clone(), ground: Ground::CourtAnnulment };
                self.erase_by_one_of(self.entries().iter().map(annul).collect(), *choice);
            }
            Step::Erase(choice) => {
                let mut motions = Vec::new();
                for entry in self.entries() {
                    motions.extend((1..=3).map(|count| Motion::EraseTexts { entry: entry.clone(), count }));
                }
                self.erase_by_one_of(motions, *choice);
            }
            Step::Merge(entry, into) => {
                let (Some(entry), Some(into)) = (of(*entry, &self.listed), of(*into, &self.listed)) else { return };
                if entry != into {
                    self.coalition.merge(&entry, &into);
                    self.listed.retain(|listed| *listed != entry);
                    self.measures.iter_mut().filter(|(on, _)| *on == entry).for_each(|(on, _)| *on = into.clone());
                }
            }
            Step::Attach(entry, when) => {
                let Some(entry) = of(*entry, &self.listed) else { return };
                let id = format!("DE{}{number}", ["-", "/"][number % 2]);
                let now = self.coalition.history.state.list_time().as_micros() / 1_000_000;
                let soon = Timestamp::from_micros((now + 2 * DAY_SECONDS) * 1_000_000).unwrap().to_string();
                let soon = soon[..10].parse().unwrap();
                self.coalition.attach_so("DE", &entry, &id, |measure| match when {
                    0 => measure.from = soon,
                    1 => measure.until = Some(soon),
                    _ => {}
                });
                // `Say::End` has a fixed day, on which a measure must have begun.
                if *when != 0 {
                    self.measures.push((entry, id));
                }
            }
            Step::Review(entry) => {
                let Some(entry) = of(*entry, &self.listed) else { return };
                self.coalition.history.say(member("FR"), Say::Review(entry));
            }
            Step::End(_) => {}
        }
    }

    /// Former ones, too.
    fn entries(&self) -> Vec<EntryId> {
        self.coalition.history.state.entries_after(None).map(|entry| entry.id.clone()).collect()
    }

    /// The members adopt one of these motions, if the rules allow any.
    fn erase_by_one_of(&mut self, mut motions: Vec<Motion>, choice: usize) {
        let history = &mut self.coalition.history;
        motions.retain(|motion| history.state.enactable(motion).is_ok());
        if motions.is_empty() {
            return;
        }
        history.decide(member("DE"), motions.swap_remove(choice % motions.len()));
        self.listed.retain(|entry| !history.state.is_annulled(entry));
        self.has_erased = true;
    }

    /// Publishes the same positions twice: incrementally, and from scratch with another node's export, which has other
    /// members' signatures.
    fn publish_twice(&self, how: How, [ours, theirs]: [&Path; 2], (list, folder): &mut (FollowedList, FollowedFolder)) {
        let history = &self.coalition.history;
        let export = |cosigners: [&str; 2]| history.export(Depth::Public, &cosigners.map(member)).to_bytes();
        folder.publish(list.prove(export(["FR", "DE"])).unwrap(), how).unwrap();
        assert!(folder.known().is_some());
        let anew = ProvenList::new(&export(["DE", "CA"]), &history.federation.genesis).unwrap();
        publish(theirs, &anew, how).unwrap();
        let (ours, theirs) = (contents(ours), contents(theirs));
        assert!(ours.keys().eq(theirs.keys()));
        let other: Vec<&String> = ours.keys().filter(|path| ours[*path] != theirs[*path]).collect();
        assert_eq!(other, ["index.json", "proof.json"], "all else is the same from every member");
    }

    fn publish(&mut self, dir: &Path) {
        let index = self.coalition.publish(dir);
        assert_eq!(self.coalition.problem(dir), None);
        assert_eq!(replayed(dir, &index), full(dir));
        let has_erased = std::mem::take(&mut self.has_erased);
        for (at, before) in self.deltas.clone().iter().enumerate() {
            let now = fs::read_to_string(dir.join(&index.deltas[at].name)).unwrap();
            assert!(has_erased || now == *before, "{now}{before}");
            let named = now.lines().filter(|line| !line.contains("\"DEL\"")).flat_map(|line| line.split('"'));
            assert!(
                named.filter_map(|word| word.parse().ok()).all(|id| !self.coalition.history.state.is_annulled(&id)),
                "{now}"
            );
            self.deltas[at] = now;
        }
        if index.deltas.len() > self.deltas.len() {
            let newest = fs::read_to_string(dir.join(&index.deltas[self.deltas.len()].name)).unwrap();
            assert!(apply(&newest, &mut self.held) == 0 || has_erased, "only an erasure repeats entries: {newest}");
            self.deltas.push(newest);
        }
        let held: String = self.held.values().flatten().map(|line| format!("{line}\n")).collect();
        assert_eq!(held, full(dir));
    }
}

/// A person who shares a country and an attack with some others, and may be linked to some.
fn somebody(number: usize) -> Value {
    let mut part = person(&format!("{} Ada {number}", ["Ada", "Борис", "سلمى"][number % 3]));
    part["subject"]["addresses"][0]["country"] = ["SY", "LB", "RU"][number / 2 % 3].into();
    part["incidents"][0]["place"] = ["Khan Shaykhun", "KHAN SHAYKHUN", "Douma"][number / 3 % 3].into();
    let record = |id: usize| json!({ "list": "us-ofac-sdn", "id": (id % 5).to_string() });
    part["subject"]["source_records"] = json!([record(number)]);
    let links = [
        json!({ "relation": (["front_for", "employed_by"][number / 4 % 2]), "name": format!("Another {number}"), "record": record(number / 2) }),
        json!({ "relation": (["feeds", "commands"][number % 2]), "name": format!("CW-2026-000{}", 1 + number % 4) }),
    ];
    part["subject"]["links"] = links[..number % 3].into();
    if number % 4 == 1 {
        part["incidents"][0]["roles"] = json!(["ordered"]);
        part["events"] = json!([{ "kind": "death", "date": "2025" }, { "kind": "warrant", "date": "2023-11-14" }]);
        part["language"] = "en".into();
    }
    part
}

/// Runs the steps, and after some of them publishes the list both incrementally and from scratch.
fn follow(mut world: World, how: How, steps: &[Step]) {
    let home = tempfile::tempdir().unwrap();
    let (ours, theirs) = (home.path().join("ours"), home.path().join("theirs"));
    let list = FollowedList::new(&world.coalition.history.federation.genesis, KnownVoterRule::FOUNDERS, None);
    let mut followed = (list, FollowedFolder::new(&ours, None));
    world.publish_twice(how, [&ours, &theirs], &mut followed);
    for (number, step) in steps.iter().enumerate() {
        match step {
            Step::Publish => world.publish_twice(how, [&ours, &theirs], &mut followed),
            _ => world.step(number, step, &ours),
        }
    }
    world.publish_twice(how, [&ours, &theirs], &mut followed);
    assert_eq!(world.coalition.problem(&ours), None);
    drop(followed);
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 2, "something is left beside the folders");
}

/// A list so long that each file has several pieces. A change affects only a few of them.
fn long_list() -> World {
    static WORLD: OnceLock<World> = OnceLock::new();
    let list = || {
        let mut world = World::new();
        (0..210).for_each(|number| world.step(number, &Step::List, Path::new("")));
        world
    };
    WORLD.get_or_init(list).clone()
}

fn with_tries(cases: u32) -> ProptestConfig {
    let cases = comity_core::testing::tries(cases);
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

proptest! {
    #![proptest_config(with_tries(16))]

    #[test]
    fn incremental_and_full_publication_give_the_same_bytes(steps in prop::collection::vec(step(), 1..40)) {
        follow(World::new(), SITE, &steps);
    }
}

proptest! {
    #![proptest_config(with_tries(4))]

    #[test]
    fn incremental_and_full_publication_of_a_long_list_give_the_same_bytes(steps in prop::collection::vec(step(), 1..12)) {
        follow(long_list(), FILES_ALONE, &steps);
    }
}

/// Runs the steps. The manual's verifier must accept the folder at the end, and before that the last agreed position
/// with the entries that were annulled since withheld.
fn verify_independently(steps: &[Step]) {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut world = World::new();
    let mut agreed = world.coalition.clone();
    for (number, step) in steps.iter().enumerate() {
        world.step(number, step, &dir);
        if matches!(step, Step::Publish) {
            agreed = world.coalition.clone();
        }
    }
    let history = &world.coalition.history;
    let export = history.export_agreed_at(&agreed.history, Depth::Public, &history.federation.voters());
    if export.annulments.is_some() {
        publish(&dir, &ProvenList::new(&export.to_bytes(), &history.federation.genesis).unwrap(), FILES_ALONE).unwrap();
        assert_accepted(&world.coalition, &dir);
    }
    world.publish(&dir);
    assert_accepted(&world.coalition, &dir);
}

#[test]
#[ignore = "needs Python"]
fn the_manuals_verifier_accepts_an_erasure_whose_entry_was_annulled_later() {
    use Step::{Amend, Annul, Erase, List, Publish};
    // The second entry has a link, so an erasure repeats it in the delta.
    verify_independently(&[List, List, Amend(0), Publish, Erase(0), Publish, Annul(0)]);
}

proptest! {
    #![proptest_config(with_tries(160))]

    #[test]
    #[ignore = "needs Python"]
    fn the_deltas_give_the_list_and_the_manuals_verifier_accepts_them(steps in prop::collection::vec(step(), 1..50)) {
        verify_independently(&steps);
    }
}
