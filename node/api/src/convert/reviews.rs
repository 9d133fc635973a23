//! The reasons of reviews.

use comity_app::{NewReviewReasons, ReviewReasonsView};
use comity_proto::v1;
use tonic::Status;

use crate::convert::fields::{parse, time};

pub(crate) fn from_review_reasons(given: Option<v1::NewReviewReasons>) -> Result<Option<NewReviewReasons>, Status> {
    let Some(v1::NewReviewReasons { text, tier, compartments }) = given else { return Ok(None) };
    let compartments = compartments.iter().map(|name| parse("reasons.compartments", name)).collect::<Result<_, _>>()?;
    Ok(Some(NewReviewReasons { text, tier: parse("reasons.tier", &tier)?, compartments }))
}

pub(crate) fn review_reasons(view: ReviewReasonsView) -> v1::ReviewReasons {
    let entries = view.reasons.entries.iter().map(|(entry, examined)| v1::ExaminedEntry {
        entry: entry.to_string(),
        text_digest: examined.text.to_string(),
        is_text_replaced: view.replaced.contains(entry),
        evidence: examined.evidence.iter().map(ToString::to_string).collect(),
    });
    v1::ReviewReasons {
        entries: entries.collect(),
        approval: view.approval,
        author: view.author.to_string(),
        write_time: time(view.written),
        text: view.reasons.text,
        banner: view.reasons.marking.to_string(),
    }
}
