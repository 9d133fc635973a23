//! Finds the ids in a request for the access log, without its handler: before a call changes anything, and when a call
//! is refused.

use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::{Buf as _, Bytes};
use comity_core::list::EntryId;
use comity_core::{MemberId, RecordId};
use http_body::{Body as _, Frame};
use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};
use tonic::Status;
use tonic::body::Body;

/// Only this prefix of a request is searched.
const SCANNED_MAX_BYTES: usize = 4 * 1024;
/// The most ids that are named.
const NAMED_MAX: usize = 20;
/// How deep the messages within a request are looked into.
const DEPTH_MAX: usize = 3;
/// How long to wait for the request of a call that is already refused.
const READ_TIMEOUT: Duration = Duration::from_millis(500);
/// The flag and the length before each message.
const PREFIX_BYTES: usize = 5;

/// A copy of the first bytes of a request.
#[derive(Debug, Clone, Default)]
pub(crate) struct RequestPrefix(Arc<Mutex<Vec<u8>>>);

impl RequestPrefix {
    fn note(&self, data: &[u8]) {
        let mut seen = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let room = SCANNED_MAX_BYTES.saturating_sub(seen.len());
        seen.extend_from_slice(data.get(..room.min(data.len())).unwrap_or_default());
    }

    fn is_enough(&self) -> bool {
        let seen = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let length = seen.get(1..PREFIX_BYTES).map(|mut length| length.get_u32() as usize);
        seen.len() >= SCANNED_MAX_BYTES || length.is_some_and(|length| seen.len() >= length + PREFIX_BYTES)
    }

    /// The same request, whose beginning is noted as its handler reads it.
    pub(crate) fn copying(&self, request: Body) -> Body {
        Body::new(CopyingBody { read_ahead: VecDeque::new(), request, asked: self.clone() })
    }

    /// The same request, after its beginning has arrived and is noted. The caller limits the time.
    pub(crate) async fn read_ahead(&self, mut request: Body) -> Body {
        let mut read_ahead = VecDeque::new();
        while !self.is_enough() {
            let Some(frame) = std::future::poll_fn(|cx| Pin::new(&mut request).poll_frame(cx)).await else { break };
            let data = frame.as_ref().ok().map(Frame::data_ref);
            match data {
                // An empty frame carries nothing, and a caller could send any number of them.
                Some(Some(data)) if data.is_empty() => continue,
                Some(Some(data)) => self.note(data),
                Some(None) | None => {
                    read_ahead.push_back(frame);
                    break;
                }
            }
            read_ahead.push_back(frame);
        }
        Body::new(CopyingBody { read_ahead, request, asked: self.clone() })
    }

    /// Reads the beginning of a request that no handler will read.
    pub(crate) async fn read(&self, request: Body) {
        let _ = tokio::time::timeout(READ_TIMEOUT, self.read_ahead(request)).await;
    }

    /// The ids in the request, in the form that the access log uses.
    pub(crate) fn ids(&self, method: &str) -> Vec<String> {
        let seen = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut found = Vec::new();
        // A flag other than 0 says that the message is compressed.
        if let Some((&[0, ..], message)) = seen.split_at_checked(PREFIX_BYTES) {
            let of_policy = method.starts_with("PolicyService/");
            collect(message, DEPTH_MAX, of_policy, &mut found);
        }
        found
    }
}

fn collect(mut message: &[u8], depth: usize, of_policy: bool, found: &mut Vec<String>) {
    while message.has_remaining() && found.len() < NAMED_MAX {
        let Ok((tag, wire_type)) = decode_key(&mut message) else { return };
        if wire_type != WireType::LengthDelimited {
            if skip_field(wire_type, tag, &mut message, DecodeContext::default()).is_err() {
                return;
            }
            continue;
        }
        let length = decode_varint(&mut message).ok().and_then(|length| usize::try_from(length).ok());
        let Some((value, rest)) = length.and_then(|length| message.split_at_checked(length)) else { return };
        message = rest;
        match std::str::from_utf8(value).ok().and_then(|text| resource(text, of_policy)) {
            Some(id) if found.contains(&id) => {}
            Some(id) => found.push(id),
            None if depth > 0 => collect(value, depth - 1, of_policy, found),
            None => {}
        }
    }
}

/// The resource that a text names, if it is an id in any letter case.
fn resource(text: &str, of_policy: bool) -> Option<String> {
    let capital = text.trim().to_ascii_uppercase();
    let record = || capital.parse::<RecordId>().ok().map(|id| id.to_string());
    let entry = || capital.parse::<EntryId>().ok().map(|id| id.to_string());
    let approval = || {
        let drawn = capital.strip_prefix("A-")?;
        (drawn.len() == 8 && drawn.bytes().all(|b| b.is_ascii_alphanumeric())).then(|| capital.clone())
    };
    // A ballot may be named by its first digits.
    let ballot = || {
        let is_hex = capital.bytes().all(|b| b.is_ascii_hexdigit()) && capital.bytes().any(|b| b.is_ascii_digit());
        ((6..=64).contains(&capital.len()) && is_hex).then(|| capital.to_ascii_lowercase())
    };
    let policy = || {
        let party = text.parse::<MemberId>().ok().filter(|_| of_policy)?;
        Some(format!("policy/{party}"))
    };
    record().or_else(entry).or_else(approval).or_else(ballot).or_else(policy)
}

struct CopyingBody {
    /// The frames that were taken from `request` before its handler began. They are noted already.
    read_ahead: VecDeque<Result<Frame<Bytes>, Status>>,
    request: Body,
    asked: RequestPrefix,
}

impl http_body::Body for CopyingBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        if let Some(frame) = self.read_ahead.pop_front() {
            return Poll::Ready(Some(frame));
        }
        let frame = ready!(Pin::new(&mut self.request).poll_frame(cx));
        if let Some(Ok(frame)) = &frame {
            frame.data_ref().into_iter().for_each(|data| self.asked.note(data));
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.read_ahead.is_empty() && self.request.is_end_stream()
    }
}

#[cfg(test)]
mod tests {
    use comity_proto::v1;
    use prost::Message as _;

    use super::*;

    fn asked(message: &[u8]) -> RequestPrefix {
        let asked = RequestPrefix::default();
        let length = u32::try_from(message.len()).unwrap().to_be_bytes();
        for part in [&[0][..], &length, message] {
            assert!(!asked.is_enough(), "the message has not come yet");
            asked.note(part);
        }
        assert!(asked.is_enough());
        asked
    }

    #[test]
    fn ids_are_found_in_the_form_that_the_log_uses() {
        let version = |id: &str| v1::RecordVersion { id: id.to_owned(), etag: String::new() };
        let share = v1::ShareRecordsRequest {
            records: vec![version("FR-P-8K3M9QXT2V4N6R7W"), version("fr-e-8k3m9qxt2v4n6r7w")],
            parties: vec!["DE".to_owned()],
            until: Some(prost_types::Timestamp { seconds: 1, nanos: 0 }),
            request_id: "call-1".to_owned(),
            ..Default::default()
        };
        let found = asked(&share.encode_to_vec()).ids("RecordService/ShareRecords");
        assert_eq!(found, ["FR-P-8K3M9QXT2V4N6R7W", "FR-E-8K3M9QXT2V4N6R7W"]);
        let policy = v1::GetPolicyRequest { party: "DE".to_owned(), version: 3 }.encode_to_vec();
        assert_eq!(asked(&policy).ids("PolicyService/GetPolicy"), ["policy/DE"]);
        let vote = v1::CastVoteRequest { ballot: "3f9a01".into(), reason: "A face.".into(), ..Default::default() };
        assert_eq!(asked(&vote.encode_to_vec()).ids("BallotService/CastVote"), ["3f9a01"]);
    }

    #[test]
    fn any_bytes_are_safe_and_the_number_of_ids_is_limited() {
        let ids = (0..200).map(|n| v1::RecordVersion { id: format!("FR-P-{n:016}"), etag: String::new() });
        let many = v1::ShareRecordsRequest { records: ids.collect(), ..Default::default() }.encode_to_vec();
        assert_eq!(asked(&many).ids("").len(), NAMED_MAX);
        for bytes in [&b""[..], b"\0", b"\0\0\0\0\x05\x0a\xff\xff", b"\x01\0\0\0\x02\x0a\0", b"\0\0\0\0\x02\x0b\x0b"] {
            let asked = RequestPrefix::default();
            asked.note(bytes);
            assert!(asked.ids("").is_empty());
        }
    }
}
