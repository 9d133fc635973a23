//! Corrects this member's measures from its list, with two sets: one attaches the right measures, and one then ends the wrong ones.

use std::collections::BTreeSet;

use comity_core::approvals::action::{BatchAction, CommandAction};
use comity_core::list::{Entry, EntryId, Measure, MeasureId, MeasureStanding};
use comity_core::official::gaps::{
    Gap, GapId, GapKind, GivenParts, History, MissingParts, Pairing, ProgrammeMove, cites,
};
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, SpiffeId};

use crate::action::Author;
use crate::approvals::view::ApprovalView;
use crate::ballots::planning::measure_notes::Replacement;
use crate::error::AppError;
use crate::fresh;
use crate::official_lists::OfficialLists;
use crate::official_lists::drafted::{DraftedItem, GapDraft, GapDrafts, IncompleteMeasure};
use crate::official_lists::gaps::{GapFilter, SurveyResult};
use crate::official_lists::measure_drafts::typed_date;
use crate::official_lists::open_drafts::OpenDrafts;

/// A measure to end, and the one that takes its place.
struct MeasureReplacement {
    entry: EntryId,
    wrong: MeasureId,
    by: MeasureId,
    ended: PartialDate,
}

impl MeasureReplacement {
    /// A wrong measure ends today. One that has lost a programme ends when its successor begins, or, if that has the
    /// same first day, when the list `moved` the subject.
    fn new(entry: &EntryId, old: &Measure, new: &Measure, moved: Option<PartialDate>) -> Self {
        let day = moved.and_then(|moved| [new.from, moved].into_iter().find(|day| old.from.is_earlier(*day)));
        let ended = day.unwrap_or(PartialDate::of_day(comity_system::now()));
        Self { entry: entry.clone(), wrong: old.id.clone(), by: new.id.clone(), ended }
    }
}

/// The bases of the measures that a filter selects, also by the id of a gap that a replacement closes.
fn wanted_bases<'a>(surveyed: &'a SurveyResult, filter: &GapFilter) -> Vec<&'a Gap> {
    let named = surveyed.report.gaps.iter().filter(|gap| is_replaced(gap) && filter.ids.contains(&gap.id));
    let named = BTreeSet::from_iter(named.map(|gap| &gap.entry));
    surveyed.own_measures.iter().filter(|it| named.contains(&it.entry) || surveyed.is_wanted(filter, it)).collect()
}

/// The gaps with which a person has dismissed the difference between a measure of this member and its list.
fn kept_on_purpose(surveyed: &SurveyResult, member: MemberId) -> Vec<&Gap> {
    let dismissed = surveyed.report.dismissed.iter().filter(|gap| is_replaced(gap) && gap.members.contains(&member));
    dismissed.collect()
}

fn is_kept(dismissed: &[&Gap], entry: &EntryId, measure: &Measure, has_moved: bool) -> bool {
    dismissed.iter().filter(|gap| gap.entry.as_ref() == Some(entry)).any(|gap| {
        (has_moved && gap.kind == GapKind::MovedProgramme) || gap.id == GapId::of_differing(entry, &measure.id)
    })
}

const fn is_replaced(gap: &Gap) -> bool {
    matches!(gap.kind, GapKind::DifferingMeasure | GapKind::MovedProgramme)
}

impl OfficialLists {
    pub(super) async fn replace_measures(
        &self,
        author: &Author,
        (surveyed, open): (&SurveyResult, &OpenDrafts),
        filter: &GapFilter,
        given: &GivenParts,
    ) -> Result<GapDrafts, AppError> {
        let (member, mut done, mut ids) = (self.members.member(), GapDrafts::default(), BTreeSet::new());
        let (mut attached, mut typed, mut replaced) = (Vec::new(), Vec::new(), Vec::new());
        let kept = kept_on_purpose(surveyed, member);
        for gap in wanted_bases(surveyed, filter) {
            let Some(view) = gap.entry.as_ref().and_then(|id| surveyed.entry(id)) else { continue };
            let Some(part) = &view.whole_text else { continue };
            let entry = &view.entry;
            let histories = self.histories_of(&surveyed.subjects, entry, part).await?;
            let (standing, unfinished) = self.own_measures(entry).await?;
            let pairing = Pairing::of(&standing, &gap.records, &histories);
            let moved = |old: &Measure| {
                // A measure that is being replaced stands where its successor does.
                let successor = unfinished.iter().find(|(replaced, _)| replaced.id == old.id).map(|(_, by)| *by);
                let record = pairing.live_record_of(successor.unwrap_or(old))?;
                Some(ProgrammeMove::of(old, record, part, &histories)?.since.day)
            };
            let replace = |old: &Measure, new: &Measure| MeasureReplacement::new(&entry.id, old, new, moved(old));
            if open.of(gap).is_some() || (!unfinished.is_empty() && open.ending.contains_key(&entry.id)) {
                done.drafted_before += 1;
                continue;
            }
            if replaced.len() + unfinished.len() >= BatchAction::ITEMS_MAX {
                (done.more, done.left) = (done.more + 1, done.left + 1);
                continue;
            }
            replaced.extend(unfinished.iter().map(|(old, by)| replace(old, by)));
            // A measure whose record has left needs an end, and no replacement.
            let compared =
                standing.iter().copied().filter(|old| pairing.record_of(old).is_none_or(|it| it.live().is_some()));
            let (dismissed, current): (Vec<_>, Vec<_>) =
                compared.partition(|it| is_kept(&kept, &entry.id, it, moved(it).is_some()));
            if current.is_empty() && !dismissed.is_empty() {
                done.left += 1;
                continue;
            }
            let listed_for = |old: &Measure| pairing.listed(old, &filter.programmes, given);
            let is_wrong = |old: &&Measure| match listed_for(old) {
                Some(listed) => moved(old).is_some() || listed.correction_of(old, old.id.clone()).is_some(),
                None => pairing.differing_measures().contains(old),
            };
            // Of several measures or records, only a person can tell which ones are meant.
            let only = if let [old] = current[..] { listed_for(old).map(|listed| (old, listed)) } else { None };
            let Some((old, listed)) = only else {
                done.ambiguous.extend(current.iter().any(is_wrong).then(|| entry.id.clone()));
                continue;
            };
            let is_used =
                |id: &MeasureId| ids.contains(id) || self.consensus.read(|list| list.is_measure_id_used(member, id));
            let Some(id) = listed.unused_id(is_used) else { continue };
            let lacks_day = listed.from.is_none()
                && listed.imposes.iter().any(|imposed| !old.imposes.contains(imposed))
                && pairing.record_of(old).is_some_and(History::has_outgrown_its_day);
            let measure = match moved(old) {
                Some(_) => listed.successor_of(old, id, given).map(Some),
                None if lacks_day => Err(MissingParts { from: true, ..MissingParts::default() }),
                None => Ok(listed.correction_of(old, id)),
            };
            let mut measure = match measure {
                Ok(Some(measure)) => measure,
                Ok(None) => continue,
                Err(missing) => {
                    let (subject, entry) = (gap.subject.clone(), entry.id.clone());
                    done.incomplete.push(IncompleteMeasure { gap: gap.id, subject, entry, listed, missing });
                    done.left += 1;
                    continue;
                }
            };
            // A reference in the state's own words stays, and so does one to another list.
            if pairing.record_of(old).is_some_and(|record| cites(old, record)) {
                measure.reference = Some(listed.reference.clone());
            }
            // Until then the entry would have no measure in force.
            let now = comity_system::now();
            if measure.from.is_after(now) && !old.from.is_after(now) {
                done.ambiguous.push(entry.id.clone());
                continue;
            }
            let item = match self.ballot_requests.check_measure(&entry.id, measure.clone()) {
                Err(AppError::Refused(_) | AppError::Invalid(_)) => {
                    done.ambiguous.push(entry.id.clone());
                    continue;
                }
                item => item?,
            };
            typed.extend(typed_date(&item, &measure, &listed));
            attached.push(item);
            ids.insert(measure.id.clone());
            replaced.push(replace(old, &measure));
            let what = DraftedItem::Measure {
                is_from_typed: listed.is_typed(measure.from),
                measure: Box::new(measure),
                approval: None,
            };
            done.drafts.push(GapDraft {
                gaps: Vec::new(),
                subject: gap.subject.clone(),
                entry: gap.entry.clone(),
                what,
            });
        }
        self.record_notes.add_notes(author, typed).await?;
        let ends = self.ends_of(author, replaced).await?;
        (done.approval, done.ending) =
            (self.request_if_any(author, attached).await?, self.request_if_any(author, ends).await?);
        Ok(done)
    }

    /// This member's measures on an entry that are not over, and apart from them those whose replacement is attached already.
    async fn own_measures<'a>(
        &self,
        entry: &'a Entry,
    ) -> Result<(Vec<&'a Measure>, Vec<(&'a Measure, &'a Measure)>), AppError> {
        let (member, now) = (self.members.member(), comity_system::now());
        let own = entry.unended().filter(|it| it.member == member).map(|it| &it.measure);
        let own: Vec<&Measure> = own.filter(|it| !matches!(it.standing(None, now), MeasureStanding::Over(_))).collect();
        let (mut current, mut replaced) = (Vec::new(), Vec::new());
        for measure in own.iter().copied() {
            let attempts = self.ballot_planner.replacements(&measure.id).await?;
            match attempts.iter().find_map(|attempt| own.iter().find(|other| other.id == attempt.by)) {
                Some(by) => replaced.push((measure, *by)),
                None => current.push(measure),
            }
        }
        Ok((current, replaced))
    }

    /// The actions that end the replaced measures. Their notes are stored before any approval exists.
    async fn ends_of(
        &self,
        author: &SpiffeId,
        replaced: Vec<MeasureReplacement>,
    ) -> Result<Vec<CommandAction>, AppError> {
        let (mut ends, mut notes) = (Vec::new(), Vec::new());
        for MeasureReplacement { entry, wrong, by, ended } in replaced {
            let command_id = fresh::command_id()?;
            notes.push((wrong.clone(), Replacement { by, ended_by: command_id }));
            ends.push(CommandAction::EndMeasure { entry, measure: wrong, ended, command_id });
        }
        self.record_notes.add_notes(author, notes).await?;
        Ok(ends)
    }

    async fn request_if_any(
        &self,
        author: &Author,
        items: Vec<CommandAction>,
    ) -> Result<Option<ApprovalView>, AppError> {
        if items.is_empty() {
            return Ok(None);
        }
        self.approvals.request_by(author, self.ballot_batches.request_batch(author, items)?).await.map(Some)
    }
}
