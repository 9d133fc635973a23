//! The moment for which an approval is shown, and the text that its entry had then.

use comity_core::approvals::action::Action;
use comity_core::list::{DecidedBy, Entry, ListState, Publication, PublishedEvent};
use comity_core::records::proposal::Proposal;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, Timestamp, VersionId};
use comity_store::approvals::Approval;

use crate::approvals::Approvals;
use crate::approvals::view::ApprovalView;
use crate::error::{AppError, InternalError};
use crate::records::visibility::approval_basis::ApprovalBasis;

/// An action, or an item of a batch, at the moment for which it is shown.
#[derive(Clone, Copy)]
pub(super) struct ShownAction<'a> {
    pub(super) approval: &'a Approval,
    pub(super) action: &'a Action,
    /// The action of the approval: the same one, or the batch.
    pub(super) whole: &'a Action,
    pub(super) basis: &'a ApprovalBasis,
    /// When it was decided or expired. Until then it is shown with today's texts.
    pub(super) closed: Option<Timestamp>,
    /// The shown version of the proposal that it tables, if that has been read already.
    pub(super) draft: Option<&'a Proposal>,
}

impl<'a> ShownAction<'a> {
    pub(super) fn new(approval: &'a Approval, action: &'a Action, basis: &'a ApprovalBasis) -> Self {
        Self { approval, action, whole: action, basis, closed: basis.closed, draft: None }
    }

    pub(super) fn of(view: &'a ApprovalView) -> Self {
        Self::new(&view.approval, &view.action, &view.basis)
    }

    /// The decided version of a record, or the newest one while an approver can still decide.
    pub(super) fn version(self, record: RecordId) -> Option<VersionId> {
        if self.closed.is_some() { &self.basis.decided } else { &self.basis.newest }.get(&record).copied()
    }

    /// Whether each record is shown in the version that the action names.
    pub(super) fn is_as_requested(self) -> bool {
        self.action.versions().into_iter().all(|(record, version)| self.version(record) == Some(version))
    }

    /// The entry that it or its ballot is about.
    pub(super) fn entry(self, list: &ListState) -> Option<&Entry> {
        let about = self.action.about();
        list.entry(about.entry.as_ref().or_else(|| list.ballot(&about.ballot?)?.motion.entry())?)
    }

    /// The digest of that entry's text.
    pub(super) fn entry_text_digest(self, list: &ListState) -> Option<Hex32> {
        let entry = self.entry(list)?;
        let Some(closed) = self.closed else { return Some(entry.public_part) };
        let kept = if let Action::Set(set) = self.whole { set.entry_text(&entry.id) } else { self.approval.entry_text };
        kept.or_else(|| self.text_by_list_time(list, entry, closed))
    }

    /// Whether it shows an earlier text of an entry as the entry's, and not as the old side of an amendment.
    pub(super) fn has_earlier_entry_text(self, list: &ListState) -> bool {
        let about = self.action.about();
        about.entry.is_some_and(|entry| about.resource == entry.to_string())
            && self.entry(list).map(|entry| entry.public_part) != self.entry_text_digest(list)
    }

    /// For approvals that expired, or that a version before 0.5.0 stored. List time lags behind the clock, so the
    /// action's own amendment is recognised by its ballot or proposal.
    fn text_by_list_time(self, list: &ListState, entry: &Entry, closed: Timestamp) -> Option<Hex32> {
        let (about, mut text) = (self.action.about(), None);
        for leaf in &entry.history {
            let Publication { event, by, list_time } = Publication::from_bytes(list.publication(*leaf)?).ok()?;
            if let (PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. }, DecidedBy::Ballot(by)) = (event, by)
            {
                let proposal = list.ballot(&by.ballot).and_then(|ballot| ballot.proposal());
                let is_own = about.ballot == Some(by.ballot) || proposal.is_some_and(|it| about.records.contains(&it));
                if text.is_some() && (is_own || list_time > closed) {
                    break;
                }
                text = Some(by.public_part);
            }
        }
        text
    }
}

impl Approvals {
    /// Notes the text of the entry before a decision. A batch names its texts itself.
    pub(super) async fn keep_entry_text(&self, view: &ApprovalView) -> Result<(), AppError> {
        let Some(text) = self.agreed_list.consensus().read(|list| ShownAction::of(view).entry_text_digest(list)) else {
            return Ok(());
        };
        Ok(self.store.approvals().set_entry_text(&view.approval.id, text).await.map_err(InternalError::Store)?)
    }
}
