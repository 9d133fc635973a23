//! A tabling beside edits, withdrawals, recalls, erasures, lost quorums and restarts.

use comity_core::approvals::approval::{CautionCode, LateEffect};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{Ballot, Submission};
use comity_core::messages::reason::Reason;
use comity_core::messages::task::{Remedy, TaskKind, Tick};
use comity_core::testing::{member, tries};
use comity_core::values::code::Code as _;
use comity_core::{RecordId, VersionId};
use comity_store::approvals::{Approval, ApprovalState};
use comity_store::records::RecordState;
use proptest::prelude::*;

use super::table;
use crate::action::ApprovalRequest;
use crate::approvals::view::{ApprovalView, ApproverDecision, BatchDecision};
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::error::AppError;
use crate::recalls::take_back_tests::Partner;
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, approver, operator, proposal};
use crate::test_quorum;

/// A proposal that DE has, and a request to table it.
struct Case {
    node: TestNode,
    record: RecordId,
    version: VersionId,
    approval: String,
    /// The commands that other nodes hold.
    held: Vec<Submission>,
}

impl Case {
    async fn new(is_in_set: bool) -> Self {
        let node = table::node().await;
        let row = node.draft().await;
        let share =
            node.records.sharing.request_share(&operator(), vec![(row.id, None)], vec![member("DE")], None).await;
        node.approve(share.unwrap()).await;
        Partner::of(&node, "DE").fetch().await;
        let asked = match is_in_set {
            true => {
                let proposals = vec![ProposalToTable { id: row.id, expected: None, amends: None }];
                node.ballots.batches.request_tablings(&operator(), proposals).await.unwrap().asked.unwrap()
            }
            false => node.ballots.requests.request_tabling(&operator(), row.id, None, None).await.unwrap(),
        };
        let approval = node.approvals.ask(asked).await.unwrap().approval.id;
        Self { node, record: row.id, version: row.version, approval, held: Vec::new() }
    }

    async fn approve(&self) -> Result<ApprovalView, AppError> {
        self.node.approve_with(&self.approval, BatchDecision::default()).await
    }

    async fn approve_without_quorum(&mut self) -> Result<ApprovalView, AppError> {
        self.node.ballots.submitter.quorum.lose();
        let answer = self.approve().await;
        self.held.extend(self.node.ballots.submitter.quorum.restore());
        answer
    }

    async fn refuse(&self) -> Result<ApprovalView, AppError> {
        self.node.approvals.decide(&approver(), &self.approval, ApproverDecision::No("The wrong man.".into())).await
    }

    async fn commit_held(&mut self) {
        test_quorum::commit(self.node.agreed_list.consensus(), std::mem::take(&mut self.held)).await;
    }

    async fn edit(&self) -> Result<(), AppError> {
        let row = self.node.records.visibility.own_row(&operator(), self.record).await?;
        let document =
            proposal("A title").replace("DOE, Ada", &format!("ROE, Ben {}", "I".repeat(row.ordinal as usize)));
        self.node
            .records
            .editor
            .update_record(&operator(), self.record, row.version, document.as_bytes(), crate::IfShared::EndShares)
            .await
            .map(drop)
    }

    async fn withdraw(&self) -> Result<(), AppError> {
        self.node.records.editor.withdraw_record(&operator(), self.record, None).await.map(drop)
    }

    async fn by_two_people(&self, asked: Result<ApprovalRequest, AppError>) -> Result<ApprovalView, AppError> {
        let id = self.node.approvals.ask(asked?).await?.approval.id;
        self.node.approve_with(&id, BatchDecision::default()).await
    }

    async fn request_recall(&self) -> Result<ApprovalRequest, AppError> {
        self.node.recalls.request_recall(&operator(), self.record, "A mistake.".into()).await
    }

    async fn erase(&self) -> Result<(), AppError> {
        let overruled = [member("DE")].into();
        let asked = self.node.recalls.request_erasure(&operator(), self.record, "A mistake.".into(), overruled).await;
        self.by_two_people(asked).await.map(drop)
    }

    async fn stored(&self) -> Approval {
        self.node.store.approvals().get(&self.approval).await.unwrap().unwrap()
    }

    fn ballot(&self) -> Option<Ballot> {
        let is_its = |ballot: &&Ballot| ballot.proposal() == Some(self.record);
        self.node.agreed_list.consensus().read(|list| list.ballots().find(is_its).cloned())
    }

    async fn tasks(&self) -> Vec<TaskKind> {
        let filter = TaskFilter { kind: Some("undo_late_request".into()), ..TaskFilter::default() };
        let page = self.node.tasks.list(&operator(), &filter, None, 10).await.unwrap();
        page.tasks.into_iter().map(|task| task.kind).collect()
    }

    /// Checks record, approval and ballot against each other, once nothing is on its way any more.
    async fn assert_agreement(&mut self) {
        self.commit_held().await;
        self.node.approvals.settle_all().await.unwrap();
        let approval = self.stored().await;
        let row = self.node.store.records().get(self.record).await.unwrap();
        let is_marked = row.as_ref().is_some_and(|row| row.tabling.is_some());
        assert!(!is_marked || approval.may_be_submitted(), "a mark outlasts {approval:?}");
        match (self.ballot(), approval.state) {
            (_, ApprovalState::Running) => panic!("it is still running"),
            (None, state) => assert_ne!(state, ApprovalState::Done),
            (Some(_), ApprovalState::Refused) => {
                assert_eq!(approval.late_effect, Some(LateEffect::Happened));
                assert_eq!(approval.attempted_by, Some(approver()));
                assert_eq!(self.tasks().await.len(), 1);
                if let Some(edited) = row.filter(|row| row.version != self.version) {
                    assert_eq!(self.node.records.reader.own(&operator(), edited).await.unwrap().ballot, None);
                }
            }
            (Some(ballot), state) => {
                assert_eq!(state, ApprovalState::Done);
                let row = row.unwrap();
                assert_eq!((row.version, row.state, row.ballot), (self.version, RecordState::Tabled, Some(ballot.id)));
                assert_eq!(self.tasks().await, []);
            }
        }
    }
}

#[derive(Debug, Clone, Copy)]
enum Step {
    Approve,
    ApproveWithoutQuorum,
    ApproveBesideEdit,
    ApproveBesideWithdrawal,
    Refuse,
    Edit,
    Withdraw,
    Recall,
    Erase,
    OthersCommit,
    OthersForget,
    Settle,
    /// The node is killed after it has claimed the approval.
    Crash,
}

/// Many steps are refused. Only the state in the end counts.
async fn take(mut case: Case, step: Step) -> Case {
    match step {
        Step::Approve => drop(case.approve().await),
        Step::ApproveWithoutQuorum => drop(case.approve_without_quorum().await),
        Step::ApproveBesideEdit => drop(tokio::join!(case.approve(), case.edit())),
        Step::ApproveBesideWithdrawal => drop(tokio::join!(case.approve(), case.withdraw())),
        Step::Refuse => drop(case.refuse().await),
        Step::Edit => drop(case.edit().await),
        Step::Withdraw => drop(case.withdraw().await),
        Step::Recall => drop(case.by_two_people(case.request_recall().await).await),
        Step::Erase => drop(case.erase().await),
        Step::OthersCommit => case.commit_held().await,
        Step::OthersForget => case.held.clear(),
        Step::Settle => case.node.approvals.settle_all().await.unwrap(),
        Step::Crash => {
            case.node.store.approvals().claim(&case.approval, &approver(), comity_system::now()).await.ok();
            case.node = case.node.restart().await;
        }
    }
    case
}

fn step() -> impl Strategy<Value = Step> {
    use Step::*;
    let others = [
        Approve,
        ApproveBesideEdit,
        ApproveBesideWithdrawal,
        Refuse,
        Edit,
        Withdraw,
        Recall,
        Erase,
        OthersCommit,
        OthersForget,
        Settle,
        Crash,
    ];
    prop_oneof![1 => Just(ApproveWithoutQuorum), 4 => prop::sample::select(others.to_vec())]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tries(160)))]

    #[test]
    fn record_approval_and_ballot_agree_in_the_end(
        is_in_set: bool,
        loses_quorum_first: bool,
        steps in prop::collection::vec(step(), 1..8),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(Box::pin(async {
            let mut case = Case::new(is_in_set).await;
            for step in loses_quorum_first.then_some(Step::ApproveWithoutQuorum).into_iter().chain(steps) {
                case = Box::pin(take(case, step)).await;
            }
            case.assert_agreement().await;
        }));
    }
}

#[tokio::test]
async fn while_a_tabling_may_commit_its_proposal_is_locked_and_only_a_recall_works() {
    for is_in_set in [false, true] {
        let mut case = Case::new(is_in_set).await;
        assert!(matches!(case.approve_without_quorum().await, Err(AppError::Unsettled(_))));
        let second = case.node.ballots.requests.request_tabling(&operator(), case.record, None, None).await.map(drop);
        for refused in [case.edit().await, case.withdraw().await, second] {
            assert!(matches!(refused, Err(AppError::OtherApproval { approval, .. }) if approval == case.approval));
        }

        let recall = case.node.approvals.ask(case.request_recall().await.unwrap()).await.unwrap();
        assert!(recall.warnings.cautions.contains(&CautionCode::BallotMayOpen { approval: case.approval.clone() }));
        let recalled = case.node.approve_with(&recall.approval.id, BatchDecision::default()).await.unwrap();
        let outcome = Outcome::from_raw(&recalled.approval.outcome.unwrap().code.unwrap());
        assert!(matches!(outcome, Some(Outcome::Recalled { tabling: Some(_), .. })), "{outcome:?}");
        let erasure = case.erase().await.unwrap_err();
        assert_eq!(erasure.reason(), Reason::NotErasable);
        assert!(erasure.to_string().contains(&case.approval), "{erasure}");

        // The recalled text is not sent again, and the approval does not fail.
        case.approve().await.ok();
        assert_eq!((case.stored().await.state, case.ballot()), (ApprovalState::Pending, None));
        case.node = case.node.restart().await;
        case.assert_agreement().await;
        assert_eq!(case.stored().await.decided_by, Some(approver()));
    }
}

#[tokio::test]
async fn a_refused_tabling_that_commits_gives_a_task_and_leaves_the_corrected_draft_alone() {
    for is_in_set in [false, true] {
        let mut case = Case::new(is_in_set).await;
        case.approve_without_quorum().await.unwrap_err();
        assert_eq!(case.refuse().await.unwrap().approval.late_effect, Some(LateEffect::Possible));
        case.edit().await.unwrap();
        assert_eq!(case.tasks().await, []);
        case.assert_agreement().await;

        let ballot = case.ballot().unwrap();
        let remedy = Remedy::WithdrawBallot;
        let approval = case.approval.clone();
        assert_eq!(case.tasks().await, [TaskKind::UndoLateRequest { approval, remedy, ballot: Some(ballot.id) }]);
        let withdrawal = case.node.ballots.requests.request_withdrawal(&operator(), &ballot.id.to_string()).await;
        case.by_two_people(withdrawal).await.unwrap();
        assert_eq!(case.tasks().await, []);
        assert_eq!(case.node.stored(case.record).await.state, RecordState::Draft);
    }
}

#[tokio::test]
async fn the_task_can_be_ticked_off_and_a_tabling_that_has_committed_cannot_be_refused() {
    let mut case = Case::new(false).await;
    case.approve_without_quorum().await.unwrap_err();
    case.refuse().await.unwrap();
    case.assert_agreement().await;
    case.node.tasks.tick(&operator(), Tick::LateRequestKept, [case.approval.clone()].into(), false).await.unwrap();
    assert_eq!(case.tasks().await, []);

    let mut case = Case::new(false).await;
    case.approve_without_quorum().await.unwrap_err();
    case.commit_held().await;
    assert_eq!(case.refuse().await.unwrap_err().reason(), Reason::ApprovalDecided);
    assert_eq!(case.stored().await.state, ApprovalState::Done);
}
