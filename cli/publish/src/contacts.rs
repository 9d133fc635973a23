//! `contacts.json`: each member's addresses for listed persons, banks, and people with the same name as a listed
//! person.

use std::io::{self, Write};

use comity_core::MemberId;
use comity_core::members::contact::Contact;
use serde::Serialize;

use crate::proven::ProvenList;

#[derive(Serialize)]
struct Row<'a> {
    member: MemberId,
    #[serde(flatten)]
    contact: &'a Contact,
}

/// Writes one object for each member that has given an address, sorted by code.
pub(crate) fn write(proven: &ProvenList, out: &mut dyn Write) -> io::Result<()> {
    let rows: Vec<Row<'_>> =
        proven.contacts().iter().map(|(member, contact)| Row { member: *member, contact }).collect();
    serde_json::to_writer_pretty(&mut *out, &rows)?;
    out.write_all(b"\n")
}
