//! Has the node log the pages that the console refuses by itself. The node logs its own refusals.

use comity_client::answer::PageRefusal;

use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// `page` is the pattern of the address.
pub(crate) async fn record(context: &RequestContext, page: &str, problem: &Problem) {
    let refusal = match problem {
        Problem::OtherRole => PageRefusal::OtherRole,
        Problem::Missing => PageRefusal::NotFound,
        Problem::OldForm => PageRefusal::FormNotOwn,
        _ => return,
    };
    // The page is refused in any case, also if the node cannot be told.
    let _ = Box::pin(refusal.report(context.node(), page, context.ids.values().cloned().collect())).await;
}
