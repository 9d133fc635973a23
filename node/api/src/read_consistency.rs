//! Reads of the list are linearizable by default. A caller can ask for this node's possibly stale state instead.

use comity_app::Node;
use comity_core::FieldProblem;
use http::{HeaderMap, HeaderValue, Response};
use tonic::Status;
use tonic::body::Body;

use crate::status;

/// The metadata that asks for a stale read: `comity-read: stale`.
pub const READ_HEADER: &str = "comity-read";
/// The header with the maximum age of the data, in milliseconds. It is 0 for a linearizable read, and absent if this
/// node never saw a quorum.
pub const AGE_HEADER: &str = "comity-list-age-ms";
/// Metadata of an answer without a roster: the member's own is unconfirmed, or is newer and not cosigned yet.
pub(crate) const ROSTER_UNCONFIRMED: &str = "comity-roster-unconfirmed";

/// The consistency of a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReadConsistency {
    /// Everything that was acknowledged before.
    Linearizable,
    /// This node's local state, which may be out of date.
    Stale,
}

/// What a call asks for.
pub(crate) fn requested_consistency(headers: &HeaderMap) -> Result<ReadConsistency, Status> {
    match headers.get(READ_HEADER).map(HeaderValue::as_bytes) {
        None => Ok(ReadConsistency::Linearizable),
        Some(b"stale") => Ok(ReadConsistency::Stale),
        Some(_) => {
            Err(status::field(READ_HEADER, FieldProblem::invalid("expected `stale`, or nothing for what is certain")))
        }
    }
}

/// Waits for the read barrier if the read is linearizable. Returns the maximum age of the data.
pub(crate) async fn begin(node: &Node, reading: ReadConsistency) -> Result<Option<u64>, Status> {
    match reading {
        ReadConsistency::Linearizable => node.agreed_list.read_barrier().await.map(|()| Some(0)).map_err(status::of),
        // The age is taken before the read, so the data is at least that new.
        ReadConsistency::Stale => Ok(node.agreed_list.list_age_ms()),
    }
}

/// Adds the age to the answer's headers.
pub(crate) fn add_age_header(answer: &mut Response<Body>, age_ms: Option<u64>) {
    if let Some(age_ms) = age_ms {
        answer.headers_mut().insert(AGE_HEADER, HeaderValue::from(age_ms));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_are_linearizable_unless_stale_is_requested() {
        let with = |value: &'static str| {
            let mut headers = HeaderMap::new();
            headers.insert(READ_HEADER, HeaderValue::from_static(value));
            requested_consistency(&headers)
        };
        assert_eq!(requested_consistency(&HeaderMap::new()).unwrap(), ReadConsistency::Linearizable);
        assert_eq!(with("stale").unwrap(), ReadConsistency::Stale);
        assert_eq!(with("anything").unwrap_err().code(), tonic::Code::InvalidArgument);
    }

    #[test]
    fn the_age_header_is_set_only_if_the_age_is_known() {
        let mut answer = Response::new(Body::empty());
        add_age_header(&mut answer, None);
        assert!(answer.headers().get(AGE_HEADER).is_none());
        add_age_header(&mut answer, Some(250));
        assert_eq!(answer.headers()[AGE_HEADER], "250");
    }
}
