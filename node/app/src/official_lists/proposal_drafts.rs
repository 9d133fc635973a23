//! Drafts proposals that close gaps: new entries and amendments.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::list::entry_graph::{EndStatus, EntryGraph};
use comity_core::official::gaps::{Gap, GapId, GapKind, History, amend, draft, revise, without_details};
use comity_core::records::document::Document;
use comity_core::records::marking::Marking;
use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::Link;
use comity_core::values::canonical;
use comity_core::{RecordKind, SpiffeId, Violations};

use crate::error::AppError;
use crate::official_lists::OfficialLists;
use crate::official_lists::corrections::with_corrections;
use crate::official_lists::drafted::{DraftedItem, GapDraft, GapDrafts};
use crate::official_lists::gaps::SurveyResult;
use crate::official_lists::notes::new_note;
use crate::official_lists::open_drafts::{KIND, StoredDraft};
use crate::policies::annulled::Amends;
use crate::records::notes::stored::{Base, JoinedByName};

impl OfficialLists {
    /// Drafts at most `max` proposals for missing entries and details, and adds the result to `done`.
    pub(super) async fn draft_proposals(
        &self,
        author: &SpiffeId,
        surveyed: &SurveyResult,
        gaps: &[Gap],
        marking: &Marking,
        max: usize,
        done: &mut GapDrafts,
    ) -> Result<(), AppError> {
        let mut violations = Violations::default();
        self.record_editor.check_marking(author, marking, &mut violations);
        violations.within("document").into_result()?;
        let gaps = &with_corrections(&surveyed.report.gaps, gaps);
        let (left_out, network) = (details_left_out(surveyed, gaps), self.agreed_list.network().await?);
        let (mut records, mut notes, mut amendments, mut joined) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        let mut bases = Vec::new();
        for closed in by_proposal(gaps) {
            let Some(gap) = closed.first() else { continue };
            let ids = Vec::from_iter(closed.iter().map(|gap| gap.id).collect::<BTreeSet<_>>());
            if records.len() >= max {
                done.more += ids.len();
                continue;
            }
            let proposal = match &gap.entry {
                None => {
                    draft(&self.sources(&surveyed.subjects, &gap.records).await?, marking.clone(), comity_system::now())
                }
                Some(entry) => self.amendment(surveyed, entry, (&closed, &left_out), &network, marking).await?,
            };
            let Some(mut proposal) = proposal else { continue };
            network.number(&mut proposal.subject.links);
            let Ok(document) = Document::from_json(RecordKind::Proposal, &canonical::to_vec(&proposal)) else {
                // For example, it is too large. It stays a gap, and does not stop the others.
                tracing::warn!(gap = %gap.id, "the draft for a gap is invalid, and is not stored");
                continue;
            };
            let record = self.record_editor.new_record(author, document)?;
            let stored = canonical::to_vec(&StoredDraft { draft: record.id.to_string(), amends: gap.entry.clone() });
            notes.extend(ids.iter().map(|id| new_note(KIND, id.to_string(), stored.clone(), author)));
            amendments.extend(gap.entry.clone().map(|entry| (record.id, Amends { entry })));
            let amended = gap.entry.as_ref().and_then(|entry| surveyed.entry(entry)).map(|view| &view.entry);
            bases.extend(amended.map(|it| (record.id, Base { entry: it.id.clone(), text: it.public_part })));
            joined.extend(joined_by_name(surveyed, &proposal).map(|note| (record.id, note)));
            let subject = if gap.entry.is_some() { proposal.subject.primary_name() } else { &gap.subject }.to_owned();
            let (entry, what) = (gap.entry.clone(), DraftedItem::Proposal(record.id));
            done.drafts.push(GapDraft { gaps: ids, subject, entry, what });
            records.push(record);
        }
        // INVARIANT: the drafts are stored last. A note without its draft does not count, so after a crash each gap has one draft or none.
        self.store.notes().add(notes, None).await?;
        self.record_notes.add_notes(author, bases).await?;
        self.record_notes.add_notes(author, amendments).await?;
        self.record_notes.add_notes(author, joined).await?;
        Ok(self.store.records().create_all(records).await?)
    }

    /// An entry's text as the gaps in `closed` change it, with the missing details that are not left out.
    async fn amendment(
        &self,
        surveyed: &SurveyResult,
        entry: &EntryId,
        (closed, left_out): (&[&Gap], &BTreeSet<GapId>),
        network: &EntryGraph,
        marking: &Marking,
    ) -> Result<Option<Proposal>, AppError> {
        let Some(view) = surveyed.entry(entry) else { return Ok(None) };
        let Some(present) = &view.whole_text else { return Ok(None) };
        let histories = self.histories_of(&surveyed.subjects, &view.entry, present).await?;
        let sources = Vec::from_iter(histories.iter().filter_map(History::live).cloned());
        let part = without_details(entry, present, &sources, &closed.iter().map(|gap| gap.id).collect());
        let mut part = amend(entry, &part, &sources, left_out);
        keep_links(&mut part.subject.links, &present.subject.links, network);
        network.number(&mut part.subject.links);
        self.agreed_list.removed_from(entry, present, network).await?.keep_out(&mut part, present, network);
        let dismissed = surveyed.report.dismissed.iter().filter(|gap| gap.entry.as_ref() == Some(entry));
        let unwanted: Vec<&String> = dismissed.flat_map(|gap| gap.revision.added_posts()).collect();
        part.subject.positions.retain(|post| present.subject.positions.contains(post) || !unwanted.contains(&post));
        revise(&mut part, closed.iter().map(|gap| &gap.revision));
        Ok(Some(Proposal::of_text(part, marking.clone())))
    }
}

/// An amendment adds no name to the links: official lists still have the names of annulled entries, which the node no longer knows.
fn keep_links(links: &mut Vec<Link>, adopted: &[Link], network: &EntryGraph) {
    // An official list has no dates, and its link would make an ended one look current.
    let dated = Vec::from_iter(adopted.iter().filter(|it| !it.period().is_unknown()).map(|it| network.tie_of(it)));
    links.retain(|link| {
        let tie = network.tie_of(link);
        adopted.contains(link) || !dated.iter().any(|it| (&it.relation, &it.end) == (&tie.relation, &tie.end))
    });
    links.retain(|link| match network.end_of(link).status {
        EndStatus::Listed | EndStatus::Delisted => true,
        EndStatus::NameOnly => adopted.contains(link),
        EndStatus::Annulled => false,
    });
}

fn joined_by_name(surveyed: &SurveyResult, proposal: &Proposal) -> Option<JoinedByName> {
    let subject = proposal.subject.source_records.iter().find_map(|record| surveyed.subjects.groups.of(record))?;
    let pairs: Vec<_> = subject.joined_by_name().map(|(a, b)| (a.record().clone(), b.record().clone())).collect();
    (!pairs.is_empty()).then_some(JoinedByName { pairs })
}

/// Groups the gaps by the proposal that closes them. One amendment closes all gaps of its entry.
fn by_proposal(gaps: &[Gap]) -> Vec<Vec<&Gap>> {
    let mut proposals = Vec::new();
    let mut amendments = BTreeMap::<_, Vec<_>>::new();
    for gap in gaps {
        match &gap.entry {
            None => proposals.push(vec![gap]),
            Some(entry) => amendments.entry(entry).or_default().push(gap),
        }
    }
    proposals.extend(amendments.into_values());
    proposals
}

/// The details that were dismissed or not requested.
fn details_left_out(surveyed: &SurveyResult, requested: &[Gap]) -> BTreeSet<GapId> {
    let requested: BTreeSet<GapId> = requested.iter().map(|gap| gap.id).collect();
    let details = surveyed.report.gaps.iter().filter(|gap| gap.kind == GapKind::MissingDetail).map(|gap| gap.id);
    details.filter(|id| !requested.contains(id)).chain(surveyed.dismissed.iter().copied()).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use comity_core::list::entry_graph::LinkTargetStatus;

    use super::*;

    #[test]
    fn an_amendment_adds_only_links_to_entries_and_drops_those_to_annulled_ones() {
        let link = |name| serde_json::from_value(serde_json::json!({ "relation": "owns", "name": name })).unwrap();
        let entries = [("CW-2026-0001", LinkTargetStatus::Annulled), ("CW-2026-0002", LinkTargetStatus::Listed)];
        let network = EntryGraph::new(entries.map(|(id, standing)| (id.parse().unwrap(), standing, Arc::default())));
        let all: [Link; 4] = ["CW-2026-0001", "Adopted Ltd", "CW-2026-0002", "Annulled Ltd"].map(link);
        let mut links = all.to_vec();
        keep_links(&mut links, &all[..2], &network);
        assert_eq!(links, all[1..3]);
    }
}
