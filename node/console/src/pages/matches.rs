//! Matches: the pairs of records that may be about one subject, and the decisions on them.

mod pair;
mod words;

use comity_client::UndecidedPairs;
use comity_client::answer::MatchDecision;
use comity_core::Role;
use comity_core::messages::rpc::Rpc;

use self::words::{Words, decision_cells, support};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Table};
use crate::messages::problem::Problem;
use crate::pages::list_work::{ListingsPage, MATCHES_PATH, PAIR_PATH, Sections, pair_address};
use crate::records::case::source_record;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: MATCHES_PATH,
        call: Rpc::named("MatchService/ListCandidates"),
        in_navigation: Some(|language| Sections::of(language).matches),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: PAIR_PATH,
        call: Rpc::named("MatchService/DecideMatch"),
        in_navigation: None,
        show: |context| Box::pin(pair::show(context)),
        send: Some(|context| Box::pin(pair::send(context))),
    },
];

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (undecided, decisions) =
        (UndecidedPairs::get(context.node()).await?, MatchDecision::all(context.node()).await?);
    let to = |a, b| if context.person.role == Role::Operator { pair_address(a, b) } else { String::new() };
    let pairs = undecided.all().map(|pair| {
        vec![
            Cell::link(&pair.name_a, to(&pair.a, &pair.b)).note(source_record(language, &pair.a)),
            Cell::from(&pair.name_b).note(source_record(language, &pair.b)),
            support(language, pair.support),
        ]
    });
    let pairs = Table::new(language, words.undecided, &[words.first, words.second, words.evidence], pairs.collect());
    let rows = decisions.iter().map(|it| {
        let ([a, b], [what, when]) =
            ([&it.a, &it.b].map(|it| source_record(language, it)), decision_cells(context, it));
        vec![Cell::link(a, to(&it.a, &it.b)), b.into(), what, when]
    });
    let columns = [words.first, words.second, words.decision, words.when];
    let decisions = context.named_listing("decisions", Table::new(language, words.decisions, &columns, rows.collect()));
    let page = ListingsPage::new(context, words.intro, vec![context.listing(pairs), decisions]);
    let more = (undecided.all().len() >= UndecidedPairs::MAX.into()).then_some(words.more);
    Ok(PageContent::new(Sections::of(language).matches, HighestMarking::default(), &page)?.cautions(more))
}
