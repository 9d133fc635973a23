//! Opinions: what this member thinks of a partner's proposal, for that partner alone.

use comity_core::records::document::{Document, Opinion, Stance, answer_marking};
use comity_core::{FieldProblem, RecordId, SpiffeId, Violations};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::sharing::RecordSharing;
use crate::records::view::RecordView;

impl RecordSharing {
    /// Asks that an opinion be given on a partner's proposal: stored here, and shown to its originator once another
    /// person has approved, as far as the policy for it allows.
    ///
    /// # Errors
    /// There is no copy that this person may see, or the opinion is invalid.
    #[boxed]
    pub async fn request_opinion(
        &self,
        author: &SpiffeId,
        about: RecordId,
        stance: Stance,
        text: Option<String>,
    ) -> Result<ApprovalRequest, AppError> {
        let RecordView::Received(copy) = self.reader.visible(author, about).await? else {
            return Err(Violations::one(
                "about",
                FieldProblem::OwnRecord.explained(format!("{about} is this member's own: opinions are its partners'")),
            )
            .into());
        };
        let marking = answer_marking(about, &copy.discover.marking);
        let document = Document::Opinion(Opinion { marking, about, stance, text });
        document.check()?;
        self.create_and_ask_share(author, document).await
    }
}
