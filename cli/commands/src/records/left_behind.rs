//! The own evidence and incidents that a share of their proposal leaves behind. Nothing is shared that was not named.

use std::collections::BTreeMap;

use comity_client::answer::{ProposalStatus, Record, RecordFilter, RecordState, ShareRequest};
use comity_client::{CallError, Node};
use comity_core::records::document::LinkTarget;
use comity_core::{MemberId, RecordId, RecordKind};
use comity_offline::member_codes::joined;
use comity_offline::page::one_line;

use super::view::title;

/// Each proposal takes several calls, and nobody reads the evidence of more of them in a terminal.
const PROPOSALS_MAX: usize = 20;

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

    let mut lines = vec!["these stay behind, as far as you are cleared:".to_owned()];
    // A party that has a record already is left out of its command, because a new share would replace its terms.
    let mut by_parties = BTreeMap::<Vec<MemberId>, Vec<RecordId>>::new();
    for record in left.values() {
        let releasable_to = record.marking().map(|marking| marking.releasable_to).unwrap_or_default();
        let lacking = request.parties.iter().filter(|party| !record.shared_with.contains(party));
        let (allowed, forbidden): (Vec<MemberId>, Vec<MemberId>) =
            lacking.partition(|party| releasable_to.contains(party));
        let mut line = format!("  {}  {}  {}", record.id, record.banner, one_line(&title(&record.title)));
        if !forbidden.is_empty() {
            line.push_str(&format!(" (its marking does not name {})", joined(&forbidden, ", ")));
        }
        lines.push(line);
        // An expired or paused share has terms, too, which only a person may replace.
        let has_no_share = |party: &MemberId| record.all_shares.iter().all(|share| share.party != *party);
        let parties: Vec<MemberId> = allowed.into_iter().filter(has_no_share).collect();
        if !parties.is_empty() {
            by_parties.entry(parties).or_default().push(record.id);
        }
    }
    let until = request.until.map(|until| format!(" --until {until}")).unwrap_or_default();
    for (parties, records) in by_parties {
        let ids: Vec<String> = records.iter().map(RecordId::to_string).collect();
        lines.push(format!("next:  comity evidence share {} --with {}{until}", ids.join(" "), joined(&parties, ",")));
    }
    Ok(lines)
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
