//! The background of a decision: the records that bear on it. It is computed for each reader, and never stored.

use crate::approvals::action::{Act, ActKind, CommandAction};
use crate::list::{BallotState, Case, CaseId, DecidedBy, ListState, Motion, Publication, PublishedEvent};
use crate::members::member::MemberId;
use crate::records::document::Title;
use crate::values::timestamp::Timestamp;

crate::words! {
    /// Why a record bears on a decision.
    pub enum BackgroundKind {
        /// Evidence that came after the last decision on the case. Before the first, any that is not the proposer's.
        NewEvidence = "new_evidence",
        Evidence = "evidence",
        /// A partner's question, or this member's.
        OpenQuestion = "open_question",
        /// A partner's concern about a proposal that has no ballot, unless the partner has supported it since.
        Concern = "concern",
        /// A partner's support that came before the present version of the proposal was written.
        EarlierSupport = "earlier_support",
        /// Any other opinion of a partner, or an answered question.
        Opinion = "opinion",
        /// A reply of the partner whose proposal it is.
        Reply = "reply",
        /// A request for delisting that is not refused.
        DelistingRequest = "delisting_request",
        RefusedRequest = "refused_request",
    } else Unknown = "unknown"
}

/// The proposal and the entries that a motion decides on. Empty for a motion about members or rules.
pub fn case_of_motion(motion: &Motion) -> Vec<CaseId> {
    let entries = motion.entries().cloned().map(CaseId::Entry);
    motion.proposal().map(CaseId::Proposal).into_iter().chain(entries).collect()
}

/// What a command decides on, if it tables, answers a ballot or reviews. `of_ballot` is the motion of its ballot.
pub fn case_of_command(command: &CommandAction, of_ballot: Option<&Motion>) -> Vec<CaseId> {
    match command {
        CommandAction::Table { proposal, amends, .. } => {
            [CaseId::Proposal(*proposal)].into_iter().chain(amends.clone().map(CaseId::Entry)).collect()
        }
        CommandAction::Motion { motion, .. } => case_of_motion(motion),
        CommandAction::Vote { .. } | CommandAction::Hold { .. } | CommandAction::Object { .. } => {
            of_ballot.map(case_of_motion).unwrap_or_default()
        }
        CommandAction::Review { entry, .. } => vec![CaseId::Entry(entry.clone())],
        CommandAction::Withdraw { .. }
        | CommandAction::ExtendHold { .. }
        | CommandAction::LiftHold { .. }
        | CommandAction::AttachMeasure { .. }
        | CommandAction::EndMeasure { .. }
        | CommandAction::Keys { .. } => Vec::new(),
    }
}

/// The same for a client, which has the fields of an action and the id of what it is about. Also for
/// the refusal of a request for delisting.
pub fn case_of_act(act: &Act, resource: &str) -> Vec<CaseId> {
    match act.kind {
        ActKind::Table | ActKind::Review => {
            resource.parse().into_iter().chain(act.any_entry().cloned().map(CaseId::Entry)).collect()
        }
        ActKind::Motion | ActKind::Vote(_) | ActKind::Hold | ActKind::Object => {
            act.motion.as_ref().map(case_of_motion).unwrap_or_default()
        }
        ActKind::Share if matches!(act.title, Some(Title::DelistingRefusal { .. })) => {
            act.entry.clone().map(CaseId::Entry).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

/// The list time of the last ballot that decided on a case, or of this member's last review. Another member's review
/// does not count: it has not seen what this one holds. A rejection has the time of its tabling.
pub fn last_decision(list: &ListState, case: &Case<'_>, own: MemberId) -> Option<Timestamp> {
    let is_decision = |publication: &Publication| match (&publication.by, &publication.event) {
        (DecidedBy::Ballot(_), _) => true,
        (DecidedBy::Member(by), event) => by.member == own && matches!(event, PublishedEvent::Reviewed { .. }),
    };
    let entries = case.entries.iter().filter_map(|id| list.entry(id));
    let published = entries.filter_map(|entry| Some(list.publications_of(entry).rfind(is_decision)?.list_time));
    let rejected = case.ballots.iter().filter(|ballot| matches!(ballot.state, BallotState::Rejected(_)));
    published.chain(rejected.map(|ballot| ballot.tabled_at)).max()
}
