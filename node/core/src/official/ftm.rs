//! Entities of FollowTheMoney (FtM), the format in which tools for investigations and compliance exchange subjects:
//! <https://followthemoney.tech>.
//!
//! A subject is an entity. Its addresses, documents, sanctions, links and attacks are entities of their own that refer to it, or that it
//! refers to. Nothing is lost in either direction: what has no field on the other side is put into the notes.

mod edge;
mod entity;
mod events;
mod identifier;
mod link;
mod read;
mod write;

pub use self::edge::{edge, implied_kind, stub};
pub use self::entity::{Entity, kind_of, schema_of};
pub use self::events::{events, incidents};
pub use self::identifier::is_identifier;
pub use self::read::{EntityDescription, NotASubject, Sanction, read};
pub use self::write::{ForgedDocuments, decision, measure, subject, subject_without_links, with_period};

#[cfg(test)]
mod tests;
