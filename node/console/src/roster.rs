//! The other active states and bodies of the coalition.

use comity_client::answer::{MemberStatus, NodeStatus, Roster};
use comity_core::MemberId;

use crate::problem::Problem;
use crate::visit::Visit;

/// All except the person's own, sorted by name.
pub(crate) async fn others(visit: &Visit) -> Result<Vec<MemberId>, Problem> {
    let mut ids: Vec<MemberId> = if visit.node().row().voting {
        let members = Roster::get(visit.node()).await?.members.into_iter();
        members.filter(|member| member.status == MemberStatus::Active).map(|member| member.member).collect()
    } else {
        // A recipient cannot read the list.
        NodeStatus::get(visit.node()).await?.peers.into_iter().map(|peer| peer.member).collect()
    };
    ids.retain(|id| *id != visit.person.member);
    ids.sort_by_key(|id| visit.language.member(id.as_str()).to_owned());
    Ok(ids)
}
