//! Access checks for this member's people. Every answer that shows, names, counts or depends on a record uses them.

use std::collections::BTreeSet;

use comity_core::records::document::{Document, LinkTarget};
use comity_core::sharing::release::{RecordHeader, ReleaseLevel};
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_policy::CopyConditions;
use comity_store::recalls::ReceivedRecall;
use comity_store::records::StoredRecord;
use comity_store::records::markings::MarkedVersion;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::plan::record_changed_error;
use crate::records::view::{ReceivedCopy, RecordView};
use crate::records::visibility::RecordVisibility;

impl RecordVisibility {
    /// INVARIANT: the originator's restrictions apply to this node's people even while the originator cannot be
    /// reached.
    pub(crate) fn may_see_copy(&self, person: &SpiffeId, copy: &ReceivedCopy) -> bool {
        let header = RecordHeader::new(copy.record, copy.discover.marking.clone());
        let header = RecordHeader {
            tier: self.policies.equivalences.tier(header.originator, &header.marking, copy.received),
            ..header
        };
        let held = CopyConditions { for_us: copy.discover.is_for(self.members.member()), until: copy.discover.until() };
        self.policies.may_see(person, ReleaseLevel::Read, &header, Some(held))
    }

    pub(crate) fn may_see_own(&self, person: &SpiffeId, row: &StoredRecord) -> bool {
        self.may_see_own_version(person, row.id, row.document.marking(), row.written)
    }

    pub(crate) fn may_see_own_version(
        &self,
        person: &SpiffeId,
        id: RecordId,
        marking: &Marking,
        since: Timestamp,
    ) -> bool {
        self.policies.may_see(
            person,
            ReleaseLevel::ReadSources,
            &self.policies.header_of_version(id, marking, since),
            None,
        )
    }

    pub(crate) fn may_see_view(&self, person: &SpiffeId, record: &RecordView) -> bool {
        match record {
            RecordView::Own(own) => self.may_see_own(person, &own.row),
            RecordView::Received(copy) => self.may_see_copy(person, copy),
        }
    }

    /// An own record that this person may see.
    pub(crate) async fn own_row(&self, person: &SpiffeId, id: RecordId) -> Result<StoredRecord, AppError> {
        let row = match self.store.records().get(id).await {
            Err(error) if error.is_damage() && !self.may_know(person, id).await? => None,
            row => row.map_err(InternalError::Store)?,
        };
        row.filter(|row| self.may_see_own(person, row)).ok_or(AppError::NotFound(id.kind().as_str()))
    }

    /// Whether a person may learn that a record exists or existed: this member's, a partner's, or a partner's recall.
    ///
    /// INVARIANT: anything about a record is shown, named or counted only for people cleared for it, even after its
    /// content is gone.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn may_know(&self, person: &SpiffeId, record: RecordId) -> Result<bool, AppError> {
        Ok(self.is_cleared_for(person, record).await?.unwrap_or(false))
    }

    /// As [`Self::may_know`], for a record that is known to have existed. Without a marking it counts as lost.
    pub(crate) async fn may_know_existing(&self, person: &SpiffeId, record: RecordId) -> Result<bool, AppError> {
        Ok(self.is_cleared_for(person, record).await?.unwrap_or_else(|| self.may_see_lost(person)))
    }

    /// Decides by a record's last marking. `None` if this node knows nothing of the record.
    async fn is_cleared_for(&self, person: &SpiffeId, record: RecordId) -> Result<Option<bool>, AppError> {
        self.is_cleared_by(person, record, &self.marking_history(record).await?).await
    }

    async fn is_cleared_by(
        &self,
        person: &SpiffeId,
        record: RecordId,
        history: &[MarkedVersion],
    ) -> Result<Option<bool>, AppError> {
        if let Some(last) = history.last() {
            return Ok(Some(self.policies.is_cleared(person, record.originator(), &last.marking, last.since)));
        }
        let recalled = self.store.received_recalls().list(Some(record), 1).await.map_err(InternalError::Store)?;
        let Some(recall) = recalled.first() else { return Ok(None) };
        self.may_know_recall(person, recall).await.map(Some)
    }

    /// Whether a person may learn of a recall that reached this node. Whoever is cleared for any version of the copy
    /// may have printed it.
    pub(crate) async fn may_know_recall(&self, person: &SpiffeId, recall: &ReceivedRecall) -> Result<bool, AppError> {
        Ok(!self.known_recalls(person, vec![recall.clone()]).await?.is_empty())
    }

    /// Those of these recalls for which [`Self::may_know_recall`] holds.
    pub(crate) async fn known_recalls(
        &self,
        person: &SpiffeId,
        mut recalls: Vec<ReceivedRecall>,
    ) -> Result<Vec<ReceivedRecall>, AppError> {
        let records: Vec<RecordId> = recalls.iter().map(|recall| recall.record).collect();
        let histories = self.store.markings().histories(&records).await.map_err(InternalError::Store)?;
        recalls.retain(|recall| {
            let history = histories.get(&recall.record).into_iter().flatten();
            let mut markings = Vec::from_iter(history.map(|it| (&it.marking, it.since)));
            markings.extend(recall.marking.as_ref().map(|marking| (marking, recall.received)));
            if markings.is_empty() {
                return self.may_see_lost(person);
            }
            markings.into_iter().any(|(marking, at)| self.policies.is_cleared(person, recall.origin, marking, at))
        });
        Ok(recalls)
    }

    /// The newest version of a record for which a person is cleared, whether or not it is still stored.
    pub(crate) async fn newest_version_for(
        &self,
        person: &SpiffeId,
        record: RecordId,
    ) -> Result<Option<VersionId>, AppError> {
        let history = self.marking_history(record).await?;
        Ok(self.cleared_versions(person, record, &history).last().map(|it| it.version))
    }

    /// When the first version of a record was written or received that a person is cleared for.
    pub(crate) async fn first_known(&self, person: &SpiffeId, record: RecordId) -> Result<Option<Timestamp>, AppError> {
        let history = self.marking_history(record).await?;
        Ok(self.cleared_versions(person, record, &history).first().map(|version| version.since))
    }

    pub(super) fn cleared_versions<'a>(
        &self,
        person: &SpiffeId,
        record: RecordId,
        history: &'a [MarkedVersion],
    ) -> Vec<&'a MarkedVersion> {
        let is_cleared =
            |it: &&MarkedVersion| self.policies.is_cleared(person, record.originator(), &it.marking, it.since);
        history.iter().filter(is_cleared).collect()
    }

    pub(crate) async fn marking_history(&self, record: RecordId) -> Result<Vec<MarkedVersion>, AppError> {
        let mut histories = self.store.markings().histories(&[record]).await.map_err(InternalError::Store)?;
        Ok(histories.remove(&record).unwrap_or_default())
    }

    /// Copies links that were hidden from the author into the new version: the author cannot have meant to remove them.
    pub(crate) async fn keep_hidden_links(
        &self,
        author: &SpiffeId,
        before: &Document,
        document: &mut Document,
    ) -> Result<(), AppError> {
        let hidden = self.hidden_among(author, before.links()).await?;
        if let Document::Evidence(evidence) = document {
            let lacking: Vec<LinkTarget> = hidden.into_iter().filter(|link| !evidence.links.contains(link)).collect();
            evidence.links.extend(lacking);
        }
        Ok(())
    }

    /// INVARIANT: a link to an unknown record is hidden like one to a denied record.
    pub(crate) async fn hidden_among(
        &self,
        person: &SpiffeId,
        links: &[LinkTarget],
    ) -> Result<BTreeSet<LinkTarget>, AppError> {
        let linked = links.iter().filter_map(|link| if let LinkTarget::Record(id) = link { Some(*id) } else { None });
        let mut records: BTreeSet<RecordId> = linked.collect();
        // The examples have an id of zeros. No record gets it, and people must be able to replace it.
        records.retain(|record| *record != RecordId::new(record.originator(), record.kind(), [0; 10]));
        let records: Vec<RecordId> = records.into_iter().collect();
        let histories = self.store.markings().histories(&records).await.map_err(InternalError::Store)?;
        let mut hidden = BTreeSet::new();
        for record in records {
            // A partner's ballot shows that its proposal exists, whether or not this node has a copy.
            let is_tabled = record.originator() != self.members.member()
                && self.consensus.read(|list| list.ballot_of(record).is_some());
            let history = histories.get(&record).map(Vec::as_slice).unwrap_or_default();
            let is_known = (is_tabled && self.may_see_lost(person))
                || self.is_cleared_by(person, record, history).await?.unwrap_or(false);
            if !is_known {
                hidden.insert(LinkTarget::Record(record));
            }
        }
        Ok(hidden)
    }

    /// The marking assumed for a lost record: the highest tier that this node is accredited for.
    pub(crate) fn marking_of_lost(&self) -> Marking {
        Marking::originator_only(self.members.roster_row().ceiling)
    }

    /// Whether a person may see and recall records whose marking is lost.
    pub(crate) fn may_see_lost(&self, person: &SpiffeId) -> bool {
        let any = RecordId::new(self.members.member(), RecordKind::Recall, [0; 10]);
        self.policies.may_see(person, ReleaseLevel::ReadSources, &RecordHeader::new(any, self.marking_of_lost()), None)
    }

    /// The record in the version that the caller looked at.
    pub(crate) async fn current(
        &self,
        person: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
    ) -> Result<StoredRecord, AppError> {
        let row = self.own_row(person, id).await?;
        if expected.is_some_and(|expected| expected != row.version) {
            return Err(record_changed_error(id));
        }
        Ok(row)
    }
}
