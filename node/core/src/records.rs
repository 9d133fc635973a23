//! What a member writes and keeps on its own node: the kinds of record, their documents, their markings, and who is
//! cleared for them.
//! It mainly uses `values`, `subjects`, `members` and `list`.

pub mod bag;
pub mod clearance;
pub mod conditions;
pub mod conversation;
pub mod delisting;
pub mod document;
pub(crate) mod document_version;
pub mod marking;
pub mod mentioned_ids;
pub mod proposal;
pub mod record;
pub(crate) mod record_kinds;
pub mod secret_overlap;
