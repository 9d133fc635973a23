//! Proposals: writing, showing, sharing, and laying them before all states.

pub(super) mod common_words;
mod conversation;
mod edit;
mod evidence;
mod form;
mod further;
mod gaps;
mod lay;
mod lines;
mod official;
mod preview;
mod read;
mod record;
mod reference;
mod share;
mod show;
mod words;

use askama::Template;
use comity_client::answer::Record;
use comity_core::Role;
use comity_core::document::Stance;
use comity_proto::v1;
use futures::try_join;

use self::record::state;
use self::words::Words;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Search, Table};
use crate::problem::Problem;
use crate::texts::fill;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const READERS: &[Role] = &[Role::Operator, Role::Approver];
const OPERATORS: &[Role] = &[Role::Operator];

const PAGES: &[Page] = &[
    Page {
        path: "/proposals",
        roles: READERS,
        call: "RecordService/ListRecords",
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/proposals/new",
        roles: OPERATORS,
        call: "RecordService/CreateRecord",
        in_navigation: None,
        show: |visit| Box::pin(edit::show_new(visit)),
        send: Some(|visit| Box::pin(edit::create(visit))),
    },
    Page {
        path: "/proposals/gaps",
        roles: READERS,
        call: "GapService/ListGaps",
        in_navigation: None,
        show: |visit| Box::pin(gaps::list(visit)),
        send: None,
    },
    Page {
        path: "/proposals/gaps/{gap}",
        roles: OPERATORS,
        call: "GapService/DraftGaps",
        in_navigation: None,
        show: |visit| Box::pin(gaps::show(visit)),
        send: Some(|visit| Box::pin(gaps::draft(visit))),
    },
    Page {
        path: "/proposals/official",
        roles: READERS,
        call: "MatchService/ListSubjects",
        in_navigation: None,
        show: |visit| Box::pin(official::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}",
        roles: READERS,
        call: "RecordService/GetRecord",
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/edit",
        roles: OPERATORS,
        call: "RecordService/UpdateRecord",
        in_navigation: None,
        show: |visit| Box::pin(edit::show(visit)),
        send: Some(|visit| Box::pin(edit::replace(visit))),
    },
    Page {
        path: "/proposals/{id}/preview",
        roles: OPERATORS,
        call: "RecordService/PreviewShare",
        in_navigation: None,
        show: |visit| Box::pin(preview::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/evidence",
        roles: OPERATORS,
        call: "RecordService/CreateRecord",
        in_navigation: None,
        show: |visit| Box::pin(evidence::show(visit)),
        send: Some(|visit| Box::pin(evidence::send(visit))),
    },
    Page {
        path: "/evidence/{id}",
        roles: READERS,
        call: "RecordService/GetRecord",
        in_navigation: None,
        show: |visit| Box::pin(reference::show(visit)),
        send: Some(|visit| Box::pin(reference::send(visit))),
    },
    Page {
        path: "/proposals/{id}/say",
        roles: OPERATORS,
        call: "RecordService/GiveOpinion",
        in_navigation: None,
        show: |visit| Box::pin(conversation::show(visit)),
        send: Some(|visit| Box::pin(conversation::send(visit))),
    },
    Page {
        path: "/proposals/{id}/share",
        roles: OPERATORS,
        call: "RecordService/ShareRecords",
        in_navigation: None,
        show: |visit| Box::pin(share::show(visit)),
        send: Some(|visit| Box::pin(share::send(visit))),
    },
    Page {
        path: "/proposals/{id}/lay",
        roles: OPERATORS,
        call: "RecordService/TableProposal",
        in_navigation: None,
        show: |visit| Box::pin(lay::show(visit)),
        send: Some(|visit| Box::pin(lay::send(visit))),
    },
];

/// How many drafts the start page shows.
const TASKS_MAX: i32 = 50;
/// How many opinions are searched for questions, and how many questions the start page shows.
const OPINIONS_MAX: i32 = 200;
const QUESTIONS_MAX: usize = 20;

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Operator {
        return Ok(Vec::new());
    }
    let request = v1::ListRecordsRequest {
        page_size: TASKS_MAX,
        kind: v1::RecordKind::Proposal.into(),
        state: v1::RecordState::Draft.into(),
        ..Default::default()
    };
    let drafts = async { Ok::<_, Problem>(Record::page(visit.node(), request).await?.0) };
    let (drafts, mut tasks, gaps) = try_join!(drafts, questions(visit), gaps::waiting(visit))?;
    let words = Words::of(visit.language);
    tasks.extend(drafts.into_iter().map(|draft| Task {
        text: fill(words.finish, &[&draft.title]),
        to: format!("/proposals/{}", draft.id),
        note: visit.language.person(&draft.author),
        due: None,
        banner: draft.banner,
    }));
    tasks.extend(gaps);
    Ok(tasks)
}

/// One task for each own proposal with an unanswered question of a partner.
async fn questions(visit: &Visit) -> Result<Vec<Task>, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let request =
        v1::ListRecordsRequest { page_size: OPINIONS_MAX, kind: v1::RecordKind::Opinion.into(), ..Default::default() };
    let (opinions, _) = Record::page(visit.node(), request).await?;
    let is_own = |record: &Record| record.originator == visit.person.member.as_str();
    let is_answered = |question: &Record| {
        let mut later = opinions
            .iter()
            .filter(|it| is_own(it) && it.about == question.about && it.write_time() > question.write_time());
        // An answer counts only if it was shared with the partner that asked.
        later.any(|answer| answer.all_shares.iter().any(|share| share.party == question.originator))
    };
    // The title of an opinion from the node is its stance and its proposal.
    let is_question = |it: &&Record| !is_own(it) && it.title.starts_with(Stance::Question.as_str());
    let mut open: Vec<_> = opinions.iter().filter(is_question).filter(|question| !is_answered(question)).collect();
    if !open.is_empty() && visit.node().row().voting {
        // Requests for delisting come as questions, and have tasks of their own.
        let request = v1::ListDelistingRequestsRequest::default();
        let requests = visit.node().delistings().list_delisting_requests(request).await?.into_inner().requests;
        open.retain(|question| requests.iter().all(|request| request.id != question.id));
    }
    let mut tasks: Vec<Task> = Vec::new();
    for question in open.into_iter().take(QUESTIONS_MAX) {
        let to = format!("/proposals/{}#questions", question.about);
        if tasks.iter().any(|task| task.to == to) {
            continue;
        }
        // Questions about proposals that were withdrawn, or that this person may not see, are left out.
        if let Ok(proposal) = Record::get(visit.node(), &question.about).await {
            tasks.push(Task {
                text: fill(words.answer, &[language.member(&question.originator), &proposal.title]),
                to,
                note: language.time(question.update_time),
                due: None,
                banner: proposal.banner,
            });
        }
    }
    Ok(tasks)
}

#[derive(Template)]
#[template(path = "proposals/list.html")]
struct List {
    new: Vec<Cell>,
    search: Search,
    proposals: Table,
    pages: NextPage,
}

/// The links for starting a new proposal.
fn beginnings(visit: &Visit) -> Vec<Cell> {
    let words = Words::of(visit.language);
    let new = (visit.person.role == Role::Operator).then_some((words.new, "/proposals/new"));
    // Recipients have no list.
    let lists = [(words.gaps, "/proposals/gaps"), (words.official, "/proposals/official")];
    let lists = lists.into_iter().filter(|_| visit.node().row().voting);
    new.into_iter().chain(lists).map(|(text, to)| Cell::link(text, to)).collect()
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let request = v1::ListRecordsRequest {
        page_size: 50,
        page_token: visit.asked(NextPage::TOKEN).to_owned(),
        kind: v1::RecordKind::Proposal.into(),
        title: visit.asked(Search::NAME).to_owned(),
        ..Default::default()
    };
    let (records, token) = Record::page(visit.node(), request).await?;
    let rows = records.iter().map(|record| {
        let title = if record.title.is_empty() { words.no_title } else { &record.title };
        let shared = record.shared_with.iter().map(|party| language.member(party)).collect::<Vec<_>>().join(", ");
        vec![
            Cell::link(title, format!("/proposals/{}", record.id)).note(&record.banner),
            state(language, record),
            if shared.is_empty() { words.nobody.into() } else { shared.into() },
            language.time(record.update_time).into(),
        ]
    });
    let columns = [words.what, words.state, words.shared, words.changed];
    let page = List {
        new: beginnings(visit),
        search: visit.search(words.search, words.search_hint),
        proposals: Table::new(language, words.all, &columns, rows.collect()),
        pages: visit.next_page(&token),
    };
    PageContent::new(words.title, HighestMarking::of(records.iter().map(|record| record.banner.as_str())), &page)
}
