//! News: what partners have sent and what the states have decided in the last 14 days.

mod sentence;

use askama::Template;
use comity_client::answer::{News, NewsLine, Titles};
use comity_core::messages::news::NewsKind;
use comity_core::messages::rpc::Rpc;
use comity_core::values::code::{Code as _, RawCode};
use comity_core::{RecordKind, Role};

use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/news",
    call: Rpc::named("CaseService/GetNews"),
    in_navigation: Some(|language| Words::of(language).title),
    show: |context| Box::pin(show(context)),
    send: None,
}];

texts! { pub(super) struct Words {
    title: "News", "Actualités";
    caption: "News from the last 14 days", "Actualités des 14 derniers jours";
    what: "Event", "Événement";
    when: "Date", "Date";
    tabled: "tabled on {}", "dépôt le {}";
    first_received: "{} (first received on {})", "{} (première réception le {})";
    nothing: "There has been no news in the last 14 days.", "Aucune actualité au cours des 14 derniers jours.";
    all: "View all news", "Voir toutes les actualités";
    incomplete: "There is more news than can be shown. Older items are left out, and some totals may be too low.", "Les actualités sont trop nombreuses pour être toutes affichées. Les plus anciennes sont omises et certains totaux peuvent être sous-estimés.";
} }

/// How many lines the start page shows.
const LATEST_MAX: u16 = 8;
const LINES_MAX: u16 = 1_000;

/// News in words.
pub(super) struct Headlines {
    pub(super) words: &'static Words,
    /// Each with its date.
    pub(super) lines: Vec<(Cell, String)>,
    pub(super) is_incomplete: bool,
    pub(super) marking: HighestMarking,
}

impl Headlines {
    /// `None` for a role that has no news.
    pub(super) async fn latest(context: &RequestContext) -> Result<Option<Self>, Problem> {
        if !matches!(context.person.role, Role::Operator | Role::Approver) {
            return Ok(None);
        }
        let news = News::get(context.node(), None, None, LATEST_MAX).await?;
        Ok(Some(Self::of(context, news).await?))
    }

    async fn of(context: &RequestContext, news: News) -> Result<Self, Problem> {
        let (language, words) = (context.language, Words::of(context.language));
        let has_no_name = |line: &&NewsLine| line.subject.is_empty() && line.kind != NewsKind::Unavailable;
        let named = news.lines.iter().filter(|line| line.count == 1).filter(has_no_name);
        let has_title = |kind| matches!(kind, RecordKind::Proposal | RecordKind::Incident | RecordKind::Evidence);
        let ids: Vec<_> = named
            .filter_map(|line| line.record.filter(|id| has_title(id.kind()) || line.kind == NewsKind::InquiryReplied))
            .collect();
        let titles = Titles::get(context.node(), ids).await?;
        let line = |line: &NewsLine| {
            let time = if line.has_list_time() { language.day_of(line.time) } else { language.time(line.time) };
            let when = match line.first_receive_time.filter(|_| line.count == 1) {
                Some(first) => fill(words.first_received, &[&time, &language.time(Some(first))]),
                None if line.ballot.is_some() => fill(words.tabled, &[&time]),
                None => time,
            };
            (sentence::link(language, line, &titles), when)
        };
        Ok(Self {
            words,
            lines: news.lines.iter().map(line).collect(),
            is_incomplete: news.is_incomplete,
            marking: HighestMarking::of(titles.banners()),
        })
    }
}

#[derive(Template)]
#[template(path = "news.html")]
struct List {
    notice: &'static str,
    listing: Listing,
}

/// With `kind` and `state`: the events that one line stands for.
async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let kind = NewsKind::from_raw(&RawCode::new(context.query_value("kind")));
    let news = News::get(context.node(), kind, context.query_value("state").parse().ok(), LINES_MAX).await?;
    let is_cut = news.is_incomplete || news.lines.len() >= usize::from(LINES_MAX);
    let notice = if is_cut { words.incomplete } else { "" };
    let headlines = Headlines::of(context, news).await?;
    let rows = headlines.lines.into_iter().map(|(what, when)| vec![what, Cell::from(when)]);
    let listing = context.listing(Table::new(language, words.caption, &[words.what, words.when], rows.collect()));
    PageContent::new(words.title, headlines.marking, &List { notice, listing })
}
