//! Signs a report off, and reads the last sign-off.

use comity_core::audit::access::review::{Review, SignOff};
use comity_core::messages::reason::Reason;
use comity_core::values::canonical::Hex32;
use comity_core::{Timestamp, sha256};
use comity_proto::v1;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::log_state::LogState;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse, to_wire};

/// The `format` of a report's JSON.
pub(super) const FORMAT: &str = "comity-audit-report/1";

/// Why a file cannot be signed off.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotSignable {
    #[error("it is not the JSON of a report ({0})")]
    NotAReport(String),
    #[error("its log is not verified: {0}")]
    NotProven(String),
    #[error("the last review ends at {0}, and the time from then to its period would stay unreviewed")]
    Gap(Timestamp),
    #[error("it has other findings already")]
    OtherFindings,
}

/// What a sign-off of this report's JSON says.
///
/// # Errors
/// It is not a report, or not one of a proven log, or it does not continue the review before it.
pub fn review_of(json: &[u8]) -> Result<Review, NotSignable> {
    #[derive(Deserialize)]
    struct Head {
        format: String,
        since: Option<Timestamp>,
        until: Timestamp,
        previous: Option<SignOff>,
        log: LogState,
        unread_archives: Option<IgnoredAny>,
    }
    let Head { format, since, until, previous, log, unread_archives } =
        serde_json::from_slice(json).map_err(|error| NotSignable::NotAReport(error.to_string()))?;
    if format != FORMAT {
        return Err(NotSignable::NotAReport(format!("expected the format {FORMAT}")));
    }
    if !log.proven {
        return Err(NotSignable::NotProven(log.problem.unwrap_or_default()));
    }
    // A later sign-off may close the gap, but this report lacks the leaves that were written late into it.
    if let Some(previous) = previous.filter(|previous| !previous.review.is_continued_from(since)) {
        return Err(NotSignable::Gap(previous.review.until));
    }
    Ok(Review {
        since,
        until,
        origin: log.origin,
        size: log.size,
        root: log.root,
        report_sha256: Hex32(sha256(json)),
        unread_archives: unread_archives.is_some(),
    })
}

/// A report's JSON with the auditor's own findings. They may name people, so the log gets only the file's digest.
///
/// # Errors
/// It is not a report, or it has other findings already.
pub fn with_findings(json: &[u8], findings: &str) -> Result<Vec<u8>, NotSignable> {
    #[derive(Deserialize)]
    struct Written {
        auditor_findings: Option<String>,
    }
    let findings = findings.trim().replace("\r\n", "\n");
    let written: Written = serde_json::from_slice(json).map_err(|error| NotSignable::NotAReport(error.to_string()))?;
    match written.auditor_findings {
        _ if findings.is_empty() => Ok(json.to_vec()),
        Some(written) if written == findings => Ok(json.to_vec()),
        Some(_) => Err(NotSignable::OtherFindings),
        None => {
            let open = json.trim_ascii_end().strip_suffix(b"}").unwrap_or(json).trim_ascii_end();
            let last = format!(",\n  \"auditor_findings\": {}\n}}\n", serde_json::Value::from(findings));
            Ok([open, last.as_bytes()].concat())
        }
    }
}

/// Has the node write the leaf of a sign-off.
pub async fn sign_off(node: &Node, review: &Review) -> Result<SignOff, CallError> {
    let review = v1::Review {
        since: review.since.map(|since| to_wire(since.to_jiff())),
        until: Some(to_wire(review.until.to_jiff())),
        origin: review.origin.clone(),
        size: review.size,
        unread_archives: review.unread_archives,
        root: review.root.to_string(),
        report_sha256: review.report_sha256.to_string(),
    };
    let request = v1::SignOffReviewRequest { review: Some(review), request_id: node.request_id() };
    read(node.audit().sign_off_review(request).await?.into_inner())
}

/// The one whose period ends last. Nodes before 0.5.0 have none.
pub async fn last(node: &Node) -> Result<Option<SignOff>, CallError> {
    match node.audit().get_last_sign_off(v1::GetLastSignOffRequest {}).await.map_err(CallError::from) {
        Ok(answer) => answer.into_inner().sign_off.map(read).transpose(),
        Err(error) if error.reason() == Some(Reason::MethodUnknown) => Ok(None),
        Err(error) => Err(error),
    }
}

fn read(signed: v1::SignOff) -> Result<SignOff, CallError> {
    let time = |at: Option<prost_types::Timestamp>| instant(at.as_ref()).map(Timestamp::from_jiff);
    let missing = |field| CallError::InvalidAnswer { field };
    let review = signed.review.ok_or(missing("review"))?;
    Ok(SignOff {
        leaf: signed.leaf,
        who: parse("who", &signed.who)?,
        at: time(signed.time).ok_or(missing("time"))?,
        review: Review {
            since: time(review.since),
            until: time(review.until).ok_or(missing("until"))?,
            root: parse("root", &review.root)?,
            report_sha256: parse("report_sha256", &review.report_sha256)?,
            origin: review.origin,
            size: review.size,
            unread_archives: review.unread_archives,
        },
    })
}
