//! The amendments that add links to listed entries.

use comity_client::Node;
use comity_client::answer::{DraftWrite, Entry, EntryFilter};
use comity_core::list::EntryId;
use comity_core::records::proposal::Proposal;
use comity_core::values::canonical;
use comity_core::{Marking, sha256};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::new_link::NewLink;
use super::report::{Change, Row, RowResult};
use super::selection::{Selection, check_count};
use crate::connection::refusal::CallContext;

/// A row for each of the `named` entries, or without any for each listed one, that fits the selection.
pub(super) async fn rows(
    node: &Node,
    (mut named, selection): (Vec<EntryId>, &Selection),
    links: &[NewLink],
    marking: &Marking,
) -> Result<Vec<Row>, Failure> {
    let refused = |error| CallContext::about("the entries", "comity list list").refused(error);
    if named.is_empty() {
        let (listed, _) = Entry::list(node, &EntryFilter::default(), usize::MAX).await.map_err(refused)?;
        named = listed.into_iter().map(|entry| entry.id).collect();
    }
    named.sort();
    named.dedup();
    let mut rows = Vec::new();
    for entry in Entry::with_texts(node, &named).await.map_err(refused)? {
        let mut row = Row { name: entry.subject.clone(), entry: Some(entry.id.clone()), ..Row::default() };
        let Some(part) = entry.text().ok().filter(|_| entry.is_listed()) else {
            row.refuse(None, "it is not on the list, or its text cannot be read".to_owned());
            rows.push(row);
            continue;
        };
        let before = Proposal::of_text(part.into_part(), marking.clone());
        if !selection.wants(&before) {
            continue;
        }
        let mut proposal = before.clone();
        links.iter().for_each(|link| link.add_to(&mut proposal.subject, Some(&entry.id)));
        if proposal != before {
            // The same links for the same text give the same draft.
            let key = canonical::Hex32(sha256(&canonical::to_vec(&(&entry.id, proposal.public_part())))).to_string();
            (row.result, row.changes) = (RowResult::Created, Change::all(Some(&before), &proposal));
            row.write = Some(DraftWrite::Amend { text_sha256: entry.text_sha256(), entry: entry.id, key, proposal });
        }
        rows.push(row);
    }
    if rows.is_empty() {
        return Err(Failure::new(Exit::NotFound, "no entry is selected").next("comity list list"));
    }
    check_count(rows.iter().filter(|row| row.write.is_some()).count(), "select fewer with --programme or --text")?;
    Ok(rows)
}
