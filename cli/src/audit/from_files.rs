//! Searches bundles and archives instead of a node's log. Each file is verified before any of it is shown.

use std::ops::ControlFlow;

use comity_client::accesses::{LoggedAccess, search};
use comity_client::bundle::{self, Trust};

use super::filter::Filter;
use super::trust::{TrustOptions, unproven};
use crate::failure::Failure;
use crate::session::Session;

/// Passes the matching accesses in the filter's files to `take`, in order, until it breaks.
pub(super) async fn walk_files<T>(session: &mut Session<'_>, filter: &Filter, mut take: T) -> Result<(), Failure>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    let node = session.node().await?;
    let (trust, wanted) = (Trust::of_genesis(&node), filter.at(&node)?);
    drop(node);
    for path in &filter.time.files {
        let what = path.display().to_string();
        // INVARIANT: nothing of an invalid file is shown. It may be too large for memory, so it is read twice.
        let verified = bundle::verify(path, &trust, Vec::new(), |_| {}).map_err(|problem| unproven(&what, &problem))?;
        TrustOptions::default().expect_witnesses(
            &what,
            &verified.attested,
            "comity audit export again, when its peers have cosigned",
        )?;
        let ended = search(path, &wanted, |access| match take(session, access) {
            Ok(flow) => flow.map_break(Ok),
            Err(failure) => ControlFlow::Break(Err(failure)),
        });
        if let ControlFlow::Break(result) = ended.map_err(|problem| unproven(&what, &problem))? {
            return result;
        }
    }
    Ok(())
}
