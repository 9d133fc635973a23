//! The error of reading an access log.

use super::access::InvalidAccess;
use crate::refusal::CallError;

/// Why an access log was not read completely.
#[derive(Debug, thiserror::Error)]
pub enum NotRead {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error("the node's answer is truncated")]
    Truncated,
    #[error(transparent)]
    Invalid(#[from] InvalidAccess),
}
