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

/// The lines that name what stays behind, and the command that shares it on the same terms.
pub(super) async fn notes(node: &Node, request: &ShareRequest) -> Result<Vec<String>, CallError> {
    let named: BTreeSet<RecordId> = request.records.iter().map(|(id, _)| *id).collect();
    let proposals = Vec::from_iter(named.iter().copied().filter(|id| id.kind() == RecordKind::Proposal));
    if proposals.len() > PROPOSALS_MAX {
        let note = "evidence and incidents are shared only if you name them: see  comity evidence list --about ID";
        return Ok(vec![note.to_owned()]);
    }
    let mut left = BTreeMap::new();
    for proposal in proposals {
        let proposal = Record::get(node, proposal).await?;
        left.extend(own_records_of_case(node, &proposal).await?.into_iter().map(|record| (record.id, record)));
    }
    left.retain(|id, record| {
        !named.contains(id) && request.parties.iter().any(|party| !record.shared_with.contains(party))
    });
    if left.is_empty() {
        return Ok(Vec::new());
    }

    let mut first_shares = BTreeSet::new();
    for preview in ShareRequest::for_previews(left.values(), &request.parties, request.until) {
        first_shares.extend(preview.first_shares(node).await?);
    }
    let mut lines = vec!["these stay behind, as far as you are cleared:".to_owned()];
    let mut by_parties = BTreeMap::<Vec<MemberId>, Vec<RecordId>>::new();
    for record in left.values() {
        let lacking = request.parties.iter().copied().filter(|party| !record.shared_with.contains(party));
        let (allowed, forbidden) = record.named_and_others(&lacking.collect::<Vec<_>>());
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

/// The evidence and incidents that can be shared, on a proposal and on the entry that it created or amends.
async fn own_records_of_case(node: &Node, proposal: &Record) -> Result<Vec<Record>, CallError> {
    let entry = ProposalStatus::entry_of(node, proposal).await?;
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
