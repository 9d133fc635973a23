//! The other active states and bodies of the coalition.

use comity_client::answer::{MemberStatus, Roster};
use comity_core::MemberId;

use crate::problem::Problem;
use crate::visit::Visit;

/// All except the person's own, sorted by name.
pub(crate) async fn others(visit: &Visit) -> Result<Vec<MemberId>, Problem> {
    let members = Roster::get(visit.node()).await?.members.into_iter();
    let others = members.filter(|member| member.status == MemberStatus::Active && member.member != visit.person.member);
    let mut ids: Vec<MemberId> = others.map(|member| member.member).collect();
    ids.sort_by_key(|id| visit.language.member(id.as_str()).to_owned());
    Ok(ids)
}
