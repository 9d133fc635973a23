//! The other active states and bodies of the coalition.

use comity_client::answer::Roster;

use crate::problem::Problem;
use crate::visit::Visit;

/// The codes of all except the person's own, sorted by name.
pub(crate) async fn others(visit: &Visit) -> Result<Vec<String>, Problem> {
    let own = visit.person.member.as_str();
    let members = Roster::get(visit.node()).await?.members.into_iter();
    let others = members.filter(|member| member.status == "active" && member.member != own);
    let mut codes: Vec<String> = others.map(|member| member.member).collect();
    codes.sort_by_key(|code| visit.language.member(code).to_owned());
    Ok(codes)
}
