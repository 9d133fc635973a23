//! Creates and replaces many proposals in one transaction.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;

use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::records::document::Document;
use comity_core::records::proposal::Proposal;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, VersionId, Violations};
use comity_store::StoreError;
use comity_store::approvals::request_id::{OF_KEY, RequestId, RequestKind};
use comity_store::records::{NewRecord, Revision};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::annulled::Amends;
use crate::records::drafting::RecordEditor;
use crate::records::ensure_not_taken_back;
use crate::records::notes::stored::Base;

/// How often a draft can be withdrawn and created again for one key.
const DRAFTS_OF_KEY_MAX: usize = 100;

/// A proposal to store, as JSON.
#[derive(Debug, Clone)]
pub struct DraftWrite {
    pub target: DraftTarget,
    pub document: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DraftTarget {
    /// A new draft, unless the author has one for this key. An amendment names its entry, and the SHA-256 of the text
    /// from which it was made.
    New { key: String, amends: Option<(EntryId, Hex32)> },
    /// The next version after this one. It keeps the assessment and the sources, unless `is_whole`.
    After { id: RecordId, version: VersionId, is_whole: bool },
}

/// The result for one draft.
#[derive(Debug)]
pub enum DraftWritten {
    /// The draft is valid, but was not stored.
    Valid,
    Stored {
        id: RecordId,
        version: VersionId,
    },
    /// This draft was created for the key before.
    Existing(RecordId),
    /// This draft was created for the key, and was erased.
    Erased(RecordId),
    Refused(AppError),
}

enum CheckedDraft {
    /// A new draft. An amendment comes with the present text of its entry.
    New(Box<NewRecord>, Option<Base>),
    Revised(Box<(RecordId, VersionId, Revision)>),
    Existing(RecordId),
    Erased(RecordId),
}

impl RecordEditor {
    /// Checks each draft as the call for one does. Stores all of them, unless one is refused or `is_check_only`. Returns the result of
    /// each, and whether they were stored.
    ///
    /// # Errors
    /// There are too many, one was changed by somebody else during this call, or the store failed. Nothing is stored then.
    #[boxed]
    pub async fn save_drafts(
        &self,
        author: &SpiffeId,
        drafts: Vec<DraftWrite>,
        is_check_only: bool,
    ) -> Result<(Vec<DraftWritten>, bool), AppError> {
        if drafts.len() > Proposal::MAX_DRAFTS {
            return Err(Violations::one("drafts", FieldProblem::TooMany { max: Proposal::MAX_DRAFTS }).into());
        }
        let (mut checked, mut keys, mut ids) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        let of_erased = self.store.eraser().authors_of_erased().await.map_err(InternalError::Store)?;
        for DraftWrite { target, document } in &drafts {
            let result = match target {
                DraftTarget::New { key, amends } if keys.insert(key) => {
                    self.check_new(author, (key, &of_erased), amends.as_ref(), document).await
                }
                DraftTarget::After { id, version, is_whole } if ids.insert(id) => {
                    self.check_revision(author, *id, *version, *is_whole, document).await
                }
                _ => Err(Violations::one("drafts", FieldProblem::invalid("an earlier item is the same draft")).into()),
            };
            match result {
                Err(error @ AppError::Internal(_)) => return Err(error),
                result => checked.push(result),
            }
        }
        let is_stored = !is_check_only && checked.iter().all(Result::is_ok);
        let (mut new, mut revised, mut results) = (Vec::new(), Vec::new(), Vec::new());
        let mut bases = Vec::new();
        for result in checked {
            results.push(match result {
                Err(error) => DraftWritten::Refused(error),
                Ok(CheckedDraft::Existing(id)) => DraftWritten::Existing(id),
                Ok(CheckedDraft::Erased(id)) => DraftWritten::Erased(id),
                Ok(_) if !is_stored => DraftWritten::Valid,
                Ok(CheckedDraft::New(record, base)) => {
                    bases.extend(base.map(|base| (record.id, base)));
                    let stored = DraftWritten::Stored { id: record.id, version: record.version };
                    new.push(*record);
                    stored
                }
                Ok(CheckedDraft::Revised(revision)) => {
                    let stored = DraftWritten::Stored { id: revision.0, version: revision.2.version };
                    revised.push(*revision);
                    stored
                }
            });
        }
        if is_stored {
            // INVARIANT: the notes come first, so that no amendment is stored as a new listing.
            let amended = bases.iter().map(|(id, base)| (*id, Amends { entry: base.entry.clone() })).collect();
            self.notes.add_notes(author, amended).await?;
            self.notes.add_notes(author, bases).await?;
            let versions = self.store.records().save_all(new, revised).await?;
            // An unchanged draft keeps its version.
            for result in &mut results {
                if let DraftWritten::Stored { id, version } = result {
                    *version = versions.get(id).copied().unwrap_or(*version);
                }
            }
        }
        Ok((results, is_stored))
    }

    /// INVARIANT: an amendment that was made from an earlier text is not stored as one of the present text.
    async fn unchanged_base(&self, entry: &EntryId, text_sha256: Hex32) -> Result<Base, AppError> {
        let text = self.consensus.read(|list| Some(list.entry(entry).filter(|it| it.is_listed())?.public_part));
        let missing = || Violations::one("amendment.entry", FieldProblem::NotListed { entry: entry.to_string() });
        let text = text.ok_or_else(missing)?;
        let texts = self.consensus.public_texts(&[text]).await.map_err(InternalError::List)?;
        if texts.get(&text).is_none_or(|present| comity_core::sha256(&present.bytes) != text_sha256.0) {
            let problem = format!("{entry} was amended just now: repeat the command");
            return Err(AppError::Conflict { reason: Reason::VersionChanged, problem });
        }
        Ok(Base { entry: entry.clone(), text })
    }

    /// The drafts that a person has created for a key, oldest first, each with whether it is erased.
    async fn drafts_of_key(&self, author: &SpiffeId, key: &str) -> Result<Vec<(RecordId, bool)>, StoreError> {
        let (calls, mut drafts) = (self.store.answered_calls(), Vec::new());
        while let Some(before) = calls.find(author, RequestKind::Record, &request_text(drafts.len(), key)).await? {
            let id = std::str::from_utf8(&before.answer).ok().and_then(|id| id.parse().ok());
            let id = id.ok_or(StoreError::Corrupt { column: "answer" })?;
            drafts.push((id, self.store.eraser().is_erased(id).await?));
        }
        Ok(drafts)
    }

    /// `of_erased` are the authors of erased proposals. Their keys count for colleagues who are cleared for those, too.
    async fn check_new(
        &self,
        author: &SpiffeId,
        (key, of_erased): (&str, &[SpiffeId]),
        amends: Option<&(EntryId, Hex32)>,
        document: &[u8],
    ) -> Result<CheckedDraft, AppError> {
        let base = match amends {
            Some((entry, text_sha256)) => Some(self.unchanged_base(entry, *text_sha256).await?),
            None => None,
        };
        let document = self.check_document(author, RecordKind::Proposal, document).await?;
        let drafts = self.drafts_of_key(author, key).await.map_err(InternalError::Store)?;
        for &(id, _) in drafts.iter().filter(|(_, is_erased)| !is_erased) {
            let row = self.visibility.own_row(author, id).await?;
            // INVARIANT: the caller goes on to table an amendment as the text that it sent, so an edited one is not it.
            let is_edited = base.is_some() && row.document.read_body() != document.read_body();
            if !is_edited && ensure_not_taken_back(&row).is_ok() {
                return Ok(CheckedDraft::Existing(id));
            }
        }
        for other in of_erased {
            for (id, is_erased) in self.drafts_of_key(other, key).await.map_err(InternalError::Store)? {
                if is_erased && self.visibility.may_know(author, id).await? {
                    return Ok(CheckedDraft::Erased(id));
                }
            }
        }
        if drafts.len() >= DRAFTS_OF_KEY_MAX {
            let problem = format!("{DRAFTS_OF_KEY_MAX} drafts of this key were withdrawn");
            return Err(Violations::one("key", FieldProblem::invalid(problem)).into());
        }
        let request_id = Some(RequestId::of_document(request_text(drafts.len(), key), &document));
        Ok(CheckedDraft::New(Box::new(NewRecord { request_id, ..self.new_record(author, document)? }), base))
    }

    async fn check_revision(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: VersionId,
        is_whole: bool,
        document: &[u8],
    ) -> Result<CheckedDraft, AppError> {
        let before = self.visibility.own_row(author, id).await?;
        let Document::Proposal(old) = &before.document else {
            return Err(AppError::NotFound(id.kind().as_str()));
        };
        before.expect_revisable(expected)?;
        let mut proposal = Proposal::from_json(document)?;
        if !is_whole {
            if proposal.assessment.is_some() || !proposal.sources.is_empty() {
                let problem =
                    FieldProblem::NotAllowed.explained("the assessment and the sources cannot be changed here");
                return Err(Violations::one("document", problem).into());
            }
            (proposal.assessment, proposal.sources) = (old.assessment.clone(), old.sources.clone());
        }
        let whole = comity_core::values::canonical::to_vec(&proposal);
        let document = self.check_document(author, RecordKind::Proposal, &whole).await?;
        let document = self.stored_if_unchanged(&before.document, document).await;
        before.expect_no_share_ends(&document, comity_system::now())?;
        let NewRecord { version, document, author, at, salts, .. } = self.new_record(author, document)?;
        Ok(CheckedDraft::Revised(Box::new((id, expected, Revision { version, document, author, at, salts }))))
    }
}

/// The request id under which a key's draft with this number is stored.
fn request_text(number: usize, key: &str) -> String {
    format!("{OF_KEY}{number}/{key}")
}

#[cfg(test)]
mod tests;
