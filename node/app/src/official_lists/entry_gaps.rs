//! The gaps between an entry and the texts of its records, present and earlier.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::gaps::{
    Gap, GapId, History, RecordText, Remedy, missing_details, moved_programme, new_at_source, withdrawn_details,
};
use comity_core::list::EntryId;
use comity_core::subject::{Slug, SourceRecord};
use comity_core::{MemberId, Timestamp};

use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::subjects::{Subjects, day_of};

impl OfficialLists {
    /// `measures` name the records that each member's measures stand on.
    pub(super) async fn gaps_of_texts(
        &self,
        subjects: &Subjects,
        measures: &[Gap],
        (whose, unread): (&BTreeMap<Slug, MemberId>, &BTreeSet<Slug>),
        now: Timestamp,
    ) -> Result<Vec<Gap>, AppError> {
        let (mut gaps, mut bases) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
        for basis in measures {
            bases.entry(basis.entry.as_ref()).or_default().push(basis);
        }
        for view in &subjects.entries {
            let (entry, Some(part)) = (&view.entry, &view.public_part) else { continue };
            let histories = self.histories_of(subjects, &entry.id).await?;
            let live = Vec::from_iter(histories.iter().filter_map(History::live).cloned());
            let tabled = self.consensus.read(|list| Some(list.ballot(&entry.ballot)?.tabled_at));
            gaps.extend(missing_details(&entry.id, part, &live, whose));
            gaps.extend(withdrawn_details(&entry.id, part, &histories, whose, unread));
            gaps.extend(new_at_source(&entry.id, part, tabled.unwrap_or(entry.listed_at), &histories, whose));
            let bases = bases.get(&Some(&entry.id)).into_iter().flatten();
            gaps.extend(bases.filter_map(|basis| moved_programme(entry, part, basis, &histories, now)));
        }
        Ok(gaps)
    }

    /// For each removal that a review closes, when this node imported it.
    pub(super) async fn removals_learned(&self, gaps: &[Gap]) -> Result<BTreeMap<GapId, Timestamp>, AppError> {
        let mut learned = BTreeMap::new();
        for gap in gaps.iter().filter(|gap| gap.remedy == Some(Remedy::Review)) {
            let mut last = None;
            for record in &gap.records {
                let versions = self.store.official_lists().versions(record).await.map_err(InternalError::Store)?;
                last = last.max(versions.first().filter(|it| !it.is_there).map(|it| it.snapshot.at));
            }
            learned.extend(last.map(|at| (gap.id, at)));
        }
        Ok(learned)
    }

    /// What official lists have said of an entry's subject.
    pub(super) async fn histories_of(&self, subjects: &Subjects, entry: &EntryId) -> Result<Vec<History>, AppError> {
        let (group, mut histories) = (subjects.groups.of(&SourceRecord::of_entry(entry)), Vec::new());
        for profile in group.into_iter().flat_map(|it| it.profiles()).filter(|it| it.record().entry().is_none()) {
            let texts = self.store.official_lists().texts(profile.record()).await.map_err(InternalError::Store)?;
            let texts = texts.into_iter().map(|(snapshot, designation)| RecordText {
                designation: subjects.cleaned(designation),
                day: day_of(&snapshot),
                imported: snapshot.at,
            });
            let is_live = profile.is_on_its_list() && !subjects.retired.contains(&profile.record().list);
            histories.extend(History::new(texts.collect(), is_live));
        }
        Ok(histories)
    }
}
