//! Closes up to 1,000 gaps in the same way, in two steps at one address: choose, then check and confirm.

use std::collections::BTreeMap;

use comity_client::answer::{Entry, Gap, GapFilter, GapJudgement};
use comity_client::signing::ToSign;
use comity_client::wire::text_or_empty;
use comity_client::{GapStep, by_change};
use comity_core::list::Command;
use comity_core::messages::rpc::Rpc;

use super::batch::{Batch, Words};
use super::found::{self, GAP, KIND, LIKE, PROGRAMME};
use super::{describe, drafts};
use crate::language::texts::fill;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::Confirm;
use crate::messages::problem::Problem;
use crate::pages::batches::report;
use crate::pages::batches::selection::{Check, Choose, IDS, Selection};
use crate::pages::list_work::{GAPS_PATH, gaps_link};
use crate::server::request_context::RequestContext;

pub(super) const fn page(batch: Batch, call: &'static Rpc) -> Page {
    Page {
        path: batch.path(),
        call,
        in_navigation: None,
        show: |context| Box::pin(show(context)),
        send: Some(|context| Box::pin(send(context))),
    }
}

/// The value of a gap's tick. It has the day that was shown, so that no measure ends on one that nobody saw.
fn tick_of(gap: &Gap) -> String {
    format!("{}_{}", gap.id, text_or_empty(gap.since))
}

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (batch, selection) = (Batch::at(context)?, Selection::of(context));
    if selection.is_confirmed {
        return check(context, batch, &selection).await;
    }
    let [title, intro, ..] = batch.texts(context.language);
    let mut gaps = batch.gaps(context, &found::requested_filter(context)?).await?;
    // Remarks and reasons are offered only to somebody who has asked for them, and not among the routine.
    if batch == Batch::Amend && [KIND, GAP, LIKE].iter().all(|name| context.query_value(name).is_empty()) {
        gaps.retain(|(_, step)| *step != GapStep::ReadAndAmend);
    }
    if !context.query_value(LIKE).is_empty() {
        let has_it =
            |group: &Vec<&(Gap, GapStep)>| group.iter().any(|(gap, _)| gap.id.to_string() == context.query_value(LIKE));
        gaps = by_change(&gaps).into_iter().filter(has_it).flatten().cloned().collect();
    }
    if let Some((gap, _)) = gaps.first().filter(|_| !context.query_value(GAP).is_empty()) {
        return check(context, batch, &Selection::only(&tick_of(gap))).await;
    }
    let page = Choose::new(
        context,
        intro,
        describe::table(context, &gaps, |name, gap| name.tick(IDS, tick_of(gap), false)),
        false,
    );
    Ok(PageContent::new(title, HighestMarking::default(), &page)?.breadcrumbs(vec![gaps_link(context.language)]))
}

async fn check(context: &RequestContext, batch: Batch, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let mut gaps = batch.gaps(context, &GapFilter::default()).await?;
    gaps.retain(|(gap, _)| selection.offered.contains(tick_of(gap).as_str()));
    let items = match batch {
        Batch::Draft | Batch::Amend => vec![drafts::tier_field(context)],
        // One typed legal act must not reach the measures of several programmes.
        Batch::Attach | Batch::Replace if gaps.len() > 1 && context.query_value(PROGRAMME).is_empty() => Vec::new(),
        Batch::Attach | Batch::Replace => drafts::measure_fields(context),
        Batch::End => vec![context.field("ended", words.ended).hint(words.ended_hint).into()],
        Batch::Dismiss => vec![context.field("because", words.reason).rows(3).into()],
    };
    let [title, _, sentence, button] = batch.texts(language);
    let table = describe::table(context, &gaps, |name, gap| selection.tick(name, &tick_of(gap)));
    let page = Check::new(context, selection, table, items, Confirm::new(language, sentence, button))
        .keeping(context, PROGRAMME);
    Ok(PageContent::new(title, HighestMarking::default(), &page)?.breadcrumbs(vec![gaps_link(language)]))
}

async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (words, batch, selection) = (Words::of(context.language), Batch::at(context)?, Selection::of(context));
    selection.ensure_fits(context.language)?;
    if !selection.is_confirmed {
        return check(context, batch, &selection).await.map(Done::show);
    }
    let gaps = batch.gaps(context, &GapFilter::default()).await?.into_iter().map(|(gap, _)| gap);
    let gaps = Vec::from_iter(gaps.filter(|gap| selection.ticked.contains(tick_of(gap).as_str())));
    match batch {
        // INVARIANT: no call is made without a gap, because an empty filter selects all of them.
        _ if gaps.is_empty() => Ok(Done::new(GAPS_PATH, words.none_left)),
        _ if gaps.len() < selection.ticked.len() => Err(Problem::field(IDS, words.some_left)),
        Batch::Draft | Batch::Amend | Batch::Attach | Batch::Replace => {
            Box::pin(drafts::create(context, batch, &gaps)).await
        }
        Batch::End => Box::pin(end_measures(context, &gaps)).await,
        Batch::Dismiss => {
            let ids = Vec::from_iter(gaps.iter().map(|gap| gap.id));
            GapJudgement::dismiss_all(context.node(), &ids, context.typed("because")).await?;
            Ok(Done::new(
                GAPS_PATH,
                fill(words.dismissed, &[&ids.len().to_string(), &selection.ticked.len().to_string()]),
            ))
        }
    }
}

async fn end_measures(context: &RequestContext, gaps: &[Gap]) -> Result<Done, Problem> {
    let typed = drafts::typed_date(context, "ended")?;
    let days = BTreeMap::from_iter(gaps.iter().filter_map(|gap| gap.entry.clone().zip(typed.or(gap.since))));
    let mut ends = Vec::new();
    for entry in Entry::several(context.node(), &Vec::from_iter(days.keys().cloned())).await? {
        let Some(day) = days.get(&entry.id) else { continue };
        ends.extend(entry.measures_of(context.person.member).map(|it| (entry.id.clone(), it.id.clone(), *day)));
    }
    let requested = comity_client::answer::measure::end_all(context.node(), &ends).await?;
    let is_asked = |it: &ToSign| {
        let Command::EndMeasure(end) = &it.command else { return false };
        ends.contains(&(end.entry.clone(), end.measure.clone(), end.ended))
    };
    report::requested(context, requested, is_asked).await
}
