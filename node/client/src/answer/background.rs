//! What bears on a decision, as far as the caller is cleared. The access log says that each title was shown.

use comity_core::approvals::background::{BackgroundKind, case_of_act, case_of_command};
use comity_core::list::CaseId;
use comity_core::messages::reason::Reason;
use comity_core::records::document::Title;
use comity_core::{RecordId, Role};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::approval::{Approval, ApprovalState};
use super::batch_item::BatchItem;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse};

/// The most decisions of one call.
const CASES_MAX: usize = 20;

#[derive(Debug, Clone, Serialize)]
pub struct Background {
    /// What the decision is about. Never empty.
    #[serde(skip)]
    pub case: Vec<CaseId>,
    /// Evidence, messages and requests for delisting, and of each the newest first.
    pub items: Vec<BackgroundItem>,
    /// How many more the caller may see.
    pub omitted: u32,
}

#[derive(Debug, Clone, Serialize)]
pub struct BackgroundItem {
    pub record: RecordId,
    pub kind: BackgroundKind,
    /// Empty if the partner released only that the record exists.
    pub title: Coded<Title>,
    /// The marking, in one line.
    pub banner: String,
    /// When its present version was written or received.
    pub time: Option<Timestamp>,
}

impl Background {
    /// `None` without an id, and for a caller who decides nothing.
    pub async fn of_case(node: &Node, case: Vec<CaseId>) -> Result<Option<Self>, CallError> {
        Ok(Self::of_cases(node, vec![case]).await?.pop().flatten())
    }

    /// `None` unless it waits, and tables, answers a ballot, reviews or refuses a delisting.
    pub async fn of_approval(node: &Node, approval: &Approval) -> Result<Option<Self>, CallError> {
        let act = approval.act.as_ref().filter(|_| approval.state == ApprovalState::Pending);
        Self::of_case(node, act.map(|act| case_of_act(act, &approval.resource)).unwrap_or_default()).await
    }

    /// The same for each item of a batch that waits. An item without its text has none, because it is not opened.
    pub async fn of_items(node: &Node, batch: &Approval, items: &[BatchItem]) -> Result<Vec<Option<Self>>, CallError> {
        let case = |item: &BatchItem| {
            let details = item.details.as_ref().filter(|_| batch.state == ApprovalState::Pending && item.is_open())?;
            Some(case_of_command(details.action.commands().first()?, details.motion.as_ref()))
        };
        Self::of_cases(node, items.iter().map(|item| case(item).unwrap_or_default()).collect()).await
    }

    async fn of_cases(node: &Node, cases: Vec<Vec<CaseId>>) -> Result<Vec<Option<Self>>, CallError> {
        let decides = node.row().voting && matches!(node.caller().role(), Role::Operator | Role::Approver);
        let is_wanted = |case: &Vec<CaseId>| decides && !case.is_empty();
        let wire = |case: &Vec<CaseId>| v1::DecidedCase { ids: case.iter().map(CaseId::to_string).collect() };
        let wanted: Vec<v1::DecidedCase> = cases.iter().filter(|case| is_wanted(case)).map(wire).collect();
        let none = vec![None; cases.len()];
        let mut found = Vec::new();
        for cases in wanted.chunks(CASES_MAX) {
            let request = v1::GetBackgroundsRequest { cases: cases.to_vec() };
            match node.cases().get_backgrounds(request).await.map_err(CallError::from) {
                // People must be able to decide at a node of 0.8.0, which has no such list.
                Err(error) if error.reason() == Some(Reason::MethodUnknown) => return Ok(none),
                answer => found.extend(answer?.into_inner().backgrounds),
            }
        }
        let mut found = found.into_iter();
        let read = |case: Vec<CaseId>| {
            if !is_wanted(&case) {
                return Ok(None);
            }
            let v1::Background { items, omitted } =
                found.next().ok_or(CallError::InvalidAnswer { field: "backgrounds" })?;
            let items = items.into_iter().map(BackgroundItem::read).collect::<Result<_, _>>()?;
            Ok(Some(Self { case, items, omitted }))
        };
        cases.into_iter().map(read).collect()
    }

    /// The marking of each item.
    pub fn banners(&self) -> impl Iterator<Item = &str> {
        self.items.iter().map(|item| item.banner.as_str())
    }
}

impl BackgroundItem {
    fn read(item: v1::BackgroundItem) -> Result<Self, CallError> {
        Ok(Self {
            record: parse("record", &item.record)?,
            kind: item.kind.parse().unwrap_or(BackgroundKind::Unknown),
            title: Coded::read(item.title_code, item.title),
            banner: item.banner,
            time: instant(item.time.as_ref()),
        })
    }
}
