//! The imported official lists, and what the last import of each changed for the entries of the agreed list.

use comity_client::answer::{ListChanges, Snapshot};
use comity_client::wire::text_or_empty;
use comity_core::list::EntryId;
use comity_core::messages::rpc::Rpc;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Table, Tone};
use crate::list::side_by_side::changes;
use crate::messages::problem::Problem;
use crate::pages::list_work::{LISTS_PATH, ListingsPage, Sections};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    intro: "Your administrator imports these lists. An import never changes the agreed list: what you have to do \
        about it appears among the gaps.",
        "Votre administrateur importe ces listes. Une importation ne modifie jamais la liste commune : les suites à \
        lui donner figurent parmi les lacunes.";
    lists: "Imported lists", "Listes importées";
    list: "List", "Liste";
    records: "records: {}", "fiches : {}";
    only: "only these programmes: {}", "uniquement les régimes suivants : {}";
    dated: "Date of the list", "Date de la liste";
    undated: "Not stated", "Non précisée";
    imported: "Last import", "Dernière importation";
    unchanged: "no change since {}", "aucun changement depuis le {}";
    status: "Status", "Statut";
    in_use: "In use", "En service";
    stale: "Import overdue", "Importation en retard";
    retired: "Retired", "Hors service";
    ours: "Last changes for our entries", "Derniers changements touchant nos inscriptions";
    counts: "added: {}, changed: {}, removed: {}", "ajouts : {}, modifications : {}, retraits : {}";
    whole: "Whole list – {}", "Liste entière – {}";
    first: "First import", "Première importation";
    name: "Name", "Nom";
    change: "Change", "Changement";
    details: "Details", "Précisions";
    added: "Added", "Ajout";
    changed: "Changed", "Modification";
    removed: "Removed", "Retrait";
} }

pub(super) const PAGES: &[Page] = &[Page {
    path: LISTS_PATH,
    call: Rpc::named("ImportService/DiffSnapshots"),
    in_navigation: Some(|language| Sections::of(language).lists),
    show: |context| Box::pin(show(context)),
    send: None,
}];

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let counts = |counts: [u64; 3]| fill(words.counts, &counts.map(|it| it.to_string()).each_ref().map(String::as_str));
    let (mut lists, mut changed) = (Vec::new(), Vec::new());
    for list in Snapshot::newest(context.node()).await? {
        let name = language.known_term("official_list", list.list.as_str()).unwrap_or(list.list.as_str());
        if list.number < 2 {
            lists.push(list_row(language, name, &list, words.first.into()));
            continue;
        }
        let found = ListChanges::get(context.node(), &list.list, (list.number - 1, list.number), true).await?;
        let found = found.ok_or(Problem::NotMade)?;
        changed.extend(change_rows(language, name, &found));
        let ours = counts([found.added.len(), found.changed.len(), found.removed.len()].map(|count| count as u64));
        let whole = fill(words.whole, &[&counts([list.added, list.changed, list.removed])]);
        lists.push(list_row(language, name, &list, Cell::from(ours).note(whole)));
    }
    let lists =
        Table::new(language, words.lists, &[words.list, words.dated, words.imported, words.status, words.ours], lists);
    let changed = Table::new(language, words.ours, &[words.name, words.list, words.change, words.details], changed);
    let page =
        ListingsPage::new(context, words.intro, vec![context.named_listing("lists", lists), context.listing(changed)]);
    PageContent::new(Sections::of(language).lists, HighestMarking::default(), &page)
}

fn list_row(language: Language, name: &str, list: &Snapshot, changes: Cell) -> Vec<Cell> {
    let words = Words::of(language);
    let status = match (list.is_retired(), list.is_stale()) {
        (true, _) => Cell::tag(words.retired, Tone::Neutral),
        (false, true) => Cell::tag(words.stale, Tone::Alarm),
        (false, false) => Cell::tag(words.in_use, Tone::Calm),
    };
    let only = (!list.programmes.is_empty()).then(|| fill(words.only, &[&list.programmes.join(", ")]));
    let [last, changed] =
        [list.status.as_ref().and_then(|it| it.imported).or(list.time), list.time].map(|at| language.time(at));
    let unchanged = (last != changed).then(|| fill(words.unchanged, &[&changed]));
    vec![
        Cell::from(name).note(fill(words.records, &[&list.records.to_string()])),
        list.published.map_or_else(|| words.undated.to_owned(), |day| language.date(day)).into(),
        Cell::from(last).note(unchanged.unwrap_or_default()),
        status.note(only.unwrap_or_default()),
        changes,
    ]
}

fn change_rows(language: Language, list: &str, found: &ListChanges) -> Vec<Vec<Cell>> {
    let words = Words::of(language);
    let row = |subject: &str, entry: Option<&EntryId>, record: &str, (change, tone), details: String| {
        let entry = text_or_empty(entry);
        let name = Cell::link(subject, format!("/list/{entry}")).note(entry);
        vec![name, Cell::from(list).note(record), Cell::tag(change, tone), details.into()]
    };
    let mut rows = Vec::from_iter(found.changed.iter().map(|it| {
        let details = it.texts.as_ref().map(|texts| changes(language, texts)).filter(|lines| !lines.is_empty());
        let details = details.map_or_else(|| language.in_english(&it.fields.join("; ")), |lines| lines.join("\n"));
        row(&it.subject, it.entry.as_ref(), &it.record, (words.changed, Tone::Waiting), details)
    }));
    for (records, tag) in
        [(&found.added, (words.added, Tone::Active)), (&found.removed, (words.removed, Tone::Removed))]
    {
        rows.extend(records.iter().map(|it| row(&it.subject, it.entry.as_ref(), &it.record, tag, String::new())));
    }
    rows
}
