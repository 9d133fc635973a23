//! Compares an entry and the members' measures on it with its records, in both directions.
//!
//! INVARIANT: a node with only the present records finds every difference in a compared detail. What it has imported
//! before only tells it more: who withdrew a detail, and so whether an amendment can remove it.

use crate::official::gaps::backing::unbacked_details;
use crate::official::gaps::detail::missing_details;
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::gap::{Gap, GapKind, Remedy};
use crate::official::gaps::measure_gaps::{differing_measures, moved_programme, side_by_side};
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::record_changes::{changed_records, other_subject};
use crate::official::gaps::remarks::News;
use crate::official::gaps::weak_names::weak_names;
use crate::subjects::subject::SourceRecord;

/// The gaps that need the texts of records.
pub fn compare(sources: &EntrySources<'_>) -> Vec<Gap> {
    let EntrySources { entry, part, histories, whose, .. } = *sources;
    let mut gaps = changed_records(sources);
    if !entry.is_listed() {
        return gaps;
    }
    let news = News::of(sources);
    let mut missing = missing_details(&entry.id, part, histories, whose, sources.removed, &news.of_grounds);
    // Reasons that replace a quotation come with its removal. Alone they would stand beside what they contradict.
    missing.retain(|gap| !gaps.iter().any(|changed| gap.revision.quotes_as(&changed.revision)));
    gaps.extend(missing);
    gaps.extend(weak_names(sources));
    gaps.extend(unbacked_details(sources));
    gaps.extend(news.gaps);
    keep_corrections(&mut gaps);
    hold_back_details_of_others(sources, &mut gaps);
    for basis in sources.bases {
        gaps.extend(moved_programme(sources, basis));
        if basis.members.contains(&sources.own) {
            gaps.extend(differing_measures(sources, basis));
            gaps.extend(side_by_side(sources, basis));
        }
    }
    gaps
}

/// If a list has reused an id, no filter drafts a detail or a post from that record.
fn hold_back_details_of_others(sources: &EntrySources<'_>, gaps: &mut [Gap]) {
    let reused: Vec<_> = sources.histories.iter().filter(|it| other_subject(sources, it).is_some()).collect();
    let is_reused = |record: &SourceRecord| reused.iter().any(|history| history.record() == record);
    for gap in gaps.iter_mut().filter(|gap| gap.kind == GapKind::MissingDetail || !gap.revision.is_empty()) {
        if gap.records.iter().all(is_reused) {
            gap.remedy = Some(Remedy::Reconsider);
            gap.what.push_str(", from a record that may be about somebody else now");
        }
    }
}

/// A record that brings a removed detail back may be an old copy. Then it also lacks the detail that corrected that one.
fn keep_corrections(gaps: &mut [Gap]) {
    let sort = |detail: &Option<MissingDetail>| detail.as_ref().map(|detail| detail.parts().0);
    let returning = gaps.iter().filter(|gap| gap.remedy == Some(Remedy::Reconsider));
    let returning = Vec::from_iter(returning.map(|gap| (gap.detail.clone(), gap.records.clone())));
    for gap in gaps.iter_mut().filter(|gap| gap.remedy == Some(Remedy::Remove)) {
        if returning
            .iter()
            .any(|(of, records)| sort(of) == sort(&gap.detail) && gap.records.iter().any(|it| records.contains(it)))
        {
            gap.remedy = Some(Remedy::Reconsider);
            gap.what.push_str(", which has brought back one that an amendment removed");
        }
    }
    for gap in gaps.iter_mut().filter(|gap| gap.kind == GapKind::ChangedAtSource && gap.revision.has_routine()) {
        let is_post = |detail: &Option<MissingDetail>| matches!(detail, Some(MissingDetail::Position { .. }));
        if returning.iter().any(|(detail, records)| is_post(detail) && gap.records == *records) {
            gap.remedy = Some(Remedy::Reconsider);
            gap.what.push_str("; it has brought back a post that an amendment may have removed");
        }
    }
}
