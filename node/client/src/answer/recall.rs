//! Recalls by this member and by partners.

use comity_core::approvals::approval::CautionCode;
use comity_core::sharing::dossier::Addressee;
use comity_core::{MemberId, RecordId, SpiffeId, VersionId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

use super::approval::Approval;
use crate::coded::Coded;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{document_json, instant, parse, parse_all, parse_optional, states};

/// A record that is recalled from everybody who ever received it.
#[derive(Debug, Clone, Serialize)]
pub struct Recall {
    /// The id of the recall, which is a record itself.
    pub id: RecordId,
    /// The record that is recalled.
    pub record: RecordId,
    /// For this member's own people.
    pub reason: String,
    /// The person who requested it.
    pub author: SpiffeId,
    pub start_time: Option<Timestamp>,
    /// Everybody who ever received the record.
    pub parties: Vec<RecallParty>,
    /// Those for whom it was approved in a dossier.
    pub dossiers: Vec<Addressee>,
    /// A marking that covers the recall and those dossiers.
    pub banner: String,
    /// The consents and onward grants of the record. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub grants: Vec<Coded<CautionCode>>,
}

impl Recall {
    /// Requests approval to recall one of this member's records.
    pub async fn start(node: &Node, record: RecordId, reason: String) -> Result<Approval, CallError> {
        let request = v1::StartRecallRequest { record: record.to_string(), reason, request_id: node.request_id() };
        node.recalls().start_recall(request).await?.into_inner().try_into()
    }

    /// Requests approval to recall every record that the node's store has lost.
    pub async fn start_for_lost(node: &Node, reason: String) -> Result<Approval, CallError> {
        let request = v1::RecallLostRecordsRequest { reason, request_id: node.request_id() };
        node.recalls().recall_lost_records(request).await?.into_inner().try_into()
    }

    /// By its own id, or by that of the record.
    pub async fn get(node: &Node, id: RecordId) -> Result<Self, CallError> {
        Self::read(node.recalls().get_recall(v1::GetRecallRequest { id: id.to_string() }).await?.into_inner())
    }

    /// The recalls that this member made and received, and whether there are more than `limit`.
    pub async fn list(node: &Node, limit: usize) -> Result<(Vec<ListedRecall>, bool), CallError> {
        collect(limit, |page_size, page_token| async move {
            let page = page(node, page_size, page_token).await?;
            let made = page.made.into_iter().map(|it| Self::read(it).map(ListedRecall::Made));
            let received = page.received.into_iter().map(|it| ReceivedRecall::read(it).map(ListedRecall::Received));
            Ok((made.chain(received).collect::<Result<Vec<_>, _>>()?, page.next_page_token))
        })
        .await
    }

    fn read(recall: v1::Recall) -> Result<Self, CallError> {
        Ok(Self {
            id: parse("id", &recall.id)?,
            record: parse("record", &recall.record)?,
            reason: recall.reason,
            author: parse("author", &recall.author)?,
            start_time: instant(recall.start_time.as_ref()),
            banner: recall.banner,
            dossiers: recall
                .dossiers
                .into_iter()
                .map(|to| Addressee { authority: to.authority, case: to.case })
                .collect(),
            grants: super::approval::read_cautions(recall.grants),
            parties: recall.parties.into_iter().map(RecallParty::read).collect::<Result<_, _>>()?,
        })
    }
}

/// Up to `page_size` recalls that were made, and as many that were received.
async fn page(node: &Node, page_size: i32, page_token: String) -> Result<v1::ListRecallsResponse, CallError> {
    Ok(node.recalls().list_recalls(v1::ListRecallsRequest { page_size, page_token }).await?.into_inner())
}

#[derive(Debug, Clone)]
pub enum ListedRecall {
    Made(Recall),
    Received(ReceivedRecall),
}

/// A partner's record whose copy this member retains, whether or not it was recalled.
#[derive(Debug, Clone, Serialize)]
pub struct RetainedCopy {
    pub record: RecordId,
    /// When two people decided that.
    pub retain_time: Option<Timestamp>,
    /// The version that people can open, unless the originator has taken the record back.
    pub open_version: Option<VersionId>,
    /// The versions that are kept, and that nobody can open.
    pub closed_versions: Vec<VersionId>,
}

impl RetainedCopy {
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let read = |copy: v1::RetainedCopy| {
            Ok(Self {
                record: parse("record", &copy.record)?,
                retain_time: instant(copy.retain_time.as_ref()),
                open_version: parse_optional("open_version", &copy.open_version)?,
                closed_versions: parse_all("closed_versions", &copy.closed_versions)?,
            })
        };
        page(node, 1, String::new()).await?.retained.into_iter().map(read).collect()
    }
}

/// One party's answer to a recall.
#[derive(Debug, Clone, Serialize)]
pub struct RecallParty {
    pub party: MemberId,
    #[serde(rename = "standing")]
    pub state: RecallPartyState,
    /// Why it was not destroyed.
    #[serde(rename = "because")]
    pub reason: String,
    /// For how many days the party's backups still contain it.
    pub backup_days: u32,
    /// When it answered.
    pub answer_time: Option<Timestamp>,
    /// The DSSE envelope that the party's node signed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<Value>,
}

states! {
    /// A party's answer or, before there is one, whether the recall has reached it.
    pub enum RecallPartyState {
        Destroyed = "destroyed",
        Retained = "retained",
        CannotComply = "cannot_comply",
        /// Its node has the recall, and has not answered.
        Notified = "told",
        NotReachedYet = "not_reached_yet",
        Unreachable = "unreachable",
    }
}

impl RecallParty {
    pub fn has_answered(&self) -> bool {
        use RecallPartyState::{CannotComply, Destroyed, NotReachedYet, Notified, Retained, Unknown, Unreachable};
        match self.state {
            Destroyed | Retained | CannotComply => true,
            Notified | NotReachedYet | Unreachable => false,
            Unknown => self.answer_time.is_some(),
        }
    }

    /// Whether it has answered that a copy remains.
    pub fn has_copy(&self) -> bool {
        self.has_answered() && self.state != RecallPartyState::Destroyed
    }

    /// A party gives a reason for every copy that remains. The node erases it with the record.
    pub fn is_reason_erased(&self) -> bool {
        self.has_copy() && self.reason.is_empty()
    }

    fn read(party: v1::RecallParty) -> Result<Self, CallError> {
        Ok(Self {
            party: parse("party", &party.party)?,
            state: RecallPartyState::from_word(&party.standing),
            reason: party.because,
            backup_days: party.backup_days,
            answer_time: instant(party.answer_time.as_ref()),
            answer: document_json(&party.answer),
        })
    }
}

/// A recall by a partner.
#[derive(Debug, Clone, Serialize)]
pub struct ReceivedRecall {
    pub id: RecordId,
    /// The record that is recalled.
    pub record: RecordId,
    /// The member that the record belongs to.
    pub originator: MemberId,
    pub receive_time: Option<Timestamp>,
    pub answer: RecallAnswer,
    /// When the originator received the answer.
    pub deliver_time: Option<Timestamp>,
}

states! {
    /// This member's answer to a partner's recall.
    pub enum RecallAnswer {
        /// There is no answer yet: the copy is deleted, and the node cannot sign `Destroyed` while its files still contain it.
        Deleted = "deleted",
        Destroyed = "destroyed",
        Retained = "retained",
        CannotComply = "cannot_comply",
    }
}

impl ReceivedRecall {
    /// The first `limit` recalls that this member received.
    pub async fn list(node: &Node, limit: usize) -> Result<Vec<Self>, CallError> {
        let pages = collect(limit, |page_size, page_token| async move {
            let page = page(node, page_size, page_token).await?;
            Ok((page.received, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Self::read).collect()
    }

    /// Requests approval to keep the copy of a partner's record even if it is recalled. The reason goes into the answer.
    pub async fn retain_copy(node: &Node, record: RecordId, reason: String) -> Result<Approval, CallError> {
        let request =
            v1::HoldCopyRequest { record: record.to_string(), because: reason, request_id: node.request_id() };
        node.recalls().hold_copy(request).await?.into_inner().try_into()
    }

    /// Requests approval to let a recall destroy a copy that was retained.
    pub async fn stop_retaining_copy(node: &Node, record: RecordId) -> Result<Approval, CallError> {
        Self::retain_copy(node, record, String::new()).await
    }

    /// Requests approval to answer that this member cannot comply.
    pub async fn cannot_comply(node: &Node, recall: RecordId, reason: String) -> Result<Approval, CallError> {
        let request = v1::AnswerCannotComplyRequest {
            recall: recall.to_string(),
            because: reason,
            request_id: node.request_id(),
            is_destroyed: false,
        };
        node.recalls().answer_cannot_comply(request).await?.into_inner().try_into()
    }

    /// Requests approval to replace the answer "cannot comply" by "destroyed".
    pub async fn destroyed(node: &Node, recall: RecordId) -> Result<Approval, CallError> {
        let request = v1::AnswerCannotComplyRequest {
            recall: recall.to_string(),
            because: String::new(),
            request_id: node.request_id(),
            is_destroyed: true,
        };
        node.recalls().answer_cannot_comply(request).await?.into_inner().try_into()
    }

    fn read(recall: v1::ReceivedRecall) -> Result<Self, CallError> {
        Ok(Self {
            id: parse("id", &recall.id)?,
            record: parse("record", &recall.record)?,
            originator: parse("originator", &recall.originator)?,
            receive_time: instant(recall.receive_time.as_ref()),
            answer: RecallAnswer::from_word(&recall.answer),
            deliver_time: instant(recall.deliver_time.as_ref()),
        })
    }
}

#[cfg(test)]
mod tests {
    use comity_core::sharing::recall::Answer;

    use super::*;

    fn party(standing: &str) -> RecallParty {
        RecallParty::read(v1::RecallParty { party: "DE".into(), standing: standing.into(), ..Default::default() })
            .unwrap()
    }

    #[test]
    fn every_answer_that_a_node_signs_is_known_and_counts_as_an_answer() {
        for answer in Answer::ALL {
            assert!(party(answer.as_str()).has_answered(), "{answer}");
            assert_ne!(RecallAnswer::from_word(answer.as_str()), RecallAnswer::Unknown);
        }
        assert!(!party("told").has_answered() && !party("from_a_newer_node").has_answered());
    }

    #[test]
    fn a_party_has_the_released_json() {
        assert_eq!(
            serde_json::to_string(&party("told")).unwrap(),
            r#"{"party":"DE","standing":"told","because":"","backup_days":0,"answer_time":null}"#
        );
    }
}
