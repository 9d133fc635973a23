//! A record that is filed under a person's proposal or entry is held on that person, even without the name.

use std::collections::BTreeMap;

use comity_core::SpiffeId;
use comity_core::document::LinkTarget;
use comity_core::list::{CaseId, ListState, origins};
use comity_names::Fit;

use crate::error::AppError;
use crate::holdings::{Compared, Holding};
use crate::node::Node;

/// The field of a holding that was found in this way.
const FILED_UNDER: &str = "filed_under";

impl Node {
    /// What has the name, and what links to a subject of that name.
    ///
    /// INVARIANT: no link is followed to a record that the person may not know of.
    pub(super) async fn with_filed_records(
        &self,
        person: &SpiffeId,
        all: Vec<Compared>,
    ) -> Result<Vec<Holding>, AppError> {
        let mut fits = BTreeMap::<LinkTarget, Fit>::new();
        for (subject, fit) in all.iter().filter_map(|it| it.subject.as_ref()) {
            for target in self.agreed_list.consensus().read(|list| of_same_case(list, subject)) {
                let best = fits.entry(target).or_insert(*fit);
                *best = (*best).max(*fit);
            }
        }
        let hidden = self.records.hidden_among(person, &Vec::from_iter(fits.keys().cloned())).await?;
        fits.retain(|target, _| !hidden.contains(target));
        let mut found = Vec::new();
        for Compared { mut holding, filed_under, .. } in all {
            if let Some(fit) = filed_under.iter().filter_map(|link| fits.get(link)).max() {
                holding.fit = holding.fit.max(*fit);
                holding.fields.insert(FILED_UNDER.to_owned());
            }
            found.extend((!holding.fields.is_empty()).then_some(holding));
        }
        Ok(found)
    }
}

/// A proposal or an entry, with all proposals and merged entries of its case.
fn of_same_case(list: &ListState, subject: &LinkTarget) -> Vec<LinkTarget> {
    let entry = match subject {
        LinkTarget::Entry(entry) => Some(entry.clone()),
        LinkTarget::Record(proposal) => CaseId::Proposal(*proposal).find(list).0,
    };
    let last = entry.and_then(|entry| Some(list.after_mergers(&entry)?.id.clone()));
    let (entries, proposals) = last.map(|entry| origins(list, &entry)).unwrap_or_default();
    let others = entries.into_iter().map(LinkTarget::Entry).chain(proposals.into_iter().map(LinkTarget::Record));
    others.chain([subject.clone()]).collect()
}
