//! One codec for all calls that have one request and one answer.
//!
//! tonic's client and server are generic over the messages, so with `ProstCodec` they are compiled again for each of some hundred calls, in
//! every crate that makes or serves them. Here tonic sees the same two types in every call, and only prost's code is compiled for each message.
//! The bytes on the wire and the errors are those of `ProstCodec`. `tests/generated.rs` puts these functions into the generated code.

use prost::Message;
use prost::bytes::{Buf, Bytes};
use tonic::codec::{DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::BoxFuture;
use tonic::server::UnaryService;
use tonic::{Request, Response, Status};

/// Writes any message, and reads a message as its bytes.
#[derive(Clone, Copy)]
pub(crate) struct Codec;

/// A message of any type, not yet encoded.
pub(crate) struct Outgoing(Box<dyn Encode>);

trait Encode: Send + Sync {
    fn encode_into(&self, buffer: &mut EncodeBuf<'_>) -> Result<(), prost::EncodeError>;
}

impl<M: Message> Encode for M {
    fn encode_into(&self, buffer: &mut EncodeBuf<'_>) -> Result<(), prost::EncodeError> {
        self.encode(buffer)
    }
}

impl Outgoing {
    pub(crate) fn new<M: Message + 'static>(message: M) -> Self {
        Self(Box::new(message))
    }
}

impl tonic::codec::Codec for Codec {
    type Encode = Outgoing;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Codec {
    type Item = Outgoing;
    type Error = Status;

    fn encode(&mut self, message: Outgoing, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        message.0.encode_into(buffer).map_err(|error| Status::internal(error.to_string()))
    }
}

impl Decoder for Codec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}

fn decoded<M: Message + Default>(bytes: Bytes) -> Result<M, Status> {
    M::decode(bytes).map_err(|error| Status::internal(error.to_string()))
}

/// For a client: the answer as its message.
pub(crate) fn answer<M: Message + Default>(answer: Result<Response<Bytes>, Status>) -> Result<Response<M>, Status> {
    let (metadata, bytes, extensions) = answer?.into_parts();
    Ok(Response::from_parts(metadata, decoded(bytes)?, extensions))
}

type Answering = BoxFuture<Response<Outgoing>, Status>;

/// For a server: the method of one call, whatever its messages are.
pub(crate) struct Method(Box<dyn FnMut(Request<Bytes>) -> Answering + Send>);

impl Method {
    pub(crate) fn new<S, Q, A>(mut method: S) -> Self
    where
        S: UnaryService<Q, Response = A, Future = BoxFuture<Response<A>, Status>> + Send + 'static,
        Q: Message + Default,
        A: Message + 'static,
    {
        Self(Box::new(move |request| {
            let (metadata, extensions, bytes) = request.into_parts();
            let answering =
                decoded(bytes).map(|message| method.call(Request::from_parts(metadata, extensions, message)));
            Box::pin(async move { Ok(answering?.await?.map(Outgoing::new)) })
        }))
    }
}

impl UnaryService<Bytes> for Method {
    type Response = Outgoing;
    type Future = Answering;

    fn call(&mut self, request: Request<Bytes>) -> Answering {
        (self.0)(request)
    }
}
