//! One item of a set: its text, its command to sign, and its result.

use comity_core::approvals::action::BatchAction;
use comity_core::approvals::approval::{ApprovalId, CautionCode, Details};
use comity_core::approvals::outcome::Outcome;
use comity_core::sha256;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use serde::{Serialize, Serializer};
use serde_json::Value;

use crate::answer::consequences::Consequences;
use crate::coded::Coded;
use crate::connection::Node;
use crate::pages::{collect, full_page};
use crate::refusal::CallError;
use crate::signing::{self, InvalidToSign, ToSign, WrongCommand};
use crate::wire::{document_json, item_number, states};

states! {
    pub enum ItemState from v1::ItemState {
        Waiting = "waiting",
        /// It was approved and may have been submitted, so it cannot be struck.
        Submitted = "submitted",
        Done = "done",
        NotDone = "not_done",
        Struck = "struck",
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct BatchItem {
    /// From 1.
    pub number: usize,
    /// The subject's name.
    pub name: String,
    /// Of the proposal, ballot or entry.
    pub id: String,
    /// Of the draft that it tables. This and the next two are empty for other items.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// The marking, in one line.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub banner: String,
    /// A SPIFFE id.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub author: String,
    pub state: ItemState,
    #[serde(serialize_with = "english_or_empty")]
    pub outcome: Option<Coded<Outcome>>,
    /// Only while the set waits.
    pub attention: Vec<Coded<CautionCode>>,
    /// What the rules would do with it now. Only with texts, in a waiting set about delistings.
    #[serde(skip_serializing_if = "Consequences::is_empty")]
    pub consequences: Consequences,
    /// As for an approval of this one action. `None` without texts, and if [`Self::has_unknown_details`].
    #[serde(skip)]
    pub details: Option<Details>,
    /// The details as the node sent them.
    #[serde(rename = "details", skip_serializing_if = "Option::is_none")]
    pub details_json: Option<Value>,
    /// The command that people sign, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<Value>,
    /// The pseudonyms of those who have signed it.
    pub signed_by: Vec<String>,
    #[serde(skip)]
    to_sign: Option<v1::SignedCommand>,
    #[serde(skip)]
    tabled: Option<v1::Tabled>,
}

/// The node sends first the items that need attention, and then the others.
impl BatchItem {
    /// All items, with their texts.
    pub async fn all(node: &Node, id: &ApprovalId) -> Result<Vec<Self>, CallError> {
        Self::numbered(node, id, &[]).await
    }

    /// All items, without texts and commands.
    pub async fn without_texts(node: &Node, id: &ApprovalId) -> Result<Vec<Self>, CallError> {
        list(node, &v1::ListApprovalItemsRequest { without_texts: true, ..request(id) }).await
    }

    /// The items with these numbers, with their texts. No numbers stand for all.
    pub async fn numbered(node: &Node, id: &ApprovalId, numbers: &[usize]) -> Result<Vec<Self>, CallError> {
        let numbers = numbers.iter().copied().map(item_number).collect();
        list(node, &v1::ListApprovalItemsRequest { numbers, ..request(id) }).await
    }

    /// One page with texts, and the token of the next one.
    pub async fn page(
        node: &Node,
        id: &ApprovalId,
        size: usize,
        token: &str,
    ) -> Result<(Vec<Self>, String), CallError> {
        let request = request(id);
        full_page(size, token, |size, token| list_once(node, &request, size, token)).await
    }

    /// Whether an approval of the set would still submit it.
    pub const fn is_open(&self) -> bool {
        matches!(self.state, ItemState::Waiting | ItemState::Submitted)
    }

    /// Whether it fails even if it is approved, as things are now.
    pub fn is_prevented(&self) -> bool {
        self.attention.iter().any(|attention| attention.code.as_ref().is_some_and(CautionCode::prevents))
    }

    /// Whether the node sent details that this client cannot read. An approver must then be shown all of `details_json`.
    pub fn has_unknown_details(&self) -> bool {
        self.details.is_none() && self.details_json.is_some()
    }

    /// Its command, checked against its text. `None` if no signature is required, or it can no longer be done.
    pub fn to_sign(&self, node: &Node) -> Result<Option<ToSign>, InvalidToSign> {
        let Some(to_sign) = &self.to_sign else { return Ok(None) };
        let to_sign = signing::read(node, to_sign, self.tabled.as_ref())?;
        // INVARIANT: no page shows another statement than the one that is signed.
        if self.details.as_ref().is_some_and(|details| to_sign.has_other_statement(details)) {
            return Err(WrongCommand::OtherItem(self.number).into());
        }
        Ok(Some(to_sign))
    }

    /// SHA-256 of what people must sign. Empty if there is nothing to sign.
    pub fn digest_to_sign(&self) -> String {
        self.to_sign.as_ref().map(|to_sign| Hex32(sha256(&to_sign.payload)).to_string()).unwrap_or_default()
    }

    fn read(item: v1::ApprovalItem) -> Self {
        let has_outcome = item.outcome_code.is_some() || !item.outcome.is_empty();
        Self {
            number: item.number as usize,
            state: item.state().into(),
            name: item.name,
            id: item.id,
            title: item.title,
            banner: item.banner,
            author: item.author,
            outcome: has_outcome.then(|| Coded::read(item.outcome_code, item.outcome)),
            attention: item.attention.into_iter().map(|it| Coded::read(it.code, it.message)).collect(),
            consequences: Consequences::read(item.consequences),
            details: super::approval::read_details(&item.details, &item.supplies, Vec::new()),
            details_json: document_json(&item.details),
            command: item.to_sign.as_ref().and_then(|to_sign| document_json(&to_sign.payload)),
            signed_by: item.signed_by,
            to_sign: item.to_sign,
            tabled: item.tabled,
        }
    }
}

fn request(id: &ApprovalId) -> v1::ListApprovalItemsRequest {
    v1::ListApprovalItemsRequest { id: id.to_string(), ..Default::default() }
}

async fn list(node: &Node, request: &v1::ListApprovalItemsRequest) -> Result<Vec<BatchItem>, CallError> {
    // The largest pages, because the node looks at the whole set for each.
    let size = if request.without_texts { 1_000 } else { 500 };
    Ok(collect(BatchAction::ITEMS_MAX, |_, token| list_once(node, request, size, token)).await?.0)
}

async fn list_once(
    node: &Node,
    request: &v1::ListApprovalItemsRequest,
    page_size: i32,
    page_token: String,
) -> Result<(Vec<BatchItem>, String), CallError> {
    let request = v1::ListApprovalItemsRequest { page_size, page_token, ..request.clone() };
    let page = node.sets().list_approval_items(request).await?.into_inner();
    Ok((page.items.into_iter().map(BatchItem::read).collect(), page.next_page_token))
}

fn english_or_empty<S: Serializer>(outcome: &Option<Coded<Outcome>>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(outcome.as_ref().map_or("", |outcome| &outcome.english))
}
