//! The ids that callers give their requests, and the one statement that stores the answer to such a request.

use comity_core::records::document::Document;
use comity_core::values::canonical::Hex32;
use comity_core::{SpiffeId, sha256};

use crate::database::Connection;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

pub(crate) const ANSWER: &str = "answer";
pub(crate) const DIGEST: &str = "digest";
/// The value that stands in place of the time of an answer that is never deleted.
pub(crate) const NEVER_DELETED: i64 = i64::MAX;

/// The prefix of the request id under which a draft for a key of a spreadsheet is created.
pub const OF_KEY: &str = "key/";

/// The id that a caller gave a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestId {
    pub text: String,
    /// The digest of the request. Another request with the same id is refused.
    pub digest: Hex32,
}

impl RequestId {
    /// For a request that creates a record. It is the same request if the document is, however its JSON was written.
    pub fn of_document(text: String, document: &Document) -> Self {
        Self { text, digest: Hex32(sha256(&document.to_json())) }
    }
}

/// What a request creates. Each kind has its own ids, so one id can create a draft and then an approval to share it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    Approval,
    Record,
    Other,
}

impl RequestKind {
    /// The key of a request's row. A SPIFFE id has its own prefix and no line end, so no two requests give the same text.
    pub(crate) fn row_id(self, author: &SpiffeId, request_id: &str) -> String {
        let prefix = match self {
            Self::Approval => "approval ",
            Self::Record => "record ",
            Self::Other => "",
        };
        hex::encode(sha256(format!("{prefix}{author}\n{request_id}").as_bytes()))
    }
}

/// Stores the id of what a request created, permanently.
///
/// INVARIANT: it is called in the transaction that creates it, so a crash leaves both or neither, and a second creation fails.
pub(crate) async fn keep_created(
    connection: &mut Connection,
    sealer: &Sealer,
    author: &SpiffeId,
    kind: RequestKind,
    request: &RequestId,
    created: String,
) -> Result<(), StoreError> {
    let id = kind.row_id(author, &request.text);
    insert(connection, sealer, id, request.digest, created.as_bytes(), NEVER_DELETED).await
}

/// INVARIANT: the digest is encrypted like the answer, because it would confirm a guess of the request's text.
pub(crate) async fn insert(
    connection: &mut Connection,
    sealer: &Sealer,
    id: String,
    digest: Hex32,
    answer: &[u8],
    at_us: i64,
) -> Result<(), StoreError> {
    let (key, wrapped) = sealer.new_key(&id)?;
    query("INSERT INTO answered_call (id, digest, seal_key, answer, at) VALUES ($1, $2, $3, $4, $5)")
        .bind(id)
        .bind(key.seal(DIGEST, &digest.0)?)
        .bind(wrapped)
        .bind(key.seal(ANSWER, answer)?)
        .bind(at_us)
        .execute(connection)
        .await?;
    Ok(())
}
