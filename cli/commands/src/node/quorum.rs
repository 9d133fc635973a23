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
        format!("{reachable} of {nodes} reachable; needed: {needed_to_decide} to decide, {needed_to_agree} to agree"),
    );
    match (stalled, last_agreed.map(time_argument::local_instant)) {
        (true, Some(at)) => page.field("NOT AGREED", format!("nothing has been agreed since {at}")),
        (true, None) => page.field("NOT AGREED", "nothing has been agreed yet"),
        (false, at) => page.field("last agreed", at.unwrap_or_default()),
    }
}
