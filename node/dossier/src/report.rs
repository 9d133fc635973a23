//! The report of a check: one printable page with what was proven.
//!
//! INVARIANT: only the section on exhibits, the marking and the verdict's cover fields rest on the sender's word.

use askama::Template;
use comity_core::Timestamp;
use comity_core::list::entry_graph::EntryGraph;
use comity_core::list::export::{PublicList, VerifiedList};
use comity_core::list::{DecidedBy, EntryId, Publication};
use comity_core::members::genesis::Genesis;
use comity_core::sha256;
use comity_core::values::canonical::Hex32;
use serde::Serialize;

use crate::decisions;
use crate::exhibit::Exhibit;
use crate::facts::{Facts, measure_row, state, tie_row, time};
use crate::verify::SignedDossier;

/// One fact before and after a change. A change that has no facts to compare is a row without both.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ChangeRow {
    pub what: String,
    /// The decision that changed it, and when.
    pub by: String,
    pub before: Vec<String>,
    pub after: Vec<String>,
}

/// What the reader is told of a proven dossier or list.
#[derive(Debug, Default)]
pub struct Verdict {
    pub heading: String,
    pub warnings: Vec<String>,
    pub fields: Vec<(&'static str, Vec<String>)>,
    pub changes: Vec<ChangeRow>,
    pub checked: Vec<(&'static str, Vec<String>)>,
}

impl Verdict {
    /// When and with what it was checked.
    pub(crate) fn check(&self, genesis: &Genesis, now: Timestamp) -> Facts {
        let mut facts = Facts::default();
        facts.add("Time", [format!("{}, by the clock of the computer that checked", time(&now))]);
        facts.add("Program", [concat!("comity ", env!("CARGO_PKG_VERSION"))]);
        facts.add("Founding file", [genesis.document().name.clone(), format!("SHA-256 {}", genesis.federation())]);
        facts.0.extend(Facts::of_fields(&self.checked).0);
        facts
    }
}

/// A dossier that is proven, with all that its check has used.
pub struct Report<'a> {
    pub verdict: Verdict,
    pub signed: &'a SignedDossier,
    pub genesis: &'a Genesis,
    /// The dossier's own proof.
    pub proof: &'a VerifiedList,
    pub newer: Option<&'a VerifiedList>,
    /// Whether `newer` is later than the proof, so that it could show a change.
    pub is_later: bool,
    pub now: Timestamp,
}

#[derive(Template)]
#[template(path = "report.html")]
struct Page<'a> {
    verdict: &'a Verdict,
    signed: &'a SignedDossier,
    sender: String,
    has_newer_list: bool,
    is_later: bool,
    entry: ProvenEntry,
    exhibits: Vec<Exhibit>,
    /// Material, and exhibits that cannot be read.
    other_files: Vec<[String; 3]>,
    check: Facts,
}

/// The dossier's entry, or the one into which that was merged.
struct ProvenEntry {
    id: EntryId,
    source_of_text: String,
    text: Facts,
    ties: Vec<[String; 3]>,
    source_of_decisions: String,
    ballots: Facts,
    measures: Vec<[String; 5]>,
}

impl Report<'_> {
    /// Renders the report. `read` gives the bytes of one of the dossier's files, by its name below `data`.
    pub fn to_html(&self, read: impl Fn(&str) -> Option<Vec<u8>>) -> Result<String, askama::Error> {
        let mut exhibits = Vec::new();
        let mut other_files = Vec::new();
        for (name, hash) in &self.signed.contents.files {
            let what = if name.starts_with("exhibits/") {
                if let Some(exhibit) = read(name).and_then(|bytes| signed_exhibit(name, *hash, &bytes)) {
                    exhibits.push(exhibit);
                    continue;
                }
                "an exhibit that this program cannot read"
            } else if name.starts_with("material/") {
                "material"
            } else {
                continue;
            };
            other_files.push([name.clone(), what.to_owned(), hash.to_string()]);
        }
        let page = Page {
            verdict: &self.verdict,
            signed: self.signed,
            sender: state(self.signed.statement.member),
            has_newer_list: self.newer.is_some(),
            is_later: self.is_later,
            entry: self.entry(),
            exhibits,
            other_files,
            check: self.verdict.check(self.genesis, self.now),
        };
        page.render()
    }

    fn entry(&self) -> ProvenEntry {
        let own = &self.signed.contents.entry.id;
        let of_proof = format!("the dossier’s own proof, as of version {} of the list", self.proof.size);
        let latest = self.newer.unwrap_or(self.proof);
        let of_latest = match self.newer {
            Some(newer) => {
                format!("the published list with which the dossier was compared, in version {}", newer.size)
            }
            None => of_proof.clone(),
        };
        let has_text = latest.list.after_merges(own).is_some_and(|entry| entry.whole_text().is_some());
        let (with_text, mut source_of_text) = match has_text {
            true => (&latest.list, format!("From {of_latest}.")),
            false => {
                let erased = latest.list.mergers().survivor(own);
                (&self.proof.list, format!("From {of_proof}. The members have since ERASED the text of {erased}."))
            }
        };
        let id = with_text.mergers().survivor(own).clone();
        if id != *own {
            source_of_text += &format!(" The dossier’s entry, {own}, was merged into this one.");
        }
        let text = with_text.get(&id).and_then(|entry| entry.whole_text());
        let measures = latest.list.after_merges(own).into_iter().flat_map(|entry| &entry.measures);
        // The network of an older proof would call entries listed that are annulled today.
        let ties = if has_text { EntryGraph::of(with_text).ties_also_if_delisted(&id) } else { Vec::new() };
        ProvenEntry {
            source_of_text,
            text: text.map(|it| Facts::of_whole_entry(it.voted()).with_merged(it.merged_details())).unwrap_or_default(),
            ties: ties.iter().map(tie_row).collect(),
            source_of_decisions: format!("The ballots and the measures are from {of_latest}."),
            ballots: ballots(&latest.list, own),
            measures: measures
                .map(|(member, measure, ended)| measure_row(*member, measure, *ended, self.now))
                .collect(),
            id,
        }
    }
}

impl Page<'_> {
    fn title(&self) -> String {
        format!("Report on the dossier {:.12}", self.signed.sha256.to_string())
    }

    fn banner(&self) -> String {
        self.signed.contents.cover.banner()
    }

    fn facts_of(&self, exhibit: &Exhibit) -> Facts {
        let mut facts = Facts::of_exhibit(exhibit);
        let hash = self.signed.contents.files.get(&exhibit.path());
        facts.add("This description", hash.into_iter().flat_map(|it| [exhibit.path(), format!("SHA-256 {it}")]));
        facts
    }
}

/// A file can have been changed since the dossier was checked, so its bytes are hashed again.
fn signed_exhibit(name: &str, hash: Hex32, bytes: &[u8]) -> Option<Exhibit> {
    if sha256(bytes) != hash.0 {
        return None;
    }
    serde_json::from_slice(bytes).ok().filter(|exhibit: &Exhibit| exhibit.path() == name)
}

/// The ballots on an entry and on all that mergers have joined with it, in their order, and the reasons for its end.
fn ballots(list: &PublicList, own: &EntryId) -> Facts {
    let joined = list.mergers().joined_with([own]);
    let mut history = Vec::from_iter(joined.iter().filter_map(|id| list.get(id)).flat_map(|entry| &entry.history));
    history.sort_by_key(|(leaf, _)| *leaf);
    // A merger is in the history of both entries.
    history.dedup_by_key(|(leaf, _)| *leaf);
    let mut facts = Facts::default();
    for (_, publication) in history {
        let Publication { event, by: DecidedBy::Ballot(decided), .. } = publication else { continue };
        let on = event.entry().map(|entry| format!(" on {entry}")).unwrap_or_default();
        let tabled = format!("Tabled by {}{on}, as ballot {}.", state(decided.proposer), decided.ballot);
        facts.add("Ballot", decisions::in_words(publication).into_iter().chain([tabled]));
    }
    // The report has the accusation even if the list has erased it, so it must have what ended it, too.
    facts.add("Reasons for its end", list.delisting_statement_also_if_erased(own));
    facts
}
