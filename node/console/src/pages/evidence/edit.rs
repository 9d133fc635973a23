//! Edits an own evidence reference by its task list.

use crate::layout::page::{Done, PageContent};
use crate::messages::problem::Problem;
use crate::pages::editor::step_page::StepPage;
use crate::pages::editor::task_list;
use crate::pages::record_page::own_evidence;
use crate::server::request_context::RequestContext;

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (record, evidence) = own_evidence(context).await?;
    let content = match StepPage::open(context, &record, &*evidence).await? {
        Some(page) => page.show()?,
        None => task_list::show(context, &record, &*evidence, Vec::new(), Vec::new())?,
    };
    content.with_undecided(context, &record.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (record, evidence) = own_evidence(context).await?;
    let page = StepPage::open(context, &record, &*evidence).await?.ok_or(Problem::Missing)?;
    Box::pin(page.save(page.read()?)).await
}
