//! The page with the form for one partner's policy.

use super::blocked::BlockedAnswers;
use super::form;
use super::policy::{PartnerPolicy, ensure_officer};
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Choose what {} may see", "Définir la politique de partage pour {}";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let language = context.language;
    let current = PartnerPolicy::of(context).await?;
    let blocked = BlockedAnswers::to(context, current.party).await?;
    let mut page = form::offer(context, current.kind.chosen());
    page.hand_written = current.hand_written();
    page.advice = blocked.advice(language);
    let title = fill(Words::of(language).title, &[&language.the(current.party.as_str())]);
    Ok(PageContent::new(title, blocked.marking(), &page)?.breadcrumbs(current.breadcrumbs(language)))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let current = PartnerPolicy::of(context).await?;
    Ok(Done::go_on(form::address_of(&format!("{}/preview", current.address()), &form::chosen_access(context)?)))
}
