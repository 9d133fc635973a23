//! `comity import retire` and `comity import remind`.

use comity_client::answer::Snapshot;
use comity_core::counted;
use comity_core::subjects::subject::Slug;
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

pub(super) async fn update(
    list: &Slug,
    is_retired: Option<bool>,
    max_age_days: Option<u32>,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    let (node, asked) = (session.node().await?, CallContext::about(format!("list {list}"), "comity import lists"));
    let view = Snapshot::update(&node, list, is_retired, max_age_days).await.map_err(|error| asked.refused(error))?;
    session.output.show(&view, |_| match view.status.as_ref().filter(|status| !status.is_retired) {
        Some(status) => format!("{list}  in use: an import is due after {}", counted(status.max_age_days, "day")),
        None => format!("{list}  retired: it asks for no measure, and keeps none alive"),
    })?;
    if is_retired.is_some() {
        session.output.note("next:  comity gaps");
    }
    Ok(())
}
