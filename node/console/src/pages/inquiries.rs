//! Requests for assistance: the list, and one request with the records that may fit.

mod reply;
pub(super) mod words;
mod write;

use comity_client::answer::{InquiryState, InquiryStatus, Record};
use comity_core::Role;
use comity_core::messages::rpc::Rpc;
use comity_core::records::document::ReadBody;

use self::words::Words;
use super::proposals::share;
use super::record_page::{self, RecordPage, page_of};
use crate::language::texts::fill;
use crate::language::{Language, capitalised};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Fact, Table, Tone};
use crate::messages::problem::Problem;
use crate::records::inquiry_facts::inquiry_facts;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/inquiries",
        call: Rpc::named("InquiryService/ListInquiries"),
        in_navigation: Some(|language| Words::of(language).navigation),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/inquiries/{id}",
        call: Rpc::named("InquiryService/ListFittingRecords"),
        in_navigation: None,
        show: |context| Box::pin(show(context)),
        send: Some(|context| Box::pin(write::send(context))),
    },
    Page {
        path: "/inquiries/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |context| Box::pin(write::show_new(context)),
        send: Some(|context| Box::pin(write::create(context))),
    },
    Page {
        path: "/inquiries/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |context| Box::pin(write::show(context)),
        send: Some(|context| Box::pin(write::replace(context))),
    },
    Page {
        path: "/inquiries/{id}/answer",
        call: Rpc::named("InquiryService/ReplyToInquiry"),
        in_navigation: None,
        show: |context| Box::pin(reply::answer_form(context)),
        send: Some(|context| Box::pin(reply::answer(context))),
    },
    Page {
        path: "/inquiries/{id}/decline",
        call: Rpc::named("InquiryService/ReplyToInquiry"),
        in_navigation: None,
        show: |context| Box::pin(reply::decline_form(context)),
        send: Some(|context| Box::pin(reply::send(context, None))),
    },
];

async fn all(context: &RequestContext) -> Result<Vec<InquiryStatus>, Problem> {
    Ok(InquiryStatus::list(context.node(), None).await?)
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let inquiries = all(context).await?;
    let rows = inquiries.iter().map(|InquiryStatus { record, due, asked }| {
        let replies = asked.values().filter(|it| matches!(it, InquiryState::Answered | InquiryState::Declined)).count();
        let status = match asked.get(&context.person.member) {
            Some(state) => tag(language, *state),
            None if asked.is_empty() => Cell::tag(words.draft, Tone::Neutral),
            None => fill(words.replied, &[&replies.to_string(), &asked.len().to_string()]).into(),
        };
        let from = fill(words.from, &[&language.the(record.originator.as_str())]);
        vec![
            Cell::link(capitalised(&language.record_title(record)), page_of(record)).note(from),
            status,
            Cell::last_day(language, *due, replies < asked.len()),
        ]
    });
    let columns = [words.request, record_page::Words::of(language).status, words.due];
    let listings = vec![context.listing(Table::new(language, words.by_due, &columns, rows.collect()))];
    let marking = HighestMarking::of(inquiries.iter().map(|it| it.record.banner.as_str()));
    let links = Vec::from_iter(
        (context.person.role == Role::Operator).then(|| Cell::link(write::title(language), "/inquiries/new")),
    );
    PageContent::new(words.title, marking, &RecordPage { listings, links, ..RecordPage::default() })
}

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, node, id) =
        (context.language, Words::of(context.language), context.node(), context.parsed_id("id")?);
    let (mut status, fitting) =
        futures::try_join!(InquiryStatus::list(node, Some(id)), InquiryStatus::fitting_records(node, id))?;
    let record = Record::get(node, id).await?;
    let Some(ReadBody::Inquiry(inquiry)) = record.body() else { return Err(Problem::Missing) };
    let asked = status.pop().map(|it| it.asked).unwrap_or_default();
    let mut about = inquiry_facts(language, record.originator, &inquiry, node.row().voting);
    let is_own = record.originator == context.person.member;
    for (party, state) in &asked {
        let (name, count) =
            (language.member(party.as_str()), fitting.iter().filter(|it| it.originator == *party).count());
        let to = format!("{}#listing", address(&context.path, [("tag", name)]));
        let from_it = (is_own && count > 0).then(|| Cell::link(fill(words.from_it, &[&count.to_string()]), to));
        about.extend(Fact::several(name, [tag(language, *state)].into_iter().chain(from_it)));
    }
    let answer = Cell::link(words.answer, format!("/inquiries/{id}/answer"));
    let links = match asked.get(&context.person.member).map(|state| *state == InquiryState::Waiting) {
        _ if context.person.role != Role::Operator || record.is_withdrawn_or_recalled() => Vec::new(),
        Some(true) => vec![answer, Cell::link(words.decline, format!("/inquiries/{id}/decline"))],
        Some(false) => vec![answer],
        None => vec![
            Cell::link(words.edit, format!("/inquiries/{id}/edit")),
            Cell::link(words.withdraw, format!("/records/{id}/withdraw")),
        ],
    };
    let rows = fitting.iter().map(|it| {
        let title = Some(language.record_title(it)).filter(|title| !title.is_empty());
        vec![
            Cell::link(title.unwrap_or_else(|| it.id.to_string()), page_of(it))
                .note(language.term("record", it.kind.as_str())),
            Cell::tag(language.member(it.originator.as_str()), Tone::Neutral),
            Cell::marking(&it.banner),
        ]
    });
    let columns = [record_page::Words::of(language).record, words.originator, words.marking];
    let can_send = is_own && !links.is_empty();
    let mut page = RecordPage {
        warning: if record.is_withdrawn_or_recalled() { words.taken_back } else { "" }.to_owned(),
        about,
        listings: vec![context.listing(Table::new(language, words.fitting, &columns, rows.collect()))],
        note: if is_own { words.own_note } else { words.fitting_note }.to_owned(),
        links,
        ..RecordPage::default()
    };
    if can_send && inquiry.marking.releasable_to.is_empty() {
        words.nobody.clone_into(&mut page.warning);
    } else if can_send && inquiry.marking.releasable_to.iter().any(|party| !record.shared_with.contains(party)) {
        page.form = Box::pin(share::offer(context, &record, &inquiry.marking, &[])).await?;
    }
    let marking = HighestMarking::of(fitting.iter().chain([&record]).map(|it| it.banner.as_str()));
    let content = PageContent::new(capitalised(&language.record_title(&record)), marking, &page)?;
    Box::pin(content.breadcrumbs(vec![(words.title.to_owned(), "/inquiries".to_owned())]).with_undecided(context, id))
        .await
}

fn tag(language: Language, state: InquiryState) -> Cell {
    let words = Words::of(language);
    match state {
        InquiryState::NotSent => Cell::tag(words.not_sent, Tone::Alarm).note(words.not_sent_note),
        InquiryState::Waiting => Cell::tag(words.waiting, Tone::Waiting),
        InquiryState::ReplyNotSent => Cell::tag(words.reply_not_sent, Tone::Alarm).note(words.reply_not_sent_note),
        InquiryState::Declined => Cell::tag(words.declined, Tone::Neutral),
        InquiryState::Answered => Cell::tag(words.answered, Tone::Active),
        InquiryState::Unknown => Cell::tag(record_page::Words::of(language).unknown, Tone::Neutral),
    }
}
