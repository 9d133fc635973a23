//! Proposals: writing, showing, sharing, and tabling them.

mod conversation;
mod edit;
mod evidence;
mod form;
mod further;
mod gaps;
mod lines;
mod official;
mod preview;
mod read;
mod record;
mod reference;
mod share;
mod show;
mod status;
mod table;
mod words;

use askama::Template;
use comity_client::answer::{DelistingRequest, ProposalStatus, Record, RecordFilter, RecordState};
use comity_core::document::{Stance, Title};
use comity_core::rpc::Rpc;
use comity_core::{RecordKind, Role};
use futures::try_join;

use self::record::names;
use self::status::status_cell;
use self::words::Words;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Search, Table};
use crate::problem::Problem;
use crate::texts::fill;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[
    Page {
        path: "/proposals",
        call: Rpc::named("RecordService/ListRecords"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/proposals/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(edit::show_new(visit)),
        send: Some(|visit| Box::pin(edit::create(visit))),
    },
    Page {
        path: "/proposals/gaps",
        call: Rpc::named("GapService/ListGaps"),
        in_navigation: None,
        show: |visit| Box::pin(gaps::list(visit)),
        send: None,
    },
    Page {
        path: "/proposals/gaps/{gap}",
        call: Rpc::named("GapService/DraftGaps"),
        in_navigation: None,
        show: |visit| Box::pin(gaps::show(visit)),
        send: Some(|visit| Box::pin(gaps::draft(visit))),
    },
    Page {
        path: "/proposals/official",
        call: Rpc::named("MatchService/ListSubjects"),
        in_navigation: None,
        show: |visit| Box::pin(official::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(edit::show(visit)),
        send: Some(|visit| Box::pin(edit::replace(visit))),
    },
    Page {
        path: "/proposals/{id}/preview",
        call: Rpc::named("RecordService/PreviewShare"),
        in_navigation: None,
        show: |visit| Box::pin(preview::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/evidence",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(evidence::show(visit)),
        send: Some(|visit| Box::pin(evidence::send(visit))),
    },
    Page {
        path: "/evidence/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |visit| Box::pin(reference::show(visit)),
        send: Some(|visit| Box::pin(reference::send(visit))),
    },
    Page {
        path: "/proposals/{id}/say",
        call: Rpc::named("RecordService/GiveOpinion"),
        in_navigation: None,
        show: |visit| Box::pin(conversation::show(visit)),
        send: Some(|visit| Box::pin(conversation::send(visit))),
    },
    Page {
        path: "/proposals/{id}/share",
        call: Rpc::named("RecordService/ShareRecords"),
        in_navigation: None,
        show: |visit| Box::pin(share::show(visit)),
        send: Some(|visit| Box::pin(share::send(visit))),
    },
    Page {
        path: "/proposals/{id}/lay",
        call: Rpc::named("RecordService/TableProposal"),
        in_navigation: None,
        show: |visit| Box::pin(table::show(visit)),
        send: Some(|visit| Box::pin(table::send(visit))),
    },
];

/// How many drafts the start page shows.
const TASKS_MAX: usize = 50;
/// How many opinions are searched for questions, and how many questions the start page shows.
const OPINIONS_MAX: usize = 200;
const QUESTIONS_MAX: usize = 20;
/// How many proposals a page of the list has.
const ROWS: usize = 50;

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Operator {
        return Ok(Vec::new());
    }
    let filter = RecordFilter { state: Some(RecordState::Draft), ..RecordFilter::of_kind(RecordKind::Proposal) };
    let drafts = async { Ok::<_, Problem>(Record::list(visit.node(), &filter, TASKS_MAX).await?.0) };
    let (drafts, mut tasks, gaps) = try_join!(drafts, questions(visit), gaps::waiting(visit))?;
    let words = Words::of(visit.language);
    tasks.extend(drafts.into_iter().map(|draft| Task {
        text: fill(words.finish, &[&visit.language.record_title(&draft)]),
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
    let (opinions, _) = Record::list(visit.node(), &RecordFilter::of_kind(RecordKind::Opinion), OPINIONS_MAX).await?;
    let is_own = |record: &Record| record.originator == visit.person.member;
    let is_answered = |question: &Record| {
        let mut later = opinions.iter().filter(|it| {
            is_own(it)
                && matches!(it.title.code, Some(Title::Opinion { .. }))
                && it.about == question.about
                && it.write_time() > question.write_time()
        });
        // An answer counts only if it was shared with the partner that asked.
        later.any(|answer| answer.all_shares.iter().any(|share| share.party == question.originator))
    };
    let is_question =
        |it: &&Record| !is_own(it) && matches!(it.title.code, Some(Title::Opinion { stance: Stance::Question, .. }));
    let mut open: Vec<_> = opinions.iter().filter(is_question).filter(|question| !is_answered(question)).collect();
    if !open.is_empty() && visit.node().row().voting {
        // A released node lists delisting requests as questions. They have tasks of their own.
        let requests = DelistingRequest::all(visit.node()).await?;
        open.retain(|question| requests.iter().all(|request| request.id != question.id));
    }
    let mut tasks: Vec<Task> = Vec::new();
    for question in open.into_iter().take(QUESTIONS_MAX) {
        let Some(about) = question.about else { continue };
        let to = format!("/proposals/{about}#questions");
        if tasks.iter().any(|task| task.to == to) {
            continue;
        }
        // Questions about proposals that were withdrawn, or that this person may not see, are left out.
        if let Ok(proposal) = Record::get(visit.node(), about).await {
            tasks.push(Task {
                text: fill(
                    words.answer,
                    &[language.member(question.originator.as_str()), &language.record_title(&proposal)],
                ),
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
    let title = visit.asked(Search::NAME).to_owned();
    let filter = RecordFilter { title, ..RecordFilter::of_kind(RecordKind::Proposal) };
    let (records, token) = Record::page(visit.node(), &filter, ROWS, visit.asked(NextPage::TOKEN)).await?;
    let statuses = ProposalStatus::of_all(visit.node(), &records).await?;
    let rows = records.iter().zip(&statuses).map(|(record, status)| {
        let title = language.record_title(record);
        let title = if title.is_empty() { words.no_title } else { &title };
        let shared = names(language, &record.shared_with);
        vec![
            Cell::link(title, format!("/proposals/{}", record.id)).note(&record.banner),
            status_cell(language, record, status),
            if shared.is_empty() { words.nobody.into() } else { shared.into() },
            language.time(record.update_time).into(),
        ]
    });
    let columns = [words.what, words.status, words.shared, words.changed];
    let page = List {
        new: beginnings(visit),
        search: visit.search(words.search, words.search_hint),
        proposals: Table::new(language, words.all, &columns, rows.collect()),
        pages: visit.next_page(&token),
    };
    PageContent::new(words.title, HighestMarking::of(records.iter().map(|record| record.banner.as_str())), &page)
}
