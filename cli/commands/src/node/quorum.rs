//! The lines about reachable nodes and agreement in `node status` and `list status`.

use comity_client::answer::Quorum;
use comity_offline::page::Page;

use crate::input::time_argument;

pub(crate) fn add_lines(page: &mut Page, quorum: Option<&Quorum>) {
    let Some(Quorum { nodes, reachable, needed_to_decide, needed_to_agree, last_agreed, stalled }) = quorum else {
        return;
    };
    page.field(
        "nodes",
        format!("{reachable} of {nodes} reachable; needed: {needed_to_decide} to decide, {needed_to_agree} to publish"),
    );
    match (stalled, last_agreed.map(time_argument::local_instant)) {
        (true, Some(at)) => {
            page.field("NOT CONFIRMED", format!("nothing has been confirmed for publication since {at}"))
        }
        (true, None) => page.field("NOT CONFIRMED", "nothing has been confirmed for publication yet"),
        (false, at) => page.field("last confirmed", at.unwrap_or_default()),
    }
}
