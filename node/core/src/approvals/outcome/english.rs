//! The English text of an outcome. Released clients print it, and it is the value of `outcome` in JSON.

use std::fmt;

use crate::approvals::approval::CautionCode;
use crate::approvals::outcome::{BallotAfter, NodeAfterLoss, NotInForce, Outcome, PartlyHidden};
use crate::list::BallotId;
use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::sharing::no_access::NoAccess;
use crate::values::count::counted;

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refused { reason: text } | Self::Failed { message: text, .. } => f.write_str(text),
            Self::Withdrawn => f.write_str("taken back by whoever asked for it"),
            // The state says it.
            Self::Expired => Ok(()),
            Self::EndedByLoss => f.write_str(
                "ended when a loss was declared: it may have been approved or refused after the backup. Check that before you request it again",
            ),
            Self::Submitted => f.write_str(
                "submitted, and not confirmed yet: it may still take effect. Approving it again submits it again",
            ),
            Self::Interrupted => f.write_str(
                "it was interrupted, and may have taken effect. Approving it again carries out what is left",
            ),
            Self::Shared { record, count, parties, partly, denied, causes, held_back } => {
                write!(f, "{} ", records_are(*record, *count))?;
                match parties.as_slice() {
                    [] => f.write_str("not visible to any partner yet")?,
                    parties => write!(f, "shared with {}, as far as the policy for each allows", joined(parties))?,
                }
                partly.iter().try_for_each(|hidden| write!(f, "; {hidden}"))?;
                let causes = causes.clone().unwrap_or_default();
                for (party, cause) in &causes {
                    write!(f, "; {party} gets nothing: {}", cause.in_words())?;
                }
                let by_policy = Vec::from_iter(denied.iter().filter(|party| !causes.contains_key(party)));
                match by_policy.as_slice() {
                    [] => {}
                    [party] => write!(f, "; {party} sees nothing: no policy for it allows that")?,
                    parties => write!(f, "; {} see nothing: no policy for them allows that", joined(parties))?,
                }
                held_back.iter().try_for_each(|party| write!(f, "; {party} gets it once its node is upgraded"))
            }
            Self::ShareExpired { record, count, until } => {
                let records = records_are(*record, *count);
                write!(f, "{records} not shared: the time for it ended at {until}, before it was approved")
            }
            Self::Released { record, to, grant, unseen_by, cause } => {
                write!(f, "{record} is released onward to {to} by {grant}{}", answer_unseen(*unseen_by, *cause))
            }
            Self::ReleaseStopped { record, to, grant, stopped_by, unseen_by, cause } => write!(
                f,
                "the grant {grant} is stored, but {to} gets nothing of {record} now: {}{}",
                stopped_by.in_words(),
                answer_unseen(*unseen_by, *cause)
            ),
            Self::ReleaseRefused { record, to, grant, unseen_by, cause } => {
                write!(f, "{record} is not released to {to}: {grant}{}", answer_unseen(*unseen_by, *cause))
            }
Self::DossierApproved => f.write_str("its requester can write the dossier within 14 days"),
            Self::HandoverAdded { record, parties } if parties.is_empty() => {
                write!(f, "the handover is added to {record}, which is no longer shared")
            }
            Self::HandoverAdded { record, parties } => write!(
                f,
                "the handover is added to {record}, which stays shared with {}, as far as the policy for each allows",
                joined(parties)
            ),
            Self::Corrected { record, version, parties, without } => {
                write!(f, "{record} is corrected: version {version}")?;
                if !parties.is_empty() {
                    write!(f, "; it stays shared with {} on the same terms, as far as the policy for each allows", joined(parties))?;
                } else if without.is_empty() {
                    write!(f, "; it is no longer shared with anybody")?;
                }
                without.iter().try_for_each(|(party, cause)| write!(f, "; {party} does not get it now: {}", cause.in_words()))
            }
            Self::Tabled { ballot } => write!(f, "tabled as ballot {ballot}"),
            Self::Voted { choice, ballot } => write!(f, "voted {choice} on {ballot}"),
            Self::VoteNotCounted { choice, member, counted, ballot } => {
                write!(
                    f,
                    "the vote {choice} does not count: another one of {member} came first, {counted}, on {ballot}"
                )
            }
            Self::BallotWithdrawn { proposal: None, ballot } => write!(f, "withdrew ballot {}", short(ballot)),
            Self::BallotWithdrawn { proposal: Some(proposal), ballot } => {
                write!(f, "withdrew {proposal} and ballot {}", short(ballot))
            }
            Self::HoldPlaced { ballot } => write!(f, "placed a hold on {ballot}"),
            Self::HoldExtensionAgreed { holder, ballot } => {
                write!(f, "consented to the extension of the hold of {holder} on {ballot}")
            }
            Self::HoldLifted { ballot } => write!(f, "lifted the hold on {ballot}"),
            Self::Objected { ballot } => write!(f, "objected to {ballot}"),
            Self::MeasureAttached { measure, entry, not_in_force } => {
                write!(f, "attached measure {measure} to {entry}")?;
                not_in_force.iter().try_for_each(|why| write!(f, ": {why}"))
            }
            Self::MeasureEnded { measure, entry } => write!(f, "ended measure {measure} on {entry}"),
            Self::MeasureEndsLater { measure, entry, ends } => {
                write!(f, "measure {measure} on {entry} ends on {ends}, and not before")
            }
            Self::Reviewed { entry } => write!(f, "recorded the review of {entry}"),
            Self::KeysChanged { leaf } => write!(f, "command {leaf} of the log changed this member's keys or people"),
            Self::Recalled { record, parties, recall, tabling } => {
                write!(f, "{record} is recalled from {} by {recall}", counted(parties, "party"))?;
                match tabling.clone() {
                    Some(approval) => write!(f, "; {}", CautionCode::BallotMayOpen { approval }),
                    None => Ok(()),
                }
            }
            Self::LostRecordsRecalled { count, has_more } => {
                let records = if *count == 1 { "record is" } else { "records are" };
                let more = if *has_more { "; there are more: ask again" } else { "" };
                write!(f, "{count} lost {records} recalled{more}")
            }
            Self::SetCarriedOut { done, not_done, struck } => {
                write!(f, "{done} done, {not_done} not done, {struck} excluded")
            }
            Self::TakenBack { party, is_all } => {
                let what = if *is_all { "all that both people are cleared for is" } else { "the records are" };
                write!(f, "{what} taken back from {party}. It holds each until its node acknowledges the retraction")
            }
            Self::CopyRetained { record } => write!(f, "the copy of {record} is retained"),
            Self::CopyNoLongerRetained { record } => write!(f, "the copy of {record} is given up on request"),
            Self::CannotComply { originator, record } => {
                write!(f, "{originator} is told that its recall of {record} cannot be complied with")
            }
            Self::AnsweredDestroyed { originator, record } => {
                write!(f, "{originator} is told that the remaining copies of {record} are destroyed")
            }
            Self::ErasuresBegun { erased, waiting, stopped, remains } => {
                let ids = |records: &[crate::RecordId]| Vec::from_iter(records.iter().map(ToString::to_string)).join(", ");
                write!(f, "erased {}", crate::counted(erased.len(), "record"))?;
                if !waiting.is_empty() {
                    let ids = ids(waiting);
                    write!(f, ". Erased once partners have destroyed them and authorities are told: {ids}")?;
                }
                if !stopped.is_empty() {
                    write!(f, ". NOT erased, and now a task: {}", ids(stopped))?;
                }
                let remains = Vec::from_iter(remains.iter().map(ToString::to_string));
                if remains.is_empty() { Ok(()) } else { write!(f, ". What remains: {}", remains.join("; ")) }
            }
            Self::ReasonsErased { review, remains } => {
                write!(f, "the reasons of the review {review} are erased")?;
                remains.iter().try_for_each(|remainder| write!(f, ". What remains: {remainder}"))
            }
            Self::Erased { record, remains } => {
                let remains = Vec::from_iter(remains.iter().map(ToString::to_string));
                write!(f, "{record} is erased. What remains: {}", remains.join("; "))
            }
            Self::PolicyApplied { party, version, is_copy_written } => {
                let but = if *is_copy_written {
                    ""
                } else {
                    "; its copy in policy_dir was not written: the node's log says why"
                };
                write!(f, "policy for {party}, version {version}, is in force{but}")
            }
            Self::PoliciesApplied { parties, are_copies_written } => {
                write!(f, "the policy is in force for {}", joined(parties))?;
                if !are_copies_written {
                    f.write_str("; not all copies in policy_dir were written: the node's log says why")?;
                }
                Ok(())
            }
            Self::ClearancesApplied { version } => write!(f, "clearances, version {version}, are in force"),
            Self::PinsApplied { version, is_enforced } => {
                let pinning = if *is_enforced { "on" } else { "off" };
                write!(f, "the pinned keys, version {version}, are in force, and pinning is {pinning}")
            }
            Self::LossDeclared { leaf, incarnation, node, ended } => write!(
                f,
                "log entry {leaf} opened access log number {incarnation}; {node}. Partners still hold their copies of \
                 records that are lost here, and these can be recalled. Approved dossiers have ended, and those \
                 written after the backup have lost their addressees{}",
                ended.map(|count| format!(". Pending approvals that were ended, because they may have been decided since: {count}")).unwrap_or_default()
            ),
        }
    }
}

impl fmt::Display for BallotAfter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.outcome {
            Some(outcome) => write!(f, "ballot {}, which is now {outcome}", short(&self.id)),
            None => write!(f, "ballot {}, which is now open", short(&self.id)),
        }
    }
}

impl fmt::Display for PartlyHidden {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} sees nothing of {}", self.party, joined(&self.records))?;
        if self.more > 0 {
            write!(f, " and {} more", self.more)?;
        }
        self.cause.map_or(Ok(()), |cause| write!(f, ": {}", cause.in_words()))
    }
}

impl fmt::Display for NotInForce {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Begins(from) => write!(f, "not in force before {}", from.in_words()),
            Self::Ended(last) => write!(f, "ended {}", last.in_words()),
            Self::ImposesNothing => f.write_str("names nothing that a measure can impose"),
        }
    }
}

impl fmt::Display for NodeAfterLoss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Serving => "the node serves",
            Self::WaitingForMembers => "the node waits for more members",
            Self::MoreLost => "a member saw more meanwhile: it is to be declared, too",
            Self::ConsensusRolledBack => "it serves nothing: consensus.db was rolled back",
        })
    }
}

fn records_are(record: Option<RecordId>, count: usize) -> String {
    record.map_or_else(|| format!("{count} records are"), |record| format!("{record} is"))
}

fn answer_unseen(by: Option<MemberId>, cause: Option<NoAccess>) -> String {
    let why = cause.unwrap_or(NoAccess::Policy).in_words();
    by.map(|party| format!(". Of this answer {party} sees nothing: {why}")).unwrap_or_default()
}

fn joined(items: &[impl ToString]) -> String {
    items.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

fn short(ballot: &BallotId) -> String {
    ballot.to_string().chars().take(10).collect()
}
