//! Gaps: where the official lists and the agreed list differ, and the forms that close them.

mod actions;
mod batch;
mod describe;
mod dismissed;
mod drafts;
mod list;
mod show;

use std::collections::BTreeSet;
use std::fmt::Display;

use comity_client::answer::{Gap, GapFilter, Gaps};
use comity_client::{GapStep, GapSteps};
use comity_core::list::EntryId;
use comity_core::rpc::Rpc;
use futures::try_join;

use self::batch::Batch;
use crate::language::Language;
use crate::page::Page;
use crate::parts::Search;
use crate::problem::Problem;
use crate::visit::Visit;

pub(super) const PATH: &str = "/proposals/gaps";
/// The names after `?` that select gaps by their kind, by their id and by a programme.
pub(super) const KIND: &str = "kind";
pub(super) const GAP: &str = "gap";
const PROGRAMME: &str = "programme";

pub(super) const PAGES: &[Page] = &[
    Page {
        path: PATH,
        call: Rpc::named("GapService/ListGaps"),
        in_navigation: Some(list::title),
        show: |visit| Box::pin(list::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/gaps/{gap}",
        call: Rpc::named("GapService/DraftGaps"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(show::draft(visit))),
    },
    Batch::Draft.page(Rpc::named("GapService/DraftGaps")),
    Batch::Amend.page(Rpc::named("GapService/DraftGaps")),
    Batch::Attach.page(Rpc::named("GapService/DraftGaps")),
    Batch::Replace.page(Rpc::named("GapService/DraftGaps")),
    Batch::End.page(Rpc::named("SetService/EndMeasures")),
    Batch::Dismiss.page(Rpc::named("GapService/DismissGap")),
    Page {
        path: dismissed::PATH,
        call: Rpc::named("GapService/ListDismissedGaps"),
        in_navigation: None,
        show: |visit| Box::pin(dismissed::list(visit)),
        send: None,
    },
    Page {
        path: "/gaps/dismissed/{gap}",
        call: Rpc::named("GapService/DismissGap"),
        in_navigation: None,
        show: |visit| Box::pin(dismissed::show(visit)),
        send: Some(|visit| Box::pin(dismissed::reopen(visit))),
    },
];

/// The address of a gap's page.
pub(super) fn address_of(gap: &impl Display) -> String {
    format!("{PATH}/{gap}")
}

/// The text and the address of a link to all gaps.
pub(super) fn link(language: Language) -> (String, String) {
    (list::title(language).to_owned(), PATH.to_owned())
}

/// The gaps that the values after `?` select.
pub(super) fn asked(visit: &Visit) -> Result<GapFilter, Problem> {
    fn parsed<T: std::str::FromStr>(text: &str) -> Result<Vec<T>, Problem> {
        [text].into_iter().filter(|it| !it.is_empty()).map(|it| it.parse().map_err(|_| Problem::Missing)).collect()
    }
    Ok(GapFilter {
        ids: parsed(visit.carried(GAP))?,
        kinds: parsed(visit.carried(KIND))?,
        programmes: parsed(visit.asked(PROGRAMME))?,
        name: visit.asked(Search::NAME).to_owned(),
        ..GapFilter::default()
    })
}

/// The gaps that match, each with this state's next step, and what the steps depend on.
pub(super) async fn read(visit: &Visit, filter: &GapFilter) -> Result<(Vec<(Gap, GapStep)>, GapSteps), Problem> {
    let (found, steps) = try_join!(Box::pin(Gaps::all(visit.node(), filter)), Box::pin(GapSteps::get(visit.node())))?;
    let gaps = found.ok_or(Problem::NotMade)?.gaps;
    let next = Vec::from_iter(gaps.iter().map(|gap| steps.of(gap)));
    Ok((gaps.into_iter().zip(next).collect(), steps))
}

/// The entries with one of the [`asked`] gaps that a review or a delisting closes.
pub(super) async fn entries_to_review(visit: &Visit) -> Result<BTreeSet<EntryId>, Problem> {
    let (gaps, _) = read(visit, &asked(visit)?).await?;
    Ok(gaps.into_iter().filter(|(_, step)| *step == GapStep::Review).filter_map(|(gap, _)| gap.entry).collect())
}
