//! The request for each method. It has real ids, documents and signatures, so that the outcome is meaningful.

use comity_core::audit::access::log_origin;
use comity_core::list::{AttestTime, Command, CommandId, Ground, ListState, Motion, RevokeKeys, RotateKeys};
use comity_core::members::roster::node_id;
use comity_core::sharing::recall::{Answer, AnswerStatement, sign_answer};
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, Role};
use comity_identity::SigningKeyFile;
use comity_proto::v1;
use ed25519_dalek::SigningKey;
use prost::Message as _;

use crate::matrix::fixture::{Fixture, GRANTED, NOT_GRANTED, OWN, Subject};

const POLICY: &str =
    r#"@id("reads") permit (principal, action == Action::"discover", resource) when { resource.tier <= 2 };"#;

pub struct Caller<'a> {
    pub fixture: &'a Fixture,
    pub member: MemberId,
    /// Part of the command ids, so that no two people of a party submit the same command.
    pub role: Role,
}

impl Caller<'_> {
    fn key(&self, which: &str) -> SigningKey {
        self.key_of(self.member.as_str(), which)
    }

    fn key_of(&self, member: &str, which: &str) -> SigningKey {
        let folder = &self.fixture.setup.federation.host(member).unwrap().folder;
        SigningKeyFile::load(&folder.join(format!("signing-{which}.key"))).unwrap().signing_key().clone()
    }

    /// The checkpoint of a member's empty access log, which is older than any that was cosigned.
    fn empty_head(&self, member: &str) -> Vec<u8> {
        let domain = format!("{}.comity.example", member.to_lowercase());
        let origin = log_origin(&domain.parse().unwrap(), 1);
        let root = comity_core::signatures::merkle::root_of([]);
        let mut note = SignedCheckpoint::unsigned(Checkpoint { origin, size: 0, root });
        note.sign(&self.key_of(member, "node"));
        note.to_bytes()
    }

    fn federation(&self) -> Hex32 {
        self.fixture.setup.federation.genesis.federation()
    }

    fn command_id(&self, salt: u8) -> CommandId {
        let seed = format!("{}/{}/{salt}", self.member, self.role);
        let digest = comity_core::sha256(seed.as_bytes());
        CommandId::new(digest[..16].try_into().unwrap())
    }

    fn sender(&self) -> Option<v1::ConsensusSender> {
        Some(v1::ConsensusSender { federation: self.federation().0.to_vec(), node_id: node_id(self.member, 1) })
    }

    /// A vote of term 0, before any leader. A caller that is admitted is told that there is a later term.
    fn vote(&self, committed: bool) -> Option<v1::RaftVote> {
        Some(v1::RaftVote { term: 0, node_id: node_id(self.member, 1), committed })
    }

    fn log_id(&self) -> Option<v1::RaftLogId> {
        Some(v1::RaftLogId { term: 0, node_id: 0, index: 0 })
    }

    /// An attestation that comes too soon. It is ordered like any other command, and every node refuses it when it
    /// applies it.
    fn command(&self) -> v1::RaftCommand {
        let command = Command::AttestTime(AttestTime {
            federation: self.federation(),
            command_id: self.command_id(1),
            member: self.member,
            time: "2026-01-01T00:00:00Z".parse().unwrap(),
            supports: ListState::SUPPORTED_RULES,
        });
        v1::RaftCommand { envelope: command.sign(&self.key("node")).to_bytes(), public_text: None }
    }

    /// The party about which this one's officers ask.
    fn partner(&self) -> String {
        if self.member.as_str() == OWN { "DE".to_owned() } else { OWN.to_owned() }
    }

    /// A party to which the record is releasable, which does not have it and is not the caller.
    fn third(&self) -> String {
        if self.member.as_str() == "CA" { "IIIM".to_owned() } else { "CA".to_owned() }
    }

    /// The encoded request of a method about this subject.
    pub fn request(&self, method: &str, subject: &Subject) -> Vec<u8> {
        let Fixture { entry, other_entry, voted, silent, agreed, gap, .. } = self.fixture;
        let federation = self.federation().0.to_vec();
        let (record, partner) = (subject.record.clone(), self.partner());
        match method {
            "RecordService/CreateRecord" => v1::CreateRecordRequest {
                document: document("A draft", &[]),
                kind: v1::RecordKind::Proposal.into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "RecordService/UpdateRecord" => v1::UpdateRecordRequest {
                id: record,
                etag: subject.etag.clone(),
                document: document("Another title", &GRANTED),
                ..Default::default()
            }
            .encode_to_vec(),
            "RecordService/CorrectRecord" => v1::CorrectRecordRequest {
                id: record,
                etag: subject.etag.clone(),
                document: document("A corrected title", &[&GRANTED[..], &NOT_GRANTED].concat()),
                ..Default::default()
            }
            .encode_to_vec(),
            "RecordService/AddCustodyEvent" => {
                let event = br#"{"from":"a","to":"b","at":"2026-01-01T00:00:00Z","hash_checked":false}"#.to_vec();
                v1::AddCustodyEventRequest { id: record, event, ..Default::default() }.encode_to_vec()
            }
            "RecordService/ChangeConditions" => {
                v1::ChangeConditionsRequest { id: record, add: "Ask first.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "RecordService/GetRecord" => v1::GetRecordRequest { id: record, with_grants: true }.encode_to_vec(),
            "RecordService/ListTitles" | "AuditService/ListAuditedTitles" => {
                v1::ListTitlesRequest { ids: vec![record], ..Default::default() }.encode_to_vec()
            }
            "PolicyService/GetDisplayNames" => v1::GetDisplayNamesRequest {}.encode_to_vec(),
            "NodeService/ReportRefusedPage" => {
                let (page, reason) = ("/audit".to_owned(), "ROLE_NOT_ALLOWED".to_owned());
                v1::ReportRefusedPageRequest { page, reason, ids: Vec::new() }.encode_to_vec()
            }
            "RecordService/ListRecords" => v1::ListRecordsRequest::default().encode_to_vec(),
            "RecordService/WatchRecords" => v1::WatchRecordsRequest::default().encode_to_vec(),
            "RecordService/ListDrafts" | "RecordService/ExportDrafts" => {
                v1::ListDraftsRequest { ids: vec![record], ..Default::default() }.encode_to_vec()
            }
            "RecordService/NoteLeftOutDrafts" => {
                v1::NoteLeftOutDraftsRequest { ids: vec![record], ..Default::default() }.encode_to_vec()
            }
            "RecordService/SaveDrafts" => {
                let (etag, document) = (subject.etag.clone(), document("Another title", &GRANTED));
                let drafts = vec![v1::DraftWrite { id: record, etag, document, ..Default::default() }];
                v1::SaveDraftsRequest { drafts, check_only: true, ..Default::default() }.encode_to_vec()
            }
            "RecordService/ShareRecords" | "RecordService/PreviewShare" => v1::ShareRecordsRequest {
                records: vec![v1::RecordVersion { id: record, etag: String::new() }],
                parties: vec![self.third()],
                until: None,
                ..Default::default()
            }
            .encode_to_vec(),
            "RecordService/GiveOpinion" => v1::GiveOpinionRequest {
                about: record,
                stance: "support".into(),
                text: "We agree.".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "RecordService/TableProposal" => v1::TableProposalRequest {
                id: record,
                etag: String::new(),
                amends: String::new(),
                ..Default::default()
            }
            .encode_to_vec(),
            "RecordService/WithdrawRecord" => {
                v1::WithdrawRecordRequest { id: record, etag: String::new(), ..Default::default() }.encode_to_vec()
            }
            "ReleaseService/RequestRelease" => v1::RequestReleaseRequest {
                record,
                to: self.third(),
                purpose: "for its own listing".to_owned(),
                until: None,
                ..Default::default()
            }
            .encode_to_vec(),
            "ReleaseService/AnswerRelease" => v1::AnswerReleaseRequest {
                about: record,
                grant: true,
                to: self.third(),
                purpose: "for its own listing".to_owned(),
                until: None,
                ..Default::default()
            }
            .encode_to_vec(),
            "ReleaseService/ListReleases" => v1::ListReleasesRequest::default().encode_to_vec(),
            "RecallService/StartRecall" => {
                v1::StartRecallRequest { record, reason: "A source is at risk.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "PersonalDataService/SearchPerson" => {
                v1::SearchPersonRequest { name: "quiet title".into(), ..Default::default() }.encode_to_vec()
            }
            "PersonalDataService/PreviewErasure" => {
                v1::PreviewErasureRequest { record, ..Default::default() }.encode_to_vec()
            }
            "PersonalDataService/EraseRecord" => {
                v1::EraseRecordRequest { record, reason: "A mistake.".into(), ..Default::default() }.encode_to_vec()
            }
            "PersonalDataService/EraseRecords" => {
                v1::EraseRecordsRequest { records: vec![record], reason: "A mistake.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "PersonalDataService/EraseReviewReasons" => {
                let approval = "A-7K3M9QXT".to_owned();
                v1::EraseReviewReasonsRequest { approval, reason: "A mistake.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "PersonalDataService/ExportRecord" => {
                v1::ExportRecordRequest { record, ..Default::default() }.encode_to_vec()
            }
            "RecallService/GetRecall" => v1::GetRecallRequest { id: subject.recall.clone() }.encode_to_vec(),
            "RecallService/ListRecalls" => v1::ListRecallsRequest::default().encode_to_vec(),
            "RecallService/HoldCopy" => {
                v1::HoldCopyRequest { record, because: "order of a court".into(), ..Default::default() }.encode_to_vec()
            }
            "RecallService/AnswerCannotComply" => v1::AnswerCannotComplyRequest {
                recall: subject.recall.clone(),
                because: "it is on paper".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "RecallService/ListHeldRecords" => {
                v1::ListHeldRecordsRequest { party: "DE".into(), ..Default::default() }.encode_to_vec()
            }
            "RecallService/TakeBackRecords" => {
                v1::TakeBackRecordsRequest { party: "DE".into(), records: vec![record], ..Default::default() }
                    .encode_to_vec()
            }
            "RecallService/ListLostRecords" => v1::ListLostRecordsRequest::default().encode_to_vec(),
            "RecallService/RecallLostRecords" => {
                v1::RecallLostRecordsRequest { reason: "The database was lost.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "ImportService/ImportList" => {
                let record = SourceRecord { list: "au-dfat".parse().unwrap(), id: "1".to_owned() };
                let subject = serde_json::json!({
                    "kind": "person", "names": [{ "full": "DOE, Ada", "kind": "primary" }], "source_records": [record],
                });
                let designation = serde_json::json!({ "record": record, "subject": subject }).to_string().into_bytes();
                v1::ImportListRequest {
                    list: "au-dfat".into(),
                    member: "AU".into(),
                    designations: vec![designation],
                    sent: 1,
                    ..Default::default()
                }
                .encode_to_vec()
            }
            "ImportService/ListSnapshots" => v1::ListSnapshotsRequest::default().encode_to_vec(),
            "ImportService/UpdateList" => {
                v1::UpdateListRequest { list: "never-imported".to_owned(), ..Default::default() }.encode_to_vec()
            }
            "ImportService/GetDesignation" => {
                v1::GetDesignationRequest { record: "un-sc:QDi.900".into() }.encode_to_vec()
            }
            "ImportService/DiffSnapshots" => {
                v1::DiffSnapshotsRequest { list: "un-sc".into(), from: 0, to: 1, only_listed: true }.encode_to_vec()
            }
            "MatchService/ListCandidates" => v1::ListCandidatesRequest::default().encode_to_vec(),
            "MatchService/GetSubject" => v1::GetSubjectRequest { record: "un-sc:QDi.900".into() }.encode_to_vec(),
            "MatchService/ListSubjects" => {
                v1::ListSubjectsRequest { name: "nobody".into(), ..Default::default() }.encode_to_vec()
            }
            "MatchService/ScreenName" => {
                v1::ScreenNameRequest { name: "nobody".into(), ..Default::default() }.encode_to_vec()
            }
            "MatchService/DecideMatch" => v1::DecideMatchRequest {
                a: "un-sc:QDi.900".into(),
                b: "un-sc:QDi.901".into(),
                is_same: false,
                because: "two people".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "MatchService/DecideMatches" => v1::DecideMatchesRequest {
                pairs: vec![v1::MatchPair { a: "un-sc:QDi.900".into(), b: "un-sc:QDi.901".into(), is_same: false }],
                because: "two people".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "MatchService/ListMatchDecisions" => v1::ListMatchDecisionsRequest::default().encode_to_vec(),
            "GapService/ListGaps" => v1::ListGapsRequest::default().encode_to_vec(),
            "GapService/DraftGaps" => {
                v1::DraftGapsRequest { filter: None, marking: br#"{"tier":"official"}"#.to_vec(), ..Default::default() }
                    .encode_to_vec()
            }
            "GapService/DismissGap" => v1::DismissGapRequest {
                id: gap.clone(),
                because: "it has other means".into(),
                reopen: false,
                ..Default::default()
            }
            .encode_to_vec(),
            "GapService/ListDismissedGaps" => v1::ListDismissedGapsRequest::default().encode_to_vec(),
            "GapService/CompareMeasures" => v1::CompareMeasuresRequest::default().encode_to_vec(),
            "GapService/GetScope" => v1::GetScopeRequest::default().encode_to_vec(),
            "GapService/ApplyScope" => {
                v1::ApplyScopeRequest { document: b"{}".to_vec(), replaces: 0, ..Default::default() }.encode_to_vec()
            }
            "GapService/ListScopeVersions" => v1::ListScopeVersionsRequest::default().encode_to_vec(),
            "ApprovalService/ListApprovals" => {
                v1::ListApprovalsRequest { all: true, page_size: 100, ..Default::default() }.encode_to_vec()
            }
            "ApprovalService/GetApproval" => {
                v1::GetApprovalRequest { id: subject.approval.clone(), page: 0 }.encode_to_vec()
            }
            "ApprovalService/DecideApproval" => v1::DecideApprovalRequest {
                id: subject.approval.clone(),
                approve: false,
                reason: "not now".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "ApprovalService/SignApproval" => {
                let signature = v1::PersonalSignature { keyid: "0".repeat(16), sig: vec![0; 64] };
                v1::SignApprovalRequest {
                    id: subject.approval.clone(),
                    signature: Some(signature),
                    ..Default::default()
                }
                .encode_to_vec()
            }
            "ApprovalService/WithdrawApproval" => {
                v1::WithdrawApprovalRequest { id: subject.approval.clone(), ..Default::default() }.encode_to_vec()
            }
            "SetService/TableProposals" => {
                let proposals = vec![v1::ProposalToTable { id: record, ..Default::default() }];
                v1::TableProposalsRequest { proposals, ..Default::default() }.encode_to_vec()
            }
            "SetService/CastVotes" => v1::CastVotesRequest {
                ballots: vec![voted.clone()],
                choice: v1::Choice::Yes.into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "SetService/WithdrawBallots" => {
                v1::WithdrawBallotsRequest { ballots: vec![voted.clone()], ..Default::default() }.encode_to_vec()
            }
            "SetService/ReviewEntries" => {
                v1::ReviewEntriesRequest { entries: vec![entry.clone()], ..Default::default() }.encode_to_vec()
            }
            "SetService/TableDelistings" => {
                let (entries, ground, statement) = (vec![other_entry.clone()], "other".into(), "It ends.".into());
                v1::TableDelistingsRequest { entries, ground, statement, ..Default::default() }.encode_to_vec()
            }
            "SetService/ObjectToDelistings" => {
                let (ballots, reason) = (vec![silent.clone()], "It stays.".into());
                v1::ObjectToDelistingsRequest { ballots, reason, ..Default::default() }.encode_to_vec()
            }
            "SetService/EndMeasures" => {
                let measures =
                    vec![v1::MeasureToEnd { ended: String::new(), entry: entry.clone(), measure: "m1".into() }];
                v1::EndMeasuresRequest { measures, ended: "2026-02-01".into(), ..Default::default() }.encode_to_vec()
            }
            "MatchService/ListMixedTexts" => v1::ListMixedTextsRequest::default().encode_to_vec(),
            "SetService/AttachMeasures" => {
                let measures = vec![v1::MeasureToAttach { entry: entry.clone(), measure: Some(measure()) }];
                v1::AttachMeasuresRequest { measures, ..Default::default() }.encode_to_vec()
            }
            "SetService/AcknowledgeBallots" => {
                let ballots = vec![v1::BallotToAcknowledge { ballot: silent.clone(), ..Default::default() }];
                v1::AcknowledgeBallotsRequest { ballots, ..Default::default() }.encode_to_vec()
            }
            "SetService/ListApprovalItems" => {
                v1::ListApprovalItemsRequest { id: subject.set.clone(), ..Default::default() }.encode_to_vec()
            }
            "BallotService/ListBallots" => v1::ListBallotsRequest::default().encode_to_vec(),
            "BallotService/GetBallot" => v1::GetBallotRequest { id: voted.clone() }.encode_to_vec(),
            "BallotService/CastVote" => {
                v1::CastVoteRequest { ballot: voted.clone(), choice: v1::Choice::Yes.into(), ..Default::default() }
                    .encode_to_vec()
            }
            "BallotService/TableMotion" => {
                let motion = Motion::Delist { entry: other_entry.parse().unwrap(), ground: Ground::Other };
                v1::TableMotionRequest {
                    motion_json: canonical::to_vec(&motion),
                    statement: "It ends.".into(),
                    ..Default::default()
                }
                .encode_to_vec()
            }
            "DelistingService/RegisterDelistingRequest" => v1::RegisterDelistingRequestRequest {
                entry: entry.clone(),
                received: "2026-01-02".into(),
                due: "2026-04-02".into(),
                from: "A lawyer in Geneva".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "DelistingService/RefuseDelistingRequest" => v1::RefuseDelistingRequestRequest {
                id: record,
                because: "The reasons hold.".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "InquiryService/ListInquiries" => {
                v1::ListInquiriesRequest { id: record, ..Default::default() }.encode_to_vec()
            }
            "InquiryService/ListFittingRecords" => {
                v1::ListFittingRecordsRequest { id: record, ..Default::default() }.encode_to_vec()
            }
            "InquiryService/ReplyToInquiry" => {
                v1::ReplyToInquiryRequest { id: record, decline: true, ..Default::default() }.encode_to_vec()
            }
            "DelistingService/ListDelistingRequests" => v1::ListDelistingRequestsRequest::default().encode_to_vec(),
            "DossierService/RequestDossier" => v1::RequestDossierRequest {
                entry: entry.clone(),
                authority: "The prosecutor".into(),
                case: "1/26".into(),
                intended_use: "lead".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "DossierService/ListDossierOmissions" => {
                v1::ListDossierOmissionsRequest { approval: subject.approval.clone(), ..Default::default() }
                    .encode_to_vec()
            }
            "DossierService/ListDossiers" => v1::ListDossiersRequest::default().encode_to_vec(),
            "DossierService/ExportDossier" => {
                v1::ExportDossierRequest { approval: subject.approval.clone(), ..Default::default() }.encode_to_vec()
            }
            "CaseService/GetCase" => v1::GetCaseRequest { id: record }.encode_to_vec(),
            "CaseService/GetBackgrounds" => {
                v1::GetBackgroundsRequest { cases: vec![v1::DecidedCase { ids: vec![record] }] }.encode_to_vec()
            }
            "TaskService/ListTasks" => v1::ListTasksRequest { wait: true, ..Default::default() }.encode_to_vec(),
            "TaskService/TickTasks" => {
                let (tick, ids) = ("printouts_destroyed".to_owned(), vec![subject.recall.clone()]);
                v1::TickTasksRequest { tick, ids, undo: true, ..Default::default() }.encode_to_vec()
            }
            "CaseService/GetStanding" => {
                v1::GetStandingRequest { name: "nobody".to_owned(), ..Default::default() }.encode_to_vec()
            }
            "CaseService/GetNews" => v1::GetNewsRequest::default().encode_to_vec(),
            "BallotService/AcknowledgeBallot" => {
                v1::AcknowledgeBallotRequest { ballot: silent.clone(), ..Default::default() }.encode_to_vec()
            }
            "BallotService/PlaceHold" => {
                v1::PlaceHoldRequest { ballot: silent.clone(), reason: "We look into it.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "BallotService/ExtendHold" => {
                v1::ExtendHoldRequest { ballot: silent.clone(), holder: "DE".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "BallotService/LiftHold" => {
                v1::LiftHoldRequest { ballot: silent.clone(), ..Default::default() }.encode_to_vec()
            }
            "BallotService/Object" => {
                v1::ObjectRequest { ballot: silent.clone(), reason: "We do not agree.".into(), ..Default::default() }
                    .encode_to_vec()
            }
            "BallotService/WithdrawBallot" => {
                v1::WithdrawBallotRequest { ballot: voted.clone(), ..Default::default() }.encode_to_vec()
            }
            "ListService/GetEntry" => v1::GetEntryRequest { id: entry.clone() }.encode_to_vec(),
            "ListService/ListEntries" => v1::ListEntriesRequest::default().encode_to_vec(),
            "ListService/GetListStatus" => v1::GetListStatusRequest {}.encode_to_vec(),
            "ListService/ExportList" => v1::ExportListRequest { include_commands: true }.encode_to_vec(),
            "ListService/ListPublications" => {
                v1::ListPublicationsRequest { entry: entry.clone(), ..Default::default() }.encode_to_vec()
            }
            "ListService/ListAttacks" => v1::ListAttacksRequest::default().encode_to_vec(),
            "ListService/WatchList" => v1::WatchListRequest { from: 0, agreed_only: false }.encode_to_vec(),
            "ListService/AttachMeasure" => {
                v1::AttachMeasureRequest { entry: entry.clone(), measure: Some(measure()), ..Default::default() }
                    .encode_to_vec()
            }
            "ListService/EndMeasure" => v1::EndMeasureRequest {
                entry: entry.clone(),
                measure: "m1".into(),
                ended: "2026-02-01".into(),
                ..Default::default()
            }
            .encode_to_vec(),
            "ListService/ListReviewReasons" => {
                v1::ListReviewReasonsRequest { entry: entry.clone(), ..Default::default() }.encode_to_vec()
            }
            "ListService/ReviewEntry" => {
                v1::ReviewEntryRequest { entry: entry.clone(), ..Default::default() }.encode_to_vec()
            }
            "MemberService/ListMembers" => v1::ListMembersRequest::default().encode_to_vec(),
            "MemberService/Invite" => v1::InviteRequest { from_state: true }.encode_to_vec(),
            "MemberService/ChangeKeys" => {
                let command = Command::RotateKeys(RotateKeys {
                    federation: self.federation(),
                    command_id: self.command_id(2),
                    member: self.member,
                    decision_key: None,
                    node_key: None,
                    roots_pem: None,
                    endpoint: Some(format!("node.{}.example:7101", self.member.to_lowercase())),
                });
                let command = v1::SignedCommand {
                    payload_type: command.payload_type().to_owned(),
                    payload: command.to_payload(),
                };
                v1::ChangeKeysRequest { command: Some(command), signatures: Vec::new(), ..Default::default() }
                    .encode_to_vec()
            }
            // Signed by a key that cannot revoke, so that no member loses its keys in this test.
            "MemberService/SubmitSigned" => {
                let command = Command::RevokeKeys(RevokeKeys {
                    federation: self.federation(),
                    command_id: self.command_id(3),
                    member: self.member,
                    decision: true,
                    node: false,
                });
                v1::SubmitSignedRequest {
                    envelope: command.sign(&self.key("decision")).to_bytes(),
                    ..Default::default()
                }
                .encode_to_vec()
            }
            "PolicyService/CheckPolicy" => {
                v1::CheckPolicyRequest { party: partner, text: POLICY.into() }.encode_to_vec()
            }
            "PolicyService/TestPolicy" => {
                let record = serde_json::json!({ "kind": "proposal", "tier": "secret" });
                let case =
                    serde_json::json!({ "name": "a case", "party": partner, "record": record, "expect": "read" });
                let cases = serde_json::json!({ "cases": [case] }).to_string().into_bytes();
                v1::TestPolicyRequest { cases, ..Default::default() }.encode_to_vec()
            }
            "PolicyService/ExplainRelease" => v1::ExplainReleaseRequest { record, party: partner }.encode_to_vec(),
            "PolicyService/SimulatePolicy" => {
                v1::SimulatePolicyRequest { party: partner, text: POLICY.into() }.encode_to_vec()
            }
            "PolicyService/ApplyPolicy" => {
                v1::ApplyPolicyRequest { party: partner, text: POLICY.into(), ..Default::default() }.encode_to_vec()
            }
            "PolicyService/PreviewPolicies" => {
                v1::PreviewPoliciesRequest { parties: vec![partner], text: POLICY.into() }.encode_to_vec()
            }
            "PolicyService/ApplyPolicies" => {
                let parties = vec![partner, self.third()];
                v1::ApplyPoliciesRequest { parties, text: POLICY.into(), ..Default::default() }.encode_to_vec()
            }
            "PolicyService/ListPartyGroups" => v1::ListPartyGroupsRequest::default().encode_to_vec(),
            "PolicyService/SetPartyGroup" => {
                v1::SetPartyGroupRequest { name: "close".into(), members: vec![partner], ..Default::default() }
                    .encode_to_vec()
            }
            // No member has this group.
            "PolicyService/DeletePartyGroup" => {
                v1::DeletePartyGroupRequest { name: "nordic".into(), ..Default::default() }.encode_to_vec()
            }
            // No policy was applied to this group.
            "PolicyService/ExtendGroupPolicy" => {
                v1::ExtendGroupPolicyRequest { name: "all".into(), ..Default::default() }.encode_to_vec()
            }
            "PolicyService/DeclineGroupPolicy" => {
                v1::DeclineGroupPolicyRequest { name: "all".into(), parties: vec![partner], ..Default::default() }
                    .encode_to_vec()
            }
            "PolicyService/ConfirmPolicies" => v1::ConfirmPoliciesRequest::default().encode_to_vec(),
            "PolicyService/GetPolicy" => v1::GetPolicyRequest { party: partner, version: 0 }.encode_to_vec(),
            "PolicyService/ListPolicies" => v1::ListPoliciesRequest::default().encode_to_vec(),
            "PolicyService/ListPolicyVersions" => {
                v1::ListPolicyVersionsRequest { party: partner, ..Default::default() }.encode_to_vec()
            }
            "PolicyService/ApplyPeople" => {
                let document = serde_json::json!({ "default": { "tier": "restricted" } }).to_string().into_bytes();
                v1::ApplyPeopleRequest { document, ..Default::default() }.encode_to_vec()
            }
            "PolicyService/ApplyPins" => {
                v1::ApplyPinsRequest { document: br#"{"enforced":false}"#.to_vec(), ..Default::default() }
                    .encode_to_vec()
            }
            "AuditService/GetAuditedBallots" => v1::GetAuditedBallotsRequest { id: record }.encode_to_vec(),
            "AuditService/GetLastSignOff" => v1::GetLastSignOffRequest {}.encode_to_vec(),
            "AuditService/LogReadersReport" => {
                v1::LogReadersReportRequest { record, report_sha256: "11".repeat(32), ..Default::default() }
                    .encode_to_vec()
            }
            "AuditService/SignOffReview" => {
                let (until, [root, report_sha256]) = (Some(Default::default()), ["00", "11"].map(|it| it.repeat(32)));
                let review = Some(v1::Review { until, root, report_sha256, ..Default::default() });
                v1::SignOffReviewRequest { review, ..Default::default() }.encode_to_vec()
            }
            "PolicyService/GetPins" => v1::GetPinsRequest {}.encode_to_vec(),
            "PolicyService/ConfirmPins" => v1::ConfirmPinsRequest::default().encode_to_vec(),
            "PolicyService/GetPeople" => v1::GetPeopleRequest {}.encode_to_vec(),
            "AuditService/ListAccessRecords" => {
                let filter = Some(sent_pages(record));
                v1::ListAccessRecordsRequest { filter, ..Default::default() }.encode_to_vec()
            }
            "AuditService/WatchAccessRecords" => {
                let filter = Some(sent_pages(record));
                v1::WatchAccessRecordsRequest { filter, ..Default::default() }.encode_to_vec()
            }
            "AuditService/ReadAccessLeaves" => v1::ReadAccessLeavesRequest { first: 0, limit: 1 }.encode_to_vec(),
            "AuditService/GetAccessCheckpoint" => v1::GetAccessCheckpointRequest {}.encode_to_vec(),
            "AuditService/CheckAccessLog" => v1::CheckAccessLogRequest {}.encode_to_vec(),
            "AuditService/ListArchivedSegments" => v1::ListArchivedSegmentsRequest::default().encode_to_vec(),
            // A time before the first record.
            "NodeService/ArchiveLog" => {
                v1::ArchiveLogRequest { before: Some(Default::default()), ..Default::default() }.encode_to_vec()
            }
            "AuditService/ListWitnessConflicts" => v1::ListWitnessConflictsRequest::default().encode_to_vec(),
            "NodeService/DeclareLoss" => {
                v1::DeclareLossRequest { reason: "the disk broke".into(), ..Default::default() }.encode_to_vec()
            }
            "NodeService/StartUnconfirmed" => {
                v1::StartUnconfirmedRequest { reason: "the line is cut".into(), ..Default::default() }.encode_to_vec()
            }
            "WitnessService/AddCheckpoint" => {
                let note = self.empty_head(self.member.as_str());
                v1::AddCheckpointRequest { federation, note, ..Default::default() }.encode_to_vec()
            }
            "WitnessService/CompareCheckpoint" => {
                let note = self.empty_head(&self.third());
                v1::CompareCheckpointRequest { federation, member: self.third(), note }.encode_to_vec()
            }
            "WitnessService/GetWitnessed" => v1::GetWitnessedRequest { federation }.encode_to_vec(),
            "AuditService/ExportAccessLog" => {
                v1::ExportAccessLogRequest { leaf: Some(0), ..Default::default() }.encode_to_vec()
            }
            "NodeService/GetNodeStatus" => v1::GetNodeStatusRequest {}.encode_to_vec(),
            "NodeService/RotateStoreKey" => v1::RotateStoreKeyRequest::default().encode_to_vec(),
            "PeerService/Exchange" => {
                let open = v1::ExchangeOpen {
                    federation,
                    cursor: Vec::new(),
                    last_number: None,
                    document_version: None,
                    paced: false,
                };
                v1::ExchangeRequest { message: Some(v1::exchange_request::Message::Open(open)), ..Default::default() }
                    .encode_to_vec()
            }
            "PeerService/FetchRecalls" => v1::FetchRecallsRequest { federation, after: 0 }.encode_to_vec(),
            "PeerService/AnswerRecall" => {
                let statement = AnswerStatement {
                    federation: self.federation(),
                    from: OWN.parse().unwrap(),
                    to: self.member,
                    recall: subject.recall.parse().unwrap(),
                    record: subject.recalled.parse().unwrap(),
                    answer: Answer::Destroyed,
                    because: None,
                    backup_days: 30,
                    answered_at: "2026-11-01T00:00:00Z".parse().unwrap(),
                };
                let answer = sign_answer(&statement, &self.key("node")).to_bytes();
                v1::AnswerRecallRequest { federation, answer }.encode_to_vec()
            }
            "LineService/Greet" => v1::GreetRequest { federation, ..Default::default() }.encode_to_vec(),
            "LineService/FetchRevocationLists" => {
                v1::FetchRevocationListsRequest { federation, lists: Vec::new() }.encode_to_vec()
            }
            "RevocationService/SubmitRevocationList" => {
                v1::SubmitRevocationListRequest { list: b"no list".to_vec(), ..Default::default() }.encode_to_vec()
            }
            "RevocationService/GetRevocationList" => {
                v1::GetRevocationListRequest { member: OWN.into(), issuer: vec![0; 32], scope: Vec::new() }
                    .encode_to_vec()
            }
            "RevocationService/GetRevocationStatus" => v1::GetRevocationStatusRequest {}.encode_to_vec(),
            "LineService/Relay" => v1::RelayRequest { member: self.third(), data: Vec::new() }.encode_to_vec(),
            "CheckpointService/Cosign" => v1::CosignRequest {
                federation,
                commands: agreed.commands,
                command_note: agreed.command_note.clone(),
                public_note: agreed.public_note.clone(),
            }
            .encode_to_vec(),
            "CheckpointService/CosignDigest" => {
                v1::CosignDigestRequest { federation, kind: v1::DigestKind::Roster.into(), size: 0, note: Vec::new() }
                    .encode_to_vec()
            }
            "CheckpointService/GetRoster" => {
                v1::GetRosterRequest { federation, known_version: u64::MAX }.encode_to_vec()
            }
            "ConsensusService/AppendEntries" => v1::AppendEntriesRequest {
                sender: self.sender(),
                vote: self.vote(true),
                prev_log_id: None,
                entries: Vec::new(),
                leader_commit: None,
                quorum_age_ms: Some(0),
            }
            .encode_to_vec(),
            "ConsensusService/Vote" | "ConsensusService/PreVote" => v1::VoteRequest {
                sender: self.sender(),
                vote: self.vote(false),
                last_log_id: self.log_id(),
                leadership_transfer: false,
            }
            .encode_to_vec(),
            "ConsensusService/TransferLeader" => v1::TransferLeaderRequest {
                sender: self.sender(),
                from_leader: self.vote(true),
                to_node_id: node_id(OWN.parse().unwrap(), 1),
                last_log_id: self.log_id(),
            }
            .encode_to_vec(),
            "ConsensusService/Submit" => {
                v1::SubmitRequest { commands: Vec::new(), sender: self.sender(), command: Some(self.command()) }
                    .encode_to_vec()
            }
            "ConsensusService/InstallSnapshot" => {
                let genesis = &self.fixture.setup.federation.genesis;
                let nodes: Vec<_> = genesis.voters().map(|row| (node_id(row.member, 1), row.member)).collect();
                let voters = v1::RaftVoters { node_ids: nodes.iter().map(|(node, _)| *node).collect() };
                let named = |(node_id, member): (u64, MemberId)| v1::RaftNode { node_id, member: member.to_string() };
                v1::InstallSnapshotRequest {
                    sender: self.sender(),
                    vote: self.vote(true),
                    last_log_id: self.log_id(),
                    membership: Some(v1::RaftMembership {
                        configs: vec![voters],
                        nodes: nodes.into_iter().map(named).collect(),
                    }),
                    membership_log_id: self.log_id(),
                    commands: 0,
                    root: comity_core::sha256(b"").to_vec(),
                }
                .encode_to_vec()
            }
            "ConsensusService/ReadCommands" => {
                v1::ReadCommandsRequest { sender: self.sender(), first_leaf: 0, max: 1 }.encode_to_vec()
            }
            "ConsensusService/ReadIndex" => v1::ReadIndexRequest { sender: self.sender() }.encode_to_vec(),
            "ConsensusService/Announce" => {
                v1::AnnounceRequest { sender: self.sender(), commands: vec![self.command()] }.encode_to_vec()
            }
            other => panic!("{other}: say here what it is asked"),
        }
    }
}

fn document(title: &str, releasable: &[&str]) -> Vec<u8> {
    serde_json::json!({
        "title": title,
        "marking": { "tier": "confidential", "releasable_to": releasable },
        "subject": { "kind": "person", "names": [{ "full": "DOE, Ada", "kind": "primary" }] },
        "statement_of_case": "The case for publication.",
        "involvement": ["produces"],
    })
    .to_string()
    .into_bytes()
}

fn measure() -> v1::Measure {
    v1::Measure {
        id: "m2".into(),
        programme: "CW".into(),
        legal_act: "Act 2".into(),
        imposes: vec!["asset_freeze".into()],
        from: "2026-02-01".into(),
        ..Default::default()
    }
}

/// Matches the pages that contained a record, not the refused requests for it.
fn sent_pages(record: String) -> v1::AccessRecordFilter {
    v1::AccessRecordFilter { action: "PeerService/Exchange page".into(), resource: record, ..Default::default() }
}
