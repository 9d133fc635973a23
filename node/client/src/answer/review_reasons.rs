//! Why this member's reviews have kept an entry.

use comity_core::approvals::approval::ApprovalId;
use comity_core::list::EntryId;
use comity_core::records::marking::Compartment;
use comity_core::{RecordId, SpiffeId, Tier};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{instant, parse, parse_all};

/// The reasons as their author gives them. The node adds the compartments and caveats of the case's evidence.
#[derive(Debug, Clone)]
pub struct NewReviewReasons {
    pub text: String,
    pub tier: Tier,
    pub compartments: Vec<Compartment>,
}

#[derive(Debug, Clone, Serialize)]
pub struct ReviewReasons {
    pub approval: ApprovalId,
    pub author: SpiffeId,
    pub write_time: Option<Timestamp>,
    pub text: String,
    /// The marking of the reasons, in one line.
    pub banner: String,
    pub entries: Vec<ExaminedEntry>,
}

/// What the author of a review had before them.
#[derive(Debug, Clone, Serialize)]
pub struct ExaminedEntry {
    pub entry: EntryId,
    pub text_digest: String,
    /// Whether the entry has another text by now.
    pub is_text_replaced: bool,
    pub evidence: Vec<RecordId>,
}

impl NewReviewReasons {
    pub(super) fn into_wire(self) -> v1::NewReviewReasons {
        let compartments = self.compartments.iter().map(|name| name.as_str().to_owned()).collect();
        v1::NewReviewReasons { text: self.text, tier: self.tier.as_str().to_owned(), compartments }
    }
}

impl ReviewReasons {
    /// The reasons of the reviews that were recorded for an entry's case, the oldest first.
    pub async fn of_entry(node: &Node, entry: &EntryId) -> Result<Vec<Self>, CallError> {
        Self::list(node, v1::ListReviewReasonsRequest { entry: entry.to_string(), ..Default::default() }).await
    }

    /// The reasons of the review that an approval requests. `None` if it is no review, or has no reasons that the
    /// caller may read.
    pub async fn of_approval(node: &Node, id: &ApprovalId) -> Result<Option<Self>, CallError> {
        let request = v1::ListReviewReasonsRequest { approval: id.to_string(), ..Default::default() };
        Ok(Self::list(node, request).await?.pop())
    }

    async fn list(node: &Node, request: v1::ListReviewReasonsRequest) -> Result<Vec<Self>, CallError> {
        let page = |page_size, page_token| {
            let request = v1::ListReviewReasonsRequest { page_size, page_token, ..request.clone() };
            async move {
                let answer = node.list().list_review_reasons(request).await?.into_inner();
                Ok((answer.reviews, answer.next_page_token))
            }
        };
        let (reviews, _) = collect(usize::MAX, page).await?;
        reviews.into_iter().map(Self::read).collect()
    }

    fn read(review: v1::ReviewReasons) -> Result<Self, CallError> {
        let examined = |examined: v1::ExaminedEntry| {
            Ok(ExaminedEntry {
                entry: parse("entry", &examined.entry)?,
                text_digest: examined.text_digest,
                is_text_replaced: examined.is_text_replaced,
                evidence: parse_all("evidence", &examined.evidence)?,
            })
        };
        Ok(Self {
            approval: parse("approval", &review.approval)?,
            author: parse("author", &review.author)?,
            write_time: instant(review.write_time.as_ref()),
            text: review.text,
            banner: review.banner,
            entries: review.entries.into_iter().map(examined).collect::<Result<_, CallError>>()?,
        })
    }
}
