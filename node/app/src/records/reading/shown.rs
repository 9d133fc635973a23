//! The only way in which a record's document reaches a person.
//!
//! INVARIANT: only this file makes a [`ShownRecord`] or a [`ShownDocument`], and only after it has checked the person's
//! clearance and hidden the links to records that they may not know of. Their private fields let the compiler enforce
//! that. No other type with a stored document leaves this crate, which `direction::documents` tests.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;

use comity_core::approvals::action::Correction;
use comity_core::approvals::approval::RecordDetails;
use comity_core::list::BallotId;
use comity_core::records::document::{Document, LinkTarget, Title};
use comity_core::sharing::holder::{AfterRestore, Holder};
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::sharing::view::{ItemDocument, LinksView, Terms, ViewName};
use comity_core::values::canonical;
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::approvals::Approval;
use comity_store::records::{StoredRecord, StoredShare};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::reading::RecordReader;
use crate::records::view::{OwnRecord, ReceivedCopy, RecordStanding, RecordView};
use crate::records::waiting_document::waiting_document;

/// A record as one person may see it.
#[derive(Debug, Clone)]
pub struct ShownRecord {
    pub id: RecordId,
    pub version: VersionId,
    /// The base kind, if only its existence was released.
    pub kind: RecordKind,
    pub standing: RecordStanding,
    pub marking: Marking,
    /// In English. Empty if only its existence was released.
    pub title: String,
    pub title_code: Option<Title>,
    /// The record that it answers.
    pub about: Option<RecordId>,
    pub origin: Origin,
    content: ShownContent,
}

/// Whose record it is, with what is known only of such a record.
#[derive(Debug, Clone)]
pub enum Origin {
    Own(Box<OwnFacts>),
    Received(CopyFacts),
}

#[derive(Debug, Clone)]
pub struct OwnFacts {
    pub author: SpiffeId,
    pub created: Timestamp,
    pub updated: Timestamp,
    pub shares: BTreeMap<MemberId, StoredShare>,
    /// The terms of the shares that only their parties' reports show, after a restore. Empty in lists of records.
    pub lost_shares: BTreeMap<MemberId, ShareTerms>,
    /// The partners with which it is shared but that get nothing of it now.
    pub without_access: BTreeMap<MemberId, NoAccess>,
    /// The parties that have it, whether or not they would get it now.
    pub holders: Vec<Holder>,
    /// Whether a loss of this node's store may hide further holders. False in a list.
    pub may_have_more_holders: bool,
    /// The ballot, if it is a proposal that is tabled.
    pub ballot: Option<BallotId>,
    /// Whether an approver struck this version from a set.
    pub is_struck: bool,
    /// The batch from which this version was struck, if the reader may see that batch.
    pub struck_from: Option<String>,
    /// Whether a filter has left it out for its marking, which is not lower since.
    pub was_left_out: bool,
}

#[derive(Debug, Clone)]
pub struct CopyFacts {
    /// When this version came.
    pub received: Timestamp,
    pub terms: Option<Terms>,
}

#[derive(Debug, Clone)]
enum ShownContent {
    /// A list has no documents.
    LeftOut,
    Own(Box<ShownDocument>),
    Received(Vec<ItemDocument>),
}

/// The document of an own record as one person may see it.
#[derive(Debug, Clone)]
pub(crate) struct ShownDocument(Document);

impl Deref for ShownDocument {
    type Target = Document;

    fn deref(&self) -> &Document {
        &self.0
    }
}

impl ShownRecord {
    /// The JSON of an own record. `None` in a list.
    pub fn document_json(&self) -> Option<Vec<u8>> {
        self.own_document().map(Document::to_json)
    }

    /// The JSON of each view that a partner has released. None in a list.
    pub fn views(&self) -> Vec<(ViewName, &str)> {
        match &self.content {
            ShownContent::Received(documents) => documents.iter().map(|it| (it.view, it.text.as_str())).collect(),
            ShownContent::LeftOut | ShownContent::Own(_) => Vec::new(),
        }
    }

    /// How much of the record it has, in the words of the access log.
    pub fn view(&self) -> &'static str {
        let level = match &self.content {
            ShownContent::Own(_) => Some(ViewName::ReadSources.as_str()),
            ShownContent::Received(documents) => documents.iter().rev().find_map(|document| document.view.level()),
            ShownContent::LeftOut => (!self.title.is_empty()).then_some("title"),
        };
        level.unwrap_or(ViewName::Discover.as_str())
    }

    pub(crate) fn own_document(&self) -> Option<&Document> {
        match &self.content {
            ShownContent::Own(document) => Some(document),
            ShownContent::LeftOut | ShownContent::Received(_) => None,
        }
    }
}

impl RecordReader {
    /// A record with its document. One that the person may not see is not found.
    pub(crate) async fn show(&self, person: &SpiffeId, record: RecordView) -> Result<ShownRecord, AppError> {
        let not_found = AppError::NotFound(record.id().kind().as_str());
        self.show_all(person, vec![record]).await?.pop().ok_or(not_found)
    }

    /// Records with their documents, in the same order. Those that the person may not see are left out.
    pub(crate) async fn show_all(
        &self,
        person: &SpiffeId,
        records: Vec<RecordView>,
    ) -> Result<Vec<ShownRecord>, AppError> {
        let in_list = |record: RecordView| Some((self.show_in_list(person, &record)?, record));
        let (mut all, records): (Vec<ShownRecord>, Vec<RecordView>) = records.into_iter().filter_map(in_list).unzip();
        self.add_effects_of_loss(&mut all).await?;
        let links: Vec<LinkTarget> = records.iter().flat_map(RecordView::links).collect();
        let hidden = self.visibility.hidden_among(person, &links).await?;
        for (shown, record) in all.iter_mut().zip(records) {
            shown.content = match record {
                RecordView::Own(own) => ShownContent::Own(Box::new(without_links(own.row.document, &hidden))),
                RecordView::Received(copy) => ShownContent::Received(views_without_links(copy.documents, &hidden)?),
            };
        }
        Ok(all)
    }

    /// Adds to own records what a restore of this node's store has left in doubt.
    async fn add_effects_of_loss(&self, records: &mut [ShownRecord]) -> Result<(), AppError> {
        let own = records.iter_mut().filter_map(|record| match &mut record.origin {
            Origin::Own(facts) => Some((record.id, facts.as_mut())),
            Origin::Received(_) => None,
        });
        let own: Vec<(RecordId, &mut OwnFacts)> = own.collect();
        let Some(earliest) = own.iter().map(|(_, facts)| facts.created).min() else { return Ok(()) };
        let loss = self.loss_that_hides_holders(earliest).await?;
        let ids: Vec<RecordId> = own.iter().map(|(id, _)| *id).collect();
        let reported = self.store.records().with_reported_copies(&ids).await.map_err(InternalError::Store)?;
        for (id, facts) in own {
            facts.may_have_more_holders = loss.is_some_and(|loss| facts.created <= loss);
            if !reported.contains(&id) {
                continue;
            }
            let is_in_force = |share: &StoredShare| share.until.is_none_or(|until| until > comity_system::now());
            for (party, situation, terms) in self.policies.lost_shares_of(id).await? {
                // A lost share beside one in force has extended that.
                if situation == AfterRestore::LostShare || !facts.shares.get(&party).is_some_and(is_in_force) {
                    facts.shares.remove(&party);
                    facts.lost_shares.insert(party, terms);
                }
            }
        }
        Ok(())
    }

    /// Whether any party has ever received a version of a record that the person may see.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn was_released(&self, record: &ShownRecord) -> Result<bool, AppError> {
        Ok(!self.store.outbox().ever_received(record.id).await.map_err(InternalError::Store)?.is_empty())
    }

    /// A record without its document. `None` if the person may not see it.
    pub(crate) fn show_in_list(&self, person: &SpiffeId, record: &RecordView) -> Option<ShownRecord> {
        if !self.visibility.may_see_view(person, record) {
            return None;
        }
        Some(ShownRecord {
            id: record.id(),
            version: record.version(),
            kind: record.kind(),
            standing: record.standing(),
            marking: record.marking().clone(),
            title: record.title(),
            title_code: record.title_code(),
            about: record.about(),
            origin: match record {
                RecordView::Own(own) => Origin::Own(Box::new(own_facts(own))),
                RecordView::Received(copy) => Origin::Received(copy_facts(copy)),
            },
            content: ShownContent::LeftOut,
        })
    }

    /// The present document of an own record. One that the person may not see is not found.
    pub(crate) async fn show_document(&self, person: &SpiffeId, row: StoredRecord) -> Result<ShownDocument, AppError> {
        if !self.visibility.may_see_own(person, &row) {
            return Err(AppError::NotFound(row.id.kind().as_str()));
        }
        self.without_hidden_links(person, row.document).await
    }

    /// Any version of an own record. `None` if it is deleted, or if the person is not cleared for that version.
    pub(crate) async fn show_version(
        &self,
        person: &SpiffeId,
        id: RecordId,
        version: VersionId,
    ) -> Result<Option<ShownDocument>, AppError> {
        let stored = self.store.records().version(id, version).await.map_err(InternalError::Store)?;
        let Some(document) = stored else { return Ok(None) };
        // A national wording has the meaning of the day on which it was written.
        let history = self.visibility.marking_history(id).await?;
        let written = history.iter().find(|it| it.version == version).map_or_else(comity_system::now, |it| it.since);
        if !self.policies.is_cleared(person, id.originator(), document.marking(), written) {
            return Ok(None);
        }
        self.without_hidden_links(person, document).await.map(Some)
    }

    /// The text of a correction that was not carried out. `None` if the record is erased, or if the person is not cleared
    /// for the version that it replaces, whose marking it has.
    pub(crate) async fn show_waiting(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        correction: &Correction,
    ) -> Result<Option<ShownDocument>, AppError> {
        let Some(document) = waiting_document(approval)? else { return Ok(None) };
        if self.show_version(person, correction.record, correction.replaces).await?.is_none() {
            return Ok(None);
        }
        self.without_hidden_links(person, document).await.map(Some)
    }

    /// The version that an approval is about, of an own record or a partner's. `None` if it is deleted, only retained,
    /// or hidden from the person.
    pub(crate) async fn show_in_approval(
        &self,
        person: &SpiffeId,
        id: RecordId,
        version: VersionId,
    ) -> Result<Option<RecordDetails>, AppError> {
        if let Some(document) = self.show_version(person, id, version).await? {
            return record_details(id, document.kind(), &document.to_json()).map(Some);
        }
        match self.visible(person, id).await {
            // The body of a copy has no links: they are a view of their own.
            Ok(RecordView::Received(copy)) if copy.discover.version == version => {
                record_details(id, copy.kind(), &canonical::to_vec(&copy.body)).map(Some)
            }
            Ok(_) | Err(AppError::NotFound(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    async fn without_hidden_links(&self, person: &SpiffeId, document: Document) -> Result<ShownDocument, AppError> {
        let hidden = self.visibility.hidden_among(person, document.links()).await?;
        Ok(without_links(document, &hidden))
    }
}

fn without_links(mut document: Document, hidden: &BTreeSet<LinkTarget>) -> ShownDocument {
    if let Document::Evidence(evidence) = &mut document {
        evidence.links.retain(|link| !hidden.contains(link));
    }
    ShownDocument(document)
}

fn views_without_links(
    mut views: Vec<ItemDocument>,
    hidden: &BTreeSet<LinkTarget>,
) -> Result<Vec<ItemDocument>, AppError> {
    let Some(place) = views.iter().position(|it| it.view == ViewName::Links) else { return Ok(views) };
    let received = views.remove(place);
    let mut view: LinksView = canonical::from_slice(received.text.as_bytes()).map_err(corrupt_links)?;
    view.links.retain(|link| !hidden.contains(link));
    // INVARIANT: a record without links has no such view, so an empty one would tell of a hidden link.
    if !view.links.is_empty() {
        let text = String::from_utf8(canonical::to_vec(&view)).map_err(corrupt_links)?;
        views.insert(place, ItemDocument { text, ..received });
    }
    Ok(views)
}

fn own_facts(own: &OwnRecord) -> OwnFacts {
    OwnFacts {
        author: own.row.author.clone(),
        created: own.row.created,
        updated: own.row.updated,
        shares: own.row.shares.clone(),
        lost_shares: BTreeMap::new(),
        without_access: own.without_access.clone(),
        holders: own.holders.clone(),
        may_have_more_holders: false,
        ballot: own.ballot,
        is_struck: own.is_struck,
        struck_from: own.struck_from.clone(),
        was_left_out: own.was_left_out,
    }
}

fn copy_facts(copy: &ReceivedCopy) -> CopyFacts {
    CopyFacts { received: copy.received, terms: copy.discover.terms.clone() }
}

pub(crate) fn record_details(id: RecordId, kind: RecordKind, json: &[u8]) -> Result<RecordDetails, AppError> {
    let document = serde_json::from_slice(json)
        .map_err(|error| InternalError::Corrupt { what: "document", problem: error.to_string() })?;
    Ok(RecordDetails { id, kind, document })
}

fn corrupt_links(error: impl ToString) -> InternalError {
    InternalError::Corrupt { what: "links of a copy", problem: error.to_string() }
}
