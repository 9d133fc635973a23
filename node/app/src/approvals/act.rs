//! Describes an action in separate fields, so that a client can show it in any language.

use comity_core::RecordId;
use comity_core::approvals::action::{Act, Action, RecallAction};
use comity_core::list::entry_of_proposal;
use comity_core::records::document::{Document, Purpose};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::Hex32;

use crate::approvals::Approvals;
use crate::approvals::annulled::is_about_annulled;
use crate::approvals::shown::ShownAction;
use crate::error::{AppError, InternalError};

impl Approvals {
    /// The fields that describe an action, including the names in its summary.
    pub(super) async fn act(&self, shown: ShownAction<'_>) -> Result<Act, AppError> {
        let (action, about) = (shown.action, shown.action.about());
        let records = if let Action::Set(set) = action { set.items().len() } else { about.records.len() };
        let entry = about.entry.clone();
        let mut act = Act { entry, records, ..action.act() };
        let list = self.agreed_list.consensus();
        let ballot = about.ballot.and_then(|id| {
            list.read(|list| list.ballot(&id).map(|ballot| (ballot.motion.clone(), ballot.public_part)))
        });
        if let Some((motion, text)) = ballot {
            act.subject = self.subject_of_text(text).await?;
            act.motion = Some(motion);
        }
        let text = list.read(|list| shown.entry_text_digest(list));
        if let (true, Some(text)) = (act.subject.is_empty(), text) {
            act.subject = self.subject_of_text(text).await?;
        }
        // A partner's record is not among the own ones, so its title stays empty.
        if let Some(record) = action.named_record()
            && let Some(version) = shown.version(record)
            && let Some(document) = self.store.records().version(record, version).await.map_err(InternalError::Store)?
        {
            if act.subject.is_empty() {
                act.subject = document.title();
                act.title = Some(document.title_code());
            }
            match &document {
                Document::Request(request) => act.intended_use = Purpose::from_text(&request.purpose).intended_use,
                Document::DelistingRequest(request) => self.name_entry(&mut act, request.about).await?,
                Document::DelistingRefusal(refusal) => self.name_entry(&mut act, refusal.about).await?,
                _ => {}
            }
        }
        // People know the record's id from their printouts, and not that of its recall.
        if let Action::Recall(RecallAction::CannotComply { recall, .. }) = action {
            let found = self.store.received_recalls().list(Some(*recall), 1).await.map_err(InternalError::Store)?;
            act.subject = found.first().map(|found| found.record.to_string()).unwrap_or_default();
        }
        if list.read(|list| is_about_annulled(list, action)) {
            (act.subject, act.title) = (String::new(), None);
        }
        Ok(act)
    }

    /// A request for delisting and its refusal are about the subject of an entry, which their titles do not name.
    async fn name_entry(&self, act: &mut Act, proposal: RecordId) -> Result<(), AppError> {
        let found = self.agreed_list.consensus().read(|list| {
            let entry = list.entry(entry_of_proposal(list, proposal)?)?;
            // INVARIANT: an annulled entry has no name, even before its text is erased.
            Some((entry.id.clone(), (!list.is_annulled(&entry.id)).then_some(entry.public_part)))
        });
        let (entry, text) = found.unzip();
        act.entry = entry;
        act.subject = match text.flatten() {
            Some(text) => self.subject_of_text(text).await?,
            None => String::new(),
        };
        Ok(())
    }

    async fn subject_of_text(&self, digest: Hex32) -> Result<String, AppError> {
        let text = self.agreed_list.public_bytes(digest).await?;
        Ok(PublicPart::from_json(&text).map(|part| part.subject.primary_name().to_owned()).unwrap_or_default())
    }
}
