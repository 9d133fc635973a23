//! What the authors of a record are warned of when they save or open it.

use std::collections::BTreeMap;

use comity_core::approvals::approval::CautionCode;
use comity_core::official::same_subject::SuppressionList;
use comity_core::records::document::{Document, ReadBody};
use comity_core::records::proposal::PublicPart;
use comity_core::sharing::view::{ReadView, ViewName};
use comity_core::values::canonical;
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_store::approvals::Approval;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::cautions::RecordCautions;
use crate::records::reading::shown::ShownRecord;
use crate::records::waiting_document::waiting_document;

impl RecordCautions {
    /// The cautions from comparing an own record with the list, and those of its lost versions. A partner's record
    /// has none.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn cautions(&self, record: &ShownRecord) -> Result<Vec<CautionCode>, AppError> {
        let Some(document) = record.own_document() else { return self.cautions_of_copy(record).await };
        let mut found = self.cautions_of_document(record.id, document).await?;
        found.extend(self.lost_versions(&[record.id]).await?);
        let last_copies = self.policies.last_copies(&[record.id]).await?.into_iter();
        found.extend(last_copies.map(|(record, party)| CautionCode::LastCopy { record, party, is_ended: false }));
        Ok(found)
    }

    /// Warns of a partner's proposal that seems to be about an annulled subject.
    async fn cautions_of_copy(&self, record: &ShownRecord) -> Result<Vec<CautionCode>, AppError> {
        let read = record.views().into_iter().find(|(view, _)| *view == ViewName::Read);
        let read = read.and_then(|(_, text)| canonical::from_slice::<ReadView>(text.as_bytes()).ok());
        let Some(ReadBody::Proposal(proposal)) = read.map(|read| read.body) else { return Ok(Vec::new()) };
        let suppressed = self.agreed_list.suppression_list().await?;
        Ok(self.caution_of_annulled_subject(&suppressed, record.id, &proposal.subject).into_iter().collect())
    }

    /// Warns of an own proposal that seems to be about an annulled subject. An amendment lists nobody anew.
    async fn caution_of_relisting(
        &self,
        suppressed: &SuppressionList,
        id: RecordId,
        document: &Document,
    ) -> Result<Option<CautionCode>, AppError> {
        let Document::Proposal(proposal) = document else { return Ok(None) };
        let Some(caution) = self.caution_of_annulled_subject(suppressed, id, &proposal.subject) else {
            return Ok(None);
        };
        Ok(self.editor.amended(id).await?.is_none().then_some(caution))
    }

    /// The annulled entries that the records of a share are about, as far as the reader may know, and the
    /// translations that may still say what was taken out of a statement.
    pub(crate) async fn cautions_of_share(
        &self,
        reader: &SpiffeId,
        mut records: Vec<RecordId>,
    ) -> Result<Vec<CautionCode>, AppError> {
        let annulled = self.cautions_of_annulments(reader, &records).await?.into_iter();
        records.retain(|id| id.kind() == RecordKind::Proposal);
        let of_texts = self.cautions_of_texts(&records).await?.into_values().flatten();
        Ok(annulled.chain(of_texts.filter(|it| matches!(it, CautionCode::OutdatedTranslation { .. }))).collect())
    }

    /// The cautions about the text that waits in a correction, and about the annulled entries that its record concerns.
    pub(crate) async fn cautions_of_correction(
        &self,
        reader: &SpiffeId,
        approval: &Approval,
        record: RecordId,
    ) -> Result<Vec<CautionCode>, AppError> {
        let mut found = self.cautions_of_annulments(reader, &[record]).await?;
        if let Some(document) = waiting_document(approval)? {
            found.extend(self.cautions_of_document(record, &document).await?);
        }
        Ok(found)
    }

    async fn cautions_of_document(&self, id: RecordId, document: &Document) -> Result<Vec<CautionCode>, AppError> {
        let mut found = self.notes.cautions_of_links(id, document).await?;
        found.extend(self.cautions_of_text(id, document).await?);
        found.extend(self.caution_of_relisting(&self.agreed_list.suppression_list().await?, id, document).await?);
        if let Document::Proposal(proposal) = document
            && !proposal.incidents.is_empty()
            && self.agreed_list.ensure_holds_list().is_ok()
        {
            let amends = self.editor.amended(id).await?;
            found.extend(self.agreed_list.attacks().await?.other_spellings(&proposal.incidents, amends.as_ref()));
        }
        Ok(found)
    }

    /// For each of these drafts that were saved together, the cautions of its text and of its lost version.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn cautions_of_saved(&self, ids: &[RecordId]) -> Result<BTreeMap<RecordId, Vec<CautionCode>>, AppError> {
        let mut found = self.cautions_of_texts(ids).await?;
        let suppressed = self.agreed_list.suppression_list().await?;
        let compared = if suppressed.key().is_some() { ids } else { &[] };
        for step in compared.chunks(ROWS_PER_PAGE) {
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                let caution = self.caution_of_relisting(&suppressed, row.id, &row.document).await?;
                found.entry(row.id).or_default().extend(caution);
            }
        }
        for caution in self.lost_versions(ids).await? {
            if let CautionCode::LostVersion { record, .. } = caution {
                found.entry(record).or_default().push(caution);
            }
        }
        Ok(found)
    }

    /// For each of these own records, whether its text needs newer rules or has outdated translations.
    pub(crate) async fn cautions_of_texts(
        &self,
        ids: &[RecordId],
    ) -> Result<BTreeMap<RecordId, Vec<CautionCode>>, AppError> {
        let mut found = BTreeMap::new();
        for step in ids.chunks(ROWS_PER_PAGE) {
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                found.insert(row.id, self.cautions_of_text(row.id, &row.document).await?);
            }
        }
        Ok(found)
    }

    async fn cautions_of_text(&self, id: RecordId, document: &Document) -> Result<Vec<CautionCode>, AppError> {
        let Document::Proposal(proposal) = document else { return Ok(Vec::new()) };
        let part = proposal.public_part();
        let records = self.store.records();
        let mut earlier = Vec::new();
        if !part.translations.is_empty() {
            for it in records.versions(id).await.map_err(InternalError::Store)?.iter().rev() {
                let document = records.version(id, it.version).await.map_err(InternalError::Store)?;
                if let Some(Document::Proposal(before)) = document {
                    earlier.push(before.public_part());
                }
            }
            let entry = self.editor.amended(id).await?;
            if let Some(text) = self.consensus.read(|list| Some(list.entry(entry.as_ref()?)?.public_part)) {
                earlier.extend(PublicPart::from_json(&self.agreed_list.public_bytes(text).await?));
            }
        }
        let mut found = part.outdated_translations(&earlier);
        found.extend(self.lacking_rules(&part).map(|needed| CautionCode::NeedsRules { needed }));
        Ok(found)
    }

    /// The version of the rules that a text needs, unless that is in force or this node has no list.
    pub(crate) fn lacking_rules(&self, part: &PublicPart) -> Option<u32> {
        let needed = part.document_version().declared()?.needs_rules();
        (!self.consensus.observes() && needed > self.consensus.read(|list| list.rules_version())).then_some(needed)
    }
}
