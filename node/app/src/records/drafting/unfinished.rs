//! The own proposals that are still drafts: no ballot is about them, and no partner has or gets their present version.

use std::collections::BTreeSet;

use comity_core::list::Ballot;
use comity_core::{Marking, RecordId, SpiffeId};
use comity_store::records::RecordState;
use comity_store::records::untabled::{UntabledGroup, UntabledProposal};

use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::drafting::RecordEditor;
use crate::records::view::RecordStanding;

/// Which drafts are wanted.
pub(crate) struct WantedDrafts {
    /// The proposals to consider. `None` stands for all.
    pub(crate) among: Option<Vec<RecordId>>,
    pub(crate) except: BTreeSet<RecordId>,
    /// The most ids that are returned for each group. Further drafts are only counted.
    pub(crate) ids_max: usize,
}

/// Drafts of proposals that have one author and one marking.
pub(crate) struct Drafts {
    pub(crate) author: SpiffeId,
    pub(crate) marking: Marking,
    /// The first ids of the group, in ascending order. There is at least one.
    pub(crate) ids: Vec<RecordId>,
    pub(crate) count: usize,
}

impl RecordEditor {
    /// The wanted drafts that this person may see.
    pub(crate) async fn draft_proposals(
        &self,
        person: &SpiffeId,
        mut wanted: WantedDrafts,
    ) -> Result<Vec<Drafts>, AppError> {
        let store = self.store.records();
        let groups = store.untabled_groups().await.map_err(InternalError::Store)?;
        if groups.is_empty() {
            return Ok(Vec::new());
        }
        // After a crash or a restore, the store may not know that a proposal is tabled or withdrawn.
        wanted.except.extend(self.own_proposals_with_ballots());
        wanted.except.extend(store.withdrawn_proposals());
        let except: Vec<RecordId> = wanted.except.iter().copied().collect();
        let enough = wanted.ids_max.saturating_add(except.len());
        let mut drafts = Vec::new();
        for group in groups {
            let is_counted = wanted.among.is_none() && group.count > enough && self.is_uniform(&group);
            let read = match &wanted.among {
                Some(ids) => store.untabled_among(&group, ids).await,
                None => store.first_untabled(&group, if is_counted { enough } else { usize::MAX }).await,
            };
            let mut read = read.map_err(InternalError::Store)?;
            read.retain(|(id, _)| !wanted.except.contains(id));
            let mut ids = self.visible_drafts(person, &group, read).await?;
            if ids.is_empty() {
                continue;
            }
            let mut count = ids.len();
            if is_counted {
                let unwanted = store.untabled_among(&group, &except).await.map_err(InternalError::Store)?;
                count = count.max(group.count.saturating_sub(unwanted.len()));
            }
            ids.sort_unstable();
            ids.truncate(wanted.ids_max);
            drafts.push(Drafts { author: group.author, marking: group.marking, ids, count });
        }
        Ok(drafts)
    }

    /// Whether all proposals of a group are drafts, and whoever sees one of them sees all.
    fn is_uniform(&self, group: &UntabledGroup) -> bool {
        let equivalences = &self.policies.equivalences;
        group.state == RecordState::Draft
            && equivalences.has_one_tier(self.members.member(), &group.marking, &group.written)
    }

    fn own_proposals_with_ballots(&self) -> Vec<RecordId> {
        let own = self.members.member();
        self.consensus.read(|list| {
            let proposals = list.ballots().filter_map(Ballot::proposal);
            proposals.filter(|id| id.originator() == own && list.ballot_of(*id).is_some()).collect()
        })
    }

    /// Those of these proposals that the person may see, and that no partner has or gets.
    async fn visible_drafts(
        &self,
        person: &SpiffeId,
        group: &UntabledGroup,
        mut proposals: Vec<UntabledProposal>,
    ) -> Result<Vec<RecordId>, AppError> {
        proposals.retain(|(id, written)| self.visibility.may_see_own_version(person, *id, &group.marking, *written));
        let visible: Vec<RecordId> = proposals.into_iter().map(|(id, _)| id).collect();
        if group.state == RecordState::Draft {
            return Ok(visible);
        }
        let mut found = Vec::new();
        for ids in visible.chunks(ROWS_PER_PAGE) {
            let rows = self.visibility.visible_rows(person, ids).await?.into_values().collect();
            let own = self.reader.own_all(person, rows).await?;
            found.extend(own.iter().filter(|own| own.standing() == RecordStanding::Draft).map(|own| own.row.id));
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use comity_core::RecordKind;

    use super::*;
    use crate::test_node::{TestNode, operator, person, policy_officer, proposal};

    #[tokio::test]
    async fn a_proposal_that_was_withdrawn_after_the_backup_is_no_draft_to_finish() {
        let node = TestNode::new().await;
        let [withdrawn, draft] = [node.draft().await.id, node.draft().await.id];
        node.store.merge_late_erasures(&format!("{withdrawn} all\n"), comity_system::now()).await.unwrap();
        let wanted = WantedDrafts { among: None, except: [].into(), ids_max: 10 };
        assert_eq!(node.records.editor.draft_proposals(&operator(), wanted).await.unwrap()[0].ids, [draft]);
    }

    #[tokio::test]
    async fn counted_drafts_are_as_many_as_listed_ones_without_hidden_and_unwanted_ones() {
        let node = TestNode::new().await;
        let people = br#"{"default":{"tier":"confidential"},"people":{"senior":{"tier":"secret"}}}"#;
        node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
        let senior = person("operator", "senior");
        let secret = proposal("Hidden").replace("confidential", "secret");
        let mut ids = Vec::new();
        for _ in 0..9 {
            ids.push(node.draft().await.id);
            node.records.editor.create_record(&senior, RecordKind::Proposal, secret.as_bytes(), None).await.unwrap();
        }
        ids.sort_unstable();
        node.records.editor.withdraw_record(&operator(), ids[1], None).await.unwrap();
        for (ids_max, named) in [(2, &ids[2..4]), (usize::MAX, &ids[2..8])] {
            let wanted = WantedDrafts { among: None, except: [ids[0], ids[1], ids[8]].into(), ids_max };
            let drafts = node.records.editor.draft_proposals(&operator(), wanted).await.unwrap();
            let found: Vec<_> = drafts.iter().map(|drafts| (drafts.ids.as_slice(), drafts.count)).collect();
            assert_eq!(found, [(named, 6)]);
        }
    }
}
