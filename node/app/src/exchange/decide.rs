//! Decides what a partner may have of records: the level, the terms and the links.

use std::collections::BTreeSet;

use comity_core::document::LinkTarget;
use comity_core::release::{Action as View, Party};
use comity_core::view::Terms;
use comity_core::{MemberId, RecordId};
use comity_store::outbox::Candidate;
use comity_store::records::StoredShare;

use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::Decision;

impl Exchange {
    /// What a party may have of records now.
    pub(super) async fn decide_all(&self, party: &Party, candidates: &[Candidate]) -> Result<Vec<Decision>, AppError> {
        let levels = self.policies.levels(party, candidates).await?;
        let targets: BTreeSet<RecordId> = candidates
            .iter()
            .flat_map(|candidate| &candidate.links)
            .filter_map(own_target(self.members.member()))
            .collect();
        let mut discovers = BTreeSet::new();
        if !targets.is_empty() {
            let targets: Vec<RecordId> = targets.into_iter().collect();
            let found = self.store.outbox().candidates(party.member, &targets).await.map_err(InternalError::Store)?;
            let levels = self.policies.levels(party, &found).await?;
            discovers.extend(found.iter().zip(levels).filter(|(_, it)| it.action.is_some()).map(|(it, _)| it.record));
            let withheld = self.withheld(party.member, discovers.clone()).await?;
            discovers.retain(|record| !withheld.contains(record));
        }
        // INVARIANT: no view links to a record that its reader may not discover.
        let named = |target: &LinkTarget| match target {
            LinkTarget::Entry(_) => true,
            LinkTarget::Record(record) => discovers.contains(record) || record.originator() == party.member,
        };
        let decisions = candidates.iter().zip(levels).map(|(candidate, level)| Decision {
            links: match level.action {
                Some(View::Read | View::ReadSources) => candidate.links.iter().filter(|l| named(l)).cloned().collect(),
                _ => Vec::new(),
            },
            terms: level.action.and(candidate.share.as_ref()).and_then(terms),
            level: level.action,
            because: level.because,
            until: level.until,
        });
        Ok(decisions.collect())
    }
}

fn own_target(own: MemberId) -> impl Fn(&LinkTarget) -> Option<RecordId> {
    move |target| match target {
        LinkTarget::Record(record) if record.originator() == own => Some(*record),
        _ => None,
    }
}

/// The terms of a release, as the receiver sees them.
fn terms(share: &StoredShare) -> Option<Terms> {
    let purpose = share.onward.as_ref().map(|onward| onward.purpose.clone());
    (share.until.is_some() || purpose.is_some()).then_some(Terms { until: share.until, purpose })
}
