//! Puts each measure of this member beside what its list says today.

use std::collections::BTreeMap;

use comity_core::SpiffeId;
use comity_core::list::{EntryId, Measure};
use comity_core::official::gaps::{Gap, GapId, GapKind, ListedMeasure, MissingDetail, Pairing, ProgrammeMove};

use crate::boxed::boxed;
use crate::error::AppError;
use crate::official_lists::OfficialLists;

/// A measure that is not over.
#[derive(Debug, Clone)]
pub struct ComparedMeasure {
    pub entry: EntryId,
    /// Empty if the entry's text is erased.
    pub subject: String,
    pub measure: Measure,
    /// `None` if no list of this member has the subject, the record that it cites has left, or it fits no record.
    pub listed: Option<ListedMeasure>,
    /// Whether the member's list has records of the subject, of which none is its own or agrees with it.
    pub fits_no_record: bool,
    /// The gap that is about it, and whether that is dismissed.
    pub gap: Option<(GapId, bool)>,
}

impl OfficialLists {
    /// In the order of the entries.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn compare_measures(&self, person: &SpiffeId) -> Result<Vec<ComparedMeasure>, AppError> {
        let surveyed = self.find_gaps(person).await?;
        let own = self.members.member();
        let bases = BTreeMap::from_iter(surveyed.own_measures.iter().map(|basis| (basis.entry.as_ref(), basis)));
        let open = surveyed.report.gaps.iter().map(|gap| (gap, false));
        let mut gaps = BTreeMap::<_, Vec<_>>::new();
        for (gap, is_dismissed) in open.chain(surveyed.report.dismissed.iter().map(|gap| (gap, true))) {
            gaps.entry(gap.entry.as_ref()).or_default().push((gap, is_dismissed));
        }
        let mut table = Vec::new();
        for view in surveyed.subjects.entries.iter().chain(&surveyed.former) {
            let entry = &view.entry;
            let records = bases.get(&Some(&entry.id)).map_or(&[][..], |basis| &basis.records);
            let part = view.whole_text.as_ref().filter(|_| !records.is_empty());
            let histories = match part {
                Some(part) => self.histories_of(&surveyed.subjects, entry, part).await?,
                None => Vec::new(),
            };
            let measures = entry.unended().filter(|it| it.member == own).map(|it| &it.measure);
            let measures = Vec::from_iter(measures.filter(|it| !it.standing(None, comity_system::now()).is_over()));
            let pairing = Pairing::of(&measures, records, &histories);
            let differing = pairing.differing_measures();
            let has_spare_record = !pairing.differing_records().is_empty();
            for &measure in &measures {
                let fits_no_record = !records.is_empty() && differing.contains(&measure);
                let live = pairing.live_record_of(measure);
                let moved =
                    live.zip(part).and_then(|(record, part)| ProgrammeMove::of(measure, record, part, &histories));
                let left = pairing.record_of(measure).filter(|_| live.is_none());
                let is_about_it = |gap: &Gap| match gap.kind {
                    _ if matches!(gap.detail, Some(MissingDetail::Measures { .. })) => {
                        fits_no_record || has_spare_record
                    }
                    GapKind::DifferingMeasure => gap.id == GapId::of_differing(&entry.id, &measure.id),
                    GapKind::MovedProgramme => moved.is_some() && gap.members.contains(&own),
                    GapKind::DelistedAtSource => records.is_empty() && gap.members.contains(&own),
                    GapKind::ChangedAtSource => {
                        left.is_some_and(|left| gap.remedy.is_some() && gap.records.contains(left.record()))
                    }
                    _ => false,
                };
                let gap = gaps.get(&Some(&entry.id)).into_iter().flatten().find(|(gap, _)| is_about_it(gap));
                table.push(ComparedMeasure {
                    entry: entry.id.clone(),
                    subject: view.whole_text.as_ref().map_or("", |part| part.subject.primary_name()).to_owned(),
                    measure: measure.clone(),
                    listed: pairing.shown_beside(measure),
                    fits_no_record,
                    gap: gap.map(|(gap, is_dismissed)| (gap.id, *is_dismissed)),
                });
            }
        }
        table.sort_by(|a, b| (&a.entry, &a.measure.id).cmp(&(&b.entry, &b.measure.id)));
        Ok(table)
    }
}
