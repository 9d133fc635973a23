//! The calls of `RecordService`, except those that share.

use comity_core::list::EntryId;
use comity_core::records::conditions::ConditionChange;
use comity_core::records::document::{CustodyEvent, Document, LinkTarget, Stance};
use comity_core::values::canonical;
use comity_core::{RecordId, RecordKind, VersionId};
use comity_proto::v1;

use super::{Record, RecordState, wire_kind};
use crate::answer::approval::Approval;
use crate::connection::Node;
use crate::pages::{collect, full_page};
use crate::refusal::CallError;
use crate::wire::text_or_empty;

/// Which records are listed. The default is all.
#[derive(Debug, Clone, Default)]
pub struct RecordFilter {
    /// Opinions include delisting requests and their answers.
    pub kind: Option<RecordKind>,
    /// Only records that answer this one, and evidence that is relevant to it, or the incidents of that evidence.
    pub about: Option<LinkTarget>,
    /// A prefix of the id, or of its last part.
    pub id_prefix: String,
    /// A part of the title, in any letter case.
    pub title: String,
    pub state: Option<RecordState>,
    /// Only records with, or without, a ballot that is open or adopted them.
    pub has_ballot: Option<bool>,
}

impl RecordFilter {
    pub fn of_kind(kind: RecordKind) -> Self {
        Self { kind: Some(kind), ..Self::default() }
    }

    async fn call(&self, node: &Node, page_size: i32, page_token: String) -> Result<(Vec<Record>, String), CallError> {
        let request = v1::ListRecordsRequest {
            page_size,
            page_token,
            kind: self.kind.map(wire_kind).unwrap_or_default(),
            about: text_or_empty(self.about.as_ref()),
            id_begins: self.id_prefix.clone(),
            title: self.title.clone(),
            state: self.state.map(v1::RecordState::from).unwrap_or_default().into(),
        };
        let page = node.records().list_records(request).await?.into_inner();
        // The id of a kind that only a newer node knows cannot be read.
        let known = page.records.into_iter().filter(|record| record.kind() != v1::RecordKind::Unspecified);
        let mut records = known.map(Record::read).collect::<Result<Vec<_>, _>>()?;
        records.retain(|record| self.has_ballot.is_none_or(|wanted| record.ballot.is_some() == wanted));
        Ok((records, page.next_page_token))
    }
}

/// The result of a change that may need approval.
#[derive(Debug, Clone)]
pub enum RecordChange {
    Done(Box<Record>),
    /// Another person must approve it.
    Pending(Box<Approval>),
}

impl RecordChange {
    fn done(record: v1::Record) -> Result<Self, CallError> {
        Ok(Self::Done(Box::new(Record::read(record)?)))
    }

    fn pending(approval: v1::Approval) -> Result<Self, CallError> {
        Ok(Self::Pending(Box::new(Approval::try_from(approval)?)))
    }
}

impl Record {
    pub async fn get(node: &Node, id: RecordId) -> Result<Self, CallError> {
        let request = v1::GetRecordRequest { id: id.to_string(), with_grants: false };
        Self::read(node.records().get_record(request).await?.into_inner())
    }

    /// Gets a record with its consents and onward grants, which a person should see before taking it back.
    pub async fn get_with_grants(node: &Node, id: RecordId) -> Result<Self, CallError> {
        let request = v1::GetRecordRequest { id: id.to_string(), with_grants: true };
        Self::read(node.records().get_record(request).await?.into_inner())
    }

    /// The newest `limit` records, and whether there are more.
    pub async fn list(node: &Node, filter: &RecordFilter, limit: usize) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| filter.call(node, size, token)).await
    }

    /// One page of records, and the token of the next one.
    pub async fn page(
        node: &Node,
        filter: &RecordFilter,
        size: usize,
        token: &str,
    ) -> Result<(Vec<Self>, String), CallError> {
        full_page(size, token, |size, token| filter.call(node, size, token)).await
    }

    /// Stores a draft. `amends` is the entry that a proposal is meant to amend.
    /// An amendment comes with its entry, and with the proposal that it copies, if any.
    pub async fn create(
        node: &Node,
        document: &Document,
        amends: Option<(&EntryId, Option<RecordId>)>,
    ) -> Result<Self, CallError> {
        let (amends, copy_of) = amends.unzip();
        let request = v1::CreateRecordRequest {
            copy_of: text_or_empty(copy_of.flatten()),
            document: document.to_json(),
            request_id: node.request_id(),
            kind: wire_kind(document.kind()),
            amends: text_or_empty(amends),
        };
        Self::read(node.records().create_record(request).await?.into_inner())
    }

    /// Replaces a version. A shared record is refused, unless it gets a stricter marking or `end_shares` holds.
    pub async fn update(
        node: &Node,
        id: RecordId,
        etag: VersionId,
        document: &Document,
        end_shares: bool,
    ) -> Result<Self, CallError> {
        let request = v1::UpdateRecordRequest {
            end_shares,
            id: id.to_string(),
            etag: etag.to_string(),
            document: document.to_json(),
            request_id: node.request_id(),
        };
        Self::read(node.records().update_record(request).await?.into_inner())
    }

    /// Replaces a version, and keeps the shares with their terms. It needs approval if the record is shared.
    pub async fn correct(
        node: &Node,
        id: RecordId,
        etag: VersionId,
        document: &Document,
    ) -> Result<RecordChange, CallError> {
        use v1::correct_record_response::Result as Answer;
        let request = v1::CorrectRecordRequest {
            id: id.to_string(),
            etag: etag.to_string(),
            document: document.to_json(),
            request_id: node.request_id(),
        };
        match node.records().correct_record(request).await?.into_inner().result {
            Some(Answer::Record(record)) => RecordChange::done(record),
            Some(Answer::Approval(approval)) => RecordChange::pending(approval),
            None => Err(CallError::InvalidAnswer { field: "result" }),
        }
    }

    /// Adds a handover to an evidence reference. It needs approval if the reference is shared.
    pub async fn add_custody_event(node: &Node, id: RecordId, event: &CustodyEvent) -> Result<RecordChange, CallError> {
        use v1::add_custody_event_response::Result as Answer;
        let request = v1::AddCustodyEventRequest {
            id: id.to_string(),
            event: canonical::to_vec(event),
            request_id: node.request_id(),
        };
        match node.records().add_custody_event(request).await?.into_inner().result {
            Some(Answer::Record(record)) => RecordChange::done(record),
            Some(Answer::Approval(approval)) => RecordChange::pending(approval),
            None => Err(CallError::InvalidAnswer { field: "result" }),
        }
    }

    /// Adds or removes a condition of the provider of own evidence.
    pub async fn change_conditions(node: &Node, id: RecordId, change: ConditionChange) -> Result<(), CallError> {
        let request =
            v1::ChangeConditionsRequest { id: id.to_string(), request_id: node.request_id(), ..Default::default() };
        let request = match change {
            ConditionChange::Add(add) => v1::ChangeConditionsRequest { add, ..request },
            ConditionChange::Remove(remove, reason) => v1::ChangeConditionsRequest { remove, reason, ..request },
        };
        node.records().change_conditions(request).await?;
        Ok(())
    }

    /// Withdraws a record. It needs approval if a ballot on it is open.
    pub async fn withdraw(node: &Node, id: RecordId, etag: VersionId) -> Result<RecordChange, CallError> {
        use v1::withdraw_record_response::Result as Answer;
        let request =
            v1::WithdrawRecordRequest { id: id.to_string(), etag: etag.to_string(), request_id: node.request_id() };
        match node.records().withdraw_record(request).await?.into_inner().result {
            Some(Answer::Record(record)) => RecordChange::done(record),
            Some(Answer::Approval(approval)) => RecordChange::pending(approval),
            None => Err(CallError::InvalidAnswer { field: "result" }),
        }
    }

    /// Requests approval to table a proposal, as a new entry or as an amendment. `confirm_base` says that a person
    /// has compared the amendment with the present text of its entry.
    pub async fn table(
        node: &Node,
        id: RecordId,
        etag: VersionId,
        amends: Option<&EntryId>,
        confirm_base: bool,
    ) -> Result<Approval, CallError> {
        let request = v1::TableProposalRequest {
            confirm_base,
            id: id.to_string(),
            etag: etag.to_string(),
            amends: text_or_empty(amends),
            request_id: node.request_id(),
        };
        Approval::try_from(node.records().table_proposal(request).await?.into_inner())
    }

    /// Requests one approval to give the same opinion on proposals of one partner. The text can be empty.
    pub async fn give_opinion(
        node: &Node,
        about: &[RecordId],
        stance: Stance,
        text: &str,
    ) -> Result<Approval, CallError> {
        let mut ids = about.iter().map(RecordId::to_string);
        let request = v1::GiveOpinionRequest {
            about: ids.next().unwrap_or_default(),
            also_about: ids.collect(),
            stance: stance.to_string(),
            text: text.to_owned(),
            request_id: node.request_id(),
        };
        Approval::try_from(node.records().give_opinion(request).await?.into_inner())
    }
}
