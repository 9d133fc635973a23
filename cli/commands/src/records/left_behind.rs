//! The own evidence and incidents that a share of their proposal leaves behind. Nothing is shared that was not named.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer::{ProposalStatus, Record, RecordFilter, RecordState, ShareRequest};
use comity_client::{CallError, Node};
use comity_core::records::document::LinkTarget;
use comity_core::{MemberId, RecordId, RecordKind};
use comity_offline::member_codes::joined;
use comity_offline::page::one_line;

use super::view::title;

/// Each proposal takes several calls, and nobody reads the evidence of more of them in a terminal.
const PROPOSALS_MAX: usize = 20;
/// How many records one call previews, each for up to 40 partners.
const PREVIEWED_MAX: usize = 200;

/// The lines that name what stays behind, and the command that shares it on the same terms.
pub(super) async fn notes(node: &Node, named: &[Record], request: &ShareRequest) -> Result<Vec<String>, CallError> {
    let proposals: Vec<&Record> = named.iter().filter(|record| record.kind == RecordKind::Proposal).collect();
    if proposals.len() > PROPOSALS_MAX {
        let note = "evidence and incidents are shared only if you name them: see  comity evidence list --about ID";
        return Ok(vec![note.to_owned()]);
    }
    let mut left = BTreeMap::new();
    for proposal in proposals {
        left.extend(own_records_of_case(node, proposal).await?.into_iter().map(|record| (record.id, record)));
    }
    left.retain(|id, record| {
        let is_named = named.iter().any(|named| named.id == *id);
        !is_named && request.parties.iter().any(|party| !record.shared_with.contains(party))
    });
    if left.is_empty() {
        return Ok(Vec::new());
    }

    let first_shares = first_shares(node, left.values(), request).await?;
    let mut lines = vec!["these stay behind, as far as you are cleared:".to_owned()];
    let mut by_parties = BTreeMap::<Vec<MemberId>, Vec<RecordId>>::new();
    for record in left.values() {
        let (allowed, forbidden) = lacking_parties(record, request);
        // INVARIANT: a printed command never undoes what two people have decided, such as a taking back or an end.
        let (new, decided): (Vec<MemberId>, Vec<MemberId>) =
            allowed.into_iter().partition(|party| first_shares.contains(&(record.id, *party)));
        lines.push(format!("  {}  {}  {}", record.id, record.banner, one_line(&title(&record.title))));
        if !forbidden.is_empty() {
            lines.push(format!("    not for {}: its marking does not allow that", joined(&forbidden, ", ")));
        }
        if !decided.is_empty() {
            let why = "an earlier share has ended, was taken back or gives nothing";
            lines.push(format!("    not for {}: {why}", joined(&decided, ", ")));
        }
        if !new.is_empty() {
            by_parties.entry(new).or_default().push(record.id);
        }
    }
    let until = request.until.map(|until| format!(" --until {until}")).unwrap_or_default();
    for (parties, records) in by_parties {
        let ids: Vec<String> = records.iter().map(RecordId::to_string).collect();
        lines.push(format!("next:  comity evidence share {} --with {}{until}", ids.join(" "), joined(&parties, ",")));
    }
    Ok(lines)
}

/// The parties of the request that do not get a record: those that its marking names, and the others.
fn lacking_parties(record: &Record, request: &ShareRequest) -> (Vec<MemberId>, Vec<MemberId>) {
    let releasable_to = record.marking().map(|marking| marking.releasable_to).unwrap_or_default();
    let lacking = request.parties.iter().filter(|party| !record.shared_with.contains(party));
    lacking.partition(|party| releasable_to.contains(party))
}

async fn first_shares(
    node: &Node,
    records: impl Iterator<Item = &Record>,
    request: &ShareRequest,
) -> Result<BTreeSet<(RecordId, MemberId)>, CallError> {
    // The node previews a share only if every marking names every party.
    let mut by_parties = BTreeMap::<Vec<MemberId>, Vec<_>>::new();
    for record in records {
        by_parties.entry(lacking_parties(record, request).0).or_default().push((record.id, None));
    }
    let mut found = BTreeSet::new();
    for (parties, records) in by_parties.into_iter().filter(|(parties, _)| !parties.is_empty()) {
        for records in records.chunks(PREVIEWED_MAX) {
            let share = ShareRequest { records: records.to_vec(), parties: parties.clone(), until: request.until };
            found.extend(share.first_shares(node).await?);
        }
    }
    Ok(found)
}

/// The evidence and incidents that can be shared, on a proposal and on the entry that it created or amends.
async fn own_records_of_case(node: &Node, proposal: &Record) -> Result<Vec<Record>, CallError> {
    let entry = match ProposalStatus::of(node, proposal).await? {
        ProposalStatus::Adopted { entry, .. } | ProposalStatus::Tabled { amends: Some(entry), .. } => Some(entry),
        _ => proposal.amends.clone(),
    };
    let mut found = Vec::new();
    for about in entry.map(LinkTarget::Entry).into_iter().chain([LinkTarget::Record(proposal.id)]) {
        for kind in [RecordKind::Evidence, RecordKind::Incident] {
            let filter = RecordFilter { about: Some(about.clone()), ..RecordFilter::of_kind(kind) };
            found.extend(Record::list(node, &filter, usize::MAX).await?.0);
        }
    }
    found.retain(|record| matches!(record.state, RecordState::Draft | RecordState::Shared));
    Ok(found)
}
