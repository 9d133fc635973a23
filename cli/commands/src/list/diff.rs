//! `comity list diff`: the list at two positions.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_client::answer::ListStatus;
use comity_client::changes::changed_fields;
use comity_client::{Node, answer};
use comity_core::MemberId;
use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::export::{Older, PublicEntry, PublicList, PublishedStatus};
use comity_core::list::{EntryId, Measure, MeasureId};
use comity_core::members::genesis::Genesis;
use comity_core::records::proposal::PublicPart;
use comity_core::values::edtf::PartialDate;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::known_voters::{self, ComparedOption};
use comity_offline::list::proven::proven_file;
use comity_offline::page::{Page, Style};
use comity_system::roster_files::read_genesis;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::list::measure::lines::in_one_line;
use crate::list::publication::leaves;

pub(super) async fn run(
    session: &mut Session<'_>,
    a: &str,
    b: &str,
    genesis: Option<PathBuf>,
    exit_code: bool,
) -> Result<(), Failure> {
    let mut positions = Positions { genesis_path: genesis, genesis: None, node: None, older: BTreeMap::new() };
    let (older, newer) = (positions.read(session, a).await?, positions.read(session, b).await?);
    let view = DiffView { older: positions.older, ..compare(&older, &newer, a, b) };
    session.output.show(&view, |style| page(style, &view))?;
    if exit_code && !view.is_empty() {
        return Err(
            Failure::new(Exit::Different, format!("{a} and {b} differ")).next(format!("comity list diff {a} {b}"))
        );
    }
    Ok(())
}

/// The sources of positions. The genesis is read and the node is called at most once, when first needed.
struct Positions {
    genesis_path: Option<PathBuf>,
    genesis: Option<(Arc<Genesis>, PathBuf)>,
    node: Option<Node>,
    older: BTreeMap<String, Older>,
}

impl Positions {
    async fn read(&mut self, session: &mut Session<'_>, position: &str) -> Result<PublicList, Failure> {
        match position.strip_prefix('@') {
            Some(at) => self.of_node(session, at).await,
            None => self.of_file(session, Path::new(position)),
        }
    }

    fn of_file(&mut self, session: &mut Session<'_>, path: &Path) -> Result<PublicList, Failure> {
        let (genesis, genesis_file) = match &self.genesis {
            Some(genesis) => genesis.clone(),
            None => {
                let path = match &self.genesis_path {
                    Some(path) => path.clone(),
                    None => {
                        session
                            .context()
                            .map_err(|failure| failure.next("comity list diff A B --genesis FILE"))?
                            .1
                            .genesis
                    }
                };
                self.genesis.insert((Arc::new(read_genesis(&path)?), path)).clone()
            }
        };
        let known = ComparedOption::default().known(session, (&genesis, &genesis_file), path)?;
        let verified = proven_file(path, &genesis, &known)?;
        known_voters::warn(session.output, path, &verified);
        self.older.extend(verified.older.map(|older| (path.display().to_string(), older)));
        Ok(verified.list)
    }

    async fn of_node(&mut self, session: &Session<'_>, at: &str) -> Result<PublicList, Failure> {
        if self.node.is_none() {
            self.node = Some(session.node().await?);
        }
        let Some(node) = &self.node else { return Err(Failure::error("no node")) };
        let asked = CallContext::about("list", "comity node status");
        let status = ListStatus::get(node).await.map_err(|s| asked.refused(s))?;
        let size = match at {
            "agreed" => status.agreed_publications,
            digits => digits.parse().map_err(|_| {
                Failure::usage(format!(
                    "`@{at}` is not a version of the list: expected @agreed, or a version's number such as @12"
                ))
            })?,
        };
        if size > status.publications {
            let message = format!("@{at}: the newest version of the list at this node is @{}", status.publications);
            return Err(Failure::new(Exit::NotFound, message).next("comity list status"));
        }
        let mut list = PublicList::new(node.genesis());
        for leaf in leaves(node, None, size).await? {
            list.follow(leaf.number, &leaf.publication, leaf.exported_text().as_ref()).map_err(|problem| {
                let message = format!("@{at}: publication {}: {problem}", leaf.number);
                Failure::new(Exit::VerificationFailed, message)
                    .next("comity list export --commands -O FILE, and verify it")
            })?;
        }
        Ok(list)
    }
}

/// Measures with their end dates, by member and id.
type Measures<'a> = BTreeMap<(MemberId, MeasureId), (&'a Measure, Option<PartialDate>)>;

fn measures(list: &PublicList) -> Measures<'_> {
    let all = list.entries().flat_map(|entry| &entry.measures);
    all.map(|(member, measure, ended)| ((*member, measure.id.clone()), (measure, *ended))).collect()
}

fn compare(older: &PublicList, newer: &PublicList, a: &str, b: &str) -> DiffView {
    let mut view = DiffView { a: a.to_owned(), b: b.to_owned(), ..DiffView::default() };
    let ids: BTreeSet<&EntryId> = older.entries().chain(newer.entries()).map(|entry| &entry.id).collect();
    let known = measures(older);
    for id in ids {
        match (older.get(id), newer.get(id)) {
            (Some(_), None) => view.missing.push(id.to_string()),
            (before, Some(after)) => entry(&mut view, before, after, &known),
            (None, None) => {}
        }
    }
    view
}

/// A merger has a line of its own, and is no amendment.
fn adopted_text(entry: &PublicEntry) -> Option<&PublicPart> {
    entry.whole_text().map(ConsolidatedText::voted)
}

fn entry(view: &mut DiffView, before: Option<&PublicEntry>, after: &PublicEntry, known: &Measures<'_>) {
    let id = after.id.to_string();
    match before {
        None => {
            let subject = comity_offline::list::verify::name_of(after).to_owned();
            view.added.push(AddedEntry { entry: id.clone(), subject, proposer: after.proposer.to_string() });
        }
        Some(before) if adopted_text(before).is_none() && adopted_text(after).is_some() => {
            view.not_annulled.push(id.clone())
        }
        Some(before) if adopted_text(before) != adopted_text(after) && adopted_text(after).is_some() => {
            let json = |entry: &PublicEntry| serde_json::to_value(adopted_text(entry)).unwrap_or_default();
            let changed = changed_fields(&json(before), &json(after));
            view.amended.push(AmendedEntry { entry: id.clone(), changed });
        }
        Some(_) => {}
    }
    if before.is_none_or(|before| before.status != after.status) {
        match &after.status {
            PublishedStatus::Listed => {}
            PublishedStatus::Delisted(ground) => {
                view.delisted.push(DelistedEntry { entry: id.clone(), ground: ground.as_str().to_owned() });
            }
            PublishedStatus::Withheld => view.withheld.push(id.clone()),
            PublishedStatus::Merged(into) => {
                view.merged.push(MergedEntry { entry: id.clone(), into: into.to_string() })
            }
        }
    }
    for (member, measure, ended) in &after.measures {
        let changed = |measures: &mut Vec<MeasureChange>| {
            measures.push(MeasureChange {
                entry: id.clone(),
                measure: answer::Measure::of(*member, measure, *ended, comity_system::now()),
            });
        };
        match known.get(&(*member, measure.id.clone())) {
            None => {
                changed(&mut view.measures_attached);
                if ended.is_some() {
                    changed(&mut view.measures_ended);
                }
            }
            Some((_, was_ended)) if was_ended != ended => changed(&mut view.measures_ended),
            Some(_) => {}
        }
    }
}

fn page(style: &Style, view: &DiffView) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("{} to {}", view.a, view.b));
    if view.is_empty() {
        page.prose("The list is the same.");
    }
    page.fields("added", view.added.iter().map(|a| format!("{}  {}  {}", a.entry, a.proposer, a.subject)));
    for amended in &view.amended {
        page.field("amended", &amended.entry);
        page.fields("", &amended.changed);
    }
    page.fields("delisted", view.delisted.iter().map(|d| format!("{}  {}", d.entry, d.ground.replace('_', " "))));
    page.fields("withheld", view.withheld.iter().map(|id| format!("{id}  annulled, not yet confirmed")));
    page.fields("merged", view.merged.iter().map(|m| format!("{}  into {}", m.entry, m.into)));
    let measure = |change: &MeasureChange| format!("{}  {}", change.entry, in_one_line(&change.measure));
    page.fields("measures", view.measures_attached.iter().map(measure));
    page.fields("measures ended", view.measures_ended.iter().map(measure));
    page.fields(
        "not annulled",
        view.not_annulled.iter().map(|id| format!("{id}  is erased only in {}: is it the newer one?", view.a)),
    );
    page.fields("missing", view.missing.iter().map(|id| format!("{id}  is only in {}: is it the newer one?", view.a)));
    page.finish()
}

/// What differs, as `-o json` writes it.
#[derive(Debug, Clone, Default, Serialize)]
struct DiffView {
    /// The files of which this machine knows a newer list.
    older: BTreeMap<String, Older>,
    a: String,
    b: String,
    added: Vec<AddedEntry>,
    amended: Vec<AmendedEntry>,
    delisted: Vec<DelistedEntry>,
    /// Entries whose annulment is not yet confirmed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    withheld: Vec<String>,
    merged: Vec<MergedEntry>,
    measures_attached: Vec<MeasureChange>,
    measures_ended: Vec<MeasureChange>,
    /// Entries of the first position that the second lacks.
    missing: Vec<String>,
    /// Entries whose text only the first position has erased.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    not_annulled: Vec<String>,
}

impl DiffView {
    fn is_empty(&self) -> bool {
        self.added.is_empty()
            && self.amended.is_empty()
            && self.delisted.is_empty()
            && self.withheld.is_empty()
            && self.merged.is_empty()
            && self.measures_attached.is_empty()
            && self.measures_ended.is_empty()
            && self.not_annulled.is_empty()
            && self.missing.is_empty()
    }
}

#[derive(Debug, Clone, Serialize)]
struct AddedEntry {
    entry: String,
    subject: String,
    proposer: String,
}

#[derive(Debug, Clone, Serialize)]
struct AmendedEntry {
    entry: String,
    changed: Vec<String>,
}

#[derive(Debug, Clone, Serialize)]
struct DelistedEntry {
    entry: String,
    ground: String,
}

#[derive(Debug, Clone, Serialize)]
struct MergedEntry {
    entry: String,
    into: String,
}

#[derive(Debug, Clone, Serialize)]
struct MeasureChange {
    entry: String,
    #[serde(flatten)]
    measure: answer::Measure,
}
