//! Opinions: what this member thinks of a partner's proposal, for that partner alone.

use std::collections::BTreeSet;

use comity_core::records::document::{Document, Opinion, Stance, answer_marking};
use comity_core::{FieldProblem, MemberId, RecordId, SpiffeId, Violations};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::sharing::RecordSharing;
use crate::records::sharing::requests::SHARE_MAX_RECORDS;
use crate::records::view::RecordView;

impl RecordSharing {
    /// Asks that the same opinion be given on proposals of one partner. Each is stored here as a record of its own, and
    /// shown to that partner once another person has approved them all, as far as the policy for it allows.
    ///
    /// # Errors
    /// There is no copy that this person may see, the proposals are of several partners, or the opinion is invalid.
    #[boxed]
    pub async fn request_opinion(
        &self,
        author: &SpiffeId,
        about: BTreeSet<RecordId>,
        stance: Stance,
        text: Option<String>,
    ) -> Result<ApprovalRequest, AppError> {
        let originator = only_originator(&about)?;
        let mut opinions = Vec::with_capacity(about.len());
        for about in about {
            let RecordView::Received(copy) = self.reader.visible(author, about).await? else {
                let problem = format!("{about} is this member's own: opinions are its partners'");
                return Err(Violations::one("about", FieldProblem::OwnRecord.explained(problem)).into());
            };
            let marking = answer_marking(about, &copy.discover.marking);
            opinions.push(Opinion { marking, about, stance, text: text.clone() });
        }
        // INVARIANT: a common text may speak of any of the proposals, so it has the marking of all of them.
        let combined = opinions.iter().map(|opinion| opinion.marking.clone()).reduce(|all, next| all.combine(&next));
        if let Some(combined) = combined.filter(|_| text.is_some()) {
            opinions.iter_mut().for_each(|opinion| opinion.marking.clone_from(&combined));
        }
        let documents: Vec<Document> = opinions.into_iter().map(Document::Opinion).collect();
        documents.iter().try_for_each(Document::check)?;
        let created = self.create_all(author, documents).await?;
        let count = created.len();
        let mut request = self.request_share(author, created, vec![originator], None).await?;
        if count > 1 {
            request.summary = format!("send {originator} the opinion `{stance}` on {count} of its proposals");
        }
        Ok(request)
    }
}

fn only_originator(proposals: &BTreeSet<RecordId>) -> Result<MemberId, Violations> {
    let originators: BTreeSet<MemberId> = proposals.iter().map(|id| id.originator()).collect();
    match originators.first() {
        Some(only) if originators.len() == 1 && proposals.len() <= SHARE_MAX_RECORDS => Ok(*only),
        Some(_) if originators.len() > 1 => {
            let problem = "these proposals are of several partners: give one opinion for each partner";
            Err(Violations::one("also_about", FieldProblem::NotAllowed.explained(problem)))
        }
        _ => Err(Violations::one("also_about", FieldProblem::none_or_too_many(proposals.len(), SHARE_MAX_RECORDS))),
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};

    use super::*;
    use crate::recalls::take_back_tests::node;
    use crate::test_node::{operator, proposal};

    #[tokio::test]
    async fn support_that_waits_lapses_with_a_new_version_of_its_proposal_and_a_concern_does_not() {
        for (stance, lapses) in [(Stance::Support, true), (Stance::Concern, false)] {
            let node = node().await;
            let about = proposal_id(member("DE"), 1);
            let text = |title| proposal(title).replace(r#""DE","CA""#, r#""FR""#);
            node.receive(about, Some(&text("First"))).await;
            let request =
                node.records.sharing.request_opinion(&operator(), [about].into(), stance, Some("So.".into())).await;
            let id = node.approvals.ask(request.unwrap()).await.unwrap().approval.id;
            node.receive(about, Some(&text("Second"))).await;
            assert_eq!(node.approvals.approval(&operator(), &id).await.unwrap().lapse.is_some(), lapses, "{stance}");
        }
    }
}
