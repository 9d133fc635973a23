//! Gives a draft's links the numbers of their entries, so that no name stays in the proof if that entry is annulled.
//! Checks its links to other proposals.

use std::collections::BTreeSet;

use comity_core::records::document::Document;
use comity_core::{FieldProblem, MemberId, RecordId, SpiffeId, Violations};
use comity_store::records::{NewRecord, Revision, StoredRecord};

use crate::error::{AppError, InternalError};
use crate::records::drafting::RecordEditor;
use crate::records::ensure_not_taken_back;

impl RecordEditor {
    /// Returns whether the document has changed.
    pub(crate) async fn number_links(&self, document: &mut Document) -> Result<bool, AppError> {
        let Document::Proposal(proposal) = document else { return Ok(false) };
        let links = &mut proposal.subject.links;
        if links.is_empty() || !self.agreed_list.network().await?.number(links) {
            return Ok(false);
        }
        // A number can be longer than a name, so the size is checked again.
        *document = Document::from_json(document.kind(), &document.to_json())?;
        Ok(true)
    }

    /// Checks the links to other proposals of a text that is saved, shared with `parties`, or tabled. `own` is its id.
    ///
    /// INVARIANT: whoever reads a link learns that its proposal exists, so that one is not more secret. The error is
    /// the same for one that does not exist.
    pub(crate) async fn check_links_to_proposals(
        &self,
        own: Option<RecordId>,
        document: &Document,
        parties: &[MemberId],
    ) -> Result<(), AppError> {
        let Document::Proposal(proposal) = document else { return Ok(()) };
        let mut violations = Violations::default();
        for (at, link) in proposal.subject.links.iter().enumerate() {
            let Some(id) = link.proposal() else { continue };
            let network = self.agreed_list.network().await?;
            // These ids are public, or get a number before they could be.
            if network.has_link_to(id) || network.end_of(link).entry.is_some() {
                continue;
            }
            let row = self.store.records().get(id).await.map_err(InternalError::Store)?;
            let marking =
                row.as_ref().filter(|row| ensure_not_taken_back(row).is_ok()).map(|row| row.document.marking());
            let problem = match marking.filter(|marking| !marking.is_more_secret_than(&proposal.marking)) {
                _ if own == Some(id) => FieldProblem::LinkToItself,
                None => FieldProblem::LinkToProposal { proposal: id.to_string() },
                Some(marking) => {
                    let Some(&party) = parties.iter().find(|it| !marking.releasable_to.contains(it)) else { continue };
                    let problem =
                        format!("links to {id}, whose marking does not name {party}: edit that marking first");
                    violations.push("parties", FieldProblem::NotReleasableTo { party }.explained(problem));
                    continue;
                }
            };
            violations.push(format!("subject.links[{at}]"), problem);
        }
        Ok(violations.into_result()?)
    }

    /// The stored document in place of a new one that differs only by the numbers that its links got since, or by the
    /// order of its links, which hiding some changes. So the store sees that nothing has changed.
    pub(super) async fn stored_if_unchanged(&self, stored: &Document, new: Document) -> Document {
        let mut same = stored.clone();
        // The numbers may make the stored document too large, and then it is not the new one.
        if self.number_links(&mut same).await.is_err() {
            return new;
        }
        if let (Document::Evidence(same), Document::Evidence(new)) = (&mut same, &new)
            && BTreeSet::from_iter(&same.links) == BTreeSet::from_iter(&new.links)
        {
            same.links.clone_from(&new.links);
        }
        if same == new { stored.clone() } else { new }
    }

    /// Stores a new version of a proposal if the end of a link has been listed since it was saved.
    ///
    /// Partners keep a shared one: nobody has written anything, and a number of the list takes the place of a name.
    pub(crate) async fn with_numbered_links(
        &self,
        author: &SpiffeId,
        row: StoredRecord,
    ) -> Result<StoredRecord, AppError> {
        let mut document = row.document.clone();
        if !self.number_links(&mut document).await? {
            return Ok(row);
        }
        self.policies.ensure_no_lost_share(row.id).await?;
        let NewRecord { version, document, author, at, salts, .. } = self.new_record(author, document)?;
        let revision = Revision { version, document, author, at, salts };
        let kept = row.shares.keys().copied().collect();
        Ok(self.store.records().revise_for(row.id, row.version, revision, kept, self.unsuccessful_ballot(&row)).await?)
    }
}
