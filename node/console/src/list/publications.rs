//! Reads what the members have published about an entry.

use comity_client::answer::{PublicLeaf, Publication};
use comity_core::list::EntryId;

use crate::messages::problem::Problem;
use crate::messages::unverified;
use crate::server::request_context::RequestContext;

/// How many publications about one entry are shown.
const LEAVES_MAX: usize = 1_000;

/// The publications about an entry, the oldest first.
pub(crate) async fn publications(context: &RequestContext, entry: &EntryId) -> Result<Vec<Publication>, Problem> {
    let leaves = PublicLeaf::list(context.node(), Some(entry), LEAVES_MAX).await?;
    let parsed = leaves.into_iter().map(PublicLeaf::parse).collect::<Result<_, _>>();
    parsed.map_err(|error| Problem::NotProved(unverified::invalid_publication(context.language, &error)))
}
