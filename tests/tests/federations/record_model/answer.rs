//! An answer of any type, as the checks search and compare it.

use std::any::Any;
use std::fmt::Debug;

use comity_proto::v1;
use tonic::{Code, Response, Status};

pub struct Answer {
    pub code: Code,
    /// The message as it was on the wire, or the error with its details.
    bytes: Vec<u8>,
    message: Box<dyn Message>,
}

trait Message: Any + Debug {}

impl<T: Any + Debug> Message for T {}

impl Answer {
    pub fn of<T: prost::Message + Debug + 'static>(answer: Result<Response<T>, Status>) -> Self {
        match answer.map(Response::into_inner) {
            Ok(message) => Self { code: Code::Ok, bytes: message.encode_to_vec(), message: Box::new(message) },
            Err(status) => Self {
                code: status.code(),
                bytes: [status.message().as_bytes(), status.details()].concat(),
                message: Box::new((status.code(), status.message().to_owned())),
            },
        }
    }

    pub fn get<T: 'static>(&self) -> Option<&T> {
        (self.message.as_ref() as &dyn Any).downcast_ref()
    }

    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.bytes).into_owned()
    }

    /// The approvals that it shows.
    pub fn approvals(&self) -> Vec<&v1::Approval> {
        let listed = self.get::<v1::ListApprovalsResponse>().into_iter().flat_map(|it| &it.approvals);
        let tasks = self.get::<v1::ListTasksResponse>().into_iter().flat_map(|it| &it.tasks);
        listed.chain(tasks.flat_map(|it| &it.approval)).chain(self.get()).collect()
    }

    /// Whether the node has said that it cannot answer yet.
    pub fn is_provisional(&self) -> bool {
        self.code == Code::Unavailable
            || self.get::<v1::ListTasksResponse>().is_some_and(|it| !it.incomplete.is_empty())
    }

    /// Whether the two are the same, times aside.
    pub fn is_like(&self, other: &Self) -> bool {
        self.code == other.code && (self.bytes == other.bytes || self.readable() == other.readable())
    }

    /// The message for people: with its documents as text, and without times.
    pub fn readable(&self) -> String {
        let mut text = String::new();
        for (n, part) in format!("{:?}", self.message).split("Timestamp { seconds").enumerate() {
            text.push_str(if n == 0 { part } else { part.split_once('}').unwrap().1 });
        }
        let as_text = |part: &str| {
            let (list, rest) = part.split_once(']')?;
            let bytes: Vec<u8> = list.split(", ").map(|byte| byte.parse().ok()).collect::<Option<_>>()?;
            Some(format!("{}]{rest}", String::from_utf8(bytes).ok().filter(|text| text.len() > 1)?))
        };
        Vec::from_iter(text.split('[').map(|part| as_text(part).unwrap_or_else(|| part.to_owned()))).join("[")
    }
}
