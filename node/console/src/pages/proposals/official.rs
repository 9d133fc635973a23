//! Finds subjects of official lists by name, to begin a proposal with their data.

use askama::Template;
use comity_client::answer::{ImportedRecord, MatchedSubject};
use comity_core::Role;
use comity_core::designation::Designation;
use comity_core::subject::SourceRecord;
use futures::future::try_join_all;

use crate::fields::address;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, NextPage, Search, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Find somebody on official lists", "Trouver quelqu’un sur les listes officielles";
    intro: "These are the lists of states and bodies that your ministry has imported. A proposal can start with what they say.", "Ce sont les listes d’États et d’organismes que votre ministère a importées. Une proposition peut commencer par ce qu’elles disent.";
    search: "Name", "Nom";
    search_hint: "One of the names or a part of it, in any script and spelling.", "L’un des noms ou une partie, dans n’importe quelle écriture et orthographe.";
    found: "Found", "Résultats";
    name: "Name", "Nom";
    lists: "On the lists of", "Sur les listes de";
    next: "What you can do", "Ce que vous pouvez faire";
    write: "Write a proposal on {}", "Rédiger une proposition concernant {}";
    entry: "On the agreed list already: see the entry on {}", "Déjà sur la liste commune : voir l’inscription de {}";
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

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (found, token) = match visit.asked(Search::NAME) {
        "" => (None, String::new()),
        name => {
            let (subjects, token) =
                MatchedSubject::find_page(visit.node(), name, PAGE_SIZE, visit.asked(NextPage::TOKEN)).await?;
            let rows = subjects.iter().map(|subject| row(visit, subject)).collect();
            (Some(Table::new(language, words.found, &[words.name, words.lists, words.next], rows)), token)
        }
    };
    let search = visit.search(words.search, words.search_hint);
    let page = Official { words, search, found, pages: visit.next_page(&token) };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

fn row(visit: &Visit, subject: &MatchedSubject) -> Vec<Cell> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let list = |record: &SourceRecord| language.term("official_list", record.list.as_str());
    let mut lists: Vec<String> = subject.official_records().map(list).collect();
    lists.sort_unstable();
    lists.dedup();
    let next = match (subject.entry(), subject.official_records().next()) {
        (Some(entry), _) => Cell::link(fill(words.entry, &[&subject.name]), format!("/list/{entry}")),
        (None, Some(record)) if visit.person.role == Role::Operator => {
            let to = address("/proposals/new", [("record", record.to_string().as_str())]);
            Cell::link(fill(words.write, &[&subject.name]), to)
        }
        _ => Cell::default(),
    };
    vec![Cell::from(&subject.name), lists.join(", ").into(), next]
}

/// The data of all official lists about the subject of a record.
pub(super) async fn designations(visit: &Visit, record: &str) -> Result<Vec<Designation>, Problem> {
    let subject = MatchedSubject::get(visit.node(), &record.parse().map_err(|_| Problem::Missing)?).await?;
    read(visit, subject.official_records().cloned().collect()).await
}

/// The records themselves.
pub(super) async fn read(visit: &Visit, records: Vec<SourceRecord>) -> Result<Vec<Designation>, Problem> {
    let one = |record: SourceRecord| async move {
        ImportedRecord::get(visit.node(), &record).await?.checked().map_err(|_| Problem::Missing)
    };
    try_join_all(records.into_iter().take(RECORDS_MAX).map(one)).await
}
