//! Every order of amending, merging, delisting, annulling and erasing, on three entries with two names and a number.
//! It is here because this crate can call all readers of a list.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::fs;
use std::rc::Rc;

use comity_core::list::consolidated_text::{Amendment, ConsolidatedText, Lineage};
use comity_core::list::entry_graph::EntryGraph;
use comity_core::list::export::{ListExport, PublishedStatus, VerifiedList};
use comity_core::list::{EntryId, Ground, ListState, Motion};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::{NameKind, NameQuality, Subject};
use comity_core::testing::{Depth, Federation, History, is_thorough, member};
use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, Timestamp};
use comity_dossier::{Change, IssuedDossier, ListHistory};
use comity_names::{Customer, DEFAULT_MIN_SCORE};
use comity_publish::{How, Pages, ProvenList, publish};
use serde_json::{Value, json};

use crate::{List, Screening};

const NAMES: [&str; 2] = ["Tarek Olmenko", "Nadim Quarsani"];
const NUMBER: &str = "N7719204";
const DETAILS: [&str; 3] = [NAMES[0], NAMES[1], NUMBER];

/// Spellings, each with whether it is weak or forged.
type Stated = BTreeSet<(String, bool)>;

#[derive(Debug, Clone)]
enum Decision {
    Amend(EntryId, Box<PublicPart>),
    Other(Motion),
}

#[derive(Clone)]
struct World {
    history: History,
    ids: Vec<EntryId>,
    /// What the entries' nodes keep beside the list.
    texts: HashMap<Hex32, PublicPart>,
    decisions: Vec<String>,
    /// What each listed entry stated at each size of the public log, also for those that were merged into it.
    past: Vec<Rc<HashMap<EntryId, Stated>>>,
    /// The lists from which dossiers were made: the first, and that after each merger.
    dossiers: Vec<Rc<VerifiedList>>,
}

fn france() -> MemberId {
    member("FR")
}

fn part(primary: &str, details: &[(&str, bool)]) -> PublicPart {
    let subject = json!({"kind": "person", "names": [{"full": primary, "kind": "primary"}]});
    let text = json!({"subject": subject, "statement_of_case": "Invented.", "involvement": ["uses"]});
    let part = serde_json::from_value(text).unwrap();
    details.iter().fold(part, |part, (spelling, is_doubted)| with(&part, spelling, Some(*is_doubted)))
}

/// The text with a detail in exactly one way, or without it. A primary name stays as it is.
fn with(part: &PublicPart, spelling: &str, is_doubted: Option<bool>) -> PublicPart {
    let mut part = part.clone();
    part.subject.names.retain(|name| name.full != spelling || name.kind == NameKind::Primary);
    part.subject.identifiers.retain(|number| number.value != spelling);
    let Some(is_doubted) = is_doubted.filter(|_| part.subject.primary_name() != spelling) else { return part };
    if spelling == NUMBER {
        let number = json!({"kind": "passport", "value": spelling, "scheme": is_doubted.then_some("false")});
        part.subject.identifiers.push(serde_json::from_value(number).unwrap());
    } else {
        let name = json!({"full": spelling, "quality": if is_doubted { "weak" } else { "strong" }});
        part.subject.names.push(serde_json::from_value(name).unwrap());
    }
    part
}

fn stated(subject: &Subject) -> Stated {
    let names = subject.names.iter().map(|name| (name.full.clone(), name.quality == NameQuality::Weak));
    names.chain(subject.identifiers.iter().map(|number| (number.value.clone(), number.is_forged()))).collect()
}

fn firm(text: &ConsolidatedText) -> BTreeSet<String> {
    stated(&text.subject).into_iter().filter(|(_, is_doubted)| !is_doubted).map(|(spelling, _)| spelling).collect()
}

impl World {
    fn new() -> Self {
        let history = History::new(Federation::with(1, |genesis| genesis.rules_version = 4));
        let (ids, texts, decisions, past, dossiers) = Default::default();
        let mut world = Self { history, ids, texts, decisions, past, dossiers };
        for part in [
            part("Ivo Dornhalt", &[(NAMES[0], true), (NUMBER, false)]),
            part(NAMES[0], &[(NAMES[1], false)]),
            part("Ada Verikano", &[(NAMES[1], false), (NUMBER, false)]),
        ] {
            let id = world.history.list_text(france(), canonical::to_vec(&part));
            world.texts.insert(world.list().entry(&id).unwrap().public_part, part);
            world.ids.push(id);
        }
        world.note_present();
        world.make_dossiers();
        world
    }

    fn note_present(&mut self) {
        let mergers = self.list().mergers();
        let present =
            self.ids.iter().filter_map(|id| Some((id.clone(), stated(&self.text(mergers.survivor(id))?.subject))));
        let present = Rc::new(present.collect());
        self.past.resize(usize::try_from(self.list().public_log().size()).unwrap() + 1, present);
    }

    fn make_dossiers(&mut self) {
        self.dossiers.push(Rc::new(self.export().prove(&self.history.federation.genesis).unwrap()));
    }

    const fn list(&self) -> &ListState {
        &self.history.state
    }

    /// An entry's text as a node works it out, even before it has deleted an erased text.
    fn text(&self, id: &EntryId) -> Option<ConsolidatedText> {
        let entry = self.list().entry(id).filter(|_| !self.list().is_without_text(id))?;
        Lineage::of(self.list(), &self.list().mergers(), entry).whole_text(|digest| self.texts.get(&digest).cloned())
    }

    fn listed(&self) -> impl Iterator<Item = (&EntryId, ConsolidatedText)> {
        let listed = self.ids.iter().filter(|id| self.list().entry(id).unwrap().is_listed());
        listed.map(|id| (id, self.text(id).unwrap()))
    }

    fn possible_decisions(&self) -> Vec<Decision> {
        let mut motions = Vec::new();
        for entry in &self.ids {
            let others = self.ids.iter().filter(|other| *other != entry);
            motions.extend(others.map(|into| Motion::Merge { entry: entry.clone(), into: into.clone() }));
            let grounds = [Ground::Death, Ground::MistakenIdentity];
            motions.extend(grounds.map(|ground| Motion::Delist { entry: entry.clone(), ground }));
            let counts = 1..=u32::try_from(self.list().entry_texts(entry).digests.len()).unwrap();
            motions.extend(counts.map(|count| Motion::EraseTexts { entry: entry.clone(), count }));
        }
        let enactable = motions.into_iter().filter(|motion| self.list().enactable(motion).is_ok());
        let mut decisions: Vec<Decision> = enactable.map(Decision::Other).collect();
        // Before a merger, the amendments of one entry stand for those of all.
        for (id, text) in self.listed().filter(|(id, text)| *id == &self.ids[0] || !text.supplies().is_empty()) {
            // An older node starts from the voted text, and this one from the whole.
            let edits = DETAILS.into_iter().flat_map(|it| [None, Some(true), Some(false)].map(|how| (it, how)));
            let tabled = edits.map(|(it, how)| with(text.voted(), it, how)).chain([text.clone().into_part()]);
            let changed = tabled.filter(|part| stated(&part.subject) != stated(&text.voted().subject));
            decisions.extend(changed.map(|part| Decision::Amend(id.clone(), Box::new(part))));
        }
        decisions
    }

    /// The world after a decision. No detail may have stopped hitting unless its ballot showed that.
    fn after(&self, decision: Decision) -> Self {
        let mut next = self.clone();
        let mut shown = BTreeSet::new();
        let mut promised = None;
        let is_merger = matches!(decision, Decision::Other(Motion::Merge { .. }));
        match decision {
            Decision::Amend(id, part) => {
                next.decisions.push(format!("amend {id} to {:?}", stated(&part.subject)));
                let amendment = Amendment::new(self.text(&id).unwrap(), *part.clone());
                shown.extend(amendment.before().lost_in(amendment.after(), &EntryGraph::default()).texts);
                // A number that the ballot's text marks as forged is not removed: it still hits, with that remark.
                shown.extend(part.subject.identifiers.iter().filter(|it| it.is_forged()).map(|it| it.value.clone()));
                next.history.amend_text(france(), id.clone(), canonical::to_vec(&part));
                next.texts.insert(next.list().entry(&id).unwrap().public_part, *part);
                promised = Some((id, amendment.after().clone()));
            }
            Decision::Other(motion) => {
                next.decisions.push(motion.to_string());
                if let Motion::Delist { entry, .. } = &motion {
                    shown.extend(self.text(entry).iter().flat_map(firm));
                } else if let Motion::Merge { entry, into } = &motion {
                    let merged = self.text(into).unwrap().merged_with(entry, &self.text(entry).unwrap());
                    promised = Some((into.clone(), merged));
                }
                next.history.decide(france(), motion);
            }
        }
        assert_eq!(next.list().public_log().size(), self.list().public_log().size() + 1, "{:?}", next.decisions);
        next.note_present();
        if is_merger {
            next.make_dossiers();
        }
        if let Some((id, text)) = promised {
            assert_eq!(next.text(&id), Some(text), "{:?}", next.decisions);
        }
        let mergers = next.list().mergers();
        for (id, text) in self.listed() {
            let survivor = next.listed().find(|(listed, _)| *listed == mergers.survivor(id));
            let stopped = &firm(&text) - &survivor.map(|(_, text)| firm(&text)).unwrap_or_default();
            assert!(stopped.is_subset(&shown), "{stopped:?} no longer hit after {:?}", next.decisions);
        }
        next
    }

    /// Two worlds with the same key have the same future.
    fn key(&self) -> String {
        let of_entry = |id: &EntryId| {
            let texts = self.list().entry_texts(id);
            let status = self.list().after_mergers(id).map(|it| (it.id.clone(), it.is_listed()));
            let kept =
                Vec::from_iter(texts.digests.iter().skip(texts.erased).map(|it| stated(&self.texts[it].subject)));
            let supplies = self.text(id).map(|text| text.supplies().to_bytes());
            (status, self.list().is_annulled(id), kept, supplies)
        };
        json!(Vec::from_iter(self.ids.iter().map(of_entry))).to_string()
    }

    fn export(&self) -> ListExport {
        self.history.export(Depth::Public, &[france()])
    }

    fn proven(&self) -> ProvenList {
        ProvenList::new(&self.export().to_bytes(), &self.history.federation.genesis).unwrap()
    }

    fn assert_proof_and_screening_agree(&self, proven: &ProvenList) {
        let agreed = List::agreed(proven, Timestamp::MAX);
        for (id, text) in self.listed() {
            assert_eq!(proven.list().list.get(id).unwrap().whole_text(), Some(&text), "{:?}", self.decisions);
            let (_, screened) = agreed.entries.iter().find(|(entry, _)| entry.record == id.to_string()).unwrap();
            assert_eq!(stated(screened), stated(&text.subject), "{:?}", self.decisions);
        }
    }

    fn assert_exactly_the_firm_names_hit(&self, proven: &ProvenList) {
        let screening = Screening::new(vec![List::agreed(proven, Timestamp::MAX)], DEFAULT_MIN_SCORE, Timestamp::MAX);
        for name in NAMES {
            let answer = screening.answer(Customer { name: name.to_owned(), ..Customer::default() }.into());
            let hits = answer.hits.iter().filter(|hit| !hit.entry.former).map(|hit| hit.entry.record.clone());
            let expected = self.listed().filter(|(_, text)| firm(text).contains(name)).map(|(id, _)| id.to_string());
            assert_eq!(BTreeSet::from_iter(hits), BTreeSet::from_iter(expected), "{name}: {:?}", self.decisions);
        }
    }

    fn assert_files_and_search_agree(&self, proven: &ProvenList) {
        let home = tempfile::tempdir().unwrap();
        let folder = home.path().join("list");
        publish(&folder, proven, How { pages: Pages::With, ..How::default() }).unwrap();
        let xml = fs::read_to_string(folder.join("list.xml")).unwrap();
        let script = fs::read_to_string(folder.join("assets/index.js")).unwrap();
        let index: Value = serde_json::from_str(&script[script.find('{').unwrap()..script.len() - 2]).unwrap();
        for (id, text) in self.listed() {
            let element = xml.split("<entry ").find(|it| it.starts_with(&format!("id=\"{id}\""))).unwrap();
            let lines = element.lines().filter(|it| it.ends_with("</name>") || it.ends_with("</identifier>"));
            let in_xml = lines.map(|line| {
                let spelling = line.split(['<', '>']).nth(2).unwrap().to_owned();
                (spelling, line.contains("\"weak\"") || line.contains("forged"))
            });
            assert_eq!(in_xml.collect::<Stated>(), stated(&text.subject), "{:?}", self.decisions);

            let row = index["entries"].as_array().unwrap().iter().find(|row| row[0] == id.to_string()).unwrap();
            let found = [&row[2], &row[3]].into_iter().flat_map(|it| it.as_array().unwrap());
            let found: BTreeSet<String> = found.map(|it| it.as_str().unwrap().to_owned()).collect();
            let expected = stated(&text.subject).into_iter().map(|(spelling, _)| spelling).collect();
            assert_eq!(found, expected, "{:?}", self.decisions);
        }
    }

    fn assert_dossiers_agree(&self, proven: &ProvenList) {
        let genesis = &self.history.federation.genesis;
        // A change from or to an erased text is told without its differences. And a merged detail that an amendment
        // has removed returns, with no change to tell, when the text that shows the removal is erased.
        let has_all_texts = self.ids.iter().all(|id| self.list().entry_texts(id).erased == 0);
        for proof in &self.dossiers {
            let (history, annulled) =
                ListHistory::of_export(genesis, &proof.list, &proven.list().list, proven.verified_export());
            for entry in proof.list.entries().filter(|entry| entry.status == PublishedStatus::Listed) {
                let (named, relisted) = Default::default();
                let given =
                    IssuedDossier { entry: entry.id.clone(), sender: france(), list_size: proof.size, named, relisted };
                let changes = given.changes(&history, &annulled, usize::MAX);
                let printed = stated(&entry.whole_text().unwrap().subject);
                self.assert_only_true_details_are_told(&entry.id, &printed, &changes);
                if has_all_texts && history.without_text().next().is_none() {
                    self.assert_changes_lead_to_the_present(&entry.id, &printed, &changes);
                }
            }
        }
    }

    /// An "after" is what the entry had after that step. A "before" is what it had until then, or what was printed.
    fn assert_only_true_details_are_told(&self, id: &EntryId, printed: &Stated, changes: &[Change]) {
        let told = |lines: &[String]| {
            let with = |spelling: &'static str| lines.iter().filter(move |line| line.contains(spelling));
            let is_doubted = |line: &String| line.contains("weak") || line.contains("FORGED");
            Stated::from_iter(
                DETAILS.into_iter().flat_map(|it| with(it).map(move |line| (it.into(), is_doubted(line)))),
            )
        };
        for change in changes {
            for difference in change.what.differences() {
                let leaf: usize = change.key.parse().unwrap();
                let [before, after] = [leaf, leaf + 1].map(|size| self.past[size].get(id).cloned().unwrap_or_default());
                let context = format!("{difference:?} of {id} after {:?}", self.decisions);
                assert!(told(&difference.now).is_subset(&after), "{context}");
                assert!(told(&difference.was).is_subset(&(&before | printed)), "{context}");
            }
        }
    }

    /// A dossier, with all changes that its holder is told, has what its entry has now.
    fn assert_changes_lead_to_the_present(&self, id: &EntryId, printed: &Stated, changes: &[Change]) {
        let differences = Vec::from_iter(changes.iter().flat_map(|change| change.what.differences()));
        let Some(now) = self.past.last().unwrap().get(id) else { return };
        for spelling in DETAILS {
            let lines = |lines: &[String]| lines.iter().filter(|line| line.contains(spelling)).count();
            let had = printed.iter().filter(|(it, _)| it == spelling).count();
            let came: usize = differences.iter().map(|it| lines(&it.now)).sum();
            let gone: usize = differences.iter().map(|it| lines(&it.was)).sum();
            let has = now.iter().any(|(it, _)| it == spelling);
            assert_eq!(had + came > gone, has, "{spelling} of {id}: {differences:?} after {:?}", self.decisions);
        }
    }
}

#[test]
fn a_name_stops_hitting_only_by_a_ballot_that_showed_it_and_all_readers_agree() {
    let mut worlds = vec![World::new()];
    let mut seen = HashSet::new();
    let mut published = HashSet::new();
    for _ in 0..if is_thorough() { 4 } else { 3 } {
        let mut deeper = Vec::new();
        for world in &worlds {
            for decision in world.possible_decisions() {
                let next = world.after(decision);
                if !seen.insert(next.key()) {
                    continue;
                }
                let proven = next.proven();
                next.assert_proof_and_screening_agree(&proven);
                next.assert_dossiers_agree(&proven);
                // Writing a site takes long, and shows nothing new unless an entry has a new whole text.
                let merged = next.listed().filter(|(_, text)| !text.supplies().is_empty());
                if merged.filter(|(_, text)| published.insert(stated(&text.subject))).count() > 0 {
                    next.assert_exactly_the_firm_names_hit(&proven);
                    next.assert_files_and_search_agree(&proven);
                }
                deeper.push(next);
            }
        }
        worlds = deeper;
    }
    println!("{} lists, {} whole texts", seen.len(), published.len());
    assert!(seen.len() > 1_000, "only {} lists", seen.len());
    assert!(published.len() > 50, "only {} whole texts", published.len());
}
