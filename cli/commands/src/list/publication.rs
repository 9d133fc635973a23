//! Fetches and describes leaves of the public log.

use comity_client::Node;
use comity_client::answer::{PublicLeaf, Publication};
use comity_core::MemberId;
use comity_core::list::{DecidedBy, EntryId, PublishedEvent, PublishedProcedure};
use comity_offline::failure::Failure;

use crate::connection::client_errors::Explained as _;
use crate::connection::refusal::CallContext;
use crate::connection::wire;

/// Up to `limit` leaves of the public log in order, all of them or those about one entry.
pub(super) async fn leaves(node: &Node, entry: Option<&EntryId>, limit: u64) -> Result<Vec<Publication>, Failure> {
    let asked = match entry {
        None => CallContext::about("public log", "comity list status"),
        Some(entry) => CallContext::about(format!("entry {entry}"), "comity list list --all"),
    };
    let limit = usize::try_from(limit).unwrap_or(usize::MAX);
    if limit == 0 {
        return Ok(Vec::new());
    }
    let found = PublicLeaf::list(node, entry, limit).await.map_err(|error| asked.refused(error))?;
    found.into_iter().map(PublicLeaf::parse).collect::<Result<_, _>>().explained()
}

/// What happened, in words.
pub(super) fn in_words(publication: &comity_core::list::Publication) -> String {
    match &publication.event {
        PublishedEvent::Listed { entry } => format!("{entry} listed"),
        PublishedEvent::Amended { entry } => format!("{entry} amended"),
        PublishedEvent::Delisted { entry, ground } => {
            format!("{entry} delisted: {}", ground.as_str().replace('_', " "))
        }
        PublishedEvent::Merged { entry, into } => format!("{entry} merged into {into}"),
        PublishedEvent::MeasureAttached { entry, measure } => {
            let imposes = measure.imposes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
            let status = measure.standing(None, publication.list_time);
            let status = if status.is_in_force() { String::new() } else { format!("; {status}") };
            format!("{entry} measure {} attached: {}{status}", measure.id, imposes.replace('_', " "))
        }
        PublishedEvent::MeasureEnded { entry, measure, ended } => {
            let verb = if ended.is_after(publication.list_time) { "ends" } else { "ended" };
            format!("{entry} measure {measure} {verb} {}", ended.in_words())
        }
        PublishedEvent::TextsErased { entry, count } => format!("texts of {entry} erased up to no. {count}"),
        PublishedEvent::Reviewed { entry } => format!("{entry} reviewed and kept"),
        PublishedEvent::Admitted { member } if member.voting => format!("{} admitted as a member", member.member),
        PublishedEvent::Admitted { member } => format!("{} admitted as a recipient", member.member),
        PublishedEvent::Suspended { member } => format!("{member} suspended"),
        PublishedEvent::Readmitted { member } => format!("{member} readmitted"),
        PublishedEvent::Expelled { member } => format!("{member} expelled"),
        PublishedEvent::KeysReplaced { member } => format!("keys of {} replaced", member.member),
        PublishedEvent::KeysRotated { member } => format!("keys of {} rotated", member.member),
        PublishedEvent::NodeReplaced { member } => format!("lost node of {} replaced", member.member),
        PublishedEvent::ContactChanged { member, contact } => {
            format!("public contact of {member} changed to {contact}")
        }
        PublishedEvent::KeysRevoked { member, decision, node } => match (decision, node) {
            (true, true) => format!("decision and node key of {member} revoked"),
            (true, false) => format!("decision key of {member} revoked"),
            _ => format!("node key of {member} revoked"),
        },
        PublishedEvent::RuleChanged { kind, rule } => format!("ballots of kind {kind} decided by {rule} from now on"),
        PublishedEvent::VersionRaised { version } => format!("rules version raised to {version}"),
    }
}

/// Who decided a publication, in one line.
pub(super) fn authority(by: &DecidedBy) -> String {
    let decided = match by {
        DecidedBy::Member(consent) => return format!("{} on its own authority", consent.member),
        DecidedBy::Ballot(decided) => decided,
    };
    let procedure = match decided.procedure {
        PublishedProcedure::Rule(rule) => rule.to_string(),
        PublishedProcedure::ReverseSilence { days } => {
            format!("delisting unless the others vote within {days} days to keep the entry")
        }
        PublishedProcedure::EarlyDelisting => "votes, before the period ended".to_owned(),
    };
    format!("ballot {} of {}, by {procedure}", wire::digits(&decided.ballot.to_string()), decided.proposer)
}

/// The members that consented, were silent and were absent, each group with its label. Empty groups are left out.
pub(super) fn parties(by: &DecidedBy) -> Vec<(&'static str, String)> {
    let DecidedBy::Ballot(decided) = by else { return Vec::new() };
    // Under the silence procedure, the leaf also has each member that voted yes among the silent or the absent.
    let is_other = |member: &MemberId| decided.consents.iter().all(|yes| yes.member != *member);
    let parties = [
        ("consents", members(decided.consents.iter().map(|consent| consent.member))),
        ("silent", silent(&members(decided.silent.iter().map(|consent| consent.member).filter(is_other)))),
        ("absent", members(decided.absent.iter().copied().filter(is_other))),
    ];
    parties.into_iter().filter(|(_, who)| !who.is_empty()).collect()
}

/// The members that were present and did not vote yes, with what that means. Empty if there are none.
pub(super) fn silent(members: &str) -> String {
    if members.is_empty() { String::new() } else { format!("{members} (abstained or did not vote)") }
}

fn members(members: impl Iterator<Item = MemberId>) -> String {
    members.map(|member| member.to_string()).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use comity_core::list::Choice;
    use comity_core::testing::{Federation, History, Say, member};

    use super::*;

    #[test]
    fn each_member_is_in_one_group() {
        let [fr, de, ca, au] = ["FR", "DE", "CA", "AU"].map(member);
        let rule = "no_objection(period=5,notice=1,presence=3/4)".parse().unwrap();
        let mut history = History::new(Federation::with(4, |document| document.rules.list = rule));
        let ballot = history.table(fr);
        history.vote(de, ballot, Choice::Yes);
        history.say(ca, Say::Acknowledge(ballot));
        history.vote(ca, ballot, Choice::Abstain);
        // AU votes after the deadline for acknowledging, so it is absent.
        history.until("2026-11-26T00:00:00Z");
        history.vote(au, ballot, Choice::Yes);
        history.until("2026-12-08T00:00:00Z");
        let listing = comity_core::list::Publication::from_bytes(history.state.publication(0).unwrap()).unwrap();
        assert!(matches!(&listing.by, DecidedBy::Ballot(decided) if decided.absent == [au]));
        let expected = [("consents", "AU, DE".to_owned()), ("silent", "CA, FR (abstained or did not vote)".to_owned())];
        assert_eq!(parties(&listing.by), expected);
    }
}
