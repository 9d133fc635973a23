//! Requests that need the approval of a second person.

mod about;
mod batch;
mod batch_decision;
pub(crate) mod cautions;
mod consequence;
mod content;
mod correction;
mod decide;
mod decision;
mod documents;
pub(super) mod dossier;
mod endings;
pub(super) mod item_words;
mod items;
mod measures;
mod names;
pub(super) mod outcome;
mod policies;
mod questions;
mod recall;
mod show;
mod stated;
pub(super) mod status;
mod widening;
mod withheld;
mod words;

use askama::Template;
use comity_client::answer::{Approval, ApprovalFilter};
use comity_core::messages::rpc::Rpc;

use self::status::state;
use self::words::Words;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/approvals",
        call: Rpc::named("ApprovalService/ListApprovals"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/approvals/{id}",
        call: Rpc::named("ApprovalService/GetApproval"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(decide::decide(context))),
    },
    Page {
        path: "/approvals/{id}/items",
        call: Rpc::named("SetService/ListApprovalItems"),
        in_navigation: None,
        show: |context| Box::pin(items::show(context)),
        send: Some(|context| Box::pin(items::strike(context))),
    },
];

/// How many the list reads at once. It sorts and filters those.
const PAGE_SIZE: usize = 400;
/// The name after `?` of the position where older approvals begin.
const OLDER: &str = "older";

#[derive(Template)]
#[template(path = "approvals/list.html")]
struct List {
    listing: Listing,
    /// The address of the older approvals. Empty if there are none.
    older: String,
    older_text: &'static str,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let filter = ApprovalFilter { decided: true, about: None };
    let (approvals, token) = Approval::page(context.node(), &filter, PAGE_SIZE, context.query_value(OLDER)).await?;
    let marking = HighestMarking::of_approvals(&approvals);
    let titles = context.approval_sentences(&approvals).await;
    let rows = approvals.iter().zip(titles).map(|(approval, title)| {
        vec![
            Cell::link(title, format!("/approvals/{}", approval.id)),
            state(language, approval),
            context.colleague(&approval.author.to_string()).into(),
            language.time(approval.create_time).into(),
        ]
    });
    let columns = [words.what, words.state, words.asked_by, words.asked];
    let listing = context.listing(Table::new(language, words.newest, &columns, rows.collect()));
    let older = if token.is_empty() { token } else { address("/approvals", [(OLDER, token.as_str())]) };
    PageContent::new(words.title, marking, &List { listing, older, older_text: words.older })
}
