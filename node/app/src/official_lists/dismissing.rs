//! Dismisses false gaps, reopens them, and lists the dismissed ones.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::official::gaps::{Gap, GapId, GapKind, Report};
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::canonical;
use comity_core::{SpiffeId, Timestamp, Violations};
use comity_store::notes::NoteKind;
use comity_store::notes::gap_notes::GapNote;

use crate::boxed::boxed;
use crate::error::AppError;
use crate::official_lists::OfficialLists;
use crate::official_lists::dismissals::Dismissal;
use crate::official_lists::gaps::SurveyResult;
use crate::official_lists::notes::{check_because, new_note};
use crate::official_lists::subjects::Subjects;

/// What a person decided on a gap.
#[derive(Debug, Clone)]
pub struct GapJudged {
    pub gap: JudgedGap,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// A decision on a gap, with the words in which the lists show that gap today. Those words are never stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JudgedGap {
    pub id: String,
    pub kind: String,
    pub entry: Option<EntryId>,
    /// The subject's name, or the member's code.
    pub subject: String,
    /// What is missing, in words.
    pub what: String,
    /// Why it was dismissed or reopened.
    pub because: String,
    /// `false` if it was reopened.
    pub is_dismissed: bool,
}

impl OfficialLists {
    /// Dismisses gaps, or reopens dismissed ones: all of them, or none.
    ///
    /// # Errors
    /// There is no such gap, or the reason is missing.
    #[boxed]
    pub async fn judge_gaps(
        &self,
        author: &SpiffeId,
        ids: &[GapId],
        because: String,
        reopen: bool,
    ) -> Result<Vec<GapJudged>, AppError> {
        let mut violations = Violations::default();
        check_because(&because, &mut violations);
        violations.into_result()?;
        let SurveyResult { report: Report { gaps, dismissed }, dismissed: valid, .. } = self.find_gaps(author).await?;
        let among = if reopen { dismissed } else { gaps };
        let among = BTreeMap::from_iter(among.iter().map(|gap| (gap.id, gap)));
        let mut notes = Vec::new();
        let mut all = Vec::new();
        for id in ids {
            let gap = among.get(id).ok_or(AppError::NotFound("gap"))?;
            let judged = self.describe(gap, because.clone(), !reopen);
            // The gap of a subject is dismissed as long as that of any of its records is.
            let others = gap.known_as.intersection(&valid).filter(|other| reopen && *other != id);
            for id in others.chain([id]) {
                let note = GapNote {
                    id: id.to_string(),
                    kind: judged.kind.clone(),
                    entry: judged.entry.clone(),
                    because: because.clone(),
                    is_dismissed: !reopen,
                };
                notes.push(new_note(NoteKind::Gap, id.to_string(), canonical::to_vec(&note), author));
            }
            all.extend(notes.last().map(|note| GapJudged { gap: judged, author: author.clone(), at: note.at }));
        }
        self.store.notes().add(notes, None).await?;
        Ok(all)
    }

    /// The dismissals that have not lapsed, oldest first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn dismissed_gaps(&self, person: &SpiffeId) -> Result<Vec<GapJudged>, AppError> {
        let SurveyResult { dismissed: valid, report, subjects, .. } = self.find_gaps(person).await?;
        let by_other_ids = report.dismissed.iter().flat_map(|gap| gap.known_as.iter().map(move |id| (*id, gap)));
        let by_own_id = report.dismissed.iter().map(|gap| (gap.id, gap));
        let gaps: BTreeMap<GapId, &Gap> = by_other_ids.chain(by_own_id).collect();
        let mut with_erased_drafts = BTreeSet::new();
        let mut judged = Vec::new();
        for Dismissal { note, author, at } in self.dismissals(person).await? {
            let Ok(id) = note.id.parse::<GapId>() else { continue };
            // INVARIANT: that a subject was delisted is shown only to people who recognise it themselves.
            let is_shown = match note.kind == GapKind::DelistedBefore.as_str() {
                true => gaps.get(&id).is_some_and(|gap| gap.id == id),
                false => valid.contains(&id),
            };
            let is_by_erasure = note.kind.is_empty();
            let gap = match gaps.get(&id) {
                _ if !is_shown => continue,
                // An erasure dismisses the gap of each official record of its draft, and those are one gap.
                Some(gap) if is_by_erasure && with_erased_drafts.insert(gap.id) => {
                    self.describe(gap, note.because, true)
                }
                _ if is_by_erasure => continue,
                Some(gap) => JudgedGap { id: note.id, ..self.describe(gap, note.because, true) },
                None => describe_closed(note, &subjects),
            };
            judged.push(GapJudged { gap, author, at });
        }
        Ok(judged)
    }

    fn describe(&self, gap: &Gap, because: String, is_dismissed: bool) -> JudgedGap {
        // INVARIANT: no decision has a name beside an annulled entry. Its digests only confirm a guess.
        let is_annulled = gap.entry.as_ref().is_some_and(|entry| self.consensus.read(|list| list.is_annulled(entry)));
        JudgedGap {
            id: gap.id.to_string(),
            kind: gap.kind.to_string(),
            entry: gap.entry.clone().filter(|_| !is_annulled),
            subject: gap.subject.clone(),
            what: if is_annulled { "the members have delisted it".to_owned() } else { gap.what.clone() },
            because,
            is_dismissed,
        }
    }
}

/// Describes the dismissal of a gap that has closed since. It has a name only while its entry is on the list.
fn describe_closed(note: GapNote, subjects: &Subjects) -> JudgedGap {
    let GapNote { id, kind, entry, because, is_dismissed } = note;
    let group = entry.as_ref().and_then(|entry| subjects.groups.of(&SourceRecord::of_entry(entry)));
    let subject = group.map_or(id.as_str(), |group| group.name()).to_owned();
    let what = "the lists no longer show this gap".to_owned();
    JudgedGap { id, kind, entry, subject, what, because, is_dismissed }
}
