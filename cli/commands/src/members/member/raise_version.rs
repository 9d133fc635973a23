//! `comity member raise-version`: explains the consequences, and then asks for the motion.

use comity_client::Node;
use comity_client::answer::{ConnectionState, Member, MemberStatus, NodeStatus};
use comity_core::list::{ListState, Motion};
use comity_core::{MemberId, counted};
use comity_offline::failure::Failure;
use jiff::Timestamp;

use crate::connection::session::Session;
use crate::list::motions;
use crate::members::member::roster;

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
    // Without the status, only the times of the attestations show which nodes run.
    let peers = NodeStatus::get(node).await.map(|status| status.peers).unwrap_or_default();
    let answering = peers.iter().filter(|peer| peer.connection == Some(ConnectionState::Answered));
    let reachable: Vec<MemberId> = answering.map(|peer| peer.member).chain([node.member()]).collect();
    let behind = Behind::among(&answer.members, next, &reachable, Timestamp::now());
    behind.notes(next).iter().for_each(|note| session.output.note(note));
    Ok(behind.suspension().unwrap_or(look))
}

/// A node attests every five minutes. So one that was stopped for an upgrade in the last five minutes has attested
/// within this time.
const RECENT_SECONDS: i64 = 600;

/// The voting members whose nodes have not attested that they support a version.
struct Behind<'a> {
    /// Their nodes run, or ran a moment ago, and may have been upgraded since their last attestation.
    running: Vec<&'a Member>,
    unreachable: Vec<&'a Member>,
}

impl<'a> Behind<'a> {
    fn among(members: &'a [Member], version: u32, reachable: &[MemberId], now: Timestamp) -> Self {
        let voters = members.iter().filter(|member| member.voting && member.status == MemberStatus::Active);
        let is_recent = |time: Timestamp| now.as_second() - time.as_second() <= RECENT_SECONDS;
        let (running, unreachable) = voters
            .filter(|member| member.supports_rules < version)
            .partition(|member| reachable.contains(&member.member) || member.attest_time.is_some_and(is_recent));
        Self { running, unreachable }
    }

    fn notes(&self, version: u32) -> Vec<String> {
        let named = |members: &[&Member]| members.iter().map(|it| it.member.as_str()).collect::<Vec<_>>().join(", ");
        let mut notes = Vec::new();
        if !self.running.is_empty() {
            notes.push(format!(
                "Support for version {version} is not reported yet by {}: {}. An upgraded node reports it within five minutes: \
                 repeat this command then. A node that is still named after that needs this version of comity and a restart.",
                counted(self.running.len(), "member"),
                named(&self.running)
            ));
        }
        if let Some(suspend) = self.suspension() {
            notes.push(format!(
                "Unreachable, and silent for more than ten minutes: {}. A member whose node is unreachable blocks the raise for all \
                 others: once it is suspended ({suspend}), the raise can proceed, and it can be readmitted when it is back.",
                named(&self.unreachable)
            ));
        }
        notes
    }

    /// The command that suspends the first unreachable member.
    fn suspension(&self) -> Option<String> {
        self.unreachable.first().map(|first| format!("comity member suspend {} --statement TEXT", first.member))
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
    fn of_forty_members_only_those_that_are_long_unreachable_are_to_be_suspended() {
        let now: Timestamp = "2027-01-04T12:00:00Z".parse().unwrap();
        let ago = |seconds| Some(Timestamp::from_second(now.as_second() - seconds).unwrap());
        let codes = comity_core::testing::forty();
        let mut members: Vec<Member> =
            codes.iter().map(|code| member(code.as_str(), MemberStatus::Active, true, 2)).collect();
        members[0] = member("AL", MemberStatus::Suspended, true, 1);
        members.push(member("OPCW", MemberStatus::Active, false, 0));
        assert!(Behind::among(&members, 2, &[], now).notes(2).is_empty());

        // AR is restarting, and AT answers although it attests seldom.
        (members[1].supports_rules, members[1].attest_time) = (1, ago(590));
        (members[2].supports_rules, members[2].attest_time) = (1, ago(1_500));
        let behind = Behind::among(&members, 2, &codes[2..3], now);
        let notes = behind.notes(2).join(" ");
        assert!(notes.contains("2 members: AR, AT.") && notes.contains("within five minutes"), "{notes}");
        assert!(!notes.contains("suspend") && behind.suspension().is_none(), "{notes}");

        (members[3].supports_rules, members[3].attest_time) = (1, ago(601));
        members[4].supports_rules = 0;
        let behind = Behind::among(&members, 2, &codes[2..3], now);
        assert!(behind.notes(2)[1].contains("ten minutes: AU, BE."));
        assert_eq!(behind.suspension().unwrap(), "comity member suspend AU --statement TEXT");
    }
}
