//! The calls that people make, held against the table of RPCs.

use std::collections::BTreeSet;

use comity_client::Node;
use comity_core::messages::rpc::RPCS;
use comity_proto::v1;
use futures::future::LocalBoxFuture;

use crate::record_model::answer::Answer;
use crate::record_model::follower::WATCH_RECORDS;
use crate::record_model::model::{Action, Approval, Record};
use crate::record_model::plan::Kind;

/// A reading call. Everybody whose role may make it does so after each step.
pub struct Read {
    pub rpc: &'static str,
    pub about: About,
    /// Makes the call with these ids.
    pub call: for<'a> fn(&'a Node, Vec<String>) -> LocalBoxFuture<'a, Answer>,
}

/// The ids with which a call is made.
pub enum About {
    Nothing,
    Entry,
    /// The code of the other member.
    Partner,
    /// Once, with the ids of all records of both members.
    AllRecords,
    /// The call is made once for each record, of either member, for which the function returns true.
    Record(fn(&Record) -> bool),
    /// Once for each recall, with its own id.
    Recall,
    /// Once for each approval of the caller's member that fits.
    Approval(fn(&Approval) -> bool),
}

macro_rules! read {
    ($rpc:literal, $about:expr, $service:ident.$method:ident, |$ids:pat_param| $request:ident { $($fields:tt)* }) => {
        Read {
            rpc: $rpc,
            about: $about,
            call: |node, $ids| {
                #[allow(clippy::needless_update, reason = "some requests have no further field")]
                let request = v1::$request { $($fields)* ..Default::default() };
                Box::pin(async move { Answer::of(node.$service().$method(request).await) })
            },
        }
    };
}

const EACH_RECORD: About = About::Record(|_| true);

#[rustfmt::skip]
pub const READS: &[Read] = &[
    read!("RecordService/GetRecord", EACH_RECORD, records.get_record,
        |ids| GetRecordRequest { id: ids.concat(), with_grants: true, }),
    read!("RecordService/GetRecord", About::Recall, records.get_record, |ids| GetRecordRequest { id: ids.concat(), }),
    read!("RecordService/ListRecords", About::Nothing, records.list_records, |_| ListRecordsRequest {}),
    read!("RecordService/ListRecords", About::Record(|it| it.kind != Kind::Evidence), records.list_records,
        |ids| ListRecordsRequest { about: ids.concat(), }),
    read!("RecordService/ListRecords", About::Entry, records.list_records,
        |ids| ListRecordsRequest { about: ids.concat(), }),
    read!("RecordService/ListRecords", About::Entry, records.list_records,
        |ids| ListRecordsRequest { about: ids.concat(), kind: v1::RecordKind::Incident.into(), }),
    read!("RecordService/ListTitles", About::AllRecords, records.list_titles, |ids| ListTitlesRequest { ids, }),
    read!("RecordService/ListDrafts", About::Nothing, records.list_drafts, |_| ListDraftsRequest {}),
    read!("RecordService/ExportDrafts", About::Nothing, records.export_drafts, |_| ListDraftsRequest {}),
    read!("RecordService/PreviewShare", EACH_RECORD, records.preview_share, |ids| ShareRecordsRequest {
        parties: vec![if ids[0].starts_with("FR") { "DE" } else { "FR" }.to_owned()],
        records: vec![v1::RecordVersion { id: ids.concat(), etag: String::new() }],
    }),
    read!("ApprovalService/ListApprovals", About::Nothing, approvals.list_approvals,
        |_| ListApprovalsRequest { all: true, }),
    read!("ApprovalService/ListApprovals", About::Record(|it| it.versions.len() > 1), approvals.list_approvals,
        |ids| ListApprovalsRequest { about: ids.concat(), without_names: true, }),
    read!("ApprovalService/GetApproval", About::Approval(|_| true), approvals.get_approval,
        |ids| GetApprovalRequest { id: ids.concat(), }),
    read!("RecallService/GetRecall", About::Record(|it| it.recall.is_some()), recalls.get_recall,
        |ids| GetRecallRequest { id: ids.concat(), }),
    read!("RecallService/ListRecalls", About::Nothing, recalls.list_recalls, |_| ListRecallsRequest {}),
    read!("RecallService/ListHeldRecords", About::Partner, recalls.list_held_records,
        |ids| ListHeldRecordsRequest { party: ids.concat(), }),
    read!("RecallService/ListLostRecords", About::Nothing, recalls.list_lost_records, |_| ListLostRecordsRequest {}),
    read!("PersonalDataService/SearchPerson", About::Nothing, personal_data.search_person,
        |_| SearchPersonRequest { name: "canary".into(), }),
    read!("PersonalDataService/PreviewErasure", EACH_RECORD, personal_data.preview_erasure,
        |ids| PreviewErasureRequest { record: ids.concat(), }),
    read!("CaseService/GetCase", About::Entry, cases.get_case, |ids| GetCaseRequest { id: ids.concat(), }),
    read!("CaseService/GetCase", About::Record(|it| it.kind == Kind::Proposal), cases.get_case,
        |ids| GetCaseRequest { id: ids.concat(), }),
    read!("CaseService/GetBackgrounds", About::Entry, cases.get_backgrounds,
        |ids| GetBackgroundsRequest { cases: vec![v1::DecidedCase { ids }], }),
    read!("CaseService/GetBackgrounds", About::Record(|it| it.kind == Kind::Proposal), cases.get_backgrounds,
        |ids| GetBackgroundsRequest { cases: vec![v1::DecidedCase { ids }], }),
    read!("CaseService/GetStanding", About::Nothing, cases.get_standing,
        |_| GetStandingRequest { proposer: "FR".to_owned(), }),
    read!("CaseService/GetStanding", About::Record(|it| it.kind == Kind::Incident), cases.get_standing,
        |ids| GetStandingRequest { incident: ids.concat(), }),
    read!("CaseService/GetNews", About::Nothing, cases.get_news, |_| GetNewsRequest {}),
    read!("TaskService/ListTasks", About::Nothing, tasks.list_tasks, |_| ListTasksRequest { wait: true, }),
    read!("DossierService/ListDossiers", About::Nothing, dossiers.list_dossiers, |_| ListDossiersRequest {}),
    read!("DossierService/ListDossierOmissions", About::Approval(|it| matches!(it.action, Action::Dossier { .. })),
        dossiers.list_dossier_omissions, |ids| ListDossierOmissionsRequest { approval: ids.concat(), }),
    read!("InquiryService/ListInquiries", About::Nothing, inquiries.list_inquiries, |_| ListInquiriesRequest {}),
    read!("InquiryService/ListFittingRecords", About::Record(|it| it.kind == Kind::Inquiry),
        inquiries.list_fitting_records, |ids| ListFittingRecordsRequest { id: ids.concat(), }),
];

/// The further calls that can show a tabled text.
#[rustfmt::skip]
pub const BALLOT_READS: &[Read] = &[
    read!("BallotService/ListBallots", About::Nothing, ballots.list_ballots, |_| ListBallotsRequest {}),
    read!("BallotService/GetBallot", EACH_RECORD, ballots.get_ballot, |ids| GetBallotRequest { id: ids.concat(), }),
    read!("BallotService/CastVote", EACH_RECORD, ballots.cast_vote,
        |ids| CastVoteRequest { ballot: ids.concat(), choice: v1::Choice::Yes.into(), }),
    read!("RecordService/TableProposal", EACH_RECORD, records.table_proposal,
        |ids| TableProposalRequest { id: ids.concat(), }),
];

/// The calls that steps make.
const STEPS: &[&str] = &[
    "RecordService/CreateRecord",
    "RecordService/UpdateRecord",
    "RecordService/ChangeConditions",
    "RecordService/WithdrawRecord",
    "RecordService/ShareRecords",
    "ApprovalService/DecideApproval",
    "ApprovalService/WithdrawApproval",
    "RecallService/StartRecall",
    "RecallService/TakeBackRecords",
    "RecallService/HoldCopy",
    "RecallService/AnswerCannotComply",
    "PersonalDataService/EraseRecord",
    "DossierService/RequestDossier",
    "DossierService/ExportDossier",
    "InquiryService/ReplyToInquiry",
];

/// The calls that nobody makes here, each with the reason.
const EXEMPT: &[(&str, &str)] = &[
    ("RecordService/CorrectRecord", "a new version that keeps its shares; the exchange's model corrects records"),
    ("RecordService/AddCustodyEvent", "a new version that keeps its shares; `records::custody` has its tests"),
    ("RecordService/GiveOpinion", "a draft and a share in one call; `exchange_oracle` gives opinions"),
    ("RecordService/SaveDrafts", "many drafts and edits in one call, with the same checks"),
    ("RecordService/NoteLeftOutDrafts", "it answers nothing, and only sets a flag of a draft"),
    ("RecordService/TableProposal", "it publishes a text, and the list has an oracle of its own"),
    ("ApprovalService/SignApproval", "only commands for the list are signed"),
    ("RecallService/RecallLostRecords", "no store is lost here; `losses` and `restored` lose them"),
    ("TaskService/TickTasks", "it answers nothing, and only ends a task that its caller was shown"),
    ("PersonalDataService/EraseRecords", "the checks of single erasures; `recalls::many_erasures` has its tests"),
    ("PersonalDataService/EraseReviewReasons", "it is about no record; `approvals::review_reasons` has its tests"),
    ("ListService/ListReviewReasons", "it names evidence as links do; `approvals::review_reasons` has its tests"),
    ("PersonalDataService/ExportRecord", "it shows versions as approvals do; `recalls::applicant_copy` has its tests"),
];

/// The calls of other services that nobody makes here: a reason, a service, and the names of its calls.
#[rustfmt::skip]
const EXEMPT_GROUPS: &[(&str, &str, &str)] = &[
    ("no list is imported here; `personal_data` shows that their readers are logged", "Gap", "ListGaps DraftGaps"),
    ("they show official lists and the scope, and no record", "Gap",
        "DismissGap ListDismissedGaps CompareMeasures GetScope ApplyScope ListScopeVersions"),
    ("they show official lists, which are public", "Import", "ImportList ListSnapshots UpdateList GetDesignation DiffSnapshots"),
    ("they show official lists and the agreed one", "Match",
        "ListCandidates GetSubject ListSubjects ScreenName DecideMatch DecideMatches ListMixedTexts ListMatchDecisions"),
    ("no record is released onward here; the matrix calls them without a clearance", "Release",
        "RequestRelease AnswerRelease ListReleases"),
    ("no delisting is requested here; the matrix calls them without a clearance", "Delisting",
        "RegisterDelistingRequest RefuseDelistingRequest ListDelistingRequests"),
    ("nothing is tabled in a set here; the matrix calls them without a clearance", "Set",
        "TableProposals ListApprovalItems"),
    ("they act on ballots and entries, whose texts every member has", "Set",
        "CastVotes WithdrawBallots EndMeasures AttachMeasures ReviewEntries TableDelistings ObjectToDelistings \
         AcknowledgeBallots"),
    ("`BALLOT_READS` has them, for the test with a tabled text", "Ballot", "ListBallots GetBallot CastVote"),
    ("they act on ballots, whose texts every member has", "Ballot",
        "TableMotion AcknowledgeBallot PlaceHold ExtendHold LiftHold Object WithdrawBallot"),
    ("they show the agreed list, which is public", "List",
        "GetEntry ListEntries GetListStatus ExportList ListPublications ListAttacks WatchList AttachMeasure EndMeasure \
         ReviewEntry"),
    ("they show members and keys, and no record", "Member", "ListMembers Invite ChangeKeys SubmitSigned"),
    ("they show certificates, and no record", "Revocation", "SubmitRevocationList GetRevocationList GetRevocationStatus"),
    ("they name records only by their ids; the matrix calls them without a clearance", "Policy",
        "ExplainRelease SimulatePolicy ApplyPolicy PreviewPolicies ApplyPolicies ExtendGroupPolicy"),
    ("they show policies, groups, people and pins, and no record", "Policy",
        "CheckPolicy TestPolicy ListPartyGroups SetPartyGroup DeletePartyGroup DeclineGroupPolicy ConfirmPolicies \
         GetPolicy ListPolicies ListPolicyVersions ApplyPeople GetDisplayNames GetPeople ApplyPins GetPins ConfirmPins"),
    ("only auditors call it, and nobody is one here; the matrix calls it without a clearance", "Audit", "ListAuditedTitles"),
    ("they show the access log, which has only ids", "Audit",
        "ListAccessRecords WatchAccessRecords ReadAccessLeaves GetAccessCheckpoint CheckAccessLog ListArchivedSegments \
         ListWitnessConflicts SignOffReview LogReadersReport GetLastSignOff GetAuditedBallots ExportAccessLog"),
    ("they show counts and the node's state", "Node",
        "GetNodeStatus ReportRefusedPage DeclareLoss ArchiveLog StartUnconfirmed RotateStoreKey"),
    ("the two nodes make them, and people read the result", "Peer", "Exchange FetchRecalls AnswerRecall"),
    ("only nodes make them, and they carry no record", "Line", "Greet Relay FetchRevocationLists"),
    ("only nodes make them, and they carry no record", "Checkpoint", "CosignDigest GetRoster Cosign"),
    ("only nodes make them, and they carry no record", "Witness", "AddCheckpoint CompareCheckpoint GetWitnessed"),
    ("only nodes make them, and they carry the members' log", "Consensus",
        "AppendEntries Vote PreVote TransferLeader Submit InstallSnapshot ReadCommands ReadIndex Announce"),
];

/// The calls that sequences make.
pub fn covered() -> BTreeSet<&'static str> {
    READS.iter().map(|read| read.rpc).chain(STEPS.iter().copied()).chain([WATCH_RECORDS]).collect()
}

#[test]
fn every_call_is_made_or_exempted_with_a_reason() {
    let in_table = BTreeSet::from_iter(RPCS.iter().map(|rpc| rpc.name));
    let of_groups = EXEMPT_GROUPS
        .iter()
        .flat_map(|(_, service, calls)| calls.split_whitespace().map(move |call| format!("{service}Service/{call}")));
    let of_groups = Vec::from_iter(of_groups);
    let exempt = BTreeSet::from_iter(EXEMPT.iter().map(|(rpc, _)| *rpc).chain(of_groups.iter().map(String::as_str)));
    assert!(covered().is_disjoint(&exempt));
    let differing = Vec::from_iter(in_table.symmetric_difference(&(&covered() | &exempt)).copied());
    assert!(differing.is_empty(), "{differing:?}: add each new call to READS, STEPS or EXEMPT, and remove old ones");
}
