//! The people of a member who work on their own node. Tests use them for many calls, without a command line each time.

use comity_core::{MemberId, RecordId, Role};
use comity_demo::federation::Federation;
use comity_proto::v1;
use comity_proto::v1::approval_service_client::ApprovalServiceClient;
use comity_proto::v1::node_service_client::NodeServiceClient;
use comity_proto::v1::personal_data_service_client::PersonalDataServiceClient;
use comity_proto::v1::policy_service_client::PolicyServiceClient;
use comity_proto::v1::record_service_client::RecordServiceClient;
use comity_testkit::PATIENCE;
use tonic::transport::Channel;
use tonic::{Request, Status};

use crate::Problem;
use crate::federation::{certificate, dial_lazily};

/// A member's operator, approver and policy officer. Connects at the first use, and again after the connection has broken.
#[derive(Debug, Clone)]
pub struct Staff {
    records: RecordServiceClient<Channel>,
    approvals: ApprovalServiceClient<Channel>,
    policies: PolicyServiceClient<Channel>,
    personal_data: PersonalDataServiceClient<Channel>,
    node: NodeServiceClient<Channel>,
}

fn asked<T>(message: T) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(PATIENCE);
    request
}

impl Staff {
    /// The people of a member.
    ///
    /// # Errors
    /// There is no such member, or a certificate cannot be read.
    pub fn of(federation: &Federation, member: MemberId) -> Result<Self, Problem> {
        let host = federation.host(member.as_str()).ok_or("no host")?;
        let channel = |role: Role, name: &str| {
            dial_lazily(federation, &host.operator, member, &certificate(federation, member.as_str(), role, name))
        };
        let operator = channel(Role::Operator, "desk-1")?;
        Ok(Self {
            records: RecordServiceClient::new(operator.clone()),
            approvals: ApprovalServiceClient::new(channel(Role::Approver, "desk-2")?),
            policies: PolicyServiceClient::new(channel(Role::Policy, "legal-1")?),
            personal_data: PersonalDataServiceClient::new(operator.clone()),
            node: NodeServiceClient::new(operator),
        })
    }

    /// Calls as the operator.
    pub fn records(&self) -> RecordServiceClient<Channel> {
        self.records.clone()
    }

    /// Calls as the approver.
    pub fn approvals(&self) -> ApprovalServiceClient<Channel> {
        self.approvals.clone()
    }

    /// Calls as the policy officer.
    pub fn policies(&self) -> PolicyServiceClient<Channel> {
        self.policies.clone()
    }

    /// Drafts a record.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn draft(&self, kind: v1::RecordKind, document: &str) -> Result<v1::Record, Status> {
        let (document, kind) = (document.as_bytes().to_vec(), kind.into());
        let message = v1::CreateRecordRequest { document, kind, ..Default::default() };
        Ok(self.records.clone().create_record(asked(message)).await?.into_inner())
    }

    /// The present state of a record.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn get(&self, id: RecordId) -> Result<v1::Record, Status> {
        Ok(self
            .records
            .clone()
            .get_record(asked(v1::GetRecordRequest { id: id.to_string(), with_grants: false }))
            .await?
            .into_inner())
    }

    /// Replaces the document of a record.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn revise(&self, found: &v1::Record, document: &str) -> Result<v1::Record, Status> {
        let (id, etag) = (found.id.clone(), found.etag.clone());
        let message = v1::UpdateRecordRequest {
            id,
            etag,
            document: document.as_bytes().to_vec(),
            end_shares: true,
            ..Default::default()
        };
        Ok(self.records.clone().update_record(asked(message)).await?.into_inner())
    }

    /// Withdraws a record.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn withdraw(&self, id: RecordId) -> Result<(), Status> {
        let message = v1::WithdrawRecordRequest { id: id.to_string(), etag: String::new(), ..Default::default() };
        self.records.clone().withdraw_record(asked(message)).await.map(drop)
    }

    /// Shares records: one person asks, and another approves.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn share(&self, records: &[RecordId], with: MemberId) -> Result<(), Status> {
        let records = records.iter().map(|id| v1::RecordVersion { id: id.to_string(), etag: String::new() });
        let message = v1::ShareRecordsRequest {
            records: records.collect(),
            parties: vec![with.to_string()],
            until: None,
            ..Default::default()
        };
        let waits = self.records.clone().share_records(asked(message)).await?.into_inner();
        self.approve(waits).await
    }

    /// Tables a proposal, with its approval.
    ///
    /// # Errors
    /// The node has refused it, or did not answer.
    pub async fn table(&self, id: RecordId) -> Result<(), Status> {
        let message = v1::TableProposalRequest { id: id.to_string(), ..Default::default() };
        self.approve(self.records.clone().table_proposal(asked(message)).await?.into_inner()).await
    }

    /// Erases a record, with its approval.
    ///
    /// # Errors
    /// The node has refused it, or did not answer.
    pub async fn erase(&self, id: RecordId) -> Result<(), Status> {
        let reason = "A mistake.".to_owned();
        let message = v1::EraseRecordRequest { record: id.to_string(), reason, ..Default::default() };
        self.approve(self.personal_data.clone().erase_record(asked(message)).await?.into_inner()).await
    }

    /// Applies a policy: one person asks, and another approves.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn apply_policy(&self, party: MemberId, text: &str) -> Result<(), Status> {
        let message = v1::ApplyPolicyRequest { party: party.to_string(), text: text.to_owned(), ..Default::default() };
        let waits = self.policies.clone().apply_policy(asked(message)).await?.into_inner();
        self.approve(waits).await
    }

    /// Approves an action as another person.
    ///
    /// # Errors
    /// The error of the node or of the connection, or the action failed.
    pub async fn approve(&self, waits: v1::Approval) -> Result<(), Status> {
        let message = v1::DecideApprovalRequest { id: waits.id, approve: true, ..Default::default() };
        let done = self.approvals.clone().decide_approval(asked(message)).await?.into_inner();
        if done.state() == v1::ApprovalState::Done { Ok(()) } else { Err(Status::unknown(done.outcome)) }
    }

    /// The state of the exchange with a partner.
    ///
    /// # Errors
    /// The node does not answer, or knows no such partner.
    pub async fn partner(&self, partner: MemberId) -> Result<v1::PeerStatus, Status> {
        let status = self.node.clone().get_node_status(asked(v1::GetNodeStatusRequest {})).await?.into_inner();
        let found = status.peers.into_iter().find(|peer| peer.member == partner.as_str());
        found.ok_or_else(|| Status::not_found("not a partner"))
    }
}
