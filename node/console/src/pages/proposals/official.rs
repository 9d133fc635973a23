//! Finds subjects of official lists by name, to begin a proposal with their data.

use askama::Template;
use comity_client::answer::{ImportedRecord, MatchedSubject};
use comity_core::Role;
use comity_core::messages::reason::Reason;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::SourceRecord;
use futures::future::try_join_all;

use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, NextPage, Search, Table, Tone};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Search official lists", "Rechercher dans les listes officielles";
    intro: "Search the lists of states and international bodies that your ministry has imported, and start a proposal from their information.", "Effectuez une recherche dans les listes d’États et d’organisations internationales importées par votre ministère, puis commencez une proposition à partir de leurs informations.";
    search: "Name", "Nom";
    search_hint: "All or part of any name, in any script or spelling.", "Tout ou partie d’un nom, quelles qu’en soient l’écriture et l’orthographe.";
    found: "Results", "Résultats";
    name: "Name", "Nom";
    lists: "Official lists", "Listes officielles";
    scope: "Scope", "Périmètre";
    within: "Within the scope", "Dans le périmètre";
    outside: "Outside the scope", "Hors périmètre";
    next: "Next step", "Étape suivante";
    write: "Start a proposal on {}", "Commencer une proposition concernant {}";
    entry: "Already on the agreed list: view the entry for {}", "Déjà sur la liste commune : consulter l’inscription de {}";
} }

/// How many records of one subject are read.
const RECORDS_MAX: usize = 20;
const PAGE_SIZE: u16 = 50;

#[derive(Template)]
#[template(path = "proposals/official.html")]
struct Official {
    words: &'static Words,
    search: Search,
    /// `None` before a search.
    found: Option<Table>,
    pages: NextPage,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (found, token) = match context.searched() {
        "" => (None, String::new()),
        name => {
            let (subjects, token) =
                MatchedSubject::find_page(context.node(), name, PAGE_SIZE, context.query_value(NextPage::TOKEN))
                    .await?;
            let rows = subjects.iter().map(|subject| row(context, subject)).collect();
            (Some(Table::new(language, words.found, &[words.name, words.lists, words.scope, words.next], rows)), token)
        }
    };
    let search = context.search(words.search, words.search_hint);
    let page = Official { words, search, found, pages: context.next_page(&token) };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

fn row(context: &RequestContext, subject: &MatchedSubject) -> Vec<Cell> {
    let (language, words) = (context.language, Words::of(context.language));
    let list = |record: &SourceRecord| language.term("official_list", record.list.as_str());
    let mut lists: Vec<String> = subject.official_records().map(list).collect();
    lists.sort_unstable();
    lists.dedup();
    let next = match (subject.entry(), subject.official_records().next()) {
        (Some(entry), _) => Cell::link(fill(words.entry, &[&subject.name]), format!("/list/{entry}")),
        (None, Some(record)) if context.person.role == Role::Operator => {
            let to = address("/proposals/new", [("record", record.to_string().as_str())]);
            Cell::link(fill(words.write, &[&subject.name]), to)
        }
        _ => Cell::default(),
    };
    let scope = if subject.is_in_scope {
        Cell::tag(words.within, Tone::Active)
    } else {
        Cell::tag(words.outside, Tone::Neutral)
    };
    vec![Cell::from(&subject.name), lists.join(", ").into(), scope, next]
}

/// The data of all official lists about the subject of a record.
pub(super) async fn designations(context: &RequestContext, record: &str) -> Result<Vec<Designation>, Problem> {
    let subject = MatchedSubject::get(context.node(), &record.parse().map_err(|_| Problem::Missing)?).await?;
    read(context, subject.official_records().cloned().collect()).await
}

/// The records themselves.
pub(in crate::pages) async fn read(
    context: &RequestContext,
    records: Vec<SourceRecord>,
) -> Result<Vec<Designation>, Problem> {
    let one = |record: SourceRecord| async move {
        match ImportedRecord::get(context.node(), &record).await {
            // An entry can cite a record that left its list before this node's first import.
            Err(error) if error.reason() == Some(Reason::NotFound) => Ok(None),
            found => found?.checked().map(Some).map_err(|_| Problem::Missing),
        }
    };
    Ok(try_join_all(records.into_iter().take(RECORDS_MAX).map(one)).await?.into_iter().flatten().collect())
}
