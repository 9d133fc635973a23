//! The case page: everything about one subject. The address of a proposal shows it with that proposal, and the address of an entry with
//! the entry's text.

mod advice;
mod comparison;
mod file;
mod open;
mod stages;
mod tables;
mod timeline;
mod today;

use askama::Template;
use comity_client::TabledText;
use comity_client::answer::{Ballot, BallotKind, ProposalStatus, Record, Tasks};
use comity_core::list::CaseId;
use comity_core::messages::rpc::Rpc;
use futures::future::OptionFuture;
use futures::{join, try_join};

use self::file::CaseFile;
use self::open::OpenItems;
use self::today::Today;
use super::case_part::CasePart;
use super::proposals::show::Setting;
use super::{list, proposals, review_reasons, tasks};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Actions, Cell, Event, Stages, Table};
use crate::list::motion::kind_of;
use crate::messages::problem::Problem;
use crate::records::case::Case;
use crate::records::links::name_links;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/cases/{id}",
        call: Rpc::named("ListService/GetEntry"),
        in_navigation: None,
        show: |context| Box::pin(of_any(context)),
        send: None,
    },
    Page {
        path: "/proposals/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |context| Box::pin(of_proposal(context)),
        send: None,
    },
    Page {
        path: "/list/{id}",
        call: Rpc::named("ListService/GetEntry"),
        in_navigation: None,
        show: |context| Box::pin(of_entry(context)),
        send: None,
    },
];

texts! { struct Words {
    case: "Case", "Dossier";
    numbered: "Case {}", "Dossier {}";
    gist: "Who and why", "Qui et pourquoi";
    read_on: "Read the statement of case", "Lire l’exposé des motifs";
    no_text: "There is no text that can be shown here.", "Aucun texte ne peut être affiché ici.";
    timeline: "Timeline and ballots", "Chronologie et scrutins";
    not_held: "You do not have access to the proposal behind this case.", "Vous n’avez pas accès à la proposition à l’origine de ce dossier.";
    not_public: "This name is not public yet. Do not disclose it: advance warning would let the person or entity move assets.", "Ce nom n’est pas encore public. Ne le divulguez pas : avertie, la personne ou l’entité visée pourrait déplacer ses avoirs.";
    proposal: "Proposal of {}", "Proposition du {}";
    replaced: "An amendment has replaced this text. The entry’s present text is above.",
        "Une modification a remplacé ce texte. Le texte actuel de l’inscription figure ci-dessus.";
    proposals: "Proposals", "Propositions";
    list: "Agreed list", "Liste commune";
    ballots: "Ballots", "Scrutins";
    involved: "Involvement:", "Implication :";
    former: "This entry is no longer on the list. Any statement of case below is kept as a record only.",
        "Cette inscription ne figure plus sur la liste. Tout exposé des motifs ci-dessous n’est conservé que pour \
        mémoire.";
    entry_actions: "Go to the entry, to act on it", "Ouvrir l’inscription pour agir sur elle";
} }

/// How many of the reader's tasks a case shows.
const TASKS_MAX: usize = 100;

#[derive(Template)]
#[template(path = "cases/summary.html")]
struct Summary {
    words: &'static Words,
    /// `None` if the reader cannot know what has become of the proposal.
    stages: Option<Stages>,
    gist: Option<(String, String)>,
    today: Today,
    open: OpenItems,
    actions: Actions,
    events: Vec<Event>,
    ballots: Table,
    /// Whether there is a proposal, and neither it nor an entry can be shown.
    is_not_held: bool,
    /// Whether a ballot on its designation is open.
    is_not_public: bool,
}

/// What separates a proposal from the entry above it.
#[derive(Template)]
#[template(path = "cases/proposal_heading.html")]
struct ProposalHeading {
    heading: String,
    title: String,
    status: Option<Cell>,
    /// Empty unless an amendment has replaced its text.
    replaced: &'static str,
}

#[derive(Template)]
#[template(path = "cases/tabled.html")]
struct TabledCase {
    case: Case,
}

#[derive(Template)]
#[template(path = "cases/tables.html")]
struct Tables {
    tables: Vec<Table>,
}

async fn of_any(context: &RequestContext) -> Result<PageContent, Problem> {
    Box::pin(show(context, Box::pin(CaseFile::read(context, context.parsed_id("id")?)).await?)).await
}

async fn of_proposal(context: &RequestContext) -> Result<PageContent, Problem> {
    let id @ CaseId::Proposal(_) = context.parsed_id("id")? else { return Err(Problem::Missing) };
    let file = Box::pin(CaseFile::read(context, id)).await?;
    if file.opened.is_none() && file.discussed.is_none() {
        return Err(Problem::Missing);
    }
    Box::pin(show(context, file)).await
}

async fn of_entry(context: &RequestContext) -> Result<PageContent, Problem> {
    Box::pin(show(context, Box::pin(CaseFile::read(context, CaseId::Entry(context.parsed_id("id")?))).await?)).await
}

async fn show(context: &RequestContext, file: Box<CaseFile>) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let proposal = file.opened.as_ref().map(|(record, status)| Box::pin(of_opened(context, &file, record, status)));
    let entry =
        file.entry.as_ref().map(|entry| Box::pin(list::show::section(context, entry, file.open_ballot().is_some())));
    let ballot = file.open_ballot().map(|ballot| Box::pin(of_ballot(context, &file, ballot)));
    let filter = file.task_filter();
    let found = Box::pin(Tasks::list(context.node(), &filter, TASKS_MAX, ""));
    let (proposal, entry, ballot, found) =
        join!(OptionFuture::from(proposal), OptionFuture::from(entry), OptionFuture::from(ballot), found);
    let found = found.map_err(Problem::from);
    let tasks = found.iter().flat_map(|found| found.tasks.iter().chain(&found.of_colleagues));
    let marking = tasks::marking_of(tasks).and(&file.marking());
    let mut proposal = proposal.transpose()?;
    let mut entry = entry.transpose()?;
    let ballot = ballot.transpose()?;
    if let (Some(section), Some(above), Some(listed)) = (&mut proposal, &mut entry, &file.entry) {
        put_below_entry(context, &file, section)?;
        if file.amended().is_some() {
            let entry_text = std::mem::take(&mut above.page.content);
            section.page.content.push_str(&comparison::folded_entry(context, listed, entry_text)?);
        }
        // The reader has opened the proposal. The entry has its own page, with its own actions.
        if !above.actions.1.is_empty() {
            above.actions = ("", vec![Cell::link(words.entry_actions, format!("/list/{}", listed.id))]);
        }
    }
    let (above, to) = match (&proposal, &entry) {
        (Some(_), _) => (words.proposals, "/proposals"),
        (None, Some(_)) => (words.list, "/list"),
        (None, None) if file.ballots.is_empty() => (words.proposals, "/proposals"),
        (None, None) => (words.ballots, "/ballots"),
    };
    let is_not_held = proposal.is_none() && entry.is_none() && file.proposal.is_some();
    let mut gist = None;
    let mut actions = Vec::new();
    let mut sections = Vec::new();
    for part in [entry, proposal, ballot].into_iter().flatten() {
        gist = gist.or(part.gist);
        actions.extend(Some(part.actions).filter(|(_, links)| !links.is_empty()));
        sections.push(part.page);
    }
    let mut sections = sections.into_iter();
    // The first section gives the title.
    let mut page = sections.next().unwrap_or_default();
    for section in sections {
        page.content.push_str(&section.content);
        page.marking = page.marking.and(&section.marking);
        page.heading.cautions.extend(section.heading.cautions);
    }
    if let (true, Some(ballot)) = (page.title.is_empty(), file.ballots.last()) {
        page.title = if ballot.subject.is_empty() { kind_of(language, ballot) } else { &ballot.subject }.to_owned();
    }
    if let Some(id) = file.discussed {
        let conversation = Box::pin(proposals::conversation::without_proposal(context, id)).await?;
        page.content.push_str(&conversation.content);
        page.marking = page.marking.and(&conversation.marking);
        if page.title.is_empty() {
            page.title = conversation.title;
        }
    }
    let (today, shares) = try_join!(Box::pin(Today::read(context, &file)), Box::pin(timeline::shares(context, &file)))?;
    page.marking = page.marking.and(&HighestMarking::of_approvals(&shares));
    let open = Box::pin(OpenItems::of(context, &file, found.as_ref())).await?;
    for (_, links) in &mut actions {
        links.retain(|link| open.button().is_none_or(|main| main.to != link.to));
    }
    let summary = Summary {
        words,
        gist,
        today,
        actions: Actions::new(language, actions),
        stages: (file.discussed.is_none() || !file.ballots.is_empty()).then(|| stages::of(context, &file)),
        open,
        events: timeline::of(context, &file, &shares),
        ballots: tables::ballots(context, &file),
        is_not_held,
        is_not_public: file.entry.is_none() && file.open_ballot().is_some_and(|ballot| ballot.kind == BallotKind::List),
    };
    page.content.insert_str(0, &summary.render()?);
    page.content.push_str(&Tables { tables: tables::of(context, &file) }.render()?);
    if !file.reviews.is_empty() {
        page.content.push_str(&review_reasons::ReviewReasonsPart::new(context, &file.reviews, true).render()?);
    }
    page.marking = page.marking.and(&marking);
    let number = file.entry.as_ref().map(|entry| entry.id.to_string());
    let caption = number.map_or_else(|| words.case.to_owned(), |number| fill(words.numbered, &[&number]));
    Ok(page.caption(caption).breadcrumbs(vec![(above.to_owned(), to.to_owned())]))
}

async fn of_opened(
    context: &RequestContext,
    file: &CaseFile,
    record: &Record,
    status: &ProposalStatus,
) -> Result<CasePart, Problem> {
    let setting = Setting {
        entry: file.entry.as_ref(),
        change: comparison::of_amendment(context, file, record),
        guess: Box::pin(comparison::guess(context, file, record, status)).await?,
    };
    Box::pin(proposals::show::section(context, record, status, setting)).await
}

/// Makes a proposal a dated document. The heading, the status and the text of the page are those of its entry.
fn put_below_entry(context: &RequestContext, file: &CaseFile, section: &mut CasePart) -> Result<(), Problem> {
    let words = Words::of(context.language);
    let written = file.opened.as_ref().and_then(|(record, _)| record.write_time());
    let heading = ProposalHeading {
        heading: fill(words.proposal, &[&context.language.time(written)]),
        title: std::mem::take(&mut section.page.title),
        status: section.page.heading.status.take(),
        replaced: if file.is_opened_text_replaced() { words.replaced } else { "" },
    };
    section.page.content.insert_str(0, &heading.render()?);
    Ok(())
}

/// The text of an open ballot, if the reader has neither the proposal nor an entry.
async fn of_ballot(context: &RequestContext, file: &CaseFile, ballot: &Ballot) -> Result<CasePart, Problem> {
    let mut page = PageContent::default();
    let has_text = file.entry.is_some()
        || file
            .opened
            .as_ref()
            .is_some_and(|(record, _)| record.originator == context.person.member || record.read_body().is_some());
    if !has_text
        && let TabledText::Subject(part) = Ballot::get(context.node(), ballot.id).await?.tabled(context.node())?.text()
    {
        let mut tabled = TabledCase { case: Case::new(context.language, part).anchored() };
        name_links(context, vec![&mut tabled.case]).await?;
        page.content = tabled.render()?;
        return Ok(CasePart::new(page, Some(&tabled.case)));
    }
    Ok(CasePart::new(page, None))
}
