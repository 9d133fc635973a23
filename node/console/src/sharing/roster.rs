//! The other states and bodies of the coalition.

use comity_client::answer::{MemberStatus, NodeStatus, Roster};
use comity_core::MemberId;

use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// All active ones except the person's own, sorted by name.
pub(crate) async fn others(context: &RequestContext) -> Result<Vec<MemberId>, Problem> {
    with_status(context, |status| status == MemberStatus::Active).await
}

/// The same with those that are suspended or expelled, as far as the node can name them.
pub(crate) async fn all_others(context: &RequestContext) -> Result<Vec<MemberId>, Problem> {
    with_status(context, |_| true).await
}

async fn with_status(context: &RequestContext, is_wanted: fn(MemberStatus) -> bool) -> Result<Vec<MemberId>, Problem> {
    let mut ids: Vec<MemberId> = if context.node().row().voting {
        let members = Roster::get(context.node()).await?.members.into_iter();
        members.filter(|member| is_wanted(member.status)).map(|member| member.member).collect()
    } else {
        // A recipient cannot read the list.
        NodeStatus::get(context.node()).await?.peers.into_iter().map(|peer| peer.member).collect()
    };
    ids.retain(|id| *id != context.person.member);
    ids.sort_by_key(|id| context.language.member(id.as_str()).to_owned());
    Ok(ids)
}
