//! The case page: everything about one subject. The address of a proposal shows it with that proposal, and the address of an entry with
//! the entry's text.

mod file;
mod next_step;
mod stages;
mod tables;
mod timeline;

use askama::Template;
use comity_client::answer::{BallotKind, TaskFilter, Tasks};
use comity_core::list::CaseId;
use comity_core::rpc::Rpc;
use futures::future::OptionFuture;
use futures::join;

use self::file::CaseFile;
use self::next_step::NextStep;
use super::{list, proposals};
use crate::marking::HighestMarking;
use crate::motion::kind_name;
use crate::page::{Page, PageContent};
use crate::parts::{Event, Stages, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/cases/{id}",
        call: Rpc::named("ListService/GetEntry"),
        in_navigation: None,
        show: |visit| Box::pin(of_any(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |visit| Box::pin(of_proposal(visit)),
        send: None,
    },
    Page {
        path: "/list/{id}",
        call: Rpc::named("ListService/GetEntry"),
        in_navigation: None,
        show: |visit| Box::pin(of_entry(visit)),
        send: None,
    },
];

texts! { struct Words {
    case: "Case", "Dossier";
    numbered: "Case {}", "Dossier {}";
    next: "Next step", "Prochaine étape";
    timeline: "Timeline", "Chronologie";
    not_held: "You do not have access to the proposal behind this case.", "Vous n’avez pas accès à la proposition à l’origine de ce dossier.";
    not_public: "This name is not public yet. Do not disclose it: advance warning would let the person or entity move assets.", "Ce nom n’est pas encore public. Ne le divulguez pas : avertie, la personne ou l’entité visée pourrait déplacer ses avoirs.";
    entry: "Entry {} on the agreed list", "Inscription {} sur la liste commune";
    entry_text: "Read the published text and its history", "Lire le texte publié et son historique";
    proposals: "Proposals", "Propositions";
    list: "Agreed list", "Liste commune";
    ballots: "Ballots", "Scrutins";
} }

#[derive(Template)]
#[template(path = "cases/summary.html")]
struct Summary {
    words: &'static Words,
    /// `None` if the reader cannot know what has become of the proposal.
    stages: Option<Stages>,
    next: NextStep,
    events: Vec<Event>,
    /// Whether there is a proposal, and neither it nor an entry can be shown.
    is_not_held: bool,
    /// Whether a ballot on its designation is open.
    is_not_public: bool,
}

/// What separates the entry from the proposal above it.
#[derive(Template)]
#[template(path = "cases/entry_heading.html")]
struct EntryHeading {
    title: String,
    link: &'static str,
    to: String,
}

#[derive(Template)]
#[template(path = "cases/tables.html")]
struct Tables {
    tables: Vec<Table>,
}

async fn of_any(visit: &Visit) -> Result<PageContent, Problem> {
    Box::pin(show(visit, Box::pin(CaseFile::read(visit, visit.parsed_id("id")?)).await?)).await
}

async fn of_proposal(visit: &Visit) -> Result<PageContent, Problem> {
    let id @ CaseId::Proposal(_) = visit.parsed_id("id")? else { return Err(Problem::Missing) };
    let file = Box::pin(CaseFile::read(visit, id)).await?;
    if file.opened.is_none() && file.discussed.is_none() {
        return Err(Problem::Missing);
    }
    Box::pin(show(visit, file)).await
}

async fn of_entry(visit: &Visit) -> Result<PageContent, Problem> {
    Box::pin(show(visit, Box::pin(CaseFile::read(visit, CaseId::Entry(visit.parsed_id("id")?))).await?)).await
}

async fn show(visit: &Visit, file: Box<CaseFile>) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let proposal =
        file.opened.as_ref().map(|(record, status)| Box::pin(proposals::show::section(visit, record, status)));
    let entry = file.entry.as_ref().map(|entry| Box::pin(list::show::section(visit, entry, file.opened.is_none())));
    let ballot = file.open_ballot().map(|ballot| Box::pin(PageContent::default().with_undecided(visit, ballot.id)));
    let filter = TaskFilter { about: file.ids(), ..TaskFilter::default() };
    let found = Box::pin(Tasks::list(visit.node(), &filter, 1, ""));
    let (proposal, entry, ballot, found) =
        join!(OptionFuture::from(proposal), OptionFuture::from(entry), OptionFuture::from(ballot), found);
    let found = found.map_err(Problem::from);
    let banners = found.iter().flatten().flat_map(|found| &found.tasks).map(|task| task.banner.as_str());
    let marking = HighestMarking::of(banners).and(&file.marking());
    let (proposal, mut entry, ballot) = (proposal.transpose()?, entry.transpose()?, ballot.transpose()?);
    if let (Some(_), Some(section), Some(entry)) = (&proposal, &mut entry, &file.entry) {
        let title = fill(words.entry, &[&entry.id.to_string()]);
        let heading = EntryHeading { title, link: words.entry_text, to: format!("/list/{}", entry.id) };
        section.content.insert_str(0, &heading.render()?);
    }
    let (above, to) = match (&proposal, &entry) {
        (Some(_), _) => (words.proposals, "/proposals"),
        (None, Some(_)) => (words.list, "/list"),
        (None, None) if file.ballots.is_empty() => (words.proposals, "/proposals"),
        (None, None) => (words.ballots, "/ballots"),
    };
    let is_not_held = proposal.is_none() && entry.is_none() && file.proposal.is_some();
    let mut sections = [proposal, entry, ballot].into_iter().flatten();
    // The first section gives the title.
    let mut page = sections.next().unwrap_or_default();
    for section in sections {
        page.content.push_str(&section.content);
        page.marking = page.marking.and(&section.marking);
        for link in section.undecided {
            if page.undecided.iter().all(|known| known.to != link.to) {
                page.undecided.push(link);
            }
        }
    }
    if let (true, Some(ballot)) = (page.title.is_empty(), file.ballots.last()) {
        page.title =
            if ballot.subject.is_empty() { kind_name(language, ballot.kind) } else { &ballot.subject }.to_owned();
    }
    if let Some(id) = file.discussed {
        let conversation = Box::pin(proposals::conversation::without_proposal(visit, id)).await?;
        page.content.push_str(&conversation.content);
        page.marking = page.marking.and(&conversation.marking);
        if page.title.is_empty() {
            page.title = conversation.title;
        }
    }
    let summary = Summary {
        words,
        stages: (file.discussed.is_none() || !file.ballots.is_empty()).then(|| stages::of(visit, &file)),
        next: NextStep::of(visit, &file, found.as_ref().map(Option::as_ref), &page.undecided).await,
        events: timeline::of(visit, &file),
        is_not_held,
        is_not_public: file.entry.is_none() && file.open_ballot().is_some_and(|ballot| ballot.kind == BallotKind::List),
    };
    page.content.insert_str(0, &summary.render()?);
    page.content.push_str(&Tables { tables: tables::of(visit, &file) }.render()?);
    page.marking = page.marking.and(&marking);
    let number = file.entry.as_ref().map(|entry| entry.id.to_string()).or(file.proposal.map(|id| id.to_string()));
    let caption = number.map_or_else(|| words.case.to_owned(), |number| fill(words.numbered, &[&number]));
    Ok(page.caption(caption).breadcrumbs(vec![(above.to_owned(), to.to_owned())]))
}
