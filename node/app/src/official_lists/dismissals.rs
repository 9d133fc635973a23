//! Which dismissals of gaps still count.
//!
//! INVARIANT: a dismissal covers what was seen. It lapses if the gap's cause was imported later.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::official::designation::Designation;
use comity_core::official::gaps::{Gap, GapId, GapKind, Remedy};
use comity_core::subjects::subject::SourceRecord;
use comity_core::{SpiffeId, Timestamp};
use comity_store::notes::NoteKind;
use comity_store::notes::gap_notes::GapNote;

use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::notes::parse_note;
use crate::official_lists::subjects::Subjects;

/// The dismissal of a gap that counts, unless it has lapsed.
pub(super) struct Dismissal {
    /// Its kind is empty if the erasure of a draft has dismissed the gap.
    pub(super) note: GapNote,
    pub(super) author: SpiffeId,
    pub(super) at: Timestamp,
}

impl OfficialLists {
    /// When each gap was dismissed, as far as a person may know.
    pub(super) async fn times_of_dismissals(&self, person: &SpiffeId) -> Result<BTreeMap<GapId, Timestamp>, AppError> {
        let dismissals = self.dismissals(person).await?;
        Ok(dismissals.iter().filter_map(|it| Some((it.note.id.parse().ok()?, it.at))).collect())
    }

    /// The dismissals that nobody has reopened, as far as a person may know, oldest first.
    pub(super) async fn dismissals(&self, person: &SpiffeId) -> Result<Vec<Dismissal>, AppError> {
        let mut last = BTreeMap::<String, (u64, Dismissal)>::new();
        for stored in self.store.notes().in_force(NoteKind::Gap).await.map_err(InternalError::Store)? {
            let note: GapNote = parse_note(&stored)?;
            // The notes of an annulled entry are deleted only a moment after its annulment, or after a start.
            if !note.entry.as_ref().is_some_and(|entry| self.consensus.read(|list| list.is_annulled(entry))) {
                last.insert(stored.matter, (stored.position, Dismissal { note, author: stored.author, at: stored.at }));
            }
        }
        for (id, erased) in self.record_visibility.erased_drafts(person).await? {
            if last.get(&id).is_none_or(|(position, _)| *position < erased.position) {
                // The draft and its author are erased, so neither is named.
                let because = "two people have decided that it is not to be drafted".to_owned();
                let note = GapNote { id: id.clone(), because, is_dismissed: true, ..GapNote::default() };
                last.insert(id, (erased.position, Dismissal { note, author: self.members.node_id()?, at: erased.at }));
            }
        }
        let mut found: Vec<_> = last.into_values().filter(|(_, it)| it.note.is_dismissed).collect();
        found.sort_by_key(|(position, _)| *position);
        Ok(found.into_iter().map(|(_, dismissal)| dismissal).collect())
    }

    /// Finds out when the cause was imported, for the gaps that are about whether a list has a subject. That needs the
    /// store, so it is done only for those that a dismissal or a review may have closed.
    pub(super) async fn date_causes(
        &self,
        subjects: &Subjects,
        gaps: &mut [Gap],
        dismissed: &BTreeMap<GapId, Timestamp>,
    ) -> Result<(), AppError> {
        use GapKind::{ChangedAtSource, DelistedAtSource, DelistedBefore, MissingMeasure};
        for gap in gaps.iter_mut().filter(|gap| dismissed.contains_key(&gap.id) || gap.remedy == Some(Remedy::Review)) {
            // A dismissed missing entry never lapses: it may keep an innocent person from being drafted again.
            if gap.caused.is_none()
                && matches!(gap.kind, ChangedAtSource | DelistedAtSource | DelistedBefore | MissingMeasure)
            {
                for record in &gap.records {
                    gap.caused = gap.caused.max(self.listing_changed(subjects, record, gap.kind).await?);
                }
            }
        }
        Ok(())
    }

    /// When a record last came onto its list or left it. For a delisted subject, new grounds count as well.
    async fn listing_changed(
        &self,
        subjects: &Subjects,
        record: &SourceRecord,
        kind: GapKind,
    ) -> Result<Option<Timestamp>, AppError> {
        let versions = self.store.official_lists().versions(record).await.map_err(InternalError::Store)?;
        let same_state = versions.chunk_by(|a, b| a.is_there == b.is_there).next();
        let came_or_left = same_state.and_then(<[_]>::last).map(|version| version.snapshot.at);
        let listing = |it: &Designation| {
            let grounds =
                (kind == GapKind::DelistedBefore).then(|| (it.subject.programmes.clone(), it.reasons.clone()));
            (it.delisted_on, it.listed_on.filter(|_| kind != GapKind::DelistedAtSource), grounds)
        };
        let history = self.history_of(subjects, record, true).await?;
        Ok(came_or_left.max(history.map(|history| history.since(listing).imported)))
    }

    /// Without those whose cause came later, or that are about a record whose id was given to another subject since.
    pub(super) async fn still_dismissed(
        &self,
        gaps: &[Gap],
        dismissed: &BTreeMap<GapId, Timestamp>,
    ) -> Result<BTreeSet<GapId>, AppError> {
        let newest = self.newest_snapshots().await?;
        let mut valid: BTreeSet<GapId> = dismissed.keys().copied().collect();
        for gap in gaps {
            // A dismissed missing entry never lapses, so the other ids of a delisted subject stay.
            let former = gap.known_as.iter().filter(|_| gap.kind != GapKind::DelistedBefore);
            for id in former.chain([&gap.id]) {
                if dismissed.get(id).zip(gap.caused).is_some_and(|(at, caused)| *at < caused) {
                    valid.remove(id);
                }
            }
            for id in gap.known_as.iter().chain([&gap.id]) {
                let Some(at) = dismissed.get(id) else { continue };
                for record in &gap.records {
                    if self.is_id_reused(record, *at, &newest).await? {
                        valid.remove(id);
                    }
                }
            }
        }
        Ok(valid)
    }
}
