//! `comity member raise-version`: explains the consequences, and then asks for the motion.

use comity_client::Node;
use comity_client::answer::{Member, MemberStatus};
use comity_core::counted;
use comity_core::list::{ListState, Motion};

use crate::failure::Failure;
use crate::member::roster;
use crate::motions;
use crate::session::Session;

pub(super) async fn run(session: &mut Session<'_>, next: u32, statement: String) -> Result<(), Failure> {
    let node = session.node().await?;
    let look = prepare(session, &node, next).await?;
    motions::table(session, &Motion::RaiseVersion { version: next }, statement, &look).await
}

/// Explains the consequences, and returns the command to suggest if the node refuses.
async fn prepare(session: &mut Session<'_>, node: &Node, next: u32) -> Result<String, Failure> {
    let answer = roster::fetch(node).await?;
    let look = "comity member list".to_owned();
    // The node refuses any other version, and names the next one.
    if next != answer.rules_version + 1 || next > ListState::SUPPORTED_RULES {
        return Ok(look);
    }
    session.output.note(&format!(
        "Once version {next} of the rules is in force, programs that support only version {} refuse all later decisions: their `comity \
         list verify` says NOT PROVEN, and their nodes stop. Tell whoever verifies your list to install this version first.",
        answer.rules_version
    ));
    let behind = Behind::among(&answer.members, next);
    if behind.0.is_empty() {
        return Ok(look);
    }
    let own = node.member();
    session.output.note(&behind.in_words(next));
    let Some(other) = behind.0.iter().find(|member| member.member != own) else { return Ok(look) };
    let suspend = format!("comity member suspend {} --statement TEXT", other.member);
    session.output.note(&format!(
        "They must install this version and restart their nodes. A member whose node is unreachable blocks the raise for all others: once it is suspended ({suspend}), the raise can proceed, and it can be readmitted when it is back."
    ));
    Ok(suspend)
}

/// The voting members whose nodes do not support a version yet.
struct Behind<'a>(Vec<&'a Member>);

impl<'a> Behind<'a> {
    fn among(members: &'a [Member], version: u32) -> Self {
        let voters = members.iter().filter(|member| member.voting && member.status == MemberStatus::Active);
        Self(voters.filter(|member| member.supports_rules < version).collect())
    }

    fn in_words(&self, version: u32) -> String {
        let each = self.0.iter().map(|member| match member.supports_rules {
            0 => format!("{} (its node has attested nothing yet)", member.member),
            known => format!("{} (its node supports version {known})", member.member),
        });
        let count = counted(self.0.len(), "member");
        format!("{count} cannot follow version {version} yet: {}.", each.collect::<Vec<_>>().join(", "))
    }
}

#[cfg(test)]
mod tests {
    use comity_core::Tier;

    use super::*;

    fn member(code: &str, status: MemberStatus, voting: bool, supports_rules: u32) -> Member {
        Member {
            member: code.parse().unwrap(),
            status,
            since: None,
            voting,
            trust_domain: String::new(),
            endpoint: String::new(),
            ceiling: Tier::Secret,
            incarnation: 1,
            decision_key: String::new(),
            node_key: String::new(),
            recovery_key: String::new(),
            roots: Vec::new(),
            decision_revoked: false,
            node_revoked: false,
            personal_signatures: false,
            people: Vec::new(),
            attest_time: None,
            implements: Vec::new(),
            supports_rules,
            contact: None,
        }
    }

    #[test]
    fn voters_that_do_not_support_the_version_are_named_with_their_versions() {
        let members = [
            member("AU", MemberStatus::Active, true, 0),
            member("CA", MemberStatus::Suspended, true, 1),
            member("DE", MemberStatus::Active, true, 1),
            member("FR", MemberStatus::Active, true, 2),
            member("OPCW", MemberStatus::Active, false, 0),
        ];
        let words = Behind::among(&members, 2).in_words(2);
        assert_eq!(
            words,
            "2 members cannot follow version 2 yet: AU (its node has attested nothing yet), DE (its node supports version 1)."
        );
        assert!(Behind::among(&members[3..], 2).0.is_empty());
    }
}
