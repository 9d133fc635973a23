//! Makes a raw call with any method and any bytes, and keeps the whole answer.

use std::time::Duration;

use comity_core::Role;
use comity_core::audit::access::Outcome;
use comity_core::signatures::dsse::Envelope;
use comity_demo::federation::Federation;
use comity_proto::v1;
use comity_tests::federation::{certificate, dial};
use prost::Message as _;
use prost::bytes::{Buf as _, BufMut as _};
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Code, Request, Status};
use tonic_types::StatusExt as _;

/// Longer than a call may take anywhere.
const DEADLINE: Duration = Duration::from_secs(40);
/// Methods that answer with a stream. Only the first message is checked.
const STREAMS: &[&str] = &[
    "ImportService/DiffSnapshots",
    "GapService/ListGaps",
    "ListService/ExportList",
    "ListService/WatchList",
    "RecordService/WatchRecords",
    "AuditService/WatchAccessRecords",
    "AuditService/CheckAccessLog",
    "MemberService/Invite",
    "AuditService/ExportAccessLog",
    "PeerService/Exchange",
    "LineService/Relay",
    "ConsensusService/ReadCommands",
];

/// A codec that passes bytes unchanged.
#[derive(Debug, Clone, Copy, Default)]
struct Raw;

impl Codec for Raw {
    type Encode = Vec<u8>;
    type Decode = Vec<u8>;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, item: Vec<u8>, into: &mut EncodeBuf<'_>) -> Result<(), Status> {
        into.put_slice(&item);
        Ok(())
    }
}

impl Decoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, Status> {
        Ok(Some(from.copy_to_bytes(from.remaining()).to_vec()))
    }
}

/// All that a caller is told.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    pub code: Code,
    message: String,
    details: Vec<u8>,
    headers: Vec<(String, String)>,
    pub body: Vec<u8>,
    reason: String,
    pub fields: Vec<String>,
    /// Why a call for many items left out the one that it named. The answer may repeat its id.
    pub left_out: Option<String>,
}

impl Answer {
    fn ok(headers: &MetadataMap, body: Vec<u8>) -> Self {
        Self {
            code: Code::Ok,
            message: String::new(),
            details: Vec::new(),
            headers: sorted(headers),
            body,
            reason: String::new(),
            fields: Vec::new(),
            left_out: None,
        }
    }

    fn refused(status: &Status) -> Self {
        let details = status.get_error_details();
        let violations = details.bad_request().map(|bad| bad.field_violations.clone()).unwrap_or_default();
        Self {
            code: status.code(),
            message: status.message().to_owned(),
            details: status.details().to_vec(),
            headers: sorted(status.metadata()),
            body: Vec::new(),
            reason: details.error_info().map(|info| info.reason.clone()).unwrap_or_default(),
            fields: violations.into_iter().map(|violation| violation.field).collect(),
            left_out: None,
        }
    }

    /// The outcome and reason that the access log must have.
    pub fn recorded(&self) -> (Outcome, Option<String>) {
        let outcome = match self.code {
            Code::Ok => return (Outcome::Allowed, None),
            Code::PermissionDenied | Code::Unauthenticated | Code::NotFound | Code::Unimplemented => Outcome::Denied,
            _ => Outcome::Failed,
        };
        let reason = if self.reason.is_empty() { format!("{:?}", self.code) } else { self.reason.clone() };
        (outcome, Some(reason))
    }

    /// The outcome as written in the table: `shows` if the answer contains any of these ids.
    pub fn outcome(&self, ids: &[&str]) -> String {
        let names = |id: &&str| !id.is_empty() && self.body.windows(id.len()).any(|part| part == id.as_bytes());
        if let Some(reason) = &self.left_out {
            return format!("left out {reason}");
        }
        match (self.code, self.reason.as_str()) {
            (Code::Ok, _) if ids.iter().any(names) => "shows".to_owned(),
            (Code::Ok, _) => "ok".to_owned(),
            (code, "") => format!("{code:?}"),
            (_, "FIELD_INVALID") => format!("FIELD_INVALID {}", self.fields.join(" ")),
            (_, reason) => reason.to_owned(),
        }
    }

    /// Replaces an id with another of the same length.
    pub fn with(mut self, id: &str, other: &str) -> Self {
        assert_eq!(id.len(), other.len());
        self.message = self.message.replace(id, other);
        for bytes in [&mut self.details, &mut self.body] {
            let mut at = 0;
            while let Some(found) = bytes[at..].windows(id.len()).position(|part| part == id.as_bytes()) {
                bytes[at + found..at + found + id.len()].copy_from_slice(other.as_bytes());
                at += found + id.len();
            }
        }
        self
    }
}

/// All headers except the date, sorted.
fn sorted(headers: &MetadataMap) -> Vec<(String, String)> {
    let headers = headers.clone().into_headers();
    let said = headers.iter().filter(|(name, _)| *name != http::header::DATE);
    let mut all: Vec<_> = said.map(|(name, value)| (name.to_string(), format!("{value:?}"))).collect();
    all.sort();
    all
}

/// Calls a method with these bytes.
pub async fn call(channel: &Channel, method: &str, message: Vec<u8>) -> Answer {
    match tokio::time::timeout(DEADLINE, once(channel, method, message)).await {
        Ok(Ok(answer)) => Answer { left_out: left_out(method, &answer.body), ..answer },
        Ok(Err(status)) => Answer::refused(&status),
        Err(_) => Answer::refused(&Status::deadline_exceeded("no answer in time")),
    }
}

fn left_out(method: &str, body: &[u8]) -> Option<String> {
    let reason = match method {
        "SetService/TableProposals"
        | "SetService/CastVotes"
        | "SetService/AttachMeasures"
        | "SetService/WithdrawBallots"
        | "SetService/ReviewEntries"
        | "SetService/TableDelistings"
        | "SetService/ObjectToDelistings"
        | "SetService/EndMeasures" => v1::RequestedSet::decode(body).unwrap().left_out.pop()?.reason,
        "SetService/AcknowledgeBallots" => v1::AcknowledgeBallotsResponse::decode(body).unwrap().left_out.pop()?.reason,
        "RecordService/SaveDrafts" => v1::SaveDraftsResponse::decode(body).unwrap().drafts.pop()?.refusal,
        _ => None,
    };
    reason.map(|reason| reason.code)
}

async fn once(channel: &Channel, method: &str, message: Vec<u8>) -> Result<Answer, Status> {
    let mut grpc = tonic::client::Grpc::new(channel.clone()).max_decoding_message_size(usize::MAX);
    grpc.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    let path = format!("/comity.v1.{method}").parse().unwrap();
    // The request stream of an exchange stays open. All others end after one message.
    let (asks, asked) = tokio::sync::mpsc::channel(1);
    asks.send(message).await.unwrap();
    let open = (method == "PeerService/Exchange").then_some(asks);
    let request = Request::new(tokio_stream::wrappers::ReceiverStream::new(asked));
    let mut response = grpc.streaming(request, path, Raw).await?;
    let first = response.get_mut().message().await?;
    if !STREAMS.contains(&method) {
        // Reads to the end, so that an error in the trailers counts.
        assert!(response.get_mut().message().await?.is_none(), "{method}: one answer");
    }
    drop(open);
    Ok(Answer::ok(response.metadata(), unwrap_envelopes(method, first.unwrap_or_default())))
}

/// Replaces signed envelopes with their payloads, so that ids in them are found, too.
fn unwrap_envelopes(method: &str, body: Vec<u8>) -> Vec<u8> {
    if method != "PeerService/FetchRecalls" {
        return body;
    }
    let told = v1::FetchRecallsResponse::decode(body.as_slice()).unwrap();
    let payloads = told.recalls.iter().map(|recall| Envelope::from_bytes(recall).unwrap().payload);
    payloads.chain([told.position.to_be_bytes().to_vec()]).flatten().collect()
}

/// Connects to the operator port or the peer port of `to`, with the certificate of a person or node of `of`.
pub async fn channel_to(
    federation: &Federation,
    to: &str,
    operator_port: bool,
    of: &str,
    role: Role,
    name: &str,
) -> Result<Channel, String> {
    let host = federation.host(to).unwrap();
    let address = if operator_port { &host.operator } else { &host.peer };
    dial(federation, address, host.member, &certificate(federation, of, role, name)).await.map_err(|e| e.to_string())
}
