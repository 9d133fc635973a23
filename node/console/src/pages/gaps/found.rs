//! Reads the gaps that an address selects, each with its next step.

use std::collections::BTreeSet;

use comity_client::answer::{Gap, GapFilter, Gaps};
use comity_client::{GapStep, GapSteps};
use comity_core::list::EntryId;
use futures::try_join;

use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// The names after `?` that select gaps by their kind, by their id and by a programme.
pub(in crate::pages) const KIND: &str = "kind";
pub(in crate::pages) const GAP: &str = "gap";
/// That of a gap with whose change the others are equal.
pub(super) const LIKE: &str = "like";
pub(super) const PROGRAMME: &str = "programme";

/// The gaps that the values after `?` select.
pub(in crate::pages) fn requested_filter(context: &RequestContext) -> Result<GapFilter, Problem> {
    fn parsed<T: std::str::FromStr>(text: &str) -> Result<Vec<T>, Problem> {
        [text].into_iter().filter(|it| !it.is_empty()).map(|it| it.parse().map_err(|_| Problem::Missing)).collect()
    }
    Ok(GapFilter {
        ids: parsed(context.carried(GAP))?,
        kinds: parsed(context.carried(KIND))?,
        programmes: parsed(context.query_value(PROGRAMME))?,
        name: context.searched().to_owned(),
        ..GapFilter::default()
    })
}

/// The gaps that match, each with this state's next step, and what the steps depend on.
pub(in crate::pages) async fn read(
    context: &RequestContext,
    filter: &GapFilter,
) -> Result<(Vec<(Gap, GapStep)>, GapSteps), Problem> {
    let (found, steps) =
        try_join!(Box::pin(Gaps::all(context.node(), filter)), Box::pin(GapSteps::get(context.node())))?;
    let gaps = found.ok_or(Problem::NotMade)?.gaps;
    let next = Vec::from_iter(gaps.iter().map(|gap| steps.of(gap)));
    Ok((gaps.into_iter().zip(next).collect(), steps))
}

/// The entries with one of the [`requested_filter`] gaps that a review or a delisting closes.
pub(in crate::pages) async fn entries_to_review(context: &RequestContext) -> Result<BTreeSet<EntryId>, Problem> {
    let (gaps, _) = read(context, &requested_filter(context)?).await?;
    Ok(gaps.into_iter().filter(|(_, step)| *step == GapStep::Review).filter_map(|(gap, _)| gap.entry).collect())
}
