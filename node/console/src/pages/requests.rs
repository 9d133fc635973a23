//! Requests to remove an entry from the list. A person or body wrote to this ministry or to another one, and the state that proposed the
//! entry answers.

mod register;
mod show;

use askama::Template;
use comity_client::answer::DelistingRequest;
use comity_core::Role;
use comity_proto::v1;
use futures::future::join_all;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::{Subject, Task};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Table, Tone};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const READERS: &[Role] = &[Role::Operator, Role::Approver];
const OPERATORS: &[Role] = &[Role::Operator];

const PAGES: &[Page] = &[
    Page {
        path: "/requests",
        roles: READERS,
        call: "DelistingService/ListDelistingRequests",
        in_navigation: Some(|language| Words::of(language).navigation),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/requests/{id}",
        roles: READERS,
        call: "DelistingService/ListDelistingRequests",
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(show::send(visit))),
    },
    Page {
        path: "/requests/register/{id}",
        roles: OPERATORS,
        call: "DelistingService/RegisterDelistingRequest",
        in_navigation: None,
        show: |visit| Box::pin(register::show(visit)),
        send: Some(|visit| Box::pin(register::send(visit))),
    },
];

texts! { struct Words {
    navigation: "Requests", "Demandes";
    title: "Requests to leave the list", "Demandes de radiation";
    by_due: "Requests, what is due first at the top", "Demandes, les plus urgentes en premier";
    intro: "Whoever is listed may write to any state. The state that proposed the entry answers. To register a request, open the entry on the agreed list.", "Toute personne inscrite peut écrire à n’importe quel État. L’État qui a proposé l’inscription répond. Pour enregistrer une demande, ouvrez l’inscription sur la liste commune.";
    entry: "Entry", "Inscription";
    stands: "How it stands", "Situation";
    due: "Answer due by the end of", "Réponse attendue avant la fin du";
    answers: "Who answers", "Qui répond";
    registered_by: "registered by {}", "enregistrée par {}";
    task: "Answer the request to take {} off the list", "Répondre à la demande de radiation de {}";
    held_back: "The request to take {} off the list has not reached {}", "La demande de radiation de {} n’est pas parvenue à cet État : {}";
    held_back_note: "Your ministry’s rules do not let that state see your answers and requests. Your policy officer can allow them.", "Les règles de votre ministère ne permettent pas à cet État de voir vos réponses et vos demandes. Votre responsable des règles peut les autoriser.";
    not_sent: "not sent yet", "pas encore transmise";
    waiting: "waits for an answer", "attend une réponse";
    tabled: "before all states", "soumise à tous les États";
    refused: "refused", "refusée";
    left_list: "the entry left the list", "l’inscription a été retirée";
} }

/// The requests that this ministry must answer, and those that its own rules keep from the state that must.
async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    // Recipients have no list.
    if visit.person.role != Role::Operator || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let requests = requests(visit).await?;
    Ok(join_all(requests.into_iter().map(|request| task(visit, request))).await.into_iter().flatten().collect())
}

async fn task(visit: &Visit, request: DelistingRequest) -> Option<Task> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (text, note) = if is_to_answer(visit, &request) {
        let text = fill(words.task, &[&name_of(visit, &request.entry).await]);
        (text, fill(words.registered_by, &[language.member(&request.member)]))
    } else if is_held_back(visit, &request).await {
        let text = fill(words.held_back, &[&name_of(visit, &request.entry).await, language.member(&request.proposer)]);
        (text, words.held_back_note.to_owned())
    } else {
        return None;
    };
    // The end of the day in the reader's time zone, so that every page names the same day.
    let next_day = request.due.parse::<Date>().and_then(Date::tomorrow);
    let due = next_day.and_then(|day| day.to_zoned_datetime(TimeZone::system())).ok().map(|end| end.timestamp());
    Some(Task { text, to: format!("/requests/{}", request.id), note, due, banner: request.banner })
}

/// Whether two people decided to send it, and the ministry's rules do not let the proposer see it.
async fn is_held_back(visit: &Visit, request: &DelistingRequest) -> bool {
    if request.state != "not_sent" {
        return false;
    }
    let record = visit.node().records().get_record(v1::GetRecordRequest { id: request.id.clone() }).await;
    record.is_ok_and(|record| record.get_ref().shares.iter().any(|share| share.party == request.proposer))
}

#[derive(Template)]
#[template(path = "requests/list.html")]
struct List {
    words: &'static Words,
    requests: Table,
    pages: NextPage,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (requests, pages) = visit.part_of(requests(visit).await?);
    let names = join_all(requests.iter().map(|request| name_of(visit, &request.entry))).await;
    let rows = requests.iter().zip(names).map(|(request, name)| {
        let registered = fill(words.registered_by, &[language.member(&request.member)]);
        vec![
            Cell::link(name, format!("/requests/{}", request.id)).note(registered),
            standing(language, request),
            language.written_date(&request.due).into(),
            language.member(&request.proposer).into(),
        ]
    });
    let columns = [words.entry, words.stands, words.due, words.answers];
    let marking = HighestMarking::of(requests.iter().map(|request| request.banner.as_str()));
    let page = List { words, requests: Table::new(language, words.by_due, &columns, rows.collect()), pages };
    PageContent::new(words.title, marking, &page)
}

/// The requests that this person may see, the earliest deadline first.
async fn requests(visit: &Visit) -> Result<Vec<DelistingRequest>, Problem> {
    let request = v1::ListDelistingRequestsRequest::default();
    let answer = visit.node().delistings().list_delisting_requests(request).await?.into_inner();
    Ok(answer.requests.into_iter().map(DelistingRequest::from).collect())
}

/// The name and number of an entry. Only the number if its text was erased or cannot be read.
async fn name_of(visit: &Visit, entry: &str) -> String {
    match visit.node().list().get_entry(v1::GetEntryRequest { id: entry.to_owned() }).await {
        Ok(found) if !found.get_ref().subject.is_empty() => format!("{} ({entry})", found.get_ref().subject),
        _ => entry.to_owned(),
    }
}

fn is_to_answer(visit: &Visit, request: &DelistingRequest) -> bool {
    request.state == "waiting" && request.proposer == visit.person.member.as_str()
}

/// The state of a request, as a tag.
fn standing(language: Language, request: &DelistingRequest) -> Cell {
    let words = Words::of(language);
    match request.state.as_str() {
        "not_sent" => Cell::tag(words.not_sent, Tone::Waiting),
        "waiting" => Cell::tag(words.waiting, Tone::Waiting),
        "tabled" => Cell::tag(words.tabled, Tone::Calm),
        "refused" => Cell::tag(words.refused, Tone::Alarm),
        _ => Cell::tag(words.left_list, Tone::Calm),
    }
}
