//! The amendments that add links to listed entries, or give their links numbers.

use comity_client::Node;
use comity_client::answer::{DraftWrite, Entry, EntryFilter, LinkAmendment};
use comity_core::Marking;
use comity_core::list::EntryId;
use comity_core::records::proposal::Proposal;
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
        links.iter().for_each(|link| link.add_to(&mut proposal.subject, &entry.id.to_string()));
        if proposal != before {
            (row.result, row.changes) = (RowResult::Created, Change::all(Some(&before), &proposal));
            row.write = Some(DraftWrite::amending(&entry, proposal));
        }
        rows.push(row);
    }
    if rows.is_empty() {
        return Err(Failure::new(Exit::NotFound, "no entry is selected").next("comity list list"));
    }
    check_count(rows.iter().filter(|row| row.write.is_some()).count(), "select fewer with --programme or --text")?;
    Ok(rows)
}

/// A row for each entry of this member that links to a proposal which is listed by now.
pub(super) async fn numbering_rows(node: &Node) -> Result<Vec<Row>, Failure> {
    let found = LinkAmendment::all(node).await;
    let found = found.map_err(|error| CallContext::about("the entries", "comity tasks").refused(error))?;
    if found.is_empty() {
        let failure = Failure::new(Exit::NotFound, "no link of this member's entries waits for a number");
        return Err(failure.next("comity tasks"));
    }
    let row = |LinkAmendment { entry, before, after }: LinkAmendment| Row {
        name: entry.subject.clone(),
        entry: Some(entry.id.clone()),
        result: RowResult::Created,
        changes: Change::all(Some(&before), &after),
        write: Some(DraftWrite::amending(&entry, after)),
        ..Row::default()
    };
    Ok(found.into_iter().map(row).collect())
}
