//! Reads and checks the document of an own record.

use comity_core::records::document::{Document, check_answer};
use comity_core::records::proposal::past_dates::check_past;
use comity_core::{FieldProblem, Marking, RecordKind, SpiffeId, Violations};

use crate::error::AppError;
use crate::records::drafting::RecordEditor;

impl RecordEditor {
    pub(super) async fn read_document(
        &self,
        author: &SpiffeId,
        kind: RecordKind,
        document: &[u8],
    ) -> Result<Document, AppError> {
        self.check_document(author, kind, document).await.map_err(|error| error.within("document"))
    }

    pub(super) async fn check_document(
        &self,
        author: &SpiffeId,
        kind: RecordKind,
        document: &[u8],
    ) -> Result<Document, AppError> {
        let mut document = Document::from_json(kind, document)?;
        self.number_links(&mut document).await?;
        let mut violations = Violations::default();
        self.check_marking(author, document.marking(), &mut violations);
        let now = comity_system::now();
        if let Document::Proposal(proposal) = &document {
            proposal.public_part().check_past(now, &mut violations);
        }
        if let Document::Incident(incident) = &document {
            check_past("date", incident.date, now, &mut violations);
        }
        if let Some(about) = document.about() {
            let of = self.reader.marking_of(author, about).await?;
            check_answer(self.members.member(), about, &of, document.marking(), &mut violations);
        }
        violations.into_result()?;
        self.check_links_to_proposals(None, &document, &[]).await?;
        Ok(document)
    }

    /// Checks a marking against this node's accreditation, its author's clearance and the roster.
    pub(crate) fn check_marking(&self, author: &SpiffeId, marking: &Marking, violations: &mut Violations) {
        let counts_as = self.policies.equivalences.tier(self.members.member(), marking, comity_system::now());
        let ceiling = self.members.roster_row().ceiling;
        if counts_as > ceiling {
            let problem = format!("{counts_as} is above this node's accreditation, {ceiling}");
            violations.push("marking.tier", FieldProblem::AboveAccreditation { ceiling }.explained(problem));
        }
        if counts_as > marking.tier {
            let wording = marking.national.as_deref().unwrap_or_default();
            let problem = format!(
                "`{wording}` means {counts_as}, which is above {}: raise the classification level",
                marking.tier
            );
            violations.push("marking.national", FieldProblem::TierTooLow { tier: counts_as }.explained(problem));
        }
        if let Some(lacking) = self.policies.clearance(author).lacks(counts_as, marking) {
            use comity_core::records::clearance::MissingClearance;
            violations.push(
                match lacking {
                    MissingClearance::Tier => "marking.tier",
                    MissingClearance::Compartment => "marking.compartments",
                },
                FieldProblem::AboveClearance,
            );
        }
        for party in &marking.releasable_to {
            if self.members.party(*party).is_none() {
                violations.push("marking.releasable_to", FieldProblem::NotAPartner { party: *party });
            }
        }
    }
}
